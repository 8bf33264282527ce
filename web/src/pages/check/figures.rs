//! Search statistics: states, transitions, depth and memory.

use coordinator_worker::messages::Figures;
use yew::prelude::*;

use crate::run::model::labels::grouped;

/// Renders the statistics of the current search. There is no rate, because a check may restart its
/// search.
pub(crate) fn figures(figures: &Figures) -> Html {
    let Figures { states, transitions, depth, frontier, bytes, .. } = *figures;
    // A monotonic proof has no depth, and a complete search has no queue.
    let shown = [
        Some(("States", grouped(states.into()), "")),
        Some(("Transitions", grouped(transitions), "")),
        Some(("Memory", format!("{} MiB", tenths((bytes * 10) >> 20)), "")),
        (depth > 0).then(|| ("Depth", depth.to_string(), "steps")),
        (frontier > 0).then(|| ("Queue", grouped(frontier.into()), "unexplored states")),
    ];
    html! {
        <dl class="figures">
            for (name, value, more) in shown.into_iter().flatten() {
                <div key={name}>
                    <dt>{ name }</dt>
                    <dd>{ value }</dd>
                    if !more.is_empty() {
                        <dd class="about">{ more }</dd>
                    }
                </div>
            }
        </dl>
    }
}

fn tenths(number: u64) -> String {
    format!("{}.{}", grouped(number / 10), number % 10)
}

/// Rounds to one significant digit, so that the live region rarely changes.
pub(crate) fn rounded(number: u32) -> u32 {
    let unit = 10_u32.pow(number.checked_ilog10().unwrap_or(0));
    number / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_said_to_their_first_digit() {
        assert_eq!([0, 7, 41_203, u32::MAX].map(rounded), [0, 7, 40_000, 4_000_000_000]);
    }

    #[test]
    fn numbers_are_shown_with_commas_and_tenths() {
        assert_eq!([0, 999, 1_000, 41_203_007].map(grouped), ["0", "999", "1,000", "41,203,007"]);
        assert_eq!(tenths(10_241), "1,024.1");
    }
}
