//! Finds the definitions that the arguments of `saga check` name.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use coordinator_saga::{Assumptions, Contents, MAX_BYTES, contents, decode};

use super::{problem, source::definition, text::plain};
use crate::{
    answer::{Problem, warn},
    input::{
        self,
        folder::{self, Unreadable, has_extension, identity},
    },
};

const EXTENSIONS: [&str; 9] =
    ["json", "jsonc", "yaml", "yml", "asl", "template", "tftpl", "tpl", "tmpl"];

/// A definition to check, or a path that must be reported.
pub(crate) struct Found {
    pub(crate) path: String,
    /// Whether an argument names the file itself, or a template that refers to it.
    pub(super) is_named: bool,
    /// The state machines of a template whose definitions are among the other files.
    pub(super) elsewhere: Vec<String>,
    /// The path of each template that deploys this definition as an Express workflow, and its name
    /// there.
    pub(super) express_in: Vec<(String, String)>,
    /// The reason why the path cannot be checked, if that is already known.
    pub(crate) problem: Option<String>,
}

impl Found {
    fn file(path: &Path) -> Self {
        let problem = path.to_str().is_none().then(|| {
            format!("the name of `{}` is not valid Unicode: rename the file", path.display())
        });
        Self {
            path: path.display().to_string(),
            is_named: false,
            elsewhere: Vec::new(),
            express_in: Vec::new(),
            problem,
        }
    }

    fn failed(path: &Path, problem: String) -> Self {
        Self { problem: Some(problem), ..Self::file(path) }
    }
}

/// Returns each definition once, in the order of the arguments and then of the names in each
/// folder.
///
/// `if_empty` returns the error for a folder without any definition, or `None` if that is allowed.
pub(crate) fn find(
    arguments: &[String],
    if_empty: impl Fn(&Path) -> Option<String>,
) -> Result<Vec<Found>, Problem> {
    let mut found = Vec::new();
    for argument in arguments {
        let path = Path::new(argument);
        if argument != "-" && path.is_dir() {
            let inside = in_folder(path)?;
            let problem = inside.is_empty().then(|| if_empty(path)).flatten();
            found.extend(problem.map(|problem| Found::failed(path, problem)));
            found.extend(inside);
        } else if !is_assumptions_of(arguments, argument) {
            found.push(Found::file(path));
        }
    }

    let mut seen = BTreeSet::new();
    found.retain(|it| seen.insert(identity(Path::new(&it.path))));
    folder::require_few(found.len())?;

    let named: BTreeSet<_> = arguments.iter().flat_map(|it| with_definitions(it)).collect();
    for file in &mut found {
        file.is_named = named.contains(&identity(Path::new(&file.path)));
    }
    connect(&mut found);
    Ok(found)
}

/// Returns [`Found::express_in`] for a definition that is checked with some templates, each of
/// which must deploy it.
pub(super) fn express_in(
    file: &str,
    templates: &[String],
) -> Result<Vec<(String, String)>, Problem> {
    let (own, mut seen) = (identity(Path::new(file)), BTreeSet::new());
    let mut found = vec![Found::file(Path::new(file))];
    for template in templates.iter().filter(|it| seen.insert(identity(Path::new(it)))) {
        if !with_definitions(template).iter().skip(1).any(|it| *it == own) {
            return Err(problem(format_args!(
                "found no template in `{template}` that deploys `{file}`: give --template the file that refers to this definition"
            )));
        }
        found.push(Found::file(Path::new(template)));
    }
    connect(&mut found);
    Ok(found.swap_remove(0).express_in)
}

/// Recognises the assumptions that a pattern such as `*.yaml` lists beside their definition.
pub(crate) fn is_assumptions_of(arguments: &[String], path: &str) -> bool {
    path.strip_suffix(Assumptions::SUFFIX)
        .is_some_and(|it| arguments.iter().any(|other| other == it))
}

