//! Lists what the clients' statements do, and gives each event a caption.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::history::{Failure, History, State, Verb},
    event::{Event, Loss},
    trace::Fate,
};
use coordinator_protocols::protocol::{Decision, Level, Note, ProcessId, ProcessSet};

use crate::story::{
    facts::events::message_at,
    outcome::store::{Place, Store, harm::Shape},
    words::agree,
};

/// The number of statements up to which the playback bar has room for `Client 1` in each title,
/// rather than `T1`.
const MAX_LONG_TITLES: usize = 6;

/// One thing that happens to a statement.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Act {
    /// The index of its step.
    pub(crate) step: u32,
    pub(crate) place: Place,
    pub(crate) kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A shard executes a read or a write, or the client decides to commit.
    Runs,
    Waits {
        blockers: ProcessSet,
        is_deadlock: bool,
    },
    Fails(Failure),
}

/// The tense of a sentence: captions are in the present, and causes in the past.
#[derive(Clone, Copy)]
pub(crate) enum Tense {
    Present,
    Past,
}

impl Tense {
    const fn of(self, present: &'static str, past: &'static str) -> &'static str {
        if matches!(self, Self::Present) { present } else { past }
    }
}

impl Act {
    /// Returns the acts of a run in the order of their steps.
    pub(crate) fn all(store: &Store<'_>) -> Vec<Self> {
        let mut all = Vec::new();
        let transactions = store.history.transactions.iter();
        for place in transactions.flat_map(|transaction| store.places(transaction.client)) {
            let statement = store.statement(place);
            all.extend(Self::wait(store, place));
            let has_run = statement.verb != Verb::Commit || store.commit_step(place.0).is_some();
            if has_run && let Some(step) = statement.executed_in {
                all.push(Self { step, place, kind: Kind::Runs });
            }
            if let (State::Failed(failure), Some(step)) = (statement.state, statement.ended_in) {
                let step = early_release(store, place, step).unwrap_or(step);
                all.push(Self { step, place, kind: Kind::Fails(failure) });
            }
        }

        all.sort_by_key(|act| act.step);
        all
    }

    fn wait(store: &Store<'_>, place: Place) -> Option<Self> {
        let step = store.statement(place).waited_in?;
        let then = History::at(store.trace, step + 1)?;
        let State::Waiting(blockers) = then.transaction(place.0)?.statements[place.1].state else {
            return None;
        };
        let is_deadlock = then.cycle_through(place.0).is_some();
        Some(Self { step, place, kind: Kind::Waits { blockers, is_deadlock } })
    }

    pub(crate) fn is_harmful(self, store: &Store<'_>) -> bool {
        self.kind == Kind::Runs
            && store.harm.as_ref().is_some_and(|harm| harm.culprit(store) == self.place)
    }

    /// Returns the shape of the run's harm, if this act does it.
    fn harm_done(self, store: &Store<'_>) -> Option<Shape> {
        let harm = store.harm.as_ref()?;
        if self.is_harmful(store) { Some(harm.shape) } else { None }
    }

    pub(crate) fn title(self, store: &Store<'_>) -> String {
        let overwrites = matches!(self.harm_done(store), Some(Shape::LostUpdate { .. }));
        let verb = match (self.kind, store.statement(self.place).verb) {
            (Kind::Waits { is_deadlock: true, .. }, _) => return "Deadlock".into(),
            (Kind::Runs, Verb::Commit) => return "Commit".into(),
            (Kind::Fails(_), _) => return "Abort".into(),
            (Kind::Waits { .. }, _) => "waits",
            (_, Verb::Write) if overwrites => "overwrites",
            (_, Verb::Write) if store.statement(self.place).is_update => "updates",
            (_, Verb::Write) => "writes",
            _ => "reads",
        };

        let statements: usize =
            store.history.transactions.iter().map(|transaction| transaction.statements.len()).sum();
        let setup = &store.trace.setup;
        let who = self.place.0;
        let name = if statements > MAX_LONG_TITLES { setup.name(who) } else { store.name(who) };
        format!("{name} {verb}")
    }

