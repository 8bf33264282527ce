//! Keeps edits and advice from rolling back past a lasting step, which is a required step without a
//! compensation.
//!
//! Once a parcel has been shipped, a refund only makes the saga worse. A search cannot tell,
//! because the shipment is a defect with or without the refund.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{
    Failure, FailureKind, Finding, FindingKind, Kind, Role, StateId, TaskId, TaskSet, Workflow,
};

use crate::{
    encoding::source_name,
    flow::{self, exits, reach, starts},
};

type States = BTreeSet<StateId>;

/// A way to undo a step after a lasting one: the names of the lasting step and the undone one, and
/// the cause.
type Overrun = (String, String, String);

/// A lasting step, and its place in a workflow.
struct Lasting<'a> {
    workflow: &'a Workflow,
    task: TaskId,
    /// The steps that can complete before it starts.
    earlier: TaskSet,
    /// The states that can be in progress after it has completed.
    later: States,
}

/// Returns whether an edited workflow has a new way to undo a step after a later lasting step may
/// have taken effect.
pub(crate) fn adds_overrun(old: &Workflow, new: &Workflow) -> bool {
    let all = |workflow: &Workflow| -> BTreeSet<Overrun> {
        let readings = [workflow].into_iter().chain(workflow.alternatives());
        readings.flat_map(overruns).collect()
    };

    let new = all(new);
    !new.is_empty() && !new.is_subset(&all(old))
}

/// Returns the state of the lasting step that the usual remedy for a finding would roll back past.
pub(crate) fn barrier(workflow: &Workflow, finding: &Finding) -> Option<StateId> {
    obstacle(workflow, finding).map(|(step, _)| workflow.caller(step))
}

/// Returns the message of a finding, with the other steps that its run leaves applied and that are
/// lasting in every reading.
pub(crate) fn message(workflow: &Workflow, finding: &Finding) -> String {
    let others = certainly_lasting(workflow) - finding.applied;
    // A missing compensation is reported once for each step.
    let is_partial = !others.is_empty()
        && !finding.applied.is_empty()
        && finding.kind != FindingKind::NoCompensation
        && workflow.reactions().is_none();
    let ending = is_partial.then(|| finding.run.outcome(workflow).half_done).flatten();

    let left = ending.map_or(TaskSet::EMPTY, |ending| ending.applied & others);
    if left.is_empty() {
        return finding.message.clone();
    }
    format!("{}. {} too, for lack of a compensation", finding.message, workflow.stay_applied(left))
}

/// Returns the steps that are lasting in every reading.
fn certainly_lasting(workflow: &Workflow) -> TaskSet {
    let is_certain = |step: &TaskId| {
        let name = &workflow.task(*step).name;
        workflow.alternatives().iter().all(|reading| {
            lasting_steps(reading).iter().any(|other| reading.task(other).name == *name)
        })
    };
    lasting_steps(workflow).iter().filter(is_certain).collect()
}

/// Returns the lasting steps. A search already reports a rollback after the pivot.
fn lasting_steps(workflow: &Workflow) -> TaskSet {
    let is_lasting = |task: &TaskId| {
        matches!(workflow.task(*task).role, Role::Step { pivot: false, optional: false, .. })
            && workflow.opposites(*task).is_empty()
    };
    workflow.steps().iter().filter(is_lasting).collect()
}

