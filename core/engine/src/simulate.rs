//! The discrete-event simulator, which turns a scenario into a trace.
//!
//! Each step applies the first intervention whose trigger has fired. If there is none, it executes
//! the next scheduled event, in `(tick, sequence)` order. A scenario produces the same trace on
//! every platform.
//!
//! Applying a run's [`Action`]s to a new [`World`] must reproduce the run, because the detection of
//! blocked processes replays them.

mod anchor;
mod blocked;
mod continuation;
mod design;
mod edit;
mod endless;
pub mod forced_timeouts;
mod inspect;
mod interventions;
mod local_work;
mod order;
mod outlook;
mod random;
mod recorder;
mod recording;
mod reorder;
mod repairs;
mod scheduler;
mod to_interventions;
mod translation;
mod waiting;
mod workflow;

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Effect, Erased, Note, OutcomeStatus, ProcessId, ProcessSet, Setup, WorkOutcome},
};

use crate::{
    event::{Event, MessageId},
    fault::ActionError,
    program::{RunKind, SetupExt},
    scenario::{MAX_STEPS, Scenario},
    trace::{End, Tick, Trace},
    world::{Action, World},
};
pub use anchor::{anchored, anchored_at, played, step_of};
use blocked::Scope;
pub use continuation::{EarlyStop, continued, early_stop, simulate_patiently};
pub use design::{design_scenario, witness_scenario};
pub use edit::{Edited, edited, without_idle_interventions};
use endless::{Loops, Samples};
pub use forced_timeouts::{ForcedTimeout, forced_timeouts};
pub use inspect::{SourceLines, Variables, exchanges, simulate_first_run, simulate_prefix};
use interventions::Interventions;
pub use random::Random;
use recorder::Recorder;
pub use recording::{is_recorded, recorded};
pub(crate) use reorder::without_order;
pub use reorder::{Turn, Turns, at_level, in_order, on_one_shard, with_timely_repairs};
pub use repairs::{Repair, repairs};
use scheduler::{Due, Entry, Scheduler};
pub use to_interventions::steer;
pub use translation::{Translation, canonical, coordinator, in_order_of_time};
pub use workflow::workflow_scenario;

/// The maximum number of log records, or pieces of pending work, that a process of a program may
/// have before its run is cut off. Snapshots copy both, so their memory would grow quadratically.
/// For a program in another language, the limit also applies to the messages in flight.
const MAX_BACKLOG: usize = 4_096;

/// Runs a scenario to its end and returns the trace.
///
/// ```
/// # use coordinator_engine::{scenario, simulate::simulate};
///
/// let blocks = scenario::entry("2pc-coordinator-crash").expect("it is in the library");
/// let trace = simulate(&blocks.scenario());
/// let blocked: Vec<_> = trace.blocked_at(trace.len()).into_iter().collect();
/// assert_eq!(blocked.len(), 3, "every participant waits for the coordinator");
/// ```
pub fn simulate(scenario: &Scenario) -> Trace {
    Simulation::new(scenario).run(Scope::Whole).0
}

/// Like [`simulate`], but determines the blocked processes only at the end of the run. Also returns
/// an estimate of the work, of which an optimised build does ten to twenty million units in a
/// second.
pub fn simulate_to_end(scenario: &Scenario) -> (Trace, u64) {
    let (trace, looked_ahead) = Simulation::new(scenario).run(Scope::End);
    let work = work_of(&trace, looked_ahead);
    (trace, work)
}

/// Like [`simulate_to_end`], but returns `None` as soon as the steps of the run have taken `budget`.
pub fn simulate_within(scenario: &Scenario, budget: u64) -> Option<(Trace, u64)> {
    let mut simulation = Simulation::new(scenario);
    let limit = bounded(budget / (2 * work_of_action(&simulation.setup)));
    simulation.max_steps = simulation.max_steps.min(limit);

    let (trace, looked_ahead) = simulation.run(Scope::End);
    let work = work_of(&trace, looked_ahead);
    (trace.len() < limit).then_some((trace, work))
}

/// Estimates the work of a run whose analysis tried `looked_ahead` actions.
pub fn work_of(trace: &Trace, looked_ahead: u64) -> u64 {
    let actions = u64::from(trace.len()) * 2 + looked_ahead;
    actions * work_of_action(&trace.setup) + 2 * trace.design_work()
}

