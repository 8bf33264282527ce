//! Labels for numeric options whose values are not plain quantities.

use coordinator_protocols::protocol::{OptionInfo, OptionKind};
use yew::AttrValue;

use crate::run::model::labels;

/// Returns a label for each value from 0 up, or `None` if the option is an ordinary number.
pub(super) fn named_values(option: &OptionInfo, steps: usize) -> Option<Vec<AttrValue>> {
    let OptionKind::Number { least: 0, greatest } = option.kind else { return None };
    let greatest = usize::from(greatest);
    let (zero, last, label): (_, _, fn(usize) -> String) = match option.id {
        "pivot" | "retriable-from" => ("none", steps.min(greatest), |n| format!("step {n}")),
        "declined" => ("nobody", greatest, |n| format!("customer {n}")),
        "dead-letter" | "stuck" => ("never", greatest, |n| labels::count(n, "attempt", "attempts")),
        _ => return None,
    };
    Some([zero.into()].into_iter().chain((1..=last).map(|n| label(n).into())).collect())
}
