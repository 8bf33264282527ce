//! Selects a finding or a row of the failure table, and prepares its run for the player.

use std::rc::Rc;

use coordinator_saga::table::{Harm, Row};
use coordinator_workflow::Script;

use super::State;
use crate::{
    pages::sagas::played::{Path, Played},
    run::model::labels,
};

/// The number of runs that the run of a link is compared with.
const MAX_COMPARED: usize = 40;

impl State {
    /// Selects the finding that the run of a link plays, if there is one.
    pub(super) fn recognise_shared_run(&mut self) {
        let (Some(machine), Some(played)) = (self.check.machine().cloned(), &mut self.played)
        else {
            return;
        };
        if machine.is_pending {
            return;
        }
        let Some(workflow) = &machine.workflow else { return };

        let findings = machine.findings().enumerate();
        let findings = findings.map(|(index, finding)| (Some(index), finding.run.clone()));
        let rows = machine.rows().iter().map(|row| (machine.finding_of(row), row.run.clone()));
        let calm = Script::default().run(workflow).ok().map(|run| (None, run));
        // Each comparison simulates a run.
        let mut runs = calm.into_iter().chain(findings).chain(rows).take(MAX_COMPARED);
        let found = runs.find_map(|(index, run)| {
            let path = Path::new(workflow, run).ok()?;
            path.scenario.plays_as(played.state.run.scenario()).then_some((index, path))
        });

        let (index, path) = found.unzip();
        let check = Rc::make_mut(&mut self.check);
        check.finding = index.flatten();
        let is_played = |row: &Row| path.as_ref().is_some_and(|path| *path.run == row.run);
        let row = machine.rows().iter().position(is_played);
        check.row = row.or_else(|| machine.row_of(check.finding?));
        played.origin = path.map(|mut path| {
            // The link may have a title.
            path.scenario.clone_from(played.state.run.scenario());
            path.titled(self.check.played_finding()).into()
        });
        self.followed = self.check.selected_key();
    }

    /// Shows the first that exists of: the repaired run, a harmful row, the finding that was
    /// selected before, the first card unless a question precedes it, and the run without failures.
    pub(super) fn show_machine(&mut self) {
        let repair = self.repair.as_ref().filter(|it| it.revision == self.document.revision());
        let repaired = repair.and_then(|it| it.replay(self.check.current()?.workflow.as_ref()?));
        Rc::make_mut(&mut self.check).repaired = repaired;
        if self.check.repaired.is_some() {
            return self.play(None, None);
        }

        if let Some(row) = self.harmful_row() {
            return self.play_row(Some(row));
        }

        let machine = self.check.machine();
        let has_defect = machine.is_some_and(|it| it.is_defect(0) && !it.is_pending);
        let first = machine.filter(|it| it.is_defect(0) || it.review.questions.is_empty());
        let first = first.and_then(|it| it.cards().first().map(|card| card[0]));
        let same = self.followed.as_ref().and_then(|key| self.check.machine()?.position(key));
        let finding = same.or(first);
        self.play(finding, finding.and_then(|finding| self.check.machine()?.row_of(finding)));
        // A note or a partial result that the user has not chosen must yield to a later defect.
        if has_defect && self.followed.is_none() {
            self.followed = self.check.selected_key();
        }
    }

    /// Returns the row that the user has opened if it is still harmful, or else the first harmful
    /// one.
    fn harmful_row(&self) -> Option<usize> {
        let rows = self.check.machine()?.rows();
        let is_harmful = |row: &Row| row.harm == Harm::Harmful;
        let is_followed =
            |row: &Row| is_harmful(row) && self.followed_row.as_ref() == Some(&row.title);
        rows.iter().position(is_followed).or_else(|| rows.iter().position(is_harmful))
    }

    fn play_row(&mut self, row: Option<usize>) {
        let machine = self.check.machine().zip(row);
        let finding =
            machine.and_then(|(machine, row)| machine.finding_of(machine.rows().get(row)?));
        self.play(finding, row);
    }

    fn play(&mut self, finding: Option<usize>, row: Option<usize>) {
        let check = Rc::make_mut(&mut self.check);
        check.finding = finding;
        check.row = row;

        let (before, machine) = (self.played.take(), self.check.machine());
        self.unplayable = None;
        let Some(workflow) =
            machine.filter(|it| !it.is_pending).and_then(|it| it.workflow.as_ref())
        else {
            return;
        };

        let repaired = self.check.repaired.as_ref().map(|it| &it.run);
        let of_row = self.check.selected_row().map(|row| &row.run);
        let of_finding = self.check.selected_finding().map(|finding| &finding.run);
        let run = match of_row.or(of_finding).or(repaired) {
            Some(run) => Ok(run.clone()),
            None => {
                Script::default().run(workflow).map_err(|why| labels::sentence(&why.to_string()))
            }
        };

        match run.and_then(|run| Path::new(workflow, run)) {
            Ok(path) => {
                let path = path.titled(self.check.played_finding());
                self.played.insert(Played::of_path(path, before.as_ref())).start(false);
            }
            Err(why) => self.unplayable = Some(why.into()),
        }
    }

    pub(super) fn next_finding(&mut self) {
        self.repair = None;
        self.show_machine();
        self.refocus();
    }

    pub(super) fn select_machine(&mut self, index: usize) {
        Rc::make_mut(&mut self.check).select_machine(index);
        (self.is_typing, self.followed, self.repair) = (false, None, None);
        self.show_machine();
    }

    pub(super) fn select_row(&mut self, row: Option<usize>) {
        self.is_typing = false;
        self.play_row(row);
        self.followed = None;
        self.followed_row = self.check.selected_row().map(|row| row.title.clone());
    }

    pub(super) fn select(&mut self, finding: Option<usize>) {
        (self.is_typing, self.repair) = (false, None);
        Rc::make_mut(&mut self.check).repaired = None;
        self.play(finding, None);
        self.followed = self.check.selected_key();
    }
}
