//! Full-text search, tuned to the words used in bug reports and questions.
//!
//! Word order, hyphens, case, suffixes, American or British spelling and stop words such as “why”
//! are ignored. Synonyms and prefixes score lower than exact matches, and common words lower than
//! rare ones.

mod postings;
mod ranking;
mod words;

use alloc::{string::String, vec::Vec};

/// The number of bytes of a query that a search reads. It ignores the rest.
pub const MAX_QUERY: usize = 200;

/// A field of a document. Matches score higher in fields that state its topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Phrases that people use when looking for the document, separated by semicolons.
    Symptoms,
    /// A name. A query with all of its words ranks the document first.
    Name,
    /// The title.
    Title,
    /// A summary in one or two sentences.
    Summary,
    /// The rest, which may mention many things in passing.
    Body,
}

impl Part {
    /// Returns the number of occurrences in a body of average length that a word in this field is
    /// worth.
    const fn weight(self) -> usize {
        match self {
            Self::Symptoms => 36,
            Self::Title => 9,
            Self::Name => 6,
            Self::Summary => 3,
            Self::Body => 1,
        }
    }
}

/// An inverted index of documents, which are identified by position.
///
/// The index stays in its serialised form: one line per word, listing the documents that contain
/// it. A page fetches it as a file, and a search parses only the lines that it needs.
///
/// ```
/// use coordinator_engine::text_index::{Part, TextIndex};
///
/// let texts = [
///     vec![(Part::Title, "When does two-phase commit block?")],
///     vec![(Part::Title, "Sagas"), (Part::Body, "No step is blocked by another.")],
/// ];
/// let index = TextIndex::new(texts);
/// assert_eq!(index.find("why does 2PC block").texts, [0]);
/// assert_eq!(index.find("raft").unknown, ["raft"]);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextIndex(String);

/// The results of a query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// The indices of the matching documents, best first.
    pub texts: Vec<usize>,
    /// The words of the query that no text has.
    pub unknown: Vec<String>,
    /// The words of the query that texts mention in passing, and that none is about.
    pub mentioned: Vec<String>,
}

impl TextIndex {
    /// Builds an index from documents, each given as a list of fields.
    pub fn new<'a, T>(texts: impl IntoIterator<Item = T>) -> Self
    where
        T: IntoIterator<Item = (Part, &'a str)>,
    {
        Self(postings::write(texts))
    }

    /// Loads an index from its serialised form.
    pub const fn of_text(text: String) -> Self {
        Self(text)
    }

    /// Returns the serialised index, which [`Self::of_text`] accepts.
    pub fn text(&self) -> &str {
        &self.0
    }

    /// Returns the documents that match a query. Name matches come first. The others are ranked by
    /// BM25F, with a bonus for a name or title that resembles the query. Weak matches are omitted,
    /// and documents of equal rank keep their order.
    pub fn find(&self, query: &str) -> Found {
        self.find_weighted(query, &|_| 100)
    }

    /// Searches like [`Self::find`], but scales the score of each document by the percentage that
    /// `weight` returns for its index. Name matches still come first.
    pub fn find_weighted(&self, query: &str, weight: &dyn Fn(usize) -> u8) -> Found {
        ranking::find(&self.0, query, weight)
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;

    fn index() -> TextIndex {
        TextIndex::new([
            vec![
                (Part::Name, "in-doubt"),
                (Part::Title, "In doubt"),
                (Part::Body, "A vote without a decision."),
            ],
            vec![(Part::Title, "Votes"), (Part::Body, "As in Raft, a majority.")],
            vec![(Part::Name, "Vote now"), (Part::Summary, "coordinators crash")],
        ])
    }

    #[test]
    fn texts_that_are_about_a_word_come_before_those_that_mention_it() {
        let index = index();
        assert_eq!(index.find("the votes?").texts, [1, 2, 0]);
        assert_eq!(index.find("In-Doubt").texts, [0]);
        assert_eq!(index.find("vote  NOW").texts, [2]);
        let named = ["crash after it", "crash in it"].map(|name| vec![(Part::Name, name)]);
        assert_eq!(TextIndex::new(named).find("Crash in it").texts, [1, 0]);
        assert_eq!(index.find("coordinator failure").texts, [2]);
    }

    #[test]
    fn what_no_text_has_and_what_none_is_about_are_named() {
        let found = index().find("zebra raft crashes");
        assert_eq!((found.unknown, found.mentioned), (vec!["zebra".into()], vec!["raft".into()]));
        assert_eq!(index().find("why?"), Found::default());
    }

    #[test]
    fn an_index_is_a_text_of_which_broken_lines_say_nothing() {
        let index = index();
        assert_eq!(TextIndex::of_text(index.text().into()).find("vote"), index.find("vote"));
        let broken = TextIndex::of_text("vote\tt1,x,2\nvote\nvote\t\nvote\tz9\tä".into());
        assert_eq!(broken.find("vote").texts, [1, 2]);
    }

    #[test]
    fn a_rare_word_outweighs_a_common_one() {
        let titles = ["commit", "commit log", "commit vote", "fencing"];
        let index = TextIndex::new(titles.map(|title| [(Part::Title, title)]));
        assert_eq!(index.find("should we commit with fencing or zebras?").texts[0], 3);
    }

    #[test]
    fn a_short_text_precedes_a_long_one_unless_it_weighs_less() {
        let bodies = ["a quorum, among many other things that fill a long page", "a quorum"];
        let index = TextIndex::new(bodies.map(|body| [(Part::Body, body)]));
        assert_eq!(index.find("quorum").texts, [1, 0]);
        assert_eq!(index.find_weighted("quorum", &|text| [100, 10][text]).texts, [0, 1]);
    }

    #[test]
    fn the_end_of_a_long_query_is_ignored() {
        let query = alloc::format!("raft {} zebra", "é".repeat(MAX_QUERY));
        assert_eq!(index().find(&query), index().find("raft"));
    }
}
