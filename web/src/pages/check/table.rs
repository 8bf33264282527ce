//! The fault matrix: each protocol under each class of faults.

use coordinator_core::{
    explore::fault_matrix::{FaultClass, ROWS},
    protocols::ProtocolId,
    report::CellReport,
};
use yew::prelude::*;

use super::witness::open_in_play;
use crate::{
    hooks::use_fault_matrix::FaultMatrixHandle,
    platform::{focus, page},
    routes,
    run::{
        model::{
            fault_matrix::{FaultMatrix, Filled},
            labels,
        },
        store::Dispatch,
    },
    widgets::controls::{
        icon::{Icon, icon},
        term::{of_variant, term},
    },
};

/// The properties of a [`TruthTable`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct TruthTableProps {
    /// The table.
    pub matrix: FaultMatrixHandle,
    /// The action dispatcher.
    pub dispatch: Dispatch,
}

/// Renders the fault matrix, the bounds of the selected cell and the legend.
#[component]
pub(crate) fn TruthTable(props: &TruthTableProps) -> Html {
    let TruthTableProps { matrix, dispatch } = props;
    let chosen = use_state_eq(of_address);
    use_effect_with((), {
        let (matrix, asked) = (matrix.clone(), *chosen);
        move |()| {
            if let Some(place) = asked {
                focus::show_first(".truth .chosen");
                matrix.start_one(place);
            }
        }
    });
    let cell = |place: usize| {
        let setter = chosen.setter();
        let choose = Callback::from(move |_: MouseEvent| setter.set(Some(place)));
        cell(matrix, place, *chosen == Some(place), &choose, dispatch)
    };
    let row = |at: usize| {
        let classes = FaultClass::ALL.len();
        html! {
            <tr key={at}>
                <th scope="row">{ term(of_variant(ROWS[at].variant), name(at)) }<code>{ ROWS[at].variant }</code></th>
                { for (at * classes..(at + 1) * classes).map(cell) }
            </tr>
        }
    };
    html! {
        <>
            <p class="about">
                { "Each cell checks every order of events under one " }
                { term("fault-class", "class of faults") }
                { ", with one or two participants. The checks run in your browser, and their results are compared with published ones. " }
                { "“Safe” means that the " }{ term("safety-vs-liveness", "safety properties") }
                { " hold when every participant votes YES." }
            </p>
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
            <p class="covered table-detail" aria-live="polite">{ detail(&matrix.table, *chosen) }</p>
            <details class="how-to-read">
                <summary>{ "Legend" }</summary>
                { legend() }
                <dl class="classes">
                    for class in FaultClass::ALL {
                        <div key={class.id()}><dt>{ class.name() }</dt><dd>{ class.about() }</dd></div>
                    }
                </dl>
            </details>
        </>
    }
}

/// Returns the cell that the URL selects, as in `cell=2pc.F1`.
fn of_address() -> Option<usize> {
    place_of(routes::table_cell(&page::fragment())?)
}

fn place_of(cell: &str) -> Option<usize> {
    let (variant, class) = cell.split_once('.')?;
    let row = ROWS.iter().position(|row| row.variant.eq_ignore_ascii_case(variant))?;
    let column = FaultClass::ALL.iter().position(|it| it.id().eq_ignore_ascii_case(class))?;
    Some(row * FaultClass::ALL.len() + column)
}

/// Returns the name of a row's variant.
fn name(row: usize) -> &'static str {
    ProtocolId::variant(ROWS[row].variant).map_or("", |(_, variant)| variant.name)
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

fn cell(
    matrix: &FaultMatrixHandle,
    place: usize,
    is_chosen: bool,
    choose: &Callback<MouseEvent>,
    dispatch: &Dispatch,
) -> Html {
    let (row, class) = FaultMatrix::place(place);
    let about = format!("{} under {}", row.variant, class.name());
    let chosen = is_chosen.then_some("chosen");
    match &matrix.table.cells[place] {
        Filled::Not => html! {
            <td key={place} class={classes!("empty", chosen)}>{ unchecked(matrix, place, &about, None, choose) }</td>
        },
        Filled::Searching(states) => html! {
            <td key={place} class={classes!("searching", chosen)}>
                { "Checking…" }<br />{ format!("{} states", labels::grouped((*states).into())) }
            </td>
        },
        Filled::Failed(why) => html! {
            <td key={place} class={chosen}>{ unchecked(matrix, place, &about, Some(why), choose) }</td>
        },
        Filled::Done(cell) => {
            let Sign { class, shape, short, words } = sign(cell);
            let onclick = match &cell.link {
                Some(link) => open_in_play(link, dispatch),
                None => choose.clone(),
            };
            let pressed = cell.link.is_none().then(|| is_chosen.to_string());
            let does = if cell.link.is_some() { "open an example run" } else { "show the bounds" };
            let odd = if cell.as_published { "" } else { ", differs from the published result" };
            html! {
                <td key={place} class={chosen}>
                    <button type="button" class={classes!("sign", class)} {onclick}
                        aria-pressed={pressed}
                        title={format!("{words}{odd}: {does}")}
                        aria-label={format!("{words}{odd}: {about}; {does}")}>
                        { icon(shape) }
                        <span>{ short }</span>
                        if !cell.as_published {
                            <b>{ "≠" }</b>
                        }
                    </button>
                </td>
            }
        }
    }
}

