//! Formats lists for sentences.

use std::borrow::Borrow;

/// Joins phrases with commas and a final conjunction, as in `a, b and c`. An empty list gives an
/// empty string.
pub(crate) fn listed<T: Borrow<str>>(phrases: &[T], conjunction: &str) -> String {
    match phrases {
        [] => String::new(),
        [only] => only.borrow().to_owned(),
        [rest @ .., last] => format!("{} {conjunction} {}", rest.join(", "), last.borrow()),
    }
}
