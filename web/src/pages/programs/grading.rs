//! Turns the runner's replies into the result of a model check or a task.

use std::rc::Rc;

use coordinator_engine::{explore::SearchSettings, simulate::simulate};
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
    editor::names,
    platform::{
        runner::{Error, Owner},
        solutions,
    },
    run::model::check_names,
};

/// The result of checking a solution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TaskReport {
    pub(super) checks: Vec<CheckOutcome>,
    /// The checks that were requested, and a sentence that states their bounds.
    pub(super) selection: Checks,
    pub(super) bounds: String,
    /// A sentence for each further limit of a pass that this solution has caused.
    pub(super) exclusions: Vec<String>,
    /// The sentence of the specification that the solution breaks, and one that it breaks only if
    /// read strictly.
    pub(super) broken_rule: Option<BrokenRule>,
    pub(super) warning: Option<BrokenRule>,
    /// The lines of the checklist, and whether all of them have their marks yet.
    pub(super) lines: Vec<MarkedLine>,
    pub(super) is_marked: bool,
    /// The blind spots of the checks. Each makes the result inconclusive.
    pub(super) caveats: Vec<String>,
    /// A sentence that names the program on which the baseline checks ran.
    pub(super) baseline: Option<String>,
    /// The URL that compares that program with the solution.
    pub(super) comparison: Option<String>,
}

impl TaskReport {
    fn new(reply: coordinator_program::TaskReport, selection: Checks) -> Self {
        Self {
            checks: reply.outcome.checks,
            selection,
            bounds: reply.bounds_summary,
            exclusions: reply.exclusions,
            broken_rule: reply.broken_rule,
            warning: reply.warning,
            lines: reply.lines,
            is_marked: true,
            caveats: reply.caveats,
            baseline: None,
            comparison: None,
        }
    }

    /// Creates the report of a failure whose other lines are still being marked.
    pub(super) fn early(reply: coordinator_program::TaskReport, selection: Checks) -> Self {
        Self { is_marked: false, ..Self::new(reply, selection) }.with_display_names()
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
        let all_passed = self.checks.iter().all(|check| check.result == Ruling::Passed);
        !self.checks.is_empty() && all_passed && self.caveats.is_empty()
    }

    /// Returns the check that failed, or else one that was inconclusive.
    pub(super) fn failure(&self) -> Option<&CheckOutcome> {
        let first = |result| self.checks.iter().find(|check| check.result == result);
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

    /// Gives the processes in each finding the names that its run shows. One without a run follows
    /// the result's run.
    fn with_display_names(mut self) -> Self {
        let setup_of = |link: Option<&String>| {
            Some(simulate(&parse(link?).ok()?.scenario).with_shop_names().setup)
        };
        let shown = setup_of(self.run().or_else(|| self.broken_rule.as_ref()?.link.as_ref()));
        let rename = |link: Option<&String>, texts: Vec<&mut String>| {
            let Some(setup) = setup_of(link).or_else(|| shown.clone()) else { return };
            for text in texts {
                *text = names::in_prose(text, &setup);
            }
        };

        for CheckOutcome { link, say, why, hints, .. } in &mut self.checks {
            let hints =
                hints.iter_mut().flat_map(|hint| [&mut hint.nudge, &mut hint.point, &mut hint.act]);
            rename(link.as_ref(), hints.chain([why]).flatten().chain([say]).collect());
        }
        let of_lines = self.lines.iter_mut().filter_map(|mark| mark.broken_rule.as_mut());
        for BrokenRule { link, what, earlier, .. } in
            self.broken_rule.iter_mut().chain(&mut self.warning).chain(of_lines)
        {
            rename(link.as_ref(), earlier.iter_mut().chain([what]).collect());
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
            None => {
                self.checks.iter().rev().filter(|it| !it.baseline).find_map(|it| it.link.as_ref())
            }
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
    let cases = check_names::of_cases(&report.check.smaller_cases, parse);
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

    let Some(number) = task.baseline else { return Ok(report.with_display_names()) };
    if report.checks.iter().all(|check| !check.baseline || check.result == Ruling::Skipped) {
        return Ok(report.with_display_names());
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
        for check in repeated.outcome.checks.into_iter().filter(|check| check.baseline) {
            if let Some(built_in) = report.checks.iter_mut().find(|it| it.name == check.name) {
                *built_in = check;
            }
        }
        report.caveats.extend(repeated.caveats.iter().map(|caveat| format!("In {name}: {caveat}")));
        report.baseline = Some(format!("The baseline checks ran on {name}."));
    }

    report.comparison = comparison(&report, program, own.as_ref()).await;
    Ok(report.with_display_names())
}
