//! A shard, which stores keys, grants locks and votes. After voting YES, it waits indefinitely for
//! the decision.

mod statements;

use alloc::{string::ToString, vec, vec::Vec};

use super::{
    Cx, Message, Out, Record, Timestamp, Wait,
    keys::NAMES,
    locks::{Locks, Wish},
    operations,
    options::Mistake,
    shard_of,
    snapshots::Snapshots,
    store::{Store, written_by},
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Input, Level, Note, OutcomeStatus, ProcessId, ProcessSet,
        Status, Timer, Work, WorkOutcome,
    },
    vocabulary::store::StoreFact,
};

/// The volatile state of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shard {
    /// The incarnation number, according to the log.
    life: u8,
    /// Whether it has started from its log and taken no request since.
    restarted: bool,
    /// The shard's branch of each transaction, indexed by client.
    branches: Vec<Branch>,
    locks: Locks,
    store: Store,
    snapshots: Snapshots,
    /// The transactions being prepared, in order.
    preparing: Vec<ProcessId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Branch {
    /// Has done nothing here, as far as the shard knows.
    Absent,
    /// Waits for a lock, or for the outcome of a prepared writer.
    Waiting,
    /// Has done the operations up to `place`, which read the version that `by` wrote.
    Active {
        place: u8,
        by: Option<ProcessId>,
    },
    /// Is being prepared.
    Preparing,
    /// Is logged, and may not be decided unilaterally.
    Ready,
    Ended(Decision),
}

impl Shard {
    /// R* 2.2, restart: finds committed and in-doubt transactions in the log, and first reacquires
    /// the locks of the latter.
    pub(super) fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let mut this = Self {
            life: 0,
            restarted: true,
            branches: vec![Branch::Absent; cx.setup.script.transactions.len()],
            locks: Locks::new(),
            store: Store::new(),
            snapshots: Snapshots::new(cx.setup.script.transactions.len()),
            preparing: vec![],
        };

        for record in log {
            match record {
                Record::Restarted => this.life = this.life.saturating_add(1),
                Record::Prepared(client, keys, time) => this.restore(cx, *client, keys, *time),
                Record::Committed(client, time) => this.install(cx, *client, *time),
                Record::Aborted(client) => this.undo(*client),
                Record::Commit(..) | Record::End | Record::Issued(..) => {}
            }
        }

        for client in this.clients_in(Branch::Ready) {
            Self::inquire(client, Wait::Decision(client).into(), out);
        }

