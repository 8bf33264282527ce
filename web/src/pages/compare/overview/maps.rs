//! The coordinator's crash map in each commit protocol, for the same transaction.

use std::rc::Rc;

use coordinator_engine::scenario::{FIRST, Link};
use coordinator_explain::{
    compare::as_variant,
    story::{CrashMap, Ending},
};
use coordinator_protocols::protocol::ProcessId;
use yew::prelude::*;

use super::{super::cost, cases::PROTOCOLS};
use crate::{
    hooks::use_crash_map::{MapQuery, MapSource, use_crash_map, use_worker_maps},
    platform::page,
    routes::{self, compare::cost_url},
    run::model::run::Run,
    widgets::crash_map::{self, Bar},
};

/// The number of protocols, from the first, that have a coordinator and votes.
const COMMIT_PROTOCOLS: usize = 3;

/// Renders one map for each commit protocol.
#[component]
pub(super) fn CrashMaps() -> Html {
    let source = use_worker_maps();
    let participants = FIRST.scenario().votes.len();

    html! {
        <section aria-labelledby="crash-maps">
            <style>{ crash_map::STYLE }</style>
            <h3 id="crash-maps">{ "If the coordinator crashes and stays down" }</h3>
            <p class="about">
                { "Each bar is one run with three participants, coloured by the result of a crash at that moment; grey \
                   means abort. Widths are not probabilities. " }
                <a href={cost_url(participants)}>{ cost::TITLE }</a>
            </p>
            for protocol in &PROTOCOLS[..COMMIT_PROTOCOLS] {
                <MapRow name={protocol.name} variant={protocol.variant} source={source.clone()} />
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct MapRowProps {
    name: &'static str,
    variant: &'static str,
    source: MapSource,
}

#[component]
fn MapRow(MapRowProps { name, variant, source }: &MapRowProps) -> Html {
    let run = use_memo(*variant, |variant| {
        let draft = as_variant(&FIRST.scenario(), routes::variants::offered_for(variant))
            .expect("the variant is built in");
        Run::of(&draft.build().expect("every commit protocol can run the first transaction"))
    });

    let process = run.trace.setup.leaders().into_iter().next().unwrap_or(ProcessId(0));
    let result = use_crash_map(&MapQuery::adding(run.clone(), process, false), source);

    let played = run.clone();
    let on_play = Callback::from(move |(map, step): (Rc<CrashMap>, u32)| {
        let scenario = map.scenario(&played.trace, step).expect("the map has replayed this crash");
        let link = Link { cursor: Some(step + 1), ..Link::new(scenario) };
        page::navigate(&routes::watch(&link));
    });

    let blocking = result.as_ref().and_then(|it| it.as_deref().ok()).map(blocking);
    let label = format!("Crash map of {name}");
    html! {
        <div class="map-row">
            <p><b>{ *name }</b>{ " " }<small>{ blocking }</small></p>
            { match result {
                Some(Ok(map)) => html! { <Bar run={run.clone()} {map} {label} even=true {on_play} /> },
                Some(Err(why)) => crash_map::placeholder(Some(&why)),
                None => crash_map::placeholder(None),
            } }
        </div>
    }
}

fn blocking(map: &CrashMap) -> String {
    let all = map.moments.len();
    match map.moments.iter().filter(|it| it.result == Ending::Blocked).count() {
        0 => format!("Blocks at none of {all} moments"),
        blocked => format!("Blocks at {blocked} of {all} moments"),
    }
}
