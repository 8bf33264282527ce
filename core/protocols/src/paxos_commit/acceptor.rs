//! The acceptor, which durably records its promises and the votes it accepts.
//!
//! A repeated promise reports everything accepted, even in the promised ballot itself. The TLA+
//! module has no such message, but the leader has already proposed by then, and ignores it.

use alloc::vec;

use super::{
    Accepted, Clause, Cx, LEADER, Message, Out, PaxosCommit, Record, Values, Wait,
    options::Mistake, owner,
};
use crate::{
    protocol::{Fact, FactValue, Input, OutcomeStatus, ProcessId, ProcessSet, RoleMachine, Status},
    vocabulary::paxos::facts,
};

/// The volatile state of an acceptor.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor {
    /// The highest ballot seen, shared by all instances.
    pub mbal: u8,
    /// The last accepted ballot and values (`bal` and `val`).
    pub accepted: Accepted,
    /// The ballot 0 votes that are buffered until the batch is complete. In the paper's model,
    /// these messages are still in flight.
    pub waiting: Values,
}

impl RoleMachine<PaxosCommit> for Acceptor {
    /// GL06 4.1: restores the promises and accepted values from the log.
    fn boot(_cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        out.cite(Clause::RestartAcceptor);
        let mut this = Self { mbal: 0, accepted: Accepted::default(), waiting: Values::default() };
        for record in log {
            match record {
                Record::Accepted(accepted) => {
                    this.accepted = *accepted;
                    this.mbal = accepted.ballot;
                }
                Record::Promised(ballot) => this.mbal = *ballot,
                Record::Prepared | Record::Outcome(_) | Record::Ballot(_) => {}
            }
        }

        this
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        let Input::Message { from, message } = input else {
            return;
        };

        match message {
            Message::BeginCommitAnd2a => {
                out.cite(Clause::Forward);
                out.send(LEADER, Message::BeginCommit);
                self.vote(cx, Values::prepared(from), out);
            }
            Message::Phase2a(proposed) if proposed.ballot == 0 => {
                self.vote(cx, proposed.values, out);
            }
            Message::Phase1a { ballot } => self.phase_1b(from, ballot, out),
            Message::Phase2a(proposed) => self.accept_of_leader(cx, proposed, out),
            _ => {}
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let Accepted { ballot, values } = self.accepted;
        let mut facts = vec![Fact::new(facts::PROMISED, FactValue::Number(self.mbal.into()))];
        if !values.is_empty() {
            facts.push(Fact::new(facts::ACCEPTED_BALLOT, FactValue::Number(ballot.into())));
        }

        for (name, processes) in [
            (facts::ACCEPTED_YES, values.prepared),
            (facts::ACCEPTED_NO, values.aborted),
            (facts::RECEIVED, self.waiting.prepared.union(self.waiting.aborted)),
        ] {
            if !processes.is_empty() {
                facts.push(Fact::new(name, FactValue::Processes(processes)));
            }
        }

        Status {
            state: "ACCEPTING".into(),
            outcome_status: OutcomeStatus::NotInvolved,
            locks: false,
            facts,
        }
    }

    fn awaits(&self, _cx: Cx<'_>, _timer: Wait) -> ProcessSet {
        ProcessSet::EMPTY
    }
}

impl Acceptor {
    /// `Phase2b` for an RM's ballot 0. GL06 4.2: the acceptor answers once for all instances, as
    /// soon as it has every vote or one that determines the outcome.
    fn vote(&mut self, cx: Cx<'_>, values: Values, out: &mut Out) {
        if self.mbal > 0 {
            out.cite(Clause::Outdated);
            if !cx.config.makes(Mistake::IgnoresMbal) {
                return;
            }
        }

        let known = self.accepted.values.and(self.waiting);
        if known.and(values) == known {
            return;
        }

        self.waiting = self.waiting.and(values);
        let bundle = known.and(values);
        let complete = cx.participants().without(bundle.prepared).is_empty();
        if complete || !self.waiting.aborted.is_empty() {
            out.cite(Clause::Store);
            self.phase_2b(cx, Accepted { ballot: 0, values: bundle }, out);
        } else {
            out.cite(Clause::Hold);
        }
    }

    /// `Phase1b`: promises to take part in no lower ballot.
    fn phase_1b(&mut self, from: ProcessId, ballot: u8, out: &mut Out) {
        if ballot < self.mbal {
            out.cite(Clause::Outdated);
            return out.send(from, Message::Rejected { mbal: self.mbal });
        }

        // The promise is already in the log, so only the reply is repeated.
        if ballot == self.mbal {
            out.cite(Clause::ReplyAgain);
            let answer = Message::Phase1b { ballot, accepted: self.accepted };
            return out.repeat(ProcessSet::one(from), &answer);
        }

        out.cite(Clause::Promise);
        if !self.waiting.is_empty() {
            // Votes that arrived before this ballot count, although their bundle is incomplete.
            self.accepted.values = self.accepted.values.and(self.waiting);
            self.waiting = Values::default();
            out.append(Record::Accepted(self.accepted));
        }

        self.mbal = ballot;
        out.force(Record::Promised(ballot));
        out.send(from, Message::Phase1b { ballot, accepted: self.accepted });
    }

    /// `Phase2b` for a leader's ballot, which has a value for every instance.
    fn accept_of_leader(&mut self, cx: Cx<'_>, proposed: Accepted, out: &mut Out) {
        let leader = owner(cx.setup, proposed.ballot);
        if proposed.ballot < self.mbal {
            out.cite(Clause::Outdated);
            if !cx.config.makes(Mistake::IgnoresMbal) {
                return out.send(leader, Message::Rejected { mbal: self.mbal });
            }
        }

        if self.accepted == proposed {
            out.cite(Clause::ReplyAgain);
            out.repeat(ProcessSet::one(leader), &Message::Phase2b(proposed));
        } else {
            out.cite(Clause::Accept);
            self.phase_2b(cx, proposed, out);
        }
    }

    /// `Phase2b`: accepts the values, logs them, and then replies.
    fn phase_2b(&mut self, cx: Cx<'_>, accepted: Accepted, out: &mut Out) {
        self.mbal = accepted.ballot;
        self.accepted = accepted;
        self.waiting = Values::default();

        let learners = match accepted.ballot {
            0 if cx.config.tells_participants() => cx.participants(),
            0 => ProcessSet::one(LEADER),
            ballot => ProcessSet::one(owner(cx.setup, ballot)),
        };

        if cx.config.makes(Mistake::AnswersBeforeWrite) {
            out.broadcast(learners, &Message::Phase2b(accepted));
            out.force(Record::Accepted(accepted));
        } else {
            out.force(Record::Accepted(accepted));
            out.broadcast(learners, &Message::Phase2b(accepted));
        }
    }
}
