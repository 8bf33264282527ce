//! Validates goal expressions in the worker, so that the page needs no parser.

use coordinator_engine::explore::{Goal, SearchSettings};
use coordinator_worker::messages::request;
use yew::prelude::*;

use super::use_job::use_answer;
use crate::platform::worker::WorkerHandle;

/// A description of a goal expression, or an error message.
pub(crate) type GoalWords = Result<AttrValue, AttrValue>;

/// Returns the description of a goal expression, or `None` for a named goal or until the worker
/// replies.
#[hook]
pub(crate) fn use_goal_words(
    worker: &WorkerHandle,
    link: &str,
    settings: &SearchSettings,
) -> Option<GoalWords> {
    let is_expression = matches!(settings.goal, Goal::Expression(_));
    let request =
        is_expression.then(|| request::Goal { link: link.into(), settings: settings.clone() });
    let answer = use_answer(worker, request);
    answer.map(|words| words.map(AttrValue::from).map_err(AttrValue::from))
}
