//! Applies playback and keyboard actions to all runs at once.

use std::rc::Rc;

use coordinator_core::{num::bounded, protocol::ProcessId};
use yew::Reducible;

use super::state::State;
use crate::run::{
    model::run::Run,
    store::{Action as RunAction, Notice, Playback},
};

/// A process and its run.
type ProcessOfRun = (Rc<Run>, ProcessId);

impl State {
    /// Applies an action to all runs.
    pub(super) fn walk(&mut self, action: &RunAction) {
        match action {
            RunAction::Follow => self.act(self.front, RunAction::Follow),
            RunAction::TogglePast => self.toggle_past(),
            RunAction::Undo => self.turn_back(true),
            RunAction::Redo => self.turn_back(false),
            RunAction::Dismiss => self.dismiss(),
            RunAction::Say(words) => self.notice = Some(Notice::that_goes(words.clone())),
            RunAction::Complain(words) => self.notice = Some(Notice::that_stays(words.clone())),
            RunAction::Forget(sentence) => {
                self.notice.take_if(|notice| notice.goes_with(sentence));
            }
            moving => self.play(moving),
        }
    }

    /// Applies a navigation or playback action. Other actions are ignored.
    pub(super) fn play(&mut self, action: &RunAction) {
        match action {
            RunAction::Seek(row) => self.go(bounded(*row)),
            RunAction::StepBack => self.go(self.row.saturating_sub(1)),
            RunAction::StepOn => self.go(self.row + 1),
            RunAction::Home | RunAction::Restart => self.go(0),
            RunAction::End => self.go(self.end()),
            RunAction::NextMarker => self.go(self.next(marked)),
            RunAction::PrevMarker => self.go(self.previous(marked)),
            RunAction::NextNote => self.go(self.next_note().unwrap_or_else(|| self.end())),
            RunAction::PrevNote => {
                self.go(self.notes().filter(|row| *row < self.row).max().unwrap_or(0));
            }
            RunAction::NextPhase => self.go(self.next(phases)),
            RunAction::PrevPhase => self.go(self.previous(phases)),
            RunAction::TogglePlay if self.is_playing() => self.go(self.row),
            RunAction::Play | RunAction::TogglePlay => {
                self.playback = Playback::PLAYING;
                self.stand(if self.row == self.end() { 0 } else { self.row });
            }
            RunAction::Tick(rows) if self.is_playing() => self.tick(*rows),
            RunAction::Go(_) | RunAction::Faster | RunAction::Slower | RunAction::SetSpeed(_) => {
                self.in_each(action);
            }
            _ => {}
        }
    }

    fn tick(&mut self, rows: u32) {
        let wanted = bounded::<u32>(self.row).saturating_add(rows);
        // A fault at the end leaves a comparison paused, so its end counts as a note.
        let stop = bounded(self.next_note().unwrap_or_else(|| self.end()));
        let row = self.playback.advance(wanted, Some(stop), stop);
        self.stand(bounded(row));
    }

    /// Returns the rows at which the source run has a note.
    pub(super) fn notes(&self) -> impl Iterator<Item = usize> {
        let leads = self.lineup.source();
        let notes = &self.panes[leads].state.run.notes;
        notes.iter().map(move |(cursor, _)| self.row_of(leads, *cursor))
    }

    /// Returns a run's note at the current row. Only the source run has notes.
    pub(super) fn note_of(&self, place: usize) -> String {
        let run = &self.panes[place].state;
        let leads = place == self.lineup.source();
        if leads { run.run.note_at(run.cursor) } else { String::new() }
    }

    /// Returns the next row with a note.
    fn next_note(&self) -> Option<usize> {
        self.notes().filter(|row| *row > self.row).min()
    }

    fn in_each(&mut self, action: &RunAction) {
        for pane in &mut self.panes {
            pane.state = pane.state.clone().reduce(action.clone());
        }
    }

    /// Returns the next row at which any run takes one of `steps`, or else the last row.
    fn next(&self, steps: fn(&Run) -> Vec<u32>) -> usize {
        self.rows_of(steps).filter(|row| *row > self.row).min().unwrap_or_else(|| self.end())
    }

    /// Returns the previous row at which any run takes one of `steps`, or else the first row.
    fn previous(&self, steps: fn(&Run) -> Vec<u32>) -> usize {
        self.rows_of(steps).filter(|row| *row < self.row).max().unwrap_or(0)
    }

    fn rows_of(&self, steps: fn(&Run) -> Vec<u32>) -> impl Iterator<Item = usize> {
        self.panes.iter().enumerate().flat_map(move |(run, pane)| {
            steps(&pane.state.run).into_iter().map(move |step| self.row_of(run, step + 1))
        })
    }

    /// Dismisses the topmost item.
    fn dismiss(&mut self) {
        if let Some(place) = self.panes.iter().position(|pane| pane.state.menu.is_some()) {
            self.act(place, RunAction::CloseMenu);
        } else if self.notice.take().is_some() {
        } else if self.past().is_some() {
            self.show_past(None);
        } else {
            self.in_each(&RunAction::Dismiss);
        }
    }

    /// Returns the process whose causal past is shown, in the first run that has one.
    pub(super) fn past(&self) -> Option<ProcessOfRun> {
        let mut shown = self.panes.iter().map(|pane| &pane.state);
        shown.find_map(|it| Some((it.run.clone(), it.past_of?)))
    }

    /// Shows the causal past of a process and of its counterparts in the other runs. `None` hides
    /// it.
    pub(super) fn show_past(&mut self, of: Option<&ProcessOfRun>) {
        for pane in &mut self.panes {
            let here = &pane.state.run.trace.setup;
            let past_of = of.and_then(|(run, id)| run.trace.setup.counterpart(*id, here));
            if pane.state.past_of != past_of {
                Rc::make_mut(&mut pane.state).past_of = past_of;
            }
        }
    }

    /// Toggles the causal past of the active run's selected process, or else of the process that
    /// acted last.
    fn toggle_past(&mut self) {
        let of = self.past().is_none().then(|| {
            let there = self.panes[self.front].state.clone().reduce(RunAction::TogglePast);
            Some((there.run.clone(), there.past_of?))
        });
        let of = of.flatten();
        self.diagram |= of.is_some();
        self.show_past(of.as_ref());
    }
}

fn marked(run: &Run) -> Vec<u32> {
    run.markers.iter().map(|marker| marker.step).collect()
}

fn phases(run: &Run) -> Vec<u32> {
    run.timeline.stops().filter_map(|cursor| cursor.checked_sub(1)).collect()
}
