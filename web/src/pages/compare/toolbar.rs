//! The controls above the panes, which change the faults, N and the protocols of all runs.

use yew::prelude::*;

use super::{
    chips::SharedFaults,
    controls::drop_down,
    examples, name_of,
    state::{Action, State},
};
use crate::{
    hooks::use_popover_open::use_held_while_open,
    platform::{dialog, focus},
    run::{
        diagram::round,
        model::vote::Words,
        store::{Action as RunAction, Dispatch, FaultButton, MenuRequest, Selection, ViewChange},
    },
    widgets::{dashboard::offered_buttons, system_row::size_field},
};

/// The ids of the popovers.
const FAULTS: &str = "break-it";
const EXAMPLES: &str = "comparisons";

/// Renders the toolbar.
pub(super) fn toolbar(state: &UseReducerHandle<State>, in_all: &Dispatch) -> Html {
    let dispatcher = state.dispatcher();
    let dispatch = Callback::from(move |action| dispatcher.dispatch(action));
    let count = state.panes[state.lineup.source()].state.run.trace.setup.participants;
    let sizes = state.lineup.sizes().into_inner();
    let examples =
        html! { <div onclick={|_| dialog::close_popover(EXAMPLES)}>{ examples::links() }</div> };

    html! {
        <div class="compare-tools">
            { fault_controls(state) }
            <div class="system">
                { size_field(count, sizes, "participant", &dispatch.reform(Action::Resize), &in_all.complaints()) }
            </div>
            { drop_down(EXAMPLES, "Examples", examples) }
            <button type="button" aria-label="Add a protocol" disabled={!state.lineup.can_grow()}
                onclick={dispatch.reform(|_| Action::Add)}>{ "Add" }<span class="wide-only">{ " a protocol" }</span></button>
        </div>
    }
}

/// Renders the controls that add and remove faults.
pub(super) fn fault_controls(state: &UseReducerHandle<State>) -> Html {
    html! { <><BreakIt state={state.clone()} /><SharedFaults state={state.clone()} /></> }
}

#[derive(PartialEq, Properties)]
struct BreakItProps {
    state: UseReducerHandle<State>,
}

/// Renders the list of Play's fault buttons. Each opens its menu in the pane that was last used.
#[component]
fn BreakIt(BreakItProps { state }: &BreakItProps) -> Html {
    let place = state.front;
    let pane = &state.panes[place];
    let run = &pane.state.run;

    let dispatch = state.dispatcher();
    let in_pane = Callback::from(move |action| dispatch.dispatch(Action::In(place, action)));
    use_held_while_open(FAULTS, pane.state.cursor, &Dispatch::Pane(in_pane));

    let entry = |button: FaultButton| {
        let dispatch = state.dispatcher();
        let onclick = move |_| open_menu(button, place, &dispatch);
        let name = if button == FaultButton::Vote { Words::of(run).button } else { button.title() };
        html! { <li><button type="button" aria-haspopup="menu" {onclick}>{ name }</button></li> }
    };
    let kinds = html! {
        <>
            <ul>{ for offered_buttons(run, &pane.state.rules).map(entry) }</ul>
            <p class="about">{ format!("You choose the fault in {}, and the other protocols get it too if it fits them.", name_of(pane)) }</p>
        </>
    };
    html! { <div class="fault-buttons">{ drop_down(FAULTS, "Break it", kinds) }</div> }
}

/// Replaces the list with the menu of one kind of fault.
fn open_menu(button: FaultButton, place: usize, dispatch: &UseReducerDispatcher<State>) {
    dialog::close_popover(FAULTS);
    // The menu returns the focus to the element that has it now.
    focus::give_first(".fault-buttons > button");
    let Some(opener) = focus::active() else { return };

    // A message is chosen in the network view.
    if button.message_fault().is_some() {
        dispatch.dispatch(Action::Diagram(false));
    }
    let bounds = opener.get_bounding_client_rect();
    let request = MenuRequest::new(Selection::None, round(bounds.left()), round(bounds.bottom()));
    dispatch
        .dispatch(Action::In(place, RunAction::View(ViewChange::OpenFaultMenu(button, request))));
}
