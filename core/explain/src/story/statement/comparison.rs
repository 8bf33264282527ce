//! Compares the outcome of a run with that of the run without any fault.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{commit_point, narrate::capitalized, verdict::Verdict},
    event::Event,
    scenario::Fault,
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Work, WorkOutcome};

use crate::story::{
    facts::faults::fault,
    outcome::{self, Ending, Headline, Outcome, store::Summary},
    replay::violates_again,
    words::{as_if, fault_counts, group},
};

/// A comparison with the run without faults.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Comparison<'a> {
    removed: Vec<Fault>,
    difference: Difference,
    calm: &'a Trace,
}

/// The difference between a run and its replay without faults.
#[derive(Clone, PartialEq, Eq)]
enum Difference {
    SameViolation,
    /// The replay has a violation, which the faults prevent.
    Violation,
    /// The replay has the same decisions, and no violation.
    NoViolation,
    SameOutcome,
    OtherAnomaly,
    /// The replay commits the same transactions, in this serial order.
    Order(Vec<ProcessId>),
    /// The replay reaches the same decision without another leader.
    Leader,
    /// The replay aborts because of a refusal that the run lacks. The flag says that the run aborts too.
    Refusal(ProcessId, bool),
    /// The replay has the same decisions, and releases every lock.
    Released,
    /// The replay has the same decisions, and more processes learn them.
    Known,
    /// The replay has the same decisions, and these processes are not blocked.
    Learned(ProcessSet),
    OtherOutcome,
}

impl<'a> Comparison<'a> {
    /// Compares a run with `calm`, its replay without the faults at the steps `faults`. Returns
    /// `None` if the comparison is uninformative.
    pub(crate) fn of(
        trace: &Trace,
        verdict: &Verdict,
        calm: &'a Trace,
        faults: &[u32],
    ) -> Option<Self> {
        let removed: Vec<_> = faults.iter().filter_map(|step| fault(trace, *step)).collect();
        if removed.is_empty() {
            return None;
        }

        let calm_verdict = Verdict::at(calm, calm.len());
        let (here, there) = (Headline::of(trace, verdict), Headline::of(calm, &calm_verdict));

        let decides_alike =
            outcome::decisions(trace, verdict) == outcome::decisions(calm, &calm_verdict);
        let is_released = outcome::is_held(verdict) && !outcome::is_held(&calm_verdict);
        let difference = match (here.ending, there.ending) {
            (Ending::Unknown, _) | (_, Ending::Unknown) => return None,
            _ if violates_again(verdict, calm) => Difference::SameViolation,
            (ending, _) if here == there && ending.is_settled() && is_released => {
                Difference::Released
            }
            // If a blocked or broken run has aborted too, the abort is not the difference.
            (ending, Ending::Aborted)
                if let Some(who) = refuser(calm)
                    && refuser(trace) != Some(who)
                    && (ending == Ending::Aborted || !decides_alike) =>
            {
                Difference::Refusal(who, ending == Ending::Aborted)
            }
            _ if here == there => Difference::SameOutcome,
            (Ending::Anomaly, Ending::Anomaly) => Difference::OtherAnomaly,
            (ending, Ending::Violated) if ending != Ending::Violated => Difference::Violation,
            (_, ending) if ending.is_wrong() => Difference::OtherOutcome,
            (Ending::Violated | Ending::Anomaly, _) if decides_alike => Difference::NoViolation,
            // A run past its commit point has committed, even if nobody knows.
            (Ending::Blocked, Ending::Committed) if commit_point::of(trace).is_some() => {
                Difference::Learned(verdict.blocked)
            }
            (Ending::Blocked, ending) if decides_alike && ending.is_settled() => {
                Difference::Learned(verdict.blocked)
            }
            (own, other) if decides_alike && own == other => match (here.outcome, there.outcome) {
                (Outcome::Unlearned(_), _) => Difference::Known,
                (Outcome::Ballots { .. }, _) => Difference::Leader,
                (Outcome::Held, _) => Difference::Released,
                (_, Outcome::Stored(Summary::Serial(order))) => Difference::Order(order),
                _ => return None,
            },
            _ => Difference::OtherOutcome,
        };

        Some(Self { removed, difference, calm })
    }

    pub(crate) const fn is_same(&self) -> bool {
        matches!(self.difference, Difference::SameOutcome | Difference::SameViolation)
    }

    pub(crate) fn words(&self) -> String {
        let Self { removed, difference, calm } = self;
        // The page shows a refusal among the faults, but the replay keeps it.
        let is_named = removed.len() == 1
            || calm.scenario.votes.contains(&WorkOutcome::Refused)
            || removed.iter().all(|fault| matches!(fault, Fault::Fire { .. }));
        let faults =
            if is_named { fault_counts(removed.iter().copied()) } else { "the faults".into() };
        let kept = |what| format!("{} did not change {what}", capitalized(&faults));

        let clause = match difference {
            Difference::SameOutcome => return kept("the outcome"),
            Difference::Known => return kept("the decision, only who knows it"),
            Difference::Leader => return kept("the decision, only how it was reached"),
            Difference::SameViolation => {
                return format!("The same guarantee would have been broken without {faults}");
            }
            Difference::Violation => "a guarantee would have been broken".into(),
            Difference::NoViolation => "nothing would have gone wrong".into(),
            Difference::OtherAnomaly => "there would have been an anomaly too".into(),
            Difference::Released => "every lock and reservation would have been released".into(),
            Difference::Order(order) => {
                format!("the result would have been {}", as_if(&calm.setup, order))
            }
            Difference::Refusal(who, is_alike) => {
                let family = calm.scenario.info().family.info();
                let [ended, refused] = if family.has_steps {
                    ["rolled back", "refused"]
                } else {
                    ["aborted", "voted NO"]
                };
                let still = if *is_alike { " still" } else { "" };
                let (unit, who) = (family.unit, calm.setup.display_name(*who));
                format!("the {unit} would{still} have {ended}, because {who} would have {refused}")
            }
            Difference::Learned(who) => {
                format!("{} would have learned the outcome", group(&calm.setup, *who))
            }
            Difference::OtherOutcome => {
                let verdict = Verdict::at(calm, calm.len());
                format!("the {}", outcome::clause(calm, &verdict, outcome::Mood::Conditional))
            }
        };
        format!("Without {faults}, {clause}")
    }
}

/// Returns the first process that refuses its work. A participant must get as far as its vote.
fn refuser(trace: &Trace) -> Option<ProcessId> {
    trace.events.iter().find_map(|event| match *event {
        Event::WorkEnded { process, work, outcome: WorkOutcome::Refused } => {
            let votes =
                trace.messages.iter().any(|sent| sent.from == process && sent.vote.is_some());
            (votes || work != Work::Prepare).then_some(process)
        }
        _ => None,
    })
}
