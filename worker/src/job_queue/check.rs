//! Runs a model check, and reports each smaller case as soon as it is answered.

use coordinator_core::{
    checker::Progress,
    explore::{Check, Exploration, Query, QueryResult, SearchSettings},
    report::{CaseReport, CheckReport},
    scenario::Link,
};

use super::{
    SLICE,
    minimise::{minimise, minimise_case},
    programs,
};
use crate::messages::{Checked, Figures, Reply};

/// A job that searches every schedule.
pub(super) struct Checking {
    query: Query,
    check: Check,
    /// The number of smaller cases that the page has received.
    reported_cases: usize,
}

impl Checking {
    pub(super) fn new(link: &str, settings: SearchSettings) -> Result<Self, String> {
        let link = Link::parse(link).map_err(|error| error.to_string())?;
        let query = settings.of(link.scenario);
        let check = Check::new(&query).map_err(|error| error.to_string())?;
        Ok(Self { query, check, reported_cases: 0 })
    }

    pub(super) fn advance(&mut self) -> Progress {
        let progress = self.check.advance(SLICE);
        // A proof has no depth. Any that it reports belongs to one of its preliminary searches.
        if self.query.budget.unbounded { Progress { depth: 0, ..progress } } else { progress }
    }

    /// Returns the smaller cases if there is a new one, or else the result if the check has finished.
    pub(super) fn reply(&mut self, figures: Figures) -> Option<Reply> {
        let Self { query, check, reported_cases } = self;
        let mut cases = CaseReport::all(check);
        if cases.len() > *reported_cases {
            *reported_cases = cases.len();
            for case in &mut cases {
                minimise_case(case, query);
            }
            return Some(Reply::Cases(cases));
        }
        let mut report = CheckReport::new(check)?;
        minimise(&mut report, query);
        let is_exhaustive = check.answer() == QueryResult::None;
        let program = query.scenario.program.as_ref().filter(|_| is_exhaustive);
        let remarks = program.map_or_else(Vec::new, |it| programs::unreached(it, check.reached()));
        Some(Reply::Checked(Checked::new(report, figures, remarks)))
    }

    /// Returns the partial result. The `latest` statistics are replaced if they belong to a smaller case.
    pub(super) fn stopped(&self, latest: Figures) -> Reply {
        let report = CheckReport::stopped(&self.check);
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
        Reply::Checked(Checked::new(report, figures, vec![]))
    }
}
