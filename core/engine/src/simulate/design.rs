//! Drives the run of a service design, as the scheduler of its handlers and the broker of its
//! events.
//!
//! The world holds the values, logs, messages and cuts, and interventions apply to it as in any
//! run. One step is one arrival, one timeout, or one effect of a handler, so no fault separates a
//! job's guard from its first step.
//!
//! A finite run breaks an `eventually` rule only if a search from its last state finds it stuck.

mod faults;
mod rules;
mod schedule;
mod steps;
mod witness;

use alloc::{vec, vec::Vec};

use coordinator_design::{Act, Assumption, Budget, Design, Frame, Halt, Message, Value};
use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::Simulation;
use crate::{
    event::MessageId,
    program::{MAX_DESIGN_STEPS, Scheduled},
    trace::{DesignRun, End, Judged, Tick},
    world::Action,
};
use schedule::{Next, Rounds};
pub use witness::{design_scenario, witness_scenario};

/// The work after which a run is cut off.
const MAX_OPERATIONS: usize = 4_000_000;

/// A run of a handler that has not ended.
struct Run {
    id: u32,
    frame: Frame,
    role: ProcessId,
    source: Source,
    /// False while the request is on its way.
    has_arrived: bool,
    /// The run whose reply it waits for.
    awaits: Option<u32>,
    /// The line of its latest effect.
    line: u32,
}

/// The job, event or call that started a run, with its sender.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Job,
    Event(ProcessId),
    Call(ProcessId),
}

/// Something that has been sent, and has not arrived.
struct Parcel {
    content: Content,
    from: ProcessId,
    to: ProcessId,
    /// The messages that carry it, which arrive together. There are several after a merge, and none
    /// after a loss.
    flights: Vec<MessageId>,
    /// The duplicates of an event, which arrive separately.
    copies: Vec<MessageId>,
    /// The time at which it would have arrived without a fault.
    due: Tick,
}

/// The content of a parcel. The parts of a call have the id of the run that handles it.
#[derive(Clone, PartialEq, Eq)]
enum Content {
    Event(Message),
    Request(u32),
    Reply(u32, Option<Value>),
    Failure(u32),
}

/// A possible step. Numbers are indices of parcels, except in `Continue`, which has that of a run.
#[derive(Clone, PartialEq, Eq)]
enum Move {
    Start(Message),
    Continue(usize),
    Arrive(usize),
    TimeOut(usize),
    Resend(usize),
}

struct Driver<'s, 'a> {
    simulation: &'s mut Simulation<'a>,
    program: &'a Scheduled,
    design: &'a Design,
    /// Oldest first.
    runs: Vec<Run>,
    /// The events of each role are in the order of its queue.
    parcels: Vec<Parcel>,
    /// The jobs and events that have started, the latest last.
    started: Vec<Message>,
    /// The ids of the runs, each time that one moved.
    moved: Vec<u32>,
    delays: Vec<(MessageId, u32)>,
    last_id: u32,
    /// The values that each role last reported.
    values: Vec<Vec<Value>>,
    /// The role and index of each value that does not distinguish states.
    ignored: Vec<(usize, usize)>,
    /// The acts of the open step.
    acts: Vec<Act>,
    budget: Budget,
    /// The last cursor at which each rule was false.
    false_at: Vec<Option<u32>>,
    record: DesignRun,
}

/// Runs a design, and returns the reason why it ended.
pub(super) fn play<'a>(simulation: &mut Simulation<'a>, program: &'a Scheduled) -> End {
    let mut driver = Driver::begin(simulation, program);
    let end = driver.play().unwrap_or_else(|halt| {
        driver.record.halt = Some(halt);
        End::StepLimit
    });

    driver.record.work = driver.budget.spent() as u64;
    driver.record.narrate(driver.design);
    driver.simulation.trace.set_design_run(driver.record);
    end
}

/// Returns the values of each role, with the `ignored` ones replaced by a constant.
fn without(ignored: &[(usize, usize)], values: &[Vec<Value>]) -> Vec<Vec<Value>> {
    let mut values = values.to_vec();
    for &(role, index) in ignored {
        values[role][index] = Value::Bool(false);
    }
    values
}

