//! Determines when processes are blocked: running, in doubt, and unable to decide without another
//! fault or a repair.
//!
//! To test a point in the run, the simulation is continued from there twice, without interventions.
//! One continuation delivers messages before firing timers, and the other fires timers first. A
//! process that decides in either is not blocked.
//!
//! A replicated group counts as one process, which is running as long as any of its replicas is.
//!
//! Between two interventions, the set of blocked processes can only grow. It is therefore computed
//! at the end of each interval, and a binary search finds the steps at which it changed.

use alloc::{vec, vec::Vec};
use core::cell::Cell;

use coordinator_protocols::protocol::{
    Erased, OutcomeStatus, ProcessId, ProcessSet, Role, Setup, WorkOutcome,
};

use super::local_work::LocalWork;
use crate::{
    event::Event,
    fault::ActionError,
    leadership::Leadership,
    program::SetupExt,
    scenario::Scenario,
    trace::Trace,
    world::{Action, World},
};

/// The maximum number of actions in one look-ahead, since retries can continue forever.
const MAX_ACTIONS: u32 = 100_000;
/// The maximum number of actions in the whole analysis: about a second on a slow machine.
const MAX_SEARCH: u64 = 4_000_000;

/// The cursors at which to determine the blocked processes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Whole,
    End,
}

/// Returns the blocked processes from each cursor on, and the cursor up to which the analysis is
/// complete. Adds the number of actions that it tried to `total`.
pub(super) fn over_time(
    scenario: &Scenario,
    setup: &Setup,
    trace: &Trace,
    actions: &[(u32, Action)],
    scope: Scope,
    total: &mut u64,
) -> (Vec<(u32, ProcessSet)>, u32) {
    let mut stretches = stretches(trace);
    if scope == Scope::End
        && let Some(stretch) = stretches.pop()
    {
        stretches = vec![Stretch { first: stretch.last, ..stretch }];
    }
    if stretches.iter().all(|stretch| stretch.in_doubt.is_empty()) {
        return (Vec::new(), trace.len());
    }

    let spent = Cell::new(0);
    let idle_rounds = u32::from(setup.attempt_horizons().greatest()) + 1;
    let search = Search { scenario, setup, actions, stretches, idle_rounds, spent };
    let found = search.run();
    *total += search.spent.get();
    found
}

/// Tracks which participants in a Lab program are in doubt. A participant is in doubt from its YES
/// vote until it decides, regardless of what its state declares.
#[derive(Clone, Copy)]
struct Votes {
    undecided: ProcessSet,
    yes: ProcessSet,
}

impl Votes {
    fn new(setup: &Setup) -> Self {
        // A store's shard votes on several transactions, and never enters a decided state.
        let applies = !setup.is_built_in() && setup.script.transactions.is_empty();
        let undecided =
            if applies { setup.with_role(Role::Participant) } else { ProcessSet::EMPTY };
        Self { undecided, yes: ProcessSet::EMPTY }
    }

    fn observe(&mut self, event: &Event) {
        match event {
            Event::Sent { from, vote: Some(WorkOutcome::Done), .. } => self.yes.set(*from, true),
            Event::Changed { process, status, .. }
                if matches!(status.outcome_status, OutcomeStatus::Decided(_)) =>
            {
                self.undecided.remove(*process);
            }
            _ => {}
        }
    }

    const fn in_doubt(self) -> ProcessSet {
        self.undecided.intersection(self.yes)
    }
}

/// The cursors between two interventions.
struct Stretch {
    first: u32,
    last: u32,
    /// The processes that may be in doubt at the last cursor.
    in_doubt: ProcessSet,
}

