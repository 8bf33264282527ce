//! Evaluates properties one event at a time, for both the simulator and the model checker.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{
    DESIGN_RULES, Decision, Names, OutcomeStatus, ProcessId, ProcessSet, PropertyInfo,
    ProtocolFamily, ProtocolInfo, Purpose, Role, Setup, WorkOutcome,
};
use coordinator_workflow::TaskSet;

use super::{
    BlindSpots, Occurrence, ProgramReason, PropertyKind, PropertySet, Reason, Ruling, Summary,
    atomic_commit,
    faults::Faults,
    program::RUNS,
    rule::{Future, Rule},
    saga, transactions, workflow,
};
use crate::{
    event::{Event, Loss, MessageId},
    leadership::Leadership,
    program::{RunKind, SetupExt},
};

/// A summary of the events so far, with enough information to evaluate every property.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Monitor {
    memory: Memory,
    /// Whether the Lab program has failed; `None` for a built-in protocol.
    program: Option<ProgramReason>,
    /// For a design, the violated properties. Events do not determine them, so they are copied from
    /// its trace.
    pub(super) design: Option<PropertySet>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "searches clone monitors, and a box would allocate")]
enum Memory {
    AtomicCommit(atomic_commit::Observations),
    Transactions(transactions::Observations),
    Saga(saga::Observations),
    Workflow(workflow::Observations),
}

impl Monitor {
    /// Creates a monitor that has seen no event. To judge a design, use [`Self::at`] instead.
    pub fn new(info: &ProtocolInfo, setup: &Setup) -> Self {
        let of_family = || match info.family {
            // A design's rules are judged from its trace, so only the faults in these observations matter.
            ProtocolFamily::AtomicCommit | ProtocolFamily::Design => {
                Memory::AtomicCommit(atomic_commit::Observations::new(info, setup))
            }
            ProtocolFamily::Transactions => {
                Memory::Transactions(transactions::Observations::new(setup))
            }
            ProtocolFamily::Saga => Memory::Saga(saga::Observations::new(info, setup)),
        };
        // A user's code can fail, which violates `RUNS`.
        let runs = Some(ProgramReason::Runs);

        match setup.kind() {
            RunKind::BuiltIn => Self { memory: of_family(), program: None, design: None },
            RunKind::Custom | RunKind::Lab(_) | RunKind::External(_) => {
                Self { memory: of_family(), program: runs, design: None }
            }
            RunKind::Workflow(_) => {
                let memory = Memory::Workflow(workflow::Observations::default());
                Self { memory, program: None, design: None }
            }
            RunKind::Design(_) => Self { memory: of_family(), program: runs, design: Some(0) },
        }
    }

    /// Makes a new monitor also judge the properties with these ids, if they apply to its family.
    /// They follow the others.
    pub(crate) fn asking(mut self, ids: &[&str]) -> Self {
        if let Memory::Transactions(observed) = &mut self.memory {
            observed.judged.ask(ids);
        }
        self
    }

    /// Returns the occurrences of the anomalies that are judged.
    pub(super) fn occurrences(&self) -> &[Occurrence] {
        if let Memory::Transactions(observed) = &self.memory { &observed.occurrences } else { &[] }
    }

    /// Updates the monitor with the next event. Step numbers are not recorded, so monitors from
    /// runs of different lengths can compare equal.
    pub fn see(&mut self, setup: &Setup, event: &Event) {
        self.observe(setup, event, 0);
    }

    /// Advances the monitor's clock until the next timer is due.
    ///
    /// Call this before reporting a timeout that fired while the system was idle. Otherwise the
    /// monitor treats the timeout as a failure and no longer requires the transaction to commit.
    pub fn wait(&mut self) {
        match &mut self.memory {
            Memory::AtomicCommit(observed) => observed.disturbance.wait(),
            Memory::Saga(observed) => observed.disturbance.wait(),
            Memory::Transactions(_) | Memory::Workflow(_) => {}
        }
    }

    /// Returns whether an event can affect any property. The monitor ignores events that cannot.
    pub(crate) fn depends_on(setup: &Setup, event: &Event) -> bool {
        if let Event::Planned { plan, .. } = event {
            return atomic_commit::has_read_vote(setup, plan);
        }
        // FORGET needs to know which processes turn to a program's leader.
        if let Event::Sent { vote: None, to, .. } = event {
            let family = setup.program().map(|it| it.info().family);
            return family == Some(ProtocolFamily::AtomicCommit)
                && setup.processes[to.index()].role.leads();
        }
        !matches!(
            event,
            Event::Began
                | Event::Received { .. }
                | Event::Duplicated { .. }
                | Event::Delayed { .. }
                | Event::WorkBegan { .. }
                | Event::RivalWaits { .. }
        )
    }

