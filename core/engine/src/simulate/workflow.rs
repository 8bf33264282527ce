//! Converts a run of a workflow, in which a call is one move, to a scenario that plays it message
//! by message.
//!
//! The simulator keeps its own order wherever that agrees with the run, so parallel calls overlap
//! as they would.

use alloc::{collections::VecDeque, vec, vec::Vec};

use coordinator_protocols::{num::bounded, protocol::ProcessId};
use coordinator_workflow::{
    Event as Happening, Execution, Failure, FailureKind, Interruption, Move, Run, TaskId, Workflow,
};

use super::Simulation;
use crate::{
    event::MessageId,
    program::{Decisions, Plan, Program},
    registry::workflow::Reply,
    scenario::{
        Draft, Fault, Intervention, Invalid, MAX_INTERVENTIONS, MAX_STEPS, MessageRef, Scenario,
        Trigger,
    },
    world::Action,
};

const ORCHESTRATOR: ProcessId = ProcessId(0);
/// Upper bounds on the ticks that a successful and a failed attempt take in the default
/// environment.
const SUCCESS_TICKS: u32 = 34;
const FAILURE_TICKS: u32 = 70;

/// The number of reactions that always fit in a link, and the compressed size above which more are
/// left out.
const FEW_REACTIONS: usize = 200;
const MAX_PACKED: usize = 20_000;

/// One request of a run.
#[derive(Clone, Copy)]
struct Attempt {
    task: TaskId,
    /// The index of the move that ends the attempt, or `None` if it is abandoned first.
    end: Option<usize>,
    failure: Option<u8>,
    kind: Option<FailureKind>,
    hangs: bool,
    /// For a late request, the index of the lookup before which it arrives.
    arrival: Option<usize>,
}

impl Attempt {
    /// Returns whether the request is still in flight when the run ends.
    fn is_late(&self) -> bool {
        self.arrival.is_none() && (self.end.is_none() || self.kind == Some(FailureKind::Late))
    }
}

/// Returns a scenario that plays a run of a workflow. It contains the model, but not the source
/// that it came from.
///
/// # Errors
/// If the run needs more interventions than a scenario may have.
pub fn workflow_scenario(workflow: &Workflow, run: &Run) -> Result<Scenario, Invalid> {
    let attempts = attempts(workflow, run);

    let mut decisions = Decisions::default();
    let mut counts = [0_u16; 256];
    for Attempt { task, failure, .. } in &attempts {
        let count = &mut counts[usize::from(task.0)];
        if let Some(failure) = *failure {
            decisions.failures.push((*task, *count, failure));
        }
        *count = count.saturating_add(1);
    }
    for next in &run.moves {
        if let Move::Choose { state, branch } = *next {
            decisions.choices.push((state, branch));
        }
    }
    let cancels = run.moves.contains(&Move::Interrupt(Interruption::Cancellation));
    decisions.never_cancels = !cancels && run.outcome(workflow).ending.is_none();

    let program = program(workflow, run, decisions);
    let calm = Draft::of_program(&program, bounded(workflow.services().len())).build()?;
    let Some(plan) = program.plan() else { return Ok(calm) };

    let mut director = Director {
        simulation: Simulation::new(&calm),
        messages: vec![None; attempts.len()],
        serving: VecDeque::new(),
        sent: 0,
        interventions: Vec::new(),
        position: 0,
        attempts,
        plan,
        run,
    };
    director.play();

    Draft { interventions: director.interventions, ..calm.draft() }.build()
}

/// Returns the program of a run. Recorded code that is too large for a link keeps only the
/// reactions of this run.
fn program(workflow: &Workflow, run: &Run, decisions: Decisions) -> Program {
    let nodes = workflow.reactions().map_or(0, |reactions| reactions.nodes.len());
    // No compression could make a reaction smaller than a few bytes.
    if nodes <= MAX_PACKED / 4 {
        let whole = Program::of_workflow(workflow.clone(), decisions.clone());
        if nodes <= FEW_REACTIONS || whole.packed().len() <= MAX_PACKED {
            return whole;
        }
    }
    Program::of_workflow(workflow.restricted_to(run), decisions)
}

