//! Applies edits to the scenario and records them in the undo history.

use std::rc::Rc;

use coordinator_core::{
    analysis::narrate,
    protocol::{ProcessId, WorkOutcome},
    scenario::{
        Draft, Fault, Intervention, LeftOut, Link, MAX_INTERVENTIONS, Scenario, Trigger, View,
    },
    simulate::{Turn, anchored_at, is_recorded},
};

use super::{Action, Notice, Selection, State, notice::without_effect, removal::without};
use crate::run::model::{labels, run::Run};

impl State {
    /// The reason for refusing an edit that a recording does not cover.
    pub const NOT_RECORDED: &str = "A recording does not cover that change. To play it, open the recorded run in the Lab and choose “Edit a copy”.";

    /// Like [`Self::act`], but refuses a run that would be cut off where its recording ends.
    pub(super) fn act_if_recorded(&mut self, action: Action) {
        let before = self.clone();
        self.act(action);
        if !Rc::ptr_eq(&self.run, &before.run) && !is_recorded(self.run.scenario()) {
            *self = before;
            self.refuse(Self::NOT_RECORDED);
        }
    }

    /// Applies an action that creates a new run.
    pub(super) fn act(&mut self, action: Action) {
        match action {
            Action::Open { link, play } => self.open(&link, play),
            Action::Edit(scenario, left_out) => self.edit(&scenario, &left_out),
            Action::Intervene(what) => self.intervene(Trigger::Step(self.cursor), what),
            Action::InjectAt { cursor, fault, play } => {
                self.go(cursor);
                self.intervene(Trigger::Step(self.cursor), fault);
                self.playing = play && self.cursor < self.run.end();
            }
            Action::Plan(when, what) => self.intervene(when, what),
            Action::SetVote(process, vote) => self.set_vote(process, vote),
            Action::TakeTurn { turn, play } => self.take_turn(&turn, play),
            Action::Shrunk { of, to, words } => self.shrunk(&of, &to, words),
            Action::Remove(place) => self.remove(place),
            Action::Undo => self.undo(),
            Action::Redo => self.redo(),
            Action::Switch(branch) => self.switch(branch),
            Action::Resume(text) => self.resume(&text),
            _ => {}
        }
    }

