//! Describes an anomaly by the harm that it does. A value is called wrong only if all serial orders
//! agree on a different value.

use alloc::{format, string::String, vec, vec::Vec};

use coordinator_engine::{
    analysis::{
        history::SerialRun,
        verdict::{Anomaly, Occurrence},
    },
    program::workload::{Operand, Sum},
};
use coordinator_protocols::protocol::{Level, ProcessId};

use super::{Flaw, Place, Store};

/// A flaw, the statements that make it up, and its effect on the values.
#[derive(PartialEq, Eq)]
pub(crate) struct Harm {
    pub(crate) flaw: Flaw,
    pub(crate) shape: Shape,
    /// The number that shows the harm, if there is one.
    pub(crate) measure: Option<Measure>,
    /// The measure in this run, and its different value in every serial order.
    pub(crate) error: Option<(i64, i64)>,
}

/// The statements of a flaw.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Shape {
    DirtyRead {
        write: Place,
        read: Place,
    },
    /// The client of `read` and `overwrite` never saw `lost`.
    LostUpdate {
        read: Place,
        lost: Place,
        overwrite: Place,
    },
    /// One read missed a write of `writer`, and the other did not.
    ReadSkew {
        old: Place,
        new: Place,
        writer: ProcessId,
    },
    /// Each transaction's read of the other's key and its own write, the earlier write first.
    WriteSkew([(Place, Place); 2]),
    /// The commit that closes the cycle.
    Cycle(Place),
}

/// A number that can be compared between runs of the same script.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Measure {
    /// The sum of the final values of some keys.
    Final(Vec<u8>),
    /// The sum of some reads of one client.
    Seen(Vec<Place>),
}

impl Measure {
    fn of(&self, store: &Store<'_>) -> Option<i64> {
        match self {
            Self::Final(keys) => total(keys.iter().map(|key| store.history.final_value(*key))),
            Self::Seen(reads) => total(reads.iter().map(|read| store.statement(*read).value)),
        }
    }

    fn in_serial(&self, run: &SerialRun) -> Option<i64> {
        let seen =
            |Place(client, index): &Place| run.values.get(client.index())?.get(*index).copied();
        match self {
            Self::Final(keys) => total(keys.iter().map(|key| run.value(*key))),
            Self::Seen(reads) => total(reads.iter().map(seen)),
        }
    }

    /// Returns the value that every serial order gives, if they agree.
    fn expected(&self, store: &Store<'_>) -> Option<i64> {
        let runs = store.history.serial_runs();
        let first = self.in_serial(runs.first()?)?;
        runs.iter().all(|run| self.in_serial(run) == Some(first)).then_some(first)
    }

    /// Returns the key of each term.
    fn keys(&self, store: &Store<'_>) -> Vec<u8> {
        match self {
            Self::Final(keys) => keys.clone(),
            Self::Seen(reads) => {
                reads.iter().filter_map(|read| store.statement(*read).key).collect()
            }
        }
    }

    fn amount(&self, store: &Store<'_>, value: i64) -> String {
        store.amount(self.keys(store).first().copied().unwrap_or_default(), Some(value))
    }

    /// Formats the value in a run, as in `$120` or `total $50`.
    pub(crate) fn text(&self, store: &Store<'_>) -> Option<String> {
        self.of(store).map(|value| self.labelled(store, value))
    }

    /// Formats the value that every serial order gives, if they agree.
    pub(crate) fn expected_text(&self, store: &Store<'_>) -> Option<String> {
        self.expected(store).map(|value| self.labelled(store, value))
    }

    fn labelled(&self, store: &Store<'_>, value: i64) -> String {
        let amount = self.amount(store, value);
        if self.keys(store).len() > 1 { format!("total {amount}") } else { amount }
    }
}

fn total(mut values: impl Iterator<Item = Option<i64>>) -> Option<i64> {
    values.try_fold(0, |sum: i64, value| sum.checked_add(value?))
}

