//! Finds the change that keeps a run from going wrong under the same faults.

mod variants;

use alloc::{boxed::Box, collections::VecDeque, format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    analysis::verdict::{Property, Reason, Ruling, SagaReason, Verdict},
    event::Event,
    fault::Nature,
    scenario::{Draft, Scenario},
    trace::Trace,
};
use coordinator_protocols::protocol::PropertyId;
use serde::Serialize;

use super::safeguard::Safeguard;
use crate::{
    compare::ModelLimit,
    story::{
        facts::{
            events::crashed,
            faults::open_repairs,
            mistake::{self, Mistake},
            order::is_undone,
        },
        outcome::{self, Ending, violation},
        replay::{
            as_written, link, recurs_without,
            variation::{Faults, Variation},
        },
        words::{agree, fault_noun, group, list},
    },
};
use variants::Remedy;

/// A change of rules under which a run no longer goes wrong. A replay with all faults of the run has confirmed that no
/// property is violated. It lacks a fault only if the violation did not need that fault, and its trigger no longer occurs.
///
/// ```
/// use coordinator_engine::{scenario::entry, simulate::simulate};
/// use coordinator_explain::story::{Ending, Fix};
///
/// let trace = simulate(&entry("m16-key-after-effect").expect("it is in the library").scenario());
/// let fix = Fix::of(&trace).expect("the run goes wrong through its mistake");
/// assert_eq!(fix.right, "Log the step and its key in one transaction");
/// assert_eq!(Ending::of_run(&simulate(fix.scenario())), Ending::Committed);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Fix {
    /// The rule that the run follows.
    pub wrong: String,
    /// The rule to follow instead.
    pub right: String,
    /// A link to the run with the right rule and the same faults.
    pub link: String,
    /// The steps of the run, counted from 1, whose faults no longer happen with the right rule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    absent_faults: Vec<u32>,
    /// The result of the replay, in one sentence. A second one names any faults that no longer happen.
    #[serde(skip)]
    pub sentence: String,
    #[serde(skip)]
    scenario: Scenario,
    #[serde(skip)]
    change: Change,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Change {
    /// Mistakes are removed. The first of them becomes a safeguard of the fixed run.
    Mistake(Safeguard),
    /// The run is played as the variant with this name.
    Variant(&'static str),
}

impl Fix {
    /// Returns the fix of a run that violates a property, has an anomaly or ends blocked: the removal of its mistakes, or else the nearest
    /// variant that survives its faults. Returns `None` for other runs, for users' protocols, and if no replay confirms a fix.
    ///
    /// Each replay has a budget of work, so `None` does not mean that no fix exists, and a large run may get a more distant variant.
    pub fn of(trace: &Trace) -> Option<Self> {
        FixSearch::new(trace).finish()
    }

    /// Returns the run with the fix.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the name of the variant, if the fix is another variant rather than the removal of a mistake.
    pub const fn variant(&self) -> Option<&'static str> {
        match self.change {
            Change::Variant(name) => Some(name),
            Change::Mistake(_) => None,
        }
    }

    /// Returns the right rule as a safeguard of the fixed run, if the fix removes a mistake. It links to the original run.
    pub const fn safeguard(&self) -> Option<&Safeguard> {
        match &self.change {
            Change::Mistake(safeguard) => Some(safeguard),
            Change::Variant(_) => None,
        }
    }
}

/// An unfinished [`Fix::of`], for a caller that has other work to do between replays.
pub struct FixSearch<'a> {
    /// `None` if the run can have no fix.
    run: Option<Broken<'a>>,
    attempts: VecDeque<Attempt>,
    /// The best fix so far.
    found: Option<Fix>,
}

/// One step of the search for a fix.
enum Attempt {
    Without(Vec<Mistake>),
    /// Decides which variants are worth a replay.
    ChooseVariants,
    Variant(&'static Remedy, Box<Draft>),
}

impl<'a> FixSearch<'a> {
    /// Starts the search for the fix of a run.
    pub fn new(trace: &'a Trace) -> Self {
        // One mistake is removed if that is enough, and otherwise all of them.
        let all: Vec<Mistake> = mistake::enabled(&trace.scenario).collect();
        let sets = all.chunks(1).chain((all.len() > 1).then_some(&all[..]));
        let removals = sets.map(|set| Attempt::Without(set.to_vec()));

        let attempts = removals.chain([Attempt::ChooseVariants]).collect();
        Self { run: Broken::of(trace), attempts, found: None }
    }

