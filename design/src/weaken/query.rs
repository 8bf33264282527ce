//! Turns a guard into a query of its own, whose result can be stale by the job's first step.

use alloc::{format, string::String, vec::Vec};

use super::{
    Weakening, Weakness, jobs,
    syntax::{Syntax, Written, expressions},
    text::Text,
};
use crate::{
    Design, Trigger,
    code::{ExprKind, OpKind},
    words::list_distinct,
};

/// Separates all guards at once, since a bug can need several stale results.
pub(super) fn weakening(syntax: &Syntax<'_>, text: &Text<'_>) -> Option<Weakening> {
    let jobs: Vec<_> = syntax.handlers.iter().filter(|job| is_query(syntax, text, job)).collect();
    let mut parts: Vec<_> = jobs.chunks(1).map(|job| separate(syntax, text, job).0).collect();
    if parts.len() < 2 {
        return parts.pop();
    }
    Some(Weakening { parts, ..separate(syntax, text, &jobs).0 })
}

/// Separates the guard of a job while some of its runs overlap, since it may be its own only rival.
pub(super) fn with_workers(
    syntax: &Syntax<'_>,
    written: &Text<'_>,
    job: &Written<'_>,
    runs: usize,
) -> Option<Weakening> {
    let (query, text) =
        is_query(syntax, written, job).then(|| separate(syntax, written, &[job]))?;
    let overlap = jobs::with_workers(job, &text, runs)?;
    let legends: Vec<_> = [overlap.legend, query.legend].into_iter().flatten().collect();
    Some(Weakening {
        condition: format!("{} and its guard is a separate query", overlap.condition),
        legend: Some(legends.join(" ")),
        assumption: overlap.assumption,
        source: overlap.source,
        // The overlap may be enough, if the job repeats its test already.
        parts: jobs::overlap(job, written, runs).filter(|_| runs > 2).into_iter().collect(),
        ..query
    })
}

impl Design {
    /// Returns the labels of the jobs whose guard no weakening separates from their first step.
    pub(crate) fn atomic_guards(&self) -> Vec<String> {
        let text = Text::new(&self.source);
        let syntax = Syntax::new(self, &text);
        let jobs = syntax.handlers.iter();
        jobs.filter(|job| is_atomic(&syntax, job) && !is_query(&syntax, &text, job))
            .map(|job| job.handler.name.clone())
            .collect()
    }
}

/// Returns whether a job tests its role's values in the same move as its first step. A call is not
/// such a step.
fn is_atomic(syntax: &Syntax<'_>, job: &Written<'_>) -> bool {
    let mut code = job.handler.code.iter();
    let first = code.find(|op| !matches!(op.kind, OpKind::Block(_) | OpKind::Let { .. }));
    syntax.mentions(&job.guard).next().is_some()
        && !first.is_some_and(|op| matches!(op.kind, OpKind::Call { .. }))
}

/// Returns whether a guard reads the database, and can be separated while its `running` stays
/// atomic. That requires holding back what it waits for, which is possible only for a job.
fn is_query(syntax: &Syntax<'_>, text: &Text<'_>, job: &Written<'_>) -> bool {
    let can_hold = |other: usize| {
        syntax.design.handlers[other].trigger != Trigger::On && jobs::waits_for(job, other)
    };
    is_atomic(syntax, job)
        && !syntax.tests(text, job, false).is_empty()
        && expressions(job.handler).iter().all(|expr| match expr.kind {
            ExprKind::Running(other) => can_hold(other),
            _ => true,
        })
}

/// Makes the guard's test the first step of each job. Also returns the edits.
fn separate<'a>(
    syntax: &Syntax<'_>,
    text: &Text<'a>,
    chosen: &[&Written<'_>],
) -> (Weakening, Text<'a>) {
    let mut edited = text.clone();
    let selected = edited.fresh("selected");
    let query = |job| syntax.tests(text, job, false).join(" and ");
    for job in chosen {
        edited.before(job.body.first, &format!("let {selected} = {};", query(job)));
    }

    // A job that was not running at the query must still not be running at the step after it.
    for other in &syntax.handlers {
        let waiting = chosen
            .iter()
            .filter(|job| jobs::waits_for(job, other.index) && !jobs::waits_for(other, job.index));
        let waits: Vec<_> =
            waiting.map(|job| format!("not running(\"{}\")", job.handler.name)).collect();
        if !waits.is_empty() {
            jobs::restrict(other, &mut edited, &waits.join(" and "));
        }
    }

    let names = list_distinct(chosen.iter().map(|job| format!("“{}”", job.handler.name)));
    let (condition, example) = match chosen {
        [job] => (
            format!("the guard of {names} is a separate query"),
            format!(", as in `transaction {{ if {} {{ … }} }}`", query(job)),
        ),
        _ => (format!("the guards of {names} are separate queries"), String::new()),
    };
    let weakening = Weakening {
        weakness: Weakness::StaleGuard,
        line: chosen[0].handler.line,
        condition,
        legend: Some(format!("The first step of {names} is the query.")),
        advice: format!(
            "Repeat the test in the `transaction` that acts on it{example}. In SQL, that is the WHERE of the UPDATE, \
             or a SELECT FOR UPDATE."
        ),
        assumption: None,
        source: edited.finish(),
        copies: None,
        parts: Vec::new(),
        is_compound: false,
    };
    (weakening, edited)
}
