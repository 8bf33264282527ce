//! Classifies the actions, for the reducers of Play, Compare and the embedded player.

use super::Action;
use Origin::{Changed, Opened, Revisited};

/// The part of the state that an action changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The action may replace the run.
    Run(Origin),
    /// The action moves the cursor, and pauses.
    Move(Move),
    /// The action starts, stops or advances playback.
    Transport(Transport),
    /// The action changes the speed of playback.
    Pace(Pace),
    /// The action changes what is selected or open, a setting or the notice.
    View,
}

/// The way in which an action arrives at a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The user changes the current run.
    Changed,
    /// The user returns to a run of the history.
    Revisited,
    /// The run comes from a link, an example or a search.
    Opened,
}

/// The destination of a move. Each variant stands for the [`Action`] of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Move {
    Seek(u32),
    StepBack,
    StepOn,
    NextMarker,
    PrevMarker,
    NextPhase,
    PrevPhase,
    NextNote,
    PrevNote,
    Follow,
    Home,
    Restart,
    End,
}

/// An input of [`Playback`](super::Playback).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transport {
    Play,
    Pause,
    Toggle,
    Hold(u32),
    Release,
    Tick(u32),
}

/// A change of speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pace {
    Faster,
    Slower,
    /// An index in [`Speed::PERCENT`](super::Speed::PERCENT).
    Set(u8),
}

impl Action {
    /// Returns the part of the state that the action changes.
    #[expect(clippy::match_same_arms, reason = "the actions are grouped by their subject")]
    pub(crate) const fn kind(&self) -> Kind {
        match *self {
            Self::Edit(..)
            | Self::Replace(..)
            | Self::ChangeRule { .. }
            | Self::OpenOwn { .. }
            | Self::Continue { .. }
            | Self::Intervene(_)
            | Self::InjectAt { .. }
            | Self::Plan(..)
            | Self::SetVote(..)
            | Self::TakeTurn { .. }
            | Self::Shrunk { .. }
            | Self::Remove(_) => Kind::Run(Changed),
            Self::Undo | Self::Redo | Self::Retrace | Self::Switch(_) | Self::Resume(_) => {
                Kind::Run(Revisited)
            }
            Self::Open { .. } | Self::Detour { .. } | Self::Return => Kind::Run(Opened),

            Self::Seek(cursor) => Kind::Move(Move::Seek(cursor)),
            Self::StepBack => Kind::Move(Move::StepBack),
            Self::StepOn => Kind::Move(Move::StepOn),
            Self::NextMarker => Kind::Move(Move::NextMarker),
            Self::PrevMarker => Kind::Move(Move::PrevMarker),
            Self::NextPhase => Kind::Move(Move::NextPhase),
            Self::PrevPhase => Kind::Move(Move::PrevPhase),
            Self::NextNote => Kind::Move(Move::NextNote),
            Self::PrevNote => Kind::Move(Move::PrevNote),
            Self::Follow => Kind::Move(Move::Follow),
            Self::Home => Kind::Move(Move::Home),
            Self::Restart => Kind::Move(Move::Restart),
            Self::End => Kind::Move(Move::End),

            Self::Play => Kind::Transport(Transport::Play),
            Self::Pause => Kind::Transport(Transport::Pause),
            Self::TogglePlay => Kind::Transport(Transport::Toggle),
            Self::Hold(cursor) => Kind::Transport(Transport::Hold(cursor)),
            Self::Release => Kind::Transport(Transport::Release),
            Self::Tick(steps) => Kind::Transport(Transport::Tick(steps)),

            Self::Faster => Kind::Pace(Pace::Faster),
            Self::Slower => Kind::Pace(Pace::Slower),
            Self::SetSpeed(place) => Kind::Pace(Pace::Set(place)),

            Self::Say(_) | Self::OfferUndo(_) | Self::Complain(_) => Kind::View,

            Self::Go(_)
            | Self::Enable(_)
            | Self::Ask(_)
            | Self::AskTwin(_)
            | Self::CannotOpen(_)
            | Self::Select(_)
            | Self::ShowPast(_)
            | Self::TogglePast
            | Self::OpenMenu(_)
            | Self::OpenFaultMenu(..)
            | Self::CloseMenu
            | Self::Dismiss
            | Self::Disown
            | Self::Count(_)
            | Self::ShowDialog(_)
            | Self::ShowPanel(_)
            | Self::Forget(_) => Kind::View,
        }
    }
}
