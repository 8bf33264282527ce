//! Replays a run with other options and the same faults.
//!
//! A trigger that counts events, such as "the 2nd log write", can name another moment or none once
//! the rules change. Each fault is therefore tied to what its process was doing, and the replay is
//! checked for every one of them.

mod difference;

use alloc::vec::Vec;
use core::cell::Cell;

use coordinator_engine::{
    analysis::verdict::Verdict,
    fault::{Fault, Nature},
    scenario::{Draft, Intervention, LeftOut, NoPlace, Notes, Scenario, Trigger},
    simulate::{
        anchored, continued, edited, simulate_to_end, simulate_within, step_of,
        without_idle_interventions, work_of,
    },
    trace::Trace,
};

use super::redrafted;
use crate::story::{
    facts::{
        faults::{Taken, by_name},
        mistake,
    },
    outcome::Ending,
};
pub(crate) use difference::{Difference, differences};

/// The budget of one variation, in the unit of [`simulate_to_end`]. Carrying an intervention to
/// other rules replays the run, so the budget is shared among that many replays, and one more.
const MAX_WORK: u64 = 1_500_000;

/// The faults of a run, in a form that other rules can replay.
#[derive(Clone)]
pub(crate) struct Faults<'a> {
    trace: &'a Trace,
    /// The run without its notes, and without the interventions that had no effect.
    scenario: Scenario,
    /// The step of `trace` in which each intervention of `scenario` took effect.
    steps: Vec<u32>,
    /// Whether a variation was abandoned for its length.
    has_run_out: Cell<bool>,
}

/// A run under other options.
pub(crate) struct Variation {
    /// The replay. It has the display names of the original run, and every intervention of its
    /// scenario takes effect.
    pub(crate) trace: Trace,
    /// The verdict at the end of the replay.
    pub(crate) verdict: Verdict,
    pub(crate) ending: Ending,
    /// The steps in the original run of the faults whose trigger or message does not occur in the
    /// replay.
    pub(crate) untriggered: Vec<u32>,
    /// Whether every other fault and repair happens in the replay. If not, the replay says nothing
    /// about them.
    pub(crate) has_other_faults: bool,
    /// The interventions that took effect in the original run, but not in the replay.
    pub(crate) left_out: Vec<LeftOut>,
    /// An estimate of the work that the replay took, in the unit of [`simulate_to_end`].
    pub(crate) work: u64,
}

impl Variation {
    /// Replays a run with the settings of `choices`. Returns `None` if those are invalid, or either
    /// run is too long.
    pub(crate) fn of(trace: &Trace, choices: &Draft) -> Option<Self> {
        Faults::of(trace)?.replay(choices)
    }

    /// Returns the replay that keeps more of the faults, or else the first.
    pub(crate) fn most_faithful(replays: [Option<Self>; 2]) -> Option<Self> {
        let replays = replays.into_iter().flatten();
        replays.min_by_key(|replay| (!replay.has_other_faults, replay.untriggered.len()))
    }

    /// Returns whether every fault and repair of the original run happens in the replay.
    pub(crate) const fn has_all_faults(&self) -> bool {
        self.has_other_faults && self.untriggered.is_empty()
    }

    /// Replays a run without its mistakes. Returns `None` if it has none, or is too long.
    pub(crate) fn without_mistakes(trace: &Trace) -> Option<Self> {
        mistake::enabled(&trace.scenario).next()?;
        Faults::of(trace)?.without_mistakes()
    }
}

impl<'a> Faults<'a> {
    /// Returns the faults of a run, or `None` if the run is too long or its protocol is not built
    /// in.
    pub(crate) fn of(trace: &'a Trace) -> Option<Self> {
        let taken = Taken::in_scenario_order(trace);
        if !trace.setup.is_built_in() || work_of(trace, 0) > replay_budget(taken.len()) {
            return None;
        }

        let interventions = taken.iter().map(|taken| by_name(trace, taken.intervention(trace)));
        let draft = redrafted(trace, interventions);
        let steps = taken.iter().map(|taken| taken.step).collect();
        let scenario = anchored(&draft.build().ok()?);
        Some(Self { trace, scenario, steps, has_run_out: Cell::new(false) })
    }

    /// Returns whether a variation has exceeded its budget. Its absence then says nothing about
    /// its rules.
    pub(crate) fn has_run_out(&self) -> bool {
        self.has_run_out.get()
    }

    /// Replays the faults without the run's mistakes. Returns `None` if it has none.
    ///
    /// The right rules may be slower, so a crash at a given time is tied to the event before it
    /// where that is possible. That lines up the reactions for a comparison; the user is shown
    /// [`Self::replay`].
    pub(crate) fn without_mistakes(&self) -> Option<Variation> {
        mistake::enabled(&self.trace.scenario).next()?;
        let choices = mistake::without_any(&self.trace.scenario);
        self.aligned_under(&choices)
            .filter(Variation::has_all_faults)
            .or_else(|| self.under(&choices))
    }

