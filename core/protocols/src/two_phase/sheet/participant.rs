//! A participant's lines in the sheet of two-phase commit.

use alloc::{format, string::String, vec, vec::Vec};

use super::{Clause, Sheet};
use crate::{
    protocol::{Decision, Initiator, PropertyId},
    two_phase::{
        Config, Wait,
        mistakes::Mistake,
        options::{Presumption, Recovery, Termination},
    },
    vocabulary::sheet::{
        Line,
        State::{
            self, Aborted, Committed, Crashed, Finished, NoRecord, Prepared, Recovering, Working,
        },
        line, quiet_restarts, under,
    },
};

impl Sheet {
    pub(super) fn participant(self) -> Vec<Line> {
        [
            self.working(),
            self.prepared(),
            self.decided(),
            self.unrecorded(),
            self.ignoring_peers(),
            self.recovering(),
            quiet_restarts(Clause::RecoverDecided, Clause::RecoverEmpty),
        ]
        .concat()
    }

    fn initiating(self) -> Line {
        let initiate = if self.first_votes_unasked() {
            "Act as if VOTE-REQ had arrived"
        } else {
            "Send BEGIN"
        };
        line(Clause::Initiate, "The order arrives at the first database", initiate)
            .starting_work()
            .only_if(self.config.initiator == Initiator::Participant)
            .rare()
    }

    fn working(self) -> Vec<Line> {
        let log = self.log(Decision::Abort);

        under(&[Working], ", with its row locked").has([
            self.initiating(),
            line(
                Clause::VoteYes,
                "VOTE-REQ, and it can commit its changes",
                "Log “prepare” with its changes, then vote YES",
            )
            .to(&[Prepared])
            .briefly("Log, then vote YES")
            .or_wrongly(
                self.wrong(Mistake::YesBeforeForce),
                "Vote YES, then log “prepare” with its changes",
            ),
            line(
                Clause::VoteNo,
                "VOTE-REQ, and it cannot commit",
                format!("{log} “abort” and unlock, then vote NO"),
            )
            .to(&[Aborted])
            .because("could not commit, and had promised nothing yet"),
            line(
                Clause::VoteRead,
                "VOTE-REQ, and it can commit but has no changes",
                "Unlock, and vote READ",
            )
            .to(&[Finished])
            .rare(),
            line(Clause::GiveUp, "VOTE-REQ is overdue", format!("{log} “abort”, and unlock"))
                .to(&[Aborted])
                .because("timed out before voting, and had promised nothing yet")
                .waits_for(Wait::Request),
            line(
                Clause::AbortUnvoted,
                "ABORT",
                self.obey(Decision::Abort, "“abort”, discard the changes and any unsent vote,"),
            )
            .to(&[Aborted])
            .rare(),
            line(
                Clause::AbortForPeer,
                "INQUIRY",
                format!(
                    "{log} “abort” and unlock, replace any vote that it was preparing with NO, \
                     then answer ABORT"
                ),
            )
            .to(&[Aborted])
            .because("had not voted yet, and so could still abort")
            .only_if(self.is_cooperative()),
        ])
    }

    fn prepared(self) -> Vec<Line> {
        let commit = self.obey(Decision::Commit, "“commit”, apply the changes");
        let abort = self.obey(Decision::Abort, "“abort”, discard the changes");

        under(&[Prepared], ": in doubt, and still locked").has([
            line(Clause::ObeyCommit, "COMMIT", commit)
                .to(&[Committed])
                .briefly("Log, then send ACK")
                .or_wrongly(
                    self.wrong(Mistake::AckBeforeForce),
                    format!(
                        "Send ACK{}, then log “commit”, apply the changes and unlock",
                        self.ack_condition()
                    ),
                ),
            line(Clause::ObeyAbort, "ABORT", abort).to(&[Aborted]),
            self.waiting(),
            line(Clause::YesAgain, "VOTE-REQ", "Repeat YES").rare(),
        ])
    }

    fn waiting(self) -> Line {
        let config = self.config;
        let in_doubt = match config.termination {
            Termination::Coordinator => "Keep sending INQUIRY to Checkout",
            Termination::Cooperative => "Keep sending INQUIRY to Checkout and the other databases",
            Termination::Nobody => "Wait, and ask nobody",
            Termination::Scan => "Wait for Checkout’s recovery scan",
        };
        let brief = match config.termination {
            Termination::Coordinator => "Ask Checkout",
            Termination::Cooperative => "Ask Checkout and the other databases",
            Termination::Nobody | Termination::Scan => in_doubt,
        };
        let terminations = [
            Termination::Coordinator,
            Termination::Cooperative,
            Termination::Nobody,
            Termination::Scan,
        ];

        let alone: &[State] = match config.mistake {
            Some(Mistake::AbortsInDoubt) => &[Aborted],
            Some(Mistake::CommitsInDoubt) => &[Committed],
            _ => &[],
        };
        let log = |decision| self.log(decision).to_lowercase();

        line(Clause::InDoubt, "The decision is overdue", in_doubt)
            .to(alone)
            .briefly(brief)
            .offers(terminations.map(|termination| Config { termination, ..config }))
            .or_wrongly(
                self.wrong(Mistake::AbortsInDoubt),
                format!("Abort alone: {} “abort”, and unlock", log(Decision::Abort)),
            )
            .or_wrongly(
                self.wrong(Mistake::CommitsInDoubt),
                format!(
                    "Commit alone: {} “commit”, apply the changes and unlock",
                    log(Decision::Commit)
                ),
            )
            .gives_up_if(
                config.termination == Termination::Nobody && alone.is_empty(),
                PropertyId::Termination.code(),
                "A database can wait forever, even after Checkout restarts. XA prevents that \
                 with a recovery scan.",
            )
            .waits_for(Wait::Decision)
            .holding_doubt()
            .because_if(
                !alone.is_empty(),
                "had voted YES, and gave up without knowing the decision",
            )
    }

