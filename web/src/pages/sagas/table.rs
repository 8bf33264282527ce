//! The failure table: the effects of a function after each failure, and what its caller gets.

use coordinator_saga::table::{Cell, CellKind, Column, FailureClass, FailureTable, Harm, Row};
use yew::prelude::*;

use super::{
    check::Machine,
    emit,
    findings::{FindingsProps, prose},
    state::Action,
};
use crate::run::model::labels;

/// The number of failures above the fold, which leaves room for the manual checks on the first
/// screen.
const UNFOLDED: usize = 3;
/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("table.css");

/// Renders the table. Its roles are explicit, because a browser may drop them when the rows are
/// stacked.
pub(super) fn view(props: &FindingsProps, machine: &Machine, table: &FailureTable) -> Html {
    let columns = &table.columns;
    let folded = folded(table);
    let is_shown = |index: &usize| {
        props.check.is_unfolded || props.check.row == Some(*index) || !folded.contains(index)
    };
    let rows = table.rows.iter().enumerate().filter(|(index, _)| is_shown(index));
    let hidden = table.rows.iter().enumerate().filter(|(index, _)| !is_shown(index));
    let hidden: Vec<Harm> = hidden.map(|(_, row)| row.harm).collect();
    let fold = if props.check.is_unfolded { "Show fewer cases".into() } else { fold(&hidden) };

    html! {
        <div class="saga-failures">
            <style>{ STYLE }</style>
            <div class="saga-grid" style={format!("--effects: {}", table.columns.len())}>
                <table role="table" aria-label="Failures">
                    <thead role="rowgroup">
                        <tr role="row">
                            <th role="columnheader" scope="col">{ "If this happens" }</th>
                            { for columns.iter().map(head) }
                            <th role="columnheader" scope="col">{ "The caller gets" }</th>
                        </tr>
                    </thead>
                    { for rows.map(|(index, row)| case(props, machine, columns, index, row)) }
                </table>
            </div>
            if !hidden.is_empty() || props.check.is_unfolded && !folded.is_empty() {
                <button type="button" class="plain saga-fold" aria-expanded={props.check.is_unfolded.to_string()}
                    onclick={emit(&props.dispatch, Action::ToggleFold)}>{ fold }</button>
            }
            <p class="saga-harmless">{ footnote(table) }</p>
        </div>
    }
}

/// Returns the positions of the rows in the fold. The run without failures stays visible, and one
/// row is not worth a fold.
fn folded(table: &FailureTable) -> std::ops::Range<usize> {
    let ends_calmly = table.rows.last().is_some_and(|row| row.class == FailureClass::Nothing);
    let end = table.rows.len() - usize::from(ends_calmly);
    if end > UNFOLDED + 1 { UNFOLDED..end } else { 0..0 }
}

/// Counts the hidden rows, and those among them that are not clean.
fn fold(hidden: &[Harm]) -> String {
    let count = |harm| hidden.iter().filter(|other| **other == harm).count();
    let harmful = match count(Harm::Harmful) {
        0 => "none".into(),
        count => count.to_string(),
    };

    let others = [Harm::Uncertain, Harm::LeftToPerson, Harm::Accepted].into_iter();
    let others = others.filter(|harm| count(*harm) > 0);
    let mut parts = vec![format!("{harmful} harmful")];
    parts.extend(others.map(|harm| format!("{} {}", count(harm), judgement(harm))));
    format!("{}: {}", labels::count(hidden.len(), "more case", "more cases"), parts.join(", "))
}

/// Renders the warning about a link to pasted code.
pub(super) fn guessed_roles(table: &FailureTable) -> Option<Html> {
    table.is_pasted.then(|| html! { <p class="saga-caveat">{ prose(FailureTable::PASTED) }</p> })
}

fn footnote(table: &FailureTable) -> String {
    let calls = if table.harmless.is_empty() { "none".into() } else { table.harmless.join(", ") };
    let cut = if table.is_cut { " Some failures may be missing from this table." } else { "" };
    format!("Calls taken as harmless: {calls}. The inside of each call was not checked.{cut}")
}

const fn judgement(harm: Harm) -> &'static str {
    match harm {
        Harm::Harmful => "harmful",
        Harm::LeftToPerson => "left to a person",
        Harm::Accepted => "accepted",
        Harm::Clean => "clean",
        Harm::Uncertain => "uncertain",
    }
}

const fn is_wrong(cell: &Cell) -> bool {
    matches!(cell.kind, CellKind::LeftBehind | CellKind::Missing)
}