    /// Returns the replay to show for other rules. A crash keeps its time, unless that makes it
    /// prevent another fault.
    pub(crate) fn replay(&self, choices: &Draft) -> Option<Variation> {
        if let Some(replay) = self.verbatim(choices) {
            return Some(replay);
        }

        let timed = self.under(choices)?;
        if timed.has_all_faults() {
            return Some(timed);
        }
        Variation::most_faithful([Some(timed), self.aligned_under(choices)])
    }

    /// Replays the triggers unchanged, if the other rules make no difference until the last fault.
    /// Tying the faults to events could reorder them within a tick.
    fn verbatim(&self, choices: &Draft) -> Option<Variation> {
        let last = *self.steps.iter().max()?;
        if choices.protocol != self.scenario.protocol {
            return None;
        }

        let interventions = self.trace.scenario.interventions.clone();
        let (replay, work) =
            self.simulate(&Draft { interventions, notes: Notes::default(), ..choices.clone() })?;
        let is_same = |step| replay.events_of(step) == self.trace.events_of(step);
        if !replay.refused.is_empty() || replay.len() <= last || !(0..=last).all(is_same) {
            return None;
        }

        let trace = to_end(replay).named_like(self.trace);
        let verdict = Verdict::at(&trace, trace.len());
        Some(Variation {
            ending: Ending::of(&trace, &verdict),
            trace,
            verdict,
            untriggered: Vec::new(),
            has_other_faults: true,
            left_out: Vec::new(),
            work,
        })
    }

    /// Like [`Self::under`], with each crash at a given time tied to an event. Returns `None` if
    /// there is no such crash.
    pub(crate) fn aligned_under(&self, choices: &Draft) -> Option<Variation> {
        let mut draft = self.scenario.draft();
        for (intervention, step) in draft.interventions.iter_mut().zip(&self.steps) {
            if matches!(
                (&intervention.trigger, intervention.fault),
                (Trigger::Tick(_), Fault::Crash(_))
            ) {
                intervention.trigger = Trigger::Step(*step);
            }
        }

        let scenario = draft.build().ok().filter(|scenario| *scenario != self.scenario)?;
        let aligned = Self { scenario: anchored(&scenario), ..self.clone() };
        let variation = aligned.under(choices);
        self.has_run_out.set(aligned.has_run_out());
        variation
    }

