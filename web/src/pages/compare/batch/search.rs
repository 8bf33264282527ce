//! Offers an exhaustive search alongside the results of random runs.

use coordinator_engine::{
    explore::{Goal, SearchSettings, Timing},
    fault::Budget,
    scenario::Link,
};
use yew::prelude::*;

use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_search::use_search},
    routes,
    run::model::{labels, search_state::Stage},
};

/// The properties of [`EverySchedule`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct EveryScheduleProps {
    /// The code of the run that supplies the protocol, options and votes.
    pub(super) link: String,
    /// The faults that the search allows.
    pub(super) budget: Budget,
}

/// Searches every schedule for a violation on request, and shows the result.
#[component]
pub(super) fn EverySchedule(props: &EveryScheduleProps) -> Html {
    let search = use_search();
    let answer = use_node_ref();
    use_focus_rescued(&answer, core::mem::discriminant(&search.state.stage));

    let begin = {
        let (search, EveryScheduleProps { link, budget }) = (search.clone(), props.clone());
        Callback::from(move |_: MouseEvent| {
            let settings = SearchSettings {
                budget,
                timing: Timing::Asynchronous,
                goal: Goal::Violated,
                ..SearchSettings::default()
            };
            // The run's own faults may exceed the budget.
            let code =
                routes::link::parse(&link).map(|it| Link::new(it.scenario.undisturbed()).code());
            search.start(code.unwrap_or_else(|_| link.clone()), settings);
        })
    };
    let stop = {
        let search = search.clone();
        Callback::from(move |_: MouseEvent| search.stop())
    };

    html! {
        <div ref={answer} class="every-schedule" tabindex="-1">{ match &search.state.stage {
            Stage::Idle => html! {
                <button type="button" onclick={begin}>{ "Search for a violation" }</button>
            },
            Stage::Running(so_far) => html! {
                <>
                    <span>{ format!("{} states ", labels::grouped(so_far.unwrap_or_default().states.into())) }</span>
                    <button type="button" onclick={stop}>{ "Stop" }</button>
                </>
            },
            Stage::Failed(why) => html! { <p role="alert">{ labels::sentence(why) }</p> },
            Stage::Done(checked) => html! {
                <>
                    <p role="status">
                        { checked.headline() }
                        if let Some(link) = &checked.report.link {
                            { " " }<a href={link.clone()}>{ "Open the run" }</a>
                        }
                    </p>
                    <small class="about">{ &checked.report.covered }</small>
                    if let Some((code, settings)) = &search.state.asked {
                        <p><a href={routes::check(routes::PLAY_PAGE, code, &settings.query())}>{ "Check each property" }</a></p>
                    }
                </>
            },
        } }</div>
    }
}
