//! Suggests a change to a Seata state machine for each defect.

use coordinator_workflow::{
    Event, Failure, Finding, FindingKind, Kind, Move, StateId, TaskId, Workflow,
};
use serde_json::Value;

use super::{
    failures::{BROKEN_STATUS, NO_STATUS, THROWABLE, UNKNOWN_STATUS},
    lower::{NO_CHOICE, NO_COMPENSATION, ROLLED_BACK},
    parse::SUB_STATUS,
};

/// A finding, and the facts of its run that decide the fix.
struct Case<'a> {
    workflow: &'a Workflow,
    finding: &'a Finding,
    entered: Vec<StateId>,
    /// The name of a trigger as JSON, and advice to add it if the machine reaches none.
    trigger: (String, &'static str),
}

pub(crate) fn fix(workflow: &Workflow, finding: &Finding) -> String {
    let events = finding.run.outcome(workflow).events.into_iter();
    let entered = events.filter_map(|it| if let Event::Entered(it) = it { Some(it) } else { None });
    let trigger =
        workflow.definition().states.iter().find(|it| matches!(it.kind, Kind::Compensate { .. }));
    let trigger = match trigger {
        Some(state) => (Value::from(&*state.name).to_string(), ""),
        None => (
            "\"RollBack\"".into(),
            ", where RollBack is a state `{\"Type\": \"CompensationTrigger\"}`",
        ),
    };
    Case { workflow, finding, entered: entered.collect(), trigger }.fix()
}

