//! A key-value store with strict two-phase locking, wait-die and two-phase commit.

mod coordinator;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use coordinator::typed::store::{Access, Key, Store};
use coordinator::typed::{self, Decision, Node, Process, Protocol, role, serve};

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Message {
        Read { key: Key, first: bool } => "forward",
        Write { key: Key, first: bool } => "forward",
        Ok {
            #[serde(skip_serializing_if = "Option::is_none")]
            value: Option<Node>,
        } => "forward",
        VoteReq => "voting",
        Yes => "vote yes",
        No => "vote no",
        Commit => "decision",
        Abort => "decision",
        Inquiry => "recovery",
    }
}

records! {
    #[derive(Clone, Debug, PartialEq)]
    enum Record {
        // A shard's records.
        Prepare { txn: Node, keys: BTreeSet<Key> } => "prepare",
        Commit { txn: Node } => "decision",
        Abort { txn: Node } => "decision",
        // A client's records.
        Begin => "begin",
        Committed { shards: BTreeSet<Node> } => "decision",
    }
}

timers! {
    enum Timer {
        Reply => 1,
    }
}

struct KeyValueStore;

impl Protocol for KeyValueStore {
    const NAME: &str = "Key-value store";

    type Judge = Store;
    type Message = Message;
    type Record = Record;
    type Timer = Timer;
}

type Context = typed::Context<KeyValueStore>;

#[derive(Default, Serialize, Deserialize)]
struct Shard {
    storage: Storage,
    /// Each lock, with the transaction that holds it.
    locks: BTreeSet<(Node, Access, Key)>,
    /// The pending request of each transaction.
    waiting: BTreeMap<Node, (Access, Key)>,
}

impl Process for Shard {
    const ROLE: &str = "shard";

    type Protocol = KeyValueStore;
    type State = State;

    fn state(&self) -> State {
        self.storage.state()
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        self.storage.recover(log);
        for (&txn, keys) in &self.storage.open {
            self.locks.extend(keys.iter().map(|&key| (txn, Access::Write, key)));
            cx.send(txn, Message::Inquiry);
        }
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        // A crash may have lost the transaction's earlier operations and their locks.
        let is_open = self.storage.open.contains_key(&src);
        match message {
            Message::Read { first: false, .. }
            | Message::Write { first: false, .. }
            | Message::VoteReq
                if !is_open =>
            {
                cx.send(src, Message::No);
            }
            Message::Read { key, .. } => self.request(cx, src, Access::Read, key),
            Message::Write { key, .. } => self.request(cx, src, Access::Write, key),
            Message::VoteReq => {
                self.storage.prepare(cx, src);
                cx.send(src, Message::Yes);
            }
            Message::Commit => self.end(cx, src, Decision::Commit),
            Message::Abort => self.end(cx, src, Decision::Abort),
            _ => {}
        }
    }
}

impl Shard {
    fn request(&mut self, cx: &mut Context, txn: Node, access: Access, key: Key) {
        let conflicts = self.locks.iter().filter(|&&(holder, held, locked)| {
            locked == key && holder != txn && (held == Access::Write || access == Access::Write)
        });
        let oldest_holder = conflicts.map(|&(holder, ..)| holder).min();

        match oldest_holder {
            None => {
                self.locks.insert((txn, access, key));
                self.storage.execute(cx, txn, access, key);
            }
            Some(holder) if txn < holder => {
                self.waiting.insert(txn, (access, key));
            }
            Some(_) => cx.send(txn, Message::No),
        }
    }

    fn end(&mut self, cx: &mut Context, txn: Node, decision: Decision) {
        self.storage.finish(cx, txn, decision);
        self.locks.retain(|&(holder, ..)| holder != txn);
        self.waiting.remove(&txn);

        for (waiter, (access, key)) in std::mem::take(&mut self.waiting) {
            self.request(cx, waiter, access, key);
        }
    }
}

states! {
    /// The state of a shard.
    enum State {
        Idle => "not involved",
        Active => "undecided, locks",
        Ready => "in doubt, locks",
    }
}

/// A database without locks. A value is the name of the transaction that wrote it.
#[derive(Default, Serialize, Deserialize)]
struct Storage {
    values: BTreeMap<Key, Node>,
    /// The keys that each unfinished transaction has written.
    open: BTreeMap<Node, BTreeSet<Key>>,
    /// The prepared transactions, including those that have finished since.
    prepared: BTreeSet<Node>,
}

impl Storage {
    fn state(&self) -> State {
        if self.open.keys().any(|txn| self.prepared.contains(txn)) {
            State::Ready
        } else if self.open.is_empty() {
            State::Idle
        } else {
            State::Active
        }
    }

    fn recover(&mut self, log: &[Record]) {
        for record in log {
            match record {
                Record::Prepare { txn, keys } => {
                    self.open.insert(*txn, keys.clone());
                    self.prepared.insert(*txn);
                }
                Record::Commit { txn } => self.close(*txn, Decision::Commit),
                Record::Abort { txn } => self.close(*txn, Decision::Abort),
                _ => {}
            }
        }
    }

