//! A condition of a pass that only the author of the code can confirm.

use serde::{Deserialize, Serialize};

/// A requirement on a line of code that the check cannot verify. It never contains a value of the
/// program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caution {
    /// The line that the requirement is about, or 0 if it is unknown.
    pub line: u32,
    /// The requirement and the harm if it is not met, without a final full stop.
    pub message: String,
    /// The edit or declaration that settles it, without a final full stop.
    pub fix: String,
}
