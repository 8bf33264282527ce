//! Decides whether a file in a folder is an input, resembles one, or is unrelated.
//!
//! Detection is lenient for a file that the user has named, because that file is meant as an input.
//! A folder has other files too, so this module asks for more evidence.

use std::{
    fmt::{self, Display, Formatter},
    fs::File,
    io::{self, Read},
    path::Path,
};

use coordinator_core::protocols::ProtocolId;
use coordinator_input::{FenceError, Kind, clean};
use coordinator_saga::{Assumptions, Contents, MAX_BYTES, contents, decode, resembles_definition};

use super::{folder::has_extension, identify, kind_of, protocols, scenario};

/// The extensions of the files that are searched for saga definitions.
const SAGA_EXTENSIONS: [&str; 9] =
    ["json", "jsonc", "yaml", "yml", "asl", "template", "tftpl", "tpl", "tmpl"];
/// The extensions of the files that `check` searches for the other kinds.
const TEXT_EXTENSIONS: [&str; 2] = ["txt", "json"];
/// The extensions of documents, which quote inputs.
const DOCUMENTS: [&str; 7] = ["md", "markdown", "mdx", "rst", "adoc", "html", "htm"];
/// The extensions of source code, which a check never runs unasked.
const SOURCE_CODE: [&str; 45] = [
    "bash", "bat", "c", "cc", "cjs", "clj", "cpp", "cs", "cts", "dart", "erl", "ex", "exs", "fs",
    "go", "gradle", "groovy", "h", "hpp", "hs", "ipynb", "java", "js", "jsx", "kt", "kts", "lua",
    "map", "mjs", "mts", "php", "pl", "ps1", "py", "pyi", "rb", "rs", "scala", "sh", "sql",
    "svelte", "swift", "ts", "tsx", "vue",
];
/// The number of bytes that tell a text from a binary file.
const HEAD_BYTES: u64 = 1024;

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
    /// The file is skipped, which is a caveat.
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
    if has_extension(path, &DOCUMENTS)
        || has_extension(path, &SOURCE_CODE)
        || name.ends_with(Assumptions::SUFFIX)
    {
        return Class::Unrelated;
    }
    if wanted == Wanted::Everything && has_extension(path, &["design", "lab"]) {
        return Class::Input(identify(&name));
    }

    let is_saga_format = has_extension(path, &SAGA_EXTENSIONS);
    let is_text_format = wanted == Wanted::Everything && has_extension(path, &TEXT_EXTENSIONS);
    let text = match read(path, is_saga_format || is_text_format) {
        Ok(Some(text)) => text,
        // The check reports why it cannot read the file.
        Err(_) if is_saga_format => return Class::Input(Kind::SagaDefinition),
        Err(_) if is_text_format => return Class::LookAlike(Doubt::Unreadable),
        Ok(None) | Err(_) => return Class::Unrelated,
    };

    let as_saga = saga_evidence(path, &text, is_text_format)
        .class(Kind::SagaDefinition, is_saga_format || is_text_format);
    let as_other = match wanted {
        Wanted::Sagas => Class::Unrelated,
        Wanted::Everything => other_class(&name, &text, is_text_format),
    };
    match (as_other, as_saga) {
        (Class::Unrelated, _) | (Class::LookAlike(_), Class::Input(_)) => as_saga,
        _ => as_other,
    }
}

/// Reads as much of a file as any reader takes. Returns `None` for a binary file or a script,
/// unless files with its extension are searched.
fn read(path: &Path, is_searched: bool) -> io::Result<Option<String>> {
    let (file, mut bytes) = (File::open(path)?, Vec::new());
    (&file).take(HEAD_BYTES).read_to_end(&mut bytes)?;

    // UTF-16 has single NULs.
    let is_binary = bytes.windows(2).any(|pair| pair == [0, 0]);
    if !is_searched && (is_binary || bytes.starts_with(b"#!")) {
        return Ok(None);
    }

    file.take(MAX_BYTES as u64).read_to_end(&mut bytes)?;
    // Without its NULs, damaged UTF-16 still shows its keys.
    let text = decode(&bytes).unwrap_or_else(|_| String::from_utf8_lossy(&bytes).replace('\0', ""));
    Ok(Some(if text.contains('\n') { text } else { text.replace('\r', "\n") }))
}

fn saga_evidence(path: &Path, text: &str, is_text_format: bool) -> Evidence {
    let is_saga_format = has_extension(path, &SAGA_EXTENSIONS);
    if is_saga_format && is_declared_saga(path) {
        return Evidence::Strong;
    }

    let cleaned = clean(text, Kind::SagaDefinition, |_| false);
    let is_detected = || is_text_format && Kind::of("", text) == Kind::SagaDefinition;
    match contents(cleaned.as_bytes()) {
        Contents::Other => Evidence::Absent,
        Contents::Definition { .. } if is_saga_format => Evidence::Strong,
        // A patch only quotes a definition, and so does a saved report with its fixes.
        _ if text.contains("@@ -") => Evidence::Absent,
        // In any other file, a syntax error is normal, and one word is not enough.
        Contents::Definition { .. } => match (resembles_definition(&cleaned), is_detected()) {
            (true, true) => Evidence::Strong,
            (false, false) => Evidence::Absent,
            _ => Evidence::Weak,
        },
        _ => Evidence::Weak,
    }
}

/// Returns whether a file's name or its assumptions say that it is a saga.
fn is_declared_saga(path: &Path) -> bool {
    has_extension(path, &["asl"])
        || has_extension(&path.with_extension(""), &["saga", "asl"])
        || Path::new(&format!("{}{}", path.display(), Assumptions::SUFFIX)).exists()
}

/// Classifies a text as a design, a Lab program, a scenario or a script.
fn other_class(name: &str, text: &str, is_searched: bool) -> Class {
    let kind = kind_of(name, text);
    if scenario(text).is_ok() {
        return Evidence::Strong.class(kind, is_searched);
    }

    let cleaned = clean(text, kind, |_| false);
    let header = header(&cleaned);
    let has_role = cleaned.lines().any(|line| line.trim_start().starts_with("role "));

    let (kind, evidence) = match (kind, header) {
        (_, Some(named)) if named == kind => (kind, Evidence::Strong),
        (kind @ (Kind::Design | Kind::Lab), _) | (_, Some(kind)) if has_role => {
            (kind, Evidence::Weak)
        }
        // Many configuration files have a key `protocol`.
        _ if !is_searched => (kind, Evidence::Absent),
        (Kind::Script, _) => (kind, Evidence::Weak),
        (Kind::Scenario, _) => (kind, scenario_evidence(&cleaned)),
        _ if FenceError::of(text).is_some() => {
            (Kind::Scenario, scenario_evidence(&cleaned).min(Evidence::Weak))
        }
        _ => (kind, Evidence::Absent),
    };
    evidence.class(kind, is_searched)
}

/// Returns the kind that the first exact header names, such as `design 1`.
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
        let is_sentence = words.next().is_some_and(|word| word.starts_with(char::is_alphabetic));
        (has_version && (has_block || !is_sentence)).then_some(kind)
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
