//! Gives the processes in a result the names that the run on screen shows.
//!
//! The checker reports short names such as `p1`, because its results are also printed by the CLI.

use coordinator_protocols::protocol::Setup;
use coordinator_worker::messages::Checked;

/// Replaces each word of `text` that is the short name of a process with its display name.
pub(crate) fn in_text(text: &str, setup: &Setup) -> String {
    let ends_word = |it: char| !it.is_alphanumeric() && it != '-' && it != '_';
    let mut renamed = String::new();
    for piece in text.split_inclusive(ends_word) {
        let (word, rest) = piece.split_at(piece.trim_end_matches(ends_word).len());
        let process = setup.ids().find(|id| setup.name(*id) == word);
        renamed.extend([process.map_or(word, |id| setup.display_name(id)), rest]);
    }
    renamed
}

/// Like [`in_text`], but keeps code in backticks and quotations, such as a program's error message.
pub(crate) fn in_prose(text: &str, setup: &Setup) -> String {
    let mut renamed = String::new();
    let mut rest = text;
    while let Some((prose, opening)) = rest.find(['`', '“']).map(|at| rest.split_at(at)) {
        let closing = if opening.starts_with('`') { '`' } else { '”' };
        let end = opening.char_indices().skip(1).find(|(_, mark)| *mark == closing);
        let (literal, after) =
            opening.split_at(end.map_or(opening.len(), |(at, _)| at + closing.len_utf8()));

        renamed += &in_text(prose, setup);
        renamed += literal;
        rest = after;
    }
    renamed + &in_text(rest, setup)
}

/// Returns the result of a check with display names in its explanations and notes.
pub(crate) fn in_result(checked: &Checked, setup: &Setup) -> Checked {
    let mut checked = checked.clone();
    let reasons = checked.properties.iter_mut().filter_map(|it| it.why.as_mut());
    let notes = checked.notes.iter_mut().map(|it| &mut it.sentence);
    for text in reasons.chain(notes).chain(&mut checked.report.why) {
        *text = in_text(text, setup);
    }
    checked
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
    fn only_whole_words_are_renamed() {
        let trace = simulate(&first_run()).with_shop_names();
        assert_eq!(
            in_text("C's COMMIT reached p1, but not “p2” or p12 in PRE-C (AC1).", &trace.setup),
            "Checkout's COMMIT reached Inventory, but not “Payment” or p12 in PRE-C (AC1)."
        );
    }
}
