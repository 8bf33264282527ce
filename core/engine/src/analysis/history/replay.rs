//! Builds a history from the events of a run, one step at a time.

use alloc::{collections::BTreeMap, vec, vec::Vec};

use coordinator_protocols::protocol::{Level, ProcessId, ProcessSet, Role};

use super::{Failure, History, Row, State, Statement, Transaction, Verb, Version, VersionState};
use crate::{
    event::{Event, MessageId},
    program::{Workload, workload},
    trace::Trace,
};

/// A history, and the facts needed to extend it.
pub struct Replay<'a> {
    /// The history so far.
    pub history: History,
    pub(super) trace: &'a Trace,
    /// `None` for a user's store, of which only the notes have a known meaning.
    pub(super) level: Option<Level>,
    pub(super) step: u32,
    /// The number of statements sent so far.
    pub(super) sent: u8,
    pub(super) progress: Vec<Progress>,
    /// The result in each reply to a read. A shard can answer a read several times, with different
    /// values.
    pub(super) replies: BTreeMap<MessageId, Reading>,
    /// The transactions that have a commit timestamp.
    pub(super) stamped: ProcessSet,
}

/// The facts about a transaction that its history does not show.
#[derive(Default)]
pub(super) struct Progress {
    /// For each statement, the process that has executed it and not undone it.
    pub(super) executed_at: [Option<ProcessId>; Workload::MAX_STATEMENTS],
    /// The read of an atomic update, until the shard reports its write in the same step.
    pub(super) reading: Option<Reading>,
    /// The shards that have committed it.
    pub(super) committed_at: ProcessSet,
    /// The shards that crashed while they held some of its work.
    pub(super) crashed: ProcessSet,
    /// The message that its client is handling.
    pub(super) input: Option<MessageId>,
    /// The reason to report if its client now aborts.
    pub(super) cause: Option<Failure>,
}

/// The result of a read.
#[derive(Clone, Copy)]
pub(super) struct Reading {
    pub(super) writer: Option<ProcessId>,
    pub(super) value: Option<i64>,
}

impl<'a> Replay<'a> {
    /// Starts before the first step, or returns `None` if the run is not a store's.
    pub fn new(trace: &'a Trace) -> Option<Self> {
        let workload = Workload::of(&trace.setup)?;
        let scripts = (0..).map(ProcessId).zip(workload.transactions());
        let transactions: Vec<_> = scripts.map(|(id, script)| transaction(id, script)).collect();

        let shards: Vec<_> = trace.setup.with_role(Role::Participant).into_iter().collect();
        let row = |key: &workload::Key| {
            let state = VersionState::Committed;
            Some(Row {
                key: key.index(),
                shard: shards[usize::from(key.index()).checked_rem(shards.len())?],
                versions: vec![Version { writer: None, value: Some(key.initial()), state }],
                holders: ProcessSet::EMPTY,
                is_exclusive: false,
                waiters: vec![],
            })
        };
        let rows = workload.keys().iter().map(row).collect::<Option<_>>()?;

        Some(Self {
            progress: transactions.iter().map(|_| Progress::default()).collect(),
            history: History { workload, transactions, rows },
            trace,
            level: Level::of(&trace.setup),
            step: 0,
            sent: 0,
            replies: BTreeMap::new(),
            stamped: ProcessSet::EMPTY,
        })
    }

    /// Applies the next step.
    pub fn apply(&mut self, step: u32) {
        self.step = step;
        for event in self.trace.events_of(step) {
            match (event, event.process()) {
                (Event::Noted { process, note }, _) => self.noted(*process, *note),
                (Event::Duplicated { message, copy }, _) => {
                    let reading = self.replies.get(message).copied();
                    self.replies.extend(reading.map(|it| (*copy, it)));
                }
                (_, Some(client)) if self.is_client(client) => self.at_client(client, event),
                (_, Some(process)) if self.level.is_some() => self.at_server(process, event),
                _ => {}
            }
        }

        self.update_lock_modes();
        self.update_waits();
    }

    pub(super) fn is_client(&self, process: ProcessId) -> bool {
        process.index() < self.progress.len()
    }

    pub(super) fn statements(&mut self, client: ProcessId) -> &mut [Statement] {
        &mut self.history.transactions[client.index()].statements
    }

    /// Marks a statement as sent, unless it already is.
    pub(super) fn begin(&mut self, client: ProcessId, index: usize) {
        let statement = &mut self.history.transactions[client.index()].statements[index];
        if statement.state == State::NotStarted {
            self.sent += 1;
            statement.state = State::Sent;
            statement.number = Some(self.sent);
            statement.sent_in = Some(self.step);
        }
    }

