//! Computes what could still happen after a run is cut off, if no fault or repair follows.
//!
//! Each process is explored separately, with a growing set of possible inputs: any message that was
//! ever sent may arrive any number of times, and any armed timer may fire. This covers every real
//! schedule without enumerating their interleavings, so an event that is not found here is
//! impossible.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{
    AnyMessage, Erased, ProcessId, RefusalsLeft, Setup, Work, WorkOutcome,
};

use super::local_work::LocalWork;
use crate::{
    event::Event,
    program::{AttemptHorizons, SetupExt},
    world::{Action, Node, Observer, StableLog, World},
};

/// The maximum number of (state, input) pairs to try.
const MAX_REACTIONS: u32 = 5_000;

/// Returns every change of state, note, vote and end of work that is still possible, or `None` if
/// there are too many states, or if retries may outlast a count of failures. Adds the number of
/// reactions that it tried to `spent`.
pub(super) fn outlook(
    setup: &Setup,
    world: &World<Erased>,
    work: &LocalWork,
    spent: &mut u64,
) -> Option<Vec<Event>> {
    if world.network().flights().len() > MAX_REACTIONS as usize {
        return None;
    }

    let mut closure = Closure {
        setup,
        work,
        horizons: setup.attempt_horizons(),
        scratch: world.clone(),
        states: vec![],
        inputs: vec![vec![]; setup.processes.len()],
        events: vec![],
        is_known: true,
    };
    for id in setup.ids() {
        for begun in world.node(id).running.iter().flat_map(|running| &running.work) {
            add(&mut closure.inputs[id.index()], Input::Work(*begun, work.outcome_of(id, *begun)));
        }
        closure.complete(id, WithoutAsides::default());
    }

    for _ in 0..MAX_REACTIONS {
        *spent += 1;
        if !closure.react() {
            return closure.is_known.then_some(closure.events);
        }
    }
    None
}

#[derive(Clone, PartialEq)]
enum Input {
    Message(ProcessId, AnyMessage),
    Work(Work, WorkOutcome),
    Timeout(u8),
}

/// Collects the events of a reaction. The outlook can prolong a run, which no aside may do.
#[derive(Default)]
struct WithoutAsides(Vec<Event>);

impl Observer for WithoutAsides {
    fn watches(&self) -> bool {
        true
    }

    fn see(&mut self, event: Event) {
        self.0.push(event);
    }

    fn see_aside(&mut self, _event: Event) {}
}

struct Closure<'a> {
    setup: &'a Setup,
    work: &'a LocalWork,
    horizons: AttemptHorizons,
    /// The world in which each reaction is tried.
    scratch: World<Erased>,
    /// Each state found, with the number of its process's inputs that it has been given.
    states: Vec<(ProcessId, Node<Erased>, usize)>,
    /// The possible inputs of each process.
    inputs: Vec<Vec<Input>>,
    events: Vec<Event>,
    /// Whether the result of all work is known. Trying both results would need replies that a
    /// recorded program lacks.
    is_known: bool,
}

impl Closure<'_> {
    /// Gives some state an input that it has not had yet. Returns `false` if there is none.
    fn react(&mut self) -> bool {
        let next = self.states.iter_mut().find_map(|(id, node, given)| {
            let input = self.inputs[id.index()].get(*given)?;
            *given += 1;
            Some((*id, node.clone(), input.clone()))
        });
        let Some((id, mut node, input)) = next else { return false };

        let action = match input {
            Input::Message(from, message) => {
                Action::Deliver(self.scratch.put_in_flight(from, id, message))
            }
            Input::Timeout(kind) => Action::Fire(id, kind),
            Input::Work(work, outcome) => {
                if outcome == WorkOutcome::Refused && RefusalsLeft::new(self.setup).limits(work) {
                    add(&mut self.inputs[id.index()], Input::Work(work, WorkOutcome::Done));
                }
                if let Some(running) = &mut node.running {
                    running.work.push(work);
                }
                Action::Finish(id, work, outcome)
            }
        };

        self.scratch.put(id, node);
        let mut events = WithoutAsides::default();
        // The world refuses a timer that is not armed in this state.
        if self.scratch.apply(self.setup, &action, &mut events).is_ok() {
            self.complete(id, events);
        }
        true
    }

    /// Carries out the effects of a process, and records its new state and the inputs that it has
    /// made possible.
    fn complete(&mut self, id: ProcessId, mut events: WithoutAsides) {
        while self.scratch.apply(self.setup, &Action::Advance(id), &mut events).is_ok() {}
        while let Some(flight) = self.scratch.take_flight() {
            add(&mut self.inputs[flight.to.index()], Input::Message(flight.from, flight.message));
        }

        let inputs = &mut self.inputs[id.index()];
        for event in events.0 {
            match event {
                Event::WorkBegan { work, .. } => match self.work.future_outcome(id, work) {
                    Some(outcome) => add(inputs, Input::Work(work, outcome)),
                    None => self.is_known = false,
                },
                Event::Changed { .. }
                | Event::Noted { .. }
                | Event::WorkEnded { .. }
                | Event::Sent { vote: Some(_), .. } => self.events.push(event),
                _ => {}
            }
        }

        // Without another crash the log is never read.
        let mut node = Node { log: StableLog::default(), ..self.scratch.node(id).clone() };
        let Some(running) = &mut node.running else { return };
        running.work.clear();
        running.cap_attempts(&self.horizons);
        for timer in &running.timers {
            add(inputs, Input::Timeout(timer.kind));
        }

        if !self.states.iter().any(|(other, known, _)| *other == id && *known == node) {
            self.states.push((id, node, 0));
        }
    }
}

fn add(inputs: &mut Vec<Input>, input: Input) {
    if !inputs.contains(&input) {
        inputs.push(input);
    }
}
