//! Searches every schedule of a protocol, for `check` and the commands that build on it.
#![expect(clippy::disallowed_types, reason = "how long a search took is told to people only")]

mod hint;
mod text;
pub(crate) mod threads;
mod with;

use std::time::Instant;

use coordinator_checker::Progress;
use coordinator_engine::{
    analysis::verdict::{Anomaly, Promise},
    explore::{Goal, Query, QueryError, QueryLimit},
    simulate::simulate,
};
use coordinator_explain::{
    job::{Job, JobBuilder, JobReport},
    report::SearchResult,
    story::{AdvisedExplanation, Explanation},
};
use coordinator_protocols::protocol::Level;
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status},
    args::search::{self as args, Engine, Expect},
    base_url::BaseUrl,
    explain,
    input::{self, Input, Origin},
    progress::{self, SLICE},
    verdict::{CheckVerdict, Outcome},
};
pub(crate) use text::Details;

/// A finished search and the time it took.
#[derive(Serialize)]
pub(crate) struct Report {
    #[serde(flatten)]
    pub(crate) job: JobReport,
    seconds: f64,
    /// The explanation of the run that was found.
    explanation: Option<AdvisedExplanation>,
    /// Its outcome and cause, if they belong in the text.
    #[serde(skip)]
    summary: Option<String>,
    /// The outcome and cause of the run with an early timeout, if a note has one.
    #[serde(skip)]
    early_timeout: Option<String>,
    /// The sentence that follows the verdict.
    #[serde(skip)]
    sentence: String,
    /// The advice on what a pass has not covered.
    #[serde(skip)]
    next_steps: Vec<String>,
    /// Whether a search for blocking has found a run that waits only at a limit of the model.
    #[serde(skip)]
    is_model_limit: bool,
    /// The isolation level, if the protocol is a built-in store.
    #[serde(skip)]
    level: Option<Level>,
    /// The anomalies that a pass does not rule out.
    #[serde(skip)]
    allowed: Vec<Anomaly>,
    /// The file of a Lab program, for the places of its lints.
    #[serde(skip)]
    pub(crate) file: Option<String>,
    #[serde(skip)]
    query: Query,
}

#[cfg(not(feature = "stateright"))]
const WITHOUT_STATERIGHT: &str = "this build does not include stateright: remove --engine, or rebuild with \
`--features stateright`";

/// Checks the protocol that an argument names.
pub(crate) fn check(
    argument: &str,
    args: &args::CheckFlags,
    base: &BaseUrl,
) -> Result<Outcome<Report>, Problem> {
    let Input { link, origin, dropped_mistake } = input::run_or_protocol(argument)?;
    input::refuse_settings(argument)?;
    link.scenario.capabilities().can_have_goal().map_err(Problem::new)?;
    let query = args.settings.query(&args.script.apply(argument, &link.scenario)?, origin)?;
    let query = with::apply(query, &args.with, &args.settings.schedules.participants)?;
    let query = Query { judges_script: args.script.is_given(), ..query };
    let mut report = match args.engine {
        Engine::Ours => Report::of(&args.settings.job(&query), threads::available(), base)?.0,
        Engine::Stateright if let Some(why) = beyond_stateright(&args.settings) => {
            return Err(Problem::new(format_args!("stateright {why}")));
        }
        #[cfg(feature = "stateright")]
        Engine::Stateright => {
            let start = Instant::now();
            let check = crate::stateright::check(&query, &args.settings.schedules)?;
            Report::new(&check.into(), start, base)
        }
        #[cfg(not(feature = "stateright"))]
        Engine::Stateright => return Err(Problem::new(WITHOUT_STATERIGHT)),
    };
    if origin != Origin::Run && query.scenario.is_undisturbed() {
        report.job.omit_given_run();
    }
    report.file = (origin == Origin::Lab).then(|| argument.into());
    let is_unreached = report.job.check.search.result == SearchResult::None;
    let verdict = match dropped_mistake {
        Some(_) if is_unreached => Some(CheckVerdict::Error),
        _ => report.verdict(args.settings.strict),
    };
    let mut answer = report.answer(report.text(verdict), &args.settings);

    let is_pass = is_unreached && !matches!(args.settings.expect, Some(Expect::Found));
    if is_pass && let Some(mistake) = dropped_mistake {
        return Err(Problem::new(format_args!(
            "there is no verdict, because `{}` on line {} was not checked: a scenario has only one mistake, so check each in its own file",
            mistake.ignored, mistake.line
        )));
    }

    let is_too_large = report.job.check.search.limit.is_some_and(QueryLimit::is_about_size);
    if is_too_large && !args.json && !args.settings.is_full_check() {
        answer.note = hint::after_limit(&query, args.settings.method(), &report.job.check);
    }
    Ok(Outcome { verdict, report, answer })
}

/// Describes the first setting that stateright cannot follow, and the remedy.
fn beyond_stateright(settings: &args::Settings) -> Option<&'static str> {
    let reasons = [
        (
            settings.is_full_check(),
            "runs only a single search: add a fault flag such as `--crashes 1`, or remove --engine",
        ),
        (settings.strict, "does not search for warnings: remove --engine or --strict"),
        (settings.unbounded, "needs a fault budget: remove --engine or --unbounded"),
        (settings.states.is_some(), "does not support --states: remove that, or --engine"),
        (settings.refusals.is_some(), "does not support --refusals: remove that, or --engine"),
    ];
    reasons.into_iter().find_map(|(applies, why)| applies.then_some(why))
}

