//! The rules of the coordinator of two-phase and three-phase commit.

use std::collections::BTreeSet;

use coordinator_protocols::protocol::Decision::{self, Abort, Commit};
use serde_json::Value;

use super::{
    Difference, Input, NOTHING_ELSE, Name, Process, Reaction, Role, Version, decision, message,
    opposite,
};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::rules) struct Coordinator {
    version: Version,
    participants: &'static [Name],
    phase: Phase,
    /// The participants whose reply in this round has not arrived.
    missing: BTreeSet<Name>,
    /// The participants that have been sent the decision again, and have not replied since. The
    /// coordinator may wait for them, but need not.
    asked_again: BTreeSet<Name>,
    /// The participants that can no longer vote NO, and those that can no longer vote YES.
    yes: BTreeSet<Name>,
    no: BTreeSet<Name>,
    /// Whether PRE-COMMIT has been sent, even if before a restart.
    has_warned: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// The log has no record of the transaction.
    Idle,
    Voting,
    PreCommitting,
    Decided(Decision),
    Ended(Decision),
}

impl Phase {
    /// Returns the name that the required cases use.
    fn name(self) -> String {
        match self {
            Self::Idle => "Idle".into(),
            Self::Voting => "Voting".into(),
            Self::PreCommitting => "PreCommitting".into(),
            Self::Decided(decision) => super::with_decision("Decided", decision),
            Self::Ended(decision) => super::with_decision("Ended", decision),
        }
    }
}

impl Coordinator {
    pub(super) fn new(version: Version, participants: &'static [Name]) -> Self {
        Self {
            version,
            participants,
            phase: Phase::Idle,
            missing: BTreeSet::new(),
            asked_again: BTreeSet::new(),
            yes: BTreeSet::new(),
            no: BTreeSet::new(),
            has_warned: false,
        }
    }

    fn all(&self) -> BTreeSet<Name> {
        self.participants.iter().copied().collect()
    }

    /// Returns the participants that still need the decision. One that voted NO has aborted, so
    /// skipping it does no harm.
    fn uninformed(&self) -> BTreeSet<Name> {
        &self.missing - &self.no
    }

    /// Returns the participants whose acknowledgement must precede END. Task 1 awaits one from every
    /// participant that was sent the decision.
    fn awaited(&self) -> BTreeSet<Name> {
        if self.version == Version::Votes { self.missing.clone() } else { self.uninformed() }
    }

    fn begin(&mut self, phase: Phase) {
        (self.phase, self.missing) = (phase, self.all());
        self.asked_again.clear();
    }

    fn end(&mut self, outcome: Decision) {
        self.phase = Phase::Ended(outcome);
        self.missing.clear();
        self.asked_again.clear();
    }

    /// Notes the participants that are sent the decision although no reply of theirs is missing.
    fn note_repeats(&mut self, it: &mut Reaction<'_>, outcome: Decision) {
        let was_asking = !self.asked_again.is_empty();
        // A participant that is still awaited must get the decision again after each timeout.
        if *it.input == Input::Timeout {
            self.asked_again.clear();
        }
        let answered = &self.all() - &self.missing;
        self.asked_again.extend(answered.iter().filter(|to| it.has_sent(to, message(outcome))));

        if was_asking {
            self.end_if_due(it);
        }
    }

    fn count_acknowledgement(&mut self, it: &mut Reaction<'_>, from: Name) {
        it.handles(if self.version > Version::Votes { "end-after-acks" } else { "enter-end" });
        if !self.missing.remove(from) {
            self.asked_again.remove(from);
        }
        self.end_if_due(it);
    }

