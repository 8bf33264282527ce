//! Displays the outcome frequencies and cost distributions of a batch.

use std::{borrow::Cow, collections::BTreeSet};

use coordinator_core::{
    analysis::verdict::Promise,
    batch::{Distribution, Ending, Group, Quantity},
    protocol::ProtocolFamily,
};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::{
    histogram::Histograms,
    search::EverySchedule,
    state::{Counted, Counts, Runs},
};
use crate::{pages::compare::table::column_head, platform::focus, run::model::labels::grouped};

/// Renders a table with one column per protocol. `caveats` has an entry for each.
pub(super) fn results(counts: &Counts, caveats: &[Option<String>]) -> Html {
    let protocols = &counts.protocols;
    let rates = counts.settings.map(|it| it.rates).unwrap_or_default();
    let costs: BTreeSet<&Quantity> =
        protocols.iter().flat_map(|it| it.tally.costs.keys()).collect();
    html! {
        <div class="measures-scroll" tabindex="0" role="group" aria-label="Simulation results">
            <table>
                <caption>{ "Simulation results" }</caption>
                <thead>
                    <tr>
                        <td></td>
                        { for protocols.iter().zip(caveats).map(|(it, caveat)| column_head(it.name(), caveat.as_deref())) }
                    </tr>
                </thead>
                <tbody>
                    { for shares(protocols) }
                    if !counts.running {
                        <tr>
                            <th scope="row">{ "exhaustive search" }</th>
                            for (place, it) in protocols.iter().enumerate() {
                                <td key={place}><EverySchedule link={it.link.clone()} {rates} /></td>
                            }
                        </tr>
                    }
                </tbody>
                <tbody>{ for costs.into_iter().filter_map(|it| cost(it, protocols)) }</tbody>
            </table>
        </div>
    }
}

/// Renders the rows that count each kind of run.
fn shares(protocols: &[Counted]) -> Vec<Html> {
    let row = |name: String, group: &dyn Fn(&Counted) -> Option<Group>| {
        html! {
            <tr>
                <th scope="row">{ name }</th>
                { for protocols.iter().map(|it| share(it, group(it))) }
            </tr>
        }
    };

    // If the protocols name their outcomes differently, use those of atomic commit: completed
    // counts as committed.
    let terms: Vec<_> = protocols.iter().map(|it| it.like.info().ended()).collect();
    let alike = terms.iter().all(|it| it.abort == terms[0].abort);
    let ended = if alike { terms[0] } else { ProtocolFamily::AtomicCommit.info().ended };
    let ending =
        |it: Ending| row(it.name(ended).into(), &|runs| runs.tally.endings.get(&it).copied());
    let mut rows: Vec<Html> = Ending::ALL.into_iter().map(ending).collect();
    rows.push(row("blocked at the end".into(), &|runs| runs.waits.blocked));
    if protocols.iter().any(|runs| runs.waits.limited.is_some()) {
        rows.push(row("waiting at a model limit".into(), &|runs| runs.waits.limited));
    }

    let title = |id: &str| {
        protocols.iter().find_map(|it| it.runs.property_title(id)).unwrap_or_else(|| id.into())
    };
    let violated: BTreeSet<&Cow<'static, str>> =
        protocols.iter().flat_map(|it| it.tally.violated.keys()).collect();
    if violated.is_empty() {
        rows.push(row("property violations".into(), &|_| None));
    }
    rows.extend(violated.into_iter().map(|id| {
        row(format!("{} violated", title(id)), &|runs| runs.tally.violated.get(id).copied())
    }));

    let allowed = |it: &Counted| Promise::of(&it.like.setup()).map(Promise::allowed_in_words);
    if protocols.iter().any(|it| allowed(it).is_some()) {
        rows.push(html! {
            <tr key="allowed">
                <th scope="row">{ "allowed, so not counted" }</th>
                for it in protocols { <td>{ allowed(it).unwrap_or_else(|| "nothing".into()) }</td> }
            </tr>
        });
    }

    rows
}

/// Renders a group's share of the runs, with a link to its first run.
fn share(protocol: &Counted, group: Option<Group>) -> Html {
    let Some(Group { runs, seed }) = group else {
        return html! { <td>{ "0" }</td> };
    };
    let thousandths = thousandths(runs, protocol.tally.runs);
    html! {
        <td>
            { run(&protocol.runs, seed, percent(thousandths), &format!("{} runs", grouped(runs.into()))) }
            <span class="share-bar" style={format!("--share:{thousandths}")}></span>
        </td>
    }
}

/// Renders a link to the run with `seed`. `about` describes that run.
fn run(runs: &Runs, seed: u32, words: impl Into<AttrValue>, about: &str) -> Html {
    let title = format!("{about}. Opens the run with seed {seed}.");
    html! { <a href={runs.address(seed)} {title}>{ words.into() }</a> }
}

/// Returns a share in thousandths, never rounding a partial share to 0 or 1000.
fn thousandths(part: u32, all: u32) -> u64 {
    let (part, all) = (u64::from(part), u64::from(all).max(1));
    let rounded = (part * 1_000 + all / 2) / all;
    if part == all { 1_000 } else { rounded.clamp(u64::from(part > 0), 999) }
}

fn percent(thousandths: u64) -> String {
    format!("{}.{}%", thousandths / 10, thousandths % 10)
}

/// Renders the row for a cost, or returns `None` if it is 0 in every run.
fn cost(quantity: &Quantity, protocols: &[Counted]) -> Option<Html> {
    let all: Vec<_> = protocols.iter().map(|it| it.tally.costs.get(quantity)).collect();
    if all.iter().flatten().all(|it| it.greatest.0 == 0) {
        return None;
    }

    let histograms = Histograms::of(&all)?;
    let cells = protocols.iter().zip(&all).zip(&histograms.bars);
    let cells = cells.map(|((protocol, distribution), bars)| match distribution {
        None => html! { <td>{ "no data" }</td> },
        Some(distribution) => html! {
            <td>
                { histogram(protocol, &histograms, bars) }
                { extremes(protocol, distribution) }
            </td>
        },
    });

    Some(html! {
        <tr key={quantity.id.to_string()}>
            <th scope="row">{ quantity.name.to_string() }</th>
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
                style={format!("--share:{}", thousandths(runs, most))}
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

fn extremes(protocol: &Counted, distribution: &Distribution) -> Html {
    let (least, greatest) = (distribution.least, distribution.greatest);
    let extreme =
        |(value, seed): (u32, u32), about| run(&protocol.runs, seed, grouped(value.into()), about);
    html! {
        <dl class="extremes">
            <div><dt>{ "min" }</dt><dd>{ extreme(least, "Minimum") }</dd></div>
            <div><dt>{ "median" }</dt><dd>{ grouped(distribution.quantile(500).into()) }</dd></div>
            <div><dt>{ "max" }</dt><dd>{ extreme(greatest, "Maximum") }</dd></div>
        </dl>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_none_or_all_only_if_it_is() {
        let percent = |part, all| percent(thousandths(part, all));
        assert_eq!(percent(0, 1_000), "0.0%");
        assert_eq!(percent(1, 100_000), "0.1%");
        assert_eq!(percent(99_999, 100_000), "99.9%");
        assert_eq!(percent(7, 7), "100.0%");
        assert_eq!(percent(1, 3), "33.3%");
    }
}
