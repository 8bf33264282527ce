//! Error names: which rules match them, and what each says about the effect of a task.

use coordinator_workflow::{Errors, Failure, FailureKind};

use super::{
    syntax::{StateMachine, Task},
    waits::Wait,
};
pub(super) use crate::encoding::GAVE_UP;
use crate::{
    Assumption, TaskRole,
    names::Name,
    readings::{Doubt, Reading},
};

pub(super) const ALL: &str = "States.ALL";
/// A wildcard in a rule. As an error, it stands for every name that the definition does not list.
pub(super) const TASK_FAILED: &str = "States.TaskFailed";
pub(super) const TIMEOUT: &str = "States.Timeout";
const HEARTBEAT: &str = "States.HeartbeatTimeout";
const DATA_LIMIT: &str = "States.DataLimitExceeded";
pub(crate) const RUNTIME: &str = "States.Runtime";
/// The error of a JSONata expression. Unlike [`RUNTIME`], it can be caught.
pub(super) const QUERY_FAILED: &str = "States.QueryEvaluationError";

/// Parts of the names of errors that a service raises before it starts work.
const REJECTIONS: &str =
    "toomanyrequests throttl throughputexceeded requestlimitexceeded accessdenied";
/// Parts of the names of errors after which a request may still be running.
const TIMEOUTS: &str = "timeout timedout lambdaunknown sdkclient socket";
/// Parts of the names of errors that report a business decision.
const REFUSALS: &str = "declin refus reject denied insufficient invalid outof soldout notenough \
    ranshort notfound notallowed noteligible nostock noseat noroom limitexceeded expired fraud \
    validation conditionalcheckfailed transactioncanceled";
/// Parts of the names of the errors with which DynamoDB reports a false condition.
const FALSE_CONDITIONS: &str = "conditionalcheckfailed transactioncanceled";

/// Asks whether `States.ALL` matches `States.DataLimitExceeded`, if a task can raise that error.
///
/// AWS's guide to error handling says that it does not, but the runs on AWS that `LocalStack`
/// records in `test_states_errors.py` catch it.
pub(super) fn all_matches_data_limit(machine: &StateMachine, reading: &Reading<'_>) -> bool {
    let mut tasks = machine.tasks().map(|(id, _)| id);
    tasks.find(|id| Rules::of(machine, *id).names.contains(&DATA_LIMIT)).is_some_and(|id| {
        let reason = "AWS documents that it does not, but has been seen to catch it. A rule that \
            names the error matches it in either case";
        reading.ask(Doubt::catches(machine.states[id].line, ALL, DATA_LIMIT).because(reason))
    })
}

/// Like [`matched`], but with an answer to [`all_matches_data_limit`].
pub(super) fn matched_if(names: &[String], all_matches_data_limit: bool) -> Errors {
    if all_matches_data_limit && names == [ALL] {
        return Errors::AllExcept(vec![RUNTIME.into()]);
    }
    matched(names)
}

/// Returns the errors that an `ErrorEquals` list certainly matches.
pub(super) fn matched(names: &[String]) -> Errors {
    let has = |name: &str| names.iter().any(|it| it == name);
    let is_listed =
        |name: &str| name != RUNTIME && (has(name) || (name == HEARTBEAT && has(TIMEOUT)));
    let except = |unmatched: &[&str]| {
        let unmatched = unmatched.iter().filter(|it| !is_listed(it));
        Errors::AllExcept(unmatched.map(ToString::to_string).collect())
    };

    if has(ALL) {
        except(&[DATA_LIMIT, RUNTIME])
    } else if has(TASK_FAILED) {
        except(&[TIMEOUT, HEARTBEAT, DATA_LIMIT, RUNTIME])
    } else {
        let implied = (has(TIMEOUT) && !has(HEARTBEAT)).then(|| HEARTBEAT.to_owned());
        Errors::Only(names.iter().filter(|it| *it != RUNTIME).cloned().chain(implied).collect())
    }
}

