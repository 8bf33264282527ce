//! Reads the SCENARIO argument: a link, a bare code, a library name, or a JSON or text file. A Lab
//! program becomes a failure-free run with three participants.

mod advice;
pub(crate) mod assumptions;
pub(crate) mod classify;
mod decoded;
pub(crate) mod faults;
mod file;
pub(crate) mod folder;
mod link;
mod pasted;
mod protocols;

use std::path::{Path, is_separator};

use coordinator_design::Design;
use coordinator_engine::{
    program::Program,
    registry::ProtocolId,
    scenario::{Draft, Link, OverriddenSetting, Scenario, TextError, entry},
};
use coordinator_explain::report::{Played, Unplayable};
use coordinator_input::{FenceError, Kind, Language, clean, unix_line_ends};
use coordinator_lab::Diagnostic;
use coordinator_program::Task;

use crate::{
    answer::{Problem, note, warn},
    lab,
};
pub(crate) use advice::{advice, definition_in_code, launch, misplaced};
pub(crate) use decoded::{Decoded, preview};
pub(crate) use file::{bytes, warn_of_ignored_lines};
pub(crate) use link::{instead_of_file, refuse_settings};
pub(crate) use pasted::Pasted;

/// The prefix of the code in a link.
pub(crate) const ROUTE: &str = "#/play/";
/// The prefix that marks a protocol or a library run, even if a file or a folder has its name.
pub(crate) const BUILT_IN: &str = "builtin:";
/// The maximum number of warnings about repeated settings.
const MAX_WARNINGS: usize = 10;
/// The default number of participants.
pub(crate) const PARTICIPANTS: u8 = 3;

/// The extensions that mark an argument as the name of a file, even if there is no such file.
const EXTENSIONS: [&str; 10] =
    ["json", "txt", "lab", "design", "yaml", "yml", "asl", "py", "js", "mjs"];
const EMPTY: &str = "it is empty; expected a scenario or a Lab source";
const COMMENT: &str = "a scenario in JSON cannot have a comment: delete the text before `{`";
const NO_HEADER: &str = "not a scenario file or Lab source: it must begin with `{`, `protocol:` or `lab 1`. \
    A design begins with `design 1`, and a saga definition has the key `steps`, `StartAt` or `StartState`";

/// The kind of input that a scenario came from, which decides the defaults of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A link, a library run or a scenario file. It has votes of its own.
    Run,
    /// The name of a protocol or variant.
    Protocol,
    /// A source file in the Lab's language.
    Lab,
}

/// A scenario, and what a search needs to know about where it came from.
pub(crate) struct Input {
    pub(crate) link: Link,
    pub(crate) origin: Origin,
    /// A line of a text scenario that enables a mistake, but is replaced by a later line.
    pub(crate) dropped_mistake: Option<OverriddenSetting>,
}

impl Input {
    const fn new(link: Link, origin: Origin) -> Self {
        Self { link, origin, dropped_mistake: None }
    }
}

/// Reads SCENARIO or the name of a protocol. A library run or a file of that name takes precedence.
pub(crate) fn run_or_protocol(text: &str) -> Result<Input, Problem> {
    if let Some(name) = text.strip_prefix(BUILT_IN)
        && !is_on_disk(text)
    {
        return built_in(name);
    }
    if is_protocol(text) {
        return Ok(Input::new(Link::new(protocol(text)?), Origin::Protocol));
    }
    read_with_origin(text).map_err(|problem| {
        // A folder that is named after a protocol, such as `saga`, is not a scenario either.
        let is_namesake = Path::new(text).is_dir() && !protocols::matching(text).is_empty();
        let is_name =
            (is_namesake || !is_on_disk(text)) && !is_like_a_path(text) && !link::is_address(text);
        is_name.then(|| protocols::unknown_name(text)).flatten().unwrap_or(problem)
    })
}

/// Reads the name of a library run or a protocol, whatever is on disk.
fn built_in(name: &str) -> Result<Input, Problem> {
    if is_library_name(name) {
        return link::read(name).map(|link| Input::new(link, Origin::Run));
    }
    let scenario = protocol(name).map_err(|why| protocols::unknown_name(name).unwrap_or(why))?;
    Ok(Input::new(Link::new(scenario), Origin::Protocol))
}

/// Returns the failure-free run of a protocol or variant.
pub(crate) fn protocol(id: &str) -> Result<Scenario, Problem> {
    let (protocol, variant) = ProtocolId::variant(id)
        .ok_or_else(|| Problem::new(format_args!("unknown protocol `{id}`")))?;
    let options = protocol.info().options_of(variant);
    Draft { options, ..Draft::new(protocol, PARTICIPANTS) }.build().map_err(Problem::new)
}

/// Reads SCENARIO. An ambiguous argument is tried as a library name first, then as a file.
pub(crate) fn read(text: &str) -> Result<Link, Problem> {
    read_with_origin(text).map(|input| input.link)
}

