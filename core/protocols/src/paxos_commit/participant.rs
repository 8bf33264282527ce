//! A participant, called a resource manager (RM) in the paper. It proposes its vote in ballot 0 of
//! its own instance, and waits for the outcome of all instances.

use alloc::vec;

use super::{
    Aborting, Answers, Clause, Cx, LEADER, Message, Out, PaxosCommit, Record, Values, Wait,
    values::chosen,
};
use crate::protocol::{
    Decision, Input, OutcomeStatus, ProcessId, ProcessSet, Role, RoleMachine, Status, Timer, Work,
    WorkOutcome,
};

/// The volatile state of a participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    /// The current state.
    pub state: RmState,
    /// The acceptors' replies in ballot 0 (Faster Paxos Commit).
    pub said: Answers,
}

/// The states of an RM.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RmState {
    /// Has no record of the transaction, either because it has not begun or because the RM crashed
    /// before voting. Such a crash counts as an abort.
    Unknown,
    /// Has done its part of the work; may still abort by itself.
    Working,
    /// Is preparing to commit.
    Preparing,
    /// Has proposed `prepared`: may not decide alone.
    Prepared,
    /// Knows the outcome.
    Decided(Decision),
}

impl RoleMachine<PaxosCommit> for Participant {
    /// Restarts an RM, which asks for the outcome if it had prepared, and has aborted otherwise.
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let state = match log.last() {
            Some(Record::Prepared) => RmState::Prepared,
            Some(Record::Outcome(decision)) => RmState::Decided(*decision),
            _ => RmState::Unknown,
        };

        if state == RmState::Prepared {
            inquire(cx, Wait::Outcome.into(), out.cite(Clause::Recover));
        } else {
            out.cite(if log.is_empty() { Clause::RecoverEmpty } else { Clause::RecoverDecided });
        }

        Self { state, said: Answers::default() }
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (RmState::Unknown, Input::Start) if cx.config.initiates(cx.me) => self.prepare(cx, out),
            (RmState::Unknown, Input::Start) => {
                self.state = RmState::Working;
                out.arm(Wait::Request);
            }
            (RmState::Working, Input::Timeout(_)) => self.rm_choose_to_abort(cx, out),
            (RmState::Preparing, Input::Finished { outcome, .. }) => match outcome {
                WorkOutcome::Done => self.rm_prepare(cx, out),
                WorkOutcome::Refused | WorkOutcome::ReadOnly | WorkOutcome::Failed => {
                    self.rm_choose_to_abort(cx, out);
                }
            },
            (RmState::Prepared, Input::Timeout(timer)) => {
                inquire(cx, timer, out.cite(Clause::InDoubt));
            }
            (_, Input::Message { from, message }) => self.receive(cx, from, message, out),
            _ => {}
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            RmState::Working => ("WORKING", OutcomeStatus::Undecided),
            RmState::Preparing => ("PREPARING", OutcomeStatus::Undecided),
            RmState::Prepared => ("PREPARED", OutcomeStatus::InDoubt),
            RmState::Decided(Decision::Commit) => {
                ("COMMITTED", OutcomeStatus::Decided(Decision::Commit))
            }
            RmState::Unknown | RmState::Decided(Decision::Abort) => {
                ("ABORTED", OutcomeStatus::Decided(Decision::Abort))
            }
        };

        let locks = matches!(self.state, RmState::Working | RmState::Preparing | RmState::Prepared);
        Status { state: state.into(), outcome_status, locks, facts: vec![] }
    }

    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match timer {
            Wait::Request => ProcessSet::one(LEADER),
            _ if cx.config.tells_participants() => cx.used_acceptors(),
            _ => cx.setup.with_role(Role::Coordinator),
        }
    }
}

impl Participant {
    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: Message, out: &mut Out) {
        match (self.state, message) {
            (RmState::Working, Message::Prepare) => self.prepare(cx, out),
            (RmState::Unknown, Message::Prepare) => self.rm_choose_to_abort(cx, out),
            (RmState::Unknown | RmState::Decided(_), _) => {}
            // `RMRcvCommitMsg`, `RMRcvAbortMsg`.
            (_, Message::Commit) => self.decide(Clause::Obey, Decision::Commit, out),
            (_, Message::Abort) => self.decide(Clause::Obey, Decision::Abort, out),
            // GL06 5, Faster Paxos Commit: the participant learns the outcome directly from the
            // acceptors.
            (_, Message::Phase2b(accepted)) if accepted.ballot == 0 => {
                self.said.insert(from, accepted);
                if let Some(outcome) = chosen(cx, &self.said).outcome(cx.participants()) {
                    self.decide(Clause::Learn, outcome, out);
                }
            }
            _ => {}
        }
    }

    fn prepare(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(voting_clause(cx));
        out.disarm(Wait::Request);
        self.state = RmState::Preparing;
        out.perform(Work::Prepare);
    }

    /// `RMPrepare`: ballot 0 of its instance is its own, so it needs no phase 1. The record is on
    /// disk before the first 2a leaves.
    fn rm_prepare(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(voting_clause(cx));
        self.state = RmState::Prepared;
        out.force(Record::Prepared);

        let mut acceptors = cx.used_acceptors();
        if cx.config.initiates(cx.me) {
            let first = cx.first_acceptor();
            if cx.setup.share_host(LEADER, first) {
                acceptors.remove(first);
                out.send(first, Message::BeginCommitAnd2a);
            } else {
                out.send(LEADER, Message::BeginCommit);
            }
        }

        out.broadcast(acceptors, &Message::vote_2a(Values::prepared(cx.me)));
        out.arm(Wait::Outcome);
    }

    /// `RMChooseToAbort`, which is allowed until the RM has prepared. A crash may lose the record,
    /// because an empty log also means abort.
    fn rm_choose_to_abort(&mut self, cx: Cx<'_>, out: &mut Out) {
        let clause = if self.state == RmState::Unknown { Clause::NoRecord } else { Clause::VoteNo };
        self.decide(clause, Decision::Abort, out);
        if cx.config.aborting == Aborting::ShortCut {
            out.send(LEADER, Message::Aborted);
        } else {
            let vote = Message::vote_2a(Values::aborted(cx.me));
            out.broadcast(cx.used_acceptors(), &vote);
        }
    }

    fn decide(&mut self, clause: Clause, decision: Decision, out: &mut Out) {
        out.cite(clause);
        self.state = RmState::Decided(decision);
        self.said.clear();
        out.disarm(Wait::Request);
        out.disarm(Wait::Outcome);
        out.append(Record::Outcome(decision));
    }
}

/// Returns the clause under which a participant prepares.
fn voting_clause(cx: Cx<'_>) -> Clause {
    if cx.config.initiates(cx.me) { Clause::Initiate } else { Clause::VoteYes }
}

/// Asks every leader for the outcome. A leader that does not know it yet determines it.
fn inquire(cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
    let leaders = cx.setup.with_role(Role::Coordinator);
    if timer.attempt == 0 {
        out.broadcast(leaders, &Message::Inquiry);
    } else {
        out.repeat(leaders, &Message::Inquiry);
    }
    out.arm(timer.again());
}
