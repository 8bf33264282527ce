//! Arranges machines in rings or in a grid around the leaders.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Role, Setup},
};

use super::{CAPTION, Density, LADDER, MARGIN, PADDING, StageLayout};
use crate::run::diagram::{Point, Rect, Size, round};

/// The machines of a run, grouped by role.
pub(super) struct Plan {
    machines: Vec<Vec<ProcessId>>,
    /// The machines that host a leader.
    hubs: Vec<usize>,
    /// The machines that host only acceptors or a timestamp service.
    acceptors: Vec<usize>,
    /// All others.
    around: Vec<usize>,
    room: Size,
}

impl Plan {
    pub(super) fn new(setup: &Setup, room: Size) -> Self {
        let mut machines: Vec<Vec<ProcessId>> = Vec::new();
        for id in setup.ids() {
            let shared = machines.iter_mut().find(|machine| setup.share_host(machine[0], id));
            match shared {
                Some(machine) => machine.push(id),
                None => machines.push(vec![id]),
            }
        }

        let role = |id: &ProcessId| setup.processes[id.index()].role;
        let mut hubs = Vec::new();
        let mut acceptors = Vec::new();
        let mut around = Vec::new();
        for (place, machine) in machines.iter().enumerate() {
            if machine.iter().any(|id| role(id).leads()) {
                hubs.push(place);
            } else if machine
                .iter()
                .all(|id| matches!(role(id), Role::Acceptor | Role::TimestampService))
            {
                acceptors.push(place);
            } else {
                around.push(place);
            }
        }
        Self { machines, hubs, acceptors, around, room }
    }

    /// Places the participants on rings, given their number and their spacing as a percentage of a
    /// card.
    pub(super) fn place(&self, density: Density, rings: u8, pitch: i32) -> Option<Vec<Rect>> {
        self.rings(density, rings, pitch).filter(|boxes| self.fits(density, boxes))
    }

    /// Returns the gap between machines, and the gap inside the ring. A low view shrinks the latter
    /// before it shrinks the cards.
    const fn gaps(&self, density: Density) -> (i32, i32) {
        let (gap, clearing) = density.gaps();
        (gap, if self.room.height < LADDER[0] { clearing * 2 / 3 } else { clearing })
    }

    /// Returns the size of a machine.
    fn machine(&self, place: usize, density: Density) -> Size {
        let count: i32 = bounded(self.machines[place].len());
        let card = density.card();
        if count == 1 {
            return card;
        }
        Size {
            width: count * card.width + (count + 1) * PADDING,
            height: card.height + PADDING * 2 + CAPTION,
        }
    }

    /// Returns a size large enough for any of these machines.
    fn greatest(&self, places: &[usize], density: Density) -> Size {
        let card = density.card();
        places.iter().map(|place| self.machine(*place, density)).fold(card, |one, other| Size {
            width: one.width.max(other.width),
            height: one.height.max(other.height),
        })
    }

    /// Places machines in centred rows, wrapping as needed. Returns the bottom edge.
    fn rows(
        &self,
        places: &[usize],
        density: Density,
        gap: i32,
        top: i32,
        boxes: &mut [Rect],
    ) -> i32 {
        let usable = self.room.width - 2 * MARGIN;
        let wide = self.greatest(places, density).width + gap;
        let fit: usize = bounded(((usable + gap) / wide).max(1));
        let rows = places.len().div_ceil(fit).max(1);

        let mut bottom = top;
        for row in places.chunks(places.len().div_ceil(rows).max(1)) {
            let sizes: Vec<Size> = row.iter().map(|place| self.machine(*place, density)).collect();
            let height = sizes.iter().map(|size| size.height).max().unwrap_or(0);
            let gaps = gap * bounded::<i32>(row.len() - 1);
            let taken = sizes.iter().map(|size| size.width).sum::<i32>() + gaps;
            let mut x = (self.room.width - taken) / 2;
            let y = if bottom == top { top } else { bottom + self.gaps(density).0 + 2 };

            for (place, size) in row.iter().zip(sizes) {
                boxes[*place] = Rect { x, y: y + (height - size.height) / 2, size };
                x += size.width + gap;
            }
            bottom = y + height;
        }
        bottom
    }

    /// Places the leaders and then the acceptors from `top` downwards, and returns the bottom edge.
    fn middle(&self, density: Density, top: i32, boxes: &mut [Rect]) -> i32 {
        let (gap, clearing) = self.gaps(density);
        let bottom = self.rows(&self.hubs, density, gap + density.card().width / 2, top, boxes);
        if self.acceptors.is_empty() {
            return bottom;
        }
        self.rows(&self.acceptors, density, gap + 2, bottom + clearing, boxes)
    }

