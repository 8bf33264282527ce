//! Replays a run, and determines the final state of each effect.

use coordinator_workflow::{
    Ending, Event, Execution, Move, Outcome, Run, TaskId, TaskSet, Workflow,
};

use super::{
    Caller, Cell, CellKind, FailureClass, Harm,
    trials::{kind_of, reaches_service},
};

/// The facts about a run that has ended.
pub(super) struct Replay {
    pub(super) run: Run,
    pub(super) outcome: Outcome,
    pub(super) class: FailureClass,
    pub(super) caller: Caller,
    /// The last call that fails, and its line.
    pub(super) culprit: Option<TaskId>,
    pub(super) line: u32,
    /// The steps that are in effect although the ending says otherwise, and those that are not
    /// although it says so.
    pub(super) left: TaskSet,
    pub(super) missing: TaskSet,
    /// The steps whose service has accepted two requests in a row, and is not declared to be
    /// idempotent.
    pub(super) doubled: TaskSet,
    called: TaskSet,
    /// The tasks with a request that the service has accepted, or that was still in flight.
    reached: TaskSet,
    undone: TaskSet,
}

impl Replay {
    /// Returns `None` if the run leaves the recording, or is ended by a crash.
    pub(super) fn new(workflow: &Workflow, run: Run) -> Option<Self> {
        let outcome = run.outcome(workflow);
        let mut replay = Self {
            caller: caller(workflow, &outcome)?,
            class: FailureClass::Nothing,
            culprit: None,
            line: 0,
            left: TaskSet::EMPTY,
            missing: TaskSet::EMPTY,
            doubled: TaskSet::EMPTY,
            called: TaskSet::EMPTY,
            reached: TaskSet::EMPTY,
            undone: TaskSet::EMPTY,
            run,
            outcome,
        };
        let execution = replay.follow(workflow)?;

        for event in &replay.outcome.events {
            match *event {
                Event::Called(task) => replay.called = replay.called | TaskSet::one(task),
                Event::Abandoned(task) => replay.reached = replay.reached | TaskSet::one(task),
                _ => {}
            }
        }

        let applied = replay.outcome.applied;
        let completion = execution.completion(workflow);
        replay.left = completion.map_or(applied, |expected| applied & expected.replaced);
        replay.missing = completion.map_or(TaskSet::EMPTY, |expected| expected.required - applied);
        Some(replay)
    }

    fn follow(&mut self, workflow: &Workflow) -> Option<Execution> {
        let mut events = Vec::new();
        let mut execution = Execution::start(workflow, &mut events);
        // The steps that were sent since their last undo, and those of them that have taken effect.
        let (mut sent, mut applied) = (TaskSet::EMPTY, TaskSet::EMPTY);

        for next in self.run.moves.clone() {
            match next {
                Move::Interrupt(interruption) if workflow.is_crash(interruption) => return None,
                Move::Choose { branch: 0, .. } => {}
                Move::Choose { .. } | Move::Interrupt(_) => {
                    self.class = self.class.max(FailureClass::Plain);
                }
                Move::Finish { task, .. } => {
                    let kind = kind_of(workflow, next);
                    let is_accepted = kind.is_none_or(reaches_service);
                    if kind.is_some() {
                        self.blame(workflow, &execution, task, is_accepted);
                    }

                    let own = TaskSet::one(task);
                    let is_effective =
                        kind.is_none_or(coordinator_workflow::FailureKind::takes_effect);
                    if is_accepted && workflow.steps().contains(task) {
                        if !sent.insert(task) && workflow.task(task).idempotent != Some(true) {
                            self.doubled = self.doubled | own;
                        }
                        self.reached = self.reached | own;
                        applied = if is_effective { applied | own } else { applied };
                    } else if is_effective {
                        let steps = workflow.opposites(task);
                        self.undone = self.undone | (applied & steps);
                        (sent, applied) = (sent - steps, applied - steps);
                    }
                }
            }
            execution.apply(workflow, next, &mut events);
        }

        (!execution.has_left_recording()).then_some(execution)
    }

