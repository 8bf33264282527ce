//! Asks the worker for a smaller case when a search takes too long.

use coordinator_engine::explore::SearchSettings;
use coordinator_worker::messages::{Reply, Request, SmallerCase};
use yew::prelude::*;

use crate::{
    platform::worker::{Answer, WorkerHandle},
    run::model::search_state::SearchState,
};

/// Returns a smaller case, or `None` if the search is not too large, no smaller case exists, or the
/// worker has not replied yet.
#[hook]
pub(crate) fn use_smaller_case(worker: &WorkerHandle, search: &SearchState) -> Option<SmallerCase> {
    let latest = use_state(|| None::<((String, SearchSettings), SmallerCase)>);
    let searched = if search.is_too_large() { search.searched.clone() } else { None };

    {
        let worker = worker.clone();
        let latest = latest.setter();
        use_effect_with(searched.clone(), move |searched| {
            if let Some((link, settings)) = searched.clone() {
                let of = (link.clone(), settings.clone());
                let answered = Callback::from(move |answer: Answer| {
                    if let Ok(Reply::SmallerCase(Some(case))) = answer {
                        latest.set(Some((of.clone(), case)));
                    }
                });
                worker.ask(&Request::SmallerCase { link, settings }, answered);
            }
        });
    }

    let current = latest.as_ref().filter(|(of, _)| Some(of) == searched.as_ref());
    current.map(|(_, case)| case.clone())
}
