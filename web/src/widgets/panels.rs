//! The side panels.

pub(crate) mod cost_chart;
pub(crate) mod cost_table;
pub(crate) mod event_list;
pub(crate) mod event_terms;
pub(crate) mod inspector;
pub(crate) mod node_cards;
pub(crate) mod notes;
pub(crate) mod rules;
mod safety;
pub(crate) mod saga;
pub(crate) mod selection;
pub(crate) mod setup;
pub(crate) mod verdict;
