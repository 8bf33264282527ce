//! States the outcome of a built-in store's run by its statements and values, not by its messages.

mod flaw;
pub(crate) mod harm;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        history::{Failure, History, Row, Statement, Transaction, Verb, VersionState},
        verdict::Verdict,
    },
    program::workload::Formula,
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, Level, ProcessId, ProcessSet};

use crate::story::{
    facts::faults::left_down,
    words::{agree, as_if, group, list},
};
pub(crate) use flaw::Flaw;
pub(crate) use harm::{Harm, Measure};

/// The maximum number of keys that one sentence names.
const MAX_KEYS: usize = 3;

/// A whole run of a built-in store.
#[derive(PartialEq, Eq)]
pub(crate) struct Store<'a> {
    pub(crate) trace: &'a Trace,
    pub(crate) level: Level,
    pub(crate) history: History,
    pub(crate) harm: Option<Harm>,
}

/// A statement of the script, or a commit: its client and its index in the transaction.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Place(pub(crate) ProcessId, pub(crate) usize);

/// The facts that the headline of a store's run states.
#[derive(PartialEq, Eq)]
pub(crate) enum Summary {
    /// The statements of an anomaly, its wrong and right values, and the clients that commit.
    Harm(harm::Shape, Option<(i64, i64)>, ProcessSet),
    /// These clients have aborted, and must retry.
    Aborted(ProcessSet),
    /// Every transaction commits, some on their retries, and leaves these values.
    Retried(Vec<Option<i64>>),
    /// Several transactions commit, as if they had run in this order.
    Serial(Vec<ProcessId>),
    Committed,
}

impl<'a> Store<'a> {
    /// Returns `None` for other protocols, including users' stores, which are explained by their
    /// source.
    pub(crate) fn of(trace: &'a Trace, verdict: &Verdict) -> Option<Self> {
        let level = Level::of(&trace.setup)?;
        let mut store =
            Self { trace, level, history: History::at(trace, trace.len())?, harm: None };
        store.harm = Flaw::of(trace, verdict).and_then(|flaw| Harm::of(&store, flaw));
        Some(store)
    }

    pub(crate) fn transaction(&self, client: ProcessId) -> &Transaction {
        &self.history.transactions[client.index()]
    }

    pub(crate) fn statement(&self, Place(client, index): Place) -> &Statement {
        &self.transaction(client).statements[index]
    }

    /// Returns the statements of a client, followed by its commit.
    pub(crate) fn places(
        &self,
        client: ProcessId,
    ) -> impl DoubleEndedIterator<Item = Place> + use<> {
        (0..self.transaction(client).statements.len()).map(move |index| Place(client, index))
    }

    /// Returns the reads or the writes of a key that a shard has executed for a client. An update
    /// is both.
    pub(crate) fn accesses(&self, client: ProcessId, key: u8, writes: bool) -> Vec<Place> {
        let is_match = |statement: &Statement| {
            let fits = if writes { statement.verb == Verb::Write } else { statement.reads() };
            statement.key == Some(key) && statement.executed_in.is_some() && fits
        };
        self.places(client).filter(|place| is_match(self.statement(*place))).collect()
    }

    /// Returns the reads among the [accesses](Self::accesses) of a client.
    pub(crate) fn reads(&self, client: ProcessId, key: u8) -> Vec<Place> {
        self.accesses(client, key, false)
    }

    /// Returns the writes among the [accesses](Self::accesses) of a client.
    pub(crate) fn writes(&self, client: ProcessId, key: u8) -> Vec<Place> {
        self.accesses(client, key, true)
    }

    pub(crate) fn formula(&self, Place(client, index): Place) -> Option<&Formula> {
        self.history.workload.transactions().get(client.index())?.get(index)?.formula()
    }

    /// Returns the index of the step that executed a statement, or else ended it.
    pub(crate) fn step(&self, place: Place) -> u32 {
        let statement = self.statement(place);
        statement.executed_in.or(statement.ended_in).unwrap_or_default()
    }

    /// Returns the index of the step in which a client decided to commit.
    pub(crate) fn commit_step(&self, client: ProcessId) -> Option<u32> {
        if !self.history.committed().contains(client) {
            return None;
        }
        self.transaction(client).statements.last()?.executed_in
    }

    pub(crate) fn aborted(&self) -> ProcessSet {
        let all = self.history.transactions.iter();
        all.filter(|transaction| transaction.outcome == Some(Decision::Abort))
            .map(|transaction| transaction.client)
            .collect()
    }

