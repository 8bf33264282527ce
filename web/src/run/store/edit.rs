//! Applies edits to the scenario and records them in the undo history.

use std::rc::Rc;

use coordinator_engine::{
    scenario::{LeftOut, Link, Scenario, View},
    simulate::{Turn, continued, is_recorded},
};

use super::{Edit, Notice, Playback, Selection, State, inject::GoOn, notice::without_effect};
use crate::run::model::{panel::Panel, run::Run, system::Family};

impl State {
    /// The reason for refusing an edit that a recording does not cover.
    pub(crate) const NOT_RECORDED: &str = "A recording does not cover that change. To play it, open the recorded run in the Lab and choose “Edit a copy”.";

    /// Like [`Self::act`], but refuses a run that would be cut off where its recording ends.
    pub(super) fn act_if_recorded(&mut self, action: Edit) {
        let before = self.clone();
        self.act(action);
        if !Rc::ptr_eq(&self.run, &before.run) && !is_recorded(self.run.scenario()) {
            *self = before;
            self.refuse(Self::NOT_RECORDED);
        }
    }

    /// Applies an action that creates a new run.
    pub(super) fn act(&mut self, action: Edit) {
        let (branch, protocol) = (self.history.current(), self.run.scenario().protocol);
        let is_revisit = matches!(action, Edit::Undo | Edit::Redo | Edit::Switch(_));

        match action {
            Edit::Open { link, play } => {
                self.open(&link, play);
                // The reader of a link sees the same counts as its sender.
                self.view.convention = link.view.convention;
            }
            Edit::OpenOwn { link, play } => self.open(&link, play),
            Edit::Retrace => Rc::make_mut(&mut self.history).retrace(self.run.scenario()),
            Edit::Detour { link, play, twins } => self.begin_detour(&link, play, twins),
            Edit::Return => self.end_detour(),
            Edit::Change(scenario, left_out) => self.change_settings(&scenario, &left_out),
            Edit::Replace(scenario, left_out) => self.replace(&scenario, &left_out),
            Edit::ChangeRule { choice, is_removal, tells_verdict } => {
                self.choose(GoOn::IfPlaying, |state| {
                    state.change_rule(&choice, is_removal, tells_verdict)
                });
            }
            Edit::Continue { play } => self.lengthen(play),
            Edit::Intervene(fault) => {
                self.choose(GoOn::IfPlaying, |state| state.inject_now(fault));
            }
            Edit::InjectAt { cursor, fault, play } => {
                let go_on = if play { GoOn::Always } else { GoOn::IfPlaying };
                self.choose(go_on, |state| state.inject_at(cursor, fault));
            }
            Edit::Plan(trigger, fault) => {
                self.choose(GoOn::IfPlaying, |state| state.plan(trigger, fault));
            }
            Edit::SetVote(process, vote) => {
                self.choose(GoOn::IfPlaying, |state| state.set_vote(process, vote));
            }
            Edit::TakeTurn { turn, play } => self.take_turn(&turn, play),
            Edit::Shrunk { of, to, words } => self.shrunk(&of, &to, words),
            Edit::Remove(place) => self.remove(place),
            Edit::Undo if self.detour.is_some() => self.end_detour(),
            Edit::Undo => self.undo(),
            Edit::Redo => self.redo(),
            Edit::Switch(branch) => self.switch(branch),
            Edit::Resume(text) => self.resume(&text),
        }

        // A convention stays with its run and that run's edits.
        let has_left = self.history.current() != branch || self.run.scenario().protocol != protocol;
        if is_revisit && has_left {
            self.view.convention = View::default().convention;
        }
    }

    pub(super) fn open(&mut self, link: &Link, play: bool) {
        self.problem = None;

        // The editor of a store's transactions would hide the story of the new run.
        let is_editing = self.view.panel == Panel::Setup.number()
            && Family::of(self.run.scenario()) == Some(Family::Isolation);
        if is_editing && link.scenario != *self.run.scenario() {
            self.view.panel = 0;
        }

        // A link that names no details leaves the user's choice alone.
        if link.view.panel != 0 {
            self.view.panel = link.view.panel;
        }

        let cursor = link.cursor.unwrap_or(0);
        if link.scenario == *self.run.scenario() {
            self.go(cursor);
        } else {
            self.remember();
            // The selection would refer to something else in another run.
            self.selection = Selection::None;
            self.past_of = None;
            self.show(&link.scenario, cursor);
            self.furthest = self.cursor;
            self.opened = self.opened.wrapping_add(1);
            self.by_hand = Rc::default();
            Rc::make_mut(&mut self.history).open(&link.scenario, self.cursor);
        }

        self.notice = self.mismatch(link);
        if play && self.screen.plays() {
            self.play();
        }
    }

