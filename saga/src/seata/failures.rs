//! Lists the ways in which a task can fail, and the rules that handle each.

use std::collections::BTreeSet;

use coordinator_workflow::{Errors, Failure, FailureKind, Retrier};

use super::{Status, Task, TaskType, Test, expression::Truth};
use crate::{
    encoding::{BROKEN_STATUS, FAILED_STATUS, NO_STATUS, StatusError, UNKNOWN_STATUS},
    names::Name,
};

pub(super) const THROWABLE: &str = "java.lang.Throwable";
pub(super) const EXCEPTION: &str = "java.lang.Exception";
pub(super) const RUNTIME: &str = "java.lang.RuntimeException";
const IO: &str = "java.io.IOException";
const TIMEOUT: &str = "java.net.SocketTimeoutException";
const CONNECT: &str = "java.net.ConnectException";

/// Classes of the JDK, and their superclasses.
const SUPERCLASSES: &[(&str, &str)] = &[
    (EXCEPTION, THROWABLE),
    ("java.lang.Error", THROWABLE),
    (RUNTIME, EXCEPTION),
    (IO, EXCEPTION),
    ("java.io.InterruptedIOException", IO),
    (TIMEOUT, "java.io.InterruptedIOException"),
    ("java.net.SocketException", IO),
    (CONNECT, "java.net.SocketException"),
    ("java.net.UnknownHostException", IO),
    ("java.sql.SQLException", EXCEPTION),
    ("java.lang.InterruptedException", EXCEPTION),
    ("java.util.concurrent.TimeoutException", EXCEPTION),
    ("java.util.concurrent.ExecutionException", EXCEPTION),
    ("java.lang.IllegalArgumentException", RUNTIME),
    ("java.lang.NumberFormatException", "java.lang.IllegalArgumentException"),
    ("java.lang.IllegalStateException", RUNTIME),
    ("java.lang.NullPointerException", RUNTIME),
];

/// The failures of a task, and the errors that each of its rules applies to.
pub(super) struct Behaviour {
    pub(super) failures: Vec<Failure>,
    pub(super) retry: Vec<Retrier>,
    /// The errors that each rule of `Catch` applies to.
    pub(super) caught: Vec<Vec<String>>,
    /// The errors that get the status `SU`, although the call may have done nothing.
    pub(super) swallowed: Vec<String>,
}

/// The handling of an exception. Classes with equal treatments are checked as one.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Treatment {
    kind: FailureKind,
    retrier: Option<usize>,
    catcher: Option<usize>,
    verdict: Verdict,
}

/// The result of applying the status map to an exception.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Compensated,
    /// The call counts as a success, although the exception does not say that it was one.
    Swallowed,
    Cleared,
    Throws,
}

pub(super) fn is_known(class: &str) -> bool {
    class == THROWABLE || SUPERCLASSES.iter().any(|(known, _)| *known == class)
}

fn extends(class: &str, ancestor: &str) -> bool {
    let parent = |class: &&str| {
        let known = SUPERCLASSES.iter().find(|(known, _)| known == class);
        (*class != THROWABLE).then(|| known.map_or(RUNTIME, |(_, parent)| *parent))
    };
    std::iter::successors(Some(class), parent).any(|it| it == ancestor)
}

/// Returns whether a request that ends with this class never reached the service
/// (`ExceptionUtils`).
fn is_connect(class: &str) -> bool {
    class.contains("ConnectException")
}

fn is_network(class: &str) -> bool {
    let names = ["ConnectTimeoutException", "ReadTimeoutException"];
    class == TIMEOUT || is_connect(class) || names.iter().any(|it| class.contains(it))
}

/// Returns whether a class reports a failure of the call itself, after which the service may have
/// done the work.
///
/// Only the application can know that it has refused a request, so no class of the JDK's I/O or of
/// a client library counts as a refusal, whatever status the definition gives it.
pub(super) fn is_transport(class: &str) -> bool {
    let packages = "java.net. java.io. java.rmi. java.sql. java.util.concurrent. javax.net. javax.ws.rs. \
        jakarta.ws.rs. org.apache.dubbo. com.alibaba.dubbo. com.alipay.sofa. com.taobao.hsf. com.netflix. feign. \
        io.grpc. io.netty. io.seata. org.apache.seata. org.apache.http. org.apache.hc. org.apache.thrift. okhttp3. \
        org.springframework.";
    let name = class.rsplit('.').next().unwrap_or(class);
    packages.split_whitespace().any(|it| class.starts_with(it))
        || Name::new(name).has("rpc remote remoting transport network socket connection http io")
}

