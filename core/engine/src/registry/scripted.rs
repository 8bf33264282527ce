//! Runs a Lab program as a protocol, by translating inputs and effects between the simulator and
//! the program.
//!
//! A program can have a runtime error, such as a subtraction with a negative result. The process is
//! then *broken*: it stops handling input until it restarts. A [`Note`] reports the source line and
//! the cause to observers, because a correct program has no runtime errors.

use alloc::{
    borrow::Cow,
    string::{String, ToString},
    sync::Arc,
    vec::Vec,
};
use core::hash::{Hash, Hasher};

use coordinator_lab::{self as lab, Position};
use coordinator_protocols::protocol::{
    self, Fact, FactValue, Input, MessageInfo, Names, Note, OutcomeStatus, Phase, Positions,
    Process, ProcessId, ProcessSet, Protocol, ProtocolInfo, Purpose, RecordInfo, Setup, Status,
    Timer, Work, WorkOutcome,
};

use crate::program::{ANY_PROGRAM, SetupExt, decision_of, vote_of};

/// The protocol that runs any Lab program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Scripted;

type Cx<'a> = protocol::Context<'a, Scripted>;
type Out = protocol::Outbox<Scripted>;

/// A message or log record, with its name, kind and source line.
#[derive(Clone, Debug)]
pub struct Described<T, K> {
    value: T,
    name: Arc<str>,
    kind: K,
    /// The source line of the statement that produced it.
    line: u32,
}

/// A message between processes.
pub type Message = Described<lab::Message, (Phase, Option<WorkOutcome>)>;
/// The log records of the protocol.
pub type Record = Described<lab::Record, Purpose>;

// Only the value is compared: it determines the name and kind, and the source line does not affect
// any process.
impl<T: PartialEq, K> PartialEq for Described<T, K> {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

impl<T: Eq, K> Eq for Described<T, K> {}

impl<T: Hash, K> Hash for Described<T, K> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.value.hash(state);
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Owned(self.name.as_ref().into())
    }

    fn phase(&self) -> Phase {
        self.kind.0
    }

    fn vote(&self) -> Option<WorkOutcome> {
        self.kind.1
    }

    fn line(&self) -> Option<u32> {
        Some(self.line)
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Owned(self.name.as_ref().into())
    }

    fn purpose(&self) -> Purpose {
        self.kind
    }

    fn line(&self) -> Option<u32> {
        Some(self.line)
    }
}

impl protocol::Machine for Scripted {
    type Config = ();
    type Node = lab::Node;
    type Message = Message;
    type Record = Record;
    type Timer = u8;

    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> lab::Node {
        let mut effects = lab::Outbox::new();
        let node = source(cx).boot(&cast(cx), &log_to(log), &mut effects);

        // A process that boots with an empty log must have no effects until the transaction starts.
        if !log.is_empty() {
            emit(cx, effects, out);
            tell_failure(&node, out);
        }
        node
    }

    fn step(cx: Cx<'_>, node: &mut lab::Node, input: Input<Message, u8>, out: &mut Out) {
        let begins = matches!(input, Input::Start);
        if node.failure().is_some() {
            if begins {
                tell_failure(node, out);
            }
            return;
        }

        let mut effects = lab::Outbox::new();
        source(cx).step(&cast(cx), node, input_to(&input), &mut effects);
        emit(cx, effects, out);
        tell_failure(node, out);
    }

    fn status(cx: Cx<'_>, node: &lab::Node) -> Status {
        let program = source(cx);
        let state = program.state(node).expect("a process is in a state of its program");
        let mut facts: Vec<Fact> =
            program.facts(node).into_iter().map(|(name, value)| fact_of(cx, name, value)).collect();
        if let Some(failure) = node.failure() {
            facts.push(Fact::new("broken at", FactValue::Word(failure.to_string().into())));
        }

        status_of(state, facts)
    }

    fn awaits(cx: Cx<'_>, node: &lab::Node, timer: u8) -> ProcessSet {
        ProcessSet::from_bits(source(cx).awaits(&cast(cx), node, timer).0)
    }

    fn rename_node(node: &mut lab::Node, names: &Names) {
        node.rename(&|process| names.of(ProcessId(process)).0);
    }
}

impl protocol::Hooks for Scripted {
    fn restart_empty(cx: Cx<'_>, node: &mut lab::Node, out: &mut Out) {
        if node.failure().is_none() {
            let mut effects = lab::Outbox::new();
            source(cx).step(&cast(cx), node, lab::Input::EmptyRestart, &mut effects);
            emit(cx, effects, out);
            tell_failure(node, out);
        }
    }

