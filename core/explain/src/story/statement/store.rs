//! The statements about a store's run, and their wording.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::analysis::{
    history::{History, State, Statement, Wait},
    verdict::Conflict,
};
use coordinator_protocols::protocol::{Level, ProcessId, ProcessSet};

use crate::story::{
    beats::act::{self, Act, Kind, Tense},
    outcome::store::{Place, Store, few},
    words::list,
};

/// A statement about a store's run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Fact<'a> {
    pub(crate) store: &'a Store<'a>,
    pub(crate) reason: Reason,
    /// Whether it describes what does the harm.
    pub(crate) is_harmful: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reason {
    /// A read, and the clients that read the same version.
    Read(Place, ProcessSet),
    /// A write, and whether its transaction committed before the harm.
    Wrote(Place, bool),
    Overwrote {
        read: Place,
        overwrite: Place,
    },
    ReadUncommitted {
        write: Place,
        read: Place,
    },
    /// A read that is before or after a transaction's write.
    ReadAround {
        read: Place,
        writer: ProcessId,
        is_after: bool,
    },
    /// A read, and a write of another key by the same transaction, in either order.
    Relied(Place, Place),
    /// Two transactions each missed a write of the other.
    Crossed([ProcessId; 2]),
    Edge(Conflict),
    /// A snapshot hid a committed write from a read.
    Hidden {
        read: Place,
        write: Place,
    },
    /// An abort, a wait, or the whole cycle that a wait closes.
    Act(Act),
    /// A transaction's writes, or else its reads, and its commit.
    Committed(ProcessId),
}

impl Fact<'_> {
    pub(crate) fn words(self) -> String {
        let store = self.store;
        let name = |id| store.name(id);
        match self.reason {
            Reason::Read(read, who) => {
                format!("{} read {}", store.clients(who), store.reading(read))
            }
            Reason::Wrote(write, is_settled) => {
                let then = if is_settled { " and committed" } else { "" };
                format!("{} wrote {}{then}", name(write.0), store.equation(write))
            }
            Reason::Overwrote { read, overwrite } => overwrote(store, read, overwrite),
            Reason::ReadUncommitted { write, read } => {
                format!(
                    "{} read that {}, although {} had not committed",
                    name(read.0),
                    store.value_of(write),
                    name(write.0)
                )
            }
            Reason::ReadAround { read, writer, is_after } => {
                let when = if is_after { "after" } else { "before" };
                let source = snapshot(store, read).unwrap_or_default();
                format!(
                    "{} read {}{source} from {when} {}'s write",
                    name(read.0),
                    store.reading(read),
                    name(writer)
                )
            }
            Reason::Relied(read, write) => relied(store, read, write),
            Reason::Crossed(clients) => crossed(store, clients).into(),
            Reason::Edge(conflict) => edge(store, conflict),
            Reason::Hidden { read, write } => format!(
                "{} read {} from its snapshot, which hid {}'s newer {}",
                name(read.0),
                store.reading(read),
                name(write.0),
                store.value_of(write)
            ),
            Reason::Act(act) => match act.kind {
                Kind::Fails(failure) => act::abort(store, act.place, failure, Tense::Past),
                Kind::Waits { is_deadlock: true, .. } => deadlock(store, act),
                kind => waited(store, act.place, kind),
            },
            Reason::Committed(client) => committed(store, client),
        }
    }
}

fn overwrote(store: &Store<'_>, read: Place, overwrite: Place) -> String {
    let Statement { key, inputs, .. } = store.statement(overwrite);
    let old = (*key, store.statement(read).value_read());
    let uses_old = inputs.iter().any(|input| (Some(input.0), Some(input.1)) == old);
    let basis = if uses_old {
        format!("computed from its old {}", store.value_read(read))
    } else {
        "without having seen it".into()
    };

    format!(
        "{} overwrote that with {}, {basis}",
        store.name(overwrite.0),
        store.value_of(overwrite)
    )
}

