//! Shows the progress of a long command on standard error, if that is a terminal.
//!
//! A thread shows the time that any command has taken. A command that can measure its work adds that
//! through a [`Stage`].
#![expect(clippy::disallowed_types, reason = "the clock affects only the display")]

use std::{
    fmt::Display,
    io::{self, IsTerminal, Stderr, Write},
    sync::{Mutex, MutexGuard, PoisonError},
    thread,
    time::{Duration, Instant},
};

use coordinator_explain::report::grouped;

use crate::answer::printable;

/// The number of states to search between updates.
pub(crate) const SLICE: u32 = 10_000;
/// The time before the first update, so that a quick search prints nothing.
const DELAY: Duration = Duration::from_secs(1);
/// The minimum time between updates.
const INTERVAL: Duration = Duration::from_millis(200);
/// The start of the line outside a [`Stage`].
const WORKING: &str = "Working:";

/// The line and the start of the command, while progress is being shown.
static LINE: Mutex<Option<(ProgressLine<Stderr>, Instant)>> = Mutex::new(None);

fn line() -> MutexGuard<'static, Option<(ProgressLine<Stderr>, Instant)>> {
    LINE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a command, and shows its progress until it ends.
pub(crate) fn during<T>(command: impl FnOnce() -> T) -> T {
    if io::stderr().is_terminal() {
        *line() = Some((ProgressLine::new(io::stderr()), Instant::now()));
        // The command also works without this thread.
        let _ = thread::Builder::new().spawn(|| {
            while line().as_mut().map(|(line, start)| line.update(start.elapsed())).is_some() {
                thread::park_timeout(INTERVAL);
            }
        });
    }

    let result = command();
    *line() = None;
    result
}

/// Erases the line while `action` uses the terminal. The time of the action, which may wait for the
/// user, does not count. The action must not call this module.
pub(crate) fn hidden<T>(action: impl FnOnce() -> T) -> T {
    let mut shown = line();
    let Some((line, start)) = shown.as_mut() else {
        drop(shown);
        return action();
    };

    line.erase();
    let (before, result) = (Instant::now(), action());
    *start += before.elapsed();
    result
}

/// A part of a command that describes its own progress, until this is dropped.
#[derive(Default)]
pub(crate) struct Stage {
    /// The number of permanent lines printed so far.
    printed: usize,
}

impl Stage {
    /// Starts a stage whose only measure is its duration.
    pub(crate) fn named(label: &str) -> Self {
        describe(format_args!("{label}:"));
        Self::default()
    }

    /// Shows how many parts of the work are done.
    #[expect(clippy::unused_self, reason = "dropping the stage removes the count")]
    pub(crate) fn count(&self, label: &str, done: u64, total: u64) {
        describe(format_args!("{label}: {} of {},", grouped(done), grouped(total)));
    }

    /// Shows the size of a search. `results` returns all permanent lines so far, and the new ones are
    /// printed above the progress.
    pub(crate) fn show(
        &mut self,
        label: &str,
        (states, bytes): (u64, u64),
        results: impl FnOnce() -> Vec<String>,
    ) {
        describe(format_args!("{label}: {} states, {} MiB,", grouped(states), bytes >> 20));
        if let Some((line, start)) = line().as_mut()
            && start.elapsed() >= DELAY
        {
            for result in results().iter().skip(self.printed) {
                line.print_above(result);
                self.printed += 1;
            }
        }
    }
}

impl Drop for Stage {
    fn drop(&mut self) {
        describe(WORKING);
    }
}

/// Iterates over files, and shows the number of the current one before its progress.
pub(crate) fn counting<T>(files: &[T]) -> impl Iterator<Item = &T> {
    let counts = (1..).map(|number| format!("File {number} of {}. ", files.len()));
    // The last round, which has no file, removes the count.
    let rounds = counts.zip(files.iter().map(Some)).chain([(String::new(), None)]);
    rounds.map_while(|(count, file)| {
        if let Some((line, _)) = line().as_mut() {
            line.count = count;
        }
        file
    })
}

fn describe(status: impl Display) {
    if let Some((line, _)) = line().as_mut() {
        line.status = status.to_string();
    }
}

/// A line that is updated in place, and erased when it is dropped.
struct ProgressLine<W: Write> {
    out: W,
    /// The number of the current file among several, or nothing.
    count: String,
    /// The text before the time.
    status: String,
    /// The number of characters on the line.
    width: usize,
}

impl<W: Write> ProgressLine<W> {
    fn new(out: W) -> Self {
        Self { out, count: String::new(), status: WORKING.into(), width: 0 }
    }

    fn update(&mut self, elapsed: Duration) {
        if elapsed >= DELAY {
            let line = format!("{}{} {} s", self.count, self.status, elapsed.as_secs());
            self.width = self.width.max(line.chars().count());
            self.write(&format!("\r{line:width$}", width = self.width));
        }
    }

    fn print_above(&mut self, result: &str) {
        self.erase();
        self.write(&format!("{}\n", printable(result)));
    }

    /// Overwrites the line with spaces, which also works on terminals without escape sequences.
    fn erase(&mut self) {
        let width = std::mem::take(&mut self.width);
        if width > 0 {
            self.write(&format!("\r{:width$}\r", ""));
        }
    }

    fn write(&mut self, text: &str) {
        // The command continues even if its progress cannot be shown.
        let _ = self.out.write_all(text.as_bytes()).and_then(|()| self.out.flush());
    }
}

impl<W: Write> Drop for ProgressLine<W> {
    fn drop(&mut self) {
        self.erase();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the output of a line, with `_` for each space.
    fn output(use_line: impl FnOnce(&mut ProgressLine<&mut Vec<u8>>)) -> String {
        let mut out = Vec::new();
        use_line(&mut ProgressLine::new(&mut out));
        String::from_utf8(out).unwrap().replace(' ', "_")
    }

    fn erased(width: usize) -> String {
        format!("\r{}\r", "_".repeat(width))
    }

    #[test]
    fn a_quick_command_prints_nothing() {
        assert_eq!(output(|line| line.update(Duration::from_millis(999))), "");
    }

    #[test]
    fn the_line_is_overwritten_and_erased_at_the_end() {
        let updates = output(|line| {
            line.update(DELAY);
            line.status = "S:".into();
            line.update(2 * DELAY);
        });
        assert_eq!(updates, format!("\rWorking:_1_s\rS:_2_s______{}", erased(12)));
    }

    #[test]
    fn the_number_of_a_file_precedes_its_progress() {
        let updates = output(|line| {
            line.count = "File 2 of 3. ".into();
            line.update(DELAY);
        });
        assert_eq!(updates, format!("\rFile_2_of_3._Working:_1_s{}", erased(25)));
        assert!(counting(&[4, 5]).eq(&[4, 5]));
    }

    #[test]
    fn a_result_is_escaped_and_printed_on_its_own_line() {
        let updates = output(|line| {
            line.update(DELAY);
            line.print_above("a\u{1b}");
        });
        assert_eq!(updates, format!("\rWorking:_1_s{}a\\u001b\n", erased(12)));
    }
}
