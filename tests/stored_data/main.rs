//! Opens the data that each release has stored. See `tests/stored_data/README.md`.
//!
//! This is a test target of the CLI package, so that Cargo builds the executable for it.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

mod contents;
mod files;
mod links;
mod progress;
mod releases;
mod subset;
mod tasks;
