//! Collects the facts needed to check saga properties from the events of a run.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    Decision, Names, Note, OutcomeStatus, ProcessId, ProcessSet, ProtocolInfo, Role, Setup, Work,
    WorkOutcome,
};

use super::{
    isolation::Isolation,
    steps::{HalfDone, Place, Saga, StepCounts},
};
use crate::{
    analysis::verdict::{NonTriviality, Unfinished, disturbance::Disturbance, faults::Faults},
    event::Event,
    fault::Fault,
    heap,
    program::{RunKind, SetupExt},
};

/// The facts observed so far, including the first occurrence of each violation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(in super::super) struct Observations {
    pub(in super::super) decisions: Vec<Option<Decision>>,
    pub(in super::super) faults: Faults,
    pub(in super::super) disturbance: Disturbance,
    /// Whether all compensations are declared independent.
    pub(super) independent: bool,
    /// The sagas that have begun, in the order of their numbers.
    pub(super) sagas: Vec<(u8, Saga)>,
    /// Whether the orchestrator of a Lab program still knows of the request, even if nothing is
    /// logged yet.
    is_requested: bool,
    /// The processes that hold locks.
    pub(super) locking: ProcessSet,
    /// The processes that had to refuse a step.
    refused: ProcessSet,
    /// The processes that have held a semantic lock, with which they may turn another saga away.
    contended: ProcessSet,
    /// How the local work of each step has ended.
    work: Vec<StepWork>,
    /// For each Lab process with unflushed log records, the steps that those records changed and
    /// their previous counts.
    unflushed: Vec<Option<Vec<(u8, StepCounts)>>>,
    /// Whether a saga was compensated or parked without a [valid reason](Self::excuse).
    pub(super) gave_up_needlessly: bool,
    pub(super) half_done: Option<HalfDone<u32>>,
    /// An effect that occurred a second time, and whether it was a compensation.
    pub(super) doubled: Option<(Place<u32>, bool)>,
    /// A program's step whose work succeeded again although its effect was recorded.
    pub(super) redone: Option<Place<u32>>,
    /// A compensation that came too early, and the later step that was not compensated.
    pub(super) disordered: Option<(Place<u32>, u8)>,
    /// An effect that came after its compensation.
    pub(super) late: Option<Place<u32>>,
    /// A saga that changed its outcome, and the step of the run.
    pub(super) reversed: Option<(u8, u32)>,
    /// Work that was counted although it had not succeeded, and whether it was a compensation.
    pub(super) unfounded: Option<(Place<u32>, bool)>,
    pub(super) isolation: Isolation,
    /// The role of the process that leads a kit's saga, while that process is `not involved`.
    absent_leader: Option<Role>,
    /// Whether the leader of a program's saga is in a state that is not `parked`.
    is_leader_active: bool,
    /// See [`BlindSpots::second_hand_recorder`](super::super::BlindSpots::second_hand_recorder).
    pub(in super::super) second_hand_recorder: Option<Role>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct StepWork {
    succeeded: bool,
    /// Whether the latest attempt at the step failed.
    failed: bool,
    /// Whether the latest attempt at the compensation succeeded.
    undone: bool,
    /// The processes whose own latest attempt at the step, or at the compensation, succeeded. They
    /// may record that, even if another process fails before the record is written.
    done_by: ProcessSet,
    undone_by: ProcessSet,
}

impl Observations {
    pub(in super::super) fn new(info: &ProtocolInfo, setup: &Setup) -> Self {
        let processes = setup.processes.len();
        Self {
            decisions: vec![None; processes],
            faults: Faults::default(),
            disturbance: Disturbance::new(info, processes),
            independent: (info.independent)(&setup.options),
            sagas: vec![],
            is_requested: setup.program.is_some(),
            locking: ProcessSet::EMPTY,
            refused: ProcessSet::EMPTY,
            contended: ProcessSet::EMPTY,
            work: vec![StepWork::default(); usize::from(setup.participants)],
            unflushed: vec![None; processes],
            gave_up_needlessly: false,
            half_done: None,
            doubled: None,
            redone: None,
            disordered: None,
            late: None,
            reversed: None,
            unfounded: None,
            isolation: Isolation::default(),
            absent_leader: None,
            is_leader_active: false,
            second_hand_recorder: None,
        }
    }

