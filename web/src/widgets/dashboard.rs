//! The counters and fault buttons beside the network view.

use std::rc::Rc;

use coordinator_core::{protocol::Convention, scenario::FIRST};
use web_sys::Element;
use yew::prelude::*;

use super::{
    counters::{Counters, paxos_commit},
    lazy::{Lazy, lazy},
    menu::MessageMenuProps,
};
use crate::run::{
    diagram::round,
    model::{at_cursor::AtCursor, headline::participants},
    store::{Action, Dispatch, FaultButton, MenuRequest, MessageFault, Selection},
};

/// Renders the fault buttons and the live counters.
pub fn dashboard(at: &Rc<AtCursor>, convention: Convention, dispatch: &Dispatch) -> Html {
    html! {
        <section class="dashboard" aria-label="Counters and faults">
            <div class="side-card faults">
                <h3>{ "Break it" }</h3>
                <Faults at={at.clone()} dispatch={dispatch.clone()} />
                <p class="about">{ "Or click the coloured bar. It shows what a crash at each moment leads to." }</p>
            </div>
            if at.run.capabilities().has_costs() {
                <div class="side-card">
                    <h3>{ format!("Cost with N = {}", participants(&at.run)) }</h3>
                    <Counters at={at.clone()} {convention} />
                    if paxos_commit::applies_to(&at.run) {
                        { lazy(Lazy::PaxosCosts(at.run.clone(), convention)) }
                    }
                </div>
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct FaultsProps {
    at: Rc<AtCursor>,
    dispatch: Dispatch,
}

/// Renders the fault buttons, and the menu of the one that asks for a message.
#[component]
fn Faults(FaultsProps { at, dispatch }: &FaultsProps) -> Html {
    let pressed = use_state_eq(|| None::<MessageFault>);
    let on_press = use_callback(pressed.setter(), |fault, pressed| pressed.set(fault));
    let is_first = at.run.entry.is_some_and(|it| it.id == FIRST.id);
    let menu = |fault| {
        let seek = dispatch.clone();
        lazy(Lazy::MessageMenu(MessageMenuProps {
            at: at.clone(),
            fault,
            dispatch: dispatch.clone(),
            on_seek: Callback::from(move |cursor| seek.dispatch(Action::Seek(cursor))),
            on_close: on_press.reform(|()| None),
        }))
    };
    html! {
        <>
            <FaultButtons {is_first} pressed={*pressed} on_press={on_press.clone()} dispatch={dispatch.clone()} />
            if let Some(fault) = *pressed { { menu(fault) } }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct FaultButtonsProps {
    /// Whether the run is the first one, whose screen stays simple by leaving *Duplicate* to a message's own menu.
    is_first: bool,
    pressed: Option<MessageFault>,
    on_press: Callback<Option<MessageFault>>,
    dispatch: Dispatch,
}

/// A separate component, so that playback does not render it again.
#[component]
fn FaultButtons(props: &FaultButtonsProps) -> Html {
    let button = |name: &'static str, title: &'static str, is_open: bool, onclick: Callback<_>| {
        html! { <button key={name} type="button" aria-haspopup="menu" aria-expanded={is_open.then_some("true")} {title} {onclick}>{ name }</button> }
    };
    let of_process = |it: FaultButton| {
        let dispatch = props.dispatch.clone();
        let onclick = move |event: MouseEvent| {
            let bounds = event.target_unchecked_into::<Element>().get_bounding_client_rect();
            let (x, y) = (round(bounds.left()), round(bounds.bottom()));
            let request = MenuRequest { target: Selection::None, x, y };
            dispatch.dispatch(Action::OpenFaultMenu(it, request));
        };
        button(it.name(), it.title(), false, onclick.into())
    };
    let of_message = |it: MessageFault| {
        let (dispatch, on_press) = (props.dispatch.clone(), props.on_press.clone());
        let is_open = props.pressed == Some(it);
        let onclick = move |_: MouseEvent| {
            dispatch.dispatch(Action::Pause);
            on_press.emit((!is_open).then_some(it));
        };
        button(it.name(), it.title(), is_open, onclick.into())
    };
    let is_offered = |it: &MessageFault| !props.is_first || *it != MessageFault::Duplicate;
    html! {
        <div class="fault-buttons" role="group" aria-label="Inject a fault">
            { for [FaultButton::Crash, FaultButton::Partition].map(of_process) }
            { for MessageFault::ALL.into_iter().filter(is_offered).map(of_message) }
        </div>
    }
}
