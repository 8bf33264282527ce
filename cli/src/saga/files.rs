//! Finds the definitions that the arguments of `saga check` name.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use coordinator_saga::{Contents, MAX_BYTES, contents};

use super::{problem, source::definition};
use crate::{
    answer::Problem,
    args::saga as args,
    input::{
        self, assumptions,
        classify::Wanted,
        folder::{self, Search, Unreadable, identity},
    },
    several::SkippedFiles,
};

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
    pub(crate) fn file(path: &Path) -> Self {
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

    pub(crate) fn failed(path: &Path, problem: String) -> Self {
        Self { problem: Some(problem), ..Self::file(path) }
    }

    pub(crate) fn unreadable(Unreadable { path, why }: &Unreadable) -> Self {
        Self::failed(path, format!("cannot read `{}`: {why}", path.display()))
    }
}

/// Returns each definition once, in the order of the arguments and then of the names in each
/// folder. Also returns the files that only resemble one.
pub(super) fn find(
    arguments: &[String],
    args: &args::Check,
) -> Result<(Vec<Found>, SkippedFiles), Problem> {
    let search = Search::new(Wanted::Sagas, &args.folders.exclude);
    let (mut found, mut look_alikes) = (Vec::new(), Vec::new());
    for argument in arguments {
        let path = Path::new(argument);
        if is_folder(argument) {
            let listing = search.list(path)?;
            if listing.inputs.is_empty() {
                found.push(Found::failed(path, no_definition(path)));
            }
            for input in &listing.inputs {
                found.push(input.as_ref().map_or_else(Found::unreadable, |it| Found::file(&it.0)));
            }
            look_alikes.extend(listing.look_alikes);
        } else if !is_assumptions_of(arguments, argument) {
            found.push(Found::file(path));
        }
    }

    let found = connected(found, arguments)?;
    let skipped = SkippedFiles::new(look_alikes, covered(&found));
    Ok((found, skipped))
}

pub(super) fn is_folder(argument: &str) -> bool {
    argument != "-" && Path::new(argument).is_dir()
}

/// Returns the paths of some definitions and of the files that they refer to. A template reports
/// such a file itself if it is not checked.
pub(crate) fn covered(found: &[Found]) -> impl Iterator<Item = PathBuf> {
    found.iter().flat_map(|file| with_definitions(&file.path))
}

/// Removes the repeated definitions, marks those that an argument names, and connects templates to
/// their definitions.
pub(crate) fn connected(
    mut found: Vec<Found>,
    arguments: &[String],
) -> Result<Vec<Found>, Problem> {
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
    assumptions::definition_of(path).is_some_and(|it| arguments.iter().any(|other| other == it))
}

fn no_definition(folder: &Path) -> String {
    let advice = "expected a YAML or JSON file with a saga or a state machine";
    format!("found no definition in `{}`: {advice}", folder.display())
}

fn contents_of(path: &str) -> Option<Contents> {
    let bytes = input::bytes(path, MAX_BYTES as u64).ok()?;
    Some(contents(definition(input::preview(bytes)).cleaned()))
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