impl Parcel {
    fn event(&self) -> Option<&Message> {
        if let Content::Event(event) = &self.content { Some(event) } else { None }
    }

    fn callee(&self) -> Option<u32> {
        match self.content {
            Content::Event(_) => None,
            Content::Request(id) | Content::Reply(id, _) | Content::Failure(id) => Some(id),
        }
    }
}

impl<'s, 'a> Driver<'s, 'a> {
    /// Takes the first step.
    fn begin(simulation: &'s mut Simulation<'a>, program: &'a Scheduled) -> Self {
        let design = &program.design;
        let rules = design.rules().iter().map(|rule| Judged { kind: rule.kind, change: None });
        let rule = program.schedule.as_ref().and_then(|schedule| schedule.rule);
        let ignores_unread =
            program.schedule.as_ref().is_some_and(|schedule| schedule.ignores_unread);
        let mut driver = Self {
            simulation,
            program,
            design,
            runs: Vec::new(),
            parcels: Vec::new(),
            started: Vec::new(),
            moved: Vec::new(),
            delays: Vec::new(),
            last_id: 0,
            values: design.roles().iter().map(coordinator_design::Role::initial).collect(),
            ignored: if ignores_unread { design.unread() } else { Vec::new() },
            acts: Vec::new(),
            budget: Budget::new(MAX_OPERATIONS),
            false_at: vec![None; design.rules().len()],
            record: DesignRun { rule, rules: rules.collect(), ..DesignRun::default() },
        };

        driver.observe(true);
        driver.simulation.step(None, &Action::Begin).expect("the simulation is new");
        driver.observe(true);
        driver
    }

    fn play(&mut self) -> Result<End, Halt> {
        let mut rounds = Rounds::new(self.program);
        loop {
            let steps = self.simulation.trace.len();
            if steps >= self.simulation.max_steps.min(MAX_DESIGN_STEPS)
                || self.record.halt.is_some()
            {
                return Ok(End::StepLimit);
            }

            self.budget.check()?;
            let next = rounds.next(self)?;
            let at = match &next {
                Next::Move(next, _) => Some(self.time_of(next)),
                Next::Wait(until) => Some(*until),
                Next::Settled(_) | Next::Stop(_) => None,
            };

            let Simulation { interventions, world, .. } = &mut *self.simulation;
            if let Some(place) = interventions.due(steps, at, world) {
                self.intervene(place);
                rounds.forget();
                continue;
            }

            match next {
                Next::Move(next, turn) => {
                    let branches = turn.map_or(&[][..], |turn| rounds.take(turn, self));
                    self.perform(&next, branches, None);
                }
                Next::Wait(until) => {
                    self.simulation.scheduler.now = until;
                    rounds.forget();
                }
                Next::Settled(repeats_from) => {
                    self.record.repeats_from = repeats_from;
                    self.conclude();
                    return Ok(if repeats_from.is_some() { End::Patience } else { End::Quiet });
                }
                Next::Stop(end) => return Ok(end),
            }
        }
    }

    fn role_of(&self, message: &Message) -> ProcessId {
        ProcessId(bounded(self.design.handlers()[message.handler].role))
    }

    fn assumes(&self, role: ProcessId, assumption: Assumption) -> bool {
        self.design.roles()[role.index()].assumes(assumption)
    }

    /// Returns the index of the run with this id.
    fn find(&self, id: u32) -> Option<usize> {
        self.runs.iter().position(|run| run.id == id)
    }

    /// Returns the index of the run that waits for the one with this id.
    fn caller_of(&self, id: u32) -> Option<usize> {
        self.runs.iter().position(|run| run.awaits == Some(id))
    }

    /// Returns whether the receiver is up, and the link to it is whole.
    fn reaches(&self, from: ProcessId, to: ProcessId) -> bool {
        let world = &self.simulation.world;
        world.node(to).running.is_some() && (from == to || world.network().connects(from, to))
    }
}