    fn decided(self) -> Vec<Line> {
        let ack = match self.config.presumption {
            Presumption::Nothing => "Only send ACK",
            Presumption::Abort => "Ignore ABORT. For COMMIT, only send ACK",
            Presumption::Commit => "Ignore COMMIT. For ABORT, only send ACK",
        };

        under(State::DECIDED, "").has([
            line(Clause::AnswerPeer, "INQUIRY", "Answer with the decision")
                .only_if(self.is_cooperative()),
            line(
                Clause::AckAgain,
                "A repeat of its logged decision",
                format!("{ack}{}", self.ack_condition()),
            )
            .rare(),
            line(Clause::NoAgain, "VOTE-REQ, if it has aborted", "Vote NO").rare(),
        ])
    }

    /// Returns the lines of a participant that has left nothing in its log.
    fn unrecorded(self) -> Vec<Line> {
        let config = self.config;
        let abort = if config.presumption.acknowledges(Decision::Abort) {
            format!("Only send ACK{}", self.ack_condition())
        } else {
            "Send no ACK".into()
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

        let finished = under(&[Finished], ", after voting READ").has([line(
            Clause::ReadAgain,
            "VOTE-REQ",
            "Repeat READ",
        )]);
        let lost = under(&[NoRecord], ": a crash erased the order").has([
            line(Clause::NoRecord, "VOTE-REQ", "Vote NO, and log nothing: it may have voted READ")
                .because("had lost the order in a crash, and found no YES in the log"),
            line(Clause::UnknownCommit, "COMMIT", no_ack)
                .briefly("Send no ACK")
                .or_wrongly(self.wrong(Mistake::AcksUnknown), ack),
        ]);
        let either =
            under(&[Finished, NoRecord], "").has([line(Clause::UnknownAbort, "ABORT", abort)]);
        [finished, lost, either].concat().into_iter().map(Line::rare).collect()
    }

    fn ignoring_peers(self) -> Vec<Line> {
        let mut states = vec![Prepared, Finished, NoRecord];
        if self.config.recovery == Recovery::Serving {
            states.push(Recovering);
        }

        let silence = line(Clause::IgnorePeer, "INQUIRY", "Say nothing, even if its log is empty");
        under(&states, "").has([silence.only_if(self.is_cooperative())])
    }

    fn recovering(self) -> Vec<Line> {
        let config = self.config;
        let ask = match config.termination {
            Termination::Coordinator => "send INQUIRY to Checkout",
            Termination::Cooperative => "send INQUIRY to all other processes",
            Termination::Nobody | Termination::Scan => "wait for the decision",
        };
        let (action, next, brief) = match config.recovery {
            Recovery::First => (ask, Prepared, "Lock again, and recover before taking messages"),
            Recovery::Serving => (
                "take messages while it recovers",
                Recovering,
                "Lock again, and take messages while recovering",
            ),
        };
        let reply = if config.makes(Mistake::AcksUnknown) {
            "Only reply to Checkout: ACK for COMMIT, and UNKNOWN for ABORT"
        } else {
            "Only reply UNKNOWN, if it came from Checkout"
        };

        let serving = [
            line(Clause::StillRecovering, "A decision", reply),
            line(Clause::FinishRecovery, "It finishes reading its log", format!("Only now {ask}"))
                .to(&[Prepared])
                .waits_for(Wait::Recovery),
        ];
        let serving = serving.map(|line| line.only_if(config.recovery == Recovery::Serving).rare());

        let restart = line(
            Clause::Recover,
            "It restarts with “prepare” last in its log",
            format!("Lock the row again, and {action}"),
        )
        .to(&[next])
        .briefly(brief)
        .offers([Recovery::First, Recovery::Serving].map(|recovery| Config { recovery, ..config }))
        .or_wrongly(
            self.wrong(Mistake::LocksLost),
            format!("Leave the row unlocked, and {action}"),
        );
        [under(&[Recovering], "").has(serving), under(&[Crashed], "").has([restart])].concat()
    }

    /// Words the reaction to a decision, given the words between the verb “log” and “unlock”.
    fn obey(self, decision: Decision, action: &str) -> String {
        let log = self.log(decision);
        if self.config.presumption.acknowledges(decision) {
            format!("{log} {action} and unlock, then send ACK{}", self.ack_condition())
        } else {
            format!("{log} {action} and unlock. Send no ACK")
        }
    }

    /// Returns the verb for a participant's record of a decision.
    fn log(self, decision: Decision) -> &'static str {
        if self.config.forces(decision) { "Log" } else { "Lazily log" }
    }

    fn is_cooperative(self) -> bool {
        self.config.termination == Termination::Cooperative
    }

    /// Returns the words that exclude a decision from another participant, if there can be one.
    fn ack_condition(self) -> &'static str {
        if self.is_cooperative() { " if it came from Checkout" } else { "" }
    }
}
