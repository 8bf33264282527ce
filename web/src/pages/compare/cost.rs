//! The view of Compare that shows what a commit costs as participants and distance grow.

mod charts;
mod controls;
mod counting;
mod locks;
mod survival;
mod table;
mod wait;

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use super::{
    hooks::REST_MS,
    overview::{self, use_link_notice, use_page_title},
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
    routes::compare::cost::CostSettings,
    run::model::commit_cost::{Contender, Growth, PARALLEL_COMMITS, REPLICATED, Row, headline},
    widgets::controls::{footer::footer, header::header, help::Help, screens::screens},
};
use charts::GrowthChart;
use controls::Controls;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("cost.css");
pub(super) const TITLE: &str = "What does a commit cost?";

/// Renders the table, the charts and their controls.
#[component]
pub(super) fn CostView() -> Html {
    let (theme, on_theme) = use_theme();
    let state = use_state_eq(|| CostSettings::parse(&page::fragment()));
    let setter = state.setter();
    let url = use_hash_change(move |fragment| setter.set(CostSettings::parse(&fragment)));
    use_pasted_link(follow);
    let notice = use_link_notice(CostSettings::unfollowed);

    let settings = *state;
    let title = if settings.aborts { "What does an abort cost?" } else { TITLE };
    use_page_title(title);

    let rows = use_memo(settings, |settings| Row::all(*settings));
    let curves = use_memo(Growth::key(settings), |settings| Growth::all(*settings));
    let pending = use_mut_ref(|| None);
    let change = Callback::from(move |settings: CostSettings| {
        if settings != *state {
            // Safari limits the writes to the history, which a sweep of the slider would exceed.
            let (url, address) = (url.clone(), of_link(&settings.to_string()));
            if settings.participants == state.participants || pending.borrow().is_none() {
                url.edit(&address);
            }
            pending.replace(Some(Timeout::new(REST_MS, move || url.edit(&address))));
            state.set(settings);
        }
    });

    html! {
        <div class="app">
            <style>{ overview::STYLE }{ STYLE }</style>
            { header(screens("Compare"), html! {}, theme, &on_theme) }
            <main class="overview cost-view" tabindex="-1">
                <div class="overview-head">
                    <h2 id="cost-title">{ title }</h2>
                    <p aria-live="polite">{ headline(settings, &rows) }</p>
                    { View::Cost.switch() }
                </div>
                { notice }
                <Controls {settings} change={change.clone()} />
                { counting::convention(settings) }
                { table::table(settings, &rows, &curves) }
                <div class="cost-charts">
                    { wait::waits(settings, &rows) }
                    { locks::locks(settings, &rows) }
                    <GrowthChart participants={settings.participants} rows={rows.clone()} {curves} />
                </div>
                { counting::counting(settings, &change) }
                { footer() }
            </main>
            <Help />
        </div>
    }
}

/// Returns the class that gives a variant its protocol's colour.
fn colour(contender: &Contender) -> &'static str {
    match contender.variant {
        "2pc" | "2pc-pa" | "2pc-pc" => "of-2pc",
        "3pc" => "of-3pc",
        REPLICATED => "of-replicated",
        PARALLEL_COMMITS => "of-parallel",
        "paxos-commit" | "faster-paxos-commit" => "of-paxos",
        _ => "of-saga",
    }
}

#[cfg(test)]
mod walk_tests;
