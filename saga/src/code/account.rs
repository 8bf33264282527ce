//! Describes a defect of code: the attempts of its run, the failure and its harm.

use coordinator_workflow::{
    FailureKind, Finding, FindingKind, Move, Script, TaskId, TaskSet, Workflow,
};

use crate::encoding::source_name;

/// The number of events that a headline names.
const MAX_CLAUSES: usize = 3;

/// A call that has ended.
#[derive(Clone, Copy)]
pub(super) struct Attempt {
    pub(super) task: TaskId,
    pub(super) failure: Option<FailureKind>,
    /// Whether the failure is an exception, and not a result.
    pub(super) raises: bool,
}

impl Attempt {
    /// Returns the attempts of a finding's run, in the order in which they end.
    pub(super) fn all(workflow: &Workflow, finding: &Finding) -> Vec<Self> {
        let mut attempts = Vec::new();
        for &next in &finding.run.moves {
            if let Move::Finish { task, failure } = next {
                let failure =
                    failure.and_then(|index| workflow.task(task).failures.get(usize::from(index)));
                attempts.push(Self {
                    task,
                    failure: failure.map(|failure| failure.kind),
                    raises: failure.is_some_and(|failure| failure.error.is_some()),
                });
            }
        }

        attempts
    }
}

/// Returns the steps that the run without faults applies.
pub(super) fn usual_steps(workflow: &Workflow) -> TaskSet {
    Script::default().run(workflow).map_or_default(|run| run.outcome(workflow).applied)
}

/// Returns the failure and the harm of a half-done ending as one sentence, or `None` for any other
/// finding.
pub(super) fn headline(workflow: &Workflow, finding: &Finding) -> Option<String> {
    use FindingKind as Kind;
    let clauses = clauses(workflow, finding);
    let stay = match &clauses[..] {
        [(Some(task), _)] if finding.applied == TaskSet::one(*task) => "it can stay applied".into(),
        _ => workflow.stay_applied(finding.applied),
    };

    let subject = if workflow.survives_crash() { "workflow" } else { "function" };
    let harm = match finding.kind {
        Kind::IgnoredFailure if !finding.missing.is_empty() => {
            format!("the {subject} succeeds without {}", workflow.names(finding.missing))
        }
        Kind::AppliedTwice => {
            format!("{} can be applied twice", source_name(workflow, finding.state?))
        }
        _ if finding.applied.is_empty() || finding.run.outcome(workflow).is_completed => {
            return None;
        }
        Kind::FailedCompensation | Kind::SilentOutage => format!("{stay} and nobody is alerted"),
        Kind::NoCompensation => format!("{stay}, because the code never undoes it"),
        Kind::LostInput => format!("{stay}, because its compensation gets no id"),
        Kind::Cancellation => stay,
        Kind::UncaughtError | Kind::SkippedCompensation | Kind::UncompensatedBranch => {
            format!("{stay} although the {subject} fails")
        }
        _ => return None,
    };

    let clauses: Vec<String> = clauses.into_iter().map(|(_, text)| text).collect();
    Some(if clauses.is_empty() {
        format!("Even if no call fails, {harm}")
    } else {
        format!("If {}, {harm}", crate::words::listed(&clauses, "and"))
    })
}

/// Describes the events that set a run apart from the usual one, each with its failing task if it
/// has one.
fn clauses(workflow: &Workflow, finding: &Finding) -> Vec<(Option<TaskId>, String)> {
    let mut clauses: Vec<(Option<TaskId>, String)> = Vec::new();
    for &next in &finding.run.moves {
        match next {
            Move::Finish { failure: None, .. } | Move::Choose { branch: 0, .. } => {}
            Move::Finish { task, failure: Some(failure) } => {
                let own = workflow.task(task);
                let is_repeated = clauses.iter().any(|(failed, _)| *failed == Some(task));
                let verb = match own.failures.get(usize::from(failure)).map(|failure| failure.kind)
                {
                    Some(FailureKind::Refused) if is_repeated => "fails and is then refused",
                    _ if is_repeated => "keeps failing",
                    Some(FailureKind::Refused) => "is refused",
                    Some(kind) if kind.is_timeout() => "times out",
                    _ => "fails",
                };
                clauses.retain(|(failed, _)| *failed != Some(task));
                clauses.push((Some(task), format!("{} {verb}", own.name)));
            }
            Move::Choose { .. } | Move::Interrupt(_) => {
                clauses.push((None, next.describe(workflow)));
            }
        }
    }

    // The earliest choices only lead to the failure, and the report lists them all.
    while clauses.len() > MAX_CLAUSES {
        clauses.remove(clauses.iter().position(|(failed, _)| failed.is_none()).unwrap_or_default());
    }
    clauses
}
