//! The orchestrator's state, and the inputs that change it.

mod interpreter;
mod reacting;
mod reduction;
mod states;

use alloc::{boxed::Box, vec::Vec};

use serde::{Deserialize, Serialize};

use crate::{Completion, Interruption, Kind, Move, StateId, TaskId, TaskSet, Workflow};
use interpreter::{Interpreter, Progress};
pub(crate) use reacting::Stop;

/// The state of an orchestrator. It knows what it has asked for and been told, but not what has
/// taken effect.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Execution {
    thread: Option<Thread>,
    ending: Option<Ending>,
    pub(crate) history: History,
}

/// A flow of control that waits for an input.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Thread {
    /// `retries` has the number of retries that each retrier has made.
    Calling {
        state: StateId,
        retries: Vec<u8>,
    },
    Choosing {
        state: StateId,
        branches: Vec<u8>,
    },
    /// `ended` is a set of lanes, which are numbered like tasks.
    Parallel {
        state: StateId,
        retries: Vec<u8>,
        ended: TaskSet,
        running: Vec<(u8, Self)>,
    },
    Compensating {
        state: StateId,
        inner: Box<Self>,
    },
    /// Recorded code that has carried out the reaction `node`. `running` has the line of each call.
    Reacting {
        node: u16,
        running: Vec<(u32, Self)>,
    },
}

/// The orchestrator's knowledge of the steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct History {
    /// The steps that have not been called, and that no choice has ruled out.
    ahead: TaskSet,
    pub(crate) called: TaskSet,
    /// The steps that may have an effect, as far as the orchestrator knows.
    pub(crate) started: TaskSet,
    pub(crate) succeeded: TaskSet,
    /// The steps whose compensation has been called.
    pub(crate) rolled_back: TaskSet,
    /// The failed steps whose fallback has been called.
    replaced: TaskSet,
    /// Whether the execution has yet to pass a state that can decide to give up.
    is_undecided: bool,
    /// The events that took the execution off its successful path, oldest first.
    pub(crate) causes: Vec<Cause>,
    #[serde(default)]
    pub(crate) stop: Option<Stop>,
}

/// An event that takes an execution off its successful path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Cause {
    /// A task failed and was not retried. `handler` is the state that caught the error.
    Failure {
        task: TaskId,
        failure: u8,
        handler: Option<StateId>,
    },
    Choice {
        state: StateId,
        next: StateId,
    },
    Interrupt(Interruption),
}

/// The way in which an execution ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Ending {
    /// The last state ended without an error.
    Succeeded,
    /// An error was not caught, or an interruption had no handler.
    Failed,
    /// The execution went round a loop that calls no task and offers no choice, or recorded code
    /// cannot continue.
    Endless,
}

/// An action of an execution.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// A state is entered. A retry does not enter its state again.
    Entered(StateId),
    /// A request is sent.
    Called(TaskId),
    /// A state is retried, by a retrier that has a limit or by one that has none.
    #[expect(missing_docs, reason = "the variant explains the fields")]
    Retried { state: StateId, is_limited: bool },
    /// The orchestrator stops waiting for a task.
    Abandoned(TaskId),
}

impl Thread {
    /// Visits the threads that wait for a task or a choice.
    fn leaves<'a>(&'a self, visit: &mut dyn FnMut(&'a Self)) {
        match self {
            Self::Calling { .. } | Self::Choosing { .. } => visit(self),
            Self::Parallel { running, .. } => {
                for (_, thread) in running {
                    thread.leaves(visit);
                }
            }
            Self::Compensating { inner, .. } => inner.leaves(visit),
            Self::Reacting { running, .. } => {
                for (_, thread) in running {
                    thread.leaves(visit);
                }
            }
        }
    }

    fn calls(&self, workflow: &Workflow) -> TaskSet {
        let mut calls = TaskSet::EMPTY;
        self.leaves(&mut |leaf| {
            if let Self::Calling { state, .. } = leaf {
                calls = calls | TaskSet::from_iter(workflow.callee(*state));
            }
        });
        calls
    }
}

impl Execution {
    /// Starts an execution, and adds its actions to `events`.
    pub fn start(workflow: &Workflow, events: &mut Vec<Event>) -> Self {
        let start = workflow.definition().start;
        let history = History { ahead: workflow.flow.ahead(start), ..History::default() };
        let mut execution = Self { thread: None, ending: None, history };
        workflow.control().start(workflow, &mut execution, events);
        execution
    }

    /// Returns how the execution has ended, if it has.
    pub const fn ending(&self) -> Option<Ending> {
        self.ending
    }

    /// Returns the tasks whose replies are awaited.
    pub fn calls(&self, workflow: &Workflow) -> TaskSet {
        self.thread.as_ref().map_or(TaskSet::EMPTY, |thread| thread.calls(workflow))
    }