/// The retriers and catchers that an error of one state can reach.
pub(super) struct Rules<'a> {
    /// The `Retry` and the `Catch` of each enclosing state.
    lists: Vec<Vec<Errors>>,
    /// For each enclosing state, the errors of each retrier, and whether it retries at all.
    retriers: Vec<Vec<(Errors, bool)>>,
    /// The errors that the rules name, without wildcards.
    pub(super) names: Vec<&'a str>,
}

impl<'a> Rules<'a> {
    pub(super) fn of(machine: &'a StateMachine, id: usize) -> Self {
        let mut rules = Self { lists: Vec::new(), retriers: Vec::new(), names: Vec::new() };
        for state in machine.scopes(id).map(|id| &machine.states[id]) {
            let retriers = state.retry.iter().map(|it| (matched(&it.errors), it.attempts > 0));
            rules.retriers.push(retriers.collect());
            rules.add(state.retry.iter().map(|it| &it.errors[..]).collect());
            rules.add(state.catch.iter().map(|it| &it.errors[..]).collect());
        }
        rules
    }

    fn add(&mut self, list: Vec<&'a [String]>) {
        self.lists.push(list.iter().map(|names| matched(names)).collect());
        for name in list.into_iter().flatten() {
            if ![ALL, TASK_FAILED].contains(&&**name) && !self.names.contains(&&**name) {
                self.names.push(name);
            }
        }
    }

    /// Returns the first rule of each list that matches an error. Errors with equal routes behave
    /// alike.
    pub(super) fn route(&self, error: &str) -> Vec<Option<usize>> {
        self.lists.iter().map(|list| list.iter().position(|it| it.contains(error))).collect()
    }

    fn may_retry(&self, error: &str) -> bool {
        let mut first =
            self.retriers.iter().filter_map(|all| all.iter().find(|it| it.0.contains(error)));
        first.any(|(_, retries)| *retries)
    }

    /// Returns the listed errors whose names suggest that the service has declined the request.
    pub(super) fn refusals(&self) -> Vec<String> {
        let is_refusal = |name: &str| {
            !name.starts_with("States.")
                && !name.starts_with("Lambda.")
                && Name::mentions(name, REFUSALS)
                && !Name::mentions(name, REJECTIONS)
                && !Name::mentions(name, TIMEOUTS)
                // An invalid response or a failed validation of a result comes after the work.
                && !Name::mentions(name, "outofmemory response result output")
        };
        self.names.iter().filter(|it| is_refusal(it)).map(ToString::to_string).collect()
    }
}

/// Returns whether an error is the application's own, and its name leaves open whether the step
/// took effect.
///
/// `PaymentError` says only that the step failed, which it can do at any point. `CabinUnavailable`
/// says more. An HTTP Task names its error after the status of the response, where 4xx blames the
/// request, and 408 is a timeout.
pub(super) fn may_be_refusal(error: &str, step: &Name) -> bool {
    if let Some(status) = error.strip_prefix("States.Http.StatusCode.") {
        return status.starts_with('4') && status != "408";
    }

    let general = "error exception failed failure fail fault custom handled business";
    let technical = "service server internal unknown unexpected transient retryable retriable network \
        connection runtime response result output memory";
    let name = Name::new(error.rsplit('.').next().unwrap_or(error));
    !error.starts_with("States.")
        && !error.starts_with("Lambda.")
        && !Name::mentions(error, TIMEOUTS)
        && !Name::mentions(error, REJECTIONS)
        && !name.has(technical)
        && name.adds_to(step, general)
}

/// Returns whether an error says that the condition of a DynamoDB write does not hold.
pub(super) fn is_false_condition(error: &str) -> bool {
    Name::mentions(error, FALSE_CONDITIONS)
}

