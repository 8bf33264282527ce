//! Suggests a change to a Seata state machine for each finding, in words and as an edit.

mod edit;

use coordinator_workflow::{
    Event, Failure, FailureKind, Finding, FindingKind, Kind, Move, StateId, TaskId, Workflow,
};
pub(crate) use edit::edit;
use serde_json::Value;

use super::{failures::THROWABLE, parse::SUB_STATUS};
use crate::encoding::{SeataEnding, StatusError, origin, source_name};

/// The name of a new trigger.
const TRIGGER: &str = "RollBack";

/// The change that removes a finding. Unless it names another state, it applies to the blamed one.
enum Remedy<'a> {
    /// A change that no edit can make, in words.
    Manual(String),
    Await,
    Retry,
    /// Gives every exception but the refusals the status `UN`. The text says why.
    UnknownStatus(&'static str),
    /// Gives a negative result the status `FA`.
    NegativeStatus,
    /// Leads the exceptions to the trigger, instead of to this handler if there is one.
    Catch(Option<&'a str>),
    /// Leads a branch of this choice to the trigger.
    Branch(&'a str, Branch<'a>),
    /// Adds a choice that tests the result of this task.
    TestResult(TaskId),
}

enum Branch<'a> {
    /// The default, which is missing.
    Missing,
    To(&'a str),
    /// A branch that skips the remaining steps, and ends in a success.
    GivingUp,
}

/// A finding, and the facts of its run that decide the fix.
struct Diagnosis<'a> {
    workflow: &'a Workflow,
    finding: &'a Finding,
    entered: Vec<StateId>,
}

pub(crate) fn fix(workflow: &Workflow, finding: &Finding) -> String {
    let Some(state) = finding.state else { return "Give the loop a task or a way out".into() };
    let states = &workflow.definition().states;
    let (trigger, advice) =
        match states.iter().find(|it| matches!(it.kind, Kind::Compensate { .. })) {
            Some(state) => (Value::from(&*state.name).to_string(), String::new()),
            None => (
                format!("\"{TRIGGER}\""),
                format!(", where {TRIGGER} is a state `{{\"Type\": \"CompensationTrigger\"}}`"),
            ),
        };

    let name = source_name(workflow, state);
    match Diagnosis::new(workflow, finding).remedy(state) {
        Remedy::Manual(text) => text,
        Remedy::Await => format!("Remove `IsAsync` from {name}, so that Seata sees its failures"),
        Remedy::Retry => format!(
            "Add to the `Retry` of {name}: `{{\"Exceptions\": [\"{THROWABLE}\"], \"MaxAttempts\": 3}}`. Seata's server \
             retries only the compensations that a trigger starts, and only without `\"IsPersist\": false`"
        ),
        Remedy::UnknownStatus(reason) => format!(
            "Make `\"$Exception{{{THROWABLE}}}\": \"UN\"` the first entry in the `Status` of {name}, {reason}. \
             Only the exceptions with which the service itself refuses a request may come before it"
        ),
        Remedy::NegativeStatus => format!(
            "Add an entry for a negative result to the `Status` of {name}, \
             such as `\"#root == false\": \"FA\"`, because a result without a status bypasses `Catch`"
        ),
        Remedy::Catch(Some(handler)) => format!(
            "In the `Catch` of {name}, replace `\"Next\": \"{handler}\"` with `\"Next\": {trigger}`{advice}"
        ),
        Remedy::Catch(None) => format!(
            "Add to the end of the `Catch` of {name}: `{{\"Exceptions\": [\"{THROWABLE}\"], \"Next\": {trigger}}}`{advice}"
        ),
        Remedy::Branch(choice, Branch::Missing) => {
            format!("Add `\"Default\": {trigger}` to {choice}{advice}")
        }
        Remedy::Branch(choice, Branch::To(next)) => {
            format!("In {choice}, replace `\"{next}\"` with `{trigger}`{advice}")
        }
        Remedy::Branch(choice, Branch::GivingUp) => {
            format!("Lead the branch of {choice} that gives up to `{trigger}`{advice}")
        }
        Remedy::TestResult(task) => test_result(workflow, task, &trigger) + &advice,
    }
}

/// Returns the expression for the result of a task, and its value after a success.
fn result_of(workflow: &Workflow, task: TaskId) -> (String, &'static str) {
    // Only a service task can time out.
    let is_service = workflow.task(task).failures.iter().any(|it| it.kind.is_timeout());
    if is_service { ("$.#root".into(), "true") } else { (format!("$.[{SUB_STATUS}]"), "'SU'") }
}

fn test_result(workflow: &Workflow, task: TaskId, trigger: &str) -> String {
    let (state, (source, success)) =
        (workflow.state(workflow.caller(task)), result_of(workflow, task));
    let next = state.kind.successors().pop().filter(|it| workflow.state(*it).line > 0);
    let (next, addition) = match next {
        Some(next) => (source_name(workflow, next), ""),
        None => ("Succeeded", ". Add Succeeded as a state `{\"Type\": \"Succeed\"}`"),
    };
    format!(
        "Seata continues after the status FA or UN. Add `\"result\": \"{source}\"` to the `Output` of {}, \
         and make its `Next` a new state that tests the condition for SU, such as `{{\"Type\": \"Choice\", \"Choices\": \
         [{{\"Expression\": \"[result] == {success}\", \"Next\": \"{next}\"}}], \"Default\": {trigger}}}`{addition}",
        state.name
    )
}

impl<'a> Diagnosis<'a> {
    fn new(workflow: &'a Workflow, finding: &'a Finding) -> Self {
        let events = finding.run.outcome(workflow).events.into_iter();
        let entered = events.filter_map(|event| match event {
            Event::Entered(state) => Some(state),
            _ => None,
        });
        Self { workflow, finding, entered: entered.collect() }
    }

