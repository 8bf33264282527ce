//! Records a saga that is written as code, and explains what prevents that.

use coordinator_learn::solution::Language;
use coordinator_saga::Error;
use coordinator_worker::saga::Input;
use yew::prelude::*;

use super::{
    Store,
    check::Problem,
    declaration,
    findings::{FindingsProps, prose},
    languages,
    state::Action,
};
use crate::{
    editor::{
        python::{self, Python},
        saved::Draft,
    },
    platform::runner::{self, Monitor},
    widgets::controls::footer::manual_link,
};

const TEMPORAL_COMMANDS: &str = "python3 -m pip install temporalio
coordinator saga new temporal --output mine
coordinator saga check --exec -- python3 mine/main.py";

/// A step that the user must take before the code can be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    MissingPython,
    /// The code may come from an import, and the user has not chosen to run it.
    Imported,
    Undeclared(Language),
    Temporal(Language),
}

impl Obstacle {
    /// Returns the obstacle that is evident without running the code.
    fn of(language: Language, draft: &Draft) -> Option<Self> {
        let imports_temporal = |line: &str| {
            let (line, modules) = (line.trim_start(), ["temporalio", "coordinator_saga.temporal"]);
            ["import ", "from ", "} from "].iter().any(|it| line.starts_with(it))
                && modules.iter().any(|it| line.contains(it))
        };
        if draft.source.lines().any(imports_temporal) {
            Some(Self::Temporal(language))
        } else {
            draft.is_undeclared().then_some(Self::Undeclared(language))
        }
    }

    pub(super) const fn headline(self) -> &'static str {
        match self {
            Self::MissingPython => "Download Python to check this function",
            Self::Imported => "This code has not been run",
            Self::Undeclared(_) => "Declare the steps to check this code",
            Self::Temporal(Language::Python) => "Check Temporal workflows from the command line",
            Self::Temporal(Language::JavaScript) => "Temporal’s TypeScript SDK is not supported",
        }
    }
}

/// Runs the code in the sandbox, and returns its recordings for the search.
pub(super) async fn record(
    language: Language,
    state: &Store,
    monitor: &Monitor,
) -> Result<Input, Problem> {
    if let Some(obstacle) = Obstacle::of(language, &state.draft) {
        return Err(Problem::Obstacle(obstacle));
    }
    if state.is_held() {
        return Err(Problem::Obstacle(Obstacle::Imported));
    }

    let (source, bounds) = (&state.draft.source, state.settings.bounds);
    let bounds = [bounds.steps, bounds.compensations];
    let outputs = runner::record(language, state.owner(), source, bounds, monitor);
    outputs.await.map(Input::Code).map_err(|error| problem(language, error))
}

fn problem(language: Language, error: runner::Error) -> Problem {
    match error.line {
        _ if error.needs_python => Problem::Obstacle(Obstacle::MissingPython),
        Some(line) => {
            // The page shows the line separately, and the file may have another name.
            let place = format!("{}:{line}: ", language.file_name());
            let message = error.message.strip_prefix(&place).unwrap_or(&error.message);
            Problem::Definition(Error::new(line, 0, message))
        }
        None => Problem::Worker(error.message),
    }
}

/// Renders the instructions for an obstacle.
pub(super) fn instructions(props: &FindingsProps, obstacle: Obstacle) -> Html {
    let (text, code) = match obstacle {
        Obstacle::MissingPython => {
            return python::download(&props.python, props.dispatch.reform(Action::Python));
        }
        Obstacle::Imported => {
            return html! {
                <div class="saga-card">
                    <p>{ "This code may come from a file that you imported. Read it first, because a check runs it." }</p>
                    <div class="saga-actions">{ props.button("Run and check it", "primary", Action::RunImported) }</div>
                </div>
            };
        }
        Obstacle::Undeclared(language) => {
            return html! { <>{ declaration::view(props, language) }{ languages::offer(props) }</> };
        }
        Obstacle::Temporal(Language::Python) => (
            "The check needs Temporal’s SDK, which does not run here. Run these commands, and declare your own \
             workflow in `mine/main.py`. Each finding has a link that opens in this page",
            Some(TEMPORAL_COMMANDS),
        ),
        Obstacle::Temporal(Language::JavaScript) => (
            "The command line checks Temporal workflows in Python only. To check this one, copy its logic into a \
             plain function with a declaration, or describe it in a saga file",
            None,
        ),
    };

    html! {
        <div class="saga-card">
            <p>{ prose(text) }</p>
            { code.map(|it| html! { <pre class="saga-code">{ it }</pre> }) }
            <p class="about">{ "See " }{ manual_link("saga-code", "Sagas as code") }{ " in the manual." }</p>
        </div>
    }
}

/// Explains the wait for the first result of a Python function.
pub(super) fn waiting(props: &FindingsProps) -> Html {
    let check = &props.check;
    let is_first = match check.problem {
        None => check.machines.is_empty(),
        Some(Problem::Obstacle(Obstacle::Undeclared(_) | Obstacle::Imported)) => true,
        Some(_) => check.needs_python() && props.python == Python::Ready,
    };
    let runs_python = |draft: &Draft| {
        draft.language() == Some(Language::Python)
            && Obstacle::of(Language::Python, draft).is_none()
    };
    html! {
        if check.is_stale() && is_first && props.draft.as_ref().is_some_and(runs_python) {
            <p class="saga-card">{ "Python takes a few seconds to start. Later checks are quicker." }</p>
        }
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::saved::{EXERCISES, examples};

    fn obstacle(source: &str) -> Option<Obstacle> {
        let draft = Draft::unnamed(source);
        Obstacle::of(draft.language().unwrap(), &draft)
    }

    #[test]
    fn a_temporal_workflow_is_not_run() {
        for source in ["from coordinator_saga.temporal import Saga", "import temporalio"] {
            assert_eq!(obstacle(source), Some(Obstacle::Temporal(Language::Python)));
        }
    }

    #[test]
    fn undeclared_code_is_not_run() {
        let python = "# No temporalio or coordinator_saga here.\ndef checkout(): pass";
        assert_eq!(obstacle(python), Some(Obstacle::Undeclared(Language::Python)));
        let typescript = "async function checkout(order: Order) {}";
        assert_eq!(obstacle(typescript), Some(Obstacle::Undeclared(Language::JavaScript)));
    }

    #[test]
    fn the_examples_and_exercises_have_declarations() {
        let drafts = examples().chain(EXERCISES).map(Draft::of_template);
        let code = drafts.filter(|it| it.language().is_some()).map(|it| obstacle(&it.source));
        assert_eq!(code.collect::<Vec<_>>(), [None; 4]);
    }
}
