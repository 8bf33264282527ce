//! A participant, which votes once. After voting YES, it waits indefinitely for the decision.

use alloc::vec;

use super::{
    COORDINATOR, Clause, Cx,
    Message::{self, Abort, Ack, Begin, Commit, Inquiry, No, Read, Unknown, VoteRequest, Yes},
    Out, Record, TwoPhase, Wait,
    options::{Presumption, Recovery, Termination},
};
use crate::protocol::{
    Decision, Input, OutcomeStatus, ProcessId, ProcessSet, RoleMachine, Status, Timer, Work,
    WorkOutcome,
};

/// The volatile state of a participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Participant {
    pub(super) state: State,
    /// Whether the rows of the transaction are locked.
    pub(super) locks: bool,
    /// Whether a vote has been sent to the coordinator.
    voted: bool,
    /// Whether an ACK has been sent to the coordinator.
    acknowledged: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    /// Has no record of the transaction: it has not begun, or the process crashed before voting
    /// YES.
    Unknown,
    /// Has done its part of the work, and waits to be asked for its vote.
    Initial,
    /// Prepares: its local work decides the vote.
    Preparing,
    /// In doubt: has voted YES, and may not decide alone.
    Ready,
    /// Knows the outcome.
    Decided(Decision),
    /// Has voted READ, and has left the transaction.
    Done,
    /// Has restarted in doubt, but has not read its log yet.
    Restarting,
}

