//! Shows the progress of a long search on standard error, if that is a terminal.
#![expect(clippy::disallowed_types, reason = "the clock affects only the display")]

use std::{
    io::{self, IsTerminal, Stderr, Write},
    time::{Duration, Instant},
};

use coordinator_core::{checker::Progress, report::grouped};

/// The number of states to search between updates.
pub(crate) const SLICE: u32 = 10_000;
/// The time before the first update, so that a quick search prints nothing.
const DELAY: Duration = Duration::from_secs(1);
/// The minimum time between updates.
const INTERVAL: Duration = Duration::from_millis(200);

/// A line that is updated in place, and erased when it is dropped.
pub(crate) struct ProgressLine<W: Write, C> {
    /// The terminal, or `None` to print nothing.
    out: Option<W>,
    /// Returns the time since the search began.
    clock: C,
    next_update: Duration,
    /// The number of characters on the line.
    width: usize,
    /// The number of permanent lines printed so far.
    printed: usize,
}

/// The progress line on standard error.
pub(crate) type Terminal = ProgressLine<Stderr, Box<dyn Fn() -> Duration>>;

/// Starts the clock for a search.
pub(crate) fn on_terminal() -> Terminal {
    let start = Instant::now();
    let out = Some(io::stderr()).filter(IsTerminal::is_terminal);
    ProgressLine::new(out, Box::new(move || start.elapsed()))
}

impl<W: Write, C: Fn() -> Duration> ProgressLine<W, C> {
    const fn new(out: Option<W>, clock: C) -> Self {
        Self { out, clock, next_update: DELAY, width: 0, printed: 0 }
    }

    /// Updates the line if an update is due. `results` returns all permanent lines so far, and the
    /// new ones are printed above the progress.
    pub(crate) fn update(
        &mut self,
        label: &str,
        progress: &Progress,
        results: impl FnOnce() -> Vec<String>,
    ) {
        self.show(label, (progress.states, progress.bytes), results);
    }

    /// Like [`Self::update`], for a search that counts only its states and bytes.
    pub(crate) fn show(
        &mut self,
        label: &str,
        (states, bytes): (u64, u64),
        results: impl FnOnce() -> Vec<String>,
    ) {
        let Some(now) = self.start_update() else { return };
        for result in results().iter().skip(self.printed) {
            self.erase();
            self.write(&format!("{result}\n"));
            self.printed += 1;
        }
        let (states, memory) = (grouped(states), bytes >> 20);
        self.replace(&format!("{label}: {states} states, {memory} MiB, {} s", now.as_secs()));
    }

    /// Like [`Self::update`], for work whose only measure is its duration.
    pub(crate) fn show_time(&mut self, label: &str) {
        if let Some(now) = self.start_update() {
            self.replace(&format!("{label}: {} s", now.as_secs()));
        }
    }

    /// Returns the time if an update is due, and schedules the next one.
    fn start_update(&mut self) -> Option<Duration> {
        let now = (self.clock)();
        if self.out.is_none() || now < self.next_update {
            return None;
        }
        self.next_update = now + INTERVAL;
        Some(now)
    }

    fn replace(&mut self, line: &str) {
        self.width = self.width.max(line.chars().count());
        self.write(&format!("\r{line:width$}", width = self.width));
    }
}

impl<W: Write, C> ProgressLine<W, C> {
    /// Overwrites the line with spaces, which also works on terminals without escape sequences.
    fn erase(&mut self) {
        let width = std::mem::take(&mut self.width);
        if width > 0 {
            self.write(&format!("\r{:width$}\r", ""));
        }
    }

    fn write(&mut self, text: &str) {
        if let Some(out) = &mut self.out {
            // The search continues even if its progress cannot be shown.
            let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
        }
    }
}

impl<W: Write, C> Drop for ProgressLine<W, C> {
    fn drop(&mut self) {
        self.erase();
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use coordinator_core::checker::SearchOutcome;

    use super::*;

    /// Returns the output for updates of the form (milliseconds, states, results), with `_` for
    /// each space.
    fn output(updates: &[(u64, u64, &[&str])]) -> String {
        let (mut out, now) = (Vec::new(), Cell::new(Duration::ZERO));
        let mut line = ProgressLine::new(Some(&mut out), || now.get());
        for &(ms, states, results) in updates {
            now.set(Duration::from_millis(ms));
            let progress = Progress {
                outcome: SearchOutcome::Unfinished,
                states,
                transitions: 0,
                depth: 0,
                complete_depth: 0,
                frontier: 0,
                bytes: 3 << 20,
            };
            line.update("S", &progress, || results.iter().map(ToString::to_string).collect());
        }
        drop(line);
        String::from_utf8(out).unwrap().replace(' ', "_")
    }

    fn erased(width: usize) -> String {
        format!("\r{}\r", "_".repeat(width))
    }

    #[test]
    fn a_quick_search_prints_nothing() {
        assert_eq!(output(&[(0, 1, &[]), (999, 2, &["first"])]), "");
    }

    #[test]
    fn the_line_is_overwritten_at_intervals_and_erased_at_the_end() {
        let updates = output(&[(1_000, 1_234, &[]), (1_100, 2_000, &[]), (2_000, 5, &[])]);
        let lines = "\rS:_1,234_states,_3_MiB,_1_s\rS:_5_states,_3_MiB,_2_s____";
        assert_eq!(updates, lines.to_owned() + &erased(27));
    }

    #[test]
    fn each_result_is_printed_once_on_its_own_line() {
        let updates = output(&[(500, 1, &["a"]), (1_000, 2, &["a"]), (2_000, 3, &["a", "b"])]);
        let (first, second) = ("\rS:_2_states,_3_MiB,_1_s", "\rS:_3_states,_3_MiB,_2_s");
        assert_eq!(updates, format!("a\n{first}{0}b\n{second}{0}", erased(23)));
    }
}
