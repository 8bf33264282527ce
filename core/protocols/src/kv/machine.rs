//! Runs the client and the shard, which serve every level, as the locking store.

use super::{Config, Cx, KeyValue, Message, Node, Out, Record, Wait, client::Client, shard::Shard};
use crate::protocol::{Context, Input, Machine, Outbox, ProcessSet, Role, Status, tally::Tally};

impl Node {
    pub(super) fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        match cx.setup.processes[cx.me.index()].role {
            Role::Client => Self::Client(Client::boot(log, out)),
            _ => Self::Shard(Shard::boot(cx, log, out)),
        }
    }

    pub(super) fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match self {
            Self::Client(client) => client.step(cx, input, out),
            Self::Shard(shard) => shard.step(cx, input, out),
        }
    }

    pub(super) fn status(&self, cx: Cx<'_>) -> Status {
        match self {
            Self::Client(client) => client.status(cx),
            Self::Shard(shard) => shard.status(cx),
        }
    }

    pub(super) fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match self {
            Self::Client(client) => client.awaits(cx, timer),
            Self::Shard(_) => Shard::awaits(timer),
        }
    }

    pub(super) fn tally(&self, cx: Cx<'_>) -> Option<Tally> {
        match self {
            Self::Client(client) => client.tally(cx),
            Self::Shard(_) => None,
        }
    }
}

impl Machine for KeyValue {
    type Config = Config;
    type Node = Node;
    type Message = Message;
    type Record = Record;
    type Timer = Wait;

    fn boot(cx: Context<'_, Self>, log: &[Record], out: &mut Outbox<Self>) -> Node {
        run_shared(out, |out| Node::boot(cx.into(), log, out))
    }

    fn step(
        cx: Context<'_, Self>,
        node: &mut Node,
        input: Input<Message, Wait>,
        out: &mut Outbox<Self>,
    ) {
        run_shared(out, |out| node.step(cx.into(), input, out));
    }

    fn status(cx: Context<'_, Self>, node: &Node) -> Status {
        node.status(cx.into())
    }

    fn awaits(cx: Context<'_, Self>, node: &Node, timer: Wait) -> ProcessSet {
        node.awaits(cx.into(), timer)
    }
}

impl crate::protocol::Hooks for KeyValue {
    fn tally(cx: Context<'_, Self>, node: &Node, _awaited: ProcessSet) -> Option<Tally> {
        node.tally(cx.into())
    }
}

impl<'a> From<Context<'a, KeyValue>> for Cx<'a> {
    fn from(Context { me, setup, config }: Context<'a, KeyValue>) -> Self {
        Self { me, setup, level: config.level(), locking: *config, skips_read_wait: false }
    }
}

/// Runs a handler that both stores share. Its outbox differs from `out` only in the machine's type.
fn run_shared<T>(out: &mut Outbox<KeyValue>, handler: impl FnOnce(&mut Out) -> T) -> T {
    let mut shared = Out::default();
    let result = handler(&mut shared);
    out.effects_mut().extend(shared.drain());
    result
}
