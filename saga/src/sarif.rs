//! Writes reports in SARIF 2.1.0, the format that code review tools import.

mod location;
mod rules;

use std::{collections::BTreeMap, fmt::Write};

use location::File;
use rules::Rule;
use serde_json::{Value, json};

use crate::{
    AcceptedFinding, Caveat, Code, Error, FindingReport, MachineReview, Question, Review, Snippet,
    Verdict, edit::CRC, error::with_visible_direction,
};

const SCHEMA: &str =
    "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

/// A SARIF log of any number of files, with the fields that GitHub's code scanning requires.
///
/// A defect has the level `error`, or `warning` if its check is inconclusive. A requirement is a
/// `note`, as is a state machine that is not a saga. An invalid definition or an inconclusive
/// search is a `warning`, and marks the invocation as unsuccessful. An open question is a
/// `warning`, and leaves the invocation successful.
///
/// A fingerprint depends on the path, the state machine, the rule and the name of the state, but
/// not on the layout.
#[derive(Clone, Debug, Default)]
pub struct SarifLog {
    rules: BTreeMap<String, Rule>,
    results: Vec<Value>,
    /// The number of results with each hash.
    hashes: BTreeMap<u32, usize>,
    is_incomplete: bool,
    assumed_outcomes: Vec<String>,
}

/// A result, before it is located in its file.
struct Entry<'a> {
    rule: Rule,
    level: &'static str,
    text: String,
    line: u32,
    /// The column, or 0 if it is unknown.
    column: u32,
    machine: &'a str,
    /// The state, claim or message that tells the result from others of its rule.
    subject: &'a str,
}

impl SarifLog {
    /// Adds the results of a file. The path should be relative to the root of the repository.
    pub fn add_review(&mut self, path: &str, source: &str, review: &Review) {
        let file = File::new(path, Some(source));
        for machine @ MachineReview {
            name,
            questions,
            gaps,
            caveats,
            stopped_early,
            accepted,
            warnings,
            source_warnings,
            ..
        } in &review.machines
        {
            if machine.has_caveats() {
                self.add_open_verdict(&file, machine);
            } else if gaps.is_empty() && (*stopped_early || questions.is_empty()) {
                self.add_verdict(&file, machine);
            }

            for Error { line, message, .. } in gaps {
                self.is_incomplete = true;
                let entry = Entry::new(rules::unchecked_code(), escape(message), *line);
                self.add(&file, Entry { machine: name, subject: message, ..entry });
            }
            self.add_code(path, &file, machine);

            for caveat @ Caveat { line, message, .. } in caveats {
                let text = escape(&format!("{message}. {}", caveat.remedies()));
                let entry = Entry::new(rules::unchecked_data(), text, *line);
                self.add(&file, Entry { machine: name, subject: message, ..entry });
            }

            self.add_findings(&file, machine);
            for finding in accepted {
                self.add_accepted(&file, name, finding);
            }

            for warning in warnings {
                let entry = Entry::new(rules::unused_assumption(), escape(warning), machine.line);
                self.add(&file, Entry { machine: name, subject: warning, ..entry });
            }
            for Error { line, message, .. } in source_warnings {
                let entry = Entry::new(rules::repeated_comment(), escape(message), *line);
                self.add(&file, Entry { machine: name, subject: message, ..entry });
            }
            for question in questions {
                self.add_question(&file, name, question);
            }
        }
    }

    /// Adds a file that could not be checked, with its text if that could be read.
    pub fn add_error(&mut self, path: &str, source: Option<&str>, error: &Error) {
        self.is_incomplete = true;
        let entry = Entry::new(rules::invalid(), escape(&error.message), error.line);
        self.add(&File::new(path, source), Entry { column: error.column, ..entry });
    }

    /// Adds a warning about a file that was not checked although it may be an input. The invocation
    /// stays successful.
    pub fn add_skipped_file(&mut self, path: &str, message: &str) {
        self.add(&File::new(path, None), Entry::new(rules::skipped_file(), escape(message), 1));
    }

    /// Returns the log as JSON.
    pub fn finish(mut self) -> String {
        // Either every result of a run has this property, or none does.
        if self.results.iter().any(|it| it.get("suppressions").is_some()) {
            for result in self.results.iter_mut().filter(|it| it.get("suppressions").is_none()) {
                result["suppressions"] = json!([]);
            }
        }

        let driver = json!({
            "name": "Coordinator",
            "version": env!("CARGO_PKG_VERSION"),
            "rules": self.rules.values().map(Rule::to_json).collect::<Vec<_>>(),
        });
        let mut run = json!({
            "tool": { "driver": driver },
            "invocations": [{ "executionSuccessful": !self.is_incomplete }],
            "columnKind": "utf16CodeUnits",
            "results": self.results,
        });
        if !self.assumed_outcomes.is_empty() {
            run["properties"] = json!({ "assumedOutcomes": self.assumed_outcomes });
        }
        format!("{:#}\n", json!({ "$schema": SCHEMA, "version": "2.1.0", "runs": [run] }))
    }

    /// Adds a result for a state machine that has neither passed nor failed.
    fn add_verdict(&mut self, file: &File<'_>, machine: &MachineReview) {
        let rule = match machine.verdict {
            Verdict::Passed | Verdict::Defects => return,
            Verdict::Inconclusive => rules::inconclusive(),
            Verdict::Invalid => rules::invalid(),
            Verdict::NotASaga => rules::not_a_saga(),
        };
        self.is_incomplete |= machine.verdict != Verdict::NotASaga;
        let text = escape(&format!("{}: {}", machine.name, machine.summary));
        self.add(file, Entry { machine: &machine.name, ..Entry::new(rule, text, machine.line) });
    }

