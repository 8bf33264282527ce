//! Applies playback and keyboard actions to all runs at once.

use std::rc::Rc;

use coordinator_protocols::{num::bounded, protocol::ProcessId};
use yew::Reducible;

use super::state::State;
use crate::run::{
    model::run::Run,
    store::{Action as RunAction, Edit, Move, Notice, Playback, Transport, ViewChange},
};

/// A process and its run.
type ProcessOfRun = (Rc<Run>, ProcessId);

impl State {
    /// Applies an action to all runs.
    pub(super) fn walk(&mut self, action: &RunAction) {
        match *action {
            RunAction::Move(Move::Follow) => self.act(self.front, RunAction::Move(Move::Follow)),
            RunAction::Move(_) | RunAction::Transport(_) | RunAction::Pace(_) => self.play(action),
            RunAction::Edit(_) | RunAction::View(_) => self.change_page(action),
        }
    }

    /// Applies a navigation or playback action, as a read-only comparison does.
    pub(super) fn play(&mut self, action: &RunAction) {
        match *action {
            RunAction::Move(destination) => self.move_to(destination),
            RunAction::Transport(input) => self.transport(input),
            RunAction::Pace(_) => self.in_each(action),
            RunAction::Edit(_) | RunAction::View(_) => {}
        }
    }

    /// Applies an action that has a meaning for the whole page. The others need a pane.
    fn change_page(&mut self, action: &RunAction) {
        match action {
            RunAction::View(ViewChange::Go(_)) => self.in_each(action),
            RunAction::View(ViewChange::TogglePast) => self.toggle_past(),
            RunAction::Edit(Edit::Undo) => self.turn_back(true),
            RunAction::Edit(Edit::Redo) => self.turn_back(false),
            RunAction::View(ViewChange::Dismiss) => self.dismiss(),
            RunAction::View(ViewChange::Say(words)) => {
                self.notice = Some(Notice::that_goes(words.clone()));
            }
            RunAction::View(ViewChange::Complain(words)) => {
                self.notice = Some(Notice::that_stays(words.clone()));
            }
            RunAction::View(ViewChange::Forget(sentence)) => {
                self.notice.take_if(|notice| notice.goes_with(sentence));
            }
            _ => {}
        }
    }

    fn move_to(&mut self, destination: Move) {
        let row = match destination {
            // A message belongs to one pane.
            Move::Follow => return,
            Move::Seek(row) => bounded(row),
            Move::StepBack => self.row.saturating_sub(1),
            Move::StepOn => self.row + 1,
            Move::Home | Move::Restart => 0,
            Move::End => self.end(),
            Move::NextMarker => self.next(marked),
            Move::PrevMarker => self.previous(marked),
            Move::NextNote => self.next_note().unwrap_or_else(|| self.end()),
            Move::PrevNote => self.notes().filter(|row| *row < self.row).max().unwrap_or(0),
            Move::NextPhase => self.next(phases),
            Move::PrevPhase => self.previous(phases),
        };
        self.go(row);
    }

    fn transport(&mut self, input: Transport) {
        match input {
            Transport::Toggle if self.is_playing() => self.go(self.row),
            Transport::Play | Transport::Toggle => {
                self.playback = Playback::PLAYING;
                self.stand(if self.row == self.end() { 0 } else { self.row });
            }
            Transport::Tick(rows) if self.is_playing() => self.tick(rows),
            // These come from a pane, whose own reducer applies them.
            Transport::Pause | Transport::Hold(_) | Transport::Release | Transport::Tick(_) => {}
        }
    }

    fn tick(&mut self, rows: u32) {
        let wanted = bounded::<u32>(self.row).saturating_add(rows);
        // Pause at the end rather than enter `Ended`, so that a later fault does not resume playback.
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
            self.act(place, RunAction::View(ViewChange::CloseMenu));
        } else if self.notice.take().is_some() {
        } else if self.past().is_some() {
            self.show_past(None);
        } else {
            self.in_each(&RunAction::View(ViewChange::Dismiss));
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
            let there = self.panes[self.front]
                .state
                .clone()
                .reduce(RunAction::View(ViewChange::TogglePast));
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
