//! The report above the sheet, which says what a changed rule or a mistake does to the run.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_explain::rule_sheet::Demonstration;
use yew::prelude::*;

use crate::{
    hooks::use_focus_rescued::use_focus_rescued,
    platform::{focus, media::reduced_motion},
    run::{
        model::{history::History, run::Run},
        store::{Dispatch, Edit, RuleReport, State, Trail, ViewChange},
    },
    widgets::window::{is_wide, show_picture},
};

/// Renders the report.
pub(super) fn report(state: &State, dispatch: &Dispatch) -> Html {
    let previous = state.before_rule_change().cloned();
    let origin = state.detour.as_ref().map(|detour| detour.origin.clone());
    html! { <Report run={state.run.clone()} {previous} {origin} history={state.history.clone()} dispatch={dispatch.clone()} /> }
}

#[derive(PartialEq, Properties)]
struct ReportProps {
    run: Rc<Run>,
    /// The run before the user's last change, if that changed the rules.
    previous: Option<Rc<Run>>,
    /// The user's own run, if they have left it to see this one.
    origin: Option<Rc<Run>>,
    history: Rc<History>,
    dispatch: Dispatch,
}

#[component]
fn Report(props: &ReportProps) -> Html {
    let ReportProps { run, previous, origin, history, dispatch } = props;
    let report = use_memo((run.clone(), previous.clone(), history.clone()), |_| {
        RuleReport::of(run, previous.as_deref(), &Trail::of(run, history))
    });
    let report = (*report).as_ref();
    let other_settings = use_memo((run.clone(), origin.clone()), |_| {
        let shown = Demonstration::of(&origin.as_ref()?.trace)?;
        if shown.scenario == *run.scenario() { shown.notice } else { None }
    });

    // Each button disappears when it is pressed.
    let home = use_node_ref();
    let presses = use_state(|| 0_u32);
    use_focus_rescued(&home, *presses);
    let onclick = move |_| presses.set(presses.wrapping_add(1));

    let has_mistake = run.scenario().protocol.makes_mistake(run.scenario().options);
    html! {
        <div ref={home} class={classes!("rule-report", has_mistake.then_some("is-mistake"))} tabindex="-1">
            <p aria-live="polite">
                if let Some(report) = report {
                    <b>{ &report.headline }</b>{ " " }{ &report.details }
                }
                if let Some(sentence) = &*other_settings {
                    { " " }{ sentence }
                }
            </p>
            <div {onclick}>
                if origin.is_some() {
                    <button type="button" class="plain" onclick={dispatch.on_click(Edit::Return)}>{ "Back to your run" }</button>
                } else if let Some(shown) = report.and_then(|report| report.demonstration.clone()) {
                    <button type="button" class="primary" onclick={watch(shown, dispatch)}>{ "Watch it break" }</button>
                }
                if let Some(href) = report.and_then(|report| report.side_by_side.clone()) {
                    <a {href}>{ "Side by side" }</a>
                }
                if previous.is_some() && origin.is_none() {
                    <button type="button" class="plain" onclick={dispatch.on_click(Edit::Undo)}>{ "Undo" }</button>
                }
            </div>
        </div>
    }
}

/// Returns the click handler that plays a run in which the mistake does harm.
fn watch(shown: Demonstration, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        // If the focus were rescued from the button later, that would scroll the picture away again.
        focus::give_first(".rule-report");
        let link = Link::new(shown.scenario.clone()).into();
        dispatch.dispatch(Edit::Detour { link, play: !reduced_motion(), twins: None });
        show_picture();

        // On a phone, the report has now left the screen.
        if let Some(sentence) = &shown.notice
            && !is_wide()
        {
            dispatch.dispatch(ViewChange::Say(sentence.as_str().into()));
        }
    })
}
