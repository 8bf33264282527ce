//! A model of saga workflows, and an exhaustive search of their failures.
//!
//! An importer writes a [`Definition`], and [`Workflow::new`] validates it. An [`Execution`] is the
//! orchestrator's state, and a [`Ledger`] is the effects that the services hold. A [`Search`] tries
//! every failure within its [`Bounds`], in every order, and returns [`Finding`]s. Each has a
//! [`Run`] that reproduces it. For a saga that is written as code, the importer adds its recorded
//! [`Reactions`].
//!
//! # What counts as half done
//!
//! A saga that *completes* must have applied every step on its path, except one that a fallback
//! replaced. Any other saga must leave no step applied. A saga that has handed over to a person may
//! end in any state. Recorded code has [stricter rules](Effects).
//!
//! Services are assumed to be idempotent unless declared otherwise, to accept a compensation with
//! nothing to undo, and to reject a request that its compensation has overtaken. Where a run relies
//! on one of these, the search reports a requirement instead of a defect.
#![no_std]
#![warn(clippy::std_instead_of_core, clippy::std_instead_of_alloc, clippy::alloc_instead_of_core)]

extern crate alloc;

mod control;
mod definition;
mod execution;
mod finding;
mod ledger;
mod origin;
mod permutation;
mod reactions;
mod run;
mod search;
mod system;
mod task_set;
mod workflow;

pub use definition::{
    Branch, Catcher, Definition, Errors, Failure, FailureKind, Guard, Interrupt, Interruption,
    Kind, Lane, Retrier, Role, Scope, State, StateId, Task, TaskId,
};
pub use execution::{Ending, Event, Execution};
pub use finding::{Finding, FindingKind};
pub use ledger::{Change, Completion, HalfDone, Ledger};
pub use origin::Origin;
pub use reactions::{Effects, End, Input, Lookup, Reaction, Reactions, Target};
pub use run::{EndlessRun, ErrorNames, Injection, Outcome, Run, Script};
pub use search::{Bounds, Search, SearchResult};
pub use system::Move;
pub use task_set::TaskSet;
pub use workflow::{Invalid, Workflow};
