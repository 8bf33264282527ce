//! What the tests share.

pub mod golden;
mod methods;
pub mod reference;
pub mod templates;

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Scenario, entry},
};

pub use methods::{disagreements, explore_with};

/// A run of the library.
///
/// # Panics
/// If the library has none of this name.
pub fn library(id: &str) -> Scenario {
    entry(id).unwrap_or_else(|| panic!("the library has no run `{id}`")).scenario()
}

/// A protocol.
///
/// # Panics
/// If the registry has none of this id.
pub fn protocol(id: &str) -> ProtocolId {
    ProtocolId::named(id).unwrap_or_else(|| panic!("the registry has no protocol `{id}`"))
}

/// A failure-free run of a protocol, or of a variant of one, in which every participant votes YES.
///
/// # Panics
/// If the registry has none of this id.
pub fn draft(id: &str, participants: u8) -> Draft {
    let (protocol, variant) =
        ProtocolId::variant(id).unwrap_or_else(|| panic!("the registry has no variant `{id}`"));
    let options = protocol.info().options_of(variant);
    Draft { options, ..Draft::new(protocol, participants) }
}

/// A failure-free run of two-phase commit in which every participant votes YES.
///
/// # Panics
/// Never: two-phase commit is in the registry.
pub fn two_phase(participants: u8) -> Draft {
    draft("2pc", participants)
}

/// Returns a copy of the scenario for each combination of votes, starting with all YES.
///
/// # Panics
/// If the protocol rejects a combination of its own votes.
pub fn every_vote(scenario: &Scenario) -> Vec<Scenario> {
    let mut combinations = vec![Vec::new()];
    for _ in &scenario.votes {
        let longer = |votes: Vec<_>| {
            scenario.info().outcomes.iter().map(move |vote| [&votes[..], &[vote.outcome]].concat())
        };
        combinations = combinations.into_iter().flat_map(longer).collect();
    }

    let voted = |votes| Draft { votes, ..scenario.draft() }.build().expect("the votes are valid");
    combinations.into_iter().map(voted).collect()
}