    /// Tries one more change of rules. Returns `false` if the search had ended.
    pub fn advance(&mut self) -> bool {
        let (Some(run), Some(attempt)) = (&self.run, self.attempts.pop_front()) else {
            return false;
        };

        match attempt {
            Attempt::Without(mistakes) => {
                self.found = run.without(&mistakes);
                if self.found.is_some() {
                    self.attempts.clear();
                }
            }
            Attempt::ChooseVariants => self.attempts = run.variants(),
            // The nearest variant that finishes is better than one that blocks instead of violating
            // a property.
            Attempt::Variant(variant, choices) => match run.as_variant(variant, &choices) {
                Some((Ending::Blocked, fix)) => _ = self.found.get_or_insert(fix),
                Some((Ending::Undecided, _)) | None => {}
                Some((_, fix)) => {
                    self.found = Some(fix);
                    self.attempts.clear();
                }
            },
        }
        true
    }

    /// Tries the remaining changes, and returns the fix.
    pub fn finish(mut self) -> Option<Fix> {
        while self.advance() {}
        self.found
    }
}

impl fmt::Debug for FixSearch<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FixSearch").field("found", &self.found).finish_non_exhaustive()
    }
}

/// A run that violates a property or ends blocked.
struct Broken<'a> {
    trace: &'a Trace,
    verdict: Verdict,
    ending: Ending,
    faults: Faults<'a>,
}

impl<'a> Broken<'a> {
    fn of(trace: &'a Trace) -> Option<Self> {
        let verdict = Verdict::at(trace, trace.len());
        let ending = Ending::of(trace, &verdict);
        if !ending.is_wrong() {
            return None;
        }
        Some(Self { trace, verdict, ending, faults: Faults::of(trace)? })
    }

    /// Returns a fix that removes `mistakes`, if the run ends better without them.
    fn without(&self, mistakes: &[Mistake]) -> Option<Fix> {
        let run = &self.trace.scenario;
        let choices = mistakes.iter().fold(run.draft(), |run, mistake| mistake.removed_from(&run));
        // The right rules may be slower, so that a crash at a given time comes too early for the
        // other faults.
        let replays = [self.faults.under(&choices), self.faults.aligned_under(&choices)];
        // An abandoned replay might have violated a property too.
        let is_violated = replays.iter().flatten().any(|replay| replay.ending == Ending::Violated);
        if is_violated || self.faults.has_run_out() {
            return None;
        }

        let replay = self.if_mended(Variation::most_faithful(replays))?;

        // Two settings can make the same mistake.
        let mut mistakes = mistakes.to_vec();
        mistakes.sort_by_key(|mistake| mistake.rules.id);
        mistakes.dedup_by_key(|mistake| mistake.rules.id);
        let wrong: Vec<_> = mistakes.iter().map(|mistake| mistake.name()).collect();
        let right: Vec<_> = mistakes.iter().map(|mistake| mistake.rules.right).collect();
        let change = Change::Mistake(Safeguard::new(mistakes[0].rules, run, self.trace));
        Some(self.fix([&wrong.join(". "), &right.join(". ")], &replay, change))
    }

    /// Returns the variants to try, nearest first.
    fn variants(&self) -> VecDeque<Attempt> {
        // The remedies describe participants that ask, and a limit of the model is no wrong rule.
        let is_limited = self.ending == Ending::Blocked && ModelLimit::of(self.trace).is_some();
        if is_limited || mistake::never_asks(&self.trace.scenario) {
            return VecDeque::new();
        }

        // A variant is replayed without the mistakes. It must not get the credit for their removal,
        // or hide one that could still break a blocked run.
        let corrected = self.faults.without_mistakes();
        let mistakes_matter = corrected
            .is_some_and(|replay| self.ending == Ending::Blocked || replay.ending != self.ending);
        if mistakes_matter || self.faults.has_run_out() {
            return VecDeque::new();
        }

        let is_partitioned =
            self.trace.events.iter().any(|event| matches!(event, Event::Cut { .. }));
        variants::near(&mistake::without_any(&self.trace.scenario))
            .filter(|(variant, _)| !(is_partitioned && variant.is_unsafe_in_partition()))
            .map(|(variant, choices)| Attempt::Variant(variant, Box::new(choices)))
            .collect()
    }

