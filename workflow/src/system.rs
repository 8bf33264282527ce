//! An orchestrator together with its services, in which a call is one atomic move.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::{
    Change, Event, Execution, Failure, FailureKind, FindingKind, HalfDone, Interruption, Ledger,
    StateId, TaskId, TaskSet, Workflow, permutation::Permutation,
};

/// A transition of an orchestrator and its services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the variants explain the fields")]
pub enum Move {
    /// An attempt succeeds, or fails with an index into the task's failures.
    Finish { task: TaskId, failure: Option<u8> },
    /// A choice takes the branch with this index.
    Choose { state: StateId, branch: u8 },
    /// The execution is interrupted.
    Interrupt(Interruption),
}

/// The state of an orchestrator, its services and the requests between them.
///
/// A late request arrives only after the execution has ended. Any earlier arrival leaves the same
/// effects as that, or as a timeout after the effect. Only a lookup can tell the difference, so a
/// request may also arrive just before one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct System {
    pub(crate) execution: Execution,
    pub(crate) ledger: Ledger,
    /// The tasks with a request in flight that is no longer awaited.
    late: TaskSet,
    /// Those of them that a newer, opposite request has overtaken.
    overtaken: TaskSet,
    /// The awaited tasks that will never reply and have no timeout.
    pub(crate) silent: TaskSet,
    /// The awaited tasks that a newer, opposite request has overtaken. Only code compensates a call
    /// in progress.
    outrun: TaskSet,
    /// The steps that have taken effect, and [never will again](Workflow::remembers_key).
    spent: TaskSet,
}

/// The events and requirements that a move produces.
#[derive(Default)]
pub(crate) struct Log {
    pub(crate) events: Vec<Event>,
    /// The behaviour of services that the move has relied on, or [`FindingKind::NotIdempotent`].
    pub(crate) reliances: Vec<(FindingKind, TaskId)>,
}

impl System {
    pub(crate) fn start(workflow: &Workflow, log: &mut Log) -> Self {
        let mut system = Self {
            execution: Execution::start(workflow, &mut log.events),
            ledger: Ledger::default(),
            late: TaskSet::EMPTY,
            overtaken: TaskSet::EMPTY,
            silent: TaskSet::EMPTY,
            outrun: TaskSet::EMPTY,
            spent: TaskSet::EMPTY,
        };
        system.follow(workflow, 0, log);
        system
    }

    pub(crate) fn permuted(&self, by: &Permutation) -> Self {
        let mut execution = self.execution.clone();
        execution.permute(by);
        Self {
            execution,
            ledger: self.ledger.permuted(by),
            late: by.set(self.late),
            overtaken: by.set(self.overtaken),
            silent: by.set(self.silent),
            outrun: by.set(self.outrun),
            spent: by.set(self.spent),
        }
    }

    /// Returns the tasks that can still finish.
    pub(crate) fn pending(&self, workflow: &Workflow) -> TaskSet {
        self.execution.calls(workflow) - self.silent
    }

    /// Returns whether an attempt can fail in this way now.
    pub(crate) fn may_fail(&self, workflow: &Workflow, task: TaskId, kind: FailureKind) -> bool {
        match kind {
            FailureKind::Refused => self.ledger.may_refuse(workflow, task),
            _ => !(kind.takes_effect() && self.outrun.contains(task)),
        }
    }

    /// Returns whether the effects allow a branch of the pending choice, perhaps once a late
    /// request has arrived.
    pub(crate) fn may_choose(&self, workflow: &Workflow, branch: u8) -> bool {
        agrees(workflow, self.ledger, branch) || self.arrival(workflow, branch).is_some()
    }

    /// Returns the late request that has to arrive for a lookup to take a branch.
    fn arrival(&self, workflow: &Workflow, branch: u8) -> Option<TaskId> {
        if agrees(workflow, self.ledger, branch) {
            return None;
        }
        (self.late - self.overtaken - self.spent).iter().find(|task| {
            let mut ledger = self.ledger;
            ledger.execute(workflow, *task);
            agrees(workflow, ledger, branch)
        })
    }

    /// Returns whether no move other than the user's cancellation is possible.
    pub(crate) fn is_final(&self, workflow: &Workflow) -> bool {
        self.execution.choice().is_none()
            && self.pending(workflow).is_empty()
            && !self.execution.may_interrupt(workflow, Interruption::Deadline)
    }

    pub(crate) fn apply(&mut self, workflow: &Workflow, next: Move, log: &mut Log) {
        let first = log.events.len();
        if let Move::Choose { branch, .. } = next
            && let Some(task) = self.arrival(workflow, branch)
        {
            self.forget(task);
            self.execute(workflow, task, log);
        }

        match next {
            Move::Finish { task, failure } => self.finish(workflow, task, failure, log),
            _ => self.execution.apply(workflow, next, &mut log.events),
        }
        self.follow(workflow, first, log);
    }