    fn open(&mut self, link: &Link, play: bool) {
        self.problem = None;
        // A link that names no view, or no details, leaves the user's choice alone.
        if link.view != View::default() {
            let panel = if link.view.panel == 0 { self.view.panel } else { link.view.panel };
            self.view = View { panel, ..link.view };
        }
        if link.scenario == *self.run.scenario() {
            self.go(link.cursor.unwrap_or(0));
        } else {
            self.remember();
            let cursor = link.cursor.unwrap_or(0);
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
    fn edit(&mut self, scenario: &Scenario, left_out: &[LeftOut]) {
        if scenario == self.run.scenario() {
            return;
        }
        let at_end = self.cursor == self.run.end() && self.cursor > 0;
        let old = self.run.clone();
        let before = old.scenario();
        self.remember();
        self.show(scenario, if at_end { u32::MAX } else { self.cursor });
        // Another protocol starts a new check: the votes were chosen for the previous one.
        self.settings.budget.all_votes |= scenario.protocol != before.protocol;
        if !scenario.plays_as(before) {
            self.by_hand = Rc::default();
        }
        self.notice = without_effect(&old, &self.run, left_out);
    }

    fn intervene(&mut self, trigger: Trigger, fault: Fault) {
        let mut draft = self.draft_up_to_here();
        let place = draft.interventions.len();
        let by_hand = matches!(trigger, Trigger::Step(_));
        draft.interventions.push(Intervention { trigger, fault });
        if let Fault::Crash(role) = fault
            && by_hand
            && self.run.capabilities().needs_restarts()
        {
            let trigger = Trigger::Step(self.cursor.max(1) + 1);
            draft.interventions.push(Intervention { trigger, fault: Fault::Recover(role) });
        }
        let scenario = match draft.build() {
            // Anchor the fault to an event, so that it keeps its meaning after other edits.
            Ok(scenario) => anchored_at(&scenario, place),
            Err(invalid) => return self.refuse(&format!("Cannot apply this change: {invalid}.")),
        };
        let run = Run::of(&scenario);
        let Some(step) = run.step_of(place) else {
            let mut refused = run.trace.refused.iter();
            let why = refused.find(|refused| usize::from(refused.intervention) == place);
            let why = why.map_or_else(
                || "it would have no effect".into(),
                |refused| refused.why.words(&run.trace.setup),
            );
            let why = labels::with_display_names(&run.trace.setup, &why);
            return self.refuse(&format!("Cannot apply this change: {why}."));
        };
        let done = scenario.interventions[place].clone();
        let what = narrate::intervention(&run.trace.setup, scenario.info(), &done);
        let what = labels::with_display_names(&run.trace.setup, &what);
        let now = step <= self.cursor.max(1);
        let cursor = if now { step + 1 } else { self.cursor };
        let planned = format!("Scheduled for step {} ({what}).", step + 1);
        self.fork(run, cursor);
        let without_effect = without_effect(&self.run, &self.run, &[]);
        if without_effect.is_some() {
            self.notice = without_effect;
        } else if !now {
            self.say(planned.into());
        }
        if by_hand {
            self.note_by_hand(done);
        }
    }

    fn note_by_hand(&mut self, done: Intervention) {
        let by_hand = Rc::make_mut(&mut self.by_hand);
        by_hand.retain(|other| *other != done);
        // No run has more interventions than this, so forget the oldest entry.
        if by_hand.len() == MAX_INTERVENTIONS {
            by_hand.remove(0);
        }
        by_hand.push(done);
    }

    fn set_vote(&mut self, process: ProcessId, vote: WorkOutcome) {
        let Some(place) = self.run.vote_place(process) else {
            return;
        };
        if !self.run.may_change_vote(process, self.cursor) {
            let name = self.run.trace.setup.display_name(process);
            return self.refuse(&format!(
                "{name} has already voted. Go back to an earlier step to change its vote."
            ));
        }
        let mut draft = self.draft_up_to_here();
        let Some(changed) = draft.votes.get_mut(place) else { return };
        *changed = vote;
        match draft.build() {
            Ok(scenario) => self.fork(Run::of(&scenario), self.cursor),
            Err(invalid) => self.refuse(&format!("Cannot apply this change: {invalid}.")),
        }
    }

    fn take_turn(&mut self, turn: &Turn, play: bool) {
        let cursor = if play { turn.from + 1 } else { turn.to };
        self.fork(Run::of(&turn.scenario), cursor);
        self.go(cursor);
        (self.playing, self.pause_at) = (cursor < turn.to, Some(turn.to));
    }

    fn shrunk(&mut self, of: &Scenario, to: &Scenario, words: Rc<str>) {
        // If the user asked twice, the second reply arrives when the run is already minimised.
        if [of, to].contains(&self.run.scenario()) {
            self.edit(to, &[]);
            self.notice = Some(Notice::that_stays(words));
        } else {
            self.refuse("The run changed while its fault list was being minimised. Try again.");
        }
    }

    /// Removes an intervention, and the repair that undid it.
    fn remove(&mut self, place: usize) {
        if place >= self.run.scenario().interventions.len() {
            return;
        }
        match without(&self.run, place).build() {
            Ok(scenario) => self.edit(&scenario, &[]),
            Err(invalid) => self.refuse(&format!("Cannot apply this change: {invalid}.")),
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

    pub(super) fn remember(&mut self) {
        let (run, cursor) = (self.run.clone(), self.cursor);
        Rc::make_mut(&mut self.history).remember(run.scenario(), cursor);
    }

    /// Switches to a run that is identical up to the cursor. The old run becomes a branch if the user has viewed its
    /// later steps.
    fn fork(&mut self, run: Run, cursor: u32) {
        if run.scenario() == self.run.scenario() {
            self.menu = None;
            return;
        }
        let in_the_past = self.cursor < self.furthest;
        let left_at = self.cursor;
        self.remember();
        if in_the_past {
            let history = Rc::make_mut(&mut self.history);
            history.branch(Some(left_at), run.scenario().clone(), cursor);
        }
        self.show_run(run, cursor);
        self.furthest = self.cursor;
    }

    /// Returns a draft without the manual interventions from the cursor on. Those triggered by an event, such as a
    /// write, are kept.
    fn draft_up_to_here(&self) -> Draft {
        let mut draft = self.run.scenario().draft();
        let mut place = 0;
        draft.interventions.retain(|intervention| {
            let took_effect = self.run.step_of(place).is_some_and(|step| step < self.cursor);
            place += 1;
            let by_hand = matches!(intervention.trigger, Trigger::Step(_))
                || self.by_hand.contains(intervention);
            took_effect || !by_hand
        });
        draft
    }

    fn show(&mut self, scenario: &Scenario, cursor: u32) {
        if scenario == self.run.scenario() {
            return self.go(cursor);
        }
        self.show_run(Run::of(scenario), cursor);
    }

    fn show_run(&mut self, run: Run, cursor: u32) {
        self.forget_targets(&run.trace.setup);
        self.run = Rc::new(run);
        self.notice = None;
        self.problem = None;
        self.go(cursor);
        self.furthest = self.furthest.min(self.run.end()).max(self.cursor);
    }
}