    /// Requires END once every participant has acknowledged the decision, unless the coordinator
    /// still waits for one that it has asked again.
    fn end_if_due(&self, it: &mut Reaction<'_>) {
        if !self.missing.is_empty() {
            return;
        }

        if self.version > Version::Votes {
            let is_waiting = !it.after.timers.is_empty() && it.after.state != "END";
            if is_waiting && !self.asked_again.is_empty() && it.written("end").is_none() {
                return;
            }

            it.rule("end-after-acks").writes("end");
            if let Some(at) = it.effects.iter().position(|effect| effect["force"]["type"] == "end")
            {
                it.warns(Some(at), "append `end`, which needs no forced write");
            }
        }
        it.rule("enter-end").never_ends_in(&["COMMIT", "ABORT"], "enter END");
    }

    /// Requires the decision to be sent under the selected rule, and logged first.
    fn decide(&mut self, it: &mut Reaction<'_>, outcome: Decision) {
        self.begin(Phase::Decided(outcome));
        it.never_sends(&[message(opposite(outcome))]);
        it.sends_to_all(self.uninformed(), message(outcome));
        let must = format!("enter {}", message(outcome));
        it.never_ends_in(&["WAIT", message(opposite(outcome))], &must);
        self.missing.retain(|to| it.has_sent(to, message(outcome)));

        if self.version > Version::Votes {
            it.rule("log-decision").forces(outcome.name(), &Value::Null, &[message(outcome)]);
        }
    }

    fn count_vote(&mut self, it: &mut Reaction<'_>, from: Name) {
        self.missing.remove(from);
        if !self.no.is_empty() {
            it.handles("abort-on-no");
            // The coordinator may first collect the other votes.
            if self.missing.is_empty() || it.sent("ABORT").or_else(|| it.written("abort")).is_some()
            {
                self.decide(it.rule("abort-on-no"), Abort);
            }
            return;
        }

        it.rule(if self.version < Version::PreCommit {
            "commit-on-yes"
        } else {
            "pre-commit-on-yes"
        });
        if !self.missing.is_empty() {
            it.never_sends_before(&["PRE-COMMIT", "COMMIT", "ABORT"], &self.missing, "voted");
        } else if self.version < Version::PreCommit {
            self.decide(it, Commit);
        } else {
            self.begin(Phase::PreCommitting);
            self.has_warned = true;
            it.sends_to_all(self.all(), "PRE-COMMIT").never_sends(&["COMMIT"]).restarts_timer();
        }
    }

    fn receive(&mut self, it: &mut Reaction<'_>, from: Name, kind: &str) {
        match (self.phase, kind) {
            (Phase::Voting, "YES" | "NO") => self.count_vote(it, from),
            (Phase::PreCommitting, "ACK") => {
                self.missing.remove(from);
                it.rule("commit-on-acks");
                if self.missing.is_empty() {
                    self.decide(it, Commit);
                } else {
                    it.never_sends_before(&["COMMIT"], &self.missing, "acknowledged");
                }
            }
            (Phase::Decided(_) | Phase::Ended(_), "YES" | "NO")
                if self.version == Version::Votes =>
            {
                // Only an abort can precede a vote. Telling the voter again makes it reply twice.
                if it.after.state == it.before.state && it.has_sent(from, "ABORT") {
                    it.tolerate_message(from, "ABORT");
                    self.asked_again.insert(from);
                }
                it.rule("ignore-late-votes").does_nothing();
            }
            (Phase::Decided(_), _) if kind == self.version.acknowledgement() => {
                self.count_acknowledgement(it, from);
            }
            (Phase::Voting | Phase::PreCommitting, "COMMIT" | "ABORT") => {
                let outcome = decision(kind).unwrap_or(Abort);
                it.rule("adopt-as-coordinator").writes(outcome.name());
                self.begin(Phase::Decided(outcome));
                // The specification does not say whether the coordinator then announces the outcome
                // too.
                it.is_specified = self.uninformed().iter().all(|to| it.has_sent(to, kind));
                self.missing.retain(|to| it.has_sent(to, kind));
            }
            // The specification does not say whether a coordinator without a record adopts an outcome.
            (Phase::Idle, "COMMIT" | "ABORT") => {
                let other = opposite(decision(kind).unwrap_or(Abort));
                it.rule(NOTHING_ELSE).never_writes(&[other.name()]).never_sends(&[message(other)]);
                it.is_specified = it.after == it.before && it.effects.is_empty();
            }
            (_, "INQUIRY") => self.answer(it, from),
            _ => {}
        }
    }

