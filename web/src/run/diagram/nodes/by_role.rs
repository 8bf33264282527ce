//! Lays out a run with acceptors in three rows: leaders, acceptors and participants.

use coordinator_core::{
    num::bounded,
    protocol::{ProcessId, Role, Setup},
};

use super::{CAPTION, Density, MARGIN, PADDING, StageLayout};
use crate::run::diagram::{Rect, Size};

/// The smallest and largest gap between rows. A message label fits in the smallest.
const GAPS: (i32, i32) = (26, 130);
/// The largest distance between columns.
const MAX_PITCH: i32 = 280;

/// Returns the layout, or `None` if the run has no acceptors or the rows do not fit.
///
/// Processes that share a machine are stacked in a column of their own, so that one frame can enclose them.
pub(super) fn layout(setup: &Setup, room: Size, density: Density) -> Option<StageLayout> {
    if setup.with_role(Role::Acceptor).is_empty() {
        return None;
    }
    let row_of = |id: ProcessId| match setup.processes[id.index()].role {
        role if role.leads() => 0,
        Role::Acceptor => 1,
        _ => 2,
    };
    let (mut shared, mut rows) = (Vec::new(), [vec![], vec![], vec![]]);
    for id in setup.ids() {
        let machine = setup.on_host_of(id);
        if machine.len() == 1 {
            rows[row_of(id)].push(id);
        } else if !shared.contains(&machine) {
            shared.push(machine);
        }
    }
    let size = density.card();
    let stacks: i32 = bounded(shared.len());
    // Rows below every stack can use the full width.
    let lowest = shared.iter().copied().flatten().map(row_of).max().unwrap_or(0);
    let indent = |row| if row <= lowest { stacks } else { 0 };
    let columns = (0..rows.len()).map(|row| indent(row) + bounded::<i32>(rows[row].len())).max()?;
    let pitch = ((room.width - MARGIN) / columns).min(MAX_PITCH);
    let caption = if stacks > 0 { CAPTION } else { 0 };
    let spare = room.height - caption - 3 * size.height;
    let gap = (spare / 2 - PADDING).min(GAPS.1);
    if pitch < size.width + PADDING + 2 || gap < GAPS.0 {
        return None;
    }
    let (left, top) = ((room.width - pitch * columns) / 2, caption + spare / 2 - gap);
    let card = |middle: i32, row: usize| Rect {
        x: left + middle - size.width / 2,
        y: top + bounded::<i32>(row) * (size.height + gap),
        size,
    };
    let mut cards = vec![Rect::default(); setup.processes.len()];
    let mut machines = Vec::new();
    for (column, machine) in (0..).zip(shared) {
        let (mut first, mut last) = (i32::MAX, Rect::default());
        for id in machine {
            let spot = card(column * pitch + pitch / 2, row_of(id));
            if cards.contains(&spot) {
                return None;
            }
            cards[id.index()] = spot;
            (first, last) = (first.min(spot.y), Rect { y: last.y.max(spot.y), ..spot });
        }
        machines.push(frame(first, last));
    }
    for (row, ids) in rows.iter().enumerate() {
        for (nth, id) in (0..).zip(ids) {
            let offset =
                (columns - indent(row)) * pitch * (2 * nth + 1) / (2 * bounded::<i32>(ids.len()));
            cards[id.index()] = card(indent(row) * pitch + offset, row);
        }
    }
    Some(StageLayout { size: room, density, cards, machines })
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
