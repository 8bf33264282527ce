//! Finds the inputs that the arguments of `check` name, and the checker of each.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use coordinator_input::Kind;

use crate::{
    answer::Problem,
    args::{Given, check::Checker},
    input::{
        self, BUILT_IN,
        classify::Wanted,
        folder::{self, Search},
    },
    saga::files::{self, Found},
    several::SkippedFiles,
};

/// An argument that is not a folder, or a file in a folder.
pub(super) struct Input {
    pub(super) argument: String,
    /// Its checker, or the reason why it has none.
    pub(super) checker: Result<Checker, Problem>,
}

impl Input {
    pub(super) fn identify(argument: &str, given: &Given) -> Self {
        Self::of_kind(argument, input::identify(argument), given)
    }

    fn of_kind(argument: &str, kind: Kind, given: &Given) -> Self {
        let wants_lab = given.own_flags().any(|flag| Checker::of_flag(flag) == Some(Checker::Lab));

        let checker = match kind {
            Kind::SagaDefinition => Ok(Checker::Saga),
            Kind::Design => Ok(Checker::Design),
            Kind::Lab if wants_lab => Ok(Checker::Lab),
            Kind::Lab => Ok(Checker::Protocol),
            // The reader knows why it cannot take the input, and names the command that can.
            _ => input::verify(argument).map(|()| Checker::Protocol),
        };
        Self { argument: argument.into(), checker }
    }
}

/// Several inputs. Sagas are kept apart, because a template can refer to a definition in another
/// file.
pub(super) struct Inputs {
    pub(super) sagas: Vec<Found>,
    pub(super) others: Vec<Input>,
    pub(super) skipped: SkippedFiles,
}

impl Inputs {
    /// Returns each input once, in the order of the arguments and then of the names in each folder.
    pub(super) fn find(
        arguments: &[String],
        search: &Search,
        given: &Given,
    ) -> Result<Self, Problem> {
        let (mut sagas, mut others, mut look_alikes) = (Vec::new(), Vec::new(), Vec::new());
        for argument in arguments {
            let path = Path::new(argument);
            let found = if is_folder(argument) {
                let listing = search.list(path)?;
                if listing.inputs.is_empty() {
                    sagas.push(Found::failed(path, nothing_in(path)));
                }
                look_alikes.extend(listing.look_alikes);
                listing.inputs
            } else {
                vec![Ok((path.into(), input::identify(argument)))]
            };

            for input in found {
                match input {
                    Ok((path, Kind::SagaDefinition)) => sagas.push(Found::file(&path)),
                    Ok((path, kind)) => {
                        others.push(Input::of_kind(&path.to_string_lossy(), kind, given));
                    }
                    Err(unreadable) => sagas.push(Found::unreadable(&unreadable)),
                }
            }
        }

        // A pattern such as `*.yaml` lists a saga's assumptions beside it.
        let saga_paths: Vec<String> = sagas.iter().map(|saga| saga.path.clone()).collect();
        others.retain(|input| !files::is_assumptions_of(&saga_paths, &input.argument));
        sagas.retain(|saga| !files::is_assumptions_of(&saga_paths, &saga.path));

        let mut seen = BTreeSet::new();
        others.retain(|input| seen.insert(folder::identity(Path::new(&input.argument))));
        sagas.retain(|saga| !seen.contains(&folder::identity(Path::new(&saga.path))));
        let sagas = files::connected(sagas, arguments)?;
        folder::require_few(sagas.len() + others.len())?;

        let script = given.value("script").map(PathBuf::from);
        let covered = files::covered(&sagas).chain(seen).chain(script);
        let skipped = SkippedFiles::new(look_alikes, covered);
        Ok(Self { sagas, others, skipped })
    }

    /// Returns the name and the checker of each input that has one.
    pub(super) fn checkers(&self) -> impl Iterator<Item = (&str, Checker)> {
        let others = self.others.iter();
        let others = others.filter_map(|it| Some((&*it.argument, *it.checker.as_ref().ok()?)));
        let sagas = self.sagas.iter().filter(|saga| saga.problem.is_none());
        others.chain(sagas.map(|saga| (&*saga.path, Checker::Saga)))
    }
}

pub(super) fn is_folder(argument: &str) -> bool {
    argument != "-" && input::is_path(argument) && Path::new(argument).is_dir()
}

/// Fails if a built-in name would hide a file or a folder that the user may mean.
pub(super) fn require_unambiguous(argument: &str) -> Result<(), Problem> {
    let path = Path::new(argument);
    if !input::is_built_in(argument)
        || !Search::new(Wanted::Everything, &[]).finds_anything(path)?
    {
        return Ok(());
    }

    let noun = if path.is_dir() { "folder" } else { "file" };
    Err(Problem::new(format_args!(
        "`{argument}` is both a built-in name and a {noun} to check: write `./{argument}` for the {noun}, \
         or `{BUILT_IN}{argument}` for the built-in one"
    )))
}

fn nothing_in(folder: &Path) -> String {
    format!(
        "found nothing to check in `{}`: expected a design, a Lab program, a scenario file or a saga definition",
        folder.display()
    )
}
