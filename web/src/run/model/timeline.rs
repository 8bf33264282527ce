//! Divides a run into the frames of playback, and decides how long each is shown.
//!
//! A frame usually ends where a beat ends. A beat in which one message causes another, such as a command and its reply,
//! has a frame for each, so that the reply does not appear before the command has arrived.

use coordinator_core::{
    event::Event, num::bounded, protocol::ProcessSet, story::Beat, trace::Trace,
};

/// The time before the first frame.
const START_MS: u32 = 1_200;
/// The time for messages to travel.
const TRAVEL_MS: u32 = 1_100;
/// The time to read one word of a caption.
const WORD_MS: u32 = 220;
/// The maximum number of frames in a beat.
const MAX_FRAMES: usize = 3;

/// The frames of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timeline {
    /// The cursor of each frame, and the time for which it is shown at normal speed.
    frames: Vec<(u32, u32)>,
}

impl Timeline {
    /// Computes the frames of a run.
    pub fn of(trace: &Trace) -> Self {
        Self::of_beats(trace, &Beat::all(trace))
    }

    pub(super) fn of_beats(trace: &Trace, beats: &[Beat]) -> Self {
        let mut frames = vec![(0, START_MS)];
        for beat in beats {
            let early = reactions(trace, beat);
            let reading = WORD_MS * bounded::<u32>(beat.caption.split_whitespace().count());
            let spent = TRAVEL_MS * bounded::<u32>(early.len());
            frames.extend(early.into_iter().map(|cursor| (cursor, TRAVEL_MS)));
            frames.push((beat.last_step, TRAVEL_MS + reading.saturating_sub(spent).max(TRAVEL_MS)));
        }
        Self { frames }
    }

    /// Returns the cursor of the first frame after `cursor`.
    pub fn next_frame(&self, cursor: u32) -> u32 {
        let next = self.frames.partition_point(|(at, _)| *at <= cursor);
        self.frames.get(next).map_or(cursor, |(at, _)| *at)
    }

    /// Returns the cursor of the last frame before `cursor`, or 0.
    pub(crate) fn previous_frame(&self, cursor: u32) -> u32 {
        self.frames.iter().map(|(at, _)| *at).rfind(|at| *at < cursor).unwrap_or(0)
    }

    /// Returns the time for which playback stays at `cursor`, which is 0 between frames.
    pub fn step_ms(&self, cursor: u32, speed_percent: u32) -> u32 {
        let frame = self.frames.binary_search_by_key(&cursor, |(at, _)| *at);
        frame.map_or(0, |place| self.frames[place].1) * 100 / speed_percent.max(1)
    }
}

/// Returns the cursors within a beat after which a process acts on a message of the same frame.
fn reactions(trace: &Trace, beat: &Beat) -> Vec<u32> {
    let (mut cursors, mut receivers) = (Vec::new(), ProcessSet::EMPTY);
    let mut start = beat.first_step - 1;
    for step in beat.first_step - 1..beat.last_step {
        for event in trace.events_of(step) {
            match event {
                Event::Received { message, process }
                    if trace.messages[message.index()].sent_in >= start =>
                {
                    receivers.insert(*process);
                }
                Event::Sent { from: process, .. } | Event::WorkEnded { process, .. }
                    if receivers.contains(*process) && cursors.len() + 1 < MAX_FRAMES =>
                {
                    cursors.push(step);
                    (start, receivers) = (step, ProcessSet::EMPTY);
                }
                _ => {}
            }
        }
    }
    cursors
}

#[cfg(test)]
mod tests {
    use coordinator_core::scenario::{LIBRARY, entry};

    use crate::run::model::run::Run;

    fn frames(id: &str) -> Vec<u32> {
        let run = Run::of(&entry(id).expect("it is in the library").scenario());
        run.timeline.frames.iter().map(|(cursor, _)| *cursor).collect()
    }

    #[test]
    fn a_commit_has_one_frame_for_each_beat() {
        assert_eq!(frames("2pc-commit"), [0, 7, 22, 29, 38, 39]);
    }

    #[test]
    fn a_command_is_shown_before_its_reply() {
        assert_eq!(frames("saga-refused").into_iter().filter(|it| (1..=9).contains(it)).count(), 2);
    }

    #[test]
    fn every_caption_stays_long_enough_to_be_read() {
        for entry in LIBRARY {
            let run = Run::of(&entry.scenario());
            assert!(run.timeline.frames.is_sorted_by(|a, b| a.0 < b.0), "{}", entry.id);
            for beat in &run.beats {
                let steps = beat.first_step..=beat.last_step;
                let shown: u32 = steps.map(|cursor| run.timeline.step_ms(cursor, 100)).sum();
                // 300 words a minute.
                let needed = 200 * beat.caption.split_whitespace().count();
                assert!(shown as usize >= needed, "{}: {}", entry.id, beat.caption);
            }
        }
    }
}
