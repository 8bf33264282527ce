//! The learner's saved Python and JavaScript code.

use serde::{Deserialize, Serialize};

/// The maximum size of a source, in bytes. It equals the limit of the wire protocol.
pub const MAX_SOURCE: usize = 64 * 1024;
/// The maximum number of backups per solution.
const MAX_BACKUPS: usize = 10;
/// The number of tasks in the course. They are numbered from 1.
pub const TASKS: u8 = 15;

/// A language that runs in the browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    /// Python.
    Python,
    /// JavaScript.
    JavaScript,
}

impl Language {
    /// All languages, in display order.
    pub const ALL: [Self; 2] = [Self::Python, Self::JavaScript];

    /// Returns the language with this ID, ignoring case.
    pub fn of(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.id().eq_ignore_ascii_case(id))
    }

    /// Returns the ID used in URLs and saved data.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Python => "python",
            Self::JavaScript => "javascript",
        }
    }

    /// Returns the display name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Python => "Python",
            Self::JavaScript => "JavaScript",
        }
    }

    /// Returns the name of a program's file.
    pub const fn file_name(self) -> &'static str {
        match self {
            Self::Python => "main.py",
            Self::JavaScript => "main.mjs",
        }
    }
}

/// Identifies a saved program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slot {
    /// The number of the task, or `None` for the program that belongs to no task.
    pub task: Option<u8>,
    /// The language.
    pub language: Language,
}

impl Slot {
    /// Returns the name under which the program is saved, such as `task/2/python` or `python`.
    pub fn name(self) -> String {
        let language = self.language.id();
        self.task.map_or_else(|| language.into(), |task| format!("task/{task}/{language}"))
    }

    /// Parses the output of [`Self::name`].
    pub fn parse(name: &str) -> Option<Self> {
        let (task, language) = match name.strip_prefix("task/") {
            Some(rest) => {
                let (task, language) = rest.split_once('/')?;
                (Some(task.parse().ok()?), language)
            }
            None => (None, name),
        };
        Some(Self { task, language: Language::of(language)? })
    }

    /// Returns whether `name` is the exact name of a program that the Lab can open.
    pub fn exists(name: &str) -> bool {
        Self::parse(name).is_some_and(|slot| {
            slot.name() == name && slot.task.is_none_or(|task| (1..=TASKS).contains(&task))
        })
    }
}

/// A saved program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Solution {
    /// The source.
    pub source: String,
    /// Whether this source or an earlier one passed the task's checks.
    pub passed: bool,
    /// The time of the last edit, in milliseconds since the Unix epoch.
    pub edited: u64,
    /// Replaced sources, newest first. The Lab moves them to the program's history when it saves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub backups: Vec<Backup>,
}

/// A source that was replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    /// The source.
    pub source: String,
    /// The time of its last edit, in milliseconds since the Unix epoch.
    pub edited: u64,
}

impl Solution {
    /// Copies the source to the backups, unless it is blank or too large.
    pub fn back_up(&mut self) {
        self.add_backup(&self.source.clone(), self.edited);
    }

    /// Adds a backup, and drops the oldest if there are too many. It goes first whatever its time,
    /// because an imported time may be wrong.
    fn add_backup(&mut self, source: &str, edited: u64) {
        if !source.trim().is_empty() && source.len() <= MAX_SOURCE {
            self.backups.retain(|backup| backup.source != source);
            self.backups.insert(0, Backup { source: source.into(), edited });
            self.backups.truncate(MAX_BACKUPS);
        }
    }

    /// Merges two solutions. The later source is kept, and the other becomes a backup. The latest
    /// backups of both are kept.
    #[must_use]
    pub fn with(&self, other: &Self) -> Self {
        let mut both = self.clone();
        both.passed |= other.passed;

        for backup in &other.backups {
            if !both.contains(&backup.source) {
                let place = both.backups.iter().position(|own| own.edited < backup.edited);
                both.backups.insert(place.unwrap_or(both.backups.len()), backup.clone());
            }
        }
        both.backups.truncate(MAX_BACKUPS);

        if other.edited > self.edited && other.source != self.source {
            both.back_up();
            (both.source, both.edited) = (other.source.clone(), other.edited);
        } else if !both.contains(&other.source) {
            both.add_backup(&other.source, other.edited);
        }

        both
    }

    fn contains(&self, source: &str) -> bool {
        self.source == source || self.backups.iter().any(|backup| backup.source == source)
    }

    /// Returns whether the solution is within the size limits.
    pub fn fits(&self) -> bool {
        self.source.len() <= MAX_SOURCE
            && self.backups.len() <= MAX_BACKUPS
            && self.backups.iter().all(|backup| backup.source.len() <= MAX_SOURCE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn solution(source: &str, edited: u64) -> Solution {
        Solution { source: source.into(), edited, ..Solution::default() }
    }

    fn backups(solution: &Solution) -> Vec<&str> {
        solution.backups.iter().map(|backup| &*backup.source).collect()
    }

    #[test]
    fn a_slot_is_parsed_from_its_name() {
        for name in ["python", "javascript", "task/15/javascript"] {
            assert_eq!(Slot::parse(name).map(Slot::name).as_deref(), Some(name));
        }
        for name in ["", "go", "task/2", "task/x/python", "task/256/python", "task/2/python/"] {
            assert_eq!(Slot::parse(name), None, "{name}");
        }
    }

    #[test]
    fn merging_keeps_the_later_source_and_backs_up_the_other() {
        let (old, new) = (Solution { passed: true, ..solution("old", 1) }, solution("new", 2));
        let both = old.with(&new);
        assert_eq!((&*both.source, both.passed, backups(&both)), ("new", true, vec!["old"]));
        assert_eq!(new.with(&old), both);
        assert_eq!([both.with(&old), both.with(&new)], [both.clone(), both]);
    }

    #[test]
    fn merging_keeps_the_latest_backups_of_both() {
        let backup = |edited: u64| Backup { source: edited.to_string(), edited };
        let full = Solution { backups: (1..=10).rev().map(backup).collect(), ..solution("a", 20) };
        let other = Solution { backups: [12, 11, 0].map(backup).into(), ..solution("b", 15) };
        assert_eq!(
            backups(&full.with(&other)),
            ["b", "12", "11", "10", "9", "8", "7", "6", "5", "4"]
        );
    }

    #[test]
    fn the_ten_latest_distinct_backups_are_kept() {
        let mut solution = Solution::default();
        for source in (0..12).map(|nth| nth.to_string()).chain(["5".into(), " \n".into()]) {
            solution.source = source;
            solution.back_up();
        }
        assert_eq!(backups(&solution), ["5", "11", "10", "9", "8", "7", "6", "4", "3", "2"]);
    }
}