    /// Returns a variant as a fix, with the ending of its replay, if that is better than the run's.
    fn as_variant(&self, variant: &Remedy, choices: &Draft) -> Option<(Ending, Fix)> {
        let replay = self.if_mended(self.faults.under(choices))?;
        if self.is_outrun(&replay.trace) || self.leaves_leader_waiting(&replay.trace) {
            return None;
        }

        let fix = self.fix([variant.wrong, variant.right], &replay, Change::Variant(variant.name));
        Some((replay.ending, fix))
    }

    /// Returns whether a participant that is blocked in the run has decided before the last crash or
    /// partition of a replay. That variant is then only faster.
    fn is_outrun(&self, replay: &Trace) -> bool {
        let is_outage = |event: &Event| matches!(event, Event::Crashed { .. } | Event::Cut { .. });
        let earlier = &replay.events[..replay.events.iter().rposition(is_outage).unwrap_or(0)];
        let has_decided = |id| {
            earlier
                .iter()
                .any(|event| event.process() == Some(id) && event.new_decision().is_some())
        };

        let mut workers = self.trace.setup.workers().into_iter().zip(replay.setup.workers());
        workers.any(|(own, other)| self.verdict.blocked.contains(own) && has_decided(other))
    }

    /// Returns whether a leader that is blocked in the run is still undecided after a replay. A
    /// verdict counts it as blocked only in some protocols.
    fn leaves_leader_waiting(&self, replay: &Trace) -> bool {
        if self.ending != Ending::Blocked {
            return false;
        }

        let last = replay.snapshot(replay.len());
        let mut leaders = self.trace.setup.leaders().into_iter().zip(replay.setup.leaders());
        leaders.any(|(own, other)| {
            self.verdict.blocked.contains(own)
                && last.processes[other.index()].status.outcome_status.is_open()
        })
    }

    /// Returns a replay if it has the faults that matter and ends better.
    fn if_mended(&self, replay: Option<Variation>) -> Option<Variation> {
        let replay = replay?;
        let is_better = match replay.ending {
            Ending::Violated | Ending::Anomaly | Ending::Unknown => false,
            Ending::Blocked | Ending::Undecided => self.ending != Ending::Blocked,
            _ => true,
        };
        // Another variant may put a participant on another machine, where a crash no longer reaches
        // it.
        let has_same_crashes = crashed_workers(&replay.trace) == crashed_workers(self.trace);
        let has_needed_faults = || {
            replay.has_all_faults()
                || (replay.has_other_faults
                    && self.ending == Ending::Violated
                    && recurs_without(self.trace, &self.verdict, &replay.untriggered))
        };

        (is_better && has_same_crashes && has_needed_faults()).then_some(replay)
    }

    fn fix(&self, [wrong, right]: [&str; 2], replay: &Variation, change: Change) -> Fix {
        let rules = match change {
            Change::Mistake(_) => "the fix",
            Change::Variant(name) => name,
        };
        let absent = &replay.untriggered;
        let faults = self.noun(absent).map_or_default(|noun| format!(" and the {noun}"));
        let scenario = as_written(self.trace, &replay.trace);

        Fix {
            wrong: wrong.into(),
            right: right.into(),
            link: link(&scenario, &replay.trace),
            absent_faults: absent.iter().map(|step| step + 1).collect(),
            sentence: format!(
                "With {rules}{faults}, {}.{}",
                self.result(replay),
                self.absence(absent)
            ),
            scenario,
            change,
        }
    }

