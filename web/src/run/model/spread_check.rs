//! Collects the results of a full check whose searches run on several workers.
//!
//! The workers take the searches of the plan in order. The first search without a summary ends
//! this: it is past the end of the plan, has found a violation or needs more memory than its share.
//! One worker then resumes the check with the results so far, so the verdict does not depend on
//! the number of workers.

use coordinator_engine::explore::SearchSummary;
use coordinator_worker::messages::{Figures, Reply, request};

/// The most searches that are spread. The longest plan has about half as many.
const MAX_SEARCHES: usize = 96;

/// A full check, and the state of each search of its plan.
pub(crate) struct SpreadCheck {
    check: request::Check,
    searches: Vec<Search>,
}

#[derive(Clone, PartialEq)]
enum Search {
    /// No worker has replied yet.
    Waiting,
    Running(Figures),
    Ended(Option<SearchSummary>),
}

impl SpreadCheck {
    pub(crate) fn new(check: request::Check) -> Self {
        Self { check, searches: vec![Search::Waiting; MAX_SEARCHES] }
    }

    /// Returns the numbered requests for a pool of this many workers.
    pub(crate) fn requests(&self, workers: u8) -> Vec<(usize, request::Planned)> {
        let request = |place| request::Planned { place, workers, check: self.check.clone() };
        (0..MAX_SEARCHES).map(|place| (place, request(place))).collect()
    }

    /// Records a reply about a search. A failure is left for the resumed check to report.
    pub(crate) fn hear(&mut self, place: usize, reply: Reply<request::Planned>) {
        self.searches[place] = match reply {
            Reply::Progress(figures) => Search::Running(figures),
            reply => Search::Ended(reply.result().and_then(Result::ok).flatten()),
        };
    }

    /// Returns whether a worker has replied.
    pub(crate) fn has_started(&self) -> bool {
        self.searches.iter().any(|search| *search != Search::Waiting)
    }

    /// Returns whether the pool has nothing more to contribute.
    pub(crate) fn can_resume(&self) -> bool {
        self.searches.get(self.finished().count()).is_none_or(|next| *next == Search::Ended(None))
    }

    /// Returns the request that completes the check, or that reports it if the user has stopped it.
    pub(crate) fn resume(&self, passed_ms: u64, is_stopped: bool) -> request::Resume {
        let finished = self.searches.iter().map(|search| search.summary().cloned()).collect();
        request::Resume { finished, passed_ms, is_stopped, check: self.check.clone() }
    }

    /// Returns the statistics of all searches together.
    pub(crate) fn figures(&self, passed_ms: u64) -> Figures {
        let mut all = Figures::default();
        for search in &self.searches {
            let figures = match search {
                Search::Running(figures) => *figures,
                Search::Ended(Some(summary)) => Figures::new(&summary.progress, 0, passed_ms),
                Search::Waiting | Search::Ended(None) => continue,
            };
            all.states = all.states.saturating_add(figures.states);
            all.transitions += figures.transitions;
            all.depth = all.depth.max(figures.depth);
            all.bytes = all.bytes.max(figures.bytes);
        }

        let per_second = u64::from(all.states) * 1_000 / passed_ms.max(1);
        // The rate is only shown, so it may saturate.
        Figures { per_second: u32::try_from(per_second).unwrap_or(u32::MAX), ..all }
    }

    /// Returns the summaries up to the first search that has none.
    fn finished(&self) -> impl Iterator<Item = &SearchSummary> {
        self.searches.iter().map_while(Search::summary)
    }
}

