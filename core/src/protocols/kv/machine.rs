//! Runs the client and the shard, which serve every level, as the locking store.

use alloc::vec::Vec;

use super::{
    Config, Cx, KeyValue, Message, Node, Out, Record, Wait,
    client::Client,
    shard::Shard,
    wire::{Entry, Packet},
};
use crate::protocol::{
    Context, Effect, Input, Machine, Outbox, ProcessSet, Role, Status, tally::Tally,
};

impl Node {
    pub(super) fn boot(cx: Cx<'_>, log: &[Entry], out: &mut Out) -> Self {
        match cx.setup.processes[cx.me.index()].role {
            Role::Client => Self::Client(Client::boot(log, out)),
            _ => Self::Shard(Shard::boot(cx, log, out)),
        }
    }

    pub(super) fn step(&mut self, cx: Cx<'_>, input: Input<Packet, Wait>, out: &mut Out) {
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
        let log: Vec<Entry> = log.iter().cloned().map(Entry::from).collect();
        with_plain_effects(out, |out| Node::boot(cx.into(), &log, out))
    }

    fn step(
        cx: Context<'_, Self>,
        node: &mut Node,
        input: Input<Message, Wait>,
        out: &mut Outbox<Self>,
    ) {
        let input = match input {
            Input::Start => Input::Start,
            Input::Message { from, message } => Input::Message { from, message: message.into() },
            Input::Finished { work, outcome } => Input::Finished { work, outcome },
            Input::Timeout(timer) => Input::Timeout(timer),
        };
        with_plain_effects(out, |out| node.step(cx.into(), input, out));
    }

    fn status(cx: Context<'_, Self>, node: &Node) -> Status {
        node.status(cx.into())
    }

    fn awaits(cx: Context<'_, Self>, node: &Node, timer: Wait) -> ProcessSet {
        node.awaits(cx.into(), timer)
    }

    fn tally(cx: Context<'_, Self>, node: &Node, _awaited: ProcessSet) -> Option<Tally> {
        node.tally(cx.into())
    }
}

impl<'a> From<Context<'a, KeyValue>> for Cx<'a> {
    fn from(Context { me, setup, config }: Context<'a, KeyValue>) -> Self {
        Self { me, setup, level: config.level(), locking: *config, skips_read_wait: false }
    }
}

/// Runs a handler, and converts its effects to the messages and records of the locking store.
fn with_plain_effects<T>(out: &mut Outbox<KeyValue>, handler: impl FnOnce(&mut Out) -> T) -> T {
    let mut general = Out::default();
    let result = handler(&mut general);
    out.effects_mut().extend(general.drain().map(|effect| match effect {
        Effect::Send { to, message: Packet::Plain(message, None), again } => {
            Effect::Send { to, message, again }
        }
        Effect::Force(Entry::Plain(record, None)) => Effect::Force(record),
        Effect::Append(Entry::Plain(record, None)) => Effect::Append(record),
        Effect::Perform(work) => Effect::Perform(work),
        Effect::Arm(timer) => Effect::Arm(timer),
        Effect::Disarm(kind) => Effect::Disarm(kind),
        Effect::Note(note) => Effect::Note(note),
        Effect::Send { .. } | Effect::Force(_) | Effect::Append(_) => {
            unreachable!("the locking store has no snapshots")
        }
    }));
    result
}
