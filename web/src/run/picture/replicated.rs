//! The picture of replicated groups: a card for each group, which shows what its leader knows, and
//! within it a small card for each replica.

mod layout;
#[cfg(test)]
mod tests;

use coordinator_engine::{
    analysis::shortage::quorate,
    snapshot::RecordView,
    trace::{TallyKind, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet, Purpose, Role, StateMeaning},
    vocabulary::replication::{self, Office},
};

use super::{Card, Controls, Drawing, Part, Picture, Room, Tone};
use crate::run::{
    diagram::{
        links::{Pair, Way},
        nodes::StageLayout,
        route::Route,
    },
    model::{at_cursor::AtCursor, run::Run, stake::Stake},
};
use layout::Layout;

const STYLE: &str = include_str!("replicated.css");

/// Arranges the picture, which suits every room.
#[expect(clippy::unnecessary_wraps, reason = "it is an `Arranger`")]
pub(super) fn arrange(run: &Run, room: Room) -> Option<Box<dyn Picture>> {
    Some(Box::new(Layout::new(&run.trace.setup, room.size)))
}

impl Picture for Layout {
    fn style(&self) -> (&'static str, &'static [&'static str]) {
        (if self.has_dots { "stage-groups has-dots" } else { "stage-groups" }, &[STYLE])
    }

    fn layout(&self) -> &StageLayout {
        &self.replicas
    }

    fn draw(&self, at: &AtCursor) -> Drawing {
        let setup = &at.run.trace.setup;
        let panels = setup.ids().zip(&self.groups.cards);
        Drawing {
            cards: setup.ids().map(|id| (id, replica(at, id, self.has_dots))).collect(),
            panels: panels.map(|(id, place)| group(at, id).at(*place)).collect(),
            paths: Vec::new(),
            taken: self.groups.cards.clone(),
        }
    }

    fn route(&self, from: ProcessId, to: ProcessId) -> Route {
        self.route_between(from, to)
    }

    fn wall(&self, sides: &[ProcessSet]) -> Vec<Way> {
        self.wall_between(sides)
    }

    fn links(&self, trace: &Trace) -> Vec<Pair> {
        let setup = &trace.setup;
        let leaders = setup.leaders().into_iter();
        leaders
            .flat_map(|hub| setup.workers().into_iter().map(move |id| Pair::of(hub, id)))
            .collect()
    }

    fn controls(&self, id: ProcessId) -> Option<Controls> {
        Some(self.controls_of(id))
    }
}

/// Returns the card of a group.
fn group(at: &AtCursor, id: ProcessId) -> Part {
    let (tone, state) = group_state(at, id);
    let name = Part::text("group-name", at.run.trace.setup.group_name(id));
    let head = Part::group("group-head", [name, Part::text("group-state", state)]);

    let view = at.group_view(id);
    let is_locked =
        view.status.locks && (view.up || view.status.outcome_status == OutcomeStatus::InDoubt);
    let row = Stake::of(at, id).map(|Stake { label, value, .. }| {
        let lock = is_locked.then(|| Part::text("group-lock", "locked"));
        let parts =
            [Some(Part::text("group-label", label)), lock, Some(Part::text("group-value", value))];
        Part::group("group-row", parts.into_iter().flatten())
    });
    Part::group("group", [head].into_iter().chain(row)).with(tone.class())
}

/// Returns the colour of a group, and in words what its leader knows.
fn group_state(at: &AtCursor, id: ProcessId) -> (Tone, String) {
    let trace = &at.run.trace;
    let view = at.group_view(id);
    let is_blocked = at.blocked().contains(id);
    let knows_outcome = view.up && matches!(view.status.outcome_status, OutcomeStatus::Decided(_));
    if quorate(&trace.setup, &at.snapshot, id).is_empty() && !knows_outcome {
        return (if is_blocked { Tone::Blocked } else { Tone::Down }, "No majority".into());
    }
    if is_blocked {
        return (Tone::Blocked, "Blocked".into());
    }
    if !view.up {
        let is_candidate = |id| matches!(office(at, id), Some(Office::Candidate | Office::Elected));
        let is_electing = trace.setup.replicas_of(id).into_iter().any(is_candidate);
        return (Tone::Down, if is_electing { "Electing a leader" } else { "No leader" }.into());
    }

    let role = trace.setup.processes[id.index()].role;
    let meaning = (trace.scenario.info().meaning)(role, &view.status);
    match (view.status.outcome_status, meaning) {
        (OutcomeStatus::Decided(decision), _) => decided(at, id, decision),
        (OutcomeStatus::InDoubt, _) => (Tone::InDoubt, "Prepared, in doubt".into()),
        (_, Some(StateMeaning::CollectingVotes)) => (Tone::Active, collecting(at, id)),
        (_, Some(StateMeaning::NoRecord)) => (Tone::Idle, "New leader, no record".into()),
        (_, Some(StateMeaning::Working)) => (Tone::Idle, "Working".into()),
        _ => (if role == Role::Coordinator { Tone::Active } else { Tone::Idle }, "Idle".into()),
    }
}

fn decided(at: &AtCursor, id: ProcessId, decision: Decision) -> (Tone, String) {
    let is_split =
        at.failed_verdict().is_some_and(|it| it.decisions.contains(&Some(Decision::Commit)));
    match decision {
        Decision::Commit => (Tone::Committed, "Committed".into()),
        Decision::Abort if is_split || at.consequences().iter().any(|harm| harm.process == id) => {
            (Tone::Wrong, "Aborted, disagrees".into())
        }
        Decision::Abort => (Tone::Aborted, "Aborted".into()),
    }
}

/// Only a first leader collects votes, and it has the id of its group.
fn collecting(at: &AtCursor, id: ProcessId) -> String {
    match at.run.trace.waiting(id, at.cursor).tally.filter(|tally| tally.kind == TallyKind::Votes) {
        Some(tally) => {
            format!(
                "Has {} of {} votes",
                tally.answered.len(),
                tally.answered.union(tally.missing).len()
            )
        }
        None => "Deciding".into(),
    }
}

fn office(at: &AtCursor, id: ProcessId) -> Option<Office> {
    at.snapshot.status(id).and_then(Office::of)
}

/// Returns the card of a replica: its office and its last record, or only its letter.
fn replica(at: &AtCursor, id: ProcessId, is_dot: bool) -> Card {
    let (trace, view) = (&at.run.trace, &at.snapshot.processes[id.index()]);
    let group = trace.setup.group_of(id);
    let term = |id: ProcessId| replication::term(&at.group_view(id).status);
    let is_deposed = replication::term(&view.status) < term(group);

    let (tone, state) = match office(at, id) {
        _ if !view.up => (Tone::Down, "Down"),
        Some(Office::Leader) if is_deposed => (Tone::Aborted, "Deposed"),
        Some(Office::Leader) => (Tone::Active, "Leader"),
        Some(Office::Elected) => (Tone::InDoubt, "Elected"),
        Some(Office::Candidate) => (Tone::InDoubt, "Candidate"),
        None if id == group && at.cursor == 0 => (Tone::Active, "Leader"),
        Some(Office::Follower) | None => (Tone::Idle, "Follower"),
    };

    let place = trace.setup.replicas_of(id).into_iter().position(|other| other == id);
    let letter = ["A", "B", "C"].get(place.unwrap_or(0)).copied().unwrap_or_default();
    let record = view.log.iter().rfind(|record| record.purpose != Purpose::Promise);
    let mut body = vec![Part::text("replica-letter", letter)];
    body.extend(record.map(|record| chip(record, is_dot)));
    Card { class: "replica", state: Some((tone, state.into())), body }
}

fn chip(record: &RecordView, is_dot: bool) -> Part {
    let class = if is_dot { "visually-hidden" } else { "replica-record" };
    let chip = Part::text(class, record.name.as_ref());
    if record.stable { chip } else { chip.with("is-lazy").hint("Not on disk yet") }
}
