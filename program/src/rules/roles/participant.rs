//! The rules of a participant of two-phase and three-phase commit, apart from the
//! [election](super::election).

use coordinator_protocols::protocol::Decision::{self, Abort, Commit};
use serde_json::Value;

use super::{
    Difference, Input, NOTHING_ELSE, Name, Process, Reaction, Role, Version, decision,
    election::Election, message, opposite,
};
use crate::rules::body::{kind_of, record_of};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::rules) struct Participant {
    version: Version,
    phase: Phase,
    /// Whether VOTE-REQ has ever arrived, and how the local work has ended, if it has.
    was_asked: bool,
    vote: Option<&'static str>,
    /// Whether the process has timed out before its vote.
    has_given_up: bool,
    election: Election,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Initial,
    InDoubt,
    /// The process has restarted without a record.
    Forgotten,
    Decided(Decision),
}

impl Phase {
    /// Returns the name that the required cases use.
    fn name(self) -> String {
        match self {
            Self::Initial => "Initial".into(),
            Self::InDoubt => "InDoubt".into(),
            Self::Forgotten => "Forgotten".into(),
            Self::Decided(decision) => super::with_decision("Decided", decision),
        }
    }
}

impl Participant {
    /// Returns the monitor of the participant with this rank, counted from 1.
    pub(super) fn new(version: Version, participants: &'static [Name], rank: usize) -> Self {
        let election = Election::new(participants, rank);
        Self {
            version,
            phase: Phase::Initial,
            was_asked: false,
            vote: None,
            has_given_up: false,
            election,
        }
    }

    fn elects(&self) -> bool {
        self.version == Version::Election
    }

    fn finish_work(&mut self, it: &mut Reaction<'_>, vote: &'static str) {
        if vote != "failed" {
            self.vote = Some(vote);
        }
        let is_unlogged = self.has_given_up && it.before.log.is_empty();
        if self.phase != Phase::Initial {
            // A vote that agrees with what the participant has already done changes nothing.
            match self.phase {
                _ if it.after.state != it.before.state => {}
                Phase::InDoubt => _ = it.tolerate_message("C", "YES"),
                Phase::Decided(Abort) => _ = it.tolerate_message("C", "NO"),
                _ => {}
            }
            it.rule(if is_unlogged { "abort-before-vote" } else { "vote-only-in-initial" });
            it.never_sends(&["YES", "NO"]).never_writes(&["prepare"]);
        } else if vote == "failed" {
            it.rule("failed-work").never_sends(&["YES"]);
            it.never_ends_in(&["READY", "COMMITTED"], "stay in INITIAL or abort");
            if it.sent("NO").or_else(|| it.written("abort")).is_some()
                || it.after.state == "ABORTED"
            {
                self.phase = Phase::Decided(Abort);
            } else if it.after.work.is_empty() && it.after.timers.is_empty() {
                it.breaks(None, "vote NO, start the work again or leave a timer running");
            }
        } else if vote == "yes" {
            self.phase = Phase::InDoubt;
            it.rule("vote").sends("C", "YES").never_sends(&["NO"]);
            it.rule("log-vote").forces("prepare", &Value::Null, &["YES"]);
        } else {
            self.phase = Phase::Decided(Abort);
            it.rule("vote").sends("C", "NO");
        }
    }