impl Search {
    const fn summary(&self) -> Option<&SearchSummary> {
        match self {
            Self::Ended(summary) => summary.as_ref(),
            Self::Waiting | Self::Running(_) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{
        explore::SearchSettings,
        program::Program,
        scenario::{Draft, Link, Scenario},
    };
    use coordinator_explain::{preset::is_stopped, report::SearchResult};
    use coordinator_lab::TEMPLATES;
    use coordinator_worker::{
        JobQueue,
        messages::{Checked, Request},
    };

    use super::*;

    fn check_of(scenario: Scenario, settings: &str) -> request::Check {
        let SearchSettings { states, memory, .. } = SearchSettings::of_query(settings);
        let settings = SearchSettings { states, memory, ..SearchSettings::full() };
        request::Check { link: Link::new(scenario).code(), settings }
    }

    fn built_in(protocol: &str, participants: u8) -> Scenario {
        let text = format!("protocol: {protocol}\nparticipants: {participants}");
        Scenario::from_text(&text).unwrap()
    }

    fn result<R: Request<Output = Checked>>(request: R) -> Checked {
        JobQueue::replies(request).pop().unwrap().result().unwrap().unwrap()
    }

    /// Runs the searches in rounds of one for each worker. The last of a round replies first.
    fn spread(check: &request::Check, workers: u8) -> SpreadCheck {
        let mut spread = SpreadCheck::new(check.clone());
        for round in spread.requests(workers).chunks(workers.into()) {
            for (place, request) in round.iter().rev().cloned() {
                for reply in JobQueue::replies(request) {
                    spread.hear(place, reply);
                }
            }
            if spread.can_resume() {
                break;
            }
        }
        spread
    }

    #[test]
    #[cfg_attr(playground, ignore = "slow without optimisation")]
    fn the_result_does_not_depend_on_the_number_of_workers() {
        let program = Program::parse(TEMPLATES[0].source).unwrap();
        let lab = Draft::of_program(&program, 1).build().unwrap();
        for (check, expected) in [
            (check_of(built_in("2pc", 1), ""), SearchResult::None),
            (check_of(built_in("3pc", 2), ""), SearchResult::Found),
            (check_of(built_in("2pc", 2), "states=2000"), SearchResult::Limit),
            (check_of(lab, ""), SearchResult::None),
        ] {
            let alone = result(check.clone());
            assert_eq!(alone.report.result, expected);

            let mut spread = spread(&check, 3);
            assert!(spread.finished().count() > 0 && spread.figures(1).states > 0);
            assert_eq!(result(spread.resume(0, false)), alone);

            // The first search is abandoned, and the later ones still count.
            spread.hear(0, Reply::Done(None));
            assert_eq!(result(spread.resume(0, false)), alone);
        }
    }

    #[test]
    fn a_search_that_outgrows_its_share_of_the_memory_is_left_to_one_worker() {
        let check = check_of(built_in("2pc", 6), "memory=16");
        let request = request::Planned { place: 0, workers: 16, check };
        assert_eq!(JobQueue::replies(request).pop(), Some(Reply::Done(None)));
    }

    #[test]
    fn a_stopped_check_reports_its_finished_searches_and_does_not_pass() {
        let mut spread = SpreadCheck::new(check_of(built_in("2pc", 2), ""));
        assert!(!spread.has_started());
        let (place, first) = spread.requests(2).remove(0);
        spread.hear(place, JobQueue::replies(first).pop().unwrap());
        assert!(spread.has_started() && !spread.can_resume());

        let checked = result(spread.resume(0, true));
        assert!(is_stopped(&checked));
        assert_eq!(checked.figures.states, spread.figures(0).states);
    }

    #[test]
    fn the_check_resumes_at_a_failed_worker_once_the_earlier_searches_have_ended() {
        let mut spread = SpreadCheck::new(check_of(built_in("2pc", 2), ""));
        spread.hear(1, Reply::Failed("the worker stopped".into()));
        assert!(!spread.can_resume());

        let (place, first) = spread.requests(2).remove(0);
        spread.hear(place, JobQueue::replies(first).pop().unwrap());
        assert!(spread.can_resume());
        assert_eq!(spread.resume(0, false).finished.iter().flatten().count(), 1);
    }
}