fn stretches(trace: &Trace) -> Vec<Stretch> {
    let mut stretches = Vec::new();
    let mut in_doubt = ProcessSet::EMPTY;
    let mut votes = Votes::new(&trace.setup);
    let mut leadership = Leadership::new(&trace.setup);
    let mut first = 0;

    let suspects = |in_doubt: ProcessSet, votes: Votes, leadership: &Leadership| {
        in_doubt.union(votes.in_doubt()).union(leadership.in_doubt(&trace.setup, |_| true))
    };
    for (step, cursor) in trace.steps.iter().zip(0..) {
        if step.intervention.is_some() {
            let in_doubt = suspects(in_doubt, votes, &leadership);
            stretches.push(Stretch { first, last: cursor, in_doubt });
            first = cursor + 1;
        }

        for event in trace.events_of(cursor) {
            votes.observe(event);
            leadership.follow(&trace.setup, event);
            match event {
                Event::Changed { process, status, .. } => {
                    in_doubt.set(*process, status.outcome_status == OutcomeStatus::InDoubt);
                }
                Event::Crashed { process, .. } => in_doubt.set(*process, false),
                _ => {}
            }
        }
    }

    let in_doubt = suspects(in_doubt, votes, &leadership);
    stretches.push(Stretch { first, last: trace.len(), in_doubt });
    stretches
}

struct Search<'a> {
    scenario: &'a Scenario,
    setup: &'a Setup,
    actions: &'a [(u32, Action)],
    stretches: Vec<Stretch>,
    /// The number of times that every timer may fire without a change before the world counts as
    /// settled.
    idle_rounds: u32,
    /// The number of actions taken so far.
    spent: Cell<u64>,
}

impl Search<'_> {
    fn run(&self) -> (Vec<(u32, ProcessSet)>, u32) {
        let mut found = Vec::new();
        let mut note = |cursor: u32, blocked: ProcessSet| {
            let before = found.last().map_or(ProcessSet::EMPTY, |(_, blocked)| *blocked);
            if before != blocked {
                found.push((cursor, blocked));
            }
        };

        let mut run = Replay {
            setup: self.setup,
            world: World::new(self.setup),
            work: LocalWork::new(self.scenario, self.setup),
            votes: Votes::new(self.setup),
            leadership: Leadership::new(self.setup),
        };
        let mut cursor = 0;

        for stretch in &self.stretches {
            if self.spent.get() > MAX_SEARCH {
                return (found, stretch.first.saturating_sub(1));
            }

            self.replay(&mut run, cursor..stretch.first);
            cursor = stretch.first;
            if stretch.in_doubt.is_empty() {
                note(stretch.first, ProcessSet::EMPTY);
                continue;
            }

            let blocked_at = |cursor: u32| {
                let mut run = run.clone();
                self.replay(&mut run, stretch.first..cursor);
                blocked(self, &run)
            };
            let low = blocked_at(stretch.first);
            let high = if stretch.first == stretch.last { low } else { blocked_at(stretch.last) };
            note(stretch.first, low);
            bisect(&blocked_at, (stretch.first, low), (stretch.last, high), &mut note);
        }

        (found, self.stretches.last().map_or(0, |stretch| stretch.last))
    }

    fn spend(&self, actions: u32) {
        self.spent.set(self.spent.get() + u64::from(actions));
    }

    fn replay(&self, run: &mut Replay<'_>, steps: core::ops::Range<u32>) {
        let first = self.actions.partition_point(|(step, _)| *step < steps.start);
        for (step, action) in &self.actions[first..] {
            if *step >= steps.end {
                break;
            }

            self.spend(1);
            let done = run.apply(action);
            debug_assert!(done.is_ok(), "what happened once happens again");
        }
    }
}

/// Records every change between two cursors whose blocked sets are known.
fn bisect(
    blocked_at: &impl Fn(u32) -> ProcessSet,
    (low, at_low): (u32, ProcessSet),
    (high, at_high): (u32, ProcessSet),
    note: &mut impl FnMut(u32, ProcessSet),
) {
    // The set only grows, so it cannot have changed in between.
    if at_low == at_high {
        return;
    }
    if high - low <= 1 {
        return note(high, at_high);
    }

    let middle = low + (high - low) / 2;
    let at_middle = blocked_at(middle);
    bisect(blocked_at, (low, at_low), (middle, at_middle), note);
    bisect(blocked_at, (middle, at_middle), (high, at_high), note);
}

/// A replay of the run so far.
#[derive(Clone)]
struct Replay<'a> {
    setup: &'a Setup,
    world: World<Erased>,
    work: LocalWork,
    votes: Votes,
    leadership: Leadership,
}

