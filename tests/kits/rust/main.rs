//! Two-phase commit that recovers from crashes and lost messages.

mod coordinator;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use coordinator::typed::commit::{AtomicCommit, Outcome, Work};
use coordinator::typed::{self, Decision, Node, Process, Protocol, role, serve};

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Message {
        VoteReq => "voting",
        Yes => "vote yes",
        No => "vote no",
        Commit => "decision",
        Abort => "decision",
        Ack => "acknowledgement",
        Inquiry => "recovery",
    }
}

records! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Record {
        Prepare => "prepare",
        Commit => "decision",
        Abort => "decision",
        End => "end",
    }
}

timers! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Timer {
        /// The coordinator's timer.
        Replies => 1,
        /// A participant's timer.
        Silence => 2,
    }
}

struct TwoPhaseCommit;

impl Protocol for TwoPhaseCommit {
    const NAME: &str = "Two-phase commit";

    type Judge = AtomicCommit;
    type Message = Message;
    type Record = Record;
    type Timer = Timer;
}

type Context = typed::Context<TwoPhaseCommit>;

states! {
    /// The state of the coordinator.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        Initial => "not involved, presumes abort",
        Wait => "undecided",
        Commit => "decided commit, keeps",
        Abort => "decided abort, keeps",
        End => "not involved, presumes abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Coordinator {
    state: Phase,
    /// The participants that have not replied yet.
    missing: BTreeSet<Node>,
}

impl Process for Coordinator {
    const ROLE: &str = "coordinator";

    type Protocol = TwoPhaseCommit;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        match log.last() {
            Some(Record::End) => self.state = Phase::End,
            Some(Record::Commit) => self.resume(cx, Phase::Commit),
            Some(Record::Abort) => self.resume(cx, Phase::Abort),
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.begin_round(cx, Phase::Wait, Message::VoteReq);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::Yes, Phase::Wait) => {
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    self.decide(cx, Decision::Commit);
                }
            }
            (Message::No, Phase::Wait) => self.decide(cx, Decision::Abort),
            (Message::Ack, Phase::Commit | Phase::Abort) => {
                self.missing.remove(&src);
                if self.missing.is_empty() {
                    cx.disarm(Timer::Replies);
                    cx.append(Record::End);
                    self.state = Phase::End;
                }
            }
            (Message::Inquiry, state) if state != Phase::Wait => cx.send(src, self.decision()),
            _ => {}
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        match self.state {
            Phase::Wait => self.decide(cx, Decision::Abort),
            Phase::Commit | Phase::Abort => self.repeat_decision(cx),
            Phase::Initial | Phase::End => {}
        }
    }

    fn awaits(&self, _cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        self.missing.clone()
    }
}

impl Coordinator {
    fn decide(&mut self, cx: &mut Context, decision: Decision) {
        cx.force(record_of(decision));
        match decision {
            Decision::Commit => self.begin_round(cx, Phase::Commit, Message::Commit),
            Decision::Abort => self.begin_round(cx, Phase::Abort, Message::Abort),
        }
    }

    fn begin_round(&mut self, cx: &mut Context, state: Phase, message: Message) {
        self.state = state;
        self.missing = cx.participants();
        cx.send(cx.participants(), message);
        cx.arm(Timer::Replies);
    }

    fn resume(&mut self, cx: &mut Context, state: Phase) {
        self.state = state;
        self.missing = cx.participants();
        self.repeat_decision(cx);
    }

    fn repeat_decision(&self, cx: &mut Context) {
        cx.resend(&self.missing, self.decision());
        cx.rearm(Timer::Replies);
    }

    fn decision(&self) -> Message {
        if self.state == Phase::Commit { Message::Commit } else { Message::Abort }
    }
}

states! {
    /// The state of a participant.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum State {
        /// Has no work, because it has not started or has crashed.
        #[default]
        Unknown => "decided abort",
        Initial => "undecided, locks",
        Ready => "in doubt, locks",
        Committed => "decided commit",
        Aborted => "decided abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Participant {
    state: State,
}

impl Process for Participant {
    const ROLE: &str = "participant";

    type Protocol = TwoPhaseCommit;
    type State = State;

    fn state(&self) -> State {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        match log.last() {
            Some(Record::Commit) => self.state = State::Committed,
            Some(Record::Abort) => self.state = State::Aborted,
            Some(Record::Prepare) => {
                self.state = State::Ready;
                ask(cx);
            }
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.state = State::Initial;
        cx.arm(Timer::Silence);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        match (message, self.state) {
            (Message::VoteReq, State::Initial) => cx.perform(Work::Prepare),
            (Message::VoteReq, State::Unknown | State::Aborted) => cx.send(src, Message::No),
            (Message::Commit, _) => self.acknowledge(cx, src, Decision::Commit),
            (Message::Abort, _) => self.acknowledge(cx, src, Decision::Abort),
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, _work: Work, outcome: Outcome) {
        if self.state != State::Initial {
            return; // It has aborted while preparing.
        }

        if outcome == Outcome::Yes {
            cx.force(Record::Prepare);
            cx.send(cx.coordinator(), Message::Yes);
            self.state = State::Ready;
            cx.arm(Timer::Silence);
        } else {
            self.finish(cx, Decision::Abort);
            cx.send(cx.coordinator(), Message::No);
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, _again: bool) {
        match self.state {
            State::Initial => self.finish(cx, Decision::Abort),
            State::Ready => ask(cx),
            _ => {}
        }
    }

    fn awaits(&self, cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        BTreeSet::from([cx.coordinator()])
    }
}

impl Participant {
    fn acknowledge(&mut self, cx: &mut Context, src: Node, decision: Decision) {
        if matches!(self.state, State::Initial | State::Ready) {
            self.finish(cx, decision);
        }
        cx.send(src, Message::Ack);
    }

    fn finish(&mut self, cx: &mut Context, decision: Decision) {
        cx.disarm(Timer::Silence);
        cx.force(record_of(decision));
        self.state = match decision {
            Decision::Commit => State::Committed,
            Decision::Abort => State::Aborted,
        };
    }
}

fn ask(cx: &mut Context) {
    cx.send(cx.coordinator(), Message::Inquiry);
    cx.rearm(Timer::Silence);
}

fn record_of(decision: Decision) -> Record {
    match decision {
        Decision::Commit => Record::Commit,
        Decision::Abort => Record::Abort,
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Coordinator>(), role::<Participant>()])
}
