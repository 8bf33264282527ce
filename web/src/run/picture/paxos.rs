//! The picture of Paxos Commit, in which a card is a machine.
//!
//! The machines of the leaders and the acceptors stand above those of the databases. A card has a
//! section for each of its processes, and one power button for all of them.

mod layout;
mod states;
#[cfg(test)]
mod tests;
mod text_box;
mod votes;
mod wires;

use coordinator_engine::{
    analysis::stored_votes::StoredVotes,
    trace::{Fate, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Role, Setup};

use super::{Card, Controls, Drawing, Part, Picture, Room, Tone};
use crate::run::{
    diagram::{
        links::{Pair, Way, links},
        nodes::{Density, StageLayout},
        route::Route,
        wall,
    },
    model::{at_cursor::AtCursor, run::Run},
};
use layout::{Layout, Machine};
use votes::Votes;

/// The number of databases above which wires that never carry a message are left out.
const MAX_MESHED: usize = 8;
/// The number of messages in flight above which their whole wires are no longer coloured.
const MAX_TRACED: usize = 24;

struct Paxos {
    layout: Layout,
}

/// Arranges the picture, unless the room is too small for it and cannot grow.
pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    Some(Box::new(Paxos { layout: Layout::new(&run.trace.setup, room)? }))
}

impl Picture for Paxos {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        let class = match (self.layout.scale.is_low, self.layout.is_narrow()) {
            (true, true) => "paxos is-low is-narrow",
            (true, false) => "paxos is-low",
            (false, true) => "paxos is-narrow",
            (false, false) => "paxos",
        };
        (class, &[include_str!("paxos.css")])
    }

    fn layout(&self) -> &StageLayout {
        &self.layout.stage
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let mut drawing = Drawing::default();
        let Some(stored) = StoredVotes::at(&at.run.trace, at.cursor) else { return drawing };
        let layout = &self.layout;
        let setup = &at.run.trace.setup;
        let votes = Votes { setup, stored: &stored, layout };
        let leader_lines = if layout.scale.is_low { 1 } else { 2 };

        for leader in stored.leaders() {
            let state = states::leader(at, leader, layout.state(leader.id, leader_lines));
            drawing.cards.push(self.section(leader.id, Some(state), Vec::new()));
        }
        for (id, acceptor) in stored.acceptors() {
            let mut state = states::acceptor(at, &stored, *id, acceptor, layout.state(*id, 1));
            // Such a card has room for its votes only, and its accessible name must agree with it.
            if layout.scale.is_low && layout.is_narrow() && state.0 == Tone::Idle {
                state.1.clear();
            }
            drawing.cards.push(self.section(*id, Some(state), vec![votes.held(*id, acceptor)]));
        }

        for machine in layout.machines.iter().filter(|machine| machine.is_shared()) {
            drawing.panels.push(frame(machine, &drawing.cards));
            drawing.taken.push(machine.place);
        }
        drawing.paths = self.busy_wires(at);
        drawing
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        wires::route(&self.layout, from, to)
    }

    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        wall::between_cells(&self.layout.cells(), sides)
    }

    fn links(&self, trace: &Trace) -> Vec<Pair> {
        let setup = &trace.setup;
        let is_meshed = setup.workers().into_iter().count() <= MAX_MESHED;

        let mut pairs = if is_meshed { mesh(setup) } else { links(trace) };
        pairs.retain(|Pair(a, b)| !setup.share_host(*a, *b));
        pairs
    }

    fn joins_machines(&self) -> bool {
        true
    }

    fn density(&self, id: ProcessId) -> Density {
        self.layout.density(id)
    }

    fn controls(&self, id: ProcessId) -> Option<Controls> {
        Some(self.layout.controls(id))
    }
}

impl Paxos {
    /// Returns the wires that carry a message, with their arrowheads. Wires cross, so a label alone
    /// would not show its receiver.
    fn busy_wires(&self, at: &AtCursor) -> Vec<(&'static str, String)> {
        let mut routes = Vec::new();
        for (_, message) in at.shown() {
            let is_flying = !message.local && at.fate_of(message) == Fate::InFlight;
            if is_flying && at.snapshot.connected(message.from, message.to) {
                routes.push(self.route(message.from, message.to));
            }
        }
        if routes.len() > MAX_TRACED {
            return Vec::new();
        }

        vec![
            ("busy-wire", routes.iter().map(|route| route.path()).collect()),
            ("busy-head", routes.iter().map(|route| route.head(8)).collect()),
        ]
    }

    /// Returns a leader's or an acceptor's section of its machine's card.
    fn section(
        &self,
        id: ProcessId,
        state: Option<(Tone, String)>,
        body: Vec<Part>,
    ) -> (ProcessId, Card) {
        let machine = self.layout.machine(id);
        let class = match (Some(id), machine.is_shared()) {
            (id, false) if id == machine.acceptor => "acceptor",
            (id, true) if id == machine.acceptor => "acceptor is-section",
            (_, false) => "leader",
            (_, true) => "leader is-section",
        };
        (id, Card { class, state, body })
    }
}

/// Returns the outline of a machine with several processes, in the colour of its leader or else of
/// its acceptor.
fn frame(machine: &Machine, cards: &[(ProcessId, Card)]) -> Part {
    let speaker = machine.leader.or(machine.acceptor);
    let card = cards.iter().find(|(id, _)| Some(*id) == speaker);
    let tone = card.and_then(|(_, card)| card.state.as_ref()).map_or(Tone::Idle, |state| state.0);
    Part::text("machine", "").with(tone.class()).at(machine.place)
}

/// Returns the pairs of processes that can exchange messages.
fn mesh(setup: &Setup) -> Vec<Pair> {
    let role = |id: ProcessId| setup.processes[id.index()].role;
    let all = setup.ids().flat_map(|a| setup.ids().map(move |b| Pair(a, b)));
    all.filter(|Pair(a, b)| a < b && (role(*a) != role(*b) || role(*a) == Role::Coordinator))
        .collect()
}
