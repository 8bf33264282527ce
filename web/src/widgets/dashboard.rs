//! The counters and fault buttons beside the network view.

use std::rc::Rc;

use coordinator_core::protocol::Convention;
use web_sys::Element;
use yew::prelude::*;

use super::counters::Counters;
use crate::run::{
    diagram::round,
    model::at_cursor::AtCursor,
    store::{Action, Dispatch, FaultButton, MenuRequest, Selection},
};

/// Renders the live counters above the fault buttons.
pub fn dashboard(at: &Rc<AtCursor>, convention: Convention, dispatch: &Dispatch) -> Html {
    html! {
        <section class="dashboard" aria-label="Counters and faults">
            <Counters at={at.clone()} {convention} />
            <FaultButtons dispatch={dispatch.clone()} />
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct FaultButtonsProps {
    dispatch: Dispatch,
}

/// A separate component, so that playback does not render it again.
#[component]
fn FaultButtons(props: &FaultButtonsProps) -> Html {
    let button = |button: FaultButton| {
        let dispatch = props.dispatch.clone();
        let onclick = move |event: MouseEvent| {
            let bounds = event.target_unchecked_into::<Element>().get_bounding_client_rect();
            let (x, y) = (round(bounds.left()), round(bounds.bottom()));
            let request = MenuRequest { target: Selection::None, x, y };
            dispatch.dispatch(Action::OpenFaultMenu(button, request));
        };
        html! { <button type="button" aria-haspopup="menu" title={button.title()} {onclick}>{ button.name() }</button> }
    };
    html! {
        <div class="fault-buttons" role="group" aria-label="Inject a fault">
            <span aria-hidden="true">{ "Break it" }</span>
            { for FaultButton::ALL.map(button) }
        </div>
    }
}