    fn name(&self, state: StateId) -> &'a str {
        source_name(self.workflow, state)
    }

    fn remedy(&self, state: StateId) -> Remedy<'a> {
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
        let ending = self.entered.last().and_then(|it| SeataEnding::of(self.workflow.state(*it)));

        // The importer adds these rules for forward recovery and for an exception with the status SU.
        let is_resumed =
            self.workflow.state(state).kind.retriers().iter().any(|it| it.retries.is_none());
        let is_swallowed = task.is_some_and(|it| !self.workflow.is_forward(it))
            && self.finding.handler.is_some_and(|it| self.workflow.state(it).line == 0);

        Remedy::Manual(match self.finding.kind {
            FindingKind::LostInput => format!(
                "Pass the compensation an id that exists before {name}, and that {name} reads too, because a task \
                 that throws sets no `Output`"
            ),
            _ if is_swallowed => format!(
                "Put `\"$Exception{{{THROWABLE}}}\": \"UN\"` in the `Status` of {name}, before any entry that gives a \
                 general exception or a result of null the status SU, because Seata does not retry that status"
            ),
            _ if is_resumed && failure.is_some_and(|(_, it)| it.clears && it.kind == FailureKind::Failed) => format!(
                "Give {name} a `Status` that starts with `\"$Exception{{{THROWABLE}}}\": \"UN\"`, and has an entry such \
                 as `\"true\": \"SU\"`. A failure to connect has the status FA, which ends the server's forward \
                 recovery unless an earlier update has succeeded"
            ),
            FindingKind::NoCompensation => format!(
                "Add a `CompensateState` to {name}. If it has no effect or cannot be undone, say so in the assumptions"
            ),
            FindingKind::NotIdempotent => format!("Make {name} idempotent, or remove its `Retry`"),
            _ if failure.is_some_and(is_silent) => return Remedy::Await,
            FindingKind::UnknownPivot | FindingKind::FailureAfterPivot => format!(
                "Lead every failure of {name} to a task that alerts a person, \
                 and mark that task as a handover in the assumptions"
            ),
            _ if ending == Some(SeataEnding::NoCompensation) => {
                "Add a `CompensateState` to every task with `IsForUpdate`, or Seata refuses to compensate any".into()
            }
            FindingKind::FailedCompensation => return Remedy::Retry,
            FindingKind::SilentOutage | FindingKind::MustAlert => format!(
                "Alert a person when {name} has used up its retries. Or let a trigger start it as a `CompensateState`, \
                 without `\"IsPersist\": false`, so that Seata's server retries it until it succeeds"
            ),
            _ if let Some((task, failure)) = failure => return self.after_failure(state, task, failure),
            _ if let Some(remedy) = self.branch(state) => return remedy,
            _ => format!("Lead the failure of {name} to a `CompensationTrigger`"),
        })
    }

    fn after_failure(&self, state: StateId, task: TaskId, failure: &Failure) -> Remedy<'a> {
        let is_rolled_back = self
            .entered
            .iter()
            .any(|it| matches!(self.workflow.state(*it).kind, Kind::Compensate { .. }));
        let name = self.name(state);

        match StatusError::of(failure) {
            Some(StatusError::Broken) => Remedy::UnknownStatus(
                "because the result is null after an exception, and an entry that reads it throws",
            ),
            Some(StatusError::Unmatched) => Remedy::NegativeStatus,
            Some(_) if is_rolled_back && failure.clears && self.finding.applied.contains(task) => {
                Remedy::UnknownStatus(
                    "above the entries for results, because Seata does not compensate a task with the status FA",
                )
            }
            _ if is_rolled_back && !self.finding.applied.is_empty() => Remedy::Manual(format!(
                "Add a `CompensateState` to {}, because Seata may skip the states after a trigger",
                self.workflow.names(self.finding.applied)
            )),
            None | Some(StatusError::Returned) if let Some(remedy) = self.branch(state) => remedy,
            None | Some(StatusError::Returned)
                if !origin(self.workflow, state).items.is_empty() =>
            {
                Remedy::Manual(format!(
                    "Make {name} throw an exception for a failed item, and remove the other failures from its `Status`"
                ))
            }
            None | Some(StatusError::Returned) => Remedy::TestResult(task),
            Some(StatusError::Thrown) => {
                Remedy::Catch(self.finding.handler.map(|it| self.name(it)))
            }
        }
    }

    /// Redirects the last branch of the run, if it was taken at or after a state and the saga then
    /// fails.
    fn branch(&self, state: StateId) -> Option<Remedy<'a>> {
        let since = &self.entered[self.entered.iter().rposition(|it| *it == state)?..];
        let is_choice = |it: &StateId| matches!(self.workflow.state(*it).kind, Kind::Choice { .. });
        let (choice, next) = match self.finding.handler {
            Some(handler) if !is_choice(&state) => {
                (*self.workflow.state(state).kind.successors().first()?, handler)
            }
            _ => {
                let pair = since.windows(2).rfind(|pair| is_choice(&pair[0]))?;
                (pair[0], pair[1])
            }
        };

        let choice = self.name(choice);
        self.finding.missing.is_empty().then(|| match SeataEnding::of(self.workflow.state(next)) {
            Some(SeataEnding::NoChoice) => Remedy::Branch(choice, Branch::Missing),
            Some(SeataEnding::GaveUp) => Remedy::Branch(choice, Branch::GivingUp),
            Some(SeataEnding::RolledBack) => Remedy::Manual(
                "Give each step a `CompensateState`, because Seata may skip the states after a trigger".into(),
            ),
            _ => Remedy::Branch(choice, Branch::To(self.name(next))),
        })
    }
}
