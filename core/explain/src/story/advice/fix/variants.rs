//! The variants that remove a weakness of another one.
//!
//! Other variants are not tried. If one of them survived a run, it would be through an accident of
//! timing.

use coordinator_engine::{registry::ProtocolId, scenario::Draft};

use crate::compare::as_variant;

/// A variant, and the rule in which it differs from the protocols that it improves on.
pub(super) struct Remedy {
    /// The ids of those protocols, or of one of their variants.
    from: &'static [&'static str],
    id: &'static str,
    pub(super) name: &'static str,
    pub(super) wrong: &'static str,
    pub(super) right: &'static str,
}

impl Remedy {
    /// Returns whether a partition can make the variant's processes disagree.
    pub(super) fn is_unsafe_in_partition(&self) -> bool {
        self.id == "3pc"
    }
}

/// The remedies, nearest first.
const REMEDIES: &[Remedy] = &[
    Remedy {
        from: &["xa"],
        id: "xa-scan",
        name: "XA with a recovery scan",
        wrong: "Leave prepared branches to wait",
        right: "List the prepared branches, and end each one as the log says",
    },
    Remedy {
        from: &["2pc"],
        id: "2pc-cooperative",
        name: "cooperative 2PC",
        wrong: "Ask only the coordinator for the decision",
        right: "Ask the other participants too",
    },
    Remedy {
        from: &["3pc"],
        id: "3pc",
        name: "3PC with an election",
        wrong: "On a timeout, act on your own state",
        right: "Elect a new coordinator, which asks for everyone’s state",
    },
    Remedy {
        from: &["3pc"],
        id: "3pc-quorum",
        name: "quorum 3PC",
        wrong: "Treat silence as a crash, and decide without the others",
        right: "Decide only together with a majority (a quorum)",
    },
    Remedy {
        from: &["3pc-quorum"],
        id: "e3pc",
        name: "E3PC",
        wrong: "Treat pre-commit and pre-abort as final",
        right: "Let the latest attempt override earlier ones",
    },
    Remedy {
        from: &["paxos-commit"],
        id: "faster-paxos-commit",
        name: "Faster Paxos Commit",
        wrong: "Let acceptors report only to the leader",
        right: "Let them report to every participant",
    },
    Remedy {
        from: &["2pc", "3pc", "3pc-quorum"],
        id: "paxos-commit-replicated",
        name: "Paxos Commit",
        wrong: "Send the votes to one coordinator",
        right: "Store them on several acceptors, where a new leader can find them",
    },
    Remedy {
        from: &["2pc"],
        id: "3pc",
        name: "3PC",
        wrong: "Wait until the coordinator answers",
        right: "Add a PRE-COMMIT round, so that participants can finish without it",
    },
    Remedy {
        from: &["3pc"],
        id: "2pc",
        name: "2PC",
        wrong: "Decide without the coordinator after a timeout",
        right: "Wait until the coordinator answers",
    },
    Remedy {
        from: &["saga-choreographed"],
        id: "saga-orchestrated",
        name: "an orchestrated saga",
        wrong: "Let each service pass the saga on",
        right: "Let an orchestrator track every step",
    },
];

/// Returns the remedies for a run, nearest first, each with the run's settings under it.
pub(super) fn near(run: &Draft) -> impl Iterator<Item = (&'static Remedy, Draft)> + use<> {
    let (run, ids) = (run.clone(), [run.info().id, run.info().variant_of(&run.options).id]);
    let remedies =
        REMEDIES.iter().filter(move |remedy| ids.iter().any(|id| remedy.from.contains(id)));
    remedies.filter_map(move |remedy| {
        let other = switched(&run, remedy.id)?;
        let is_other = (other.protocol, other.options) != (run.protocol, run.options);
        (is_other && other.votes == run.votes).then_some((remedy, other))
    })
}

/// Switches a run to a variant. Within one protocol, only the options that distinguish the two
/// variants change.
fn switched(run: &Draft, id: &str) -> Option<Draft> {
    let (protocol, variant) = ProtocolId::variant(id)?;
    if protocol != run.protocol {
        return as_variant(run, id);
    }

    let (info, mut other) = (run.info(), run.clone());
    if variant.set.is_empty() {
        for (option, _) in info.variant_of(&run.options).set {
            let place = info.option(option)?;
            other.options.set(place, info.options[place].default);
        }
    }
    for (option, value) in variant.set {
        other.options.set(info.option(option)?, *value);
    }
    Some(other)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_remedy_names_variants_that_exist() {
        for remedy in REMEDIES {
            assert!(ProtocolId::variant(remedy.id).is_some(), "{}", remedy.id);
            let exists =
                |id: &&str| ProtocolId::named(id).is_some() || ProtocolId::variant(id).is_some();
            assert!(remedy.from.iter().all(exists), "{}", remedy.id);
        }
    }
}
