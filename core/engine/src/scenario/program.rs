//! The program of a scenario, and its embedding in files.

use alloc::{format, string::String, sync::Arc, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Initiator, OptionInfo, ProgramKind, ProtocolInfo, Setup, UserProgram},
};

use super::{Draft, Entry, Invalid, Scenario, scripted};
use crate::{
    program::{Program, StoredWorkload},
    registry::ProtocolId,
};

/// The programs that a scenario parser accepts.
pub(super) struct Language {
    protocols: &'static [ProtocolId],
    pub(super) read: fn(&str) -> Result<Program, String>,
    /// Reads a run of the library, unless it has a program that is not accepted.
    pub(super) library: fn(&Entry) -> Option<Scenario>,
}

const WHOLE_LIBRARY: fn(&Entry) -> Option<Scenario> = |entry| Some(entry.scenario());

/// Every program. A page that does not refer to this omits the Lab's parser and evaluator (83 KB
/// gzipped).
pub(super) static LANGUAGE: Language = Language {
    protocols: &[ProtocolId::LAB, ProtocolId::EXTERNAL, ProtocolId::WORKFLOW, ProtocolId::DESIGN],
    read: Program::read,
    library: WHOLE_LIBRARY,
};

/// Only workflows, which the library needs.
pub(super) static WORKFLOWS: Language = Language {
    protocols: &[ProtocolId::WORKFLOW],
    read: Program::read_workflow,
    library: WHOLE_LIBRARY,
};

/// Only the Lab's templates that run in Play.
pub(super) static TEMPLATES: Language = Language {
    protocols: &[ProtocolId::LAB],
    read: |text| {
        Program::read_template(text).ok_or_else(|| "this program runs only in the Lab".into())
    },
    library: WHOLE_LIBRARY,
};

/// Only recordings of programs in other languages.
pub(super) static RECORDINGS: Language = Language {
    protocols: &[ProtocolId::EXTERNAL],
    read: Program::recording,
    library: Entry::built_in_scenario,
};

/// The programs that Play opens.
pub(super) static WORKFLOWS_AND_DESIGNS: Language = Language {
    protocols: &[ProtocolId::WORKFLOW, ProtocolId::DESIGN],
    read: |text| Program::read_design(text).unwrap_or_else(|| Program::read_workflow(text)),
    library: WHOLE_LIBRARY,
};

/// Returns the protocol with this id. Those that take a program are recognised only if `language`
/// is given.
pub(super) fn protocol_of(id: &str, language: Option<&Language>) -> Option<ProtocolId> {
    let mut with_programs = language.into_iter().flat_map(|language| language.protocols).copied();
    with_programs.find(|protocol| protocol.info().id == id).or_else(|| ProtocolId::named(id))
}

impl Draft {
    /// Returns the metadata of the protocol or Lab program.
    pub fn info(&self) -> &ProtocolInfo {
        self.program.as_ref().map_or_else(|| self.protocol.info(), Program::info)
    }

    /// Returns the name of the variant, followed by each mistake of a built-in protocol.
    pub fn variant_title(&self) -> String {
        match self.program {
            Some(_) => self.info().variant_of(&self.options).name.into(),
            None => self.protocol.title(self.options),
        }
    }

    /// Returns whether the options let a participant start the commit, instead of the coordinator.
    /// The result is false for a user's program, whose options can mean anything.
    pub fn participant_starts(&self) -> bool {
        if self.program.is_some() {
            return false;
        }
        let place = self.info().option(OptionInfo::INITIATOR.id);
        place.is_some_and(|place| self.options.get(place) == Initiator::Participant as u8)
    }

    /// Returns the service design that the processes run, if any.
    pub fn design(&self) -> Option<&coordinator_design::Design> {
        self.program.as_ref()?.design()
    }

    /// Returns whether the protocol is one of the registry, as [`Setup::is_built_in`] does.
    pub fn is_built_in(&self) -> bool {
        self.program.is_none() && !self.protocol.is_custom()
    }