fn work_of_action(setup: &Setup) -> u64 {
    let weight = match setup.kind() {
        RunKind::BuiltIn | RunKind::Custom => 1,
        RunKind::Lab(_) | RunKind::Workflow(_) | RunKind::Design(_) => 2,
        // Every input is a JSON exchange.
        RunKind::External(_) => 16,
    };
    weight * (4 + setup.processes.len() as u64 / 4)
}

/// Runs a scenario with additional random losses between machines. The trace's scenario records
/// each loss as an intervention, up to [`MAX_INTERVENTIONS`](crate::scenario::MAX_INTERVENTIONS) in
/// total.
pub fn simulate_with_losses(scenario: &Scenario, is_lost: &dyn Fn(MessageId) -> bool) -> Trace {
    Simulation { is_lost: Some(is_lost), ..Simulation::new(scenario) }.run(Scope::Whole).0
}

/// A simulation in progress.
struct Simulation<'a> {
    scenario: &'a Scenario,
    setup: Setup,
    world: World<Erased>,
    scheduler: Scheduler,
    interventions: Interventions,
    /// A predicate that selects the messages between machines to lose at random.
    is_lost: Option<&'a dyn Fn(MessageId) -> bool>,
    trace: Trace,
    /// The action of each step, for replay.
    actions: Vec<(u32, Action)>,
    /// The last step at each process.
    last_of: Vec<Option<u32>>,
    /// The time of the last intervention, or change of a process's state.
    changed_at: Tick,
    samples: Samples,
    loops: Loops,
    /// The value of `changed_at` when the run was last prolonged, and until when.
    prolonged: Option<(Tick, Tick)>,
    /// The deadline that replaces the patience, while looking beyond the end of the run.
    fixed_deadline: Option<Tick>,
    /// The processes that have voted READ, and so have left the transaction.
    left: ProcessSet,
    /// The value of [`Setup::misses`] before the run.
    misses: u32,
    max_steps: u32,
}

impl<'a> Simulation<'a> {
    fn new(scenario: &'a Scenario) -> Self {
        let setup = scenario.setup();
        let misses = setup.misses();
        let world = World::new(&setup);
        let step_limit =
            scenario.program.as_ref().and_then(|program| program.external()?.step_limit);

        Self {
            trace: Trace::new(scenario.clone(), setup.clone(), world.snapshot()),
            scheduler: Scheduler::new(scenario, &setup),
            interventions: Interventions::new(scenario),
            is_lost: None,
            last_of: vec![None; setup.processes.len()],
            actions: vec![],
            changed_at: Tick(0),
            samples: Samples::default(),
            loops: Loops::default(),
            prolonged: None,
            fixed_deadline: None,
            left: ProcessSet::EMPTY,
            misses,
            max_steps: step_limit.map_or(MAX_STEPS, |limit| limit.min(MAX_STEPS)),
            scenario,
            setup,
            world,
        }
    }

    /// Returns the trace, and the number of actions that its analysis tried.
    fn run(mut self, scope: Scope) -> (Trace, u64) {
        self.trace.end = self.play();
        let (mut trace, spent) = self.analyse(scope);
        trace.add_groups();
        (trace, spent)
    }

    fn analyse(mut self, scope: Scope) -> (Trace, u64) {
        let mut spent = 0;
        // Looking ahead needs replies that the run lacks, or would not end in a run that its
        // recording has cut off.
        let is_cut_off = self.lacks_reply()
            || (self.max_steps < MAX_STEPS && self.trace.len() >= self.max_steps);
        self.trace.outlook = match self.trace.end {
            End::Quiet => Some(Vec::new()),
            _ if is_cut_off => None,
            // While a process is down, no ruling depends on the outlook.
            _ if self.world.nodes().iter().any(|node| node.running.is_none()) => None,
            End::Patience | End::Endless | End::StepLimit => {
                outlook::outlook(&self.setup, &self.world, &self.scheduler.work, &mut spent)
            }
        };

        if self.is_lost.is_some() {
            self.trace.scenario = self.interventions.added_to(self.scenario);
        }
        for refused in self.interventions.unmet() {
            self.trace.refuse(refused);
        }

        if !is_cut_off {
            (self.trace.blocked, self.trace.blocked_until) = blocked::over_time(
                self.scenario,
                &self.setup,
                &self.trace,
                &self.actions,
                scope,
                &mut spent,
            );
        }

        // A process that got no reply is idle, so looking ahead has wrongly found it stuck.
        if is_cut_off || self.lacks_reply() {
            self.trace.blocked = Vec::new();
            self.trace.blocked_until = 0;
            if self.trace.end != End::Quiet {
                self.trace.outlook = None;
            }
        }

        (self.trace, spent)
    }

