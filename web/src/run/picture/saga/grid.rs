//! Places the services of a saga that has too many for one row.

use coordinator_protocols::num::bounded;

use crate::run::diagram::{Rect, Size};

/// The sizes of a card to try, the largest first.
const CARDS: [Size; 3] = [
    Size { width: 84, height: 46 },
    Size { width: 60, height: 38 },
    Size { width: 48, height: 32 },
];
/// The least gap between two cards, through which lines pass.
pub(super) const GUTTER: i32 = 12;

/// The order in which cards fill a grid.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    LeftToRight,
    /// Every second row runs from right to left, so that consecutive cards are neighbours.
    Winding,
}

/// Rows of equal cards.
pub(super) struct Grid {
    card: Size,
    columns: i32,
    /// The distance from one card to the next.
    pitch: Size,
    left: i32,
    pub(super) height: i32,
}

impl Grid {
    /// Returns the grid with the largest cards that fits in `room`, or else the lowest one.
    pub(super) fn new(count: usize, room: Size) -> Self {
        let count = bounded::<i32>(count).max(1);
        let with = |card: Size, gutter: i32| {
            let most = ((room.width - GUTTER) / (card.width + gutter)).clamp(1, count);
            let rows = (count + most - 1) / most;
            let columns = (count + rows - 1) / rows;
            let width = ((room.width - GUTTER) / columns).min(card.width * 2);
            let pitch = Size { width, height: card.height + gutter };
            let left = (room.width - width * columns + width - card.width) / 2;
            Self { card, columns, pitch, left, height: rows * pitch.height - gutter }
        };

        let mut grids = CARDS
            .into_iter()
            .flat_map(|card| [2 * GUTTER, GUTTER].map(|gutter| with(card, gutter)));
        grids.find(|grid| grid.height <= room.height).unwrap_or_else(|| with(CARDS[2], GUTTER))
    }

    /// Returns a card of a grid that starts at `top`.
    pub(super) fn card(&self, nth: usize, top: i32, order: Order) -> Rect {
        let nth: i32 = bounded(nth);
        let (row, place) = (nth / self.columns, nth % self.columns);
        let is_reversed = order == Order::Winding && row % 2 == 1;
        let column = if is_reversed { self.columns - 1 - place } else { place };
        Rect {
            x: self.left + column * self.pitch.width,
            y: top + row * self.pitch.height,
            size: self.card,
        }
    }
}
