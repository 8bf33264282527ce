//! The coordinator, which collects votes, decides once, and resends its decision until it has every
//! required acknowledgement.

use alloc::vec;

use super::{
    Clause, Cx, INITIATOR,
    Message::{self, Ack, Begin, Inquiry, No, Read, VoteRequest, Yes},
    Out, Record, TwoPhase, Wait,
    options::Presumption,
};
use crate::{
    protocol::{
        Decision, Fact, FactValue, Initiator, Input, Names, Note, OutcomeStatus, ProcessId,
        ProcessSet, Role, RoleMachine, Status,
        tally::{Tally, TallyKind},
    },
    vocabulary::commit::votes,
};

/// The volatile state of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Coordinator {
    pub(super) state: State,
    /// The participants that were asked for a vote, or that voted unasked.
    asked: ProcessSet,
    pub(super) yes: ProcessSet,
    pub(super) no: ProcessSet,
    read: ProcessSet,
    /// The participants whose acknowledgement of the decision is missing.
    pub(super) silent: ProcessSet,
    /// The participants that the next recovery scan asks.
    pub(super) unfinished: ProcessSet,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum State {
    /// Knows of no transaction: none has begun, or a crash lost it.
    Unknown,
    /// Knows of the transaction, and waits for the initiator.
    Initial,
    /// Has asked for votes, and waits for them.
    Wait,
    /// Has decided, and waits for acknowledgements.
    Decided(Decision),
    /// Has forgotten the transaction: an inquiry is answered by the presumption. The decision, if
    /// one was made, is kept for observers only.
    End(Option<Decision>),
}

impl Coordinator {
    /// Applies the coordinator's rules to an input. Each match arm is one rule.
    pub(super) fn rule(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        match (self.state, input) {
            (State::Unknown, Input::Start) => self.start(cx, out),
            // XA 3.6, the recovery scan.
            (_, Input::Timeout(timer)) if timer.kind == Wait::Scan => self.scan(timer, out),
            (_, Input::Message { from, message: Message::Prepared }) => self.resolve(cx, from, out),
            (_, Input::Message { from, message: Message::Finished }) => {
                self.strike_off(from, out.cite(Clause::StrikeOff));
            }
            // GL06 3.1: a participant initiates, with its vote or, under presumed commit, with a
            // request.
            (State::Initial, Input::Message { message: Begin, .. }) => self.ask(cx, out),
            (State::Initial, Input::Message { from, message: vote @ (Yes | Read) }) => {
                self.count(from, &vote, out);
                self.ask(cx, out);
            }
            (State::Initial, Input::Message { from, message: No }) => {
                self.count(from, &No, out);
                self.abort(Clause::AbortUnasked, cx, out);
            }
            // R* 2.1, phase 1: the last vote decides.
            (State::Wait, Input::Message { from, message: vote @ (Yes | No | Read) }) => {
                self.count(from, &vote, out);
                if self.missing().is_empty() {
                    self.decide(cx, out);
                }
            }
            // BHG 7.4, timeout actions: a vote that is missing counts as NO.
            (State::Initial, Input::Timeout(_)) => self.abort(Clause::AbortUnasked, cx, out),
            (State::Wait, Input::Timeout(_)) => self.decide(cx, out),
            // R* 2.1, phase 2: the last acknowledgement ends the transaction.
            (State::Decided(decision), Input::Message { from, message: Ack }) => {
                self.acknowledge(cx, from, decision, out);
            }
            // R* 2.2: resend the decision to the participants that have not acknowledged it.
            (State::Decided(decision), Input::Timeout(timer)) => {
                out.cite(Clause::Resend);
                out.repeat(self.silent, &Message::telling(decision));
                out.arm(timer.again());
            }
            // XA: an error is not an acknowledgement.
            (State::Decided(_), Input::Message { message: Message::Unknown, .. }) => {
                out.ignore(Clause::ErrorReply);
            }
            // R* 2.2, inquiries: reply with the decision, or with the presumption if the
            // transaction is forgotten. There is no reply while votes are missing.
            (State::Decided(decision), Input::Message { from, message: Inquiry }) => {
                out.cite(Clause::Answer).send(from, Message::telling(decision));
            }
            (State::Unknown | State::End(_), Input::Message { from, message: Inquiry }) => {
                out.cite(Clause::Presume)
                    .send(from, Message::telling(cx.config.presumption.answer()));
            }
            (State::Wait, Input::Message { message: Inquiry, .. }) => {
                out.ignore(Clause::AskedEarly);
            }
            // The initiator is in doubt and its YES was lost, so no other participant was asked.
            (State::Initial, Input::Message { from, message: Inquiry }) => {
                self.asked.insert(from);
                self.abort(Clause::FirstVoteLost, cx, out);
            }
            _ => {}
        }
    }

