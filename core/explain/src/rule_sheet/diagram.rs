//! The textbook state diagram of two-phase and three-phase commit, and the databases' moves in it.
//!
//! The arrows are written down, and not derived from the sheet, because a restart or an election
//! can join almost any two states. A run adds its own moves to them.

mod drawing;

use alloc::{format, string::String, vec, vec::Vec};
use core::{fmt::Write, ops::Range};

use coordinator_engine::{event::Event, scenario::Scenario, trace::Trace};
use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProcessSet, Purpose, Role},
    vocabulary::sheet::{Phases, State},
};

use super::{RuleFirings, wording_of};
use crate::story::{agree, subject};
use drawing::{Drawing, Token};

/// The state diagram of the databases in one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateDiagram {
    phases: Phases,
    /// Every change of a database's place, in the order of their steps.
    changes: Vec<Change>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Change {
    step: u32,
    process: ProcessId,
    place: Place,
    /// The move that led here. A crash, a restart or a READ vote is none.
    by: Option<Move>,
}

/// The state of a database. One that is down keeps the state in which it crashed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Place {
    state: State,
    is_up: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Move {
    from: State,
    to: State,
    cause: Cause,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Cause {
    OwnVote,
    Timeout,
    Message(String),
    /// The database leads, and has heard from the others or timed out.
    Leading,
}

const AT_FIRST: Place = Place { state: State::Working, is_up: true };

impl StateDiagram {
    /// Follows the databases through a run. Returns `None` if its protocol has no diagram.
    pub fn of(trace: &Trace, firings: &RuleFirings) -> Option<Self> {
        let phases = firings.wording.phases?;
        let mut places = vec![AT_FIRST; trace.setup.processes.len()];
        let mut changes = Vec::new();

        for step in 0..trace.len() {
            for event in trace.events_of(step) {
                let databases = trace.setup.workers();
                let Some(process) = event.process().filter(|id| databases.contains(*id)) else {
                    continue;
                };
                let old = places[process.index()];
                let Some(place) = old.after(trace, step, event).filter(|new| *new != old) else {
                    continue;
                };

                let cause = matches!(event, Event::Wrote { .. })
                    .then(|| Cause::of_effect(trace, firings, step))
                    .flatten();
                let by = cause.map(|cause| Move { from: old.state, to: place.state, cause });
                places[process.index()] = place;
                changes.push(Change { step, process, place, by });
            }
        }
        Some(Self { phases, changes })
    }

    /// Draws the coordinator's and then a database's diagram without a run, each with the name of
    /// its role. Returns `None` if the protocol has no diagram.
    pub fn textbook(run: &Scenario) -> Option<[(&'static str, String); 2]> {
        let phases = wording_of(run, &run.options)?.phases?;
        Some([
            ("Checkout", Drawing::of_coordinator(phases).svg("")),
            ("Each database", Drawing::of_database(phases).svg("")),
        ])
    }

    /// Draws the frame that shows some steps of `trace`, counted from 0. The moves in those steps
    /// are lit, or else the last one before them. Every frame of a run has the same size.
    pub fn svg(&self, trace: &Trace, steps: Range<u32>) -> String {
        let past = &self.changes[..self.changes.partition_point(|change| change.step < steps.end)];
        let moves = || past.iter().filter_map(|change| Some((change.step, change.by.as_ref()?)));
        let since = moves().next_back().map_or(0, |(last, _)| last.min(steps.start));

        let mut drawing = Drawing::of_database(self.phases);
        for change in &self.changes {
            drawing.make_room(change.place.state, change.by.as_ref());
        }
        let mut lit = Vec::new();
        for (_, last) in moves().filter(|(step, _)| *step >= since) {
            drawing.light(last);
            if !lit.contains(&last) {
                lit.push(last);
            }
        }

        let mut words = String::new();
        for (place, who) in whereabouts(trace, past) {
            let verb = if place.is_up { agree(who, "is", "are") } else { "crashed" };
            let _ =
                write!(words, " {} {verb} in {}.", subject(&trace.setup, who), place.state.name());
            drawing.add(place.state, Token::new(&trace.setup, who, place.is_up));
        }
        for last in lit {
            let _ = write!(words, " Last move: {}.", last.words());
        }
        drawing.svg(&words)
    }

    /// Returns a sentence about the run's dashed arrows, if it has any.
    pub fn caption(&self) -> Option<String> {
        let textbook = Drawing::of_database(self.phases);
        let mut others: Vec<String> = Vec::new();
        for made in self.changes.iter().filter_map(|change| change.by.as_ref()) {
            if !textbook.has(made) && !others.contains(&made.words()) {
                others.push(made.words());
            }
        }
        (!others.is_empty()).then(|| {
            format!(
                "Dashed: {}. Such a move is not in the textbook, but need not be wrong.",
                others.join("; ")
            )
        })
    }
}

/// Groups the databases by their places after some changes, with the running ones first.
fn whereabouts(trace: &Trace, changes: &[Change]) -> Vec<(Place, ProcessSet)> {
    let mut groups: Vec<(Place, ProcessSet)> = Vec::new();
    for id in trace.setup.workers() {
        let last = changes.iter().rfind(|change| change.process == id);
        let place = last.map_or(AT_FIRST, |change| change.place);
        match groups.iter_mut().find(|(known, _)| *known == place) {
            Some((_, who)) => _ = who.insert(id),
            None => groups.push((place, ProcessSet::one(id))),
        }
    }
    groups.sort_by_key(|(place, _)| !place.is_up);
    groups
}

impl Place {
    /// Returns the place after one of the database's own events, if that can change it.
    fn after(self, trace: &Trace, step: u32, event: &Event) -> Option<Self> {
        let state = match event {
            Event::Crashed { .. } => return Some(Self { is_up: false, ..self }),
            // The status would skip a state if one reaction writes two records.
            Event::Wrote { name, purpose, .. } => state_of_record(*purpose, name)?,
            Event::Changed { status, .. } => {
                match State::of_status(Role::Participant, &status.state)? {
                    // The status does not tell the two apart.
                    State::Aborted if self.state == State::NoRecord => return None,
                    state => state,
                }
            }
            Event::Recovered { process } => {
                let view = &trace.snapshot(step + 1).processes[process.index()];
                if view.log.is_empty() {
                    State::NoRecord
                } else {
                    State::of_status(Role::Participant, &view.status.state)?
                }
            }
            _ => return None,
        };
        Some(Self { state, is_up: true })
    }
}

/// Returns the state that a database enters by writing a record, if the record changes its state.
fn state_of_record(purpose: Purpose, name: &str) -> Option<State> {
    match purpose {
        Purpose::Prepare => Some(State::Prepared),
        Purpose::PreCommit => Some(State::PreCommitted),
        // Both outcomes have one purpose, and their records are named after them.
        Purpose::Decision if name == Decision::Commit.name() => Some(State::Committed),
        Purpose::Decision => Some(State::Aborted),
        _ => None,
    }
}

impl Cause {
    /// Returns the cause of the effect that a step carries out.
    fn of_effect(trace: &Trace, firings: &RuleFirings, step: u32) -> Option<Self> {
        let firing = firings.behind(step)?;
        if matches!(firings.line(firing).states(), [State::Collecting | State::Settling]) {
            return Some(Self::Leading);
        }

        trace.events_of(firing.step).iter().find_map(|event| match event {
            Event::WorkEnded { .. } => Some(Self::OwnVote),
            Event::TimedOut { .. } => Some(Self::Timeout),
            Event::Received { message, .. } => {
                Some(Self::Message(trace.messages[message.index()].name.as_ref().into()))
            }
            _ => None,
        })
    }
}

impl Move {
    fn words(&self) -> String {
        let cause = match &self.cause {
            Cause::OwnVote => "by its vote".into(),
            Cause::Timeout => "on a timeout".into(),
            Cause::Message(name) => format!("on {name}"),
            Cause::Leading => "as leader".into(),
        };
        format!("{} to {} {cause}", self.from.name(), self.to.name())
    }
}
