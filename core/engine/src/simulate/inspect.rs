//! Replays the run of a program to read what its trace omits: the lines of handlers and of pending
//! effects, and the empty variables.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    vec,
    vec::Vec,
};

use coordinator_protocols::protocol::{
    Context, Effect, Erased, Fact, Hooks, Input, Note, ProcessId, ProcessSet, Setup,
};

use super::Simulation;
use crate::{
    event::Event,
    fault::Fault,
    program::{self, Program, Reached, SetupExt, wire::Exchange},
    scenario::{MAX_STEPS, Scenario, first_run},
    trace::Trace,
    world::{Action, World, planned},
};

/// Returns the action of each step of a program's run, and nothing for another run.
fn actions(trace: &Trace) -> Vec<(u32, Action)> {
    if !trace.setup.has_source() {
        return Vec::new();
    }
    let mut simulation = Simulation::new(&trace.scenario);
    simulation.play();
    simulation.actions
}

/// Plays at most this number of steps, and does not determine the blocked processes, so the trace
/// has no valid verdict.
pub fn simulate_prefix(scenario: &Scenario, max_steps: u32) -> Trace {
    let mut simulation =
        Simulation { max_steps: max_steps.min(MAX_STEPS), ..Simulation::new(scenario) };
    simulation.trace.end = simulation.play();
    simulation.trace
}

/// Simulates [`first_run`], without linking the code that only designs need.
pub fn simulate_first_run() -> Trace {
    let scenario = first_run();
    let mut simulation = Simulation::new(&scenario);
    simulation.trace.end = simulation.play_agenda();
    simulation.analyse(super::Scope::Whole).0
}

impl Simulation<'_> {
    /// Returns the source line for the input in the events from `first` on: the line of a runtime
    /// error, or else of the first effect.
    pub(super) fn first_line(&self, first: usize) -> Option<u32> {
        let events = &self.trace.events[first..];
        let broken = events.iter().find_map(|event| match event {
            Event::Noted { note: Note::Broken { line, .. }, .. } => Some(*line),
            _ => None,
        });
        if let Some(line) = broken {
            return if line > 0 { Some(line) } else { None };
        }

        let process = events.iter().find_map(Event::process)?;
        let running = self.world.node(process).running.as_ref()?;
        running.queue.iter().find_map(Effect::line)
    }

    /// Returns the line of the handler that took an input or started work in the events from
    /// `first` on.
    pub(super) fn handler_line(&self, first: usize) -> Option<u32> {
        let process = self.trace.events[first..].iter().find_map(|event| match event {
            Event::Received { process, .. }
            | Event::WorkBegan { process, .. }
            | Event::WorkEnded { process, .. }
            | Event::TimedOut { process, .. } => Some(*process),
            // A restart with an empty log has no line in a report.
            Event::Recovered { process } if !self.world.node(*process).log.records().is_empty() => {
                Some(*process)
            }
            _ => None,
        })?;
        self.setup.code.line(&self.world.node(process).running.as_ref()?.state)
    }
}

/// Returns the requests and replies of a run, each with the cursor after its step. The first boots
/// have cursor 0.
///
/// The result is empty unless the run belongs to a running program in another language.
pub fn exchanges(trace: &Trace) -> Vec<(u32, Exchange)> {
    let setup = &trace.setup;
    let replies = match setup.program().and_then(Program::external) {
        Some(external) if !external.is_recording => &external.replies,
        _ => return Vec::new(),
    };

    let boots = replies.record(&mut || drop(World::<Erased>::new(setup)));
    let mut all: Vec<_> = boots.into_iter().map(|exchange| (0, exchange)).collect();

    let mut simulation = Simulation { max_steps: trace.len(), ..Simulation::new(&trace.scenario) };
    simulation.play();

    let mut world = World::<Erased>::new(setup);
    for (step, action) in simulation.actions {
        let made = replies.record(&mut || _ = world.apply(setup, &action, &mut ()));
        all.extend(made.into_iter().map(|exchange| (step + 1, exchange)));
    }
    all
}

/// All variables of a program's processes during a run.
///
/// Unlike [`Status::facts`](coordinator_protocols::protocol::Status::facts), they include those that are empty,
/// false or null. A built-in protocol has none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variables {
    /// For each process, its variables from each cursor on.
    changes: Vec<Vec<(u32, Vec<Fact>)>>,
}

impl Variables {
    /// Reads the variables by replaying a run, so call it once for each run.
    pub fn of(trace: &Trace) -> Self {
        let setup = &trace.setup;
        let mut world = World::<Erased>::new(setup);
        let mut changes = vec![vec![]; setup.processes.len()];
        for (step, action) in actions(trace) {
            let _ = world.apply(setup, &action, &mut ());
            let acted = trace.events_of(step).iter().filter_map(Event::process);
            for id in acted.collect::<ProcessSet>() {
                let now = match &world.node(id).running {
                    // Like the status, variables appear once the records that they depend on are
                    // written.
                    Some(running) if running.has_unwritten() => continue,
                    Some(running) => Erased::variables(Context::new(setup, id), &running.state),
                    None => Vec::new(),
                };

                let known: &mut Vec<(u32, Vec<Fact>)> = &mut changes[id.index()];
                if known.last().is_none_or(|(_, before)| *before != now) {
                    known.push((step + 1, now));
                }
            }
        }

        Self { changes }
    }

