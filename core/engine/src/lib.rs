//! Runs and checks protocols. Programs use it through `coordinator-core`, which is the supported API.
//!
//! ```text
//! Scenario ──► simulate ──► Trace ──► analysis    verdicts, costs and a sentence for each step
//!     ▲           │ drives
//!     │           ▼
//!     │         World ◄── Protocol
//!     │           ▲
//!     │           │ drives, in every order of events
//!     └──────── explore
//! ```
//!
//! Read [`world`] first. The simulator and the search change a run's state only there.
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;
#[cfg(test)]
extern crate std;

// The layers, in order. A module imports only from its own layer and earlier ones, which
// `tests/tidy/module_layers.rs` checks.
//
// - `heap`, `nearest`, `text_index`, `tla_models`: memory use, spelling, text search, and published specifications as models
// - `program`, `fault`: what users write, and crashes, lost messages and other faults
// - `registry`, `event`: the handle of every protocol, and what is observable in a run
// - `snapshot`, `leadership`, `scenario`: the observable state, the leaders of replicated groups, and the inputs of a run with their formats
// - `world`, `trace`: the processes, logs and network, and the record of a run
// - `simulate`, `analysis`: the simulator, and verdicts, anomalies and costs
// - `goal`: expressions that say what to search for
// - `explore`: the search, its reductions, and the plan of the full check
pub mod analysis;
pub mod event;
pub mod explore;
pub mod fault;
pub mod goal;
mod heap;
pub mod leadership;
mod nearest;
pub mod program;
pub mod registry;
pub mod scenario;
pub mod simulate;
pub mod snapshot;
pub mod text_index;
pub mod tla_models;
pub mod trace;
pub mod world;