    /// Returns whether the processes form groups, as [`Setup::is_replicated`] does.
    pub fn has_replicas(&self) -> bool {
        self.info().id == coordinator_protocols::vocabulary::replication::ID
    }

    /// Creates a failure-free run of a program in which every participant votes YES.
    pub fn of_program(program: &Program, participants: u8) -> Self {
        let protocol = match program.program_kind() {
            ProgramKind::Lab => ProtocolId::LAB,
            ProgramKind::External => ProtocolId::EXTERNAL,
            ProgramKind::Workflow => ProtocolId::WORKFLOW,
            ProgramKind::Design => ProtocolId::DESIGN,
        };

        let mut draft = Self::new(protocol, participants);
        draft.set_program(program.clone());
        draft
    }

    /// Stores a program, and its default script if there is no script yet.
    pub(super) fn set_program(&mut self, program: Program) {
        if self.script.transactions.is_empty() {
            self.script = scripted::initial(program.info());
        }
        self.program = Some(program);
    }

    pub(super) fn with_program(&self, mut setup: Setup) -> Setup {
        setup.values = self.workload.as_ref().map(StoredWorkload::values);
        let Some(program) = &self.program else { return setup };

        setup.program = Some(Arc::new(program.clone()));
        if setup.reads_back() {
            setup.script.transactions.push(self.script.read_back());
        }
        let processes =
            program.processes(setup.participants, bounded(setup.script.transactions.len()));
        Setup { processes, ..setup }
    }

    pub(super) fn check_program(&self) -> Result<(), Invalid> {
        let id = self.protocol.info().id;
        let why = match (self.protocol.takes_program(), &self.program) {
            _ if self.workload.is_some() && !self.takes_workload() => {
                format!("only the built-in stores take a script with values, and `{id}` is not one")
            }
            (true, Some(program)) if program.info().id != id => {
                format!("this `program` needs the protocol `{}`, not `{id}`", program.info().id)
            }
            (true, Some(_)) | (false, None) => return Ok(()),
            (true, None) => format!("the `program` field is required when the protocol is `{id}`"),
            (false, Some(_)) => {
                let name = self.protocol.info().name;
                format!(
                    "{name} does not take a `program`: only the protocols `lab`, `program`, `workflow` and `design` do"
                )
            }
        };
        Err(Invalid::Program(why))
    }

    /// Parses and stores the source of a program, if one is given.
    pub(super) fn read_program(
        &mut self,
        text: Option<&str>,
        language: Option<&Language>,
    ) -> Result<(), Invalid> {
        if let Some(text) = text {
            let unsupported = || {
                Invalid::Program("Lab programs cannot run here: open this one in the Lab".into())
            };
            let read = language.ok_or_else(unsupported)?.read;
            self.set_program(read(text).map_err(Invalid::Program)?);
        }
        Ok(())
    }
}

/// The line that introduces an indented program in the text format.
const HEADING: &str = "program:";
const INDENT: &str = "    ";

/// Extracts and unindents the program in a text scenario, preserving the line numbers of the
/// remainder. Text after `end` is ignored.
pub(super) fn taken_out(text: &str, end: &str) -> (String, Option<String>) {
    let mut rest: Vec<&str> = Vec::new();
    let mut program: Option<String> = None;
    let mut in_program = false;
    let mut ended = false;

    for line in text.lines() {
        if in_program && (line.trim().is_empty() || line.starts_with(INDENT)) {
            let program = program.get_or_insert_default();
            program.push_str(line.strip_prefix(INDENT).unwrap_or_default());
            program.push('\n');
            rest.push("");
            continue;
        }

        ended |= line.trim() == end;
        in_program = !ended && program.is_none() && line.trim_end() == HEADING;
        if in_program {
            program = Some(String::new());
        }
        rest.push(if in_program { "" } else { line });
    }

    (rest.join("\n"), program)
}

/// Formats a program for a text scenario.
pub(super) fn put_in(program: &str) -> String {
    let mut text = String::from(HEADING) + "\n";
    for line in program.lines() {
        if !line.is_empty() {
            text.push_str(INDENT);
            text.push_str(line);
        }
        text.push('\n');
    }
    text
}