/// Returns the requests of a run in the order in which they are sent.
fn attempts(workflow: &Workflow, run: &Run) -> Vec<Attempt> {
    let mut attempts = Vec::<Attempt>::new();
    let mut events = Vec::new();
    let mut execution = Execution::start(workflow, &mut events);
    for index in 0..=run.moves.len() {
        for event in events.drain(..) {
            if let Happening::Called(task) = event {
                attempts.push(Attempt {
                    task,
                    end: None,
                    failure: None,
                    kind: None,
                    hangs: false,
                    arrival: None,
                });
            }
        }
        match run.moves.get(index).copied() {
            Some(Move::Finish { task, failure }) => {
                let Some(attempt) = attempts.iter_mut().rfind(|attempt| attempt.task == task)
                else {
                    continue;
                };
                let details =
                    failure.and_then(|nth| workflow.task(task).failures.get(usize::from(nth)));
                attempt.end = Some(index);
                attempt.failure = failure;
                attempt.kind = details.map(|details| details.kind);
                attempt.hangs = details.is_some_and(Failure::hangs);
                if !attempt.hangs {
                    execution.finish(workflow, task, failure, &mut events);
                }
            }
            Some(next) => {
                if matches!(next, Move::Choose { .. }) && !workflow.lookups().is_empty() {
                    hasten(workflow, &run.moves[..=index], &execution, &mut attempts);
                }
                execution.apply(workflow, next, &mut events);
            }
            None => {}
        }
    }

    // If a late request is still awaited in the end, its reply must be lost, or the saga would
    // continue.
    for task in execution.calls(workflow).iter() {
        if let Some(attempt) = attempts.iter_mut().rfind(|attempt| attempt.task == task)
            && attempt.kind == Some(FailureKind::Late)
            && !run.loses_late_requests
        {
            attempt.kind = Some(FailureKind::TimedOutAfterEffect);
        }
    }
    attempts
}

/// Lets a late request arrive just before a lookup, if the last move is a result that depends on
/// it.
fn hasten(workflow: &Workflow, moves: &[Move], execution: &Execution, attempts: &mut [Attempt]) {
    let applied_by = |moves: &[Move]| {
        Run { moves: moves.into(), loses_late_requests: true }.outcome(workflow).applied
    };
    let before = applied_by(&moves[..moves.len() - 1]);
    let after = applied_by(moves);
    let tasks = (before - after)
        .iter()
        .fold(after - before, |tasks, undone| tasks | workflow.opposites(undone));

    let mut awaited = execution.calls(workflow);
    for attempt in attempts.iter_mut().rev().filter(|attempt| tasks.contains(attempt.task)) {
        if awaited.contains(attempt.task) {
            awaited.remove(attempt.task);
        } else if attempt.is_late() {
            attempt.arrival = moves.len().checked_sub(2);
            return;
        }
    }
}

/// Steps a simulation through a run, and records where it has to intervene.
struct Director<'a> {
    simulation: Simulation<'a>,
    plan: &'a Plan,
    run: &'a Run,
    attempts: Vec<Attempt>,
    /// The latest request or reply of each attempt, unless it was lost or postponed.
    messages: Vec<Option<MessageId>>,
    /// The attempts that services have received and not answered, oldest first.
    serving: VecDeque<(usize, ProcessId)>,
    /// The number of requests sent.
    sent: usize,
    /// The index of the current move.
    position: usize,
    interventions: Vec<Intervention>,
}

