//! Tries edits, and accepts those after which a check finds nothing new.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

use coordinator_workflow::{FindingKind, Workflow};

use super::loops::adds_loop;
use crate::{
    Assumption, AssumptionRow, Assumptions, Caveat, CaveatKind, Checker, Fix, Format, Machine,
    MachineReview, Settings, TaskRole,
    edit::{Case, Change},
    formats,
    lasting::adds_overrun,
    review::blame::{self, Blame, Blames},
    yaml,
};

/// The number of alternative changes that a format can offer for a finding.
pub(super) const ATTEMPTS: usize = 4;
/// The maximum number of times that one edit is extended, to remove the defects that it has
/// exposed.
const MAX_EXTENSIONS: usize = 3;
/// The maximum number of open questions with which a saga gets an edit. Each costs two imports.
const MAX_QUESTIONS: usize = 8;
/// The minimum number of findings of one kind that share an edit. Fewer are clearer as separate
/// fixes, and cost few checks.
const MIN_BATCH: usize = 5;
/// The number of moves between two tests of the budget.
const MOVES: u32 = 2_000;

/// The work that is left for checking edited files.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    pub(super) checks: u32,
    pub(super) states: u32,
    pub(super) bytes: usize,
}

impl Budget {
    /// Returns whether a check like an earlier one fits.
    pub(super) const fn allows(self, source: &str, review: &MachineReview) -> bool {
        self.checks > 0 && self.states > review.states && self.bytes >= source.len()
    }
}

/// A version of a file, with the check of one of its state machines.
pub(super) struct Version {
    pub(super) source: String,
    format: Format,
    machine: Machine,
    pub(super) review: MachineReview,
    /// The result of [`Self::answered`].
    answered: OnceCell<Option<Vec<Vec<AssumptionRow>>>>,
}

impl Version {
    pub(super) fn new(
        source: &str,
        format: Format,
        machine: &Machine,
        review: &MachineReview,
    ) -> Self {
        Self {
            source: source.into(),
            format,
            machine: machine.clone(),
            review: review.clone(),
            answered: OnceCell::new(),
        }
    }

    /// Returns the roles after each answer to each open question, or `None` if there are too many
    /// questions.
    fn answered(&self, saved: &Assumptions) -> Option<Vec<Vec<AssumptionRow>>> {
        let questions: Vec<_> = self.review.questions.iter().filter(|it| !it.is_premise).collect();
        if questions.len() > MAX_QUESTIONS {
            return None;
        }

        let rows = |(claim, answer): (&String, bool)| {
            let mut saved = saved.clone();
            saved.skips_alternatives = true;
            saved.set_answer(&self.machine.name, claim, Some(answer));
            let machines = crate::read(&self.source, &saved).ok()?.machines;
            let machine = machines.into_iter().find(|other| other.name == self.machine.name)?;
            Some(machine.assumptions)
        };
        questions
            .iter()
            .flat_map(|question| [(&question.claim, true), (&question.claim, false)])
            .map(rows)
            .collect()
    }

    /// Returns the edit for some findings, unless the answer to an open question would change it.
    fn certain_edit(
        &self,
        blames: &Blames,
        attempt: usize,
        saved: &Assumptions,
    ) -> Option<(String, Vec<Change>)> {
        let edit = self.edit(blames, attempt, &self.machine.assumptions, saved)?;
        let others = self.answered.get_or_init(|| self.answered(saved)).as_ref()?.iter();
        others
            .filter(|rows| !roles(rows).eq(roles(&self.machine.assumptions)))
            .all(|rows| {
                self.edit(blames, attempt, rows, saved).is_some_and(|(source, _)| source == edit.0)
            })
            .then_some(edit)
    }

    /// Returns whether a task that is not idempotent is repeated or misdirected in a new way.
    fn adds_hazard(&self, earlier: &Self) -> bool {
        let hazards = |version: &Self| {
            let importer = formats::importer(version.format, version.machine.workflow()?);
            let (definition, _) =
                importer.definition(&yaml::parse(&version.source).ok()?, &version.machine)?;
            importer.hazards(&definition, &version.machine)
        };
        hazards(self).zip(hazards(earlier)).is_none_or(|(new, old)| !new.is_subset(&old))
    }

