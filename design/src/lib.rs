//! A language for small service designs, and an exhaustive search of their runs.
//!
//! `compile` turns a source into `code`. The `interpreter` runs one handler up to its next effect,
//! for both the search and the simulator. `moves` adds calls and faults to that, and `search`
//! visits every state that moves can reach.

#![no_std]

extern crate alloc;

mod act;
mod budget;
mod code;
mod compile;
mod engine;
mod evaluate;
mod flow;
mod interpreter;
mod limit;
mod margins;
mod moves;
mod patterns;
mod report;
mod scope;
mod search;
mod shrink;
mod tell;
mod unread;
mod value;
mod weaken;
mod words;

pub use act::{Act, ActKind, Timeout};
pub use budget::Budget;
pub use code::{Assumption, Design, Handler, Role, Rule, RuleKind, Trigger, Variable};
pub use compile::{check_separators, classes};
pub use flow::{IdleAssumption, Vacuity, VacuityKind};
pub use interpreter::{Advance, Frame, Message, Stop};
pub use limit::{COPIES, Halt, Limit};
pub use margins::Margins;
pub use moves::Origin;
pub use patterns::{Bug, PATTERNS, Pattern, find_pattern, pattern_source};
pub use report::{Cutoffs, Doubt, Note, Report, Ruling, Witness};
pub use search::{Outlook, SearchLimits, SearchProgress, Situation};
pub use tell::{Caption, Mark, MarkKind, Sentence, Story, Unsent};
pub use value::Value;
pub use weaken::{Overlaps, Weakening, Weakness};
