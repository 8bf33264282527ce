//! Explains a run: its beats, its outcome and the cause of that outcome.
//!
//! Every sentence is derived from the events of the run or from a replay, so users' programs are explained in the same
//! way as the built-in protocols. All steps in this module count from 1.
//!
//! ```
//! use coordinator_core::{scenario::entry, simulate::simulate, story::{Ending, Explanation}};
//!
//! let trace = simulate(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
//! let explanation = Explanation::of(&trace);
//! assert_eq!(explanation.result, Ending::Blocked);
//! assert!(explanation.cause.iter().any(|it| it.sentence.starts_with("C crashes")));
//! ```

mod beats;
mod caption;
mod cause;
mod crash_map;
mod outcome;
mod words;

use alloc::{string::String, vec::Vec};
use core::fmt;

use serde::Serialize;

use crate::{analysis::verdict::Verdict, trace::Trace};
pub use beats::Beat;
pub use cause::Cause;
pub use crash_map::{CrashMap, CrashMapError, Moment};
pub use outcome::Ending;

/// The explanation of a whole run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Explanation {
    /// The kind of outcome.
    pub result: Ending,
    /// The outcome, in one sentence.
    pub outcome: String,
    /// At most five statements that lead to the outcome.
    pub cause: Vec<Cause>,
    /// The beats, which cover every step in order.
    pub beats: Vec<Beat>,
}

impl Explanation {
    /// Explains a run. This replays it without some of its faults, a bounded number of times.
    pub fn of(trace: &Trace) -> Self {
        let (verdict, beats) = (Verdict::at(trace, trace.len()), Beat::all(trace));
        Self {
            result: Ending::of(trace, &verdict),
            outcome: outcome::sentence(trace, &verdict),
            cause: cause::of(trace, &verdict, &beats),
            beats,
        }
    }
}

/// Formats the outcome, the cause and the beats as plain text.
impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n\nWhy:", self.outcome)?;
        for Cause { sentence, step, line } in &self.cause {
            write!(f, "  {step:>7}  {sentence}")?;
            line.map_or(Ok(()), |line| write!(f, " (line {line})"))?;
            writeln!(f)?;
        }
        writeln!(f, "\nWhat happens:")?;
        for Beat { first_step, last_step, title, caption } in &self.beats {
            let mut steps = alloc::format!("{first_step}");
            if last_step > first_step {
                steps = alloc::format!("{steps}-{last_step}");
            }
            writeln!(f, "  {steps:>7}  {title}: {caption}")?;
        }
        Ok(())
    }
}
