//! The preset questions of Check and of Play, with the page's parser of links.

#[cfg(test)]
pub(super) mod tests;

use coordinator_explain::preset;
pub(crate) use coordinator_explain::preset::{
    Answer, Offer, Preset, Question, Search, ShortAnswer, Status,
};

use crate::routes::link;

/// Returns the next search of a question, or its answer.
pub(crate) fn status(asked: &Preset) -> Status {
    preset::status(asked, link::parse)
}
