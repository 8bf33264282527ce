//! A protocol that is written as a text, in the language of [`coordinator_lab`]: what a run of it carries.

use alloc::{
    borrow::Cow,
    format,
    string::{String, ToString},
    sync::Arc,
    vec::Vec,
};
use core::{
    fmt,
    hash::{Hash, Hasher},
};

pub use coordinator_lab::Reached;
use coordinator_lab::{self as lab, Diagnostic, Judge};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};

use super::{
    Costs, Process, ProtocolFamily, ProtocolInfo, Role, TimerInfo, Variant, WorkOutcome,
    WorkOutcomeInfo, declarations::Queries,
};

/// A checked program, shared by all that play it. Two are equal if their texts are.
#[derive(Clone)]
pub struct Program(Arc<Checked>);

struct Checked {
    program: lab::Program,
    info: ProtocolInfo,
    /// Compresses the text for a link. What only hands programs on does not name the code that does it.
    pack: fn(&str) -> Vec<u8>,
    queries: Queries,
}

/// How hard a text is compressed for a link: as well as it can be, since it is short.
const COMPRESSION: u8 = 10;
/// How many acceptors a program has that declares them: enough to survive the crash of one.
const ACCEPTORS: u8 = 3;

/// The id of whatever a program describes.
pub(crate) const BY_PROGRAM: &str = "lab";

/// What is so of every program.
pub(crate) const ANY_PROGRAM: ProtocolInfo = ProtocolInfo {
    id: BY_PROGRAM,
    name: "Protocol from the Lab",
    about: "A protocol defined by a Lab program.",
    source: "The source included in this run.",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, \
                  delayed and reordered.",
    how_it_fails: "Run a search to find out how it can fail.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: &[],
    variants: &[Variant { id: BY_PROGRAM, name: "Protocol from the Lab", set: &[] }],
    small_search: &[],
    timers: Cow::Borrowed(&[]),
    states: Cow::Borrowed(&[]),
    mistakes: &[],
    outcomes: &WorkOutcomeInfo::VOTES,
    script: None,
    participants: (1, 64),
    check: |_, _| Ok(()),
    describe: |_, _| {},
    costs: |_| Costs::without("There are no published cost formulas for a Lab program."),
};

/// The votes of a program that has one for participants that only read.
const VOTES_AND_READ: [WorkOutcomeInfo; 3] = [
    WorkOutcomeInfo::VOTES[0],
    WorkOutcomeInfo::VOTES[1],
    WorkOutcomeInfo { outcome: WorkOutcome::ReadOnly, name: "READ" },
];

/// How the steps of a saga may end.
const STEPS: [WorkOutcomeInfo; 2] = [
    WorkOutcomeInfo { outcome: WorkOutcome::Done, name: "done" },
    WorkOutcomeInfo { outcome: WorkOutcome::Refused, name: "refused" },
];

impl Program {
    /// Reads and checks a text. Its line ends become those of Unix, and its last line gets one, so that it stays
    /// equal to itself on its way through files.
    ///
    /// # Errors
    /// Everything that is wrong with it, in the order of the text.
    pub fn parse(text: &str) -> Result<Self, Vec<Diagnostic>> {
        let lines: String = text.trim_end().lines().flat_map(|line| [line, "\n"]).collect();
        lab::Program::parse(&lines).map(Self::new)
    }

    /// The same program judged as something else.
    ///
    /// # Errors
    /// What the text lacks to be judged so.
    pub fn judged_as(&self, judge: Judge) -> Result<Self, Vec<Diagnostic>> {
        self.checked().judged_as(judge).map(Self::new)
    }

    /// The same program with one of its writes made cheaper.
    ///
    /// # Errors
    /// As [`coordinator_lab::Program::with_saving`].
    pub fn with_saving(&self, write: usize, saving: lab::Saving) -> Result<Self, Vec<Diagnostic>> {
        self.checked().with_saving(write, saving).map(Self::new)
    }

