//! Single runs of a workflow.

use alloc::{collections::VecDeque, format, string::String, vec::Vec};

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    Ending, Event, Execution, FailureKind, FindingKind, HalfDone, Interruption, Move, StateId,
    TaskId, TaskSet, Workflow,
    system::{Log, System, agrees},
};

/// The maximum number of moves in a scripted run.
const MAX_MOVES: usize = 10_000;

/// One execution of a workflow.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The moves, in order.
    pub moves: Vec<Move>,
    /// Whether requests that are still in flight at the end are lost. Otherwise they arrive then.
    pub loses_late_requests: bool,
}

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The orchestrator's actions, in order.
    pub events: Vec<Event>,
    /// How the execution ended, or `None` if it waits forever.
    pub ending: Option<Ending>,
    /// Whether the saga ended with the intention of keeping its effects.
    pub is_completed: bool,
    /// Whether a person was asked to take over.
    pub is_handed_over: bool,
    /// The steps that are in effect at the end.
    pub applied: TaskSet,
    /// The effects that contradict the outcome, if any.
    pub half_done: Option<HalfDone>,
    /// The tasks that took effect twice because they are not idempotent, or were requested anew.
    pub repeated: TaskSet,
}

/// The failures and choices of a run. Other attempts succeed, in the order of their requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The failures. Those of one task apply to its attempts in order.
    pub failures: Vec<Injection>,
    /// The branches to take. Those of one choice apply to its visits in order.
    pub choices: Vec<(StateId, u8)>,
    /// An interruption, and the task during which it happens.
    pub interrupt: Option<(Interruption, TaskId)>,
}

/// A failure of consecutive attempts at a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Injection {
    /// The task.
    pub task: TaskId,
    /// An index into the task's failures, or `None` for success.
    pub failure: Option<u8>,
    /// The number of attempts, or `None` for all.
    pub times: Option<u16>,
}

/// The error for a script under which a workflow does not end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error(
    "the run has not ended after {MAX_MOVES} attempts and choices: let the failing task succeed in the end"
)]
pub struct EndlessRun;

impl Script {
    /// Runs a workflow with these failures and choices. Impossible ones are ignored.
    ///
    /// # Errors
    /// If the run does not end.
    pub fn run(self, workflow: &Workflow) -> Result<Run, EndlessRun> {
        self.continue_run(workflow, Run::default())
    }

    pub(crate) fn continue_run(mut self, workflow: &Workflow, run: Run) -> Result<Run, EndlessRun> {
        let (mut log, mut moves) = (Log::default(), run.moves);
        let mut system = System::start(workflow, &mut log);
        for next in &moves {
            system.apply(workflow, *next, &mut log);
        }
        log.events.clear();

        let mut requests: VecDeque<TaskId> = system.pending(workflow).iter().collect();
        while !system.is_final(workflow) {
            if moves.len() >= MAX_MOVES {
                return Err(EndlessRun);
            }

            for event in log.events.drain(..) {
                match event {
                    Event::Called(task) => requests.push_back(task),
                    Event::Abandoned(task) => requests.retain(|it| *it != task),
                    _ => {}
                }
            }

            let execution = &system.execution;
            let is_due = |(interruption, task): &mut (Interruption, TaskId)| {
                requests.contains(task) && execution.may_interrupt(workflow, *interruption)
            };
            let next = if let Some((state, possible)) = execution.choice() {
                let is_visit =
                    |it: &Move| matches!(it, Move::Choose { state: own, .. } if *own == state);
                let default = execution.default_branch(workflow, !moves.iter().any(is_visit));
                let place = self.choices.iter().position(|(choice, _)| *choice == state);
                let given = place.map(|place| self.choices.remove(place).1);
                let given =
                    given.filter(|it| possible.contains(it) && system.may_choose(workflow, *it));
                let mut others = default.into_iter().chain(possible.iter().copied());
                let branch =
                    given.or_else(|| others.find(|it| agrees(workflow, system.ledger, *it)));
                Move::Choose { state, branch: branch.unwrap_or_default() }
            } else if let Some((interruption, _)) = self.interrupt.take_if(is_due) {
                Move::Interrupt(interruption)
            } else if let Some(task) = next_request(&mut requests, execution.usual_task(workflow)) {
                let is_possible = |failure: &u8| {
                    let failure = workflow.task(task).failures.get(usize::from(*failure));
                    failure.is_some_and(|it| system.may_fail(workflow, task, it.kind))
                };
                Move::Finish { task, failure: self.next_failure(task).filter(is_possible) }
            } else {
                Move::Interrupt(Interruption::Deadline)
            };

            system.apply(workflow, next, &mut log);
            moves.push(next);
        }
        Ok(Run { moves, ..run })
    }

    fn next_failure(&mut self, task: TaskId) -> Option<u8> {
        let injection =
            self.failures.iter_mut().find(|it| it.task == task && it.times != Some(0))?;
        injection.times = injection.times.map(|times| times - 1);
        injection.failure
    }
}

