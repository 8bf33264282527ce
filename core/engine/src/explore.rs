//! Exhaustive search of all schedules and faults within a budget, using the same
//! [`World`](crate::world::World) as the simulator.
//!
//! Use `Job` to run a check; this module holds its inputs and its machinery. A
//! [`Query`] is a scenario, a fault budget, a timing assumption and a [`Goal`]. If the goal is
//! reachable, the result is a [`Witness`] that replays a shortest run to it. The searches are built
//! on [`coordinator_checker`].
//!
//! A reduction applies only where its conditions are established. The search verifies symmetry, and
//! uses a table of a process's transitions only if it is complete. It trusts
//! `Machine::forget_display` only for built-in protocols. If a program does not answer a request
//! that only a reduction makes, the search discards the reductions.
//!
//! The simulator and the search restart a process from the same log, which is compacted unless a
//! program asks for full logs. A search that caps the copies of a record says so, and gives no
//! proof for any number of faults.

mod allowed_anomalies;
mod check;
mod deadlock;
mod directed;
mod early_timeouts;
mod exploration;
pub mod fault_matrix;
mod finishing_size;
pub mod full_check;
mod goal;
mod level_matrix;
mod minimise;
mod monotonic;
mod never_committing;
mod one_shard;
mod progress;
mod queries;
mod query;
mod random_runs;
mod reduction;
#[cfg(feature = "reference-model")]
pub mod reference_model;
mod refinement;
mod replay;
mod schedules;
mod search_settings;
mod shrink;
mod skipped_writes;
mod smaller_case;
mod smaller_searches;
mod strategy;
mod sweep;
pub mod timeouts;
mod votes;
mod witness;
pub mod writes;

pub use allowed_anomalies::AllowedAnomalies;
pub use check::{Check, Finding, PropertyRow};
pub use deadlock::{Deadlock, DeadlockSearch, Remedy};
pub use directed::Directed;
pub use early_timeouts::EarlyTimeouts;
pub use exploration::{Exploration, QueryLimit, QueryResult, explore};
pub use finishing_size::FinishingSize;
pub use full_check::{FinishedSearch, PlannedSearch, RunningSearch, SearchSummary};
pub use goal::{Condition, Goal, Target};
pub use level_matrix::LevelCell;
pub use monotonic::Claim;
pub use never_committing::{NeverCommitting, Transactions};
pub use one_shard::OneShardSearch;
pub use queries::Queries;
pub use query::{Grain, Query, QueryError, Timing};
pub use random_runs::RandomRuns;
pub use schedules::{Envelope, MAX_PROCESSES, MAX_SPLIT_MACHINES, ScheduleStep};
pub use search_settings::{Scope, SearchSettings, SettingsError, WrongSetting, with_refusals};
pub use shrink::{Symptom, shrink};
pub use skipped_writes::{Skipped, SkippedWrites};
pub use smaller_case::{Change, SmallerCase};
pub use strategy::Method;
pub use witness::Witness;

pub use crate::fault::Budget;
