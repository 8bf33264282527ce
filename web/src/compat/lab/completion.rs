//! Code completion for the editor.

use coordinator_core::lab::completions;

/// The maximum number of suggestions.
const MOST_OFFERED: usize = 6;
/// The minimum prefix length that triggers suggestions.
const FEWEST_LETTERS: usize = 2;

/// The suggestions for the word before the caret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    /// The byte offset of the word.
    pub start: usize,
    /// The byte offset of the caret.
    pub end: usize,
    /// The line of the word, counted from 0.
    pub line: usize,
    /// The zero-based column of the word, in characters.
    pub column: usize,
    /// The suggestions. Never empty.
    pub words: Vec<String>,
}

impl Completion {
    /// Returns suggestions for the word ending at byte `end`, or `None` inside a word or comment.
    pub fn at(text: &str, end: usize) -> Option<Self> {
        let is_letter =
            |character: char| character.is_alphanumeric() || matches!(character, '-' | '_');
        let (before, after) = text.split_at_checked(end)?;
        let word = before.rsplit(|character| !is_letter(character)).next().unwrap_or_default();
        let start = end - word.len();
        let line = before.rsplit('\n').next().unwrap_or_default();
        if word.len() < FEWEST_LETTERS || after.starts_with(is_letter) || line.contains("//") {
            return None;
        }

        let mut words = completions(text, word);
        words.truncate(MOST_OFFERED);
        (!words.is_empty()).then(|| Self {
            start,
            end,
            line: before.matches('\n').count(),
            column: line.chars().count() - word.chars().count(),
            words,
        })
    }
}

/// The effect of a key while suggestions are shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Inserts a suggestion.
    Write(String),
    /// Selects the suggestion at an index.
    Choose(usize),
    /// Closes the list.
    Close,
}

impl Completion {
    /// Returns the effect of a key, or `None` if the editor should handle it. Enter inserts a
    /// suggestion only if one is selected, so that it can still end a line.
    pub fn on_key(&self, key: &str, chosen: Option<usize>) -> Option<Answer> {
        let count = self.words.len();
        let word = |place: usize| self.words.get(place).cloned().map(Answer::Write);
        match (key, chosen) {
            ("Tab", _) => word(chosen.unwrap_or(0)),
            ("Enter", Some(place)) => word(place),
            ("ArrowDown", _) => Some(Answer::Choose(chosen.map_or(0, |place| (place + 1) % count))),
            ("ArrowUp", Some(place)) => Some(Answer::Choose((place + count - 1) % count)),
            ("Escape", _) => Some(Answer::Close),
            _ => None,
        }
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use coordinator_core::lab::TEMPLATES;

    use super::*;

    /// The words offered behind the first place of a text.
    fn offered(behind: &str) -> Option<Completion> {
        let text = TEMPLATES[0].source.replacen("goto WAIT\n", "goto WA\n", 1);
        Completion::at(&text, text.find(behind)? + behind.len())
    }

    #[test]
    fn a_word_that_has_begun_is_completed() {
        let found = offered("goto WA").expect("there is a state WAIT");
        assert_eq!(found.words, ["WAIT"]);
        assert_eq!((found.end - found.start, found.column), (2, 9));
    }

    #[test]
    fn a_line_can_be_ended_while_words_are_offered() {
        let found =
            Completion { words: vec!["a".into(), "b".into()], ..offered("goto WA").unwrap() };
        assert_eq!(found.on_key("Enter", None), None);
        assert_eq!(found.on_key("ArrowUp", None), None);
        assert_eq!(found.on_key("ArrowDown", Some(1)), Some(Answer::Choose(0)));
        assert_eq!(found.on_key("Enter", Some(1)), Some(Answer::Write("b".into())));
        assert_eq!(found.on_key("Tab", None), Some(Answer::Write("a".into())));
    }

    #[test]
    fn whole_words_comments_and_single_letters_are_left_alone() {
        for behind in ["send VO", "goto ", "goto W", "// Two-phase co", "repeat YES to coordinator"]
        {
            assert_eq!(offered(behind), None, "{behind}");
        }
        assert_eq!(Completion::at("ü", 1), None);
    }
}
