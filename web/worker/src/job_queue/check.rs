//! Runs a model check, and reports each smaller case as soon as it is answered.

use coordinator_checker::Progress;
use coordinator_engine::scenario::Link;
use coordinator_explain::{
    job::{Job, JobBuilder},
    report::{NoteKind, NoteReport, SearchResult},
};

use super::{
    SLICE, Work,
    minimise::{minimise, minimise_case},
    parse_scenario, programs,
};
use crate::messages::{Checked, Figures, Reply, request};

/// A job that searches every schedule.
pub(super) struct Checking {
    job: Job,
    /// The number of smaller cases that the page has received.
    reported_cases: usize,
}

impl Checking {
    pub(super) fn new(request::Check { link, settings }: request::Check) -> Result<Self, String> {
        let job = JobBuilder::new(parse_scenario(&link)?, settings).start();
        Ok(Self { job: job.map_err(|error| error.to_string())?, reported_cases: 0 })
    }

    /// Returns the smaller cases if there is a new one, or else the result if the check has
    /// finished.
    fn reply(&mut self, figures: Figures) -> Option<Reply<request::Check>> {
        let Self { job, reported_cases } = self;
        let (query, mut cases) = (job.query(), job.smaller_cases());
        if cases.len() > *reported_cases {
            *reported_cases = cases.len();
            for case in &mut cases {
                minimise_case(case, query);
            }
            return Some(Reply::Partial(cases));
        }

        let mut report = job.is_finished().then(|| job.report())?;
        minimise(&mut report.check, query);
        let verdict = report.verdict(query, false);
        let mut checked = Checked::new(report, verdict, figures);

        // The notes on a counterexample name its steps, which minimising has changed.
        if let Some(Ok(link)) = checked.report.link.as_deref().map(Link::parse) {
            let notes = &mut checked.notes;
            notes.retain(|it| !matches!(it.kind, NoteKind::TimerOrder | NoteKind::FalseSuspicion));
            notes.extend(NoteReport::of_counterexample(query, &link.scenario));
        }

        // The page has a field in place of the command line's flag.
        for bound in &mut checked.bounds {
            bound.value = bound.value.replace("use --participants ", "set N to ");
        }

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
        age: &dyn Fn() -> f64,
    ) -> Option<Reply<request::Check>> {
        self.job.advance(SLICE);
        let progress = self.job.progress();
        // A proof has no depth. Any depth that the job reports comes from one of its preliminary
        // searches.
        let depth = if self.job.query().budget.unbounded { 0 } else { progress.depth };
        *figures = Figures::new(&Progress { depth, ..progress }, 0, age());
        self.reply(*figures)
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

        let verdict = report.verdict(self.job.query(), false);
        Reply::Done(Checked::new(report, verdict, figures))
    }
}
