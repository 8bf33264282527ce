//! Turns the flags of `saga run` into a run.

use coordinator_saga::Format;
use coordinator_workflow::{
    Event, Failure, FailureKind, Injection, Interruption, Kind, Move, Run, Script, StateId, TaskId,
    Workflow,
};

use super::{problem, unknown};
use crate::{answer::Problem, args::saga as args};

/// The names of the kinds of failure. `None` is success.
const KINDS: [(&str, Option<FailureKind>); 7] = [
    ("refused", Some(FailureKind::Refused)),
    ("failed", Some(FailureKind::Failed)),
    ("failed-after-effect", Some(FailureKind::FailedAfterEffect)),
    ("timed-out", Some(FailureKind::TimedOut)),
    ("timed-out-after-effect", Some(FailureKind::TimedOutAfterEffect)),
    ("late", Some(FailureKind::Late)),
    ("ok", None),
];

/// Returns the run that the flags describe. An error name that the importer has left out is added
/// to `workflow`.
pub(super) fn run(
    args: &args::Run,
    format: Format,
    workflow: &mut Workflow,
) -> Result<Run, Problem> {
    let failures = args.fail.iter().map(|text| injection(text, format, workflow));
    let failures = failures.collect::<Result<_, _>>()?;
    let choices =
        args.choose.iter().map(|text| choice(text, workflow)).collect::<Result<_, _>>()?;
    let script = Script { failures, choices, interrupt: interrupt(args, workflow)? };

    let run = script.clone().run(workflow).map_err(problem)?;
    check_effect(args, &script, &run, workflow)?;
    Ok(run)
}

fn task_names(workflow: &Workflow) -> impl Iterator<Item = (TaskId, &str)> {
    workflow.task_ids().map(|id| (id, workflow.task(id).name.as_str()))
}

/// Splits `text` after the longest name that it starts with, because a name may contain the
/// separator.
fn split_name<'a, T>(
    text: &str,
    separator: char,
    noun: &str,
    names: impl Iterator<Item = (T, &'a str)>,
) -> Result<(T, String), Problem> {
    let names: Vec<(T, &str)> = names.collect();
    let wanted = text.split(separator).next().unwrap_or(text);
    let error = unknown(noun, wanted, names.iter().map(|(_, name)| *name));

    let splits = names.into_iter().filter_map(|(id, name)| match text.strip_prefix(name)? {
        "" => Some((id, "")),
        rest => Some((id, rest.strip_prefix(separator)?)),
    });
    splits.min_by_key(|(_, rest)| rest.len()).map(|(id, rest)| (id, rest.into())).ok_or(error)
}

/// Parses `TASK:KIND[:ERROR][:TIMES]`.
fn injection(text: &str, format: Format, workflow: &mut Workflow) -> Result<Injection, Problem> {
    let (task, rest) = split_name(text, ':', "task", task_names(workflow))?;

    let (rest, times) = match rest.rsplit_once(':') {
        Some((rest, "always")) => (rest, None),
        Some((rest, times)) if times.bytes().all(|byte| byte.is_ascii_digit()) => {
            let times = times.parse().ok().filter(|count| *count > 0).ok_or_else(|| {
                problem(format_args!("in `--fail {text}`, TIMES must be 1 to 65535, or `always`"))
            })?;
            (rest, Some(times))
        }
        _ => (rest.as_str(), Some(1)),
    };

    let (kind, error) =
        rest.split_once(':').map_or((rest, None), |(kind, error)| (kind, Some(error)));
    let Some((_, kind)) = KINDS.iter().find(|(name, _)| name.eq_ignore_ascii_case(kind)) else {
        let kinds = KINDS.map(|(name, _)| name).join(", ");
        return Err(problem(format_args!(
            "`--fail {text}` has no kind of failure: write TASK:KIND, where KIND is one of {kinds}"
        )));
    };

    let failure = kind.map(|kind| failure(task, kind, error, format, workflow)).transpose()?;
    Ok(Injection { task, failure, times })
}

/// Returns the index of a task's failure.
fn failure(
    id: TaskId,
    kind: FailureKind,
    error: Option<&str>,
    format: Format,
    workflow: &mut Workflow,
) -> Result<u8, Problem> {
    let task = workflow.task(id);
    let is_wanted = |known: &Failure| {
        known.kind == kind && (error.is_none() || known.error.as_deref() == error)
    };
    if let Some((index, _)) = (0..).zip(&task.failures).find(|(_, known)| is_wanted(known)) {
        return Ok(index);
    }

    // A Step Functions task can raise any name, but the importer lists only one of those that its
    // rules treat alike.
    let is_timeout = |name: &str| name.starts_with("States.") && name.ends_with("Timeout");
    if format == Format::StepFunctions
        && error.is_some_and(|name| kind.is_timeout() || !is_timeout(name))
    {
        let mut definition = workflow.definition().clone();
        let failures = &mut definition.tasks[usize::from(id.0)].failures;
        failures.push(Failure { kind, error: error.map(String::from), clears: false });
        *workflow = Workflow::new(definition).map_err(problem)?;
        return failure(id, kind, error, format, workflow);
    }

    let possible: Vec<String> = task
        .failures
        .iter()
        .map(|known| format_failure(known.kind, known.error.as_deref()))
        .collect();
    let wanted = format_failure(kind, error);
    let task = &task.name;
    Err(problem(match possible.join(", ").as_str() {
        "" => format!("`{task}` cannot fail in this workflow"),
        possible => format!("`{task}` cannot fail with `{wanted}`; expected one of {possible}"),
    }))
}

