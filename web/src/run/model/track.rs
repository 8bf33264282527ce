//! Maps cursors to positions on the playback bar and the crash map.
//!
//! Every beat gets room for its title, so a crash of one step is visible beside fifty steps of
//! retries.

use std::ops::Range;

use coordinator_explain::story::{Beat, BeatKind};
use coordinator_protocols::num::bounded;

/// The position of the end of a track.
pub(crate) const LENGTH: u32 = 10_000;
/// The weight of a beat, to which its number of steps is added up to [`MAX_STEPS`].
const BASE: u32 = 10;
const MAX_STEPS: u32 = 12;
/// The length from which a title gets no more room, since it can wrap.
const MAX_TITLE: usize = 12;

/// The font sizes of the titles in pixels, as in `scrubber.css`.
const LARGE_FONT: u32 = 14;
const SMALL_FONT: u32 = 11;
pub(crate) const OUTLINE_FONT: u32 = 12;
/// The least gap after a title in pixels, within its beat and in an outline.
const PADDING: u32 = 3;
const GAP: u32 = 8;

/// A way to show the titles of the beats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Titles {
    /// Every title has one line under its beat.
    Large,
    /// Every title has up to two lines under its beat.
    Small,
    /// Only the current title and an [outline](Track::outline) are shown.
    Outline,
}

/// The beats between two cursors, laid out from 0 to [`LENGTH`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Track {
    /// The cursor and position of the start, and of the end of each beat.
    points: Vec<(u32, u32)>,
}

impl Track {
    pub(crate) fn new(beats: &[Beat], (first, last): (u32, u32)) -> Self {
        let mut before = (first, 0);
        let mut points = vec![before];
        for beat in beats.iter().filter(|beat| beat.last_step > first && beat.first_step <= last) {
            let end = beat.last_step.min(last);
            let title: u32 = bounded(beat.title.chars().count().min(MAX_TITLE) as u64);
            let weight = (BASE + (end - before.0).min(MAX_STEPS)).max(2 * title + 5);
            before = (end, before.1 + weight);
            points.push(before);
        }

        for (_, position) in &mut points {
            *position = scaled(*position, before.1, LENGTH);
        }
        Self { points }
    }

    /// Creates a track on which each of a run's steps has the same width.
    pub(crate) fn even(steps: u32) -> Self {
        Self { points: vec![(0, 0), (steps, LENGTH)] }
    }

    /// Returns the position of a cursor.
    pub(crate) fn position(&self, cursor: u32) -> u32 {
        interpolated(self.points.iter().copied(), cursor)
    }

    /// Returns the cursor after the step that covers a position.
    pub(crate) fn cursor(&self, position: u32) -> u32 {
        let before = interpolated(self.points.iter().map(|(cursor, at)| (*at, *cursor)), position);
        let last = self.points.last().map_or(0, |(cursor, _)| *cursor);
        if position == 0 { before } else { (before + 1).min(last) }
    }

    /// Returns the width of a beat, which is 0 if it is not on the track.
    pub(crate) fn width(&self, beat: &Beat) -> u32 {
        self.position(beat.last_step) - self.position(beat.first_step - 1)
    }

    /// Returns the pixels that a beat's title or dots may take on a bar of `pixels`.
    pub(crate) fn room(&self, beat: &Beat, pixels: u32) -> u32 {
        scaled(self.width(beat), LENGTH, pixels).saturating_sub(PADDING)
    }

    /// Returns the largest titles that fit a bar of `pixels`.
    pub(crate) fn titles(&self, beats: &[Beat], pixels: u32) -> Titles {
        let all_fit = |needed: fn(&str) -> u32| {
            let mut shown = beats.iter().filter(|beat| self.width(beat) > 0);
            shown.all(|beat| needed(&beat.title) <= self.room(beat, pixels))
        };

        if all_fit(|title| text_width(title, LARGE_FONT)) {
            Titles::Large
        } else if all_fit(|title| wrapped_width(title, SMALL_FONT)) {
            Titles::Small
        } else {
            Titles::Outline
        }
    }

    /// Chooses the titles for a bar of `pixels` that has no room for all, and returns their
    /// positions. None overlaps another, or that of the beat that begins at the step `current`.
    pub(crate) fn outline<'a>(
        &self,
        beats: &'a [Beat],
        current: Option<u32>,
        pixels: u32,
    ) -> Vec<(u32, &'a str)> {
        let extent = |beat: &Beat| {
            let width = scaled(text_width(&beat.title, OUTLINE_FONT) + GAP, pixels, LENGTH);
            let left = self.position(beat.first_step - 1).min(LENGTH.saturating_sub(width));
            left..left + width
        };
        let is_apart = |a: &Range<u32>, b: &Range<u32>| a.end <= b.start || b.end <= a.start;

        // Where there is no room for both, the violation wins, then a fault, and then the earlier
        // beat.
        let violation = beats.iter().filter(|beat| beat.kind() == BeatKind::Violation);
        let faults = beats.iter().filter(|beat| matches!(beat.kind(), BeatKind::Fault(_)));
        let milestones =
            beats.iter().filter(|beat| beat.kind() == BeatKind::Round && beat.is_milestone());

        let mut chosen: Vec<(Range<u32>, &str)> = Vec::new();
        for beat in violation.chain(faults).chain(milestones) {
            let own = extent(beat);
            let is_shown = self.width(beat) > 0 && own.end <= LENGTH;
            let is_repeat = chosen.last().is_some_and(|(_, title)| *title == beat.title);
            if is_shown && !is_repeat && chosen.iter().all(|(other, _)| is_apart(other, &own)) {
                chosen.push((own, &beat.title));
            }
        }

        if let Some(beat) = beats.iter().find(|beat| Some(beat.first_step) == current) {
            let own = extent(beat);
            chosen.retain(|(other, _)| is_apart(other, &own));
        }
        chosen.into_iter().map(|(extent, title)| (extent.start, title)).collect()
    }

    /// Returns the CSS that places an element between two cursors.
    pub(crate) fn span(&self, from: u32, to: u32) -> String {
        let (left, right) = (self.position(from), self.position(to));
        format!("left:{};width:{}", percent(left), percent(right - left))
    }
}

