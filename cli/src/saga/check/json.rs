//! The JSON format of `saga check`. Its fields are stable, so it leaves out the internal ones of a
//! review.

use coordinator_saga::{
    AcceptedFinding, AssumptionRow, Caution, Caveat, Code, Error, FindingReport, Fix, Format,
    MachineReview, Question, Review, ServiceRequirements, Snippet, Verdict,
    table::{FailureTable, ManualCheck},
};
use serde::Serialize;

use super::{Outcome, several::Skipped, verdict_of};
use crate::{
    saga::source::Failure,
    several::SkippedFiles,
    verdict::{self, CheckVerdict},
};

#[derive(Serialize)]
struct Several<'a> {
    files: Vec<Entry<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skipped: Option<&'a [Skipped<'a>]>,
    #[serde(flatten)]
    skipped_files: &'a SkippedFiles,
}

#[derive(Serialize)]
struct Entry<'a> {
    file: &'a str,
    #[serde(flatten)]
    verdict: CheckVerdict,
    status: u8,
    error: Option<FileError<'a>>,
    #[serde(flatten)]
    report: Report<'a>,
}

#[derive(Serialize)]
struct FileError<'a> {
    /// The definition, or its assumptions.
    file: &'a str,
    #[serde(flatten)]
    error: Error,
}

#[derive(Default, Serialize)]
pub(super) struct Report<'a> {
    format: Option<Format>,
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<&'a Code>,
    machines: Vec<Machine<'a>>,
}

#[derive(Serialize)]
struct Machine<'a> {
    name: &'a str,
    line: u32,
    verdict: Verdict,
    summary: &'a str,
    bounds: &'a [String],
    assumptions: &'a [AssumptionRow],
    defects: Vec<FindingReport>,
    requirements: &'a [FindingReport],
    states: u32,
    headline: &'a str,
    questions: &'a [Question],
    fixes: Vec<Edit<'a>>,
    services: &'a [ServiceRequirements],
    readings: usize,
    stopped_early: bool,
    gaps: &'a [Error],
    accepted: &'a [AcceptedFinding],
    warnings: &'a [String],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    source_warnings: &'a [Error],
    cautions: &'a [Caution],
    snippets: &'a [Snippet],
    assumed_outcomes: &'a [String],
    caveats: &'a [Caveat],
    accepted_caveats: &'a [Caveat],
    assumed_fields: Option<&'a str>,
    manual_checks: &'a [ManualCheck],
    table: Option<&'a FailureTable>,
}

#[derive(Serialize)]
struct Edit<'a> {
    title: &'a str,
    defects: &'a [usize],
    requirements: &'a [usize],
    diff: &'a str,
    remaining: Option<&'a str>,
}

pub(super) fn one(review: &Review, verdict: CheckVerdict) -> String {
    verdict::json(verdict, report(review))
}

pub(super) fn several(
    outcomes: &[Outcome<'_>],
    verdict: CheckVerdict,
    skipped: Option<&[Skipped<'_>]>,
    skipped_files: &SkippedFiles,
) -> String {
    let files = outcomes.iter().map(file).collect();
    verdict::json(verdict, Several { files, skipped, skipped_files })
}

fn file<'a>(outcome @ (path, result): &'a Outcome<'_>) -> Entry<'a> {
    let error = result.as_ref().err().map(|failure| match failure {
        Failure::Invalid { file, .. } => FileError { file, error: failure.error() },
        Failure::Unreadable(_) => FileError { file: path, error: failure.error() },
    });
    let report = result.as_ref().map_or_default(|it| report(&it.review));
    let verdict = verdict_of(outcome);
    Entry { file: path, verdict, status: verdict.status() as u8, error, report }
}

pub(super) fn report(review: &Review) -> Report<'_> {
    Report {
        format: Some(review.format),
        code: review.code.as_ref(),
        machines: review.machines.iter().map(machine).collect(),
    }
}

fn machine(review: &MachineReview) -> Machine<'_> {
    Machine {
        name: &review.name,
        line: review.line,
        verdict: review.verdict,
        summary: &review.summary,
        bounds: &review.bounds,
        assumptions: &review.assumptions,
        defects: review.defects.iter().map(defect).collect(),
        requirements: &review.requirements,
        states: review.states,
        headline: &review.headline,
        questions: &review.questions,
        fixes: review.fixes.iter().map(edit).collect(),
        services: &review.services,
        readings: review.readings,
        stopped_early: review.stopped_early,
        gaps: &review.gaps,
        accepted: &review.accepted,
        warnings: &review.warnings,
        source_warnings: &review.source_warnings,
        cautions: &review.cautions,
        snippets: &review.snippets,
        assumed_outcomes: &review.assumed_outcomes,
        caveats: &review.caveats,
        accepted_caveats: &review.accepted_caveats,
        assumed_fields: review.assumed_fields.as_deref(),
        manual_checks: &review.manual_checks,
        table: review.table.as_ref(),
    }
}

/// Leaves out the tasks, which are internal.
fn defect(finding: &FindingReport) -> FindingReport {
    FindingReport { tasks: Vec::new(), ..finding.clone() }
}

fn edit(Fix { title, defects, requirements, diff, remaining, .. }: &Fix) -> Edit<'_> {
    Edit { title, defects, requirements, diff, remaining: remaining.as_deref() }
}
