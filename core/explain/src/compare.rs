//! Compares the costs and outcomes of several runs, and aligns their cursors.
//!
//! ```
//! use coordinator_explain::compare::{Under, as_variant, measures, outcome_tick};
//! use coordinator_protocols::protocol::Convention;
//! use coordinator_engine::{scenario::entry, simulate::simulate};
//!
//! // The coordinator crashes before it decides, in two-phase commit and in three-phase commit.
//! let faults = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
//! let traces = ["2pc", "3pc"].map(|variant| {
//!     let choices = as_variant(&faults, variant).expect("it is in the registry");
//!     simulate(&Under::new(&faults, &choices).expect("the choices fit").scenario)
//! });
//! let traces: Vec<_> = traces.iter().collect();
//!
//! let outcome = &measures(&traces, Convention::RStar)[0];
//! assert_eq!(outcome.id, "outcome");
//! assert_eq!(outcome.values[0].text(), "undecided");
//! assert_eq!(outcome.values[1].text(), "aborted");
//! assert!(outcome_tick(traces[0]).is_none() && outcome_tick(traces[1]).is_some());
//! ```

mod absence;
mod alignment;
mod customer_wait;
mod effects;
mod fault_list;
mod lock_time;
mod measures;
mod model_limit;
mod script;

pub use alignment::{Cursors, Lock, aligned};
pub use customer_wait::CustomerWait;
pub use effects::{Parting, first_other_effect};
pub use fault_list::FaultList;
pub use lock_time::{LockTimes, Period};
pub use measures::{Measure, Value, annotated_measures, measures, outcome_tick};
pub(crate) use measures::{Run, SUMMED_LOCKS, measures_of};
pub use model_limit::ModelLimit;
pub use script::{FaultFate, ListedFault, Side, Under, as_variant, resized, unequal_tests};

/// The maximum number of runs in a comparison.
pub const MOST_RUNS: usize = 4;