/// Plays a link with a constructor of [`Played`], and says so if its run has been shortened.
pub(crate) fn play(
    link: &Link,
    constructor: impl FnOnce(Link) -> Result<Played, Unplayable>,
) -> Result<Played, Unplayable> {
    let played = constructor(link.clone())?;
    if let Some(notice) = played.trace.shortening_notice(link) {
        note(notice);
    }
    Ok(played)
}

fn is_protocol(text: &str) -> bool {
    ProtocolId::variant(text).is_some() && entry(text).is_none() && !Path::new(text).is_file()
}

/// Returns whether an argument is the name of a protocol, even if a library run shares it.
pub(crate) fn names_protocol(text: &str) -> bool {
    ProtocolId::variant(text.strip_prefix(BUILT_IN).unwrap_or(text)).is_some() && !is_path(text)
}

/// Returns whether [`run_or_protocol`] takes an argument for standard input, a file or a folder.
pub(crate) fn is_path(text: &str) -> bool {
    !is_protocol(text) && is_on_disk(text)
}

/// Returns whether [`run_or_protocol`] takes an argument for a protocol or a library run.
pub(crate) fn is_built_in(text: &str) -> bool {
    is_protocol(text) || is_library_name(text)
}

fn is_library_name(text: &str) -> bool {
    entry(text.split_once('@').map_or(text, |(name, _)| name)).is_some()
}

fn is_on_disk(text: &str) -> bool {
    text == "-" || !text.contains(ROUTE) && !is_library_name(text) && Path::new(text).exists()
}

fn is_like_a_path(text: &str) -> bool {
    let extension = Path::new(text).extension().unwrap_or_default();
    text.contains(is_separator) || EXTENSIONS.iter().any(|it| extension.eq_ignore_ascii_case(it))
}

fn read_with_origin(text: &str) -> Result<Input, Problem> {
    if is_on_disk(text) {
        return from_file(text);
    }
    if is_like_a_path(text) && !link::is_address(text) && !is_library_name(text) {
        return Err(file::missing(text));
    }
    link::read(text).map(|link| Input::new(link, Origin::Run))
}

/// Returns the scenario with extra lines in scenario file syntax.
pub(crate) fn with_lines(scenario: &Scenario, lines: &[String]) -> Result<Scenario, Problem> {
    let changed = scenario.with_lines(lines).map_err(Problem::new)?;
    // The extra lines may replace the scenario's settings, but not each other's.
    changed.overridden_settings(&lines.join("\n")).iter().for_each(warn);
    Ok(changed)
}

/// Reads a source, and returns its file and its cleaned text. If the reader rejects it and it is of
/// another kind than `own`, the error names the command that takes it.
pub(crate) fn source(
    path: &str,
    own: Kind,
    is_valid: impl Fn(&str) -> bool,
) -> Result<(Decoded, Pasted), Problem> {
    let file = file::decoded(path)?;
    let text = unix_line_ends(&file.text).into_owned();
    warn_of_ignored_lines(path, &text);
    Ok((file, checked_source(path, text, own, is_valid)?))
}

fn checked_source(
    path: &str,
    text: String,
    own: Kind,
    is_valid: impl Fn(&str) -> bool,
) -> Result<Pasted, Problem> {
    let kind = Kind::of(path, &text);
    let pasted = Pasted::new(text, own, &is_valid);
    if let Some(error) = pasted.fence_error()
        && !is_valid(pasted.cleaned())
    {
        return Err(Problem::new(format_args!("{}: {error}", file::name(path))));
    }
    match misplaced(path, kind) {
        Some(problem) if kind != own && !is_valid(pasted.cleaned()) => Err(problem),
        _ => Ok(pasted),
    }
}

/// Reads a design's source from a file of its own, a scenario file or a link. Also returns its name
/// for errors.
pub(crate) fn design(path: &str) -> Result<(&str, String), Problem> {
    let is_bare_code = || !is_path(path) && link::read(path).is_ok();
    let scenario = if link::is_link(path) || is_bare_code() {
        link::read(path)?.scenario
    } else {
        let text = file::text_to_clean(path)?;
        match scenario(&text) {
            Ok((scenario, _)) => scenario,
            Err(why) if Kind::of(path, &text) == Kind::Scenario => {
                return Err(Problem::new(format_args!("{}: {why}", file::name(path))));
            }
            Err(_) => {
                let is_valid = |text: &str| Design::parse(text).is_ok();
                let source = checked_source(path, text, Kind::Design, is_valid)?;
                return Ok((path, source.cleaned().into()));
            }
        }
    };

    let other = || Problem::new("this run has no service design: use `coordinator check`");
    Ok(("design", scenario.design().ok_or_else(other)?.source().into()))
}

/// Reads the script of a store from a file.
pub(crate) fn script(path: &str) -> Result<String, Problem> {
    let text = file::keep(path).and_then(|_| file::text_to_clean(path))?;
    if let Some(error) = FenceError::of(&text) {
        return Err(Problem::new(format_args!("{}: {error}", file::name(path))));
    }

    // No script is valid with a fence or an invisible character.
    Ok(clean(&text, Kind::Script, |_| false).into())
}

