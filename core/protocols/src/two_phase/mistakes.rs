//! The known implementation mistakes of two-phase commit, and the rules that each overrides.

use super::{
    Clause, Cx,
    Message::{self, Ack, Commit, Inquiry, Read, Unknown, Yes},
    Out, Record, Wait,
    coordinator::{self, Coordinator},
    options::Config,
    participant::{self, Participant},
};
use crate::protocol::{Decision, Effect, Input, ProcessSet, Timer, mistakes};

mistakes! {
    YesBeforeForce {
        id: "M1",
        choice: "m1",
        name: "Vote YES, then log",
        about: "A participant sends YES before its prepare record is on disk.",
        breaks: Agreement,
        scenario: "m1-yes-before-force",
    }
    CommitBeforeForce {
        id: "M2",
        choice: "m2",
        name: "Send COMMIT, then log",
        about: "The coordinator sends COMMIT before its decision is on disk.",
        breaks: Agreement,
        scenario: "m2-commit-before-force",
    }
    ForgetsCommit {
        id: "M3",
        choice: "m3",
        name: "Forget a commit at once",
        about: "The coordinator forgets a committed transaction before all ACKs arrive, then presumes that it aborted.",
        breaks: Forgetting,
        scenario: "m3-forgets-commit",
    }
    AbortsInDoubt {
        id: "M4",
        choice: "m4",
        name: "Abort alone",
        about: "A participant that has voted YES times out and aborts without waiting for the decision.",
        breaks: Agreement,
        scenario: "m4-aborts-alone",
    }
    MajorityCommits {
        id: "M5",
        choice: "m5",
        name: "Commit if most vote YES",
        about: "The coordinator commits when only a majority has voted YES.",
        breaks: CommitValidity,
        scenario: "m5-majority",
    }
    NoCollectingRecord {
        id: "M6",
        choice: "m6",
        name: "Log no list of databases",
        about: "Under presumed commit, the coordinator requests votes before it has written the list of participants (the collecting record) to disk.",
        breaks: Agreement,
        scenario: "m6-no-collecting-record",
    }
    LocksLost {
        id: "M7",
        choice: "m7",
        name: "Restart without locks",
        about: "An in-doubt transaction does not reacquire its locks after a restart.",
        breaks: Isolation,
        scenario: "m7-locks-lost",
    }
    PresumesWhileCounting {
        id: "M24",
        choice: "m24",
        name: "Answer INQUIRY before deciding",
        about: "When a participant asks for the decision, the coordinator replies with the presumed outcome even though it is still collecting votes.",
        breaks: Agreement,
        scenario: "m24-presumes-while-counting",
    }
    AcksUnknown {
        id: "M25",
        choice: "m25",
        name: "Send ACK before recovering",
        about: "A participant acknowledges COMMIT for a transaction that it does not recognise.",
        breaks: Forgetting,
        scenario: "m25-acks-unknown",
    }
    ErrorAsAck {
        id: "M26",
        choice: "m26",
        name: "Count UNKNOWN as an ACK",
        about: "The coordinator treats an error reply as an acknowledgement and forgets the transaction.",
        breaks: Forgetting,
        scenario: "m26-error-as-ack",
    }
    IgnoresRead {
        id: "M27",
        choice: "m27",
        name: "Wait for an ACK after READ",
        about: "The coordinator sends the decision to a read-only participant, then waits for an ACK from it.",
        breaks: Forgetting,
        scenario: "m27-ignores-read",
    }
    CommitsInDoubt {
        id: "M31",
        choice: "m31",
        name: "Commit alone",
        about: "A participant that has voted YES times out and commits without waiting for the decision.",
        breaks: Agreement,
        scenario: "m31-commits-alone",
    }
    SilenceIsYes {
        id: "M32",
        choice: "m32",
        name: "Count silence as YES",
        about: "The coordinator times out waiting for a vote, and commits because it has received no NO.",
        breaks: CommitValidity,
        scenario: "m32-silence-as-yes",
    }
    AckBeforeForce {
        id: "M33",
        choice: "m33",
        name: "Send ACK, then log",
        about: "A participant acknowledges COMMIT before its commit record is on disk.",
        breaks: Forgetting,
        scenario: "m33-ack-before-force",
    }
    AbortsInPhaseTwo {
        id: "M36",
        choice: "m36",
        name: "Abort on a failure in phase two",
        about: "The coordinator has decided to commit, times out waiting for an ACK, and sends ABORT instead.",
        breaks: Agreement,
        scenario: "m36-aborts-in-phase-two",
    }
    ScansLiveBranch {
        id: "M37",
        choice: "m37",
        name: "Roll back any unlogged branch",
        about: "The recovery scan rolls back a prepared branch that has no commit record, even though the coordinator is still collecting its votes.",
        breaks: Agreement,
        scenario: "m37-scan-rolls-back-live",
    }
}