/// Returns the possible verdicts (`ServiceTaskHandlerInterceptor`). The entries for results are
/// tried too, with null.
fn verdicts(task: &Task, class: &str) -> Vec<Verdict> {
    // An exception of the service's own may mean that the work is already done.
    let is_technical = [EXCEPTION, RUNTIME].contains(&class) || is_transport(class);
    let mut possible = Vec::new();
    for (test, status) in &task.status {
        let truth = match test {
            Test::Exception(ancestor) => Truth::Known(extends(class, ancestor)),
            Test::Result(condition) => condition.given_null(),
        };
        match truth {
            Truth::Known(false) => continue,
            Truth::Throws => possible.push(Verdict::Throws),
            Truth::Known(true) if *status == Status::Succeeded && is_technical => {
                possible.push(Verdict::Swallowed);
            }
            _ if *status == Status::Failed => possible.push(Verdict::Cleared),
            _ => possible.push(Verdict::Compensated),
        }
        if truth != Truth::Unknown {
            return possible;
        }
    }

    possible.push(if is_connect(class) { Verdict::Cleared } else { Verdict::Compensated });
    possible
}

fn kinds(task: &Task, class: &str, refusals: &[String]) -> &'static [FailureKind] {
    let means_failed = |(test, status): &(Test, Status)| {
        matches!(test, Test::Exception(own) if own == class) && *status == Status::Failed
    };
    let is_general = [EXCEPTION, RUNTIME].contains(&class);

    if refusals.iter().any(|it| it == class) {
        &[FailureKind::Refused]
    } else if is_connect(class) || class.contains("ConnectTimeout") {
        &[FailureKind::Failed]
    } else if class.contains("Timeout") {
        &[FailureKind::TimedOut, FailureKind::TimedOutAfterEffect, FailureKind::Late]
    } else if is_transport(class) {
        &[FailureKind::Failed, FailureKind::FailedAfterEffect]
    } else if !is_general && task.status.iter().any(means_failed) {
        &[FailureKind::Refused]
    } else {
        &[FailureKind::Failed, FailureKind::FailedAfterEffect]
    }
}

/// Returns the classes that a task can throw: those that its rules name, and a few that represent
/// all others.
fn classes<'a>(task: &'a Task, refusals: &'a [String]) -> Vec<&'a str> {
    let general: &[&str] = match task.kind {
        TaskType::Service => &[RUNTIME, EXCEPTION, TIMEOUT, CONNECT],
        TaskType::Script | TaskType::SubMachine => &[RUNTIME],
        TaskType::Async => return Vec::new(),
    };

    let retried = task.retry.iter().map(|(classes, _)| classes);
    let rules = retried.chain(task.catch.iter().map(|(classes, _)| classes));
    let tested = task
        .status
        .iter()
        .filter_map(|(test, _)| if let Test::Exception(class) = test { Some(class) } else { None });
    let named = rules.flatten().chain(tested).chain(refusals).map(String::as_str);
    general.iter().copied().chain(named.filter(|it| *it != THROWABLE)).collect()
}

/// Returns the failures that are not exceptions.
fn results(task: &Task) -> Vec<Failure> {
    let failure = |kind, clears| Failure { kind, error: None, clears };
    let has = |wanted| task.result_tests().any(|(_, status)| status == wanted);

    let mut failures = Vec::new();
    if has(Status::Failed) || task.kind == TaskType::SubMachine {
        failures.push(failure(FailureKind::Refused, has(Status::Failed)));
    }
    if has(Status::Unknown) || task.kind == TaskType::Async {
        failures.extend(
            [FailureKind::Failed, FailureKind::FailedAfterEffect].map(|it| failure(it, false)),
        );
    }

    let is_total = task.result_tests().any(|(test, _)| test.given(&|_| None) == Truth::Known(true));
    if has(Status::Succeeded) && !has(Status::Failed) && !has(Status::Unknown) && !is_total {
        failures.push(Failure {
            error: Some(NO_STATUS.into()),
            ..failure(FailureKind::Refused, false)
        });
    }
    failures
}