    /// Receives only the events that `Monitor::depends_on` accepts, or in a reduced search their `Monitor::essence`.
    pub(in super::super) fn observe(&mut self, setup: &Setup, event: &Event, at: u32) {
        self.faults.observe(event);
        self.disturbance.observe(event, at);

        let led_by = |process| {
            (0..).zip(setup.leaders()).find(|(_, leader)| *leader == process).map(|(saga, _)| saga)
        };
        match *event {
            Event::Noted { process, note } => self.note(setup, process, note, at),
            Event::Wrote { process, forced, .. } => {
                // A saga begins with the first record of its orchestrator.
                if let Some(saga) = led_by(process) {
                    self.saga(setup, saga);
                }

                let unflushed = &mut self.unflushed[process.index()];
                let is_lazy = !forced && setup.program.is_some();
                *unflushed = is_lazy.then(|| unflushed.take().unwrap_or_default());
            }
            Event::Fault { process, fault: Fault::Flush(_) } => {
                self.unflushed[process.index()] = None;
            }
            Event::Crashed { process, .. } => {
                self.is_requested &= led_by(process).is_none();
                // In a Lab source the record is the effect, so a crash loses both.
                for (step, before) in self.unflushed[process.index()].take().unwrap_or_default() {
                    let counts = self.saga(setup, 0).step(step);
                    // A reservation that is lost is as gone as one that is released.
                    let released = before.released || (counts.reserved && !before.reserved);
                    *counts = StepCounts { released, ..before };
                    self.check_outcome(setup, 0, at);
                }
            }
            Event::Changed { process, ref status, .. } => {
                self.locking.set(process, status.locks);
                if let OutcomeStatus::Decided(decision) = status.outcome_status {
                    self.decisions[process.index()].get_or_insert(decision);
                }
                if setup.program.is_some()
                    && let Some(saga) = led_by(process)
                {
                    self.is_leader_active = !setup.is_parked(process, &status.state);
                    self.lead(setup, saga, process, status.outcome_status, at);
                }
            }
            Event::WorkEnded { process, work, outcome } if setup.workers().contains(process) => {
                self.work_ended(setup, process, work, outcome, at);
            }
            _ => {}
        }
    }

    /// Observes a new state of the process that leads a program's saga.
    fn lead(&mut self, setup: &Setup, saga: u8, leader: ProcessId, now: OutcomeStatus, at: u32) {
        if let OutcomeStatus::Decided(decision) = now {
            self.end(setup, saga, decision, at);
        }

        // In a Lab saga, `not involved` is the default for every state, and hides no decision.
        let is_absent =
            now == OutcomeStatus::NotInvolved && matches!(setup.kind(), RunKind::External(_));
        self.absent_leader = is_absent.then(|| setup.processes[leader.index()].role);
    }

    /// See [`BlindSpots::undeclared_decider`](super::super::BlindSpots::undeclared_decider).
    pub(in super::super) fn undeclared_decider(&self) -> Option<Role> {
        self.absent_leader.filter(|_| !self.sagas.is_empty() && self.unfinished().is_some())
    }

    fn work_ended(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        work: Work,
        outcome: WorkOutcome,
        at: u32,
    ) {
        match outcome {
            WorkOutcome::Refused => self.refused.set(process, true),
            WorkOutcome::Failed => self.disturbance.fail(at),
            WorkOutcome::Done | WorkOutcome::ReadOnly => {}
        }

        let failed = matches!(outcome, WorkOutcome::Refused | WorkOutcome::Failed);
        let (Work::Step(step) | Work::Compensate(step)) = work else { return };
        let Some(known) = self.work.get_mut(usize::from(step)) else { return };
        if work == Work::Step(step) {
            // A program can skip the record of a repeated effect, so its work counts too.
            let is_repeat =
                setup.program.is_some() && known.succeeded && outcome == WorkOutcome::Done;
            known.succeeded |= !failed;
            known.failed = failed;
            known.done_by.set(process, !failed);
            for (id, saga) in &mut self.sagas {
                let counts = saga.step(step);
                counts.released &= failed;
                if is_repeat && counts.applied > 0 {
                    self.redone.get_or_insert(Place { saga: *id, step, at });
                }
            }
        } else {
            known.undone = !failed;
            known.undone_by.set(process, !failed);
        }
    }

