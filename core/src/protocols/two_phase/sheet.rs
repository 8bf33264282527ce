//! The rules of two-phase commit in plain words.

mod participant;

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Config, Wait,
    mistakes::Mistake,
    options::{Presumption, Recovery},
};
use crate::{
    protocol::{Initiator, WorkOutcome, clauses},
    vocabulary::sheet::{INITIATORS, Line, Wording, Wrong, line},
};

clauses! {
    /// The coordinator learns of a transaction that a participant will initiate.
    AwaitInitiator,
    /// The coordinator requests the votes.
    Ask,
    /// The coordinator has enough votes to commit.
    Commit,
    /// The voting ends with a NO, or without some vote.
    Abort,
    /// The coordinator repeats a decision that lacks an ACK.
    Resend,
    /// The coordinator needs no more ACKs.
    End,
    /// The coordinator answers an inquiry with its decision.
    Answer,
    /// The coordinator answers an inquiry with the presumption.
    Presume,
    /// The coordinator restarts with a record of the voting, but no decision.
    RestartUndecided,
    /// The coordinator restarts with any other log.
    Restart,
    /// An inquiry arrives during the voting.
    AskedEarly,
    /// The initiator's inquiry arrives before its vote.
    FirstVoteLost,
    /// The coordinator receives a READ vote.
    CountRead,
    /// Every vote is READ, so there is no second phase.
    AllRead,
    /// The coordinator receives an error instead of an ACK.
    ErrorReply,
    /// The first participant begins the commit.
    Initiate,
    /// A participant begins to prepare, or has prepared.
    VoteYes,
    /// A participant fails to prepare.
    VoteNo,
    /// A participant has nothing to commit.
    VoteRead,
    /// A participant in doubt receives COMMIT.
    ObeyCommit,
    /// An undecided participant receives ABORT.
    ObeyAbort,
    /// A participant times out before it is asked to vote.
    GiveUp,
    /// A participant times out after voting YES.
    InDoubt,
    /// A participant that can no longer vote receives an inquiry.
    AnswerPeer,
    /// A participant that has yet to vote receives an inquiry.
    AbortForPeer,
    /// A participant restarts.
    Recover,
    /// A participant that takes messages during recovery has read its log.
    FinishRecovery,
    /// A participant with an empty log receives COMMIT.
    UnknownCommit,
    /// A decision arrives before the participant has read its log.
    StillRecovering,
    /// A participant that has voted or aborted is asked to vote.
    VoteAgain,
    /// A participant that lost the transaction in a crash is asked to vote.
    NoRecord,
    /// A participant receives a decision that changes nothing.
    AckAgain,
}

const ASSUMPTION: &str = "These rules assume that logs survive crashes, and that a row’s changes \
    reach the disk together with its “commit” record. An order must reach each process once, before \
    any message about it. Messages may be lost, late, reordered or repeated, and timers may fire \
    early.";