    /// Places the leaders and acceptors in the centre and the others on rings.
    fn rings(&self, density: Density, rings: u8, pitch: i32) -> Option<Vec<Rect>> {
        let mut boxes = vec![Rect::default(); self.machines.len()];
        let middle = Point { x: self.room.width / 2, y: self.room.height / 2 };
        let height = self.middle(density, 0, &mut boxes);
        self.middle(density, middle.y - height / 2, &mut boxes);

        let card = self.greatest(&self.around, density);
        let outer = (
            f64::from((self.room.width - card.width) / 2 - MARGIN),
            f64::from((self.room.height - card.height) / 2 - MARGIN),
        );
        if outer.0 <= 0.0 || outer.1 <= 0.0 {
            return None;
        }

        let gap = self.gaps(density).0 + 2;
        let inset =
            (f64::from(card.width * pitch / 100 + gap), f64::from(card.height * pitch / 100 + gap));
        let radii = |ring: u8| {
            let nth = f64::from(ring);
            (outer.0 - nth * inset.0, outer.1 - nth * inset.1)
        };

        let mut unplaced = self.around.clone();
        let total: f64 = (0..rings).map(|ring| perimeter(radii(ring))).sum();
        for ring in 0..rings {
            let (width, height) = radii(ring);
            if width <= 0.0 || height <= 0.0 {
                return None;
            }
            let share = if ring + 1 == rings {
                unplaced.len()
            } else {
                let part = perimeter((width, height)) / total;
                let all = f64::from(bounded::<u32>(self.around.len()));
                bounded::<usize>(round(all * part)).min(unplaced.len())
            };

            let here: Vec<usize> = unplaced.drain(..share).collect();
            let spots = around(middle, (width, height), here.len(), ring % 2 == 1);
            for (place, spot) in here.into_iter().zip(spots) {
                boxes[place] = Rect::around(spot, self.machine(place, density));
            }
        }
        Some(boxes)
    }

    /// Places the smallest cards in rows, with the leaders and acceptors in between. Also returns
    /// the height.
    pub(super) fn grid(&self) -> (Vec<Rect>, i32) {
        const CLEARING: i32 = 40;
        let density = Density::Micro;
        let gap = self.gaps(density).0 + 2;

        let mut boxes = vec![Rect::default(); self.machines.len()];
        let (above, below) = self.around.split_at(self.around.len().div_ceil(2));
        let mut bottom = self.rows(above, density, gap, MARGIN, &mut boxes);
        if !self.hubs.is_empty() {
            bottom = self.middle(density, bottom + CLEARING, &mut boxes) + CLEARING;
        }
        if !below.is_empty() {
            bottom = self.rows(below, density, gap, bottom, &mut boxes);
        }
        (boxes, bottom + MARGIN)
    }

    /// Returns whether every machine is inside the room and far enough from the others.
    fn fits(&self, density: Density, boxes: &[Rect]) -> bool {
        let (gap, clearing) = self.gaps(density);
        let inside = |spot: &Rect| {
            spot.x >= MARGIN / 2
                && spot.y >= MARGIN / 2
                && spot.right() <= self.room.width - MARGIN / 2
                && spot.bottom() <= self.room.height - MARGIN / 2
        };

        let outside: Vec<bool> =
            (0..boxes.len()).map(|place| self.around.contains(&place)).collect();
        let apart = |one: usize, other: usize| {
            let across = outside[one] != outside[other];
            !boxes[one].closer_than(boxes[other], if across { clearing } else { gap })
        };

        boxes.iter().all(inside)
            && (0..boxes.len()).all(|one| (0..one).all(|other| apart(one, other)))
    }

    /// Converts the boxes of the machines to a layout, with a card for each process.
    pub(super) fn finish(
        &self,
        setup: &Setup,
        density: Density,
        boxes: &[Rect],
        room: Size,
    ) -> StageLayout {
        let mut cards = vec![Rect::default(); setup.processes.len()];
        let mut frames = Vec::new();
        let card = density.card();

        for (machine, spot) in self.machines.iter().zip(boxes) {
            if let [only] = machine.as_slice() {
                cards[only.index()] = *spot;
                continue;
            }

            frames.push(*spot);
            for (process, nth) in machine.iter().zip(0..) {
                cards[process.index()] = Rect {
                    x: spot.x + PADDING + nth * (card.width + PADDING),
                    y: spot.y + PADDING + CAPTION,
                    size: card,
                };
            }
        }
        StageLayout { size: room, density, font: density.font(), cards, machines: frames }
    }
}

/// Estimates the perimeter of a ring.
fn perimeter(radii: (f64, f64)) -> f64 {
    4.0 * (radii.0.max(0.0) + radii.1.max(0.0))
}

/// Raises the magnitude to the power of about 0.7 and preserves the sign.
fn bend(part: f64) -> f64 {
    // The power 45/64, from square roots, because `powf` would add a kilobyte to the first load.
    let root = |times| (0..times).fold(part.abs(), |value, _| value.sqrt());
    (root(1) * root(3) * root(4) * root(6)).copysign(part)
}

/// Returns `count` evenly spaced points on a rounded rectangle, clockwise from the top.
fn around(middle: Point, radii: (f64, f64), count: usize, shifted: bool) -> Vec<Point> {
    const SAMPLES: usize = 720;
    // The cosine and the sine of the angle from one sample to the next.
    const TURN: (f64, f64) = (0.999_961_923_064_171_3, 0.008_726_535_498_373_935);

    // A superellipse: rounder than a rectangle, with more room in its corners than an ellipse.
    let (mut cos, mut sin) = (0.0, -1.0);
    let mut spots = Vec::new();
    let mut lengths = Vec::new();
    let mut whole = 0.0;
    for _ in 0..=SAMPLES {
        let (x, y) = (bend(cos) * radii.0, bend(sin) * radii.1);
        if let Some((x0, y0)) = spots.last() {
            whole += f64::hypot(x - x0, y - y0);
        }
        spots.push((x, y));
        lengths.push(whole);
        (cos, sin) = (cos * TURN.0 - sin * TURN.1, sin * TURN.0 + cos * TURN.1);
    }

    let count: u32 = bounded(count);
    let first = if shifted { 0.0 } else { 0.5 };
    (0..count)
        .map(|nth| {
            let wanted = whole * (f64::from(nth) + first) / f64::from(count);
            let sample = lengths.partition_point(|length| *length < wanted);
            let (x, y) = spots[sample.min(SAMPLES)];
            Point { x: middle.x + round(x), y: middle.y + round(y) }
        })
        .collect()
}
