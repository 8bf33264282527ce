//! The coordinator, which collects votes, sends PRE-COMMIT if all are YES, and then commits.

use alloc::{vec, vec::Vec};

use super::{
    Clause, Cx, INITIATOR, Message, Out, Record, ThreePhase, Wait, decision_of,
    options::{Mistake, Rule},
    recording, telling,
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Initiator, Input, OutcomeStatus, ProcessId, ProcessSet, Role,
        RoleMachine, Status,
        tally::{Tally, TallyKind},
    },
    vocabulary::commit::{three_phase, votes},
};

/// The volatile state of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Coordinator {
    state: State,
    yes: ProcessSet,
    no: ProcessSet,
    /// The participants whose acknowledgement is missing.
    silent: ProcessSet,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Knows of no transaction: none has begun, or a crash lost it.
    Unknown,
    /// Knows of the transaction, and waits for the initiator.
    Initial,
    /// Has asked for votes, and waits for them.
    Wait,
    /// Every vote is YES; waits until no participant is uncertain.
    PreCommit,
    /// Has decided, and waits for acknowledgements.
    Decided(Decision),
    /// Has decided, and every participant that was told has the decision in its log.
    End(Decision),
}

impl RoleMachine<ThreePhase> for Coordinator {
    /// Restart: resumes from the last record.
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let nobody = ProcessSet::EMPTY;
        let mut this = Self { state: State::Unknown, yes: nobody, no: nobody, silent: nobody };

        let outcome = log.iter().find_map(|record| match record {
            Record::Commit => Some(Decision::Commit),
            Record::Abort => Some(Decision::Abort),
            _ => None,
        });
        out.cite(match (log.last(), outcome) {
            (None, _) => Clause::RestartEmpty,
            (Some(_), Some(_)) => Clause::RestartDecided,
            (Some(_), None) => Clause::RestartUndecided,
        });
        match (log.last(), outcome) {
            (None, _) => {}
            (Some(Record::End), Some(decision)) => this.state = State::End(decision),
            // A participant that missed the decision will ask for it.
            (Some(_), Some(decision)) => this.state = State::Decided(decision),
            // Simple timeouts: a participant may already have committed on PRE-COMMIT, so only
            // `CourseAbort` aborts.
            (Some(_), None) if cx.config.on_timeout() == Rule::CourseAbort => {
                this.decide(cx, Decision::Abort, out);
            }
            (Some(_), None) => this.decide(cx, Decision::Commit, out),
        }

        this
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) if cx.config.initiator == Initiator::Coordinator => {
                self.ask(cx, out);
            }
            (State::Unknown, Input::Start) => {
                out.cite(Clause::AwaitInitiator);
                self.state = State::Initial;
                out.arm(Wait::Votes);
            }
            // BHG 7.5, timeout actions: abort if a vote is missing. Commit if an ACK is missing,
            // because a silent participant has failed and will ask for the decision when it
            // restarts.
            (State::Initial | State::Wait, Input::Timeout(_)) => {
                self.decide(cx, Decision::Abort, out.cite(Clause::Abort));
            }
            (State::PreCommit, Input::Timeout(_)) => {
                out.cite(Clause::AckLate);
                if cx.config.makes(Mistake::AbortsWithoutAcks) {
                    self.decide(cx, Decision::Abort, out);
                } else {
                    self.decide(cx, Decision::Commit, out);
                }
            }
            (_, Input::Message { from, message }) => self.receive(cx, from, &message, out),
            _ => {}
        }
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            State::Unknown => ("UNKNOWN", OutcomeStatus::NotInvolved),
            State::Initial => ("INITIAL", OutcomeStatus::Undecided),
            State::Wait => ("WAIT", OutcomeStatus::Undecided),
            State::PreCommit => (three_phase::COORDINATOR_PRE_COMMITTED, OutcomeStatus::Undecided),
            State::Decided(Decision::Commit) => {
                ("COMMIT", OutcomeStatus::Decided(Decision::Commit))
            }
            State::Decided(Decision::Abort) => ("ABORT", OutcomeStatus::Decided(Decision::Abort)),
            State::End(decision) => ("END", OutcomeStatus::Decided(decision)),
        };

        let mut facts = vec![];
        for (name, processes) in
            [(votes::YES, self.yes), (votes::NO, self.no), ("ACKs missing", self.silent)]
        {
            if !processes.is_empty() {
                facts.push(Fact::new(name, FactValue::Processes(processes)));
            }
        }

        Status { state: state.into(), outcome_status, locks: false, facts }
    }

    /// Returns the processes whose replies a timer waits for.
    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match (timer, self.state) {
            (Wait::Votes, State::Initial) => ProcessSet::one(INITIATOR),
            (Wait::Votes, _) => self.missing(cx),
            _ => self.silent,
        }
    }

    fn tally(&self, _cx: Cx<'_>, awaited: ProcessSet) -> Option<Tally> {
        if self.state == State::Wait && self.silent.is_empty() {
            let tally = Tally::of(TallyKind::Votes, self.yes.union(self.no), awaited)?;
            return Some(Tally { no: self.no, ..tally });
        }

        let has_decided = matches!(self.state, State::Decided(_));
        Tally::lacking(if has_decided { TallyKind::Done } else { TallyKind::Acks }, self.silent)
    }
}

