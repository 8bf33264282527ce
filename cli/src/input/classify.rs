//! Decides whether a file in a folder is an input, resembles one, or is unrelated.
//!
//! Detection is lenient for a file that the user has named, because that file is meant as an input.
//! A folder has other files too, so this module asks for more evidence.
//!
//! No other module makes this decision for the files of a folder. The check of a folder is
//! inconclusive if it skipped a file that resembles an input.

use std::{
    fmt::{self, Display, Formatter},
    fs::File,
    io::{self, Read},
    path::Path,
};

use coordinator_engine::registry::ProtocolId;
use coordinator_input::{FenceError, Kind, clean};
use coordinator_saga::{Contents, MAX_BYTES, contents, resembles_definition};

use super::{assumptions, folder::has_extension, identify, kind_of, preview, protocols, scenario};

/// The extensions of the files that are searched for saga definitions.
const SAGA_EXTENSIONS: [&str; 9] =
    ["json", "jsonc", "yaml", "yml", "asl", "template", "tftpl", "tpl", "tmpl"];
/// The extensions of the files that `check` searches for the other kinds.
const TEXT_EXTENSIONS: [&str; 2] = ["txt", "json"];
/// The extensions of the other files that may hold an input: deployment formats and templates.
const CONTAINERS: [&str; 16] = [
    "tf",
    "tfvars",
    "hcl",
    "j2",
    "jinja",
    "jinja2",
    "erb",
    "hbs",
    "mustache",
    "liquid",
    "jsonnet",
    "libsonnet",
    "json5",
    "cue",
    "toml",
    "in",
];
/// The parts of a name, after a dot, that say which input the file is.
const DECLARATIONS: [(&str, Kind); 5] = [
    ("saga", Kind::SagaDefinition),
    ("asl", Kind::SagaDefinition),
    ("scenario", Kind::Scenario),
    ("design", Kind::Design),
    ("lab", Kind::Lab),
];
/// The parts of a name that mark a backup, assumptions, Markdown or source code.
const DERIVED: &str = "bak backup old orig rej save swo swp tmp assumptions md \
    cjs cs go java js jsx kt mjs php py rb rs sh ts tsx";
/// The words that a definition has, in the part of a large file that no reader takes.
const LATE_MARKERS: [&str; 3] = ["StartAt", "StartState", "::StateMachine"];
/// A number of bytes that holds any of those words, even in UTF-16.
const OVERLAP: usize = 32;

/// The inputs that a command searches a folder for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wanted {
    Sagas,
    Everything,
}

/// The part that a file has in the check of its folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Class {
    /// The file is checked, and its errors are reported.
    Input(Kind),
    /// The file is skipped, which makes the check inconclusive.
    LookAlike(Doubt),
    Unrelated,
}

/// The reason why a skipped file may be an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    Resembles(Kind),
    Unreadable,
}

impl Display for Doubt {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Resembles(kind) => write!(f, "resembles {kind}"),
            Self::Unreadable => f.write_str("cannot be read"),
        }
    }
}

/// The certainty with which a text is meant as an input, even if it has errors.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    Absent,
    Weak,
    Strong,
}

impl Evidence {
    /// Returns the class of a file. `is_searched` tells whether its extension fits the kind.
    const fn class(self, kind: Kind, is_searched: bool) -> Class {
        match self {
            Self::Strong if is_searched => Class::Input(kind),
            Self::Strong | Self::Weak => Class::LookAlike(Doubt::Resembles(kind)),
            Self::Absent => Class::Unrelated,
        }
    }
}

