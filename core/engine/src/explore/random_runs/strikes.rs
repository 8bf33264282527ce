//! Walks that add their faults one at a time.
//!
//! A walk that may meet any fault at any step nearly always aborts early. These walks first run to
//! the end. They then return to a random point after their last fault, strike there, and run to the
//! end again, so a fault is as likely late as early. Each walk uses only a few kinds of fault (swarm
//! testing, Groce et al. 2012).

use alloc::vec::Vec;

use coordinator_protocols::num::bounded;

use super::walker::{Ending, MAX_REPEATS, State, Walker};
use crate::{
    explore::{
        Query, Timing,
        schedules::{Interner, Move, Offer, ScheduleStep},
    },
    fault::{Fault, FaultKind},
    simulate::Random,
};

/// The kinds of strike, each as often as it should be drawn. `Delay` holds a message back, and
/// `Fire` is an early timeout.
const KINDS: [FaultKind; 14] = {
    use FaultKind::{Crash, Cut, Delay, Drop, Duplicate, Fail, Fire, Rival};
    [
        Crash, Crash, Crash, Crash, Drop, Drop, Drop, Duplicate, Duplicate, Cut, Fail, Rival,
        Delay, Fire,
    ]
};
const MAX_STRIKES: u32 = 6;
/// The number of points that are tried for a strike, since most kinds are possible only at some.
const MAX_POINTS: usize = 12;
/// The most steps that follow a strike.
const MAX_STEPS: u32 = 600;
/// The weight of an ordinary step. A message that is held back has the weight 1.
const USUAL: u32 = 1 << 12;

pub(super) type Choice = (Move, State);

/// A walk, with the choices that it has drawn.
pub(super) struct Strikes<'a, 'model> {
    walker: &'a mut Walker<'model>,
    random: Random,
    kinds: Vec<FaultKind>,
    timeout_weight: u32,
    /// With the weight 0, nothing is repaired until the protocol has stopped or only repeats itself.
    repair_weight: u32,
    held: Vec<u32>,
    /// A fault that recurs at the same process or link, and the number of times that remain.
    series: Option<(ScheduleStep, u32)>,
    /// The number of steps up to the last fault.
    struck: usize,
}

impl<'a, 'model> Strikes<'a, 'model> {
    pub(super) fn draw(walker: &'a mut Walker<'model>, query: &Query, mut random: Random) -> Self {
        let is_allowed = |kind: &FaultKind| match kind {
            FaultKind::Delay => true,
            FaultKind::Fire => query.timing == Timing::Asynchronous,
            kind => query.budget.count(*kind) > 0,
        };
        let allowed: Vec<_> = KINDS.into_iter().filter(is_allowed).collect();
        let kinds = (0..=random.below(3)).filter_map(|_| pick(&mut random, &allowed)).collect();
        let timeout_weight = pick(&mut random, &[8, 8, 64, USUAL / 8]).unwrap_or(USUAL);
        let repair_weight = pick(&mut random, &[0, 0, 8, USUAL / 8, USUAL * 4]).unwrap_or(0);
        let (held, series) = (Vec::new(), None);
        Self { walker, random, kinds, timeout_weight, repair_weight, held, series, struck: 0 }
    }

    /// Plays the walk. It begins as `healthy`, a run without faults, or else stores its own there.
    /// Returns its ending, and the steps before [`Walker::finish`].
    pub(super) fn play(mut self, healthy: &mut Vec<Choice>) -> (Ending, Vec<ScheduleStep>) {
        let mut strikes = 2 + self.random.below(MAX_STRIKES - 1);
        self.walker.walk.steps.clone_from(healthy);
        if !healthy.is_empty() {
            self.strike();
        }
        loop {
            self.run_to_end();
            if healthy.is_empty() && self.struck == 0 {
                healthy.clone_from(&self.walker.walk.steps);
            }
            let steps = self.walker.steps();
            let ending = self.walker.finish();
            strikes -= 1;
            if ending != Ending::Fine || strikes == 0 || !self.strike() {
                return (ending, steps);
            }
        }
    }

    /// Returns to a point after the last fault, and injects faults there. Returns `false` if it finds
    /// no point for any kind that it draws.
    fn strike(&mut self) -> bool {
        (0..3).any(|_| pick(&mut self.random, &self.kinds).is_some_and(|it| self.strike_with(it)))
    }

    fn strike_with(&mut self, kind: FaultKind) -> bool {
        // A burst, such as the loss of most of a broadcast, begins where it has the most to hit.
        let is_at_message = matches!(kind, FaultKind::Drop | FaultKind::Delay);
        let is_burst = self.random.below(if is_at_message { 2 } else { 6 }) == 0;
        let wanted = if is_burst && is_at_message { MAX_POINTS } else { 1 };
        let points = (0..MAX_POINTS).filter_map(|_| self.draw_point(kind)).take(wanted);
        let Some((targets, point)) = points.max() else { return false };

        self.walker.walk.steps.truncate(point);
        let first = self.inject(kind);
        self.series = None;
        if is_burst {
            let more = if is_at_message { targets.saturating_sub(2) } else { 2 };
            (0..=self.random.below(bounded(more.max(1)))).for_each(|_| _ = self.inject(kind));
        } else if self.random.below(3) == 0 {
            self.series = first.map(|step| (step, 1 << self.random.below(6)));
        }
        true
    }

