//! The coordinator's lines in the sheet of two-phase commit.

use alloc::{format, string::String, vec::Vec};

use super::{Clause, Sheet};
use crate::{
    protocol::Initiator,
    two_phase::{Config, Wait, mistakes::Mistake, options::Presumption},
    vocabulary::sheet::{
        INITIATORS, Line,
        State::{self, Aborted, Committed, Crashed, Expecting, Finished, NoRecord, Start, Waiting},
        line, under,
    },
};

impl Sheet {
    pub(super) fn coordinator(self) -> Vec<Line> {
        [self.starting(), self.deciding(), self.informing(), self.presuming(), self.restarting()]
            .concat()
    }

    fn starting(self) -> Vec<Line> {
        let start = under(&[Start], "");
        if self.config.initiator == Initiator::Coordinator {
            return start.has([self.asking()]);
        }

        let arrival = line(Clause::AwaitInitiator, "An order arrives", "Keep it in memory");
        let expecting = under(&[Expecting], " the first database").has([
            self.asking(),
            self.aborting(
                Clause::AbortUnasked,
                "NO, or the first database’s message is overdue",
                None,
            )
            .because("lacked a YES from some database, so a commit was not safe")
            .waits_for(Wait::Votes),
            self.aborting(Clause::FirstVoteLost, "INQUIRY", Some("the sender"))
                .because("had no vote from the database that asked, and had asked no other")
                .rare(),
        ]);
        [start.has([arrival.to(&[Expecting])]), expecting].concat()
    }