impl Coordinator {
    /// Applies the coordinator's rules with a mistake enabled.
    pub(super) fn rule_with(
        &mut self,
        mistake: Mistake,
        cx: Cx<'_>,
        input: Input<Message, Wait>,
        out: &mut Out,
    ) {
        use coordinator::State;
        let before = self.state;
        let input = match (mistake, before, input) {
            (
                Mistake::PresumesWhileCounting,
                State::Wait,
                Input::Message { from, message: Inquiry },
            ) => {
                out.cite(Clause::AskedEarly);
                return out.send(from, Message::telling(cx.config.presumption.answer()));
            }
            (Mistake::ErrorAsAck, State::Decided(_), Input::Message { from, message: Unknown }) => {
                out.cite(Clause::ErrorReply);
                Input::Message { from, message: Ack }
            }
            (
                Mistake::IgnoresRead,
                State::Initial | State::Wait,
                Input::Message { from, message: Read },
            ) => {
                out.cite(Clause::CountRead);
                Input::Message { from, message: Yes }
            }
            (
                Mistake::SilenceIsYes,
                State::Wait,
                Input::Timeout(Timer { kind: Wait::Votes, .. }),
            ) if self.no.is_empty() => {
                return self.commit(cx, out);
            }
            (
                Mistake::AbortsInPhaseTwo,
                State::Decided(Decision::Commit),
                Input::Timeout(Timer { kind: Wait::Acks, .. }),
            ) => return self.take_back_commit(cx, out),
            (_, _, input) => input,
        };

        self.rule(cx, input, out);
        self.spoil(mistake, before, cx, out);
    }

    /// Changes what the correct rules have just done in the state `before`.
    fn spoil(&mut self, mistake: Mistake, before: coordinator::State, cx: Cx<'_>, out: &mut Out) {
        use coordinator::State;
        let entered = |state: State| before != state && self.state == state;
        match mistake {
            Mistake::CommitBeforeForce => force_commit_last(out),
            Mistake::NoCollectingRecord => {
                out.effects_mut().retain(|effect| *effect != Effect::Force(Record::Collecting));
            }
            Mistake::ForgetsCommit if entered(State::Decided(Decision::Commit)) => {
                out.disarm(Wait::Acks);
                self.forget(cx, Decision::Commit, out);
            }
            // The correct rules have just aborted, although a majority voted YES.
            Mistake::MajorityCommits
                if before == State::Wait
                    && (entered(State::Decided(Decision::Abort))
                        || entered(State::End(Some(Decision::Abort))))
                    && self.yes.len() * 2 > u32::from(cx.setup.participants) =>
            {
                *out = Out::default();
                self.silent = ProcessSet::EMPTY;
                self.commit(cx, out);
            }
            _ => {}
        }
    }

    /// Aborts at the participants that have not acknowledged the commit.
    fn take_back_commit(&mut self, cx: Cx<'_>, out: &mut Out) {
        let silent = core::mem::take(&mut self.silent);
        out.cite(Clause::Resend).force(Record::Abort(silent));
        self.announce(cx, Decision::Abort, silent, out);
    }
}

impl Participant {
    /// Applies the enabled mistake, if any, to a restarted participant.
    pub(super) fn restarted(mut self, cx: Cx<'_>) -> Self {
        self.locks &= !cx.config.makes(Mistake::LocksLost);
        self
    }

    /// Applies the participant's rules with a mistake enabled.
    pub(super) fn rule_with(
        &mut self,
        mistake: Mistake,
        cx: Cx<'_>,
        input: Input<Message, Wait>,
        out: &mut Out,
    ) {
        use participant::State;
        match (mistake, self.state, &input) {
            (Mistake::AbortsInDoubt, State::Ready, Input::Timeout(_)) => {
                out.cite(Clause::InDoubt);
                return self.abort(cx, out);
            }
            (Mistake::CommitsInDoubt, State::Ready, Input::Timeout(_)) => {
                out.cite(Clause::InDoubt);
                return self.commit(cx, out);
            }
            (Mistake::AcksUnknown, State::Unknown, Input::Message { from, message: Commit }) => {
                out.cite(Clause::UnknownCommit);
                return self.acknowledge(cx, *from, Decision::Commit, out);
            }
            (Mistake::AcksUnknown, State::Restarting, Input::Message { from, message: Commit }) => {
                out.cite(Clause::StillRecovering);
                return self.acknowledge(cx, *from, Decision::Commit, out);
            }
            _ => {}
        }

        self.rule(cx, input, out);

        let effects = out.effects_mut();
        let prepares = effects.iter().position(|effect| *effect == Effect::Force(Record::Prepared));
        match (mistake, prepares) {
            // The effect after the forced write is the YES vote.
            (Mistake::YesBeforeForce, Some(place)) => effects.swap(place, place + 1),
            (Mistake::AckBeforeForce, _) => force_commit_last(out),
            // These mistakes need a timeout, which is not otherwise armed when there is no
            // termination protocol.
            (Mistake::AbortsInDoubt | Mistake::CommitsInDoubt, Some(_))
                if !cx.config.inquires() =>
            {
                out.arm(Wait::Decision);
            }
            _ => {}
        }
    }
}

/// Moves the forced write of a commit record, if there is one, behind the messages that rely on it.
fn force_commit_last(out: &mut Out) {
    let effects = out.effects_mut();
    let is_commit = |effect: &_| matches!(effect, Effect::Force(Record::Commit(_)));
    if let Some(place) = effects.iter().position(is_commit) {
        effects[place..].rotate_left(1);
    }
}
