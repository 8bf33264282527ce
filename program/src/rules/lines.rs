//! Marks each line of a task's checklist. `program/GRADING.md` describes the method.

mod required;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;

use coordinator_engine::scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::{
    BrokenRule,
    probe::{Coverage, Sweep, Witness},
    reaction::Lack,
};
use crate::{Checklist, RuleLine, Session};

/// A line of a task's checklist, and what a check has found out about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MarkedLine {
    /// The line.
    #[serde(flatten)]
    pub line: RuleLine,
    /// Whether the program follows the line.
    pub status: LineStatus,
    /// If the line was not reached, the id of the broken line that is most likely in the way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits_for: Option<String>,
    /// Whether the line was not reached in all of its cases, but holds in those that were, and the
    /// program has had an effect that the line requires.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_right_so_far: bool,
    /// If the line is broken, a reaction that breaks it. Only the task's own
    /// [`broken_rule`](crate::TaskReport::broken_rule) has a link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broken_rule: Option<BrokenRule>,
}

/// Whether a program follows a line of a checklist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LineStatus {
    /// The line holds so far. Another mistake may still hide a breach of it, and a program can
    /// fail although every line holds.
    Holds,
    /// A reaction breaks the line.
    Broken,
    /// The line could not be judged in all of its cases.
    NotReached,
}

/// The evidence about the lines of one task.
pub(crate) struct Marking {
    task: u8,
    checklist: Checklist,
    coverage: Coverage,
    sweep: Option<Sweep>,
    witnesses: Vec<Witness>,
    /// A report for each broken line.
    broken: Vec<BrokenRule>,
}

impl Marking {
    /// Starts from what grading has found, without any requests.
    pub(crate) fn new(
        task: u8,
        checklist: Checklist,
        coverage: Coverage,
        broken_rule: Option<BrokenRule>,
    ) -> Self {
        let broken = broken_rule.into_iter().collect();
        Self { task, checklist, coverage, sweep: None, witnesses: Vec::new(), broken }
    }

    /// Starts to look for the other broken lines. No line is ticked until that has finished.
    pub(crate) fn start_sweep(&mut self, session: &Session, cases: &[Scenario]) {
        aside(session, || {
            let earlier = std::mem::take(&mut self.coverage);
            self.sweep = Some(Sweep::new(session, self.task, cases, earlier));
        });
    }

    /// Works for a short time, and returns whether the marks are complete.
    pub(crate) fn advance(&mut self, session: &Session) -> bool {
        let mut is_complete = false;
        aside(session, || match self.sweep.take() {
            Some(sweep) => self.advance_sweep(session, sweep),
            None => is_complete = !self.report_next(session),
        });
        is_complete
    }

    fn advance_sweep(&mut self, session: &Session, mut sweep: Sweep) {
        let has_finished = sweep.advance(session, |role, coverage| {
            let mut lines = self.checklist.lines.iter().filter(|line| line.role == role);
            lines.all(|line| required::are_tried(self.task, line, coverage))
        });
        if has_finished {
            (self.coverage, self.witnesses) = sweep.finish();
        } else {
            self.sweep = Some(sweep);
        }
    }

    /// Tries to describe a broken line that has no report yet. Returns `false` if none is left.
    fn report_next(&mut self, session: &Session) -> bool {
        let is_unreported =
            |rule| self.checklist.line_of(rule).is_some_and(|line| self.report_of(line).is_none());
        let is_due = |Witness { finding, is_doubtful, cause, .. }: &Witness| {
            // A restart is not blamed for a line that is broken without one.
            let rules = [finding.breach.rule, finding.blamed_rule()];
            !is_doubtful && cause.is_none() && rules.into_iter().all(is_unreported)
        };
        let Some(next) = self.witnesses.iter().position(is_due) else { return false };

        // A slip in a helper fails each rule that calls it.
        let is_known = |new: &BrokenRule| {
            new.is_error && self.broken.iter().any(|old| old.is_error && old.line == new.line)
        };
        match self.witnesses[next].finding.report(session, None).filter(|new| !is_known(new)) {
            Some(report) => self.broken.push(report),
            None => self.witnesses[next].is_doubtful = true,
        }
        true
    }

