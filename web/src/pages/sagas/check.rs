//! The result of the latest check, and the selected state machine and finding.

use std::{mem, rc::Rc};

use coordinator_saga::{
    Assumption, Assumptions, Error, FindingReport, Fix, MachineReview, Review, Verdict,
    table::{FindingIndex, ManualCheck, Row},
};
use coordinator_worker::{
    messages::{Json, Reply, request},
    saga::{Answer, MachineResult},
};
use coordinator_workflow::{FindingKind, Workflow};

use super::{code::Obstacle, repair::Repaired};

/// A state machine and its result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Machine {
    pub(super) workflow: Option<Rc<Workflow>>,
    pub(super) review: MachineReview,
    /// The encoded attachment of a link to this machine. A link that came without one has none.
    pub(super) attachment: Option<String>,
    pub(super) is_pending: bool,
}

impl Machine {
    fn new(result: MachineResult, review: &MachineReview) -> Self {
        let MachineResult { definition, reactions, attachment, is_pending } = result;
        let workflow = definition.map(|it| match reactions {
            Some(reactions) => Workflow::with_reactions(it, reactions),
            None => Workflow::new(it),
        });
        let workflow = workflow.and_then(Result::ok).map(Rc::new);
        Self { workflow, review: review.clone(), attachment, is_pending }
    }

    /// Returns whether both have the same conclusion and findings, whatever their fixes.
    fn has_same_result(&self, other: &Self) -> bool {
        let (own, other) = (&self.review, &other.review);
        (&own.name, &own.summary, &own.assumptions, &own.defects, &own.requirements)
            == (
                &other.name,
                &other.summary,
                &other.assumptions,
                &other.defects,
                &other.requirements,
            )
    }

    /// Returns the defects, the requirements and the accepted defects. A finding is identified by
    /// its position here.
    pub(super) fn findings(&self) -> impl Iterator<Item = &FindingReport> {
        let accepted = self.review.accepted.iter().map(|it| &it.finding);
        self.review.defects.iter().chain(&self.review.requirements).chain(accepted)
    }

    /// Returns the position at which the accepted defects start.
    pub(super) const fn first_accepted(&self) -> usize {
        self.review.defects.len() + self.review.requirements.len()
    }

    pub(super) const fn is_defect(&self, finding: usize) -> bool {
        finding < self.review.defects.len()
    }

    /// Returns the position of the finding that a plain function does not survive a crash.
    pub(super) fn crash(&self) -> Option<usize> {
        self.findings().position(|finding| finding.kind == FindingKind::MustNotCrash)
    }

    /// Returns the rows of the failure table. Only code has one.
    pub(super) fn rows(&self) -> &[Row] {
        self.review.table.as_ref().map_or(&[], |table| &table.rows)
    }

    /// Returns the position of the finding that covers a row.
    pub(super) fn finding_of(&self, row: &Row) -> Option<usize> {
        match row.finding? {
            FindingIndex::Defect(index) => Some(index),
            FindingIndex::Requirement(index) => Some(self.review.defects.len() + index),
            FindingIndex::Accepted(index) => Some(self.first_accepted() + index),
        }
    }

    /// Returns the position of the first row that a finding covers.
    pub(super) fn row_of(&self, finding: usize) -> Option<usize> {
        self.rows().iter().position(|row| self.finding_of(row) == Some(finding))
    }

    /// Returns the edit that removes a finding.
    pub(super) fn fix(&self, finding: usize) -> Option<&Fix> {
        let requirement = finding.checked_sub(self.review.defects.len());
        self.review.fixes.iter().find(|fix| {
            requirement
                .map_or_else(|| fix.defects.contains(&finding), |it| fix.requirements.contains(&it))
        })
    }