    fn take_passed_states(cx: Cx<'_>, node: &mut lab::Node) -> Vec<Status> {
        let passed = source(cx).take_passed_states(node);
        passed.map(|state| status_of(state, Vec::new())).collect()
    }

    fn variables(cx: Cx<'_>, node: &lab::Node) -> Vec<Fact> {
        let mut roles = source(cx).roles().iter();
        let role =
            roles.find(|it| ProcessSet::from_bits(cast(cx).with_role(it.role).0).contains(cx.me));
        let variables = role.iter().flat_map(|role| &role.variables).zip(node.values());
        variables.map(|(variable, value)| fact_of(cx, &variable.name, *value)).collect()
    }

    fn reached_by_boot(cx: Cx<'_>, log: &[Record]) -> Positions {
        positions(&source(cx).reached_by_boot(&cast(cx), &log_to(log)))
    }

    fn reached_by_step(cx: Cx<'_>, node: &lab::Node, input: &Input<Message, u8>) -> Positions {
        positions(&source(cx).reached_by_step(&cast(cx), node, input_to(input)))
    }
}

fn positions(reached: &lab::Reached) -> Positions {
    reached.iter().map(|at| (at.line, at.column)).collect()
}

impl Protocol for Scripted {
    const INFO: ProtocolInfo = ANY_PROGRAM;

    /// Returns no processes, because they depend on the program (`Program::processes`).
    fn processes((): &(), _participants: u8) -> Vec<Process> {
        Vec::new()
    }

    fn interchangeable(setup: &Setup) -> bool {
        setup.lab().is_some_and(lab::Program::interchangeable)
    }

    // The display names of messages and records are not updated. No process reads them, and a
    // search replays each run that it reports.
    fn rename_message(message: &mut Message, names: &Names) {
        message.value.rename(&|process| names.of(ProcessId(process)).0);
    }

    fn rename_record(record: &mut Record, names: &Names) {
        record.value.rename(&|process| names.of(ProcessId(process)).0);
    }
}

fn source(cx: Cx<'_>) -> &lab::Program {
    cx.setup.lab().expect("no scenario is built without its program")
}

/// Returns the assignment of roles that is passed to the program.
fn cast(cx: Cx<'_>) -> lab::Context {
    cx.setup.lab_context(cx.me)
}

fn emit(cx: Cx<'_>, effects: lab::Outbox, out: &mut Out) {
    for lab::Emitted { effect, at: Position { line, .. } } in effects {
        match effect {
            lab::Effect::Send { to, message, again } => {
                let (to, message) = (ProcessId(to), sent(cx, message, line));
                if again {
                    out.repeat(ProcessSet::one(to), &message);
                } else {
                    out.send(to, message);
                }
            }
            lab::Effect::Force(record) => out.force(written(cx, record, line)),
            lab::Effect::Append(record) => out.append(written(cx, record, line)),
            lab::Effect::Perform(work) => out.perform(work_of(work)),
            lab::Effect::Arm { timer, attempt } => out.arm(Timer { kind: timer, attempt }),
            lab::Effect::Disarm(timer) => out.disarm(timer),
            lab::Effect::Note(note) => out.note(note_of(note)),
        }
    }
    out.shift_broadcasts(cx.setup);
}

fn fact_of(cx: Cx<'_>, name: &str, value: lab::Value) -> Fact {
    let value = match value {
        lab::Value::Number(number) => FactValue::Number(number),
        lab::Value::Process(process) => FactValue::Processes(ProcessSet::one(ProcessId(process))),
        lab::Value::Processes(lab::Processes::NONE) => FactValue::Word("{}".into()),
        lab::Value::Processes(set) => FactValue::Processes(ProcessSet::from_bits(set.0)),
        lab::Value::Truth(_) | lab::Value::Word(_) => {
            FactValue::Word(source(cx).value_text(value, &|id| process_name(cx, id)).into())
        }
    };
    Fact { name: Cow::Owned(name.into()), value }
}

fn process_name(cx: Cx<'_>, process: u8) -> String {
    cx.setup.name(ProcessId(process)).into()
}

fn sent(cx: Cx<'_>, value: lab::Message, line: u32) -> Message {
    let program = source(cx);
    let declared = &program.messages()[usize::from(value.declaration)];
    let phase = match declared.phase {
        lab::Phase::Request => Phase::Request,
        lab::Phase::Voting => Phase::Voting,
        lab::Phase::PreCommit => Phase::PreCommit,
        lab::Phase::Forward => Phase::Forward,
        lab::Phase::Compensation => Phase::Compensation,
        lab::Phase::Decision => Phase::Decision,
        lab::Phase::Acknowledgement => Phase::Acknowledgement,
        lab::Phase::Recovery => Phase::Recovery,
        lab::Phase::Receipt => Phase::Receipt,
    };
    let vote = declared.vote.map(vote_of);

    let name = program.message_text(&value, &|id| process_name(cx, id)).into();
    Described { value, name, kind: (phase, vote), line }
}

