//! The published specifications as models for the checker.
#![cfg(not(playground))]

mod stateright;
mod tlc_counts;
