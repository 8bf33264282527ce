//! Tests of the exhaustive search over schedules.

mod mistakes;
mod search;
mod stateright;
mod theorems;
mod timer_order;
mod truth_table;
