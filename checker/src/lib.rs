//! A resumable, breadth-first, explicit-state model checker.
//!
//! [`Search`] visits every reachable state of a [`Model`], in breadth-first order, and checks every
//! [`Invariant`] in each state. The first violation found therefore gives a shortest
//! counterexample. If no violation is found, the search has either visited every reachable state,
//! or it reports the [`Limit`] that ended it and the depth up to which it is complete
//! ([`Progress::complete_depth`]).
//!
//! - **Exact.** States are fixed-width values ([`State`]) stored once and compared in full; hash
//!   collisions cannot affect the result.
//! - **Resumable.** The caller drives the search by calling [`Search::advance`], and can report
//!   progress or stop between calls. Short calls are also faster in a browser, which switches to
//!   optimised code only between calls.
//! - **Deterministic.** States are numbered in discovery order. The order does not depend on the
//!   platform or on how many states each call expands.
//! - **Bounded.** [`Limits`] caps states and bytes; reaching either ends the search with a result,
//!   not a panic.
//! - **Inspectable.** [`Search::follow`] exposes the state graph, so callers can check properties
//!   other than invariants.
//!
//! To enable symmetry reduction, implement [`Model::canonical`]. The crate is `no_std` with `alloc`
//! and has no required dependencies.
//!
//! [`CheckVerdict`] is the common verdict of the checks that other crates build, whichever search
//! they use. The feature `serde` makes it serialisable.
//!
//! # Example
//!
//! This example solves the water jug puzzle from *Die Hard 3* (Lamport, *The TLA+ Video Course*,
//! lecture 4): with jugs of three and five gallons and a tap, can exactly four gallons be measured?
//! The invariant says that this is impossible, so its shortest counterexample is the solution.
//!
//! ```
//! use coordinator_checker::{Invariant, Limits, Model, Search, SearchOutcome};
//!
//! struct Jugs;
//!
//! const SMALL: u32 = 3;
//! const BIG: u32 = 5;
//!
//! impl Model for Jugs {
//!     type State = [u32; 2]; // gallons in the small jug and in the big one
//!     type Action = &'static str;
//!
//!     fn initial(&mut self, mut found: impl FnMut(Self::State)) {
//!         found([0, 0]);
//!     }
//!
//!     fn successors(&mut self, [small, big]: Self::State, mut found: impl FnMut(Self::Action, Self::State)) {
//!         let (to_big, to_small) = (small.min(BIG - big), big.min(SMALL - small));
//!         found("fill the small jug", [SMALL, big]);
//!         found("fill the big jug", [small, BIG]);
//!         found("empty the small jug", [0, big]);
//!         found("empty the big jug", [small, 0]);
//!         found("pour small into big", [small - to_big, big + to_big]);
//!         found("pour big into small", [small + to_small, big - to_small]);
//!     }
//!
//!     fn invariants(&self) -> Vec<Invariant<Self>> {
//!         vec![Invariant { name: "never four gallons", holds: |_, [_, big]| big != 4 }]
//!     }
//!
//!     fn describe(&self, [small, big]: Self::State) -> String {
//!         format!("{small} and {big} gallons")
//!     }
//! }
//!
//! let mut search = Search::new(Jugs, Limits::default());
//! let progress = loop {
//!     let progress = search.advance(1_000);
//!     if progress.outcome != SearchOutcome::Unfinished {
//!         break progress;
//!     }
//! };
//! assert_eq!(progress.outcome, SearchOutcome::Violated("never four gallons"));
//!
//! let path = search.counterexample().expect("the invariant is violated");
//! let actions: Vec<_> = path.steps.iter().map(|(action, _)| *action).collect();
//! assert_eq!(
//!     actions,
//!     [
//!         "fill the big jug",
//!         "pour big into small",
//!         "empty the small jug",
//!         "pour big into small",
//!         "fill the big jug",
//!         "pour big into small",
//!     ],
//! );
//! ```
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;
#[cfg(test)]
extern crate std;

/// Runs the example of the README.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct ReadmeExample;

mod headroom;
mod limits;
mod model;
mod path;
mod search;
mod state_store;
mod verdict;

pub use headroom::Headroom;
pub use limits::{Limit, Limits};
pub use model::{Invariant, Model, State};
pub use path::{DescribedPath, Path};
pub use search::{DynSearch, Progress, Search, SearchOutcome};
pub use verdict::{CheckStatus, CheckVerdict};
