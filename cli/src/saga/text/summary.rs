//! The summaries of several state machines and of several files.

use std::collections::BTreeMap;

use coordinator_saga::{Review, Verdict};

use super::{Paragraph, count, join, section, table};
use crate::{
    answer::Status,
    saga::check::{Checked, Outcome, several::Skipped, verdict_of},
    verdict::CheckVerdict,
};

/// Lists the verdict of each state machine.
pub(super) fn machines(review: &Review) -> Paragraph {
    let rows = review.machines.iter().map(|machine| {
        let verdict = match machine.verdict {
            Verdict::Passed if !machine.accepted.is_empty() => "has accepted defects",
            Verdict::Passed => "passed",
            Verdict::Defects if machine.has_caveats() => "fails on caveats",
            Verdict::Defects => "has defects",
            Verdict::Inconclusive => "inconclusive",
            Verdict::NotASaga => "not checked: not a saga",
            Verdict::Invalid => "not checked: invalid",
        };
        [machine.name.clone(), verdict.into()]
    });
    section("State machines (use --machine to select one):", table(&rows.collect::<Vec<_>>()))
}

/// Returns a sentence with the number of files for each status.
pub(in crate::saga) fn totals(outcomes: &[Outcome<'_>]) -> String {
    if outcomes.is_empty() {
        return "Checked 0 files.".into();
    }

    let mut totals = BTreeMap::new();
    for outcome in outcomes {
        *totals.entry(group(outcome)).or_insert(0_usize) += 1;
    }

    let totals = totals.iter().map(|((_, label), files)| format!("{files} {label}"));
    let files = count(outcomes.len(), "file", "files");
    format!("Checked {files}: {}.", totals.collect::<Vec<_>>().join(", "))
}

/// Returns the position and the label of the total that counts a file.
fn group(outcome: &Outcome<'_>) -> (u8, &'static str) {
    let mut machines = outcome.1.iter().flat_map(|it| &it.review.machines);
    match verdict_of(outcome).status() {
        Status::Failed => (0, "with defects"),
        Status::BadInput => (1, "with errors"),
        Status::Fine if machines.any(|it| !it.accepted.is_empty()) => (3, "with accepted defects"),
        Status::Fine => (4, "passed"),
        Status::Inconclusive => (2, "inconclusive"),
    }
}

/// Lists the state machines that `--only-sagas` has left out.
pub(in crate::saga) fn skipped(all: &[Skipped<'_>]) -> String {
    let workflows = count(all.len(), "workflow", "workflows");
    let heading = format!(
        "Skipped {workflows} with at most one effect, or declared not to be a saga (to check one, name its file):"
    );
    join(&[section(
        &heading,
        all.iter().map(|it| format!("  {}:{}: {}", it.file, it.line, it.name)),
    )])
}

/// Puts the verdict and the totals before the reports of several files, and one line for each file
/// after them.
pub(in crate::saga) fn around(
    outcomes: &[Outcome<'_>],
    verdict: CheckVerdict,
    reports: impl Iterator<Item = String>,
) -> String {
    let first = verdict.headline(&totals(outcomes)) + "\n";

    let rows = outcomes.iter().map(|(path, outcome)| {
        [outcome.as_ref().map_or_else(|_| "error".into(), result), (*path).into()]
    });
    let last = join(&[section("Files:", table(&rows.collect::<Vec<_>>()))]);
    let reports = reports.chain([last]).filter(|it| !it.is_empty());
    [first].into_iter().chain(reports).collect::<Vec<_>>().join("\n")
}

fn result(Checked { review, verdict, .. }: &Checked<'_>) -> String {
    let machines = || review.machines.iter();
    let defects: usize = machines().map(|it| it.defects.len()).sum();
    let questions: usize = machines().map(|it| it.questions.len()).sum();
    let caveats: usize = machines().map(|it| it.caveats.len()).sum();
    let accepted: usize = machines().map(|it| it.accepted.len()).sum();
    let warnings: usize = machines().map(|it| it.warnings.len() + it.source_warnings.len()).sum();
    let has = |verdict| machines().any(|it| it.verdict == verdict);
    let is_unexplained = machines().any(|it| {
        it.verdict == Verdict::Inconclusive && (it.stopped_early || it.questions.is_empty())
    });

    let parts = [
        (*verdict == CheckVerdict::Pass && accepted == 0).then(|| "passed".into()),
        has(Verdict::Invalid).then(|| "error".into()),
        (defects > 0).then(|| count(defects, "defect", "defects")),
        (questions > 0).then(|| count(questions, "question", "questions")),
        is_unexplained.then(|| "inconclusive".into()),
        (caveats > 0).then(|| count(caveats, "caveat", "caveats")),
        has(Verdict::NotASaga).then(|| "not a saga".into()),
        (accepted > 0).then(|| count(accepted, "accepted defect", "accepted defects")),
        (warnings > 0).then(|| count(warnings, "warning", "warnings")),
    ];
    parts.into_iter().flatten().collect::<Vec<String>>().join(", ")
}
