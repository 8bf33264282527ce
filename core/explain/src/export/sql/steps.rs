//! Turns what the shards did into the numbered steps of the SQL export.

use alloc::{
    collections::BTreeMap,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_engine::{
    analysis::history::{Failure, History, Replay, Statement, Verb},
    event::Event,
    program::workload::{Formula, Operand, Sum},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{Decision, Level, Note, ProcessId, ProcessSet, Role},
    vocabulary::store::StoreMessage,
};

use super::{NoSql, TABLE, literal, number, session_name};

const CONFLICT: &str = "ERROR:  could not serialize access due to concurrent update";
const CANCELLED: &str = "ERROR:  canceling statement due to user request";
const DEADLOCK: &str = "-- This is a deadlock. After a second, at least one waiting statement fails with
-- ERROR:  deadlock detected
-- The run goes on with a victim that a timeout chose, so the script ends here. Close the sessions.";
const HIDDEN_DEADLOCK: &str = "-- This is a deadlock, but PostgreSQL cannot tell that two sessions belong to one transaction.";
const QUEUE: &str =
    "-- Another session waits for this row too, and PostgreSQL may serve either first.";

/// The connection of a client to a shard.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Session {
    pub(super) client: ProcessId,
    pub(super) shard: ProcessId,
}

/// The SQL to paste into one session, with comments on what then happens.
pub(super) struct Step {
    pub(super) session: Session,
    pub(super) lines: Vec<String>,
}

/// The steps of a run.
pub(super) struct Steps<'a> {
    pub(super) list: Vec<Step>,
    /// Whether the list stops at a deadlock that PostgreSQL resolves itself.
    pub(super) ends_in_deadlock: bool,
    trace: &'a Trace,
    /// The history at the end of the run.
    last: &'a History,
    isolation: &'a str,
    /// The open transactions, each with whether its statement waits.
    open: BTreeMap<Session, bool>,
    /// For each shard, the index of the latest step, which is the cause of any wait that ends
    /// there.
    causes: BTreeMap<ProcessId, usize>,
    committed: ProcessSet,
}

impl<'a> Steps<'a> {
    pub(super) fn of(
        trace: &'a Trace,
        last: &'a History,
        isolation: &'a str,
    ) -> Result<Self, NoSql> {
        let mut this = Self {
            list: vec![],
            ends_in_deadlock: false,
            trace,
            last,
            isolation,
            open: BTreeMap::new(),
            causes: BTreeMap::new(),
            committed: ProcessSet::EMPTY,
        };

        let mut replay = Replay::new(trace).ok_or(NoSql::NotAStore)?;
        for step in 0..trace.len() {
            replay.apply(step);
            trace.events_of(step).iter().try_for_each(|it| this.see(&replay.history, it))?;
            if this.ends_in_deadlock {
                return Ok(this);
            }
        }

        if this.open.is_empty() { Ok(this) } else { Err(NoSql::Unfinished) }
    }

    fn see(&mut self, now: &History, event: &Event) -> Result<(), NoSql> {
        let setup = &self.trace.setup;
        let Some(shard) =
            event.process().filter(|it| setup.with_role(Role::Participant).contains(*it))
        else {
            return Ok(());
        };

        let session = |transaction| Session { client: ProcessId(transaction), shard };
        match *event {
            Event::Crashed { .. } => return Err(NoSql::Crash),
            Event::Sent { to, ref name, .. } if self.is_conflict(name) => {
                self.finish(now, session(to.0), &format!("fails with {CONFLICT}"))?;
                self.roll_back(session(to.0));
            }
            Event::Noted { note, .. } => match note {
                // The result of an update follows with its write.
                Note::Read { transaction, .. }
                    if latest(now, ProcessId(transaction)).1.is_update => {}
                Note::Read { transaction, .. } => {
                    let value = number(latest(now, ProcessId(transaction)).1.value);
                    self.finish(now, session(transaction), &format!("returns {value}."))?;
                }
                Note::Wrote { transaction, .. } => {
                    self.finish(now, session(transaction), "prints UPDATE 1.")?;
                }
                Note::Waits { transaction, .. } => self.wait(now, session(transaction))?,
                Note::Ended { transaction, decision: Decision::Commit } => {
                    self.committed.insert(ProcessId(transaction));
                    self.open.remove(&session(transaction));
                    self.push(session(transaction), vec!["COMMIT;".into()]);
                }
                Note::Ended { transaction, .. } | Note::Undid { transaction } => {
                    self.abort(session(transaction));
                }
                _ => {}
            },
            _ => {}
        }
        Ok(())
    }

    fn is_conflict(&self, name: &str) -> bool {
        self.trace.setup.store_message(name) == Some(StoreMessage::Conflict)
    }

    fn push(&mut self, session: Session, lines: Vec<String>) {
        self.causes.insert(session.shard, self.list.len());
        self.list.push(Step { session, lines });
    }

    fn comment(&mut self, shard: ProcessId, line: String) {
        self.list[self.causes[&shard]].lines.push(line);
    }