impl Director<'_> {
    fn play(&mut self) {
        self.perform(&Action::Begin);
        for (position, next) in self.run.moves.iter().enumerate() {
            self.position = position;
            while let Some((action, is_last)) = self.needed(*next) {
                let is_spent = self.interventions.len() > MAX_INTERVENTIONS;
                if is_spent || self.simulation.trace.len() >= MAX_STEPS {
                    return;
                }

                let is_urgent = is_last && matches!(next, Move::Interrupt(_));
                // The simulator's own next action needs no intervention, so it goes first if it
                // cannot change the run.
                if let Some(natural) = self.simulation.next_action()
                    && natural != action
                    && !is_urgent
                    && self.is_free(&natural)
                {
                    self.perform(&natural);
                    continue;
                }

                let was_possible = self.perform(&action);
                if !was_possible || is_last {
                    break;
                }
            }
        }

        if self.run.moves.last().is_some_and(|last| self.is_crash(*last)) {
            self.perform(&Action::Fault(Fault::Recover(ORCHESTRATOR)));
        }

        // The last move may have sent requests that are abandoned at once.
        while self.simulation.world.node(ORCHESTRATOR).next_effect().is_some()
            && self.perform(&Action::Advance(ORCHESTRATOR))
        {}
    }

    fn is_crash(&self, next: Move) -> bool {
        matches!(next, Move::Interrupt(interruption) if self.plan.workflow.is_crash(interruption))
    }

    /// Returns whether an action can happen early without changing the run.
    fn is_free(&self, action: &Action) -> bool {
        match action {
            Action::Advance(_) | Action::Finish(..) => true,
            // The result of a lookup depends on the order in which requests arrive.
            Action::Deliver(id) => {
                self.plan.workflow.lookups().is_empty()
                    && self.messages.contains(&Some(*id))
                    && self.simulation.trace.messages[id.index()].to != ORCHESTRATOR
            }
            Action::Begin | Action::Fire(..) | Action::Fault(_) => false,
        }
    }

    /// Returns the next action that a move needs, and whether it completes the move.
    fn needed(&self, next: Move) -> Option<(Action, bool)> {
        let world = &self.simulation.world;
        let is_busy = |id| world.node(id).next_effect().is_some();
        if is_busy(ORCHESTRATOR) {
            return Some((Action::Advance(ORCHESTRATOR), false));
        }

        let timer = match next {
            Move::Choose { .. } => return None,
            _ if self.is_crash(next) => {
                return Some((Action::Fault(Fault::Crash(ORCHESTRATOR)), true));
            }
            Move::Interrupt(interruption) => self.plan.timer_of(interruption),
            Move::Finish { task, .. } => {
                let now = Some(self.position);
                let is_arriving = |index: &usize| {
                    self.attempts[*index].arrival == now
                        && (self.messages[*index].is_some()
                            || self.serving.iter().any(|(served, _)| served == index))
                };
                let arriving = (0..self.attempts.len()).find(is_arriving);
                let index = arriving
                    .or_else(|| self.attempts.iter().position(|attempt| attempt.end == now))?;
                let is_held = self.attempts[index].arrival > now;

                if let Some((_, service)) = self.serving.iter().find(|(served, _)| *served == index)
                {
                    let action = if is_busy(*service) {
                        Action::Advance(*service)
                    } else {
                        self.simulation.finish_of(*service).ok()?
                    };
                    return Some((action, false));
                }

                if !is_held && let Some(id) = self.messages[index] {
                    let to = self.simulation.trace.messages[id.index()].to;
                    return Some(if is_busy(to) {
                        (Action::Advance(to), false)
                    } else {
                        (Action::Deliver(id), to == ORCHESTRATOR)
                    });
                }

                if self.attempts[index].hangs {
                    return None;
                }
                task.0
            }
        };
        Some((Action::Fire(ORCHESTRATOR, timer), true))
    }

    /// Takes an action, as an intervention unless it is next anyway. Returns whether it was
    /// possible.
    fn perform(&mut self, action: &Action) -> bool {
        let known = self.simulation.trace.messages.len();
        if !self.simulation.force(action, &mut self.interventions) {
            return false;
        }

        if let Action::Deliver(id) = action
            && let Some(index) = self.messages.iter().position(|latest| *latest == Some(*id))
        {
            self.messages[index] = None;
            let to = self.simulation.trace.messages[id.index()].to;
            if to != ORCHESTRATOR {
                self.serving.push_back((index, to));
            }
        }

        if let Some(message) = self.simulation.trace.messages.get(known) {
            let (id, from) = (MessageId(bounded(known)), message.from);
            if from == ORCHESTRATOR {
                self.request(id);
            } else {
                self.reply(id, from);
            }
        }

        true
    }

    /// Returns whether the run ends without the effect of a late request, although no newer call
    /// opposes it. That happens if code abandons a compensation before its step. The service would
    /// accept it, so it has to be lost.
    fn is_overruled(&self, index: usize) -> bool {
        let (workflow, task) = (&self.plan.workflow, self.attempts[index].task);
        let opposites = workflow.opposites(task);
        workflow.reactions().is_some()
            && !workflow.steps().contains(task)
            && !self.attempts[index..].iter().any(|later| opposites.contains(later.task))
            && !(opposites & self.run.outcome(workflow).applied).is_empty()
    }

    /// Lets a new request go ahead, or loses or postpones it.
    fn request(&mut self, id: MessageId) {
        let index = self.sent;
        let Some(attempt) = self.attempts.get(index).copied() else { return };
        self.sent += 1;

        let kind = attempt.kind;
        let is_late = attempt.is_late();
        let is_refused_later = self.plan.workflow.remembers_refusal(attempt.task)
            && self.attempts[index..].iter().any(|later| {
                later.task == attempt.task && later.kind == Some(FailureKind::Refused)
            });

        if kind == Some(FailureKind::TimedOut)
            || is_late
                && (self.run.loses_late_requests || is_refused_later || self.is_overruled(index))
        {
            self.intervene(id, Fault::Drop);
        } else if is_late {
            let duration = |next: &Move| match next {
                Move::Finish { failure: None, .. } => SUCCESS_TICKS,
                _ => FAILURE_TICKS,
            };
            let ticks = self.run.moves[self.position..].iter().map(duration).sum();
            self.intervene(id, |message| Fault::Delay { message, ticks });
        } else {
            self.messages[index] = Some(id);
        }
    }

    /// Lets a new reply go ahead, or loses it.
    fn reply(&mut self, id: MessageId, service: ProcessId) {
        let name = &self.simulation.trace.messages[id.index()].name;
        let Some((_, task)) = Reply::decode(name) else { return };

        let is_answered = |(index, own): &(usize, ProcessId)| {
            *own == service && self.plan.workflow.task(self.attempts[*index].task).name == task
        };
        let place = self.serving.iter().position(is_answered);
        let Some((index, _)) = place.and_then(|place| self.serving.remove(place)) else { return };

        let Attempt { kind, arrival, .. } = self.attempts[index];
        if kind == Some(FailureKind::TimedOutAfterEffect) || arrival.is_some() {
            self.intervene(id, Fault::Drop);
        } else {
            self.messages[index] = Some(id);
        }
    }

    /// Applies a fault to the message that has just been sent.
    fn intervene(&mut self, id: MessageId, fault: impl FnOnce(MessageRef) -> Fault) {
        let message = self.simulation.trace.messages[id.index()].named();
        let fault = fault(message);
        if self.simulation.act(0, &fault).is_ok() {
            self.interventions.push(Intervention { trigger: Trigger::Sent(message), fault });
        }
    }
}
