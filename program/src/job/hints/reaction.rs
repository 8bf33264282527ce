//! Splits a counterexample into reactions, with the facts that hints can test.

use std::collections::BTreeSet;

use coordinator_engine::{
    event::{Event, Planned},
    snapshot::Snapshot,
    trace::Trace,
};
use coordinator_protocols::protocol::{Phase, ProcessId, ProtocolFamily, Role, WorkOutcome};

/// One input of a process, and the effects of its handler. Messages and records are named without
/// their fields.
#[derive(Default)]
pub(super) struct Reaction<'a> {
    pub(super) role: &'static str,
    /// The name of the process, and the cursor after the step in which it gets the input.
    pub(super) place: (&'a str, u32),
    /// The state before the input.
    pub(super) state: &'a str,
    /// The name of a message, the outcome of local work, `start`, `boot` or `timeout`.
    pub(super) input: &'a str,
    /// The role of the input's sender.
    pub(super) sender_role: Option<&'static str>,
    /// The records in the log before the input.
    pub(super) log: Vec<&'a str>,
    /// Whether local work is running when the input arrives.
    pub(super) is_busy: bool,
    /// Each message that was sent, with the records that were on disk at that time.
    pub(super) sent: Vec<(&'a str, Vec<&'a str>)>,
    /// Whether the process crashes during this reaction or later.
    pub(super) precedes_crash: bool,
    /// For each other participant from which a message like the input has not arrived since the
    /// last crash, the messages that have.
    pub(super) missing: Vec<Vec<&'a str>>,
    /// Whether a message like the input has arrived twice from one process since the last crash.
    pub(super) has_repeat: bool,
    /// The sender of the input.
    sender: Option<ProcessId>,
    /// The receiver of the process's last message before the input, not counting receipts.
    last_receiver: Option<ProcessId>,
    /// The participants, without this process.
    peers: Vec<ProcessId>,
    plan: &'a [Planned],
    /// The number of effects of the plan that were carried out.
    done: usize,
    end: End<'a>,
}

/// A process after a reaction.
#[derive(Clone, Copy, Default)]
pub(super) struct End<'a> {
    pub(super) state: &'a str,
    pub(super) has_timer: bool,
}

impl<'a> Reaction<'a> {
    /// Returns the reactions of a run that starts from `initial`, grouped by process.
    pub(super) fn all(trace: &'a Trace, initial: &'a Snapshot) -> Vec<Self> {
        let of_process = |id: ProcessId| {
            let state = &initial.processes[id.index()].status.state;
            let mut history = History { state, ..History::default() };
            for step in 0..trace.len() {
                history.cursor = step + 1;
                for event in trace.events_of(step) {
                    if event.process() == Some(id) || *event == Event::Began {
                        history.add(trace, id, event);
                    }
                }
            }
            history.reactions
        };
        trace.setup.ids().flat_map(of_process).collect()
    }

    /// Returns the process after the reaction, or `None` if the reaction was interrupted.
    pub(super) fn end(&self) -> Option<End<'a>> {
        (self.done == self.plan.len()).then_some(self.end)
    }

    /// Returns the messages that the handler sends, including those that a crash prevented.
    pub(super) fn sends(&self) -> impl Iterator<Item = (&'a str, ProcessId)> {
        self.plan.iter().filter_map(|effect| match effect {
            Planned::Send { to, name } => Some((without_fields(name), *to)),
            _ => None,
        })
    }

    /// Returns the records that the handler writes, including those that a crash prevented.
    pub(super) fn writes(&self) -> impl Iterator<Item = &'a str> {
        self.plan.iter().filter_map(|effect| match effect {
            Planned::Write { name, .. } => Some(without_fields(name)),
            _ => None,
        })
    }

    pub(super) fn performs(&self) -> bool {
        self.plan.iter().any(|effect| matches!(effect, Planned::Work(_)))
    }

    /// Returns whether the handler sends a message to every other participant, except perhaps the
    /// input's sender.
    pub(super) fn broadcasts(&self, message: &str) -> bool {
        let gets_it = |peer: &ProcessId| self.sends().any(|it| it == (message, *peer));
        self.peers.iter().all(|peer| gets_it(peer) || self.sender == Some(*peer))
    }

    /// Returns whether the input is a message from a process other than the receiver of the last
    /// message.
    pub(super) fn is_stale(&self) -> bool {
        self.sender.zip(self.last_receiver).is_some_and(|(sender, last)| sender != last)
    }

    /// Returns whether the handler sends to a process other than the receiver of the last message.
    pub(super) fn redirects(&self) -> bool {
        self.last_receiver.is_some_and(|last| self.sends().any(|(_, to)| to != last))
    }
}

