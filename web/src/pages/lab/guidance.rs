//! Finds the line to edit and the relevant warnings of a stage, by comparison with its model
//! answer.

use std::rc::Rc;

use coordinator_engine::{explore::SearchSettings, program::Program};
use coordinator_lab::{Diagnostic, Severity};
use coordinator_learn::stage::Stage;

/// Returns the one-based line at which to open `source`: its first `TODO`, or else the first line
/// of the starter code that the answer changes.
pub(super) fn line_to_edit(stage: &Stage, source: &str) -> Option<u32> {
    if let Some((number, _)) = (1..).zip(source.lines()).find(|(_, line)| line.contains("// TODO"))
    {
        return Some(number);
    }
    let mut pairs = code_lines(&stage.start).zip(code_lines(&stage.answer));
    let ((number, code), _) = pairs.find(|(start, answer)| start.1 != answer.1)?;
    // The learner's edits may have moved or removed that line.
    code_lines(source)
        .min_by_key(|(at, line)| (*line != code, at.abs_diff(number)))
        .map(|(at, _)| at)
}

/// Returns the numbered lines without comments, blank lines and the program's name.
fn code_lines(source: &str) -> impl Iterator<Item = (u32, &str)> {
    let lines = source.lines().map(|line| line.split_once("//").map_or(line, |it| it.0).trim());
    (1..).zip(lines).filter(|(_, code)| !code.is_empty() && !code.starts_with("protocol "))
}

/// Hides the warnings that the model answer also has, since the stage can be solved without fixing
/// them.
pub(super) struct WarningFilter {
    tolerated: Vec<Diagnostic>,
    has_faults: bool,
}

impl WarningFilter {
    pub(super) fn new(stage: &Stage) -> Self {
        let answer = Program::parse(&stage.answer);
        Self {
            tolerated: answer.map_or_default(|it| it.warnings().into()),
            has_faults: stage
                .checks
                .iter()
                .any(|check| SearchSettings::of_query(&check.query).budget.can_fail()),
        }
    }

    /// Returns all errors and the relevant warnings.
    pub(super) fn apply(&self, problems: &[Diagnostic]) -> Rc<[Diagnostic]> {
        // Without faults, a whole topic such as logging is irrelevant, however the warning is
        // worded.
        let is_tolerated = |problem: &Diagnostic| {
            self.tolerated.iter().any(|it| {
                it.concept == problem.concept && (!self.has_faults || it.message == problem.message)
            })
        };
        problems
            .iter()
            .filter(|it| it.severity == Severity::Error || !is_tolerated(it))
            .cloned()
            .collect()
    }
}
