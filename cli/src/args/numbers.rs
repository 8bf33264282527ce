//! Parses the numbers and ranges in flags.

use std::ops::Range;

/// The maximum number of runs per scenario in a batch.
const MOST_SEEDS: u32 = 1_000_000;

pub(super) fn seeds(text: &str) -> Result<Range<u32>, String> {
    let (from, to) = text.split_once("..").ok_or("expected a range such as 0..1000")?;
    let seeds = number(from)?..number(to)?;
    match seeds.end.checked_sub(seeds.start) {
        None | Some(0) => Err("the range is empty: its end must be greater than its start".into()),
        Some(count) if count > MOST_SEEDS => Err(format!("a batch has at most {MOST_SEEDS} seeds")),
        Some(_) => Ok(seeds),
    }
}

pub(super) fn number(text: &str) -> Result<u32, String> {
    let digits = !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit());
    let why = if digits { "the number is too large" } else { "expected a whole number, 0 or more" };
    text.parse().map_err(|_| why.into())
}
