//! The states of playback, and the transitions between them.
//!
//! A position is a cursor in a single run, and a row in a comparison.

use crate::run::model::rewind::Moment;

/// The state of playback.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Playback {
    /// Nothing moves.
    #[default]
    Paused,
    /// Nothing moves, but the user is on the way through the run, so its outcome stays hidden.
    Stepping,
    /// A timer advances the run.
    Playing {
        /// The position at which to pause, if that is before the end.
        until: Option<u32>,
    },
    /// A change has gone back in the run. The earlier moment is shown until the timer moves on to
    /// the change.
    Rewound(Rewind),
    /// Playback waits while the user chooses a fault.
    Held {
        /// The position at which the resumed playback pauses.
        until: Option<u32>,
    },
    /// Playback has reached the end, and resumes if a fault lengthens the run.
    Ended,
}

/// A change that is about to be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rewind {
    /// The moment that is shown first.
    pub(crate) moment: Moment,
    /// The position that shows the change.
    pub(crate) change: u32,
    /// Whether playback goes on from there.
    pub(crate) goes_on: bool,
    /// Whether the timer waits while the user chooses another fault.
    pub(crate) is_held: bool,
}

impl Rewind {
    /// The time for which the earlier moment is shown at normal speed, in milliseconds.
    pub(crate) const SHOWN_MS: u32 = 1_600;
}

impl Playback {
    /// Playback to the end of the run.
    pub(crate) const PLAYING: Self = Self::Playing { until: None };

    /// Returns playback to the end if `plays` is set, and otherwise a pause.
    pub const fn starting(plays: bool) -> Self {
        if plays { Self::PLAYING } else { Self::Paused }
    }

    /// Returns whether a timer advances the run.
    pub(crate) const fn is_playing(self) -> bool {
        matches!(self, Self::Playing { .. } | Self::Rewound(Rewind { is_held: false, .. }))
    }

    /// Returns whether playback goes on after a fault.
    pub(crate) const fn goes_on(self) -> bool {
        match self {
            Self::Playing { .. } | Self::Held { .. } | Self::Ended => true,
            Self::Rewound(rewind) => rewind.goes_on,
            Self::Paused | Self::Stepping => false,
        }
    }

    /// Returns the position at which playback will pause, if that is before the end.
    pub(crate) const fn until(self) -> Option<u32> {
        match self {
            Self::Playing { until } | Self::Held { until } => until,
            Self::Rewound(Rewind { change, goes_on: false, .. }) => Some(change),
            Self::Rewound(_) | Self::Paused | Self::Stepping | Self::Ended => None,
        }
    }

    /// Returns whether a known outcome stays hidden, so that it does not spoil a replay.
    pub(crate) const fn hides_outcome(self, is_at_conclusion: bool) -> bool {
        match self {
            Self::Playing { .. } | Self::Rewound(_) => true,
            Self::Stepping | Self::Held { .. } => !is_at_conclusion,
            Self::Paused | Self::Ended => false,
        }
    }

    /// Returns the same state without a position at which to pause.
    pub(crate) const fn to_the_end(self) -> Self {
        match self {
            Self::Playing { .. } => Self::PLAYING,
            Self::Held { .. } => Self::Held { until: None },
            Self::Rewound(_) | Self::Paused | Self::Stepping | Self::Ended => self,
        }
    }

    /// Returns the same state for another run, in which the moment of a rewind has no meaning.
    pub(crate) const fn for_another_run(self) -> Self {
        match self {
            Self::Rewound(rewind) => Self::Rewound(Rewind { moment: Moment::Earlier, ..rewind }),
            _ => self,
        }
    }

    /// Stops playback until the user starts it again.
    pub(crate) const fn pause(&mut self) {
        *self = match self {
            Self::Playing { .. } | Self::Rewound(_) | Self::Held { .. } | Self::Stepping => {
                Self::Stepping
            }
            Self::Paused | Self::Ended => Self::Paused,
        };
    }

    /// Interrupts playback until [`Self::release`].
    pub(crate) const fn hold(&mut self) {
        match self {
            Self::Playing { until } => *self = Self::Held { until: *until },
            Self::Rewound(rewind) => rewind.is_held = true,
            Self::Paused | Self::Stepping | Self::Held { .. } | Self::Ended => {}
        }
    }

    /// Resumes playback that a choice or the end of the run has interrupted.
    pub(crate) const fn release(&mut self) {
        match self {
            Self::Held { .. } | Self::Ended => *self = Self::Playing { until: self.until() },
            Self::Rewound(rewind) => rewind.is_held = false,
            Self::Paused | Self::Stepping | Self::Playing { .. } => {}
        }
    }

    /// Lets playback go on after a change, as soon as it is released.
    pub(crate) const fn go_on(&mut self) {
        match self {
            Self::Rewound(rewind) => rewind.goes_on = true,
            _ => *self = Self::Held { until: self.until() },
        }
    }

    /// Ends a replay, because the user has reached the conclusion.
    pub(crate) const fn conclude(&mut self) {
        if matches!(self, Self::Stepping) {
            *self = Self::Paused;
        }
    }

    /// Advances playback towards `wanted`, and returns the position that it reaches.
    ///
    /// Playback pauses at `note`, so that the user can read it. After a rewind it moves to the
    /// change instead.
    pub(crate) fn advance(&mut self, mut wanted: u32, mut note: Option<u32>, end: u32) -> u32 {
        if let Self::Rewound(rewind) = *self {
            *self = Self::Playing { until: self.until() };
            wanted = rewind.change;
            note = note.filter(|note| *note == wanted);
        }

        let pause = note.into_iter().chain(self.until()).min();
        let reached = wanted.min(pause.unwrap_or(end)).min(end);

        if Some(reached) == pause {
            self.pause();
        } else if reached == end {
            *self = Self::Ended;
        }
        reached
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_resumes_only_what_a_hold_or_the_end_interrupted() {
        let after_choice = |mut playback: Playback| {
            playback.hold();
            assert!(!playback.is_playing());
            playback.release();
            playback
        };

        let statement = Playback::Playing { until: Some(7) };
        assert_eq!(after_choice(statement), statement);
        assert_eq!(after_choice(Playback::Ended), Playback::PLAYING);
        assert_eq!(after_choice(Playback::Paused), Playback::Paused);
        assert_eq!(after_choice(Playback::Stepping), Playback::Stepping);
    }

    #[test]
    fn playback_stops_at_the_first_of_a_note_its_own_limit_and_the_end() {
        let advance = |until, wanted, note| {
            let mut playback = Playback::Playing { until };
            (playback.advance(wanted, note, 20), playback)
        };

        assert_eq!(advance(None, 9, Some(12)), (9, Playback::PLAYING));
        assert_eq!(advance(Some(7), 9, Some(5)), (5, Playback::Stepping));
        assert_eq!(advance(Some(7), 9, Some(8)), (7, Playback::Stepping));
        assert_eq!(advance(None, 30, None), (20, Playback::Ended));
    }
}
