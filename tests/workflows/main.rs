//! Tests the search of saga workflows, and compares it with the simulator and the general model checker.
#![cfg(test)]

mod agreement;
mod builder;
mod code;
mod findings;
mod generate;
mod recovery;
mod validation;
