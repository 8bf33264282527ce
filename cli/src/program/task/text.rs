//! Formats the results of a task. A terminal shows the end of a long text, so a failure ends with
//! the broken rule and the learner's line, and a pass with its limits.

use std::fmt::Write;

use coordinator_engine::scenario::Link;
use coordinator_explain::story::{Ending, Explanation};
use coordinator_program::{BrokenRule, CheckOutcome, CheckResult, Hint, Task};
use coordinator_protocols::protocol::PropertyId;

use super::{Graded, checklist::Checklist, failed_check};
use crate::{
    answer::wrapped,
    explain,
    lab::story::Story,
    verdict::{CheckVerdict, STRICT_FAILURE},
};

/// The number of columns of the rule and the excerpt.
pub(super) const WIDTH: usize = 80;
/// The number of source lines that are shown on each side of the marked one.
const CONTEXT: usize = 2;

pub(super) struct Text<'a> {
    pub(super) task: &'a Task,
    pub(super) graded: &'a Graded,
    pub(super) source: Option<&'a str>,
}

impl Text<'_> {
    pub(super) fn render(&self, verdict: CheckVerdict) -> String {
        let report = &self.graded.task;
        let body = failed_check(&report.outcome)
            .map_or_else(|| self.all_checks(), |failed| self.failure(failed));
        let text = format!("Task {}: {}\n{body}", self.task.number, self.task.title);

        match report.caveats.first() {
            Some(caveat) => format!("{}\n{text}", verdict.headline(caveat)),
            None if verdict != report.verdict() => {
                format!("{}\n{text}", verdict.headline(STRICT_FAILURE))
            }
            None => verdict.headline(&text),
        }
    }

    /// Returns whether the broken rule is about an error, which it then describes alone.
    fn has_slip(&self) -> bool {
        self.graded.task.broken_rule.as_ref().is_some_and(|rule| rule.is_error)
    }

    /// Returns the heading and the text of an error that breaks no rule, and of each caveat that
    /// the headline does not state.
    pub(super) fn notices(&self) -> impl Iterator<Item = (&'static str, &String)> {
        let report = &self.graded.task;
        let error = report.error.iter().filter(|_| !self.has_slip()).map(|error| ("Error", error));
        let caveats = report.caveats.iter().skip(1).map(|caveat| ("Also", caveat));
        error.chain(caveats)
    }

    fn printed_notices(&self) -> String {
        self.notices().map(|(heading, text)| paragraph(&format!("{heading}: {text}"))).collect()
    }

    /// Describes a pass or an inconclusive result.
    fn all_checks(&self) -> String {
        let report = &self.graded.task;
        let checks = report.outcome.checks.iter();
        let mut text = String::from("\n");
        text.extend(checks.filter(|check| check.result != CheckResult::Skipped).map(check));
        text.extend([self.checklist(), self.warning(), self.printed_notices()]);

        if !report.outcome.passed {
            return text + &self.counts();
        }
        text.extend(report.exclusions.iter().map(|exclusion| paragraph(exclusion)));
        let _ = writeln!(text, "\nEvery check passed.\n{}", report.bounds_summary);
        text
    }

    fn failure(&self, failed: &CheckOutcome) -> String {
        let report = &self.graded.task;
        let broken = report.broken_rule.as_ref();
        let mut text = [self.checklist(), self.warning(), self.counts()].concat();

        let is_unmet = |check: &&CheckOutcome| {
            matches!(check.result, CheckResult::Failed | CheckResult::Inconclusive)
        };
        let (run, link) = self.run(failed);
        for unmet in report.outcome.checks.iter().filter(is_unmet) {
            // The explanation of a check refers to its own run, which may have been left out.
            let is_shown =
                unmet != failed || failed.link.is_none() || link == failed.link.as_deref();
            let is_repeat =
                self.has_slip() && unmet.because.as_deref() == Some(PropertyId::Runs.code());
            let why = if is_shown && !is_repeat { unmet.why.clone() } else { None };
            text += &check(&CheckOutcome { why, ..unmet.clone() });
        }

        text += &run;

        for hint in &failed.hints {
            let advice = [&hint.nudge, &hint.point].into_iter().flatten().map(String::as_str);
            let advice = advice.collect::<Vec<_>>().join(" ");
            text += &paragraph(&format!("{}: {advice}", heading(hint, broken)));
        }
        text += &self.printed_notices();
        text.extend(broken.map(|rule| self.rule("Broken rule", rule)));
        text
    }

    /// Describes the run that shows a failure, and returns its link.
    pub(super) fn run<'a>(&'a self, failed: &'a CheckOutcome) -> (String, Option<&'a str>) {
        let broken = self.graded.task.broken_rule.as_ref();
        let rule_link = broken.and_then(|rule| rule.link.as_deref());
        // The story of the run would only end with the same error again.
        if self.has_slip() {
            return (broken.map_or_default(earlier), rule_link);
        }

        let rule_run = rule_link.and_then(parse);
        let check_run = failed.link.as_deref().and_then(parse);
        let breaks_rule = (rule_run.as_ref().zip(check_run.as_ref()))
            .is_some_and(|(rule_run, check_run)| rule_run.scenario == check_run.scenario);

        // If a check requires a run that does not exist, its own run is only an example, which may
        // well be right.
        let is_example =
            self.task.checks.iter().any(|check| check.name == failed.name && check.finds);
        let explanation = self.graded.explanation.as_ref();
        let explanation = explanation.filter(|explanation| !is_example || went_wrong(explanation));
        let is_irrelevant = is_example && explanation.is_none() && broken.is_some() && !breaks_rule;

        if !is_irrelevant && let Some(run) = check_run {
            let summary =
                explanation.and_then(|explanation| explain::summary(explanation, run.cursor));
            let mut text = summary.map_or_default(|summary| format!("\n{summary}"));
            text += &Story::until(&run.scenario, run.cursor, failed.because.as_deref()).text();
            if !breaks_rule {
                text.extend(broken.map(earlier));
            }
            return (text, failed.link.as_deref());
        }
        let text = match rule_run {
            Some(run) => {
                let story = Story::until(&run.scenario, run.cursor, None).text();
                format!("\nA run that breaks the rule:{story}")
            }
            None => broken.map_or_default(earlier),
        };
        (text, rule_link)
    }

    /// Quotes a rule, shows the marked line, and describes the reaction.
    fn rule(&self, heading: &str, rule: &BrokenRule) -> String {
        // The variables come first, because there may be a screenful of them.
        let mut text = String::new();
        if !rule.variables.is_empty() {
            text += "\nVariables before the reaction below:\n";
        }
        for variable in &rule.variables {
            let _ = writeln!(text, "  {variable}");
        }

        let is_own = rule.task == self.task.number;
        let origin = if is_own { String::new() } else { format!(" of task {}", rule.task) };
        text += &paragraph(&format!("{heading}{origin}: “{}”", rule.sentence));
        if let Some(place) = place(rule) {
            let _ = writeln!(text, "\nLine {place}:");
        }
        text.extend(self.source.zip(rule.line).map(|(source, line)| excerpt(source, line)));
        text + &paragraph(&rule.what)
    }

    fn warning(&self) -> String {
        let describe = |rule| earlier(rule) + &self.rule("Warning about this rule", rule);
        self.graded.task.warning.as_ref().map_or_default(describe)
    }

    fn checklist(&self) -> String {
        Checklist::of(&self.graded.task).map_or_default(|list| list.text())
    }

    fn counts(&self) -> String {
        let checks = &self.graded.task.outcome.checks;
        let labels = [
            (CheckResult::Passed, "passed"),
            (CheckResult::Failed, "failed"),
            (CheckResult::Inconclusive, "inconclusive"),
            (CheckResult::Skipped, "not run"),
        ];
        let counts = labels.into_iter().filter_map(|(result, label)| {
            let count = checks.iter().filter(|check| check.result == result).count();
            (count > 0).then(|| format!("{count} {label}"))
        });
        format!("\nChecks: {}.\n", counts.collect::<Vec<_>>().join(", "))
    }
}

