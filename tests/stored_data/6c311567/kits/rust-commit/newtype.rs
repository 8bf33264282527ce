//! A solution of task 1 with public enums, whose coordinator has no named fields. Frozen: do not edit.

mod coordinator;

use serde::{Deserialize, Serialize};

use coordinator::typed::commit::{AtomicCommit, Outcome, Work};
use coordinator::typed::{self, Decision, Node, Process, Protocol, role, serve};

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    pub enum Message {
        VoteReq => "voting",
        Yes => "vote yes",
        No => "vote no",
        Commit => "decision",
        Abort => "decision",
        Ack => "acknowledgement",
    }
}

struct TwoPhaseCommit;

impl Protocol for TwoPhaseCommit {
    const NAME: &str = "Two-phase commit";

    type Judge = AtomicCommit;
    type Message = Message;
    type Record = typed::Never;
    type Timer = typed::Never;
}

type Context = typed::Context<TwoPhaseCommit>;

states! {
    /// The state of the coordinator.
    #[derive(Clone, Debug, Default, PartialEq)]
    pub enum Phase {
        #[default]
        Initial => "not involved, presumes abort",
        Wait(Vec<Node>) => "undecided",
        Commit { left: usize } => "decided commit, keeps",
        Abort { left: usize } => "decided abort, keeps",
        End => "not involved, presumes abort",
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Coordinator(Phase);

impl Process for Coordinator {
    const ROLE: &str = "coordinator";
    type Protocol = TwoPhaseCommit;
    type State = Phase;

    fn state(&self) -> Phase {
        self.0.clone()
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.0 = Phase::Wait(Vec::new());
        cx.send(cx.participants().iter().rev(), Message::VoteReq);
    }

    fn on_message(&mut self, cx: &mut Context, src: Node, message: Message) {
        let left = cx.participants().len();
        self.0 = match (std::mem::take(&mut self.0), message) {
            (Phase::Wait(yes), Message::Yes) if yes.len() + 1 == left => {
                cx.send(cx.participants(), Message::Commit);
                Phase::Commit { left }
            }
            (Phase::Wait(yes), Message::Yes) => Phase::Wait([yes, vec![src]].concat()),
            (Phase::Wait(_), Message::No) => {
                cx.send(cx.participants(), Message::Abort);
                Phase::Abort { left }
            }
            (Phase::Commit { left: 1 } | Phase::Abort { left: 1 }, Message::Ack) => Phase::End,
            (Phase::Commit { left }, Message::Ack) => Phase::Commit { left: left - 1 },
            (Phase::Abort { left }, Message::Ack) => Phase::Abort { left: left - 1 },
            (same, _) => same,
        };
    }
}

states! {
    /// The state of a participant.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    pub enum State {
        /// Has no work, because it has not started or has crashed.
        #[default]
        Unknown => "decided abort",
        Initial => "undecided, locks",
        Ready => "in doubt, locks",
        Committed => "decided commit",
        Aborted => "decided abort",
    }
}

#[derive(Default, Serialize, Deserialize)]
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

    fn on_start(&mut self, _cx: &mut Context) {
        self.state = State::Initial;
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
            cx.send(cx.coordinator(), Message::Yes);
            self.state = State::Ready;
        } else {
            self.finish(Decision::Abort);
            cx.send(cx.coordinator(), Message::No);
        }
    }
}

impl Participant {
    fn acknowledge(&mut self, cx: &mut Context, src: Node, decision: Decision) {
        if matches!(self.state, State::Initial | State::Ready) {
            self.finish(decision);
        }
        cx.send(src, Message::Ack);
    }

    fn finish(&mut self, decision: Decision) {
        self.state = match decision {
            Decision::Commit => State::Committed,
            Decision::Abort => State::Aborted,
        };
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Coordinator>(), role::<Participant>()])
}
