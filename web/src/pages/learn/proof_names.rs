//! Rewrites a search report with the names that the lesson uses, such as Inventory for `p1`.

use coordinator_core::{protocol::Setup, simulate::simulate};
use coordinator_learn::run;
use coordinator_worker::messages::Checked;

/// Returns the report of a search from `run`, with display names in its sentences.
pub(super) fn with_display_names(checked: &Checked, run: &str) -> Checked {
    let mut checked = checked.clone();
    let Ok(scenario) = run::read(run) else { return checked };
    let trace = simulate(&scenario).with_shop_names();

    let Checked { report, properties, bounds, .. } = &mut checked;
    let texts = [&mut report.sentence, &mut report.covered]
        .into_iter()
        .chain(&mut report.why)
        .chain(properties.iter_mut().filter_map(|property| property.why.as_mut()))
        .chain(bounds.iter_mut().map(|bound| &mut bound.value));
    for text in texts {
        *text = renamed(text, &trace.setup);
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
