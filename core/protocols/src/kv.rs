//! A sharded key-value store with strict two-phase locking and two-phase commit across shards.
//!
//! - **BHG**: Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database
//!   Systems", 1987, for deadlocks (section 3.4), strict two-phase locking (3.5) and the commit
//!   (7.4).
//! - **RSL78**: Rosenkrantz, Stearns, Lewis, "System Level Concurrency Control for Distributed
//!   Database Systems", ACM TODS 3(2), 1978, for wait-die.
//! - **R\***: Mohan, Lindsay, Obermarck, "Transaction Management in the R* Distributed Database
//!   Management System", ACM TODS 11(4), 1986, for presumed abort (section 3).
//!
//! Each transaction in the script has a client, which sends operations to the shards one at a time
//! and then coordinates the commit among the shards involved. Key k is stored on shard k mod N.
//!
//! ```text
//! client           RUNNING -> WAIT -> COMMIT -> COMMITTED
//!                  RUNNING | WAIT -> ABORTED
//! branch at shard  (absent) -> waiting <-> active -> preparing -> ready -> committed | aborted
//!                  waiting | active | preparing -> aborted
//! ```
//!
//! **Rules.** A read takes a shared lock, and a write or a read `FOR UPDATE` an exclusive lock. A
//! transaction's work at one shard is called a *branch*. An atomic update takes the exclusive lock,
//! and then reads and writes in one step.
//!
//! A branch holds its locks until it commits or aborts, even while it is in READY. A shard writes
//! in place and undoes aborted writes. After a restart it reacquires the write locks of every READY
//! branch before accepting requests. A crash loses any work that was not prepared. To detect this,
//! each reply carries the shard's incarnation number (`life`), and the shard rejects branches that
//! began before its last restart. Read locks need not be reacquired, because a transaction makes no
//! further requests once any of its branches is ready.
//!
//! **Deadlock.** Under wait-die, a transaction aborts if it requests a lock held by an older one.
//! Only older transactions wait for younger ones, so no cycle can form. T1 is the oldest. Under the
//! timeout policy, a client aborts when it times out. In both cases the victim is notified and
//! aborts, and is not retried.
//!
//! **Costs.** Each operation takes one request and one reply. The commit uses presumed abort, and
//! takes 4N messages and 2N+1 forced writes for N shards.
//!
//! **How it fails.** Like two-phase commit, the store can block. A shard in READY holds its locks
//! while the client is unreachable, and transactions that request the same keys wait too.

mod client;
mod info;
mod keys;
mod locks;
mod machine;
mod multiversion;
mod options;
mod shard;
mod snapshots;
mod store;

use alloc::{borrow::Cow, format, vec::Vec};

use client::Client;
pub use info::role_states;
pub use multiversion::Multiversion;
pub use options::Config;
use shard::Shard;

use crate::{
    num::bounded,
    protocol::{
        Decision, Level, MessageInfo, Operation, Outbox, Phase, Process, ProcessId, ProcessSet,
        Protocol, ProtocolInfo, Purpose, RecordInfo, Role, Setup, TimerInfo, TimerKind,
        WorkOutcome,
    },
    vocabulary::store::{Point, StoreMessage},
};

/// The transactional key-value store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct KeyValue;

/// A point in logical time. Each transaction takes at most two, so a byte is enough.
type Timestamp = u8;

/// The messages of the store. Only a store with a timestamp service sends timestamps.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A request to execute an operation, with the transaction's start timestamp.
    Request(Request, Option<Timestamp>),
    /// An operation has been executed.
    Done {
        /// The position of the operation, counted from 0.
        place: u8,
        /// The operation.
        operation: Operation,
        /// The shard's incarnation.
        life: u8,
        /// For a read, the writer of the value, or `None` for the initial value.
        by: Option<ProcessId>,
    },
    /// An instruction to abort, because an older transaction holds the lock.
    Die,
    /// An instruction to abort, because the row has a version that was committed after the
    /// snapshot.
    Conflict,
    /// A request to vote on the work done in this incarnation of the shard.
    VoteRequest(u8),
    /// A vote to commit.
    Yes,
    /// A vote to abort, possibly unsolicited. The sender has undone its work.
    No,
    /// The decision to commit, with the commit timestamp.
    Commit(Option<Timestamp>),
    /// The decision to abort.
    Abort,
    /// Confirmation that the commit is logged.
    Ack,
    /// A request for the decision.
    Inquiry,
    /// A request for a timestamp.
    TimestampRequest(Point),
    /// A timestamp.
    Timestamp(Point, Timestamp),
}

