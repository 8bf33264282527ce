//! Suggested fixes, in the Amazon States Language.

use std::collections::BTreeSet;

use coordinator_workflow::{
    Finding, FindingKind, Kind, Move, Role, StateId, TaskId, TaskSet, Workflow,
};

use super::errors::{ALL, GAVE_UP, TASK_FAILED, TIMEOUT};

/// Returns a change to the definition, or to a service, that removes a finding.
pub(crate) fn fix(workflow: &Workflow, finding: &Finding) -> String {
    let graph = Graph { workflow };
    let Some(state) = finding.state else {
        return if finding.kind == FindingKind::Deadline {
            "Remove the top-level TimeoutSeconds, because no Catch can handle it, and give each task its own. \
             Or raise it above the sum of all task timeouts, waits and retries. \
             An Express workflow always ends after 300 seconds"
        } else {
            "Add a Choice that leaves the loop"
        }
        .into();
    };
    let (name, steps) = (graph.name(state), graph.list(finding.applied));
    match finding.kind {
        FindingKind::UncaughtError
        | FindingKind::SkippedCompensation
        | FindingKind::IgnoredFailure => {
            graph.before_fallback(finding, state).unwrap_or_else(|| graph.handle(finding, state))
        }
        FindingKind::NoCompensation => {
            graph.before_fallback(finding, state).unwrap_or_else(|| graph.compensate(state))
        }
        FindingKind::FailedCompensation => graph.retry(finding, state),
        FindingKind::UnknownPivot | FindingKind::FailureAfterPivot
            if workflow.callee(state).is_some() =>
        {
            format!(
                "Add a task `AlertOperator` that alerts a person and has a Retry. Remove the catchers of `{}` \
                 that do not handle a refusal of the pivot, and end its Catch with: {}",
                graph.name(graph.outermost(state)),
                catcher("AlertOperator")
            )
        }
        FindingKind::UncompensatedBranch | FindingKind::FailureAfterPivot => graph.branch(state),
        FindingKind::NoTimeout => {
            format!("Add to `{name}`: `\"TimeoutSeconds\": 3600`, or any limit that suits it")
        }
        FindingKind::NotIdempotent => format!(
            "Pass `{name}` a key that is the same in every attempt, such as the execution's name, \
             and make its service ignore a key that it has seen"
        ),
        _ => format!("Compensate {steps} before the execution ends"),
    }
}

fn errors(finding: &Finding) -> String {
    let name =
        |it: &String| if it == TASK_FAILED { "an unlisted error".into() } else { it.clone() };
    let names: Vec<String> = finding.errors.iter().map(name).collect();
    match names.split_last() {
        None => "its errors".into(),
        Some((only, [])) => only.clone(),
        Some((last, rest)) => format!("{} or {last}", rest.join(", ")),
    }
}

fn quoted(name: &str) -> String {
    serde_json::Value::from(name).to_string()
}

fn field(key: &str, state: &str) -> String {
    format!("`\"{key}\": {}`", quoted(state))
}

fn catcher(next: &str) -> String {
    format!("`{{\"ErrorEquals\": [\"{ALL}\"], \"Next\": {}}}`", quoted(next))
}

struct Graph<'a> {
    workflow: &'a Workflow,
}

