//! Records a saga that is written as code, and explains what prevents that.

use std::rc::Rc;

use coordinator_learn::solution::Language;
use coordinator_saga::{Error, paste::Survey};
use coordinator_worker::saga::Input;
use yew::prelude::*;

use super::{
    Store,
    check::Problem,
    findings::{FindingsProps, prose},
    pasted::{Pasted, SavedRoles},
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
    NoFunction,
    SeveralFunctions,
    Temporal(Language),
}

impl Obstacle {
    /// Returns the obstacle that is evident without running the code.
    fn of(language: Language, source: &str) -> Option<Self> {
        let imports_temporal = |line: &str| {
            let (line, modules) = (line.trim_start(), ["temporalio", "coordinator_saga.temporal"]);
            ["import ", "from ", "} from "].iter().any(|it| line.starts_with(it))
                && modules.iter().any(|it| line.contains(it))
        };
        source.lines().any(imports_temporal).then_some(Self::Temporal(language))
    }

    pub(super) const fn headline(self) -> &'static str {
        match self {
            Self::MissingPython => "Download Python to check this function",
            Self::NoFunction => "This code has no function to check",
            Self::SeveralFunctions => "Which function is the saga?",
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
    if let Some(obstacle) = Obstacle::of(language, &state.draft.source) {
        return Err(Problem::Obstacle(obstacle));
    }

    let program = if state.is_pasted() {
        declare(language, state, monitor).await?.into()
    } else {
        state.draft.source.clone()
    };

    let bounds = state.settings.bounds;
    let outputs = runner::record(language, &program, [bounds.steps, bounds.compensations], monitor);
    outputs.await.map(Input::Code).map_err(|error| problem(language, error))
}

/// Surveys a pasted function unless only its roles have changed, and returns the program that
/// records it.
async fn declare(language: Language, state: &Store, monitor: &Monitor) -> Result<String, Problem> {
    let draft = &state.draft;
    let survey = if let Some(known) = state.check.pasted.as_ref().filter(|it| it.describes(draft)) {
        known.survey.clone()
    } else {
        let saved = SavedRoles::of(draft);
        let result = survey(language, draft, saved.function(), monitor).await;
        let shown = state.check.pasted.as_ref().and_then(|it| it.survey.function());
        // If the chosen function cannot be surveyed, the user must still be able to choose another.
        if result.is_err()
            && saved.function().is_some_and(|it| Some(it) != shown)
            && let Ok(list) = survey(language, draft, None, monitor).await
        {
            state.dispatch(Action::Surveyed(state.check.revision, Pasted::new(draft, list).into()));
        }
        result?
    };

    let pasted = Rc::new(Pasted::new(draft, survey));
    state.dispatch(Action::Surveyed(state.check.revision, pasted.clone()));
    match pasted.survey.function() {
        Some(_) => Ok(pasted.program()),
        None if pasted.survey.functions().is_empty() => {
            Err(Problem::Obstacle(Obstacle::NoFunction))
        }
        None => Err(Problem::Obstacle(Obstacle::SeveralFunctions)),
    }
}

async fn survey(
    language: Language,
    draft: &Draft,
    function: Option<&str>,
    monitor: &Monitor,
) -> Result<Rc<Survey>, Problem> {
    let json = runner::survey(language, &draft.source, function, monitor).await;
    let json = json.map_err(|error| problem(language, error))?;
    Survey::parse(&json).map(Rc::new).map_err(Problem::Definition)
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
        Obstacle::SeveralFunctions => return html! {},
        Obstacle::NoFunction => (
            "Paste a whole function, method or route handler, including its first line and its calls",
            None,
        ),
        Obstacle::Temporal(Language::Python) => (
            "The check needs Temporal’s SDK, which does not run here. Run these commands, and declare your own \
             workflow in `mine/main.py`. Each finding has a link that opens in this page",
            Some(TEMPORAL_COMMANDS),
        ),
        Obstacle::Temporal(Language::JavaScript) => (
            "The command line checks Temporal workflows in Python only. To check this one, copy its logic into a \
             plain function, or describe it in a saga file",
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
        Some(_) => check.needs_python() && props.python == Python::Ready,
    };
    let is_python = || props.draft.as_ref().and_then(Draft::language) == Some(Language::Python);
    html! {
        if check.is_stale() && is_first && is_python() {
            <p class="saga-card">{ "Python takes a few seconds to start. Later checks are quicker." }</p>
        }
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::saved::{EXERCISES, examples};

    #[test]
    fn a_temporal_workflow_is_not_run() {
        let python = |source| Obstacle::of(Language::Python, source);
        let temporal = "from coordinator_saga.temporal import Saga";
        assert_eq!(python(temporal), Some(Obstacle::Temporal(Language::Python)));
        assert_eq!(python("# No temporalio here.\ndef checkout(): pass"), None);
    }

    #[test]
    fn only_the_exercises_have_declarations() {
        let drafts = examples().chain(EXERCISES).map(Draft::of_template);
        let code = drafts.filter(|it| it.language().is_some()).map(|it| it.is_undeclared());
        assert_eq!(code.collect::<Vec<_>>(), [true, true, false, false]);
    }
}
