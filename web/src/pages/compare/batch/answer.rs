//! Displays the answer of a batch: a headline, and a bar of exclusive endings for each protocol.

use std::collections::BTreeSet;

use coordinator_engine::analysis::verdict::Promise;
use coordinator_explain::batch::{Fate, Group, headline};
use coordinator_protocols::protocol::{Ended, PropertyId, ProtocolFamily};
use yew::prelude::*;

use super::state::{Counted, Counts};
use crate::{
    routes::AUTOPLAY,
    run::model::labels::{capitalized, count, grouped},
};

/// Renders the answer. `caveats` has an entry for each protocol.
pub(super) fn answer(counts: &Counts, caveats: &[Option<String>]) -> Html {
    let rows = counts.protocols.iter().zip(counts.names()).zip(caveats);
    html! {
        <div class="batch-answer">
            <h3>{ sentence(counts, caveats) }</h3>
            { for rows.map(|((protocol, name), caveat)| row(protocol, &name, caveat.as_deref())) }
            { legend(&counts.protocols) }
        </div>
    }
}

/// Returns the headline, which ranks the protocols only if each has had runs of the same test.
pub(super) fn sentence(counts: &Counts, caveats: &[Option<String>]) -> String {
    let names = counts.names();
    let statistics = counts.protocols.iter().map(|protocol| &protocol.statistics);
    let results: Vec<_> = names.iter().map(String::as_str).zip(statistics).collect();
    if counts.running {
        "Simulating…".into()
    } else if results.iter().any(|(_, statistics)| statistics.tally.runs == 0) {
        "The simulation stopped before every protocol had run.".into()
    } else if caveats.iter().any(Option::is_some) {
        "These protocols had different faults or sizes, so their shares are not comparable.".into()
    } else {
        headline(&results)
    }
}

fn row(protocol: &Counted, name: &str, caveat: Option<&str>) -> Html {
    let Counted { like, runs, statistics, .. } = protocol;
    let setup = like.setup();
    let machines: BTreeSet<_> = setup.processes.iter().map(|process| process.host).collect();
    let worst = [(Fate::Wrong, "Watch one go wrong"), (Fate::Waiting, "Watch one wait")]
        .into_iter()
        .find_map(|(fate, words)| Some((statistics.fates.get(&fate)?.seed, words)));

    html! {
        <div class="fates" role="group" aria-label={name.to_owned()}>
            <p><b>{ name }</b>{ " " }<small>{ count(machines.len(), "machine", "machines") }</small></p>
            <div class="fate-bar">{ for statistics.fates.iter().map(|(fate, group)| segment(protocol, *fate, *group)) }</div>
            if let Some((seed, words)) = worst {
                <a href={format!("{}{AUTOPLAY}", runs.address(seed))}>{ words }</a>
            }
            if let Some(caveat) = caveat {
                <small>{ caveat }</small>
            }
            if let Some(promise) = Promise::of(&setup) {
                <small>{ "Allowed, so not counted as wrong: " }{ promise.allowed_in_words() }</small>
            }
        </div>
    }
}

/// Renders a part of a bar, which links to its first run.
fn segment(protocol: &Counted, fate: Fate, Group { runs, seed }: Group) -> Html {
    let all = protocol.statistics.tally.runs;
    let share = percent(runs, all);
    let name = fate.name(protocol.like.info().ended());
    let title = format!(
        "{}: {} of {} runs. Opens the run with seed {seed}.",
        capitalized(name),
        grouped(runs.into()),
        grouped(all.into())
    );
    html! {
        <a key={fate.id()} data-fate={fate.id()} style={format!("flex-grow:{runs}")}
            href={protocol.runs.address(seed)} aria-label={format!("{share} {name}")} {title}>{ &share }</a>
    }
}

/// Formats a share above 0, and never rounds it to none or all.
fn percent(part: u32, all: u32) -> String {
    match (part * 100 + all / 2) / all {
        0 => "<1%".into(),
        100 if part < all => ">99%".into(),
        rounded => format!("{rounded}%"),
    }
}

fn legend(protocols: &[Counted]) -> Html {
    let occurring = protocols.iter().flat_map(|protocol| protocol.statistics.fates.keys());
    let fates: BTreeSet<&Fate> = occurring.chain(Fate::USUAL).collect();
    let terms: Vec<Ended> = protocols.iter().map(|protocol| protocol.like.info().ended()).collect();

    let entry = |fate: &Fate| {
        let names: BTreeSet<_> = terms.iter().map(|ended| fate.name(*ended)).collect();
        html! {
            <li data-fate={fate.id()}>
                <b>{ capitalized(&Vec::from_iter(names).join(" or ")) }</b>
                { meaning(*fate, protocols).map(|words| format!(": {words}")) }
            </li>
        }
    };
    html! { <ul class="fate-legend">{ for fates.into_iter().map(entry) }</ul> }
}

/// Explains a fate whose name is not enough.
fn meaning(fate: Fate, protocols: &[Counted]) -> Option<String> {
    let is_commit =
        |protocol: &Counted| protocol.like.info().family == ProtocolFamily::AtomicCommit;
    match fate {
        Fate::Waiting if protocols.iter().all(is_commit) => {
            Some("a database never learns the outcome".into())
        }
        Fate::Waiting => Some("the order is never finished".into()),
        Fate::Undecided => Some("nothing began, or every process that could decide is down".into()),
        Fate::Limited => Some("the run needs more than the simulator models".into()),
        Fate::Wrong => {
            let all: BTreeSet<_> = protocols.iter().flat_map(violations).collect();
            (!all.is_empty()).then(|| Vec::from_iter(all).join(", or "))
        }
        _ => None,
    }
}

fn violations(protocol: &Counted) -> impl Iterator<Item = String> {
    protocol.statistics.tally.violated.keys().filter_map(|id| match PropertyId::of_code(id) {
        Some(PropertyId::Agreement) => Some("one process commits, and another aborts".into()),
        _ => Some(format!("{} is violated", protocol.runs.property_title(id)?)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_never_rounded_to_none_or_all() {
        let shares = [1, 33_333, 99_999, 100_000].map(|part| percent(part, 100_000));
        assert_eq!(shares, ["<1%", "33%", ">99%", "100%"]);
    }
}
