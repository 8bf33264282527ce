//! The text format of `saga check`.

mod accepted;
mod brief;
mod caveats;
mod code;
mod failures;
pub(super) mod summary;

use coordinator_explain::report::grouped;
use coordinator_saga::{
    AssumptionRow, FindingReport, Fix, MachineReview, Review, Verdict, table::FailureTable,
};
use serde_json::Value;

use super::source::Source;
use crate::{
    answer::table,
    args::saga::{Bounds, Selection},
    shell::{file_argument, word},
    verdict::CheckVerdict,
};

/// The number of characters that are shown of a line of a diff or of code. A minified file is a
/// single line.
const MAX_LINE: usize = 240;

/// Lines that belong together.
type Paragraph = Vec<String>;

/// Escapes the characters with which a name could control the terminal or start a line.
pub(super) fn plain(text: &str) -> String {
    let mut plain = String::new();
    for letter in text.chars() {
        let is_separator = matches!(letter, '\u{2028}' | '\u{2029}');
        if (letter.is_control() && letter != '\t') || is_separator {
            plain.extend(letter.escape_unicode());
        } else {
            plain.push(letter);
        }
    }
    plain
}

/// Escapes the lines of paragraphs, and separates the paragraphs that have any.
pub(super) fn join(paragraphs: &[Paragraph]) -> String {
    let lines = |lines: &Paragraph| lines.iter().map(|it| plain(it) + "\n").collect();
    paragraphs.iter().filter(|it| !it.is_empty()).map(lines).collect::<Vec<String>>().join("\n")
}

/// Puts a heading above some lines, unless there are none.
pub(super) fn section(heading: &str, lines: impl IntoIterator<Item = String>) -> Paragraph {
    let lines: Paragraph = [heading.into()].into_iter().chain(lines).collect();
    if lines.len() > 1 { lines } else { Vec::new() }
}

pub(super) fn count(number: usize, singular: &str, plural: &str) -> String {
    format!("{number} {}", if number == 1 { singular } else { plural })
}

/// The files and the command line that a report refers to.
pub(super) struct Text<'a> {
    file: &'a str,
    /// The file of assumptions, if there is one.
    assumptions: Option<&'a str>,
    /// The arguments with which `saga fix` sees the same findings.
    arguments: String,
    /// The text of the file, if the saga is written as code.
    code: Option<&'a str>,
    is_verbose: bool,
}

impl<'a> Text<'a> {
    pub(super) fn new(source: &'a Source<'_>, selection: &Selection, bounds: &Bounds) -> Self {
        let file = if source.file == "-" { "FILE".into() } else { file_argument(source.file) };
        let named = [("--machine", &selection.machine), ("--assumptions", &selection.assumptions)];
        let named = named
            .into_iter()
            .filter_map(|(flag, it)| Some(format!("{flag}={}", word(it.as_ref()?))));
        let templates = source.templates.iter().map(|it| format!("--template={}", word(it)));
        let arguments: Vec<String> =
            [file].into_iter().chain(templates).chain(named).chain(bounds.flags()).collect();

        Self {
            file: source.file,
            assumptions: source.saved_in.as_deref(),
            arguments: arguments.join(" "),
            code: None,
            is_verbose: false,
        }
    }

    /// Sets whether every finding, diff, assumption and bound is printed in full.
    pub(super) fn verbose(self, is_verbose: bool) -> Self {
        Self { is_verbose, ..self }
    }

    /// Formats a review below its verdict.
    pub(super) fn with_verdict(&self, review: &Review, verdict: CheckVerdict) -> String {
        let text = self.review(review);
        let text = match review.machines.len() {
            _ if text.is_empty() => return text,
            1 => text,
            // The verdict of the first state machine may differ from that of the file.
            machines => format!("The file has {machines} state machines.\n\n{text}"),
        };
        verdict.headline(&text)
    }

    /// Formats a review. The errors of invalid state machines belong on standard error, and are
    /// left out.
    pub(super) fn review(&self, review: &Review) -> String {
        let valid = review.machines.iter().filter(|it| it.verdict != Verdict::Invalid);
        let mut paragraphs: Vec<Paragraph> = valid.flat_map(|it| self.machine(it)).collect();
        if review.machines.len() > 1 {
            paragraphs.push(summary::machines(review));
        }
        join(&paragraphs)
    }