    /// Returns the source after the changes for some findings. Every blame among them must get a
    /// change.
    fn edit(
        &self,
        blames: &Blames,
        attempt: usize,
        rows: &[AssumptionRow],
        saved: &Assumptions,
    ) -> Option<(String, Vec<Change>)> {
        let roots = yaml::parse(&self.source).ok()?;
        let workflow = self.machine.workflow()?;
        let importer = formats::importer(self.format, workflow);
        let (old, is_express) = importer.definition(&roots, &self.machine)?;
        let is_express = if saved.express_in.is_empty() { is_express } else { Some(true) };

        let findings =
            || self.review.evidence.findings().filter(|(blame, _)| blames.contains(blame));
        let handovers =
            findings().filter(|(_, finding)| blame::needs_handover(finding.kind)).count();

        let mut new = old.clone();
        let mut changes = Vec::new();
        let mut untouched = blames.clone();
        for (blame, finding) in findings() {
            let is_one_of_many = if blame::needs_handover(finding.kind) {
                handovers > 1
            } else {
                blames.iter().filter(|(_, kind)| *kind == blame.1).count() >= MIN_BATCH
            };
            let case = Case {
                workflow,
                rows,
                doubts: &self.review.evidence.doubts,
                finding,
                attempt,
                is_one_of_many,
            };
            let mut draft = new.clone();
            let change = importer.edit(&mut draft, &case, is_express);
            if let Some(change) = change {
                untouched.remove(blame);
                changes.extend((!draft.is_same(&new)).then_some(change));
                new = draft;
            }
        }

        if changes.is_empty() || !untouched.is_empty() || adds_loop(&old, &new) {
            return None;
        }
        Some((yaml::rewrite(&self.source, &roots, &old, &new)?, changes))
    }

    /// Returns the defects that an earlier version did not have, or had only in some readings.
    fn gained(&self, earlier: &Self) -> Blames {
        let old = &earlier.review.evidence;
        let new = &self.review.evidence;
        let certain = new.defects.iter().map(|(blame, _)| blame);
        let certain = certain.filter(|blame| old.defects.iter().all(|(known, _)| known != *blame));
        new.possible.difference(&old.possible).chain(certain).cloned().collect()
    }

    /// Returns a caveat that an earlier version did not have. The placeholder of a new alert does
    /// not count, because its fix names it as a step that is left to do.
    fn new_caveat(&self, earlier: &Self) -> Option<&Caveat> {
        let read = |caveat: &Caveat| caveat.acceptance.clone().map(|it| (it.field, it.tasks));
        let is_like = |old: &Caveat, new: &Caveat| match (read(old), read(new)) {
            _ if old.kind != new.kind => false,
            // Every state gets the same input, so another reader adds no risk.
            (Some(old), Some(own)) if new.kind == CaveatKind::RollbackInput => old.0 == own.0,
            (old, own) => old == own,
        };

        let known = || earlier.review.caveats.iter().chain(&earlier.review.accepted_caveats);
        let mut open =
            self.review.caveats.iter().filter(|it| it.kind != CaveatKind::PlaceholderTopic);
        open.find(|new| !known().any(|old| is_like(old, new)))
    }

    /// Returns whether the wanted findings of an earlier version are gone, and nothing else has
    /// become worse.
    fn improves_on(&self, earlier: &Self, wanted: &Blames) -> bool {
        let old = &earlier.review.evidence;
        let new = &self.review.evidence;
        let remains = |blame| {
            if old.possible.contains(blame) { &new.possible } else { &new.unresolved }
                .contains(blame)
        };

        !wanted.iter().any(remains)
            && self.gained(earlier).is_empty()
            && self.is_read_like(earlier)
            && !self.adds_hazard(earlier)
            && (earlier.machine.workflow().zip(self.machine.workflow()))
                .is_some_and(|(before, after)| !adds_overrun(before, after))
    }

    /// Returns whether the tasks still have their roles, and no new question is open. Otherwise a
    /// defect may have disappeared only because the definition is now read differently.
    fn is_read_like(&self, earlier: &Self) -> bool {
        let has_more =
            |version: &Self| version.machine.workflow().map(Workflow::has_more_alternatives);
        let is_known =
            |claim: &str| earlier.review.questions.iter().any(|question| question.claim == claim);
        let keeps_role = |old: &AssumptionRow| {
            let new = self.machine.assumptions.iter().find(|row| row.task == old.task);
            let old = old.assumption.role;
            let new = new.map(|row| row.assumption.role);
            // A task that the edit has put into a rollback can turn out to undo a step.
            new == Some(old) || (old, new) == (TaskRole::NoEffect, Some(TaskRole::Compensation))
        };

        has_more(self) <= has_more(earlier)
            && self.review.questions.iter().all(|it| it.is_premise || is_known(&it.claim))
            && earlier.machine.assumptions.iter().all(keeps_role)
    }
}