    /// Draws a point after the last fault. Returns the number of possible strikes there and the
    /// point, unless there are none.
    fn draw_point(&mut self, kind: FaultKind) -> Option<(usize, usize)> {
        let end = self.walker.walk.steps.len();
        // Most early faults only abort the transaction, so the first one tends to be late.
        let draws = if self.struck == 0 { 1 + self.random.below(2) } else { 1 };
        let later = bounded(end.saturating_sub(self.struck) + 1);
        let point = end - (0..draws).map(|_| self.random.below(later)).min()? as usize;

        let rest = self.walker.walk.steps.split_off(point);
        let targets = self.targets(kind).len();
        self.walker.walk.steps.extend(rest);
        (targets > 0).then_some((targets, point))
    }

    fn targets(&mut self, kind: FaultKind) -> Vec<Choice> {
        let mut choices = self.walker.choices(Offer::Only(kind, self.random.below(u32::MAX)));
        choices.retain(|(it, _)| match it.step {
            ScheduleStep::Deliver(id) => kind == FaultKind::Delay && !self.held.contains(&id),
            ScheduleStep::Fire(..) => kind == FaultKind::Fire,
            step => step.fault() == Some(kind),
        });
        choices
    }

    /// Injects a fault of this kind, if one is possible.
    fn inject(&mut self, kind: FaultKind) -> Option<ScheduleStep> {
        let choices = self.targets(kind);
        let choice = pick(&mut self.random, &choices)?;
        match choice.0.step {
            ScheduleStep::Deliver(message) => self.held.push(message),
            // One copy arrives at once, and the other much later.
            ScheduleStep::Fault(Fault::Duplicate(message)) if self.random.below(2) == 0 => {
                self.walker.take(choice);
                self.walker.try_step(ScheduleStep::Deliver(message));
                self.held.push(message);
            }
            _ => self.walker.take(choice),
        }
        self.struck = self.walker.walk.steps.len();
        Some(choice.0.step)
    }

    /// Takes random steps until everything is repaired, and the protocol stops or repeats itself.
    fn run_to_end(&mut self) {
        let (mut seen, mut progress) = (Interner::new(), self.walker.walk.steps.len());
        for _ in 0..MAX_STEPS * self.walker.stretch() {
            let is_stalled = self.walker.walk.steps.len() > progress + MAX_REPEATS;
            let Some(choice) = self.next(is_stalled) else { break };
            self.walker.take(choice);
            if seen.is_new(choice.1) {
                progress = self.walker.walk.steps.len();
            }
        }
        self.walker.walk.steps.truncate(progress);
    }

    fn next(&mut self, is_stalled: bool) -> Option<Choice> {
        let kind = self.series.and_then(|(step, _)| step.fault());
        let mut choices = self.walker.choices(kind.map_or(Offer::REPAIRS, |it| Offer::Only(it, 0)));
        if let Some(choice) = self.next_of_series(&choices) {
            return Some(choice);
        }

        if !is_stalled {
            let total: u32 = choices.iter().map(|it| self.weight(it.0.step)).sum();
            let mut drawn = self.random.below(total.max(1));
            let chosen = choices.iter().find(|it| {
                drawn.checked_sub(self.weight(it.0.step)).map(|rest| drawn = rest).is_none()
            });
            if chosen.is_some() {
                return chosen.copied();
            }
        }
        choices.retain(|it| is_repair(it.0.step));
        pick(&mut self.random, &choices)
    }

    /// Returns the next fault of the series, if it is due. A crash waits a little, so that it can
    /// interrupt any part of a recovery.
    fn next_of_series(&mut self, choices: &[Choice]) -> Option<Choice> {
        let (first, left) = self.series?;
        let model = &self.walker.model;
        let choice = choices.iter().find(|it| model.is_alike(it.0.step, first))?;
        let is_due = matches!(first.fault(), Some(FaultKind::Drop | FaultKind::Fail))
            || (!matches!(first, ScheduleStep::Deliver(_)) && self.random.below(4) == 0);
        is_due.then(|| {
            self.series = (left > 1).then(|| (first, left - 1));
            self.struck = self.walker.walk.steps.len() + 1;
            *choice
        })
    }

    fn weight(&self, step: ScheduleStep) -> u32 {
        match step {
            _ if is_repair(step) => self.repair_weight,
            ScheduleStep::Fault(Fault::Flush(_)) => USUAL / 16,
            ScheduleStep::Fault(_) | ScheduleStep::FlushAndCrash(_) => 0,
            ScheduleStep::Deliver(message) if self.held.contains(&message) => 1,
            ScheduleStep::Fire(..) => self.timeout_weight,
            _ => USUAL,
        }
    }
}

const fn is_repair(step: ScheduleStep) -> bool {
    matches!(step.fault(), Some(FaultKind::Recover | FaultKind::Heal))
}

fn pick<T: Copy>(random: &mut Random, items: &[T]) -> Option<T> {
    items.get(random.below(bounded(items.len().max(1))) as usize).copied()
}
