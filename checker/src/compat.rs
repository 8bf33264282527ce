//! Deprecated names from earlier releases.

use crate::SearchOutcome;

#[doc(hidden)]
impl SearchOutcome {
    #[deprecated(note = "use `Violated`")]
    #[allow(non_snake_case, reason = "it replaces an enum variant")]
    pub const fn Broken(invariant: &'static str) -> Self {
        Self::Violated(invariant)
    }
}