    fn machine(&self, review: &MachineReview) -> Vec<Paragraph> {
        if !self.is_verbose {
            return self.brief(review);
        } else if self.code.is_some() {
            return self.function(review);
        }

        let mut paragraphs = vec![[self.answer(review), conditions(review)].concat()];

        // Defects and questions are more urgent than the conditions of a pass.
        let is_sound = review.verdict == Verdict::Passed || review.has_caveats();
        paragraphs.extend(is_sound.then(|| self.caveats(review)));
        paragraphs.extend(is_sound.then(|| self.manual_checks(review)));

        for (indices, edit) in review.defect_groups() {
            let defect =
                |index: &usize| self.defect(index + 1, &review.defects[*index], edit.is_none());
            paragraphs.push(indices.iter().flat_map(defect).collect());
            paragraphs.extend(edit.map(|it| fix(review, it)));
        }

        let (of_requirements, of_defects): (Vec<&Fix>, Vec<&Fix>) =
            review.fixes.iter().partition(|it| it.defects.is_empty());
        let how_to_apply = || vec![self.how_to_apply()];
        paragraphs.extend((!of_defects.is_empty()).then(how_to_apply));

        paragraphs.extend(self.questions(review));
        paragraphs.extend((!is_sound).then(|| self.caveats(review)));
        paragraphs.extend(self.accepted_and_warnings(review));
        paragraphs.push(self.how_to_accept(review));
        paragraphs.extend((!is_sound).then(|| self.manual_checks(review)));

        paragraphs.push(self.requirements(review));
        paragraphs.extend(of_requirements.iter().map(|it| fix(review, it)));
        paragraphs
            .extend((of_defects.is_empty() && !of_requirements.is_empty()).then(how_to_apply));

        paragraphs.push(self.assumptions(&review.assumptions));
        paragraphs.push(bounds(review));
        paragraphs.push(links("Defect", (1..).zip(&review.defects)));
        paragraphs
    }

    fn how_to_apply(&self) -> String {
        format!("To apply the fixes: coordinator saga fix {} --write", self.arguments)
    }

    /// Returns `file:line`, or only the file if the line is unknown.
    fn place(&self, line: u32) -> String {
        if line == 0 { self.file.into() } else { format!("{}:{line}", self.file) }
    }

    /// Returns the conclusion about a state machine, and its reason where that says more.
    pub(super) fn answer(&self, review: &MachineReview) -> Paragraph {
        let MachineReview { name, line, summary, verdict, .. } = review;
        let first = |text: &str| format!("{}: {name}: {text}.", self.place(*line));
        match verdict {
            _ if review.has_caveats() || review.awaits_answers() => vec![first(&review.headline)],
            Verdict::Passed => vec![first(summary)],
            Verdict::Defects if !review.stopped_early => vec![first(&review.headline)],
            // The summary repeats the first gap, and the gaps are listed with their lines.
            Verdict::Inconclusive if !review.gaps.is_empty() => vec![first(&review.headline)],
            _ => vec![first(&review.headline), format!("  {summary}.")],
        }
    }

    pub(super) fn defect(
        &self,
        number: usize,
        defect: &FindingReport,
        has_advice: bool,
    ) -> Paragraph {
        let FindingReport { line, message, fix, failures, link, .. } = defect;
        let mut lines = vec![format!("{}: defect {number}: {message}.", self.place(*line))];
        lines.extend(self.quotation(*line));

        let mut add = |label: &str, text: &str| lines.push(format!("  {label:6}{text}"));
        if failures.is_empty() {
            add("When:", if self.code.is_some() { "no call fails" } else { "no task fails" });
        }
        for (place, failure) in failures.iter().enumerate() {
            add(if place == 0 { "When:" } else { "then" }, failure);
        }

        if has_advice {
            add("Fix:", &format!("{fix}."));
        }

        match link {
            // Links are listed after the bounds.
            Some(_) => {}
            None if self.code.is_some() => add("Run:", "too long for a link"),
            None => {
                add("Run:", &format!("coordinator saga run {} --finding {number}", self.arguments));
            }
        }

        lines
    }

