//! Runs a program in another language as a protocol, by exchanging requests and replies with it.
//!
//! A handler that throws an exception, or whose reply is invalid, leaves its process *broken*, as
//! in a Lab program. A process whose request gets no reply halts too, but that is not a result:
//! drivers watch [`Replies::misses`](crate::program::wire::Replies::misses), and report no
//! verdict.

use alloc::{format, string::String, sync::Arc, vec::Vec};
use core::hash::{Hash, Hasher};

use coordinator_protocols::protocol::{
    self, Effect, Fact, FactValue, Input, Note, OutcomeStatus, Phase, Process, ProcessSet,
    Protocol, ProtocolInfo, Purpose, RecordInfo, Status, WorkOutcome,
};

use crate::program::{
    Program, SetupExt,
    wire::{self, ANY_EXTERNAL, Body, Failure, LogMode, Occasion, Reply, State},
};

/// The protocol that runs any program in another language.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct External;

type Cx<'a> = protocol::Context<'a, External>;
type Out = protocol::Outbox<External>;
type Message = Body<(Phase, Option<WorkOutcome>)>;
type Record = Body<Purpose>;

/// The volatile state of a process.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    /// The state after the last valid reply, if there was one.
    state: Option<Arc<State>>,
    halt: Option<Halt>,
    /// A bit for each timer that is running once the pending effects have happened, or none after a
    /// halt. The world's timers and pending effects determine it, so it adds no states to a search.
    timers: u64,
    /// The source line of the last handler, which is only displayed.
    line: Option<u32>,
}

impl PartialEq for Node {
    fn eq(&self, other: &Self) -> bool {
        (&self.state, &self.halt, self.timers) == (&other.state, &other.halt, other.timers)
    }
}

impl Eq for Node {}

impl Hash for Node {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.state, &self.halt, self.timers).hash(state);
    }
}

/// The reason why a process ignores input until it restarts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Halt {
    Broken(Arc<Failure>),
    NoReply,
}

/// Returns the failure for the first effect that a boot with an empty log must not have. No timer runs
/// yet, so `disarm` changes nothing, and is allowed.
fn forbidden_at_first_boot(effects: &[Effect<Message, Record>]) -> Option<Failure> {
    let (effect, does) = effects.iter().find_map(|effect| {
        let does = match effect {
            Effect::Disarm(_) => return None,
            Effect::Send { .. } => "sends a message",
            Effect::Force(_) => "calls `force`",
            Effect::Append(_) => "calls `append`",
            Effect::Perform(_) => "calls `perform`",
            Effect::Arm(_) => "calls `arm`",
            Effect::Note(_) => "reports an operation",
        };
        Some((effect, does))
    })?;

    let message = format!(
        "This process {does} when it boots with an empty log. Such a boot must not have effects, because the process \
         cannot tell its first start from a restart. Move the effects to the handler for `start`, and boot into a \
         state that can be final: `not involved` or `decided abort`."
    );
    Some(Failure { line: effect.line(), message })
}

impl protocol::Machine for External {
    type Config = ();
    type Node = Node;
    type Message = Message;
    type Record = Record;
    type Timer = u8;

    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Node {
        let request =
            wire::boot_request(&program_of(cx).declarations, cx.setup, cx.me, &given_log(cx, log));
        let mut node = Node { state: None, halt: None, timers: 0, line: None };

        match exchange(cx, request, 0) {
            reply if !log.is_empty() => node.apply(reply, out),
            // Nothing may happen before the transaction starts, so the failure is reported then.
            Err(halt) => node.halt = Some(halt),
            Ok(reply) => {
                if let Some(failure) = forbidden_at_first_boot(&reply.effects) {
                    node.halt = Some(Halt::Broken(Arc::new(failure)));
                } else {
                    (node.state, node.line) = (Some(reply.state.clone()), reply.line);
                }
            }
        }
        out.shift_broadcasts(cx.setup);
        node
    }

    fn step(cx: Cx<'_>, node: &mut Node, input: Input<Message, u8>, out: &mut Out) {
        let (Some(state), None) = (&node.state, &node.halt) else {
            if input == Input::Start {
                node.report_failure(out);
            }
            return;
        };

        let declarations = &program_of(cx).declarations;
        let request = wire::step_request(declarations, cx.setup, cx.me, &state.json, &input);

        let mut attempt = 0;
        if let Input::Timeout(timer) = input {
            attempt = timer.attempt;
            node.timers &= !bit(timer.kind);
        }
        node.apply(exchange(cx, request, attempt), out);
        out.shift_broadcasts(cx.setup);
    }

