//! Places the machines of Paxos Commit.
//!
//! The upper row has the machines without a database. A leader's card is taller than an acceptor's,
//! so the wires between them run in the space above the acceptors. If leaders stand side by side,
//! the wires run in a lane above them, or else below the row.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet, Role, Setup},
};

use super::text_box::TextBox;
use crate::run::{
    diagram::{
        Point, Rect, Size,
        nodes::{Density, StageLayout},
    },
    picture::{Controls, Room, rect, tenths},
};

/// A room below this height does not grow with its content.
const LOW: i32 = 270;
const MARGIN: i32 = 4;
/// The width of the outline of a machine.
const BORDER: i32 = 2;
/// The least width of a card that shows its name and state in words.
const WORDED: i32 = 62;
/// The same for a leader or an acceptor, whose name may take two lines.
const WORDED_IF_WRAPPED: i32 = 54;
/// The least width of a card with a power button.
const POWERED: i32 = 39;
/// The least width of any card.
const NARROWEST: i32 = 26;
const POWER: i32 = 26;
/// The height by which a power button on the top edge rises above its card.
const POWER_RISE: i32 = 22;
/// The height of the lane for wires and labels above leaders that stand side by side.
const LANE: i32 = 34;
/// The least width of a database's card with a vote switch.
const SWITCHED: i32 = 144;
const VOTE: Size = Size { width: 84, height: 24 };

/// The positions of everything in the picture.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    /// The section of each process.
    pub(super) stage: StageLayout,
    pub(super) scale: Scale,
    pub(super) machines: Vec<Machine>,
}

/// The processes that crash together, and their card.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Machine {
    pub(super) database: Option<ProcessId>,
    pub(super) leader: Option<ProcessId>,
    pub(super) acceptor: Option<ProcessId>,
    pub(super) place: Rect,
}

impl Machine {
    /// Returns the machines of a run, in the order of their first processes.
    fn all(setup: &Setup) -> Vec<Self> {
        let mut hosts: Vec<_> = setup.ids().map(|id| setup.on_host_of(id)).collect();
        hosts.sort_by_key(|host| host.into_iter().next());
        hosts.dedup();

        let machine = |host: ProcessSet| {
            let with = |role| setup.with_role(role).into_iter().find(|id| host.contains(*id));
            Self {
                database: with(Role::Participant),
                leader: with(Role::Coordinator),
                acceptor: with(Role::Acceptor),
                place: Rect::default(),
            }
        };
        hosts.into_iter().map(machine).collect()
    }

    /// Returns the processes, from the top of the card to its bottom.
    fn processes(self) -> impl Iterator<Item = ProcessId> {
        [self.database, self.leader, self.acceptor].into_iter().flatten()
    }

    pub(super) fn is_shared(self) -> bool {
        self.processes().count() > 1
    }
}

/// One way to draw the picture.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scale {
    /// The level of detail of the databases.
    density: Density,
    font: i32,
    /// The height of a database's card.
    database: i32,
    /// Whether every state has only one line, and an acceptor's slots have no names.
    pub(super) is_low: bool,
    /// The spare height that the leaders take, to leave more room for labels between them.
    lift: i32,
}

impl Scale {
    /// Returns the scales to try, the largest first.
    fn all() -> impl Iterator<Item = Self> {
        // The third value is the height of a database's card, in tenths of the font size.
        let kinds = [
            (Density::Full, 12..=17, 90, false),
            (Density::Compact, 11..=14, 70, false),
            (Density::Compact, 11..=11, 50, false),
            (Density::Dense, 11..=12, 44, false),
            (Density::Compact, 11..=11, 50, true),
            (Density::Dense, 11..=11, 44, true),
            (Density::Micro, 11..=12, 44, false),
            (Density::Micro, 11..=11, 44, true),
        ];
        kinds.into_iter().flat_map(|(density, fonts, height, is_low)| {
            let scale =
                move |font| Self { density, font, database: tenths(font, height), is_low, lift: 0 };
            fonts.rev().map(scale)
        })
    }

