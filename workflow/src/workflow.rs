//! A validated workflow, and the facts derived from its definition.

mod delays;
mod flow;
mod nesting;
mod validate;

use alloc::{boxed::Box, collections::BTreeMap, string::String, vec, vec::Vec};

use flow::Flow;
pub use validate::Invalid;

use crate::{
    Definition, Kind, Origin, Reactions, Role, State, StateId, Task, TaskId, TaskSet,
    control::Control, origin::Origins,
};

/// A validated workflow. Methods that take an id panic if it belongs to another workflow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Workflow {
    definition: Definition,
    /// The state that calls each task.
    callers: Vec<StateId>,
    /// For a step, its compensations; for a compensation, its steps.
    opposites: Vec<TaskSet>,
    steps: TaskSet,
    forward: TaskSet,
    /// The steps that only a failure reaches. In code, each request of a step is one.
    pub(crate) after_failure: TaskSet,
    pivots: TaskSet,
    optional: TaskSet,
    handovers: TaskSet,
    services: Vec<String>,
    hosts: Vec<u8>,
    pub(crate) flow: Flow,
    alternatives: Vec<Self>,
    has_more_alternatives: bool,
    reactions: Option<Box<Reactions>>,
    origins: Origins,
}

impl Workflow {
    /// The maximum number of tasks.
    pub const MAX_TASKS: usize = 250;
    /// The maximum number of states.
    pub const MAX_STATES: usize = 1_000;
    /// The maximum number of lanes, branches, retriers, catchers or failures of one state.
    pub const MAX_RULES: usize = 250;
    /// The maximum depth to which parallel states are nested.
    pub const MAX_DEPTH: u32 = 16;
    /// The maximum length of a name, in characters.
    pub const MAX_NAME: usize = 256;
    /// The maximum number of services in a run, which is what the core's model checker supports.
    /// The last one hosts any others.
    pub const MAX_SERVICES: u8 = 29;
    /// The maximum number of [further failures](crate::Execution::further_failures) in a run. Each
    /// multiplies the runs. The kits have the same limit.
    pub const MAX_FURTHER_FAILURES: u8 = 3;

    /// Validates a definition. A lane that can fail before its first task gets a delay, which is
    /// one more task.
    ///
    /// # Errors
    /// If it exceeds a limit, refers to something that does not exist, has a loop without an exit,
    /// or cannot complete.
    pub fn new(mut definition: Definition) -> Result<Self, Invalid> {
        validate::references(&definition)?;
        delays::add(&mut definition);
        let callers = validate::references(&definition)?;
        let flow = Flow::new(&definition)?;

        let tasks = || (0..=u8::MAX).map(TaskId).zip(&definition.tasks);
        let with = |test: fn(&Role) -> bool| -> TaskSet {
            tasks().filter(|(_, task)| test(&task.role)).map(|(id, _)| id).collect()
        };
        let mut opposites = vec![TaskSet::EMPTY; definition.tasks.len()];
        for (id, task) in tasks() {
            let Role::Compensation(steps) = &task.role else { continue };
            for step in steps {
                opposites[usize::from(id.0)].insert(*step);
                opposites[usize::from(step.0)].insert(id);
            }
        }

        let (services, hosts) = services(&definition.tasks, &opposites);
        let steps = with(|role| matches!(role, Role::Step { .. }));
        let on_path: TaskSet = tasks()
            .map(|(id, _)| id)
            .filter(|id| flow.is_forward(callers[usize::from(id.0)]))
            .collect();

        Ok(Self {
            steps,
            forward: steps | on_path,
            after_failure: steps - flow::faultless(&definition),
            pivots: with(|role| matches!(role, Role::Step { pivot: true, .. })),
            optional: with(|role| matches!(role, Role::Step { optional: true, .. })),
            handovers: with(|role| *role == Role::Handover),
            definition,
            callers,
            opposites,
            services,
            hosts,
            flow,
            alternatives: Vec::new(),
            has_more_alternatives: false,
            reactions: None,
            origins: Origins::default(),
        })
    }

    /// Validates the model of a saga that is written as code. The reactions replace the
    /// definition's control flow.
    ///
    /// # Errors
    /// If [`Self::new`] fails, or the reactions exceed their limit or refer to something that
    /// does not exist.
    pub fn with_reactions(definition: Definition, reactions: Reactions) -> Result<Self, Invalid> {
        reactions.validate(&definition)?;
        Ok(Self::new(definition)?.replacing(reactions))
    }

    /// Returns a copy with other reactions, which must be valid.
    pub(crate) fn replacing(&self, reactions: Reactions) -> Self {
        let mut hosts = self.hosts.clone();
        // Only the service of a step knows whether it is in effect.
        for lookup in reactions.effects.iter().flat_map(|it| &it.lookups) {
            let step = lookup.steps.first().unwrap_or(&lookup.task);
            hosts[usize::from(lookup.task.0)] = self.service_of(*step);
        }
        Self {
            hosts,
            flow: self.flow.repeating(reactions.repeatable()),
            forward: self.task_ids().filter(|it| !reactions.recovery.contains(it)).collect(),
            after_failure: self.steps - reactions.faultless(),
            reactions: Some(Box::new(reactions)),
            ..self.clone()
        }
    }

    /// Returns the recorded control flow, if the saga is written as code. Its definition is then
    /// only a picture.
    pub fn reactions(&self) -> Option<&Reactions> {
        self.reactions.as_deref()
    }

    /// Returns the control flow that executions follow.
    pub(crate) fn control(&self) -> &dyn Control {
        match self.reactions() {
            Some(reactions) => reactions,
            None => &self.definition,
        }
    }