fn written(cx: Cx<'_>, value: lab::Record, line: u32) -> Record {
    let program = source(cx);
    let kind = match program.records()[usize::from(value.declaration)].purpose {
        lab::Purpose::Begin => Purpose::Begin,
        lab::Purpose::Prepare => Purpose::Prepare,
        lab::Purpose::Decision => Purpose::Decision,
        lab::Purpose::End => Purpose::End,
        lab::Purpose::PreCommit => Purpose::PreCommit,
        lab::Purpose::Accept => Purpose::Accept,
        lab::Purpose::Promise => Purpose::Promise,
        lab::Purpose::Progress => Purpose::Progress,
        lab::Purpose::Receipt => Purpose::Receipt,
        lab::Purpose::Applies
        | lab::Purpose::Compensates
        | lab::Purpose::Refuses
        | lab::Purpose::Settles
        | lab::Purpose::Reserves
        | lab::Purpose::Releases => Purpose::Effect,
    };

    let name = program.record_text(&value, &|id| process_name(cx, id)).into();
    Described { value, name, kind, line }
}

fn status_of(state: &lab::StateInfo, facts: Vec<Fact>) -> Status {
    let outcome_status = match state.standing {
        lab::Standing::Undecided | lab::Standing::Parked => OutcomeStatus::Undecided,
        lab::Standing::InDoubt => OutcomeStatus::InDoubt,
        lab::Standing::Decided(decision) => OutcomeStatus::Decided(decision_of(decision)),
        lab::Standing::NotInvolved => OutcomeStatus::NotInvolved,
    };
    Status { state: Cow::Owned(state.name.clone()), outcome_status, locks: state.locks, facts }
}

fn tell_failure(node: &lab::Node, out: &mut Out) {
    if let Some(lab::Failure { at, reason }) = node.failure() {
        out.note(Note::Broken { line: at.line, column: at.column, why: reason.sentence() });
    }
}

const fn work_of(work: lab::Work) -> Work {
    match work {
        lab::Work::Prepare => Work::Prepare,
        lab::Work::Step(step) => Work::Step(step),
        lab::Work::Compensate(step) => Work::Compensate(step),
    }
}

fn log_to(log: &[Record]) -> Vec<lab::Record> {
    log.iter().map(|record| record.value.clone()).collect()
}

const fn input_to(input: &Input<Message, u8>) -> lab::Input<'_> {
    match input {
        Input::Start => lab::Input::Start,
        Input::Message { from, message } => {
            lab::Input::Message { from: from.0, message: &message.value }
        }
        Input::Finished { work, outcome } => {
            lab::Input::Finished { work: work_to(*work), outcome: outcome_to(*outcome) }
        }
        Input::Timeout(Timer { kind, attempt }) => {
            lab::Input::Timeout { timer: *kind, attempt: *attempt }
        }
    }
}

const fn work_to(work: Work) -> lab::Work {
    match work {
        Work::Prepare => lab::Work::Prepare,
        Work::Step(step) => lab::Work::Step(step),
        Work::Compensate(step) => lab::Work::Compensate(step),
    }
}

const fn outcome_to(outcome: WorkOutcome) -> lab::Outcome {
    match outcome {
        WorkOutcome::Done => lab::Outcome::Done,
        WorkOutcome::Refused => lab::Outcome::Refused,
        WorkOutcome::ReadOnly => lab::Outcome::ReadOnly,
        WorkOutcome::Failed => lab::Outcome::Failed,
    }
}

/// Converts a Lab note. A program has only one saga or transaction.
const fn note_of(note: lab::Note) -> Note {
    match note {
        lab::Note::Applied(step) => Note::Applied { saga: 0, step },
        lab::Note::Compensated(step) => Note::Compensated { saga: 0, step },
        lab::Note::Settled(step) => Note::Settled { saga: 0, step },
        lab::Note::Refused(step) => Note::Refused { saga: 0, step },
        lab::Note::Reserved(step) => Note::Marked { saga: 0, step },
        lab::Note::Released(step) => Note::Unmarked { saga: 0, step },
        lab::Note::Parked => Note::Parked { saga: 0 },
        lab::Note::Ended(decision) => {
            Note::Ended { transaction: 0, decision: decision_of(decision) }
        }
        lab::Note::Keeps => Note::Keeps,
        lab::Note::Forgot(decision) => Note::Forgot { presumption: decision_of(decision) },
    }
}