    /// Returns the least and the greatest width of a database's card.
    const fn widths(self) -> (i32, i32) {
        match self.density {
            Density::Full => (self.font * 15, self.font * 17),
            Density::Compact => (self.font * 8, self.font * 14),
            Density::Dense => (WORDED, 170),
            Density::Micro => (36, WORDED - 1),
        }
    }

    /// Returns the least width of a card in the upper row.
    const fn least_upper_width(self) -> i32 {
        match (self.density, self.font) {
            (Density::Full, font) => font * 10 + 10,
            (_, font @ 12..) => font * 7,
            _ => NARROWEST,
        }
    }

    /// Returns the height that the power buttons need above cards of a width.
    fn headroom(self, width: i32) -> i32 {
        if self.density != Density::Full && width >= POWERED { POWER_RISE } else { 0 }
    }

    /// Returns the least gap between two cards of a row.
    const fn gutter(self) -> i32 {
        if matches!(self.density, Density::Full) { self.font } else { 6 }
    }

    /// Returns the least gap between the two rows, in which the labels of messages stand.
    const fn gap(self) -> i32 {
        if self.is_low { 32 } else { 52 + 9 * (self.font - 11) }
    }

    pub(super) const fn leader(self) -> i32 {
        self.lift + if self.is_low { 32 } else { tenths(self.font, 42) + 2 }
    }

    const fn acceptor(self) -> i32 {
        if self.is_low { 46 } else { tenths(self.font, 40) + 26 }
    }

    /// Returns the heights of a machine's sections, in the order of [`Machine::processes`].
    fn sections(self, machine: Machine) -> impl Iterator<Item = i32> {
        let database = machine.database.map(|_| self.database);
        let leader = machine.leader.map(|_| self.leader());
        [database, leader, machine.acceptor.map(|_| self.acceptor())].into_iter().flatten()
    }

    /// Returns the font size of states and votes, as the style sheet sets it.
    fn small_font(self) -> i32 {
        (self.font * 85 / 100).max(10)
    }
}

impl Layout {
    /// Returns the layout with the largest cards that fit. The databases take several lines only if
    /// the narrowest cards do not fit in one.
    pub(super) fn new(setup: &Setup, Room { size, whole }: Room) -> Option<Self> {
        let machines = Machine::all(setup);
        let with = |may_wrap| {
            let machines = &machines;
            Scale::all().filter_map(move |scale| Self::at(machines, size, scale, may_wrap))
        };
        let fits = |layout: &Self| layout.stage.size.height <= size.height;

        let may_wrap = with(false).next().is_none();
        if let Some(layout) = with(may_wrap).find(fits) {
            return Some(layout);
        }

        // The picture is taller than the room, and a low room does not grow with it.
        if size.height < LOW {
            return None;
        }
        with(may_wrap)
            .filter(|layout| whole || !layout.scale.is_low)
            .min_by_key(|layout| layout.stage.size.height)
    }

