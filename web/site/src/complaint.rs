//! An error in a page, with its file and line.

use std::fmt::{self, Display, Formatter};

/// An error in a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Complaint {
    /// The path, relative to the project root.
    pub(crate) path: String,
    /// The line number, starting at 1.
    pub(crate) line: usize,
    /// The message, without a full stop.
    pub(crate) what: String,
}

impl Display for Complaint {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.path, self.line, self.what)
    }
}
