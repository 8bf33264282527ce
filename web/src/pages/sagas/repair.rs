//! Replays the failures of a finding on the saga that its fix has produced.

use std::rc::Rc;

use coordinator_workflow::{
    Ending, Event, Injection, Move, Run, Script, StateId, TaskId, Workflow,
};

use super::played::{NO_FAILURE, failures};
use crate::editor::document::Revision;

/// The run of a finding whose fix has been applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Repair {
    /// The revision that the fix has produced.
    pub(super) revision: Revision,
    /// The saga before the fix.
    pub(super) workflow: Rc<Workflow>,
    pub(super) run: Run,
}

/// A run of the fixed saga that has the same failures, and does no harm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Repaired {
    pub(super) run: Run,
    /// The failures, as a sentence.
    pub(super) failures: String,
    /// How the run ends, as a sentence.
    pub(super) ending: &'static str,
}

impl Repair {
    /// Returns the repaired run, or `None` if a failure no longer happens or the run meets another
    /// defect.
    pub(super) fn replay(&self, fixed: &Workflow) -> Option<Repaired> {
        let mut run = self.script(fixed)?.run(fixed).ok()?;
        run.loses_late_requests = self.run.loses_late_requests;
        let outcome = run.outcome(fixed);
        if faults(&run) != faults(&self.run) || !outcome.repeated.is_empty() {
            return None;
        }

        let ending = match outcome.ending? {
            Ending::Endless => return None,
            _ if outcome.is_handed_over => "With the fix, this run asks a person to take over.",
            _ if outcome.half_done.is_some() => return None,
            _ if outcome.is_completed => "With the fix, this run completes.",
            _ => "With the fix, this run leaves nothing half done.",
        };
        let failures = failures(fixed, &run).unwrap_or_else(|| NO_FAILURE.into());
        Some(Repaired { run, failures, ending })
    }

    /// Translates the run. An edit renumbers tasks and states, so they are matched by name.
    fn script(&self, fixed: &Workflow) -> Option<Script> {
        let (old, new) = (self.workflow.definition(), fixed.definition());
        let task_in_fixed =
            |id: TaskId| namesake(&old.tasks, &new.tasks, id.0, |it| &it.name).map(TaskId);

        let mut script = Script::default();
        for (index, next) in self.run.moves.iter().enumerate() {
            match *next {
                Move::Finish { task: before, failure } => {
                    let Some(task) = task_in_fixed(before) else { continue };
                    let failure = failure.and_then(|index| {
                        let failure =
                            self.workflow.task(before).failures.get(usize::from(index))?;
                        // A new timeout or catcher can change the name of the error.
                        let all = (0..=u8::MAX).zip(&fixed.task(task).failures);
                        let alike = all.filter(|(_, other)| other.kind == failure.kind);
                        Some(alike.min_by_key(|(_, other)| other.error != failure.error)?.0)
                    });
                    script.failures.push(Injection { task, failure, times: Some(1) });
                }
                Move::Choose { state, branch } => {
                    let state = namesake(&old.states, &new.states, state.0, |it| &it.name);
                    script.choices.extend(state.map(|it| (StateId(it), branch)));
                }
                Move::Interrupt(interruption) => {
                    script.interrupt = Some((interruption, task_in_fixed(self.last_call(index)?)?));
                }
            }
        }

        Some(script)
    }

    /// Returns the last task that is called before the move with this index.
    fn last_call(&self, index: usize) -> Option<TaskId> {
        let start = Run { moves: self.run.moves[..index].to_vec(), loses_late_requests: true };
        start.outcome(&self.workflow).events.iter().rev().find_map(|it| match it {
            Event::Called(task) => Some(*task),
            _ => None,
        })
    }
}

/// Returns the index in `new` of an item of `old`. Items with the same name are matched in order.
fn namesake<T, I>(old: &[T], new: &[T], index: I, name: fn(&T) -> &String) -> Option<I>
where
    I: Into<usize> + TryFrom<usize>,
{
    let (item, earlier) = old.get(..=index.into())?.split_last()?;
    let rank = earlier.iter().filter(|it| name(it) == name(item)).count();
    let (found, _) = new.iter().enumerate().filter(|it| name(it.1) == name(item)).nth(rank)?;
    I::try_from(found).ok()
}

/// Counts the failures and interruptions of a run.
fn faults(run: &Run) -> usize {
    let is_fault =
        |it: &&Move| matches!(it, Move::Finish { failure: Some(_), .. } | Move::Interrupt(_));
    run.moves.iter().filter(is_fault).count()
}
