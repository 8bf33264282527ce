//! The contract of a protocol, and the built-in protocols, as state machines without I/O.
//!
//! Read [`protocol`] first, and then [`two_phase`] beside its papers. No protocol imports another.
//! Programs use these types through `coordinator-core`, which is the supported API.
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;
#[cfg(test)]
extern crate std;

pub mod num;
pub mod words;

mod display_names;
pub mod protocol;
pub mod vocabulary;

pub mod kv;
pub mod paxos_commit;
pub mod quorum_commit;
pub mod saga_choreographed;
pub mod saga_orchestrated;
pub mod three_phase;
pub mod two_phase;