/// Removes the preferred request if there is one, and otherwise the oldest.
fn next_request(requests: &mut VecDeque<TaskId>, preferred: Option<TaskId>) -> Option<TaskId> {
    requests.remove(requests.iter().position(|it| Some(*it) == preferred).unwrap_or(0))
}

impl Run {
    /// Replays the run.
    pub fn outcome(&self, workflow: &Workflow) -> Outcome {
        let mut log = Log::default();
        let mut system = System::start(workflow, &mut log);
        self.moves.iter().for_each(|next| system.apply(workflow, *next, &mut log));
        if !self.loses_late_requests {
            system.deliver_late_requests(workflow, &mut log);
        }

        let repeated = log.reliances.iter().filter(|(kind, _)| *kind == FindingKind::NotIdempotent);
        let doubled = system.excesses(workflow).filter_map(|it| it.iter().last());
        Outcome {
            ending: system.execution.ending(),
            is_completed: system.execution.completion(workflow).is_some(),
            is_handed_over: system.ledger.is_handed_over(workflow),
            applied: system.ledger.applied(workflow),
            half_done: system.half_done(workflow),
            repeated: repeated.map(|(_, task)| *task).chain(doubled).collect(),
            events: log.events,
        }
    }

    /// Returns the number of [further failures](Execution::further_failures) that the run allows.
    pub fn further_failures(&self, workflow: &Workflow) -> u8 {
        let mut events = Vec::new();
        let mut execution = Execution::start(workflow, &mut events);
        let after = |next: &Move| {
            execution.apply(workflow, *next, &mut events);
            execution.further_failures(workflow)
        };
        self.moves.iter().map(after).max().unwrap_or(0)
    }

    /// Returns the choices that the run makes freely, each once.
    pub fn choices(&self) -> Vec<StateId> {
        let mut choices = Vec::new();
        for next in &self.moves {
            if let Move::Choose { state, .. } = next
                && !choices.contains(state)
            {
                choices.push(*state);
            }
        }
        choices
    }

    /// Describes the failures, interruptions and choices in order, such as
    /// `ChargeCard is refused (Declined)`.
    pub fn describe(&self, workflow: &Workflow) -> Vec<String> {
        self.describe_with(workflow, ErrorNames::All)
    }

    /// Like [`Self::describe`], with a choice of the errors to name.
    pub fn describe_with(&self, workflow: &Workflow, errors: ErrorNames) -> Vec<String> {
        let is_notable = |it: &&Move| {
            !matches!(it, Move::Finish { failure: None, .. }) && !workflow.is_usual(**it)
        };
        let notable: Vec<&Move> = self.moves.iter().filter(is_notable).collect();
        let line = |same: &[&Move]| {
            let times =
                if same.len() > 1 { format!(", {} times", same.len()) } else { String::new() };
            same[0].describe_with(workflow, errors) + &times
        };
        notable.chunk_by(|one, other| one == other).map(line).collect()
    }
}

/// The errors that the description of a run names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorNames {
    /// Every error, as a handler would have to name it.
    All,
    /// Only those whose names say more than the kind of their failure.
    Specific,
}

impl ErrorNames {
    fn includes(self, error: &str, kind: FailureKind) -> bool {
        let general = match kind {
            FailureKind::Refused => "Refused",
            _ if kind.is_timeout() => "Timeout",
            _ => "Error",
        };
        self == Self::All || error != general
    }
}

impl Move {
    /// Describes the move as a clause.
    pub fn describe(self, workflow: &Workflow) -> String {
        self.describe_with(workflow, ErrorNames::All)
    }

    fn describe_with(self, workflow: &Workflow, errors: ErrorNames) -> String {
        match self {
            Self::Finish { task, failure } => {
                let task = workflow.task(task);
                let Some(failure) = failure.and_then(|it| task.failures.get(usize::from(it)))
                else {
                    return format!("{} succeeds", task.name);
                };
                match &failure.error {
                    Some(error) if errors.includes(error, failure.kind) => {
                        format!("{} {} ({error})", task.name, failure.kind.phrase())
                    }
                    None if failure.kind.is_timeout() => format!("{} never replies", task.name),
                    Some(_) | None => format!("{} {}", task.name, failure.kind.phrase()),
                }
            }
            Self::Choose { state, branch } => {
                let state = workflow.state(state);
                let next = state.kind.successors().get(usize::from(branch)).copied();
                let next = next.map_or_else(|| "?".into(), |next| workflow.label(next));
                workflow.control().describe_choice(&state.name, &next)
            }
            Self::Interrupt(it) if workflow.is_crash(it) => "the process crashes".into(),
            Self::Interrupt(Interruption::Deadline) => "the deadline passes".into(),
            Self::Interrupt(Interruption::Cancellation) => "the user cancels".into(),
        }
    }
}