    fn report_of(&self, line: &RuleLine) -> Option<&BrokenRule> {
        self.broken.iter().find(|broken| line.rules.contains(&broken.rule))
    }

    /// Returns the lines in order, followed by the closing line if it is broken.
    pub(crate) fn lines(&self) -> Vec<MarkedLine> {
        let closing = Some(&self.checklist.closing).filter(|line| self.report_of(line).is_some());
        self.checklist.lines.iter().chain(closing).map(|line| self.mark(line)).collect()
    }

    fn mark(&self, line: &RuleLine) -> MarkedLine {
        let broken_rule = self.report_of(line).cloned();
        let coverage = self.coverage.get(&line.role);
        let coverage =
            coverage.filter(|it| !line.rules.iter().any(|id| it.undecided.contains(&**id)));
        let is_tried =
            coverage.is_some_and(|it| it.is_clean() || required::are_tried(self.task, line, it));
        // Applying a rule is not enough, because an empty handler obeys every prohibition.
        let is_begun =
            coverage.is_some_and(|it| line.rules.iter().any(|id| it.served.contains(&**id)));

        let (status, waits_for) = if broken_rule.is_some() {
            (LineStatus::Broken, None)
        } else if is_tried && self.suspicions(line).next().is_none() {
            (LineStatus::Holds, None)
        } else {
            (LineStatus::NotReached, self.obstacle(line).map(|other| other.id.clone()))
        };
        let is_right_so_far = status == LineStatus::NotReached
            && is_begun
            && self.suspicions(line).all(|witness| witness.cause.is_some());
        MarkedLine { line: line.clone(), status, waits_for, is_right_so_far, broken_rule }
    }

    /// Returns the wrong reactions that may be a line's fault, even if another line is blamed.
    fn suspicions(&self, line: &RuleLine) -> impl Iterator<Item = &Witness> {
        self.witnesses.iter().filter(|Witness { finding, .. }| {
            line.rules
                .iter()
                .any(|rule| rule == finding.breach.rule || rule == finding.blamed_rule())
        })
    }

    /// Returns the broken line that most likely keeps a line from being judged.
    fn obstacle(&self, line: &RuleLine) -> Option<&RuleLine> {
        let coverage = self.coverage.get(&line.role)?;
        let mut untried = required::cases(self.task, line);
        untried.retain(|(rule, case)| !coverage.has_applied(rule, case));

        let mut witnesses: Vec<_> =
            self.witnesses.iter().filter(|witness| witness.finding.role() == line.role).collect();
        witnesses.sort_by_cached_key(|witness| {
            let blocked = untried.iter().filter(|(_, case)| blocks(witness, case)).count();
            (Reverse(blocked), witness.next_phase.is_none())
        });

        self.suspicions(line)
            .chain(witnesses)
            .flat_map(|Witness { finding, cause, .. }| {
                [cause.unwrap_or(finding.breach.rule), finding.blamed_rule()]
            })
            .filter_map(|rule| self.checklist.line_of(rule))
            .find(|other| self.report_of(other).is_some())
    }
}

/// Returns whether a case might have been reached, had a reaction been right.
fn blocks(witness: &Witness, case: &str) -> bool {
    let Some((phase, input)) = case.split_once('/') else { return false };
    witness.next_phase.as_deref() == Some(phase)
        || match witness.finding.breach.lack {
            Some(Lack::Timer) => input == "timeout",
            Some(Lack::Record) => input == "restart",
            None => false,
        }
}

/// Calls `work`, whose requests can neither fail the session nor join the determinism check. The
/// verdict is already known, and must stand even if the program now exits or hangs.
fn aside(session: &Session, mut work: impl FnMut()) {
    session.allowing_growth(|| session.replies().speculate_aside(&mut work));
}