/// Returns the error of `saga check` for a folder without any definition.
#[expect(clippy::unnecessary_wraps, reason = "it is an argument of `find`")]
pub(super) fn no_definition(folder: &Path) -> Option<String> {
    let advice = "expected a YAML or JSON file with a saga or a state machine";
    Some(format!("found no definition in `{}`: {advice}", folder.display()))
}

fn in_folder(folder: &Path) -> Result<Vec<Found>, Problem> {
    let mut found = Vec::new();
    for file in folder::files(folder)? {
        match file {
            Ok(path) => found.extend(is_definition(&path).then(|| Found::file(&path))),
            Err(Unreadable { path, why }) => {
                found
                    .push(Found::failed(&path, format!("cannot read `{}`: {why}", path.display())));
            }
        }
        folder::require_few(found.len())?;
    }
    Ok(found)
}

/// Returns whether a file in a folder is to be checked. One that cannot be read is, so that the
/// check reports it.
fn is_definition(path: &Path) -> bool {
    let name = path.to_string_lossy();
    if !has_extension(path, &EXTENSIONS) || name.ends_with(Assumptions::SUFFIX) {
        return false;
    }

    let is_declared = has_extension(&path.with_extension(""), &["saga", "asl"])
        || has_extension(path, &["asl"])
        || Path::new(&format!("{name}{}", Assumptions::SUFFIX)).exists();
    is_declared
        || match contents_of(&name) {
            Some(Contents::Other) => false,
            Some(Contents::Embedded) => {
                let reason = "seems to contain a state machine, but has an unknown format";
                warn(format_args!("skipped `{}`, which {reason}", plain(&name)));
                false
            }
            _ => true,
        }
}

fn contents_of(path: &str) -> Option<Contents> {
    let bytes = input::bytes(path, MAX_BYTES as u64).ok()?;
    Some(match decode(&bytes) {
        Ok(text) => contents(definition(text).cleaned().as_bytes()),
        Err(_) => contents(&bytes),
    })
}

/// Returns the identities of a file and of the definitions that it refers to.
fn with_definitions(file: &str) -> Vec<PathBuf> {
    let path = Path::new(file);
    let mut all = vec![identity(path)];
    if let Some(Contents::Definition { references, .. }) = regular_contents(file) {
        all.extend(references.iter().map(|(_, it)| identity(&path.with_file_name(it))));
    }
    all
}

/// Like [`contents_of`], but leaves standard input and pipes alone, which can be read only once.
fn regular_contents(file: &str) -> Option<Contents> {
    (file != "-" && Path::new(file).is_file()).then(|| contents_of(file)).flatten()
}

/// Connects the state machines of each template to their definitions among the other files.
fn connect(found: &mut [Found]) {
    let identities: Vec<_> = found.iter().map(|it| identity(Path::new(&it.path))).collect();
    let mut standard = BTreeSet::new();
    let mut deployments = Vec::new();

    for (template, own) in found.iter_mut().enumerate() {
        let path = own.path.clone();
        let Some(Contents::Definition { references, express, .. }) = regular_contents(&path) else {
            continue;
        };
        for (machine, file) in references {
            let file = identity(&Path::new(&path).with_file_name(file));
            let definition = identities.iter().position(|it| *it == file);
            let Some(definition) = definition.filter(|it| *it != template) else { continue };

            if express.contains(&machine) {
                deployments.push((template, machine, definition));
            } else {
                standard.insert(definition);
                own.elsewhere.push(machine);
            }
        }
    }

    for (template, machine, definition) in deployments {
        // A file is checked once, and the limits of an Express deployment would hide the endless
        // waits of a Standard one.
        if !standard.contains(&definition) {
            let path = found[template].path.clone();
            found[definition].express_in.push((path, machine.clone()));
        } else if !matches!(
            regular_contents(&found[definition].path),
            Some(Contents::Definition { fits_express: true, .. })
        ) {
            continue;
        }
        found[template].elsewhere.push(machine);
    }
}