    /// Returns the findings whose runs end half done, in groups that one edit fixes. The missing
    /// timeouts are one group, whatever their edits.
    pub(super) fn cards(&self) -> Vec<Vec<usize>> {
        let omissions = self.review.missing_timeouts();
        let mut cards: Vec<Vec<usize>> = Vec::new();
        for (index, finding) in self.findings().take(self.first_accepted()).enumerate() {
            if !self.is_defect(index) && finding.kind != FindingKind::MustAlert {
                continue;
            }
            let fix = self.fix(index);
            let is_alike = |other: &usize| match [index, *other].map(|it| omissions.contains(&it)) {
                [false, false] => fix.is_some() && self.fix(*other) == fix,
                [own, others] => own && others,
            };
            match cards.iter_mut().find(|card| card.iter().all(is_alike)) {
                Some(card) => card.push(index),
                None => cards.push(vec![index]),
            }
        }

        cards
    }

    /// Returns the [cards](Self::cards) that the page shows. The failure table replaces a card only
    /// if it covers all of its findings, so that none is hidden.
    pub(super) fn shown_cards(&self) -> Vec<Vec<usize>> {
        let mut cards = self.cards();
        cards.retain(|findings| findings.iter().any(|finding| self.row_of(*finding).is_none()));
        cards
    }

    /// Returns the points that only the user can check, except those whose finding has a card.
    /// `crashed` is the finding on the card about a crash, if that is shown.
    pub(super) fn manual_checks(&self, crashed: Option<usize>) -> Vec<&ManualCheck> {
        let shown: Vec<usize> = self.shown_cards().into_iter().flatten().chain(crashed).collect();
        let is_shown = |requirement| shown.contains(&(self.review.defects.len() + requirement));
        let checks = self.review.manual_checks.iter();
        checks.filter(|check| !check.requirement.is_some_and(is_shown)).collect()
    }

    fn key(&self, finding: &FindingReport) -> FindingKey {
        let states = self.workflow.iter().flat_map(|it| &it.definition().states);
        let above = states.filter(|it| (1..=finding.line).contains(&it.line));
        let state = above.max_by_key(|it| it.line).map(|it| it.name.clone());
        FindingKey { kind: finding.kind, state, message: finding.message.clone() }
    }

    /// Returns the position of the finding with the same message, or else with the same kind and
    /// state.
    pub(super) fn position(&self, key: &FindingKey) -> Option<usize> {
        let is_alike = |it: &FindingReport| it.kind == key.kind && self.key(it).state == key.state;
        let same = self.findings().position(|it| it.message == key.message);
        same.or_else(|| self.findings().position(is_alike))
    }
}

/// Identifies a finding across edits, which change its position and its line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct FindingKey {
    kind: FindingKind,
    /// The name of the state whose text contains the finding's line.
    state: Option<String>,
    message: String,
}

/// The order in which machines deserve to be shown, from first to last.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Selected,
    Defects,
    Invalid,
    Inconclusive,
    Passed,
    NotASaga,
}

/// An error that the editor can mark.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LineError<'a> {
    pub(super) line: u32,
    pub(super) message: &'a str,
}

/// The reason why a check has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Problem {
    Definition(Error),
    Assumptions(Error),
    Worker(String),
    Obstacle(Obstacle),
}

/// The latest result, which is kept on screen while a later revision is checked.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Check {
    /// Whether the result belongs to the current revision of the document.
    is_current: bool,
    /// The number of states of the search in progress.
    pub(super) states: u32,
    pub(super) problem: Option<Problem>,
    pub(super) review: Option<Rc<Review>>,
    /// Whether the worker is still looking for fixes.
    pub(super) is_fixing: bool,
    /// The parsed assumptions of the open draft, if they are known.
    pub(super) saved: Option<Rc<Assumptions>>,
    pub(super) machines: Vec<Rc<Machine>>,
    /// The name of the selected machine. It outlasts a syntax error.
    selected: Option<String>,
    /// The position of the selected finding.
    pub(super) finding: Option<usize>,
    /// The position of the open row of the failure table.
    pub(super) row: Option<usize>,
    /// Whether the failure table shows all of its rows.
    pub(super) is_unfolded: bool,
    /// The run that the last fix has repaired, until another run is selected.
    pub(super) repaired: Option<Repaired>,
}

