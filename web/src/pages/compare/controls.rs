//! The header and playback bar of the side-by-side view.

use coordinator_explain::compare::Lock;
use wasm_bindgen::JsCast;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    showing::Showing,
    state::{Action, State},
};
use crate::{
    platform::focus,
    routes::theme::Theme,
    run::store::{Action as RunAction, Dispatch, Edit, Move},
    widgets::controls::{
        exports::{files, present_button, presenting},
        field::SelectField,
        files_menu::site_entries,
        header::header,
        icon::{Icon, IconButton, icon},
        screens::screens,
        transport::{buttons, stepper},
    },
};

/// Renders the header. The narrow layout has its rarer tools in a menu.
pub(super) fn top_bar(
    state: &UseReducerHandle<State>,
    theme: Theme,
    on_theme: &Callback<()>,
    in_all: &Dispatch,
) -> Html {
    let dispatch = state.dispatcher();
    let act = |action: Action| {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(action.clone()))
    };

    let menu = html! { <><ul>{ presenting(in_all) }</ul>{ site_entries(theme, on_theme) }</> };
    let tools = html! {
        <nav class="tools" aria-label="Tools">
            <IconButton icon={Icon::Undo} name="Undo" hint="Ctrl+Z"
                disabled={!state.can_undo()} onclick={act(Action::All(RunAction::Edit(Edit::Undo)))} />
            <Showing state={state.clone()} dispatch={in_all.clone()} />
            { present_button(in_all) }
            <div class="narrow-only">{ files("Present, search, help and theme", menu) }</div>
        </nav>
    };
    header(screens("Compare"), tools, theme, on_theme)
}

/// Renders the shared playback bar, with `more` at its end.
pub(super) fn transport(state: &State, in_all: &Dispatch, more: Html) -> Html {
    let ends = (state.row == 0, state.row == state.end());
    html! {
        <footer class="transport" aria-label="Playback">
            <div class="transport-row">{ buttons(state.is_playing(), ends, in_all) }{ slider(state, in_all) }</div>
            { more }
        </footer>
    }
}

/// Renders the current tick and the arrows for single steps, followed by `more`.
pub(super) fn steps(state: &State, in_all: &Dispatch, more: Html) -> Html {
    let ends = (state.row == 0, state.row == state.end());
    html! { <div class="steps">{ stepper(format!("tick {}", state.at().0), ends, in_all) }{ more }</div> }
}

/// Renders the shared slider.
fn slider(state: &State, in_all: &Dispatch) -> Html {
    let in_all = in_all.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
        if let Some(row) = input.and_then(|it| it.value().parse().ok()) {
            in_all.dispatch(RunAction::Move(Move::Seek(row)));
        }
    });

    html! {
        <div class="scrubber">
            <style>{ include_str!("slider.css") }</style>
            <input type="range" min="0" max={state.end().to_string()} step="1"
                value={state.row.to_string()} aria-label="Position in all runs"
                aria-valuetext={format!("tick {}", state.at().0)} {oninput} />
        </div>
    }
}

/// Renders the shortcuts to the sections below the panes, and the selectors for cursor
/// synchronisation and the drawing.
pub(super) fn choices(state: &UseReducerHandle<State>) -> Html {
    let locks = ["time", "phase", "fault"].map(AttrValue::from).to_vec();
    let chosen = Lock::ALL.iter().position(|it| *it == state.lock).unwrap_or(0);
    let dispatch = state.dispatcher();
    let onlock = {
        let dispatch = dispatch.clone();
        Callback::from(move |place: usize| {
            dispatch.dispatch(Action::Lock(Lock::ALL.get(place).copied().unwrap_or_default()));
        })
    };

    let drawings = ["network", "sequence"].map(AttrValue::from).to_vec();
    let ondrawing = move |place: usize| dispatch.dispatch(Action::Diagram(place == 1));

    let settings = state.batch_settings();
    let dispatch = state.dispatcher();
    let onbatch = move |_| {
        dispatch.dispatch(Action::Batch(settings));
        reveal("#many-runs");
    };

    let selectors = html! {
        <>
            <label for="drawing">{ "Show" }</label>
            <SelectField id="drawing" choices={drawings} chosen={usize::from(state.diagram)} onchange={ondrawing} />
            <label for="lock">{ "Align by" }</label>
            <SelectField id="lock" choices={locks} {chosen} onchange={onlock} />
        </>
    };
    html! {
        <div class="choices">
            <button type="button" class="plain" onclick={|_| reveal("#all-measures")}>{ "All measures" }</button>
            if !state.lineup.has_recording() {
                <button type="button" class="plain" onclick={onbatch}>{ "Many runs" }</button>
            }
            { drop_down("view-choices", "View", selectors) }
        </div>
    }
}

/// Focuses the heading of a section, unfolds that section and scrolls it to the top.
fn reveal(selector: &str) {
    let Some(heading) = focus::give_first(selector).then(focus::active).flatten() else { return };
    if let Ok(Some(section)) = heading.closest("details") {
        _ = section.set_attribute("open", "");
    }
    heading.scroll_into_view();
}

/// Renders a button and the popover that it opens.
pub(super) fn drop_down(id: &'static str, name: &'static str, content: Html) -> Html {
    html! {
        <>
            <button type="button" class="drop-down" popovertarget={id}>{ name }{ icon(Icon::Down) }</button>
            <div {id} class="popover" popover="auto">{ content }</div>
        </>
    }
}