    /// Replaces the scenario. A cursor at the end moves to the new end.
    pub(super) fn edit(&mut self, scenario: &Scenario, left_out: &[LeftOut]) {
        if scenario == self.run.scenario() {
            return;
        }

        let before = self.run.scenario();

        // A new note must not change the run, and a patience that the user has just set is
        // respected.
        let is_same_run = scenario.plays_as(before);
        let is_as_given =
            is_same_run || scenario.environment.patience_ticks != before.environment.patience_ticks;
        let run = if is_as_given { Run::of(scenario) } else { Run::played_out(scenario) };

        let playback = self.playback;
        self.edit_to(run, left_out);
        // The press that applies a title may be one on *Pause*, which must not become *Play*.
        if is_same_run {
            self.playback = playback;
        }
    }

    /// Like [`Self::edit`], for a scenario that has been simulated.
    pub(super) fn edit_to(&mut self, run: Run, left_out: &[LeftOut]) {
        let at_end = self.cursor == self.run.end() && self.cursor > 0;
        let old = self.run.clone();
        self.remember();
        self.show_run(run, if at_end { u32::MAX } else { self.cursor });
        let (before, scenario) = (old.scenario(), self.run.scenario());

        // Another protocol starts a new check: the votes were chosen for the previous one.
        self.settings.budget.all_votes |= scenario.protocol != before.protocol;
        if !scenario.plays_as(before) {
            self.by_hand = Rc::default();
        }
        self.notice = without_effect(&old, &self.run, left_out);
    }

    fn replace(&mut self, scenario: &Scenario, left_out: &[LeftOut]) {
        self.change_settings(scenario, left_out);
        self.view.convention = View::default().convention;
        self.cursor = 0;
        self.furthest = 0;
        self.opened = self.opened.wrapping_add(1);
    }

    /// Extends a run that its patience has cut short.
    fn lengthen(&mut self, play: bool) {
        let Some(longer) = continued(&self.run.trace) else { return };
        let old_end = self.run.end();

        self.go(old_end);
        self.fork(Run::of(&longer), if play { old_end } else { u32::MAX });
        self.playback = Playback::starting(play);
    }

    fn take_turn(&mut self, turn: &Turn, play: bool) {
        let cursor = if play { turn.from + 1 } else { turn.to };
        self.fork(Run::of(&turn.scenario), cursor);
        self.go(cursor);
        if cursor < turn.to {
            self.playback = Playback::Playing { until: Some(turn.to) };
        }
    }

    /// Switches from the run `of` to its minimised form `to`.
    fn shrunk(&mut self, of: &Scenario, to: &Scenario, words: Rc<str>) {
        // If the user asked twice, the second reply arrives when the run is already minimised.
        if [of, to].contains(&self.run.scenario()) {
            self.edit(to, &[]);
            self.notice = Some(Notice::that_stays(words));
        } else {
            self.refuse("The run changed while its fault list was being minimised. Try again.");
        }
    }

    fn undo(&mut self) {
        let scenario = self.run.scenario().clone();
        let entry = Rc::make_mut(&mut self.history).undo(&scenario, self.cursor);
        if let Some(entry) = entry {
            self.show(&entry.scenario, entry.cursor);
        }
    }

    fn redo(&mut self) {
        let scenario = self.run.scenario().clone();
        let entry = Rc::make_mut(&mut self.history).redo(&scenario, self.cursor);
        if let Some(entry) = entry {
            self.show(&entry.scenario, entry.cursor);
        }
    }

    fn switch(&mut self, branch: u32) {
        if branch == self.history.current() {
            return;
        }

        self.remember();
        if let Some((scenario, cursor)) = Rc::make_mut(&mut self.history).switch(branch) {
            self.show(&scenario, cursor);
        }
    }

    /// Records the run and the cursor in the undo history.
    pub(super) fn remember(&mut self) {
        let run = self.run.clone();
        let cursor = self.cursor;
        Rc::make_mut(&mut self.history).remember(run.scenario(), cursor);
    }

    /// Switches to a run that is identical up to the cursor. The old run becomes a branch if the
    /// user has viewed its later steps.
    pub(super) fn fork(&mut self, run: Run, cursor: u32) {
        if run.scenario() == self.run.scenario() {
            self.menu = None;
            return;
        }

        let is_in_past = self.cursor < self.furthest;
        let left_at = self.cursor;
        self.remember();
        if is_in_past {
            let history = Rc::make_mut(&mut self.history);
            history.branch(Some(left_at), run.scenario().clone(), cursor);
        }

        self.show_run(run, cursor);
        self.furthest = self.cursor;
    }

    fn show(&mut self, scenario: &Scenario, cursor: u32) {
        if scenario == self.run.scenario() {
            return self.go(cursor);
        }
        self.show_run(Run::of(scenario), cursor);
    }

    fn show_run(&mut self, mut run: Run, cursor: u32) {
        run.timeline.watch(&run.trace, self.rules.watched);
        self.forget_targets(&run.trace.setup);
        self.run = Rc::new(run);
        self.playback = Playback::Paused;
        self.notice = None;
        self.problem = None;
        self.go(cursor);
        self.furthest = self.furthest.min(self.run.end()).max(self.cursor);
    }
}