impl Coordinator {
    fn receive(&mut self, cx: Cx<'_>, from: ProcessId, message: &Message, out: &mut Out) {
        match (self.state, message) {
            (State::Initial, Message::Yes) => {
                self.yes.insert(from);
                self.ask(cx, out);
            }
            (State::Initial | State::Wait, Message::No) => {
                out.cite(Clause::Abort);
                self.no.insert(from);
                self.decide(cx, Decision::Abort, out);
            }
            (State::Wait, Message::Yes) => {
                self.yes.insert(from);
                if self.missing(cx).is_empty() {
                    self.pre_commit(cx, out);
                }
            }
            (State::PreCommit, Message::Ack(0)) | (State::Decided(_), Message::Done) => {
                self.acknowledge(cx, from, out);
            }
            (state, Message::Inquiry) => Self::answer_inquiry(cx, state, from, out),
            (State::Initial | State::Wait | State::PreCommit, told) => {
                // As the leader, the coordinator must broadcast even a decision that it learned
                // from another process.
                if let Some(decision) = decision_of(told) {
                    out.cite(Clause::PassOn);
                    self.decide(cx, decision, out);
                }
            }
            _ => {}
        }
    }

    /// BHG 7.5, phases 2 and 3: commits once all have acknowledged PRE-COMMIT, and ends once all
    /// have acknowledged the decision.
    fn acknowledge(&mut self, cx: Cx<'_>, from: ProcessId, out: &mut Out) {
        if !self.silent.remove(from) || !self.silent.is_empty() {
            return;
        }

        if let State::Decided(decision) = self.state {
            return self.end(decision, out);
        }
        out.cite(Clause::Commit);
        self.decide(cx, Decision::Commit, out);
    }

    /// BHG 7.5, phase 1: asks every participant that has not voted.
    fn ask(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::Ask);
        self.state = State::Wait;
        let missing = self.missing(cx);
        if missing.is_empty() {
            return self.pre_commit(cx, out);
        }

        out.broadcast(missing, &Message::VoteRequest);
        out.arm(Wait::Votes);
    }

    /// Returns the participants that have not voted.
    fn missing(&self, cx: Cx<'_>) -> ProcessSet {
        cx.setup.with_role(Role::Participant).without(self.yes.union(self.no))
    }

    /// BHG 7.5, phase 2: every vote is YES. No participant commits before all know that.
    fn pre_commit(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::PreCommit);
        out.disarm(Wait::Votes);
        if cx.config.on_timeout().is_the_courses() {
            out.force(Record::PreCommitted);
        }

        self.state = State::PreCommit;
        self.silent = cx.setup.with_role(Role::Participant);

        // BHG leaves the order open. Sending in reverse order of succession lets a crash during the
        // broadcast leave the next coordinator uncertain while another participant is committable.
        let mut recipients: Vec<ProcessId> = self.silent.into_iter().collect();
        recipients.reverse();
        for to in recipients {
            out.send(to, Message::PreCommit(0));
        }
        out.arm(Wait::Acks);
    }

    /// BHG 7.5, phase 3, or an abort: forces the decision, then sends it to every participant that
    /// has not aborted unilaterally.
    fn decide(&mut self, cx: Cx<'_>, decision: Decision, out: &mut Out) {
        out.disarm(Wait::Votes);
        out.disarm(Wait::Acks);

        out.force(recording(decision));
        self.state = State::Decided(decision);
        self.silent = cx.setup.with_role(Role::Participant).without(self.no);
        self.yes = ProcessSet::EMPTY;
        self.no = ProcessSet::EMPTY;

        if self.silent.is_empty() {
            return self.end(decision, out);
        }
        out.broadcast(self.silent, &telling(decision));
    }

    fn end(&mut self, decision: Decision, out: &mut Out) {
        out.cite(Clause::End);
        out.append(Record::End);
        self.state = State::End(decision);
    }

    /// Answers a process that asks for the decision. Under simple timeouts a coordinator without a
    /// record of PRE-COMMIT has sent none, so no participant has committed.
    fn answer_inquiry(cx: Cx<'_>, state: State, from: ProcessId, out: &mut Out) {
        match state {
            State::Decided(decision) | State::End(decision) => {
                out.cite(Clause::Answer).send(from, telling(decision));
            }
            State::Unknown if cx.config.on_timeout().is_the_courses() => {
                out.cite(Clause::AnswerUnknown).send(from, Message::Abort);
            }
            State::Unknown => out.cite(Clause::AnswerUnknown).send(from, Message::Undecided(false)),
            State::Initial | State::Wait | State::PreCommit => out.ignore(Clause::AskedEarly),
        }
    }
}