impl Participant {
    /// Applies the participant's rules to an input. Each match arm is one rule.
    pub(super) fn rule(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) => self.start(cx, out),
            // R* 2.1, phase 1: prepares and votes.
            (State::Initial, Input::Message { message: VoteRequest, .. }) => self.prepare(out),
            (State::Preparing, Input::Finished { outcome, .. }) => self.vote(cx, outcome, out),
            (_, Input::Message { message: VoteRequest, .. }) => self.vote_again(out),
            // R* 2.1, phase 2: records the decision, then acknowledges it.
            (State::Ready, Input::Message { from, message: Commit }) => {
                out.cite(Clause::ObeyCommit);
                self.commit(cx, out);
                self.acknowledge(cx, from, Decision::Commit, out);
            }
            (
                State::Initial | State::Preparing | State::Ready,
                Input::Message { from, message: Abort },
            ) => {
                let has_voted = self.state == State::Ready;
                out.cite(if has_voted { Clause::ObeyAbort } else { Clause::AbortUnvoted });
                self.abort(cx, out);
                self.acknowledge(cx, from, Decision::Abort, out);
            }
            // R* 2.2: the decision was resent because the ACK was lost. After a crash, an abort may
            // have left no record.
            (State::Decided(Decision::Commit), Input::Message { from, message: Commit }) => {
                self.acknowledge(cx, from, Decision::Commit, out.cite(Clause::AckAgain));
            }
            (State::Decided(Decision::Abort), Input::Message { from, message: Abort }) => {
                self.acknowledge(cx, from, Decision::Abort, out.cite(Clause::AckAgain));
            }
            (State::Unknown | State::Done, Input::Message { from, message: Abort }) => {
                self.acknowledge(cx, from, Decision::Abort, out.cite(Clause::UnknownAbort));
            }
            // An ACK would claim that the commit is in the log.
            (State::Unknown, Input::Message { message: Commit, .. }) => {
                out.ignore(Clause::UnknownCommit);
            }
            // BHG 7.4, timeout actions: abort before voting. After voting YES, ask for the
            // decision; `Termination` determines whom to ask.
            (State::Initial, Input::Timeout(_)) => self.abort(cx, out.cite(Clause::GiveUp)),
            (State::Ready, Input::Timeout(timer)) => {
                Self::inquire(cx, timer, out.cite(Clause::InDoubt));
            }
            // BHG 7.4, cooperative termination.
            (_, Input::Message { from, message: Inquiry }) => self.answer_inquiry(cx, from, out),
            // XA 3.6, the recovery scan.
            (_, Input::Message { message: Message::Recover, .. }) => self.report_branch(out),
            // R* 2.2, restart: the participant has read its log and found that it is in doubt.
            (State::Restarting, Input::Timeout(_)) => {
                out.cite(Clause::FinishRecovery);
                self.state = State::Ready;
                Self::inquire(cx, Wait::Decision.into(), out);
            }
            // XA: a decision for a transaction that has not been recovered yet gets an error, which
            // is not an ACK. A peer's answer to an inquiry needs no reply.
            (State::Restarting, Input::Message { from: COORDINATOR, message: Commit | Abort }) => {
                out.cite(Clause::StillRecovering).send(COORDINATOR, Unknown);
            }
            _ => {}
        }
    }

    /// R* 2.2, restart: resumes from the last record.
    fn restart(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let (state, clause) = match log.last() {
            Some(Record::Prepared) => (State::Ready, Clause::Recover),
            Some(Record::Commit(_)) => (State::Decided(Decision::Commit), Clause::RecoverDecided),
            Some(_) => (State::Decided(Decision::Abort), Clause::RecoverDecided),
            None => (State::Unknown, Clause::RecoverEmpty),
        };
        let in_doubt = state == State::Ready;
        let mut this = Self { state, locks: in_doubt, voted: in_doubt, acknowledged: false };

        out.cite(clause);
        match (state, cx.config.recovery) {
            (State::Ready, Recovery::First) => Self::inquire(cx, Wait::Decision.into(), out),
            (State::Ready, Recovery::Serving) => {
                this.state = State::Restarting;
                out.arm(Wait::Recovery);
            }
            _ => {}
        }

        this
    }

    fn start(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.locks = true;
        self.state = State::Initial;

        if !cx.config.initiates(cx.me) {
            out.arm(Wait::Request);
        } else if cx.config.presumption == Presumption::Commit {
            // The initiator must not vote until the coordinator's list of participants is durable.
            out.cite(Clause::Initiate);
            out.send(COORDINATOR, Begin);
            out.arm(Wait::Request);
        } else {
            out.cite(Clause::Initiate);
            self.state = State::Preparing;
            out.perform(Work::Prepare);
        }
    }

    fn prepare(&mut self, out: &mut Out) {
        out.cite(Clause::VoteYes);
        out.disarm(Wait::Request);
        self.state = State::Preparing;
        out.perform(Work::Prepare);
    }

    /// R* 2.1, phase 1: votes according to the result of the local work.
    fn vote(&mut self, cx: Cx<'_>, outcome: WorkOutcome, out: &mut Out) {
        match outcome {
            WorkOutcome::Done => self.vote_yes(cx, out),
            WorkOutcome::Refused | WorkOutcome::Failed => {
                self.vote_no(cx, out.cite(Clause::VoteNo));
            }
            WorkOutcome::ReadOnly => self.vote_read(out),
        }
    }

    /// `RMPrepare` of GL06's module. R* 2.1, phase 1: the prepare record is on disk before YES
    /// leaves.
    fn vote_yes(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::VoteYes);
        self.voted = true;
        self.state = State::Ready;
        out.force(Record::Prepared);
        out.send(COORDINATOR, Yes);

        if cx.config.inquires() {
            out.arm(Wait::Decision);
        }
    }

    /// `RMChooseToAbort` of GL06's module: a participant that votes NO has aborted. R* 3: under
    /// presumed abort the record need not be forced.
    fn vote_no(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.voted = true;
        self.close(Decision::Abort);
        Self::record(cx, Decision::Abort, out);
        out.send(COORDINATOR, No);
    }

    /// R* 3: a participant that has only read logs nothing and leaves the transaction.
    fn vote_read(&mut self, out: &mut Out) {
        out.cite(Clause::VoteRead);
        self.voted = true;
        self.state = State::Done;
        self.locks = false;
        out.send(COORDINATOR, Read);
    }

    /// Repeats a lost vote on request. A participant without a vote has aborted.
    fn vote_again(&mut self, out: &mut Out) {
        let (vote, clause) = match self.state {
            State::Ready => (Yes, Clause::YesAgain),
            State::Done => (Read, Clause::ReadAgain),
            State::Decided(Decision::Abort) => (No, Clause::NoAgain),
            State::Unknown => (No, Clause::NoRecord),
            // The vote is still to come, is no longer needed, or is in a log that is not read yet.
            State::Initial
            | State::Preparing
            | State::Decided(Decision::Commit)
            | State::Restarting => return,
        };

        out.cite(clause);
        if self.voted {
            out.repeat(ProcessSet::one(COORDINATOR), &vote);
        } else {
            self.voted = true;
            out.send(COORDINATOR, vote);
        }
    }

    /// `RMRcvCommitMsg` of GL06's module.
    pub(super) fn commit(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.disarm(Wait::Decision);
        self.close(Decision::Commit);
        Self::record(cx, Decision::Commit, out);
    }

    /// `RMRcvAbortMsg` of GL06's module, or a unilateral abort, which is allowed unless the
    /// participant is in doubt.
    pub(super) fn abort(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.disarm(Wait::Request);
        out.disarm(Wait::Decision);
        self.close(Decision::Abort);
        Self::record(cx, Decision::Abort, out);
    }

    fn close(&mut self, decision: Decision) {
        self.state = State::Decided(decision);
        self.locks = false;
    }

    /// R* 2.1, phase 2: an ACK says that the decision is on disk.
    fn record(cx: Cx<'_>, decision: Decision, out: &mut Out) {
        let record = match decision {
            Decision::Commit => Record::Commit(ProcessSet::EMPTY),
            Decision::Abort => Record::Abort(ProcessSet::EMPTY),
        };
        if cx.config.forces(decision) {
            out.force(record);
        } else {
            out.append(record);
        }
    }

    /// Acknowledges a decision if it came from the coordinator and requires an acknowledgement.
    pub(super) fn acknowledge(
        &mut self,
        cx: Cx<'_>,
        from: ProcessId,
        decision: Decision,
        out: &mut Out,
    ) {
        if from != COORDINATOR || !cx.config.presumption.acknowledges(decision) {
            return;
        }

        if self.acknowledged {
            out.repeat(ProcessSet::one(COORDINATOR), &Ack);
        } else {
            self.acknowledged = true;
            out.send(COORDINATOR, Ack);
        }
    }

    /// Asks for the decision: the coordinator (R* 2.2), every process (BHG 7.4, cooperative
    /// termination), or none (XA).
    fn inquire(cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
        let me = ProcessSet::one(cx.me);
        let others = match cx.config.termination {
            Termination::Coordinator => ProcessSet::one(COORDINATOR),
            Termination::Cooperative => cx.setup.ids().collect::<ProcessSet>().without(me),
            Termination::Nobody | Termination::Scan => return,
        };

        if timer.attempt == 0 {
            out.broadcast(others, &Inquiry);
        } else {
            out.repeat(others, &Inquiry);
        }
        out.arm(timer.again());
    }

    /// BHG 7.4, cooperative termination: answers a participant in doubt. A participant that has not
    /// voted aborts first, and so knows the outcome. One with no record after a crash stays silent:
    /// it may have voted READ, which is not logged, and the others may have committed.
    fn answer_inquiry(&mut self, cx: Cx<'_>, from: ProcessId, out: &mut Out) {
        match self.state {
            State::Initial => self.abort(cx, out.cite(Clause::AbortForPeer)),
            // No further request will come, so the participant must send its NO now.
            State::Preparing => self.vote_no(cx, out.cite(Clause::AbortForPeer)),
            State::Decided(_) => {
                out.cite(Clause::AnswerPeer);
            }
            State::Unknown | State::Ready | State::Done | State::Restarting => {
                out.ignore(Clause::IgnorePeer);
            }
        }

        if let State::Decided(decision) = self.state {
            out.send(from, Message::telling(decision));
        }
    }
}