/// The part of a run that one process has seen so far.
#[derive(Default)]
struct History<'a> {
    reactions: Vec<Reaction<'a>>,
    cursor: u32,
    state: &'a str,
    log: Vec<&'a str>,
    /// The number of records that are on disk.
    stable: usize,
    timers: BTreeSet<u8>,
    running_work: usize,
    /// The name and sender of each message that has arrived since the last crash.
    received: BTreeSet<(&'a str, ProcessId)>,
    /// The names of those that have arrived twice from one sender.
    repeated: BTreeSet<&'a str>,
    last_receiver: Option<ProcessId>,
}

impl<'a> History<'a> {
    fn add(&mut self, trace: &'a Trace, id: ProcessId, event: &'a Event) {
        match event {
            Event::Began => self.begin(trace, id, "start", None),
            Event::Recovered { .. } => self.begin(trace, id, "boot", None),
            Event::TimedOut { timer, .. } => {
                self.timers.remove(&timer.kind);
                self.begin(trace, id, "timeout", None);
            }
            Event::WorkBegan { .. } => self.running_work += 1,
            Event::WorkEnded { outcome, .. } => {
                self.running_work = self.running_work.saturating_sub(1);
                self.begin(trace, id, name_of(*outcome), None);
            }
            Event::Received { message, .. } => {
                let message = &trace.messages[message.index()];
                let name = without_fields(&message.name);
                if !self.received.insert((name, message.from)) {
                    self.repeated.insert(name);
                }
                self.begin(trace, id, name, Some(message.from));
            }
            Event::Crashed { lost_records, .. } => return self.crash(*lost_records as usize),
            Event::Changed { status, .. } => self.state = &status.state,
            Event::Armed { timer, .. } => _ = self.timers.insert(timer.kind),
            Event::Disarmed { kind, .. } => _ = self.timers.remove(kind),
            Event::Wrote { name, forced, .. } => {
                self.log.push(without_fields(name));
                self.stable = if *forced { self.log.len() } else { self.stable };
            }
            Event::Sent { to, phase, .. } if *phase != Phase::Receipt => {
                self.last_receiver = Some(*to);
            }
            Event::Sent { .. } | Event::Planned { .. } => {}
            _ => return,
        }

        let Some(reaction) = self.reactions.last_mut() else { return };
        reaction.end = End { state: self.state, has_timer: !self.timers.is_empty() };
        match event {
            Event::Planned { plan, .. } => reaction.plan = plan,
            Event::Sent { name, .. } => {
                reaction.sent.push((without_fields(name), self.log[..self.stable].to_vec()));
                reaction.done += 1;
            }
            Event::Wrote { .. } | Event::WorkBegan { .. } => reaction.done += 1,
            _ => {}
        }
    }

    fn begin(
        &mut self,
        trace: &'a Trace,
        id: ProcessId,
        input: &'a str,
        sender: Option<ProcessId>,
    ) {
        let role = |id: ProcessId| trace.setup.processes[id.index()].role;
        let role_name = |id| match (trace.scenario.info().family, role(id)) {
            (ProtocolFamily::Transactions, Role::Participant) => "shard",
            (_, Role::Bus) => "bus",
            (_, role) => role.name(),
        };

        let peers: Vec<_> =
            trace.setup.ids().filter(|it| *it != id && role(*it) == Role::Participant).collect();
        let received_from = |peer: &ProcessId| -> Vec<&str> {
            self.received.iter().filter(|(_, from)| from == peer).map(|(name, _)| *name).collect()
        };
        let is_missing = |received: &Vec<&str>| sender.is_some() && !received.contains(&input);
        let missing = peers.iter().map(received_from).filter(is_missing).collect();

        self.reactions.push(Reaction {
            role: role_name(id),
            place: (trace.setup.name(id), self.cursor),
            state: self.state,
            input,
            sender_role: sender.map(role_name),
            log: self.log.clone(),
            is_busy: self.running_work > 0,
            missing,
            has_repeat: self.repeated.contains(input),
            sender,
            last_receiver: self.last_receiver,
            peers,
            ..Reaction::default()
        });
    }

    fn crash(&mut self, lost_records: usize) {
        self.log.truncate(self.log.len().saturating_sub(lost_records));
        self.stable = self.log.len();
        self.timers.clear();
        self.received.clear();
        self.repeated.clear();
        self.running_work = 0;
        self.reactions.iter_mut().for_each(|reaction| reaction.precedes_crash = true);
    }
}

/// Returns the type of a message or record, given a label such as `DO(0)`.
fn without_fields(label: &str) -> &str {
    label.split_once('(').map_or(label, |(name, _)| name)
}

const fn name_of(outcome: WorkOutcome) -> &'static str {
    match outcome {
        WorkOutcome::Done => "done",
        WorkOutcome::ReadOnly => "read",
        WorkOutcome::Refused => "refused",
        WorkOutcome::Failed => "failed",
    }
}