    /// Returns an event with the same effect on every monitor, but without the details that no rule
    /// reads.
    pub(crate) fn essence(setup: &Setup, mut event: Event) -> Event {
        match &mut event {
            Event::Changed { status, was, .. } => {
                status.facts = Vec::new();
                *was = OutcomeStatus::Undecided;
            }
            Event::Sent { message, name, again, .. } => {
                *message = MessageId(0);
                *name = "".into();
                *again = false;
            }
            Event::Wrote { name, purpose, .. } => {
                *name = "".into();
                if *purpose != Purpose::Decision || setup.is_built_in() {
                    *purpose = Purpose::Prepare;
                }
            }
            Event::Armed { timer, .. } | Event::TimedOut { timer, .. } => timer.attempt = 0,
            Event::Crashed { lost_records, .. } => *lost_records = 0,
            _ => {}
        }
        event
    }

    /// Prepares a new monitor for runs in which something has already failed. It never reports a
    /// violation of non-triviality, and judges every other safety property as usual.
    pub(crate) fn after_failure(mut self, setup: &Setup) -> Self {
        self.see(setup, &Event::Lost { message: MessageId(0), why: Loss::Dropped });
        self
    }

    /// Returns a copy that is to see only the events of one process, or `None` if the family's
    /// rules, or the leaders of groups, depend on the order of events at different processes. See
    /// [`Summary`].
    pub(crate) fn isolated(&self, setup: &Setup, id: ProcessId) -> Option<Self> {
        if setup.is_replicated() {
            return None;
        }

        let mut monitor = self.clone();
        let Memory::AtomicCommit(observed) = &mut monitor.memory else { return None };
        observed.isolate(setup, id);
        Some(monitor)
    }

    /// Returns the summary of an [isolated](Self::isolated) process.
    pub(crate) fn summary(mut self, setup: &Setup, id: ProcessId) -> Summary {
        let Memory::AtomicCommit(observed) = &mut self.memory else { return Summary::default() };
        let facts = observed.summarise(setup, id);
        Summary { violated: self.violated(setup), facts }
    }

    /// Returns whether non-triviality can no longer be violated, because of a failure or a refusal.
    pub(crate) const fn may_give_up(&self) -> bool {
        match &self.memory {
            Memory::AtomicCommit(observed) => observed.excuse().is_some(),
            Memory::Saga(observed) => observed.excuse().is_some(),
            Memory::Transactions(_) | Memory::Workflow(_) => true,
        }
    }

    /// Returns whether work that always has this outcome counts as an unrepaired failure. In a
    /// built-in saga, this includes a step that is refused after the pivot. In a Lab program,
    /// retrying a refused step forever is a bug.
    pub(crate) fn is_lasting_failure(setup: &Setup, id: ProcessId, outcome: WorkOutcome) -> bool {
        let is_service = setup.processes[id.index()].role == Role::Service;
        outcome == WorkOutcome::Failed
            || (outcome == WorkOutcome::Refused && is_service && setup.program.is_none())
    }

    pub(super) fn observe(&mut self, setup: &Setup, event: &Event, step: u32) {
        if !Self::depends_on(setup, event) {
            return;
        }

        if let Some(program) = &mut self.program {
            program.observe(event, step);
        }
        match &mut self.memory {
            Memory::AtomicCommit(observed) => observed.observe(setup, event, step),
            Memory::Transactions(observed) => {
                observed.observe(setup, event, step);
                if self.program == Some(ProgramReason::Runs)
                    && let Some((process, why)) = observed.misreported(setup)
                {
                    self.program =
                        Some(ProgramReason::Broken { process, step, line: 0, column: 0, why });
                }
            }
            Memory::Saga(observed) => observed.observe(setup, event, step),
            Memory::Workflow(observed) => observed.observe(setup, event, step),
        }
    }