    /// Adds a step for the statement that has reached a shard.
    fn issue(&mut self, now: &History, session: Session) -> Result<(), NoSql> {
        let mut lines = vec![];
        if self.open.insert(session, false).is_none() {
            self.check_snapshot(now, session.client)?;
            lines.push(format!("BEGIN ISOLATION LEVEL {};", self.isolation));
        }

        let (index, statement) = latest(now, session.client);
        let source = &now.workload.transactions()[session.client.index()][index];
        let row = format!("WHERE key = {}", literal(&self.trace.setup, source.key()));
        lines.push(match source.formula() {
            Some(formula) => {
                // A write that waits or fails has no value yet, but the results of earlier
                // statements are known.
                let earlier = &now.transactions[session.client.index()].statements[..index];
                let seen = |key| {
                    number(earlier.iter().rfind(|it| it.key == Some(key)).and_then(|it| it.value))
                };
                let value = if statement.is_update {
                    expression(formula, &seen)
                } else {
                    formula.evaluate(&seen).to_string()
                };
                let words = now.workload.statement_text(source);
                let update = format!("UPDATE {TABLE} SET value = {value} {row};");
                if formula.inputs().is_empty() { update } else { format!("{update}  -- {words}") }
            }
            None if statement.verb == Verb::Read => format!("SELECT value FROM {TABLE} {row};"),
            None => format!("SELECT value FROM {TABLE} {row} FOR UPDATE;"),
        });

        self.push(session, lines);
        Ok(())
    }

    /// PostgreSQL takes its snapshot at the first statement. That must agree with a snapshot from
    /// the timestamp service on every writer of a key that the transaction uses.
    fn check_snapshot(&self, now: &History, client: ProcessId) -> Result<(), NoSql> {
        let transaction = &now.transactions[client.index()];
        let Some(snapshot) = transaction.snapshots.iter().find(|it| it.shard.is_none()) else {
            return Ok(());
        };

        let rows = transaction.statements.iter().filter_map(|it| self.last.row(it.key?));
        let writers: ProcessSet =
            rows.flat_map(|it| &it.versions).filter_map(|it| it.writer).collect();
        let writers = writers.intersection(self.last.committed());
        let agrees =
            writers.intersection(snapshot.includes) == writers.intersection(self.committed);
        if agrees { Ok(()) } else { Err(NoSql::Timestamps) }
    }

    /// Adds the result of a statement, to its own step or to the one that ended its wait.
    fn finish(&mut self, now: &History, session: Session, result: &str) -> Result<(), NoSql> {
        let subject = if self.open.get(&session) == Some(&true) {
            self.open.insert(session, false);
            format!("The statement in {} now", session_name(&self.trace.setup, session))
        } else {
            self.issue(now, session)?;
            "It".into()
        };
        self.comment(session.shard, format!("-- {subject} {result}"));
        Ok(())
    }

    fn wait(&mut self, now: &History, session: Session) -> Result<(), NoSql> {
        let (setup, Session { client, shard }) = (&self.trace.setup, session);
        let statement = latest(now, client).1;
        if statement.verb == Verb::Read && Level::of(setup) == Some(Level::Snapshot) {
            return Err(NoSql::Timestamps);
        }

        self.issue(now, session)?;
        self.open.insert(session, true);
        self.comment(shard, format!("-- It waits for {}.", setup.names(statement.waited_for)));
        if statement.key.and_then(|key| now.row(key)).is_some_and(|row| row.waiters.len() > 1) {
            self.comment(shard, QUEUE.into());
        }

        if let Some(cycle) = now.cycle_through(client) {
            let mut rows = cycle.iter().filter_map(|it| now.row(it.key));
            self.ends_in_deadlock = rows.all(|row| row.shard == shard);
            self.comment(
                shard,
                if self.ends_in_deadlock { DEADLOCK } else { HIDDEN_DEADLOCK }.into(),
            );
        }
        Ok(())
    }

    fn abort(&mut self, session: Session) {
        // A shard undoes the work before it reports a conflict, which is exported as the error of
        // its statement.
        let mut messages = self.trace.messages.iter();
        if messages.any(|it| {
            (it.from, it.to) == (session.shard, session.client) && self.is_conflict(&it.name)
        }) {
            return;
        }

        let reason = match self.last.transactions[session.client.index()].failure() {
            Some((_, Failure::ConcurrentUpdate)) => "The transaction failed at another shard",
            Some((_, Failure::Timeout | Failure::Deadlock)) => "The client times out",
            Some((_, Failure::Crash(_))) => "The client has crashed",
            _ => "A shard refuses the transaction",
        };

        match self.open.get(&session) {
            Some(true) => {
                let cancel = format!("-- {reason}: press Ctrl+C.\n-- It fails with {CANCELLED}");
                self.push(session, vec![cancel]);
                self.roll_back(session);
            }
            Some(false) => {
                self.open.remove(&session);
                self.push(session, vec![format!("ROLLBACK;  -- {reason}.")]);
            }
            None => {}
        }
    }

    /// Ends a transaction after an error. The error itself has released its locks, so this ends no
    /// wait.
    fn roll_back(&mut self, session: Session) {
        self.open.remove(&session);
        self.list.push(Step { session, lines: vec!["ROLLBACK;".into()] });
    }
}

/// Formats the formula of an atomic update, in which its own key is the row's `value`.
///
/// A false condition still writes the row, so it becomes a `CASE` rather than a `WHERE` clause.
fn expression(formula: &Formula, seen: &dyn Fn(u8) -> i64) -> String {
    let operand = |operand| match operand {
        Operand::Key(key) if key == formula.key() => "value".into(),
        Operand::Key(key) => seen(key).to_string(),
        Operand::Number(number) => number.to_string(),
    };
    let text = |sum: &Sum| sum.text('-', &operand);

    let sum = text(formula.sum());
    let Some(condition) = formula.condition() else { return sum };
    let [left, right] = [&condition.left, &condition.right].map(text);
    format!("CASE WHEN {left} {} {right} THEN {sum} ELSE value END", condition.comparison.symbol())
}

/// Returns the last read or write that a client has sent, and its position.
fn latest(history: &History, client: ProcessId) -> (usize, &Statement) {
    let statements = history.transactions[client.index()].statements.iter().enumerate();
    let mut sent = statements.filter(|(_, it)| it.sent_in.is_some() && it.verb != Verb::Commit);
    sent.next_back().expect("a shard acts only on a statement that was sent")
}
