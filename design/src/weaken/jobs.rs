//! Lets a repeating job overlap itself, and lets a crash lose a `once` job.

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Weakening, Weakness,
    syntax::{Syntax, Written, expressions},
    text::Text,
};
use crate::{
    Assumption, Handler, RuleKind, Trigger,
    code::{Expr, ExprKind, Op, OpKind, Operator},
};

/// Lets a repeating job overlap itself, if its runs can interleave.
pub(super) fn overlap(job: &Written<'_>, text: &Text<'_>, runs: usize) -> Option<Weakening> {
    if is_atomic(job.handler) { None } else { with_workers(job, text, runs) }
}

/// Gives a repeating job a worker for each of `runs`. Workers that it already models count as
/// two. Its guard stays atomic with its first step.
pub(super) fn with_workers(job: &Written<'_>, text: &Text<'_>, runs: usize) -> Option<Weakening> {
    let Written { handler, role, guard, .. } = job;
    let takes_turns = role.assumes(Assumption::OneWorker) || waits_for(job, job.index);
    let repeats = matches!(handler.trigger, Trigger::Every | Trigger::May);
    let modelled = workers(handler);
    if !repeats || takes_turns {
        return None;
    }

    let mut text = text.clone();
    let worker = text.fresh("worker");
    let runs = modelled.map_or(runs, |(_, count)| count + runs - 2);
    let numbers: Vec<_> = (1..=runs).map(|number| format!("{number}")).collect();
    let set = format!("{{{}}}", numbers.join(", "));
    match (modelled, handler.ranges.last()) {
        (Some((range, _)), _) => {
            let tokens = text.within(range.span);
            text.remove(tokens.clone());
            text.replace(tokens.start, &set);
        }
        (None, Some(range)) => {
            text.after(text.within(range.span).end - 1, &format!(", {worker} in {set}"));
        }
        (None, None) => text.after(guard.start - 1, &format!("for {worker} in {set}")),
    }
    let (count, times) =
        if runs == 2 { ("two".into(), "twice") } else { (format!("{runs}"), "several times") };

    let name = &handler.name;
    let scope = if handler.ranges.is_empty() { "" } else { ", whatever their arguments" };
    // A transaction cannot contain a call or a publish.
    let sends =
        handler.code.iter().any(|op| matches!(op.kind, OpKind::Call { .. } | OpKind::Publish(_)));
    let example = if sends {
        "sending a key with which the receiver skips a repeated or outdated message"
    } else {
        remedy([*handler].into_iter())
    };
    let wait = match handler.guard.as_ref().map(|condition| &condition.kind) {
        Some(ExprKind::Binary(Operator::Or, ..)) => {
            format!("parentheses and then `and not running(\"{name}\")` to its `when`")
        }
        Some(_) => format!("`and not running(\"{name}\")` to its `when`"),
        None => format!("`when not running(\"{name}\")` to it"),
    };

    Some(Weakening {
        weakness: Weakness::Overlap,
        line: handler.line,
        condition: format!("{count} runs of “{name}” overlap"),
        legend: modelled
            .is_none()
            .then(|| format!("The added parameter `{worker}` tells the {count} runs apart.")),
        advice: format!("Make “{name}” safe to run {times} at once, for example by {example}."),
        assumption: Some(format!(
            "If your system never overlaps the runs of “{name}”{scope}, add {wait}, or `assume one worker` to {}.",
            role.name
        )),
        source: text.finish(),
        copies: None,
        parts: Vec::new(),
        is_compound: false,
    })
}

/// Returns whether a job cannot start while a handler is running.
pub(super) fn waits_for(job: &Written<'_>, handler: usize) -> bool {
    job.handler.guard.as_ref().is_some_and(|condition| excludes(condition, handler))
}

/// Returns whether a condition is false whenever a handler is running.
fn excludes(condition: &Expr, handler: usize) -> bool {
    match &condition.kind {
        ExprKind::Not(inner) => matches!(inner.kind, ExprKind::Running(other) if other == handler),
        ExprKind::Binary(Operator::And, left, right) => {
            excludes(left, handler) || excludes(right, handler)
        }
        _ => false,
    }
}

/// Returns the words that end the advice to make handlers safe, which name no remedy that they
/// already have.
pub(super) fn remedy<'a>(mut handlers: impl Iterator<Item = &'a Handler>) -> &'static str {
    let only_reads = |step: &[Op]| {
        matches!(step[0].kind, OpKind::Begin)
            && !step.iter().any(|op| matches!(op.kind, OpKind::Store { .. }))
    };
    let tests_separately = |handler: &Handler| {
        handler.code.chunk_by(|_, next| !matches!(next.kind, OpKind::Begin)).any(only_reads)
    };
    if handlers.any(tests_separately) {
        "testing and writing in one `transaction`"
    } else {
        "adding or correcting the test that should have stopped a run"
    }
}

/// Returns whether a job's runs overlap as it is written.
pub(super) fn has_workers(job: &Written<'_>) -> bool {
    workers(job.handler).is_some()
}