    /// R* 2.2, restart: resumes from the last record.
    fn restart(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        let mut this = Self {
            state: State::Unknown,
            asked: ProcessSet::EMPTY,
            yes: ProcessSet::EMPTY,
            no: ProcessSet::EMPTY,
            read: ProcessSet::EMPTY,
            silent: ProcessSet::EMPTY,
            unfinished: ProcessSet::EMPTY,
        };

        let outcome = log.iter().rev().find_map(|record| match record {
            Record::Commit(to) => Some((Decision::Commit, *to)),
            Record::Abort(to) => Some((Decision::Abort, *to)),
            _ => None,
        });
        match (log.last(), outcome) {
            (None, _) => out.ignore(Clause::Restart),
            (Some(Record::End), outcome) => {
                out.cite(Clause::Restart);
                this.state = State::End(outcome.map(|(decision, _)| decision));
            }
            (Some(_), Some((decision, to))) => this.resume(cx, decision, to, out),
            // The coordinator requested votes but did not decide, so no participant has committed.
            (Some(_), None) => {
                this.asked = cx.setup.with_role(Role::Participant);
                this.abort(Clause::RestartUndecided, cx, out);
            }
        }

        // The first start has an empty log too, so `restart_empty` scans in that case.
        if !log.is_empty() {
            this.scan_after_restart(cx, out);
        }
        this
    }

    /// Asks for votes at once, or when the initiator says so.
    fn start(&mut self, cx: Cx<'_>, out: &mut Out) {
        match cx.config.initiator {
            Initiator::Coordinator => self.ask(cx, out),
            Initiator::Participant => {
                out.cite(Clause::AwaitInitiator);
                self.state = State::Initial;
                out.arm(Wait::Votes);
            }
        }
        self.schedule_scan(cx, out);
    }

    /// R* 2.1, phase 1: asks every participant that has not voted. R* 4: presumed commit first
    /// forces the participant list, because otherwise an inquiry after a crash would be answered
    /// with "commit".
    fn ask(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::Ask);
        if cx.config.presumption == Presumption::Commit {
            out.force(Record::Collecting);
        } else if cx.config.start_record {
            out.append(Record::Start);
        }

        self.state = State::Wait;
        let asked = cx.setup.with_role(Role::Participant).without(self.voted());
        self.asked = asked.union(self.voted());
        // The initiator may be the only participant, and its vote has been counted already.
        if asked.is_empty() {
            return self.decide(cx, out);
        }

