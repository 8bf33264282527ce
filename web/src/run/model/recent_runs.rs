//! The user's recent runs, newest first.

/// The maximum number of recent runs.
pub(crate) const MAX_RUNS: usize = 12;

/// A saved run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RecentRun {
    /// The link code.
    pub(crate) code: String,
    /// The protocol and title.
    pub(crate) title: String,
}

/// The runs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RecentRuns(pub(crate) Vec<RecentRun>);

impl RecentRuns {
    /// Parses one run per line: a link code, a space and a title. Invalid lines are skipped.
    pub(crate) fn from_text(text: &str) -> Self {
        let run = |line: &str| {
            let (code, title) = line.split_once(' ')?;
            Some(RecentRun { code: code.into(), title: title.into() })
        };
        Self(text.lines().filter_map(run).take(MAX_RUNS).collect())
    }

    /// Serialises the list for [`RecentRuns::from_text`].
    pub(crate) fn to_text(&self) -> String {
        let line = |run: &RecentRun| [&run.code, " ", &run.title.replace('\n', " "), "\n"].concat();
        self.0.iter().map(line).collect()
    }

    /// Adds a run at the front and removes `replaced`, the run that it supersedes.
    pub(crate) fn add(&mut self, run: RecentRun, replaced: Option<&str>) {
        self.0.retain(|other| other.code != run.code && Some(&*other.code) != replaced);
        self.0.insert(0, run);
        self.0.truncate(MAX_RUNS);
    }

    /// Removes a run.
    pub(crate) fn remove(&mut self, code: &str) {
        self.0.retain(|run| run.code != code);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(code: &str) -> RecentRun {
        RecentRun { code: code.into(), title: format!("run {code}") }
    }

    #[test]
    fn the_newest_is_first_and_the_oldest_goes() {
        let mut runs = RecentRuns::default();
        (0..20).for_each(|it| runs.add(run(&it.to_string()), None));
        assert_eq!((runs.0.len(), &*runs.0[0].code), (MAX_RUNS, "19"));
        runs.add(run("12"), None);
        assert_eq!((runs.0.len(), &*runs.0[0].code), (MAX_RUNS, "12"));
        runs.add(run("13b"), Some("13"));
        assert!(runs.0.iter().all(|it| it.code != "13"));
    }

    #[test]
    fn they_survive_being_written_and_read() {
        let mut runs = RecentRuns::default();
        runs.add(run("1a"), None);
        runs.add(RecentRun { code: "1b".into(), title: "two\nlines".into() }, None);
        let read = RecentRuns::from_text(&runs.to_text());
        assert_eq!(read.0[0].title, "two lines");
        assert_eq!(read.0[1], run("1a"));
        assert_eq!(RecentRuns::from_text("\n\nbroken\n"), RecentRuns::default());
    }
}
