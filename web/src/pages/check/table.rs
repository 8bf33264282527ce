//! The fault matrix: each protocol under each class of faults.

mod cell;
mod detail;

use coordinator_engine::{
    explore::fault_matrix::{FaultClass, ROWS, Row},
    registry::ProtocolId,
};
use yew::prelude::*;

use crate::{
    hooks::use_fault_matrix::FaultMatrixHandle,
    platform::{focus, page},
    routes,
    run::{model::fault_matrix::FaultMatrix, store::Dispatch},
    widgets::controls::{
        icon::{Icon, icon},
        term::{of_variant, term},
    },
};
use cell::{CHECKED_HERE, EXCEPTION, cell};
use detail::detail;

/// The properties of a [`TruthTable`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct TruthTableProps {
    /// The table.
    pub(crate) matrix: FaultMatrixHandle,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders the fault matrix, the details of the selected cell and the legend.
#[component]
pub(crate) fn TruthTable(props: &TruthTableProps) -> Html {
    let TruthTableProps { matrix, dispatch } = props;
    let chosen = use_state_eq(of_address);
    use_effect_with(*chosen, |chosen| {
        if chosen.is_some() {
            // The buttons of the details would otherwise be up to a hundred tab stops away.
            focus::give_first(".table-detail");
            focus::show_first(".table-detail");
            focus::show_first(".truth .chosen");
        }
    });

    let close = {
        let setter = chosen.setter();
        Callback::from(move |()| {
            focus::give_first(".truth .chosen button");
            setter.set(None);
        })
    };

    let cell = |place: usize| {
        let setter = chosen.setter();
        let is_chosen = *chosen == Some(place);
        let toggle = Callback::from(move |_: MouseEvent| setter.set((!is_chosen).then_some(place)));
        cell(&matrix.table, place, is_chosen, toggle)
    };
    let row = |index: usize| {
        let classes = FaultClass::ALL.len();
        html! {
            <tr key={index}>
                <th scope="row">{ term(of_variant(ROWS[index].variant), name(&ROWS[index])) }<code>{ ROWS[index].variant }</code></th>
                { for (index * classes..(index + 1) * classes).map(cell) }
            </tr>
        }
    };

    html! {
        <>
            { introduction() }
            <div class="table-box" tabindex="0" role="region" aria-label="Cells">
                <table class="truth">
                    <thead>
                        <tr>
                            <th scope="col">{ "Protocol" }</th>
                            for class in FaultClass::ALL {
                                <th key={class.id()} scope="col" title={class.about()}>{ class.name() }</th>
                            }
                        </tr>
                    </thead>
                    <tbody>{ for FaultMatrix::display_order().into_iter().map(row) }</tbody>
                </table>
            </div>
            if let Some(place) = *chosen {
                { detail(matrix, place, &close, dispatch) }
            }
            <details class="how-to-read">
                <summary>{ "Legend" }</summary>
                { legend() }
                <p>{ format!("Cells marked {EXCEPTION} have an explanatory note. Cells marked {CHECKED_HERE} were checked in this browser tab.") }</p>
                <dl class="classes">
                    for class in FaultClass::ALL {
                        <div key={class.id()}><dt>{ class.name() }</dt><dd>{ class.about() }</dd></div>
                    }
                </dl>
            </details>
        </>
    }
}

fn introduction() -> Html {
    html! {
        <p class="about">
            { "These results were computed in advance by the same checker that runs on this page. Each cell covers every order of events under one " }
            { term("fault-class", "class of faults") }
            { ". “Safe” means that the " }{ term("safety-vs-liveness", "safety properties") }
            { " hold when every participant votes YES. A safe saga is still not isolated. Select a cell to see its bounds or an example run, or to check it again." }
        </p>
    }
}

/// Returns the cell that the URL selects, as in `cell=2pc.F1`.
fn of_address() -> Option<usize> {
    place_of(routes::table_cell(&page::fragment())?)
}

fn place_of(cell: &str) -> Option<usize> {
    let (variant, class) = cell.split_once('.')?;
    let row = ROWS.iter().position(|row| row.variant.eq_ignore_ascii_case(variant))?;
    let column = FaultClass::ALL.iter().position(|known| known.id().eq_ignore_ascii_case(class))?;
    Some(row * FaultClass::ALL.len() + column)
}

/// Returns the name of a row's variant.
fn name(row: &Row) -> &'static str {
    ProtocolId::variant(row.variant).map_or("", |(_, variant)| variant.name)
}

fn legend() -> Html {
    let signs = [
        (
            "safe",
            Icon::Check,
            term("non-blocking", "non-blocking"),
            "safe, and no process can be blocked",
        ),
        (
            "blocking",
            Icon::Lock,
            term("blocking", "blocking"),
            "safe, but a process can be blocked; select the cell to see an example",
        ),
        (
            "unsafe",
            Icon::Cross,
            term("safety-vs-liveness", "unsafe"),
            "a safety property can be violated; select the cell to see an example",
        ),
        ("unchecked", Icon::Check, term("safety-vs-liveness", "safe"), "blocking was not checked"),
        (
            "odd",
            Icon::Warning,
            term("inconclusive", "?"),
            "the search reached a limit (≠ marks a result that differs from the published one)",
        ),
    ];

    html! {
        <ul class="legend">
            for (class, shape, sign, words) in signs {
                <li key={class} class={classes!("sign", class)}>
                    { icon(shape) }<span>{ sign }{ ": " }{ words }</span>
                </li>
            }
        </ul>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_names_a_cell_by_its_row_and_column() {
        let place = place_of("3pc.F4").expect("there is such a cell");
        let (row, class) = FaultMatrix::place(place);
        assert_eq!((row.variant, class.id()), ("3pc", "F4"));
        assert_eq!(place_of("3PC.f4"), Some(place));
        assert_eq!(["4pc.F4", "3pc.F9", "3pc"].map(place_of), [None; 3]);
    }
}
