//! The fault-free runs of the challenges. They are not text scenarios, whose parser would add the
//! code for designs to Play.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
use coordinator_protocols::{num::bounded, protocol::OptionKind};

/// The option of Paxos Commit that limits the ballots of each leader.
pub(super) const BALLOTS: &str = "rounds";

/// The system of a challenge. The first field is the id of its variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Setup {
    /// A variant with three participants.
    Variant(&'static str),
    /// The same, with the mistake that has this id.
    Mistake(&'static str, &'static str),
    /// A store that runs this script on one shard.
    Script(&'static str, &'static str),
}

/// The size at which a system is built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Case {
    Whole,
    TwoParticipants,
    /// Two participants, and one ballot for each leader.
    OneBallot,
}

impl Setup {
    /// Returns the run, or `None` if an id or the script is invalid.
    pub(super) fn scenario(self, case: Case) -> Option<Scenario> {
        let (Self::Variant(id) | Self::Mistake(id, _) | Self::Script(id, _)) = self;
        let (protocol, variant) = ProtocolId::variant(id)?;
        let info = protocol.info();

        let size = match (self, case) {
            (Self::Script(..), _) => 1,
            (_, Case::Whole) => 3,
            (_, Case::TwoParticipants | Case::OneBallot) => 2,
        };
        let mut draft = Draft { options: info.options_of(variant), ..Draft::new(protocol, size) };
        if case == Case::OneBallot {
            draft.options.set(info.option(BALLOTS)?, 1);
        }

        match self {
            Self::Variant(_) => {}
            Self::Mistake(_, mistake) => {
                let place = info.option("mistake")?;
                let OptionKind::Choice(choices) = info.options[place].kind else { return None };
                let choice = choices.iter().position(|choice| choice.id == mistake)?;
                draft.options.set(place, bounded(choice));
            }
            Self::Script(_, script) => draft = draft.with_script(script).ok()?,
        }
        draft.build().ok()
    }
}
