//! Reads a definition and the assumptions that are saved beside it.

use std::path::Path;

use coordinator_input::{Kind, clean, unix_line_ends};
use coordinator_saga::{
    Assumptions, Checker, Contents, Document, Error, MAX_BYTES, Model, Review, Settings,
    check_size, contents,
};
use coordinator_workflow::Workflow;

use super::{files, problem, text::plain, unknown};
use crate::{
    answer::Problem,
    args::saga as args,
    input::{self, Decoded, Pasted},
    progress,
};

/// The number of moves that a search follows between updates of the progress line.
pub(super) const SLICE: u32 = 10_000;

/// The text of a definition, and the saved assumptions about it.
pub(super) struct Source<'a> {
    pub(super) file: &'a str,
    selection: &'a args::Selection,
    pub(super) decoded: Decoded,
    /// The decoded file, which a fix must otherwise leave as it is.
    pub(super) pasted: Pasted,
    /// The cleaned text.
    pub(super) text: String,
    pub(super) saved: Assumptions,
    /// The file that `saved` was read from.
    pub(super) saved_in: Option<String>,
    /// The other files that deploy the definition as an Express workflow.
    pub(super) templates: Vec<String>,
}

/// The reason why a file was not checked.
pub(super) enum Failure {
    /// A file cannot be read, or a flag does not fit it.
    Unreadable(Problem),
    /// A definition or its assumptions have an error. `text` is that of `file`, if it could be
    /// decoded.
    Invalid { file: String, text: Option<String>, error: Error },
}

impl Failure {
    /// Returns the error, with 0 as its line if it has no place in a file.
    pub(super) fn error(&self) -> Error {
        match self {
            Self::Unreadable(problem) => Error::new(0, 0, problem.text()),
            Self::Invalid { error, .. } => error.clone(),
        }
    }

    pub(super) fn problem(&self) -> Problem {
        match self {
            Self::Unreadable(unreadable) => problem(unreadable.text()),
            Self::Invalid { file, error, .. } => located(file, error),
        }
    }
}

impl From<Problem> for Failure {
    fn from(problem: Problem) -> Self {
        Self::Unreadable(problem)
    }
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        failure.problem()
    }
}

/// Reads a file. Its text keeps its line ends, so that the diffs of fixes have them too.
fn read(file: &str) -> Result<Decoded, Failure> {
    let bytes = input::bytes(file, MAX_BYTES as u64)?;
    let invalid = |error| Failure::Invalid { file: file.into(), text: None, error };
    check_size(bytes.len()).map_err(invalid)?;
    let decoded = Decoded::new(bytes)
        .map_err(|error| invalid(Error::new(error.line, 0, error.to_string())))?;
    input::warn_of_ignored_lines(file, &decoded.text);
    Ok(decoded)
}

/// Cleans the text of a definition or a template.
pub(super) fn definition(text: String) -> Pasted {
    Pasted::new(text, Kind::SagaDefinition, |raw| {
        let Ok(document) = coordinator_saga::read(raw, &Assumptions::default()) else {
            return false;
        };

        // The reader calls a state machine invalid if its definition is in another file.
        let elsewhere = match contents(raw) {
            Contents::Definition { references, .. } => references,
            _ => Vec::new(),
        };

        document.machines.iter().all(|machine| {
            !matches!(machine.model, Model::Invalid(_))
                || elsewhere.iter().any(|(name, _)| *name == machine.name)
        })
    })
}

impl<'a> Source<'a> {
    /// Reads a definition and its assumptions.
    pub(super) fn new(file: &'a str, selection: &'a args::Selection) -> Result<Self, Failure> {
        if selection.assumptions.as_deref() == Some("-") {
            return Err(Problem::new("--assumptions needs a file, not standard input").into());
        }

        let mut source = Self::without_assumptions(file, selection)?;
        let exists = |path: &String| selection.assumptions.is_some() || Path::new(path).exists();
        if let Some(file) = source.assumptions_path()?.filter(exists) {
            let text = read(&file)?.text;
            let text =
                clean(&text, Kind::Assumptions, |raw| Assumptions::parse(raw).is_ok()).into_owned();
            match Assumptions::parse(&text) {
                Ok(saved) => (source.saved, source.saved_in) = (saved, Some(file)),
                Err(error) => return Err(Failure::Invalid { file, text: Some(text), error }),
            }
        }

        Ok(source)
    }

    /// Reads a definition, its assumptions and the templates that `--template` names.
    pub(super) fn with_templates(args: &'a args::Source) -> Result<Self, Failure> {
        let mut source = Self::new(&args.file, &args.selection)?;
        source.deploy(&files::express_in(&args.file, &args.templates)?)?;
        Ok(source)
    }

