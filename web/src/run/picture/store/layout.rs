//! Places the clients and the shards of a store, and routes the messages between them.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet},
};

use super::sheet::{Detail, Extent};
use crate::run::{
    diagram::{
        Point, Rect, Size,
        links::Way,
        nodes::{Density, StageLayout},
        route::Route,
        wall,
    },
    picture::{rect, tenths},
};

/// The space at the left and right edges.
const MARGIN: i32 = 4;
/// The least gap below a row of clients whose cards have grown.
const WIRES: i32 = 44;

/// The arrangement of the cards. In both, the clients form one row, above which the waits are
/// drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// A column of shards between two clients, or beside one.
    Columns,
    /// The clients, above this many rows of shards.
    Rows(i32),
}

/// One way to draw the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Scale {
    pub(super) detail: Detail,
    pub(super) shape: Shape,
    pub(super) font: i32,
}

impl Scale {
    /// Returns the scales in order of preference.
    pub(super) fn all() -> impl Iterator<Item = Self> {
        use {
            Detail::{Brief, Full, Tiny},
            Shape::{Columns, Rows},
        };
        let groups = [
            // The text about a fault needs room. Smaller type is better than cards that change
            // their places.
            (Full, Columns, 11..=17),
            (Full, Rows(1), 11..=17),
            (Full, Rows(2), 11..=14),
            (Brief, Columns, 11..=14),
            (Brief, Rows(1), 11..=14),
            (Brief, Rows(2), 11..=12),
        ];
        let tiny = [9, 5, 3, 2, 1].into_iter().flat_map(|statements| {
            [Rows(1), Rows(2), Columns].map(|shape| (Tiny(statements), shape, 11..=11))
        });
        let fonts = |(detail, shape, fonts): (_, _, std::ops::RangeInclusive<i32>)| {
            fonts.rev().map(move |font| Self { detail, shape, font })
        };
        groups.into_iter().chain(tiny).flat_map(fonts)
    }

    /// Returns the distance between the cards and the lowest lane, at which its label clears the
    /// power buttons.
    pub(super) const fn lift(self) -> i32 {
        20 - tenths(self.font, 6)
    }

    /// Returns the distance between the arrows of two waits.
    pub(super) const fn lane(self) -> i32 {
        tenths(self.font, 17)
    }
}

/// The cards to place.
pub(super) struct Cards<'a> {
    /// The content of each process's card.
    pub(super) extents: &'a [Extent],
    pub(super) clients: ProcessSet,
    /// The shards, followed by the timestamp service if there is one.
    pub(super) servers: &'a [ProcessId],
    /// The greatest number of clients that wait at the same time.
    pub(super) lanes: i32,
}

/// The positions of everything in the picture.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    pub(super) stage: StageLayout,
    pub(super) scale: Scale,
    /// The heights of the blocks of each card.
    pub(super) blocks: Vec<Vec<i32>>,
    clients: ProcessSet,
    /// The top of the highest card.
    pub(super) top: i32,
}

impl Layout {
    /// Returns the layout at one scale, which may be taller than the room, or `None` if the room is
    /// too narrow.
    pub(super) fn new(cards: &Cards<'_>, room: Size, scale: Scale) -> Option<Self> {
        let count = cards.extents.len();
        let font = scale.font;
        let stage = StageLayout {
            size: room,
            density: Density::Full,
            font,
            cards: vec![Rect::default(); count],
            machines: Vec::new(),
        };
        let blocks = vec![Vec::new(); count];
        let mut layout = Self { stage, scale, blocks, clients: cards.clients, top: 0 };

        // The margins have room for the tags on a card's edges.
        let margin = tenths(font, 7);
        let above = margin + cards.lanes * scale.lane() + cards.lanes.min(1) * scale.lift();
        let free = room.height - above - margin;
        let height = match scale.shape {
            Shape::Columns => layout.place_columns(cards)?,
            Shape::Rows(rows) => layout.place_rows(cards, rows, free)?,
        };

        layout.top = above + (free - height).max(0) / 2;
        for card in &mut layout.stage.cards {
            card.y += layout.top;
        }
        layout.stage.size.height = room.height.max(above + height + margin);
        Some(layout)
    }

