//! Compares the protocols that the reader selects, in one table of their differences.

use coordinator_learn::{
    blocks::Compare,
    compare::{Aspect, CHOICES},
};
use yew::prelude::*;

use crate::widgets::rich_text::rich;

/// The properties of [`CompareRows`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct CompareRowsProps {
    pub(super) compare: Compare,
}

/// Renders a comparison of the selected rows.
#[component]
pub(super) fn CompareRows(props: &CompareRowsProps) -> Html {
    let compare = &props.compare;
    let chosen = use_state_eq(|| compare.choose.clone());
    let choice = |name: &str| {
        let checked = chosen.iter().any(|it| it == name);
        let is_fixed =
            if checked { chosen.len() <= *CHOICES.start() } else { chosen.len() >= *CHOICES.end() };
        let onchange = {
            let (chosen, name) = (chosen.clone(), name.to_owned());
            // Filtering this list keeps the selection in the order of the tables.
            let names: Vec<String> = compare.names().map(str::to_owned).collect();
            Callback::from(move |_: Event| {
                let is_left = |it: &String| (*it == name) != chosen.contains(it);
                chosen.set(names.iter().filter(|it| is_left(it)).cloned().collect());
            })
        };

        html! {
            <label class="pick">
                <input type="checkbox" {checked} disabled={is_fixed} {onchange} />
                <span>{ rich(name) }</span>
            </label>
        }
    };

    let aspects = compare.aspects(&chosen);
    let (equal, different): (Vec<&Aspect<'_>>, Vec<_>) =
        aspects.iter().partition(|it| it.is_equal());
    html! {
        <>
            <fieldset class="picks">
                <legend>{ "Choose two to four protocols to compare" }</legend>
                { for compare.names().map(choice) }
            </fieldset>
            <p class="visually-hidden" role="status">{ format!("Differences: {}. Identical rows: {}.", different.len(), equal.len()) }</p>
            if !different.is_empty() {
                { table(&chosen, &different) }
            }
            if !equal.is_empty() {
                <details>
                    <summary>{ format!("Identical rows ({})", equal.len()) }</summary>
                    { table(&chosen, &equal) }
                </details>
            }
        </>
    }
}

fn table(chosen: &[String], aspects: &[&Aspect<'_>]) -> Html {
    let row = |(nth, aspect): (usize, &&Aspect<'_>)| {
        let is_first = nth == 0 || aspects[nth - 1].table != aspect.table;
        let cell = |(name, cell): (&String, Option<&str>)| {
            html! {
                <td data-of={name.clone()}>
                    { cell.map_or_else(|| html! { <span title="No data for this protocol">{ "–" }</span> }, rich) }
                </td>
            }
        };

        html! {
            <>
                if is_first {
                    <tr class="of-table"><th scope="colgroup" colspan={(chosen.len() + 1).to_string()}>{ rich(aspect.table) }</th></tr>
                }
                <tr>
                    <th scope="row">{ rich(aspect.column) }</th>
                    { for chosen.iter().zip(aspect.cells.iter().copied()).map(cell) }
                </tr>
            </>
        }
    };

    html! {
        <table class="aspects">
            <thead>
                <tr>
                    <td></td>
                    for name in chosen {
                        <th scope="col">{ rich(name) }</th>
                    }
                </tr>
            </thead>
            <tbody>{ for aspects.iter().enumerate().map(row) }</tbody>
        </table>
    }
}
