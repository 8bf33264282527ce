//! A question about every schedule, asked of the checker.

use coordinator_core::{report::SearchResult, scenario::Link};
use coordinator_learn::{blocks::Prove, run};
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_search::use_search},
    platform::{focus, page, progress},
    routes,
    run::model::{labels, search_state::Stage},
    widgets::{
        rich_text::rich,
        verdict_table::{Counterexamples, explanation, verdict_table},
    },
};

use super::{block_view::broken, player::Player};

/// The properties of [`ProveIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ProveItProps {
    pub(super) prove: Prove,
    pub(super) id: AttrValue,
}

/// A claim over every schedule.
#[component]
pub(super) fn ProveIt(props: &ProveItProps) -> Html {
    let ProveItProps { prove, id } = props;
    let search = use_search();
    let chosen = use_state(ChosenRun::default);
    let answer = use_node_ref();
    use_focus_rescued(&answer, core::mem::discriminant(&search.state.stage));
    let scenario = match run::read(&prove.run) {
        Ok(scenario) => scenario,
        Err(error) => return broken(&error.to_string()),
    };
    let settings = match prove.settings() {
        Ok(settings) => settings,
        Err(error) => return broken(&error.to_string()),
    };
    let goal = settings.goal.name();
    let code = Link::new(scenario).code();
    let begin = {
        let (search, code) = (search.clone(), code.clone());
        Callback::from(move |_: MouseEvent| search.start(code.clone(), settings.clone()))
    };
    let stop = {
        let search = search.clone();
        Callback::from(move |_: MouseEvent| search.stop())
    };
    let in_check = routes::check(&page::root(), &code, &prove.explicit_query());
    html! {
        <>
            <p class="claim">{ rich(&prove.claim) }</p>
            <p class="may">
                { "Goal of the search: " }{ goal }{ ". " }
                <a href={in_check}>{ "Open in Check" }</a>
            </p>
            <div ref={answer} tabindex="-1">{ match &search.state.stage {
                Stage::Idle => html! {
                    <button type="button" class="primary" onclick={begin}>{ "Search every schedule" }</button>
                },
                Stage::Running(so_far) => html! {
                    <p role="status">
                        { format!("Searching, {} states so far. ", labels::grouped(so_far.unwrap_or_default().states.into())) }
                        <button type="button" onclick={stop}>{ "Stop" }</button>
                    </p>
                },
                Stage::Failed(why) => html! { <p role="alert">{ labels::sentence(why) }</p> },
                Stage::Done(checked) => html! {
                    <>
                        { done(prove, checked, id, &chosen) }
                        if checked.report.result == SearchResult::Stopped {
                            <button type="button" onclick={begin}>{ "Search again" }</button>
                        }
                    </>
                },
            } }</div>
        </>
    }
}

/// The counterexample that the reader chose in the table.
#[derive(Default)]
struct ChosenRun {
    link: Option<String>,
    /// The player's key, so that choosing the same run again restarts it.
    clicks: u32,
}

fn done(prove: &Prove, checked: &Checked, id: &str, chosen: &UseStateHandle<ChosenRun>) -> Html {
    let report = &checked.report;
    let proves = match report.result {
        SearchResult::Found => prove.finds,
        SearchResult::None => !prove.finds,
        SearchResult::Limit | SearchResult::Stopped => false,
    };
    if proves {
        progress::solved(id);
    }
    let link = chosen.link.as_ref().or(report.link.as_ref());
    let run = link.and_then(|link| Some(Link::parse_without_program(link).ok()?.scenario));
    let player = format!("[data-proof=\"{id}\"]");
    let (setter, clicks) = (chosen.setter(), chosen.clicks.wrapping_add(1));
    let runs = Counterexamples {
        url: |link| format!("{}{link}", page::root()),
        play: Callback::from(move |link| {
            focus::show_first(&player);
            setter.set(ChosenRun { link: Some(link), clicks });
        }),
    };
    html! {
        <div class="answered">
            <p role="status"><strong>{ &report.sentence }</strong></p>
            if let Some(why) = explanation(checked) {
                <p>{ why }</p>
            }
            { verdict_table(checked, &runs) }
            <p class="covered about">{ &report.covered }</p>
            if let Some(scenario) = run {
                <div data-proof={id.to_owned()}><Player key={chosen.clicks} {scenario} play=true /></div>
            }
            if let Some(after) = prove.after.as_ref().filter(|_| proves) {
                <p class="solved">{ rich(after) }</p>
            }
        </div>
    }
}
