//! Users' programs and scripts, as a scenario stores them. A [`Program`] is a Lab program, a program
//! in another language, a saga workflow or a service design.

mod design;
mod external;
mod kind;
mod lab_source;
mod script;
mod setup;
mod spelling;
pub mod wire;
mod workflow;
pub mod workload;

use alloc::{
    format,
    string::{String, ToString},
    sync::Arc,
    vec::Vec,
};
use core::{
    any::Any,
    fmt,
    hash::{Hash, Hasher},
};

use coordinator_lab::{self as lab, Diagnostic, Judge};
use coordinator_protocols::protocol::{
    Assumption, BROADCAST_SHIFT, Costs, Process, ProgramKind, ProtocolInfo, REFUSALS, Role,
    UserProgram, Variant, WorkOutcome, WorkOutcomeInfo,
};
use miniz_oxide::{deflate::compress_to_vec, inflate::decompress_to_vec_with_limit};

pub use coordinator_lab::Reached;
pub(crate) use design::{ANY_DESIGN, DESIGN, MAX_DESIGN_STEPS, Schedule, Scheduled, Turn};
pub use kind::RunKind;
pub(crate) use lab_source::{LabSource, decision_of, each_reached, reached, vote_of};
use lab_source::{lab_processes, role_of};
pub use script::StoredWorkload;
pub use setup::{AttemptHorizons, SetupExt};
pub use wire::ProgramSource;
use wire::Recording;
pub(crate) use workflow::{ANY_WORKFLOW, Decisions, Plan};
pub use workload::{Workload, WorkloadError};

/// A shared handle to a checked program. Programs are equal if their [texts](Self::text) are,
/// except that a [connected](Self::connected) program equals only itself.
#[derive(Clone)]
pub struct Program(Arc<Data<dyn Content>>);

struct Data<C: ?Sized> {
    kind: ProgramKind,
    info: ProtocolInfo,
    pack: Pack,
    content: C,
}

/// One kind of program. It is a trait object, so that code that only passes programs on links
/// no kind's code.
trait Content: Send + Sync {
    fn kind(&self) -> RunKind<'_>;
    fn name(&self) -> &str;
    fn text(&self) -> &str;
}

impl UserProgram for Program {
    fn program_kind(&self) -> ProgramKind {
        self.0.kind
    }

    fn info(&self) -> &ProtocolInfo {
        &self.0.info
    }

    fn service_name(&self, service: usize) -> Option<&str> {
        self.workflow()?.services().get(service).map(String::as_str)
    }

    fn retriable_steps(&self) -> u64 {
        let of_kit = self.external().map(|it| it.declarations.retriable_steps);
        of_kit.or_else(|| self.lab().map(lab::Program::retriable_steps)).unwrap_or(0)
    }

    fn is(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }
}

impl PartialEq for Program {
    fn eq(&self, other: &Self) -> bool {
        let is_connected = |it: &Self| it.is_external() && !it.is_recording();
        Arc::ptr_eq(&self.0, &other.0)
            || (self.text() == other.text() && !is_connected(self) && !is_connected(other))
    }
}

impl Eq for Program {}

impl Hash for Program {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Program").field(&self.name()).finish()
    }
}

/// Compresses a text for a link (RFC 1951). It is stored as a pointer, so that code that only passes
/// programs on does not link the compressor.
type Pack = fn(&str) -> Vec<u8>;
const PACK: Pack = |text| compress_to_vec(text.as_bytes(), COMPRESSION);

