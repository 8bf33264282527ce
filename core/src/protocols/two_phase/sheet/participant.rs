//! A participant's lines in the sheet of two-phase commit.

use alloc::{format, vec, vec::Vec};

use super::{Clause, Sheet};
use crate::{
    protocol::{Decision, Initiator},
    protocols::two_phase::{
        Config, Wait,
        mistakes::Mistake,
        options::{Presumption, Recovery, Termination},
    },
    vocabulary::sheet::{Line, line},
};

impl Sheet {
    pub(super) fn voting(self) -> Vec<Line> {
        let initiate = if self.first_votes_unasked() {
            "Act as if VOTE-REQ had arrived"
        } else {
            "Send BEGIN"
        };
        let log = self.log(Decision::Abort);

        vec![
            line(Clause::Initiate, "The order arrives at the first database", initiate)
                .starting_work()
                .only_if(self.config.initiator == Initiator::Participant)
                .rare(),
            line(
                Clause::VoteYes,
                "VOTE-REQ, if it can commit and has not voted, aborted or restarted",
                "Log “prepare” with its changes, then vote YES. Keep the row locked",
            )
            .or_wrongly(
                self.wrong(Mistake::YesBeforeForce),
                "Vote YES, then log “prepare” with its changes. Keep the row locked",
            ),
            line(
                Clause::VoteNo,
                "The same, but it cannot commit",
                format!("{log} “abort” and unlock, then vote NO"),
            )
            .because("could not commit, and had promised nothing yet"),
            line(
                Clause::VoteRead,
                "It would vote YES, but has only read",
                "Unlock, and vote READ instead",
            )
            .rare(),
            line(
                Clause::GiveUp,
                "VOTE-REQ is overdue, and the database has not voted, aborted or restarted",
                format!("{log} “abort”, and unlock"),
            )
            .because("timed out before voting, and had promised nothing yet")
            .waits_for(Wait::Request),
        ]
    }

    pub(super) fn obeying(self) -> Vec<Line> {
        let obey = |decision, action: &str| {
            let log = self.log(decision);
            if self.config.presumption.acknowledges(decision) {
                format!("{log} {action} and unlock, then send ACK{}", self.ack_condition())
            } else {
                format!("{log} {action} and unlock. Send no ACK")
            }
        };

        vec![
            line(
                Clause::ObeyCommit,
                "COMMIT, while undecided after YES",
                obey(Decision::Commit, "“commit”, apply the changes"),
            )
            .or_wrongly(
                self.wrong(Mistake::AckBeforeForce),
                format!(
                    "Send ACK{}, then log “commit”, apply the changes and unlock",
                    self.ack_condition()
                ),
            ),
            line(
                Clause::ObeyAbort,
                "ABORT, while it awaits VOTE-REQ, prepares, or is undecided after YES",
                obey(Decision::Abort, "“abort”, discard the changes and any unsent vote,"),
            ),
        ]
    }

    pub(super) fn waiting(self) -> Vec<Line> {
        let config = self.config;
        let in_doubt = match config.termination {
            Termination::Coordinator => "Keep sending INQUIRY to Checkout",
            Termination::Cooperative => "Keep sending INQUIRY to Checkout and the other databases",
            Termination::Nobody => "Wait, and ask nobody",
        };
        let terminations =
            [Termination::Coordinator, Termination::Cooperative, Termination::Nobody];

        let is_passive = config.termination == Termination::Nobody;
        let decides_alone =
            config.makes(Mistake::AbortsInDoubt) || config.makes(Mistake::CommitsInDoubt);

        vec![
            line(Clause::InDoubt, "No decision after YES", in_doubt)
                .offers(terminations.map(|termination| Config { termination, ..config }))
                .or_wrongly(
                    self.wrong(Mistake::AbortsInDoubt),
                    format!(
                        "Abort alone: {} “abort”, and unlock",
                        self.log(Decision::Abort).to_lowercase()
                    ),
                )
                .or_wrongly(
                    self.wrong(Mistake::CommitsInDoubt),
                    format!(
                        "Commit alone: {} “commit”, apply the changes and unlock",
                        self.log(Decision::Commit).to_lowercase()
                    ),
                )
                .gives_up_if(
                    is_passive && !decides_alone,
                    "AC5",
                    "A database can wait forever, even after Checkout restarts. XA prevents that \
                     with a recovery scan, which this model lacks.",
                )
                .waits_for(Wait::Decision)
                .holding_doubt()
                .because_if(
                    decides_alone,
                    "had voted YES, and gave up without knowing the decision",
                ),
        ]
    }

