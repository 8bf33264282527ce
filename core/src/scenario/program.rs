//! The program of a run whose protocol is written as a text, and where files have it.

use alloc::{format, string::String, vec::Vec};

use super::{Draft, Invalid};
use crate::{
    protocol::{Program, ProtocolInfo, Setup},
    protocols::ProtocolId,
};

/// The language of programs, for a reader of runs. Who reads runs of the registry alone does not name it: a page that
/// plays no programs then has neither its parser nor what plays them, which are 83 KB gzipped.
pub(super) struct Language {
    protocol: ProtocolId,
    pub(super) read: fn(&str) -> Result<Program, String>,
    pub(super) unpack: fn(&[u8]) -> Option<Program>,
}

/// The one that there is.
pub(super) static LANGUAGE: Language =
    Language { protocol: ProtocolId::LAB, read: Program::read, unpack: Program::unpacked };

/// The protocol with this id: one of the registry, or any program where there is a language.
pub(super) fn protocol_of(id: &str, language: Option<&Language>) -> Option<ProtocolId> {
    let any = language.map(|it| it.protocol).filter(|any| any.info().id == id);
    any.or_else(|| ProtocolId::named(id))
}

impl Draft {
    /// What is to be known about the protocol, or about the program that describes it.
    pub fn info(&self) -> &ProtocolInfo {
        self.program.as_ref().map_or_else(|| self.protocol.info(), Program::info)
    }

    /// A failure-free run of a program in which every participant votes YES.
    pub fn of_program(program: &Program, participants: u8) -> Self {
        Self { program: Some(program.clone()), ..Self::new(ProtocolId::LAB, participants) }
    }

    pub(super) fn with_program(&self, setup: Setup) -> Setup {
        let Some(program) = &self.program else { return setup };
        let processes = program.processes(setup.participants);
        Setup { processes, program: self.program.clone(), ..setup }
    }

    pub(super) fn check_program(&self) -> Result<(), Invalid> {
        let wrong = match (self.protocol.takes_program(), &self.program) {
            (true, Some(_)) | (false, None) => return Ok(()),
            (true, None) => "the protocol `lab` needs a `program`".into(),
            (false, Some(_)) => {
                let name = self.protocol.info().name;
                format!("{name} does not take a `program`: only the protocol `lab` does")
            }
        };
        Err(Invalid::Program(wrong))
    }

    /// Takes in the text of a program, if there is one.
    pub(super) fn read_program(
        &mut self,
        text: Option<&str>,
        language: Option<&Language>,
    ) -> Result<(), Invalid> {
        if let Some(text) = text {
            let none = || {
                Invalid::Program("Lab programs cannot run here: open this one in the Lab".into())
            };
            let read = language.ok_or_else(none)?.read;
            self.program = Some(read(text).map_err(Invalid::Program)?);
        }
        Ok(())
    }
}

/// What begins a program in a run as a person writes it; its lines follow, indented.
const HEADING: &str = "program:";
const INDENT: &str = "    ";

/// Takes the program out of a run as a person writes it: what is left has as many lines, and what was found has none
/// of the indentation. Nothing behind `end` is looked at.
pub(super) fn taken_out(text: &str, end: &str) -> (String, Option<String>) {
    let (mut rest, mut program): (Vec<&str>, Option<String>) = (Vec::new(), None);
    let (mut within, mut ended) = (false, false);
    for line in text.lines() {
        if within && (line.trim().is_empty() || line.starts_with(INDENT)) {
            let program = program.get_or_insert_default();
            program.push_str(line.strip_prefix(INDENT).unwrap_or_default());
            program.push('\n');
            rest.push("");
            continue;
        }
        ended |= line.trim() == end;
        within = !ended && program.is_none() && line.trim_end() == HEADING;
        if within {
            program = Some(String::new());
        }
        rest.push(if within { "" } else { line });
    }
    (rest.join("\n"), program)
}

/// A program as it stands in such a run.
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
