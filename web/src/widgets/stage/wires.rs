//! Sorts the messages in the picture by the wire on which they travel.

use std::ops::Range;

use coordinator_engine::{
    event::{Loss, MessageId},
    trace::{Fate, MessageView},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Phase, ProcessSet},
};

use super::Input;
use crate::run::{
    diagram::{Rect, links::reach, route::Route},
    model::run::Run,
};

/// The state of a message, in the order in which labels get room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Status {
    Flying,
    Lost,
    Delivered,
}

impl Status {
    const fn of(fate: Fate) -> Self {
        match fate {
            Fate::InFlight => Self::Flying,
            Fate::Lost(..) => Self::Lost,
            Fate::Received(_) => Self::Delivered,
        }
    }

    /// Returns the CSS class.
    pub(super) const fn class(self) -> &'static str {
        match self {
            Self::Flying => "is-flying",
            Self::Lost => "is-lost",
            Self::Delivered => "is-delivered",
        }
    }
}

/// The messages on one wire in one direction.
#[derive(Debug)]
pub(super) struct Wire<'a> {
    pub(super) route: Route,
    /// The most important message, after which the wire is labelled.
    pub(super) first: &'a MessageView,
    /// The state of that message.
    pub(super) status: Status,
    /// All messages, starting with that one.
    pub(super) messages: Vec<MessageId>,
    /// Whether the wire also has messages in the opposite direction.
    pub(super) is_answered: bool,
    /// The part of the route that the first message has covered, in percent.
    pub(super) covered: i32,
    /// The side of a partition on which that message was sent.
    pub(super) side: usize,
    /// The percentage of the route at which a wall stands, if that message cannot have passed it.
    pub(super) wall_at: Option<i32>,
    /// The percentages of the route between the first wall that it crosses and the last.
    pub(super) walled: Range<i32>,
}

/// Returns the wires that have messages, the most important first: messages in flight precede lost
/// and delivered ones, and commands and events precede receipts.
///
/// If the run is a twin of `origin`, each loss that makes it differ has its wire to itself.
pub(super) fn wires<'a>(input: &Input<'a>, origin: Option<&Run>) -> Vec<Wire<'a>> {
    let at = input.at;
    let hides_local = input.joins_machines();

    // Buckets keep a sorting algorithm out of the first load.
    let mut ranks: [Vec<_>; 6] = Default::default();
    let causes = origin.map_or_default(|origin| at.losses_unlike(origin));
    ranks[0].extend(causes.iter().map(|id| (*id, input.message(*id), Status::Lost)));
    for (id, message) in at.shown().filter(|(_, message)| !(hides_local && message.local)) {
        let status = Status::of(at.fate_of(message));
        let rank = 2 * status as usize + usize::from(message.phase == Phase::Receipt);
        ranks[rank].push((id, message, status));
    }
    // Of the messages that have ended, the latest names the wire.
    for ended in &mut ranks[2..] {
        ended.reverse();
    }

    let mut wires: Vec<Wire<'_>> = Vec::new();
    for &(id, first, status) in ranks.iter().flatten() {
        let route = input.route(first.from, first.to);
        if let Some(wire) = wires.iter_mut().find(|wire| wire.route == route) {
            if !causes.contains(&wire.messages[0]) {
                wire.messages.push(id);
            }
            continue;
        }

        let mut is_answered = false;
        for other in &mut wires {
            if (other.route.from, other.route.to) == (route.to, route.from) {
                (is_answered, other.is_answered) = (true, true);
            }
        }
        wires.push(Wire { is_answered, ..Wire::new(input, id, status) });
    }

    let count = wires.len();
    for wire in &mut wires {
        wire.covered = wire.progress(input, count);
        wire.add_earlier_attempts(input);
    }
    wires
}