/// Returns the heading of a hint. A hint is chosen for the run of the failed check, which can show
/// another mistake than the marked one.
fn heading(hint: &Hint, broken: Option<&BrokenRule>) -> String {
    let Some(marked) = broken.and_then(|rule| rule.role.as_deref()) else { return "Hint".into() };
    match hint.when.split_once(": ").and_then(|(_, pattern)| pattern.split(", ").next()) {
        Some(role) if role == marked => "Hint".into(),
        Some(role) => format!("Hint about the {role}, not about the {marked}'s line below"),
        None => "Hint about the failed check above".into(),
    }
}

/// Returns wrapped text after a blank line.
fn paragraph(text: &str) -> String {
    format!("\n{}", wrapped(text, WIDTH))
}

fn parse(link: &str) -> Option<Link> {
    Link::parse(link).ok()
}

pub(super) const fn went_wrong(explanation: &Explanation) -> bool {
    matches!(explanation.result, Ending::Violated | Ending::Blocked | Ending::Undecided)
        || explanation.anomaly.is_some()
}

fn check(outcome: &CheckOutcome) -> String {
    let CheckOutcome { name, say, result, why, .. } = outcome;
    let result = match result {
        CheckResult::Passed => "passed",
        CheckResult::Failed => "FAILED",
        CheckResult::Inconclusive => "INCONCLUSIVE",
        CheckResult::Skipped => "not run",
    };
    let mut text = format!("  {result:12}  {say} ({name})\n");
    // A broken rule has been described already, with its sentence.
    if let Some(why) = why
        && !outcome.breaks_only_a_rule()
    {
        let _ = writeln!(text, "{:16}{why}", "");
    }
    text
}

/// Returns the number of the marked line, followed by the name of its function if that is known.
pub(super) fn place(rule: &BrokenRule) -> Option<String> {
    let function = rule.function.as_ref().map(|name| format!(", in `{name}`"));
    Some(format!("{}{}", rule.line?, function.unwrap_or_default()))
}

/// Lists the reactions that lead to a broken rule, for when no run shows them.
fn earlier(rule: &BrokenRule) -> String {
    let mut text = String::new();
    if !rule.earlier.is_empty() {
        text += "\nThese reactions came before the rule below was broken. The specification allows their inputs.\n";
    }
    for (number, reaction) in (1..).zip(&rule.earlier) {
        let _ = writeln!(text, "{number:4}. {reaction}");
    }
    text
}

/// Returns a source line and its neighbours, without their common indentation and cut to the width.
pub(super) fn excerpt(source: &str, marked: u32) -> String {
    let lines = (1..).zip(source.lines().map(|line| line.replace('\t', "    ")));
    let lines: Vec<(u32, String)> =
        lines.filter(|(number, _)| marked.abs_diff(*number) as usize <= CONTEXT).collect();
    let indents = lines.iter().filter_map(|(_, line)| line.find(|letter| letter != ' '));
    let indent = indents.min().unwrap_or(0);

    let mut text = String::new();
    for (number, line) in &lines {
        let pointer = if *number == marked { '>' } else { ' ' };
        let row = format!("{pointer}{number:5} | {}", line.get(indent..).unwrap_or_default());
        let row = row.trim_end();
        if row.chars().count() > WIDTH {
            text.extend(row.chars().take(WIDTH - 1).chain(['…', '\n']));
        } else {
            text.extend([row, "\n"]);
        }
    }
    text
}
