//! Walks through the model of a query.
//!
//! A walk takes random steps, and then lets the protocol finish without further faults. Each walk
//! draws its own rates of faults and timeouts and its own slow messages (swarm testing, Groce et
//! al. 2012), because uniform choices rarely delay one message for long.

use alloc::vec::Vec;

use coordinator_checker::{Model, Path};

use crate::{
    explore::schedules::{Interner, Move, Offer, Packed, ScheduleStep},
    fault::FaultKind,
    simulate::Random,
};

pub(super) type State = [u32; 32];
pub(super) type Walk = Path<State, Move>;

/// The maximum number of random steps in a walk, and of the steps after them.
const MAX_RANDOM_STEPS: u32 = 160;
const MAX_CALM_STEPS: u32 = 400;
/// The number of steps without a new state after which the protocol is suspected of retrying
/// forever.
pub(super) const MAX_REPEATS: usize = 24;
/// A number of successors that few states exceed.
const USUAL_CHOICES: usize = 4;
/// The weight of an ordinary step.
const USUAL: u32 = 128;

/// The way in which a walk has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    Fine,
    AtGoal,
    /// Something that must happen has not, and the protocol has stopped or only repeats itself.
    Stuck,
}

/// A walk in progress. It takes no step after it has reached the goal.
pub(super) struct Walker<'a> {
    pub(super) model: &'a mut Packed<32>,
    pub(super) walk: Walk,
    is_at_goal: bool,
    /// The number of steps taken, including those that were taken back.
    pub(super) taken: u64,
}

impl<'a> Walker<'a> {
    pub(super) fn new(model: &'a mut Packed<32>) -> Self {
        model.0.takes_turns = false;
        let mut initial = [0; _];
        model.initial(|state| initial = state);
        let is_at_goal = model.is_at_goal(&initial);
        Self { model, walk: Path { initial, steps: Vec::new() }, is_at_goal, taken: 0 }
    }

    /// Returns the factor for the limits on steps. A commit between groups takes three times as many.
    pub(super) fn stretch(&self) -> u32 {
        if self.model.0.is_replicated { 3 } else { 1 }
    }

    fn state(&self) -> State {
        self.walk.steps.last().map_or(self.walk.initial, |it| it.1)
    }

    /// Returns the steps so far.
    pub(super) fn steps(&self) -> Vec<ScheduleStep> {
        self.walk.steps.iter().map(|(it, _)| it.step).collect()
    }

    pub(super) fn choices(&mut self, offer: Offer) -> Vec<(Move, State)> {
        self.model.0.offer = offer;
        let mut choices = Vec::with_capacity(USUAL_CHOICES);
        if !self.is_at_goal {
            self.model.successors(self.state(), |step, state| choices.push((step, state)));
        }
        choices
    }

    pub(super) fn take(&mut self, choice: (Move, State)) {
        self.is_at_goal = self.model.is_at_goal(&choice.1);
        self.walk.steps.push(choice);
        self.taken += 1;
    }

    /// Takes a step if it is possible.
    pub(super) fn try_step(&mut self, step: ScheduleStep) {
        let choices = self.choices(if step.fault().is_some() { Offer::All } else { Offer::None });
        if let Some(choice) = choices.iter().find(|it| it.0.step == step) {
            self.take(*choice);
        }
    }

    /// Takes random steps.
    pub(super) fn wander(&mut self, random: &mut Random) {
        let weights = Weights::draw(random);
        for _ in 0..(MAX_RANDOM_STEPS * self.stretch()) >> random.below(5) {
            let choices = self.choices(Offer::All);
            let total: u32 = choices.iter().map(|it| weights.of(it.0.step)).sum();
            // The extra weight lets a run that has ended stop before it has used every fault.
            let has_ended = choices.iter().all(|it| it.0.step.fault().is_some());
            let mut drawn = random.below(total + if has_ended { USUAL / 16 } else { 0 });
            let chosen = choices.into_iter().find(|it| {
                drawn.checked_sub(weights.of(it.0.step)).map(|rest| drawn = rest).is_none()
            });

            let Some(choice) = chosen else { return };
            self.take(choice);
        }
    }

    /// Continues without faults. Timers fire in turn, and only if nothing else can happen.
    pub(super) fn finish(&mut self) -> Ending {
        let (mut seen, mut progress, mut fired) = (Interner::new(), self.walk.steps.len(), 0);
        for _ in 0..MAX_CALM_STEPS * self.stretch() {
            let mut choices = self.choices(Offer::None);
            choices.retain(|it| it.0.step.fault().is_none());
            let is_timer = |it: &&(Move, State)| matches!(it.0.step, ScheduleStep::Fire(..));
            let choice = choices.iter().find(|it| !is_timer(it)).or_else(|| {
                fired += 1;
                choices.get(fired % choices.len().max(1))
            });
            let Some(choice) = choice.copied() else { break };

            self.take(choice);
            if seen.is_new(choice.1) {
                progress = self.walk.steps.len();
            } else if self.walk.steps.len() > progress + MAX_REPEATS {
                break;
            }
        }

        if self.is_at_goal {
            return Ending::AtGoal;
        }

        let state = self.state();
        let is_stuck = self.model.is_stuck_at_goal(&state, self.model.obligations(&state));
        self.walk.steps.truncate(progress);
        if is_stuck { Ending::Stuck } else { Ending::Fine }
    }
}

/// The relative probabilities of the steps of one walk.
struct Weights {
    /// Selects the slow messages, and the weight of each kind of fault.
    salt: u32,
    /// The share of the messages that are slow, in eighths.
    slow: u32,
    timeout: u32,
}

impl Weights {
    fn draw(random: &mut Random) -> Self {
        Self { salt: random.below(u32::MAX), slow: random.below(4), timeout: 2 << random.below(6) }
    }

    fn of(&self, step: ScheduleStep) -> u32 {
        let hashed = |key: u32, bound| Random::new(self.salt ^ key).below(bound);
        match (step, step.fault()) {
            (_, Some(kind @ (FaultKind::Recover | FaultKind::Heal))) => 4 << hashed(kind as u32, 7),
            (_, Some(kind)) => 1 << hashed(kind as u32, 6),
            (ScheduleStep::Deliver(message), _) if hashed(!message, 8) < self.slow => 1,
            (ScheduleStep::Fire(..), _) => self.timeout,
            _ => USUAL,
        }
    }
}
