//! Describes the fix for each finding in words. It needs only the workflow, so it also serves where
//! no edit is possible.

use coordinator_workflow::{
    Finding, FindingKind, Kind, Move, Role, StateId, TaskId, TaskSet, Workflow,
};

use super::{edit::TIMEOUT_SECONDS, graph::Graph, handover::ALERT};
use crate::{
    Machine,
    encoding::EngineFailure,
    error,
    flow::onward,
    privacy,
    step_functions::errors::{ALL, TASK_FAILED, is_false_condition},
    words::listed,
};

pub(super) const KEEP_INPUT: &str = "`\"ResultPath\": \"$.error\"` in JSONPath, or `\"Output\": \"{% $states.input %}\"` in JSONata";
const DEADLINE: &str = "Remove the top-level TimeoutSeconds, because no Catch can handle it, and give each task its \
    own. Or raise it above the sum of all task timeouts, waits and retries. \
    An Express workflow always ends after 300 seconds";

/// Returns a change to the definition, or to a service, that removes a finding.
pub(crate) fn fix(workflow: &Workflow, machine: &Machine, finding: &Finding) -> String {
    let graph = Graph { workflow, rows: &machine.assumptions };
    if finding.kind == FindingKind::LostInput {
        return graph.restore_input(finding, &machine.facts);
    }
    let stub = graph.stub(finding).into_iter();
    if let Some(question) = graph.open_compensation(finding) {
        return stub.chain([question]).collect::<Vec<_>>().join(". ");
    }

    let first = stub
        .chain(graph.missing_result(finding, &machine.facts))
        .chain(graph.open_refusals(finding));
    let first = first.chain(graph.cautions(finding, &machine.facts));
    first.chain([change(&graph, finding)]).collect::<Vec<_>>().join(". ")
}

fn change(graph: &Graph<'_>, finding: &Finding) -> String {
    let workflow = graph.workflow;
    let Some(state) = finding.state else {
        let is_deadline = finding.kind == FindingKind::Deadline;
        return if is_deadline { DEADLINE } else { "Add a Choice that leaves the loop" }.into();
    };

    let (name, steps) = (graph.name(state), graph.list(finding.applied));
    match finding.kind {
        _ if refuses_own_retry(workflow, finding) => format!(
            "If the reply to `{name}` is lost, its own write makes DynamoDB refuse the retry. Write the \
             execution's name into the row, and let the condition accept that name, as in \
             `attribute_not_exists(id) OR execution = :name`. Do not compensate the refusal, because \
             the row may belong to another execution"
        ),
        FindingKind::UncaughtError
        | FindingKind::SkippedCompensation
        | FindingKind::IgnoredFailure => {
            graph.before_fallback(finding, state).unwrap_or_else(|| graph.handle(finding, state))
        }
        FindingKind::NoCompensation => {
            graph.before_fallback(finding, state).unwrap_or_else(|| graph.compensate(state))
        }
        FindingKind::FailedCompensation | FindingKind::SilentOutage | FindingKind::MustAlert => {
            graph.hand_over(finding, state)
        }
        FindingKind::NotAwaited => format!(
            "Make `{name}` wait for its work: end the Resource of a job with `.sync`, invoke a function without \
             `\"InvocationType\": \"Event\"`, or send a task token with `.waitForTaskToken`. \
             An Express workflow cannot wait for a job or a token, and an `aws-sdk:` Resource has no `.sync`. \
             After `startSyncExecution`, test the `Status` of the result in a Choice, \
             after `aws-sdk:lambda:invoke` its `FunctionError`, \
             and after a batch call such as `deleteObjects` its list of failed items"
        ),
        FindingKind::EndlessLoop => format!(
            "Count the iterations of the loop through `{name}`, and add a rule to its Choice that leads to the \
             rollback after the last one. A top-level TimeoutSeconds would end the execution without a rollback"
        ),
        FindingKind::UnknownPivot | FindingKind::FailureAfterPivot
            if workflow.callee(state).is_some() =>
        {
            format!(
                "Add a task `{ALERT}` that alerts a person and has a Retry. Remove the catchers of `{}` \
                 that do not handle a refusal of the pivot, and end its Catch with: {}",
                graph.name(graph.outermost(state)),
                catcher(ALERT)
            )
        }
        FindingKind::UncompensatedBranch | FindingKind::FailureAfterPivot => graph.branch(state),
        FindingKind::NoTimeout => {
            format!(
                "Add to `{name}`: `\"TimeoutSeconds\": {TIMEOUT_SECONDS}`, or any limit that suits it"
            )
        }
        FindingKind::NotIdempotent => deduplicate(name, finding),
        _ => format!("Compensate {steps} before the execution ends"),
    }
}

