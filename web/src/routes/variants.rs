//! The variants that the site offers.

use coordinator_engine::scenario::{Draft, Scenario};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProtocolFamily, ProtocolInfo, Variant},
};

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

/// Gives a run the mistake of the run that it replaces, if it can make that too. Choosing a run's
/// own variant again is the way to remove its mistake.
pub(crate) fn with_mistake_of(replaced: &Scenario, mut draft: Draft) -> Draft {
    let (old, new) = (replaced.protocol, draft.protocol);
    let info = new.info();
    let is_relative = if old == new {
        let variant = |options| info.variant_of(&new.without_mistakes(options)).id;
        variant(replaced.options) != variant(draft.options)
    } else {
        info.family == ProtocolFamily::Saga
    };

    if is_relative
        && replaced.program.is_none()
        && !new.makes_mistake(draft.options)
        && let Some(made) =
            old.named_mistakes().find(|known| replaced.options.get(known.option) == known.wrong)
        && let Some(same) = new.named_mistakes().find(|known| known.info.id == made.info.id)
    {
        let mut options = draft.options;
        options.set(same.option, same.wrong);
        if (info.check)(&options, bounded(draft.votes.len())).is_ok() {
            draft.options = options;
        }
    }
    draft
}