    /// Returns the caption without its full stop.
    pub(crate) fn heading(self, store: &Store<'_>) -> String {
        // A shard executes a request even if its client has crashed or given up since.
        let client = self.place.0;
        let statement = store.statement(self.place);
        let has_given_up = matches!(statement.state, State::Failed(_))
            && statement.ended_in.is_some_and(|step| step < self.step);
        let is_orphan = self.kind == Kind::Runs
            && (has_given_up || !store.trace.snapshot(self.step + 1).processes[client.index()].up);
        let who =
            format!("{}{}", store.name(client), if is_orphan { "'s last request" } else { "" });
        let key = store.key_of(self.place);
        let value = store.value_of(self.place);

        // Only the first statement that uses a snapshot mentions it.
        let mut snapshots = store.transaction(self.place.0).snapshots.iter();
        let taken = snapshots.find(|snapshot| {
            let is_after =
                |place: Place| place.1 < self.place.1 && store.step(place) >= snapshot.taken_in;
            snapshot.taken_in <= self.step && !store.places(self.place.0).any(is_after)
        });
        let first = match taken {
            _ if !statement.waited_for.is_empty() => "stops waiting and ".into(),
            Some(snapshot) => match snapshot.shard {
                Some(shard) if store.trace.setup.participants > 1 => {
                    format!("takes a snapshot of {} and ", store.name(shard))
                }
                _ => "takes a snapshot and ".into(),
            },
            None => String::new(),
        };

        match (self.kind, statement.verb) {
            (Kind::Waits { blockers, is_deadlock }, _) => {
                let deadlock = if is_deadlock { ": a deadlock" } else { "" };
                format!("{}{deadlock}", wait(store, self.place, blockers, Tense::Present))
            }
            (Kind::Fails(failure), _) => abort(store, self.place, failure, Tense::Present),
            (_, Verb::Commit) => format!("{who} commits"),
            (_, Verb::Read | Verb::ReadForUpdate) if let Some(shard) = self.unheard(store) => {
                format!("{} reads {key} for {}: {value}", store.name(shard), store.name(client))
            }
            (_, Verb::Read) => format!("{who} {first}reads {key}: {value}"),
            (_, Verb::ReadForUpdate) => format!("{who} {first}reads {key} FOR UPDATE: {value}"),
            (_, Verb::Write) if statement.condition_held == Some(false) => {
                format!("{who} {first}writes back {key}: {value}")
            }
            (_, Verb::Write) if statement.is_update => {
                format!(
                    "{who} {first}updates {key} from {} to {value}",
                    store.value_read(self.place)
                )
            }
            (_, Verb::Write) => format!("{who} {first}writes {key}: {value}"),
        }
    }

    /// Returns the shard that executes the statement, if the network loses its answer.
    fn unheard(self, store: &Store<'_>) -> Option<ProcessId> {
        let shard = store.history.row(store.statement(self.place).key?)?.shard;
        let mut later = store.trace.messages.iter().filter(|sent| sent.sent_in >= self.step);
        let answer = later.find(|sent| (sent.from, sent.to) == (shard, self.place.0))?;
        matches!(answer.fate, Fate::Lost(_, Loss::Dropped | Loss::Cut)).then_some(shard)
    }

    /// Returns a sentence that explains the act, or an empty string.
    pub(crate) fn remark(self, store: &Store<'_>) -> String {
        let is_first = self.kind == Kind::Runs && self.place.1 == 0 && !self.is_harmful(store);
        if is_first && let Some(original) = store.history.original_of(self.place.0) {
            let name = store.name(original.client);
            return format!("{name} tries again: the same statements, in a new transaction.");
        }

        match (self.kind, store.statement(self.place).verb) {
            (Kind::Waits { is_deadlock: true, .. }, _) => {
                "They wait for each other, so none can continue until one times out.".into()
            }
            (Kind::Waits { .. }, _) if waits_for_commit(store, self.place) => {
                "That commit may belong in the snapshot, so the reader must learn its outcome."
                    .into()
            }
            (Kind::Waits { .. }, _) => {
                "A lock is held until its transaction commits or aborts.".into()
            }
            (Kind::Fails(Failure::WaitDie), _) => {
                "Only an older transaction may wait for a younger one, so no deadlock can form."
                    .into()
            }
            (Kind::Fails(_), _) => {
                "Its writes are undone, and it must retry from the start.".into()
            }
            (_, Verb::Commit) => String::new(),
            (_, Verb::Write) if store.statement(self.place).is_update => {
                let source = self.source(store, Verb::Write);
                source.or_else(|| self.computation(store)).unwrap_or_default()
            }
            (_, Verb::Write) => self.computation(store).unwrap_or_default(),
            (_, verb) => self.source(store, verb).unwrap_or_default(),
        }
    }

