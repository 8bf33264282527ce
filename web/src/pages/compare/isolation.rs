//! The table of isolation levels by anomalies, which the model checker fills in while the page is
//! open.

mod answer;
mod results;

use coordinator_engine::{analysis::verdict::Anomaly, explore::LevelCell};
use coordinator_protocols::protocol::Level;
use yew::prelude::*;

use super::{
    overview::{STYLE, order, show_selection, use_link_notice, use_page_title},
    views::View,
};
use crate::{
    hooks::{
        use_address::of_link,
        use_hash_change::use_hash_change,
        use_pasted_link::{follow, use_pasted_link},
        use_theme::use_theme,
    },
    platform::page,
    routes::{self, compare},
    run::model::labels,
    widgets::controls::{
        footer::footer,
        header::header,
        help::Help,
        screens::screens,
        term::{of_level, of_property, term},
    },
};
use answer::{explanation, look};
use results::{Results, use_results};

const TITLE: &str = "Which level prevents which anomaly?";

/// Renders the table for one number of shards, and the explanation of the selected cell.
#[component]
pub(super) fn IsolationTable() -> Html {
    let (theme, on_theme) = use_theme();
    let selected = use_state_eq(|| compare::isolation_cell(&page::fragment()));
    let setter = selected.setter();
    let url = use_hash_change(move |fragment| setter.set(compare::isolation_cell(&fragment)));
    use_pasted_link(follow);
    use_page_title(TITLE);
    let notice = use_link_notice(compare::unfollowed::of_isolation);

    let shown = *selected;
    let results = use_results(shown.shards);
    let is_chosen = use_mut_ref(|| compare::selected_cell(&page::fragment()).is_some());
    let wants_showing = is_chosen.clone();
    use_effect_with(shown, move |_| {
        if wants_showing.take() {
            show_selection();
        }
    });

    let select = Callback::from(move |cell: LevelCell| {
        // The URL holds the selection, so that Back returns to it after a run.
        url.replace(&of_link(&compare::isolation_of_cell(cell)));
        is_chosen.replace(cell.shards == shown.shards);
        selected.set(cell);
    });

    let row = Level::ALL.iter().position(|it| *it == shown.level);
    html! {
        <div class="app">
            <style>{ STYLE }</style>
            { header(screens("Compare"), html! {}, theme, &on_theme) }
            <main class="overview isolation-table" tabindex="-1">
                <div class="overview-head">
                    <h2 id="isolation-title">{ TITLE }</h2>
                    <p>
                        { "A model checker tries every order of two transactions, here in your browser. Select a result to watch it. " }
                        <a href={lesson()}>{ "The lesson on isolation levels" }</a>
                    </p>
                    { View::Isolation.switch() }
                </div>
                { notice }
                { sizes(shown, &select) }
                <section aria-labelledby="isolation-title">
                    { table(&results, shown, &select) }
                    <div aria-live="polite" style={row.map(order)}>{ explanation(shown, results.of(shown)) }</div>
                </section>
                <p class="about">
                    { "This store is serialisable because it holds its locks until two-phase commit ends. PostgreSQL’s SERIALIZABLE \
                        takes no such locks, and allows read skew and write skew across shards. Predicates and phantoms are not modelled." }
                </p>
                { footer() }
            </main>
            <Help />
        </div>
    }
}

fn lesson() -> String {
    routes::learn::page("reference", "isolation-levels")
}

/// Renders the choice between the tables, which keeps the selected row and column.
fn sizes(shown: LevelCell, select: &Callback<LevelCell>) -> Html {
    let button = |shards: u8| {
        let mut cell = shown;
        cell.shards = shards;
        html! {
            <button type="button" aria-pressed={(cell == shown).to_string()} onclick={select.reform(move |_| cell)}>
                { labels::count(shards.into(), "shard", "shards") }
            </button>
        }
    };
    html! { <div class="table-sizes" role="group" aria-label="Number of shards">{ for LevelCell::SHARDS.map(button) }</div> }
}

fn table(results: &Results, shown: LevelCell, select: &Callback<LevelCell>) -> Html {
    let cell = |cell: LevelCell| {
        let (progress, anomaly) = (results.of(cell), labels::capitalized(cell.anomaly.name()));
        let (class, words) = look(progress);
        let name =
            format!("{}, {}: {words}", cell.level.name_with(cell.shards), cell.anomaly.name());
        html! {
            <td data-of={anomaly} aria-busy={progress.is_running().to_string()}>
                <button type="button" {class} aria-pressed={(cell == shown).to_string()} aria-label={name}
                    onclick={select.reform(move |_| cell)}>{ words }</button>
            </td>
        }
    };

    let cells = LevelCell::all();
    html! {
        <table aria-labelledby="isolation-title">
            <thead>
                <tr>
                    <th scope="col">{ "Level" }</th>
                    for anomaly in Anomaly::ALL {
                        <th scope="col">{ term(&of_property(anomaly.id()), labels::capitalized(anomaly.name())) }</th>
                    }
                </tr>
            </thead>
            <tbody>
                for (row, level) in Level::ALL.into_iter().enumerate() {
                    <tr style={order(row)}>
                        <th scope="row">{ term(of_level(level), level.name_with(shown.shards)) }</th>
                        { for cells.iter().copied().filter(|it| (it.level, it.shards) == (level, shown.shards)).map(cell) }
                    </tr>
                }
            </tbody>
        </table>
    }
}
