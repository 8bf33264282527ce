//! Displays the folded results of a batch: its costs and the exhaustive searches.

use std::collections::BTreeSet;

use coordinator_explain::batch::{Distribution, Group, Quantity};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::{
    histogram::Histograms,
    search::EverySchedule,
    state::{Counted, Counts, Runs},
};
use crate::{pages::compare::table::column_head, platform::focus, run::model::labels::grouped};

/// Renders two folded tables with one column per protocol. `caveats` has an entry for each.
pub(super) fn results(counts: &Counts, caveats: &[Option<String>]) -> Html {
    let protocols = &counts.protocols;
    let folded = |title: &'static str, rows: Html| {
        let heads =
            protocols.iter().zip(counts.names()).zip(caveats).map(|((protocol, name), caveat)| {
                column_head(&name, caveat.as_deref().or(protocol.initiator.as_deref()))
            });
        html! {
            <details>
                <summary>{ title }</summary>
                <div class="measures-scroll" tabindex="0" role="group" aria-label={title}>
                    <table>
                        <thead><tr><td></td>{ for heads }</tr></thead>
                        <tbody>{ rows }</tbody>
                    </table>
                </div>
            </details>
        }
    };

    let quantities: BTreeSet<&Quantity> =
        protocols.iter().flat_map(|protocol| protocol.statistics.costs.keys()).collect();
    let costs = quantities.iter().filter_map(|quantity| cost(quantity, protocols));
    let searches = html! {
        <tr>
            <th scope="row">{ "Every order of events, with one fault of each kind" }</th>
            for protocol in protocols {
                <td><EverySchedule link={protocol.link.clone()} budget={protocol.runs.batch.budget()} /></td>
            }
        </tr>
    };
    html! {
        <div>
            if !quantities.is_empty() {
                { folded("Costs of the finished runs", costs.collect()) }
            }
            if !counts.running {
                { folded("Search for what random runs miss", searches) }
            }
        </div>
    }
}

/// Renders a link to the run with `seed`. `about` describes that run.
fn run(runs: &Runs, seed: u32, words: impl Into<AttrValue>, about: &str) -> Html {
    let title = format!("{about}. Opens the run with seed {seed}.");
    html! { <a href={runs.address(seed)} {title}>{ words.into() }</a> }
}

/// Renders the row for a cost, or returns `None` if it is 0 in every run.
fn cost(quantity: &Quantity, protocols: &[Counted]) -> Option<Html> {
    let all: Vec<_> =
        protocols.iter().map(|protocol| protocol.statistics.costs.get(quantity)).collect();
    if all.iter().flatten().all(|it| it.greatest.0 == 0) {
        return None;
    }

    let histograms = Histograms::of(&all)?;
    let cells = protocols.iter().zip(&all).zip(&histograms.bars);
    let cells = cells.map(|((protocol, distribution), bars)| match distribution {
        None => html! { <td>{ protocol.statistics.why_absent() }</td> },
        Some(distribution) => html! {
            <td>
                { histogram(protocol, &histograms, bars) }
                { extremes(protocol, quantity, distribution) }
            </td>
        },
    });

    Some(html! {
        <tr key={quantity.id.to_string()}>
            <th scope="row">{ if quantity.id == "delays" { "Hops in a row until the outcome" } else { &quantity.name } }</th>
            { for cells }
        </tr>
    })
}

/// Renders bars that link to their first run. They form one tab stop, and arrow keys move between
/// them.
fn histogram(protocol: &Counted, histograms: &Histograms, bars: &[Option<Group>]) -> Html {
    let first = bars.iter().position(Option::is_some);
    let most = histograms.most_runs();
    let bar = |(place, group): (usize, &Option<Group>)| {
        let Some(Group { runs, seed }) = *group else { return html! { <span key={place}></span> } };
        let words = format!("{}: {} runs", histograms.values(place), grouped(runs.into()));
        html! {
            <a key={place} href={protocol.runs.address(seed)}
                style={format!("--share:{}", runs * 1_000 / most)}
                tabindex={if first == Some(place) { "0" } else { "-1" }}
                title={format!("{words}. Opens the run with seed {seed}.")} aria-label={words}></a>
        }
    };

    html! {
        <div class="histogram" role="group" aria-label="Histogram of runs" onkeydown={Callback::from(|event| walk(&event))}>
            { for bars.iter().enumerate().map(bar) }
        </div>
    }
}

/// Moves the focus to the next or the previous bar.
fn walk(event: &KeyboardEvent) {
    let step: fn(&Element) -> Option<Element> = match event.key().as_str() {
        "ArrowLeft" => Element::previous_element_sibling,
        "ArrowRight" => Element::next_element_sibling,
        _ => return,
    };
    event.prevent_default();

    let mut bar = event.target().and_then(|it| it.dyn_into::<Element>().ok());
    while let Some(next) = bar.as_ref().and_then(step) {
        if next.has_attribute("href") {
            focus::give(&next);
            return;
        }
        bar = Some(next);
    }
}

fn extremes(protocol: &Counted, quantity: &Quantity, distribution: &Distribution) -> Html {
    let (least, greatest) = (distribution.least, distribution.greatest);
    let extreme =
        |(value, seed): (u32, u32), about| run(&protocol.runs, seed, grouped(value.into()), about);
    html! {
        <dl class="extremes">
            <div><dt>{ "min" }</dt><dd>{ extreme(least, "Minimum") }</dd></div>
            <div>
                <dt>{ "median" }</dt>
                <dd><b>{ grouped(distribution.quantile(500).into()) }</b>{ " " }{ protocol.statistics.closing(quantity) }</dd>
            </div>
            <div><dt>{ "max" }</dt><dd>{ extreme(greatest, "Maximum") }</dd></div>
        </dl>
    }
}