    pub(super) fn questions(&self, review: &MachineReview) -> Vec<Paragraph> {
        let mut paragraphs = Vec::new();
        for (number, question) in (1..).zip(&review.questions) {
            let mut lines = vec![
                format!("{}:{}: question {number}: {}", self.file, question.line, question.text),
                format!("  {}.", question.reason),
            ];
            lines.extend(question.consequence.iter().map(|it| format!("  {it}.")));
            lines.extend(question.defects.iter().map(|it| format!("  - {it}.")));
            paragraphs.push(lines);
        }
        if paragraphs.is_empty() {
            return paragraphs;
        }

        let needs_file = self.assumptions.is_none()
            && self.file != "-"
            && review.questions[0].claim == coordinator_saga::Question::IS_SAGA;
        let heading = match self.assumptions {
            Some(path) => {
                format!("To answer, put this in {path}, and keep one word of `yes or no`:")
            }
            // This is mostly asked in a folder, for which `--save-assumptions` does not work.
            None if needs_file => format!(
                "To answer, put this in {}{}, and keep one word of `yes or no`:",
                self.file,
                coordinator_saga::Assumptions::SUFFIX
            ),
            None => {
                "To answer, use --save-assumptions, and keep one word of `yes or no` in its file:"
                    .into()
            }
        };

        // A JSON string is a YAML key, whatever it contains.
        let keys = ["  answers:".into(), format!("    {}:", Value::from(&*review.name))];
        let answers = review
            .questions
            .iter()
            .map(|it| format!("      {}: yes or no", Value::from(&*it.claim)));
        let version = needs_file.then(|| "  version: 1".into());
        paragraphs.push(section(&heading, version.into_iter().chain(keys).chain(answers)));
        paragraphs
    }

    fn requirements(&self, review: &MachineReview) -> Paragraph {
        let requirement = |index: &usize| {
            let FindingReport { line, message, .. } = &review.requirements[*index];
            let number = review.defects.len() + index + 1;
            format!("    {}:{line}: requirement {number}: {message}.", self.file)
        };
        let lines = review.services.iter().flat_map(|group| {
            [format!("  {}", group.service)]
                .into_iter()
                .chain(group.requirements.iter().map(requirement))
        });
        section("Requirements on the services, which do not fail the check:", lines)
    }

    fn assumptions(&self, rows: &[AssumptionRow]) -> Paragraph {
        if rows.is_empty() {
            return Vec::new();
        }
        let heading = match self.assumptions {
            Some(path) => format!("Assumptions (to correct them, edit {path}):"),
            None => {
                "Assumptions (to correct them, use --save-assumptions and edit the file):".into()
            }
        };
        let cells = |row: &AssumptionRow| {
            let source =
                if row.is_inferred { format!("inferred: {}", row.reason) } else { "saved".into() };
            [row.line.to_string(), row.task.clone(), row.assumption.to_string(), source]
        };
        let header = ["line", "task", "role", "source"].map(String::from);
        let rows: Vec<_> = [header].into_iter().chain(rows.iter().map(cells)).collect();
        section(&heading, table(&rows))
    }
}

/// Returns the lines below the conclusion: the way to see an outage, and the fields and roles on
/// which a pass relies.
fn conditions(review: &MachineReview) -> Paragraph {
    let mut lines = Vec::new();
    if review.has_unwatched_outage {
        lines.push("  Add --strict for the run of the outage.".into());
    }
    if review.verdict != Verdict::Defects {
        lines.extend(review.assumed_fields.iter().map(|sentence| format!("  {sentence}.")));
    }

    let is_pasted = review.table.as_ref().is_some_and(|table| table.is_pasted);
    lines.extend(is_pasted.then(|| format!("  {}.", FailureTable::PASTED)));
    lines
}

/// Lists the links of some numbered findings.
fn links<'a>(noun: &str, findings: impl Iterator<Item = (usize, &'a FindingReport)>) -> Paragraph {
    let lines = findings.filter_map(|(number, finding)| {
        Some([format!("{noun} {number}:"), format!("  Run:  {}", finding.link.as_ref()?)])
    });
    lines.flatten().collect()
}

fn fix(review: &MachineReview, fix: &Fix) -> Paragraph {
    let title = format!("Fix for {}: {}.", review.fixed_by(fix), fix.title);
    let line = |line: &str| format!("  {}", shortened(line));
    let remaining = fix.remaining.iter().map(|it| format!("  Left to do: {it}."));
    [title].into_iter().chain(fix.diff.lines().map(line)).chain(remaining).collect()
}

fn bounds(review: &MachineReview) -> Paragraph {
    let heading = match review.states {
        0 => "Notes:".into(),
        states => format!("Bounds ({} states searched):", grouped(states.into())),
    };
    section(&heading, review.bounds.iter().map(|it| format!("  {it}.")))
}

fn shortened(line: &str) -> String {
    match line.char_indices().nth(MAX_LINE) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.into(),
    }
}
