//! The card of a client: its statements with their results, its snapshot, and the total that it
//! saw.

use coordinator_engine::analysis::{
    history::{
        Failure, Row, SerialRun, State, Statement, Transaction, Verb, Version, VersionState,
    },
    verdict::{Anomaly, Occurrence},
};
use coordinator_protocols::protocol::{Decision, Level, ProcessId};

use super::{
    facts::Facts,
    sheet::{Block, Detail, Line, Sheet},
};
use crate::run::picture::Tone;

/// The length of the longest formula that takes the place of the key, in a script with one key.
const INLINE: usize = 14;

struct Client<'a> {
    facts: &'a Facts<'a>,
    transaction: &'a Transaction,
    detail: Detail,
}

/// Returns the card of a transaction's client.
pub(super) fn sheet(facts: &Facts<'_>, transaction: &Transaction, detail: Detail) -> Sheet {
    let client = Client { facts, transaction, detail };
    let all = &transaction.statements;
    let count = if let Detail::Tiny(most) = detail { most.min(all.len()) } else { all.len() };
    let begun = all.iter().filter(|statement| statement.number.is_some()).count();
    let first = begun.saturating_sub(count);

    let mut blocks: Vec<_> = (first..first + count).map(|nth| client.statement(nth)).collect();
    blocks.extend([client.snapshot(), client.summary()]);
    Sheet { state: client.state(), blocks }
}