pub(crate) fn wording(config: Config, votes: &[WorkOutcome]) -> Wording {
    let sheet = Sheet { config, has_reader: votes.contains(&WorkOutcome::ReadOnly) };
    let coordinator = [sheet.deciding(), sheet.informing(), sheet.restarting(), sheet.rarely()];
    let participant = [
        sheet.voting(),
        sheet.obeying(),
        sheet.waiting(),
        sheet.recovering(),
        sheet.answering(),
        sheet.repeating(),
    ];

    Wording::assuming(ASSUMPTION)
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
    /// Returns the condition for a commit, and what the coordinator then knows.
    fn commit_condition(self) -> (String, String) {
        let yes = self.agreeing_votes();
        match self.config.mistake {
            Some(Mistake::MajorityCommits) => {
                let most = if self.has_reader { "all agree or most" } else { "most" };
                (
                    format!("Voting ends, and {most} voted YES"),
                    format!("had a {yes} from most databases"),
                )
            }
            Some(Mistake::SilenceIsYes) => (
                format!("All vote {yes}, counting silence after VOTE-REQ as YES"),
                "had received no NO when the voting ended".into(),
            ),
            _ => (format!("All vote {yes}"), format!("had a {yes} from every database")),
        }
    }

    const fn agreeing_votes(self) -> &'static str {
        if self.has_reader { "YES or READ" } else { "YES" }
    }

    fn deciding(self) -> Vec<Line> {
        let yes = self.agreeing_votes();
        let (enough, reason) = self.commit_condition();
        let otherwise = match self.config.mistake {
            Some(Mistake::MajorityCommits | Mistake::SilenceIsYes) => "Voting ends any other way",
            _ if self.first_votes_unasked() => {
                "The first database votes NO, or all voted and one said NO, or a vote is overdue"
            }
            _ => "All voted and one said NO, or a vote is overdue",
        };

        let forgets = "Log “commit”, then send COMMIT, and forget the order";
        let commit = match self.config.presumption {
            Presumption::Nothing | Presumption::Abort => "Log “commit”, then send COMMIT",
            Presumption::Commit => forgets,
        };

        let told = match self.config.initiator {
            Initiator::Coordinator => "all that did not vote NO",
            Initiator::Participant => "all that voted YES, or were asked and have not voted",
        };

        vec![
            line(
                Clause::AwaitInitiator,
                "An order arrives",
                "Keep it in memory, and await the first database. Sending VOTE-REQ \
                 or aborting ends that wait",
            )
            .only_if(self.config.initiator == Initiator::Participant),
            self.asking(),
            line(Clause::Commit, enough, commit)
                .because(reason)
                .or_wrongly(
                    self.wrong(Mistake::CommitBeforeForce),
                    "Send COMMIT, then log “commit”",
                )
                .or_wrongly(self.wrong(Mistake::ForgetsCommit), forgets)
                .offers_mistake(self.wrong(Mistake::MajorityCommits))
                .offers_mistake(self.wrong(Mistake::SilenceIsYes)),
            line(Clause::Abort, otherwise, self.abort(told))
                .because(format!("lacked a {yes} from some database, so a commit was not safe"))
                .waits_for(Wait::Votes),
        ]
    }

    fn asking(self) -> Line {
        let config = self.config;
        let keeps_list = config.presumption == Presumption::Commit;
        let (when, whom) = match config.initiator {
            Initiator::Coordinator => ("An order arrives", "every database"),
            Initiator::Participant if keeps_list => {
                ("BEGIN, while it awaits the first database", "every database")
            }
            Initiator::Participant => {
                ("YES or READ, while it awaits the first database", "the others")
            }
        };

        let then = if keeps_list {
            "Log “collecting”, the list of databases, then send VOTE-REQ to each".into()
        } else if config.start_record {
            format!("Lazily log “start”, then send VOTE-REQ to {whom}")
        } else {
            format!("Send VOTE-REQ to {whom}")
        };
        let count =
            "Count each database’s first vote. Stop counting if Checkout decides or crashes";
        let ask = line(Clause::Ask, when, format!("{then}. {count}")).or_wrongly(
            self.wrong(Mistake::NoCollectingRecord),
            format!("Send VOTE-REQ without logging the list of databases. {count}"),
        );

        ask.offers([false, true].map(|start_record| Config { start_record, ..config }))
            .offers(INITIATORS.map(|initiator| Config { initiator, ..config }))
    }

    fn informing(self) -> Vec<Line> {
        let config = self.config;
        let (resent, answer) = match config.presumption {
            Presumption::Nothing => ("the decision", "Answer ABORT"),
            Presumption::Abort => ("COMMIT", "Answer ABORT (presumed abort)"),
            Presumption::Commit => ("ABORT", "Answer COMMIT (presumed commit)"),
        };
        let presumed =
            if config.presumption == Presumption::Commit { "committed" } else { "aborted" };
        let presumptions = [Presumption::Nothing, Presumption::Abort, Presumption::Commit];

        vec![
            line(
                Clause::Resend,
                "An ACK is overdue",
                format!("Keep sending {resent} to those that owe an ACK"),
            )
            .waits_for(Wait::Acks),
            line(
                Clause::End,
                format!("No recipient of {resent} still owes an ACK"),
                "Lazily log “end”, and forget the order",
            ),
            line(
                Clause::Answer,
                "INQUIRY, after deciding",
                format!("Send the asker {resent}, unless it has forgotten the order"),
            ),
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
                "If a logged decision has no “end”, resend it to the recipients logged with it, \
                 and await their ACKs. Otherwise the order is unknown"
            }
            Presumption::Abort => {
                "If a logged COMMIT has no “end”, resend it to the recipients logged with it, \
                 and await their ACKs. Otherwise the order is unknown"
            }
            Presumption::Commit => "Send nothing: the order is unknown",
        };

        let undecided = format!("It restarts with only “{first}” logged");
        vec![
            line(Clause::RestartUndecided, undecided, self.abort("every database"))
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
            line(
                Clause::FirstVoteLost,
                "INQUIRY while it awaits the first database",
                self.abort("the sender"),
            )
            .because("had no vote from the database that asked, and had asked no other")
            .only_if(config.initiator == Initiator::Participant)
            .rare(),
            line(
                Clause::CountRead,
                "A READ vote",
                "Count it as YES, but send that database no decision",
            )
            .or_wrongly(
                self.wrong(Mistake::IgnoresRead),
                "Count it as YES, send that database the decision, and wait for its ACK",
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

    fn abort(self, told: &str) -> String {
        match self.config.presumption {
            Presumption::Nothing => format!("Log “abort”, then send ABORT to {told}"),
            Presumption::Abort => format!("Send ABORT to {told}, and forget the order"),
            Presumption::Commit => format!("Send ABORT to {told}, and wait for their ACKs"),
        }
    }

    fn first_votes_unasked(self) -> bool {
        self.config.initiator == Initiator::Participant
            && self.config.presumption != Presumption::Commit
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
