//! The messages and records that the client and the shard use at every level.
//!
//! These types extend [`Message`] and [`Record`] with what multiple versions need. The locking
//! store uses only their `Plain` variants, without timestamps.

use alloc::{borrow::Cow, format};

use super::{Message, Record, keys::released_name};
use crate::{
    protocol::{MessageInfo, Phase, ProcessId, Purpose, RecordInfo, Setup, WorkOutcome},
    vocabulary::store::{Point, StoreMessage},
};

/// A point in logical time. Each transaction takes at most two, so a byte is enough.
pub(super) type Timestamp = u8;

/// A message at any level.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Packet {
    /// A message of the locking store. With a timestamp service, a request carries the
    /// transaction's start timestamp, and COMMIT its commit timestamp.
    Plain(Message, Option<Timestamp>),
    /// An instruction to abort, because the row has a version that was committed after the
    /// snapshot.
    Conflict,
    /// A request for a timestamp.
    TimestampRequest(Point),
    /// A timestamp.
    Timestamp(Point, Timestamp),
}

/// A log record at any level.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Entry {
    /// A record of the locking store. With a timestamp service, a prepare record holds the
    /// transaction's start timestamp, and a commit record its commit timestamp.
    Plain(Record, Option<Timestamp>),
    /// The service has issued the next timestamp to this client.
    Issued(ProcessId, Point),
}

impl From<Message> for Packet {
    fn from(message: Message) -> Self {
        Self::Plain(message, None)
    }
}

impl From<Record> for Entry {
    fn from(record: Record) -> Self {
        Self::Plain(record, None)
    }
}

impl Packet {
    fn meaning(&self) -> StoreMessage {
        match *self {
            Self::Plain(ref message, _) => message.meaning(),
            Self::Conflict => StoreMessage::Conflict,
            Self::TimestampRequest(point) => StoreMessage::TimestampRequest(point),
            Self::Timestamp(point, time) => StoreMessage::Timestamp(point, time),
        }
    }
}

impl MessageInfo for Packet {
    fn name(&self) -> Cow<'static, str> {
        self.meaning().name(&released_name).into()
    }

    fn name_in(&self, setup: &Setup) -> Cow<'static, str> {
        self.meaning().name(&|key| setup.key_name(key)).into()
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Plain(message, _) => message.phase(),
            Self::Conflict | Self::TimestampRequest(_) | Self::Timestamp(..) => Phase::Forward,
        }
    }

    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::Plain(message, _) => message.vote(),
            Self::Conflict | Self::TimestampRequest(_) | Self::Timestamp(..) => None,
        }
    }
}

impl RecordInfo for Entry {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Plain(record, _) => record.name(),
            Self::Issued(client, point) => {
                format!("timestamp: {} T{}", point.name(), client.0 + 1).into()
            }
        }
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Plain(record, _) => record.purpose(),
            Self::Issued(..) => Purpose::Progress,
        }
    }
}