/// Returns the advice for a finding, which is the `usual` one unless that rolls back past a lasting
/// step.
pub(crate) fn advice(workflow: &Workflow, finding: &Finding, usual: String) -> String {
    // The definition of recorded code is only a picture.
    if workflow.reactions().is_some() {
        return usual;
    }

    let name = |task| source_name(workflow, workflow.caller(task));

    if let Some(((lasting, undone), state)) = obstacle(workflow, finding).zip(finding.state) {
        let place = source_name(workflow, state);
        let instead = match workflow.callee(state) {
            Some(task) if task == lasting => {
                return format!(
                    "{usual}. First add a compensation for `{place}`, or a rollback would undo `{}` while \
                     `{place}` may be applied. If it cannot be undone, alert a person instead",
                    name(undone)
                );
            }
            Some(_) => format!("retry `{place}`, and alert a person if it still fails"),
            None => format!("alert a person when `{place}` gives up"),
        };
        let (lasting, undone) = (name(lasting), name(undone));
        format!(
            "Add a compensation for `{lasting}`, and check again. Until then, a rollback from `{place}` would undo \
             `{undone}` while `{lasting}` stays applied. If `{lasting}` cannot be undone, {instead}. \
             If the saga is complete without either task, use the role `optional` in the assumptions"
        )
    } else if let Some((lasting, undone)) = prerequisite(workflow, finding) {
        let (lasting, undone) = (name(lasting), name(undone));
        format!(
            "{usual}. First add a compensation for `{lasting}`, \
             or a later failure would undo `{undone}` while `{lasting}` stays applied"
        )
    } else {
        usual
    }
}

/// Returns a lasting step that rules out the rollback for a finding, and an earlier step that it
/// would undo.
fn obstacle(workflow: &Workflow, finding: &Finding) -> Option<(TaskId, TaskId)> {
    use FindingKind as K;
    let needs_rollback = matches!(
        finding.kind,
        K::UncaughtError
            | K::SkippedCompensation
            | K::IgnoredFailure
            | K::UncompensatedBranch
            | K::LostInput
    );
    let state = finding
        .state
        .filter(|it| needs_rollback && crate::encoding::gated_reader(workflow, *it).is_none())?;

    let outcome = finding.run.outcome(workflow);
    // After a fallback, only the step that it has replaced must be undone.
    if outcome.is_completed && finding.missing.is_empty() {
        return None;
    }

    let steps = Graph::new(workflow).lasting();
    let passed = steps.iter().rev().filter(|step| step.later.contains(&state));
    let in_doubt = steps.iter().filter(|step| {
        workflow.caller(step.task) == state
            && step.doubtful_errors().any(|error| finding.errors.contains(error))
    });
    passed.chain(in_doubt).find_map(|step| step.undoable(outcome.applied))
}

/// Returns a lasting step that the remedy for a finding would expose to a rollback, and an earlier
/// step.
fn prerequisite(workflow: &Workflow, finding: &Finding) -> Option<(TaskId, TaskId)> {
    use FindingKind as K;
    let find = |test: &dyn Fn(&Lasting<'_>) -> Option<(TaskId, TaskId)>| {
        let steps = Graph::new(workflow).lasting();
        steps.iter().rev().find_map(test)
    };
    let mut states = workflow.definition().states.iter();

    match (finding.kind, finding.state) {
        (K::NoCompensation, Some(state)) => {
            let own = workflow.callee(state)?;
            find(&|step| step.earlier.contains(own).then_some((step.task, own)))
        }
        (K::EndlessLoop | K::NotAwaited, Some(state)) => find(&|step| {
            if step.later.contains(&state) { step.undoable(step.earlier) } else { None }
        }),
        // Only an orchestrator that compensates by itself can roll back after an interruption.
        (K::Deadline | K::Cancellation, _)
            if states.any(|state| matches!(state.kind, Kind::Compensate { .. })) =>
        {
            find(&|step| step.undoable(finding.applied))
        }
        _ => None,
    }
}