    /// Returns whether an execution continues after a crash of the process that runs it.
    pub fn survives_crash(&self) -> bool {
        self.control().properties().survives_crash
    }

    /// Adds the other workflows that the same source may describe, for an importer that cannot tell
    /// which is meant. `has_more` says that the list is incomplete. A [`Search`](crate::Search) and
    /// a link cover only this workflow.
    #[must_use]
    pub fn with_alternatives(self, alternatives: Vec<Self>, has_more: bool) -> Self {
        Self { alternatives, has_more_alternatives: has_more, ..self }
    }

    /// Returns the other workflows that the source may describe. The source is sound only if all of
    /// them are.
    pub fn alternatives(&self) -> &[Self] {
        &self.alternatives
    }

    /// Returns whether the source may also describe a workflow that is not among the
    /// [alternatives](Self::alternatives).
    pub const fn has_more_alternatives(&self) -> bool {
        self.has_more_alternatives
    }

    /// Records the origins of the states. A state without an entry stands for itself.
    #[must_use]
    pub fn with_origins(self, origins: BTreeMap<StateId, Origin>) -> Self {
        Self { origins: Origins(Some(origins)), ..self }
    }

    /// Returns the origins of the states, if an importer has recorded them. The model in a link has
    /// none.
    pub const fn origins(&self) -> Option<&BTreeMap<StateId, Origin>> {
        self.origins.0.as_ref()
    }

    /// Returns the definition.
    pub const fn definition(&self) -> &Definition {
        &self.definition
    }

    /// Returns the id of every task, in order.
    pub fn task_ids(&self) -> impl Iterator<Item = TaskId> + use<> {
        (0..=u8::MAX).map(TaskId).take(self.definition.tasks.len())
    }

    pub(crate) fn state_ids(&self) -> impl Iterator<Item = StateId> + use<> {
        (0..=u16::MAX).map(StateId).take(self.definition.states.len())
    }

    /// Returns a task.
    pub fn task(&self, id: TaskId) -> &Task {
        &self.definition.tasks[usize::from(id.0)]
    }

    /// Returns a state.
    pub fn state(&self, id: StateId) -> &State {
        &self.definition.states[usize::from(id.0)]
    }

    /// Returns the state that calls a task.
    pub fn caller(&self, task: TaskId) -> StateId {
        self.callers[usize::from(task.0)]
    }

    /// Returns the task that a state calls, if any.
    pub fn callee(&self, state: StateId) -> Option<TaskId> {
        if let Kind::Task { task, .. } = self.state(state).kind { Some(task) } else { None }
    }

    /// Returns the compensations of a step, or the steps that a compensation undoes.
    pub fn opposites(&self, task: TaskId) -> TaskSet {
        self.opposites[usize::from(task.0)]
    }

    /// Returns the tasks that have an effect to undo.
    pub const fn steps(&self) -> TaskSet {
        self.steps
    }

    /// Returns the steps that only a failure reaches, without the further requests of other steps.
    pub fn fallbacks(&self) -> TaskSet {
        let usual = self.requests().filter(|it| !(*it - self.after_failure).is_empty());
        usual.fold(self.after_failure, |fallbacks, requests| fallbacks - requests)
    }

    /// Returns whether some run may allow [further failures](crate::Execution::further_failures).
    pub fn has_further_failures(&self) -> bool {
        !self.after_failure.is_empty()
    }

    /// Returns the steps after which the saga must complete.
    pub const fn pivots(&self) -> TaskSet {
        self.pivots
    }

    pub(crate) const fn optional(&self) -> TaskSet {
        self.optional
    }

    pub(crate) const fn handovers(&self) -> TaskSet {
        self.handovers
    }

    /// Returns whether a task belongs to the saga's progress, rather than to its recovery from a
    /// failure.
    pub fn is_forward(&self, task: TaskId) -> bool {
        self.forward.contains(task)
    }

    /// Returns whether some choice can have more than one possible branch. Recorded code always
    /// counts as having one, because its recording covers only some runs.
    pub fn has_choices(&self) -> bool {
        self.control().has_choices()
    }

    /// Returns the names of the services.
    pub fn services(&self) -> &[String] {
        &self.services
    }

    /// Returns the index in [`Self::services`] of the service that runs a task.
    pub fn service_of(&self, task: TaskId) -> u8 {
        self.hosts[usize::from(task.0)]
    }
}

/// Returns the names of the services, and the service of each task. A step shares its data with its
/// compensations, so they are placed in the service of the first of them.
fn services(tasks: &[Task], opposites: &[TaskSet]) -> (Vec<String>, Vec<u8>) {
    let mut first: Vec<usize> = (0..tasks.len()).collect();
    for (task, others) in opposites.iter().enumerate() {
        for other in others.iter() {
            let (one, other) = (first[task], first[usize::from(other.0)]);
            first
                .iter_mut()
                .filter(|it| **it == one.max(other))
                .for_each(|it| *it = one.min(other));
        }
    }

    let last = Workflow::MAX_SERVICES - 1;
    let mut names: Vec<String> = Vec::new();
    let host = |first: usize| {
        let name = &tasks[first].service;
        if !names.contains(name) {
            names.push(name.clone());
        }
        (0..last).zip(&names).find(|(_, known)| *known == name).map_or(last, |(host, _)| host)
    };
    let hosts = first.into_iter().map(host).collect();

    if names.len() > usize::from(Workflow::MAX_SERVICES) {
        names.truncate(last.into());
        names.push("Other services".into());
    }
    (names, hosts)
}