/// Formats a failure as `KIND[:ERROR]`.
fn format_failure(kind: FailureKind, error: Option<&str>) -> String {
    let name = KINDS.iter().find(|(_, known)| *known == Some(kind)).map_or("", |(name, _)| *name);
    match error {
        Some(error) => format!("{name}:{error}"),
        None => name.into(),
    }
}

/// Parses `CHOICE=STATE`.
fn choice(text: &str, workflow: &Workflow) -> Result<(StateId, u8), Problem> {
    let states = (0..).map(StateId).zip(&workflow.definition().states);
    let choices = states.filter(|(_, state)| matches!(state.kind, Kind::Choice { .. }));
    let (choice, next) =
        split_name(text, '=', "choice", choices.map(|(id, state)| (id, &*state.name)))?;

    let targets = workflow.state(choice).kind.successors();
    let names = || targets.iter().map(|id| workflow.state(*id).name.as_str());
    let branch =
        (0..).zip(names()).find(|(_, name)| *name == next).map(|(index, _)| (choice, index));
    branch.ok_or_else(|| unknown("branch", &next, names()))
}

fn interrupt(
    args: &args::Run,
    workflow: &Workflow,
) -> Result<Option<(Interruption, TaskId)>, Problem> {
    let (interruption, name, absence) = match (&args.cancel_during, &args.deadline_during) {
        (Some(name), _) => (Interruption::Cancellation, name, "cannot be cancelled"),
        (_, Some(name)) => (Interruption::Deadline, name, "has no deadline"),
        (None, None) => return Ok(None),
    };

    if workflow.definition().interrupt(interruption).is_none() {
        return Err(problem(format_args!("this workflow {absence}")));
    }

    let task = task_names(workflow).find(|(_, known)| *known == name);
    let (task, _) =
        task.ok_or_else(|| unknown("task", name, task_names(workflow).map(|(_, known)| known)))?;
    Ok(Some((interruption, task)))
}

/// Fails if the run lacks something that the script asks for, so that it is not mistaken for the
/// requested run.
fn check_effect(
    args: &args::Run,
    script: &Script,
    run: &Run,
    workflow: &Workflow,
) -> Result<(), Problem> {
    let events = run.outcome(workflow).events;

    // Each move counts for one flag only, so that a repeated flag needs a move of its own.
    let mut unused = run.moves.clone();

    for (text, &Injection { task, failure, times }) in args.fail.iter().zip(&script.failures) {
        let limit = times.map_or(usize::MAX, usize::from);
        if !take_moves(&mut unused, Move::Finish { task, failure }, limit) {
            let why = if events.contains(&Event::Called(task)) {
                "no attempt at the task can end in this way"
            } else {
                "the run never calls the task"
            };
            return Err(problem(format_args!("`--fail {text}` has no effect: {why}")));
        }
    }

    for (text, &(state, branch)) in args.choose.iter().zip(&script.choices) {
        let next = workflow.state(state).kind.successors()[usize::from(branch)];
        // A choice with one possible branch takes it without a move.
        let is_forced = events.windows(2).any(|pair| pair == [state, next].map(Event::Entered));
        if !take_moves(&mut unused, Move::Choose { state, branch }, 1) && !is_forced {
            let why = if events.contains(&Event::Entered(state)) {
                "the run cannot take this branch"
            } else {
                "the run never reaches the choice"
            };
            return Err(problem(format_args!("`--choose {text}` has no effect: {why}")));
        }
    }

    match script.interrupt {
        Some((interruption, task))
            if !take_moves(&mut unused, Move::Interrupt(interruption), 1) =>
        {
            let why = if events.contains(&Event::Called(task)) {
                "the saga cannot be interrupted during"
            } else {
                "the run never calls"
            };
            let name = &workflow.task(task).name;
            Err(problem(format_args!("the interruption has no effect: {why} `{name}`")))
        }
        _ => Ok(()),
    }
}

/// Removes the first `limit` occurrences of a move, and returns whether there was any.
fn take_moves(moves: &mut Vec<Move>, wanted: Move, limit: usize) -> bool {
    let mut taken = 0;
    moves.retain(|candidate| {
        let is_taken = *candidate == wanted && taken < limit;
        taken += usize::from(is_taken);
        !is_taken
    });
    taken > 0
}
