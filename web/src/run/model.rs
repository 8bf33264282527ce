//! View models: plain data that views draw, derived from a run or a form without touching the
//! browser.

pub mod at_cursor;
pub(crate) mod authored;
pub(crate) mod branches;
pub(crate) mod caption;
pub(crate) mod commit_cost;
pub(crate) mod cost_curves;
pub(crate) mod early_copy;
pub(crate) mod fault_label;
pub(crate) mod fault_matrix;
pub(crate) mod headline;
pub(crate) mod history;
pub(crate) mod initiator;
pub(crate) mod job;
pub(crate) mod labels;
pub(crate) mod markers;
pub(crate) mod next_actions;
pub(crate) mod notes;
pub(crate) mod packed;
pub(crate) mod panel;
pub(crate) mod preset;
pub(crate) mod recent_runs;
pub(crate) mod rewind;
pub(crate) mod run;
pub(crate) mod safety;
#[cfg(test)]
pub(crate) mod samples;
pub(crate) mod search_state;
pub(crate) mod spread_check;
pub(crate) mod stake;
mod subject;
pub(crate) mod system;
pub(crate) mod timeline;
pub(crate) mod track;
pub(crate) mod vote;
pub(crate) mod words;
