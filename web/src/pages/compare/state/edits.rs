//! Changes the lineup of a comparison, and undoes the changes.

use std::rc::Rc;

use coordinator_engine::{fault::Nature, simulate::simulate};
use coordinator_explain::compare::FaultFate;
use coordinator_protocols::num::bounded;
use yew::Reducible;

use super::{Pane, State};
use crate::{
    pages::compare::name_of,
    routes::compare::lineup::{Dropped, Lineup},
    run::{
        model::{fault_label::fault_label, run::Run},
        store::{
            Action as RunAction, Edit, Move, Notice, Playback, Rewind, State as RunState,
            ViewChange,
        },
    },
};

/// The maximum undo depth.
const MOST_UNDONE: usize = 100;

/// The faults that a change has dropped, or the sentence with which it is refused.
type Changed = Result<Vec<Dropped>, String>;

/// Returns the label that a dropped fault had on its chip.
fn chip_words(Dropped { origin, place }: &Dropped) -> String {
    fault_label(&simulate(origin), &origin.interventions[*place].fault)
}

impl State {
    /// Edits the lineup and records the change for undo.
    pub(super) fn change(&mut self, change: impl FnOnce(&mut Lineup) -> Changed) {
        let mut next = (*self.lineup).clone();
        let lost = match change(&mut next) {
            Ok(lost) => lost.iter().map(chip_words).collect::<Vec<_>>().join("; "),
            Err(why) => {
                self.notice = Some(Notice::that_stays(why));
                return;
            }
        };
        if next == *self.lineup {
            return;
        }
        if !next.is_recorded() {
            self.notice = Some(Notice::that_stays(RunState::NOT_RECORDED));
            return;
        }

        let before = core::mem::replace(&mut self.lineup, Rc::new(next));
        if self.past.len() == MOST_UNDONE {
            self.past.remove(0);
        }
        self.past.push(before.clone());
        self.future.clear();
        self.replay(&before);

        if !lost.is_empty() {
            let words = format!(
                "These faults no longer apply, so they were removed from the comparison: {lost}. Use Undo to restore them."
            );
            self.notice = Some(Notice::that_stays(words));
        }
    }

    /// Updates the runs after the lineup changed from `before`.
    fn replay(&mut self, before: &Lineup) {
        if self.lineup.plays_as(before) {
            return;
        }
        let (time, at_end) = (self.at(), self.row == self.end() && self.row > 0);
        self.play_lineup();
        if at_end { self.go(self.end()) } else { self.stand_at(time) }
    }

    /// Applies an action to one run.
    pub(in crate::pages::compare) fn act(&mut self, place: usize, action: RunAction) {
        let Some(pane) = self.panes.get(place).filter(|pane| !pane.state.is_stale(&action)) else {
            return;
        };

        if let RunAction::View(ViewChange::ShowPast(process)) = action {
            let of = process.map(|process| (pane.state.run.clone(), process));
            self.diagram |= of.is_some();
            return self.show_past(of.as_ref());
        }
        if matches!(
            action,
            RunAction::View(ViewChange::Select(_) | ViewChange::OpenMenu(_))
                | RunAction::Move(Move::Seek(_))
        ) {
            self.front = place;
        }

        let before = pane.state.clone();
        let made = action.clone();
        // A run that has ended before the others counts as playing, so that an action that pauses
        // it, such as opening a menu, also pauses them.
        let playback = self.playback.for_another_run();
        let mut after = Rc::new(RunState { playback, ..(*before).clone() }).reduce(action);
        let playback = after.playback;

        // Move the pane's notice to the comparison, which shows one notice for all panes.
        let notice = after.notice.clone();
        if notice.is_some() {
            Rc::make_mut(&mut after).notice = None;
        }

        if after.run.scenario() != before.run.scenario() {
            let (shown, unchanged) = (self.panes.clone(), self.lineup.clone());
            self.change(|lineup| share(lineup, place, &shown[place], &made, &after.run));
            let lost = self.notice.take();
            if lost.is_some() && Rc::ptr_eq(&unchanged, &self.lineup) {
                self.go(self.row);
                self.notice = lost;
                return;
            }

            // A pane reports the removal of a fault that other panes may keep.
            let count = |run: &RunState| run.run.scenario().interventions.len();
            let added = usize::from(!matches!(made, RunAction::Edit(Edit::SetVote(..))));
            let notice = if count(&after) < count(&before) + added { None } else { notice };

            self.go(self.row_after_change(place, after.cursor));
            self.notice = lost.or(notice).or_else(|| self.rewound(&shown, place));
            self.playback = self.in_rows(place, playback);
            return self.stand(self.row);
        }

        self.playback = playback;
        if after.cursor != before.cursor {
            self.go(self.row_of(place, after.cursor));
            self.playback = self.in_rows(place, playback);
        }
        self.panes[place].state = after;
        self.stand(self.row);
        self.notice = notice.or_else(|| self.notice.take());
    }