    fn answer(&self, it: &mut Reaction<'_>, from: Name) {
        let presumes = self.version < Version::Election;
        it.rule("answer-inquiry");
        match self.phase {
            Phase::Voting => it.sends_nothing(),
            Phase::PreCommitting => {
                it.tolerate_message(from, "PRE-COMMIT");
                it.rule("undecided-in-pre-commit").sends_nothing()
            }
            Phase::Decided(outcome) => it.sends(from, message(outcome)),
            Phase::Ended(Commit) if it.has_sent(from, "COMMIT") => it,
            Phase::Idle if presumes => {
                it.sends(from, "ABORT").unlike_sheet(Difference::PresumesAbort)
            }
            Phase::Ended(_) if presumes => it.sends(from, "ABORT"),
            Phase::Idle => it.rule("no-presumption").never_sends(&["ABORT"]),
            Phase::Ended(_) => it,
        };
    }

    fn restart(&mut self, it: &mut Reaction<'_>) {
        let outcome = it.before.last_of(&["commit", "abort"]).and_then(|(kind, _)| decision(kind));
        it.rule("restore-coordinator");
        match outcome {
            Some(outcome) if it.before.has_logged("end") => {
                self.end(outcome);
                if it.after.timers.is_empty() && decision(&it.after.state).is_none() {
                    it.tolerate(|effect| effect["body"]["type"] == message(outcome));
                }
                it.never_sends(&["COMMIT", "ABORT"]);
            }
            Some(outcome) => {
                self.begin(Phase::Decided(outcome));
                it.sends_to_all(self.uninformed(), message(outcome));
                if !self.uninformed().is_empty() {
                    it.waits();
                }
                it.unlike_sheet(Difference::ResendsDecision);
                self.missing.retain(|to| it.has_sent(to, message(outcome)));
            }
            None => {
                (self.phase, self.missing) = (Phase::Idle, BTreeSet::new());
                it.is_specified = it.before.log.is_empty();
            }
        }
    }

    /// Applies the rules that hold after every input.
    fn conclude(&mut self, it: &mut Reaction<'_>, before: Phase) {
        let is_vote = matches!(it.input, Input::Message(_, "YES" | "NO", _));
        it.rule(match self.phase {
            Phase::Decided(_) | Phase::Ended(_) if is_vote && before != Phase::Voting => {
                "ignore-late-votes"
            }
            Phase::PreCommitting if it.sent("COMMIT").is_some() => "commit-on-acks",
            _ => NOTHING_ELSE,
        });

        match self.phase {
            Phase::Idle if matches!(it.input, Input::Message(_, "COMMIT", _)) => {}
            Phase::Idle => {
                it.never_sends(&["COMMIT"]);
                it.is_specified &= it.written("abort").is_none();
            }
            Phase::Voting | Phase::PreCommitting => {
                if self.phase == Phase::Voting {
                    it.never_sends(&["PRE-COMMIT"]);
                }
                it.never_writes(&["commit", "abort"]).never_sends(&["COMMIT", "ABORT"]);
                if self.version > Version::Votes {
                    it.rule(if self.phase == Phase::Voting {
                        "abort-on-timeout"
                    } else {
                        "commit-on-timeout"
                    })
                    .waits();
                }
            }
            Phase::Decided(outcome) => {
                let other = opposite(outcome);
                it.never_sends(&[message(other), "PRE-COMMIT"]).never_writes(&[other.name()]);
                if !self.uninformed().is_empty() && self.version > Version::Votes && it.is_specified
                {
                    it.rule("end-after-acks").never_writes(&["end"]);
                    it.rule("resend-decision").waits().unlike_sheet(Difference::ResendsDecision);
                } else if it.written("end").is_some() {
                    self.end(outcome);
                }

                if it.is_specified
                    && let Some(silent) = self.awaited().first()
                {
                    let reply = self.version.acknowledgement();
                    let must = format!("wait for the {reply} of {}", it.shown(silent));
                    it.rule("enter-end").never_ends_in(&["END"], &must);
                }
            }
            Phase::Ended(_) => {
                it.never_writes(&["commit", "abort"]).never_sends(&["PRE-COMMIT"]);
                if before == Phase::Ended(Abort) {
                    it.never_sends(&["COMMIT"]);
                }
                if self.version > Version::Votes {
                    it.falls_silent();
                }
            }
        }
    }
}