    /// Returns the value that a transaction had for a key before one of its statements.
    fn seen(&self, client: ProcessId, before: usize, key: u8) -> Option<i64> {
        let statements = &self.history.transactions[client.index()].statements;
        let index = statements[..before].iter().rposition(|it| it.key == Some(key))?;
        statements[index].value.or_else(|| self.evaluate(client, index)?.value)
    }

    /// Returns a write with its formula evaluated, or `None` if the statement is not a write or an
    /// input is unknown.
    pub(super) fn evaluate(&self, client: ProcessId, index: usize) -> Option<Statement> {
        let formula = self.history.workload.transactions()[client.index()].get(index)?.formula()?;
        let statement = self.history.transactions[client.index()].statements[index].clone();
        let reading =
            if statement.is_update { self.progress[client.index()].reading } else { None };

        let input = |key| match reading {
            Some(reading) if key == formula.key() => Some((key, reading.value?)),
            _ => Some((key, self.seen(client, index, key)?)),
        };
        let inputs: Vec<_> = formula.inputs().into_iter().map(input).collect::<Option<_>>()?;
        let value_of = |key| inputs.iter().find(|it| it.0 == key).map_or(0, |it| it.1);

        let value = Some(formula.evaluate(&value_of));
        let condition_held = formula.condition().map(|it| it.holds(&value_of));
        let read_from = reading.and_then(|reading| reading.writer);
        Some(Statement { value, read_from, inputs, condition_held, ..statement })
    }

    /// Returns what a read gets from the version of `writer` now.
    pub(super) fn read(
        &self,
        client: ProcessId,
        index: usize,
        writer: Option<ProcessId>,
    ) -> Reading {
        let key = self.history.transactions[client.index()].statements[index].key;
        let version = key.and_then(|key| self.history.row(key)?.version(writer));
        // A user's store may buffer a write, and report it only after it has been read.
        let last_write = |writer: ProcessId| {
            let statements = &self.history.transaction(writer)?.statements;
            let earlier = if writer == client { &statements[..index] } else { statements };
            let write = earlier.iter().rposition(|it| it.verb == Verb::Write && it.key == key)?;
            earlier[write].value.or_else(|| self.evaluate(writer, write)?.value)
        };

        let value = match version {
            Some(version) if writer != Some(client) => version.value,
            _ => writer.and_then(last_write),
        };
        Reading { writer, value }
    }

    /// Derives the mode of each lock from the statements of its holders. A shard's state does not
    /// tell the modes apart, and does not change when a holder upgrades its lock.
    fn update_lock_modes(&mut self) {
        let History { transactions, rows, .. } = &mut self.history;
        let has_shared_locks = self.level == Some(Level::Serialisable);
        for row in rows {
            let mut statements =
                row.holders.into_iter().flat_map(|it| &transactions[it.index()].statements);
            row.is_exclusive = statements.any(|it| {
                let writes = it.verb != Verb::Read && it.executed_in.is_some();
                it.key == Some(row.key) && (writes || !has_shared_locks)
            });
        }
    }

    /// Sets the state of each unanswered statement from the queues at the shards.
    fn update_waits(&mut self) {
        for client in self.trace.setup.ids().take(self.progress.len()) {
            let row = self.history.rows.iter().find(|row| row.waiters.contains(&client));
            let blockers = row.map(|row| self.history.blockers(row, client));
            let mut statements = self.statements(client).iter_mut();
            let Some(statement) = statements.rfind(|it| it.waited_in.is_some()) else { continue };

            statement.waited_for = statement.waited_for.union(blockers.unwrap_or_default());
            if matches!(statement.state, State::Sent | State::Waiting(_)) {
                statement.state = blockers.map_or(State::Sent, State::Waiting);
            }
        }
    }
}

fn transaction(client: ProcessId, script: &[workload::Statement]) -> Transaction {
    let statement = |verb, key| Statement {
        verb,
        is_update: false,
        key,
        number: None,
        state: State::NotStarted,
        sent_in: None,
        waited_in: None,
        executed_in: None,
        ended_in: None,
        waited_for: ProcessSet::EMPTY,
        value: None,
        read_from: None,
        inputs: vec![],
        condition_held: None,
    };
    let verb = |it: &workload::Statement| match it {
        workload::Statement::Read(_) => Verb::Read,
        workload::Statement::ReadForUpdate(_) => Verb::ReadForUpdate,
        workload::Statement::Write(_) => Verb::Write,
    };

    let operations = script.iter().enumerate().map(|(place, source)| Statement {
        is_update: source.is_update(&script[..place]),
        ..statement(verb(source), Some(source.key()))
    });
    let statements = operations.chain([statement(Verb::Commit, None)]).collect();
    Transaction { client, statements, outcome: None, snapshots: vec![] }
}
