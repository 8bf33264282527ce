//! The vocabulary of the built-in key-value stores: their messages, their records and the facts of
//! their processes.

use alloc::{format, string::String};

use crate::protocol::{Decision, Fact, FactValue, Level, Operation, ProcessId, ProcessSet, Setup};

const FOR_UPDATE: &str = " FOR UPDATE";
const LOCKED_BY: &str = " locked by";
const AWAITED_BY: &str = " awaited by";
const SNAPSHOT: &str = "snapshot of ";
const COMMITTED_AT: &str = "commit time of ";

/// Returns the shop's words for a message or record that ends with a transaction, such as
/// `prepare Client 2`.
pub(super) fn label(setup: &Setup, name: &str) -> Option<String> {
    let (start, transaction) = Level::of(setup).and_then(|_| name.rsplit_once(' '))?;
    let client = setup.leaders().into_iter().find(|it| setup.name(*it) == transaction)?;
    Some(format!("{start} {}", setup.display_name(client)))
}

/// The point of a transaction that a timestamp marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Point {
    /// The first statement.
    Start,
    /// The commit.
    Commit,
}

impl Point {
    /// Returns `start` or `commit`.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Commit => "commit",
        }
    }

    fn named(name: &str) -> Option<Self> {
        [Self::Start, Self::Commit].into_iter().find(|it| it.name() == name)
    }
}

/// A message of a built-in store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreMessage {
    /// Asks a shard to execute a statement.
    Request(Operation),
    /// Answers a read with the version that `by` wrote, or with the initial one.
    Value {
        key: u8,
        by: Option<ProcessId>,
    },
    /// Answers a write.
    Written,
    /// Refuses a statement, because an older transaction holds the lock (wait-die).
    Die,
    /// Refuses a statement, because its row has changed since the snapshot (the first updater
    /// wins).
    Conflict,
    TimestampRequest(Point),
    Timestamp(Point, u8),
    VoteRequest,
    Yes,
    /// A vote to abort. A shard also sends it unasked, when it has given up or lost the
    /// transaction's work.
    No,
    Decision(Decision),
    Ack,
    Inquiry,
}

/// A log record of a built-in store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreRecord {
    /// A shard prepared this client's transaction.
    Prepared(ProcessId),
    /// A shard ended this client's transaction.
    Ended(ProcessId, Decision),
    /// A shard restarted.
    Restarted,
    /// A client decided to commit.
    Commit,
    /// A client has every acknowledgement.
    End,
    /// The timestamp service issued a timestamp to this client.
    Issued(ProcessId, Point),
}

/// A fact in the status of a built-in store's shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreFact {
    /// The transactions that hold a lock on a key.
    LockedBy(u8, ProcessSet),
    /// The transactions that wait for the holders of a key, to take its lock or to read it.
    AwaitedBy(u8, ProcessSet),
    /// The time of a running transaction's snapshot, which contains the versions committed at or
    /// before that time.
    ///
    /// At [`Level::ShardSnapshot`], the time counts the writers that this shard has committed.
    Snapshot(ProcessId, u8),
    /// The time at which a transaction committed its writes.
    CommittedAt(ProcessId, u8),
}

impl StoreMessage {
    /// Returns the message's name, given the name of each key.
    pub(crate) fn name<'a>(self, key_name: &dyn Fn(u8) -> &'a str) -> String {
        match self {
            Self::Request(operation) => {
                let verb = match operation.verb {
                    Operation::WRITE => "WRITE",
                    Operation::UPDATE => "UPDATE",
                    _ => "READ",
                };
                let clause = if operation.is_for_update() { FOR_UPDATE } else { "" };
                format!("{verb} {}{clause}", key_name(operation.object))
            }
            Self::Value { key, by: None } => format!("VALUE {}", key_name(key)),
            Self::Value { key, by: Some(by) } => {
                format!("VALUE {} by T{}", key_name(key), by.0 + 1)
            }
            Self::TimestampRequest(point) => format!("TS-REQ {}", point.name()),
            Self::Timestamp(point, time) => format!("TS {} {time}", point.name()),
            word => Self::WORDS.iter().filter(|it| it.0 == word).map(|it| it.1).collect(),
        }
    }

    /// The messages whose name is one word.
    const WORDS: [(Self, &str); 10] = [
        (Self::Written, "OK"),
        (Self::Die, "DIE"),
        (Self::Conflict, "CONFLICT"),
        (Self::VoteRequest, "VOTE-REQ"),
        (Self::Yes, "YES"),
        (Self::No, "NO"),
        (Self::Decision(Decision::Commit), "COMMIT"),
        (Self::Decision(Decision::Abort), "ABORT"),
        (Self::Ack, "ACK"),
        (Self::Inquiry, "INQUIRY"),
    ];
}

impl StoreFact {
    /// Returns the fact in the form that a status holds.
    pub(crate) fn shown(self, setup: &Setup) -> Fact {
        let of_key = |key, suffix, who| {
            (format!("{}{suffix}", setup.key_name(key)), FactValue::Processes(who))
        };
        let of_client = |prefix, client, time: u8| {
            (format!("{prefix}{}", setup.name(client)), FactValue::Number(time.into()))
        };

        let (name, value) = match self {
            Self::LockedBy(key, who) => of_key(key, LOCKED_BY, who),
            Self::AwaitedBy(key, who) => of_key(key, AWAITED_BY, who),
            Self::Snapshot(client, time) => of_client(SNAPSHOT, client, time),
            Self::CommittedAt(client, time) => of_client(COMMITTED_AT, client, time),
        };
        Fact { name: name.into(), value }
    }
}

