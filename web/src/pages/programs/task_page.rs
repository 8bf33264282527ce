//! The header of a task, and the pane beside its editor.

use coordinator_learn::course::Lesson;
use yew::prelude::*;

use super::{
    Store,
    check::{on_submit, start_button},
    checklist,
    jobs::Jobs,
    reference,
    requests::Checks,
    rules_tab::RulesTab,
    run_pane::RunPane,
    state::{Action, Tab},
    task_result,
};
use crate::{
    editor::{
        completion::lesson_link,
        files_menu,
        frame::{Playback, Player},
        languages,
    },
    platform::focus,
    widgets::{controls::tab_keys::neighbour, rich_text::rich},
};

/// Renders the title, the goal and the main button. `menu` is the Files menu.
pub(super) fn header(state: &Store, jobs: &Jobs, menu: Html) -> Html {
    let solution = state.own();
    let lesson = state.task().and_then(|task| Lesson::numbered(task.number));
    let goal = state.checklist().map(|checklist| checklist.goal.as_str());

    let onsubmit = on_submit(state, jobs, |jobs, state| jobs.judge(state, Checks::Usual));
    let label = if state.shows_answer { "Check the model answer" } else { "Check my solution" };

    html! {
        <header class="task-head">
            <div class="task-title">
                <h2>{ state.title() }</h2>
                { lesson.map(lesson_link) }
                if solution.is_some_and(|it| it.metadata.passed) {
                    <span class="task-passed" title="A version of your solution has passed every check. Check it again to see any warnings">
                        { "✓ Solved" }
                    </span>
                }
            </div>
            <div class="task-goal">{ goal.map(rich) }</div>
            <div class="text-bar">
                { files_menu::status(if state.is_read_only() { None } else { solution }) }
                { state.slot().map(|slot| languages::selector(languages::Entry::Program(slot))) }
                { files_menu::button() }
                { menu }
                if state.task().is_some() {
                    <form {onsubmit}>{ start_button(state, label) }</form>
                }
            </div>
        </header>
    }
}

/// Renders the tabs and the content of the selected one. `variables` goes below the run.
pub(super) fn pane(state: &Store, jobs: &Jobs, player: Option<&Player>, variables: Html) -> Html {
    // A panel is hidden rather than removed, so that it keeps its hints and its open folds.
    let panel = |tab: Tab, content: Html| {
        html! {
            <div id={format!("{}-panel", tab.id())} class="task-panel" role="tabpanel" tabindex="0"
                aria-labelledby={tab.id()} hidden={tab != state.tab}>{ content }</div>
        }
    };

    let rules = html! {
        if let Some(task) = state.task() {
            <RulesTab state={state.clone()} task={task.clone()} jobs={jobs.clone()} />
        }
    };
    let run = html! {
        if state.tab == Tab::Run {
            <div class="task-run">
                <RunPane state={state.clone()} player={player.cloned()} jobs={jobs.clone()} />
                { variables }
            </div>
            if let Some(player) = player.cloned() {
                <Playback ..player />
            }
        }
    };
    let api = html! {
        if let Some((task, language)) = state.task().zip(state.language()) {
            { reference::of_task(task, language) }
        }
    };

    html! {
        <section class="task-pane" aria-label="Check">
            <div class="task-tabs">{ tabs(state, jobs) }{ checklist::count(state) }</div>
            { panel(Tab::Rules, rules) }
            { panel(Tab::Run, run) }
            { panel(Tab::Api, api) }
            <div class="task-status" role="status">{ task_result::status(state) }</div>
        </section>
    }
}

/// Renders the tabs. Choosing Run starts a run if there is none to show.
fn tabs(state: &Store, jobs: &Jobs) -> Html {
    let chosen = state.tab;
    let (state, jobs) = (state.clone(), jobs.clone());
    let show = Callback::from(move |tab: Tab| {
        state.dispatch(Action::ShowTab(tab));
        if tab == Tab::Run && state.played.is_none() && state.running.is_none() {
            jobs.run(&state, None);
        }
    });

    let on_key = show.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(tab) = neighbour(&Tab::ALL, chosen, &event.key()) {
            event.prevent_default();
            focus::give_first(&format!("#{}", tab.id()));
            on_key.emit(tab);
        }
    };

    html! {
        <div class="tabs" role="tablist" aria-label="Panels" {onkeydown}>
            for tab in Tab::ALL {
                <button type="button" id={tab.id()} class="tab" role="tab" aria-controls={format!("{}-panel", tab.id())}
                    aria-selected={(tab == chosen).to_string()} tabindex={if tab == chosen { "0" } else { "-1" }}
                    onclick={show.reform(move |_| tab)}>{ tab.name() }</button>
            }
        </div>
    }
}
