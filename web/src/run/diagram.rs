//! The geometry of the drawings, independent of the DOM.
//!
//! All coordinates are whole pixels, so that layouts can be compared and cached.

pub(crate) mod chart;
pub(crate) mod columns;
pub(crate) mod free_space;
pub(crate) mod links;
pub mod nodes;
pub(crate) mod route;
pub(crate) mod space_time;
pub(crate) mod stroke;
pub(crate) mod thumbnail;
pub(crate) mod wall;

use coordinator_protocols::num::bounded;

/// A point in a drawing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Point {
    /// The distance from the left edge.
    pub(crate) x: i32,
    /// The distance from the top edge.
    pub(crate) y: i32,
}

/// A width and a height.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    /// The width, in pixels.
    pub width: i32,
    /// The height, in pixels.
    pub height: i32,
}

/// A rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rect {
    /// The left edge.
    pub x: i32,
    /// The top edge.
    pub y: i32,
    /// The size.
    pub size: Size,
}

impl Point {
    /// Returns the point `percent` of the way to `other`.
    #[must_use]
    pub(crate) const fn towards(self, other: Self, percent: i32) -> Self {
        Self {
            x: self.x + (other.x - self.x) * percent / 100,
            y: self.y + (other.y - self.y) * percent / 100,
        }
    }
}

impl Rect {
    /// Creates a rectangle centred on a point.
    pub(crate) const fn around(center: Point, size: Size) -> Self {
        Self { x: center.x - size.width / 2, y: center.y - size.height / 2, size }
    }

    /// Returns the centre.
    pub(crate) const fn center(self) -> Point {
        Point { x: self.x + self.size.width / 2, y: self.y + self.size.height / 2 }
    }

    /// Returns the right edge.
    pub(crate) const fn right(self) -> i32 {
        self.x + self.size.width
    }

    /// Returns the bottom edge.
    pub(crate) const fn bottom(self) -> i32 {
        self.y + self.size.height
    }

    /// Returns whether two boxes come closer to each other than `gap`.
    pub(crate) const fn closer_than(self, other: Self, gap: i32) -> bool {
        self.x < other.right() + gap
            && other.x < self.right() + gap
            && self.y < other.bottom() + gap
            && other.y < self.bottom() + gap
    }

    /// Returns the point where a line from the centre to `target` leaves the rectangle.
    #[must_use]
    pub(crate) fn edge_towards(self, target: Point) -> Point {
        let center = self.center();
        let (dx, dy) = (target.x - center.x, target.y - center.y);
        if dx == 0 && dy == 0 {
            return center;
        }

        let scale = |half: i32, distance: i32| {
            if distance == 0 { f64::INFINITY } else { f64::from(half) / f64::from(distance.abs()) }
        };
        let part = scale(self.size.width / 2, dx).min(scale(self.size.height / 2, dy)).min(1.0);
        Point {
            x: center.x + round(f64::from(dx) * part),
            y: center.y + round(f64::from(dy) * part),
        }
    }
}

/// Rounds to the nearest pixel.
#[expect(clippy::cast_possible_truncation, reason = "a drawing has far fewer pixels")]
pub(crate) fn round(pixels: f64) -> i32 {
    pixels.round() as i32
}

/// Estimates the width of text at a font size, in pixels.
pub(crate) fn text_width(text: &str, font: i32) -> i32 {
    let percent = |letter| match letter {
        'i' | 'j' | 'l' | 'I' | ' ' | ',' | '.' => 32,
        'f' | 'r' | 't' | '-' | '(' | ')' => 42,
        'm' | 'w' | 'M' | 'W' | '+' => 92,
        'A'..='Z' => 72,
        _ => 63,
    };
    bounded::<i32>(text.chars().map(percent).sum::<usize>()) * font / 100
}
