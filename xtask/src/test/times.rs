//! Records the time of the parts of a step, so that the summary can name the slowest.
use std::cmp::Reverse;
use std::fmt::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use crate::setup::shown;

/// The number of parts in the table.
const ROWS: usize = 10;

static PARTS: Mutex<Vec<(String, Duration)>> = Mutex::new(Vec::new());

/// Runs `work`, and records its time.
pub(super) fn timed<T>(name: &str, work: impl FnOnce() -> T) -> T {
    let start = Instant::now();
    let result = work();
    PARTS.lock().unwrap_or_else(PoisonError::into_inner).push((name.to_owned(), start.elapsed()));
    result
}

/// Returns the table of the slowest parts so far.
pub(super) fn slowest() -> String {
    table(PARTS.lock().unwrap_or_else(PoisonError::into_inner).clone())
}

fn table(mut parts: Vec<(String, Duration)>) -> String {
    parts.sort_by_key(|(_, took)| Reverse(*took));
    let mut text = String::new();
    for (name, took) in parts.iter().take(ROWS) {
        let _ = writeln!(text, "{:>13}  {name}", shown(*took));
    }
    if text.is_empty() { text } else { format!("The slowest parts:\n{text}\n") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_has_the_slowest_parts_first() {
        let parts = (1..=11).map(|n| (format!("part {n}"), Duration::from_secs(n * 10)));
        let text = table(parts.collect());
        assert!(text.starts_with("The slowest parts:\n   1 min 50 s  part 11\n"), "{text}");
        assert!(text.ends_with("20 s  part 2\n\n"), "{text}");
        assert_eq!(table(Vec::new()), "");
    }
}