/// Formats a position as a CSS percentage.
pub(crate) fn percent(position: u32) -> String {
    format!("{}.{:02}%", position / 100, position % 100)
}

/// Estimates the width of a text in pixels, for the widest of the common system fonts.
pub(crate) fn text_width(text: &str, font: u32) -> u32 {
    let hundredths = |character| match character {
        'i' | 'j' | 'l' | 'I' | ' ' | '.' | ',' | '’' => 32,
        'f' | 'r' | 't' | '-' | '(' | ')' => 42,
        'm' | 'w' | 'M' | 'W' => 98,
        'a'..='z' | '0'..='9' => 63,
        'A'..='Z' => 75,
        _ => 100,
    };
    (text.chars().map(hundredths).sum::<u32>() * font).div_ceil(100)
}

/// Estimates the least width in which a text takes at most two lines.
fn wrapped_width(text: &str, font: u32) -> u32 {
    let width = |line| text_width(line, font);
    let broken =
        text.match_indices(' ').map(|(at, _)| width(&text[..at]).max(width(&text[at + 1..])));
    broken.min().unwrap_or_else(|| width(text))
}

/// Converts a fraction `part / whole` to the same fraction of `length`.
fn scaled(part: u32, whole: u32, length: u32) -> u32 {
    bounded(u64::from(part) * u64::from(length) / u64::from(whole.max(1)))
}

/// Evaluates the line through ascending points at `x`, which is clamped to them.
fn interpolated(mut points: impl Iterator<Item = (u32, u32)>, x: u32) -> u32 {
    let mut from = points.next().unwrap_or_default();
    for to in points {
        if x <= to.0 {
            return from.1 + scaled(x.saturating_sub(from.0), to.0 - from.0, to.1 - from.1);
        }
        from = to;
    }
    from.1
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::LIBRARY;

    use super::*;
    use crate::run::model::run::Run;

    const NARROW: u32 = 480;
    const WIDE: u32 = 760;

    #[test]
    fn titles_wrap_before_any_is_left_out() {
        let entry = LIBRARY.iter().find(|entry| entry.id == "kv-lost-update");
        let run = Run::of(&entry.expect("it is in the library").scenario());
        let track = Track::new(&run.beats, (0, run.end()));

        let titles = [1_000, NARROW, 160].map(|pixels| track.titles(&run.beats, pixels));
        assert_eq!(titles, [Titles::Large, Titles::Small, Titles::Outline]);
    }

    #[test]
    fn the_outline_of_a_long_run_names_its_turns() {
        let entry = LIBRARY.iter().find(|it| it.id == "paxos-commit-two-leaders");
        let run = Run::of(&entry.expect("it is in the library").scenario());
        let outline = Track::new(&run.beats, (0, run.end())).outline(&run.beats, None, WIDE);
        let titles: Vec<_> = outline.iter().map(|it| it.1).collect();
        for title in ["Vote lost", "Ballot 1", "Ballot 2", "Chosen"] {
            assert!(titles.contains(&title), "{titles:?}");
        }
        assert!(!titles.contains(&"Delivery"), "{titles:?}");
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_narrow_bar_names_a_beat_besides_the_last_one() {
        for entry in LIBRARY {
            let run = Run::of(&entry.scenario());
            let last = run.beats.last().map(|beat| beat.first_step);
            let outline = Track::new(&run.beats, (0, run.end())).outline(&run.beats, last, NARROW);
            assert!(run.beats.len() < 4 || !outline.is_empty(), "{}", entry.id);
        }
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_middle_of_each_step_leads_to_it() {
        for entry in LIBRARY {
            let run = Run::of(&entry.scenario());
            for (first, last) in [(0, run.end()), (run.end() / 3, run.end() / 2)] {
                let track = Track::new(&run.beats, (first, last));
                assert_eq!((track.cursor(0), track.cursor(LENGTH)), (first, last));
                for cursor in first + 1..=last {
                    let middle = track.position(cursor - 1).midpoint(track.position(cursor));
                    assert_eq!(track.cursor(middle), cursor, "{}", entry.id);
                }
            }
        }
    }
}
