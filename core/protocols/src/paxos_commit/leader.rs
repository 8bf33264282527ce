//! A leader, which starts the commit and waits for the result of ballot 0. If it has to start a new
//! ballot, it first asks the acceptors which values may already have been chosen, and proposes
//! those.

use alloc::{vec, vec::Vec};

use super::{
    Accepted, Answers, Clause, Cx, INITIATOR, LEADER, Message, Out, PaxosCommit, Record, Values,
    Wait,
    options::{Mistake, ROUNDS},
    owner,
    values::{chosen, found},
};
use crate::{
    num::bounded,
    protocol::{
        Decision, Fact, FactValue, Initiator, Input, OutcomeStatus, ProcessId, ProcessSet, Role,
        RoleMachine, Status,
        tally::{Tally, TallyKind},
    },
    vocabulary::paxos::{facts, leading},
};

/// The volatile state of a leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    /// The current state.
    pub state: Leading,
    /// The highest ballot used or seen. In phase 1 or 2, this is the ballot being led.
    pub ballot: u8,
    /// The acceptors' replies in this ballot and phase.
    pub answers: Answers,
}

/// The states of a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Leading {
    /// Is idle until an inquiry arrives, as the standby or after a crash.
    Standby,
    /// Waits for the initiator.
    Initial,
    /// Has asked the participants to prepare, and waits for the result of ballot 0.
    Voting,
    /// Asks the acceptors for their promise, and for what they have accepted.
    Phase1,
    /// Asks the acceptors to accept these values.
    Phase2(Values),
    /// Has seen a higher ballot, and yields to its leader.
    Superseded,
    /// Knows the outcome.
    Decided(Decision),
}

impl RoleMachine<PaxosCommit> for Leader {
    /// GL06 4.2: restores only the highest ballot used, which is enough to avoid leading a ballot
    /// twice.
    fn boot(_cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        out.cite(Clause::RestartLeader);
        let ballot = log.iter().rev().find_map(|record| match record {
            Record::Ballot(ballot) => Some(*ballot),
            _ => None,
        });
        let state = Leading::Standby;
        Self { state, ballot: ballot.unwrap_or(0), answers: Answers::default() }
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (Leading::Standby, Input::Start) if cx.me != LEADER => {}
            (Leading::Standby, Input::Start) if cx.config.initiator == Initiator::Participant => {
                out.cite(Clause::AwaitInitiator);
                self.state = Leading::Initial;
                out.arm(Wait::Votes);
            }
            (Leading::Standby, Input::Start) => self.ask(cx, cx.participants(), out),
            // GL06 4.2: an answer is missing, so the leader starts its own ballot with all
            // acceptors.
            (Leading::Initial | Leading::Voting, Input::Timeout(_)) => self.phase_1a(cx, out),
            (Leading::Phase1, Input::Timeout(timer)) => {
                out.cite(Clause::AskAgain);
                out.repeat(self.silent(cx), &Message::Phase1a { ballot: self.ballot });
                out.arm(timer.again());
            }
            (Leading::Phase2(values), Input::Timeout(timer)) => {
                let proposal = Accepted { ballot: self.ballot, values };
                out.cite(Clause::AskAgain);
                out.repeat(self.silent(cx), &Message::Phase2a(proposal));
                out.arm(timer.again());
            }
            (_, Input::Message { from, message }) => self.receive(cx, from, message, out),
            _ => {}
        }
    }

    fn status(&self, cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            Leading::Standby => ("STANDBY", OutcomeStatus::NotInvolved),
            Leading::Initial => (leading::INITIAL, OutcomeStatus::Undecided),
            // The acceptors report directly to the participants, so the leader does not learn the
            // outcome.
            Leading::Voting if cx.config.tells_participants() => {
                (leading::VOTING, OutcomeStatus::NotInvolved)
            }
            Leading::Voting => (leading::VOTING, OutcomeStatus::Undecided),
            Leading::Phase1 => (leading::PHASE_1, OutcomeStatus::Undecided),
            Leading::Phase2(_) => (leading::PHASE_2, OutcomeStatus::Undecided),
            Leading::Superseded => (leading::SUPERSEDED, OutcomeStatus::NotInvolved),
            Leading::Decided(Decision::Commit) => {
                ("COMMIT", OutcomeStatus::Decided(Decision::Commit))
            }
            Leading::Decided(Decision::Abort) => ("ABORT", OutcomeStatus::Decided(Decision::Abort)),
        };
        Status { state: state.into(), outcome_status, locks: false, facts: self.facts(cx) }
    }

    /// Returns the processes whose replies a timer waits for.
    fn awaits(&self, cx: Cx<'_>, _timer: Wait) -> ProcessSet {
        match self.state {
            Leading::Initial => ProcessSet::one(INITIATOR),
            Leading::Voting => cx.used_acceptors().without(self.answers.from()),
            _ => self.silent(cx),
        }
    }

    fn tally(&self, cx: Cx<'_>, awaited: ProcessSet) -> Option<Tally> {
        match self.state {
            // The acceptors report to the participants instead.
            Leading::Voting if cx.config.tells_participants() => None,
            Leading::Voting | Leading::Phase1 | Leading::Phase2(_) => {
                Tally::of(TallyKind::Replies, self.answers.from(), awaited)
            }
            Leading::Standby | Leading::Initial | Leading::Superseded | Leading::Decided(_) => None,
        }
    }
}

