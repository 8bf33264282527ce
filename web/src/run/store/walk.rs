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
                self.go(self.run.beat_at(self.cursor + 1).map_or(u32::MAX, |beat| beat.last_step));
            }
            Action::PrevPhase => {
                self.go(self.run.beat_at(self.cursor).map_or(0, |beat| beat.first_step - 1));
            }
            Action::NextNote => self.go(self.run.next_note(self.cursor).unwrap_or(u32::MAX)),
            Action::PrevNote => self.go(self.run.note_before(self.cursor).unwrap_or(0)),
            Action::Follow => self.follow(),
            Action::Home => self.go(0),
            Action::End => self.go(u32::MAX),
            Action::Pause => self.playing = false,
            Action::TogglePlay if self.playing => self.playing = false,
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
        self.playing = false;
        self.pause_at = None;
        self.menu = None;
        self.notice = None;
        self.set_cursor(cursor);
    }

    pub(super) fn play(&mut self) {
        self.pause_at = None;
        self.menu = None;

        if self.cursor >= self.run.end() {
            self.cursor = 0;
        }
        self.playing = self.run.end() > 0;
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
    }

    fn set_cursor(&mut self, cursor: u32) {
        self.cursor = cursor.min(self.run.end());
        self.furthest = self.furthest.max(self.cursor);
    }

    /// Searches the events of the last step for one that `has` maps to a value.
    pub(super) fn last_event<T>(&self, has: impl Fn(&Event) -> Option<T>) -> Option<T> {
        let step = self.cursor.checked_sub(1)?;
        self.run.trace.events_of(step).iter().find_map(has)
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