    /// Returns the properties that are judged. RUNS comes first, because other violations may
    /// follow from it.
    pub fn properties(&self) -> Vec<(PropertyInfo, PropertyKind)> {
        let runs = self.program.map(|_| (RUNS, PropertyKind::Safety)).into_iter();
        if self.design.is_some() {
            return runs
                .chain(DESIGN_RULES.into_iter().zip([PropertyKind::Safety, PropertyKind::Liveness]))
                .collect();
        }

        let (family, kinds): (_, &[_]) = match &self.memory {
            Memory::AtomicCommit(_) => {
                (ProtocolFamily::AtomicCommit, &atomic_commit::RULES.map(|rule| rule.0))
            }
            Memory::Transactions(observed) => {
                let rules = observed.judged.rules();
                return runs.chain(rules.iter().map(|(info, rule)| (*info, rule.0))).collect();
            }
            Memory::Saga(_) => (ProtocolFamily::Saga, &saga::RULES.map(|rule| rule.0)),
            Memory::Workflow(_) => return workflow::PROPERTIES.into(),
        };
        let of_family = family.info().properties.iter().copied().zip(kinds.iter().copied());
        runs.chain(of_family).collect()
    }

    /// Applies every rule, in the order of [`Self::properties`].
    pub(super) fn reasons(&self, setup: &Setup, future: Future) -> Vec<Reason> {
        let mut all = Vec::with_capacity(PropertySet::BITS as usize / 2);
        all.extend(self.program.map(Reason::Program));
        match &self.memory {
            Memory::AtomicCommit(observed) => {
                apply(&atomic_commit::RULES, observed, setup, future, &mut all);
            }
            Memory::Transactions(observed) => {
                all.extend(
                    observed
                        .judged
                        .rules()
                        .iter()
                        .map(|(_, (_, rule))| rule(observed, setup, future)),
                );
            }
            Memory::Saga(observed) => apply(&saga::RULES, observed, setup, future, &mut all),
            Memory::Workflow(observed) => all.extend(observed.reasons(future).map(Reason::from)),
        }
        all
    }

    fn with_ruling(&self, setup: &Setup, future: Future, ruling: Ruling) -> PropertySet {
        with_ruling(&self.reasons(setup, future), ruling)
    }

    /// Returns the properties that are violated whatever happens later.
    pub fn violated(&self, setup: &Setup) -> PropertySet {
        self.design.unwrap_or_else(|| self.with_ruling(setup, Future::Open, Ruling::Violated))
    }

    /// Returns the properties that are violated if nothing changes any more.
    pub(crate) fn unfulfilled(&self, setup: &Setup) -> PropertySet {
        self.with_ruling(setup, Future::Unchanging, Ruling::Violated)
    }

    /// Returns the [violated](Self::violated) properties, and those that no longer apply, whatever
    /// happens later.
    pub(crate) fn violated_and_excused(&self, setup: &Setup) -> (PropertySet, PropertySet) {
        let reasons = self.reasons(setup, Future::Open);
        let violated = self.design.unwrap_or_else(|| with_ruling(&reasons, Ruling::Violated));
        (violated, with_ruling(&reasons, Ruling::NotApplicable))
    }

