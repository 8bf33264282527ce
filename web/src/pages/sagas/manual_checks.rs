//! The points that a verdict relies on, and that only the user can check.

use coordinator_saga::table::ManualCheck;
use yew::prelude::*;

use super::{
    check::Machine,
    findings::{FindingsProps, prose},
};

/// The number of points above the fold.
const UNFOLDED: usize = 3;

/// Renders the [points](Machine::manual_checks), with the worst first.
pub(super) fn view(props: &FindingsProps, machine: &Machine, crashed: Option<usize>) -> Html {
    let checks = machine.manual_checks(crashed);
    // A point that restates no requirement appears nowhere else, so it is never folded.
    let own =
        checks.iter().rposition(|check| check.requirement.is_none()).map_or(0, |last| last + 1);
    let unfolded = own.max(UNFOLDED);
    let (first, rest) =
        checks.split_at(if checks.len() > unfolded + 1 { unfolded } else { checks.len() });

    let item = |check: &&ManualCheck| {
        html! {
            <li>
                <b>{ prose(&check.fact) }</b>{ " " }
                if !check.harm.is_empty() {
                    { prose(&check.harm) }{ " " }
                }
                { props.line(check.line) }
            </li>
        }
    };
    html! {
        if !first.is_empty() {
            <div class="saga-card saga-manual" role="group" aria-labelledby="saga-manual">
                <h2 id="saga-manual">{ "Only you can check these" }</h2>
                <ul class="saga-notes">{ for first.iter().map(item) }</ul>
                if !rest.is_empty() {
                    <details>
                        <summary>{ format!("{} more", rest.len()) }</summary>
                        <ul class="saga-notes">{ for rest.iter().map(item) }</ul>
                    </details>
                }
            </div>
        }
    }
}
