//! The changes that the reductions of a search make to an execution.

use super::{Cause, Execution, History, Thread};
use crate::{StateId, TaskId, TaskSet, permutation::Permutation};

impl Execution {
    /// Renames the states, tasks and lanes.
    pub(crate) fn permute(&mut self, by: &Permutation) {
        if let Some(thread) = &mut self.thread {
            thread.permute(by);
        }

        let History {
            ahead,
            called,
            started,
            succeeded,
            rolled_back,
            replaced,
            causes,
            is_undecided: _,
            stop: _,
        } = &mut self.history;
        for set in [ahead, called, started, succeeded, rolled_back, replaced] {
            *set = by.set(*set);
        }

        for cause in causes {
            match cause {
                Cause::Failure { task, handler, .. } => {
                    *task = by.task(*task);
                    *handler = handler.map(|it| by.state(it));
                }
                Cause::Choice { state, next } => {
                    *state = by.state(*state);
                    *next = by.state(*next);
                }
                Cause::Interrupt(_) => {}
            }
        }
    }

    /// Returns the tasks that have failed and were not retried.
    pub(crate) fn failed(&self) -> TaskSet {
        let task =
            |it: &Cause| if let Cause::Failure { task, .. } = it { Some(*task) } else { None };
        self.history.causes.iter().filter_map(task).collect()
    }

    /// Returns the number of retries that a retrier has made, or 0 if the state awaits no task.
    pub(crate) fn retries(&self, caller: StateId, retrier: usize) -> u8 {
        let Some(thread) = &self.thread else { return 0 };
        let mut count = 0;
        thread.leaves(&mut |leaf| match leaf {
            Thread::Calling { state, retries } if *state == caller => count = retries[retrier],
            _ => {}
        });
        count
    }

    /// Sets the number of retries that a retrier has made, if the state awaits its task.
    pub(crate) fn set_retries(&mut self, caller: StateId, retrier: usize, count: u8) {
        if let Some(retries) = self.thread.as_mut().and_then(|it| it.retries_mut(caller)) {
            retries[retrier] = count;
        }
    }
}

impl Thread {
    fn permute(&mut self, by: &Permutation) {
        match self {
            Self::Calling { state, .. } | Self::Choosing { state, .. } => *state = by.state(*state),
            Self::Parallel { state, ended, running, .. } => {
                *ended = ended.map(|lane| TaskId(by.lane(*state, lane.0)));
                for (lane, thread) in &mut *running {
                    *lane = by.lane(*state, *lane);
                    thread.permute(by);
                }
                running.sort_unstable_by_key(|(lane, _)| *lane);
                *state = by.state(*state);
            }
            Self::Compensating { .. } | Self::Reacting { .. } => {
                unreachable!("such a workflow is not reduced")
            }
        }
    }

    fn retries_mut(&mut self, caller: StateId) -> Option<&mut [u8]> {
        match self {
            Self::Calling { state, retries } if *state == caller => Some(retries),
            Self::Parallel { running, .. } => {
                running.iter_mut().find_map(|(_, it)| it.retries_mut(caller))
            }
            _ => None,
        }
    }
}
