//! A saga whose orchestrator recovers from its log.

mod coordinator;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use coordinator::typed::saga::{Outcome, Saga, Work};
use coordinator::typed::{self, Node, Process, Protocol, role, serve};

messages! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Message {
        Do { step: usize } => "forward",
        Done { step: usize } => "forward",
        Refused { step: usize } => "forward",
        Undo { step: usize } => "compensation",
        Undone { step: usize } => "compensation",
    }
}

records! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Record {
        Executing { step: usize } => "progress",
        Compensating { step: usize } => "progress",
        Completed => "progress",
        Compensated => "progress",
        Did { step: usize } => "applies",
        Refused { step: usize } => "refuses",
        Undid { step: usize } => "compensates",
        Tombstone { step: usize } => "settles",
    }
}

timers! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Timer {
        Reply => 1,
    }
}

struct OrchestratedSaga;

impl Protocol for OrchestratedSaga {
    const NAME: &str = "Orchestrated saga";

    type Judge = Saga;
    type Message = Message;
    type Record = Record;
    type Timer = Timer;
}

type Context = typed::Context<OrchestratedSaga>;

states! {
    /// The state of the orchestrator.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum Phase {
        #[default]
        Pending => "undecided",
        Executing => "undecided",
        Compensating => "undecided",
        Completed => "decided commit",
        Compensated => "decided abort",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Orchestrator {
    state: Phase,
    /// The step whose reply is awaited.
    step: usize,
}

impl Process for Orchestrator {
    const ROLE: &str = "orchestrator";

    type Protocol = OrchestratedSaga;
    type State = Phase;

    fn state(&self) -> Phase {
        self.state
    }

    fn on_boot(&mut self, cx: &mut Context, log: &[Record]) {
        match log.last() {
            Some(&Record::Executing { step }) => self.begin(cx, Phase::Executing, step),
            Some(&Record::Compensating { step }) => self.begin(cx, Phase::Compensating, step),
            Some(Record::Completed) => self.state = Phase::Completed,
            Some(Record::Compensated) => self.state = Phase::Compensated,
            _ => {}
        }
    }

    fn on_start(&mut self, cx: &mut Context) {
        self.execute(cx, 0);
    }

    fn on_message(&mut self, cx: &mut Context, _src: Node, message: Message) {
        match (message, self.state) {
            (Message::Done { step }, Phase::Executing) if step == self.step => {
                self.execute(cx, step + 1);
            }
            (Message::Refused { step }, Phase::Executing) if step == self.step => {
                // A refused step has changed nothing, so it needs no compensation.
                self.compensate(cx, step.checked_sub(1));
            }
            (Message::Undone { step }, Phase::Compensating) if step == self.step => {
                self.compensate(cx, step.checked_sub(1));
            }
            _ => {} // A late reply to an earlier command.
        }
    }

    fn on_timeout(&mut self, cx: &mut Context, _timer: Timer, again: bool) {
        if self.state == Phase::Executing && again {
            // The step may have run even though no reply arrived.
            self.compensate(cx, Some(self.step));
        } else {
            cx.resend(cx.services()[self.step], self.command());
            cx.rearm(Timer::Reply);
        }
    }

    fn awaits(&self, cx: &Context, _timer: Timer) -> BTreeSet<Node> {
        BTreeSet::from([cx.services()[self.step]])
    }
}

impl Orchestrator {
    fn execute(&mut self, cx: &mut Context, step: usize) {
        if step == cx.services().len() {
            cx.force(Record::Completed);
            self.finish(cx, Phase::Completed);
        } else {
            cx.force(Record::Executing { step });
            self.begin(cx, Phase::Executing, step);
        }
    }

    /// Undoes `step`, or ends the saga if no step is left.
    fn compensate(&mut self, cx: &mut Context, step: Option<usize>) {
        if let Some(step) = step {
            cx.force(Record::Compensating { step });
            self.begin(cx, Phase::Compensating, step);
        } else {
            cx.force(Record::Compensated);
            self.finish(cx, Phase::Compensated);
        }
    }

    fn begin(&mut self, cx: &mut Context, state: Phase, step: usize) {
        self.state = state;
        self.step = step;
        cx.send(cx.services()[step], self.command());
        cx.arm(Timer::Reply);
    }

    /// Returns the command whose reply is awaited.
    fn command(&self) -> Message {
        match self.state {
            Phase::Executing => Message::Do { step: self.step },
            _ => Message::Undo { step: self.step },
        }
    }

    fn finish(&mut self, cx: &mut Context, state: Phase) {
        self.state = state;
        cx.disarm(Timer::Reply);
    }
}

states! {
    /// The state of a service.
    #[derive(Clone, Copy, Debug, Default, PartialEq)]
    enum State {
        #[default]
        Idle => "not involved",
        Working => "not involved",
        Done => "not involved",
        Refused => "not involved",
        Undoing => "not involved",
        Undone => "not involved",
        /// UNDO arrived before the step ran.
        Cancelled => "not involved",
    }
}

#[derive(Debug, Default, Serialize, Deserialize)]
struct Service {
    state: State,
}

impl Process for Service {
    const ROLE: &str = "service";

    type Protocol = OrchestratedSaga;
    type State = State;

    fn state(&self) -> State {
        self.state
    }

    fn on_boot(&mut self, _cx: &mut Context, log: &[Record]) {
        if let Some(&record) = log.last() {
            self.apply(record);
        }
    }

    fn on_message(&mut self, cx: &mut Context, _src: Node, message: Message) {
        // A busy service ignores commands. The orchestrator will retry.
        match message {
            Message::Do { step } => self.run(cx, step),
            Message::Undo { step } => self.undo(cx, step),
            _ => {}
        }
    }

    fn on_finished(&mut self, cx: &mut Context, work: Work, outcome: Outcome) {
        match (work, outcome) {
            (Work::Step(_), Outcome::Failed) => self.state = State::Idle,
            (Work::Compensate(_), Outcome::Failed) => self.state = State::Done,
            (Work::Compensate(step), _) => {
                self.save_and_reply(cx, Record::Undid { step }, Message::Undone { step });
            }
            (Work::Step(step), Outcome::Refused) => {
                self.save_and_reply(cx, Record::Refused { step }, Message::Refused { step });
            }
            (Work::Step(step), Outcome::Done) => {
                self.save_and_reply(cx, Record::Did { step }, Message::Done { step });
            }
        }
    }
}

impl Service {
    fn run(&mut self, cx: &mut Context, step: usize) {
        match self.state {
            State::Idle => {
                self.state = State::Working;
                cx.perform(Work::Step(step));
            }
            State::Done => cx.resend(cx.orchestrator(), Message::Done { step }),
            State::Refused | State::Undone | State::Cancelled => {
                cx.resend(cx.orchestrator(), Message::Refused { step });
            }
            _ => {}
        }
    }

    fn undo(&mut self, cx: &mut Context, step: usize) {
        let undone = Message::Undone { step };
        match self.state {
            State::Done => {
                self.state = State::Undoing;
                cx.perform(Work::Compensate(step));
            }
            // The tombstone stops a late DO.
            State::Idle => self.save_and_reply(cx, Record::Tombstone { step }, undone),
            State::Refused | State::Undone | State::Cancelled => {
                cx.resend(cx.orchestrator(), undone);
            }
            _ => {}
        }
    }

    fn save_and_reply(&mut self, cx: &mut Context, record: Record, reply: Message) {
        cx.force(record);
        self.apply(record);
        cx.send(cx.orchestrator(), reply);
    }

    /// Enters the state that follows a record.
    fn apply(&mut self, record: Record) {
        match record {
            Record::Did { .. } => self.state = State::Done,
            Record::Refused { .. } => self.state = State::Refused,
            Record::Undid { .. } => self.state = State::Undone,
            Record::Tombstone { .. } => self.state = State::Cancelled,
            _ => {}
        }
    }
}

fn main() -> std::io::Result<()> {
    serve(source!(), [role::<Orchestrator>(), role::<Service>()])
}
