//! What users write, as stored in a scenario: a Lab program, a program in another language, a saga
//! workflow, a service design or a script with values.
//!
//! To [`crate::protocol`], each of them is an opaque [`Program`]. This module creates those
//! handles, and adds the methods that look inside them to [`Program`] and to
//! [`Setup`](crate::protocol::Setup).

mod declarations;
mod design;
mod external;
mod kind;
mod script;
mod spelling;
pub mod wire;
mod workflow;
pub mod workload;

use alloc::{
    borrow::Cow,
    boxed::Box,
    format,
    string::{String, ToString},
    vec::Vec,
};
use core::any::Any;

use coordinator_lab::{self as lab, Diagnostic, Judge};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};

use crate::protocol::{
    BROADCAST_SHIFT, Costs, Decision, Process, Program, ProgramData, ProtocolFamily, ProtocolInfo,
    REFUSALS, Role, TimerInfo, Variant, WorkOutcome, WorkOutcomeInfo,
};
pub(crate) use declarations::AttemptHorizons;
use declarations::Queries;
pub(crate) use design::{ANY_DESIGN, DESIGN, MAX_DESIGN_STEPS, Schedule, Scheduled, Turn};
pub(crate) use kind::RunKind;
pub use wire::ProgramSource;
use wire::{External, Recording};
pub(crate) use workflow::{ANY_WORKFLOW, Decisions, Plan};
pub use workload::{Workload, WorkloadError};

/// The data behind every [`Program`].
struct Checked {
    program: lab::Program,
    info: ProtocolInfo,
    /// Compresses the source for a link. A pointer, so that code that only passes programs on does
    /// not link the compressor.
    pack: fn(&str) -> Vec<u8>,
    queries: Queries,
    content: Content,
}

/// The data of one kind of program.
enum Content {
    Lab,
    External(Box<External>),
    /// A [`workflow::Plan`]. Its type is hidden, so that code that creates another kind of program
    /// does not link its destructor.
    Workflow(Box<dyn Any + Send + Sync>),
    /// A [`script::Stored`], hidden for the same reason.
    Workload(Box<dyn Any + Send + Sync>),
    /// A [`design::Scheduled`], hidden for the same reason.
    Design(Box<dyn Any + Send + Sync>),
}

impl Checked {
    fn kind(&self) -> RunKind<'_> {
        const MATCHES: &str = "each variant of `Content` holds the type that it documents";

        match &self.content {
            Content::Lab => RunKind::Lab,
            Content::External(external) => RunKind::External(external),
            Content::Workflow(plan) => RunKind::Workflow(plan.downcast_ref().expect(MATCHES)),
            Content::Workload(_) => RunKind::BuiltIn,
            Content::Design(design) => RunKind::Design(design.downcast_ref().expect(MATCHES)),
        }
    }
}

impl ProgramData for Checked {
    fn name(&self) -> &str {
        self.program.name()
    }

    fn text(&self) -> &str {
        match self.kind() {
            RunKind::Lab => self.program.source(),
            RunKind::External(external) => &external.text,
            RunKind::Workflow(plan) => &plan.text,
            RunKind::Design(design) => &design.text,
            RunKind::BuiltIn | RunKind::Custom => {
                self.stored_workload().map_or("", |workload| &workload.text)
            }
        }
    }

    fn info(&self) -> &ProtocolInfo {
        &self.info
    }

    fn is_connected(&self) -> bool {
        matches!(&self.content, Content::External(external) if !external.is_recording)
    }
}

/// The compression level for links. Sources are short, so the maximum is affordable.
const COMPRESSION: u8 = 10;
/// The number of acceptors in a program that declares them: enough to tolerate one crash.
const ACCEPTORS: u8 = 3;

/// The protocol id of all Lab programs.
pub(crate) const BY_PROGRAM: &str = "lab";

/// The metadata common to all programs.
pub(crate) const ANY_PROGRAM: ProtocolInfo = ProtocolInfo {
    id: BY_PROGRAM,
    name: "Protocol from the Lab",
    about: "A protocol defined by a Lab program.",
    source: "The program text included in this run.",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, \
                  delayed and reordered.",
    how_it_fails: "Run a search to find out how this protocol can fail.",
    options: &[REFUSALS, BROADCAST_SHIFT],
    variants: &[Variant { id: BY_PROGRAM, name: "Protocol from the Lab", set: &[] }],
    costs: |_| Costs::without("There are no published cost formulas for a Lab program."),
    ..ProtocolInfo::CUSTOM
};