    /// Applies the time limits of Express deployments, each given as a template's path and a name
    /// in it.
    pub(super) fn deploy(&mut self, express_in: &[(String, String)]) -> Result<(), Failure> {
        for (template, machine) in express_in {
            self.saved.deploy_as_express(definition(read(template)?.text).cleaned(), machine);
            self.templates.push(template.clone());
        }
        self.templates.dedup();
        Ok(())
    }

    /// Reads only the definition.
    pub(super) fn without_assumptions(
        file: &'a str,
        selection: &'a args::Selection,
    ) -> Result<Self, Failure> {
        let decoded = read(file)?;
        let pasted = definition(decoded.text.clone());
        Ok(Self {
            file,
            selection,
            decoded,
            text: pasted.cleaned().into(),
            pasted,
            saved: Assumptions::default(),
            saved_in: None,
            templates: Vec::new(),
        })
    }

    /// Converts the line ends to LF, for an edit that [`Decoded::with_line_ends`] then completes.
    pub(super) fn with_unix_line_ends(self) -> Self {
        let pasted = definition(unix_line_ends(&self.decoded.text).into_owned());
        Self { text: pasted.cleaned().into(), pasted, ..self }
    }

    /// Returns the path of the assumptions file, which need not exist. Standard input has no
    /// default.
    pub(super) fn assumptions_path(&self) -> Result<Option<String>, Problem> {
        if self.selection.assumptions.is_some() || self.file == "-" {
            return Ok(self.selection.assumptions.clone());
        }
        match &input::assumptions::beside(self.file)[..] {
            [] => Ok(Some(format!("{}{}", self.file, Assumptions::SUFFIX))),
            [path] => Ok(Some(path.clone())),
            [first, second, ..] => Err(problem(format_args!(
                "both `{first}` and `{second}` exist: merge them into one file"
            ))),
        }
    }

    /// Prepares the check of the state machines that `--machine` selects.
    pub(super) fn checker(&self, settings: Settings) -> Result<Checker, Failure> {
        let mut checker = self.checker_of_all(settings)?;
        if let Some(name) = &self.selection.machine {
            checker.select(name);
        }
        Ok(checker)
    }

    /// Prepares the check of every state machine. The one that `--machine` names must be among
    /// them.
    pub(super) fn checker_of_all(&self, settings: Settings) -> Result<Checker, Failure> {
        let misplaced = || {
            let kind = Kind::of(self.file, &self.text);
            if kind == Kind::SagaDefinition {
                return None;
            }
            if let Some(error) = input::definition_in_code(kind, &self.text) {
                return Some(error);
            }
            let advice = input::advice(self.file, kind)?;
            Some(Error::new(0, 0, format!("this is {kind}: {advice}")))
        };
        let unclear = || Some(Error::new(0, 0, self.pasted.fence_error()?.to_string()));
        let invalid = |error| Failure::Invalid {
            file: self.file.into(),
            text: Some(self.text.clone()),
            error: unclear().or_else(misplaced).unwrap_or(error),
        };

        let checker = Checker::new(&self.text, &self.saved, settings).map_err(invalid)?;

        let names = || checker.document().machines.iter().map(|it| it.name.as_str());
        if let Some(name) = &self.selection.machine
            && names().all(|it| it != name)
        {
            return Err(unknown("state machine", name, names()).into());
        }

        Ok(checker)
    }
}

/// Runs a check to its end, and shows its progress on a terminal.
pub(super) fn search(checker: &mut Checker) -> Review {
    let mut line = progress::Stage::default();
    while !checker.advance(SLICE) {
        line.show("Searching", (checker.states().into(), checker.bytes()), Vec::new);
    }
    checker.review()
}

/// Returns the errors of the invalid state machines of a document.
pub(super) fn errors<'a>(
    file: &'a str,
    document: &'a Document,
) -> impl Iterator<Item = Problem> + 'a {
    document.machines.iter().filter_map(|machine| match &machine.model {
        Model::Invalid(error) => Some(located(file, error)),
        Model::Saga(_) | Model::NotASaga(_) => None,
    })
}

/// Returns the workflow of a document that must have exactly one.
pub(super) fn only_workflow(file: &str, document: &Document) -> Result<Workflow, Problem> {
    let [machine] = &document.machines[..] else {
        let names: Vec<&str> = document.machines.iter().map(|it| it.name.as_str()).collect();
        return Err(problem(format_args!(
            "`{file}` has several state machines: use --machine with one of {}",
            names.join(", ")
        )));
    };

    match &machine.model {
        Model::Saga(workflow) => Ok(workflow.clone()),
        Model::NotASaga(why) => Err(located(file, &Error::new(machine.line, 0, why.clone()))),
        Model::Invalid(error) => Err(located(file, error)),
    }
}

/// Returns an error that starts with `file:line:column:`, as far as these are known.
pub(super) fn located(file: &str, error: &Error) -> Problem {
    let known = [error.line, error.column].into_iter().take_while(|number| *number != 0);
    let place = known.fold(plain(file), |place, number| format!("{place}:{number}"));
    problem(format_args!("{place}: {error}"))
}
