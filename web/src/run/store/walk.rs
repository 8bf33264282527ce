//! Moves the cursor through a run.

use coordinator_core::event::Event;

use super::{Action, Selection, Speed, State};

impl State {
    /// Applies a navigation or playback action.
    pub(super) fn walk(&mut self, action: &Action) {
        match action {
            Action::Seek(cursor) => self.go(*cursor),
            Action::StepBack => self.go(self.cursor.saturating_sub(1)),
            Action::StepOn => self.go(self.cursor + 1),
            Action::NextMarker => self.go(self.next_marker()),
            Action::PrevMarker => self.go(self.previous_marker()),
            Action::NextPhase => {
                self.is_replay = true;
                self.go(self.run.timeline.next_frame(self.cursor));
            }
            Action::PrevPhase => self.go(self.run.timeline.previous_frame(self.cursor)),
            Action::NextNote => self.go(self.run.next_note(self.cursor).unwrap_or(u32::MAX)),
            Action::PrevNote => self.go(self.run.note_before(self.cursor).unwrap_or(0)),
            Action::Follow => self.follow(),
            Action::Home => {
                self.go(0);
                self.is_replay = self.furthest > 0;
            }
            Action::End => self.go(u32::MAX),
            Action::Hold(cursor) => self.hold(*cursor),
            Action::Release => self.release(),
            Action::Pause => self.pause(),
            Action::TogglePlay if self.playing => self.pause(),
            Action::Play | Action::TogglePlay => self.play(),
            Action::Tick(steps) => self.tick(*steps),
            Action::Faster => self.speed = self.speed.faster(),
            Action::Slower => self.speed = self.speed.slower(),
            Action::SetSpeed(place) if usize::from(*place) < Speed::PERCENT.len() => {
                self.speed = Speed(*place);
            }
            _ => {}
        }
    }

    /// Moves to a cursor.
    pub(super) fn go(&mut self, cursor: u32) {
        self.pause();
        self.pause_at = None;
        self.menu = None;
        self.notice = None;
        self.set_cursor(cursor);
    }

    const fn pause(&mut self) {
        self.playing = false;
        self.is_held = false;
    }

    /// Interrupts playback at a cursor, until [`Self::release`].
    pub(super) fn hold(&mut self, cursor: u32) {
        self.is_held |= self.playing;
        self.playing = false;
        self.set_cursor(cursor);
    }

    /// Resumes interrupted playback, if no menu is open and something is left to play.
    pub(super) fn release(&mut self) {
        if self.is_held && self.menu.is_none() && self.cursor < self.run.end() {
            self.is_held = false;
            self.playing = true;
        }
    }

    pub(super) fn play(&mut self) {
        self.is_held = false;
        self.pause_at = None;
        self.menu = None;

        if self.cursor >= self.run.end() {
            self.cursor = 0;
        }
        self.playing = self.run.end() > 0;
        self.is_replay = self.cursor < self.run.conclusion();
    }

    fn tick(&mut self, steps: u32) {
        if !self.playing {
            return;
        }

        // Pause at the next note, so that the user can read it.
        let note = self.run.next_note(self.cursor).unwrap_or(u32::MAX);
        let pause = note.min(self.pause_at.unwrap_or(u32::MAX));

        self.set_cursor(self.cursor.saturating_add(steps).min(pause));
        self.playing = self.cursor != pause && self.cursor < self.run.end();
        self.is_held = self.cursor != pause && !self.playing;
    }

    fn set_cursor(&mut self, cursor: u32) {
        self.cursor = cursor.min(self.run.end());
        self.furthest = self.furthest.max(self.cursor);
        self.is_replay &= self.cursor < self.run.conclusion();
    }

    /// Returns the first value that `pick` finds in the events of the last step.
    pub(super) fn last_event<T>(&self, pick: impl Fn(&Event) -> Option<T>) -> Option<T> {
        let step = self.cursor.checked_sub(1)?;
        self.run.trace.events_of(step).iter().find_map(pick)
    }

    /// Jumps from a message's send event to its end, or from anywhere else to its send event.
    fn follow(&mut self) {
        let message = match self.selection {
            Selection::Message(message) => Some(message),
            _ => self.last_event(Event::message),
        };
        let Some((id, message)) =
            message.and_then(|id| Some((id, self.run.trace.messages.get(id.index())?)))
        else {
            return;
        };

        let sent = message.sent_in + 1;
        let ended = message.fate.step().map(|step| step + 1);
        let to = ended.filter(|ended| (sent..*ended).contains(&self.cursor)).unwrap_or(sent);

        self.selection = Selection::Message(id);
        self.go(to);
    }

    fn next_marker(&self) -> u32 {
        let markers = &self.run.markers;
        let next = markers.partition_point(|marker| marker.step < self.cursor);
        markers.get(next).map_or_else(|| self.run.end(), |marker| marker.step + 1)
    }

    fn previous_marker(&self) -> u32 {
        let markers = &self.run.markers;
        let here = markers.partition_point(|marker| marker.step + 1 < self.cursor);
        here.checked_sub(1).map_or(0, |last| markers[last].step + 1)
    }
}