    /// Runs the simulation, and returns the reason why it ended.
    fn play(&mut self) -> End {
        match self.scenario.kind() {
            RunKind::BuiltIn
            | RunKind::Custom
            | RunKind::Lab(_)
            | RunKind::External(_)
            | RunKind::Workflow(_) => self.play_agenda(),
            RunKind::Design(scheduled) => design::play(self, scheduled),
        }
    }

    fn play_agenda(&mut self) -> End {
        loop {
            if self.trace.len() >= self.max_steps || self.is_overgrown() || self.lacks_reply() {
                break End::StepLimit;
            }

            let entry = self.scheduler.next();
            let next = entry.map(|entry| entry.at);
            if !self.trace.is_empty()
                && let Some(place) = self.interventions.due(self.trace.len(), next, &self.world)
            {
                self.intervene(place);
                continue;
            }

            match entry {
                None => break End::Quiet,
                Some(Entry { at, .. })
                    if at > self.deadline()
                        && !self.interventions.await_a_step()
                        && self.scheduler.only_retries()
                        && (self.fixed_deadline.is_some() || !self.is_prolonged(at)) =>
                {
                    break End::Patience;
                }
                Some(Entry { at, due, .. }) if self.is_endless(at, due) => {
                    break End::Endless;
                }
                Some(_) => self.execute_next(),
            }
        }
    }

    /// Returns the tick at which an unchanging run ends. It continues until then to show the
    /// retries.
    fn deadline(&self) -> Tick {
        let last = self.interventions.last_tick().max(self.changed_at);
        let patient = Tick(last.0.saturating_add(self.scenario.environment.patience_ticks));
        self.fixed_deadline.unwrap_or(patient)
    }

    /// Returns whether the process that acted last has exceeded [`MAX_BACKLOG`].
    fn is_overgrown(&self) -> bool {
        let Some((_, Action::Advance(id))) = self.actions.last() else { return false };
        let node = self.world.node(*id);
        let work = node.running.as_ref().map_or(0, |running| running.work.len());
        let backlog = node.log.records().len().max(work);

        match self.setup.kind() {
            RunKind::BuiltIn => false,
            RunKind::Lab(_) | RunKind::Workflow(_) | RunKind::Design(_) => backlog > MAX_BACKLOG,
            // Only arbitrary code can send any number of messages in one reaction.
            RunKind::Custom | RunKind::External(_) => {
                backlog.max(self.world.network().flights().len()) > MAX_BACKLOG
            }
        }
    }

    fn lacks_reply(&self) -> bool {
        self.setup.misses() != self.misses
    }

    fn outlook(&self) -> Option<Vec<Event>> {
        outlook::outlook(&self.setup, &self.world, &self.scheduler.work, &mut 0)
    }

    /// Returns whether to extend the run to tick `at`, past its deadline. A program may behave
    /// differently on a later retry. If that could change a process, the run continues until
    /// further retries would all behave identically.
    fn is_prolonged(&mut self, at: Tick) -> bool {
        if let Some((since, until)) = self.prolonged
            && since == self.changed_at
        {
            return at <= until;
        }

        if self.setup.is_built_in() {
            return false;
        }

        let is_repeat = |event: &Event| {
            matches!(event, Event::Sent { .. } | Event::Noted { note: Note::Keeps, .. })
        };
        if self.outlook().is_some_and(|events| events.iter().all(is_repeat)) {
            return false;
        }

        let attempts = u32::from(self.setup.attempt_horizons().greatest()) + 1;
        let until = at.0.saturating_add(self.scheduler.longest_wait().saturating_mul(attempts));
        self.prolonged = Some((self.changed_at, Tick(until)));

        let steps = self.trace.len();
        self.trace.prolonged_at.get_or_insert(steps);
        true
    }

