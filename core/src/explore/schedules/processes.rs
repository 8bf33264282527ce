//! Exposes a protocol's processes to the search through interned states and messages. This module and [`replay`] are
//! the only parts of the search that are compiled for each protocol.

use alloc::vec::Vec;

use super::{ScheduleStep, interner::Interner, pauses};
use crate::{
    event::Event,
    explore::{query::Query, replay},
    fault::{Budget, DiskFault, Fault},
    protocol::{
        AttemptHorizons, Context, Effect, Input, Names, OutcomeStatus, ProcessId, ProcessSet,
        Protocol, Reached, Setup, Status, Work, WorkOutcome,
    },
    scenario::{Invalid, Scenario},
    snapshot::Rival,
    world::{Action, Node, World},
};

/// A message in flight. Two envelopes are equal if they have the same sender, receiver and content.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Envelope<M> {
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The content.
    pub message: M,
}

/// An event applied to a single process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stimulus {
    /// The process executes its next effect.
    Advance,
    /// The message with this id arrives.
    Receive(u32),
    /// Local work ends.
    Finish(Work, WorkOutcome),
    /// A timer fires.
    Fire(u8),
    /// The process crashes, keeping or losing its lazy records.
    Stop {
        /// Whether the lazy records had reached the disk.
        kept: bool,
    },
    /// The process restarts.
    Restart,
    /// Another transaction asks for its rows.
    Rival,
    /// A disk fault occurs, which may stop the process.
    Disk(DiskFault),
    /// The lazy records reach the disk.
    Flush,
    /// The system is idle, so that its armed timers become overdue.
    Wait,
}

/// The response of a process to a stimulus.
pub(super) struct Reaction {
    /// The id of the new state.
    pub(super) node: u32,
    /// The ids of the messages sent, in order.
    pub(super) sent: Vec<u32>,
    /// The observable events.
    pub(super) events: Vec<Event>,
}

/// The protocol-independent part of a process's state.
pub(super) struct NodeView {
    pub(super) activity: Activity,
    pub(super) in_doubt: bool,
    pub(super) status: Status,
    /// The local work in progress.
    pub(super) work: Vec<Work>,
    /// The kinds of the armed timers.
    pub(super) timers: Vec<u8>,
    /// The kinds of the timers that were already armed when the system was last idle.
    pub(super) overdue: Vec<u8>,
    /// The kinds of the timers that have stayed armed from one idle moment to the next, if any timer is shorter.
    pub(super) survivors: Vec<u8>,
    /// The kinds of the armed timers that are not backing off.
    pub(super) steady: Vec<u8>,
    /// Whether the next write is forced, or `None` if the next effect is not a write.
    pub(super) next_write_is_forced: Option<bool>,
    /// The number of records in the log.
    pub(super) records: usize,
    /// Whether a crash would lose any records.
    pub(super) lazy: bool,
    pub(super) rival: Rival,
}

/// The readiness of a process for input.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Activity {
    /// The process has crashed.
    Down,
    /// The process can accept input.
    Idle,
    /// The process has pending effects.
    Busy,
    /// The process has pending effects, but others may act first.
    Paused,
}

/// The type-erased processes of a run. States and messages are numbered from zero in order of discovery.
pub(super) trait Processes {
    /// Begins the transaction, and returns the state id of each process and the resulting events.
    fn begin(&mut self, setup: &Setup) -> (Vec<u32>, Vec<Event>);
    /// Returns the reaction to a stimulus, or `None` for a disk fault that is impossible in this state. Any other
    /// stimulus must be enabled.
    fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        stimulus: Stimulus,
    ) -> Option<Reaction>;
    /// Returns the processes whose replies a timer of this kind awaits in this state.
    fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet;
    /// Returns the state with this id, or `None` if the id is unassigned.
    fn node(&self, number: usize) -> Option<NodeView>;
    /// Returns the sender and receiver of a message, or `None` if its id is unassigned.
    fn ends(&self, number: usize) -> Option<(ProcessId, ProcessId)>;
    /// Returns the id of a state after renaming processes.
    fn renamed_node(&mut self, node: u32, names: &Names) -> u32;
    /// Returns the id of a message after renaming processes.
    fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32;
    /// Returns a scenario that replays these steps and then continues normally.
    fn scenario(&self, query: &Query, steps: &[ScheduleStep]) -> Result<Scenario, Invalid>;
    /// Returns the coverage of the Lab program so far.
    fn reached(&self) -> &Reached;
    /// Returns the approximate memory use in bytes.
    fn bytes(&self) -> u64;
}

/// A process, and the scheduling state that a search keeps with it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Local<P: Protocol> {
    node: Node<P>,
    is_paused: bool,
    overdue: Vec<u8>,
    survivors: Vec<u8>,
}

impl<P: Protocol> Local<P> {
    fn timers(&self) -> Vec<u8> {
        self.node.running.iter().flat_map(|it| &it.timers).map(|timer| timer.kind).collect()
    }

