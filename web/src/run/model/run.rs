//! A simulated run: its trace and the data derived from it.

use coordinator_core::{
    analysis::narrate,
    event::Event,
    num::bounded,
    protocol::{ProcessId, WorkOutcome},
    scenario::{Entry, FIRST, Scenario, entry_of, first_run},
    simulate::simulate,
    trace::Trace,
};

use super::{
    labels,
    markers::{Marker, MarkerKind, markers, phases},
    timeline::Timeline,
};

/// A run, derived from a scenario by replay. Hand it on as an `Rc`: equal pointers are equal runs.
#[derive(Clone, Debug)]
pub struct Run {
    /// Everything that happened; the scenario is `trace.scenario`.
    pub trace: Trace,
    /// When each step is shown.
    pub timeline: Timeline,
    /// The key events.
    pub markers: Vec<Marker>,
    /// The steps with which a phase begins: the first message of voting, of the decision, and so on.
    pub phases: Vec<u32>,
    /// A check value of everything that happened.
    pub digest: u32,
    /// What its author says, each with the cursor at which it is shown, in their order.
    pub notes: Vec<(u32, String)>,
    /// Its entry in the library, if it has one.
    pub entry: Option<&'static Entry>,
}

/// Equal scenarios have equal runs.
impl PartialEq for Run {
    fn eq(&self, other: &Self) -> bool {
        self.scenario() == other.scenario()
    }
}

impl Eq for Run {}

impl Run {
    /// Simulates a scenario to its end.
    pub fn of(scenario: &Scenario) -> Self {
        Self::named(scenario, entry_of(scenario))
    }

    /// The first run, which needs no other protocol and no other run of the library.
    pub fn first() -> Self {
        Self::named(&first_run(), Some(&FIRST))
    }

    fn named(scenario: &Scenario, entry: Option<&'static Entry>) -> Self {
        let trace = simulate(scenario);
        Self {
            timeline: Timeline::of(&trace),
            markers: markers(&trace),
            phases: phases(&trace),
            digest: trace.digest(),
            notes: trace.notes().into_iter().map(|(cursor, text)| (cursor, text.into())).collect(),
            entry,
            trace,
        }
    }

    /// The scenario that this is the run of.
    pub const fn scenario(&self) -> &Scenario {
        &self.trace.scenario
    }

    /// The protocol and variant that is played.
    pub fn protocol(&self) -> &'static str {
        let scenario = self.scenario();
        scenario.info().variant_of(&scenario.options).name
    }

    /// What the run is called: by its author, in the library, or else by its size and its faults.
    pub fn title(&self) -> String {
        let title = &self.scenario().notes.title;
        if !title.is_empty() {
            return title.clone();
        }
        if let Some(entry) = self.entry {
            return entry.title.into();
        }
        let scenario = self.scenario();
        let faults = narrate::faults(&self.trace);
        let participants = labels::count(scenario.votes.len(), "participant", "participants");
        let votes = scenario.votes.iter().zip(self.trace.setup.workers());
        let others: Vec<_> = votes.filter(|(vote, _)| **vote != WorkOutcome::Done).collect();
        let votes = match *others {
            [] => String::new(),
            [(vote, id)] => {
                let word = scenario.info().outcome(*vote);
                format!(", {} {word}", self.trace.setup.name(id))
            }
            _ => format!(", {} not {}", others.len(), scenario.info().outcome(WorkOutcome::Done)),
        };
        format!("{participants}{votes}, {faults}")
    }

    /// What its author says at a cursor; empty if that is nothing.
    pub fn note_at(&self, cursor: u32) -> String {
        let notes = self.notes.iter().filter(|(at, _)| *at == cursor);
        notes.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join(" ")
    }

    /// The first cursor after this one at which its author says something.
    pub fn next_note(&self, cursor: u32) -> Option<u32> {
        self.notes.iter().map(|(at, _)| *at).find(|at| *at > cursor)
    }

    /// The last cursor before this one at which its author says something.
    pub fn note_before(&self, cursor: u32) -> Option<u32> {
        self.notes.iter().map(|(at, _)| *at).rfind(|at| *at < cursor)
    }

    /// What a file of the run is called, without its ending.
    pub fn file_name(&self) -> &'static str {
        let scenario = self.scenario();
        self.entry.map_or_else(|| scenario.info().variant_of(&scenario.options).id, |it| it.id)
    }

    /// Whether it violates a property, or leaves a process blocked.
    pub fn goes_wrong(&self) -> bool {
        self.markers.iter().any(|marker| marker.kind == MarkerKind::Violated)
            || !self.trace.blocked_at(self.end()).is_empty()
    }

    /// The last cursor.
    pub fn end(&self) -> u32 {
        self.trace.len()
    }

    /// The step in which an intervention, by its place in the scenario, took effect.
    pub fn step_of(&self, intervention: usize) -> Option<u32> {
        let caused =
            |step: &Option<u16>| step.is_some_and(|place| usize::from(place) == intervention);
        let step = self.trace.steps.iter().position(|step| caused(&step.intervention))?;
        Some(bounded(step))
    }

    /// How many log writes a process has carried out by a cursor, as
    /// [`coordinator_core::scenario::Trigger::AfterWrite`] counts them.
    pub fn writes(&self, process: ProcessId, cursor: u32) -> u16 {
        self.count(
            cursor,
            |event| matches!(event, Event::Wrote { process: by, .. } if *by == process),
        )
    }

    /// How many messages a process has sent by a cursor, as
    /// [`coordinator_core::scenario::Trigger::AfterSend`] counts them.
    pub fn sends(&self, process: ProcessId, cursor: u32) -> u16 {
        self.count(cursor, |event| matches!(event, Event::Sent { from, .. } if *from == process))
    }

    /// Whether a process has a vote that it has not cast by a cursor.
    pub fn may_change_vote(&self, process: ProcessId, cursor: u32) -> bool {
        let voted =
            |event: &Event| matches!(event, Event::WorkEnded { process: by, .. } if *by == process);
        self.vote_place(process).is_some() && !self.trace.events_until(cursor).iter().any(voted)
    }

    /// The place of a process among the votes of the scenario, if it votes.
    pub fn vote_place(&self, process: ProcessId) -> Option<usize> {
        self.trace.setup.workers().into_iter().position(|other| other == process)
    }

    fn count(&self, cursor: u32, counts: impl Fn(&Event) -> bool) -> u16 {
        let events = self.trace.events_until(cursor);
        let found = events.iter().filter(|event| counts(event)).count();
        // A trigger counts no further; nothing after that many events can be named.
        u16::try_from(found).unwrap_or(u16::MAX)
    }
}
