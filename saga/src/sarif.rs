//! Writes reports in SARIF 2.1.0, the format that code review tools import.

use std::{collections::BTreeMap, fmt::Write};

use coordinator_workflow::FindingKind;
use serde_json::{Value, json};

use crate::{Error, FindingReport, MachineReport, Report, Verdict};

/// The id, level and description of a kind of result.
type Rule = (String, &'static str, &'static str);

/// Formats the report or error of each file as one SARIF log. Paths should be relative to the root of the repository.
///
/// A defect has the level `error`, and a requirement has the level `note`. A state machine that is not a saga is also a
/// `note`. An invalid definition or an inconclusive search is a `warning`, and marks the invocation as unsuccessful.
pub fn sarif(files: &[(&str, Result<&Report, &Error>)]) -> String {
    let mut log = Log::default();
    for (path, outcome) in files {
        match outcome {
            Ok(report) => report.machines.iter().for_each(|it| log.add_machine(path, it)),
            Err(error) => log.add_unchecked(Verdict::Invalid, path, error.line, &error.message),
        }
    }
    let rules = log.rules.iter().map(|(id, (level, text))| {
        json!({ "id": id, "shortDescription": { "text": text }, "defaultConfiguration": { "level": level } })
    });
    let driver = json!({
        "name": "Coordinator",
        "version": env!("CARGO_PKG_VERSION"),
        "rules": rules.collect::<Vec<_>>(),
    });
    let run = json!({
        "tool": { "driver": driver },
        "invocations": [{ "executionSuccessful": !log.is_incomplete }],
        "results": log.results,
    });
    let schema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";
    format!("{:#}\n", json!({ "$schema": schema, "version": "2.1.0", "runs": [run] }))
}

#[derive(Default)]
struct Log {
    rules: BTreeMap<String, (&'static str, &'static str)>,
    results: Vec<Value>,
    is_incomplete: bool,
}

impl Log {
    fn add_machine(&mut self, path: &str, machine: &MachineReport) {
        let summary = format!("{}: {}", machine.name, machine.summary);
        self.add_unchecked(machine.verdict, path, machine.line, &summary);
        for finding in machine.defects.iter().chain(&machine.requirements) {
            self.add(rule(finding.kind), path, finding.line, &message(finding));
        }
    }

    fn add_unchecked(&mut self, verdict: Verdict, path: &str, line: u32, text: &str) {
        let (id, level, description) = match verdict {
            Verdict::Passed | Verdict::Defects => return,
            Verdict::Inconclusive => ("inconclusive", "warning", "The search stopped early"),
            Verdict::Invalid => ("invalid", "warning", "The definition cannot be checked"),
            Verdict::NotASaga => ("not-a-saga", "note", "The workflow does not look like a saga"),
        };
        self.is_incomplete |= verdict != Verdict::NotASaga;
        self.add((id.into(), level, description), path, line, &escape(text));
    }

    fn add(&mut self, (id, level, description): Rule, path: &str, line: u32, text: &str) {
        let location = json!({
            "artifactLocation": { "uri": uri(path) },
            "region": { "startLine": line.max(1) },
        });
        self.results.push(json!({
            "ruleId": id,
            "level": level,
            "message": { "text": text },
            "locations": [{ "physicalLocation": location }],
        }));
        self.rules.insert(id, (level, description));
    }
}

fn message(finding: &FindingReport) -> String {
    let mut text = format!("{}.", finding.message);
    if !finding.failures.is_empty() {
        _ = write!(text, "\nRun: {}.", finding.failures.join("; "));
    }
    if !finding.depends_on.is_empty() {
        _ = write!(text, "\nDepends on the conditions of {}.", finding.depends_on.join(", "));
    }
    _ = write!(text, "\nFix: {}.", finding.fix);
    // A review tool cannot follow a link that is relative to the site.
    let link = finding
        .link
        .as_ref()
        .filter(|it| it.contains("://"))
        .map(|link| format!("\n[Watch the run]({link})"));
    escape(&text) + &link.unwrap_or_default()
}

/// Escapes square brackets, with which a step's name could otherwise form a link (section 3.11.6).
fn escape(text: &str) -> String {
    text.replace('\\', "\\\\").replace('[', "\\[").replace(']', "\\]")
}

fn uri(path: &str) -> String {
    let path = path.replace('\\', "/");
    let has_drive = matches!(path.as_bytes(), [b'A'..=b'Z' | b'a'..=b'z', b':', b'/', ..]);
    let (mut uri, rest) = match path.strip_prefix('/') {
        Some(rest) => ("file:///".into(), rest),
        None if has_drive => (format!("file:///{}", &path[..2]), &path[2..]),
        None => (String::new(), path.trim_start_matches("./")),
    };
    for byte in rest.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~/".contains(&byte) {
            uri.push(byte.into());
        } else {
            _ = write!(uri, "%{byte:02X}");
        }
    }
    uri
}

fn rule(kind: FindingKind) -> Rule {
    let description = match kind {
        FindingKind::UncaughtError => "An error is not caught",
        FindingKind::SkippedCompensation => "A handler does not compensate every step",
        FindingKind::IgnoredFailure => "The saga succeeds although a step has failed",
        FindingKind::NoCompensation => "A step has no compensation",
        FindingKind::FailedCompensation => "A failed compensation is not retried or handed over",
        FindingKind::UnknownPivot => "The saga gives up while the result of its pivot is unknown",
        FindingKind::FailureAfterPivot => "The saga gives up after its pivot",
        FindingKind::UncompensatedBranch => "A branch ends the saga without compensating",
        FindingKind::Deadline => "The deadline ends the saga without compensating",
        FindingKind::Cancellation => "A cancellation ends the saga without compensating",
        FindingKind::NoTimeout => "A task has no timeout",
        FindingKind::EndlessLoop => "The saga can loop forever",
        FindingKind::NotIdempotent => "A task that is not idempotent is repeated",
        FindingKind::MustBeIdempotent => "A task must be idempotent",
        FindingKind::MustTolerateNothingToUndo => "A compensation must accept nothing to undo",
        FindingKind::MustRejectLateRequest => "A service must reject a late request",
        FindingKind::MustSucceed => "A task must succeed in the end",
        _ => "The saga can end half done",
    };
    let id = json!(kind).as_str().unwrap_or_default().into();
    (id, if kind.is_defect() { "error" } else { "note" }, description)
}