    /// Returns the layout with other content at another scale, or `None` if that does not fit. The
    /// cards keep their corners and widths, and grow only into the free space below them.
    pub(super) fn refilled(&self, cards: &Cards<'_>, scale: Scale) -> Option<Self> {
        let mut layout = Self { scale, ..self.clone() };
        let is_in_rows = scale.shape != Shape::Columns;

        for (id, card) in (0..).map(ProcessId).zip(&self.stage.cards) {
            let needed =
                layout.place(cards, id, Point { x: card.x, y: card.y }, card.size.width)?;
            let is_below = |other: &&Rect| other.y > card.y && (is_in_rows || other.x == card.x);
            let next = self.stage.cards.iter().filter(is_below).map(|other| other.y).min();
            // The wires of the clients need room for a label.
            let gap = if is_in_rows && self.clients.contains(id) { WIRES } else { scale.font };
            let floor = next.map_or(self.stage.size.height - MARGIN, |y| y - gap);
            if needed > card.size.height.max(floor - card.y) {
                return None;
            }
            layout.stage.cards[id.index()].size.height = needed.max(card.size.height);
        }

        if !is_in_rows {
            return Some(layout);
        }

        // The cards of a row stay level, as in `place_row`.
        let grown = layout.stage.cards.clone();
        for card in &mut layout.stage.cards {
            if grown.iter().any(|other| other.y > card.y) {
                let row = grown.iter().filter(|other| other.y == card.y);
                card.size.height = row.map(|other| other.size.height).max()?;
            }
        }
        Some(layout)
    }

    /// Places a card, and returns its height.
    fn place(&mut self, cards: &Cards<'_>, id: ProcessId, at: Point, width: i32) -> Option<i32> {
        let Scale { detail, font, .. } = self.scale;
        let extent = &cards.extents[id.index()];
        if width < extent.width(detail, font) {
            return None;
        }

        let blocks = extent.heights(detail, font, width);
        let height = detail.head(font) + blocks.iter().sum::<i32>() + 4;
        self.stage.cards[id.index()] = rect(at.x, at.y, width, height);
        self.blocks[id.index()] = blocks;
        Some(height)
    }

    /// Places the cards in columns, and returns their height.
    fn place_columns(&mut self, cards: &Cards<'_>) -> Option<i32> {
        // The column of shards has room for one client on each side.
        if cards.clients.len() > 2 {
            return None;
        }

        let gaps = bounded::<i32>(cards.clients.len());
        let font = self.scale.font;
        let room = self.stage.size.width - 2 * MARGIN - font;
        // A gap has room for the label of a message.
        let width = ((room - gaps * tenths(font, 68)) / (gaps + 1)).min(font * 19);
        let pitch = width + ((room - (gaps + 1) * width) / gaps).min(font * 11);
        let left = (self.stage.size.width - gaps * pitch - width) / 2;

        let mut y = 0;
        for id in cards.servers {
            y += self.place(cards, *id, Point { x: left + pitch, y }, width)? + font;
        }

        let column = y - font;
        let mut tallest = 0;
        for (nth, id) in (0..).zip(cards.clients) {
            let at = Point { x: left + 2 * nth * pitch, y: 0 };
            tallest = tallest.max(self.place(cards, id, at, width)?);
        }
        if cards.servers.len() > 1 {
            for id in cards.clients {
                self.stage.cards[id.index()].y = (column - tallest).max(0) / 2;
            }
        }
        Some(column.max(tallest))
    }

    /// Places the cards in rows, and returns their height. The gap below the clients takes some of
    /// the `free` height.
    fn place_rows(&mut self, cards: &Cards<'_>, rows: i32, free: i32) -> Option<i32> {
        let font = self.scale.font;
        let clients: Vec<_> = cards.clients.into_iter().collect();
        let upper = self.place_row(cards, &clients, 0)?;
        let mut y = upper;
        for row in cards.servers.chunks(cards.servers.len().div_ceil(bounded(rows))) {
            y += self.place_row(cards, row, y)? + 2 * font;
        }

        let height = y - 2 * font;
        let least = if self.scale.detail.is_tiny() { 28 } else { 38 };
        let gap = (free - height).clamp(tenths(font, least), font * 6);
        for id in cards.servers {
            self.stage.cards[id.index()].y += gap;
        }
        Some(height + gap)
    }

