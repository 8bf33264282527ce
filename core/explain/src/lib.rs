//! Turns runs and searches into words, tables and files. Nothing here changes how a run proceeds.
//! Programs use it through `coordinator-core`, which is the supported API.
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;
#[cfg(test)]
extern crate std;

// The layers, in order. A module imports only from its own layer and earlier ones, which
// `tests/tidy/module_layers.rs` checks.
//
// - `compare`, `design`: several protocols under the same faults, and the check of a service design
// - `story`, `batch`, `report`: the explanation of a run, statistics over random runs, and results as plain data
// - `fault_sentences`, `rule_sheet`, `export`: faults that are written as sentences, rules in plain words, and files for other tools
// - `job`: the full check or a single search, with its report
// - `preset`: the questions "Is it safe?" and "Can it block?", which several jobs answer
pub mod batch;
pub mod compare;
pub mod design;
pub mod export;
pub mod fault_sentences;
pub mod job;
pub mod preset;
pub mod report;
pub mod rule_sheet;
pub mod story;