impl Leader {
    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: Message, out: &mut Out) {
        match (self.state, message) {
            (Leading::Decided(decision), Message::Inquiry) => {
                out.cite(Clause::Answer).send(from, Message::announcing(decision));
            }
            (Leading::Decided(_), _) => {}
            // GL06 4.2: the initiator has prepared, so the leader asks the other participants to
            // prepare.
            (Leading::Initial, Message::BeginCommit) => {
                self.ask(cx, cx.participants().without(ProcessSet::one(INITIATOR)), out);
            }
            // `Decide`, in ballot 0 and in the leader's own ballot.
            (Leading::Initial | Leading::Voting, Message::Phase2b(accepted))
                if accepted.ballot == 0 =>
            {
                self.answers.insert(from, accepted);
                if let Some(outcome) = chosen(cx, &self.answers).outcome(cx.participants()) {
                    self.announce_chosen(cx, outcome, out);
                }
            }
            (Leading::Phase1, Message::Phase1b { ballot, accepted }) if ballot == self.ballot => {
                self.answers.insert(from, accepted);
                self.phase_2a(cx, out);
            }
            (Leading::Phase2(values), Message::Phase2b(accepted))
                if accepted.ballot == self.ballot =>
            {
                self.answers.insert(from, accepted);
                if self.answers.len() >= cx.majority()
                    && let Some(outcome) = values.outcome(cx.participants())
                {
                    self.announce_chosen(cx, outcome, out);
                }
            }
            // Yield to a higher ballot: two leaders that keep superseding each other never decide.
            (Leading::Phase1 | Leading::Phase2(_), Message::Rejected { mbal })
                if mbal > self.ballot =>
            {
                out.cite(Clause::StandBack);
                self.leave(Leading::Superseded, out);
                self.ballot = mbal;
            }
            // GL06 4.2, the abort short cut. An RM that has aborted by itself never proposes
            // anything else, and no other process proposes `prepared` for it: its instance can
            // choose only `aborted`.
            (_, Message::Aborted) => self.decide(
                cx,
                Decision::Abort,
                ProcessSet::one(from),
                out.cite(Clause::AbortAtOnce),
            ),
            (_, Message::Commit) => self.remember(Decision::Commit, out),
            (_, Message::Abort) => self.remember(Decision::Abort, out),
            // `Phase1a`: a participant in doubt suspects that the leader of ballot 0 has failed.
            (Leading::Standby | Leading::Initial | Leading::Superseded, Message::Inquiry) => {
                self.phase_1a(cx, out);
            }
            (Leading::Voting, Message::Inquiry) if cx.config.tells_participants() => {
                self.phase_1a(cx, out);
            }
            _ => {}
        }
    }

    /// GL06 4.2: asks participants to prepare. In Faster Paxos Commit the acceptors then tell the
    /// participants, and the leader has no more part in it unless it gets an inquiry.
    fn ask(&mut self, cx: Cx<'_>, participants: ProcessSet, out: &mut Out) {
        out.cite(Clause::Ask);
        self.state = Leading::Voting;
        out.broadcast(participants, &Message::Prepare);
        if cx.config.tells_participants() {
            out.disarm(Wait::Votes);
        } else {
            out.arm(Wait::Votes);
        }
    }

    /// `Phase1a`: starts this leader's lowest ballot above all known ones, in every instance. The
    /// ballot is logged first, so that it is never led twice. A leader with no ballots left stops
    /// leading.
    fn phase_1a(&mut self, cx: Cx<'_>, out: &mut Out) {
        let Some(ballot) = self.next_ballot(cx) else {
            return out.ignore(Clause::NoBallot);
        };

        out.cite(Clause::TakeOver);
        self.leave(Leading::Phase1, out);
        self.ballot = ballot;
        out.force(Record::Ballot(ballot));
        out.broadcast(cx.acceptors(), &Message::Phase1a { ballot });
        out.arm(Wait::Majority);
    }

    fn next_ballot(&self, cx: Cx<'_>) -> Option<u8> {
        let leaders: u8 = bounded(cx.setup.with_role(Role::Coordinator).len());
        let highest = leaders * cx.config.rounds;
        let mut above = self.ballot.saturating_add(1)..=highest;
        above.find(|ballot| owner(cx.setup, *ballot) == cx.me)
    }

    /// `Phase2a`, once a majority has promised: proposes every value that may have been chosen. Any
    /// other instance is free, and `aborted` is the only safe value for it.
    fn phase_2a(&mut self, cx: Cx<'_>, out: &mut Out) {
        if self.answers.len() < cx.majority() {
            return;
        }

        out.cite(Clause::Propose);
        let mut values = if cx.config.makes(Mistake::IgnoresReports) {
            Values::default()
        } else {
            found(&self.answers)
        };
        let free = cx.participants().without(values.prepared.union(values.aborted));
        if cx.config.makes(Mistake::FreeIsPrepared) {
            values.prepared = values.prepared.union(free);
        } else {
            values.aborted = values.aborted.union(free);
        }

        self.leave(Leading::Phase2(values), out);
        let proposal = Accepted { ballot: self.ballot, values };
        out.broadcast(cx.acceptors(), &Message::Phase2a(proposal));
        out.arm(Wait::Majority);
    }

    /// Announces the outcome that a majority of the acceptors has stored.
    fn announce_chosen(&mut self, cx: Cx<'_>, outcome: Decision, out: &mut Out) {
        out.cite(match outcome {
            Decision::Commit => Clause::Commit,
            Decision::Abort => Clause::Abort,
        });
        self.decide(cx, outcome, ProcessSet::EMPTY, out);
    }

    /// Keeps the outcome that another leader has announced.
    fn remember(&mut self, outcome: Decision, out: &mut Out) {
        out.cite(Clause::Remember);
        self.leave(Leading::Decided(outcome), out);
    }

    /// `Decide`: notifies the participants that lack the outcome and, after this leader's own
    /// ballot, the other leaders.
    fn decide(&mut self, cx: Cx<'_>, decision: Decision, knows: ProcessSet, out: &mut Out) {
        self.leave(Leading::Decided(decision), out);

        let message = Message::announcing(decision);
        out.broadcast(cx.participants().without(knows), &message);
        if self.ballot > 0 {
            let others = cx.setup.with_role(Role::Coordinator).without(ProcessSet::one(cx.me));
            out.broadcast(others, &message);
        }
    }

    /// Enters another state, clearing the replies and the timer.
    fn leave(&mut self, state: Leading, out: &mut Out) {
        self.state = state;
        self.answers.clear();
        out.disarm(Wait::Votes);
        out.disarm(Wait::Majority);
    }

    /// Returns the acceptors that have not answered in this phase.
    fn silent(&self, cx: Cx<'_>) -> ProcessSet {
        cx.acceptors().without(self.answers.from())
    }

    fn facts(&self, cx: Cx<'_>) -> Vec<Fact> {
        let mut facts = vec![];
        if self.ballot > 0 {
            facts.push(Fact::new(facts::BALLOT, FactValue::Number(self.ballot.into())));
        }
        let proposal = match self.state {
            Leading::Phase2(values) => values,
            _ => Values::default(),
        };

        let leads =
            matches!(self.state, Leading::Phase1 | Leading::Phase2(_) | Leading::Decided(_));
        if !leads && self.next_ballot(cx).is_none() {
            facts.push(Fact::new("ballots left", FactValue::Spent(&ROUNDS)));
        }

        for (name, processes) in [
            ("answers", self.answers.from()),
            (facts::PROPOSES_YES, proposal.prepared),
            (facts::PROPOSES_NO, proposal.aborted),
        ] {
            if !processes.is_empty() {
                facts.push(Fact::new(name, FactValue::Processes(processes)));
            }
        }

        facts
    }
}