/// Lists the failures of a task. `refusals` are the classes that the user has declared to have no
/// effect.
pub(super) fn behaviour(task: &Task, refusals: &[String]) -> Behaviour {
    let (mut failures, mut seen, mut swallowed) = (results(task), Vec::new(), Vec::new());
    let (mut repeated, mut caught) =
        (vec![Vec::new(); task.retry.len()], vec![Vec::new(); task.catch.len()]);

    for class in classes(task, refusals) {
        let matches = |ancestors: &[String]| ancestors.iter().any(|it| extends(class, it));
        let retrier = task
            .retry
            .iter()
            .position(|(classes, _)| matches(classes) || (classes.is_empty() && is_network(class)));
        let catcher = task.catch.iter().position(|(classes, _)| matches(classes));

        for verdict in verdicts(task, class) {
            let (error, catcher) = match verdict {
                Verdict::Throws => (format!("{BROKEN_STATUS} after {class}"), None),
                _ => (class.into(), catcher),
            };
            for &kind in kinds(task, class, refusals) {
                let treatment = Treatment { kind, retrier, catcher, verdict };
                if seen.contains(&treatment) {
                    continue;
                }
                seen.push(treatment);
                failures.push(Failure {
                    kind,
                    error: Some(error.clone()),
                    clears: verdict == Verdict::Cleared,
                });
                let rules = [
                    retrier.map(|it| &mut repeated[it]),
                    catcher.map(|it| &mut caught[it]),
                    (verdict == Verdict::Swallowed).then_some(&mut swallowed),
                ];
                rules
                    .into_iter()
                    .flatten()
                    .filter(|it| !it.contains(&error))
                    .for_each(|it| it.push(error.clone()));
            }
        }
    }

    let retriers = repeated.into_iter().zip(&task.retry).filter(|(errors, _)| !errors.is_empty());
    let retry = retriers.map(|(errors, (_, retries))| Retrier {
        errors: Errors::Only(errors),
        retries: Some(*retries),
    });
    Behaviour { failures, retry: retry.collect(), caught, swallowed }
}

/// Returns the rule by which the server repeats a task after an uncaught exception.
///
/// It resumes only an execution with the status `UN` (`DbAndReportTcStateLogStore`). That needs
/// this status in the task's latest attempt, or an update that has succeeded before
/// (`DefaultStatusDecisionStrategy`), and otherwise `SagaCore` finishes the transaction. No number of attempts gets past a refusal.
pub(super) fn forward_recovery(
    task: &Task,
    behaviour: &Behaviour,
    follows_update: bool,
) -> Retrier {
    let Behaviour { failures, caught, swallowed, .. } = behaviour;
    let is_resumed = |it: &Failure| {
        it.kind != FailureKind::Refused
            && matches!(StatusError::of(it), Some(StatusError::Thrown))
            && (follows_update || (task.is_update() && !it.clears))
    };

    let mut errors: BTreeSet<_> = failures.iter().filter_map(|it| it.error.as_ref()).collect();
    let others = failures.iter().filter(|it| !is_resumed(it)).filter_map(|it| it.error.as_ref());
    for error in others.chain(caught.iter().flatten()).chain(swallowed) {
        errors.remove(error);
    }
    Retrier { errors: Errors::Only(errors.into_iter().cloned().collect()), retries: None }
}

/// Lists the failures of a compensation that a trigger runs. Any status but `SU` stops the
/// rollback, whatever its `Catch` (`TaskStateRouter`), and the server resumes the rollback of a
/// persistent machine (`SagaResourceManager`). It skips a compensation with the status `SU`
/// (`CompensationHolder`).
pub(super) fn of_compensation(task: &Task, is_persistent: bool) -> Behaviour {
    let mut behaviour = behaviour(task, &[]);
    behaviour.caught.clear();

    // The engine takes an asynchronous compensation to have succeeded.
    if task.kind != TaskType::Async {
        for failure in &mut behaviour.failures {
            failure.error.get_or_insert_with(|| {
                if failure.clears { FAILED_STATUS } else { UNKNOWN_STATUS }.into()
            });
        }
    }

    if is_persistent && !behaviour.swallowed.is_empty() {
        let errors = Errors::AllExcept(behaviour.swallowed.clone());
        behaviour.retry.insert(0, Retrier { errors, retries: None });
    } else if is_persistent {
        behaviour.retry = vec![Retrier { errors: Errors::ALL, retries: None }];
    }
    behaviour
}