impl Shape {
    fn of(store: &Store<'_>, flaw: &Flaw) -> Option<Self> {
        let Occurrence { anomaly, reader, writer, key, other_key, step } = match flaw {
            Flaw::Named(occurrence) => *occurrence,
            Flaw::Cycle(cycle) => {
                let last = cycle
                    .iter()
                    .map(|conflict| conflict.before)
                    .max_by_key(|client| store.commit_step(*client))?;
                return Some(Self::Cycle(store.places(last).next_back()?));
            }
        };

        let other = other_key.unwrap_or(key);
        let reads = |who, key| store.reads(who, key);
        let write = |who, key| store.writes(who, key).pop();
        let is_from = |read: &Place, who| store.statement(*read).read_from == Some(who);

        Some(match anomaly {
            Anomaly::DirtyRead => {
                // A read whose reply was lost is executed again, and may then return another
                // version.
                let is_sent = |read: &Place| store.statement(*read).sent_in <= Some(step);
                let read = reads(reader, key).into_iter().rfind(is_sent)?;
                let write = store
                    .writes(writer, key)
                    .into_iter()
                    .rfind(|write| store.step(*write) <= step)?;
                Self::DirtyRead { write, read }
            }
            Anomaly::LostUpdate => {
                let last = write(reader, key)?;
                let is_basis = |read: &Place| read.1 <= last.1 && !is_from(read, reader);
                let read = reads(reader, key).into_iter().rfind(is_basis)?;
                let overwrite =
                    store.writes(reader, key).into_iter().find(|write| write.1 >= read.1)?;
                Self::LostUpdate { read, lost: write(writer, key)?, overwrite }
            }
            Anomaly::ReadSkew => {
                let old = reads(reader, key).into_iter().find(|read| !is_from(read, writer))?;
                let others = reads(reader, other).into_iter().filter(|read| *read != old);
                let new =
                    others.max_by_key(|read| (is_from(read, writer), !is_from(read, reader)))?;
                Self::ReadSkew { old, new, writer }
            }
            Anomaly::WriteSkew => {
                let side =
                    |who, read, written| Some((*reads(who, read).first()?, write(who, written)?));
                let mut sides = [side(reader, key, other)?, side(writer, other, key)?];
                sides.sort_by_key(|(_, write)| store.step(*write));
                Self::WriteSkew(sides)
            }
        })
    }

    fn measure(self, store: &Store<'_>) -> Option<Measure> {
        let key = |place| store.statement(place).key;
        let is_update = |place| store.statement(place).is_update;
        match self {
            // A serial run records the value that an update writes, and not the one that it reads.
            Self::DirtyRead { read, .. } if is_update(read) => None,
            Self::ReadSkew { old, new, .. } if is_update(old) || is_update(new) => None,
            Self::DirtyRead { read, .. } => Some(Measure::Seen(vec![read])),
            Self::LostUpdate { lost, .. } => Some(Measure::Final(vec![key(lost)?])),
            // A total is meaningful only if the transactions preserve it.
            Self::ReadSkew { old, new, .. } => {
                let [one, other] =
                    [key(old)?, key(new)?].map(|index| store.history.workload.key(index));
                let (one, other) =
                    one.zip(other).filter(|(a, b)| a != b && a.is_money() == b.is_money())?;

                let (seen, kept) =
                    (Measure::Seen(vec![old, new]), Some(one.initial() + other.initial()));
                let last = Measure::Final(vec![one.index(), other.index()]).of(store);
                (seen.expected(store) == kept && last == kept).then_some(seen)
            }
            // In a write skew, a total is meaningful only if a condition tests it.
            Self::WriteSkew([(_, first), (_, second)]) => {
                let mut keys = vec![key(first)?, key(second)?];
                keys.sort_unstable();
                let condition = store.formula(second)?.condition()?;
                (adds(&condition.left, &keys) || adds(&condition.right, &keys))
                    .then_some(Measure::Final(keys))
            }
            Self::Cycle(_) => None,
        }
    }
}

