//! States how a run ends in the words of its explanation, for a comparison with another run.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::Verdict, event::Planned, simulate::early_stop, snapshot::ProcessView,
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, ProtocolFamily};

use crate::story::{
    beats::remains,
    facts::faults::{fault, last_crash},
    outcome::{self, Ending, Headline, Outcome, store::Store, violation::Facts},
    words::fault_counts,
};

/// The outcome of a whole run.
pub(crate) struct Conclusion<'a> {
    trace: &'a Trace,
    verdict: Verdict,
    headline: Headline,
    is_early: bool,
}

/// The part of an outcome that one verb can state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Gist {
    Ended(Ending),
    /// Processes wait only because of a limit of the model.
    Limited,
    /// The simulation stopped before a retry that makes progress.
    StoppedEarly,
}

/// The progress of a process at its last crash.
struct Progress {
    /// The number of messages that it has sent, without repeats.
    sent: usize,
    view: ProcessView,
}

impl Progress {
    /// Finds a process by its display name, because other rules can renumber it.
    fn of(trace: &Trace, name: &str) -> Option<Self> {
        let id = trace.setup.ids().find(|id| trace.setup.display_name(*id) == name)?;
        let crash = last_crash(trace, id, trace.len())?;
        let own = trace.messages.iter().filter(|sent| sent.from == id && sent.copy == 0);
        let sent = own.filter(|sent| sent.sent_in < crash && !sent.again).count();
        Some(Self { sent, view: trace.snapshot(crash).processes.swap_remove(id.index()) })
    }

    /// Returns a record that the crash prevents here, but not in another run.
    fn owes(&self, other: &Self) -> Option<&str> {
        let is_logged = |name: &&str| other.view.log.iter().any(|record| record.name == *name);
        let mut planned = self.view.plan.iter().filter_map(|planned| match planned {
            Planned::Write { name, .. } => Some(&**name),
            _ => None,
        });
        planned.find(is_logged)
    }
}

impl<'a> Conclusion<'a> {
    pub(crate) fn of(trace: &'a Trace) -> Self {
        let verdict = Verdict::at(trace, trace.len());
        let headline = Headline::of(trace, &verdict);
        Self { trace, verdict, headline, is_early: early_stop(trace).is_some() }
    }

    pub(crate) const fn gist(&self) -> Gist {
        match self.headline.outcome {
            Outcome::Violated(_) => Gist::Ended(Ending::Violated),
            _ if self.is_early => Gist::StoppedEarly,
            Outcome::Limited(..) => Gist::Limited,
            _ => Gist::Ended(self.headline.ending),
        }
    }

