//! The size and the search settings of a check in the Lab, as links and browser storage hold them.

use coordinator_engine::{
    explore::{Goal, SearchSettings},
    fault::Budget,
    scenario::Scenario,
};
use coordinator_protocols::num::bounded;

/// The start of the setting that holds the size.
const SIZE: &str = "n=";

/// The content of the Lab's check form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CheckSetup {
    /// The number of participants, which the page limits to those that its form allows.
    pub(crate) size: u8,
    /// The settings of the single search.
    pub(crate) settings: SearchSettings,
}

impl Default for CheckSetup {
    /// Returns a search without faults, with enough participants for two to disagree about a third.
    fn default() -> Self {
        let budget = Budget { all_votes: true, ..Budget::NONE };
        let settings = SearchSettings { budget, goal: Goal::Violated, ..SearchSettings::default() };
        Self { size: 3, settings }
    }
}

impl CheckSetup {
    /// Returns the setup of a link that has this run and no query.
    pub(crate) fn of_run(run: &Scenario) -> Self {
        Self { size: bounded(run.votes.len()), ..Self::default() }
    }

    /// Formats the size, followed by the [settings](SearchSettings::query).
    pub(crate) fn query(&self) -> String {
        format!("{SIZE}{}&{}", self.size, self.settings.query())
    }

    /// Applies a [query](Self::query), which may be empty. Invalid settings are ignored, and so are
    /// those that the form has no field for, because the user could neither see nor undo them.
    #[must_use]
    pub(crate) fn with_query(self, query: &str) -> Self {
        if query.is_empty() {
            return self;
        }

        let size = query.split('&').find_map(|word| word.strip_prefix(SIZE)?.parse().ok());
        // Each page lowers a size to its own limit, which is below the largest `u8`.
        let size = size.map(|size: u64| u8::try_from(size).unwrap_or(u8::MAX));
        let SearchSettings { budget, timing, goal, .. } = SearchSettings::of_query(query);
        let budget = Budget { all_votes: true, timeouts: None, ..budget };
        Self {
            size: size.filter(|size| *size > 0).unwrap_or(self.size),
            settings: SearchSettings { budget, timing, goal, ..self.settings },
        }
    }

    /// Appends the query to a URL, unless the URL implies this setup without one.
    pub(super) fn append_to(&self, url: String, implied: &Self) -> String {
        if self == implied { url } else { format!("{url}?{}", self.query()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_changes_only_what_the_form_shows() {
        let read = |query: &str| CheckSetup::default().with_query(query);
        let shown = read("n=2&duplicates=1&async");
        assert_eq!((shown.size, shown.settings.budget.duplicates), (2, 1));
        assert_eq!(read("n=2&duplicates=1&async&states=1&full&timeouts=0&skip=3&what"), shown);
        assert_eq!(read(&shown.query()), shown);
        assert_eq!(["", "n=0", "n=x"].map(|query| read(query).size), [3; 3]);
        assert_eq!(read("n=256").size, u8::MAX);
    }
}
