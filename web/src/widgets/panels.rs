//! The side panels.

pub mod cost_chart;
pub mod cost_table;
pub mod event_list;
pub mod event_terms;
pub mod inspector;
pub mod node_cards;
pub mod notes;
pub(crate) mod rules;
mod safety;
pub mod saga;
pub mod selection;
pub mod setup;
pub mod verdict;
