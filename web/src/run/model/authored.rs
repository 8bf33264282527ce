//! Shows text that a person has written for both the terminal and the page, such as the description
//! of a library run or the hint of a task, with the names of the picture.
//!
//! Sentences that the code writes need none of this, because their scenario has an audience.

use coordinator_protocols::protocol::Setup;

/// Replaces the short names of processes, except in backticks and quotations.
pub(crate) fn in_prose(text: &str, setup: &Setup) -> String {
    let mut renamed = String::new();
    let mut rest = text;
    while let Some((prose, opening)) = rest.find(['`', '“']).map(|at| rest.split_at(at)) {
        let closing = if opening.starts_with('`') { '`' } else { '”' };
        let end = opening.char_indices().skip(1).find(|(_, mark)| *mark == closing);
        let (literal, after) =
            opening.split_at(end.map_or(opening.len(), |(at, _)| at + closing.len_utf8()));

        renamed += &in_words(setup, prose);
        renamed += literal;
        rest = after;
    }
    renamed + &in_words(setup, rest)
}

/// Replaces each word that is the short name of a process.
fn in_words(setup: &Setup, sentence: &str) -> String {
    let is_separator = |it: char| !it.is_alphanumeric() && !matches!(it, '-' | '_');
    let mut renamed = String::new();

    for piece in sentence.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        // In "through a bus", the word is a common noun rather than the name of a process.
        let process = setup.named(word).filter(|_| !renamed.ends_with(" a "));
        renamed.push_str(process.map_or(word, |id| setup.display_name(id)));
        renamed.push_str(&piece[word.len()..]);
    }

    renamed
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use coordinator_engine::{scenario::first_run, simulate::simulate};

    use super::*;

    #[test]
    fn code_and_quotations_keep_their_names() {
        let trace = simulate(&first_run()).with_shop_names();
        assert_eq!(
            in_prose("C forced `p1`, told p1 and raised “no `p2`” at p2: `C", &trace.setup),
            "Checkout forced `p1`, told Inventory and raised “no `p2`” at Payment: `C"
        );
    }

    #[test]
    fn only_whole_short_names_become_display_names() {
        let run = crate::run::model::run::Run::first();
        assert_eq!(
            in_words(
                &run.trace.setup,
                "C's “COMMIT” is for p1, not C1, p12 (AC1) or “p2” in PRE-C or C_1"
            ),
            "Checkout's “COMMIT” is for Inventory, not C1, p12 (AC1) or “Payment” in PRE-C or C_1"
        );
    }

    #[test]
    fn a_common_noun_does_not_become_a_display_name() {
        let scenario = coordinator_learn::run::read("saga-events-bus").unwrap();
        let trace = simulate(&scenario).with_shop_names();
        assert_eq!(
            in_words(&trace.setup, "through a bus: bus crashed"),
            "through a bus: Event bus crashed"
        );
    }
}
