//! Gives the processes in a result the names that the run on screen shows.
//!
//! The checker reports short names such as `p1`, because its results are also printed by the CLI.

use coordinator_protocols::protocol::Setup;
use coordinator_worker::messages::Checked;

use crate::run::model::labels::with_display_names;

/// Like [`with_display_names`], but keeps code in backticks and quotations, such as a program's error message.
pub(crate) fn in_prose(text: &str, setup: &Setup) -> String {
    let mut renamed = String::new();
    let mut rest = text;
    while let Some((prose, opening)) = rest.find(['`', '“']).map(|at| rest.split_at(at)) {
        let closing = if opening.starts_with('`') { '`' } else { '”' };
        let end = opening.char_indices().skip(1).find(|(_, mark)| *mark == closing);
        let (literal, after) =
            opening.split_at(end.map_or(opening.len(), |(at, _)| at + closing.len_utf8()));

        renamed += &with_display_names(setup, prose);
        renamed += literal;
        rest = after;
    }
    renamed + &with_display_names(setup, rest)
}

/// Returns the result of a check with display names in its explanations and notes.
pub(crate) fn in_result(checked: &Checked, setup: &Setup) -> Checked {
    let mut checked = checked.clone();
    let reasons = checked.properties.iter_mut().filter_map(|it| it.why.as_mut());
    let notes = checked.notes.iter_mut().map(|it| &mut it.sentence);
    for text in reasons.chain(notes).chain(&mut checked.report.why) {
        *text = with_display_names(setup, text);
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
}