fn overruns(workflow: &Workflow) -> Vec<Overrun> {
    let graph = Graph::new(workflow);
    let name = |task| source_name(workflow, workflow.caller(task)).to_owned();

    let mut all = Vec::new();
    for mut step in graph.lasting() {
        let caller = workflow.caller(step.task);
        let mut own = Vec::new();
        for error in step.doubtful_errors() {
            own.extend(graph.handlers(caller, error).into_iter().map(|next| (error.clone(), next)));
        }
        let handlers = own.iter().map(|(_, next)| *next).collect();
        step.later.extend(reach(workflow, handlers, |kind| onward(kind, step.task)));
        step.later.remove(&caller);

        let mut known = BTreeMap::new();
        let mut undone =
            |start| *known.entry(start).or_insert_with(|| step.undone_from(start) & step.earlier);
        let mut add = |cause: &str, steps: TaskSet| {
            all.extend(steps.iter().map(|task| (name(step.task), name(task), cause.to_owned())));
        };

        for (cause, handler) in own.into_iter().chain(graph.failures(&step)) {
            add(&cause, undone(handler));
        }
        for &state in &step.later {
            let kind = &workflow.state(state).kind;
            if matches!(kind, Kind::Choice { .. }) {
                // A branch has no name, so the branches that undo something are numbered.
                let branches = onward(kind, step.task).into_iter().map(&mut undone);
                for (index, steps) in branches.filter(|steps| !steps.is_empty()).enumerate() {
                    add(&format!("{} chooses {index}", source_name(workflow, state)), steps);
                }
            }
        }
    }
    all
}

impl Lasting<'_> {
    /// Returns this step, and the first of some steps that precedes it and has a compensation.
    fn undoable(&self, steps: TaskSet) -> Option<(TaskId, TaskId)> {
        let earlier = self.earlier & steps;
        let undone = earlier.iter().find(|step| !self.workflow.opposites(*step).is_empty())?;
        Some((self.task, undone))
    }

    /// Returns the errors after which this step may have taken effect.
    fn doubtful_errors(&self) -> impl Iterator<Item = &String> {
        let may_apply = |own: &&Failure| own.kind.takes_effect() || own.kind == FailureKind::Late;
        self.workflow.task(self.task).failures.iter().filter(may_apply).flat_map(|own| &own.error)
    }

    fn later_tasks(&self) -> impl Iterator<Item = TaskId> {
        let tasks = self.later.iter().filter_map(|state| self.workflow.callee(*state));
        tasks.filter(|task| self.workflow.is_forward(*task))
    }

    /// Returns the steps that some path from a state undoes.
    fn undone_from(&self, start: StateId) -> TaskSet {
        let workflow = self.workflow;
        let undone = |state: StateId| match workflow.state(state).kind {
            Kind::Task { task, .. } => workflow.opposites(task) & workflow.steps(),
            Kind::Compensate { .. } => {
                let steps = workflow.steps();
                steps.iter().filter(|step| !workflow.opposites(*step).is_empty()).collect()
            }
            _ => TaskSet::EMPTY,
        };

        let reached = reach(workflow, vec![start], |kind| onward(kind, self.task));
        reached.into_iter().map(undone).fold(TaskSet::EMPTY, |all, steps| all | steps)
    }
}

/// The nesting of the states of a workflow.
struct Graph<'a> {
    workflow: &'a Workflow,
    /// The parallel state around each nested state, and the index of its lane.
    parents: BTreeMap<StateId, (StateId, usize)>,
}

impl<'a> Graph<'a> {
    fn new(workflow: &'a Workflow) -> Self {
        let mut parents = BTreeMap::new();
        for (id, state) in (0..=u16::MAX).map(StateId).zip(&workflow.definition().states) {
            for (lane, start) in starts(&state.kind).into_iter().enumerate() {
                let members = reach(workflow, vec![start], exits);
                parents.extend(members.into_iter().map(|member| (member, (id, lane))));
            }
        }
        Self { workflow, parents }
    }

    /// Returns a state and the parallel states around it, innermost first.
    fn scopes(&self, state: StateId) -> impl Iterator<Item = StateId> {
        std::iter::successors(Some(state), |inner| Some(self.parents.get(inner)?.0))
            .take(self.parents.len() + 1)
    }

    /// Returns the lasting steps that follow another step.
    fn lasting(&self) -> Vec<Lasting<'a>> {
        let workflow = self.workflow;
        let steps = workflow.steps();
        let tasks = lasting_steps(workflow);
        if tasks.is_empty() {
            return Vec::new();
        }