    /// A checked program, ready to be played.
    fn new(program: lab::Program) -> Self {
        let info = info(&program);
        let pack = |text: &str| compress_to_vec(text.as_bytes(), COMPRESSION);
        Self(Arc::new(Checked { program, info, pack, queries: Queries::ALL }))
    }

    /// Reads a text that stands in a file; what is wrong with it is said in a sentence.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        Self::parse(text).map_err(|errors| match &errors[..] {
            [] => "`program` does not compile".into(),
            [only] => format!("`program`, {only}"),
            [first, more @ ..] => format!("`program`, {first} (and {} more)", more.len()),
        })
    }

    /// The text as a link has it, compressed as by RFC 1951.
    pub(crate) fn packed(&self) -> Vec<u8> {
        (self.0.pack)(self.text())
    }

    /// Reads the text of a link; nothing if that fails, as for one in a later version of the language.
    pub(crate) fn unpacked(packed: &[u8]) -> Option<Self> {
        let text = decompress_to_vec_with_limit(packed, lab::Program::MAX_LENGTH).ok()?;
        Self::parse(&String::from_utf8(text).ok()?).ok()
    }

    /// The text.
    pub fn text(&self) -> &str {
        self.checked().source()
    }

    /// The program as its language knows it.
    pub fn checked(&self) -> &lab::Program {
        &self.0.program
    }

    pub(super) fn queries(&self) -> &Queries {
        &self.0.queries
    }

    /// What is to be known about it.
    pub fn info(&self) -> &ProtocolInfo {
        &self.0.info
    }

    /// The name of the protocol as that of a TLA+ module: `TwoPhaseCommit`.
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

    /// The program as a TLA+ module, without its first line.
    ///
    /// # Errors
    /// What in the text is not written in TLA+, as a sentence.
    pub(crate) fn tla(&self) -> Result<String, String> {
        self.checked().tla().map_err(|why| why.to_string())
    }

    /// The processes of a run: the one that leads, the participants or services, the acceptors; as far as the
    /// program says what they do.
    pub(crate) fn processes(&self, participants: u8) -> Vec<Process> {
        let count = |role| match role {
            lab::Role::Coordinator | lab::Role::Orchestrator => 1,
            lab::Role::Participant | lab::Role::Service => participants,
            lab::Role::Acceptor => ACCEPTORS,
        };
        let mut processes = Vec::new();
        for role in ROLES {
            if self.checked().roles().iter().any(|known| known.role == role) {
                for place in 1..=count(role) {
                    let name = match role {
                        lab::Role::Coordinator => "C".into(),
                        lab::Role::Orchestrator => "O".into(),
                        lab::Role::Participant => format!("p{place}").into(),
                        lab::Role::Service => format!("s{place}").into(),
                        lab::Role::Acceptor => format!("a{place}").into(),
                    };
                    let host = crate::num::bounded(processes.len());
                    processes.push(Process { name, role: role_of(role), host });
                }
            }
        }
        processes
    }
}

/// Every role of the language, in the order in which diagrams show the processes.
pub(super) const ROLES: [lab::Role; 5] = [
    lab::Role::Coordinator,
    lab::Role::Orchestrator,
    lab::Role::Participant,
    lab::Role::Service,
    lab::Role::Acceptor,
];

pub(super) const fn role_of(role: lab::Role) -> Role {
    match role {
        lab::Role::Coordinator => Role::Coordinator,
        lab::Role::Orchestrator => Role::Orchestrator,
        lab::Role::Participant => Role::Participant,
        lab::Role::Service => Role::Service,
        lab::Role::Acceptor => Role::Acceptor,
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

impl PartialEq for Program {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.checked() == other.checked()
    }
}

impl Eq for Program {}

impl Hash for Program {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.checked().hash(state);
    }
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Program").field(&self.checked().name()).finish()
    }
}