/// Returns the parts of some assumptions on which an edit depends.
fn roles(rows: &[AssumptionRow]) -> impl Iterator<Item = (&String, &Assumption)> {
    rows.iter().map(|row| (&row.task, &row.assumption))
}

/// Starts the advice for each defect that has no fix with the obstacle that its edit has met.
pub(super) fn explain(review: &mut MachineReview, obstacles: &BTreeMap<Blame, Caveat>) {
    let defects = review.evidence.defects.iter().zip(&mut review.defects);
    for (index, ((blame, _), defect)) in defects.enumerate() {
        let is_fixed = review.fixes.iter().any(|fix| fix.defects.contains(&index));
        if !is_fixed && let Some(Caveat { message, fix, .. }) = obstacles.get(blame) {
            let advice = format!("No edit is offered, because after it {message}. {fix}");
            if !defect.fix.starts_with(&advice) {
                defect.fix = format!("{advice}. {}", defect.fix);
            }
        }
    }
}

pub(super) struct Trials<'a> {
    saved: &'a Assumptions,
    settings: Settings,
    pub(super) budget: Budget,
    /// The caveat that an otherwise successful edit would have added, by the finding that stays.
    pub(super) obstacles: BTreeMap<Blame, Caveat>,
    /// The maximum size of the next batch, for each kind of finding of which a batch has failed.
    batch_limits: BTreeMap<FindingKind, usize>,
}

impl<'a> Trials<'a> {
    pub(super) fn new(saved: &'a Assumptions, settings: Settings, budget: Budget) -> Self {
        let (obstacles, batch_limits) = (BTreeMap::new(), BTreeMap::new());
        Self { saved, settings, budget, obstacles, batch_limits }
    }

    /// Checks one state machine of a source. Returns `None` unless it is a saga whose search ends
    /// within the budget.
    pub(super) fn check(&mut self, source: &str, name: &str) -> Option<Version> {
        self.budget.checks = self.budget.checks.checked_sub(1)?;
        let mut checker = Checker::new(source, self.saved, self.settings).ok()?;
        checker.select(name);

        while !checker.advance(MOVES) {
            if checker.states() > self.budget.states {
                self.budget.states = 0;
                return None;
            }
        }

        let format = checker.document().format;
        let machine = checker.document().machines.first()?.clone();
        let review = checker.finish().machines.pop()?;
        self.budget.states = self.budget.states.saturating_sub(review.states);
        review.evidence.is_complete.then(|| Version {
            source: source.into(),
            format,
            machine,
            review,
            answered: OnceCell::new(),
        })
    }

    /// Returns a fix that removes some findings, and the version after it. The fix also lists the
    /// other findings that it removes, unless they are in `removed`, to which it adds them.
    pub(super) fn fix(
        &mut self,
        first: &Version,
        wanted: &Blames,
        removed: &mut Blames,
    ) -> Option<(Fix, Version)> {
        let mut tried = BTreeSet::new();
        let (last, changes) = self.batch(first, wanted, removed).or_else(|| {
            (0..ATTEMPTS).find_map(|attempt| self.attempt(first, wanted, attempt, &mut tried))
        })?;
        for (_, kind) in wanted {
            self.batch_limits.entry(*kind).and_modify(|limit| *limit = limit.saturating_mul(2));
        }

        let old = &first.review.evidence;
        let new = &last.review.evidence;
        let mut fix = Fix::new(&first.source, &last.source, &changes);
        for (index, (blame, _)) in old.defects.iter().enumerate() {
            fix.defects.extend(
                (!new.possible.contains(blame) && !removed.contains(blame)).then_some(index),
            );
        }
        for (index, blame, _) in &old.alerts {
            fix.requirements.extend(
                (!new.unresolved.contains(blame) && !removed.contains(blame)).then_some(index),
            );
        }

        removed.extend(old.possible.difference(&new.possible).cloned());
        removed.extend(old.unresolved.difference(&new.unresolved).cloned());
        Some((fix, last))
    }