    fn blame(
        &mut self,
        workflow: &Workflow,
        execution: &Execution,
        task: TaskId,
        is_accepted: bool,
    ) {
        let class = match (workflow.is_forward(task), is_accepted) {
            (false, _) => FailureClass::FailedUndo,
            (true, true) => FailureClass::LostReply,
            (true, false) => FailureClass::Plain,
        };
        self.class = self.class.max(class);
        self.culprit = Some(task);
        self.line = execution.line_of(workflow, task);
    }

    /// Returns the steps whose state contradicts the ending.
    pub(super) fn wrong(&self) -> TaskSet {
        self.left | self.missing | self.outcome.repeated
    }

    /// Returns whether the effects contradict the ending, or there is none.
    pub(super) fn is_off(&self) -> bool {
        !self.wrong().is_empty() || self.outcome.ending == Some(Ending::Endless)
    }

    /// Returns whether the run reports a failure after it has done the same work as one of these
    /// successes.
    pub(super) fn fails_when_finished(&self, workflow: &Workflow, successes: &[TaskSet]) -> bool {
        let Outcome { applied, repeated, .. } = self.outcome;
        !self.caller.is_success
            && !applied.is_empty()
            && repeated.is_empty()
            && (self.called & workflow.steps()) == applied
            && successes.contains(&applied)
    }

    /// Returns whether every inconsistency of the run has been handed over to a person.
    pub(super) fn is_excused(&self) -> bool {
        let Outcome { is_handed_over, half_done, repeated, ending, .. } = &self.outcome;
        *is_handed_over
            && half_done.is_none()
            && repeated.is_empty()
            && *ending != Some(Ending::Endless)
    }

    /// Returns the state of the effect that these steps have.
    pub(super) fn cell(&self, workflow: &Workflow, steps: TaskSet, harm: Harm) -> Cell {
        let has = |tasks: TaskSet| !(tasks & steps).is_empty();
        let is_undo_sent =
            steps.iter().any(|step| !(workflow.opposites(step) & self.called).is_empty());
        let (is_applied, is_doubled) = (has(self.outcome.applied), has(self.doubled));

        let (kind, label) = match () {
            () if is_applied && has(self.outcome.repeated) => {
                (CellKind::SentTwice, "applied twice")
            }
            () if has(self.left) => match harm {
                Harm::LeftToPerson => (CellKind::LeftBehind, "left to a person"),
                Harm::Uncertain => (CellKind::LeftBehind, "stays applied"),
                _ => (CellKind::LeftBehind, "left behind"),
            },
            () if is_applied && is_doubled => (CellKind::SentTwice, "sent twice"),
            () if is_applied => (CellKind::Done, "done"),
            () if has(self.missing) => (CellKind::Missing, "missing"),
            () if is_doubled && is_undo_sent => (CellKind::SentTwice, "sent twice; undo sent"),
            () if has(self.undone) => (CellKind::Undone, "undone"),
            () if has(self.reached) && is_undo_sent => (CellKind::Failed, "late; undo sent"),
            () if has(self.reached) => (CellKind::Failed, "no effect"),
            () if has(self.called) && is_undo_sent => (CellKind::Failed, "failed; undo sent"),
            () if has(self.called) => (CellKind::Failed, "failed"),
            () if is_undo_sent => (CellKind::NotCalled, "not called; undo sent"),
            () => (CellKind::NotCalled, "not called"),
        };
        Cell { kind, label: label.into() }
    }
}

fn caller(workflow: &Workflow, outcome: &Outcome) -> Option<Caller> {
    let last = outcome.events.iter().rev().find_map(|event| match event {
        Event::Entered(state) => Some(workflow.state(*state)),
        _ => None,
    });
    // The model gives every return and every error the line of the function.
    let (label, line) = match outcome.ending? {
        Ending::Succeeded => ("a success", 0),
        Ending::Failed => ("a failure", 0),
        Ending::Endless => ("no answer", last.map_or(0, |state| state.line)),
    };
    Some(Caller { label: label.into(), line, is_success: outcome.is_completed })
}
