//! Lays out a small run in rows: leaders, acceptors and participants.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet, Role, Setup},
};

use super::{CAPTION, Density, PADDING, StageLayout};
use crate::run::diagram::{Rect, Size};

/// The maximum number of cards in a row. Beyond it, the arrows of a broadcast are too close to
/// label.
const MAX_COLUMNS: i32 = 8;
/// The least space beside the rows and below the last.
const MARGIN: i32 = 8;
/// The least height of a room in which small cards grow by a row for the log.
const LOG_ROOM: i32 = 200;

/// The sizes of one way to draw the cards, in pixels.
#[derive(Clone, Copy)]
struct Scale {
    density: Density,
    font: i32,
    /// The least and the greatest width of a card.
    widths: (i32, i32),
    /// The height of a card without data, and of one with data.
    heights: (i32, i32),
    /// The least gap between two rows, of which more is needed for larger type.
    gap: i32,
}

/// Returns the scales to try, the largest first.
fn scales() -> impl Iterator<Item = Scale> {
    let full = (12..=18).rev().map(|font| Scale {
        density: Density::Full,
        font,
        widths: (font * 15, font * 16),
        heights: (font * 7, font * 19 / 2),
        gap: 64 + 20 * (font - 12),
    });
    let compact = (11..=15).rev().map(|font| Scale {
        density: Density::Compact,
        font,
        widths: (font * 8, font * 12),
        heights: (font * 9 / 2, font * 6),
        gap: 36 + 12 * (font - 11),
    });
    let small = [(Density::Dense, 62), (Density::Micro, 36)].map(|(density, least)| {
        let Size { width, height } = density.card();
        Scale {
            density,
            font: density.font(),
            widths: (least, width),
            heights: (height, height),
            gap: 26,
        }
    });
    full.chain(compact).chain(small)
}

/// Returns the layout with the largest cards that fit, or `None` if the run is too large for rows.
///
/// Processes that share a machine are stacked in a column of their own, so that one frame can
/// enclose them.
pub(super) fn layout(setup: &Setup, room: Size) -> Option<StageLayout> {
    let rows = Rows::new(setup);
    scales().find_map(|scale| rows.layout(room, scale))
}

/// The processes of a run, assigned to rows.
struct Rows {
    /// The row of each process.
    row_of: Vec<usize>,
    /// The processes of each row that have a machine of their own.
    alone: Vec<Vec<ProcessId>>,
    /// The machines that several processes share.
    shared: Vec<ProcessSet>,
    /// Whether the cards of the first row can show a tally.
    has_tally: bool,
}

impl Rows {
    fn new(setup: &Setup) -> Self {
        let is_between = |role| matches!(role, Role::Acceptor | Role::TimestampService);
        let between = usize::from(setup.processes.iter().any(|process| is_between(process.role)));
        let leaders = usize::from(!setup.leaders().is_empty());
        let row = |role: Role| match role {
            _ if role.leads() => 0,
            _ if is_between(role) => leaders,
            _ => leaders + between,
        };
        let row_of: Vec<_> = setup.processes.iter().map(|process| row(process.role)).collect();

        let mut shared = Vec::new();
        let mut alone = vec![vec![]; leaders + between + 1];
        for id in setup.ids() {
            let machine = setup.on_host_of(id);
            if machine.len() == 1 {
                alone[row_of[id.index()]].push(id);
            } else if !shared.contains(&machine) {
                shared.push(machine);
            }
        }

        let has_tally = setup.program.is_none() && !setup.with_role(Role::Coordinator).is_empty();
        Self { row_of, alone, shared, has_tally }
    }

    /// Returns the number of columns that stacks take from a row. Rows below every stack have the
    /// full width.
    fn indent(&self, row: usize) -> i32 {
        let is_reached =
            self.shared.iter().copied().flatten().any(|id| self.row_of[id.index()] >= row);
        if is_reached { bounded(self.shared.len()) } else { 0 }
    }