    /// Returns whether the explanations of two runs state the same facts about their outcomes.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.headline == other.headline && self.is_early == other.is_early
    }

    /// Words the gist as a predicate of the run, in the present and in the past tense.
    pub(crate) fn predicates(&self) -> [&'static str; 2] {
        let ending = match self.gist() {
            Gist::Ended(ending) => ending,
            Gist::Limited => {
                return ["reaches a limit of the model", "reached a limit of the model"];
            }
            Gist::StoppedEarly => return ["stops early", "stopped early"],
        };

        let is_saga = self.trace.scenario.info().family == ProtocolFamily::Saga;
        match ending {
            Ending::Violated => ["breaks a guarantee", "broke a guarantee"],
            Ending::Committed if is_saga => ["completes", "completed"],
            Ending::Committed => ["commits", "committed"],
            Ending::Aborted if is_saga => ["rolls back", "rolled back"],
            Ending::Aborted => ["aborts", "aborted"],
            Ending::Mixed => ["has mixed outcomes", "had mixed outcomes"],
            Ending::Blocked => ["blocks", "blocked"],
            Ending::Parked => ["goes to an operator", "went to an operator"],
            Ending::ReadOnly => ["needs no decision", "needed no decision"],
            Ending::Undecided => ["ends unfinished", "ended unfinished"],
            Ending::Unknown => ["has no known outcome", "had no known outcome"],
            Ending::Anomaly => ["has an anomaly", "had an anomaly"],
            Ending::Holds => ["keeps every rule", "kept every rule"],
        }
    }

    /// Returns the headline of the run's explanation.
    pub(crate) fn sentence(&self) -> String {
        outcome::with_limit(self.trace, &self.verdict, self.is_early)
    }

    /// Returns the headline, unless it only repeats the gist, and what the customer is left with.
    pub(crate) fn details(&self) -> Vec<String> {
        let is_plain = self.headline.outcome == Outcome::Plain
            && matches!(
                self.gist(),
                Gist::Ended(Ending::Committed | Ending::Aborted | Ending::Parked)
            );
        let mut details = Vec::new();
        if !is_plain {
            details.push(self.sentence());
        }
        let is_told = matches!(self.headline.outcome, Outcome::Violated(Facts::Harm(..)));
        if self.trace.setup.is_built_in() && !self.is_early && !is_told {
            details.push(self.remains());
        }
        details
    }

    fn remains(&self) -> String {
        let store = Store::of(self.trace, &self.verdict);
        remains::of_data(self.trace.of_groups(), &self.verdict, store.as_ref())
    }

    pub(crate) fn is_violated(&self) -> bool {
        self.headline.ending == Ending::Violated
    }

    /// Returns whether the run violates a property, and the customer's order shows it.
    pub(crate) fn has_visible_harm(&self) -> bool {
        self.is_violated() && remains::is_inconsistent(self.trace.of_groups(), &self.verdict)
    }

    /// States a violation by its effect on the order, if it has one. A saga's headline already does.
    pub(crate) fn harm(&self) -> String {
        let is_commit = self.trace.scenario.info().family == ProtocolFamily::AtomicCommit;
        if is_commit && self.has_visible_harm() { self.remains() } else { self.sentence() }
    }

    /// Names the faults and repairs that happen in this run but not in another, if there are any.
    pub(crate) fn faults_beyond(&self, other: &Self) -> Option<String> {
        let faults = |trace: &'a Trace| (0..trace.len()).filter_map(|step| fault(trace, step));
        let mut extra: Vec<_> = faults(self.trace).collect();
        // Other rules can rename a message or renumber a process, so only the kinds are compared.
        for shared in faults(other.trace) {
            if let Some(place) = extra.iter().position(|own| own.kind() == shared.kind()) {
                extra.remove(place);
            }
        }
        if faults(other.trace).any(|shared| extra.iter().any(|own| own.kind() == shared.kind())) {
            return Some("some of the faults".into());
        }
        (!extra.is_empty()).then(|| fault_counts(extra.into_iter()))
    }

    /// Says that a process gets further, or less far, before its last crash than in another run.
    pub(crate) fn moved_crash(&self, other: &Self) -> Option<String> {
        let setup = &self.trace.setup;
        setup.ids().find_map(|id| {
            let name = setup.display_name(id);
            let (here, there) = (Progress::of(self.trace, name)?, Progress::of(other.trace, name)?);

            if here.sent != there.sent {
                let amount = if here.sent > there.sent { "more" } else { "fewer" };
                return Some(format!(
                    "In this run, {name} sends {amount} messages before it crashes."
                ));
            }
            let (record, [first, second]) = match here.owes(&there) {
                Some(record) => (record, ["before", "after"]),
                None => (there.owes(&here)?, ["after", "before"]),
            };
            Some(format!(
                "The crash moves: {name} crashes {first} it logs “{}” in this run, but {second} in \
                 the other.",
                setup.record_label(record)
            ))
        })
    }

    /// States the decisions of two blocked runs if they are opposite, which their headlines omit.
    pub(crate) fn opposite_decision(&self, other: &Self) -> Option<&'static str> {
        let decision = |run: &Self| match (
            run.headline.ending,
            &outcome::decisions(run.trace, &run.verdict)[..],
        ) {
            (Ending::Blocked, [only]) => *only,
            _ => None,
        };
        match (decision(self)?, decision(other)?) {
            (Decision::Commit, Decision::Abort) => {
                Some("In this run, the decision is to commit instead of to abort.")
            }
            (Decision::Abort, Decision::Commit) => {
                Some("In this run, the decision is to abort instead of to commit.")
            }
            _ => None,
        }
    }
}