fn adds(sum: &Sum, keys: &[u8]) -> bool {
    keys.iter().all(|key| {
        sum.terms().iter().any(|term| !term.is_negative && term.operand == Operand::Key(*key))
    })
}

impl Harm {
    pub(crate) fn of(store: &Store<'_>, flaw: Flaw) -> Option<Self> {
        let shape = Shape::of(store, &flaw)?;
        let measure = shape.measure(store);
        let error =
            measure.as_ref().and_then(|measure| measure.of(store).zip(measure.expected(store)));
        Some(Self { flaw, shape, measure, error: error.filter(|(actual, right)| actual != right) })
    }

    /// Returns the statement that does the harm.
    pub(crate) fn culprit(&self, store: &Store<'_>) -> Place {
        match self.shape {
            Shape::ReadSkew { old, new, .. } if store.step(old) > store.step(new) => old,
            Shape::DirtyRead { read: place, .. }
            | Shape::LostUpdate { overwrite: place, .. }
            | Shape::ReadSkew { new: place, .. }
            | Shape::WriteSkew([_, (_, place)])
            | Shape::Cycle(place) => place,
        }
    }

    /// Formats the wrong value of the measure, and the right one.
    fn amounts(&self, store: &Store<'_>) -> Option<(String, String)> {
        let (measure, (actual, right)) = self.measure.as_ref().zip(self.error)?;
        Some((measure.amount(store, actual), measure.amount(store, right)))
    }

    /// Returns the headline.
    pub(crate) fn outcome(&self, store: &Store<'_>) -> String {
        let (commits, key) = (store.commits(), |place| store.key_of(place));
        match (self.shape, self.amounts(store)) {
            (Shape::DirtyRead { write, read }, _) => {
                let (reader, writer) = (store.name(read.0), store.name(write.0));
                let verb = if store.commit_step(read.0).is_some() { "commits after reading" } else { "reads" };
                let when = if store.aborted().contains(write.0) { "never commits" } else { "had not committed" };
                format!("{reader} {verb} {}, which {writer} {when}.", store.equation(write))
            }
            (Shape::LostUpdate { lost, .. }, Some((actual, right))) => {
                format!("{commits}, but {} ends at {actual} instead of {right}.", key(lost))
            }
            (Shape::LostUpdate { lost, overwrite, .. }, None) => format!(
                "{} overwrites {}'s write of {} without having seen it.",
                store.name(overwrite.0),
                store.name(lost.0),
                key(lost)
            ),
            (Shape::ReadSkew { old, new, .. }, Some((actual, right))) => format!(
                "{} sees half a transfer: {actual} in {} and {}, which always held {right} together.",
                store.name(old.0),
                key(old),
                key(new)
            ),
            (Shape::ReadSkew { old, new, writer }, None) => format!(
                "{} sees {} from before {}'s write, but {} from after it.",
                store.name(old.0),
                store.reading(old),
                store.name(writer),
                store.reading(new)
            ),
            (Shape::WriteSkew([(_, first), (_, second)]), Some((actual, right))) => format!(
                "{commits}, and {} + {} ends at {actual}. One at a time, they would leave {right}.",
                key(first),
                key(second)
            ),
            (Shape::WriteSkew(_) | Shape::Cycle(_), _) => impossible_result(store)
                .unwrap_or_else(|| format!("{commits}, but no serial order agrees with the order of their reads and writes.")),
        }
    }