    /// Returns the heights of a scale's cards, with a row for the log if a commit protocol has room.
    const fn heights(&self, room: Size, scale: Scale) -> (i32, i32) {
        if !self.has_tally || room.height < LOG_ROOM {
            return scale.heights;
        }

        let (plain, with_data) = scale.heights;
        match scale.density {
            Density::Compact => (plain, with_data + scale.font),
            Density::Dense => (plain + scale.font, with_data + scale.font),
            Density::Full | Density::Micro => scale.heights,
        }
    }

    fn layout(&self, room: Size, scale: Scale) -> Option<StageLayout> {
        let Scale { density, font, widths, .. } = scale;
        let heights = self.heights(room, scale);
        let last = self.alone.len() - 1;
        let lengths =
            (0..=last).map(|row| self.indent(row) + bounded::<i32>(self.alone[row].len()));
        let columns = lengths.max()?.max(1);
        let gaps = bounded::<i32>(last).max(1);

        let pitch = ((room.width - MARGIN) / columns).min(widths.1 * 7 / 4);
        let between = if self.shared.is_empty() { 6 } else { PADDING + 4 };
        let width = (pitch - between.max(pitch / 14)).min(widths.1);
        let above = if self.shared.is_empty() { font * 3 / 2 - 4 } else { MARGIN + CAPTION };
        let spare = room.height - MARGIN - above - heights.1 - bounded::<i32>(last) * heights.0;
        // Several gaps share the room that larger type asks for.
        let needed = scale.gap.min((scale.gap / gaps).max(64));
        if columns > MAX_COLUMNS || width < widths.0 || spare < needed * gaps {
            return None;
        }

        let gap = (spare / gaps).min(font * 11);
        let left = (room.width - pitch * columns) / 2;
        let top = above + (spare - gap * bounded::<i32>(last)) / 2;
        // A tally takes its row from the wires, as far as their labels can spare it.
        let tally = if self.has_tally { (gap - 64).min(font * 3 / 2).max(0) } else { 0 };
        let upper =
            |row| heights.0 + if row == 0 && density <= Density::Compact { tally } else { 0 };
        let card = |middle: i32, row: usize, width: i32| Rect {
            x: left + middle - width / 2,
            y: top + bounded::<i32>(row) * (heights.0 + gap),
            size: Size { width, height: if row == last { heights.1 } else { upper(row) } },
        };

        let mut cards = vec![Rect::default(); self.row_of.len()];
        let mut machines = Vec::new();
        for (column, machine) in (0..).zip(&self.shared) {
            let mut first = i32::MAX;
            let mut lowest = Rect::default();
            for id in *machine {
                let spot = card(column * pitch + pitch / 2, self.row_of[id.index()], width);
                if cards.contains(&spot) {
                    return None;
                }
                cards[id.index()] = spot;
                first = first.min(spot.y);
                if spot.y > lowest.y {
                    lowest = spot;
                }
            }
            machines.push(frame(first, lowest));
        }

        for (row, ids) in self.alone.iter().enumerate() {
            let slot = (columns - self.indent(row)) * pitch / bounded::<i32>(ids.len()).max(1);
            // A leader's card also names its role, so it takes more of the room that it has.
            let wide = if row == 0 {
                (widths.1 * 9 / 8).min(slot - 2 * between).max(width)
            } else {
                width
            };
            for (nth, id) in (0..).zip(ids) {
                cards[id.index()] =
                    card(self.indent(row) * pitch + slot * nth + slot / 2, row, wide);
            }
        }

        Some(StageLayout { size: room, density, font, cards, machines })
    }
}

/// Returns the frame around a column of cards, given its top edge and its lowest card.
const fn frame(top: i32, last: Rect) -> Rect {
    let (x, y) = (last.x - PADDING / 2, top - CAPTION - PADDING / 2);
    Rect {
        x,
        y,
        size: Size { width: last.size.width + PADDING, height: last.bottom() + PADDING / 2 - y },
    }
}