    /// Adds the verdict that open caveats give. Like a question, it leaves the invocation
    /// successful.
    fn add_open_verdict(&mut self, file: &File<'_>, machine: &MachineReview) {
        let level = if machine.verdict == Verdict::Defects { "error" } else { "warning" };
        let text = escape(&format!("{}: {}", machine.name, machine.headline));
        let entry = Entry::new(rules::inconclusive(), text, machine.line);
        self.add(file, Entry { level, machine: &machine.name, ..entry });
    }

    /// Adds the cautions, the snippets and the assumed outcomes of code.
    fn add_code(&mut self, path: &str, file: &File<'_>, review: &MachineReview) {
        let machine = &review.name;
        for caution in &review.cautions {
            let other =
                caution.file.as_ref().map(|name| File::new(&Code::beside(path, name), None));
            let text = escape(&format!("{}. {}", caution.message, caution.fix));
            let entry = Entry::new(rules::unchecked_code(), text, caution.line);
            let entry = Entry { machine, subject: &caution.message, ..entry };
            self.add(other.as_ref().unwrap_or(file), entry);
        }
        for Snippet { instruction, code } in &review.snippets {
            let text = escape(&format!("{instruction}:\n{code}"));
            let entry = Entry::new(rules::unchecked_code(), text, review.line);
            self.add(file, Entry { level: "note", machine, subject: instruction, ..entry });
        }
        // A result would be an alert, which a pass must not raise.
        self.assumed_outcomes.extend_from_slice(&review.assumed_outcomes);
    }

    fn add_findings(&mut self, file: &File<'_>, machine: &MachineReview) {
        // A review tool may block a change for an error, so an uncertain defect must not be one.
        let level = if machine.verdict == Verdict::Inconclusive { "warning" } else { "error" };
        let defects = machine.defects.iter().map(|it| (it, level));
        let requirements = machine.requirements.iter().map(|it| (it, "note"));
        for (finding, level) in defects.chain(requirements) {
            let entry = Entry::new(rules::of_finding(finding.kind), message(finding), finding.line);
            let subject = &finding.subject;
            self.add(file, Entry { level, machine: &machine.name, subject, ..entry });
        }
    }

    fn add_accepted(&mut self, file: &File<'_>, machine: &str, accepted: &AcceptedFinding) {
        let AcceptedFinding { finding, acceptance } = accepted;
        let entry = Entry::new(rules::of_finding(finding.kind), message(finding), finding.line);
        self.add(file, Entry { level: "error", machine, subject: &finding.subject, ..entry });
        if let Some(result) = self.results.last_mut() {
            result["suppressions"] = json!([{ "kind": "external", "status": "accepted", "justification": acceptance.reason }]);
        }
    }

    fn add_question(&mut self, file: &File<'_>, machine: &str, question: &Question) {
        let Question { claim, text, reason, line, consequence, defects, .. } = question;
        let mut text = format!("{text}\nReason: {reason}.");
        if let Some(consequence) = consequence {
            _ = write!(text, "\n{consequence}.");
        }
        for defect in defects {
            _ = write!(text, "\n- {defect}.");
        }
        let key = crate::assumptions::scalar(claim);
        _ = write!(text, "\nAnswer in the assumptions file, for {machine}: `{key}: yes` or `no`.");
        let entry = Entry::new(rules::open_question(), escape(&text), *line);
        self.add(file, Entry { machine, subject: claim, ..entry });
    }

    fn add(&mut self, file: &File<'_>, entry: Entry<'_>) {
        let Entry { rule, level, text, line, column, machine, subject } = entry;
        let hash = CRC.checksum([&file.uri, machine, &rule.id, subject].join("\0").as_bytes());
        // The count keeps results distinct even if their hashes collide.
        let count = self.hashes.entry(hash).and_modify(|it| *it += 1).or_insert(1);

        let location = json!({
            "artifactLocation": { "uri": file.uri },
            "region": file.region(line, column, subject),
        });
        self.results.push(json!({
            "ruleId": rule.id,
            "level": level,
            "message": { "text": double_braces(&with_visible_direction(&text)) },
            "locations": [{ "physicalLocation": location }],
            // GitHub ignores every other key.
            "partialFingerprints": { "primaryLocationLineHash": format!("{hash:08x}:{count}") },
        }));
        self.rules.insert(rule.id.clone(), rule);
    }
}

impl Entry<'_> {
    const fn new(rule: Rule, text: String, line: u32) -> Self {
        Self { level: rule.level, rule, text, line, column: 0, machine: "", subject: "" }
    }
}

fn message(finding: &FindingReport) -> String {
    let mut text = format!("{}.", finding.message);
    if !finding.failures.is_empty() {
        _ = write!(text, "\nRun: {}.", finding.failures.join("; "));
    }
    _ = write!(text, "\nFix: {}.", finding.fix);

    // A review tool cannot follow a link that is relative to the site.
    let link = finding
        .link
        .as_ref()
        .filter(|it| it.contains("://"))
        .map(|link| format!("\n[Watch the run]({link}?autoplay)"));
    escape(&text) + &link.unwrap_or_default()
}

/// Escapes square brackets, with which a step's name could otherwise form a link (section 3.11.6).
fn escape(text: &str) -> String {
    text.replace('\\', "\\\\").replace('[', "\\[").replace(']', "\\]")
}

/// Escapes braces, which would otherwise form a placeholder (section 3.11.5).
fn double_braces(text: &str) -> String {
    text.replace('{', "{{").replace('}', "}}")
}
