//! Rewrites the result of a built-in protocol's check with the names of its picture, such as
//! Inventory for `p1`.

use coordinator_engine::{explore::Goal, scenario::Scenario, simulate::simulate};
use coordinator_protocols::protocol::Setup;
use coordinator_worker::messages::Checked;

/// Returns the result of a search from `scenario`, with display names in its sentences.
pub(crate) fn of_scenario(checked: &Checked, scenario: &Scenario) -> Checked {
    with_display_names(checked, &simulate(scenario).with_shop_names().setup)
}

/// Returns the result with the display names of `setup` in its sentences. The answer to an
/// expression keeps the names that the user typed.
pub(crate) fn with_display_names(checked: &Checked, setup: &Setup) -> Checked {
    let quotes_user =
        matches!(checked.report.goal, Goal::Expression(_)) && checked.deciding_caveat().is_none();
    let mut checked = checked.clone();

    let Checked { report, properties, bounds, notes, .. } = &mut checked;
    let texts = ((!quotes_user).then_some(&mut report.sentence).into_iter())
        .chain([&mut report.covered])
        .chain(&mut report.why)
        .chain(report.faults.iter_mut().chain(&mut report.ordering))
        .chain(properties.iter_mut().filter_map(|property| property.why.as_mut()))
        .chain(bounds.iter_mut().map(|bound| &mut bound.value))
        .chain(notes.iter_mut().map(|note| &mut note.sentence));
    for text in texts {
        *text = renamed(text, setup);
    }

    checked
}

/// Replaces each whole word that is the short name of a process.
fn renamed(text: &str, setup: &Setup) -> String {
    let is_separator = |char: char| !char.is_alphanumeric();
    let mut renamed = String::new();
    for part in text.split_inclusive(is_separator) {
        let (word, separator) = part.split_at(part.trim_end_matches(is_separator).len());
        // In "through a bus", the word is a common noun rather than the name of a process.
        let is_name = !renamed.ends_with(" a ");
        renamed += setup.named(word).filter(|_| is_name).map_or(word, |id| setup.display_name(id));
        renamed += separator;
    }
    renamed
}

#[cfg(test)]
mod tests {
    use coordinator_learn::run;

    use super::*;

    #[test]
    fn only_whole_names_are_replaced() {
        let trace = simulate(&run::read("2pc-commit").unwrap()).with_shop_names();
        assert_eq!(
            renamed("p1 lost C's COMMIT (AC1), C1 and p12: ask p2", &trace.setup),
            "Inventory lost Checkout's COMMIT (AC1), C1 and p12: ask Payment"
        );
    }

    #[test]
    fn a_common_noun_is_not_replaced() {
        let trace = simulate(&run::read("saga-events-bus").unwrap()).with_shop_names();
        assert_eq!(
            renamed("through a bus: bus crashed", &trace.setup),
            "through a bus: Event bus crashed"
        );
    }
}
