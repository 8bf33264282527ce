//! The variants that the site offers.

use coordinator_engine::scenario::{Draft, Scenario};
use coordinator_protocols::protocol::{ProtocolFamily, ProtocolInfo, Variant};

/// The variant that the site means by Paxos Commit.
pub(crate) const PAXOS_COMMIT: &str = "paxos-commit-replicated";
/// The variant that the site means by Faster Paxos Commit.
pub(crate) const FASTER_PAXOS_COMMIT: &str = "faster-paxos-commit-replicated";

/// Returns the id of the variant that the site offers under the same name as `id`. The others still
/// open from links and lessons.
pub(crate) fn offered_for(id: &str) -> &str {
    match id {
        "paxos-commit" => PAXOS_COMMIT,
        "faster-paxos-commit" => FASTER_PAXOS_COMMIT,
        _ => id,
    }
}

/// Returns the variants of a protocol that menus list, the default first.
pub(crate) fn offered(info: &ProtocolInfo) -> impl Iterator<Item = &'static Variant> + use<> {
    info.variants.iter().filter(|variant| offered_for(variant.id) == variant.id)
}

/// Gives a saga the mistake of the saga in the other style that it replaces, if both can make it.
pub(crate) fn with_mistake_of(replaced: &Scenario, mut draft: Draft) -> Draft {
    let info = draft.protocol.info();
    if info.family == ProtocolFamily::Saga
        && draft.protocol != replaced.protocol
        && let Some(made) = replaced.protocol.mistakes(replaced.options).next()
        && let Some((choice, _)) = (1..).zip(info.mistakes).find(|(_, known)| known.id == made.id)
        && let Some(option) = info.option("mistake")
    {
        draft.options.set(option, choice);
    }
    draft
}
