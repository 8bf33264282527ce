//! The query that selects a twin of the run in a URL, as in `#/play/<run>?twin=2&step=9`.

/// The start of the query.
pub(super) const MARK: &str = "?twin";

/// A twin of a run, and a step in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TwinPlace {
    /// The twin's index in its pair. A URL counts from 1.
    pub(crate) index: usize,
    /// The cursor, unless it is at the moment of the pair.
    pub(crate) cursor: Option<u32>,
}

impl TwinPlace {
    /// Parses the text after a `?`. Returns `None` if it selects no twin.
    pub(crate) fn of_query(query: &str) -> Option<Self> {
        let value = |name| query.split('&').find_map(|setting| setting.strip_prefix(name));
        let index = ["1", "2"].iter().position(|number| value("twin=") == Some(number))?;
        Some(Self { index, cursor: value("step=").and_then(|step| step.parse().ok()) })
    }

    pub(crate) fn query(self) -> String {
        let step = self.cursor.map(|cursor| format!("&step={cursor}"));
        format!("twin={}{}", self.index + 1, step.unwrap_or_default())
    }
}
