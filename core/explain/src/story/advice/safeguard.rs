//! Finds the rules that save a run from its faults, by replaying it with each known mistake.

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    analysis::verdict::Verdict,
    scenario::{Draft, Entry, Scenario, entry},
    simulate::{early_stop, simulate_to_end},
    trace::Trace,
};
use serde::Serialize;

use crate::story::{
    facts::{
        faults::{fault, open_repairs},
        mistake::{self, Rules},
    },
    outcome::{Ending, is_open, store::Flaw},
    replay::{
        as_written, link,
        variation::{Faults, differences, is_safe_when_corrected},
    },
    statement::blocked::{broken_guarantee, is_broken, repaired_runs},
};

/// The limit on the work of all replays together. The remaining mistakes are not tried.
const MAX_WORK: u64 = 4_000_000;

/// A rule without which the faults of a run would violate a property.
///
/// ```
/// use coordinator_engine::{scenario::entry, simulate::simulate};
/// use coordinator_explain::story::Safeguard;
///
/// let trace = simulate(&entry("saga-events-outbox").expect("it is in the library").scenario());
/// assert_eq!(Safeguard::all(&trace)[0].mistake, "M21");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Safeguard {
    /// The id of the mistake that breaks the rule, such as `M21`.
    pub mistake: String,
    /// The rule, in one sentence.
    pub sentence: String,
    /// A link to the run with the mistake and the same faults.
    pub link: String,
    /// A question to follow the sentence, such as `What if there were no outbox?`.
    #[serde(skip)]
    pub question: String,
}

impl Safeguard {
    /// Returns the safeguards of a run that survives its faults. Each comes from a mistake that violates a property under these
    /// faults, and none without them. The mistakes that are known for such faults come first, and then those that
    /// change a reaction nearest to a fault.
    pub fn all(trace: &Trace) -> Vec<Self> {
        SafeguardSearch::new(trace).finish()
    }

    /// Returns whether a run can have safeguards: it follows a built-in protocol without a mistake, has an intervention, and
    /// reaches an outcome without going wrong, blocking or stopping early. Unlike [`Self::all`], this tries no mistake.
    pub fn may_apply(trace: &Trace) -> bool {
        let run = &trace.scenario;
        let ends_well =
            |end: Ending| !end.is_wrong() && !matches!(end, Ending::Undecided | Ending::Unknown);
        trace.setup.is_built_in()
            && !run.info().mistakes.is_empty()
            && mistake::enabled(run).next().is_none()
            && trace.steps.iter().any(|step| step.intervention.is_some())
            && ends_well(Ending::of_run(trace))
            && early_stop(trace).is_none()
    }

    /// Returns a warning if a built-in protocol's run has faults and an enabled mistake, but has not gone wrong. Returns `None`
    /// for every other run. The warning never calls the mistake harmless, because it may have changed the outcome.
    ///
    /// ```
    /// use coordinator_engine::{scenario::Scenario, simulate::simulate};
    /// use coordinator_explain::story::Safeguard;
    ///
    /// let run = Scenario::from_text("protocol: 2pc\nmistake: m1\nat tick 5: crash p1").expect("it is valid");
    /// assert!(Safeguard::observed(&simulate(&run)).is_some_and(|warning| warning.contains("is a mistake")));
    /// ```
    pub fn observed(trace: &Trace) -> Option<String> {
        if !trace.setup.is_built_in() {
            return None;
        }

        let mistake = mistake::enabled(&trace.scenario).next()?;
        let verdict = Verdict::at(trace, trace.len());
        let has_fault = (0..trace.len()).any(|step| fault(trace, step).is_some());
        if !has_fault || verdict.violated().is_some() || Flaw::of(trace, &verdict).is_some() {
            return None;
        }

        let wrong = mistake.name();
        let mut repaired = repaired_runs(trace);
        let is_untested = repaired.is_empty() && !open_repairs(trace).is_empty();
        repaired.retain(|(_, run)| is_broken(run));
        let may_break = is_untested || !repaired.is_empty();
        let harmed = repaired.iter().find(|(_, run)| is_safe_when_corrected(run));
        let harmed = harmed.and_then(|(repairs, run)| Some((repairs, broken_guarantee(run)?)));
        let effect = if let Some((repairs, guarantee)) = harmed {
            &format!("if {repairs}, this run breaks the guarantee {guarantee}")
        } else if may_break || is_open(trace, &verdict) || early_stop(trace).is_some() {
            "it can break a guarantee, and this run has not finished"
        } else {
            "it breaks a guarantee in other runs"
        };
        Some(format!("The rule “{wrong}” is a mistake: {effect}."))
    }

