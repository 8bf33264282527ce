//! Divides a run into the frames of playback, and decides how long each is shown.
//!
//! Playback stops before a message between machines is delivered, so that the user can still break
//! it. The next frame begins with its arrival. It also stops at the end of a beat, unless only
//! arrivals lead there. A message to a crashed machine gets no stop, because it is lost in any
//! case, and neither do further retries that are lost.
//!
//! An exercise can add stops around the log writes and sends of some processes.

use std::ops::Range;

use coordinator_engine::{
    event::{Event, Loss},
    program::SetupExt,
    trace::{Fate, MessageView, Trace},
};
use coordinator_explain::story::{Beat, BeatKind};
use coordinator_protocols::{
    num::bounded,
    protocol::{OutcomeStatus, Phase, ProcessSet, ProtocolFamily},
};

/// The time before the first frame.
const START_MS: u32 = 1_200;
/// The time for messages to travel.
const TRAVEL_MS: u32 = 1_100;
/// The time to read one word of a caption.
const WORD_MS: u32 = 220;
/// The least time for a frame that is not the last of its beat.
const EARLY_MS: u32 = 1_600;
/// The time to read the description of one step, which replaces a caption that says nothing new.
const REPEAT_MS: u32 = 16 * WORD_MS;
/// The maximum number of stops for messages in a beat. A crowd of unevenly timed messages would
/// otherwise get one each.
const MAX_STOPS: usize = 4;

/// The frames of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Timeline {
    /// The cursor of each frame, and the time for which it is shown at normal speed.
    frames: Vec<(u32, u32)>,
    /// The stops that show only their last step, because of [`Self::watch`].
    single_steps: Vec<u32>,
}

impl Timeline {
    /// Computes the frames of a run.
    pub(super) fn of(trace: &Trace, beats: &[Beat]) -> Self {
        let mut frames = vec![(0, START_MS)];
        // Whether a stop since the last fault or log write has shown that retries are lost.
        let mut has_retried = false;
        let mut said = String::new();
        let mut time_for = |caption: String| {
            let is_repeat = caption.split_inclusive(". ").all(|it| said.contains(it.trim_end()));
            said = caption;
            reading_ms(&said).max(if is_repeat { REPEAT_MS } else { 0 })
        };
        for (place, beat) in beats.iter().enumerate() {
            let mut previous = frames.last().map_or(0, |(cursor, _)| *cursor);
            let mut stops = stops_in_flight(trace, beat, previous);
            if stops.is_empty() && is_futile_beat(trace, beat) {
                continue;
            }
            let last = stops.pop_if(|stop| only_arrivals_follow(trace, beat, *stop));
            let last = last.unwrap_or(beat.last_step);

            for cursor in stops {
                let reading = time_for(beat.description_of(trace, previous..cursor));
                frames.push((cursor, reading.max(EARLY_MS)));
                previous = cursor;
            }

            let mut events = (beat.first_step - 1..last).flat_map(|step| trace.events_of(step));
            let has_write = events.any(|event| matches!(event, Event::Wrote { .. }));
            if has_write || beat.kind() != BeatKind::Round {
                has_retried = false;
            } else if only_loses_retries(trace, previous..last) {
                // In the frame of a repair, earlier losses would seem to follow it.
                let next = beats.get(place + 1).map(Beat::kind);
                if has_retried && next == Some(BeatKind::Round) {
                    continue;
                }
                has_retried = true;
            }

            let reading = time_for(beat.description_of(trace, previous..last))
                + beat.consequence().map_or(0, reading_ms);
            frames.push((last, TRAVEL_MS + reading.max(TRAVEL_MS)));
        }
        Self { frames, single_steps: Vec::new() }
    }

    /// Adds a stop before and after each step in which one of `processes` writes to its log or
    /// sends a message.
    pub(crate) fn watch(&mut self, trace: &Trace, processes: ProcessSet) {
        let is_watched = |event: &Event| match *event {
            Event::Wrote { process, .. } | Event::Sent { from: process, .. } => {
                processes.contains(process)
            }
            _ => false,
        };

        let steps = (0..trace.len()).filter(|step| trace.events_of(*step).iter().any(is_watched));
        for step in steps {
            for cursor in [step, step + 1] {
                if let Err(place) = self.frames.binary_search_by_key(&cursor, |(at, _)| *at) {
                    self.frames.insert(place, (cursor, EARLY_MS));
                    self.single_steps.push(cursor);
                }
            }

            // A summary of steps that have just been shown would read as their repetition.
            if self.is_single_step(step) && step + 1 < trace.len() {
                self.single_steps.push(step + 1);
            }
        }
    }