    fn status(_cx: Cx<'_>, node: &Node) -> Status {
        let unbooted = || Status {
            state: "HALTED".into(),
            outcome_status: OutcomeStatus::Undecided,
            locks: false,
            facts: Vec::new(),
        };
        let mut status = node.state.as_ref().map_or_else(unbooted, |it| it.status.clone());

        status.facts.extend(node.halt.as_ref().map(|halt| {
            let (name, text) = match halt {
                Halt::Broken(failure) => (Fact::ERROR, failure.message.clone()),
                Halt::NoReply => ("halted", String::from("the program's reply is not recorded")),
            };
            Fact::new(name, FactValue::Word(text.into()))
        }));
        status
    }

    fn awaits(_cx: Cx<'_>, node: &Node, timer: u8) -> ProcessSet {
        let awaits = node.state.as_ref().and_then(|it| it.awaits.get(usize::from(timer)));
        awaits.copied().unwrap_or_default()
    }
}

impl protocol::Hooks for External {
    fn variables(_cx: Cx<'_>, node: &Node) -> Vec<Fact> {
        node.state.as_deref().map_or_default(State::variables)
    }

    fn line(node: &Node) -> Option<u32> {
        node.line
    }
}

impl Protocol for External {
    const INFO: ProtocolInfo = ANY_EXTERNAL;

    /// Returns no processes, because they depend on the program (`Program::processes`).
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }
}

impl Node {
    fn apply(&mut self, reply: Result<Arc<Reply>, Halt>, out: &mut Out) {
        match reply.and_then(|reply| self.follow_timers(reply)) {
            Ok(reply) => {
                let Reply { state, effects, entry_notes, line, .. } = &*reply;
                out.effects_mut().extend_from_slice(effects);
                if self.state.as_ref().is_none_or(|it| it.status.state != state.status.state) {
                    out.effects_mut().extend(entry_notes.iter().copied().map(Effect::Note));
                }
                (self.state, self.line) = (Some(state.clone()), *line);
            }
            Err(halt) => {
                (self.halt, self.line) = (Some(halt), None);
                self.timers = 0;
                self.report_failure(out);
            }
        }
    }

    /// Records the timers that a reply starts and stops. Fails if `awaits` has failed for a timer
    /// that is left running.
    fn follow_timers(&mut self, reply: Arc<Reply>) -> Result<Arc<Reply>, Halt> {
        for effect in &reply.effects {
            match effect {
                Effect::Arm(timer) => self.timers |= bit(timer.kind),
                Effect::Disarm(kind) => self.timers &= !bit(*kind),
                _ => {}
            }
        }

        match reply.awaits_failures.iter().find(|(kind, _)| self.timers & bit(*kind) != 0) {
            Some((_, failure)) => Err(Halt::Broken(Arc::new(failure.clone()))),
            None => Ok(reply),
        }
    }

    fn report_failure(&self, out: &mut Out) {
        if let Some(Halt::Broken(failure)) = &self.halt {
            let line = failure.line.unwrap_or(0);
            out.note(Note::Broken { line, column: 0, why: "The program reported an error." });
        }
    }
}

/// Returns the bit of a timer. A greeting declares at most 64.
const fn bit(timer: u8) -> u64 {
    1 << timer
}

fn program_of(cx: Cx<'_>) -> &wire::External {
    let external = cx.setup.program().and_then(Program::external);
    external.expect("no scenario is built without its program")
}

/// Returns the records of a log that the program's greeting asks for.
fn given_log(cx: Cx<'_>, log: &[Record]) -> Vec<Record> {
    let (external, mut given) = (program_of(cx), Vec::new());
    for (place, record) in log.iter().enumerate() {
        if external.declarations.log != LogMode::Full && log[place + 1..].contains(record) {
            external.observe_omitted(&record.name());
        } else {
            given.push(record.clone());
        }
    }
    given
}

fn exchange(cx: Cx<'_>, request: String, attempt: u8) -> Result<Arc<Reply>, Halt> {
    let wire::External { declarations, replies, parsed, .. } = program_of(cx);
    // Ask even if the reply has been parsed, because its source records and limits each use.
    let text = replies.reply(&request).ok_or(Halt::NoReply)?;

    let occasion = Occasion { request, attempt, participants: cx.setup.participants };
    let reply = parsed.get(occasion, &text, || {
        let reply = Reply::parse(&text, declarations, (cx.setup, cx.me), attempt);
        reply.map(Arc::new).map_err(Arc::new)
    });
    reply.map_err(Halt::Broken)
}
