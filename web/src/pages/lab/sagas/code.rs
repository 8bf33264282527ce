//! Records a saga that is written as code, and explains what prevents that.

use coordinator_learn::solution::Language;
use coordinator_saga::{Error, Settings};
use coordinator_worker::saga::Input;
use yew::prelude::*;

use super::{
    check::Problem,
    findings::{FindingsProps, prose},
    state::Action,
};
use crate::{
    pages::lab::{
        python::{self, Python},
        saved::Draft,
    },
    platform::runner::{self, Monitor},
    widgets::controls::footer::manual_link,
};

const PYTHON_DECLARATION: &str = r#"from coordinator_saga import Saga

saga = Saga(
    checkout,
    args=["order-1"],
    steps={reserve: release, charge: refund},
)

if __name__ == "__main__":
    saga.record()"#;

const JAVASCRIPT_DECLARATION: &str = "import { Saga } from './coordinator-saga.mjs';

const saga = new Saga(checkout, {
  args: ['order-1'],
  calls: { reserve, release, charge, refund },
  steps: { reserve: 'release', charge: 'refund' },
});

await saga.record();";

const TEMPORAL_COMMANDS: &str = "python3 -m pip install temporalio
coordinator saga new temporal --output mine
coordinator saga check --exec -- python3 mine/main.py";

/// A step that the user must take before the code can be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    MissingPython,
    Undeclared(Language),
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
        if source.lines().any(imports_temporal) {
            return Some(Self::Temporal(language));
        }
        let kit =
            if language == Language::Python { "coordinator_saga" } else { "coordinator-saga" };
        (!source.contains(kit)).then_some(Self::Undeclared(language))
    }

    pub(super) const fn headline(self) -> &'static str {
        match self {
            Self::MissingPython => "Download Python to check this function",
            Self::Undeclared(_) => "Declare the steps of this function",
            Self::Temporal(Language::Python) => "Check Temporal workflows from the command line",
            Self::Temporal(Language::JavaScript) => "Temporal’s TypeScript SDK is not supported",
        }
    }
}

/// Runs the code in the sandbox, and returns its recordings for the search.
pub(super) async fn record(
    language: Language,
    source: &str,
    Settings { bounds, .. }: Settings,
    monitor: &Monitor,
) -> Result<Input, Problem> {
    if let Some(obstacle) = Obstacle::of(language, source) {
        return Err(Problem::Obstacle(obstacle));
    }
    let outputs = runner::record(language, source, [bounds.steps, bounds.compensations], monitor);
    outputs.await.map(Input::Code).map_err(|error| match error.line {
        _ if error.needs_python => Problem::Obstacle(Obstacle::MissingPython),
        Some(line) => {
            // The page shows the line separately, and the file may have another name.
            let place = format!("{}:{line}: ", language.file_name());
            let message = error.message.strip_prefix(&place).unwrap_or(&error.message);
            Problem::Definition(Error::new(line, 0, message))
        }
        None => Problem::Worker(error.message),
    })
}

/// Renders the instructions for an obstacle.
pub(super) fn instructions(props: &FindingsProps, obstacle: Obstacle) -> Html {
    let declare = "Add this at the end of the file, with your own function, sample arguments and calls. \
        `steps` pairs each step with the call that undoes it. The declared calls are replaced, so they never run";
    let (text, code) = match obstacle {
        Obstacle::MissingPython => {
            return python::download(&props.python, props.dispatch.reform(Action::Python));
        }
        Obstacle::Undeclared(Language::Python) => (declare, Some(PYTHON_DECLARATION)),
        Obstacle::Undeclared(Language::JavaScript) => (declare, Some(JAVASCRIPT_DECLARATION)),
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::lab::saved::{EXERCISES, examples};

    #[test]
    fn only_a_declared_plain_function_is_run() {
        let python = |source| Obstacle::of(Language::Python, source);
        assert_eq!(python("def checkout(): pass"), Some(Obstacle::Undeclared(Language::Python)));
        let temporal = "from coordinator_saga.temporal import Saga";
        assert_eq!(python(temporal), Some(Obstacle::Temporal(Language::Python)));
        assert_eq!(python(&format!("# No temporalio here.\n{PYTHON_DECLARATION}")), None);
        assert_eq!(Obstacle::of(Language::JavaScript, JAVASCRIPT_DECLARATION), None);
        let drafts = examples().chain(EXERCISES).map(Draft::of_template);
        let code = drafts.filter_map(|it| Some(Obstacle::of(it.language()?, &it.source)));
        assert_eq!(code.collect::<Vec<_>>(), [None; 4]);
    }
}