    /// Returns whether `cursor` is a stop that shows only its last step, rather than a summary.
    pub(crate) fn is_single_step(&self, cursor: u32) -> bool {
        self.single_steps.contains(&cursor)
    }

    /// Returns the cursors at which playback stops, from 0 to the end of the run.
    pub(crate) fn stops(&self) -> impl Iterator<Item = u32> {
        self.frames.iter().map(|(cursor, _)| *cursor)
    }

    /// Returns whether playback stops at `cursor`.
    pub(crate) fn is_stop(&self, cursor: u32) -> bool {
        self.step_ms(cursor, 100) > 0
    }

    /// Returns the last stop of a beat, or the next stop if the beat has none.
    pub(crate) fn stop_of(&self, beat: &Beat) -> u32 {
        self.previous_frame(beat.last_step + 1).max(self.next_frame(beat.first_step - 1))
    }

    /// Returns the last stop at which a message is in flight, or else the last such cursor.
    pub(crate) fn stop_in_flight(&self, message: &MessageView) -> u32 {
        let end = message.fate.step().unwrap_or(u32::MAX);
        let stop = self.previous_frame(end.saturating_add(1));
        if stop > message.sent_in { stop } else { end }
    }

    /// Returns the cursor of the first frame after `cursor`.
    pub(crate) fn next_frame(&self, cursor: u32) -> u32 {
        let next = self.frames.partition_point(|(at, _)| *at <= cursor);
        self.frames.get(next).map_or(cursor, |(at, _)| *at)
    }

    /// Returns the cursor of the last frame before `cursor`, or 0.
    pub(crate) fn previous_frame(&self, cursor: u32) -> u32 {
        self.frames.iter().map(|(at, _)| *at).rfind(|at| *at < cursor).unwrap_or(0)
    }

    /// Returns the time for which playback stays at `cursor`, which is 0 between frames.
    pub(crate) fn step_ms(&self, cursor: u32, speed_percent: u32) -> u32 {
        let frame = self.frames.binary_search_by_key(&cursor, |(at, _)| *at);
        frame.map_or(0, |place| self.frames[place].1) * 100 / speed_percent.max(1)
    }
}

fn reading_ms(text: &str) -> u32 {
    WORD_MS * bounded::<u32>(text.split_whitespace().count())
}

/// Returns the cursors within a beat at which a message that no frame has shown in flight is about
/// to end. `previous` is the last frame before the beat.
fn stops_in_flight(trace: &Trace, beat: &Beat, previous: u32) -> Vec<u32> {
    // A store is about its data, so each statement and each commit is a single frame.
    let is_store = trace.scenario.info().family == ProtocolFamily::Transactions;
    let mut stops = Vec::new();
    let mut seen = Vec::new();

    for step in beat.first_step..beat.last_step {
        let Some(message) = ended_in(trace, step) else { continue };
        let key = (message.from, message.to, &message.name);
        let is_exempt =
            message.local || seen.contains(&key) || (is_store && message.phase != Phase::Recovery);
        if is_exempt || is_futile(trace, step) || stops.len() == MAX_STOPS {
            continue;
        }

        seen.push(key);
        if is_unshown(trace, message, stops.last().copied().unwrap_or(previous)) {
            stops.push(step);
        }
    }
    stops
}

/// Returns whether the stop `last` lacks a message, or the rest of its round, which a fault has
/// interrupted.
fn is_unshown(trace: &Trace, message: &MessageView, last: u32) -> bool {
    let next = trace.messages.get(trace.messages.partition_point(|other| other.sent_in < last));
    let is_in_round = |other: &MessageView| {
        Some(other.sent_in) < message.fate.step()
            && trace.at(other.sent_in + 1) == trace.at(message.sent_in + 1)
    };
    message.sent_in >= last || next.is_some_and(is_in_round)
}

/// Returns the message that a step delivers or loses.
fn ended_in(trace: &Trace, step: u32) -> Option<&MessageView> {
    trace.events_of(step).iter().find_map(|event| match event {
        Event::Received { message, .. } | Event::Lost { message, .. } => {
            trace.messages.get(message.index())
        }
        _ => None,
    })
}

/// Returns whether a step loses a message because its receiver is down, or to a partition that has
/// blocked the same message before.
fn is_futile(trace: &Trace, step: u32) -> bool {
    let [Event::Lost { message: id, why }] = trace.events_of(step) else { return false };
    let message = &trace.messages[id.index()];
    let is_blocked_too = |other: &MessageView| {
        (other.from, other.to, &other.name) == (message.from, message.to, &message.name)
            && matches!(other.fate, Fate::Lost(_, Loss::Cut))
    };
    *why == Loss::ReceiverDown
        || (*why == Loss::Cut && trace.messages[..id.index()].iter().any(is_blocked_too))
}