    /// Returns the variables of a process after `cursor` steps. There are none before the first
    /// step, or while the process is down.
    pub fn at(&self, cursor: u32, process: ProcessId) -> &[Fact] {
        let known = self.changes.get(process.index()).map_or(&[][..], Vec::as_slice);
        let count = known.partition_point(|(since, _)| *since <= cursor);
        known[..count].last().map_or(&[], |(_, variables)| variables)
    }
}

/// The source lines of a run that are not in [`Step::line`](crate::trace::Step::line), and the
/// processes that its timers awaited, by step and process.
#[derive(Default)]
pub struct SourceLines {
    /// The first line of the handler that took an input.
    pub handlers: BTreeMap<(u32, ProcessId), u32>,
    /// The line of each effect that was pending at a crash, in the order of the process's plan.
    pub pending: BTreeMap<(u32, ProcessId), Vec<Option<u32>>>,
    /// The other processes that a timer awaited when it fired.
    pub awaited: BTreeMap<(u32, ProcessId), ProcessSet>,
}

impl SourceLines {
    /// Replays a run to find the source line of each step.
    pub fn of(trace: &Trace) -> Self {
        let setup = &trace.setup;
        let mut world = World::<Erased>::new(setup);
        let handlers = lab_handlers(setup);

        let mut lines = Self::default();
        for (step, action) in actions(trace) {
            let mut inputs = Vec::new();
            for event in trace.events_of(step) {
                match *event {
                    Event::Began => inputs.extend(setup.ids()),
                    Event::Received { process, .. }
                    | Event::WorkEnded { process, .. }
                    | Event::Recovered { process } => inputs.push(process),
                    Event::TimedOut { process, timer } => {
                        inputs.push(process);
                        if let Some(running) = &world.node(process).running {
                            let mut awaited = running.awaits(setup, process, timer.kind);
                            awaited.remove(process);
                            lines.awaited.insert((step, process), awaited);
                        }
                    }
                    Event::Crashed { process, .. } => {
                        let queue =
                            world.node(process).running.iter().flat_map(|running| &running.queue);
                        let plan =
                            queue.filter(|effect| planned::<Erased>(setup, effect).is_some());
                        lines.pending.insert((step, process), plan.map(Effect::line).collect());
                    }
                    _ => {}
                }
            }

            let handler = |id: &ProcessId| {
                let reached = reached(setup, &world, *id, &action)?;
                reached.iter().map(|at| at.line).find(|line| handlers.contains(line))
            };
            let before: Vec<_> = inputs.iter().map(handler).collect();

            let _ = world.apply(setup, &action, &mut ());
            for (id, line) in inputs.into_iter().zip(before) {
                let line =
                    line.or_else(|| setup.code.line(&world.node(id).running.as_ref()?.state));
                if let Some(line) = line {
                    lines.handlers.insert((step, id), line);
                }
            }
        }

        lines
    }
}

/// Returns the lines on which the handlers of a Lab program begin.
fn lab_handlers(setup: &Setup) -> BTreeSet<u32> {
    let source = match setup.program() {
        Some(program) if program.is_lab() => program.text(),
        _ => return BTreeSet::new(),
    };
    let is_handler = |text: &str| matches!(text.split_whitespace().next(), Some("on" | "ignore"));
    (1..).zip(source.lines()).filter(|(_, text)| is_handler(text)).map(|(line, _)| line).collect()
}

/// Returns the code that a process of a Lab program would run for the input of an action.
fn reached(
    setup: &Setup,
    world: &World<Erased>,
    id: ProcessId,
    action: &Action,
) -> Option<Reached> {
    let (cx, node) = (Context::new(setup, id), world.node(id));
    if matches!(action, Action::Fault(Fault::Recover(_))) {
        return Some(program::reached(Erased::reached_by_boot(cx, node.log.records())));
    }

    let running = node.running.as_ref()?;
    let input = match *action {
        Action::Begin => Input::Start,
        Action::Deliver(message) => {
            let flight = world.network().flight(message)?;
            Input::Message { from: flight.from, message: flight.message.clone() }
        }
        Action::Finish(_, work, outcome) => Input::Finished { work, outcome },
        Action::Fire(_, kind) => {
            Input::Timeout(*running.timers.iter().find(|timer| timer.kind == kind)?)
        }
        Action::Advance(_) | Action::Fault(_) => return None,
    };
    Some(program::reached(Erased::reached_by_step(cx, &running.state, &input)))
}