    /// Returns the layout at one scale, which may be taller than the room, or `None` if the room is
    /// too narrow.
    fn at(machines: &[Machine], room: Size, scale: Scale, may_wrap: bool) -> Option<Self> {
        let (mut lower, mut upper): (Vec<Machine>, Vec<_>) =
            machines.iter().partition(|machine| machine.database.is_some());
        let (least, most) = scale.widths();
        let gutter = scale.gutter();
        let side = if scale.density == Density::Full { gutter } else { MARGIN };
        let whole = room.width - 2 * side;

        let above = Columns::new(side, whole, bounded(upper.len()), gutter, scale.font * 14);
        let count = bounded::<i32>(lower.len());
        let lines = if may_wrap { lines(count, (whole + gutter) / (least + gutter)) } else { 1 };
        let across = (count + lines - 1) / lines;
        // Several lines have no room for power buttons between them.
        let below =
            Columns::new(side, whole, across, gutter, if lines > 1 { POWERED - 1 } else { most });
        if below.width < least || above.width < scale.least_upper_width() {
            return None;
        }

        let is_replicated = are_replicated(&upper);
        let overhead = if is_replicated && scale.density == Density::Full { LANE } else { 0 };
        let top = scale.headroom(above.width).max(2 * MARGIN).max(overhead);
        let between = gutter + scale.headroom(below.width);
        let gap = scale.gap() + scale.headroom(below.width) / 2;
        let tower = |scale: Scale| scale.leader() + scale.acceptor();
        let height = |machine: &Machine| scale.sections(*machine).sum::<i32>();
        let line = lower.iter().map(height).max()? + between;
        let needed = top + tower(scale) + gap + lines * line - between + MARGIN;

        // Spare height goes to the two spaces for labels, and then to the margins.
        let spare = (room.height - needed).max(0);
        let is_leader_above = lower.iter().all(|machine| machine.leader.is_none());
        let lift = if is_leader_above && overhead == 0 { (spare / 3).min(24) } else { 0 };
        let wider = (spare - lift).min(scale.font * 7);
        let top = top + (spare - lift - wider) / 2;
        let scale = Scale { lift, ..scale };
        let tower = tower(scale);

        for (nth, machine) in (0..).zip(&mut upper) {
            let own = if machine.leader.is_some() { tower } else { scale.acceptor() };
            machine.place = above.card(nth, top + tower - own, own);
        }
        for (nth, machine) in (0..).zip(&mut lower) {
            let y = top + tower + gap + wider + nth / across * line;
            machine.place = below.card(nth % across, y, height(machine));
        }

        upper.extend(lower);
        Some(Self::of(upper, scale, Size { height: room.height.max(needed), ..room }))
    }

    /// Divides the placed machines into sections.
    fn of(machines: Vec<Machine>, scale: Scale, size: Size) -> Self {
        let processes = machines.iter().flat_map(|machine| machine.processes());
        let mut cards = vec![Rect::default(); processes.count()];

        for machine in &machines {
            let whole = machine.place;
            let mut y = whole.y;
            for (id, height) in machine.processes().zip(scale.sections(*machine)) {
                let top = y.max(whole.y + BORDER);
                y += height;
                let bottom = y.min(whole.bottom() - BORDER);
                let section =
                    rect(whole.x + BORDER, top, whole.size.width - 2 * BORDER, bottom - top);
                cards[id.index()] = match machine.database {
                    _ if !machine.is_shared() => whole,
                    // A database keeps its own outline, which covers that of the machine.
                    Some(database) if database == id => {
                        rect(whole.x, whole.y, whole.size.width, height)
                    }
                    _ => section,
                };
            }
        }

        let Scale { density, font, .. } = scale;
        let stage = StageLayout { size, density, font, cards, machines: Vec::new() };
        Self { stage, scale, machines }
    }

    /// Returns the machine of a process.
    pub(super) fn machine(&self, id: ProcessId) -> Machine {
        let own = self.machines.iter().find(|machine| machine.processes().any(|other| other == id));
        own.copied().unwrap_or_default()
    }

    /// Returns whether the name of an acceptor is too long for one line.
    pub(super) fn is_narrow(&self) -> bool {
        let mut acceptors = self.machines.iter().filter(|machine| machine.acceptor.is_some());
        acceptors.any(|machine| (WORDED_IF_WRAPPED..WORDED).contains(&machine.place.size.width))
    }

    /// Returns the level of detail of a process's section.
    pub(super) fn density(&self, id: ProcessId) -> Density {
        let machine = self.machine(id);
        match machine.place.size.width {
            _ if machine.database == Some(id) => self.scale.density,
            ..WORDED_IF_WRAPPED => Density::Micro,
            _ => Density::Dense,
        }
    }

