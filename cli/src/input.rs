//! Reads the SCENARIO argument: a link, a bare code, a library name, or a JSON or text file. A Lab program becomes a
//! failure-free run with three participants.

use std::{
    fmt::Display,
    fs::File,
    io::{self, ErrorKind, Read},
    path::{Path, is_separator},
};

use coordinator_core::{
    protocols::ProtocolId,
    scenario::{Draft, Link, OverriddenSetting, Scenario, entry},
};

use crate::{
    answer::{Problem, warn},
    design, lab,
};

/// The prefix of the code in a link.
pub(crate) const ROUTE: &str = "#/play/";
/// The maximum file size, which is far above that of any valid scenario.
const MAX_BYTES: u64 = 1024 * 1024;
/// The maximum number of warnings about repeated settings.
const MAX_WARNINGS: usize = 10;
/// The default number of participants.
pub(crate) const PARTICIPANTS: u8 = 3;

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
    if ProtocolId::variant(text).is_some() && entry(text).is_none() && !Path::new(text).is_file() {
        return Ok(Input::new(Link::new(protocol(text)?), Origin::Protocol));
    }
    read_with_origin(text)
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

fn read_with_origin(text: &str) -> Result<Input, Problem> {
    let as_link =
        || Link::parse(text).map(|link| Input::new(link, Origin::Run)).map_err(Problem::new);
    if text == "-" {
        return from_file("standard input", io::stdin().lock(), false);
    }
    let name = text.split_once('@').map_or(text, |(name, _)| name);
    if text.contains(ROUTE) || entry(name).is_some() {
        return as_link();
    }
    let path = Path::new(text);
    let is_file = |ending: &str| path.extension().is_some_and(|it| it.eq_ignore_ascii_case(ending));
    if path.exists() {
        let file = File::open(path).map_err(|why| unreadable(format_args!("`{text}`"), &why))?;
        return from_file(format_args!("`{text}`"), file, is_file("lab"));
    }
    if text.starts_with('#') || text.contains("://") {
        let missing =
            format!("the link `{text}` does not point to a run: it must contain `{ROUTE}`");
        return Err(Problem::new(missing));
    }
    if ["json", "txt", "lab", "design"].into_iter().any(is_file) || text.contains(is_separator) {
        return Err(Problem::new(format_args!("cannot find the file `{text}`")));
    }
    as_link()
}

/// Returns the scenario with extra lines in scenario file syntax.
pub(crate) fn with_lines(scenario: &Scenario, lines: &[String]) -> Result<Scenario, Problem> {
    let changed = scenario.with_lines(lines).map_err(Problem::new)?;
    // The extra lines may replace the scenario's settings, but not each other's.
    changed.overridden_settings(&lines.join("\n")).iter().for_each(warn);
    Ok(changed)
}

/// Reads a text file, or standard input if it is called `-`.
pub(crate) fn text(path: &str) -> Result<String, Problem> {
    let (name, file) = open(path)?;
    text_of(&name, file)
}

/// Like [`text`], but without decoding. It stops one byte after `limit`, so that the caller can reject a longer file.
pub(crate) fn bytes(path: &str, limit: u64) -> Result<Vec<u8>, Problem> {
    let (name, file) = open(path)?;
    bytes_of(&name, file, limit)
}

/// Opens a file or standard input, and returns its name for error messages.
fn open(path: &str) -> Result<(String, Box<dyn Read>), Problem> {
    if path == "-" {
        return Ok(("standard input".into(), Box::new(io::stdin().lock())));
    }
    let name = format!("`{path}`");
    match File::open(path) {
        Ok(file) => Ok((name, Box::new(file))),
        Err(why) if why.kind() == ErrorKind::NotFound => {
            Err(Problem::new(format_args!("cannot find the file {name}")))
        }
        Err(why) => Err(unreadable(name, &why)),
    }
}

fn bytes_of(name: &impl Display, file: impl Read, limit: u64) -> Result<Vec<u8>, Problem> {
    let mut bytes = Vec::new();
    file.take(limit + 1).read_to_end(&mut bytes).map_err(|why| unreadable(name, &why))?;
    Ok(bytes)
}

