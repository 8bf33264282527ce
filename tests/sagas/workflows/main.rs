//! Tests the search of saga workflows, and compares it with the simulator and the general model checker. Also tests
//! the simulator's runs of service designs.
#![cfg(test)]

mod agreement;
mod builder;
mod code;
mod designs;
mod findings;
mod generate;
mod recovery;
mod validation;