    fn receive(&mut self, it: &mut Reaction<'_>, from: Name, kind: &str) {
        if let Some(outcome) = decision(kind) {
            // A record is due only before an acknowledgement, so a missing one is the first breach.
            if from == "C" {
                it.rule("acknowledge").sends("C", self.version.acknowledgement());
            }
            if self.phase == Phase::InDoubt {
                it.rule(if from == "C" { "log-outcome" } else { "adopt" }).writes(outcome.name());
                let must = if outcome == Commit { "enter COMMITTED" } else { "enter ABORTED" };
                it.never_ends_in(&["READY", "PRECOMMITTED"], must);
                self.election.adopt(it, from, outcome);
            }
            // The record is not needed, because a participant that never prepared restarts as
            // aborted.
            if from == "C" && self.phase == Phase::Initial && it.written("abort").is_none() {
                it.rule("log-outcome").warns(None, "force `abort` first");
            }
            self.phase = Phase::Decided(outcome);
            return;
        }

        match (self.phase, kind) {
            (Phase::Initial, "VOTE-REQ") if !self.was_asked => {
                _ = it.rule("vote").performs("prepare", None);
            }
            (Phase::InDoubt, "PRE-COMMIT") if self.election.accepts(it, from) => {
                it.handles("pre-commit");
                if !it.before.has_logged("pre-commit") {
                    it.rule("pre-commit")
                        .forces("pre-commit", &Value::Null, &["ACK"])
                        .sends(from, "ACK")
                        .never_ends_in(&["READY"], "enter PRECOMMITTED")
                        .restarts_timer();
                } else if it.sent("ACK").is_some() {
                    it.rule("pre-commit").forces("pre-commit", &Value::Null, &["ACK"]);
                }
            }
            (Phase::InDoubt, "PRE-COMMIT") => {}
            (Phase::InDoubt, _) if self.elects() => {
                self.phase =
                    self.election.receive(it, from, kind).map_or(self.phase, Phase::Decided);
            }
            (Phase::Initial | Phase::Forgotten, "STATE-REQ") => {
                self.phase = Phase::Decided(Abort);
                it.rule("report-outcome").sends(from, "ABORT");
            }
            (Phase::Initial, "INQUIRY") if it.sent("ABORT").is_some() => {
                self.phase = Phase::Decided(Abort);
            }
            (Phase::Decided(outcome), "STATE-REQ") if !self.election.is_replaced(from) => {
                it.rule("report-outcome").sends(from, message(outcome));
            }
            (Phase::Decided(outcome), "INQUIRY") => {
                _ = it.rule("tell-outcome").sends(from, message(outcome));
            }
            _ => {}
        }

        self.was_asked |= kind == "VOTE-REQ";
    }

    fn restart(&mut self, it: &mut Reaction<'_>) {
        let last =
            it.before.last_of(&["prepare", "pre-commit", "commit", "abort"]).map(|(kind, _)| kind);
        self.phase = match last {
            Some(kind) => decision(kind).map_or(Phase::InDoubt, Phase::Decided),
            None => Phase::Forgotten,
        };
        self.election.restart();
        match (self.phase, last) {
            (Phase::InDoubt, _) if self.elects() => self.election.ask(it),
            (Phase::InDoubt, Some("pre-commit")) => {
                _ = it.rule("restore-pre-commit").sends("C", "INQUIRY").waits();
            }
            (Phase::InDoubt, _) => _ = it.rule("restore-participant").sends("C", "INQUIRY").waits(),
            _ => {
                // Without a timer, the participant does not wait for the answer.
                if it.after.timers.is_empty() {
                    it.tolerate(|effect| effect["body"]["type"] == "INQUIRY");
                }
                it.rule("restore-participant").never_sends(&["INQUIRY"]);
            }
        }

        let (wrong, right): (&[_], _) = match (last, self.elects()) {
            (Some("commit"), _) => (&["UNKNOWN", "INITIAL", "READY", "ABORTED"], "COMMITTED"),
            (Some("abort"), _) => (&["INITIAL", "READY", "COMMITTED"], "ABORTED"),
            (Some("prepare"), false) => (&["UNKNOWN", "INITIAL", "PRECOMMITTED"], "READY"),
            (Some("pre-commit"), false) => (&["UNKNOWN", "INITIAL", "READY"], "PRECOMMITTED"),
            _ => return,
        };
        it.never_ends_in(wrong, &format!("restart in {right}"));
    }

    fn time_out(&mut self, it: &mut Reaction<'_>) {
        match self.phase {
            Phase::Initial => {
                self.phase = Phase::Decided(Abort);
                self.has_given_up = true;
                it.rule("abort-before-vote").never_ends_in(&["INITIAL"], "abort");
            }
            Phase::InDoubt if self.elects() => {
                self.phase = self.election.time_out(it).map_or(self.phase, Phase::Decided);
            }
            Phase::InDoubt => {
                it.rule("inquire").sends("C", "INQUIRY").unlike_sheet(Difference::NoElection);
                it.never_writes(&["commit", "abort"]);
            }
            Phase::Forgotten | Phase::Decided(_) => {}
        }
    }

