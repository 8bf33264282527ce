//! The rules by which a participant of three-phase commit that is in doubt elects a leader, or
//! leads.

use std::collections::BTreeSet;

use coordinator_protocols::protocol::Decision::{self, Abort, Commit};
use serde_json::Value;

use super::{Difference, Input, NOTHING_ELSE, Name, Reaction, message};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Election {
    participants: &'static [Name],
    /// The ranks of this participant and of its leader. The coordinator has rank 0.
    rank: usize,
    leader: usize,
    duty: Duty,
    /// The last round that this participant has led, whose replies may still arrive.
    led: Duty,
    missing: BTreeSet<Name>,
    /// The participants that need no PRE-COMMIT, because they did not answer STATE-REQ or have
    /// already pre-committed.
    exempt: BTreeSet<Name>,
    /// The participants that have replied COMMITTABLE.
    committable: BTreeSet<Name>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Duty {
    Following,
    Asking,
    Collecting,
    Settling,
}

impl Duty {
    /// Returns the name that the required cases use.
    fn name(self) -> String {
        match self {
            Self::Following => "Following".into(),
            Self::Asking => "Asking".into(),
            Self::Collecting => "Collecting".into(),
            Self::Settling => "Settling".into(),
        }
    }
}

impl Election {
    pub(super) fn new(participants: &'static [Name], rank: usize) -> Self {
        let (duty, missing) = (Duty::Following, BTreeSet::new());
        Self {
            participants,
            rank,
            leader: 0,
            duty,
            led: duty,
            missing,
            exempt: BTreeSet::new(),
            committable: BTreeSet::new(),
        }
    }

    pub(super) fn peers(&self) -> impl Iterator<Item = Name> {
        (1..).zip(self.participants).filter(|it| it.0 != self.rank).map(|it| *it.1)
    }

    fn others(&self) -> impl Iterator<Item = Name> {
        ["C"].into_iter().chain(self.peers())
    }

    fn rank_of(&self, name: Name) -> usize {
        self.participants.iter().position(|it| *it == name).map_or(0, |it| it + 1)
    }

    /// Returns whether another participant has replied COMMITTABLE.
    fn has_heard(&self) -> bool {
        !self.committable.is_empty()
    }

    pub(super) fn is_replaced(&self, leader: Name) -> bool {
        self.rank_of(leader) < self.leader
    }

    /// Names the phase of a participant that is in doubt.
    pub(super) fn phase(&self) -> String {
        self.duty.name()
    }

    /// Returns the rule that keeps the participant waiting.
    pub(super) const fn waiting_rule(&self) -> &'static str {
        match self.duty {
            Duty::Following => "next-leader",
            Duty::Asking => "ask-everyone",
            Duty::Collecting | Duty::Settling => "whole-round",
        }
    }

    /// Returns the replies that this participant's requests may get.
    pub(super) fn replies(&self) -> Vec<Input> {
        let kinds: &[_] = match self.led {
            Duty::Collecting => &["UNCERTAIN", "COMMITTABLE"],
            Duty::Settling => &["UNCERTAIN", "COMMITTABLE", "ACK"],
            Duty::Following | Duty::Asking => &[],
        };
        self.peers().flat_map(|from| kinds.iter().map(move |it| Input::message(from, it))).collect()
    }

    pub(super) fn restart(&mut self) {
        *self = Self { led: self.led, ..Self::new(self.participants, self.rank) };
    }

    pub(super) fn ask(&mut self, it: &mut Reaction<'_>) {
        self.duty = Duty::Asking;
        it.rule("ask-everyone").sends_to_all(self.others(), "INQUIRY").waits();
        it.rule("stay-out").never_sends(&["STATE-REQ"]);
    }

    /// Returns whether the participant must obey this sender's request, and otherwise requires that
    /// it does not.
    pub(super) fn accepts(&self, it: &mut Reaction<'_>, from: Name) -> bool {
        if self.duty == Duty::Asking {
            it.rule("stay-out").never_sends(&["ACK", "UNCERTAIN", "COMMITTABLE"]);
            return false;
        }
        if self.is_replaced(from) {
            it.rule("view").does_nothing().keeps_timer();
            return false;
        }
        // The specification does not say whether PRE-COMMIT alone makes its sender the leader.
        it.is_specified &= self.rank_of(from) == self.leader
            || matches!(it.input, Input::Message(_, "STATE-REQ", _));
        true
    }

    /// Judges a message, and returns the decision that it leads to.
    pub(super) fn receive(
        &mut self,
        it: &mut Reaction<'_>,
        from: Name,
        kind: &str,
    ) -> Option<Decision> {
        match (self.duty, kind) {
            (_, "STATE-REQ") if self.accepts(it, from) => {
                (self.leader, self.duty) = (self.rank_of(from), Duty::Following);
                self.missing.clear();
                self.exempt.clear();
                it.rule("follow-leader").restarts_timer().rule("report-state");
                match (it.before.has_logged("pre-commit"), self.has_heard()) {
                    (true, _) => _ = it.sends(from, "COMMITTABLE").never_sends(&["UNCERTAIN"]),
                    (false, false) => _ = it.sends(from, "UNCERTAIN").never_sends(&["COMMITTABLE"]),
                    // An interrupted leader may or may not count what it has heard as
                    // pre-committing.
                    (false, true) => it.is_specified = false,
                }
                None
            }
            (Duty::Collecting, "UNCERTAIN" | "COMMITTABLE") | (Duty::Settling, "ACK") => {
                // A participant cannot give both answers in one round.
                it.is_specified &=
                    self.missing.remove(from) || kind != "COMMITTABLE" || self.has_heard();
                if kind == "COMMITTABLE" {
                    self.committable.insert(from);
                }
                if self.missing.is_empty() || self.skips_exempt(it) {
                    return self.end_round(it);
                }
                it.rule("whole-round");
                it.never_sends_before(&["COMMIT", "ABORT"], &self.missing, "replied");
                if self.duty == Duty::Collecting {
                    it.never_sends_before(&["PRE-COMMIT"], &self.missing, "replied");
                }
                None
            }
            _ => {
                if self.duty == Duty::Collecting && self.missing.contains(from) {
                    it.tolerate_message(from, "STATE-REQ");
                }
                it.rule(NOTHING_ELSE).never_sends(&["STATE-REQ"]);
                if self.duty != Duty::Settling {
                    it.never_sends(&["PRE-COMMIT"]);
                }
                it.is_specified &= it.written("pre-commit").is_none();
                None
            }
        }
    }

    pub(super) fn time_out(&mut self, it: &mut Reaction<'_>) -> Option<Decision> {
        match self.duty {
            Duty::Asking => self.ask(it),
            Duty::Following if self.leader + 1 < self.rank => {
                self.leader += 1;
                it.rule("wait-for-leader").never_sends(&["STATE-REQ"]).waits();
            }
            Duty::Following => {
                self.exempt.clear();
                self.begin_round(it.rule("take-over"), Duty::Collecting, "STATE-REQ");
                if self.leader > self.rank {
                    it.unlike_sheet(Difference::LeadsOutOfTurn);
                }
                self.leader = self.rank;
            }
            Duty::Collecting | Duty::Settling => return self.end_round(it),
        }
        None
    }

    fn begin_round(&mut self, it: &mut Reaction<'_>, duty: Duty, request: &str) {
        (self.duty, self.led, self.missing) = (duty, self.led.max(duty), self.peers().collect());
        // Without peers, the round may end at once.
        it.is_specified &= !self.missing.is_empty();
        it.sends_to_all(&self.missing - &self.exempt, request).waits();
        self.missing.retain(|to| it.has_sent(to, request));
    }

    /// Returns whether the leader commits while only the exempt participants have not replied.
    fn skips_exempt(&self, it: &Reaction<'_>) -> bool {
        self.missing.is_subset(&self.exempt) && it.written("commit").is_some()
    }

    fn end_round(&mut self, it: &mut Reaction<'_>) -> Option<Decision> {
        let is_committable = self.has_heard() || it.before.has_logged("pre-commit");
        let outcome = if is_committable { Commit } else { Abort };
        it.rule(if is_committable { "settle" } else { "abort-if-uncertain" });

        if self.duty == Duty::Collecting {
            self.exempt = &self.missing | &self.committable;
            self.missing = self.peers().collect();
        }

        if self.duty == Duty::Collecting && is_committable && !self.skips_exempt(it) {
            it.never_sends(&["COMMIT", "ABORT"]).forces(
                "pre-commit",
                &Value::Null,
                &["PRE-COMMIT"],
            );
            self.begin_round(it, Duty::Settling, "PRE-COMMIT");
            if *it.input == Input::Timeout {
                it.unlike_sheet(Difference::NoQuorum);
            }
            return None;
        }

        it.never_sends(&[if is_committable { "ABORT" } else { "PRE-COMMIT" }])
            .writes(outcome.name());
        if it.sent("PRE-ABORT").is_some() || *it.input == Input::Timeout {
            it.unlike_sheet(Difference::NoQuorum);
        }
        self.adopt(it, "", outcome);
        Some(outcome)
    }

    /// Requires that a leader announces the outcome to every process but the one that it came from.
    pub(super) fn adopt(&mut self, it: &mut Reaction<'_>, from: Name, outcome: Decision) {
        if self.duty >= Duty::Collecting {
            it.rule("announce").forces(outcome.name(), &Value::Null, &[message(outcome)]);
            it.sends_to_all(self.others().filter(|to| *to != from), message(outcome));
        }
        self.duty = Duty::Following;
        self.missing.clear();
        self.committable.clear();
        self.exempt.clear();
    }
}
