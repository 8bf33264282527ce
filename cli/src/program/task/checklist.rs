//! The marked lines of a task's specification, as rows for the terminal and the web page.

use std::fmt::Write;

use coordinator_program::{BrokenRule, LineStatus, MarkedLine, TaskOutcome, TaskReport, WholeRuns};

use super::text::{WIDTH, place};
use crate::answer::wrapped;

/// The number of columns of the longest mark.
const MARK_WIDTH: usize = 12;
/// The id of the closing line, which is listed only if it is broken, and is never counted.
const CLOSING: &str = "nothing-else";

pub(super) struct Checklist<'a> {
    pub(super) title: String,
    pub(super) groups: Vec<Group<'a>>,
}

pub(super) struct Group<'a> {
    pub(super) heading: String,
    /// Whether the rows are inherited, so that they are folded unless they are broken.
    pub(super) is_inherited: bool,
    pub(super) rows: Vec<Row<'a>>,
}

pub(super) struct Row<'a> {
    pub(super) status: LineStatus,
    pub(super) mark: &'static str,
    pub(super) text: String,
    /// The line of code that breaks the rule, or the rule to fix first.
    pub(super) advice: Option<String>,
    pub(super) broken: Option<&'a BrokenRule>,
}

impl<'a> Checklist<'a> {
    /// Returns the list of a report, unless its task has its own specification.
    pub(super) fn of(report: &'a TaskReport) -> Option<Self> {
        if report.lines.is_empty() {
            return None;
        }

        let same_group = |a: &MarkedLine, b: &MarkedLine| {
            (a.line.task, &a.line.heading) == (b.line.task, &b.line.heading)
        };
        let groups = report.lines.chunk_by(same_group).map(|lines| group(report, lines));
        Some(Self {
            title: format!("Rules: {}", tally(report, &report.lines)),
            groups: groups.chain([whole_runs(&report.outcome)]).collect(),
        })
    }

    pub(super) fn text(&self) -> String {
        let mut text = format!("\n{}\n\n", self.title);
        for group in &self.groups {
            let _ = writeln!(text, "{}", group.heading);
            let shown = group.rows.iter().filter(|row| !group.is_inherited || row.is_broken());
            text.extend(shown.map(Row::text));
        }
        text
    }
}

impl Row<'_> {
    pub(super) fn is_broken(&self) -> bool {
        self.status == LineStatus::Broken
    }

    fn text(&self) -> String {
        let paragraphs = [&self.text].into_iter().chain(&self.advice);
        let body: String = paragraphs.map(|it| wrapped(it, WIDTH - MARK_WIDTH - 4)).collect();

        let mut text = String::new();
        for (index, line) in body.lines().enumerate() {
            let mark = if index == 0 { self.mark } else { "" };
            let _ = writeln!(text, "  {mark:MARK_WIDTH$}  {line}");
        }
        text
    }
}

fn tally(report: &TaskReport, lines: &[MarkedLine]) -> String {
    let total = lines.iter().filter(|it| it.line.id != CLOSING).count();
    let holding = lines.iter().filter(|it| it.status == LineStatus::Holds).count();
    let verb = if holding == 1 { "holds" } else { "hold" };
    let closing =
        if total < lines.len() { ", and the rule for every process is broken" } else { "" };
    let doubt = if report.outcome.passed { "" } else { " so far" };
    format!("{holding} of {total} {verb}{doubt}{closing}")
}

fn group<'a>(report: &TaskReport, lines: &'a [MarkedLine]) -> Group<'a> {
    let first = &lines[0].line;
    let is_inherited = first.task != report.outcome.number && first.id != CLOSING;
    let heading = if is_inherited {
        format!("{}, as in task {}: {}", first.heading, first.task, tally(report, lines))
    } else {
        first.heading.clone()
    };
    Group { heading, is_inherited, rows: lines.iter().map(|it| row(report, it)).collect() }
}

fn row<'a>(report: &TaskReport, marked: &'a MarkedLine) -> Row<'a> {
    let MarkedLine { line, status, waits_for, broken_rule, .. } = marked;
    let mark = match status {
        LineStatus::Holds if report.outcome.passed => "holds",
        LineStatus::Holds => "holds so far",
        LineStatus::Broken => "BROKEN",
        LineStatus::NotReached => "not reached",
    };

    let broken = broken_rule.as_ref();
    let awaited = report.lines.iter().find(|it| Some(&it.line.id) == waits_for.as_ref());
    let advice = match broken.and_then(place) {
        Some(place) => Some(format!("See line {place}.")),
        None if marked.is_right_so_far => {
            awaited.map(|it| format!("It is right so far, and needs “{}”.", it.line.when))
        }
        None => awaited.map(|it| format!("To reach it, fix “{}”.", it.line.when)),
    };
    Row { status: *status, mark, text: format!("{} → {}.", line.when, line.then), advice, broken }
}

fn whole_runs<'a>(outcome: &TaskOutcome) -> Group<'a> {
    let (status, mark) = match WholeRuns::of(&outcome.checks) {
        WholeRuns::Passed => (LineStatus::Holds, "passed"),
        WholeRuns::Failed => (LineStatus::Broken, "FAILED"),
        WholeRuns::Inconclusive => (LineStatus::NotReached, "inconclusive"),
        WholeRuns::NotChecked => (LineStatus::NotReached, "not checked"),
    };
    let text = "Together, the processes meet the goal in every check.".into();
    let rows = vec![Row { status, mark, text, advice: None, broken: None }];
    Group { heading: "Whole runs".into(), is_inherited: false, rows }
}
