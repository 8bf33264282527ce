//! The states of playback, and the transitions between them.
//!
//! A position is a cursor in a single run, and a row in a comparison.

/// The state of playback.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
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
    /// Playback waits while the user chooses a fault.
    Held {
        /// The position at which the resumed playback pauses.
        until: Option<u32>,
    },
    /// Playback has reached the end, and resumes if a fault lengthens the run.
    Ended,
}

impl Playback {
    /// Playback to the end of the run.
    pub(crate) const PLAYING: Self = Self::Playing { until: None };

    /// Returns playback to the end if `plays` is set, and otherwise a pause.
    pub const fn starting(plays: bool) -> Self {
        if plays { Self::PLAYING } else { Self::Paused }
    }

    /// Returns whether a timer advances the run.
    pub const fn is_playing(self) -> bool {
        matches!(self, Self::Playing { .. })
    }

    /// Returns whether playback goes on after a fault.
    pub(crate) const fn goes_on(self) -> bool {
        matches!(self, Self::Playing { .. } | Self::Held { .. } | Self::Ended)
    }

    /// Returns the position at which playback will pause, if that is before the end.
    pub(crate) const fn until(self) -> Option<u32> {
        match self {
            Self::Playing { until } | Self::Held { until } => until,
            Self::Paused | Self::Stepping | Self::Ended => None,
        }
    }

    /// Returns whether a known outcome stays hidden, so that it does not spoil a replay.
    pub(crate) const fn hides_outcome(self, is_at_conclusion: bool) -> bool {
        match self {
            Self::Playing { .. } => true,
            Self::Stepping | Self::Held { .. } => !is_at_conclusion,
            Self::Paused | Self::Ended => false,
        }
    }

    /// Returns the same state without a position at which to pause.
    pub(crate) const fn to_the_end(self) -> Self {
        match self {
            Self::Playing { .. } => Self::PLAYING,
            Self::Held { .. } => Self::Held { until: None },
            Self::Paused | Self::Stepping | Self::Ended => self,
        }
    }

    /// Stops playback until the user starts it again.
    pub(crate) const fn pause(&mut self) {
        *self = match self {
            Self::Playing { .. } | Self::Held { .. } | Self::Stepping => Self::Stepping,
            Self::Paused | Self::Ended => Self::Paused,
        };
    }

    /// Interrupts playback until [`Self::release`].
    pub(crate) const fn hold(&mut self) {
        if let Self::Playing { until } = *self {
            *self = Self::Held { until };
        }
    }

    /// Resumes playback that a choice or the end of the run has interrupted.
    pub(crate) const fn release(&mut self) {
        if self.goes_on() {
            *self = Self::Playing { until: self.until() };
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
    /// Playback pauses at `note`, so that the user can read it.
    pub(crate) fn advance(&mut self, wanted: u32, note: Option<u32>, end: u32) -> u32 {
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
