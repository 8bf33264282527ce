//! What a search of every schedule finds.

mod mistakes;
mod search;
pub(crate) mod stateright;
mod truth_table;