        let after: BTreeMap<TaskId, States> =
            steps.iter().map(|step| (step, self.after(step, false))).collect();
        let describe = |task: TaskId| {
            let own = workflow.caller(task);
            let earlier = after.iter().filter(|(_, later)| later.contains(&own));
            let earlier = earlier.map(|(step, _)| *step).collect::<TaskSet>() - TaskSet::one(task);
            let mut later = self.after(task, true);
            later.remove(&own);
            Lasting { workflow, task, earlier, later }
        };
        tasks.iter().map(describe).filter(|step| !step.earlier.is_empty()).collect()
    }

    /// Returns the states that can start after a step has completed. If `with_concurrent` is set,
    /// these include the lanes that run beside it.
    fn after(&self, step: TaskId, with_concurrent: bool) -> States {
        let kind = |state| &self.workflow.state(state).kind;
        let mut first = Vec::new();
        for scope in self.scopes(self.workflow.caller(step)) {
            first.extend(kind(scope).successors());
            let Some(&(parent, own)) = self.parents.get(&scope) else { continue };
            let lanes = starts(kind(parent)).into_iter().enumerate().filter(|&(other, _)| {
                if with_concurrent {
                    other != own && !waits_for(kind(parent), own, other)
                } else {
                    waits_for(kind(parent), other, own)
                }
            });
            first.extend(lanes.map(|(_, start)| start));
        }

        reach(self.workflow, first, |kind| {
            let handlers = kind.catchers().iter().map(|catcher| catcher.next);
            onward(kind, step).into_iter().chain(handlers).collect()
        })
    }

    /// Returns each error and interruption that can follow a lasting step, and the state that
    /// handles it.
    fn failures(&self, step: &Lasting<'_>) -> Vec<(String, StateId)> {
        let workflow = self.workflow;
        let mut all = Vec::new();
        for task in step.later_tasks() {
            let state = workflow.caller(task);
            for Failure { kind, error, .. } in &workflow.task(task).failures {
                let Some(error) = error else { continue };
                let cause = format!("{} {} ({error})", source_name(workflow, state), kind.phrase());
                all.extend(
                    self.handlers(state, error).into_iter().map(|next| (cause.clone(), next)),
                );
            }

            let definition = workflow.definition();
            for (cause, stop) in
                [("deadline", definition.deadline), ("cancellation", definition.cancellation)]
            {
                all.extend(stop.and_then(|stop| stop.handler).map(|next| (cause.into(), next)));
            }
        }

        for &state in &step.later {
            if let Kind::Fail { error } = &workflow.state(state).kind {
                let cause = format!("{} fails", source_name(workflow, state));
                all.extend(
                    self.handlers(state, error).into_iter().map(|next| (cause.clone(), next)),
                );
            }
        }
        all
    }

    /// Returns the state that catches an error in each scope, since an inner handler may raise it
    /// again.
    fn handlers(&self, state: StateId, error: &str) -> Vec<StateId> {
        let handler = |scope| {
            let mut catchers = self.workflow.state(scope).kind.catchers().iter();
            catchers.find(|catcher| catcher.errors.contains(error)).map(|catcher| catcher.next)
        };
        self.scopes(state).filter_map(handler).collect()
    }
}

/// Returns whether a lane of a parallel state starts only after another has ended.
fn waits_for(kind: &Kind, lane: usize, other: usize) -> bool {
    let mut seen = BTreeSet::new();
    let mut pending = vec![lane];
    while let Some(next) = pending.pop() {
        let earlier = kind.lanes()[next].after.iter().copied().map(usize::from);
        pending.extend(earlier.filter(|index| seen.insert(*index)));
    }
    seen.contains(&other)
}

/// Returns the states that can follow without an error, once a step has completed.
fn onward(kind: &Kind, completed: TaskId) -> Vec<StateId> {
    let Kind::Choice { branches } = kind else {
        return flow::onward(kind);
    };
    let possible = branches
        .iter()
        .filter(|branch| branch.guard.is_none_or(|guard| guard.task != completed || guard.started));
    possible.map(|branch| branch.next).collect()
}