    /// Executes the next agenda entry.
    fn execute_next(&mut self) {
        let Some(due) = self.scheduler.take() else {
            return;
        };
        let Some((process, action)) = self.action(due) else {
            return;
        };

        // A process does one thing at a time.
        if let Some(process) = process
            && self.world.node(process).next_effect().is_some()
        {
            return self.scheduler.wait(process, due);
        }

        let done = self.step(None, &action);
        debug_assert!(done.is_ok(), "the agenda holds only what can happen: {due:?}, {done:?}");
    }

    /// Returns the action for an agenda entry and the process that must be idle for it, or `None`
    /// if the entry is obsolete.
    fn action(&self, due: Due) -> Option<(Option<ProcessId>, Action)> {
        Some(match due {
            Due::Begin => (None, Action::Begin),
            Due::Advance(process) => {
                self.world.node(process).next_effect()?;
                (None, Action::Advance(process))
            }
            Due::Arrive(message) => {
                (Some(self.world.network().flight(message)?.to), Action::Deliver(message))
            }
            Due::Finish(process, work, outcome) => {
                let running = self.world.node(process).running.as_ref()?;
                if !running.work.contains(&work) {
                    return None;
                }
                let outcome = self.scheduler.work.outcome_now(process, work, outcome);
                (Some(process), Action::Finish(process, work, outcome))
            }
            Due::Fire(process, timer) => (Some(process), Action::Fire(process, timer.kind)),
        })
    }

    /// Takes one step, or returns an error if the action is impossible.
    fn step(&mut self, intervention: Option<u16>, action: &Action) -> Result<(), ActionError> {
        let step = self.trace.len();
        let first = self.trace.events.len();
        let messages = self.trace.messages.len();

        self.trace.open_step(self.scheduler.now, intervention);
        self.trace.steps[step as usize].is_idle_timeout =
            matches!(action, Action::Fire(..)) && self.world.is_idle();

        // The world removes the effect that it carries out, so its line must be read first.
        let carried_out = match action {
            Action::Advance(process) => {
                Some(self.world.node(*process).next_effect().and_then(Effect::line))
            }
            _ => None,
        };
        let mut recorder = Recorder { trace: &mut self.trace };
        if let Err(why) = self.world.apply(&self.setup, action, &mut recorder) {
            self.trace.steps.pop();
            return Err(why);
        }

        let line = carried_out.unwrap_or_else(|| self.first_line(first));
        let line = line.or_else(|| self.handler_line(first));
        self.ignore_read_voters_outcomes(first);
        self.trace.close_step(&mut self.last_of, line);
        self.actions.push((step, action.clone()));

        if let Some(order) = &mut self.scheduler.order {
            order.observe(&self.trace, step);
        }
        self.follow(step);
        self.record_waits(first);
        self.lose_by_chance(messages);
        Ok(())
    }

    /// Ignores the outcome that a READ voter assumes after restarting without a record, because it
    /// is not a decision.
    fn ignore_read_voters_outcomes(&mut self, first: usize) {
        for event in &mut self.trace.events[first..] {
            match event {
                Event::Sent { from, vote: Some(WorkOutcome::ReadOnly), .. } => {
                    self.left.insert(*from);
                }
                Event::Changed { process, status, was } if self.left.contains(*process) => {
                    for outcome_status in [&mut status.outcome_status, was] {
                        if matches!(outcome_status, OutcomeStatus::Decided(_)) {
                            *outcome_status = OutcomeStatus::NotInvolved;
                        }
                    }
                }
                _ => {}
            }
        }
    }

    /// Processes the consequences of a step.
    fn follow(&mut self, step: u32) {
        for event in self.trace.events_without_asides(step) {
            self.scheduler.observe(event);
            if matches!(event, Event::Changed { .. }) {
                self.changed_at = self.scheduler.now;
            }
            self.interventions.observe(&self.trace, event);
        }

        // Each process that took part either goes on with its next effect, or is free for another
        // input.
        let mut touched: Option<ProcessId> = None;
        for event in self.trace.events_without_asides(step) {
            let Some(process) = event.process() else {
                continue;
            };
            if touched.replace(process) == Some(process) {
                continue;
            }

            match self.world.node(process).next_effect() {
                Some(effect) => {
                    let forced = matches!(effect, Effect::Force(_));
                    self.scheduler.advance(process, forced);
                }
                None => self.scheduler.release(process),
            }
        }
    }
}

#[cfg(test)]
mod tests;
