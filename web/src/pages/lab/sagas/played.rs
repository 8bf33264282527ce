//! The run on screen.

use std::rc::Rc;

use coordinator_core::{
    scenario::{Link, MAX_TITLE, Scenario},
    simulate::workflow_scenario,
    workflow::{Bounds, Outcome, Run, TaskId, Workflow},
};
use coordinator_saga::FindingReport;
use serde::Deserialize;
use yew::Reducible as _;

use crate::{
    pages::lab::{saved::MAX_FAILURES, state::shown_at},
    platform::media::reduced_motion,
    run::{
        model::{labels, markers::MarkerKind, run::Run as Simulated},
        store::{Action as RunAction, State as RunState},
    },
};

/// A run of the model, which the step graph highlights.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Path {
    pub(super) run: Rc<Run>,
    pub(super) outcome: Rc<Outcome>,
    /// The scenario that plays it.
    pub(super) scenario: Scenario,
    caption: String,
    /// The same run with its finding as the title.
    titled: Option<Rc<Simulated>>,
}

impl Path {
    /// Returns an error message if the run is too long to play.
    pub(super) fn new(workflow: &Workflow, run: Run) -> Result<Self, String> {
        let scenario = workflow_scenario(workflow, &run);
        let scenario = scenario.map_err(|why| format!("This run cannot be played: {why}."))?;
        let failures = run.describe(workflow);
        let caption =
            if failures.is_empty() { "No task fails".into() } else { failures.join("; ") };
        let outcome = run.outcome(workflow).into();
        Ok(Self {
            run: run.into(),
            outcome,
            scenario,
            caption: labels::sentence(&caption),
            titled: None,
        })
    }

    /// Makes a finding the title of the exported run.
    pub(super) fn titled(self, finding: Option<&FindingReport>) -> Self {
        let titled = finding.and_then(|finding| {
            let mut draft = self.scenario.draft();
            draft.notes.title = shortened(&finding.message);
            Some(RunState::new(&Link::new(draft.build().ok()?)).run)
        });
        Self { titled, ..self }
    }
}

fn shortened(title: &str) -> String {
    if title.chars().count() <= MAX_TITLE {
        return title.into();
    }
    title.chars().take(MAX_TITLE - 1).chain(['…']).collect()
}

/// The part of a model's text, as links store it, that lists the failures of its run.
#[derive(Deserialize)]
struct ModelText {
    decisions: Decisions,
}

#[derive(Deserialize)]
struct Decisions {
    /// The task, the attempt and the kind of each failure.
    failures: Vec<(TaskId, u16, u8)>,
}

/// Returns the default bounds, raised as far as possible to cover the failed tasks of a run.
pub(super) fn covering_bounds(scenario: &Scenario) -> Bounds {
    let least = Bounds::default();
    let raised = scenario.program.as_ref().and_then(|program| {
        let workflow = program.workflow()?;
        let text: ModelText = serde_json::from_str(program.text()).ok()?;
        let tasks = text.decisions.failures.into_iter().map(|(task, ..)| task);
        // A link may name a task that does not exist.
        let tasks = tasks.filter(|it| usize::from(it.0) < workflow.definition().tasks.len());
        let (mut steps, recovery): (Vec<_>, Vec<_>) =
            tasks.partition(|it| workflow.is_forward(*it));
        steps.sort_unstable_by_key(|task| task.0);
        steps.dedup();
        let raise = |least: u8, count: usize| {
            // Any larger count is reduced to the maximum anyway.
            u8::try_from(count).unwrap_or(u8::MAX).max(least).min(MAX_FAILURES)
        };
        let compensations = raise(least.compensations, recovery.len());
        Some(Bounds { steps: raise(least.steps, steps.len()), compensations, ..least })
    });
    raised.unwrap_or(least)
}

/// A run in the player.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Played {
    pub(super) state: Rc<RunState>,
    /// The path that the run was opened with. A shared run may have none.
    pub(super) origin: Option<Rc<Path>>,
}

impl Played {
    /// Opens a link at its step, or else at its start.
    pub(super) fn of_link(link: &Link) -> Self {
        let mut played = Self { state: RunState::new(link).into(), origin: None };
        if link.cursor.is_none() {
            played.start(true);
        }
        played
    }

    pub(super) fn of_path(path: Path, before: Option<&Self>) -> Self {
        let mut state = RunState::new(&Link::new(path.scenario.clone()));
        state.speed = before.map_or(state.speed, |it| it.state.speed);
        Self { state: state.into(), origin: Some(path.into()) }
    }

    /// Plays the run from its start, or shows its violation or end.
    pub(super) fn start(&mut self, is_animated: bool) {
        if is_animated && !reduced_motion() {
            self.apply(RunAction::Play);
        } else {
            self.apply(RunAction::Seek(shown_at(&self.state.run)));
        }
    }

    pub(super) fn apply(&mut self, action: RunAction) {
        self.state = self.state.clone().reduce(action);
    }

    /// Returns the path of the run, unless the user has changed its faults.
    pub(super) fn path(&self) -> Option<&Path> {
        self.origin.as_deref().filter(|path| path.scenario == *self.state.run.scenario())
    }

    /// Returns the run to export. It has the title of its finding, unless the user has changed its faults.
    pub(super) fn exported(&self) -> Rc<Simulated> {
        self.path().and_then(|path| path.titled.as_ref()).unwrap_or(&self.state.run).clone()
    }

    /// Returns whether the run violates a property, and is not one that the check has reported.
    pub(super) fn is_unreported_violation(&self) -> bool {
        self.path().is_none()
            && self.state.run.markers.iter().any(|it| it.kind == MarkerKind::Violated)
    }

    pub(super) fn caption(&self) -> &str {
        match (self.path(), &self.origin) {
            (Some(path), _) => &path.caption,
            (None, Some(_)) => {
                "You have changed this run, so it may be outside the bounds of the check."
            }
            (None, None) => "The run from the link. It may be outside the bounds of the check.",
        }
    }
}
