//! Finds the inputs that the arguments of `check` name, and the checker of each.

use std::{collections::BTreeSet, path::Path};

use coordinator_input::Kind;

use crate::{
    answer::{Problem, warn},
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

/// Several inputs. Sagas are kept apart, because a template can refer to a definition in another
/// file.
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
            let found;
            if is_folder(argument) {
                found = in_folder(Path::new(argument))?;
                if !found.is_empty() {
                    folders_with_others.push(Path::new(argument));
                }
                saga_paths.push(argument.clone());
            } else {
                found = vec![(argument.clone(), input::identify(argument))];
            }

            for (name, kind) in found {
                match kind {
                    Kind::SagaDefinition => saga_paths.push(name),
                    kind => others.push(Input::of_kind(&name, kind, given)),
                }
            }
        }

        // A pattern such as `*.yaml` lists a saga's assumptions beside it.
        others.retain(|input| !files::is_assumptions_of(&saga_paths, &input.argument));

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

/// Returns the inputs in a folder that the search for sagas does not find, each with its kind. That
/// search also reports the paths that cannot be read.
fn in_folder(folder: &Path) -> Result<Vec<(String, Kind)>, Problem> {
    let mut found = Vec::new();
    for path in folder::files(folder)?.into_iter().flatten() {
        if !folder::has_extension(&path, &["design", "lab", "txt", "json"]) {
            continue;
        }

        let name = path.display().to_string();
        let kind = input::identify(&name);
        let is_checked = match kind {
            _ if folder::has_extension(&path, &["design", "lab"]) => true,
            Kind::Design | Kind::Lab => true,
            Kind::Scenario => input::is_meant_as_scenario(&name),
            Kind::SagaDefinition => folder::has_extension(&path, &["txt"]),
            _ => false,
        };

        if is_checked {
            found.push((name, kind));
            folder::require_few(found.len())?;
        } else if matches!(kind, Kind::Scenario | Kind::Script) || input::has_unclear_fence(&name) {
            warn(format_args!("skipped `{name}`, which may be an input: name it to find out"));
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
