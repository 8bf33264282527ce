//! Tests that programs and data from earlier releases still work. See `tests/stored_data/README.md`.
//!
//! This is a test target of the CLI package, so that Cargo builds the executable for it.

mod answers;
mod cli;
mod fixtures;
mod hashes;
mod kit_files;
mod kits;
mod saved_data;
mod subset;
mod tasks;
