//! The rules by which the services of recorded code count effects.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::{Completion, HalfDone, Ledger, TaskId, TaskSet, Workflow};

/// The relations between the requests of recorded code.
///
/// A model that has them counts effects by request and key: a request of an idempotent step takes
/// effect at most once, even after its compensation. A handover then excuses only a run that does
/// not report success.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Effects {
    /// The requests of each step that has several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<Vec<TaskId>>,
    /// The steps whose service can accept an earlier attempt after it has refused a later one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub forgetful: Vec<TaskId>,
    /// The tasks whose result depends on the effects.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lookups: Vec<Lookup>,
}

/// A task that reports whether a step is in effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lookup {
    pub(crate) task: TaskId,
    pub(crate) steps: Vec<TaskId>,
    pub(crate) found: u8,
    pub(crate) missing: u8,
}

impl Lookup {
    /// Creates a lookup. After its task succeeds, [the choice](super::Reactions::choice) takes the
    /// branch `found` if one of the steps is in effect, and otherwise the branch `missing`.
    pub fn new(task: TaskId, steps: TaskSet, found: u8, missing: u8) -> Self {
        Self { task, steps: steps.iter().collect(), found, missing }
    }

    pub(crate) fn answer(&self, applied: TaskSet) -> u8 {
        if self.steps.iter().any(|it| applied.contains(*it)) { self.found } else { self.missing }
    }
}

impl Effects {
    /// Returns whether no list is longer than the number of tasks, and all tasks exist.
    pub(super) fn is_valid(&self, tasks: usize) -> bool {
        let exists = |task: &TaskId| usize::from(task.0) < tasks;
        let sought = self.lookups.iter().map(|it| &it.steps);
        let mut lists = self.requests.iter().chain([&self.forgetful]).chain(sought);
        self.requests.len().max(self.lookups.len()) <= tasks
            && self.lookups.iter().all(|it| exists(&it.task))
            && lists.all(|it| it.len() <= tasks && it.iter().all(exists))
    }
}

impl Workflow {
    fn effects(&self) -> Option<&Effects> {
        self.reactions()?.effects.as_ref()
    }

    /// Returns whether this is recorded code with [`Effects`].
    pub(crate) fn counts_effects(&self) -> bool {
        self.effects().is_some()
    }

    /// Returns the lookups of recorded code.
    pub fn lookups(&self) -> &[Lookup] {
        self.effects().map_or(&[], |it| &it.lookups)
    }

    /// Returns the branch that follows the success of a task, if the task is a lookup.
    pub fn look_up(&self, task: TaskId, ledger: Ledger) -> Option<u8> {
        Some(self.lookups().iter().find(|it| it.task == task)?.answer(ledger.applied(self)))
    }

    /// Returns whether a step can be requested again after its compensation, but takes effect only
    /// once.
    pub fn remembers_key(&self, task: TaskId) -> bool {
        self.effects().is_some()
            && self.task(task).idempotent == Some(true)
            && (self.steps() & self.flow.repeatable()).contains(task)
    }

    /// Returns whether a service that has refused a task also refuses its earlier attempts, if they
    /// arrive later.
    pub fn remembers_refusal(&self, task: TaskId) -> bool {
        self.effects().is_none_or(|it| !it.forgetful.contains(&task))
    }

    /// Returns the requests of each step that has several.
    pub(crate) fn requests(&self) -> impl Iterator<Item = TaskSet> {
        let steps = self.effects().into_iter().flat_map(|it| &it.requests);
        steps.map(|requests| requests.iter().copied().collect())
    }

    /// Returns the applied requests of a step if they exceed its [limit](super::Reaction::limits).
    pub fn excess(&self, applied: TaskSet, (step, limit): (TaskId, u8)) -> Option<TaskSet> {
        let requests = self.effects()?.requests.iter().find(|it| it.contains(&step))?;
        Some(applied & requests.iter().copied().collect()).filter(|it| it.len() > limit.into())
    }

    /// Like [`HalfDone::of`], but without the endings that a handover excuses.
    pub fn half_done(
        &self,
        applied: TaskSet,
        completion: Option<Completion>,
        is_handed_over: bool,
    ) -> Option<HalfDone> {
        let is_excused = is_handed_over && (self.effects().is_none() || completion.is_none());
        if is_excused { None } else { HalfDone::of(applied, completion) }
    }
}