    fn asking(self) -> Line {
        let config = self.config;
        let keeps_list = config.presumption == Presumption::Commit;
        let (when, whom, starter) = match config.initiator {
            Initiator::Coordinator => ("An order arrives", "every database", "Checkout"),
            Initiator::Participant if keeps_list => ("BEGIN", "every database", "A database"),
            Initiator::Participant => {
                ("YES or READ", "the others, counting that vote", "A database")
            }
        };

        let (then, record) = if keeps_list {
            let then = "Log “collecting”, the list of databases, then send VOTE-REQ to each";
            (then.into(), ", and the list of databases is logged")
        } else if config.start_record {
            (format!("Lazily log “start”, then send VOTE-REQ to {whom}"), ", and “start” is logged")
        } else {
            (format!("Send VOTE-REQ to {whom}"), "")
        };

        line(Clause::Ask, when, then)
            .to(&[Waiting])
            .briefly(format!("{starter} starts{record}"))
            .or_wrongly(
                self.wrong(Mistake::NoCollectingRecord),
                "Send VOTE-REQ without logging the list of databases",
            )
            .offers([false, true].map(|start_record| Config { start_record, ..config }))
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config }))
    }

    fn deciding(self) -> Vec<Line> {
        let config = self.config;
        let otherwise = match config.mistake {
            Some(Mistake::MajorityCommits) => "Voting ends without a YES from most databases",
            Some(Mistake::SilenceIsYes) => "Voting ends, and one said NO",
            _ => "All voted and one said NO, or a vote is overdue",
        };
        let (presumed, all_read) = match config.presumption {
            Presumption::Nothing | Presumption::Abort => ("ABORT", "Forget the order"),
            Presumption::Commit => ("COMMIT", "Lazily log “end”, and forget the order"),
        };

        let told = if self.counts_readers() {
            "all that voted neither NO nor READ"
        } else {
            "all that did not vote NO"
        };

        let waiting = under(&[Waiting], " for one vote from each database");
        let lines = waiting.has([
            self.committing(),
            self.aborting(Clause::Abort, otherwise, Some(told))
                .because(format!(
                    "lacked a {} from some database, so a commit was not safe",
                    self.agreeing_votes()
                ))
                .waits_for(Wait::Votes),
            line(Clause::AskedEarly, "INQUIRY", "Say nothing")
                .because("had not decided yet, and answered as if the order were unknown")
                .or_wrongly(
                    self.wrong(Mistake::PresumesWhileCounting),
                    format!("Answer {presumed}"),
                )
                .rare(),
            line(Clause::AllRead, "All vote READ", all_read)
                .to(&[Finished])
                .only_if(self.counts_readers())
                .rare(),
        ]);

        let read = line(
            Clause::CountRead,
            "A READ vote",
            "Count it as agreement, but send that database no decision",
        )
        .briefly("Send a reader no decision")
        .or_wrongly(
            self.wrong(Mistake::IgnoresRead),
            "Count it as YES, send that database the decision, and wait for its ACK",
        )
        .rare();
        let counting =
            if self.first_votes_unasked() { under(&[Expecting, Waiting], "") } else { waiting };
        [lines, counting.has([read])].concat()
    }

    fn committing(self) -> Line {
        let config = self.config;
        let (enough, reason) = self.commit_condition();
        let is_presumed = config.presumption == Presumption::Commit;
        let record = if is_presumed { "“commit”" } else { "“commit” and its recipients" };
        let (forgetting, next) = if is_presumed || config.makes(Mistake::ForgetsCommit) {
            (", and forget the order", Finished)
        } else {
            ("", Committed)
        };

        line(Clause::Commit, enough, format!("Log {record}, then send COMMIT{forgetting}"))
            .to(&[next])
            .because(reason)
            .briefly("If all agree, log, then send COMMIT")
            .or_wrongly(
                self.wrong(Mistake::CommitBeforeForce),
                format!("Send COMMIT, then log {record}{forgetting}"),
            )
            .offers_mistake(self.wrong(Mistake::ForgetsCommit))
            .offers_mistake(self.wrong(Mistake::MajorityCommits))
            .offers_mistake(self.wrong(Mistake::SilenceIsYes))
    }

    /// Returns the condition for a commit, and what the coordinator then knows.
    fn commit_condition(self) -> (String, String) {
        let yes = self.agreeing_votes();
        let writer = if self.counts_readers() { ", and one votes YES" } else { "" };
        match self.config.mistake {
            Some(Mistake::MajorityCommits) => {
                let most = if self.has_reader { "all agree or most" } else { "most" };
                (
                    format!("Voting ends, and {most} voted YES"),
                    format!("had a {yes} from most databases"),
                )
            }
            Some(Mistake::SilenceIsYes) => (
                format!("All vote {yes}{writer}, counting silence after VOTE-REQ as YES"),
                "had received no NO when the voting ended".into(),
            ),
            _ => (format!("All vote {yes}{writer}"), format!("had a {yes} from every database")),
        }
    }

    const fn agreeing_votes(self) -> &'static str {
        if self.has_reader { "YES or READ" } else { "YES" }
    }

    /// Returns whether the coordinator can find that every participant has only read.
    fn counts_readers(self) -> bool {
        self.has_reader && !self.config.makes(Mistake::IgnoresRead)
    }

    /// Returns a line that aborts, and tells some participants or none.
    fn aborting(self, clause: Clause, when: impl Into<String>, told: Option<&str>) -> Line {
        let (then, next) = match (self.config.presumption, told) {
            (Presumption::Nothing, Some(told)) => {
                (format!("Log “abort” and its recipients, then send ABORT to {told}"), Aborted)
            }
            (Presumption::Nothing, None) => ("Log “abort”, with no recipients".into(), Aborted),
            (Presumption::Abort, Some(told)) => {
                (format!("Send ABORT to {told}, and forget the order"), Finished)
            }
            (Presumption::Abort, None) => ("Forget the order".into(), Finished),
            (Presumption::Commit, Some(told)) => (format!("Send ABORT to {told}"), Aborted),
            (Presumption::Commit, None) => ("Send nothing".into(), Aborted),
        };
        line(clause, when, then).to(&[next])
    }

    /// Returns the decisions that the coordinator keeps until they are acknowledged, and their name.
    pub(super) const fn kept(self) -> (&'static [State], &'static str) {
        match self.config.presumption {
            Presumption::Nothing => (State::DECIDED, "the decision"),
            Presumption::Abort => (&[Committed], "COMMIT"),
            Presumption::Commit => (&[Aborted], "ABORT"),
        }
    }

    fn informing(self) -> Vec<Line> {
        let (states, decision) = self.kept();
        under(states, "").has([
            line(
                Clause::End,
                "Every recipient has sent ACK",
                "Lazily log “end”, and forget the order",
            )
            .to(&[Finished]),
            self.resending(),
            line(Clause::Answer, "INQUIRY", format!("Answer with {decision}")),
            line(
                Clause::ErrorReply,
                "UNKNOWN from a recovering database",
                "Keep waiting for an ACK",
            )
            .or_wrongly(self.wrong(Mistake::ErrorAsAck), "Count it as an ACK")
            .rare(),
        ])
    }

    fn resending(self) -> Line {
        let (_, decision) = self.kept();
        let is_mistaken = self.config.makes(Mistake::AbortsInPhaseTwo);
        let (wrongly, next): (_, &[State]) = match self.config.presumption {
            Presumption::Abort => (
                "Log “abort”, then send ABORT to the recipients that have not sent ACK, and forget the order",
                &[Finished],
            ),
            Presumption::Nothing | Presumption::Commit => (
                "Log “abort” if it had committed, then keep sending ABORT to the recipients that have not sent ACK",
                &[Aborted],
            ),
        };

        line(
            Clause::Resend,
            "An ACK is overdue",
            format!("Keep sending {decision} to the recipients that have not sent ACK"),
        )
        .to(if is_mistaken { next } else { &[] })
        .briefly("Keep sending the decision")
        .or_wrongly(self.wrong(Mistake::AbortsInPhaseTwo), wrongly)
        .because_if(is_mistaken, "lacked an ACK, and took that for a failed commit")
        .waits_for(Wait::Acks)
    }

    fn presuming(self) -> Vec<Line> {
        let config = self.config;
        let (answer, presumed) = match config.presumption {
            Presumption::Nothing => ("Answer ABORT", "aborted"),
            Presumption::Abort => ("Answer ABORT (presumed abort)", "aborted"),
            Presumption::Commit => ("Answer COMMIT (presumed commit)", "committed"),
        };
        let presumptions = [Presumption::Nothing, Presumption::Abort, Presumption::Commit];

        under(&[Finished, NoRecord], "").has([line(Clause::Presume, "INQUIRY", answer)
            .because(format!(
                "no longer knew this order, and presumed that an unknown order has {presumed}"
            ))
            .offers(presumptions.map(|presumption| Config { presumption, ..config }))])
    }

    fn restarting(self) -> Vec<Line> {
        let presumption = self.config.presumption;
        let keeps_list = presumption == Presumption::Commit;
        let first = if keeps_list { "collecting" } else { "start" };
        let (states, decision) = self.kept();
        let logged = if presumption == Presumption::Abort { "“commit”" } else { "a decision" };
        let last = if keeps_list { "“commit” or “end”" } else { "“end”" };

        let undecided = format!("It restarts with only “{first}” in its log");
        under(&[Crashed], "").has([
            self.aborting(Clause::RestartUndecided, undecided, Some("every database"))
                .because(format!("found “{first}” in the log, but no decision"))
                .only_if(keeps_list || self.config.start_record),
            line(
                Clause::Resume,
                format!("It restarts with {logged} in its log, but no “end”"),
                format!("Resend {decision} to the recipients logged with it"),
            )
            .to(states)
            .because("found a decision in the log, but no “end”, so an ACK might be missing")
            .only_if(!keeps_list),
            line(
                Clause::Restart,
                format!("It restarts with {last} in its log, or with nothing"),
                "Send nothing",
            )
            .to(&[Finished, NoRecord]),
        ])
    }
}
