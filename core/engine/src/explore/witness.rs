//! Replays a run found by a search and explains how it reaches the goal.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet};

use super::Target;
use crate::{
    analysis::verdict::{Monitor, Property, Ruling, Verdict},
    goal::TraceState,
    scenario::{Link, Scenario},
    simulate::{recorded, simulate},
    trace::Trace,
};

/// A run that reaches the goal of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The scenario that reproduces the run.
    pub scenario: Scenario,
    /// The violated property, if any.
    pub property: Option<&'static str>,
    /// A sentence that explains how the run reaches the goal.
    pub why: String,
    /// The processes that are blocked, have decided, or are named by the goal.
    pub who: ProcessSet,
    /// The number of search steps to the goal.
    pub steps: u32,
    /// The first cursor at which the goal holds. Set only if the goal may no longer hold at the end
    /// of the run.
    pub cursor: Option<u32>,
    /// The digest of the run.
    pub digest: u32,
    /// Whether a lost message stands for one that a crash has kept from being sent.
    pub(super) reorders_broadcast: bool,
}

/// The explanation for a transaction or saga that has begun and can no longer end.
const CANNOT_END: &str = "The run can never finish, even though no failure is left to repair.";

impl Witness {
    /// Returns a link that opens the run at a step where the goal holds.
    pub fn link(&self) -> Link {
        let check = Some(self.digest);
        Link { cursor: self.cursor, check, ..Link::new(self.scenario.clone()) }
    }

    /// Describes a run that was found for this [target](super::Query::target). A running program is
    /// replaced by a [recording](recorded).
    pub fn of(target: &Target, scenario: Scenario, steps: u32) -> Self {
        let scenario = recorded(scenario);
        let trace = simulate(&scenario);
        let verdict = Verdict::asking(&trace, trace.len(), target.asked());

        let mut cursor = None;
        let (property, why, who) = match target {
            Target::Violated | Target::Safety | Target::Properties(_) | Target::Undecided => {
                let broken = violations(target, &trace, &verdict).first().copied();
                let why = broken.map_or_else(String::new, |broken| broken.why.clone());
                (broken.map(|broken| broken.id), why, ProcessSet::EMPTY)
            }
            Target::Blocked if !verdict.blocked.is_empty() => {
                (None, verdict.blocked_why.clone(), verdict.blocked)
            }
            Target::Blocked => {
                let ends = verdict.violated();
                let why = ends.map_or_else(|| CANNOT_END.into(), |ends| ends.why.clone());
                (ends.map(|ends| ends.id), why, ProcessSet::EMPTY)
            }
            Target::Decided(decision) => {
                let who = deciders(&verdict, *decision);
                let word = decision.name();
                (None, format!("{} decided {word}.", trace.setup.display_names(who)), who)
            }
            Target::Reached(condition) => {
                cursor = (0..=trace.len()).find(|cursor| {
                    let snapshot = trace.snapshot(*cursor);
                    condition.holds(&trace.setup, |id| snapshot.status(id))
                });
                let snapshot = trace.snapshot(cursor.unwrap_or(0));
                let (why, who) = condition.words(&trace.setup, |id| snapshot.status(id));
                (None, why, who)
            }
            Target::Expression(expression) => {
                // A blocked process stays blocked, so the end of the run is shown.
                let stays = expression.is_about_blocking() && expression.holds_in_the_end(&trace);
                cursor = if stays { None } else { expression.first_cursor(&trace) };
                let why = format!("At this step, {}.", expression.sentence(&trace.setup));
                (None, why, expression.processes())
            }
        };

        let digest = trace.digest();
        Self { scenario, property, why, who, steps, cursor, digest, reorders_broadcast: false }
    }

    /// Describes a given run that reaches the target at this cursor. Unlike a run that a search has
    /// found, it may go on to a repair that unblocks its processes.
    pub(super) fn at(target: &Target, trace: &Trace, cursor: u32) -> Self {
        let witness = Self::of(target, trace.scenario.clone(), 0);
        let Verdict { blocked, blocked_why, .. } = Verdict::at(trace, cursor);
        if *target == Target::Blocked && witness.who.is_empty() && !blocked.is_empty() {
            return Self { why: blocked_why, who: blocked, cursor: Some(cursor), ..witness };
        }
        witness
    }
}

fn deciders(verdict: &Verdict, decision: Decision) -> ProcessSet {
    let decided = (0..).map(ProcessId).zip(&verdict.decisions);
    decided.filter(|(_, made)| **made == Some(decision)).map(|(id, _)| id).collect()
}

/// Returns the first cursor at which a run reaches a target that is not about properties.
pub(super) fn first_cursor(target: &Target, trace: &Trace) -> Option<u32> {
    let end = trace.len();
    let is_unfinished = match target {
        Target::Blocked => Monitor::at(trace, end).waits(),
        target => *target == Target::Undecided,
    };

    // Only the verdict knows whether an unfinished run could still go on.
    let is_final = |property: &&Property| property.reason.termination().is_some();
    let never_ends =
        is_unfinished && violations(target, trace, &Verdict::at(trace, end)).iter().any(is_final);
    TraceState::first(trace, end, |state| target.is_reached(state))
        .or_else(|| never_ends.then_some(end))
}

/// Returns the violated properties that a target covers. Safety violations come first, and
/// termination before non-triviality, which follows from it.
pub(super) fn violations<'a>(
    target: &Target,
    trace: &Trace,
    verdict: &'a Verdict,
) -> Vec<&'a Property> {
    let monitor = Monitor::asked_at(trace, trace.len(), target.asked());
    let for_good = monitor.violated(&trace.setup);
    let asked = target.covered(&monitor) & if *target == Target::Safety { for_good } else { !0 };

    let mut violated: Vec<_> = (0..).zip(&verdict.properties).collect();
    violated.retain(|(bit, it)| asked >> bit & 1 == 1 && it.ruling == Ruling::Violated);
    violated.sort_by_key(|(bit, it)| match for_good >> bit & 1 {
        1 => 0,
        _ if it.reason.termination().is_some() => 1,
        _ => 2,
    });
    violated.into_iter().map(|(_, it)| it).collect()
}
