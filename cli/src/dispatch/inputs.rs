//! Finds the inputs that the arguments of `check` name, and the checker of each.

use std::{collections::BTreeSet, path::Path};

use coordinator_input::Kind;

use crate::{
    answer::Problem,
    args::{Given, check::Checker},
    input::{self, folder},
    saga::files::{self, Found},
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

/// Several inputs. Sagas are kept apart, because a template can refer to a definition in another file.
pub(super) struct Inputs {
    pub(super) sagas: Vec<Found>,
    pub(super) others: Vec<Input>,
}

impl Inputs {
    /// Returns each input once, in the order of the arguments and then of the names in each folder.
    pub(super) fn find(arguments: &[String], given: &Given) -> Result<Self, Problem> {
        let mut others = Vec::new();
        let mut saga_paths = Vec::new();
        let mut folders_with_others = Vec::new();
        for argument in arguments {
            if is_folder(argument) {
                let found = in_folder(Path::new(argument), given)?;
                if !found.is_empty() {
                    folders_with_others.push(Path::new(argument));
                }
                others.extend(found);
                saga_paths.push(argument.clone());
                continue;
            }

            match input::identify(argument) {
                // A pattern such as `*.yaml` lists a saga's assumptions beside it.
                _ if files::is_assumptions_of(arguments, argument) => {}
                Kind::SagaDefinition => saga_paths.push(argument.clone()),
                kind => others.push(Input::of_kind(argument, kind, given)),
            }
        }

        let mut seen = BTreeSet::new();
        others.retain(|input| seen.insert(folder::identity(Path::new(&input.argument))));
        let if_empty =
            |folder: &Path| (!folders_with_others.contains(&folder)).then(|| nothing_in(folder));
        let mut sagas = files::find(&saga_paths, if_empty)?;
        sagas.retain(|saga| !seen.contains(&folder::identity(Path::new(&saga.path))));

        folder::require_few(sagas.len() + others.len())?;
        Ok(Self { sagas, others })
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

/// Returns the designs, Lab programs and scenario files in a folder. The search for sagas reports the paths that
/// cannot be read.
fn in_folder(folder: &Path, given: &Given) -> Result<Vec<Input>, Problem> {
    let mut found = Vec::new();
    for path in folder::files(folder)?.into_iter().flatten() {
        if !folder::has_extension(&path, &["design", "lab", "txt", "json"]) {
            continue;
        }

        let name = path.display().to_string();
        let is_declared = folder::has_extension(&path, &["design", "lab"]);
        let kind = input::identify(&name);
        let is_checked = match kind {
            Kind::Design | Kind::Lab => true,
            Kind::Scenario => input::is_meant_as_scenario(&name),
            _ => is_declared,
        };
        if is_checked {
            found.push(Input::of_kind(&name, kind, given));
            folder::require_few(found.len())?;
        }
    }
    Ok(found)
}

fn nothing_in(folder: &Path) -> String {
    format!(
        "found nothing to check in `{}`: expected a design, a Lab program, a scenario file or a saga definition",
        folder.display()
    )
}
