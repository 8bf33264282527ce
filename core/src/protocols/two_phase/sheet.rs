//! The rules of two-phase commit in plain words.

use alloc::{format, vec, vec::Vec};

use super::{
    Config, Wait,
    mistakes::Mistake,
    options::{Presumption, Recovery, Termination},
};
use crate::{
    protocol::{Initiator, WorkOutcome, clauses},
    vocabulary::sheet::{INITIATORS, Line, Wording, Wrong, line},
};

clauses! {
    Ask, Commit, Abort, Resend, End, Answer, Presume, RestartUndecided, Restart, AskedEarly,
    FirstVoteLost, CountRead, AllRead, ErrorReply,
    Initiate, VoteYes, VoteNo, Obey, GiveUp, InDoubt, AnswerPeer, AbortForPeer, Recover, VoteRead,
    UnknownCommit, StillRecovering, VoteAgain, NoRecord, AckAgain,
}

pub(crate) fn wording(config: Config, votes: &[WorkOutcome]) -> Wording {
    let sheet = Sheet { config, has_reader: votes.contains(&WorkOutcome::ReadOnly) };
    let coordinator = [sheet.deciding(), sheet.informing(), sheet.restarting(), sheet.rarely()];
    let participant = [sheet.voting(), sheet.waiting(), sheet.answering()];

    Wording::new(&Config { mistake: None, ..config })
        .role("Checkout, the coordinator", coordinator.concat())
        .role("Each database, with its row locked", participant.concat())
}

#[derive(Clone, Copy)]
struct Sheet {
    config: Config,
    /// Whether a participant votes READ.
    has_reader: bool,
}

/// The coordinator's lines.
impl Sheet {
    fn deciding(self) -> Vec<Line> {
        let yes = if self.has_reader { "YES or READ" } else { "YES" };
        let (enough, voters, otherwise) = if self.config.makes(Mistake::MajorityCommits) {
            let most = if self.has_reader { "all agree or most" } else { "most" };
            let enough = format!("Voting ends, and {most} voted YES");
            (enough, "most databases", "Voting ends any other way")
        } else {
            (
                format!("All vote {yes}"),
                "every database",
                "All voted and one said NO, or a vote is overdue",
            )
        };

        let forgets = "Log “commit”, then send COMMIT, and forget the order";
        let commit = match self.config.presumption {
            Presumption::Nothing | Presumption::Abort => "Log “commit”, then send COMMIT",
            Presumption::Commit => forgets,
        };

        vec![
            self.asking(),
            line(Clause::Commit, enough, commit)
                .because(format!("had a {yes} from {voters}"))
                .or_wrongly(
                    self.wrong(Mistake::CommitBeforeForce),
                    "Send COMMIT, then log “commit”",
                )
                .or_wrongly(self.wrong(Mistake::ForgetsCommit), forgets)
                .offers_mistake(self.wrong(Mistake::MajorityCommits)),
            line(Clause::Abort, otherwise, self.abort())
                .because(format!("lacked a {yes} from some database, so a commit was not safe"))
                .waits_for(Wait::Votes),
        ]
    }