    pub(super) fn recovering(self) -> Vec<Line> {
        let config = self.config;
        let is_passive = config.termination == Termination::Nobody;
        let ask = if is_passive { "wait for the decision" } else { "keep sending INQUIRY" };
        let next = match config.recovery {
            Recovery::First => ask,
            Recovery::Serving => {
                "take messages while it recovers, applying only the rule for a decision during recovery"
            }
        };
        let restart = |lock: &str| {
            format!(
                "If “prepare” is last, it has voted YES: {lock}, and {next}. A logged decision stands. \
                 With an empty log, the order is unknown, and its changes and lock are gone"
            )
        };
        let recoveries = [Recovery::First, Recovery::Serving];

        vec![
            line(Clause::Recover, "It restarts", restart("lock the row again"))
                .offers(recoveries.map(|recovery| Config { recovery, ..config }))
                .or_wrongly(self.wrong(Mistake::LocksLost), restart("leave the row unlocked")),
            line(
                Clause::FinishRecovery,
                "It finishes recovering the order from its log",
                format!("Follow the other rules again, and {ask}"),
            )
            .waits_for(Wait::Recovery)
            .only_if(config.recovery == Recovery::Serving)
            .rare(),
        ]
    }

    pub(super) fn answering(self) -> Vec<Line> {
        let config = self.config;
        let is_cooperative = config.termination == Termination::Cooperative;
        let log = self.log(Decision::Abort);
        let recovering = if config.makes(Mistake::AcksUnknown) {
            "Only reply to Checkout: ACK for COMMIT, and UNKNOWN for ABORT"
        } else {
            "Whatever other rules say, only reply UNKNOWN, if it came from Checkout"
        };
        let no_ack = if config.presumption.acknowledges(Decision::Commit) {
            "Send no ACK, because these databases never forget a commit. One that forgets finished \
             orders must send ACK, but only after it has recovered"
        } else {
            "Send no ACK"
        };
        let ack = match config.recovery {
            Recovery::Serving => "Send ACK, even before it has recovered the orders in its log",
            Recovery::First => {
                "Send ACK. That is harmless here, but unsafe if it takes messages while it recovers"
            }
        };

        vec![
            line(
                Clause::AnswerPeer,
                "INQUIRY, after a vote, abort or restart",
                "Answer with a logged decision. Otherwise say nothing, even if its log is empty",
            )
            .only_if(is_cooperative),
            line(
                Clause::AbortForPeer,
                "INQUIRY, if it has not voted, aborted or restarted",
                format!(
                    "{log} “abort” and unlock, replace any vote that it was preparing \
                     with NO, then answer ABORT"
                ),
            )
            .because("had not voted yet, and so could still abort")
            .only_if(is_cooperative),
            line(
                Clause::NoRecord,
                "VOTE-REQ after a restart, with an empty log",
                "Vote NO, and log nothing: it may have voted READ",
            )
            .because("had lost the order in a crash, and found no YES in the log")
            .rare(),
            line(Clause::UnknownCommit, "COMMIT for an unknown order", no_ack)
                .or_wrongly(self.wrong(Mistake::AcksUnknown), ack)
                .rare(),
            line(Clause::StillRecovering, "A decision while it recovers", recovering)
                .only_if(config.recovery == Recovery::Serving)
                .rare(),
        ]
    }

    pub(super) fn repeating(self) -> Vec<Line> {
        let ack = match self.config.presumption {
            Presumption::Nothing => "Only send ACK",
            Presumption::Abort => "Ignore ABORT. For COMMIT, only send ACK",
            Presumption::Commit => "Ignore COMMIT. For ABORT, only send ACK",
        };

        vec![
            line(
                Clause::VoteAgain,
                "VOTE-REQ after a vote or an abort",
                "Vote NO if it has aborted. Say nothing if it has committed. Otherwise repeat its vote",
            )
            .rare(),
            line(
                Clause::AckAgain,
                "A decision that it already has, or ABORT after READ or for an unknown order",
                format!("{ack}{}", self.ack_condition()),
            )
            .rare(),
        ]
    }

    /// Returns the verb for a participant's record of a decision.
    fn log(self, decision: Decision) -> &'static str {
        if self.config.presumption.acknowledges(decision) { "Log" } else { "Lazily log" }
    }

    /// Returns the words that exclude a decision from another participant, if there can be one.
    const fn ack_condition(self) -> &'static str {
        match self.config.termination {
            Termination::Cooperative => " if it came from Checkout",
            Termination::Coordinator | Termination::Nobody => "",
        }
    }
}