/// Classifies a regular file, or a link that leads nowhere.
pub(crate) fn classify(path: &Path, wanted: Wanted) -> Class {
    let name = path.to_string_lossy();
    if assumptions::definition_of(&name).is_some() {
        return Class::Unrelated;
    }
    if wanted == Wanted::Everything && has_extension(path, &["design", "lab"]) {
        return Class::Input(identify(&name));
    }

    let is_saga_format = has_extension(path, &SAGA_EXTENSIONS);
    let is_text_format = wanted == Wanted::Everything && has_extension(path, &TEXT_EXTENSIONS);
    let is_searched = is_saga_format || is_text_format;
    let declared = declared_kind(path)
        .filter(|kind| wanted == Wanted::Everything || *kind == Kind::SagaDefinition);
    let by_name =
        declared.map_or(Class::Unrelated, |kind| Class::LookAlike(Doubt::Resembles(kind)));
    if !is_examined(path) {
        return by_name;
    }

    let (text, has_more) = match read(path) {
        Ok(contents) => contents,
        // The check reports why it cannot read the file.
        Err(_) if is_saga_format => return Class::Input(Kind::SagaDefinition),
        Err(_) if is_text_format => return Class::LookAlike(Doubt::Unreadable),
        Err(_) => return by_name,
    };

    let evidence = saga_evidence(path, &text, is_text_format);
    let as_saga = evidence
        .max(if has_more { Evidence::Weak } else { Evidence::Absent })
        .class(Kind::SagaDefinition, is_searched);
    let as_other = if is_text_format { other_class(&name, &text) } else { Class::Unrelated };
    match (as_other, as_saga) {
        (Class::Unrelated, Class::Unrelated) => by_name,
        (Class::Unrelated, _) | (Class::LookAlike(_), Class::Input(_)) => as_saga,
        _ => as_other,
    }
}

/// Returns the kind that a name such as `order.saga` or `order.asl.json.j2` declares, or that a file
/// of assumptions beside it does. Code such as `order.saga.ts` declares none.
fn declared_kind(path: &Path) -> Option<Kind> {
    let mut rest = path.to_path_buf();
    while is_examined(&rest) && !has_extension(&rest, &["asl"]) {
        rest.set_extension("");
    }

    let named = DECLARATIONS.into_iter().find(|(extension, _)| has_extension(&rest, &[extension]));
    let is_saga = || has_inner_declaration(path) || has_assumptions(path);
    named.map(|(_, kind)| kind).or_else(|| is_saga().then_some(Kind::SagaDefinition))
}

/// Returns whether a name has `.asl.json`, `.saga.yaml` or the like before the suffix of some tool.
fn has_inner_declaration(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let parts: Vec<&str> = name.split(['.', '-', '_']).collect();
    let declares = |pair: &[&str]| {
        matches!(pair, ["asl" | "saga", "json" | "yaml" | "yml"])
            && name.contains(&format!(".{}", pair.join(".")))
    };
    let is_derived =
        |part: &&str| part.ends_with('~') || DERIVED.split(' ').any(|own| own == *part);
    parts.windows(2).position(declares).is_some_and(|at| !parts[at..].iter().any(is_derived))
}

/// Returns whether a file has an extension whose files are read.
fn is_examined(path: &Path) -> bool {
    [&SAGA_EXTENSIONS[..], &TEXT_EXTENSIONS, &CONTAINERS].iter().any(|it| has_extension(path, it))
}

fn has_assumptions(path: &Path) -> bool {
    !assumptions::beside(&path.to_string_lossy()).is_empty()
}

/// Reads as much of a file as any reader takes. Also returns whether the rest of it seems to have a
/// definition.
fn read(path: &Path) -> io::Result<(String, bool)> {
    let (file, mut bytes) = (File::open(path)?, Vec::new());
    (&file).take(MAX_BYTES as u64).read_to_end(&mut bytes)?;

    // Each part starts with the end of the previous one, so that no word is split.
    let mut part = bytes[bytes.len().saturating_sub(OVERLAP)..].to_vec();
    let mut has_more = false;
    while !has_more && (&file).take(MAX_BYTES as u64).read_to_end(&mut part)? > 0 {
        let text = preview(part.clone());
        has_more = LATE_MARKERS.iter().any(|word| text.contains(word));
        part.drain(..part.len().saturating_sub(OVERLAP));
    }

    Ok((preview(bytes), has_more))
}

fn saga_evidence(path: &Path, text: &str, is_text_format: bool) -> Evidence {
    let is_saga_format = has_extension(path, &SAGA_EXTENSIONS);
    if is_saga_format && is_declared_saga(path) {
        return Evidence::Strong;
    }

    let cleaned = clean(text, Kind::SagaDefinition, |_| false);
    let is_detected = || is_text_format && Kind::of("", text) == Kind::SagaDefinition;
    let has_steps = cleaned.lines().any(|line| line.trim_end() == "steps:");
    match contents(&cleaned) {
        // A note would write its heading with a capital.
        Contents::Other if !is_saga_format && has_steps && is_detected() => Evidence::Weak,
        Contents::Other => Evidence::Absent,
        Contents::Definition { .. } if is_saga_format => Evidence::Strong,
        // A patch only quotes a definition, and so does a saved report with its fixes.
        _ if text.split(['\n', '"']).any(|it| it.trim_start().starts_with("@@ -")) => {
            Evidence::Absent
        }
        // In any other file, a syntax error is normal, and one word is not enough.
        Contents::Definition { .. } => match (resembles_definition(&cleaned), is_detected()) {
            (true, true) if has_steps || !cleaned.contains("steps:") => Evidence::Strong,
            (false, false) => Evidence::Absent,
            _ => Evidence::Weak,
        },
        Contents::Embedded => Evidence::Weak,
    }
}

