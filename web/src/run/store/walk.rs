//! Moves the cursor through a run.

use coordinator_engine::event::Event;

use super::{Move, Playback, Selection, State, Transport};

impl State {
    pub(super) fn move_to(&mut self, destination: Move) {
        match destination {
            Move::Seek(cursor) => self.go(cursor),
            Move::StepBack => self.go(self.cursor.saturating_sub(1)),
            Move::StepOn => self.go(self.cursor + 1),
            Move::NextMarker => self.go(self.next_marker()),
            Move::PrevMarker => self.go(self.previous_marker()),
            Move::NextPhase => {
                self.playback = Playback::Stepping;
                self.go(self.run.timeline.next_frame(self.cursor));
            }
            Move::PrevPhase => self.go(self.run.timeline.previous_frame(self.cursor)),
            Move::NextNote => self.go(self.run.next_note(self.cursor).unwrap_or(u32::MAX)),
            Move::PrevNote => self.go(self.run.note_before(self.cursor).unwrap_or(0)),
            Move::Follow => self.follow_message(),
            Move::Home => {
                self.go(0);
                if self.furthest > 0 {
                    self.playback = Playback::Stepping;
                }
            }
            // Restarting from the first step adds nothing to the undo history.
            Move::Restart if self.cursor == 0 => self.go(0),
            Move::Restart => {
                self.remember();
                self.move_to(Move::Home);
            }
            Move::End => self.go(u32::MAX),
        }
    }

    pub(super) fn transport(&mut self, input: Transport) {
        match input {
            Transport::Hold(cursor) => self.hold(cursor),
            Transport::Release => self.release(),
            Transport::Pause => self.pause(),
            Transport::Toggle if self.is_playing() => self.pause(),
            Transport::Play | Transport::Toggle => self.play(),
            Transport::Tick(steps) => self.tick(steps),
        }
    }

    /// Moves to a cursor.
    pub(super) fn go(&mut self, cursor: u32) {
        self.pause();
        self.menu = None;
        self.notice = None;
        self.set_cursor(cursor);
    }

    /// Moves to the position of a player that drives this run together with others.
    pub(crate) fn follow(&mut self, cursor: u32, playback: Playback) {
        self.playback = playback;
        self.menu = None;
        self.set_cursor(cursor);
    }

    pub(super) fn pause(&mut self) {
        self.playback.pause();
        self.set_cursor(self.cursor);
    }

    /// Interrupts playback at a cursor, until [`Self::release`].
    pub(super) fn hold(&mut self, cursor: u32) {
        self.playback.hold();
        self.set_cursor(cursor);
    }

    /// Resumes interrupted playback, if nothing waits for the user or for code, and something is left
    /// to play.
    pub(super) fn release(&mut self) {
        if self.menu.is_none() && self.early_presses.is_empty() && self.cursor < self.run.end() {
            self.playback.release();
        }
    }

    pub(super) fn play(&mut self) {
        self.menu = None;
        if self.cursor >= self.run.end() {
            self.cursor = 0;
        }
        self.playback = Playback::starting(self.run.end() > 0);
    }

    fn tick(&mut self, steps: u32) {
        if self.is_playing() {
            let wanted = self.cursor.saturating_add(steps);
            let note = self.run.next_note(self.cursor);
            let reached = self.playback.advance(wanted, note, self.run.end());
            self.set_cursor(reached);
        }
    }

    fn set_cursor(&mut self, cursor: u32) {
        self.cursor = cursor.min(self.run.end());
        self.furthest = self.furthest.max(self.cursor);
        if self.cursor >= self.run.conclusion() {
            self.playback.conclude();
        }
    }

    /// Returns the first value that `pick` finds in the events of the last step.
    pub(super) fn last_event<T>(&self, pick: impl Fn(&Event) -> Option<T>) -> Option<T> {
        let step = self.cursor.checked_sub(1)?;
        self.run.trace.events_of(step).iter().find_map(pick)
    }

    /// Jumps from a message's send event to its end, or from anywhere else to its send event.
    fn follow_message(&mut self) {
        let followed = match self.selection {
            Selection::Message(id) => Some(id),
            _ => self.last_event(Event::message),
        };
        let Some(id) = followed else { return };
        let Some(message) = self.run.trace.messages.get(id.index()) else { return };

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