/// The events with which a continuation begins.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Priority {
    Messages,
    Timers,
}

/// Returns the processes that would remain in doubt without further interventions.
fn blocked(search: &Search<'_>, run: &Replay<'_>) -> ProcessSet {
    let now = run.in_doubt_of(run.setup.ids().collect());
    if now.is_empty() {
        return now;
    }

    // A process that decides in either continuation is not blocked.
    let left = run.left_alone(search, Priority::Messages).in_doubt_of(now);
    if left.is_empty() {
        return left;
    }
    run.left_alone(search, Priority::Timers).in_doubt_of(left)
}

impl Replay<'_> {
    fn apply(&mut self, action: &Action) -> Result<(), ActionError> {
        // Collecting the events is worthwhile only while there are votes or leaders to track.
        if self.votes.undecided.is_empty() && !self.setup.is_replicated() {
            return self.world.apply(self.setup, action, &mut self.work);
        }

        let mut events = Vec::new();
        self.world.apply(self.setup, action, &mut events)?;
        for event in &events {
            self.work.observe(event);
            self.votes.observe(event);
            self.leadership.follow(self.setup, event);
        }
        Ok(())
    }

    fn in_doubt_of(&self, among: ProcessSet) -> ProcessSet {
        if self.setup.is_replicated() {
            let is_up = |id| self.world.node(id).running.is_some();
            return self.leadership.in_doubt(self.setup, is_up).intersection(among);
        }

        let is_in_doubt = |id: &ProcessId| {
            let node = self.world.node(*id);
            let is_declared = node.status.outcome_status == OutcomeStatus::InDoubt;
            node.running.is_some() && (is_declared || self.votes.in_doubt().contains(*id))
        };
        among.into_iter().filter(is_in_doubt).collect()
    }

    /// Runs without faults or repairs until nothing changes.
    fn left_alone(&self, search: &Search<'_>, priority: Priority) -> Self {
        let mut run = self.clone();
        let mut budget = MAX_ACTIONS;
        let mut idle_rounds = 0;
        if priority == Priority::Timers {
            run.advance(&mut budget);
            run.fire();
        }

        while idle_rounds < search.idle_rounds && budget > 0 {
            let before: Vec<_> = run.world.nodes().iter().map(|node| node.status.clone()).collect();
            run.drain(&mut budget);
            run.fire();
            run.drain(&mut budget);

            let nodes = run.world.nodes().iter();
            let is_unchanged = nodes.zip(&before).all(|(node, before)| node.status == *before);
            idle_rounds = if is_unchanged { idle_rounds + 1 } else { 0 };
            if run.in_doubt_of(run.setup.ids().collect()).is_empty() {
                break;
            }
        }

        search.spend(MAX_ACTIONS - budget);
        run
    }

    /// Executes pending effects, finishes work and delivers messages, oldest first.
    fn drain(&mut self, budget: &mut u32) {
        loop {
            self.advance(budget);

            let arrival = self.world.network().flights().front().map(|flight| flight.id);
            let Some(action) = arrival.map(Action::Deliver).or_else(|| self.next_work()) else {
                return;
            };

            if *budget == 0 || self.apply(&action).is_err() {
                return;
            }
            *budget -= 1;
        }
    }

    fn advance(&mut self, budget: &mut u32) {
        for id in self.setup.ids() {
            while *budget > 0 && self.world.node(id).next_effect().is_some() {
                if self.apply(&Action::Advance(id)).is_err() {
                    break;
                }
                *budget -= 1;
            }
        }
    }

    fn next_work(&self) -> Option<Action> {
        self.setup.ids().find_map(|id| {
            let work = *self.world.node(id).running.as_ref()?.work.first()?;
            Some(Action::Finish(id, work, self.work.outcome_of(id, work)))
        })
    }

    fn fire(&mut self) {
        for id in self.setup.ids() {
            let Some(running) = &self.world.node(id).running else {
                continue;
            };
            for timer in running.timers.clone() {
                // An earlier timeout in this loop may have disarmed the timer.
                let _ = self.apply(&Action::Fire(id, timer.kind));
            }
        }
    }
}
