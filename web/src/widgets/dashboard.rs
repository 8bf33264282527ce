//! The fault buttons above the network view, and the faults of the run.

use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

use super::{
    lazy::{Lazy, lazy},
    menu::MessageMenuProps,
};
use crate::run::{
    diagram::round,
    model::at_cursor::AtCursor,
    store::{Action, Dispatch, FaultButton, MenuRequest, MessageFault, Selection},
};

/// Renders the fault buttons, and a chip for each fault of the run.
pub fn dashboard(at: &Rc<AtCursor>, dispatch: &Dispatch) -> Html {
    html! {
        <section class="dashboard" aria-label="Faults">
            <h2>{ "Break it" }</h2>
            <Faults at={at.clone()} dispatch={dispatch.clone()} />
            { lazy(Lazy::FaultChips(at.run.clone(), dispatch.clone())) }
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
            <FaultButtons pressed={*pressed} on_press={on_press.clone()} dispatch={dispatch.clone()} />
            if let Some(fault) = *pressed { { menu(fault) } }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct FaultButtonsProps {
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
    html! {
        <div class="fault-buttons" role="group" aria-label="Inject a fault">
            { for [FaultButton::Crash, FaultButton::Partition].map(of_process) }
            { for MessageFault::ALL.map(of_message) }
        </div>
    }
}