    /// Returns the id of the first property that is violated whatever happens later.
    pub fn broken(&self, setup: &Setup) -> Option<&'static str> {
        let first = self.violated(setup).trailing_zeros() as usize;
        self.properties().get(first).map(|(info, _)| info.id.code())
    }

    /// Discards all observations except votes, decisions and failures. Affects only atomic
    /// commitment protocols.
    #[cfg(feature = "reference-model")]
    pub fn forget_states(&mut self) {
        if let Memory::AtomicCommit(observed) = &mut self.memory {
            observed.forget_states();
        }
    }

    /// Renames processes, for symmetry reduction.
    pub fn rename(&mut self, names: &Names) {
        if let Some(ProgramReason::Broken { process, .. }) = &mut self.program {
            *process = names.of(*process);
        }
        match &mut self.memory {
            Memory::AtomicCommit(observed) => observed.rename(names),
            Memory::Saga(observed) => observed.rename(names),
            // Each shard has its own keys, so no two are interchangeable.
            Memory::Transactions(_) | Memory::Workflow(_) => {}
        }
    }

    pub(super) const fn faults(&self) -> &Faults {
        match &self.memory {
            Memory::AtomicCommit(observed) => &observed.faults,
            Memory::Transactions(observed) => &observed.faults,
            Memory::Saga(observed) => &observed.faults,
            Memory::Workflow(observed) => &observed.faults,
        }
    }

    /// Returns whether work remains unfinished although every failure has been repaired. In atomic
    /// commitment, this means that a coordinator is waiting for acknowledgements. Participants in
    /// doubt are handled separately, as blocking.
    pub fn waits(&self) -> bool {
        let unfinished = match &self.memory {
            Memory::AtomicCommit(observed) => observed.unacknowledged(),
            Memory::Saga(observed) => observed.unfinished(),
            Memory::Workflow(observed) => observed.unfinished(),
            Memory::Transactions(observed) => observed.unfinished(),
        };
        unfinished.is_some() && self.faults().unrepaired().is_none()
    }

    /// Returns the behaviours so far that can hide a violation.
    pub fn blind_spots(&self) -> BlindSpots {
        let none = BlindSpots::default();
        match &self.memory {
            Memory::AtomicCommit(observed) => {
                BlindSpots { undeclared_decider: observed.undeclared_decider, ..none }
            }
            Memory::Transactions(observed) => {
                BlindSpots { undeclared_decider: observed.undeclared_decider(), ..none }
            }
            Memory::Saga(observed) => BlindSpots {
                undeclared_decider: observed.undeclared_decider(),
                second_hand_recorder: observed.second_hand_recorder,
            },
            Memory::Workflow(_) => none,
        }
    }

    /// Returns the participants that have voted YES and never decided, whatever their states
    /// declare.
    pub(crate) const fn promised(&self) -> ProcessSet {
        match &self.memory {
            Memory::AtomicCommit(observed) => observed.promised,
            Memory::Transactions(_) | Memory::Saga(_) | Memory::Workflow(_) => ProcessSet::EMPTY,
        }
    }

    /// Returns the leaders of the groups, if the run is one of replicas.
    pub(crate) fn leadership(&self, setup: &Setup) -> Option<&Leadership> {
        let Memory::AtomicCommit(observed) = &self.memory else { return None };
        setup.is_replicated().then_some(&observed.leadership)
    }

    /// Returns the processes, or transactions, that have ever made this decision.
    pub fn decided(&self, decision: Decision) -> ProcessSet {
        match &self.memory {
            Memory::AtomicCommit(observed) => observed.deciders(decision),
            Memory::Transactions(observed) => observed.deciders(decision),
            Memory::Saga(observed) => observed.deciders(decision),
            Memory::Workflow(observed) => {
                ProcessSet::from_bits((observed.ended == Some(decision)).into())
            }
        }
    }

    pub(super) fn first_decision(&self, id: ProcessId) -> Option<Decision> {
        match &self.memory {
            Memory::AtomicCommit(observed) => observed.decisions[id.index()].first(),
            Memory::Transactions(observed) => observed.ends.get(id.index())?.first(),
            Memory::Saga(observed) => observed.decisions[id.index()],
            // Only the orchestrator, which is the first process, decides.
            Memory::Workflow(observed) if id.0 == 0 => observed.ended,
            Memory::Workflow(_) => None,
        }
    }

    /// Returns the steps of a workflow that are in effect.
    pub(crate) const fn applied(&self) -> TaskSet {
        if let Memory::Workflow(observed) = &self.memory {
            observed.applied
        } else {
            TaskSet::EMPTY
        }
    }

    /// Returns how often a saga's step and its compensation have taken effect.
    pub(crate) fn step_counts(&self, saga: u8, step: u8) -> Option<saga::StepCounts> {
        let Memory::Saga(observed) = &self.memory else { return None };
        observed.step_counts(saga, step)
    }

    /// Returns the bytes that this has allocated.
    pub(crate) fn heap_bytes(&self) -> usize {
        match &self.memory {
            Memory::AtomicCommit(observed) => observed.heap_bytes(),
            Memory::Transactions(observed) => observed.heap_bytes(),
            Memory::Saga(observed) => observed.heap_bytes(),
            Memory::Workflow(observed) => observed.heap_bytes(),
        }
    }
}

fn with_ruling(reasons: &[Reason], ruling: Ruling) -> PropertySet {
    reasons.iter().rev().fold(0, |set, it| set << 1 | PropertySet::from(it.ruling() == ruling))
}

fn apply<O>(rules: &[Rule<O>], observed: &O, setup: &Setup, future: Future, all: &mut Vec<Reason>) {
    for (_, rule) in rules {
        all.push(rule(observed, setup, future));
    }
}