/// Returns whether a file's name or its assumptions say that it is a saga.
fn is_declared_saga(path: &Path) -> bool {
    has_extension(path, &["asl"])
        || has_extension(&path.with_extension(""), &["saga", "asl"])
        || has_assumptions(path)
}

/// Classifies a text as a design, a Lab program, a scenario or a script.
fn other_class(name: &str, text: &str) -> Class {
    let kind = kind_of(name, text);
    if scenario(text).is_ok() {
        return Class::Input(kind);
    }

    let cleaned = clean(text, kind, |_| false);
    let header = header(&cleaned);
    let has_role = cleaned.lines().any(|line| line.trim_start().starts_with("role "));

    let (kind, evidence) = match (kind, header) {
        (_, Some(named)) if named == kind => (kind, Evidence::Strong),
        (kind @ (Kind::Design | Kind::Lab), _) | (_, Some(kind)) if has_role => {
            (kind, Evidence::Weak)
        }
        (Kind::Script, _) => (kind, Evidence::Weak),
        (Kind::Scenario, _) => (kind, scenario_evidence(&cleaned)),
        _ if FenceError::of(text).is_some() => {
            (Kind::Scenario, scenario_evidence(&cleaned).min(Evidence::Weak))
        }
        _ => (kind, Evidence::Absent),
    };
    evidence.class(kind, true)
}

/// Returns the kind that the first exact header names, such as `design 1`. A text without a block
/// is a note.
fn header(text: &str) -> Option<Kind> {
    let has_block = text.contains('{');
    text.lines().find_map(|line| {
        let mut words = line.split_whitespace();
        let kind = match words.next()? {
            "design" => Kind::Design,
            "lab" => Kind::Lab,
            _ => return None,
        };

        let has_version = words.next()?.starts_with(|first: char| first.is_ascii_digit());
        (has_version && has_block).then_some(kind)
    })
}

/// Weighs the keys of a text that is not a valid scenario.
fn scenario_evidence(text: &str) -> Evidence {
    let has_version =
        json_value(text, "\"coordinator\"").is_some_and(|it| it.parse::<u32>().is_ok());
    let of_json = match json_value(text, "\"protocol\"") {
        Some(_) if has_version => Evidence::Strong,
        name if has_version || name.is_some_and(is_protocol_id) => Evidence::Weak,
        _ => Evidence::Absent,
    };

    let mut settings = text.lines().filter_map(|line| line.split_once(':'));
    let setting = settings.find(|(key, _)| key.trim().eq_ignore_ascii_case("protocol"));
    setting.map_or(of_json, |(key, value)| of_json.max(setting_evidence(key.trim(), value)))
}

/// Weighs the line of a text that names a protocol. A note would write its key with a capital.
fn setting_evidence(key: &str, value: &str) -> Evidence {
    let value = value.split('#').next().unwrap_or_default();
    let name = value.split_whitespace().next().unwrap_or_default();
    let is_near =
        is_protocol_id(name) || name.starts_with("kv-") || !protocols::matching(value).is_empty();

    match (key == "protocol", is_near) {
        (true, true) => Evidence::Strong,
        (false, false) => Evidence::Absent,
        _ => Evidence::Weak,
    }
}

fn is_protocol_id(name: &str) -> bool {
    name == "custom" || ProtocolId::variant(name).is_some()
}

/// Returns the first word of a key's value, even if the JSON has a syntax error.
fn json_value<'a>(text: &'a str, quoted_key: &str) -> Option<&'a str> {
    let mut values = text.split(quoted_key).skip(1);
    let value = values.find_map(|rest| rest.trim_start().strip_prefix(':'))?;
    let is_end = |letter: char| letter.is_whitespace() || "\",}".contains(letter);
    value.trim_start().trim_start_matches('"').split(is_end).next()
}