    /// Runs a read or write and replies OK. A read sees uncommitted writes too.
    fn execute(&mut self, cx: &mut Context, txn: Node, access: Access, key: Key) {
        assert!(!self.prepared.contains(&txn), "{txn} is prepared, so it cannot run an operation");
        let written = self.open.entry(txn).or_default();

        if access == Access::Write {
            written.insert(key);
            cx.report_write(txn, key);
            cx.send(txn, Message::Ok { value: None });
        } else {
            let mut writers = [&txn].into_iter().chain(self.open.keys());
            let writer = writers.find(|writer| self.open[writer].contains(&key));
            let value = writer.or_else(|| self.values.get(&key)).copied();
            cx.report_read(txn, key, value);
            cx.send(txn, Message::Ok { value });
        }
    }

    /// Saves the writes of an open transaction, so that it survives a crash.
    fn prepare(&mut self, cx: &mut Context, txn: Node) {
        assert!(self.open.contains_key(&txn), "{txn} is not open, so it cannot be prepared");
        if self.prepared.insert(txn) {
            cx.force(Record::Prepare { txn, keys: self.open[&txn].clone() });
        }
    }

    /// Applies COMMIT or ABORT. Only a prepared transaction can commit.
    fn finish(&mut self, cx: &mut Context, txn: Node, decision: Decision) {
        let is_prepared = self.prepared.contains(&txn);
        if is_prepared && !self.open.contains_key(&txn) {
            return; // The decision is a repeat.
        }

        let decision = if is_prepared { decision } else { Decision::Abort };
        if is_prepared {
            cx.force(match decision {
                Decision::Commit => Record::Commit { txn },
                Decision::Abort => Record::Abort { txn },
            });
        }
        cx.report_end(txn, decision);
        self.close(txn, decision);
    }

    fn close(&mut self, txn: Node, decision: Decision) {
        let written = self.open.remove(&txn).unwrap_or_default();
        if decision == Decision::Commit {
            self.values.extend(written.into_iter().map(|key| (key, txn)));
        }
    }
}

states! {
    /// The state of a client.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        /// Has not started, or has crashed before committing.
        #[default]
        Unknown => "decided abort",
        Running => "undecided",
        Voting => "undecided",
        Commit => "decided commit",
        Abort => "decided abort",
    }
}

/// Runs one transaction of the script, then coordinates its commit.
#[derive(Default, Serialize, Deserialize)]
struct Client {
    state: Phase,
    /// The number of operations requested so far.
    sent: usize,
    used: BTreeSet<Node>,
    /// The shards that have not replied yet.
    missing: BTreeSet<Node>,
}

impl Process for Client {
    const ROLE: &str = "client";

    type Protocol = KeyValueStore;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        match log.last() {
            Some(Record::Committed { shards }) => {
                self.state = Phase::Commit;
                cx.resend(shards, Message::Commit);
            }
            Some(_) => cx.resend(cx.shards(), Message::Abort),
            None => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        cx.force(Record::Begin);
        self.state = Phase::Running;
        self.advance(cx);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::No, Phase::Running | Phase::Voting) => self.decide(cx, Phase::Abort),
            (Message::Ok { .. }, Phase::Running) => self.advance(cx),
            (Message::Yes, Phase::Voting) => {
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    cx.force(Record::Committed { shards: self.used.clone() });
                    self.decide(cx, Phase::Commit);
                }
            }
            // A late request may have taken a lock.
            (
                Message::Inquiry | Message::Ok { .. },
                Phase::Unknown | Phase::Commit | Phase::Abort,
            ) => cx.send(src, self.decision()),
            _ => {}
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        self.decide(cx, Phase::Abort);
    }

    fn awaits(&self, _cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        self.missing.clone()
    }
}

impl Client {
    fn advance(&mut self, cx: &mut Context) {
        if let Some(&(access, key)) = cx.script(cx.me()).get(self.sent) {
            let shard = cx.shards()[key as usize % cx.shards().len()];
            let first = self.used.insert(shard);
            match access {
                Access::Read => cx.send(shard, Message::Read { key, first }),
                Access::Write => cx.send(shard, Message::Write { key, first }),
            }
            self.sent += 1;
            self.missing = BTreeSet::from([shard]);
        } else {
            self.state = Phase::Voting;
            self.missing.clone_from(&self.used);
            cx.send(&self.used, Message::VoteReq);
        }
        cx.arm(Timer::Reply);
    }

    fn decide(&mut self, cx: &mut Context, state: Phase) {
        let used = std::mem::take(&mut self.used);
        *self = Self { state, ..Self::default() };
        cx.disarm(Timer::Reply);
        cx.send(used, self.decision());
    }

    fn decision(&self) -> Message {
        if self.state == Phase::Commit { Message::Commit } else { Message::Abort }
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Client>(), role::<Shard>()])
}
