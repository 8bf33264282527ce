//! Asks the worker for a smaller case when a search takes too long.

use coordinator_worker::messages::{SmallerCase, request};
use yew::prelude::*;

use super::use_job::use_answer;
use crate::{platform::worker::WorkerHandle, run::model::search_state::SearchState};

/// Returns a smaller case, or `None` if the search is not too large, no smaller case exists, or the
/// worker has not replied yet.
#[hook]
pub(crate) fn use_smaller_case(worker: &WorkerHandle, search: &SearchState) -> Option<SmallerCase> {
    let searched = search.searched.clone().filter(|_| search.is_too_large());
    let request = searched.map(|(link, settings)| request::SmallerCase { link, settings });
    let answer = use_answer(worker, request);
    answer?.ok()?
}