/// The votes of a program that supports read-only participants.
const VOTES_AND_READ: [WorkOutcomeInfo; 3] = [
    WorkOutcomeInfo::VOTES[0],
    WorkOutcomeInfo::VOTES[1],
    WorkOutcomeInfo { outcome: WorkOutcome::ReadOnly, name: "READ" },
];

/// The possible results of a saga step.
const STEPS: [WorkOutcomeInfo; 2] = [
    WorkOutcomeInfo { outcome: WorkOutcome::Done, name: "done" },
    WorkOutcomeInfo { outcome: WorkOutcome::Refused, name: "refused" },
];

impl Program {
    /// Parses and checks a source. Line endings are converted to LF and a final one is added, so
    /// that the source survives a round trip through a file unchanged.
    ///
    /// # Errors
    /// Returns all diagnostics, in source order.
    pub fn parse(text: &str) -> Result<Self, Vec<Diagnostic>> {
        let lines: String = text.trim_end().lines().flat_map(|line| [line, "\n"]).collect();
        lab::Program::parse(&lines).map(Self::new)
    }

    /// Returns this program with a different set of properties to check.
    ///
    /// # Errors
    /// If the source lacks something that those properties require.
    pub fn judged_as(&self, judge: Judge) -> Result<Self, Vec<Diagnostic>> {
        self.checked().judged_as(judge).map(Self::new)
    }

    /// Returns a copy of this program in which one log write is removed or made lazy.
    pub fn with_saving(&self, write: usize, saving: lab::Saving) -> Result<Self, Vec<Diagnostic>> {
        self.checked().with_saving(write, saving).map(Self::new)
    }

    /// Prepares a checked program for simulation.
    fn new(program: lab::Program) -> Self {
        Self::with_info(info(&program), program, Content::Lab)
    }

    fn with_info(info: ProtocolInfo, program: lab::Program, content: Content) -> Self {
        let pack = |text: &str| compress_to_vec(text.as_bytes(), COMPRESSION);
        Self::of(Checked { program, info, pack, queries: Queries::ALL, content })
    }

    fn data(&self) -> &Checked {
        self.as_any().downcast_ref().expect("only `with_info` creates a program")
    }

    /// Parses a source, recording, workflow or design embedded in a file, and reports any error as
    /// one sentence.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        if let Some(design) = Self::read_design(text) {
            return design;
        }
        if Self::is_workflow_text(text) {
            return Self::read_workflow(text);
        }
        if text.trim_start().starts_with('{') {
            return Self::recording(text).map_err(|why| format!("`program`: {why}"));
        }
        Self::parse(text).map_err(|errors| first_error(&errors))
    }

    /// Returns the source compressed for a link (RFC 1951).
    pub(crate) fn packed(&self) -> Vec<u8> {
        (self.data().pack)(self.text())
    }

    /// Decompresses the text in a link.
    pub(crate) fn unpacked(packed: &[u8]) -> Option<String> {
        String::from_utf8(decompress_to_vec_with_limit(packed, Recording::MAX_LENGTH).ok()?).ok()
    }

    /// Returns the Lab's checked representation of the program. For any other program, it has only
    /// a name.
    pub fn checked(&self) -> &lab::Program {
        &self.data().program
    }

    /// Returns the kind of the runs that have this program.
    pub(crate) fn kind(&self) -> RunKind<'_> {
        self.data().kind()
    }

    /// Returns whether the program is written in the Lab's language.
    pub fn is_lab(&self) -> bool {
        matches!(self.data().content, Content::Lab)
    }

    fn queries(&self) -> &Queries {
        &self.data().queries
    }

    /// Returns the protocol's name as a TLA+ module name, such as `TwoPhaseCommit`.
    pub(crate) fn name_in_tla(&self) -> String {
        let words = self.checked().name().split(|char: char| !char.is_ascii_alphanumeric());
        let capital = |word: &str| [&word[..1].to_ascii_uppercase(), &word[1..]].concat();
        let name: String = words.filter(|word| !word.is_empty()).map(capital).collect();
        if name.contains(|char: char| char.is_ascii_alphabetic()) {
            name
        } else {
            "Protocol".into()
        }
    }

    /// Translates the program to a TLA+ module without its header line.
    ///
    /// # Errors
    /// Returns a sentence naming the construct that cannot be translated.
    pub(crate) fn tla(&self) -> Result<String, String> {
        if !self.is_lab() {
            return Err("Only a program in the Lab's language can be exported to TLA+.".into());
        }
        self.checked().tla().map_err(|why| why.to_string())
    }

    /// Returns the processes that run the program. A script with values has none of its own.
    pub(crate) fn processes(&self, participants: u8, transactions: u8) -> Vec<Process> {
        match self.kind() {
            RunKind::Lab => self.lab_processes(participants),
            RunKind::External(external) => {
                external.declarations.processes(participants, transactions)
            }
            RunKind::Workflow(plan) => plan.processes(),
            RunKind::Design(design) => design.processes.clone(),
            RunKind::BuiltIn | RunKind::Custom => Vec::new(),
        }
    }

    /// Returns the states that a role of the program declares.
    pub(crate) fn role_states(&self, role: Role) -> Option<Vec<&str>> {
        match self.kind() {
            RunKind::Lab => {
                let own = self.checked().roles().iter().find(|it| role_of(it.role) == role)?;
                Some(own.states.iter().map(|state| &*state.name).collect())
            }
            RunKind::External(external) => external.declarations.role_states(role),
            RunKind::Workflow(_) | RunKind::Design(_) | RunKind::BuiltIn | RunKind::Custom => None,
        }
    }

    /// Returns the leader, the participants or services, and the acceptors, omitting roles that the
    /// source does not define.
    fn lab_processes(&self, participants: u8) -> Vec<Process> {
        let is_defined =
            |role: &lab::Role| self.checked().roles().iter().any(|known| known.role == *role);

        let mut processes = Vec::new();
        for role in ROLES.into_iter().filter(is_defined) {
            let count = match role {
                lab::Role::Coordinator | lab::Role::Orchestrator => 1,
                lab::Role::Participant | lab::Role::Service => participants,
                lab::Role::Acceptor => ACCEPTORS,
            };

            for number in 1..=count {
                let host = crate::num::bounded(processes.len());
                processes.push(Process {
                    name: short_name(role, number),
                    role: role_of(role),
                    host,
                });
            }
        }
        processes
    }
}