/// An operation that a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// The position in the transaction, counted from 0.
    place: u8,
    operation: Operation,
    /// The shard incarnation that executed the transaction's earlier operations, if there were any.
    life: Option<u8>,
}

/// The log records of the store. A transaction is identified by its client. With a timestamp
/// service, a prepare record holds the start timestamp, and a commit record the commit timestamp.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// A shard has prepared these writes, and can commit or undo them even after a crash.
    Prepared(ProcessId, Vec<u8>, Option<Timestamp>),
    /// A shard committed a prepared transaction.
    Committed(ProcessId, Option<Timestamp>),
    /// A shard aborted a transaction that it had prepared or refused.
    Aborted(ProcessId),
    /// A shard restarted and lost its unprepared work.
    Restarted,
    /// A client decided to commit. Lists the shards that must acknowledge the decision.
    Commit(ProcessSet, Option<Timestamp>),
    /// A client has received every shard's acknowledgement.
    End,
    /// The timestamp service has issued the next timestamp to this client.
    Issued(ProcessId, Point),
}

/// The maximum number of transactions in a run.
const TRANSACTIONS: u8 = 4;

/// The timers of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// The client waits for a shard to reply to an operation.
    Answer,
    /// The client waits for votes.
    Votes,
    /// The client waits for acknowledgements.
    Acks,
    /// A shard that has not voted waits for the next message from this client.
    Word(ProcessId),
    /// A shard in READY waits for this client's decision.
    Decision(ProcessId),
}

impl Wait {
    /// The timer table. A lock wait must cover another whole transaction, and a wait for a client
    /// must cover the client's own waits. Links encode the order, so only append.
    const TABLE: Cow<'static, [TimerInfo]> = Cow::Borrowed(&[
        TimerInfo::new("an answer", 4),
        TimerInfo::new("votes", 2),
        TimerInfo::new("acknowledgements", 2),
        TimerInfo::new("word from T1", 16),
        TimerInfo::new("word from T2", 16),
        TimerInfo::new("word from T3", 16),
        TimerInfo::new("word from T4", 16),
        TimerInfo::new("the decision about T1", 3),
        TimerInfo::new("the decision about T2", 3),
        TimerInfo::new("the decision about T3", 3),
        TimerInfo::new("the decision about T4", 3),
    ]);
    const WORD: u8 = 3;
    const DECISION: u8 = Self::WORD + TRANSACTIONS;
    const END: u8 = Self::DECISION + TRANSACTIONS;
}

impl TimerKind for Wait {
    fn place(self) -> u8 {
        match self {
            Self::Answer => 0,
            Self::Votes => 1,
            Self::Acks => 2,
            Self::Word(client) => Self::WORD + client.0,
            Self::Decision(client) => Self::DECISION + client.0,
        }
    }

    fn at(place: u8) -> Option<Self> {
        match place {
            0 => Some(Self::Answer),
            1 => Some(Self::Votes),
            2 => Some(Self::Acks),
            Self::WORD..Self::DECISION => Some(Self::Word(ProcessId(place - Self::WORD))),
            Self::DECISION..Self::END => Some(Self::Decision(ProcessId(place - Self::DECISION))),
            Self::END.. => None,
        }
    }
}

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    /// The state of a client.
    Client(Client),
    /// The state of a shard.
    Shard(Shard),
}