/// The compression level for links. Sources are short, so the maximum is affordable.
const COMPRESSION: u8 = 10;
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
        coordinator_design::check_separators(text)?;
        Self::parse_stored(text)
    }

    /// Like [`Self::parse`], for the source in a stored run, whose comments may have any character.
    fn parse_stored(text: &str) -> Result<Self, Vec<Diagnostic>> {
        let lines: String = text.trim_end().lines().flat_map(|line| [line, "\n"]).collect();
        lab::Program::parse(&lines).map(Self::of_lab)
    }

    /// Returns this Lab program with a different set of properties to check. Any other program is
    /// returned unchanged.
    ///
    /// # Errors
    /// If the source lacks something that those properties require.
    pub fn judged_as(&self, judge: Judge) -> Result<Self, Vec<Diagnostic>> {
        self.lab().map_or_else(|| Ok(self.clone()), |it| it.judged_as(judge).map(Self::of_lab))
    }

    fn new(kind: ProgramKind, info: ProtocolInfo, content: impl Content + 'static) -> Self {
        Self(Arc::new(Data { kind, info, pack: PACK, content }))
    }

    /// Returns the name that the program declares.
    pub fn name(&self) -> &str {
        self.0.content.name()
    }

    /// Returns the text that files and links store: a Lab source, a recording, a workflow or a design.
    pub fn text(&self) -> &str {
        self.0.content.text()
    }

    /// Returns the program's protocol metadata.
    pub fn info(&self) -> &ProtocolInfo {
        &self.0.info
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
        Self::parse_stored(text).map_err(|errors| first_error(&errors))
    }

    /// Returns the source compressed for a link (RFC 1951).
    pub(crate) fn packed(&self) -> Vec<u8> {
        (self.0.pack)(self.text())
    }

    /// Decompresses the text in a link.
    pub(crate) fn unpacked(packed: &[u8]) -> Option<String> {
        String::from_utf8(decompress_to_vec_with_limit(packed, Recording::MAX_LENGTH).ok()?).ok()
    }

    /// Returns the checked source, if the program is written in the Lab's language.
    pub fn lab(&self) -> Option<&lab::Program> {
        if let RunKind::Lab(source) = self.kind() { Some(&source.program) } else { None }
    }

    /// Returns the kind of the runs that have this program.
    pub(crate) fn kind(&self) -> RunKind<'_> {
        self.0.content.kind()
    }

    /// Returns whether the program is written in the Lab's language.
    pub fn is_lab(&self) -> bool {
        self.lab().is_some()
    }

    /// Returns the warnings about a Lab source.
    pub fn warnings(&self) -> &[Diagnostic] {
        self.lab().map_or(&[], lab::Program::warnings)
    }

    /// Returns the assumptions that the program declares, in its source or in its greeting.
    pub fn assumptions(&self) -> Vec<Assumption> {
        if let Some(external) = self.external() {
            return external.declarations.assumptions.clone();
        }
        let known = [
            (lab::Assumption::ReliableNetwork, Assumption::ReliableNetwork),
            (lab::Assumption::NoCrashes, Assumption::NoCrashes),
        ];
        let is_assumed = |assumption| self.lab().is_some_and(|source| source.assumes(assumption));
        known.into_iter().filter(|it| is_assumed(it.0)).map(|it| it.1).collect()
    }

    /// Returns the number of steps up to the last one that a declaration names by its number.
    pub(crate) fn named_steps(&self) -> usize {
        let steps = self.lab().map_or_else(|| self.retriable_steps(), lab::Program::numbered_steps);
        steps.bit_width() as usize
    }

    /// Returns the protocol's name as a TLA+ module name, such as `TwoPhaseCommit`.
    pub fn name_in_tla(&self) -> String {
        let words = self.name().split(|char: char| !char.is_ascii_alphanumeric());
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
    pub fn tla(&self) -> Result<String, String> {
        let source =
            self.lab().ok_or("Only a program in the Lab's language can be exported to TLA+.")?;
        source.tla().map_err(|why| why.to_string())
    }

    /// Returns the processes that run the program.
    pub(crate) fn processes(&self, participants: u8, transactions: u8) -> Vec<Process> {
        match self.kind() {
            RunKind::Lab(source) => lab_processes(&source.program, participants),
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
            RunKind::Lab(source) => {
                let own = source.program.roles().iter().find(|it| role_of(it.role) == role)?;
                Some(own.states.iter().map(|state| &*state.name).collect())
            }
            RunKind::External(external) => external.declarations.role_states(role),
            RunKind::Workflow(_) | RunKind::Design(_) | RunKind::BuiltIn | RunKind::Custom => None,
        }
    }
}

fn first_error(errors: &[Diagnostic]) -> String {
    match errors {
        [] => "`program` does not compile".into(),
        [only] => format!("`program`, {only}"),
        [first, more @ ..] => format!("`program`, {first} (and {} more)", more.len()),
    }
}
