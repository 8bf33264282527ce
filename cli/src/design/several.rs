//! `design check` with several files.

use coordinator_core::design::DesignReport;
use serde::Serialize;

use super::{check_file, text};
use crate::{
    answer::{Answer, Status, printable, tell},
    args::design as args,
    base_url::BaseUrl,
    verdict,
};

#[derive(Serialize)]
struct Files<'a> {
    files: &'a [Entry<'a>],
}

#[derive(Serialize)]
struct Entry<'a> {
    file: &'a str,
    check_status: Status,
    /// The reason why the file has no report.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<String>,
    #[serde(flatten)]
    report: Option<DesignReport>,
}

/// Checks every file, even if some are invalid.
pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Answer {
    let files: Vec<_> = args.files.iter().map(|file| Entry::new(file, args, base)).collect();
    let status = Status::most_serious(files.iter().map(|entry| entry.check_status));
    let text = if args.json {
        verdict::json(status, Files { files: &files })
    } else {
        printable(&reports(&files, status))
    };
    Answer { text, note: None, status }
}

impl<'a> Entry<'a> {
    fn new(file: &'a str, args: &args::Check, base: &BaseUrl) -> Self {
        match check_file(file, args, base) {
            Ok((check_status, report)) => {
                Self { file, check_status, error: None, report: Some(report) }
            }
            Err(problem) => {
                tell(&problem.to_string());
                let error = Some(problem.text());
                Self { file, check_status: Status::BadInput, error, report: None }
            }
        }
    }

    fn text(&self) -> String {
        let report = match &self.report {
            Some(report) => text(report, self.check_status),
            None => verdict::headline(self.check_status, false, "The file was not checked.\n"),
        };
        format!("\n{}: {report}", self.file.replace('\n', "\\n"))
    }
}

/// Formats the totals, and then the report of each file. Those that pass come last.
fn reports(files: &[Entry<'_>], status: Status) -> String {
    let groups = [
        (Status::Failed, "failed"),
        (Status::BadInput, "with errors"),
        (Status::Inconclusive, "inconclusive"),
        (Status::Fine, "passed"),
    ];
    let mut totals = Vec::new();
    let mut texts = Vec::new();
    for (own, label) in groups {
        let group: Vec<_> = files.iter().filter(|entry| entry.check_status == own).collect();
        totals.extend((!group.is_empty()).then(|| format!("{} {label}", group.len())));
        texts.extend(group.into_iter().map(Entry::text));
    }

    let has_caveats =
        files.iter().flat_map(|entry| &entry.report).any(|report| !report.caveats.is_empty());
    let totals = format!("Checked {} files: {}.\n", files.len(), totals.join(", "));
    verdict::headline(status, has_caveats, &totals) + &texts.concat()
}