    /// Returns the faults and repairs, each with its step in the original run.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (u32, Fault)> {
        let faults = self.scenario.interventions.iter().map(|intervention| intervention.fault);
        self.steps.iter().copied().zip(faults).filter(|(_, fault)| !is_scheduling(fault))
    }

    /// Replays the faults with the protocol and options of `choices`. Returns `None` if those are
    /// invalid, or the replay exceeds the budget.
    pub(crate) fn under(&self, choices: &Draft) -> Option<Variation> {
        let choices = Draft { notes: Notes::default(), ..choices.clone() };
        let carried = edited(&self.scenario, |draft| *draft = choices);
        let mut left_out = carried.left_out.iter().map(|entry| &entry.intervention).peekable();
        let own = &self.scenario.interventions;
        // The index in `own` of each intervention that was carried.
        let origins: Vec<usize> =
            (0..own.len()).filter(|place| left_out.next_if_eq(&&own[*place]).is_none()).collect();

        // A trigger that names another moment under these rules is replaced by the original time.
        let mut draft = carried.draft;
        let (mut replay, once) = self.simulate(&draft)?;
        for (place, origin) in origins.iter().enumerate() {
            let is_movable = !is_bound_to_event(&own[*origin].fault);
            if is_movable && self.is_displaced(*origin, &replay, place) {
                let tick = self.trace.steps[self.steps[*origin] as usize].at;
                draft.interventions.get_mut(place)?.trigger = Trigger::Tick(tick.0);
                replay = self.simulate(&draft)?.0;
            }
        }

        // A trigger may still occur after the point at which the simulation stopped.
        if !replay.refused.is_empty() {
            replay = to_end(replay);
        }

        let is_untriggered = |(place, origin): &(usize, &usize)| {
            !is_scheduling(&own[**origin].fault) && lacks_trigger(&replay, *place)
        };
        let untriggered = origins.iter().enumerate().filter(is_untriggered);
        let untriggered: Vec<u32> = untriggered.map(|(_, origin)| self.steps[*origin]).collect();
        let is_kept = |(place, origin): &(usize, &usize)| {
            !is_scheduling(&own[**origin].fault)
                && step_of(&replay, *place).is_some()
                && !self.is_displaced(**origin, &replay, *place)
        };
        let kept = origins.iter().enumerate().filter(is_kept).count();
        let left_out = self.left_out(&origins, &replay);

        let replay = to_end(without_idle_interventions(replay)?).named_like(self.trace);
        let verdict = Verdict::at(&replay, replay.len());
        let ending = Ending::of(&replay, &verdict);
        let work = once * (own.len() as u64 + 1);
        let has_other_faults =
            kept + untriggered.len() == self.iter().count() && replay.refused.is_empty();
        Some(Variation {
            trace: replay,
            verdict,
            ending,
            untriggered,
            has_other_faults,
            left_out,
            work,
        })
    }

    /// Returns the interventions that do not take effect in a replay of those at `origins`.
    fn left_out(&self, origins: &[usize], replay: &Trace) -> Vec<LeftOut> {
        let mut left_out = Vec::new();
        for (origin, intervention) in self.scenario.interventions.iter().enumerate() {
            let place = origins.iter().position(|carried| *carried == origin);
            if place.and_then(|place| step_of(replay, place)).is_none() {
                let why = NoPlace::Senseless("its moment never comes under these rules".into());
                left_out.push(LeftOut { intervention: intervention.clone(), why });
            }
        }
        left_out
    }

    fn simulate(&self, draft: &Draft) -> Option<(Trace, u64)> {
        let replay = simulate_within(&draft.clone().build().ok()?, replay_budget(self.steps.len()));
        if replay.is_none() {
            self.has_run_out.set(true);
        }
        replay
    }

    /// Returns whether the trigger of the intervention at index `place` of a replay names another
    /// moment than that of its `origin`.
    fn is_displaced(&self, origin: usize, replay: &Trace, place: usize) -> bool {
        let here = self.steps[origin];
        let Some(there) = step_of(replay, place) else { return false };

        let is_same_protocol = replay.scenario.protocol == self.scenario.protocol;
        match replay.scenario.interventions[place].trigger {
            Trigger::Step(_) => replay.at(there + 1) != self.trace.at(here + 1),
            Trigger::BeforeWrite { process, .. } | Trigger::AfterWrite { process, .. } => {
                let input = |trace, step| difference::latest_input(trace, process, step);
                is_same_protocol && input(self.trace, here) != input(replay, there)
            }
            _ => false,
        }
    }
}

/// Returns whether a run violates nothing without its mistakes. Some faults break the correct rules too.
pub(crate) fn is_safe_when_corrected(broken: &Trace) -> bool {
    Variation::of(broken, &mistake::without_any(&broken.scenario))
        .is_some_and(|correct| correct.ending != Ending::Violated)
}

/// Returns the budget of one replay of a run with this number of interventions.
const fn replay_budget(interventions: usize) -> u64 {
    MAX_WORK / (interventions as u64 + 1)
}

/// Continues a replay that stopped before a retry that makes progress.
fn to_end(replay: Trace) -> Trace {
    continued(&replay).map_or(replay, |longer| simulate_to_end(&longer).0)
}

/// Returns whether the fault at index `place` does not happen because its trigger or its message
/// never occurs.
fn lacks_trigger(replay: &Trace, place: usize) -> bool {
    let Intervention { trigger, mut fault } = replay.scenario.interventions[place].clone();
    let is_unsent = fault.message_mut().is_some_and(|message| replay.message(*message).is_none());
    let is_event = !matches!(trigger, Trigger::Step(_) | Trigger::Tick(_));
    step_of(replay, place).is_none()
        && fault.nature() != Nature::Repair
        && (is_unsent || is_event && replay.cursor_of(&trigger).is_none())
}

/// Returns whether an intervention only chooses among events that would happen anyway.
const fn is_scheduling(fault: &Fault) -> bool {
    matches!(fault, Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_) | Fault::Flush(_))
}

/// Returns whether a fault is possible only at one event, so that a time cannot trigger it.
const fn is_bound_to_event(fault: &Fault) -> bool {
    matches!(fault, Fault::FailWrite(_) | Fault::UncertainWrite(_))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::simulate::simulate;

    use super::*;
    use crate::{compare::as_variant, story::Fix};

    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn a_replay_that_outgrows_the_budget_is_abandoned_and_the_next_fix_is_tried() {
        let text = "protocol: 2pc\nparticipants: 64\nat tick 20: crash C";
        let trace = simulate(&Scenario::from_text(text).expect("it is valid"));
        let faults = Faults::of(&trace).expect("the run itself is short");

        // Every participant asks every other one, again and again.
        let cooperative = as_variant(&trace.scenario, "2pc-cooperative").expect("it is built in");
        assert!(faults.under(&cooperative).is_none() && faults.has_run_out());
        assert_eq!(Fix::of(&trace).and_then(|fix| fix.variant()), Some("Paxos Commit"));
    }
}