    /// Returns the clients that have aborted, and have no retry in the script.
    fn left_to_retry(&self) -> impl Iterator<Item = ProcessId> {
        self.aborted()
            .into_iter()
            .filter(|client| self.history.workload.retry_of(client.index()).is_none())
    }

    /// Returns the clients in `left_to_retry` that the store refused in order to preserve
    /// isolation.
    fn refused(&self) -> ProcessSet {
        let is_refused = |client: &ProcessId| {
            matches!(
                self.transaction(*client).failure(),
                Some((_, Failure::WaitDie | Failure::ConcurrentUpdate))
            )
        };
        self.left_to_retry().filter(is_refused).collect()
    }

    /// Returns the keys that have a committed write.
    pub(crate) fn changed(&self) -> Vec<u8> {
        let committed = self.history.committed();
        let is_changed = |row: &&Row| {
            row.versions
                .iter()
                .filter_map(|version| version.writer)
                .any(|writer| committed.contains(writer))
        };
        self.history.rows.iter().filter(is_changed).map(|row| row.key).collect()
    }

    pub(crate) fn name(&self, id: ProcessId) -> &str {
        self.trace.setup.display_name(id)
    }

    pub(crate) fn key(&self, key: u8) -> &str {
        self.trace.setup.key_name(key)
    }

    /// Returns the name of a statement's key, or an empty string for a commit.
    pub(crate) fn key_of(&self, place: Place) -> &str {
        self.statement(place).key.map_or("", |key| self.key(key))
    }

    fn amount(&self, key: u8, value: Option<i64>) -> String {
        let known = self.history.workload.key(key).zip(value);
        known.map_or_else(|| "?".into(), |(key, value)| key.format(value))
    }

    /// Formats the value that a statement read or wrote.
    pub(crate) fn value_of(&self, place: Place) -> String {
        let statement = self.statement(place);
        self.amount(statement.key.unwrap_or_default(), statement.value)
    }

    /// Formats a statement's key and value, as in `balance = $110`.
    pub(crate) fn equation(&self, place: Place) -> String {
        format!("{} = {}", self.key_of(place), self.value_of(place))
    }

    /// Formats the value that a statement read. For an update, that is the value that it replaced.
    pub(crate) fn value_read(&self, place: Place) -> String {
        let statement = self.statement(place);
        self.amount(statement.key.unwrap_or_default(), statement.value_read())
    }

    /// Formats a statement's key and the value that it read.
    pub(crate) fn reading(&self, place: Place) -> String {
        format!("{} = {}", self.key_of(place), self.value_read(place))
    }

    /// Formats the committed values of some keys, as in `x = 1 and y = 2`.
    fn values(&self, keys: &[u8]) -> String {
        let equation = |key: &u8| {
            format!("{} = {}", self.key(*key), self.amount(*key, self.history.final_value(*key)))
        };
        few(keys.iter().map(equation).collect())
    }

    /// Names some clients at the start of a sentence, as in `Both clients`.
    pub(crate) fn clients(&self, who: ProcessSet) -> String {
        match who.len() {
            2 if self.history.transactions.len() == 2 => "Both".into(),
            3.. if who.len() as usize == self.history.transactions.len() => "All clients".into(),
            _ => self.trace.setup.display_names(who),
        }
    }

    /// Returns a clause that says who commits.
    pub(crate) fn commits(&self) -> String {
        let who = self.history.committed();
        if who.is_empty() {
            return "Nothing commits".into();
        }
        format!("{} commit{}", self.clients(who), agree(who, "s", ""))
    }

    /// Summarises a run that has a harm, or in which every transaction has ended.
    pub(crate) fn summary(&self) -> Summary {
        let committed = self.history.committed();
        let aborted: ProcessSet = self.left_to_retry().collect();
        if let Some(harm) = &self.harm {
            Summary::Harm(harm.shape, harm.error, committed)
        } else if !aborted.is_empty() {
            Summary::Aborted(aborted)
        } else if !self.history.retried().is_empty() {
            Summary::Retried(
                self.changed().iter().map(|key| self.history.final_value(*key)).collect(),
            )
        } else if committed.len() > 1
            && let Some(serial) = self.history.equivalent_serial_run()
        {
            Summary::Serial(serial.order)
        } else {
            Summary::Committed
        }
    }

