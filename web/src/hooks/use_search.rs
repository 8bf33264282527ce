//! Runs the page's model check in a dedicated worker.

use coordinator_engine::explore::{Change, SearchSettings};
use coordinator_worker::messages::{SmallerCase, request};
use yew::prelude::*;

use super::use_job::LongJob;
use crate::run::model::{
    preset::Preset,
    search_state::{News, SearchState},
};

/// A handle for starting, stopping and observing a search.
#[derive(Clone, PartialEq)]
pub(crate) struct SearchHandle {
    /// The state of the search.
    pub(crate) state: UseReducerHandle<SearchState>,
    job: LongJob,
}

/// Creates a search handle.
#[hook]
pub(crate) fn use_search() -> SearchHandle {
    let state = use_reducer(SearchState::default);
    let job = (*use_memo((), |()| LongJob::default())).clone();
    SearchHandle { state, job }
}

impl SearchHandle {
    /// Starts a search, cancelling any search in progress.
    pub(crate) fn start(&self, link: String, settings: SearchSettings) {
        let request = request::Check { link: link.clone(), settings: settings.clone() };
        self.begin(News::Asked(link, settings), request);
    }

    /// Cancels any search in progress and asks a preset question. The page then starts each of its
    /// searches.
    pub(crate) fn start_preset(&self, preset: Preset) {
        self.job.cancel();
        self.state.dispatch(News::Preset(preset));
    }

    /// Starts the next search of the preset question.
    pub(crate) fn continue_preset(&self, link: String, settings: SearchSettings) {
        self.begin(News::Continued, request::Check { link, settings });
    }

    /// Replaces the current search with a smaller case.
    pub(crate) fn reduce(&self, case: SmallerCase) {
        if let Some((_, settings)) = self.state.searched.clone() {
            let SmallerCase { link, grain, changes } = case;
            self.start_reduced(link, SearchSettings { grain, skip: 0, ..settings }, changes);
        }
    }

    fn start_reduced(&self, link: String, settings: SearchSettings, changes: Vec<Change>) {
        let request = request::Check { link: link.clone(), settings: settings.clone() };
        self.begin(News::Reduced(link, settings, changes), request);
    }

    fn begin(&self, news: News, request: request::Check) {
        let dispatcher = self.state.dispatcher();
        dispatcher.dispatch(news);
        self.job.start(request, move |reply| dispatcher.dispatch(News::Heard(reply)));
    }

    /// Searches for a run whose last fault occurs at a different point than in those found so far.
    pub(crate) fn another(&self) {
        let Some((link, settings)) = self.state.searched.clone() else {
            return;
        };

        let skip = settings.skip.saturating_add(1).min(SearchSettings::MOST_SKIPPED);
        let settings = SearchSettings { skip, ..settings };
        if self.state.changes.is_empty() {
            self.start(link, settings);
        } else {
            self.start_reduced(link, settings, vec![]);
        }
    }

    /// Stops the search, which replies with its partial result.
    pub(crate) fn stop(&self) {
        if !self.job.stop() {
            self.state.dispatch(News::Withdrawn);
        }
    }
}
