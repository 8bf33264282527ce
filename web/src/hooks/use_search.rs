//! The model check of the page: it runs in a worker of its own.

use coordinator_core::explore::{Change, SearchSettings};
use coordinator_worker::messages::{Request, SmallerCase};
use yew::prelude::*;

use super::use_job::LongJob;
use crate::run::model::search_state::{News, SearchState};

/// The search of the page, and the ways to begin and to end it.
#[derive(Clone, PartialEq)]
pub struct SearchHandle {
    /// Its state.
    pub state: UseReducerHandle<SearchState>,
    job: LongJob,
}

/// A search for the page.
#[hook]
pub fn use_search() -> SearchHandle {
    let state = use_reducer(SearchState::default);
    let job = (*use_memo((), |()| LongJob::default())).clone();
    SearchHandle { state, job }
}

impl SearchHandle {
    /// Begins a search; one that goes on ends.
    pub fn start(&self, link: String, settings: SearchSettings) {
        let request = Request::Check { link: link.clone(), settings: settings.clone() };
        self.begin(News::Asked(link, settings), &request);
    }

    /// Searches a smaller case of what was searched.
    pub fn reduce(&self, case: SmallerCase) {
        if let Some((_, settings)) = self.state.searched.clone() {
            let SmallerCase { link, grain, changes } = case;
            self.go_on(link, SearchSettings { grain, skip: 0, ..settings }, changes);
        }
    }

    fn go_on(&self, link: String, settings: SearchSettings, changes: Vec<Change>) {
        let request = Request::Check { link: link.clone(), settings: settings.clone() };
        self.begin(News::Reduced(link, settings, changes), &request);
    }

    fn begin(&self, news: News, request: &Request) {
        let dispatcher = self.state.dispatcher();
        dispatcher.dispatch(news);
        let heard = Callback::from(move |answer| dispatcher.dispatch(News::Heard(answer)));
        self.job.start(request, heard);
    }

    /// Looks for a run that differs from those found so far by the place of its last fault.
    pub fn another(&self) {
        let Some((link, settings)) = self.state.searched.clone() else {
            return;
        };
        let skip = settings.skip.saturating_add(1).min(SearchSettings::MOST_SKIPPED);
        let settings = SearchSettings { skip, ..settings };
        if self.state.changes.is_empty() {
            self.start(link, settings);
        } else {
            self.go_on(link, settings, vec![]);
        }
    }

    /// Stops it; it answers with what it knows.
    pub fn stop(&self) {
        if !self.job.stop() {
            self.state.dispatch(News::Withdrawn);
        }
    }
}