fn text_of(name: &impl Display, file: impl Read) -> Result<String, Problem> {
    let bytes = bytes_of(name, file, MAX_BYTES)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(Problem::new(format_args!(
            "{name} is too large: the limit is {MAX_BYTES} bytes"
        )));
    }
    // Windows PowerShell writes UTF-16 with a byte order mark when output is redirected.
    match bytes.split_first_chunk() {
        Some(([0xff, 0xfe], rest)) => return utf16(name, rest, u16::from_le_bytes),
        Some(([0xfe, 0xff], rest)) => return utf16(name, rest, u16::from_be_bytes),
        _ => {}
    }
    let text = String::from_utf8(bytes).map_err(|error| {
        let place = error.utf8_error().valid_up_to() + 1;
        Problem::new(format_args!(
            "{name} is not UTF-8 text: byte {place} is invalid; save it again as UTF-8"
        ))
    })?;
    // A file without any line feed may end its lines with carriage returns alone.
    let text = if text.contains('\n') { text } else { text.replace('\r', "\n") };
    // Some editors start a UTF-8 file with a byte order mark.
    Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text))
}

fn utf16(name: &impl Display, bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Problem> {
    let (pairs, odd) = bytes.as_chunks();
    let units: Vec<u16> = pairs.iter().copied().map(unit).collect();
    String::from_utf16(&units).ok().filter(|_| odd.is_empty()).ok_or_else(|| {
        Problem::new(format_args!("{name} is not valid UTF-16 text: save it again as UTF-8"))
    })
}

fn from_file(name: impl Display, file: impl Read, is_lab: bool) -> Result<Input, Problem> {
    let text = text_of(&name, file)?;
    design::refuse_source(&name, &text)?;
    let scenario = if is_text(&text) {
        Scenario::from_text(&text).map_err(|why| why.to_string())
    } else if text.trim_start().starts_with('{') {
        Scenario::from_json(&text).map_err(|why| why.to_string())
    } else if text.trim().is_empty() {
        Err("it is empty; expected a scenario or a Lab source".into())
    } else {
        Err("not a scenario file or Lab source: it must begin with `{`, `protocol:` or `lab 1`"
            .into())
    };
    if scenario.is_err() && (is_lab || header(&text).next() == Some("lab")) {
        let program = lab::program(&name, &text)?;
        lab::warn_of_overrides(&name, &program);
        let run = Draft::of_program(&program, PARTICIPANTS).build();
        return run.map(|run| Input::new(Link::new(run), Origin::Lab)).map_err(Problem::new);
    }
    let assumptions = coordinator_saga::Assumptions::default();
    if scenario.is_err() && coordinator_saga::read(&text, &assumptions).is_ok() {
        return Err(Problem::new(format_args!(
            "{name} is a saga definition: use `coordinator saga check`, or save a scenario with `coordinator saga run --output`"
        )));
    }
    let scenario = scenario.map_err(|why| Problem::new(format_args!("{name}: {why}")))?;
    let overridden = if is_text(&text) { scenario.overridden_settings(&text) } else { vec![] };
    for setting in overridden.iter().take(MAX_WARNINGS) {
        warn(format_args!("{name}: line {}: {setting}", setting.line));
    }
    let dropped_mistake = overridden.into_iter().find(|setting| setting.is_mistake);
    Ok(Input { link: Link::new(scenario), origin: Origin::Run, dropped_mistake })
}

/// Returns whether a file is a text scenario, which starts with a comment or its protocol.
fn is_text(text: &str) -> bool {
    let text = text.trim_start();
    text.starts_with('#') || text.to_ascii_lowercase().starts_with("protocol")
}

/// Returns the words of the first line of code, in which a Lab program or a design names its language.
pub(crate) fn header(text: &str) -> impl Iterator<Item = &str> {
    let mut lines = text.lines().map(str::trim);
    let first =
        lines.find(|line| !line.is_empty() && !line.starts_with("//") && !line.starts_with('#'));
    first.unwrap_or_default().split_whitespace()
}

fn unreadable(name: impl Display, why: &io::Error) -> Problem {
    if why.kind() == ErrorKind::IsADirectory {
        return Problem::new(format_args!("{name} is a folder, not a file"));
    }
    Problem::new(format_args!("cannot read {name}: {why}"))
}