    fn note(&mut self, setup: &Setup, process: ProcessId, note: Note, at: u32) {
        match note {
            Note::Applied { saga, step }
            | Note::Compensated { saga, step }
            | Note::Settled { saga, step }
            | Note::Marked { saga, step }
            | Note::Unmarked { saga, step } => {
                if matches!(note, Note::Marked { .. }) && setup.leaders().len() > 1 {
                    self.contended.insert(process);
                }

                // Settling a step records no effect, so it cannot hide one.
                let role = setup.processes[process.index()].role;
                let is_program = matches!(setup.kind(), RunKind::Lab(_) | RunKind::External(_));
                if is_program && role.leads() && !matches!(note, Note::Settled { .. }) {
                    self.second_hand_recorder = Some(role);
                }

                let before = *self.saga(setup, saga).step(step);
                if let Some(unflushed) = &mut self.unflushed[process.index()]
                    && unflushed.iter().all(|(known, _)| *known != step)
                {
                    unflushed.push((step, before));
                }

                let after =
                    self.judge_effect(setup, process, note, Place { saga, step, at }, before);
                *self.saga(setup, saga).step(step) = after;
                self.check_outcome(setup, saga, at);
            }
            Note::Refused { saga, .. } => {
                self.saga(setup, saga);
                // Built-in services also refuse because of their data, such as an empty stock.
                if setup.program.is_none() {
                    self.refused.insert(process);
                }
            }
            Note::Parked { saga } => {
                self.gave_up_needlessly |= self.excuse().is_none();
                // Parking is a last resort after a failure, and no substitute for compensation.
                let is_justified = (self.disturbance.has_occurred()
                    && setup.leaders().contains(process))
                    || setup.program.is_none();
                self.saga(setup, saga).was_parked |= is_justified;
            }
            // A `goto` emits its note at once, but the saga ends only with the change of state, after
            // the handler's records. The note cannot move, because digests include it.
            Note::Ended { .. } if matches!(setup.kind(), RunKind::Lab(_)) => {}
            Note::Ended { transaction, decision } => self.end(setup, transaction, decision, at),
            Note::Read { transaction, key, of } => {
                let open = of.filter(|writer| {
                    *writer != transaction && self.saga(setup, *writer).ended.is_none()
                });
                self.isolation.read(transaction, key, open, at);
            }
            Note::Wrote { transaction, key } => self.isolation.write(transaction, key, at),
            Note::Keeps
            | Note::Leads { .. }
            | Note::StepsDown
            | Note::Forgot { .. }
            | Note::Waits { .. }
            | Note::Undid { .. }
            | Note::Broken { .. } => {}
        }
    }

    /// Judges a note about a step, and returns the step's new counts.
    fn judge_effect(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        note: Note,
        place: Place<u32>,
        mut counts: StepCounts,
    ) -> StepCounts {
        let Place { saga, step, .. } = place;
        let is_compensation = matches!(note, Note::Compensated { .. });
        let mut doubled = false;
        let mut unfounded = false;
        let work = self.work.get(usize::from(step));

        match note {
            Note::Applied { .. } => {
                doubled = counts.applied > 0;
                unfounded = work.is_some_and(|work| work.failed && !work.done_by.contains(process));
                if counts.settled || counts.released {
                    self.late.get_or_insert(place);
                }
                counts.applied = counts.applied.saturating_add(1);
                counts.reserved = false;
            }
            // Compensating a step without an effect, or one that was only reserved, undoes no
            // effect.
            Note::Compensated { .. }
                if counts.applied == 0 && (counts.reserved || setup.is_read_only(step)) =>
            {
                counts.settled = true;
                counts.reserved = false;
            }
            Note::Compensated { .. } => {
                doubled = counts.compensated > 0;
                unfounded =
                    work.is_some_and(|work| !work.undone && !work.undone_by.contains(process));
                counts.compensated = counts.compensated.saturating_add(1);
                counts.settled = true;
                counts.reserved = false;
                if let Some(later) = self.saga(setup, saga).dependant_of(setup, step) {
                    self.disordered.get_or_insert((place, later));
                }
            }
            Note::Marked { .. } => {
                doubled = core::mem::replace(&mut counts.reserved, true);
                counts.released = false;
            }
            Note::Unmarked { .. } => {
                // After the step's effect, this only releases a semantic lock.
                counts.released |= counts.reserved && counts.applied == 0;
                counts.reserved = false;
            }
            _ => counts.settled = true,
        }

        if doubled {
            self.doubled.get_or_insert((place, is_compensation));
        }
        if unfounded {
            self.unfounded.get_or_insert((place, is_compensation));
        }
        counts
    }