    /// Converts the playback of the pane `place` after a change to that of the comparison.
    fn in_rows(&mut self, place: usize, playback: Playback) -> Playback {
        let Playback::Rewound(rewind) = playback else { return playback.to_the_end() };
        self.front = place;
        let change = bounded(self.row_after_change(place, rewind.change));
        Playback::Rewound(Rewind { change, ..rewind })
    }

    /// Returns the row that shows a cursor of the pane `place`. If that follows a repair, the row
    /// shows the repair in every pane.
    fn row_after_change(&self, place: usize, cursor: u32) -> usize {
        let own = &self.panes[place];
        let repair = own.fates.iter().zip(&own.under.faults).position(|(fate, fault)| {
            fault.nature == Nature::Repair && *fate == FaultFate::Happens(cursor.saturating_sub(1))
        });

        let rows = self.panes.iter().enumerate().filter_map(|(other, pane)| {
            let FaultFate::Happens(step) = pane.fates[repair?] else { return None };
            Some(self.row_of(other, step + 1))
        });
        rows.max().unwrap_or_else(|| self.row_of(place, cursor))
    }

    /// Returns a notice if a fault in the pane `place` has changed steps that other panes had
    /// already shown.
    fn rewound(&self, shown: &[Pane], place: usize) -> Option<Notice> {
        let has_changed = |(index, (old, new)): &(usize, (&Pane, &Pane))| {
            let past = old.state.run.trace.events_until(old.state.cursor);
            *index != place && !new.state.run.trace.events.starts_with(past)
        };
        let changed = shown.iter().zip(&self.panes).enumerate().filter(has_changed);
        let names: Vec<_> = changed.map(|(_, (_, pane))| name_of(pane)).collect();

        let words = format!(
            "A fault happens at the same event in every run, so this rewound {}.",
            names.join(" and ")
        );
        (!names.is_empty()).then(|| Notice::that_goes(words))
    }

    /// Undoes or redoes a change to the lineup.
    pub(in crate::pages::compare) fn turn_back(&mut self, undo: bool) {
        let from = if undo { &mut self.past } else { &mut self.future };
        let Some(lineup) = from.pop() else { return };
        let before = core::mem::replace(&mut self.lineup, lineup);
        let to = if undo { &mut self.future } else { &mut self.past };
        to.push(before.clone());
        self.replay(&before);
    }
}

/// Applies to every run the action that has changed the run of the pane `place` to `after`.
fn share(
    lineup: &mut Lineup,
    place: usize,
    pane: &Pane,
    action: &RunAction,
    after: &Run,
) -> Changed {
    let before = &pane.state.run;
    match *action {
        RunAction::Edit(Edit::Intervene(_) | Edit::InjectAt { .. } | Edit::Plan(..)) => {
            let added = lineup.act(place, &before.trace, &after.trace);
            added.map_err(|why| format!("Cannot apply this change: {why}."))
        }
        RunAction::Edit(Edit::SetVote(process, vote)) => {
            Ok(before.vote_place(process).map_or_else(Vec::new, |nth| lineup.vote(nth, vote)))
        }
        RunAction::Edit(Edit::Remove(removed)) => {
            let mut places = pane.under.faults.iter().map(|fault| fault.place.as_ref());
            let index = places.position(|place| place.is_ok_and(|&at| usize::from(at) == removed));
            Ok(index.map_or_else(Vec::new, |index| lineup.remove_fault(index)))
        }
        RunAction::Edit(Edit::ChangeRule { .. }) => {
            let changed = lineup.take_options(place, after.scenario());
            changed.map_err(|why| format!("Cannot apply this change: {why}."))
        }
        _ => Ok(lineup.replace(place, after.scenario())),
    }
}
