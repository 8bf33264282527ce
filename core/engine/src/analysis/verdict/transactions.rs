//! The properties of concurrent transactions: agreement, conflict serialisability, no dirty reads,
//! read-your-writes (Bernstein, Hadzilacos, Goodman, 1987, chapters 2 and 7), termination, and the
//! absence of each anomaly.

mod anomaly;
mod conflicts;
mod judged;
mod observations;
mod promise;
mod read_back;
mod reason;
mod versions;

use coordinator_protocols::protocol::{ANOMALIES, Decision, ProtocolFamily, Setup};

use super::{
    PropertyKind::{Liveness, Safety},
    Reason, Ruling, Termination,
    rule::{PropertySet, Rule},
};
use crate::{program::SetupExt, trace::Trace};
pub use anomaly::{Anomaly, Occurrence};
pub use conflicts::Conflict;
use judged::Judged;
pub(super) use observations::Observations;
pub use promise::Promise;
pub use reason::TransactionReason;

const COUNT: usize = ProtocolFamily::Transactions.info().properties.len() + ANOMALIES.len() + 1;
const _: () = assert!(COUNT < PropertySet::BITS as usize, "`PropertySet` needs another bit");

/// The definition of each property of the family, in the family's order, then of each anomaly, and
/// then of the read-back.
const RULES: [Rule<Observations>; COUNT] = [
    (Safety, |observed, _, _| agreement(observed).into()),
    (Safety, |observed, _, _| serialisability(observed).into()),
    (Safety, |observed, _, _| no_dirty_read(observed).into()),
    (Safety, |observed, setup, _| read_your_writes(observed, setup).into()),
    (Liveness, |observed, _, future| {
        TransactionReason::Termination(Termination::of(
            observed.unfinished(),
            &observed.faults,
            future,
        ))
        .into()
    }),
    (Safety, |observed, _, _| absence(observed, Anomaly::DirtyRead)),
    (Safety, |observed, _, _| absence(observed, Anomaly::LostUpdate)),
    (Safety, |observed, _, _| absence(observed, Anomaly::ReadSkew)),
    (Safety, |observed, _, _| absence(observed, Anomaly::WriteSkew)),
    (Safety, |observed, _, _| observed.durability().into()),
];

impl From<TransactionReason> for Reason {
    fn from(reason: TransactionReason) -> Self {
        Self::Transactions(reason)
    }
}

fn absence(observed: &Observations, anomaly: Anomaly) -> Reason {
    let found = observed.occurrences.iter().filter(|occurrence| occurrence.anomaly == anomaly);
    if let Some(first) = found.min_by_key(|occurrence| occurrence.step) {
        return Reason::Anomaly(*first);
    }

    let sentence = match anomaly {
        Anomaly::DirtyRead => "Every read returned a committed value or the reader's own.",
        Anomaly::LostUpdate => {
            "No committed transaction overwrote a write that its read had missed."
        }
        Anomaly::ReadSkew => "No committed transaction saw only some of the writes of another.",
        Anomaly::WriteSkew => {
            "No two committed transactions missed each other's writes to different keys."
        }
    };
    Reason::Stated(Ruling::Holds, sentence.into())
}

fn agreement(observed: &Observations) -> TransactionReason {
    match observed.torn() {
        Some((transaction, commit, abort)) => {
            TransactionReason::Diverged { transaction, commit, abort }
        }
        None => TransactionReason::Agreed,
    }
}

fn serialisability(observed: &Observations) -> TransactionReason {
    let committed = observed.deciders(Decision::Commit);
    match conflicts::order(committed, &observed.conflicts()) {
        Err(cycle) => TransactionReason::Cycle(cycle),
        Ok(order) => TransactionReason::SerialOrder(order),
    }
}

fn no_dirty_read(observed: &Observations) -> TransactionReason {
    match observed.dirty {
        Some((reader, key, writer, step)) => {
            let end = observed.ends[writer.index()].first();
            TransactionReason::DirtyRead { reader, key, writer, end, step }
        }
        None => TransactionReason::NoDirtyRead,
    }
}

fn read_your_writes(observed: &Observations, setup: &Setup) -> TransactionReason {
    match observed.unseen(setup) {
        Some((reader, key)) => TransactionReason::OwnWriteUnseen { reader, key },
        None => TransactionReason::OwnWritesSeen,
    }
}

/// Returns the name of a key in the run's script.
pub fn key(trace: &Trace, key: u8) -> &str {
    if trace.setup.workload().is_some() {
        return trace.setup.key_name(key);
    }
    let objects = trace.scenario.info().script.map_or(&[][..], |script| script.objects);
    objects.get(usize::from(key)).copied().unwrap_or("?")
}
