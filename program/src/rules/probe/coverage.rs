//! Records the cases in which a probe has applied each rule.
//!
//! Applying a rule once proves little, because an empty handler satisfies every prohibition. A
//! *case* is the phase of a monitor and a kind of input, such as `Voting/timeout`.

use std::collections::{BTreeMap, BTreeSet};

use super::{Input, Probe, Search, Watched};
use crate::rules::reaction::NOTHING_ELSE;

/// The coverage of each role, by its name in the wire protocol.
pub(crate) type Coverage = BTreeMap<String, RoleCoverage>;

/// The cases that a probe has tried on the processes of one role.
#[derive(Clone, Default)]
pub(crate) struct RoleCoverage {
    /// The rules that were applied in each case.
    pub(in crate::rules) applied: BTreeMap<String, BTreeSet<&'static str>>,
    /// The rules for which some reaction has had a required effect.
    pub(in crate::rules) served: BTreeSet<&'static str>,
    /// Whether a sequence was left out, because of a breach, a limit or an untried message.
    pub(in crate::rules) is_partial: bool,
    /// The rules that are broken only for some bodies of a message.
    pub(in crate::rules) undecided: BTreeSet<&'static str>,
}

impl RoleCoverage {
    pub(crate) fn is_decided(&self) -> bool {
        self.undecided.is_empty()
    }

    /// Returns whether the whole probe of the role has found nothing wrong.
    pub(in crate::rules) fn is_clean(&self) -> bool {
        !self.is_partial && !self.applied.is_empty()
    }

    pub(in crate::rules) fn has_applied(&self, rule: &str, case: &str) -> bool {
        self.applied.get(case).is_some_and(|rules| rules.contains(rule))
    }

    /// Records the rules that were applied to one reaction.
    pub(super) fn note(
        &mut self,
        (before, after): (&Watched, &Watched),
        input: &Input,
        mut rules: Vec<&'static str>,
    ) {
        // An error discards the effects, so every prohibition seems to hold.
        if before.process.has_failed || after.process.has_failed {
            self.is_partial = true;
            return;
        }

        rules.retain(|rule| *rule != NOTHING_ELSE);
        // Only the lines about restarts wait for `on_boot`.
        if *input == Input::Restart {
            rules.truncate(1);
            rules.extend(before.restoring_rule());
        }
        if !rules.is_empty() {
            self.applied.entry(case(before, input)).or_default().extend(rules);
        }
    }
}

impl Probe {
    pub(super) fn coverage_of(&mut self, search: &Search) -> &mut RoleCoverage {
        self.coverage.entry(search.role().into()).or_default()
    }
}

impl Search {
    pub(super) fn role(&self) -> &str {
        self.request["role"].as_str().unwrap_or_default()
    }
}

/// Returns the case of a process that gets this input.
pub(super) fn case(watched: &Watched, input: &Input) -> String {
    let phase = watched.phase(input);
    match input {
        Input::Start => "start".into(),
        Input::Restart => format!("{phase}/restart"),
        Input::Timeout => format!("{phase}/timeout"),
        Input::Message(_, kind, _) => format!("{phase}/{kind}"),
        Input::Finished(work, outcome) => format!("{phase}/{work}:{outcome}"),
    }
}
