//! Runs a model check, and reports each smaller case as soon as it is answered.

use coordinator_core::{
    checker::Progress,
    explore::SearchSettings,
    job::{Job, JobBuilder, JobReport},
    report::{NoteKind, NoteReport, SearchResult},
    scenario::Link,
};

use super::{
    SLICE, Work,
    minimise::{minimise, minimise_case},
    parse_scenario, programs,
};
use crate::messages::{Checked, Figures, Reply};

/// A job that searches every schedule.
pub(super) struct Checking {
    job: Job,
    /// The number of smaller cases that the page has received.
    reported_cases: usize,
}

impl Checking {
    pub(super) fn new(link: &str, settings: SearchSettings) -> Result<Self, String> {
        let job = JobBuilder::new(parse_scenario(link)?, settings).start();
        Ok(Self { job: job.map_err(|error| error.to_string())?, reported_cases: 0 })
    }

    /// Returns the smaller cases if there is a new one, or else the result if the check has
    /// finished.
    fn reply(&mut self, figures: Figures) -> Option<Reply> {
        let Self { job, reported_cases } = self;
        let (query, mut cases) = (job.query(), job.smaller_cases());
        if cases.len() > *reported_cases {
            *reported_cases = cases.len();
            for case in &mut cases {
                minimise_case(case, query);
            }
            return Some(Reply::Cases(cases));
        }

        let finished = job.is_finished().then(|| job.report())?;
        let mut notes = all_notes(&finished);
        let has_caveats = !finished.caveats.is_empty();
        let mut report = finished.check;
        minimise(&mut report, query);

        // The notes on a counterexample name its steps, which minimising has changed.
        if let Some(Ok(link)) = report.search.link.as_deref().map(Link::parse) {
            notes.retain(|note| {
                matches!(note.kind, NoteKind::OneShard | NoteKind::Deadlock | NoteKind::ClientCopy)
            });
            notes.extend(NoteReport::of_counterexample(query, &link.scenario));
        }

        // The page has a field in place of the command line's flag.
        for bound in &mut report.bounds {
            bound.value = bound.value.replace("use --participants ", "set N to ");
        }

        let is_exhaustive = report.search.result == SearchResult::None;
        let remarks = match query.scenario.user_program() {
            Some(program) if is_exhaustive => {
                let mut remarks = programs::unreached(program, job.reached());
                remarks.extend(programs::size_conditions(&query.scenario.setup(), job.reached()));
                remarks
            }
            _ => Vec::new(),
        };
        Some(Reply::Checked(Checked {
            notes,
            has_caveats,
            ..Checked::new(report, figures, remarks)
        }))
    }
}

impl Work for Checking {
    fn advance(&mut self, figures: &mut Figures, age: &dyn Fn() -> f64) -> Option<Reply> {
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
    fn stopped(&self, latest: Figures) -> Reply {
        let partial = self.job.report();
        let notes = all_notes(&partial);
        let has_caveats = !partial.caveats.is_empty();
        let report = partial.check;

        let search = &report.search;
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

        Reply::Checked(Checked { notes, has_caveats, ..Checked::new(report, figures, vec![]) })
    }
}

/// Returns the caveats, the warnings and the notes of a report, in the order in which the page
/// shows them.
fn all_notes(report: &JobReport) -> Vec<NoteReport> {
    let mut notes = [report.script_notes(), report.notes.clone()].concat();
    notes.sort_by_key(|note| match note.kind {
        NoteKind::Caveat => 0,
        NoteKind::AsWritten => 1,
        _ => 2,
    });
    notes
}