        this
    }

    /// Restores a prepared branch with its writes and its exclusive locks.
    fn restore(&mut self, cx: Cx<'_>, client: ProcessId, keys: &[u8], start: Option<Timestamp>) {
        self.set(client, Branch::Ready);
        for key in keys {
            self.store.write(*key, client);
        }
        if start.is_some() {
            self.snapshots.start(client, start);
        }

        if cx.locking.makes(Mistake::LocksLost) {
            return;
        }
        self.locks.take_again(client, keys);

        // The record lists only writes, but a prepared branch has run all of its reads
        // `FOR UPDATE` too.
        for operation in operations(cx.setup, client) {
            let is_here = shard_of(cx.setup, operation.object) == cx.me;
            if operation.is_for_update() && is_here && cx.level != Level::NoIsolation {
                self.locks.take_again(client, &[operation.object]);
            }
        }
    }

    pub(super) fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match input {
            Input::Start => self.restarted = false,
            Input::Finished { outcome, .. } => self.prepared(cx, outcome, out),
            Input::Timeout(timer) => self.time_out(cx, timer, out),
            Input::Message { from, message } => match message {
                Message::Request(request, time) => {
                    self.asked(cx, Wish { client: from, request }, time, out);
                }
                Message::VoteRequest(life) => self.vote_request(cx, from, life, out),
                Message::Commit(time) => self.commit(cx, from, time, out),
                Message::Abort => self.abort(cx, from, out),
                _ => {}
            },
        }
    }

    pub(super) fn status(&self, cx: Cx<'_>) -> Status {
        let in_doubt = self.clients_in(Branch::Ready);
        let ended = |branch: &Branch| matches!(branch, Branch::Ended(_));
        let idle = |branch: &Branch| ended(branch) || *branch == Branch::Absent;
        let (state, outcome_status) = if !in_doubt.is_empty() {
            ("READY", OutcomeStatus::InDoubt)
        } else if self.branches.iter().all(ended) {
            ("IDLE", OutcomeStatus::NotInvolved)
        } else if self.branches.iter().all(idle) {
            ("IDLE", OutcomeStatus::Undecided)
        } else {
            ("ACTIVE", OutcomeStatus::Undecided)
        };

        let mut facts = vec![];
        if !in_doubt.is_empty() {
            facts.push(Fact::new("in doubt about", FactValue::Processes(in_doubt)));
        }

        for (key, _) in (0..).zip(NAMES) {
            if shard_of(cx.setup, key) != cx.me || !cx.uses(key) {
                continue;
            }

            let name = cx.setup.key_name(key).to_string().into();
            facts.push(Fact { name, value: written_by(self.store.latest(key, |_| true)) });

            let holders = self.locks.holders(key);
            let waiters = self.locks.waiters(key);
            if !holders.is_empty() {
                facts.push(StoreFact::LockedBy(key, holders).shown(cx.setup));
            }
            if !waiters.is_empty() {
                facts.push(StoreFact::AwaitedBy(key, waiters).shown(cx.setup));
            }
        }

        facts.extend(self.snapshots.facts().map(|fact| fact.shown(cx.setup)));
        Status { state: state.into(), outcome_status, locks: self.locks.any(), facts }
    }

    pub(super) const fn awaits(timer: Wait) -> ProcessSet {
        match timer {
            Wait::Word(client) | Wait::Decision(client) => ProcessSet::one(client),
            Wait::Answer | Wait::Votes | Wait::Acks => ProcessSet::EMPTY,
        }
    }

    fn branch(&self, client: ProcessId) -> Branch {
        self.branches[client.index()]
    }

    fn set(&mut self, client: ProcessId, branch: Branch) {
        self.branches[client.index()] = branch;
    }

    fn clients_in(&self, wanted: Branch) -> ProcessSet {
        let branches = (0..).map(ProcessId).zip(&self.branches);
        branches.filter(|(_, branch)| **branch == wanted).map(|(client, _)| client).collect()
    }

    /// Returns the current incarnation number, even if it is not logged yet.
    fn life(&self) -> u8 {
        self.life.saturating_add(u8::from(self.restarted))
    }

    /// Logs a new incarnation before the first request after a restart. Unprepared work is
    /// forgotten, so new replies must be distinguishable from earlier ones.
    fn log_incarnation(&mut self, out: &mut Out) {
        if !self.restarted {
            return;
        }

        self.restarted = false;
        self.life = self.life.saturating_add(1);
        out.force(Record::Restarted);

        for client in self.clients_in(Branch::Absent) {
            out.note(Note::Undid { transaction: client.0 });
        }
    }

    /// R* 2.1, phase 1: prepares, unless a crash has lost the transaction's part since.
    fn vote_request(&mut self, cx: Cx<'_>, client: ProcessId, life: u8, out: &mut Out) {
        match self.branch(client) {
            Branch::Active { .. } if life == self.life() => {
                out.disarm(Wait::Word(client));
                self.set(client, Branch::Preparing);
                self.preparing.push(client);
                if self.preparing.len() == 1 {
                    out.perform(Work::Prepare);
                }
            }
            Branch::Ready => out.repeat(ProcessSet::one(client), &Message::Yes),
            Branch::Preparing | Branch::Ended(Decision::Commit) => {}
            Branch::Absent
            | Branch::Waiting
            | Branch::Active { .. }
            | Branch::Ended(Decision::Abort) => self.refuse(cx, client, out),
        }
    }

    /// R* 2.1, phase 1: the prepare record is on disk before YES leaves. The branch may have been
    /// aborted meanwhile.
    fn prepared(&mut self, cx: Cx<'_>, outcome: WorkOutcome, out: &mut Out) {
        if self.preparing.is_empty() {
            return;
        }

        let client = self.preparing.remove(0);
        if self.branch(client) == Branch::Preparing {
            if outcome == WorkOutcome::Done {
                self.set(client, Branch::Ready);
                let start =
                    if cx.level == Level::Snapshot { self.snapshots.started(client) } else { None };
                out.force(Record::Prepared(client, self.store.written(client), start));
                out.send(client, Message::Yes);
                out.arm(Wait::Decision(client));

                if cx.locking.makes(Mistake::EarlyRelease) {
                    self.locks.release(client);
                    self.serve(cx, out);
                }
            } else {
                self.refuse(cx, client, out);
            }
        }

        if !self.preparing.is_empty() {
            out.perform(Work::Prepare);
        }
    }

    /// R* 2.1, phase 2: the commit record is on disk before ACK leaves. BHG 3.5: only then are the
    /// locks free.
    fn commit(&mut self, cx: Cx<'_>, client: ProcessId, time: Option<Timestamp>, out: &mut Out) {
        match self.branch(client) {
            Branch::Ready => {
                out.disarm(Wait::Decision(client));
                out.force(Record::Committed(client, time));
                Self::note_end(client, Decision::Commit, out);
                out.send(client, Message::Ack);
                self.install(cx, client, time);
                self.serve(cx, out);
            }
            Branch::Ended(Decision::Commit) => {
                out.repeat(ProcessSet::one(client), &Message::Ack);
            }
            _ => {}
        }
    }

    fn refuse(&mut self, cx: Cx<'_>, client: ProcessId, out: &mut Out) {
        self.give_up(cx, client, Message::No, out);
    }

    /// Undoes a branch unilaterally and notifies the client. Before the vote this is not a
    /// decision: no YES was sent, and the client may ask again if a crash loses the abort.
    fn give_up(&mut self, cx: Cx<'_>, client: ProcessId, reply: Message, out: &mut Out) {
        match self.branch(client) {
            Branch::Ready | Branch::Ended(Decision::Commit) => return,
            Branch::Absent | Branch::Ended(Decision::Abort) => {}
            Branch::Waiting | Branch::Active { .. } => {
                out.disarm(Wait::Word(client));
                out.note(Note::Undid { transaction: client.0 });
            }
            Branch::Preparing => {
                out.append(Record::Aborted(client));
                Self::note_end(client, Decision::Abort, out);
            }
        }

        self.undo(client);
        out.send(client, reply);
        self.serve(cx, out);
    }

    /// R* 3: the client has decided to abort, and waits for no acknowledgement.
    fn abort(&mut self, cx: Cx<'_>, client: ProcessId, out: &mut Out) {
        match self.branch(client) {
            Branch::Ended(_) => return,
            Branch::Absent => {}
            Branch::Waiting | Branch::Active { .. } => {
                out.disarm(Wait::Word(client));
                Self::note_end(client, Decision::Abort, out);
            }
            Branch::Preparing | Branch::Ready => {
                out.disarm(Wait::Decision(client));
                out.append(Record::Aborted(client));
                Self::note_end(client, Decision::Abort, out);
            }
        }

        self.undo(client);
        self.serve(cx, out);
    }

    fn note_end(client: ProcessId, decision: Decision, out: &mut Out) {
        out.note(Note::Ended { transaction: client.0, decision });
    }

    /// Commits a branch. Only snapshots need the versions that it replaces.
    fn install(&mut self, cx: Cx<'_>, client: ProcessId, time: Option<Timestamp>) {
        if !cx.level.has_snapshots() {
            self.store.settle(client, self.clients_in(Branch::Ended(Decision::Commit)));
        } else if !self.store.written(client).is_empty() {
            self.snapshots.commit(client, time);
        }
        self.close(client, Decision::Commit);
    }

    fn undo(&mut self, client: ProcessId) {
        self.store.undo(client);
        self.close(client, Decision::Abort);
    }

    /// Ends a branch, and releases its locks and its snapshot.
    fn close(&mut self, client: ProcessId, decision: Decision) {
        self.set(client, Branch::Ended(decision));
        self.locks.release(client);
        self.snapshots.release(client);
    }

    /// BHG 7.4, timeout actions: before READY the client's part may be undone; after it, the shard
    /// asks.
    fn time_out(&mut self, cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        match timer.kind {
            Wait::Decision(client) if self.clients_in(Branch::Ready).contains(client) => {
                Self::inquire(client, timer, out);
            }
            Wait::Word(client) => self.refuse(cx, client, out),
            Wait::Decision(_) | Wait::Answer | Wait::Votes | Wait::Acks => {}
        }
    }

    fn inquire(client: ProcessId, timer: Timer<Wait>, out: &mut Out) {
        if timer.attempt == 0 {
            out.send(client, Message::Inquiry);
        } else {
            out.repeat(ProcessSet::one(client), &Message::Inquiry);
        }
        out.arm(timer.again());
    }
}

impl Cx<'_> {
    /// Returns whether the script accesses a key.
    fn uses(self, key: u8) -> bool {
        self.setup.script.transactions.iter().flatten().any(|operation| operation.object == key)
    }
}