    /// States the [summary](Self::summary) as a headline.
    pub(crate) fn outcome(&self) -> String {
        let commits = self.commits();
        match (&self.harm, self.summary()) {
            (Some(harm), _) => harm.outcome(self),
            (_, Summary::Aborted(who)) => {
                let retry =
                    format!("{} abort{} and must retry.", self.clients(who), agree(who, "s", ""));
                if self.history.committed().is_empty() {
                    retry
                } else {
                    format!("{commits}. {retry}")
                }
            }
            (_, Summary::Retried(_)) => self.outcome_of_retries(),
            (_, Summary::Serial(order)) => {
                format!("{commits}, {}.", as_if(&self.trace.setup, &order))
            }
            _ => format!("{commits}."),
        }
    }

    /// States the outcome of a run in which every transaction commits, some of them on their
    /// retries.
    fn outcome_of_retries(&self) -> String {
        let retried = self.history.retried();
        let verbs = agree(retried, "retries and commits", "retry and commit");
        let values = match &self.changed()[..] {
            [] => String::new(),
            keys => format!(", which leaves {}", self.values(keys)),
        };
        format!("{} {verbs}{values}.", self.clients(retried))
    }

    /// Returns the last sentence of the run: the harm, or else the final state of the store.
    pub(crate) fn consequence(&self) -> String {
        if let Some(harm) = &self.harm {
            return harm.consequence(self);
        }

        let setup = &self.trace.setup;
        let down = left_down(self.trace).intersection(setup.workers());
        let locked = self.history.rows.iter().filter(|row| !row.holders.is_empty());
        let locked: Vec<String> = locked.map(|row| self.key(row.key).into()).collect();
        let rest = match locked.len() {
            _ if down.len() > 2 => format!(", and {} shards are down", down.len()),
            _ if !down.is_empty() => {
                format!(", and {} {} down", group(setup, down), agree(down, "is", "are"))
            }
            0 => String::new(),
            1 => format!(", and {} stays locked", locked[0]),
            2 => format!(", and {} stay locked", list(&locked)),
            count => format!(", and {count} rows stay locked"),
        };

        let (pending, applied): (Vec<u8>, Vec<u8>) =
            self.changed().into_iter().partition(|key| self.is_unapplied(*key));
        match (&applied[..], &pending[..]) {
            ([], []) => format!("No value changes{rest}."),
            (_, []) => format!("{}{rest}.", self.final_values(&applied)),
            ([], _) => format!("The store has not yet applied {}.", self.values(&pending)),
            _ => format!(
                "The store has applied {}, but not yet {}.",
                self.values(&applied),
                self.values(&pending)
            ),
        }
    }

    /// Returns whether a key's shard is still in doubt about its last committed write.
    fn is_unapplied(&self, key: u8) -> bool {
        let committed = self.history.committed();
        let mut versions = self.history.row(key).into_iter().flat_map(|row| &row.versions);
        versions
            .rfind(|version| version.writer.is_some_and(|writer| committed.contains(writer)))
            .is_some_and(|version| version.state == VersionState::Prepared)
    }

    /// States the values of the changed keys. If a condition tests their total, one of them alone
    /// could look wrong.
    fn final_values(&self, changed: &[u8]) -> String {
        let checked = self.history.workload.checked_total();
        let checked = checked.filter(|pair| changed.iter().all(|key| pair.contains(key)));
        let with_total = checked.and_then(|pair| {
            let [first, second] = pair.map(|key| self.history.final_value(key));
            let total = self.amount(pair[0], first?.checked_add(second?));
            Some(format!("total is {total}, with {}", self.values(&pair)))
        });

        let refused = self.refused();
        let retried = self.history.retried();
        let values = self.values(changed);
        if !refused.is_empty() {
            let state = with_total.map_or(values, |total| format!("the {total}"));
            let verb = agree(refused, "was", "were");
            return format!("{} {verb} refused. Without a retry, {state}", self.clients(refused));
        }

        let state = with_total.unwrap_or_else(|| format!("store ends with {values}"));
        if retried.is_empty() {
            return format!("The {state}");
        }
        format!("After the {}, the {state}", agree(retried, "retry", "retries"))
    }
}

/// Joins at most [`MAX_KEYS`] items, the last of which may count the others.
pub(crate) fn few(mut items: Vec<String>) -> String {
    if items.len() > MAX_KEYS {
        let others = items.split_off(MAX_KEYS - 1);
        items.push(format!("{} more", others.len()));
    }
    list(&items)
}
