//! Distributed transaction protocols, from two-phase commit to sagas, as sans-I/O state machines
//! with a deterministic simulator.
//!
//! A [`Scenario`](scenario::Scenario) fully specifies a run: the protocol and its options, the
//! timing and the interventions. [`simulate`](simulate::simulate) executes it and returns a
//! [`Trace`](trace::Trace), from which all analyses are derived.
//!
//! ```text
//! Scenario ──► simulate ──► Trace ──┬──► Snapshot     the world at any step
//!     ▲           │ drives          ├──► costs         messages, delays, writes, blocked time
//!     │           ▼                 ├──► Verdict      AC1 to AC5, isolation, who is blocked
//!   link,       World ◄── Protocol  ├──► narrate      a sentence a step
//!   file,                           └──► export       pictures, diagrams, logs
//!   library             formulas ──► what was published, for comparison with measured costs
//! ```
//!
//! ```
//! use coordinator_core::{
//!     analysis::{costs::MeasuredCosts, verdict::Verdict},
//!     protocol::{Convention, ProcessId},
//!     protocols::ProtocolId,
//!     scenario::{Draft, Link, Fault, Trigger},
//!     simulate::simulate,
//! };
//!
//! // Two-phase commit with three participants. The coordinator crashes before it logs its decision.
//! let coordinator = ProcessId(0);
//! let protocol = ProtocolId::named("2pc").expect("it is in the registry");
//! let scenario = Draft::new(protocol, 3)
//!     .with(Trigger::BeforeWrite { process: coordinator, nth: 1 }, Fault::Crash(coordinator))
//!     .build()?;
//!
//! let trace = simulate(&scenario);
//! let verdict = Verdict::at(&trace, trace.len());
//! assert_eq!(verdict.blocked.len(), 3);
//! assert!(verdict.violated().is_none(), "it blocks, but it is safe");
//!
//! let measures = MeasuredCosts::of(&trace, trace.len(), Convention::RStar);
//! assert!(measures.total.blocked_ticks > 0);
//!
//! // A shareable link to the same run.
//! let address = Link::new(scenario.clone()).address();
//! assert_eq!(Link::parse(&address).map(|link| link.scenario), Ok(scenario));
//! # Ok::<(), coordinator_core::scenario::Invalid>(())
//! ```
//!
//! To check every schedule and every fault of a scenario, start a [`Job`](job::Job). It runs the
//! searches in [`explore`] on the model checker in [`checker`], which [`tla_models`] tests against
//! published TLA+ specifications.
//!
//! To run and check a protocol of your own, use
//! [`ProtocolId::custom`](protocols::ProtocolId::custom). The `examples` folder has a program for
//! each of these tasks.
//!
//! Read [`protocol`] first, then `protocols/two_phase.rs` alongside its papers, then [`world`].
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;
#[cfg(test)]
extern crate std;

pub use coordinator_checker as checker;
pub use coordinator_lab as lab;
pub use coordinator_workflow as workflow;

mod nearest;
pub mod num;
mod words;

mod display_names;
pub mod fault;
pub mod program;
pub mod protocol;
pub mod protocols;
mod vocabulary;

pub mod event;
pub mod snapshot;
pub mod world;

pub mod scenario;
pub mod simulate;
pub mod text_index;
pub mod trace;

pub mod explore;
pub mod tla_models;

pub mod analysis;
pub mod batch;
pub mod compare;
pub mod design;
pub mod export;
pub mod goal;
pub mod job;
pub mod report;
pub mod rule_sheet;
pub mod story;