fn short_name(role: lab::Role, number: u8) -> Cow<'static, str> {
    match role {
        lab::Role::Coordinator => "C".into(),
        lab::Role::Orchestrator => "O".into(),
        lab::Role::Participant => format!("p{number}").into(),
        lab::Role::Service => format!("s{number}").into(),
        lab::Role::Acceptor => format!("a{number}").into(),
    }
}

fn first_error(errors: &[Diagnostic]) -> String {
    match errors {
        [] => "`program` does not compile".into(),
        [only] => format!("`program`, {only}"),
        [first, more @ ..] => format!("`program`, {first} (and {} more)", more.len()),
    }
}

/// Every role of the language, in the order in which diagrams show the processes.
const ROLES: [lab::Role; 5] = [
    lab::Role::Coordinator,
    lab::Role::Orchestrator,
    lab::Role::Participant,
    lab::Role::Service,
    lab::Role::Acceptor,
];

const fn role_of(role: lab::Role) -> Role {
    match role {
        lab::Role::Coordinator => Role::Coordinator,
        lab::Role::Orchestrator => Role::Orchestrator,
        lab::Role::Participant => Role::Participant,
        lab::Role::Service => Role::Service,
        lab::Role::Acceptor => Role::Acceptor,
    }
}

pub(crate) const fn vote_of(vote: lab::Vote) -> WorkOutcome {
    match vote {
        lab::Vote::Yes => WorkOutcome::Done,
        lab::Vote::No => WorkOutcome::Refused,
        lab::Vote::Read => WorkOutcome::ReadOnly,
    }
}

pub(crate) const fn decision_of(decision: lab::Decision) -> Decision {
    match decision {
        lab::Decision::Commit => Decision::Commit,
        lab::Decision::Abort => Decision::Abort,
    }
}

fn info(program: &lab::Program) -> ProtocolInfo {
    let timer = |it: &lab::TimerInfo| TimerInfo {
        awaits: Cow::Owned(it.name.clone()),
        timeouts: it.timeouts,
    };

    let mut states: Vec<Cow<'static, str>> = Vec::new();
    for state in program.roles().iter().flat_map(|role| &role.states) {
        if !states.iter().any(|known| **known == *state.name) {
            states.push(Cow::Owned(state.name.clone()));
        }
    }

    let reads = program.votes().contains(&lab::Outcome::ReadOnly);
    let (family, outcomes): (_, &[WorkOutcomeInfo]) = match program.judge() {
        Judge::AtomicCommit if reads => (ProtocolFamily::AtomicCommit, &VOTES_AND_READ),
        Judge::AtomicCommit => (ProtocolFamily::AtomicCommit, &WorkOutcomeInfo::VOTES),
        Judge::Saga => (ProtocolFamily::Saga, &STEPS),
    };
    let timers = program.timers().iter().map(timer).collect();
    ProtocolInfo { family, outcomes, timers, states: states.into(), ..ANY_PROGRAM }
}
