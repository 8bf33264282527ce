//! Turns the runner's replies into the result of a model check or a task.

use std::{ops::Deref, rc::Rc};

use coordinator_engine::explore::SearchSettings;
use coordinator_learn::{
    program_task::ProgramTask,
    solution::{Language, Slot},
};
use coordinator_program::{BrokenRule, CheckOutcome, CheckResult as Ruling, MarkedLine};
use coordinator_worker::messages::{Checked, Figures};

use super::{
    comparison::comparison,
    requests::{Checks, Program},
    state::{CheckResult, State, parse},
};
use crate::{
    platform::{
        runner::{Error, Owner},
        solutions,
    },
    run::model::authored,
};

/// The result of checking a solution, with what the page adds to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TaskReport {
    graded: coordinator_program::TaskReport,
    /// The checks that were requested.
    pub(super) selection: Checks,
    /// Whether all lines of the checklist have their marks yet.
    pub(super) is_marked: bool,
    /// A sentence that names the program on which the baseline checks ran.
    pub(super) baseline: Option<String>,
    /// The URL that compares that program with the solution.
    pub(super) comparison: Option<String>,
}

impl Deref for TaskReport {
    type Target = coordinator_program::TaskReport;

    fn deref(&self) -> &Self::Target {
        &self.graded
    }
}

impl TaskReport {
    const fn new(graded: coordinator_program::TaskReport, selection: Checks) -> Self {
        Self { graded, selection, is_marked: true, baseline: None, comparison: None }
    }

    /// Creates the report of a failure whose other lines are still being marked.
    pub(super) fn early(graded: coordinator_program::TaskReport, selection: Checks) -> Self {
        Self { is_marked: false, ..Self::new(graded, selection) }.with_named_advice()
    }

    pub(super) fn line(&self, id: &str) -> Option<&MarkedLine> {
        self.lines.iter().find(|mark| mark.line.id == id)
    }

    /// Returns the line of the rule with which the solution has failed.
    pub(super) fn first_line(&self) -> Option<&MarkedLine> {
        let rule = self.broken_rule.as_ref()?;
        self.lines.iter().find(|mark| mark.broken_rule.as_ref() == Some(rule))
    }

    pub(super) fn passed(&self) -> bool {
        self.verdict().is_pass()
    }

    /// Returns the check that failed, or else one that was inconclusive.
    pub(super) fn failure(&self) -> Option<&CheckOutcome> {
        let first = |result| self.outcome.checks.iter().find(|check| check.result == result);
        first(Ruling::Failed).or_else(|| first(Ruling::Inconclusive))
    }

    /// Returns the broken rule if the failure is that rule alone, because no run was found in which
    /// it does harm.
    pub(super) fn harmless_rule(&self) -> Option<&BrokenRule> {
        self.broken_rule
            .as_ref()
            .filter(|_| self.failure().is_some_and(CheckOutcome::breaks_only_a_rule))
    }

    /// Returns the failure, unless a broken rule accounts for it.
    pub(super) fn failure_without_rule(&self) -> Option<&CheckOutcome> {
        self.failure().filter(|check| self.broken_rule.is_none() || check.result != Ruling::Failed)
    }

    /// Gives the processes in the task's own requirements and hints the names that their run shows.
    /// A check without a run follows the result's run.
    fn with_named_advice(mut self) -> Self {
        let setup_of = |link: Option<&String>| Some(parse(link?).ok()?.scenario.for_page().setup());
        let shown = setup_of(self.run().or_else(|| self.broken_rule.as_ref()?.link.as_ref()));

        for CheckOutcome { link, say, hints, .. } in &mut self.graded.outcome.checks {
            let Some(setup) = setup_of(link.as_ref()).or_else(|| shown.clone()) else { continue };
            let hints =
                hints.iter_mut().flat_map(|hint| [&mut hint.nudge, &mut hint.point, &mut hint.act]);
            for text in hints.flatten().chain([say]) {
                *text = authored::in_prose(text, &setup);
            }
        }
        self
    }

    /// Returns the line at which the solution breaks a rule.
    pub(super) fn rule_line(&self) -> Option<u32> {
        self.broken_rule.as_ref()?.line
    }

    /// Returns the property whose violation the failing run should be explained by.
    pub(super) fn asked_property(&self) -> Option<&str> {
        self.failure()?.asked_property()
    }

    /// Returns the solution's failing run or, if it has passed, the last run that a check found.
    pub(super) fn run(&self) -> Option<&String> {
        match self.failure() {
            Some(failure) if failure.baseline => None,
            Some(failure) => failure.link.as_ref(),
            None => self
                .outcome
                .checks
                .iter()
                .rev()
                .filter(|it| !it.baseline)
                .find_map(|it| it.link.as_ref()),
        }
    }
}

/// Runs the full check or a single search.
pub(super) async fn check(
    program: &Program,
    settings: SearchSettings,
) -> Result<CheckResult, Error> {
    let report = program.check(&settings).await?;

    // The page lacks the query, but a report lists properties only if its goal is about them.
    let is_about_properties = !report.check.properties.is_empty();
    let verdict = report.verdict_of_result(is_about_properties, false);
    let cases = report.check.smaller_cases.clone();
    let figures = Figures::of_states(report.check.search.states);
    let checked = Checked::new(report, verdict, figures);
    Ok(CheckResult { settings, size: program.size, checked, cases })
}

/// Returns the user's saved solution of another task.
pub(super) fn saved_solution(task: u8, language: Language) -> Option<Rc<str>> {
    let solution = solutions::load(Slot { task: Some(task), language }).ok()??;
    (!solution.source.trim().is_empty()).then(|| solution.source.into())
}

/// Returns the saved solution on which the task's baseline checks can run. Python is used only
/// where it has loaded.
pub(super) fn own_baseline(state: &State) -> Option<(Language, Owner, Rc<str>)> {
    let task = state.task()?.baseline?;
    let mut languages = [state.language()?, Language::JavaScript].into_iter();
    languages.find_map(|language| {
        let owner = state.baseline_owner(Slot { task: Some(task), language })?;
        Some((language, owner, saved_solution(task, language)?))
    })
}

/// Checks a solution. The runner uses the built-in 2PC for the baseline checks, and `own` then
/// repeats them.
pub(super) async fn judge(
    program: &Program,
    task: &ProgramTask,
    selection: Checks,
    own: Option<(Language, Owner, Rc<str>)>,
) -> Result<TaskReport, Error> {
    let mut report = TaskReport::new(program.task(task.number, selection).await?, selection);

    let Some(number) = task.baseline else { return Ok(report.with_named_advice()) };
    if report.outcome.checks.iter().all(|check| !check.baseline || check.result == Ruling::Skipped)
    {
        return Ok(report.with_named_advice());
    }

    let own =
        own.map(|(language, owner, source)| Program { language, owner, source, ..program.clone() });
    report.baseline = Some("The baseline checks ran on the built-in two-phase commit.".into());
    if let Some(own) = &own {
        let name = format!("your {} solution of task {number}", own.language.name());
        // The error's line belongs to the other program.
        let repeated = own.task(task.number, Checks::Baseline).await.map_err(|error| {
            Error::new(format!("The baseline checks could not run on {name}. {}", error.message))
        })?;
        report.graded.add_baseline(repeated, &name);
        report.baseline = Some(format!("The baseline checks ran on {name}."));
    }

    report.comparison = comparison(&report, program, own.as_ref()).await;
    Ok(report.with_named_advice())
}