    /// Applies the rules that hold after every input.
    fn conclude(&self, it: &mut Reaction<'_>) {
        it.rule(NOTHING_ELSE);
        match self.phase {
            Phase::Initial => {
                // Running work ends the wait too.
                if it.after.work.is_empty() {
                    it.rule("abort-before-vote").waits();
                }
                it.rule("vote-only-in-initial").never_sends(&["YES"]);
            }
            Phase::InDoubt => {
                it.never_writes(&["commit", "abort"]).never_sends(&["COMMIT", "ABORT"]);
                it.rule(if self.elects() { self.election.waiting_rule() } else { "inquire" });
                it.waits();
                it.rule("vote-only-in-initial").never_sends(&["NO"]);
            }
            Phase::Forgotten => {
                _ = it.rule("vote-only-in-initial").never_sends(&["YES"]);
            }
            Phase::Decided(outcome) => {
                let (other, acknowledgement) = (opposite(outcome), self.version.acknowledgement());
                it.rule("vote-only-in-initial").never_sends(&[if outcome == Commit {
                    "NO"
                } else {
                    "YES"
                }]);

                if self.version >= Version::PreCommit
                    && let Some(at) = late_pre_commit(it)
                {
                    it.rule("pre-commit").forbids(at, "pre-commit, because it has already decided");
                }

                // A NO vote or a leader's outcome may be repeated until it is answered.
                if it.sent("NO").or_else(|| it.sent(message(outcome))).is_none() {
                    it.falls_silent();
                }

                if self.elects() {
                    let is_asked = matches!(it.input, Input::Message(_, "STATE-REQ", _));
                    it.rule(if is_asked { "report-outcome" } else { NOTHING_ELSE });
                    it.never_sends(&[message(other), "UNCERTAIN", "COMMITTABLE"]);
                }

                it.rule(NOTHING_ELSE).never_writes(&[other.name()]);
                // A participant that never prepared restarts as aborted, so it needs no record.
                if it.before.has_logged("prepare") && it.sent(acknowledgement).is_some() {
                    it.rule("log-outcome").forces(outcome.name(), &Value::Null, &[acknowledgement]);
                }
            }
        }
    }
}

/// Returns the index of a `pre-commit` record that does not lead up to the decision. A leader with
/// nobody to wait for pre-commits and commits in one reaction.
fn late_pre_commit(it: &Reaction<'_>) -> Option<usize> {
    let is_pre_commit = |effect: &Value| record_of(effect).map(kind_of) == Some("pre-commit");
    let last = it.effects.iter().rposition(is_pre_commit)?;
    let leads_up = !it.before.has_logged("commit") && it.written("commit") > Some(last);
    (!leads_up).then_some(last)
}

impl Role for Participant {
    fn inputs(&self, process: &Process) -> Vec<Input> {
        let has_voted = process.has_logged("prepare") && self.phase != Phase::Forgotten;
        let mut senders = vec!["C"];
        if self.elects() {
            senders.extend(self.election.peers());
        }

        let mut inputs = Vec::new();
        for from in senders {
            let kinds = [
                // Each repeated request may start the work again.
                ("VOTE-REQ", from == "C" && process.work.len() < 2),
                ("PRE-COMMIT", has_voted && self.version >= Version::PreCommit),
                ("COMMIT", has_voted && self.phase != Phase::Decided(Abort)),
                // A coordinator in END answers an old INQUIRY with ABORT.
                ("ABORT", self.phase != Phase::Decided(Commit) || from == "C"),
                ("STATE-REQ", from != "C"),
                ("INQUIRY", from != "C"),
            ];
            inputs.extend(kinds.into_iter().filter(|it| it.1).map(|it| Input::message(from, it.0)));
        }

        inputs.extend(self.election.replies());
        let votes = ["yes", "no"].into_iter().filter(|it| self.vote.is_none_or(|vote| vote == *it));
        inputs.extend(votes.chain(["failed"]).map(|outcome| Input::Finished("prepare", outcome)));
        inputs
    }

    fn phase(&self, process: &Process, _: &Input) -> String {
        if self.phase != Phase::InDoubt {
            return self.phase.name();
        }
        let phase = if self.elects() { self.election.phase() } else { "InDoubt".into() };
        super::flagged(&phase, &[("pre-commit", process.has_logged("pre-commit"))])
    }

    fn may_restart(&self) -> bool {
        true
    }

    fn judge(&mut self, it: &mut Reaction<'_>) {
        match *it.input {
            Input::Start => _ = it.handles("abort-before-vote"),
            Input::Restart => self.restart(it),
            // The specification allows both acknowledging and ignoring the answer to an old INQUIRY.
            Input::Message(_, "ABORT", _) if self.phase == Phase::Decided(Commit) => {
                it.rule(NOTHING_ELSE).never_ends_in(&["ABORTED"], "keep its decision");
            }
            Input::Message(from, kind, _) => self.receive(it, from, kind),
            Input::Finished(_, vote) => self.finish_work(it, vote),
            Input::Timeout => self.time_out(it),
        }
        self.conclude(it);
    }
}