    /// Names the faults of the run other than those of the `absent` steps, if there are any.
    fn noun(&self, absent: &[u32]) -> Option<String> {
        let mut faults = self
            .faults
            .iter()
            .filter(|(step, fault)| fault.nature() != Nature::Repair && !absent.contains(step));
        Some(match (faults.next()?, faults.next()) {
            ((_, only), None) => format!("same {}", fault_noun(only)),
            _ if absent.is_empty() => "same faults".into(),
            _ => "remaining faults".into(),
        })
    }

    /// Returns the sentence about the faults of the `absent` steps, after a space, or else nothing.
    fn absence(&self, absent: &[u32]) -> String {
        if absent.is_empty() {
            return String::new();
        }

        let faults = self.faults.iter().filter(|(step, _)| absent.contains(step));
        let names: Vec<_> = faults
            .map(|(step, fault)| format!("the {} at step {}", fault_noun(fault), step + 1))
            .collect();
        format!(" This replay lacks {}, which the violation did not need.", list(&names))
    }

    /// States how the replay ends, and that the violated property holds if it does.
    fn result(&self, Variation { trace, verdict, ending, .. }: &Variation) -> String {
        let info = trace.scenario.info();
        let is_saga = info.family.info().has_steps;
        let unit = if trace.setup.is_shop() && is_saga { "order" } else { info.family.info().unit };
        let every = if outcome::decisions(trace, verdict).len() > 1 { "each" } else { "the" };

        let end = match ending {
            Ending::Committed if is_saga => format!("{every} {unit} completes"),
            Ending::Committed => format!("{every} {unit} commits"),
            Ending::Aborted if is_saga => format!("{every} {unit} is rolled back"),
            Ending::Aborted => format!("{every} {unit} aborts"),
            Ending::Mixed | Ending::ReadOnly | Ending::Holds => format!("{every} {unit} finishes"),
            Ending::Parked => "an operator is alerted".into(),
            Ending::Blocked => {
                let who = group(&trace.setup, verdict.blocked);
                let wait = agree(verdict.blocked, "waits", "wait");
                return format!("no guarantee is broken, but {who} {wait} for a repair");
            }
            _ if !open_repairs(trace).is_empty() => {
                return "no guarantee is broken, but a fault is never repaired, and the run has no outcome".into();
            }
            _ => return "no guarantee is broken, but the run ends without an outcome".into(),
        };

        let restored = violation(&self.verdict).filter(|broken| {
            verdict.property(broken.id).is_some_and(|replayed| replayed.ruling == Ruling::Holds)
        });
        match restored.and_then(|property| guarantee(self.trace, property)) {
            Some(guarantee) => format!("{end}, and {guarantee}"),
            None if self.ending == Ending::Blocked => format!("{end}, and nobody is left blocked"),
            None => end,
        }
    }
}

/// States that a property holds which `broken` violates, unless the outcome already implies it.
fn guarantee(broken: &Trace, property: &Property) -> Option<&'static str> {
    if let Reason::Saga(SagaReason::OutOfOrder { place, later }) = property.reason
        && !is_undone(broken, place.saga, later)
    {
        return Some("no compensation is skipped");
    }

    Some(match property.key {
        PropertyId::Agreement => "nobody disagrees",
        PropertyId::Stability | PropertyId::SagaStability => "the outcome never changes",
        PropertyId::Isolation | PropertyId::NoDirtyRead => {
            "nobody else uses its unfinished changes"
        }
        PropertyId::Serialisability => "the result is as if they ran one at a time",
        PropertyId::Forgetting => "the decision is kept for as long as it is needed",
        PropertyId::Release => "everything that it held is released",
        PropertyId::AllOrNone => "nothing is left half done",
        PropertyId::AtMostOnce => "nothing takes effect twice",
        PropertyId::ReverseOrder => "steps are undone in reverse order",
        PropertyId::NoLateStep => "no step takes effect after its compensation",
        _ => return None,
    })
}

/// Returns whether each participant crashes.
fn crashed_workers(trace: &Trace) -> Vec<bool> {
    let victims = crashed(&trace.events);
    trace.setup.workers().into_iter().map(|id| victims.contains(id)).collect()
}