    fn finish(&mut self, workflow: &Workflow, task: TaskId, failure: Option<u8>, log: &mut Log) {
        let details = failure.and_then(|it| workflow.task(task).failures.get(usize::from(it)));
        match details.map(|it| it.kind) {
            Some(FailureKind::Late) => self.postpone(workflow, task),
            Some(FailureKind::Refused) if workflow.remembers_refusal(task) => self.forget(task),
            Some(kind) if !kind.takes_effect() => {}
            _ if self.outrun.contains(task) => {
                log.reliances.push((FindingKind::MustRejectLateRequest, task));
            }
            _ => self.execute(workflow, task, log),
        }

        if details.is_some_and(Failure::hangs) {
            self.silent.insert(task);
        } else {
            self.execution.finish(workflow, task, failure, &mut log.events);
        }
    }

    /// Applies the events from `first` on to the requests in flight.
    fn follow(&mut self, workflow: &Workflow, first: usize, log: &mut Log) {
        for event in &log.events[first..] {
            match *event {
                Event::Abandoned(task) if self.silent.contains(task) => self.silent.remove(task),
                Event::Abandoned(task) => self.postpone(workflow, task),
                Event::Retried { state, is_limited: false } => {
                    let task = workflow.callee(state);
                    log.reliances.extend(task.map(|it| (FindingKind::MustSucceed, it)));
                }
                // A retry is the old request again, and does not enter its state.
                Event::Entered(state) if !self.outrun.is_empty() => {
                    self.outrun = self.outrun - TaskSet::from_iter(workflow.callee(state));
                }
                _ => {}
            }
        }

        if !self.outrun.is_empty() {
            self.outrun = self.outrun & self.execution.calls(workflow);
        }
    }

    fn postpone(&mut self, workflow: &Workflow, task: TaskId) {
        if self.outrun.contains(task) {
            self.late.insert(task);
            self.overtaken.insert(task);
        } else if workflow.task(task).role != crate::Role::NoEffect {
            self.late.insert(task);
            self.overtaken.remove(task);
            self.overtake(workflow, task);
        }
    }

    fn overtake(&mut self, workflow: &Workflow, task: TaskId) {
        self.overtaken = self.overtaken | (self.late & workflow.opposites(task));
    }

    pub(crate) fn forget(&mut self, task: TaskId) {
        self.late.remove(task);
        self.overtaken.remove(task);
    }

    fn execute(&mut self, workflow: &Workflow, task: TaskId, log: &mut Log) {
        self.overtake(workflow, task);
        self.outrun =
            self.outrun | (self.execution.called_before(workflow, task) & workflow.opposites(task));

        // Unless its step can run again, a late copy of a compensation that has taken effect is
        // just a repeat.
        let may_be_overtaken = !(workflow.opposites(task) & workflow.flow.repeatable()).is_empty();
        if !workflow.steps().contains(task) && !may_be_overtaken {
            self.forget(task);
        }

        if workflow.remembers_key(task) && !self.spent.insert(task) {
            return;
        }
        let kind = match (self.ledger.execute(workflow, task), workflow.task(task).idempotent) {
            (Change::Repeated, None) => FindingKind::MustBeIdempotent,
            (Change::Repeated, Some(false)) => FindingKind::NotIdempotent,
            (Change::Undid(steps), _) if steps.is_empty() => FindingKind::MustTolerateNothingToUndo,
            _ => return,
        };
        log.reliances.push((kind, task));
    }

    /// Returns the steps whose late request will be rejected, or will repeat an effect as after a
    /// lost reply.
    pub(crate) fn harmless_late_requests(&self, workflow: &Workflow) -> TaskSet {
        (self.overtaken | (self.late & self.ledger.applied(workflow))) & workflow.steps()
    }

    pub(crate) fn has_late_requests(&self) -> bool {
        !self.late.is_empty()
    }

    /// Delivers the late requests.
    pub(crate) fn deliver_late_requests(&mut self, workflow: &Workflow, log: &mut Log) {
        log.reliances
            .extend(self.overtaken.iter().map(|it| (FindingKind::MustRejectLateRequest, it)));
        for task in (self.late - self.overtaken).iter() {
            self.execute(workflow, task, log);
        }
        (self.late, self.overtaken) = (TaskSet::EMPTY, TaskSet::EMPTY);
    }

    /// Returns the effects that contradict the outcome, if the execution has ended and no handover
    /// excuses them.
    pub(crate) fn half_done(&self, workflow: &Workflow) -> Option<HalfDone> {
        let Self { execution, ledger, .. } = self;
        execution.ending()?;
        let completion = execution.completion(workflow);
        workflow.half_done(ledger.applied(workflow), completion, ledger.is_handed_over(workflow))
    }

    /// Returns the applied requests of each step that is in effect more often than the ending
    /// allows.
    pub(crate) fn excesses(&self, workflow: &Workflow) -> impl Iterator<Item = TaskSet> {
        let limits = self.execution.limits(workflow).iter();
        limits.filter_map(|limit| workflow.excess(self.ledger.applied(workflow), *limit))
    }
}

/// Returns `false` if a branch is the result of a lookup, and contradicts the effects.
pub(crate) fn agrees(workflow: &Workflow, ledger: Ledger, branch: u8) -> bool {
    let lookup = workflow.lookups().iter().find(|it| [it.found, it.missing].contains(&branch));
    lookup.is_none_or(|it| it.answer(ledger.applied(workflow)) == branch)
}