fn head(column: &Column) -> Html {
    let undo = column.undo.as_deref().map_or_else(
        || "no undo".into(),
        |name| {
            // The step above already names the object that both belong to.
            let object = column.step.rfind('.').map_or("", |dot| &column.step[..=dot]);
            format!("undo: {}", name.strip_prefix(object).unwrap_or(name))
        },
    );
    html! {
        <th role="columnheader" scope="col" class="saga-effect" aria-label={format!("{}, {undo}", column.title)}>
            <span>{ breakable(&column.title) }</span>
            <small>{ breakable(&undo) }</small>
        </th>
    }
}

/// Renders a name that can wrap after each of its parts.
fn breakable(name: &str) -> Html {
    name.split_inclusive(['.', '/']).map(|part| html! { <>{ part }<wbr /></> }).collect()
}

/// Renders a row, and its details if it is open.
fn case(
    props: &FindingsProps,
    machine: &Machine,
    columns: &[Column],
    index: usize,
    row: &Row,
) -> Html {
    let is_open = props.check.row == Some(index);
    let is_harmful = row.harm == Harm::Harmful;
    let is_evident = row.harm == Harm::Clean || is_harmful && row.cells.iter().any(is_wrong);
    let onclick = emit(&props.dispatch, Action::SelectRow((!is_open).then_some(index)));

    html! {
        <tbody key={format!("{index} {}", row.title)} role="rowgroup" class={classes!(is_open.then_some("is-open"), is_harmful.then_some("is-harmful"))}>
            <tr role="row" class="saga-case">
                <th role="rowheader" scope="row">
                    <button type="button" aria-expanded={is_open.to_string()} {onclick}>
                        <span>
                            { breakable(&row.title.replace('`', "")) }
                            if !is_evident {
                                { " " }<span class={classes!("tag", if is_harmful { "violation" } else { "doubt" })}>{ judgement(row.harm) }</span>
                            }
                        </span>
                    </button>
                </th>
                { for columns.iter().zip(&row.cells).zip(2..).map(|((column, state), place)| cell(column, place, state, is_harmful)) }
                <td role="cell" class="saga-caller" aria-colindex={(columns.len() + 2).to_string()}><span class="saga-of">{ "The caller gets " }</span>{ &row.caller.label }</td>
            </tr>
            if is_open {
                <tr role="row">
                    <td role="cell" colspan={(columns.len() + 2).to_string()}>{ details(props, machine, index, row) }</td>
                </tr>
            }
        </tbody>
    }
}

/// Renders a cell. It states its `place`, because stacked rows hide some of the cells before it.
fn cell(column: &Column, place: usize, cell: &Cell, is_harmful: bool) -> Html {
    let (weight, tag) = match cell.kind {
        _ if is_wrong(cell) && is_harmful => (None, Some("tag violation")),
        CellKind::Undone => (Some("is-minor"), Some("tag abort")),
        CellKind::Done | CellKind::Failed => (Some("is-minor"), None),
        CellKind::NotCalled => (Some("is-absent"), None),
        _ => (None, Some("tag doubt")),
    };

    html! {
        <td role="cell" class={classes!(weight)} aria-colindex={place.to_string()}>
            <span class={classes!(tag)}><span class="saga-of">{ format!("{}: ", column.title) }</span>{ &cell.label }</span>
        </td>
    }
}

/// Renders the advice for a row, its buttons, and the failures that were merged into it.
fn details(props: &FindingsProps, machine: &Machine, index: usize, row: &Row) -> Html {
    let own = machine.finding_of(row).filter(|finding| machine.is_defect(*finding));
    let own = own.and_then(|finding| machine.findings().nth(finding));
    // The cells show any other harm.
    let reason = if row.cells.iter().any(is_wrong) { None } else { own };

    html! {
        <div class="saga-advice">
            if let Some(finding) = reason {
                <p>{ prose(&finding.message) }</p>
            }
            if let Some(advice) = &row.advice {
                <p><b>{ "Fix: " }</b>{ prose(advice) }</p>
            }
            <div class="saga-actions">
                { props.button("Watch it", "primary", Action::WatchRow(index)) }
                { props.line(if row.line > 0 { row.line } else { row.caller.line }) }
            </div>
            if row.failures.len() > 1 {
                <details>
                    <summary>{ format!("{} cases end this way", row.failures.len()) }</summary>
                    <ul class="saga-notes">{ for row.failures.iter().map(|failure| html! { <li>{ failure.replace('`', "") }</li> }) }</ul>
                </details>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg_attr(playground, ignore)]
    fn the_fold_counts_every_row_that_is_not_clean() {
        assert_eq!(fold(&[Harm::Clean, Harm::Clean]), "2 more cases: none harmful");
        let hidden = [Harm::Harmful, Harm::LeftToPerson, Harm::Clean];
        assert_eq!(fold(&hidden), "3 more cases: 1 harmful, 1 left to a person");
    }
}