impl Role for Coordinator {
    fn inputs(&self, _: &Process) -> Vec<Input> {
        let outcome = match self.phase {
            Phase::Decided(it) | Phase::Ended(it) => Some(it),
            _ => None,
        };
        let repeats = self.version > Version::Votes;
        let elects = self.version == Version::Election;
        // Without a record, the coordinator answers INQUIRY with ABORT, which is acknowledged.
        let has_announced = outcome.is_some() || (self.phase == Phase::Idle && !elects);

        let from = |from: &Name| {
            let owes_reply = self.missing.contains(from) || self.asked_again.contains(from);
            let (yes, no) = (self.yes.contains(from), self.no.contains(from));
            let kinds = [
                ("YES", !no && (repeats || !yes)),
                ("NO", !yes && (repeats || !no)),
                ("ACK", self.has_warned),
                (self.version.acknowledgement(), has_announced && (repeats || owes_reply)),
                ("INQUIRY", repeats && !no),
                ("COMMIT", elects && self.has_warned && outcome != Some(Abort)),
                ("ABORT", elects && outcome != Some(Commit)),
            ];
            let from = *from;
            kinds.into_iter().filter(|it| it.1).map(move |it| Input::message(from, it.0))
        };
        self.participants.iter().flat_map(from).collect()
    }

    fn phase(&self, _: &Process, _: &Input) -> String {
        self.phase.name()
    }

    fn judges_timeouts(&self) -> bool {
        self.version > Version::Votes
    }

    fn may_restart(&self) -> bool {
        self.version > Version::Votes
    }

    fn restoring_rule(&self) -> Option<&'static str> {
        Some("restore-coordinator")
    }

    fn judge(&mut self, it: &mut Reaction<'_>) {
        let before = self.phase;
        match (it.input, before) {
            (Input::Start, _) => {
                self.begin(Phase::Voting);
                it.rule("request-votes").sends_to_all(self.all(), "VOTE-REQ");
            }
            (Input::Restart, _) => self.restart(it),
            (&Input::Message(from, kind, _), _) => {
                match kind {
                    "YES" => _ = self.yes.insert(from),
                    "NO" => _ = self.no.insert(from),
                    _ => {}
                }
                self.receive(it, from, kind);
                // Asking again in reply to an acknowledgement would never end.
                if let Phase::Decided(outcome) = before
                    && self.version > Version::Votes
                    && kind != self.version.acknowledgement()
                {
                    self.note_repeats(it, outcome);
                }
            }
            _ if self.version == Version::Votes => {
                it.is_specified = false;
                return;
            }
            (Input::Timeout, Phase::Voting) => self.decide(it.rule("abort-on-timeout"), Abort),
            (Input::Timeout, Phase::PreCommitting) => {
                self.decide(it.rule("commit-on-timeout"), Commit);
            }
            (Input::Timeout, Phase::Decided(outcome)) => {
                it.rule("resend-decision").sends_to_all(self.uninformed(), message(outcome));
                it.unlike_sheet(Difference::ResendsDecision);
                self.note_repeats(it, outcome);
            }
            _ => {}
        }

        self.conclude(it, before);
    }
}
