//! Detects the kind of an input, and cleans pasted text and links before a reader sees it.
//!
//! ```
//! use coordinator_input::{Kind, clean};
//!
//! let pasted = "```yaml\nsteps:\n\u{a0} Pay: { pivot: true }\n```";
//! let kind = Kind::of("", pasted);
//! assert_eq!(kind, Kind::SagaDefinition);
//! assert_eq!(clean(pasted, kind, |_| false), "\nsteps:\n  Pay: { pivot: true }\n");
//! ```
#![no_std]

extern crate alloc;

mod clean;
mod code;
mod fence;
mod keys;
mod kind;
mod link;
mod prose;
mod script;
mod separator;
mod spaces;
mod text;

pub use clean::clean;
pub use code::{Language, is_not_data, is_typescript};
pub use fence::{FenceError, IgnoredLines, inside_fence};
pub use kind::Kind;
pub use link::{is_link, repair_link};
pub use separator::{SEPARATORS, SeparatorError};
pub use text::{EncodingError, unix_line_ends};
