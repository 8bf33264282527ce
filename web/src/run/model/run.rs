//! A simulated run: its trace and the data derived from it.

use std::{cell::OnceCell, ops::Range};

use coordinator_engine::{
    analysis::{
        consequences::{self, Consequence},
        narrate,
        verdict::Verdict,
    },
    event::Event,
    fault::Nature,
    scenario::{Capabilities, Entry, FIRST, Fault, Scenario, entry_of},
    simulate::{continued, simulate, simulate_first_run},
    trace::{Step, Trace},
};
use coordinator_explain::{
    rule_sheet::RuleFirings,
    story::{Beat, Explanation},
};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::{
    labels,
    markers::{Marker, MarkerKind, markers, with_violation},
    subject::Subject,
    system::Family,
    timeline::Timeline,
    vote,
};
use crate::{
    routes,
    run::picture::{self, Arranger},
};

/// A simulated scenario. Share it through an `Rc`, so that equal runs can be recognised by pointer.
#[derive(Clone, Debug)]
pub struct Run {
    /// Everything that happened; the scenario is `trace.scenario`.
    pub trace: Trace,
    /// The beats.
    pub(crate) beats: Vec<Beat>,
    /// The frames of playback.
    pub(crate) timeline: Timeline,
    /// The key events.
    pub(crate) markers: Vec<Marker>,
    /// A hash of the run's events.
    pub(crate) digest: u32,
    /// The author's notes in order, each with the cursor at which it appears.
    pub(crate) notes: Vec<(u32, String)>,
    /// The run's library entry, if any.
    pub(crate) entry: Option<&'static Entry>,
    /// The derived title and description, if neither the author nor the library names the run.
    pub(super) subject: Option<Subject>,
    /// Arranges the picture of the run's protocol, if it has one of its own.
    pub(crate) picture: Option<Arranger>,
    /// Only the first run has none, because it violates nothing.
    pub(super) judge: Option<Judge>,
    explanation: OnceCell<Explanation>,
    /// Unset for the first run until the code of the rule sheets has loaded.
    firings: OnceCell<Option<RuleFirings>>,
}

/// The functions that evaluate a run's properties. They are pointers so that the first load need
/// not link them.
#[derive(Clone, Copy, Debug)]
pub(super) struct Judge {
    pub(super) verdict: fn(&Trace, u32) -> Verdict,
    pub(super) consequences: fn(&Trace, u32, &Verdict) -> Vec<Consequence>,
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
    pub(crate) fn of(scenario: &Scenario) -> Self {
        Self::of_trace(simulate(scenario))
    }

    /// Like [`Self::of`], but lengthens the scenario's patience if it would end the run before a
    /// retry that matters.
    pub(crate) fn played_out(scenario: &Scenario) -> Self {
        let trace = simulate(scenario);
        Self::of_trace(continued(&trace).map_or(trace, |longer| simulate(&longer)))
    }

    fn of_trace(trace: Trace) -> Self {
        let trace = trace.with_shop_names();
        let entry = entry_of(&trace.scenario);
        let beats = Beat::all(&trace);
        let markers = markers(&trace);
        let judge = Some(Judge { verdict: Verdict::at, consequences: consequences::at });
        let picture = picture::arranger(&trace);
        let run = Self { picture, judge, ..Self::plain(trace, entry, beats, markers) };
        run.find_firings();

        Self { subject: Subject::of(&run), ..run }
    }

    /// Returns the first run, without linking in other protocols, the library or the evaluation of
    /// properties.
    pub(crate) fn first() -> Self {
        let trace = simulate_first_run().with_shop_names();
        let beats = Beat::of_correct_commit(&trace);
        let markers = with_violation(&trace, None);
        Self::plain(trace, Some(&FIRST), beats, markers)
    }

    /// Creates a run without the parts that the first load must not link.
    fn plain(
        trace: Trace,
        entry: Option<&'static Entry>,
        beats: Vec<Beat>,
        markers: Vec<Marker>,
    ) -> Self {
        Self {
            timeline: Timeline::of(&trace, &beats),
            beats,
            picture: None,
            judge: None,
            subject: None,
            explanation: OnceCell::new(),
            firings: OnceCell::new(),
            markers,
            digest: trace.digest(),
            notes: trace.notes().into_iter().map(|(cursor, text)| (cursor, text.into())).collect(),
            entry,
            trace,
        }
    }

    /// Returns the run's scenario.
    pub const fn scenario(&self) -> &Scenario {
        &self.trace.scenario
    }