/// Renders the button that checks one cell, or retries it after a failure.
fn unchecked(
    matrix: &FaultMatrixHandle,
    place: usize,
    about: &str,
    failed: Option<&String>,
    choose: &Callback<MouseEvent>,
) -> Html {
    let disabled = matrix.table.running;
    let (matrix, choose) = (matrix.clone(), choose.clone());
    let onclick = Callback::from(move |event: MouseEvent| {
        choose.emit(event);
        matrix.start_one(place);
    });
    let title = failed.map_or_else(
        || "Check this cell".into(),
        |why| format!("The check failed: {why}. Select the cell to try again."),
    );
    html! {
        <button type="button" class={classes!("sign", failed.map(|_| "failed"))} {disabled} {onclick} {title}
            aria-label={format!("{about}: not checked; select to check")}>
            if failed.is_some() { { icon(Icon::Warning) } } else { { "not checked" } }
        </button>
    }
}

/// How a cell is shown.
struct Sign {
    class: &'static str,
    shape: Icon,
    /// The cell's label. It omits "safe" when the blocking result is known.
    short: String,
    words: &'static str,
}

fn sign(cell: &CellReport) -> Sign {
    let (class, shape, short, words) = match (cell.safe, cell.blocking) {
        (None, Some(true)) => ("blocking", Icon::Lock, "blocking", "blocking; safety inconclusive"),
        (None, _) => ("unknown", Icon::Open, "", "inconclusive"),
        (Some(true), Some(false)) => ("safe", Icon::Check, "non-blocking", "safe, non-blocking"),
        (Some(true), Some(true)) => ("blocking", Icon::Lock, "blocking", "safe, blocking"),
        (Some(true), None) => ("unchecked", Icon::Check, "safe", "safe; blocking not checked"),
        (Some(false), Some(false)) => ("unsafe", Icon::Cross, "unsafe", "unsafe, non-blocking"),
        (Some(false), Some(true)) => ("unsafe", Icon::Cross, "unsafe", "unsafe, blocking"),
        (Some(false), None) => ("unsafe", Icon::Cross, "unsafe", "unsafe"),
    };
    let limited = if cell.limited { "?" } else { "" };
    Sign { class, shape, short: format!("{short}{limited}"), words }
}

/// Describes the bounds of the selected cell.
fn detail(table: &FaultMatrix, chosen: Option<usize>) -> String {
    let Some(place) = chosen else {
        return "Select a cell to check it. Select it again to see its bounds or an example run."
            .into();
    };
    let (row, class) = FaultMatrix::place(place);
    let start = format!("{} under {}", row.variant, class.name());
    match &table.cells[place] {
        Filled::Done(cell) => {
            let limited = if cell.limited {
                " The search reached a limit, so it may have missed a problem."
            } else {
                ""
            };
            let states = labels::grouped(cell.states);
            let (about, words) = (class.about(), sign(cell).words);
            let restriction =
                row.extent.restriction().map(|it| format!(" {it}")).unwrap_or_default();
            format!(
                "{start}: {words}. {about}{restriction} {states} states were searched, with N = \
                 {}.{limited}",
                row.participants
            )
        }
        Filled::Failed(why) => format!("{start}: {}", labels::sentence(why)),
        Filled::Not => format!("{start}: not checked yet."),
        Filled::Searching(_) => format!("{start}: checking…"),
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

    #[test]
    fn what_a_limit_ended_is_shown_as_inconclusive() {
        let cell = |safe, blocking, limited| {
            let cell = CellReport {
                protocol: "2pc".into(),
                class: "F0".into(),
                safe,
                blocking,
                limited,
                as_published: true,
                states: 9,
                why: None,
                faults: vec![],
                link: None,
            };
            sign(&cell).short
        };
        assert_eq!(cell(Some(true), Some(false), false), "non-blocking");
        assert_eq!(cell(None, None, true), "?");
        assert_eq!(cell(None, Some(true), true), "blocking?");
        assert_eq!(cell(Some(false), None, true), "unsafe?");
        assert_eq!(cell(Some(true), None, false), "safe");
    }
}