impl Check {
    /// Marks the result as out of date.
    pub(super) const fn outdate(&mut self) {
        (self.is_current, self.states) = (false, 0);
    }

    /// Returns whether the result belongs to an earlier revision, or there is none yet.
    pub(super) const fn is_stale(&self) -> bool {
        !self.is_current
    }

    /// Returns the selected machine, or else the one that most needs attention.
    pub(super) fn machine(&self) -> Option<&Rc<Machine>> {
        self.machines.iter().min_by_key(|machine| match machine.review.verdict {
            _ if self.selected.as_ref() == Some(&machine.review.name) => Priority::Selected,
            Verdict::Defects => Priority::Defects,
            Verdict::Invalid => Priority::Invalid,
            Verdict::Inconclusive => Priority::Inconclusive,
            Verdict::Passed => Priority::Passed,
            Verdict::NotASaga => Priority::NotASaga,
        })
    }

    pub(super) fn select_machine(&mut self, index: usize) {
        self.selected = self.machines.get(index).map(|it| it.review.name.clone());
    }

    pub(super) fn selected_finding(&self) -> Option<&FindingReport> {
        self.machine()?.findings().nth(self.finding?)
    }

    pub(super) fn selected_row(&self) -> Option<&Row> {
        self.machine()?.rows().get(self.row?)
    }

    /// Returns the selected finding, unless the open row shows another of the runs that it covers.
    pub(super) fn played_finding(&self) -> Option<&FindingReport> {
        let row = self.selected_row();
        self.selected_finding().filter(|finding| row.is_none_or(|row| row.run == finding.run))
    }

    pub(super) fn selected_key(&self) -> Option<FindingKey> {
        Some(self.machine()?.key(self.selected_finding()?))
    }