/// Returns whether some steps lose a retry, and have nothing else to tell.
fn only_loses_retries(trace: &Trace, mut steps: Range<u32>) -> bool {
    let is_idle = |step| match trace.events_of(step) {
        events if events.iter().any(is_decision) => false,
        [Event::TimedOut { .. }, ..] => true,
        [Event::Sent { message, again: true, .. }, ..] => {
            let fate = trace.messages[message.index()].fate;
            fate.step().is_some_and(|end| is_futile(trace, end))
        }
        _ => is_futile(trace, step) || is_plain_arrival(trace, step),
    };
    steps.clone().all(is_idle)
        && steps.any(|step| matches!(trace.events_of(step), [Event::Sent { .. }, ..]))
}

/// Returns whether a step delivers a message, and needs no caption.
fn is_plain_arrival(trace: &Trace, step: u32) -> bool {
    let events = trace.events_of(step);
    events.iter().any(|event| matches!(event, Event::Received { .. }))
        && !events.iter().any(is_decision)
        && !Beat::tells_arrival(trace, step)
}

/// Returns whether a beat has nothing to tell but the loss of [futile](is_futile) messages.
fn is_futile_beat(trace: &Trace, beat: &Beat) -> bool {
    let start = beat.first_step - 1;
    only_arrivals_follow(trace, beat, start)
        && (start..beat.last_step).any(|step| is_futile(trace, step))
}

/// Returns whether the rest of a beat only delivers messages, so that it can begin the next frame.
fn only_arrivals_follow(trace: &Trace, beat: &Beat, cursor: u32) -> bool {
    // A lazy write would otherwise give a loss beside it a stop.
    let has_loss = (cursor..beat.last_step).any(|step| is_futile(trace, step));
    let is_minor = |step| {
        is_futile(trace, step)
            || matches!(trace.events_of(step), [Event::Wrote { forced: false, .. }, rest @ ..]
                if !rest.iter().any(is_decision))
    };

    // A fault or a violation is the first step of its beat.
    (beat.kind() == BeatKind::Round || cursor >= beat.first_step)
        && beat.last_step < trace.len()
        && trace.setup.design().is_none()
        && (cursor..beat.last_step)
            .all(|step| is_plain_arrival(trace, step) || (has_loss && is_minor(step)))
}

fn is_decision(event: &Event) -> bool {
    let Event::Changed { status, was, .. } = event else { return false };
    matches!(status.outcome_status, OutcomeStatus::Decided(_)) && status.outcome_status != *was
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{LIBRARY, entry};

    use super::*;
    use crate::run::{
        model::{at_cursor::AtCursor, caption::Caption, run::Run, samples},
        store::Playback,
    };

    fn frames(id: &str) -> Vec<u32> {
        let run = Run::of(&entry(id).expect("it is in the library").scenario());
        run.timeline.stops().collect()
    }

    #[test]
    fn a_commit_stops_before_each_round_is_delivered() {
        assert_eq!(frames("2pc-commit"), [0, 4, 19, 26, 35, 39]);
    }

    #[test]
    fn a_command_is_shown_before_its_reply() {
        assert_eq!(frames("saga-refused").into_iter().filter(|it| (1..=9).contains(it)).count(), 2);
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_message_to_a_crashed_machine_has_no_stop_of_its_own() {
        for (name, run) in samples::runs() {
            for stop in run.timeline.stops().filter(|stop| (1..run.end()).contains(stop)) {
                let mut frame = run.timeline.previous_frame(stop)..stop;
                assert!(!frame.all(|step| is_futile(&run.trace, step)), "{name} at {stop}");
            }
        }
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn every_caption_stays_long_enough_to_be_read() {
        for entry in LIBRARY {
            let run = std::rc::Rc::new(Run::of(&entry.scenario()));
            assert!(run.timeline.frames.is_sorted_by(|a, b| a.0 < b.0), "{}", entry.id);
            for stop in run.timeline.stops().skip(1) {
                let text = Caption::of(&AtCursor::new(&run, stop), Playback::PLAYING).text;
                // 300 words a minute.
                let needed = 200 * text.split_whitespace().count();
                assert!(run.timeline.step_ms(stop, 100) as usize >= needed, "{}: {text}", entry.id);
            }
        }
    }
}
