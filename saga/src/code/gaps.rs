//! Finds the reasons why a recording cannot show that its function is sound.

use std::collections::BTreeSet;

use coordinator_workflow::{Bounds, Workflow};

use super::{
    advice::Words,
    outcomes,
    recording::{Declared, End, Kit, Recording, Role, VERSION},
    tree::{Node, Tree},
};
use crate::{Error, error::quoted};

/// The maximum number of gaps in a review.
pub(super) const MAX_GAPS: usize = 20;

/// Returns the gaps, with the most basic first. `difference` is the one between the two recordings,
/// if any.
pub(super) fn find(
    recording: &Recording,
    tree: &Tree<'_>,
    bounds: Bounds,
    difference: Option<Error>,
) -> Vec<Error> {
    let problems = recording.problems.iter().map(|it| (it.line, &it.message.0));
    let unsupported = recording.nodes.iter().filter_map(|node| match &node.end {
        Some(End::Unsupported { line, message }) => Some((*line, &message.0)),
        _ => None,
    });
    let mut gaps: Vec<Error> = Vec::new();
    for (line, message) in problems.chain(unsupported) {
        let gap = Error::new(line, 0, message);
        if gaps.len() < MAX_GAPS && !gaps.contains(&gap) {
            gaps.push(gap);
        }
    }

    let limit = Workflow::MAX_TASKS;
    let overflow = format!(
        "the saga makes more than {limit} different requests: check it with a smaller input"
    );
    gaps.extend(tree.overflow.map(|line| Error::new(line, 0, overflow)));
    if outcomes::has_run(recording) {
        add_gaps_of_runs(&mut gaps, recording, tree, bounds, difference);
    }

    // These come first, because every other result rests on the declaration.
    let roles = recording.unconfirmed.then(guessed_roles);
    gaps.splice(..0, roles.into_iter().chain(outcomes::gaps(recording)));
    gaps.truncate(MAX_GAPS);
    if recording.version < VERSION {
        let message = "an older kit made this recording, and it guessed results and errors: replace the kit \
                       with the one that `coordinator saga new` writes, and check again";
        gaps.push(Error::new(0, 0, message));
    }
    gaps
}

/// Adds the most basic gaps that the runs show. Each later gap is usually a consequence of an
/// earlier one.
fn add_gaps_of_runs(
    gaps: &mut Vec<Error>,
    recording: &Recording,
    tree: &Tree<'_>,
    bounds: Bounds,
    difference: Option<Error>,
) {
    if !gaps.is_empty() && has_bad_sample(tree) {
        gaps.extend(without_success(recording, tree));
    }
    if gaps.is_empty() {
        gaps.extend(difference);
    }
    if gaps.is_empty() {
        gaps.extend(without_success(recording, tree));
        gaps.extend(early_return(recording, tree));
        gaps.extend(routine_handover(tree));
        gaps.extend(further_request(tree));
    }

    // The calls of pasted code are not the user's claims.
    if gaps.is_empty() && !recording.pasted {
        let unreached = recording.declared.iter().filter(|it| !is_reached(it, tree, bounds));
        gaps.extend(unreached.map(|it| never_called(recording, it)));
    }
    if gaps.is_empty() {
        gaps.extend(without_failure(recording, tree, bounds));
    }
}

/// Returns the gap of a recording whose roles nobody has confirmed.
pub(crate) fn guessed_roles() -> Error {
    let message = "the roles of the calls were only guessed, so no finding is certain: declare \
                   the calls, and record the function again";
    Error::new(0, 0, message)
}

/// Returns whether the run without faults is known to end badly, and no other run without faults
/// succeeds.
pub(super) fn has_bad_sample(tree: &Tree<'_>) -> bool {
    tree.nodes[0].ahead.is_none()
        && tree.usual_run(0).last().is_some_and(|it| it.is_known && it.end.is_some())
}

/// Reports a check that has nothing to find, because no call has an effect or no failure reaches
/// the code.
fn without_failure(recording: &Recording, tree: &Tree<'_>, bounds: Bounds) -> Option<Error> {
    let is_excluded = bounds.steps == 0 && recording.calls.iter().any(|it| !it.failures.is_empty());
    let has_fault = tree.nodes.iter().flat_map(|it| &it.edges).any(|it| it.is_fault);

    let message = if recording.pasted && tree.nodes.iter().all(|it| it.called.is_empty()) {
        "no call has an effect, so nothing was checked: declare the calls that have one"
    } else if has_fault || is_excluded || recording.infallible {
        return None;
    } else if recording.kit == Kit::Temporal {
        "no failure reaches the workflow, because every activity is retried until it succeeds: declare the \
         `refusals` of its activities, or `infallible` if none can fail for good"
    } else {
        "no call can fail, so no failure was tried: declare `errors` or `refusals`"
    };
    Some(Error::new(recording.line, 0, message))
}