    /// Returns the number of forward tasks that may fail in addition to the
    /// [bounds](crate::Bounds::steps): one for each [fallback](Workflow::fallbacks) that has been
    /// called. It takes a failure to reach a fallback, so nothing could otherwise fail from then on.
    ///
    /// Code can also fall back on another request of the same step, such as the next warehouse,
    /// which looks like a retry with a new key. Only the step with the most such requests counts,
    /// because the runs of a saga that retries every step would otherwise multiply.
    pub fn further_failures(&self, workflow: &Workflow) -> u8 {
        let called = self.history.called & workflow.after_failure;
        if called.is_empty() {
            return 0;
        }

        let fallbacks = workflow.fallbacks();
        let further = workflow.requests().map(|requests| {
            let firsts = u32::from(!(requests & called & fallbacks).is_empty());
            (requests & called).len() - firsts
        });
        let (sum, most) = further.fold((0, 0), |(sum, most), own| (sum + own, own.max(most)));
        // Any larger count is reduced to the maximum anyway.
        let count = u8::try_from(called.len() - sum + most).unwrap_or(u8::MAX);
        count.min(Workflow::MAX_FURTHER_FAILURES)
    }

    /// Returns the first choice that has to be made, and its possible branches.
    pub fn choice(&self) -> Option<(StateId, &[u8])> {
        let mut first = None;
        self.thread.as_ref()?.leaves(&mut |leaf| {
            if let Thread::Choosing { state, branches } = leaf {
                first.get_or_insert((*state, &branches[..]));
            }
        });
        first
    }

    /// Returns the branch to take if none is specified. On a first visit, this is the branch that
    /// completes the most steps. On a later visit, it is the one that leaves the loop.
    pub fn default_branch(&self, workflow: &Workflow, is_first_visit: bool) -> Option<u8> {
        let (state, possible) = self.choice()?;
        workflow.control().default_branch(workflow, state, possible, is_first_visit)
    }

    /// Takes a branch of the pending [choice](Self::choice). Does nothing if the branch is not
    /// possible.
    pub fn choose(&mut self, workflow: &Workflow, branch: u8, events: &mut Vec<Event>) {
        let Some((state, _)) = self.choice().filter(|(_, branches)| branches.contains(&branch))
        else {
            return;
        };
        self.resume(workflow, state, Some(branch), events);
    }

    /// Ends an attempt, with an index into the task's failures unless it succeeded. Does nothing if
    /// the task is not awaited.
    pub fn finish(
        &mut self,
        workflow: &Workflow,
        task: TaskId,
        failure: Option<u8>,
        events: &mut Vec<Event>,
    ) {
        self.resume(workflow, workflow.caller(task), failure, events);
    }

    /// Makes a move, whatever its outcome at the service.
    pub fn apply(&mut self, workflow: &Workflow, next: Move, events: &mut Vec<Event>) {
        match next {
            Move::Finish { task, failure } => self.finish(workflow, task, failure, events),
            Move::Choose { branch, .. } => self.choose(workflow, branch, events),
            Move::Interrupt(interruption) => self.interrupt(workflow, interruption, events),
        }
    }

    /// Returns whether an interruption can happen now.
    pub fn may_interrupt(&self, workflow: &Workflow, interruption: Interruption) -> bool {
        workflow.control().may_interrupt(workflow, self, interruption)
    }

    /// Interrupts the execution. Does nothing if that is [not possible](Self::may_interrupt).
    pub fn interrupt(
        &mut self,
        workflow: &Workflow,
        interruption: Interruption,
        events: &mut Vec<Event>,
    ) {
        if self.may_interrupt(workflow, interruption) {
            workflow.control().interrupt(workflow, self, interruption, events);
        }
    }

    /// Returns the effects that the execution expects, if it has ended with the intention of
    /// keeping them.
    ///
    /// One that fails only after its last step and its last chance to give up, as in a final
    /// notification, has completed. Recorded code has completed only if it reports success.
    pub fn completion(&self, workflow: &Workflow) -> Option<Completion> {
        workflow.control().completion(workflow, self)
    }

    fn resume(
        &mut self,
        workflow: &Workflow,
        state: StateId,
        input: Option<u8>,
        events: &mut Vec<Event>,
    ) {
        let is_known = match &workflow.state(state).kind {
            Kind::Task { task, .. } => {
                input.is_none_or(|it| usize::from(it) < workflow.task(*task).failures.len())
            }
            _ => true,
        };
        if let Some(thread) = self.thread.take_if(|_| is_known) {
            self.run(workflow, events, |interpreter| interpreter.resume(thread, state, input));
        }
    }

    fn run<'a>(
        &mut self,
        workflow: &'a Workflow,
        events: &mut Vec<Event>,
        work: impl FnOnce(&mut Interpreter<'a, '_>) -> Progress<'a>,
    ) {
        let progress = work(&mut Interpreter::new(workflow, &mut self.history, events));
        (self.thread, self.ending) = match progress {
            Progress::Waiting(thread) => (Some(thread), None),
            Progress::Next(_) => (None, Some(Ending::Succeeded)),
            Progress::Raised(_) => (None, Some(Ending::Failed)),
            Progress::Endless => (None, Some(Ending::Endless)),
        };
    }
}