    /// Returns the error in the current source or its selected machine.
    pub(super) fn error(&self) -> Option<LineError<'_>> {
        let error = if let Some(Problem::Definition(error)) = &self.problem {
            LineError { line: error.line, message: &error.message }
        } else {
            let review = &self.machine()?.review;
            if review.verdict != Verdict::Invalid {
                return None;
            }
            LineError { line: review.line, message: &review.summary }
        };
        // Lines count from 1, and an error about the whole source has none.
        let has_line = error.line > 0;
        (has_line && !self.is_stale()).then_some(error)
    }

    /// Returns the selected machine, if its result is final and belongs to the current input.
    pub(super) fn current(&self) -> Option<&Rc<Machine>> {
        self.machine().filter(|it| !it.is_pending && !self.is_stale())
    }

    /// Replaces the result with the reason why the current revision could not be recorded.
    pub(super) fn fail(&mut self, problem: Problem) {
        self.is_current = true;
        self.problem = Some(problem);
        self.machines.clear();
        self.review = None;
        self.is_fixing = false;
    }

    /// Returns whether the latest check has ended because Python was not downloaded.
    pub(super) fn needs_python(&self) -> bool {
        self.problem == Some(Problem::Obstacle(Obstacle::MissingPython))
    }

    /// Handles a reply about the current revision. Returns whether the selected machine has new
    /// findings.
    pub(super) fn hear(&mut self, reply: Reply<request::Saga>) -> bool {
        let answer = match reply {
            Reply::Progress(figures) => {
                self.states = figures.states;
                return false;
            }
            Reply::Partial(Json(answer)) | Reply::Done(Json(answer)) => Ok(answer),
            Reply::Failed(why) => Err(why),
        };

        // The verdict stands even if the search for fixes fails.
        if mem::take(&mut self.is_fixing) && answer.is_err() && !self.is_stale() {
            return false;
        }

        let before = if self.is_stale() { None } else { self.machine().cloned() };
        self.is_current = true;
        self.machines.clear();
        self.review = None;
        self.states = 0;
        self.problem = match answer {
            Ok(Answer::Read { review, saved, machines, is_fixing }) => {
                let machines = machines.into_iter().zip(&review.machines);
                self.machines = machines
                    .map(|(result, review)| Rc::new(Machine::new(result, review)))
                    .collect();
                self.review = Some(review.into());
                self.saved = Some(saved.into());
                self.is_fixing = is_fixing;
                None
            }
            Ok(Answer::BadDefinition(error)) => Some(Problem::Definition(error)),
            Ok(Answer::BadAssumptions(error)) => Some(Problem::Assumptions(error)),
            Err(why) => Some(Problem::Worker(why)),
        };

        // Fixing the last defect of a machine must not switch to another one.
        if !self.is_searching()
            && let Some(machine) = self.machine()
        {
            self.selected = Some(machine.review.name.clone());
        }

        before.zip(self.machine()).is_none_or(|(before, now)| {
            !before.has_same_result(now) || before.is_pending != now.is_pending
        })
    }

    /// Returns whether the search of any machine has yet to end.
    pub(super) fn is_searching(&self) -> bool {
        self.machines.iter().any(|it| it.is_pending)
    }

    /// Changes an assumption about the selected machine, and returns the new text of the
    /// assumptions file.
    pub(super) fn assume(&mut self, task: &str, assumption: Assumption) -> Option<String> {
        let name = self.machine()?.review.name.clone();
        let saved = Rc::make_mut(self.saved.as_mut()?);
        saved.set(&name, task, assumption.clone());

        // The table shows the change at once, so that a second change builds on it.
        let machine = self.machines.iter_mut().find(|it| it.review.name == name)?;
        let rows = &mut Rc::make_mut(machine).review.assumptions;
        let row = rows.iter_mut().find(|row| row.task == task)?;
        (row.assumption, row.is_inferred) = (assumption, false);
        Some(saved.to_yaml())
    }

    /// Changes what is saved under the selected machine's name, and returns the new text of the
    /// assumptions file.
    pub(super) fn save(&mut self, change: impl FnOnce(&mut Assumptions, &str)) -> Option<String> {
        let name = self.machine()?.review.name.clone();
        let saved = Rc::make_mut(self.saved.as_mut()?);
        change(saved, &name);
        Some(if saved.is_empty() { String::new() } else { saved.to_yaml() })
    }

    /// Returns an assumptions file with what the user has saved, and the open questions as
    /// comments.
    pub(super) fn assumptions_file(&self) -> Option<String> {
        Some(self.saved.as_ref()?.to_yaml_with_questions(self.review.as_ref()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn an_error_is_marked_only_in_the_revision_that_has_it() {
        let answer = Answer::BadDefinition(Error::new(3, 1, "wrong"));
        let mut check = Check::default();
        assert!(check.is_stale() && check.hear(Reply::Done(Json(answer))));
        assert_eq!(check.error(), Some(LineError { line: 3, message: "wrong" }));
        check.outdate();
        assert!(check.is_stale() && check.error().is_none());
    }

    #[test]
    fn a_requirement_with_a_card_is_not_repeated_among_the_manual_checks() {
        let source = "version: 1\ndefaults: { timeout: 5s, retries: 1 }\n\
                      steps: { Pay: { compensation: Refund } }";
        let (saved, settings) = (Assumptions::default(), coordinator_saga::Settings::default());
        let all = coordinator_saga::review(source, &saved, settings).unwrap();
        let review = all.machines[0].clone();
        let machine = Machine { workflow: None, review, attachment: None, is_pending: false };
        let is_alert = |text: &str| text.starts_with("Someone must be alerted");
        assert!(machine.review.manual_checks.iter().any(|it| is_alert(&it.fact)));

        let findings: Vec<_> = machine.findings().collect();
        let cards = machine.shown_cards().concat().into_iter().map(|it| &findings[it].message);
        let checks = machine.manual_checks(None);
        let texts = cards.chain(checks.iter().map(|it| &it.fact));
        assert_eq!(texts.filter(|text| is_alert(text)).count(), 1);
        assert_eq!(checks.len(), machine.review.manual_checks.len() - 1);
    }
}