/// Describes the first difference between two recordings.
pub(super) fn difference(first: &Recording, second: &Recording) -> Option<Error> {
    if first == second {
        return None;
    }

    let call = first.calls.iter().zip(&second.calls).find(|(one, other)| one != other);
    let (line, effect) = match call {
        Some((one, other)) if one.name == other.name && one.arguments != other.arguments => {
            let name = quoted(one.name.as_deref().unwrap_or("the timer"));
            (one.line, format!("passed other arguments to {name}"))
        }
        Some((one, _)) => (one.line, "made another call here".into()),
        None => (first.line, "ended a run differently".into()),
    };

    let advice = Words::of(Some(first.kit)).determinism;
    let message =
        format!("the saga is not deterministic, because a second process {effect}: {advice}");
    Some(Error::new(line, 0, message))
}

fn without_success(recording: &Recording, tree: &Tree<'_>) -> Option<Error> {
    if tree.nodes[0].ahead.is_some() {
        return None;
    }

    let declare = "check the declared `args`, `results` and `succeeded`";
    let (line, ending) = match tree.usual_run(0).last().and_then(|it| it.end) {
        Some(End::Failed { line, detail, .. }) if !detail.0.is_empty() => {
            (*line, format!(" ({}): {declare}", detail.0))
        }
        Some(End::TaskFailure { error, line }) => {
            (*line, format!(" (it raises {error}): {declare}"))
        }
        Some(End::Stuck { line }) => (
            *line,
            ", because it waits forever: declare the signal or call that it waits for".into(),
        ),
        Some(End::Failed { line, .. }) => (*line, format!(": {declare}")),
        _ => (0, format!(": {declare}")),
    };

    let line = if line == 0 { recording.line } else { line };
    Some(Error::new(line, 0, format!("the run without faults does not succeed{ending}")))
}

/// Finds a run without faults that returns part-way. Only a test of success shows whether it has
/// given up.
fn early_return(recording: &Recording, tree: &Tree<'_>) -> Option<Error> {
    let names = |node: &Node<'_>| -> BTreeSet<&str> {
        let steps = node.called.iter().filter_map(|it| tree.tasks.get(it).declared);
        steps.filter(|it| !it.optional).map(|it| it.name.as_str()).collect()
    };

    let is_success = |it: &&Node<'_>| !it.has_fault && matches!(it.end, Some(End::Succeeded {}));
    let runs: BTreeSet<BTreeSet<&str>> = tree.nodes.iter().filter(is_success).map(names).collect();
    let all: BTreeSet<&str> = runs.iter().flatten().copied().collect();

    let partial = runs.iter().filter(|it| !it.is_empty() && !recording.judged);
    let step = quoted(partial.flat_map(|it| all.difference(it)).next()?);
    let message = format!(
        "a run without faults returns without calling {step}, and may have given up: declare `succeeded`, \
         or list {step} in `optional`"
    );
    Some(Error::new(recording.line, 0, message))
}

/// Finds a handover in the usual run, which would excuse every failure after it.
fn routine_handover(tree: &Tree<'_>) -> Option<Error> {
    tree.usual_run(0).flat_map(|it| &it.calls).find_map(|&(task, line)| {
        let name =
            quoted(&tree.tasks.get(task).declared.filter(|it| it.role == Role::Handover)?.name);
        let advice = "declare it as a step or as a call without an effect";
        Some(Error::new(
            line,
            0,
            format!("the handover {name} is called although nothing has failed: {advice}"),
        ))
    })
}

/// Finds a request that only a fault or a result leads to, while an earlier one of its step stays
/// in effect.
fn further_request(tree: &Tree<'_>) -> Option<Error> {
    let retried = tree.retried_by_test();
    let (node, task) = tree.nodes.iter().find_map(|it| Some((it, tree.surplus(it, retried)?)))?;
    let request = tree.tasks.get(task);

    let refusal =
        if node.has_fault { "" } else { ", list a result that has no effect in `refusals`" };
    let message = format!(
        "{} is called again while an earlier request is in effect, so it may apply twice: undo that one \
         first{refusal} or, if both are wanted, call a separate function for the second",
        quoted(&request.declared?.name)
    );
    Some(Error::new(request.line, 0, message))
}

fn is_reached(declared: &Declared, tree: &Tree<'_>, bounds: Bounds) -> bool {
    let is_excluded = match declared.role {
        Role::Handover => bounds.steps == 0 || bounds.compensations == 0,
        Role::Compensation => bounds.steps == 0,
        Role::Step | Role::NoEffect => false,
    };
    let mut called = tree.tasks.all.iter().filter_map(|request| request.declared);
    is_excluded || called.any(|function| function.name == declared.name)
}

fn never_called(recording: &Recording, declared: &Declared) -> Error {
    let advice = match declared.role {
        Role::Compensation | Role::Handover => {
            "call it, declare the refusal that leads to it, allow more failures"
        }
        Role::Step | Role::NoEffect => "declare `args` or `results` that lead to it",
    };
    let (name, line) =
        (quoted(&declared.name), if declared.line == 0 { recording.line } else { declared.line });
    Error::new(line, 0, format!("{name} is declared, but no run calls it: {advice}, or remove it"))
}