    /// Says how a write got its value.
    fn computation(self, store: &Store<'_>) -> Option<String> {
        if let Some(Shape::LostUpdate { read, lost, .. }) = self.harm_done(store) {
            let old = store.value_read(read);
            let other = store.name(lost.0);
            return Some(format!(
                "It read {old}, so it overwrites {other}'s {} without having seen it.",
                store.value_of(lost)
            ));
        }

        let formula = store.formula(self.place)?;
        let statement = store.statement(self.place);
        let value =
            |key| statement.inputs.iter().find(|input| input.0 == key).map_or(0, |input| input.1);
        let workload = &store.history.workload;
        if let Some(condition) = formula.condition() {
            let verb = if statement.condition_held? { "holds" } else { "fails" };
            let named = workload.condition_text(condition, None);
            let seen = workload.condition_text(condition, Some(&value));
            return Some(format!(
                "The condition {named} {verb} for the values that it read: {seen}."
            ));
        }

        if formula.sum().terms().len() <= 1 {
            return None;
        }
        Some(format!("That is {}.", workload.sum_text(formula, Some(&value))))
    }

    /// Says where a read got its value, if that is not obvious.
    fn source(self, store: &Store<'_>, verb: Verb) -> Option<String> {
        if let Some(writer) = store.statement(self.place).read_from
            && writer != self.place.0
            && store.commit_step(writer).is_none_or(|commit| commit > self.step)
        {
            let value = if verb == Verb::Write { "the old" } else { "that" };
            return Some(format!(
                "{} wrote {value} value, and has not committed.",
                store.name(writer)
            ));
        }

        if let Some(newer) = hidden_write(store, self.place) {
            return Some(format!(
                "Its snapshot is older than {}'s commit of {}.",
                store.name(newer.0),
                store.value_of(newer)
            ));
        }

        match self.harm_done(store) {
            Some(Shape::ReadSkew { old, new, writer }) => Some(format!(
                "It now has {} from before {}'s write, and {} from after it.",
                store.reading(old),
                store.name(writer),
                store.reading(new)
            )),
            _ if verb == Verb::ReadForUpdate && store.level != Level::NoIsolation => {
                Some("FOR UPDATE locks the row, as a write would.".into())
            }
            _ => None,
        }
    }
}

/// Returns the step in which a shard aborted a transaction, if a waiter got its lock before the
/// client received the refusal in the step `heard`.
fn early_release(store: &Store<'_>, place: Place, heard: u32) -> Option<u32> {
    let refusal = message_at(store.trace, heard)?;
    let ProcessId(transaction) = place.0;
    let aborts =
        [Note::Undid { transaction }, Note::Ended { transaction, decision: Decision::Abort }]
            .map(|note| Event::Noted { process: refusal.from, note });
    let step = (store.statement(place).sent_in?..heard)
        .find(|step| store.trace.events_of(*step).iter().any(|event| aborts.contains(event)))?;

    let mut statements = store.history.transactions.iter().flat_map(|other| &other.statements);
    let frees_waiter = statements.any(|waiter| {
        waiter.waited_for.contains(place.0)
            && waiter.executed_in.is_some_and(|at| (step..heard).contains(&at))
    });
    frees_waiter.then_some(step)
}

/// Returns the timestamp service, if the request on which a statement timed out went to it.
fn awaited_service(store: &Store<'_>, place: Place) -> Option<ProcessId> {
    let end = store.statement(place).ended_in?;
    let request = store
        .trace
        .messages
        .iter()
        .rfind(|sent| sent.from == place.0 && sent.copy == 0 && sent.sent_in < end)?;
    store.trace.setup.timestamp_service().filter(|service| *service == request.to)
}