fn edge(store: &Store<'_>, conflict: Conflict) -> String {
    let before = store.name(conflict.before);
    let after = store.name(conflict.after);
    let key = store.key(conflict.key);

    let reads = |client| store.reads(client, conflict.key).into_iter();
    let source = |read: &Place| store.statement(*read).read_from;

    let reason = match (conflict.wrote_before, conflict.wrote_after) {
        (false, _) => {
            let read = reads(conflict.before).find(|read| source(read) != Some(conflict.after));
            match read.zip(store.writes(conflict.after, conflict.key).pop()) {
                Some((read, write)) => format!(
                    "because it read {} and did not see {after}'s {}",
                    store.reading(read),
                    store.value_of(write)
                ),
                None => format!("whose write of {key} it did not see"),
            }
        }
        (_, false) => {
            let read = reads(conflict.after).find(|read| source(read) == Some(conflict.before));
            let value = read.map_or_else(|| key.into(), |read| store.reading(read));
            format!("which saw its write of {value}")
        }
        _ => format!("which overwrote its write of {key}"),
    };
    format!("{before} must come before {after}, {reason}")
}

fn deadlock(store: &Store<'_>, act: Act) -> String {
    let then = History::at(store.trace, act.step + 1);
    let mut cycle =
        then.and_then(|then| then.cycle_through(act.place.0)).expect("the wait closes one");
    cycle.rotate_left(1);

    let clause = |wait: &Wait| {
        let (waiter, blocker) = (store.name(wait.waiter), store.name(wait.blocker));
        format!("{waiter} waited behind {blocker} for {}", store.key(wait.key))
    };
    format!("The locks formed a cycle: {}", list(&cycle.iter().map(clause).collect::<Vec<_>>()))
}

fn waited(store: &Store<'_>, place: Place, kind: Kind) -> String {
    let blockers =
        if let Kind::Waits { blockers, .. } = kind { blockers } else { ProcessSet::EMPTY };
    let wait = act::wait(store, place, blockers, Tense::Past);

    // A shard may still execute the request of a client that has given up.
    let statement = store.statement(place);
    if statement.value_read().is_none() || matches!(statement.state, State::Failed(_)) {
        return wait;
    }

    let value = store.value_read(place);
    let has_freed = |act: &Act| {
        matches!(act.kind, Kind::Fails(_))
            && blockers.contains(act.place.0)
            && act.step <= store.step(place)
    };
    match Act::all(store).into_iter().rfind(has_freed) {
        Some(abort) => {
            format!("{wait}, and read {value} after {} aborted", store.name(abort.place.0))
        }
        None => format!("{wait}, and then read {value}"),
    }
}

fn crossed(store: &Store<'_>, clients: [ProcessId; 2]) -> &'static str {
    let is_shared = |key: u8| clients.iter().all(|client| !store.writes(*client, key).is_empty());
    if store.changed().into_iter().any(is_shared) {
        "Neither saw the other's write, and both committed"
    } else {
        "Neither saw the other's write, and they wrote different rows, so both committed"
    }
}

/// Names the snapshot that a read used, if each shard has its own.
fn snapshot(store: &Store<'_>, read: Place) -> Option<String> {
    if store.level != Level::ShardSnapshot {
        return None;
    }
    let row = store.history.row(store.statement(read).key?)?;
    Some(format!(" in {}'s snapshot,", store.name(row.shard)))
}

fn relied(store: &Store<'_>, read: Place, write: Place) -> String {
    let who = store.name(write.0);
    if write.1 < read.1 {
        return format!(
            "{who} wrote {}, and then read {}",
            store.equation(write),
            store.reading(read)
        );
    }

    let statement = store.statement(write);
    let condition = store.formula(write).and_then(|formula| formula.condition());
    let condition = condition.filter(|condition| {
        statement.condition_held == Some(true)
            && condition.keys().any(|key| Some(key) == store.statement(read).key)
    });

    match condition {
        Some(condition) => {
            let check = store.history.workload.condition_text(condition, None);
            format!("{who} checked that {check}, and wrote {}", store.equation(write))
        }
        None => format!("{who} read {}, and wrote {}", store.reading(read), store.equation(write)),
    }
}

fn committed(store: &Store<'_>, client: ProcessId) -> String {
    let last = |writes| {
        let places = store.places(client).filter(|place| {
            let key = store.statement(*place).key;
            key.is_some_and(|key| store.accesses(client, key, writes).last() == Some(place))
        });
        places.map(|place| store.equation(place)).collect::<Vec<_>>()
    };

    let writes = last(true);
    let (verb, values) = if writes.is_empty() { ("read", last(false)) } else { ("wrote", writes) };
    format!("{} {verb} {}, and committed", store.name(client), few(values))
}