        out.broadcast(asked, &VoteRequest);
        out.arm(Wait::Votes);
    }

    /// `TMRcvPrepared` of GL06's module, and its equivalent for other votes.
    fn count(&mut self, from: ProcessId, vote: &Message, out: &mut Out) {
        match vote {
            Yes => self.yes.insert(from),
            No => self.no.insert(from),
            _ => {
                out.cite(Clause::CountRead);
                self.read.insert(from)
            }
        };
    }

    /// Removes and returns the votes if the voting is over, after which they are only displayed.
    fn take_settled_votes(&mut self) -> Option<[ProcessSet; 4]> {
        let Self { state, asked, yes, no, read, .. } = self;
        matches!(state, State::Decided(_) | State::End(_))
            .then(|| [asked, yes, no, read].map(|set| core::mem::replace(set, ProcessSet::EMPTY)))
    }

    fn voted(&self) -> ProcessSet {
        self.yes.union(self.no).union(self.read)
    }

    fn missing(&self) -> ProcessSet {
        self.asked.without(self.voted())
    }

    /// Returns the participants that are told the decision: one that voted NO has aborted already,
    /// and one that voted READ has left the transaction (R* 3).
    fn told(&self) -> ProcessSet {
        self.asked.without(self.no).without(self.read)
    }

    /// Decides after the last vote or a timeout. Commits if and only if every vote is YES or READ.
    fn decide(&mut self, cx: Cx<'_>, out: &mut Out) {
        if self.asked.without(self.yes.union(self.read)).is_empty() {
            self.commit(cx, out);
        } else {
            self.abort(Clause::Abort, cx, out);
        }
    }

    /// `TMCommit` of GL06's module. R* 2.1, phase 2: the commit record is on disk before COMMIT
    /// leaves.
    pub(super) fn commit(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.disarm(Wait::Votes);
        let to = self.told();
        if to.is_empty() {
            return self.end_read_only(cx, out);
        }

        out.cite(Clause::Commit);
        out.force(Record::Commit(to));
        self.announce(cx, Decision::Commit, to, out);
    }

    /// R* 3: every participant only read, so there is no second phase, and nothing to remember.
    fn end_read_only(&mut self, cx: Cx<'_>, out: &mut Out) {
        out.cite(Clause::AllRead);
        // A restart would abort if the log still ended with the collecting record.
        if cx.config.presumption == Presumption::Commit {
            out.append(Record::End);
        }
        self.state = State::End(None);
    }

    /// `TMAbort` of GL06's module. R* 2.1, phase 2: the abort record is on disk before ABORT
    /// leaves. R* 3 and 4: under a presumption it is not needed, since an empty log, or one with a
    /// list and no commit, means abort.
    fn abort(&mut self, clause: Clause, cx: Cx<'_>, out: &mut Out) {
        out.cite(clause);
        out.disarm(Wait::Votes);
        let to = self.told();
        if cx.config.presumption == Presumption::Nothing {
            out.force(Record::Abort(to));
        }
        self.announce(cx, Decision::Abort, to, out);
    }

    /// Sends the decision for the first time, and forgets it at once if it needs no acknowledgement
    /// (R* 3 and 4).
    pub(super) fn announce(
        &mut self,
        cx: Cx<'_>,
        decision: Decision,
        to: ProcessSet,
        out: &mut Out,
    ) {
        out.broadcast(to, &Message::telling(decision));
        if cx.config.presumption.acknowledges(decision) {
            self.await_acks(cx, decision, to, out);
        } else {
            self.forget(cx, decision, out);
        }
    }

    /// R* 2.2, restart: the log holds a decision and no end record, so a participant may not know
    /// the decision.
    fn resume(&mut self, cx: Cx<'_>, decision: Decision, to: ProcessSet, out: &mut Out) {
        if cx.config.presumption.acknowledges(decision) {
            out.cite(Clause::Resume).repeat(to, &Message::telling(decision));
            self.await_acks(cx, decision, to, out);
        } else {
            self.forget(cx, decision, out.cite(Clause::Restart));
        }
    }

    fn await_acks(&mut self, cx: Cx<'_>, decision: Decision, to: ProcessSet, out: &mut Out) {
        if to.is_empty() {
            return self.end(cx, decision, out);
        }

        self.state = State::Decided(decision);
        self.silent = to;
        out.note(Note::Keeps);
        out.arm(Wait::Acks);
    }

    fn acknowledge(&mut self, cx: Cx<'_>, from: ProcessId, decision: Decision, out: &mut Out) {
        self.strike_off(from, out);
        if self.silent.remove(from) && self.silent.is_empty() {
            out.disarm(Wait::Acks);
            self.end(cx, decision, out);
        }
    }

    /// R* 2.1, phase 2: every participant has the decision in its log, so none will inquire.
    fn end(&mut self, cx: Cx<'_>, decision: Decision, out: &mut Out) {
        out.cite(Clause::End);
        out.append(Record::End);
        self.forget(cx, decision, out);
    }

    /// R* 2.2 and 3: from now on an inquiry is answered by the presumption.
    pub(super) fn forget(&mut self, cx: Cx<'_>, decision: Decision, out: &mut Out) {
        self.state = State::End(Some(decision));
        out.note(Note::Forgot { presumption: cx.config.presumption.answer() });
    }
}