    fn end(&mut self, setup: &Setup, saga: u8, decision: Decision, at: u32) {
        if *self.saga(setup, saga).ended.get_or_insert(decision) != decision {
            self.reversed.get_or_insert((saga, at));
        }

        if decision == Decision::Abort {
            if self.refused.is_empty() {
                self.refused = self.contended;
            }
            self.gave_up_needlessly |= self.excuse().is_none();
        } else if let Some((step, _)) = (0..).zip(&self.work).find(|(_, work)| !work.succeeded) {
            self.unfounded.get_or_insert((Place { saga, step, at }, false));
        }

        self.check_outcome(setup, saga, at);
    }

    /// Records a violation if the saga has ended and the effects of a step contradict its outcome.
    fn check_outcome(&mut self, setup: &Setup, saga: u8, at: u32) {
        if let Some((step, decision, counts)) = self.saga(setup, saga).half_done(setup) {
            let place = Place { saga, step, at };
            self.half_done.get_or_insert(HalfDone { place, decision, counts });
        }
    }

    /// Returns the state of a saga, marking it as begun if necessary.
    fn saga(&mut self, setup: &Setup, saga: u8) -> &mut Saga {
        let begun = self.sagas.binary_search_by_key(&saga, |(id, _)| *id);
        let place = begun.unwrap_or_else(|place| {
            let steps = vec![StepCounts::default(); usize::from(setup.participants)];
            self.sagas.insert(place, (saga, Saga { steps, ..Saga::default() }));
            place
        });
        &mut self.sagas[place].1
    }

    /// Returns whether an operator has taken a saga over, and its leader has not resumed it.
    pub(super) const fn is_parked(&self, saga: &Saga) -> bool {
        saga.was_parked && saga.ended.is_none() && !self.is_leader_active
    }

    /// Returns the first saga that has begun and is neither ended nor parked.
    pub(in super::super) fn unfinished(&self) -> Option<Unfinished> {
        if self.sagas.is_empty() {
            return self.is_requested.then_some(Unfinished::Saga(0));
        }
        let open =
            self.sagas.iter().find(|(_, saga)| saga.ended.is_none() && !self.is_parked(saga));
        open.map(|(saga, _)| Unfinished::Saga(*saga))
    }

    /// Returns the reason why the sagas need not complete, if there is one.
    pub(in super::super) const fn excuse(&self) -> Option<NonTriviality> {
        self.disturbance.excuse_with(self.refused)
    }

    /// Returns the processes whose first decision was this one.
    pub(in super::super) fn deciders(&self, decision: Decision) -> ProcessSet {
        let decided = (0u8..).zip(&self.decisions).filter(|(_, own)| **own == Some(decision));
        decided.map(|(id, _)| ProcessId(id)).collect()
    }

    pub(in super::super) fn rename(&mut self, names: &Names) {
        self.decisions = names.reordered(&self.decisions);
        self.unflushed = names.reordered(&self.unflushed);
        self.disturbance.rename(names);
        for StepWork { done_by, undone_by, .. } in &mut self.work {
            (*done_by, *undone_by) = (names.of_all(*done_by), names.of_all(*undone_by));
        }
        for set in
            [&mut self.locking, &mut self.contended, &mut self.refused, &mut self.faults.down]
        {
            *set = names.of_all(*set);
        }
    }

    /// Returns the bytes that this has allocated.
    pub(in super::super) fn heap_bytes(&self) -> usize {
        heap::of(&self.decisions)
            + heap::of(&self.work)
            + heap::of(&self.isolation.reads)
            + heap::of_nested(&self.sagas, |(_, saga)| heap::of(&saga.steps))
            + heap::of_nested(&self.unflushed, |counts| counts.as_ref().map_or(0, heap::of))
            + self.disturbance.heap_bytes()
    }
}