    fn asking(self) -> Line {
        let config = self.config;
        let keeps_list = config.presumption == Presumption::Commit;
        let (when, whom) = match config.initiator {
            Initiator::Coordinator => ("An order arrives", "every database"),
            Initiator::Participant if keeps_list => ("BEGIN", "every database"),
            Initiator::Participant => ("The first database agrees", "the others"),
        };

        let then = if keeps_list {
            "Log “collecting”, the list of databases, then send VOTE-REQ".into()
        } else if config.start_record {
            format!("Lazily log “start”, then send VOTE-REQ to {whom}")
        } else {
            format!("Send VOTE-REQ to {whom}")
        };
        let ask = line(Clause::Ask, when, then).or_wrongly(
            self.wrong(Mistake::NoCollectingRecord),
            "Send VOTE-REQ without logging the list of databases",
        );

        ask.offers([false, true].map(|start_record| Config { start_record, ..config }))
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config }))
    }

    fn informing(self) -> Vec<Line> {
        let config = self.config;
        let (resent, answer) = match config.presumption {
            Presumption::Nothing => ("the decision", "Answer ABORT"),
            Presumption::Abort => ("COMMIT", "Answer ABORT, so log no aborts (presumed abort)"),
            Presumption::Commit => ("ABORT", "Answer COMMIT (presumed commit)"),
        };
        let presumed =
            if config.presumption == Presumption::Commit { "committed" } else { "aborted" };
        let presumptions = [Presumption::Nothing, Presumption::Abort, Presumption::Commit];

        vec![
            line(Clause::Resend, "An ACK is overdue", format!("Send {resent} again"))
                .waits_for(Wait::Acks),
            line(Clause::End, "All awaited ACKs are in", "Lazily log “end”, and forget the order"),
            line(Clause::Answer, "INQUIRY, after deciding", "Answer with the decision"),
            line(Clause::Presume, "INQUIRY about an unknown order", answer)
                .because(format!(
                    "no longer knew this order, and presumed that an unknown order has {presumed}"
                ))
                .offers(presumptions.map(|presumption| Config { presumption, ..config })),
        ]
    }

    fn restarting(self) -> Vec<Line> {
        let presumption = self.config.presumption;
        let keeps_list = presumption == Presumption::Commit;
        let logs_start = keeps_list || self.config.start_record;
        let first = if keeps_list { "collecting" } else { "start" };

        let when = if logs_start { "Any other restart" } else { "It restarts" };
        let then = match presumption {
            Presumption::Nothing => {
                "Resend a logged decision that has no “end”. Otherwise do nothing"
            }
            Presumption::Abort => "Resend a logged COMMIT that has no “end”. Otherwise do nothing",
            Presumption::Commit => "Do nothing",
        };

        let undecided = format!("It restarts with only “{first}” logged");
        vec![
            line(Clause::RestartUndecided, undecided, self.abort())
                .because(format!("found “{first}” in the log, but no decision"))
                .only_if(logs_start),
            line(Clause::Restart, when, then)
                .because("found a decision in the log, but no “end”, so an ACK might be missing"),
        ]
    }

    fn rarely(self) -> Vec<Line> {
        let config = self.config;
        let (presumed, all_read) = match config.presumption {
            Presumption::Nothing | Presumption::Abort => ("ABORT", "Forget the order"),
            Presumption::Commit => ("COMMIT", "Lazily log “end”, and forget the order"),
        };

        vec![
            line(Clause::AskedEarly, "INQUIRY while it counts votes", "Say nothing")
                .because("had not decided yet, and answered as if the order were unknown")
                .or_wrongly(
                    self.wrong(Mistake::PresumesWhileCounting),
                    format!("Answer {presumed}"),
                )
                .rare(),
            line(Clause::FirstVoteLost, "INQUIRY before the first vote", self.abort())
                .because("had no vote from the database that asked, and had asked no other")
                .only_if(config.initiator == Initiator::Participant)
                .rare(),
            line(Clause::CountRead, "A READ vote", "Count it as agreeing, and send it no decision")
                .or_wrongly(
                    self.wrong(Mistake::IgnoresRead),
                    "Count it as YES, and wait for its ACK",
                )
                .rare(),
            line(Clause::AllRead, "All vote READ", all_read)
                .only_if(self.has_reader && !config.makes(Mistake::IgnoresRead))
                .rare(),
            line(
                Clause::ErrorReply,
                "A recovering database replies UNKNOWN",
                "Keep waiting for an ACK",
            )
            .or_wrongly(self.wrong(Mistake::ErrorAsAck), "Count it as an ACK")
            .rare(),
        ]
    }

    const fn abort(self) -> &'static str {
        match self.config.presumption {
            Presumption::Nothing => "Log “abort”, then send ABORT",
            Presumption::Abort => "Send ABORT, and forget the order",
            Presumption::Commit => "Send ABORT, and wait for the ACKs",
        }
    }
}

/// A participant's lines.
impl Sheet {
    fn voting(self) -> Vec<Line> {
        let config = self.config;
        let initiate = match config.presumption {
            Presumption::Nothing | Presumption::Abort => "Vote without waiting for VOTE-REQ",
            Presumption::Commit => "Send BEGIN",
        };
        let obey = match config.presumption {
            Presumption::Nothing => "Log and apply it, unlock, then send ACK",
            Presumption::Abort => {
                "Apply it and unlock. Lazily log ABORT; or log COMMIT, then send ACK"
            }
            Presumption::Commit => {
                "Apply it and unlock. Lazily log COMMIT; or log ABORT, then send ACK"
            }
        };
        let sender = match config.termination {
            Termination::Cooperative => " if it came from Checkout",
            Termination::Coordinator | Termination::Nobody => "",
        };
        let log = self.log_abort();

        vec![
            line(Clause::Initiate, "The order arrives at the first database", initiate)
                .only_if(config.initiator == Initiator::Participant)
                .rare(),
            line(
                Clause::VoteYes,
                "VOTE-REQ, and it can commit",
                "Log “prepare”, then vote YES. Keep the row locked",
            )
            .or_wrongly(self.wrong(Mistake::YesBeforeForce), "Vote YES, then log “prepare”"),
            line(
                Clause::VoteNo,
                "It cannot commit",
                format!("{log} “abort” and unlock, then vote NO"),
            )
            .because("could not commit, and had promised nothing yet"),
            line(Clause::VoteRead, "It has only read", "Unlock, and vote READ").rare(),
            line(Clause::Obey, "The decision", format!("{obey}{sender}")),
            line(Clause::GiveUp, "VOTE-REQ is overdue", format!("{log} “abort”, and unlock"))
                .because("timed out before voting, and had promised nothing yet")
                .waits_for(Wait::Request),
        ]
    }