/// The interface to the world and its observers.
impl RoleMachine<TwoPhase> for Coordinator {
    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Self {
        Self::restart(cx, log, out)
    }

    fn restart_empty(&mut self, cx: Cx<'_>, out: &mut Out) {
        self.scan_after_restart(cx, out);
    }

    fn step(&mut self, cx: Cx<'_>, input: Input<Message, Wait>, out: &mut Out) {
        // Hiding the votes from the rules guarantees the contract of `forget_display`.
        let votes = self.take_settled_votes();
        match cx.config.mistake {
            None => self.rule(cx, input, out),
            Some(mistake) => self.rule_with(mistake, cx, input, out),
        }

        if let Some(votes) = votes {
            [self.asked, self.yes, self.no, self.read] = votes;
        }
    }

    fn forget_display(&mut self) {
        self.take_settled_votes();
    }

    fn status(&self, _cx: Cx<'_>) -> Status {
        let (state, outcome_status) = match self.state {
            State::Unknown => ("UNKNOWN", OutcomeStatus::NotInvolved),
            State::Initial => ("INITIAL", OutcomeStatus::Undecided),
            State::Wait => ("WAIT", OutcomeStatus::Undecided),
            State::Decided(Decision::Commit) => {
                ("COMMIT", OutcomeStatus::Decided(Decision::Commit))
            }
            State::Decided(Decision::Abort) => ("ABORT", OutcomeStatus::Decided(Decision::Abort)),
            State::End(None) => ("END", OutcomeStatus::NotInvolved),
            State::End(Some(decision)) => ("END", OutcomeStatus::Decided(decision)),
        };

        let missing = match self.state {
            State::Wait => self.missing(),
            _ => ProcessSet::EMPTY,
        };

        let mut facts = vec![];
        for (name, processes) in [
            (votes::YES, self.yes),
            (votes::NO, self.no),
            (votes::READ, self.read),
            ("votes missing", missing),
            ("ACKs missing", self.silent),
        ] {
            if !processes.is_empty() {
                facts.push(Fact::new(name, FactValue::Processes(processes)));
            }
        }

        Status { state: state.into(), outcome_status, locks: false, facts }
    }

    fn awaits(&self, cx: Cx<'_>, timer: Wait) -> ProcessSet {
        match (timer, self.state) {
            (Wait::Votes, State::Initial) => ProcessSet::one(INITIATOR),
            (Wait::Votes, _) => self.missing(),
            (Wait::Acks, _) => self.silent.without(ProcessSet::one(cx.me)),
            (Wait::Request | Wait::Decision | Wait::Recovery | Wait::Scan, _) => ProcessSet::EMPTY,
        }
    }

    fn tally(&self, _cx: Cx<'_>, _awaited: ProcessSet) -> Option<Tally> {
        if self.state == State::Wait && self.silent.is_empty() {
            let tally = Tally::of(TallyKind::Votes, self.voted(), self.missing())?;
            return Some(Tally { no: self.no, read_only: self.read, ..tally });
        }
        Tally::lacking(TallyKind::Acks, self.silent)
    }

    fn rename(&mut self, names: &Names) {
        let Self { state: _, asked, yes, no, read, silent, unfinished } = self;
        for set in [asked, yes, no, read, silent, unfinished] {
            *set = names.of_all(*set);
        }
    }
}