    /// Creates the safeguard whose absence breaks a run.
    pub(crate) fn new(rules: &Rules, scenario: &Scenario, broken: &Trace) -> Self {
        Self {
            mistake: rules.id.into(),
            sentence: rules.safeguard.into(),
            link: link(scenario, broken),
            question: rules.question.into(),
        }
    }
}

/// An unfinished [`Safeguard::all`], for a caller that has other work to do between replays.
pub struct SafeguardSearch<'a> {
    trace: &'a Trace,
    /// `None` if the run can have no safeguard.
    faults: Option<Faults<'a>>,
    /// The number of mistakes that have been tried.
    tried: usize,
    /// The safeguards, each with its rank.
    found: Vec<((u8, u32), Safeguard)>,
    work: u64,
}

impl<'a> SafeguardSearch<'a> {
    /// Starts the search for the safeguards of a run.
    pub fn new(trace: &'a Trace) -> Self {
        let faults = if Safeguard::may_apply(trace) { Faults::of(trace) } else { None };
        Self { trace, faults, tried: 0, found: Vec::new(), work: 0 }
    }

    /// Tries one more mistake and returns its work, in the unit of [`CrashMapper::advance`](crate::story::CrashMapper::advance).
    /// Returns `None` if the search has ended.
    pub fn advance(&mut self) -> Option<u64> {
        if self.work > MAX_WORK || self.faults.as_ref().is_some_and(Faults::has_run_out) {
            return None;
        }

        let trace = self.trace;
        let faults = self.faults.as_ref()?;
        let mistake = mistake::all(trace.scenario.protocol).nth(self.tried)?;
        self.tried += 1;

        let choices = mistake.added_to(&trace.scenario);
        let Some(replay) = faults.replay(&choices) else { return Some(0) };
        if replay.ending == Ending::Violated && replay.has_all_faults() && is_harmless(choices) {
            let scenario = as_written(trace, &replay.trace);
            let safeguard = Safeguard::new(mistake.rules, &scenario, &replay.trace);
            let unlikeness = unlikeness(&scenario, mistake.rules.id);
            self.found.push(((unlikeness, distance(trace, &replay.trace, faults)), safeguard));
        }

        self.work += replay.work;
        Some(replay.work)
    }

    /// Tries the remaining mistakes, and returns the safeguards.
    pub fn finish(mut self) -> Vec<Safeguard> {
        while self.advance().is_some() {}

        self.found.sort_by_key(|(rank, _)| *rank);
        self.found.into_iter().map(|(_, safeguard)| safeguard).collect()
    }
}

impl fmt::Debug for SafeguardSearch<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SafeguardSearch").field("tried", &self.tried).finish_non_exhaustive()
    }
}

/// Returns whether a run violates nothing once its interventions are removed.
fn is_harmless(run: Draft) -> bool {
    Draft { interventions: Vec::new(), ..run }.build().is_ok_and(|calm| {
        !matches!(Ending::of_run(&simulate_to_end(&calm).0), Ending::Violated | Ending::Unknown)
    })
}

/// Returns 0 if a run is the library's example of a mistake, 1 if it has the same kinds of fault, and otherwise 2.
fn unlikeness(run: &Scenario, mistake: &str) -> u8 {
    let known = run.info().mistakes.iter().find(|known| known.id == mistake);
    let kinds =
        |run: &Scenario| run.interventions.iter().map(|own| own.fault.kind()).collect::<Vec<_>>();
    match known.and_then(|known| entry(known.scenario)).and_then(Entry::built_in_scenario) {
        Some(example) if example == *run => 0,
        Some(example) if kinds(&example) == kinds(run) => 1,
        _ => 2,
    }
}

/// Returns the number of steps between a fault and the nearest reaction that a mistake changes.
fn distance(trace: &Trace, broken: &Trace, faults: &Faults<'_>) -> u32 {
    let to_fault = |step: u32| faults.iter().map(|(fault, _)| fault.abs_diff(step)).min();
    let steps = differences(trace, broken)
        .into_iter()
        .map(|difference| difference.here.first().map_or(difference.step, |(step, _)| *step));
    steps.filter_map(to_fault).min().unwrap_or(u32::MAX)
}
