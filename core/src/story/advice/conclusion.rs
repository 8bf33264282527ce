//! States how a run ends in the words of its explanation, for a comparison with another run.

use alloc::{format, string::String, vec::Vec};

use crate::{
    analysis::verdict::Verdict,
    protocol::{Decision, ProtocolFamily},
    simulate::early_stop,
    story::{
        beats::remains,
        facts::faults::{fault, last_crash},
        outcome::{self, Ending, Headline, Outcome, store::Store, violation::Facts},
        words::fault_counts,
    },
    trace::Trace,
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
        remains::of_data(self.trace, &self.verdict, Store::of(self.trace, &self.verdict).as_ref())
    }

    pub(crate) fn is_violated(&self) -> bool {
        self.headline.ending == Ending::Violated
    }

    /// Returns whether the run violates a property, and the customer's order shows it.
    pub(crate) fn has_visible_harm(&self) -> bool {
        self.is_violated() && remains::is_inconsistent(self.trace, &self.verdict)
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
        let sent_before_crash = |trace: &Trace, name: &str| {
            let id = trace.setup.ids().find(|id| trace.setup.display_name(*id) == name)?;
            let crash = last_crash(trace, id, trace.len())?;
            let own = trace.messages.iter().filter(|sent| sent.from == id && sent.copy == 0);
            Some(own.filter(|sent| sent.sent_in < crash).count())
        };
        self.trace.setup.ids().find_map(|id| {
            let name = self.trace.setup.display_name(id);
            let here = sent_before_crash(self.trace, name)?;
            let there = sent_before_crash(other.trace, name)?;
            let amount = if here > there { "more" } else { "fewer" };
            (here != there)
                .then(|| format!("In this run, {name} sends {amount} messages before it crashes."))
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
