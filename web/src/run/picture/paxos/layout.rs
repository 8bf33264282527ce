//! Places the leaders, the table of votes and the participants of Paxos Commit.

use coordinator_core::{
    num::bounded,
    protocol::{ProcessSet, Role, Setup},
};

use crate::run::{
    diagram::{
        Rect, Size,
        nodes::{Density, StageLayout},
    },
    picture::{Room, rect},
};

/// A room below this height does not grow with its content.
const LOW: i32 = 270;
/// The width from which a room has the table's optional parts, and longer words in the rows'
/// headings.
const WIDE: i32 = 640;
/// The space above the leaders and below the participants.
const MARGIN: i32 = 4;

/// The positions of everything in the picture.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    /// The cards. That of an acceptor is the heading of its row.
    pub(super) stage: StageLayout,
    pub(super) scale: Scale,
    pub(super) table: Rect,
    /// The columns of votes: one for each participant, or one for all if they are too many.
    pub(super) columns: Vec<Column>,
    /// The row of chosen values.
    pub(super) chosen: Rect,
}

/// A column of the table.
#[derive(Clone, Copy, Debug)]
pub(super) struct Column {
    pub(super) participants: ProcessSet,
    /// The left edge of its cells.
    pub(super) x: i32,
    pub(super) width: i32,
}

/// The sizes of one way to draw the picture, in pixels.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scale {
    pub(super) density: Density,
    font: i32,
    /// The distance between two parallel lines.
    pub(super) lane: i32,
    /// The space on each side of the table, in which lines pass it.
    pub(super) side: i32,
    /// The space beside a cell, in which votes reach it.
    pub(super) inset: i32,
    /// The width of the rows' headings, each with a name, a state and a power button.
    heading: i32,
    /// The width of the column of promises, or 0 if it is left out.
    pub(super) promises: i32,
    /// The least and the greatest width of a participant's card.
    widths: (i32, i32),
    /// The gap between two participants.
    pub(super) gutter: i32,
    leader: i32,
    /// The height of the columns' headings, or 0 if they are left out.
    pub(super) header: i32,
    /// The least height of a row.
    row: i32,
    participant: i32,
    /// The least gaps above and below the table.
    gaps: (i32, i32),
}

impl Scale {
    const fn full(font: i32) -> Self {
        Self {
            density: Density::Full,
            font,
            lane: font / 3,
            side: font * 5 / 2,
            inset: font * 2,
            heading: font * 13,
            promises: font * 11 / 2,
            widths: (font * 25 / 2, font * 16),
            gutter: font * 3 / 2,
            leader: font * 41 / 10 + 4,
            header: font * 3 / 2,
            row: font * 5 / 2,
            participant: font * 13 / 2,
            gaps: (font * 3 + 2, font * 7 / 2),
        }
    }

    /// Returns a scale with small cards. It has the table's optional parts if the room is wide.
    const fn small(density: Density, font: i32, room: Size) -> Self {
        let is_wide = room.width >= WIDE;
        let (widths, participant) = match density {
            Density::Full | Density::Compact => ((font * 7, font * 16), font * 11 / 2),
            Density::Dense => ((66, 96), 44),
            Density::Micro => ((38, 46), 30),
        };
        Self {
            density,
            font,
            lane: 3,
            side: if is_wide { 30 } else { 15 },
            inset: if is_wide { 20 } else { 12 },
            heading: if is_wide { font * 14 } else { font * 17 / 2 },
            promises: if is_wide { font * 11 / 2 } else { 0 },
            widths,
            gutter: if is_wide { 12 } else { 6 },
            leader: if is_wide { font * 7 / 2 } else { font * 4 + 2 },
            header: if is_wide { font * 3 / 2 } else { 0 },
            row: if is_wide { font * 9 / 4 } else { font * 5 / 2 },
            participant,
            gaps: (font * 3, font * 3 + 2),
        }
    }

    /// Returns the scale for a low room, in which each row is one line.
    const fn low(room: Size) -> Self {
        let small = Self::small(Density::Dense, 11, room);
        Self {
            heading: if room.width >= WIDE { 226 } else { 124 },
            leader: 32,
            header: 0,
            row: 16,
            participant: 34,
            gaps: (18, 24),
            ..small
        }
    }

    /// Returns whether a row has room for only one line.
    pub(super) const fn is_low(self) -> bool {
        self.row < 2 * self.font
    }
}

impl Layout {
    /// Returns the layout with the largest cards that fit. It prefers a column for each
    /// participant.
    pub(super) fn new(setup: &Setup, Room { size, whole }: Room) -> Option<Self> {
        let small = |density, font| Scale::small(density, font, size);
        let full = (12..=17).rev().map(Scale::full);
        let compact = (11..=14).rev().map(|font| small(Density::Compact, font));
        let [dense, micro] = [Density::Dense, Density::Micro].map(|density| small(density, 11));
        let mut scales: Vec<_> =
            full.chain(compact).chain([dense]).map(|scale| (scale, false)).collect();
        scales.extend([(dense, true), (micro, true)]);

        let fitting =
            |(scale, is_summed): &(Scale, bool)| Self::at(setup, size, *scale, *is_summed);
        let fits = |layout: &Self| layout.stage.size.height <= size.height;
        let may_grow = !whole && size.height >= LOW;
        let has_columns = fitting(&(dense, false)).is_some();
        // One column for all saves width, not height.
        scales.retain(|(_, is_summed)| *is_summed != has_columns);

        if !may_grow {
            let low = Scale::low(size);
            let low_micro = Scale {
                density: micro.density,
                widths: (36, micro.widths.1),
                participant: 30,
                heading: low.heading.max(160),
                ..low
            };
            scales.extend([(low, false), (low_micro, true)]);
        }

        let mut layouts = scales.iter().filter_map(fitting);
        layouts.clone().find(fits).or_else(|| layouts.next_back().filter(|_| may_grow))
    }

