//! The store at three isolation levels that keep several versions of each key, so that readers take
//! no locks.
//!
//! - **BBG**: Berenson, Bernstein, Gray, Melton, E. O'Neil, P. O'Neil, "A Critique of ANSI SQL
//!   Isolation Levels", SIGMOD 1995, for snapshot isolation.
//! - **PG**: the `PostgreSQL` manual, "Transaction Isolation", for read committed and for the rule
//!   that the first updater wins.
//! - **PD**: Peng, Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
//!   Notifications", OSDI 2010 (Percolator), for the timestamp service and the reader's wait.
//!
//! The client, the shard and the commit are those of the [locking store](super). At every level, a
//! write or a read `FOR UPDATE` locks its key until the transaction ends, and a timeout resolves
//! deadlocks.
//!
//! **Read committed.** A read returns the transaction's own write, or else the latest version that
//! the shard has committed.
//!
//! **Snapshot per shard.** A shard takes a snapshot when the transaction's first statement arrives
//! there, and reads return the versions in it. A statement that needs the lock fails with CONFLICT
//! as soon as its key has a committed version that is not in the snapshot.
//!
//! **Snapshot.** The client asks a service for a start timestamp before its first statement, and
//! for a commit timestamp after the last vote. Its snapshot holds the versions with an earlier
//! commit timestamp. A shard does not know the commit timestamp of a prepared writer, so a reader
//! that started after that writer waits for its outcome. A writer that is not prepared yet will get
//! a later timestamp than any reader that has already arrived.

mod info;
mod options;
mod timestamps;

use alloc::vec::Vec;

use options::{Config, Mistake};
use timestamps::Timestamps;

use super::{Cx, Message, Out, Record, Wait, options::Deadlock};
use crate::protocol::{
    Context, Input, Level, Machine, Process, ProcessSet, Protocol, ProtocolInfo, Role, Status,
    tally::Tally,
};

/// The multiversion key-value store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Multiversion;

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    /// The state of a client or a shard.
    Store(super::Node),
    /// The state of the timestamp service.
    Timestamps(Timestamps),
}

impl Machine for Multiversion {
    type Config = Config;
    type Node = Node;
    type Message = Message;
    type Record = Record;
    type Timer = Wait;

    fn boot(cx: Context<'_, Self>, log: &[Record], out: &mut Out) -> Node {
        match cx.process().role {
            Role::TimestampService => Node::Timestamps(Timestamps::boot(log)),
            _ => Node::Store(super::Node::boot(cx.into(), log, out)),
        }
    }

    fn step(cx: Context<'_, Self>, node: &mut Node, input: Input<Message, Wait>, out: &mut Out) {
        match node {
            Node::Store(node) => node.step(cx.into(), input, out),
            Node::Timestamps(service) => service.step(&input, out),
        }
    }

    fn status(cx: Context<'_, Self>, node: &Node) -> Status {
        match node {
            Node::Store(node) => node.status(cx.into()),
            Node::Timestamps(service) => service.status(),
        }
    }

    fn awaits(cx: Context<'_, Self>, node: &Node, timer: Wait) -> ProcessSet {
        match node {
            Node::Store(node) => node.awaits(cx.into(), timer),
            Node::Timestamps(_) => ProcessSet::EMPTY,
        }
    }

    fn forget_display(node: &mut Node) {
        if let Node::Store(super::Node::Client(client)) = node {
            client.forget_display();
        }
    }
}

impl crate::protocol::Hooks for Multiversion {
    fn tally(cx: Context<'_, Self>, node: &Node, _awaited: ProcessSet) -> Option<Tally> {
        match node {
            Node::Store(node) => node.tally(cx.into()),
            Node::Timestamps(_) => None,
        }
    }
}

impl Protocol for Multiversion {
    const INFO: ProtocolInfo = info::INFO;

    fn processes(config: &Config, participants: u8) -> Vec<Process> {
        let mut processes = super::shards(participants);
        if config.isolation.level() == Level::Snapshot {
            let role = Role::TimestampService;
            processes.push(Process { name: "ts".into(), role, host: participants + 1 });
        }
        processes
    }

    fn level(config: &Config) -> Option<Level> {
        Some(config.isolation.level())
    }
}

impl<'a> From<Context<'a, Multiversion>> for Cx<'a> {
    fn from(Context { me, setup, config }: Context<'a, Multiversion>) -> Self {
        Self {
            me,
            setup,
            level: config.isolation.level(),
            locking: super::Config { deadlock: Deadlock::Timeout, mistake: None },
            skips_read_wait: config.makes(Mistake::NoReadWait),
        }
    }
}