    /// Places a centred row of cards of one width, and returns its height.
    fn place_row(&mut self, cards: &Cards<'_>, row: &[ProcessId], y: i32) -> Option<i32> {
        let font = self.scale.font;
        let room = self.stage.size.width;
        let count = bounded::<i32>(row.len());
        let width = ((room - 2 * MARGIN - (count - 1) * 8) / count).min(font * 19);
        let pitch =
            width + ((room - 2 * MARGIN - count * width) / (count - 1).max(1)).min(font * 4);
        let left = (room - (count - 1) * pitch - width) / 2;

        let mut tallest = 0;
        for (nth, id) in (0..).zip(row) {
            let at = Point { x: left + nth * pitch, y };
            tallest = tallest.max(self.place(cards, *id, at, width)?);
        }

        // A line that leaves a shorter card would pass under its neighbour, and none leaves the
        // bottom of the last row.
        let is_last = row.last() == cards.servers.last();
        if !is_last || self.scale.shape != Shape::Rows(1) {
            for id in row {
                self.stage.cards[id.index()].size.height = tallest;
            }
        }
        Some(tallest)
    }

    /// Returns the route from one process to another.
    pub(super) fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        let (a, b) = (self.stage.card(from), self.stage.card(to));
        let is_in_columns = self.scale.shape == Shape::Columns;
        if is_in_columns && a.x != b.x && self.clients.contains(from) != self.clients.contains(to) {
            let end = |own: Rect, other: Rect| Point {
                x: if own.x < other.x { own.right() } else { own.x },
                y: facing((own.y, own.bottom()), (other.y, other.bottom())),
            };
            return Route::straight(end(a, b), end(b, a));
        }

        if is_in_columns {
            return self.detour(a, b);
        }

        let (upper, lower) = (a.y.min(b.y), a.y.max(b.y));
        if a.y == b.y || self.stage.cards.iter().any(|card| card.y > upper && card.y < lower) {
            return Route::between(&self.stage, from, to);
        }
        let end = |own: Rect, other: Rect| Point {
            x: facing((own.x, own.right()), (other.x, other.right())),
            y: if own.y < other.y { own.bottom() } else { own.y },
        };
        Route::straight(end(a, b), end(b, a))
    }

    /// Returns a line around the column of shards: beside it between two of them, and above it
    /// between the clients.
    fn detour(&self, a: Rect, b: Rect) -> Route {
        let (from, to) = (a.center(), b.center());
        let through =
            |[from, first, second, to]: [Point; 4]| Route::through(from, &[first, second], to);
        if a.x == b.x {
            let (x, beside) = (a.x, a.x - self.scale.font);
            let points = [(x, from.y), (beside, from.y), (beside, to.y), (x, to.y)];
            return through(points.map(|(x, y)| Point { x, y }));
        }
        let points = [(from.x, a.y), (from.x, self.top - 4), (to.x, self.top - 4), (to.x, b.y)];
        through(points.map(|(x, y)| Point { x, y }))
    }

    /// Returns the wall between the sides of a partition.
    pub(super) fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        if self.scale.shape != Shape::Columns {
            return wall::between_cells(&self.stage, sides);
        }

        // With the axes swapped, the columns are rows.
        let swap = |card: &Rect| rect(card.y, card.x, card.size.height, card.size.width);
        let size = Size { width: self.stage.size.height, height: self.stage.size.width };
        let cards = self.stage.cards.iter().map(swap).collect();
        let rows = StageLayout { size, cards, ..self.stage.clone() };
        let back = |point: Point| Point { x: point.y, y: point.x };
        let walls = wall::between_cells(&rows, sides).into_iter();
        walls.map(|way| Way { from: back(way.from), to: back(way.to) }).collect()
    }
}

/// Returns the point on one side of a card at which a line leaves for another card, given the ends
/// of both sides.
///
/// It is the middle of the part where they face each other, so that the line is level if it can be.
fn facing(own: (i32, i32), other: (i32, i32)) -> i32 {
    let inset = (own.1 - own.0) / 5;
    own.0.max(other.0).midpoint(own.1.min(other.1)).clamp(own.0 + inset, own.1 - inset)
}