    /// Returns the last caption.
    pub(crate) fn consequence(&self, store: &Store<'_>) -> String {
        let commits = store.commits();
        match (self.shape, self.amounts(store)) {
            (Shape::DirtyRead { write, read }, _) => {
                let was = if store.aborted().contains(write.0) {
                    "was rolled back"
                } else {
                    "was not committed"
                };
                format!(
                    "{} has read {}, a value that {was}.",
                    store.name(read.0),
                    store.value_of(write)
                )
            }
            (Shape::LostUpdate { lost, .. }, _) => {
                let money =
                    store.statement(lost).key.and_then(|key| store.history.workload.key(key));
                let missing = self.error.and_then(|(actual, right)| right.checked_sub(actual));
                match (money.filter(|key| key.is_money()), missing) {
                    (Some(key), Some(missing @ 1..)) => {
                        format!("{commits}, and {} is missing.", key.format(missing))
                    }
                    _ => format!(
                        "{commits}, and {}'s update of {} is lost.",
                        store.name(lost.0),
                        store.key_of(lost)
                    ),
                }
            }
            (Shape::ReadSkew { old, .. }, Some((actual, right))) => {
                format!("{} counts {actual}, but the total was always {right}.", store.name(old.0))
            }
            (Shape::ReadSkew { old, new, .. }, None) if store.key_of(old) == store.key_of(new) => {
                format!(
                    "{} has read {} twice, and got two values.",
                    store.name(old.0),
                    store.key_of(old)
                )
            }
            (Shape::ReadSkew { old, writer, .. }, None) => {
                format!(
                    "{} has seen only part of {}'s transaction.",
                    store.name(old.0),
                    store.name(writer)
                )
            }
            (Shape::WriteSkew(_), Some((actual, right))) => {
                format!("{commits}, and the total is {actual} instead of {right}.")
            }
            (Shape::WriteSkew(_) | Shape::Cycle(_), _) => {
                format!("{commits}, and the run is not serialisable.")
            }
        }
    }

    /// States that the level allows the flaw. Returns `None` if the level promises to prevent it.
    pub(crate) fn allowance(&self, store: &Store<'_>, needs_shards: bool) -> Option<String> {
        let (level, shards) = (store.level, store.trace.setup.participants);
        let is_prevented =
            self.flaw.anomaly().is_some_and(|anomaly| anomaly.is_prevented_by(level, shards));
        let place = if needs_shards { " across shards" } else { "" };
        match level {
            Level::NoIsolation => Some("With no isolation, nothing prevents this.".into()),
            Level::Serialisable => None,
            _ if is_prevented => None,
            _ => Some(format!("{} allows this{place}.", level.name_with(shards))),
        }
    }

    /// Explains the rule of the level that lets the flaw happen.
    pub(crate) fn mechanism(&self, store: &Store<'_>) -> Option<&'static str> {
        self.allowance(store, false)?;
        Some(match (store.level, self.shape) {
            (Level::NoIsolation, _) => "Nothing is locked, and every write is visible at once.",
            (Level::ReadCommitted, Shape::ReadSkew { .. }) => {
                "At read committed, each read sees the latest commit, so two reads can disagree."
            }
            (Level::ReadCommitted, _) => {
                "At read committed, a read takes no lock, so its value can go stale."
            }
            (_, Shape::ReadSkew { .. }) => {
                "Each shard took its snapshot at a different time. A global snapshot reads all shards as of one moment."
            }
            (_, Shape::WriteSkew(_)) => {
                "Each client read a snapshot of earlier data. Snapshots conflict only when both write the same row."
            }
            _ => {
                "A snapshot hides later commits, so a transaction can act on values that have changed."
            }
        })
    }
}

/// States the final values, if no serial order ends with them.
fn impossible_result(store: &Store<'_>) -> Option<String> {
    let keys = store.changed();
    let actual: Vec<(u8, i64)> = keys
        .iter()
        .map(|key| Some((*key, store.history.final_value(*key)?)))
        .collect::<Option<_>>()?;
    let is_possible = |run: &SerialRun| actual.iter().all(|row| run.rows.contains(row));
    if store.history.serial_runs().iter().any(is_possible) {
        return None;
    }

    Some(format!(
        "{} and leave {}, which running them one at a time cannot give.",
        store.commits(),
        store.values(&keys)
    ))
}
