//! The report of a check with several inputs.

mod skipped;

use serde::Serialize;
use serde_json::Value;

use crate::{
    answer::{Answer, Problem, Status, note, tell},
    args::check::Checker,
    verdict::{self, CheckVerdict, Outcome},
};
pub(crate) use skipped::SkippedFiles;

/// The result for one input.
#[derive(Serialize)]
pub(crate) struct Entry {
    file: String,
    checker: Option<Checker>,
    #[serde(flatten, serialize_with = "verdict::serialize_optional")]
    verdict: Option<CheckVerdict>,
    /// The reason why the input has no report.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    #[serde(flatten)]
    report: Option<Value>,
    #[serde(skip)]
    text: String,
    /// The exit status, which `--expect` can set apart from the verdict.
    #[serde(skip)]
    status: Status,
}

#[derive(Serialize)]
struct Files<'a> {
    files: &'a [Entry],
    #[serde(flatten)]
    skipped: &'a SkippedFiles,
}

impl Entry {
    /// Records the result of a check, and prints its error or its note.
    pub(crate) fn new(
        file: &str,
        checker: Checker,
        result: Result<Outcome<impl Serialize>, Problem>,
    ) -> Self {
        let Outcome { verdict, report, answer } = match result {
            Ok(outcome) => outcome,
            Err(problem) => return Self::refused(file, Some(checker), &problem),
        };
        if let Some(sentence) = answer.note {
            note(format_args!("{file}: {sentence}"));
        }

        Self {
            file: file.into(),
            checker: Some(checker),
            verdict,
            error: None,
            report: Some(serde_json::to_value(report).expect("every key is a string")),
            text: answer.text,
            status: answer.status,
        }
    }

    /// Records an input that was not checked, and prints the reason.
    pub(crate) fn refused(file: &str, checker: Option<Checker>, problem: &Problem) -> Self {
        tell(&problem.to_string());
        Self {
            file: file.into(),
            checker,
            verdict: Some(CheckVerdict::Error),
            error: Some(problem.text()),
            report: None,
            text: String::new(),
            status: Status::BadInput,
        }
    }

    fn text(&self) -> String {
        let name = self.file.replace('\n', "\\n");
        if self.text.is_empty() {
            return format!(
                "\n{name}: {}",
                CheckVerdict::Error.headline("The file was not checked.\n")
            );
        }
        format!("\n{name}: {}", self.text)
    }
}

/// Returns the report of all inputs, with the most serious verdict and exit status.
pub(crate) fn answer(entries: &[Entry], skipped: &SkippedFiles, as_json: bool) -> Answer {
    let verdict = most_serious(entries, skipped);
    let by_seriousness = [Status::BadInput, Status::Failed, Status::Inconclusive, Status::Fine];
    let occurs = |status: &Status| {
        skipped.verdict().status() == *status || entries.iter().any(|entry| entry.status == *status)
    };
    let status = by_seriousness.into_iter().find(occurs).unwrap_or(Status::BadInput);

    let text = if as_json {
        verdict::json(verdict, Files { files: entries, skipped })
    } else {
        reports(entries, skipped, verdict)
    };
    Answer { text, note: None, status }
}

/// Returns `None` instead of a pass if a search has only answered whether its goal is reachable.
fn most_serious(entries: &[Entry], skipped: &SkippedFiles) -> Option<CheckVerdict> {
    let verdict =
        entries.iter().filter_map(|entry| entry.verdict).fold(skipped.verdict(), Ord::max);
    let all_have_one = entries.iter().all(|entry| entry.verdict.is_some());
    (all_have_one || verdict.status() != Status::Fine).then_some(verdict)
}

/// Formats the totals, the skipped files, and then the report of each input. Those that pass come last.
fn reports(entries: &[Entry], skipped: &SkippedFiles, verdict: Option<CheckVerdict>) -> String {
    let groups = [
        (Some(Status::Failed), "failed"),
        (Some(Status::BadInput), "with errors"),
        (Some(Status::Inconclusive), "inconclusive"),
        (None, "answered"),
        (Some(Status::Fine), "passed"),
    ];
    let mut totals = Vec::new();
    let mut texts = Vec::new();
    for (status, label) in groups {
        let is_member = |entry: &&Entry| entry.verdict.map(CheckVerdict::status) == status;
        let group: Vec<_> = entries.iter().filter(is_member).collect();
        totals.extend((!group.is_empty()).then(|| format!("{} {label}", group.len())));
        texts.extend(group.into_iter().map(Entry::text));
    }

    let noun = if entries.len() == 1 { "file" } else { "files" };
    let totals = format!("Checked {} {noun}: {}.", entries.len(), totals.join(", "));
    let headline = verdict.map(|verdict| verdict.headline(&totals)).unwrap_or(totals) + "\n";
    let uncovered = skipped.text();
    let gap = if uncovered.is_empty() { "" } else { "\n" };
    [&headline, gap, &uncovered, &texts.concat()].concat()
}