/// Returns the possible outcomes at a service when its task raises an error.
fn kinds(error: &str, assumption: &Assumption) -> &'static [FailureKind] {
    use FailureKind::{Failed, FailedAfterEffect, Late, Refused, TimedOut, TimedOutAfterEffect};
    match error {
        _ if assumption.refusals.iter().any(|it| it == error) => &[Refused],
        "States.Permissions" | "States.ParameterPathFailure" => &[Failed],
        "States.ResultPathMatchFailure" => &[FailedAfterEffect],
        DATA_LIMIT | "States.IntrinsicFailure" | QUERY_FAILED => &[Failed, FailedAfterEffect],
        // Only other types of state raise these.
        RUNTIME
        | "States.BranchFailed"
        | "States.NoChoiceMatched"
        | "States.ExceedToleratedFailureThreshold"
        | "States.ItemReaderFailed"
        | "States.ResultWriterFailed" => &[],
        _ if Name::mentions(error, TIMEOUTS) => &[TimedOut, TimedOutAfterEffect, Late],
        _ if Name::mentions(error, REJECTIONS) => &[Failed],
        // A finding shows the first kind that causes it, and an outage of a recovery task is more
        // likely than a refusal.
        _ if !assumption.role.is_step() => &[Failed, FailedAfterEffect, Refused],
        _ => &[Refused, Failed, FailedAfterEffect],
    }
}

/// Returns the ways in which an attempt can fail, with one name for all errors that behave alike.
pub(super) fn failures(
    rules: &Rules<'_>,
    task: &Task,
    assumption: &Assumption,
    wait: Wait,
) -> Vec<Failure> {
    let has_effect = assumption.role != TaskRole::NoEffect;
    let heartbeat = task.has_heartbeat.then_some(HEARTBEAT);
    let listed = rules.names.iter().copied().filter(|it| ![HEARTBEAT, TIMEOUT].contains(it));
    let (mut failures, mut seen) = (Vec::new(), Vec::new());

    // A finding shows the first error that causes it, and a declared timeout is the more concrete
    // example. The default of `TimeoutSeconds` is longer than any execution, so a task without it
    // raises no `States.Timeout`.
    let declared = task.timeout.map(|_| TIMEOUT);
    for error in declared.into_iter().chain([TASK_FAILED]).chain(heartbeat).chain(listed) {
        let (route, mut kinds) = (rules.route(error), kinds(error, assumption).to_vec());
        // The timeout of a function or a connection arrives under a name that `States.TaskFailed`
        // matches.
        if error == TASK_FAILED && declared.is_none() {
            kinds.extend(FailureKind::ALL.into_iter().filter(|it| it.is_timeout()));
        }
        for kind in kinds.iter().take(if has_effect { kinds.len() } else { 1 }) {
            if !seen.contains(&(*kind, route.clone())) {
                seen.push((*kind, route.clone()));
                let clears = kinds == [FailureKind::Refused];
                failures.push(Failure { kind: *kind, error: Some(error.into()), clears });
            }
        }
    }

    // The model refuses no request that has taken effect, so one failure stands for the attempt
    // whose reply is lost and for the retry that its effect makes DynamoDB refuse.
    let is_repeated = |it: &Failure| {
        it.kind.takes_effect() && it.error.as_ref().is_some_and(|error| rules.may_retry(error))
    };
    if task.refuses_repeat && failures.iter().any(is_repeated) {
        let kind = FailureKind::FailedAfterEffect;
        let errors = rules.names.iter().filter(|it| is_false_condition(it));
        let new = errors.filter(|it| !seen.contains(&(kind, rules.route(it))));
        failures.extend(new.map(|&it| Failure { kind, error: Some(it.into()), clears: true }));
    }

    if assumption.result_checked {
        failures.push(Failure { kind: FailureKind::Refused, error: None, clears: true });
    }
    if wait == Wait::TooShort {
        failures.push(Failure { kind: FailureKind::Failed, error: None, clears: false });
    }
    if wait == Wait::Unlimited {
        failures.push(Failure { kind: FailureKind::TimedOut, error: None, clears: false });
        if has_effect {
            let kind = FailureKind::TimedOutAfterEffect;
            failures.push(Failure { kind, error: None, clears: false });
        }
    }
    failures
}