/// The interface to the world and its observers.
impl RoleMachine<TwoPhase> for Participant {
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        Self::restart(cx, log, out).restarted(cx)
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match cx.config.mistake {
            None => self.rule(cx, input, out),
            Some(mistake) => self.rule_with(mistake, cx, input, out),
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            State::Initial => ("INITIAL", OutcomeStatus::Undecided),
            State::Preparing => ("PREPARING", OutcomeStatus::Undecided),
            State::Ready => ("READY", OutcomeStatus::InDoubt),
            State::Decided(Decision::Commit) => {
                ("COMMITTED", OutcomeStatus::Decided(Decision::Commit))
            }
            // A participant without a log record cannot have voted YES, so it counts as aborted.
            State::Unknown | State::Decided(Decision::Abort) => {
                ("ABORTED", OutcomeStatus::Decided(Decision::Abort))
            }
            State::Done => ("DONE", OutcomeStatus::NotInvolved),
            State::Restarting => ("RESTARTING", OutcomeStatus::InDoubt),
        };
        Status { state: state.into(), outcome_status, locks: self.locks, facts: vec![] }
    }

    fn awaits(&self, _cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match timer {
            Wait::Request | Wait::Decision => ProcessSet::one(COORDINATOR),
            Wait::Votes | Wait::Acks | Wait::Recovery | Wait::Scan => ProcessSet::EMPTY,
        }
    }
}
