//! View models: plain data that views draw, derived from a run or a form without touching the
//! browser.

pub mod at_cursor;
pub mod branches;
pub(crate) mod caption;
pub(crate) mod check_names;
pub(crate) mod commit_cost;
pub mod cost_curves;
pub(crate) mod fault_label;
pub mod fault_matrix;
pub(crate) mod headline;
pub mod history;
pub(crate) mod initiator;
pub mod job;
pub mod labels;
pub mod markers;
pub(crate) mod next_actions;
pub mod notes;
pub mod packed;
pub mod panel;
pub(crate) mod preset;
pub mod recent_runs;
pub(crate) mod rewind;
pub mod run;
pub(crate) mod safety;
#[cfg(test)]
pub(crate) mod samples;
pub mod search_state;
pub(crate) mod stake;
mod subject;
pub(crate) mod system;
pub mod timeline;
pub(crate) mod track;
pub(crate) mod vote;
pub(crate) mod words;