/// Returns the latest committed write that a read does not see because of its snapshot.
pub(crate) fn hidden_write(store: &Store<'_>, read: Place) -> Option<Place> {
    let statement = store.statement(read);
    let is_plain = statement.verb == Verb::Read && statement.read_from != Some(read.0);
    if !is_plain || !store.level.has_snapshots() {
        return None;
    }

    let row = store.history.row(statement.key?)?;
    let newer =
        row.versions.iter().rev().take_while(|version| version.writer != statement.read_from);
    let is_earlier = |writer: &ProcessId| {
        store.commit_step(*writer).is_some_and(|commit| Some(commit) < statement.executed_in)
    };
    let writer = newer.filter_map(|version| version.writer).find(is_earlier)?;
    store.writes(writer, row.key).pop()
}

/// Returns whether a statement that waits is a read that needs no lock, and so waits for a prepared
/// writer.
fn waits_for_commit(store: &Store<'_>, place: Place) -> bool {
    store.statement(place).verb == Verb::Read && store.level.is_multiversion()
}

/// Says whom a statement waits for.
pub(crate) fn wait(store: &Store<'_>, place: Place, blockers: ProcessSet, tense: Tense) -> String {
    let who = store.name(place.0);
    let key = store.key_of(place);
    let waits = tense.of("waits", "waited");
    let others = store.trace.setup.display_names(blockers);

    match blockers.len() {
        0 => format!("{who} {waits} for the lock on {key}"),
        _ if waits_for_commit(store, place) => {
            format!(
                "{who} {waits} to read {key}, which {others} {} prepared to commit",
                tense.of(agree(blockers, "has", "have"), "had")
            )
        }
        1 => format!("{who} {waits} for {others}'s lock on {key}"),
        _ => format!("{who} {waits} behind {others} for the lock on {key}"),
    }
}

/// Says why a transaction aborts at a statement.
pub(crate) fn abort(store: &Store<'_>, place: Place, failure: Failure, tense: Tense) -> String {
    let who = store.name(place.0);
    let key = store.key_of(place);
    let aborts = tense.of("aborts", "aborted");
    let is_commit = store.statement(place).verb == Verb::Commit;
    let timed_out = tense.of("times out", "timed out");

    if failure == Failure::Timeout
        && let Some(service) = awaited_service(store, place)
    {
        let service = store.name(service);
        return format!("{who} {timed_out} waiting for a timestamp from {service}, and {aborts}");
    }

    match failure {
        Failure::WaitDie => format!(
            "{who} {aborts} rather than wait for an older transaction's lock on {key} (wait-die)"
        ),
        Failure::ConcurrentUpdate => {
            let winner =
                first_updater(store, place).map_or("another client", |client| store.name(client));
            format!(
                "{who} {aborts}, because {winner} {} changed {key} since its snapshot: the first updater wins",
                tense.of("has", "had")
            )
        }
        Failure::Deadlock => format!("{who} {timed_out} in a deadlock, and {aborts}"),
        Failure::Timeout if is_commit => {
            format!("{who} {timed_out} trying to commit, and {aborts}")
        }
        Failure::Timeout if store.statement(place).verb == Verb::Write => {
            format!("{who} {timed_out} on its write of {key}, and {aborts}")
        }
        Failure::Timeout => format!("{who} {timed_out} waiting for {key}, and {aborts}"),
        Failure::Refused(shard) if is_commit => {
            format!("{} {} NO, so {who} {aborts}", store.name(shard), tense.of("votes", "voted"))
        }
        Failure::Refused(shard) => format!(
            "{} {} given up {who}'s work, so {who} {aborts}",
            store.name(shard),
            tense.of("has", "had")
        ),
        Failure::Crash(id) if id == place.0 => {
            format!("{who} {} its transaction in the crash", tense.of("loses", "lost"))
        }
        Failure::Crash(id) => format!(
            "{} {} {who}'s work in a crash, so {who} {aborts}",
            store.name(id),
            tense.of("has lost", "had lost")
        ),
        Failure::Unknown => format!("{who} {aborts}"),
    }
}

/// Returns the client whose write of a statement's key was the latest to be committed by the step
/// of that statement.
fn first_updater(store: &Store<'_>, place: Place) -> Option<ProcessId> {
    let row = store.history.row(store.statement(place).key?)?;
    let is_earlier = |writer: &ProcessId| {
        store.commit_step(*writer).is_some_and(|commit| commit <= store.step(place))
    };
    row.versions.iter().filter_map(|version| version.writer).rfind(is_earlier)
}