/// Returns the set and the number of the workers that a job already models, with a parameter that
/// has several values and is never read.
fn workers(job: &Handler) -> Option<(&Expr, usize)> {
    let all = expressions(job);
    job.ranges.iter().enumerate().find_map(|(parameter, range)| {
        let ExprKind::Set(members) = &range.kind else { return None };
        let are_several = members.windows(2).any(|pair| {
            matches!((&pair[0].kind, &pair[1].kind), (ExprKind::Constant(a), ExprKind::Constant(b)) if a != b)
        });
        let is_read = all.iter().any(|expr| matches!(expr.kind, ExprKind::Local(local) if local == parameter));
        (are_several && !is_read).then_some((range, members.len()))
    })
}

/// Returns whether every path through a job has at most one step and no call, so that its runs
/// cannot interleave.
fn is_atomic(job: &Handler) -> bool {
    // The most steps from each instruction to the end.
    let mut steps = vec![0_usize; job.code.len()];
    for (at, op) in job.code.iter().enumerate().rev() {
        steps[at] = match &op.kind {
            OpKind::Call { .. } => return false,
            OpKind::Return(_) | OpKind::Fail { .. } => 0,
            OpKind::Begin | OpKind::Publish(_) => 1 + steps[at + 1],
            OpKind::Jump(target) => steps[*target],
            OpKind::If { otherwise, .. } => steps[at + 1].max(steps[*otherwise]),
            OpKind::Either(branches) => {
                branches.iter().map(|&branch| steps[branch]).max().unwrap_or(0)
            }
            _ => steps[at + 1],
        };
    }
    steps[0] <= 1
}

/// Lets a crash lose a guarded `once` job.
///
/// A second job takes the task and puts it back, and the first cannot start in between. Only a
/// crash in that gap changes anything, whereas a new first step would also separate the guard from
/// the step that it protects.
pub(super) fn loss(syntax: &Syntax<'_>, job: &Written<'_>, text: &Text<'_>) -> Option<Weakening> {
    let Written { handler, role, guard, .. } = job;
    let is_guarded = handler.guard.is_some() || syntax.mentions(guard).next().is_some();
    let demands_progress = syntax.design.rules.iter().any(|rule| rule.kind == RuleKind::Eventually);
    let can_crash = !role.assumes(Assumption::NoCrashes);
    if !(handler.trigger == Trigger::Once && is_guarded && demands_progress && can_crash) {
        return None;
    }

    let mut text = text.clone();
    let task = Task::new(handler, &mut text);
    let name = &handler.name;
    let label = text.fresh(&format!("{name} (handover)"));
    let keyword = guard.start - ["once", "label"].len();
    let header = text.quote(guard.clone());
    text.before(keyword, &format!("saved {};", task.values.join(", ")));
    text.before(
        keyword,
        &format!("may once \"{label}\" {header} {{ {}; {} }}", task.take, task.put_back),
    );

    restrict(job, &mut text, &task.is_free);

    Some(Weakening {
        weakness: Weakness::LostJob,
        line: handler.line,
        condition: format!("a crash loses “{name}” before its first step"),
        legend: Some(format!(
            "The added job “{label}” stands for the moment in which “{name}” is due but has not started, \
             so a crash in it loses “{name}” for good."
        )),
        advice: "Save the pending work in the transaction that causes it, and let an `every` job retry until it is done."
            .into(),
        assumption: Some(format!(
            "If your system cannot lose the job, add `assume no crashes` to {}.",
            role.name
        )),
        source: text.finish(),
        copies: None,
        parts: Vec::new(),
        is_compound: false,
    })
}

/// Adds a test to the `when` of a job.
pub(super) fn restrict(job: &Written<'_>, text: &mut Text<'_>, term: &str) {
    match &job.handler.guard {
        Some(condition) => {
            let tokens = text.within(condition.span);
            if matches!(condition.kind, ExprKind::Binary(Operator::Or, ..)) {
                text.before(tokens.start, "(");
                text.after(tokens.end - 1, ")");
            }
            text.after(tokens.end - 1, &format!("and {term}"));
        }
        None => text.after(job.guard.end - 1, &format!("when {term}")),
    }
}

/// The code that records which instances of a job are being handed over.
struct Task {
    values: Vec<String>,
    take: String,
    put_back: String,
    is_free: String,
}

impl Task {
    fn new(job: &Handler, text: &mut Text<'_>) -> Self {
        let parameters = &job.locals[..job.ranges.len()];
        if parameters.is_empty() {
            let flag = text.fresh("in_handover");
            return Self {
                values: vec![format!("{flag} = false")],
                take: format!("{flag} = true"),
                put_back: format!("{flag} = false"),
                is_free: format!("not {flag}"),
            };
        }

        // There are no tuples, so each parameter has a set of its own.
        let sets: Vec<_> =
            parameters.iter().map(|name| (text.fresh("in_handover"), name)).collect();
        let each = |code: fn(&str, &str) -> String| -> Vec<_> {
            sets.iter().map(|(set, parameter)| code(set, parameter)).collect()
        };
        let enclosed = |open: &str, parts: Vec<String>, separator, close: &str| match &parts[..] {
            [only] => only.clone(),
            _ => format!("{open}{}{close}", parts.join(separator)),
        };
        let step = |parts| enclosed("transaction { ", parts, "; ", " }");
        Self {
            values: each(|set, _| format!("{set} = {{}}")),
            take: step(each(|set, parameter| format!("{set} += {parameter}"))),
            put_back: step(each(|set, parameter| format!("{set} -= {parameter}"))),
            is_free: enclosed(
                "(",
                each(|set, parameter| format!("{parameter} not in {set}")),
                " or ",
                ")",
            ),
        }
    }
}