/// Explains why a search cannot start. A coarser grain is advised only if the search would then start.
fn refusal(settings: &JobBuilder, error: &QueryError) -> Problem {
    if *error != QueryError::SymmetryWithCrashes {
        return Problem::new(error);
    }
    match settings.clone().set("step", true).map(|coarser| coarser.start()) {
        Ok(Ok(_)) => Problem::new(format_args!("{error}; to do so, add `--grain step`")),
        Ok(Err(other)) => Problem::new(other),
        Err(_) => Problem::new(error),
    }
}

impl Report {
    /// Searches to the end, and returns the finished search along with its report.
    pub(crate) fn of(
        settings: &JobBuilder,
        threads: usize,
        base: &BaseUrl,
    ) -> Result<(Self, Job), Problem> {
        let start = Instant::now();
        let mut job = settings.start().map_err(|error| refusal(settings, &error))?;
        let mut line = progress::Stage::default();
        let mut show = |job: &Job, more_states: u64| {
            let Progress { states, bytes, .. } = job.progress();
            let cases = || job.smaller_cases().iter().map(text::smaller_case).collect();
            line.show("Searching", (states + more_states, bytes), cases);
        };

        let mut peak = 0;
        loop {
            let searches = if threads > 1 { job.planned_searches() } else { Vec::new() };
            if !searches.is_empty() {
                peak = peak.max(threads::run(&mut job, &searches, threads, &mut show));
            } else if job.advance(SLICE) {
                break;
            }
            show(&job, 0);
        }

        let mut report = Self::new(&job, start, base);
        let bytes = &mut report.job.check.search.bytes;
        *bytes = peak.max(*bytes);
        Ok((report, job))
    }

    fn new(job: &Job, start: Instant, base: &BaseUrl) -> Self {
        let (seconds, witness) = (start.elapsed().as_secs_f64(), job.witness());
        let report = job.report();
        let explanation = witness.map(|it| {
            let asked = report.check.search.asked_properties(&it.scenario);
            Explanation::about(&simulate(&it.scenario), &asked)
        });
        let is_model_limit = job.query().goal == Goal::Blocked
            && explanation.as_ref().is_some_and(|found| found.model_limit().is_some());
        let summary = explanation
            .as_ref()
            .zip(witness)
            .and_then(|(it, run)| explain::summary(it, run.cursor));
        let early_timeout =
            job.early_timeout_run().map(|it| Explanation::of(&simulate(&it.scenario)).summary());
        let mut explanation = explanation
            .zip(witness)
            .map(|(it, run)| AdvisedExplanation::new(it, &simulate(&run.scenario)));
        base.apply(explanation.iter_mut().flat_map(AdvisedExplanation::links_mut));
        let query = job.query();
        let is_pass = report.check.search.result == SearchResult::None
            && matches!(query.goal, Goal::Violated | Goal::Safety);
        let allowed = query.promise().filter(|_| is_pass).map_or_default(Promise::allowed);
        let sentence =
            job.why_inconclusive().unwrap_or_else(|| report.check.search.sentence.clone());
        let next_steps = hint::after_pass(job, &report);

        let mut job = report;
        base.apply(job.notes.iter_mut().flat_map(|note| &mut note.link));
        base.apply(job.caveats.iter_mut().flat_map(|caveat| &mut caveat.link));
        let check = &mut job.check;
        base.apply(&mut check.search.link);
        base.apply(check.properties.iter_mut().flat_map(|property| &mut property.link));
        base.apply(check.smaller_cases.iter_mut().flat_map(|case| &mut case.link));
        Self {
            job,
            seconds,
            explanation,
            summary,
            early_timeout,
            sentence,
            next_steps,
            is_model_limit,
            level: Level::of(&query.scenario.setup()),
            allowed,
            file: None,
            query: query.clone(),
        }
    }

    /// Removes the advice to add flags, for a command that does not have them.
    pub(crate) fn without_next_step(self) -> Self {
        Self { next_steps: Vec::new(), ..self }
    }

    /// Returns the verdict, or `None` if the search has succeeded without showing that the properties hold.
    pub(crate) fn verdict(&self, is_strict: bool) -> Option<CheckVerdict> {
        self.job.verdict(&self.query, is_strict)
    }

    /// Returns the exit status that applies without `--expect`.
    pub(crate) fn status(&self, is_strict: bool) -> Status {
        self.verdict(is_strict).map_or(Status::Fine, CheckVerdict::status)
    }

    /// Adds the exit status to the output, and a note if the result is not the expected one.
    pub(crate) fn answer(&self, text: String, settings: &args::Settings) -> Answer {
        let (status, note) = match (settings.expect, self.job.check.search.result) {
            (None, _) | (_, SearchResult::Limit | SearchResult::Stopped) => {
                (self.status(settings.strict), None)
            }
            (Some(Expect::Found), SearchResult::Found) => (Status::Fine, None),
            (Some(Expect::None), SearchResult::None) => {
                let verdict = self.job.verdict_of_unreached_goal(settings.strict);
                (verdict.map_or(Status::Inconclusive, CheckVerdict::status), None)
            }
            (Some(Expect::Found), SearchResult::None) => {
                (Status::Failed, Some("`--expect found` failed: no run reaches the goal"))
            }
            (Some(Expect::None), SearchResult::Found) => {
                (Status::Failed, Some("`--expect none` failed: a run reaches the goal"))
            }
        };
        Answer { text, note: note.map(String::from), status }
    }
}