    /// Returns the layout at one scale, which may be taller than the room, or `None` if the room is
    /// too narrow.
    fn at(setup: &Setup, room: Size, scale: Scale, is_summed: bool) -> Option<Self> {
        let Scale { font, side, heading, promises, widths, gutter, .. } = scale;
        let participants = setup.workers();
        let acceptors = setup.with_role(Role::Acceptor);
        let count = bounded::<i32>(participants.len());
        let rows = bounded::<i32>(acceptors.len()) + 1;

        let free = room.width - 2 * side - heading - promises;
        // A few columns leave the table wide enough for both leaders.
        let pitch = (free / count).min((widths.1 + gutter).max(font * 30 / count));
        let is_narrow = if is_summed { free < font * 11 } else { pitch < widths.0 + gutter };
        if is_narrow {
            return None;
        }

        let votes = if is_summed { free } else { pitch * count };
        let width = heading + votes + promises;
        let across = if is_summed { (width / (widths.0 + gutter)).min(count) } else { count };
        let lines = (count + across - 1) / across;
        let line = scale.participant + gutter;

        let top = MARGIN + if scale.density == Density::Micro { 0 } else { font / 2 };
        let fixed = top + scale.leader + scale.header + lines * line - gutter + 2 * MARGIN;
        let spare = (room.height - fixed - scale.gaps.0 - scale.gaps.1 - rows * scale.row).max(0);
        let row = scale.row + (spare / 2 / rows).min(font * 3 / 4);
        let spare = spare - (row - scale.row) * rows;
        let wider = (spare / 2).min(font);
        let top = top + spare / 2 - wider;

        let table = rect(
            (room.width - width) / 2,
            top + scale.leader + scale.gaps.0 + wider,
            width,
            scale.header + rows * row,
        );
        let below = table.bottom() + scale.gaps.1 + wider;

        let mut cards = vec![Rect::default(); setup.processes.len()];
        for (id, card) in setup.leaders().into_iter().zip(leaders(table, top, scale)) {
            cards[id.index()] = card;
        }
        for (nth, id) in (0..).zip(acceptors) {
            cards[id.index()] = rect(table.x, table.y + scale.header + nth * row, heading, row);
        }

        let (left, pitch) =
            if is_summed { (table.x, width / across) } else { (table.x + heading, pitch) };
        let card = (pitch - gutter).min(widths.1);
        for (nth, id) in (0..).zip(participants) {
            let x = left + nth % across * pitch + (pitch - card) / 2;
            cards[id.index()] = rect(x, below + nth / across * line, card, scale.participant);
        }

        let height = room.height.max(below + lines * line - gutter + 2 * MARGIN);
        let size = Size { height, ..room };
        let stage = StageLayout { size, density: scale.density, font, cards, machines: Vec::new() };
        let all = Some(rect(table.x + heading, 0, votes - gutter, 0)).filter(|_| is_summed);
        let chosen = rect(table.x, table.bottom() - row, width, row);
        Some(Self {
            columns: columns(&stage, participants, all, scale),
            stage,
            scale,
            table,
            chosen,
        })
    }

    /// Returns the box of a column's cell in the row that has this heading.
    pub(super) const fn cell(&self, row: Rect, column: Column) -> Rect {
        let padding = if self.scale.is_low() { 1 } else { row.size.height / 10 };
        rect(column.x, row.y + padding, column.width, row.size.height - 2 * padding)
    }
}

/// Returns the cards of the two leaders, each above its half of the table.
fn leaders(table: Rect, y: i32, scale: Scale) -> [Rect; 2] {
    let font = scale.font;
    let whole = table.size.width;
    // The gap has room for the label of a message between them, unless that would squeeze their
    // text.
    let gap = (whole / 8).min(font * 7);
    let width = ((whole - gap) / 2).min(font * 18);
    let middle = table.center().x;
    [middle - gap / 2 - width, middle + gap / 2].map(|x| rect(x, y, width, scale.leader))
}

/// Returns a column above each participant's card, or one column above `all`.
fn columns(
    stage: &StageLayout,
    participants: ProcessSet,
    all: Option<Rect>,
    scale: Scale,
) -> Vec<Column> {
    let column = |participants, card: Rect| {
        let right = if scale.density == Density::Full { scale.inset } else { 0 };
        Column {
            participants,
            x: card.x + scale.inset,
            width: card.size.width - scale.inset - right,
        }
    };
    match all {
        Some(all) => vec![column(participants, all)],
        None => {
            participants.into_iter().map(|id| column(ProcessSet::one(id), stage.card(id))).collect()
        }
    }
}