impl Client<'_> {
    fn state(&self) -> (Tone, String) {
        let Transaction { client, statements, outcome, .. } = self.transaction;
        let current = statements.iter().rfind(|statement| statement.number.is_some());
        let is_dirty = statements.iter().any(|statement| self.dirty_read(statement).is_some());
        let is_refused = matches!(
            self.transaction.failure(),
            Some((_, Failure::WaitDie | Failure::ConcurrentUpdate))
        );

        let (tone, words) = match (outcome, current) {
            (Some(Decision::Abort), _) if is_refused => (Tone::Aborted, "Refused"),
            (Some(Decision::Abort), _) => (Tone::Aborted, "Aborted"),
            _ if is_dirty => (Tone::Wrong, "Read dirty data"),
            _ if self.total().is_some() => (Tone::Wrong, "Saw half a transfer"),
            _ if self.suffered(Anomaly::ReadSkew).is_some() => (Tone::Wrong, "Saw half a change"),
            (Some(Decision::Commit), _) => (Tone::Committed, "Committed"),
            _ if self.facts.is_deadlocked(*client) => (Tone::Blocked, "In a deadlock"),
            (_, None) => (Tone::Idle, "Not started"),
            (_, Some(Statement { state: State::Waiting(_), .. })) => (Tone::InDoubt, "Waiting"),
            (_, Some(Statement { verb: Verb::Commit, .. })) => (Tone::Active, "Committing"),
            _ => (Tone::Active, "Running"),
        };
        (tone, words.into())
    }

    /// Returns the first anomaly of a kind in which this client is the reader.
    fn suffered(&self, anomaly: Anomaly) -> Option<&Occurrence> {
        self.facts.all(anomaly).find(|occurrence| occurrence.reader == self.transaction.client)
    }

    fn statement(&self, nth: usize) -> Block {
        let statement = &self.transaction.statements[nth];
        let value = || statement.key.map(|key| self.facts.value(key, statement.value));
        let (class, result, note) = match statement.state {
            State::NotStarted => ("is-pending", String::new(), None),
            State::Skipped => ("is-skipped", "skipped".into(), None),
            State::Waiting(on) => {
                let on = if on.is_empty() { "a lock".into() } else { self.facts.names(on) };
                ("is-waiting", "waits".into(), Some(format!("for {on}")))
            }
            State::Failed(failure) => {
                ("is-failed", "failed".into(), self.reason(statement, failure))
            }
            State::Done => match (value(), self.remark(nth)) {
                (None, _) => ("is-done", "✓".into(), None),
                (Some(value), Some((class, remark))) => (class, value, Some(remark)),
                (Some(value), None) => ("", value, None),
            },
            _ => ("is-sent", "…".into(), None),
        };

        let (label, formula) = self.label(nth);
        let number = self.facts.number(statement).map_or_default(|number| number.to_string());
        let mut lines = vec![Line::entry(class, label, result).after(number)];
        let is_stopped = matches!(statement.state, State::Waiting(_) | State::Failed(_));
        if self.detail == Detail::Full
            && !is_stopped
            && let Some(formula) = formula
        {
            lines.push(Line::note("is-formula", formula));
        }
        if !self.detail.is_tiny()
            && let Some(note) = note
        {
            lines.push(Line::note(class, note));
        }

        let class = match (statement.state, class) {
            (State::Sent | State::Executed, _) => "is-statement is-current",
            (State::Waiting(_), _) => "is-statement is-held",
            (_, "is-wrong") => "is-statement is-harm",
            _ => "is-statement",
        };
        Block { class, lines }
    }

    /// Returns the words of a statement, and those for a second line.
    fn label(&self, nth: usize) -> (String, Option<String>) {
        let statement = &self.transaction.statements[nth];
        let Some(key) = statement.key.map(|key| self.facts.key(key)) else {
            return ("Commit".into(), None);
        };
        let write = if statement.is_update { "Update" } else { "Write" };
        match statement.verb {
            Verb::Commit => ("Commit".into(), None),
            Verb::Write if self.detail.is_tiny() => (format!("w({key})"), None),
            _ if self.detail.is_tiny() => (format!("r({key})"), None),
            Verb::Write => match self.formula(nth) {
                // The word for the result needs the room of the formula.
                _ if matches!(statement.state, State::Failed(_) | State::Skipped) => {
                    (format!("{write} {key}"), None)
                }
                Some(sum)
                    if self.facts.history.rows.len() == 1 && sum.chars().count() <= INLINE =>
                {
                    (format!("{write} {sum}"), None)
                }
                formula => (format!("{write} {key}"), formula),
            },
            Verb::ReadForUpdate => (format!("Read {key}"), Some("FOR UPDATE".into())),
            Verb::Read => (format!("Read {key}"), None),
        }
    }

    /// Returns the formula of a write, with the values that it used once it is sent. A constant has
    /// none.
    fn formula(&self, nth: usize) -> Option<String> {
        let workload = &self.facts.history.workload;
        let inputs = &self.transaction.statements[nth].inputs;
        let formula =
            workload.transactions()[self.transaction.client.index()].get(nth)?.formula()?;

        let keys = formula.inputs();
        if keys.is_empty() {
            return None;
        }

        let input = |key| inputs.iter().find(|(known, _)| *known == key);
        let value = |key| input(key).map_or(0, |(_, value)| *value);
        let is_known = keys.iter().all(|key| input(*key).is_some());
        let values = is_known.then_some::<&dyn Fn(u8) -> i64>(&value);
        Some(workload.formula_text(formula, values))
    }

    /// Explains why the transaction aborted at a statement.
    fn reason(&self, statement: &Statement, failure: Failure) -> Option<String> {
        let facts = self.facts;
        Some(match failure {
            Failure::WaitDie => "an older client came first".into(),
            Failure::ConcurrentUpdate => {
                let writer = self.concurrent_writer(statement).map(|id| facts.name(id));
                format!("changed by {}", writer.unwrap_or("another client"))
            }
            Failure::Deadlock => "timed out in a deadlock".into(),
            Failure::Timeout => "timed out".into(),
            Failure::Refused(shard) => format!("{} said NO", facts.name(shard)),
            Failure::Crash(id) => format!("{} crashed", facts.name(id)),
            Failure::Unknown => return None,
        })
    }

    /// Returns the first transaction that committed a write of a statement's key after this one's
    /// snapshot.
    fn concurrent_writer(&self, statement: &Statement) -> Option<ProcessId> {
        let row = self.facts.history.row(statement.key?)?;
        successor(row, self.seen(row)?.writer)?.writer
    }

    /// Returns the CSS class and the words for a finished statement that took part in an anomaly or
    /// has become stale.
    fn remark(&self, nth: usize) -> Option<(&'static str, String)> {
        let facts = self.facts;
        let me = self.transaction.client;
        let statement = &self.transaction.statements[nth];
        let row = facts.history.row(statement.key?)?;

        if statement.verb == Verb::Write && self.dirty_read(statement).is_none() {
            if statement.condition_held == Some(false) {
                return Some(("", "unchanged".into()));
            }

            let mut lost = facts.all(Anomaly::LostUpdate).filter(|update| update.reader == me);
            if let Some(lost) = lost.find(|update| update.key == row.key) {
                return Some(("is-wrong", format!("overwrites {}", facts.name(lost.writer))));
            }

            let missed_by = |skew: &Occurrence| {
                let own = (me, statement.key);
                let other = (own == (skew.writer, Some(skew.key))).then_some(skew.reader);
                other.or_else(|| (own == (skew.reader, skew.other_key)).then_some(skew.writer))
            };
            let other = facts.all(Anomaly::WriteSkew).find_map(missed_by)?;
            return Some(("is-wrong", format!("not seen by {}", facts.name(other))));
        }

        if let Some(dirty) = self.dirty_read(statement) {
            let is_undone = row.version(Some(dirty.writer))?.state == VersionState::Undone;
            let words = if is_undone { "rolled back by" } else { "uncommitted, from" };
            return Some(("is-wrong", format!("{words} {}", facts.name(dirty.writer))));
        }

        let newer =
            successor(row, statement.read_from).filter(|version| version.writer != Some(me))?;
        let missed = |found: &Occurrence| {
            let is_mutual = found.anomaly == Anomaly::WriteSkew && found.other_key == statement.key;
            (found.reader, found.key) == (me, row.key) || (is_mutual && found.writer == me)
        };

        // Once the transaction has ended, a newer version matters only if it caused harm or the
        // failure.
        let matters = match self.transaction.outcome {
            None => true,
            Some(Decision::Commit) => facts.anomalies.iter().any(missed),
            Some(Decision::Abort) => self.has_lost_race(row.key),
        };
        if !matters {
            return None;
        }

        let commits = facts.commit_step(me).zip(newer.writer.and_then(|by| facts.commit_step(by)));
        let change =
            if commits.is_some_and(|(own, other)| own < other) { "later" } else { "stale:" };
        let value = facts.value(row.key, newer.value);
        Some(("is-waiting", format!("{change} became {value}")))
    }

    /// Returns whether the transaction failed because another had updated this key.
    fn has_lost_race(&self, key: u8) -> bool {
        let failure = self.transaction.failure();
        failure.is_some_and(|(statement, why)| {
            statement.key == Some(key) && why == Failure::ConcurrentUpdate
        })
    }

    /// Returns the anomaly of a finished read that returned an uncommitted value.
    fn dirty_read(&self, statement: &Statement) -> Option<&Occurrence> {
        if statement.state != State::Done {
            return None;
        }

        let read = (self.transaction.client, statement.key?, statement.read_from?);
        self.facts
            .all(Anomaly::DirtyRead)
            .find(|dirty| (dirty.reader, dirty.key, dirty.writer) == read)
    }

    /// Returns the version of a row in the transaction's snapshot, if it has one of that shard.
    fn seen<'a>(&self, row: &'a Row) -> Option<&'a Version> {
        let mut snapshots = self.transaction.snapshots.iter();
        let snapshot =
            snapshots.find(|snapshot| snapshot.shard.is_none_or(|shard| shard == row.shard))?;
        row.versions
            .iter()
            .rfind(|version| version.writer.is_none_or(|by| snapshot.includes.contains(by)))
    }

    /// Returns the transaction's first statement on a key, if that is a finished read.
    fn first_read(&self, key: u8) -> Option<&Statement> {
        let first = self.transaction.statements.iter().find(|own| own.key == Some(key))?;
        (first.verb != Verb::Write && first.state == State::Done).then_some(first)
    }

    /// Returns the values in the snapshot, for the keys that the transaction uses.
    fn snapshot(&self) -> Block {
        let facts = self.facts;
        let has_snapshots = Level::of(&facts.trace.setup).is_some_and(Level::has_snapshots);
        if !has_snapshots || self.detail != Detail::Full {
            return Block::default();
        }

        let is_used = |row: &&Row| {
            self.transaction.statements.iter().any(|statement| statement.key == Some(row.key))
        };
        let value = |row: &Row| {
            let seen = self.seen(row)?.value;
            let read = self.first_read(row.key).filter(|read| read.value != seen);
            let mismatch = read.map_or_else(String::new, |read| {
                format!(" (but it read {})", facts.value(row.key, read.value))
            });
            Some(format!("{}\u{a0}{}{mismatch}", facts.key(row.key), facts.value(row.key, seen)))
        };

        let values: Vec<_> = facts.history.rows.iter().filter(is_used).filter_map(value).collect();
        let text = if values.is_empty() { "not taken".into() } else { values.join(", ") };
        Block { class: "", lines: vec![Line::note("", format!("Snapshot: {text}"))] }
    }

    /// Returns a key of a read skew, the sum of both reads, and the sum that every serial order
    /// gives instead.
    fn total(&self) -> Option<(u8, i64, i64)> {
        let skew = self.suffered(Anomaly::ReadSkew)?;
        let all = &self.transaction.statements;
        let other = skew
            .other_key
            .filter(|key| *key != skew.key && self.facts.can_add([skew.key, *key]))?;
        let read = |key| {
            all.iter()
                .position(|statement| statement.key == Some(key) && statement.verb != Verb::Write)
        };
        let (first, second) = (read(skew.key)?, read(other)?);
        let seen = all[first].value?.checked_add(all[second].value?)?;

        let expected = self.facts.expected(seen, |run| {
            let values = run.values.get(self.transaction.client.index())?;
            values.get(first)?.checked_add(*values.get(second)?)
        })?;
        Some((skew.key, seen, expected))
    }

    /// Returns the total that a client saw, if it only reads two accounts and every serial order
    /// keeps their total.
    fn kept_total(&self) -> Option<Block> {
        let [first, second, _commit] = &self.transaction.statements[..] else { return None };
        let account = |read: &Statement| {
            let key = self.facts.history.workload.key(read.key?)?;
            (read.verb != Verb::Write && read.state == State::Done && key.is_money()).then_some(key)
        };
        let (one, other) =
            account(first).zip(account(second)).filter(|(one, other)| one != other)?;

        let seen = first.value?.checked_add(second.value?)?;
        let is_kept = |run: &SerialRun| {
            let values = run.value(one.index()).zip(run.value(other.index()));
            values.and_then(|(one, other)| one.checked_add(other)) == Some(seen)
        };
        if seen != one.initial() + other.initial() || !self.facts.serial_runs.iter().all(is_kept) {
            return None;
        }
        Some(Block { class: "", lines: vec![Line::entry("", "Total seen", one.format(seen))] })
    }

    fn summary(&self) -> Block {
        let Some((key, seen, expected)) = self.total() else {
            return self.kept_total().unwrap_or_default();
        };
        let value = |amount| self.facts.value(key, Some(amount));
        let lines = vec![
            Line::entry("is-wrong", "Total seen", value(seen)),
            Line::entry("", "Should be", value(expected)),
        ];
        Block { class: "is-harm", lines }
    }
}

/// Returns the committed version that replaced the one of `writer`.
fn successor(row: &Row, writer: Option<ProcessId>) -> Option<&Version> {
    let mut later = row.versions.iter().skip_while(|version| version.writer != writer).skip(1);
    later.find(|version| version.state == VersionState::Committed)
}
