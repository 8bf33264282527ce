//! Runs a model check, and reports each smaller case as soon as it is answered.

use std::collections::VecDeque;

use coordinator_checker::Progress;
use coordinator_engine::explore::FinishedSearch;
use coordinator_explain::{
    job::{Job, JobBuilder},
    report::SearchResult,
};

use super::{SLICE, Work, parse_scenario, programs};
use crate::messages::{Checked, Figures, Reply, request};

/// A job that searches every schedule.
pub(super) struct Checking {
    job: Job,
    /// The number of smaller cases that the page has received.
    reported_cases: usize,
    /// The searches that other workers have run, in the order of the plan.
    finished: VecDeque<FinishedSearch>,
    /// The time that those searches took, in milliseconds.
    passed_ms: u64,
    /// Whether the job only reports the results of those searches.
    is_stopped: bool,
}

/// Starts the job of a request.
pub(super) fn job_of(request::Check { link, settings }: &request::Check) -> Result<Job, String> {
    let builder = JobBuilder::new(parse_scenario(link)?, settings.clone());
    builder.start().map_err(|error| error.to_string())
}

impl Checking {
    pub(super) fn new(check: request::Check) -> Result<Self, String> {
        Self::resumed(request::Resume { finished: vec![], passed_ms: 0, is_stopped: false, check })
    }

    pub(super) fn resumed(request: request::Resume) -> Result<Self, String> {
        let request::Resume { finished, passed_ms, is_stopped, check } = request;
        let job = job_of(&check)?;
        let summaries = job.planned_searches().into_iter().zip(finished);
        let finished =
            summaries.filter_map(|(search, summary)| Some(search.finished_as(summary?))).collect();

        let mut checking = Self { job, reported_cases: 0, finished, passed_ms, is_stopped };
        checking.adopt_finished();
        Ok(checking)
    }

    /// Gives the job the results that it needs next. It refuses one if it has changed its plan.
    fn adopt_finished(&mut self) {
        while self.finished.pop_front_if(|search| self.job.adopt(search.clone())).is_some() {}
    }

    /// Returns the smaller cases if there is a new one, or else the result if the check has
    /// finished.
    fn reply(&mut self, figures: Figures) -> Option<Reply<request::Check>> {
        let Self { job, reported_cases, .. } = self;
        if job.smaller_case_count() > *reported_cases {
            *reported_cases = job.smaller_case_count();
            return Some(Reply::Partial(job.smaller_cases()));
        }

        let query = job.query();
        let mut checked = job.is_finished().then(|| Checked::of(job, figures))?;
        if let Some(program) = query.scenario.program.as_ref()
            && checked.report.result == SearchResult::None
        {
            let (setup, reached) = (query.scenario.setup(), job.reached());
            checked.remarks = programs::unreached(program, reached);
            checked.remarks.extend(programs::size_conditions(&setup, reached));
        }
        Some(Reply::Done(checked))
    }
}

impl Work for Checking {
    type Request = request::Check;

    fn advance(
        &mut self,
        figures: &mut Figures,
        age: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Check>> {
        self.adopt_finished();
        if !self.is_stopped {
            self.job.advance(SLICE);
        }

        let progress = self.job.progress();
        // A proof has no depth. Any depth that the job reports comes from one of its preliminary
        // searches.
        let depth = if self.job.query().budget.unbounded { 0 } else { progress.depth };
        *figures = Figures::new(&Progress { depth, ..progress }, 0, self.passed_ms + age());
        if self.is_stopped { Some(self.stopped(*figures)) } else { self.reply(*figures) }
    }

    /// Returns the partial result. The `latest` statistics are replaced if they belong to a smaller
    /// case.
    fn stopped(&self, latest: Figures) -> Reply<request::Check> {
        let report = self.job.report();
        let search = &report.check.search;
        let figures = if u64::from(latest.states) == search.states {
            latest
        } else {
            Figures {
                transitions: search.transitions,
                depth: search.depth,
                complete_depth: search.complete_depth,
                bytes: search.bytes,
                ..Figures::of_states(search.states)
            }
        };

        Reply::Done(Checked::of(&self.job, figures))
    }
}
