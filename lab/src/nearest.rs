//! Spelling suggestions.

use alloc::vec::Vec;

/// The maximum length of a word that gets a suggestion, in characters. A comparison takes quadratic
/// time.
const MAX_WORD: usize = 100;

/// Returns the known word with the smallest edit distance, provided that less than half of `word`
/// has to change.
pub fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let length = word.chars().count();
    if length > MAX_WORD {
        return None;
    }
    let changes = |known: &&str| distance(word, known);
    // The distance is at least the difference in length.
    let similar = known.into_iter().filter(|it| it.chars().count().abs_diff(length) * 2 < length);
    similar.min_by_key(changes).filter(|near| changes(near) * 2 < length)
}

/// Returns the edit distance (Levenshtein 1966), computed row by row with the algorithm of Wagner
/// and Fischer.
fn distance(from: &str, to: &str) -> usize {
    let to: Vec<char> = to.chars().collect();
    let mut row: Vec<usize> = (0..=to.len()).collect();
    for (place, left) in (1..).zip(from.chars()) {
        let mut diagonal = row[0];
        row[0] = place;
        for (column, right) in to.iter().enumerate() {
            let substituted = diagonal + usize::from(left != *right);
            diagonal = row[column + 1];
            row[column + 1] = substituted.min(row[column] + 1).min(diagonal + 1);
        }
    }
    row[to.len()]
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn only_words_of_a_bounded_length_are_compared() {
        assert_eq!(nearest("comit", ["abort", "commit", "committed"]), Some("commit"));
        let (limit, known) = ("a".repeat(100), "a".repeat(99));
        assert_eq!(nearest(&limit, [&*known]), Some(&*known));
        assert_eq!(nearest(&(limit + "a"), [&*known]), None);
    }
}