impl Case<'_> {
    /// Returns the name of a state in the file, without the item of a loop.
    fn name(&self, state: StateId) -> &str {
        let name = &self.workflow.state(state).name;
        name.strip_suffix("[1]").or_else(|| name.strip_suffix("[2]")).unwrap_or(name)
    }

    fn fix(&self) -> String {
        let Some(state) = self.finding.state else {
            return "Give the loop a task or a way out".into();
        };
        let (name, task) = (self.name(state), self.workflow.callee(state));
        let failure = self.finding.run.moves.iter().rev().find_map(|it| match *it {
            Move::Finish { task: own, failure: Some(index) } if Some(own) == task => {
                Some((own, self.workflow.task(own).failures.get(usize::from(index))?))
            }
            _ => None,
        });
        let is_silent = |(task, _): (TaskId, _)| {
            self.workflow.task(task).failures.iter().all(|it| it.error.is_none())
        };
        let ends_in = |name: &str| self.entered.last().is_some_and(|it| self.name(*it) == name);
        match self.finding.kind {
            FindingKind::NoCompensation => format!(
                "Add a `CompensateState` to {name}. If it has no effect or cannot be undone, say so in the assumptions"
            ),
            FindingKind::NotIdempotent => format!("Make {name} idempotent, or remove its `Retry`"),
            _ if failure.is_some_and(is_silent) => format!("Remove `IsAsync` from {name}, \
                so that Seata sees its failures"),
            FindingKind::UnknownPivot | FindingKind::FailureAfterPivot => format!(
                "Lead every failure of {name} to a task that alerts a person, \
                 and mark that task as a handover in the assumptions"
            ),
            _ if ends_in(NO_COMPENSATION) => {
                "Add a `CompensateState` to every task with `IsForUpdate`, or Seata refuses to compensate any".into()
            }
            FindingKind::FailedCompensation => format!(
                "Add to the `Retry` of {name}: \
                 `{{\"Exceptions\": [\"{THROWABLE}\"], \"MaxAttempts\": 3}}`. Seata's server \
                 retries only the compensations that a trigger starts, and only without `\"IsPersist\": false`"
            ),
            _ => match failure {
                Some((task, failure)) => self.after_failure(state, task, failure),
                None => self
                    .branch(state)
                    .unwrap_or_else(|| format!("Lead the failure of {name} to a `CompensationTrigger`")),
            },
        }
    }

    fn after_failure(&self, state: StateId, task: TaskId, failure: &Failure) -> String {
        let (name, (trigger, advice)) = (self.name(state), &self.trigger);
        let status = format!(
            "Make `\"$Exception{{{THROWABLE}}}\": \"UN\"` the first entry in the `Status` of {name}"
        );
        let is_rolled_back = self
            .entered
            .iter()
            .any(|it| matches!(self.workflow.state(*it).kind, Kind::Compensate { .. }));
        match (failure.error.as_deref(), self.finding.handler) {
            (Some(error), _) if error.starts_with(BROKEN_STATUS) => {
                format!(
                    "{status}, because the result is null after an exception, and an entry that reads it throws"
                )
            }
            (Some(NO_STATUS), _) => format!(
                "Add an entry for a negative result to the `Status` of {name}, \
                 such as `\"#root == false\": \"FA\"`, because a result without a status bypasses `Catch`"
            ),
            (Some(_), _)
                if is_rolled_back && failure.clears && self.finding.applied.contains(task) =>
            {
                format!(
                    "{status}, above the entries for results, \
                     because Seata does not compensate a task with the status FA"
                )
            }
            _ if is_rolled_back && !self.finding.applied.is_empty() => format!(
                "Add a `CompensateState` to {}, because Seata may skip the states after a trigger",
                self.workflow.names(self.finding.applied)
            ),
            (None | Some(UNKNOWN_STATUS), _) => {
                self.branch(state).unwrap_or_else(|| self.test_result(state, task))
            }
            (Some(_), Some(handler)) => {
                format!(
                    "In the `Catch` of {name}, replace `\"Next\": \"{}\"` with `\"Next\": {trigger}`{advice}",
                    self.name(handler)
                )
            }
            (Some(_), None) => format!(
                "Add to the end of the `Catch` of {name}: \
                 `{{\"Exceptions\": [\"{THROWABLE}\"], \"Next\": {trigger}}}`{advice}"
            ),
        }
    }

    /// Redirects the last branch of the run, if it was taken at or after a state and the saga then fails.
    fn branch(&self, state: StateId) -> Option<String> {
        let (trigger, advice) = &self.trigger;
        let since = &self.entered[self.entered.iter().rposition(|it| *it == state)?..];
        let is_choice = |it: &StateId| matches!(self.workflow.state(*it).kind, Kind::Choice { .. });
        let (choice, next) = match self.finding.handler.filter(|_| !is_choice(&state)) {
            Some(handler) => (*self.workflow.state(state).kind.successors().first()?, handler),
            None => since.windows(2).rfind(|it| is_choice(&it[0])).map(|it| (it[0], it[1]))?,
        };
        let choice = self.name(choice);
        self.finding.missing.is_empty().then(|| match self.name(next) {
            NO_CHOICE => format!("Add `\"Default\": {trigger}` to {choice}{advice}"),
            ROLLED_BACK => "Give each step a `CompensateState`, \
                because Seata may skip the states after a trigger"
                .into(),
            next => format!("In {choice}, replace `\"{next}\"` with `{trigger}`{advice}"),
        })
    }

    fn test_result(&self, state: StateId, task: TaskId) -> String {
        let (name, (trigger, advice)) = (self.name(state), &self.trigger);
        let next = self.workflow.state(state).kind.successors().pop();
        if name != self.workflow.state(state).name {
            return format!(
                "Make {name} throw an exception for a failed item, and remove the other failures from its `Status`"
            );
        }
        let next = next.map_or("Succeed", |it| self.name(it));
        // Only a service task can time out.
        let is_service = self.workflow.task(task).failures.iter().any(|it| it.kind.is_timeout());
        let (source, success) =
            if is_service { ("#root".into(), "true") } else { (format!("[{SUB_STATUS}]"), "'SU'") };
        format!(
            "Seata continues after the status FA or UN. Add `\"result\": \"$.{source}\"` to the `Output` of \
             {name}, and make its `Next` a new state that tests the condition for SU, such as \
             `{{\"Type\": \"Choice\", \"Choices\": \
             [{{\"Expression\": \"[result] == {success}\", \"Next\": \"{next}\"}}], \"Default\": {trigger}}}`{advice}"
        )
    }
}