/// The running process, its setup and the rules of its level.
#[derive(Clone, Copy)]
struct Cx<'a> {
    me: ProcessId,
    setup: &'a Setup,
    level: Level,
    /// The deadlock policy, and any mistake in the handling of locks.
    locking: Config,
    /// Whether snapshot reads wrongly ignore prepared writers.
    skips_read_wait: bool,
}

type Out = Outbox<Multiversion>;

impl Protocol for KeyValue {
    const INFO: ProtocolInfo = info::INFO;

    fn processes(_config: &Config, participants: u8) -> Vec<Process> {
        shards(participants)
    }

    fn level(config: &Config) -> Option<Level> {
        Some(config.level())
    }
}

fn shards(count: u8) -> Vec<Process> {
    let shard = |place: u8| Process {
        name: format!("s{place}").into(),
        role: Role::Participant,
        host: place,
    };
    (1..=count).map(shard).collect()
}

/// Returns the operations of a client's transaction.
fn operations(setup: &Setup, client: ProcessId) -> &[Operation] {
    setup.script.transactions.get(client.index()).map_or(&[], Vec::as_slice)
}

/// Returns the shard that stores a key: with N shards, key n is on shard n mod N.
fn shard_of(setup: &Setup, key: u8) -> ProcessId {
    let clients: u8 = bounded(setup.script.transactions.len());
    ProcessId(clients + key % setup.participants)
}

impl Message {
    const fn meaning(&self) -> StoreMessage {
        match *self {
            Self::Request(request, _) => StoreMessage::Request(request.operation),
            Self::Done { operation, .. } if operation.writes() => StoreMessage::Written,
            Self::Done { operation, by, .. } => StoreMessage::Value { key: operation.object, by },
            Self::Die => StoreMessage::Die,
            Self::Conflict => StoreMessage::Conflict,
            Self::VoteRequest(_) => StoreMessage::VoteRequest,
            Self::Yes => StoreMessage::Yes,
            Self::No => StoreMessage::No,
            Self::Commit(_) => StoreMessage::Decision(Decision::Commit),
            Self::Abort => StoreMessage::Decision(Decision::Abort),
            Self::Ack => StoreMessage::Ack,
            Self::Inquiry => StoreMessage::Inquiry,
            Self::TimestampRequest(point) => StoreMessage::TimestampRequest(point),
            Self::Timestamp(point, time) => StoreMessage::Timestamp(point, time),
        }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        self.meaning().name(&keys::released_name).into()
    }

    fn name_in(&self, setup: &Setup) -> Cow<'static, str> {
        self.meaning().name(&|key| setup.key_name(key)).into()
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Request(..)
            | Self::Done { .. }
            | Self::Die
            | Self::Conflict
            | Self::TimestampRequest(_)
            | Self::Timestamp(..) => Phase::Forward,
            Self::VoteRequest(_) | Self::Yes | Self::No => Phase::Voting,
            Self::Commit(_) | Self::Abort => Phase::Decision,
            Self::Ack => Phase::Acknowledgement,
            Self::Inquiry => Phase::Recovery,
        }
    }

    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::Yes => Some(WorkOutcome::Done),
            Self::No => Some(WorkOutcome::Refused),
            _ => None,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        let of = |word: &str, client: &ProcessId| format!("{word} T{}", client.0 + 1).into();
        match self {
            Self::Prepared(client, ..) => of("prepare", client),
            Self::Committed(client, _) => of("commit", client),
            Self::Aborted(client) => of("abort", client),
            Self::Restarted => "restart".into(),
            Self::Commit(..) => "commit".into(),
            Self::End => "end".into(),
            Self::Issued(client, point) => of(&format!("timestamp: {}", point.name()), client),
        }
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Prepared(..) => Purpose::Prepare,
            Self::Committed(..) | Self::Aborted(_) | Self::Commit(..) => Purpose::Decision,
            Self::Restarted | Self::Issued(..) => Purpose::Progress,
            Self::End => Purpose::End,
        }
    }
}
