//! Rewrites the result of a built-in protocol's check with the names of its picture, such as
//! Inventory for `p1`.

use coordinator_engine::{explore::Goal, scenario::Scenario, simulate::simulate};
use coordinator_protocols::protocol::Setup;
use coordinator_worker::messages::Checked;

use super::labels;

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
        .chain(notes.iter_mut().flat_map(|it| [&mut it.sentence].into_iter().chain(&mut it.why)));
    for text in texts {
        *text = labels::with_display_names(setup, text);
    }

    checked
}