impl Graph<'_> {
    fn kind(&self, state: StateId) -> &Kind {
        &self.workflow.state(state).kind
    }

    fn ids(&self) -> impl Iterator<Item = StateId> {
        (0..).map(StateId).take(self.workflow.definition().states.len())
    }

    /// Returns the name of a state in the source, without the numbers of Map items.
    fn name(&self, state: StateId) -> &str {
        let mut name = &*self.workflow.state(state).name;
        if self.parent(state).is_some() {
            while let Some(shorter) = name.strip_suffix("[1]").or_else(|| name.strip_suffix("[2]"))
            {
                name = shorter;
            }
        }
        name
    }

    fn list(&self, tasks: TaskSet) -> String {
        self.sequence(tasks.iter())
    }

    fn sequence(&self, tasks: impl Iterator<Item = TaskId>) -> String {
        let mut names: Vec<String> = Vec::new();
        for name in tasks.map(|it| format!("`{}`", self.name(self.workflow.caller(it)))) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names.join(", ")
    }

    fn reach(
        &self,
        start: Vec<StateId>,
        edges: impl Fn(&Kind) -> Vec<StateId>,
    ) -> BTreeSet<StateId> {
        let (mut reached, mut pending) = (BTreeSet::new(), start);
        while let Some(state) = pending.pop() {
            if reached.insert(state) {
                pending.extend(edges(self.kind(state)));
            }
        }
        reached
    }

    /// Returns the states of the lanes of a state, but not the states nested in those.
    fn members(&self, state: StateId) -> BTreeSet<StateId> {
        self.reach(starts(self.kind(state)), exits)
    }

    fn parent(&self, state: StateId) -> Option<StateId> {
        self.ids().find(|it| self.members(*it).contains(&state))
    }

    fn outermost(&self, state: StateId) -> StateId {
        std::iter::successors(Some(state), |it| self.parent(*it)).last().unwrap_or(state)
    }

    /// Returns the steps that can be in effect while a top-level state is in progress.
    fn exposed(&self, state: StateId) -> TaskSet {
        let is_exposed = |step: &TaskId| {
            let own = self.outermost(self.workflow.caller(*step));
            self.reach(vec![own], Kind::successors).contains(&state)
        };
        let steps = self.workflow.steps().iter();
        steps.filter(|it| !self.workflow.opposites(*it).is_empty()).filter(is_exposed).collect()
    }

    /// Returns the steps that every path from a state undoes, unless a task fails. Returns `None` if a step can run.
    fn undone(&self, start: StateId) -> Option<TaskSet> {
        let onward = |kind: &Kind| [kind.successors(), starts(kind)].concat();
        let reached = self.reach(vec![start], onward);
        let mut tasks = reached.iter().filter_map(|it| self.workflow.callee(*it));
        if tasks.any(|task| self.workflow.is_forward(task) && self.workflow.steps().contains(task))
        {
            return None;
        }
        let (mut undone, mut seen, mut pending) = (TaskSet::EMPTY, BTreeSet::new(), vec![start]);
        while let Some(state) = pending.pop() {
            // The states after a choice may not run.
            if seen.insert(state) && !matches!(self.kind(state), Kind::Choice { .. }) {
                let task = self.workflow.callee(state);
                let role = task.map(|it| &self.workflow.task(it).role);
                if let Some(Role::Compensation(steps)) = role {
                    undone = undone | steps.iter().copied().collect();
                }
                pending.extend(onward(self.kind(state)));
            }
        }
        Some(undone)
    }

    /// Returns the top-level state that starts the shortest rollback of some steps.
    fn rollback(&self, steps: TaskSet) -> Option<StateId> {
        let top = self.reach(vec![self.workflow.definition().start], exits);
        let acts = |it: &StateId| match self.kind(*it) {
            Kind::Task { task, .. } => !self.workflow.is_forward(*task),
            kind => !kind.lanes().is_empty(),
        };
        let covering = top.into_iter().filter(acts).filter_map(|state| {
            let undone =
                self.undone(state).filter(|it| !it.is_empty() && (steps - *it).is_empty())?;
            Some((undone.len(), self.reach(vec![state], Kind::successors).len(), state))
        });
        covering.min().map(|(_, _, state)| state)
    }

    /// Returns the state that a failure should lead to, and a sentence about it if it does not exist yet.
    fn target(&self, state: StateId) -> (&str, String) {
        let steps = self.exposed(state);
        if let Some(existing) = self.rollback(steps) {
            return (self.name(existing), String::new());
        }
        let mut last_first: Vec<TaskId> = steps.iter().collect();
        last_first.sort_by_cached_key(|step| {
            self.reach(vec![self.outermost(self.workflow.caller(*step))], Kind::successors).len()
        });
        let last_first = last_first.into_iter();
        let tasks =
            self.sequence(last_first.filter_map(|it| self.workflow.opposites(it).iter().next()));
        (
            "RollBack",
            format!(
                ". Add `RollBack` as a chain of states that does the work of {tasks}, and then fails"
            ),
        )
    }

    /// Returns the last Choice of a run that only the recovery reaches, and the branch that it takes.
    fn recovery_choice(&self, finding: &Finding) -> Option<(&str, &str)> {
        let onward = |kind: &Kind| [kind.successors(), starts(kind)].concat();
        let normal = self.reach(vec![self.workflow.definition().start], onward);
        let recovery = &self.reach(vec![finding.handler?], onward) - &normal;
        finding.run.moves.iter().rev().find_map(|it| match *it {
            Move::Choose { state, branch }
                if recovery.contains(&state) && self.workflow.state(state).line > 0 =>
            {
                let next = *self.kind(state).successors().get(usize::from(branch))?;
                (self.workflow.state(next).line > 0).then(|| (self.name(state), self.name(next)))
            }
            _ => None,
        })
    }

    /// Suggests undoing a step that stays applied although a fallback has replaced it.
    fn before_fallback(&self, finding: &Finding, state: StateId) -> Option<String> {
        let (step, handler) = (self.workflow.callee(state)?, finding.handler?);
        let undo = self.workflow.opposites(step).iter().next().map(|it| self.workflow.caller(it));
        let is_replaced = finding.missing.is_empty()
            && finding.applied == TaskSet::one(step)
            && finding.run.outcome(self.workflow).is_completed;
        if !is_replaced {
            return None;
        }
        let (name, next) = (self.name(state), field("Next", self.name(handler)));
        let change = match undo {
            Some(undo) if self.reach(vec![undo], Kind::successors).contains(&handler) => {
                field("Next", self.name(undo))
            }
            Some(undo) => {
                format!("a new state that does the work of `{}` and has {next}", self.name(undo))
            }
            None => format!("a new task `Undo{name}` that has a Retry and {next}"),
        };
        Some(format!(
            "In the Catch of `{name}`, replace {next} with {change}, \
             so that the step is undone before its fallback runs. \
             If an error always means that nothing happened, list it under `refusals` in the assumptions"
        ))
    }

    /// Suggests where the failure of a forward task should lead.
    fn handle(&self, finding: &Finding, state: StateId) -> String {
        let outer = self.outermost(state);
        let (name, place) = (self.name(state), self.name(outer));
        let (target, addition) = self.target(outer);
        let mut text = match finding.handler {
            _ if let Some((choice, next)) = self.recovery_choice(finding) => format!(
                "Check that `{choice}` chooses `{next}` only when it knows that {}. If so, this run cannot happen. \
                 Otherwise, make that branch lead to `{target}`",
                if finding.missing.is_empty() {
                    format!("{} had no effect", self.list(finding.applied))
                } else {
                    format!("{} took effect", self.list(finding.missing))
                }
            ),
            _ if finding.errors.is_empty() => {
                format!(
                    "Make the Choice after `{name}` lead to `{target}` when the result is negative"
                )
            }
            None => format!(
                "Nothing catches {}. Add to the end of the Catch of `{place}`: {}. \
                 If the state uses JSONPath, also set the catcher's ResultPath, so that the input is kept",
                errors(finding),
                catcher(target)
            ),
            Some(handler) if self.parent(handler).is_none() => format!(
                "In the Catch of `{place}`, replace {} with {}, and remove any state that becomes unreachable",
                field("Next", self.name(handler)),
                field("Next", target)
            ),
            Some(_) => format!(
                "Let the failure of `{name}` fail `{place}`, and end the Catch of `{place}` with: {}",
                catcher(target)
            ),
        };
        text.push_str(&addition);
        if finding.applied.is_empty() {
            text.push_str(". After a refusal with nothing to undo, a Fail state is enough");
        }
        let task = self.workflow.callee(state);
        let is_named = |it: &String| it != TASK_FAILED && !it.ends_with("Timeout");
        if task.is_some_and(|it| finding.missing == TaskSet::one(it)) {
            let missing = self.list(finding.missing);
            text = format!(
                "{text}. If the saga is complete without {missing}, use the role `optional` in the assumptions"
            );
        } else if task.is_some_and(|it| self.workflow.task(it).is_check) {
            text = format!(
                "{text}. If the saga is complete without `{name}`, use the role `optional` in the assumptions"
            );
        } else if task.is_some_and(|it| finding.applied == TaskSet::one(it))
            && finding.handler.is_some()
            && finding.errors.iter().any(is_named)
        {
            text += ". If an error always means that nothing happened, list it under `refusals` in the assumptions";
        }
        text
    }

    /// Suggests a compensation for a step that has none.
    fn compensate(&self, state: StateId) -> String {
        let (name, outer) = (self.name(state), self.outermost(state));
        let rollback =
            Some(self.exposed(outer)).filter(|it| !it.is_empty()).and_then(|it| self.rollback(it));
        let next = rollback
            .map_or_else(|| "a Fail state after it".into(), |it| field("Next", self.name(it)));
        format!(
            "Add a task `Undo{name}` that undoes the step, with a Retry and {next}. \
             Make the catchers of `{}` and of every later state lead through it. \
             If another task undoes the step, or if the step has no effect or is the pivot, \
             say so in the assumptions instead",
            self.name(outer)
        )
    }

    fn branch(&self, state: StateId) -> String {
        let (name, outer) = (self.name(state), self.outermost(state));
        let (target, addition) = self.target(outer);
        let is_partial = self.kind(state).successors().iter().any(|it| {
            matches!(self.kind(*it), Kind::Fail { error } if error == "States.NoChoiceMatched")
        });
        let succeeds = self
            .reach(vec![state], Kind::successors)
            .into_iter()
            .any(|it| matches!(self.kind(it), Kind::Fail { error } if error == GAVE_UP));
        if outer != state && succeeds {
            format!(
                "End the branch of `{name}` that gives up with a Fail state, \
                 and make sure that the Catch of `{}` has: {}{addition}",
                self.name(outer),
                catcher(target)
            )
        } else if outer != state {
            let (place, catcher) = (self.name(outer), catcher(target));
            format!(
                "Make the Catch of `{place}` handle the failure that `{name}` chooses: {catcher}{addition}"
            )
        } else if is_partial {
            format!(
                "Add to `{name}`: {}. Make any rule that gives up lead there too{addition}",
                field("Default", target)
            )
        } else {
            format!("Make each branch of `{name}` that gives up lead to `{target}`{addition}")
        }
    }

    /// Suggests how a task of the recovery can survive a failure.
    fn retry(&self, finding: &Finding, state: StateId) -> String {
        let (name, retriers) = (self.name(state), self.kind(state).retriers());
        let is_matched = |error: &str| retriers.iter().any(|it| it.errors.contains(error));
        let change = if finding.errors.iter().any(|it| is_matched(it))
            || (is_matched(TASK_FAILED) && is_matched(TIMEOUT))
        {
            format!("Raise MaxAttempts in the Retry of `{name}` for {}", errors(finding))
        } else {
            format!(
                "Add to the end of the Retry of `{name}`: `{{\"ErrorEquals\": [\"{ALL}\"], \"MaxAttempts\": 3}}`"
            )
        };
        format!("{change}. For a longer outage, also catch {ALL} there and alert an operator")
    }
}

fn starts(kind: &Kind) -> Vec<StateId> {
    kind.lanes().iter().map(|lane| lane.start).collect()
}

fn exits(kind: &Kind) -> Vec<StateId> {
    kind.successors().into_iter().chain(kind.catchers().iter().map(|it| it.next)).collect()
}