/// Reads a task file.
pub(crate) fn task(path: &str) -> Result<Task, Problem> {
    // TOML writes its strings and comments as Python does.
    let syntax = Kind::Code(Language::Python);
    let text = file::text_to_clean(path)?;
    Ok(Task::parse(&clean(&text, syntax, |raw| Task::parse(raw).is_ok()))?)
}

/// Returns the kind of SCENARIO. The reader of scenarios decides first, and a run of a design
/// counts as a design.
///
/// The input can be read again afterwards, even if it is a pipe. Its errors are left to that
/// reading.
pub(crate) fn identify(argument: &str) -> Kind {
    if !is_path(argument) {
        return link::read(argument).map_or(Kind::Scenario, |link| kind_of_run(&link.scenario));
    }
    let Ok(bytes) = file::keep(argument) else { return Kind::Unknown };
    // The start of a file that is too large for every reader still selects the one whose limit
    // applies.
    kind_of(argument, &preview(bytes))
}

/// Returns the kind of a file's text.
fn kind_of(path: &str, text: &str) -> Kind {
    match scenario(text) {
        Ok((run, _)) => kind_of_run(&run),
        Err(_) if program(text).is_ok() => Kind::Lab,
        Err(_) => match Kind::of(path, text) {
            // No other input is YAML, so the reader of sagas has the most useful error.
            Kind::Unknown if folder::has_extension(Path::new(path), &["yaml", "yml"]) => {
                Kind::SagaDefinition
            }
            kind => kind,
        },
    }
}

fn kind_of_run(run: &Scenario) -> Kind {
    if run.design().is_some() { Kind::Design } else { Kind::Scenario }
}

/// Returns the error that [`run_or_protocol`] would, but prints none of its warnings.
pub(crate) fn verify(argument: &str) -> Result<(), Problem> {
    let is_valid_file =
        is_path(argument) && file::text(argument).is_ok_and(|text| scenario(&text).is_ok());
    if is_valid_file { Ok(()) } else { run_or_protocol(argument).map(drop) }
}

/// Parses a scenario file, and also returns the settings that it gives twice.
fn scenario(text: &str) -> Result<(Scenario, Vec<OverriddenSetting>), String> {
    let parse = |text: &str| {
        if text.trim_start().starts_with('{') {
            return Ok((Scenario::from_json(text).map_err(|why| why.to_string())?, Vec::new()));
        }
        match Scenario::from_text(text) {
            Ok(scenario) => {
                let overridden = scenario.overridden_settings(text);
                Ok((scenario, overridden))
            }
            Err(_) if text.trim().is_empty() => Err(EMPTY.into()),
            Err(TextError::NoProtocol) if is_commented_json(text) => Err(COMMENT.into()),
            Err(TextError::NoProtocol) => Err(NO_HEADER.into()),
            Err(why) => Err(why.to_string()),
        }
    };
    parse(&clean(text, Kind::Scenario, |raw| parse(raw).is_ok()))
        .map_err(|why| FenceError::of(text).map_or(why, |error| error.to_string()))
}

/// Returns whether a text is a scenario in JSON that starts with a comment.
fn is_commented_json(text: &str) -> bool {
    let has_comment = ["//", "/*", "#"].iter().any(|mark| text.trim_start().starts_with(mark));
    has_comment && text.contains("\"coordinator\"") && Kind::of("", text) == Kind::Scenario
}

fn program(text: &str) -> Result<Program, Vec<Diagnostic>> {
    Program::parse(&clean(text, Kind::Lab, |raw| Program::parse(raw).is_ok()))
}

fn from_file(path: &str) -> Result<Input, Problem> {
    let (name, text) = (file::name(path), file::text_to_clean(path)?);
    let why = match scenario(&text) {
        Ok((scenario, overridden)) => {
            for setting in overridden.iter().take(MAX_WARNINGS) {
                warn(format_args!("{name}: line {}: {setting}", setting.line));
            }
            let dropped_mistake = overridden.into_iter().find(|setting| setting.is_mistake);
            return Ok(Input { link: Link::new(scenario), origin: Origin::Run, dropped_mistake });
        }
        Err(why) => Problem::new(format_args!("{name}: {why}")),
    };

    let program = program(&text).map_err(|errors| match Kind::of(path, &text) {
        _ if FenceError::of(&text).is_some() => why,
        Kind::Lab => lab::mistakes(&name, &errors),
        Kind::Scenario => why,
        other => match definition_in_code(other, &text) {
            Some(error) => Problem::new(format_args!("{name}: line {}: {error}", error.line)),
            None => misplaced(path, other).unwrap_or(why),
        },
    })?;
    lab::warn_of_overrides(&name, &program);
    let run = Draft::of_program(&program, PARTICIPANTS).build();
    run.map(|run| Input::new(Link::new(run), Origin::Lab)).map_err(Problem::new)
}
