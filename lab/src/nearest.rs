//! Spelling suggestions.

use alloc::vec::Vec;

/// Returns the known word with the smallest edit distance, provided that less than half of `word` has to change.
pub fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let changes = |known: &&str| distance(word, known);
    known.into_iter().min_by_key(changes).filter(|near| changes(near) * 2 < word.chars().count())
}

/// Returns the edit distance (Levenshtein 1966), computed row by row with the algorithm of Wagner and Fischer.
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
