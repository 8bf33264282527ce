//! Tests of the exhaustive search over schedules.

mod fault_matrix;
mod mistakes;
mod search;
mod stateright;
mod theorems;
mod timer_order;