    /// Returns the operations that apply to the run.
    pub(crate) fn capabilities(&self) -> Capabilities<'_> {
        self.scenario().capabilities()
    }

    /// Returns whether the run is one of a service design, for text and links that name it. To
    /// decide what to offer, use [`Self::capabilities`].
    pub(crate) fn is_design(&self) -> bool {
        self.scenario().design().is_some()
    }

    /// Returns whether the run is that of the home page.
    pub(crate) fn is_home(&self) -> bool {
        self.entry.is_some_and(|entry| entry.id == FIRST.id)
    }

    /// Makes the explanation describe one of these properties, if the run violates any. A search
    /// calls this on the run that it has found, before anything has read the explanation.
    pub(crate) fn explain(&self, properties: &[&str]) {
        if !properties.is_empty() {
            self.explanation.get_or_init(|| Explanation::about(&self.trace, properties));
        }
    }

    /// Returns the outcome and its cause, which are computed on first use.
    pub(crate) fn explanation(&self) -> &Explanation {
        self.explanation.get_or_init(|| Explanation::of(&self.trace))
    }

    /// Returns whether the run's protocol has a rule sheet, without linking the sheets.
    pub(crate) fn has_rule_sheet(&self) -> bool {
        Family::of(self.scenario()).is_some_and(|family| family != Family::Isolation)
    }

    /// Finds the rule behind each effect. The first load must not call this, because it links
    /// every rule sheet.
    pub(crate) fn find_firings(&self) {
        self.firings.get_or_init(|| RuleFirings::of(&self.trace));
    }

    /// Returns the rule behind each effect, if the run has a sheet and that has loaded.
    pub(crate) fn firings(&self) -> Option<&RuleFirings> {
        self.firings.get()?.as_ref()
    }

    /// Returns the beat that contains the last step before `cursor`.
    pub(crate) fn beat_at(&self, cursor: u32) -> Option<&Beat> {
        if cursor == 0 {
            return None;
        }
        self.beats.get(self.beats.partition_point(|beat| beat.last_step < cursor))
    }

    /// Returns the injected fault that a beat describes, unless it is a repair.
    pub(crate) fn fault_of(&self, beat: &Beat) -> Option<Fault> {
        self.fault_in(&self.trace.steps[beat.first_step as usize - 1])
    }

    /// Returns the fault that a step injects. Repairs and mere orderings do not count.
    pub(super) fn fault_in(&self, step: &Step) -> Option<Fault> {
        let fault = self.scenario().interventions[usize::from(step.intervention?)].fault;
        let is_fault = match fault.nature() {
            Nature::Repair => false,
            Nature::Order => matches!(fault, Fault::Delay { .. }),
            Nature::Fault => true,
        };
        is_fault.then_some(fault)
    }

    /// Returns the cursor from which the outcome is settled: that of a violation, or else the end.
    pub(crate) fn conclusion(&self) -> u32 {
        let violation = self.markers.iter().find(|marker| marker.kind == MarkerKind::Violated);
        violation.map_or_else(|| self.end(), |marker| marker.step + 1)
    }

    /// Returns the name of the protocol and variant.
    pub(crate) fn protocol(&self) -> &'static str {
        let scenario = self.scenario();
        scenario.info().variant_of(&scenario.options).name
    }

    /// Returns the name that the run's program declares, or else that of its protocol and variant.
    pub(crate) fn name(&self) -> &str {
        self.scenario().program.as_ref().map_or_else(|| self.protocol(), |program| program.name())
    }

    /// Returns the author's title, the library title, the name of a variation or a script, or else
    /// a summary of the size and faults.
    pub(crate) fn title(&self) -> String {
        let title = &self.scenario().notes.title;
        if !title.is_empty() {
            return title.clone();
        }
        if let Some(entry) = self.entry {
            return entry.title.into();
        }

        let scenario = self.scenario();
        if self.is_design() {
            return self.name().into();
        }
        // The failures of a workflow's tasks are neither votes nor faults, so a count would
        // mislead.
        if routes::lab::is_workflow(scenario) {
            return format!("A run of {}", self.name());
        }
        if let Some(subject) = self.subject.as_ref().filter(|subject| subject.is_name) {
            return subject.title.clone();
        }

        let faults = narrate::faults(&self.trace);
        let participants = labels::count(scenario.votes.len(), "participant", "participants");

        let votes = vote::dissent(self).map_or_default(|clause| format!(", {clause}"));

        format!("{participants}{votes}, {faults}")
    }

    /// Returns the title to show above the run. Unlike [`Self::title`], it describes the first
    /// fault instead of counting them.
    pub(crate) fn heading(&self) -> String {
        self.subject.as_ref().map_or_else(|| self.title(), |subject| subject.title.clone())
    }

    /// Returns the note at `cursor`, or an empty string.
    pub(crate) fn note_at(&self, cursor: u32) -> String {
        let notes = self.notes.iter().filter(|(at, _)| *at == cursor);
        notes.map(|(_, text)| text.as_str()).collect::<Vec<_>>().join(" ")
    }

    /// Returns the next cursor with a note.
    pub(crate) fn next_note(&self, cursor: u32) -> Option<u32> {
        self.notes.iter().map(|(at, _)| *at).find(|at| *at > cursor)
    }

    /// Returns the previous cursor with a note.
    pub(crate) fn note_before(&self, cursor: u32) -> Option<u32> {
        self.notes.iter().map(|(at, _)| *at).rfind(|at| *at < cursor)
    }

    /// Returns the name for exported files, without an extension.
    pub(crate) fn file_name(&self) -> &'static str {
        let scenario = self.scenario();
        self.entry
            .map_or_else(|| scenario.info().variant_of(&scenario.options).id, |entry| entry.id)
    }

    /// Returns whether the run violates a property or leaves a process blocked.
    pub(crate) fn goes_wrong(&self) -> bool {
        self.is_violated() || !self.trace.blocked_at(self.end()).is_empty()
    }

    /// Returns whether the run violates a property.
    pub(crate) fn is_violated(&self) -> bool {
        self.markers.iter().any(|marker| marker.kind == MarkerKind::Violated)
    }

    /// Returns the last cursor.
    pub(crate) fn end(&self) -> u32 {
        self.trace.len()
    }

    /// Returns the step at which the intervention with this index took effect.
    pub(crate) fn step_of(&self, intervention: usize) -> Option<u32> {
        let mut steps = self.trace.steps.iter();
        let step =
            steps.position(|step| step.intervention.map(usize::from) == Some(intervention))?;
        Some(bounded(step))
    }

    /// Returns whether every one of these steps is an intervention.
    pub(crate) fn only_intervenes(&self, mut steps: Range<u32>) -> bool {
        steps.all(|step| {
            self.trace.steps.get(step as usize).is_some_and(|step| step.intervention.is_some())
        })
    }

    /// Returns the number of log writes by `process` up to `cursor`, as counted by
    /// [`coordinator_engine::scenario::Trigger::AfterWrite`].
    pub(crate) fn writes(&self, process: ProcessId, cursor: u32) -> u16 {
        self.count(
            cursor,
            |event| matches!(event, Event::Wrote { process: by, .. } if *by == process),
        )
    }

    /// Returns the number of messages sent by `process` up to `cursor`, as counted by
    /// [`coordinator_engine::scenario::Trigger::AfterSend`].
    pub(crate) fn sends(&self, process: ProcessId, cursor: u32) -> u16 {
        self.count(cursor, |event| matches!(event, Event::Sent { from, .. } if *from == process))
    }

    /// Returns whether `process` has yet to cast its vote at `cursor`.
    pub(crate) fn may_change_vote(&self, process: ProcessId, cursor: u32) -> bool {
        let voted =
            |event: &Event| matches!(event, Event::WorkEnded { process: by, .. } if *by == process);
        self.vote_place(process).is_some() && !self.trace.events_until(cursor).iter().any(voted)
    }

    /// Returns the index of a process's vote in the scenario, if it votes.
    pub(crate) fn vote_place(&self, process: ProcessId) -> Option<usize> {
        self.trace.setup.workers().into_iter().position(|other| other == process)
    }

    fn count(&self, cursor: u32, counts: impl Fn(&Event) -> bool) -> u16 {
        let events = self.trace.events_until(cursor);
        let found = events.iter().filter(|event| counts(event)).count();
        // A trigger's count is a `u16`, so it cannot name any later event.
        u16::try_from(found).unwrap_or(u16::MAX)
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::first_run;

    use super::*;

    #[test]
    fn the_first_run_is_the_same_however_it_is_made() {
        let (first, whole) = (Run::first(), Run::of(&first_run()));
        assert_eq!((&first.beats, &first.markers), (&whole.beats, &whole.markers));
        assert!(!whole.goes_wrong() && whole.picture.is_none());
    }
}
