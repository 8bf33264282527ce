//! The run on screen.

use std::rc::Rc;

use coordinator_engine::{
    scenario::{Link, MAX_TITLE, Scenario},
    simulate::workflow_scenario,
};
use coordinator_saga::{FindingReport, Settings, describe_run};
use coordinator_workflow::{
    ErrorNames, FailureKind, Injection, Kind, Move, Outcome, Role, Run, Script, StateId, TaskId,
    Workflow,
};
use serde::Deserialize;
use yew::Reducible as _;

use crate::{
    editor::{saved::MAX_FAILURES, shown_at::shown_at},
    platform::media::reduced_motion,
    run::{
        model::{markers::MarkerKind, run::Run as Simulated},
        store::{Action as RunAction, Move as CursorMove, State as RunState, Transport},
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
    /// Whether its finding may quote a result of code, which an export must not contain.
    may_quote_result: bool,
    /// The same run with its finding as the title.
    titled: Option<Rc<Simulated>>,
}

impl Path {
    /// Returns an error message if the run is too long to play.
    pub(super) fn new(workflow: &Workflow, run: Run) -> Result<Self, String> {
        let scenario = workflow_scenario(workflow, &run);
        let scenario = scenario.map_err(|why| format!("This run cannot be played: {why}."))?;
        let mut caption = failures(workflow, &run).unwrap_or_else(|| NO_FAILURE.into());
        // Any other start is the name of a task, whose case must be kept.
        if caption.starts_with("the ") {
            caption.replace_range(..1, "T");
        }

        let outcome = run.outcome(workflow).into();
        let is_unusual = |next: &Move| matches!(next, Move::Choose { branch: 1.., .. });
        let may_quote_result = workflow.reactions().is_some() && run.moves.iter().any(is_unusual);
        Ok(Self { run: run.into(), outcome, scenario, caption, may_quote_result, titled: None })
    }

    /// Makes a finding the title of the exported run.
    pub(super) fn titled(self, finding: Option<&FindingReport>) -> Self {
        let titled = finding.filter(|_| !self.may_quote_result).and_then(|finding| {
            let mut draft = self.scenario.draft();
            draft.notes.title = shortened(&finding.message);
            Some(RunState::new(&Link::new(draft.build().ok()?)).run)
        });
        Self { titled, ..self }
    }
}

/// The description of a run without failures.
pub(super) const NO_FAILURE: &str = "No task fails.";

/// Returns the failures of a run as a sentence, or `None` if it has none.
pub(super) fn failures(workflow: &Workflow, run: &Run) -> Option<String> {
    let all = describe_run(workflow, run, ErrorNames::Specific);
    (!all.is_empty()).then(|| all.join(", then ") + ".")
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
    choices: Vec<(StateId, u8)>,
}

/// Raises the bounds as far as possible to cover the failed tasks of a run.
pub(super) fn covering(mut settings: Settings, scenario: &Scenario) -> Settings {
    let (steps, attempts) = failure_counts(scenario, settings.outage).unwrap_or_default();
    let raise = |least: u8, count: usize| {
        // Any larger count is reduced to the maximum anyway.
        u8::try_from(count).unwrap_or(u8::MAX).max(least).min(MAX_FAILURES)
    };
    settings.bounds.steps = raise(settings.bounds.steps, steps);
    settings.bounds.compensations = raise(settings.bounds.compensations, attempts);
    settings
}

/// Counts the failing steps of a run, and the failed attempts of its recovery. One outage may count
/// as one attempt, and the failures that fallbacks allow do not count.
fn failure_counts(scenario: &Scenario, has_outage: bool) -> Option<(usize, usize)> {
    let program = scenario.program.as_ref()?;
    let workflow = program.workflow()?;
    let Decisions { mut failures, choices } =
        serde_json::from_str::<ModelText>(program.text()).ok()?.decisions;

    // A link may name a task that does not exist.
    failures.retain(|it| usize::from(it.0.0) < workflow.definition().tasks.len());
    failures.sort_unstable_by_key(|it| (it.0.0, it.1));
    let (steps, recovery): (Vec<_>, Vec<_>) = failures
        .chunk_by(|one, other| one.0 == other.0)
        .partition(|it| workflow.is_forward(it[0].0));

    let inject = |&(task, _, index): &_| Injection { task, failure: Some(index), times: Some(1) };
    let script =
        Script { failures: failures.iter().map(inject).collect(), choices, interrupt: None };
    let further = script.run(workflow).map_or(0, |run| run.further_failures(workflow));
    let steps = steps.len().saturating_sub(further.into()).max(steps.len().min(1));

    // A recording's bounds count requests, not attempts, and it cannot be searched beyond them.
    if workflow.reactions().is_some() {
        return Some((steps, recovery.len()));
    }

    let outages = recovery.iter().filter(|it| has_outage && is_outage(workflow, it));
    let uncounted = outages.map(|it| it.len() - 1).max().unwrap_or(0);
    Some((steps, recovery.iter().map(|it| it.len()).sum::<usize>() - uncounted))
}

/// Returns whether the failures of one task are those of a compensation that is unavailable until
/// its retries run out.
fn is_outage(workflow: &Workflow, failures: &[(TaskId, u16, u8)]) -> bool {
    let [(id, _, index), ..] = *failures else { return false };
    let (task, state) = (workflow.task(id), workflow.state(workflow.caller(id)));
    let (Some(failure), Kind::Task { retry, .. }) =
        (task.failures.get(usize::from(index)), &state.kind)
    else {
        return false;
    };

    let rule = retry
        .iter()
        .find(|it| failure.error.as_ref().is_some_and(|error| it.errors.contains(error)));
    matches!(task.role, Role::Compensation(_))
        && matches!(failure.kind, FailureKind::Failed | FailureKind::TimedOut)
        && failures.iter().all(|it| it.2 == index)
        && rule.map_or(Some(0), |it| it.retries).is_some_and(|it| failures.len() > usize::from(it))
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
            self.apply(RunAction::Transport(Transport::Play));
        } else {
            self.apply(RunAction::Move(CursorMove::Seek(shown_at(&self.state.run))));
        }
    }

    pub(super) fn apply(&mut self, action: RunAction) {
        self.state = self.state.clone().reduce(action);
    }

    /// Returns the path of the run, unless the user has changed its faults.
    pub(super) fn path(&self) -> Option<&Path> {
        self.origin.as_deref().filter(|path| path.scenario == *self.state.run.scenario())
    }

    /// Returns the run to export. It has the title of its finding, unless the user has changed its
    /// faults.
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
            (None, None) => "This run may be outside the bounds of the check.",
        }
    }
}