    /// Removes a single wanted finding together with the later ones of its kind, so that a defect
    /// of every step does not cost a check for every step.
    ///
    /// A failure halves the size of the next batch, and each fix doubles it again, so a finding
    /// that resists costs a logarithmic number of checks. Only the first alternative is tried,
    /// because the others can copy a whole rollback for each finding.
    fn batch(
        &mut self,
        first: &Version,
        wanted: &Blames,
        removed: &Blames,
    ) -> Option<(Version, Vec<Change>)> {
        let own = wanted.first().filter(|_| wanted.len() == 1)?;
        let mut alike = blame::alike(&first.review, own);
        alike.retain(|blame| !removed.contains(blame));
        alike.truncate(self.batch_limits.get(&own.1).copied().unwrap_or(usize::MAX));

        if alike.len() < MIN_BATCH {
            return None;
        }

        // Trying an edit is much cheaper than checking it.
        let has_edit = |blames: &[&Blame]| {
            let blames = blames.iter().copied().cloned().collect();
            first.certain_edit(&blames, 0, self.saved).is_some()
        };
        if !self.budget.allows(&first.source, &first.review) || !has_edit(&[own]) {
            return None;
        }
        if !has_edit(&alike) {
            alike.retain(|blame| has_edit(&[blame]));
        }

        while alike.len() >= MIN_BATCH {
            // The obstacle of a batch may concern only one of its findings.
            let obstacles = std::mem::take(&mut self.obstacles);
            let batch = alike.iter().copied().cloned().collect();
            let result = self.attempt(first, &batch, 0, &mut BTreeSet::new());
            self.obstacles = obstacles;
            if result.is_some() {
                return result;
            }
            alike.truncate(alike.len() / 2);
            self.batch_limits.insert(own.1, alike.len());
        }
        None
    }

    /// Edits a version until it has lost the wanted findings and gained no defect. `tried` has the
    /// sources that failed.
    ///
    /// If a defect only becomes the requirement to alert someone, and no further edit removes that,
    /// this is accepted.
    fn attempt(
        &mut self,
        first: &Version,
        wanted: &Blames,
        attempt: usize,
        tried: &mut BTreeSet<String>,
    ) -> Option<(Version, Vec<Change>)> {
        let mut versions = Vec::new();
        let mut changes = Vec::new();
        let mut open = wanted.clone();
        while !open.is_empty() && versions.len() <= MAX_EXTENSIONS {
            // The first edit is the given alternative, whereas an extension may be any.
            let (current, mut attempts) = versions
                .last()
                .map_or((first, attempt..attempt + 1), |(last, _)| (last, 0..ATTEMPTS));
            if !self.budget.allows(&current.source, &current.review) {
                break;
            }
            self.budget.bytes -= current.source.len();

            let edit = attempts.find_map(|number| current.certain_edit(&open, number, self.saved));
            let Some((source, more)) = edit.filter(|(source, _)| tried.insert(source.clone()))
            else {
                break;
            };

            let Some(next) = self.check(&source, &first.machine.name) else { break };
            let gained = next.gained(first);
            // Removing a deadline is too large a side effect of another fix.
            if first.format == Format::StepFunctions
                && gained.contains(&(None, FindingKind::Deadline))
            {
                break;
            }

            open = &gained | &(wanted & &next.review.evidence.unresolved);
            changes.extend(more);
            versions.push((next, changes.len()));
        }

        let (version, count) = versions.into_iter().rfind(|(version, _)| {
            if !version.improves_on(first, wanted) {
                return false;
            }
            let Some(caveat) = version.new_caveat(first) else { return true };
            self.obstacles.extend(wanted.iter().map(|blame| (blame.clone(), caveat.clone())));
            false
        })?;

        changes.truncate(count);
        Some((version, changes))
    }

    /// Applies fixes until none is left, adds them to `applied`, and returns the last version.
    pub(super) fn fix_repeatedly(
        &mut self,
        mut version: Version,
        applied: &mut Vec<Fix>,
    ) -> Version {
        // A group that has failed is tried again only after all the others, and only if one of
        // those was fixed.
        let mut failed = BTreeSet::new();
        let mut has_changed = false;
        loop {
            match blame::groups(&version.review).into_iter().find(|group| !failed.contains(group)) {
                Some(group) => match self.fix(&version, &group, &mut Blames::new()) {
                    Some((fix, next)) => {
                        applied.push(fix);
                        version = next;
                        has_changed = !failed.is_empty();
                    }
                    None => _ = failed.insert(group),
                },
                None if has_changed => {
                    failed = BTreeSet::new();
                    has_changed = false;
                }
                None => return version,
            }
        }
    }
}
