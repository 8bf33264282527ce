//! Follows the shards: the statements that they execute, their versions, locks and snapshots.

use alloc::vec::Vec;

use coordinator_protocols::{
    protocol::{Decision, Level, Note, ProcessId, ProcessSet, Status},
    vocabulary::store::{Point, StoreFact, StoreMessage, StoreRecord},
};

use super::{Replay, Row, Snapshot, State, Statement, Verb, Version, VersionState};
use crate::event::{Event, MessageId};

impl Replay<'_> {
    /// Applies a note. A user's store can report anything, so a note that fits no statement is
    /// ignored.
    pub(super) fn noted(&mut self, shard: ProcessId, note: Note) {
        let (Note::Read { transaction, .. }
        | Note::Wrote { transaction, .. }
        | Note::Waits { transaction, .. }
        | Note::Undid { transaction }
        | Note::Ended { transaction, .. }) = note
        else {
            return;
        };
        let client = ProcessId(transaction);
        if !self.is_client(client) {
            return;
        }

        match note {
            Note::Read { key, of, .. } => self.execute_read(shard, client, key, of.map(ProcessId)),
            Note::Wrote { key, .. } => self.execute_write(shard, client, key),
            Note::Waits { key, .. } => self.wait(shard, client, key),
            Note::Ended { decision: Decision::Commit, .. } => {
                self.decide(client, Decision::Commit);
                self.progress[client.index()].committed_at.insert(shard);
                self.set_versions(shard, client, VersionState::Committed);
            }
            _ if self.progress[client.index()].committed_at.contains(shard) => {}
            _ => self.undo(shard, client),
        }
    }

    /// Applies any other event at a shard or the timestamp service of a built-in store.
    pub(super) fn at_server(&mut self, server: ProcessId, event: &Event) {
        let setup = &self.trace.setup;
        match event {
            Event::Sent { message, to, name, .. } => {
                if let Some(StoreMessage::Value { key, by }) = setup.store_message(name) {
                    self.reply(*message, *to, key, by);
                }
            }
            Event::Wrote { name, .. } => match setup.store_record(name) {
                Some(StoreRecord::Prepared(client)) => {
                    self.set_versions(server, client, VersionState::Prepared);
                }
                Some(StoreRecord::Issued(client, Point::Start)) => self.start(client),
                Some(StoreRecord::Issued(client, Point::Commit)) => self.stamped.set(client, true),
                _ => {}
            },
            Event::Changed { status, .. } => self.read_locks(server, status),
            Event::Crashed { .. } => self.crash(server),
            Event::Recovered { .. } => self.read_log(server),
            _ => {}
        }
    }

    /// Returns the statement that a shard reports: the first of its kind that is not executed, or
    /// else the last.
    fn reported(&self, client: ProcessId, key: u8, fits: fn(&Statement) -> bool) -> Option<usize> {
        let statements = self.history.transactions[client.index()].statements.iter().enumerate();
        let mut fitting =
            statements.filter(|(_, it)| it.key == Some(key) && fits(it)).map(|it| it.0);
        let executed_at = &self.progress[client.index()].executed_at;
        let is_open =
            |index: &usize| executed_at[*index].is_none() && self.was_sent(client, *index);
        fitting.clone().find(is_open).or_else(|| fitting.rfind(|it| self.was_sent(client, *it)))
    }

    fn was_sent(&self, client: ProcessId, index: usize) -> bool {
        self.level.is_none()
            || self.history.transactions[client.index()].statements[index].sent_in.is_some()
    }

    fn execute_read(
        &mut self,
        shard: ProcessId,
        client: ProcessId,
        key: u8,
        of: Option<ProcessId>,
    ) {
        let Some(index) = self.reported(client, key, Statement::reads) else { return };
        let reading = self.read(client, index, of);
        if self.statements(client)[index].is_update {
            self.progress[client.index()].reading = Some(reading);
        } else if self.execute(shard, client, index, key) {
            let statement = &mut self.statements(client)[index];
            (statement.value, statement.read_from) = (reading.value, reading.writer);
        }
    }

    fn execute_write(&mut self, shard: ProcessId, client: ProcessId, key: u8) {
        let is_write = |statement: &Statement| statement.verb == Verb::Write;
        let Some(index) = self.reported(client, key, is_write) else { return };
        let write = self.evaluate(client, index);
        self.progress[client.index()].reading = None;
        let statement = &mut self.statements(client)[index];
        let value = write.as_ref().map_or(statement.value, |write| write.value);
        // An update that runs again after a crash may get another value, but its client keeps the
        // first.
        if let Some(write) = write.filter(|write| !write.is_update || write.state != State::Done) {
            *statement = write;
        }

        self.execute(shard, client, index, key);
        let is_committed = self.progress[client.index()].committed_at.contains(shard);
        let state = if is_committed { VersionState::Committed } else { VersionState::Uncommitted };
        let writer = Some(client);
        if let Some(row) = self.row(key) {
            row.versions.retain(|it| it.writer != writer);
            row.versions.push(Version { writer, value, state });
        }
    }

    /// Records that a shard executed a statement. Returns `false` if the client already has another
    /// result.
    fn execute(&mut self, shard: ProcessId, client: ProcessId, index: usize, key: u8) -> bool {
        self.arrive(shard, client, index, key);
        self.progress[client.index()].executed_at[index] = Some(shard);
        let step = self.step;
        let is_built_in = self.level.is_some();
        let statement = &mut self.statements(client)[index];

        match statement.state {
            State::Done if is_built_in => return false,
            State::Failed(_) | State::Skipped => {}
            _ if is_built_in => statement.state = State::Executed,
            _ => (statement.state, statement.ended_in) = (State::Done, Some(step)),
        }
        statement.executed_in = Some(step);
        true
    }

    fn wait(&mut self, shard: ProcessId, client: ProcessId, key: u8) {
        let Some(index) = self.reported(client, key, |_| true) else { return };
        self.arrive(shard, client, index, key);
        let step = self.step;
        let statement = &mut self.statements(client)[index];
        statement.waited_in.get_or_insert(step);

        if statement.state == State::Executed {
            // A crash undid the statement, and the client has repeated it.
            statement.state = State::Sent;
            statement.executed_in = None;
            statement.value = None;
            if statement.is_update {
                statement.inputs.clear();
                statement.condition_held = None;
            }
        }

        if let Some(row) = self.row(key) {
            row.waiters.push(client);
        }
    }

    fn arrive(&mut self, shard: ProcessId, client: ProcessId, index: usize, key: u8) {
        self.begin(client, index);
        if let Some(row) = self.row(key) {
            // A user's store chooses where its keys are.
            row.shard = shard;
            row.waiters.retain(|it| *it != client);
        }

        let snapshots = &mut self.history.transactions[client.index()].snapshots;
        let shard = Some(shard);
        if self.level == Some(Level::ShardSnapshot) && snapshots.iter().all(|it| it.shard != shard)
        {
            let all = (0..).map(ProcessId).zip(&self.progress);
            let committed =
                all.filter(|(_, it)| shard.is_some_and(|at| it.committed_at.contains(at)));
            let includes = committed.map(|it| it.0).collect();
            snapshots.push(Snapshot { shard, taken_in: self.step, includes });
        }
    }

    /// Takes the snapshot of all shards.
    fn start(&mut self, client: ProcessId) {
        let snapshot = Snapshot { shard: None, taken_in: self.step, includes: self.stamped };
        let snapshots = &mut self.history.transactions[client.index()].snapshots;
        if snapshots.is_empty() {
            snapshots.push(snapshot);
        }
    }

    fn reply(&mut self, message: MessageId, client: ProcessId, key: u8, writer: Option<ProcessId>) {
        let statements = &self.history.transactions[client.index()].statements;
        let last = statements.iter().rposition(|it| it.key == Some(key) && it.sent_in.is_some());
        if let Some(index) = last {
            self.replies.insert(message, self.read(client, index, writer));
        }
    }

    fn undo(&mut self, shard: ProcessId, client: ProcessId) {
        for executed_at in &mut self.progress[client.index()].executed_at {
            executed_at.take_if(|it| *it == shard);
        }
        self.set_versions(shard, client, VersionState::Undone);
        self.rows(shard).for_each(|row| row.waiters.retain(|it| *it != client));
    }

    fn crash(&mut self, shard: ProcessId) {
        for client in self.trace.setup.ids().take(self.progress.len()) {
            let has_waited = self.rows(shard).any(|row| row.waiters.contains(&client));
            let progress = &mut self.progress[client.index()];
            if has_waited || progress.executed_at.contains(&Some(shard)) {
                progress.crashed.insert(shard);
            }
            self.undo(shard, client);
        }

        self.read_log(shard);
        self.rows(shard).for_each(|row| row.holders = ProcessSet::EMPTY);
    }

    /// Restores the versions that a restart finds in the log, in the order of their prepare
    /// records.
    fn read_log(&mut self, shard: ProcessId) {
        for client in self.trace.setup.ids().take(self.progress.len()) {
            self.progress[client.index()].committed_at.remove(shard);
            self.set_versions(shard, client, VersionState::Undone);
        }

        for record in &self.trace.snapshot(self.step + 1).processes[shard.index()].log {
            let (client, state) = match self.trace.setup.store_record(&record.name) {
                Some(StoreRecord::Prepared(client)) => (client, VersionState::Prepared),
                Some(StoreRecord::Ended(client, Decision::Commit)) => {
                    (client, VersionState::Committed)
                }
                Some(StoreRecord::Ended(client, Decision::Abort)) => (client, VersionState::Undone),
                _ => continue,
            };

            self.progress[client.index()].committed_at.set(shard, state == VersionState::Committed);
            self.set_versions(shard, client, state);
            if state == VersionState::Prepared {
                let is_newest = |it: &Version| it.writer == Some(client);
                self.rows(shard).for_each(|row| row.versions.sort_by_key(is_newest));
            }
        }
    }

    /// Takes the holders from the shard's own state, so that they also show its mistakes.
    fn read_locks(&mut self, shard: ProcessId, status: &Status) {
        let setup = &self.trace.setup;
        let locks = status.facts.iter().filter_map(|fact| match setup.store_fact(fact)? {
            StoreFact::LockedBy(key, holders) => Some((key, holders)),
            _ => None,
        });
        let locks: Vec<_> = locks.collect();
        for row in self.rows(shard) {
            let lock = locks.iter().find(|it| it.0 == row.key);
            row.holders = lock.map_or(ProcessSet::EMPTY, |it| it.1);
        }
    }

    fn set_versions(&mut self, shard: ProcessId, writer: ProcessId, state: VersionState) {
        let versions = self.rows(shard).flat_map(|row| &mut row.versions);
        versions.filter(|it| it.writer == Some(writer)).for_each(|it| it.state = state);
    }

    fn row(&mut self, key: u8) -> Option<&mut Row> {
        self.history.rows.iter_mut().find(|row| row.key == key)
    }

    fn rows(&mut self, shard: ProcessId) -> impl Iterator<Item = &mut Row> {
        self.history.rows.iter_mut().filter(move |row| row.shard == shard)
    }
}