/// Returns whether the only cause of a defect is a false condition after the write's own effect.
pub(super) fn refuses_own_retry(workflow: &Workflow, finding: &Finding) -> bool {
    let Some(task) = finding.state.and_then(|it| workflow.callee(it)) else { return false };
    finding.applied.contains(task)
        && !finding.errors.is_empty()
        && finding.errors.iter().all(|error| is_false_condition(error))
        && workflow.task(task).failures.iter().any(|it| it.clears && it.kind.takes_effect())
}

/// Returns the advice for an update that can be repeated, or that can run although it has nothing
/// to undo.
fn deduplicate(name: &str, finding: &Finding) -> String {
    if finding.missing.is_empty() {
        format!(
            "Pass `{name}` a key that is the same in every attempt, such as the execution's name, \
             and make its service ignore a key that it has seen"
        )
    } else {
        format!(
            "Record the execution's name together with the effect that `{name}` undoes, and make \
             `{name}` conditional on that record"
        )
    }
}

fn errors(finding: &Finding) -> String {
    let name =
        |it: &String| if it == TASK_FAILED { "an unlisted error".into() } else { it.clone() };
    let names: Vec<String> = finding.errors.iter().map(name).collect();
    if names.is_empty() { "its errors".into() } else { listed(&names, "or") }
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

impl Graph<'_> {
    /// Returns the state that a failure should lead to, and a sentence about it if it does not
    /// exist yet. The rollback leaves out the `spared` steps.
    fn target(&self, state: StateId, spared: TaskSet) -> (&str, String) {
        let steps = self.exposed(state) - spared;
        if steps.is_empty() {
            return (
                "SagaFailed",
                ". Add `SagaFailed` as a Fail state, or use one that exists".into(),
            );
        } else if let Some(existing) = self.rollback(steps, spared) {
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
                ". Add `RollBack` as a chain of states that does the work of {tasks}, and then fails, \
                 or link the existing compensations into such a chain"
            ),
        )
    }

    /// Returns the last Choice of a run that only the recovery reaches, and the branch that it
    /// takes.
    fn recovery_choice(&self, finding: &Finding) -> Option<(&str, &str)> {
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
        if !super::is_replaced(self.workflow, finding) || self.workflow.state(handler).line == 0 {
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
             If an error always means that nothing happened, list it under `refusals` in the assumptions, \
             and give it a catcher that still has {next}"
        ))
    }

    /// Suggests where the failure of a forward task should lead.
    fn handle(&self, finding: &Finding, state: StateId) -> String {
        let outer = self.outermost(state);
        let (name, place) = (self.name(state), self.name(outer));
        let refusals = self.refusals(state);
        let is_refused = finding.errors.iter().all(|it| refusals.contains(&&**it));
        let own = TaskSet::from_iter(self.workflow.callee(state));
        let (target, addition) = self.target(outer, if is_refused { own } else { TaskSet::EMPTY });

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
            _ if is_refused => format!(
                "Give {} its own catcher at the start of the Catch of `{place}`, with {}",
                errors(finding),
                field("Next", target)
            ),
            None => format!(
                "Nothing catches {}. Add to the end of the Catch of `{place}`: {}. \
                 Make the catcher keep its input, with {KEEP_INPUT}",
                errors(finding),
                catcher(target)
            ),
            Some(handler) if self.workflow.state(handler).line == 0 => {
                format!(
                    "Make the catchers of `{place}` lead to `{target}`, and keep their input with {KEEP_INPUT}"
                )
            }
            Some(handler) if self.parent(handler).is_none() => format!(
                "In the Catch of `{place}`, replace {} with {}, and move any alert or Fail state \
                 that becomes unreachable to the end of the rollback",
                field("Next", self.name(handler)),
                field("Next", target)
            ),
            Some(_) => format!(
                "Let the failure of `{name}` fail `{place}`, and end the Catch of `{place}` with: {}",
                catcher(target)
            ),
        };

        text.push_str(&addition);
        if !is_refused {
            text.push_str(&self.spare(state, &refusals));
        }
        text + &self.assumption_hint(finding, state)
    }

    /// Returns a sentence about the assumption that would remove a finding, if one is plausible.
    fn assumption_hint(&self, finding: &Finding, state: StateId) -> String {
        let Some(task) = self.workflow.callee(state) else { return String::new() };
        let is_named = |it: &String| it != TASK_FAILED && !it.ends_with("Timeout");
        if finding.missing == TaskSet::one(task) || self.workflow.task(task).is_check {
            let name = self.name(state);
            format!(
                ". If the saga is complete without `{name}`, use the role `optional` in the assumptions"
            )
        } else if finding.applied == TaskSet::one(task)
            && finding.handler.is_some()
            && finding.errors.iter().any(is_named)
        {
            ". If an error always means that nothing happened, list it under `refusals` in the assumptions".into()
        } else {
            String::new()
        }
    }

    /// Returns the errors that mean that a step has had no effect.
    fn refusals(&self, state: StateId) -> Vec<&str> {
        let rows = self.rows.iter().filter(|it| it.task == self.name(state));
        rows.flat_map(|it| &it.assumption.refusals).map(String::as_str).collect()
    }

    /// Returns a sentence that keeps the refusals of a step away from its compensation, if it has
    /// both.
    fn spare(&self, state: StateId, refusals: &[&str]) -> String {
        let own = TaskSet::from_iter(self.workflow.callee(state));
        if refusals.is_empty() || own.iter().all(|it| self.workflow.opposites(it).is_empty()) {
            return String::new();
        }

        // Advice can be shared in a link.
        let name = |it: &&str| {
            if privacy::is_private(it) { "a hidden error".into() } else { error::quoted(it) }
        };
        let names = refusals.iter().map(name).collect::<Vec<_>>().join(" and ");

        let outer = self.outermost(state);
        let earlier = self.exposed(outer) - own;
        let next = match self.rollback(earlier, own) {
            _ if earlier.is_empty() => "a Fail state".into(),
            Some(existing) => format!("`{}`", self.name(existing)),
            None => format!("a rollback of only {}", self.list(earlier)),
        };
        format!(
            ". A refusal must not be compensated, so let an earlier catcher lead {names} to {next}"
        )
    }

    /// Suggests a compensation for a step that has none.
    fn compensate(&self, state: StateId) -> String {
        let (name, outer) = (self.name(state), self.outermost(state));
        let rollback = Some(self.exposed(outer))
            .filter(|it| !it.is_empty())
            .and_then(|it| self.rollback(it, TaskSet::EMPTY));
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
        let (target, addition) = self.target(outer, TaskSet::EMPTY);

        let is_partial = self
            .kind(state)
            .successors()
            .iter()
            .any(|it| EngineFailure::NoChoice.is(self.workflow.state(*it)));
        let succeeds = self
            .reach(vec![state], Kind::successors)
            .into_iter()
            .any(|it| EngineFailure::GaveUp.is(self.workflow.state(it)));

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

    /// Suggests how a saga can survive the failure of a task of its recovery.
    fn hand_over(&self, finding: &Finding, state: StateId) -> String {
        let (workflow, name) = (self.workflow, self.name(state));
        let retrier = format!("`{{\"ErrorEquals\": [\"{ALL}\"], \"MaxAttempts\": 3}}`");
        let retry = format!("End the Retry of `{name}` with: {retrier}");
        let role = workflow.callee(state).map(|it| &workflow.task(it).role);
        if role == Some(&Role::Handover) {
            return retry;
        } else if role == Some(&Role::NoEffect) {
            return format!("{retry}. Also catch {ALL} there, and continue the rollback");
        }

        let existing = workflow.task_ids().find(|it| workflow.task(*it).role == Role::Handover);
        let (alert, addition) = match existing {
            Some(task) => (self.name(workflow.caller(task)), String::new()),
            None => (
                ALERT,
                format!(". Add `{ALERT}` as a task that tells a person, for example through SNS"),
            ),
        };

        let catch = match finding.handler {
            None => format!("End the Catch of `{name}` with: {}", catcher(alert)),
            Some(_) => format!("Make the catchers of `{name}` lead through `{alert}`"),
        };
        match (finding.kind, finding.handler) {
            (FindingKind::FailedCompensation, _) => format!("{retry}. {catch}{addition}"),
            (FindingKind::MustAlert, None) => format!(
                "{catch}{addition}. Or leave the error uncaught and set an alarm on failed executions: \
                 within 14 days, redrive resumes a Standard workflow at `{name}`"
            ),
            (FindingKind::MustAlert, Some(_)) => format!(
                "{catch}{addition}. Or set an alarm on the error that the execution ends with. \
                 Redrive cannot finish this rollback, because it only enters the Fail state again"
            ),
            _ => format!("{catch}{addition}. More retries only postpone this ending"),
        }
    }
}