    fn waiting(self) -> Vec<Line> {
        let config = self.config;
        let in_doubt = match config.termination {
            Termination::Coordinator => {
                "Keep sending INQUIRY. Never abort alone: Checkout may have committed"
            }
            Termination::Cooperative => "Keep sending INQUIRY to Checkout and the other databases",
            Termination::Nobody => "Wait, and ask nobody",
        };
        let terminations =
            [Termination::Coordinator, Termination::Cooperative, Termination::Nobody];

        let ask = if config.termination == Termination::Nobody { "wait" } else { "send INQUIRY" };
        let serve = match config.recovery {
            Recovery::First => "",
            Recovery::Serving => " Take messages while recovering.",
        };
        // A READ vote is not logged, and the others may have committed.
        let empty = if self.has_reader { "" } else { ", and an empty log means abort" };
        let restart = |action: &str| {
            format!("If “prepare” is last, {action}.{serve} A logged decision stands{empty}")
        };
        let recoveries = [Recovery::First, Recovery::Serving];

        vec![
            line(Clause::InDoubt, "No decision after YES", in_doubt)
                .offers(terminations.map(|termination| Config { termination, ..config }))
                .or_wrongly(self.wrong(Mistake::AbortsInDoubt), "Abort alone")
                .waits_for(Wait::Decision)
                .holding_doubt()
                .because_if(
                    config.makes(Mistake::AbortsInDoubt),
                    "had voted YES, and gave up without knowing the decision",
                ),
            line(Clause::Recover, "It restarts", restart(&format!("lock the row again and {ask}")))
                .offers(recoveries.map(|recovery| Config { recovery, ..config }))
                .or_wrongly(
                    self.wrong(Mistake::LocksLost),
                    restart(&format!("{ask} without locking the row")),
                )
                .waits_for(Wait::Recovery),
        ]
    }

    fn answering(self) -> Vec<Line> {
        let config = self.config;
        let recovering = if config.makes(Mistake::AcksUnknown) {
            "Send ACK for COMMIT, and UNKNOWN for ABORT"
        } else {
            "Reply UNKNOWN to Checkout"
        };

        vec![
            line(
                Clause::AnswerPeer,
                "Another database asks",
                "Answer with a logged decision. Before voting, abort first. Otherwise say nothing",
            )
            .deciding(Clause::AbortForPeer, "had not voted yet, and so could still abort")
            .only_if(config.termination == Termination::Cooperative),
            line(Clause::NoRecord, "VOTE-REQ after a restart, with an empty log", "Vote NO")
                .because("had lost the order in a crash, and found no YES in the log")
                .rare(),
            line(
                Clause::UnknownCommit,
                "COMMIT for an unknown order",
                "Send no ACK, because it cannot commit",
            )
            .or_wrongly(self.wrong(Mistake::AcksUnknown), "Send ACK anyway")
            .rare(),
            line(Clause::StillRecovering, "A decision while it recovers", recovering)
                .only_if(config.recovery == Recovery::Serving)
                .rare(),
            line(
                Clause::VoteAgain,
                "VOTE-REQ again, or after an abort",
                "Repeat the vote, or vote NO if it has aborted",
            )
            .rare(),
            line(
                Clause::AckAgain,
                "A decision that it has, or does not need",
                "Acknowledge it like a new one",
            )
            .rare(),
        ]
    }

    /// Returns the verb for a participant's record of an abort.
    const fn log_abort(self) -> &'static str {
        match self.config.presumption {
            Presumption::Nothing | Presumption::Commit => "Log",
            Presumption::Abort => "Lazily log",
        }
    }
}

impl Sheet {
    fn wrong(self, mistake: Mistake) -> Wrong {
        let config = Config { mistake: Some(mistake), ..self.config };
        let wrong = Wrong::new(self.config.makes(mistake), &config, mistake.example());

        match mistake {
            Mistake::NoCollectingRecord => wrong.needing(
                &Config { presumption: Presumption::Commit, ..config },
                "Switches to presumed commit",
            ),
            Mistake::AcksUnknown | Mistake::ErrorAsAck => wrong.needing(
                &Config { recovery: Recovery::Serving, ..config },
                "Lets databases take messages while recovering",
            ),
            Mistake::IgnoresRead if !self.has_reader => Wrong {
                needs_reader: true,
                side_effect: Some("Makes the last database vote READ"),
                ..wrong
            },
            _ => wrong,
        }
    }
}