    /// Returns the places of a process's controls. The topmost section has the machine's power
    /// button.
    pub(super) fn controls(&self, id: ProcessId) -> Controls {
        let machine = self.machine(id);
        let card = machine.place;
        let power = match card.size.width {
            _ if machine.processes().next() != Some(id) => None,
            ..POWERED => None,
            _ if self.scale.density == Density::Full && machine.database.is_none() => {
                Some((card.right() - 4 - POWER, card.y + 4))
            }
            _ => Some((card.right() + 2 - POWER, card.y - POWER_RISE)),
        };

        let has_vote = machine.database == Some(id)
            && self.scale.density <= Density::Compact
            && card.size.width >= SWITCHED;
        let vote = Rect { x: card.x + 6, y: card.y + 3 - VOTE.height, size: VOTE };
        Controls {
            power: power.map(|(x, y)| rect(x, y, POWER, POWER)),
            vote: has_vote.then_some(vote),
        }
    }

    /// Returns the point at which wires reach the top edge of a machine, beside its power button.
    pub(super) fn inlet(&self, machine: Machine) -> Point {
        let card = machine.place;
        let power = machine.processes().next().and_then(|id| self.controls(id).power);
        let x = match power {
            Some(button) if button.y < card.y => card.center().x.min(button.x - 6),
            _ => card.center().x,
        };
        Point { x, y: card.y }
    }

    /// Returns a line of small text across a process's section.
    pub(super) fn line(&self, id: ProcessId) -> TextBox {
        let padding = if self.scale.density == Density::Full { 20 } else { 6 };
        let width = self.stage.card(id).size.width - padding;
        TextBox { width, lines: 1, font: self.scale.small_font() }
    }

    /// Returns the space for the state of a process, which has `lines` lines.
    pub(super) fn state(&self, id: ProcessId, lines: i32) -> TextBox {
        let line = self.line(id);
        let card = self.machine(id).place;
        let is_beside = self.controls(id).power.is_some_and(|button| button.y > card.y);
        let width = if is_beside { line.width - POWER + 4 } else { line.width };
        TextBox { width, lines, ..line }
    }

    /// Returns the layout in which every process fills its machine's place in its row, so that a
    /// wall never separates the sections of a card.
    pub(super) fn cells(&self) -> StageLayout {
        let mut cells = self.stage.clone();
        for machine in &self.machines {
            let own = machine.place;
            let row = self.machines.iter().map(|other| other.place);
            let row = row.filter(|other| other.y < own.bottom() && own.y < other.bottom());
            let tallest = row.max_by_key(|other| other.size.height).unwrap_or(own);

            for id in machine.processes() {
                cells.cards[id.index()] =
                    rect(own.x, tallest.y, own.size.width, tallest.size.height);
            }
        }
        cells
    }
}

/// Returns whether several leaders share their machines with acceptors, and so stand side by side.
pub(super) fn are_replicated(machines: &[Machine]) -> bool {
    let has_both = |machine: &&Machine| machine.leader.is_some() && machine.acceptor.is_some();
    machines.iter().filter(has_both).count() > 1
}

/// Returns the number of lines for `count` cards, of which `across` fit in one.
fn lines(count: i32, across: i32) -> i32 {
    let across = across.max(1);
    (count + across - 1) / across
}

/// Equal cards that are spread over the width of the picture.
#[derive(Clone, Copy)]
struct Columns {
    left: i32,
    pitch: i32,
    width: i32,
}

impl Columns {
    fn new(left: i32, whole: i32, count: i32, gutter: i32, greatest: i32) -> Self {
        let count = count.max(1);
        let pitch = ((whole + gutter) / count).min(greatest * 3 / 2);
        let width = (pitch - gutter).min(greatest);
        Self { left: left + (whole - pitch * (count - 1) - width) / 2, pitch, width }
    }

    const fn card(self, nth: i32, y: i32, height: i32) -> Rect {
        rect(self.left + nth * self.pitch, y, self.width, height)
    }
}
