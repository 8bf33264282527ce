//! Reads the progress and the diagnostics from the output of a part's build.
use std::fs;
use std::path::Path;

/// The largest number of lines of diagnostics that are shown.
const LINES_SHOWN: usize = 200;
/// The first words of the lines in which Cargo reports its normal work.
const ROUTINE: [&str; 8] = [
    "Blocking",
    "Building",
    "Compiling",
    "Downloaded",
    "Downloading",
    "Fetch",
    "Finished",
    "Updating",
];

/// The output of a build.
pub(super) struct Log(String);

impl Log {
    /// Reads a log. A missing one is empty.
    pub(super) fn read(file: &Path) -> Self {
        Self(String::from_utf8_lossy_owned(fs::read(file).unwrap_or_default()))
    }

    /// Cargo ends each state of its progress bar with a carriage return.
    fn lines(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.0.split(['\r', '\n'])
    }

    /// Returns the numbers of finished and of all units from Cargo's latest progress bar.
    pub(super) fn progress(&self) -> Option<(u32, u32)> {
        self.lines().rev().find_map(|line| {
            let (_, counts) = line.trim_start().strip_prefix("Building [")?.split_once("] ")?;
            let (done, all) = counts.split(':').next()?.trim().split_once('/')?;
            done.parse().ok().zip(all.parse().ok())
        })
    }

    /// Returns the warnings and errors.
    pub(super) fn diagnostics(&self) -> String {
        let is_diagnostic = |line: &&str| {
            let word = line.split_whitespace().next();
            word.is_some_and(|word| !(line.starts_with(' ') && ROUTINE.contains(&word)))
        };
        let mut lines: Vec<&str> = self.lines().filter(is_diagnostic).collect();
        // An error follows the warnings, so the end matters most.
        lines.drain(..lines.len().saturating_sub(LINES_SHOWN));
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OUTPUT: &str = "   Compiling syn v2.0.1\n    Building [>    ] 3/120: syn, quote   \r\
        \x20   Building [=>   ] 45/120: syn    \r          \rerror[E0425]: cannot find value `x`\n \
        --> web/src/app.rs:3:5\n\n    Building [=>   ] 4";

    #[test]
    fn the_progress_is_the_last_complete_bar() {
        assert_eq!(Log(OUTPUT.to_owned()).progress(), Some((45, 120)));
        assert_eq!(Log("    Finished `preview` profile".to_owned()).progress(), None);
    }

    #[test]
    fn diagnostics_omit_the_routine_lines() {
        assert_eq!(
            Log(OUTPUT.to_owned()).diagnostics(),
            "error[E0425]: cannot find value `x`\n --> web/src/app.rs:3:5"
        );
    }
}