/// The keys of scripts without values. Links encode their order, and users' stores have the first
/// three.
pub const KEYS: [&str; 8] = ["x", "y", "z", STOCK, BALANCE, SHIPMENT, "a", "b"];

/// The key of a checkout that counts the items in stock.
pub const STOCK: &str = "stock";
/// The key of a checkout that holds the customer's money.
pub const BALANCE: &str = "balance";
/// The key of a checkout that counts the parcels.
pub const SHIPMENT: &str = "shipment";

impl Operation {
    /// The verb of a read.
    pub const READ: u8 = 0;
    /// The verb of a write.
    pub const WRITE: u8 = 1;
    /// The verb of a read `FOR UPDATE`, which only a script with values may use.
    pub const READ_FOR_UPDATE: u8 = 2;
    /// The verb of an atomic update, which only a script with values may use.
    pub const UPDATE: u8 = 3;

    /// Returns whether the operation is a write or an atomic update.
    pub(crate) const fn writes(self) -> bool {
        matches!(self.verb, Self::WRITE | Self::UPDATE)
    }

    /// Returns whether the operation is a read or an atomic update.
    pub(crate) const fn reads(self) -> bool {
        self.verb != Self::WRITE
    }

    /// Returns whether the operation is a read `FOR UPDATE`.
    pub(crate) const fn is_for_update(self) -> bool {
        self.verb == Self::READ_FOR_UPDATE
    }

    /// Returns whether the operation takes the write lock.
    pub const fn is_exclusive(self) -> bool {
        self.writes() || self.is_for_update()
    }
}

impl Setup {
    /// Returns the name of a key of the script.
    pub fn key_name(&self, key: u8) -> &str {
        match &self.values {
            Some(values) => values.key_name(key),
            None => KEYS.get(usize::from(key)).copied().unwrap_or("?"),
        }
    }

    /// Decodes the name of a message. Returns `None` unless the run is one of a built-in store.
    pub fn store_message(&self, name: &str) -> Option<StoreMessage> {
        Level::of(self)?;
        let Some((word, rest)) = name.split_once(' ') else {
            return StoreMessage::WORDS.iter().find(|it| it.1 == name).map(|it| it.0);
        };

        let request = |verb, key| {
            Some(StoreMessage::Request(Operation { verb, object: self.used_key(key)? }))
        };
        match (word, rest.split_once(' ')) {
            ("READ", None) => request(Operation::READ, rest),
            ("WRITE", None) => request(Operation::WRITE, rest),
            ("UPDATE", None) => request(Operation::UPDATE, rest),
            ("READ", Some(_)) => {
                request(Operation::READ_FOR_UPDATE, rest.strip_suffix(FOR_UPDATE)?)
            }
            ("VALUE", None) => Some(StoreMessage::Value { key: self.used_key(rest)?, by: None }),
            ("VALUE", Some((key, writer))) => {
                let by = Some(self.named(writer.strip_prefix("by ")?)?);
                Some(StoreMessage::Value { key: self.used_key(key)?, by })
            }
            ("TS-REQ", None) => Some(StoreMessage::TimestampRequest(Point::named(rest)?)),
            ("TS", Some((point, time))) => {
                Some(StoreMessage::Timestamp(Point::named(point)?, time.parse().ok()?))
            }
            _ => None,
        }
    }

    /// Decodes the name of a record. Returns `None` unless the run is one of a built-in store.
    pub fn store_record(&self, name: &str) -> Option<StoreRecord> {
        Level::of(self)?;
        let client = || self.named(name.rsplit(' ').next()?);
        Some(match name.rsplit_once(' ').map_or((name, false), |(words, _)| (words, true)) {
            ("prepare", true) => StoreRecord::Prepared(client()?),
            ("commit", true) => StoreRecord::Ended(client()?, Decision::Commit),
            ("abort", true) => StoreRecord::Ended(client()?, Decision::Abort),
            ("restart", false) => StoreRecord::Restarted,
            ("commit", false) => StoreRecord::Commit,
            ("end", false) => StoreRecord::End,
            (words, _) => {
                StoreRecord::Issued(client()?, Point::named(words.strip_prefix("timestamp: ")?)?)
            }
        })
    }

    /// Decodes a fact of a shard. Returns `None` unless the run is one of a built-in store.
    pub fn store_fact(&self, fact: &Fact) -> Option<StoreFact> {
        Level::of(self)?;
        let key = |suffix| self.used_key(fact.name.strip_suffix(suffix)?);
        let client = |prefix| self.named(fact.name.strip_prefix(prefix)?);

        match fact.value {
            FactValue::Processes(who) => key(LOCKED_BY)
                .map(|key| StoreFact::LockedBy(key, who))
                .or_else(|| Some(StoreFact::AwaitedBy(key(AWAITED_BY)?, who))),
            FactValue::Number(time) => {
                let time = u8::try_from(time).ok()?;
                client(SNAPSHOT)
                    .map(|client| StoreFact::Snapshot(client, time))
                    .or_else(|| Some(StoreFact::CommittedAt(client(COMMITTED_AT)?, time)))
            }
            FactValue::Word(_) | FactValue::Spent(_) => None,
        }
    }

    /// Returns the key with this name among those that the script uses.
    fn used_key(&self, name: &str) -> Option<u8> {
        let mut keys = self.script.transactions.iter().flatten().map(|it| it.object);
        keys.find(|key| self.key_name(*key) == name)
    }
}