    /// Marks the armed timers after the system has been idle.
    fn wait(&mut self, setup: &Setup) {
        let timers = setup.program.as_ref().map_or(&[][..], |it| &it.info().timers);
        let is_long =
            |kind: &u8| timers.iter().any(|it| it.timeouts < timers[usize::from(*kind)].timeouts);
        self.survivors = self.overdue.iter().copied().filter(is_long).collect();
        self.overdue = self.timers();
    }

    /// Updates the scheduling state after the process has reacted.
    fn follow(&mut self, setup: &Setup, stimulus: Stimulus, events: &[Event]) {
        let armed = self.timers();
        let is_restarted = |kind| {
            events.iter().any(|it| matches!(it, Event::Armed { timer, .. } if timer.kind == kind))
        };
        self.overdue.retain(|kind| armed.contains(kind) && !is_restarted(*kind));
        self.survivors.retain(|kind| self.overdue.contains(kind));
        if !matches!(stimulus, Stimulus::Rival | Stimulus::Flush) {
            self.is_paused = setup.program.is_some() && pauses(events, &self.node);
        }
    }
}

/// The processes of a run of one protocol.
pub(super) struct ProcessesOf<P: Protocol> {
    nodes: Interner<Local<P>>,
    /// The size of the logs and pending work of all states, which a protocol may let grow without a bound.
    log_bytes: u64,
    horizons: AttemptHorizons,
    /// Whether duplicate records can be dropped. Unless its log is rolled back, a Lab program reads only the latest.
    removes_repeats: bool,
    envelopes: Interner<Envelope<P::Message>>,
    reached: Reached,
    /// A scratch world for computing transitions.
    bench: World<P>,
}

impl<P: Protocol> ProcessesOf<P> {
    pub(super) fn new(setup: &Setup, budget: &Budget) -> Self {
        Self {
            nodes: Interner::new(),
            log_bytes: 0,
            horizons: setup.attempt_horizons(),
            removes_repeats: setup.program.is_some() && budget.log_restores == 0,
            envelopes: Interner::new(),
            reached: Reached::new(),
            bench: World::new(setup),
        }
    }

    /// Interns the state of a process and returns its id.
    fn node_number(&mut self, mut local: Local<P>) -> u32 {
        if let Some(running) = &mut local.node.running {
            running.cap_attempts(&self.horizons);
            running.timers.sort_unstable();
        }
        if self.removes_repeats {
            local.node.log.remove_repeats();
        }
        let records = size_of_val(local.node.log.records())
            + local.node.running.as_ref().map_or(0, |it| size_of_val(&*it.work));
        let known = self.nodes.len();
        let number = self.nodes.number(local);
        self.log_bytes += (records * (self.nodes.len() - known)) as u64;
        number
    }

    /// Returns the parts of a Lab program that a stimulus executes.
    fn reached_by(&self, cx: Context<'_, P>, node: u32, stimulus: Stimulus) -> Reached {
        let node = &self.nodes.value(node).node;
        let input = match (stimulus, &node.running) {
            _ if cx.setup.program.is_none() => None,
            (Stimulus::Restart, None) => return P::reached_by_boot(cx, node.log.records()),
            (Stimulus::Receive(envelope), Some(_)) => {
                let Envelope { from, message, .. } = self.envelopes.value(envelope).clone();
                Some(Input::Message { from, message })
            }
            (Stimulus::Finish(work, outcome), Some(_)) => Some(Input::Finished { work, outcome }),
            (Stimulus::Fire(kind), Some(running)) => {
                let timer = running.timers.iter().find(|timer| timer.kind == kind);
                timer.map(|timer| Input::Timeout(timer.typed()))
            }
            _ => None,
        };
        match (input, &node.running) {
            (Some(input), Some(running)) => P::reached_by_step(cx, &running.state, &input),
            _ => Reached::new(),
        }
    }
}

impl<P: Protocol> Processes for ProcessesOf<P> {
    fn begin(&mut self, setup: &Setup) -> (Vec<u32>, Vec<Event>) {
        let mut world = self.bench.clone();
        for id in setup.ids() {
            if let Some(running) = &world.node(id).running {
                let cx = Context::new(setup, id);
                self.reached.extend(P::reached_by_step(cx, &running.state, &Input::Start));
            }
        }
        let mut events: Vec<Event> = Vec::new();
        let begun = world.apply(setup, &Action::Begin, &mut events);
        debug_assert!(begun.is_ok(), "every world begins once");
        let local = |id| Local {
            node: world.node(id).clone(),
            is_paused: false,
            overdue: Vec::new(),
            survivors: Vec::new(),
        };
        (setup.ids().map(|id| self.node_number(local(id))).collect(), events)
    }

    fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        stimulus: Stimulus,
    ) -> Option<Reaction> {
        let mut world = self.bench.clone();
        let reached = self.reached_by(Context::new(setup, id), node, stimulus);
        self.reached.extend(reached);
        let mut local = self.nodes.value(node).clone();
        world.put(id, local.node.clone());
        let mut events: Vec<Event> = Vec::new();
        let action = match stimulus {
            Stimulus::Advance => Action::Advance(id),
            Stimulus::Receive(envelope) => {
                let Envelope { from, to, message } = self.envelopes.value(envelope).clone();
                Action::Deliver(world.put_in_flight(from, to, message))
            }
            Stimulus::Finish(work, outcome) => Action::Finish(id, work, outcome),
            Stimulus::Fire(kind) => Action::Fire(id, kind),
            Stimulus::Stop { kept } => {
                if kept {
                    // Whether there was anything to keep is the asker's to know.
                    let _ = world.apply(setup, &Action::Fault(Fault::Flush(id)), &mut events);
                }
                alone(&mut world, setup, id);
                Action::Fault(Fault::Crash(id))
            }
            Stimulus::Wait => {
                local.wait(setup);
                return Some(Reaction { node: self.node_number(local), sent: Vec::new(), events });
            }
            Stimulus::Flush => Action::Fault(Fault::Flush(id)),
            Stimulus::Restart => Action::Fault(Fault::Recover(id)),
            Stimulus::Rival => Action::Fault(Fault::Rival(id)),
            Stimulus::Disk(fault) => {
                alone(&mut world, setup, id);
                Action::Fault(fault.widened())
            }
        };
        let done = world.apply(setup, &action, &mut events);
        if done.is_err() && matches!(stimulus, Stimulus::Disk(_)) {
            return None;
        }
        debug_assert!(done.is_ok(), "only what can happen is tried out: {action:?}, {done:?}");
        let sent = world.network().flights().iter().map(|flight| Envelope {
            from: flight.from,
            to: flight.to,
            message: flight.message.clone(),
        });
        let sent = sent.map(|envelope| self.envelopes.number(envelope)).collect();
        local.node = world.node(id).clone();
        local.follow(setup, stimulus, &events);
        Some(Reaction { node: self.node_number(local), sent, events })
    }

    fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet {
        let running = self.nodes.value(node).node.running.as_ref();
        running.map_or(ProcessSet::EMPTY, |running| running.awaits(setup, id, kind))
    }

    fn node(&self, number: usize) -> Option<NodeView> {
        let local @ Local { node, .. } = self.nodes.get(number)?;
        let running = node.running.as_ref();
        Some(NodeView {
            activity: match running.map(|running| running.queue.is_empty()) {
                None => Activity::Down,
                Some(true) => Activity::Idle,
                Some(false) if local.is_paused => Activity::Paused,
                Some(false) => Activity::Busy,
            },
            in_doubt: running.is_some() && node.status.outcome_status == OutcomeStatus::InDoubt,
            status: node.status.clone(),
            work: running.map(|running| running.work.clone()).unwrap_or_default(),
            timers: local.timers(),
            overdue: local.overdue.clone(),
            survivors: local.survivors.clone(),
            steady: running
                .iter()
                .flat_map(|it| &it.timers)
                .filter(|it| it.attempt == 0)
                .map(|it| it.kind)
                .collect(),
            next_write_is_forced: match node.next_effect() {
                Some(Effect::Force(_)) => Some(true),
                Some(Effect::Append(_)) => Some(false),
                _ => None,
            },
            records: node.log.records().len(),
            lazy: node.log.stable() < node.log.records().len(),
            rival: node.rival,
        })
    }

    fn ends(&self, number: usize) -> Option<(ProcessId, ProcessId)> {
        self.envelopes.get(number).map(|envelope| (envelope.from, envelope.to))
    }

    fn renamed_node(&mut self, node: u32, names: &Names) -> u32 {
        let mut local = self.nodes.value(node).clone();
        local.node.rename(names);
        self.node_number(local)
    }

    fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32 {
        let Envelope { from, to, mut message } = self.envelopes.value(envelope).clone();
        P::rename_message(&mut message, names);
        self.envelopes.number(Envelope { from: names.of(from), to: names.of(to), message })
    }

    fn scenario(&self, query: &Query, steps: &[ScheduleStep]) -> Result<Scenario, Invalid> {
        let envelope = |number: &u32| self.envelopes.value(*number).clone();
        replay::scenario::<P>(
            query,
            query.scenario.program.is_some(),
            steps.iter().map(|step| step.map_message(envelope)),
        )
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }

    fn bytes(&self) -> u64 {
        // What states point to is taken to be as much again.
        2 * (self.nodes.bytes() + self.log_bytes) + self.envelopes.bytes()
    }
}

/// Marks as down all other processes that could crash together with this one.
fn alone<P: Protocol>(world: &mut World<P>, setup: &Setup, id: ProcessId) {
    for other in setup.ids().filter(|other| *other != id) {
        world.take_down(other);
    }
}