/// Returns a wire for each lost message that is still awaited, unless one in `busy` has its place.
pub(super) fn missed<'a>(input: &Input<'a>, busy: &[Wire<'a>]) -> Vec<Wire<'a>> {
    let mut wires: Vec<Wire<'_>> = Vec::new();
    for (id, first) in input.at.missed() {
        let route = input.route(first.from, first.to);
        let has_place = |other: &Wire<'_>| {
            other.route == route || (other.route.from, other.route.to) == (route.to, route.from)
        };
        if first.local || busy.iter().chain(&wires).any(has_place) {
            continue;
        }

        let mut wire = Wire::new(input, id, Status::Lost);
        wire.add_earlier_attempts(input);
        wires.push(wire);
    }
    wires
}

impl<'a> Wire<'a> {
    fn new(input: &Input<'a>, id: MessageId, status: Status) -> Self {
        let first = input.message(id);
        Self {
            route: input.route(first.from, first.to),
            first,
            status,
            messages: vec![id],
            is_answered: false,
            covered: reach(first.fate),
            side: 0,
            wall_at: None,
            walled: 0..0,
        }
    }

    /// Finds the places at which the wire crosses the wall of a partition.
    pub(super) fn confine(&mut self, input: &Input<'_>, sides: &[ProcessSet], wall: &[Rect]) {
        self.side = sides.iter().position(|side| side.contains(self.first.from)).unwrap_or(0);
        let Some(first) = self.route.meets(wall) else { return };

        self.walled = first + 1..100 - self.route.reversed().meets(wall).unwrap_or(0);
        if self.status == Status::Lost || self.is_stopped(input) {
            self.wall_at = Some(first);
        }
    }

    /// Returns whether two wires would have labels of one name and one style, on one side of a wall.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.status, self.side) == (other.status, other.side)
            && self.first.name == other.first.name
    }

    /// Returns the number of messages with the name and the state of another wire's first one.
    pub(super) fn count_like(&self, other: &Self, input: &Input<'_>) -> usize {
        let messages = self.messages.iter().map(|id| input.message(*id));
        let named = messages.filter(|message| message.name == other.first.name);
        named.filter(|message| Status::of(input.at.fate_of(message)) == other.status).count()
    }

    /// Returns whether the first message is drawn lighter, because the counter leaves it out or it
    /// stays within a group.
    pub(super) fn is_light(&self, input: &Input<'_>) -> bool {
        let MessageView { from, to, .. } = *self.first;
        self.first.is_uncounted() || input.at.run.trace.setup.are_peers(from, to)
    }

    /// Returns whether a cut keeps the first message on its sender's side.
    pub(super) fn is_stopped(&self, input: &Input<'_>) -> bool {
        match input.at.fate_of(self.first) {
            Fate::InFlight => !input.at.snapshot.connected(self.first.from, self.first.to),
            fate => matches!(fate, Fate::Lost(_, Loss::Cut)),
        }
    }

    /// Returns the part of the route that the first message has covered, given the number of wires.
    fn progress(&self, input: &Input<'_>, wires: usize) -> i32 {
        match input.at.fate_of(self.first) {
            _ if self.is_stopped(input) => reach(Fate::Lost(0, Loss::Cut)),
            Fate::InFlight if !self.is_answered => {
                // The wires of a leader fan out, so its messages have more room further from it.
                let shift = 4 * bounded::<i32>(wires.clamp(1, 6) - 1);
                let leads = |id| i32::from(input.at.run.trace.setup.leaders().contains(id));
                50 + shift * (leads(self.first.from) - leads(self.first.to))
            }
            fate => reach(fate),
        }
    }

    /// Adds the earlier losses of a lost retry, so that its label agrees with the cards and the
    /// counters, which count every attempt.
    fn add_earlier_attempts(&mut self, input: &Input<'_>) {
        let first = self.first;
        if self.status != Status::Lost || !first.again {
            return;
        }

        for (id, message) in
            (0..self.messages[0].0).map(MessageId).zip(&input.at.run.trace.messages)
        {
            let is_attempt = (message.from, message.to) == (first.from, first.to)
                && message.name == first.name
                && Status::of(input.at.fate_of(message)) == Status::Lost;
            if is_attempt && !self.messages.contains(&id) {
                self.messages.push(id);
            }
        }
    }
}
