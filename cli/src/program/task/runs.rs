//! Chooses the runs that a grade ends with.

use coordinator_engine::scenario::Link;
use coordinator_program::CheckOutcome;

use super::{Text, failed_check};
use crate::program::invitation;

/// The task and the name of each check whose run a specification asks the learner to study.
const STUDIED: [(u8, &str); 5] =
    [(7, "2pc-blocks"), (7, "commits-alone"), (8, "splits"), (9, "2pc-cost"), (9, "messages")];

/// A run to open.
pub(super) struct Run<'a> {
    /// The check that found the run, or `None` if the run only shows a broken rule.
    pub(super) check: Option<&'a CheckOutcome>,
    pub(super) url: &'a str,
    pub(super) link: Link,
}

impl<'a> Run<'a> {
    fn of(check: &'a CheckOutcome) -> Option<Self> {
        let url = check.link.as_deref()?;
        Some(Self { check: Some(check), url, link: Link::parse(url).ok()? })
    }
}

/// Returns the run that shows a failure or, after a pass, those that the task asks for.
fn essential<'a>(text: &'a Text<'_>) -> Vec<Run<'a>> {
    let outcome = &text.graded.task.outcome;
    if !outcome.passed {
        return failing(text).into_iter().collect();
    }
    let is_studied = |check: &&CheckOutcome| STUDIED.contains(&(outcome.number, &check.name));
    outcome.checks.iter().filter(is_studied).filter_map(Run::of).collect()
}

fn failing<'a>(text: &'a Text<'_>) -> Option<Run<'a>> {
    let failed = failed_check(&text.graded.task.outcome)?;
    let url = text.run(failed).1?;
    let check = (failed.link.as_deref() == Some(url)).then_some(failed);
    Some(Run { check, url, link: Link::parse(url).ok()? })
}

/// Returns the runs of the web page. If a passed task asks for none, the page has its first.
pub(super) fn drawn<'a>(text: &'a Text<'_>) -> Vec<Run<'a>> {
    let outcome = &text.graded.task.outcome;
    let mut runs = essential(text);
    if runs.is_empty() && outcome.passed {
        runs.extend(outcome.checks.iter().find_map(Run::of));
    }
    runs
}

/// Formats the links that end a grade without a web page.
pub(super) fn links(text: &Text<'_>) -> String {
    let paragraph = |Run { check, url, link }| {
        let about = match check {
            Some(check) if text.graded.task.outcome.passed => format!("\n{}", check.say),
            _ => String::new(),
        };
        if link.scenario.program.is_none() {
            return format!("{about}\nThis run uses the built-in protocol.\nRun: {url}\n");
        }
        about + &invitation(&link.scenario, Some(url))
    };
    essential(text).into_iter().map(paragraph).collect()
}
