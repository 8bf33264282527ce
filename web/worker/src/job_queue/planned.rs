//! Runs one search of a full check, so that a page can spread the check over several workers.

use coordinator_engine::explore::{PlannedSearch, RunningSearch};

use super::{SLICE, Work, check::job_of};
use crate::messages::{Figures, Reply, request};

/// A full check, and the searches that it needs unless one of them fails.
pub(super) struct Plan {
    check: request::Check,
    searches: Vec<PlannedSearch>,
}

/// A job that runs a search of a [`Plan`].
pub(super) struct PlannedWork {
    /// `None` if the plan has fewer searches.
    search: Option<RunningSearch>,
    /// This worker's share of the memory limit, in bytes.
    share: u64,
}

impl PlannedWork {
    /// Starts the search, and leaves its plan in `last`.
    pub(super) fn new(request: request::Planned, last: &mut Option<Plan>) -> Result<Self, String> {
        let request::Planned { place, workers, check } = request;
        let share = check.settings.limits().bytes / u64::from(workers.max(1));
        let plan = match last.take_if(|plan| plan.check == check) {
            Some(plan) => plan,
            None => Plan { searches: job_of(&check)?.planned_searches(), check },
        };

        let search = last.insert(plan).searches.get(place).map(PlannedSearch::start);
        Ok(Self { search, share })
    }
}

impl Work for PlannedWork {
    type Request = request::Planned;

    /// A search that outgrows its share is abandoned. Running it with a lower limit instead would
    /// make its result depend on the number of workers.
    fn advance(
        &mut self,
        figures: &mut Figures,
        age: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Planned>> {
        let Some(search) = &mut self.search else { return Some(Reply::Done(None)) };
        if let Some(finished) = search.advance(SLICE) {
            return Some(Reply::Done(finished.summary()));
        }

        *figures = Figures::new(&search.progress, 0, age());
        (search.progress.bytes > self.share).then_some(Reply::Done(None))
    }
}
