//! Describes the selection and offers a button that opens its menu.

use coordinator_engine::{
    event::{Loss, MessageId},
    snapshot::Snapshot,
    trace::Fate,
};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::{
    run::{
        model::{at_cursor::AtCursor, labels, run::Run},
        store::{Dispatch, MenuRequest, Selection, ViewChange},
    },
    widgets::controls::{
        icon::{Icon, IconButton},
        step_links::with_steps,
    },
};

/// Renders the selection and its menu button.
pub(crate) fn selection_strip(at: &AtCursor, selection: Selection, dispatch: &Dispatch) -> Html {
    let Some(words) = describe(&at.run, &at.snapshot, selection) else {
        return html! {};
    };

    let open = {
        let (dispatch, target) = (dispatch.clone(), selection);
        Callback::from(move |event: MouseEvent| {
            let button = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            let (x, y) = button.map_or((0, 0), |button| lower_edge(&button));
            dispatch.dispatch(ViewChange::OpenMenu(MenuRequest::new(target, x, y)));
        })
    };
    let close = {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(ViewChange::Select(Selection::None)))
    };

    html! {
        <div class="selection">
            <p>{ with_steps(&words, dispatch) }</p>
            <button type="button" aria-haspopup="menu" onclick={open}>{ "Actions…" }</button>
            <IconButton icon={Icon::Cross} name="Deselect" hint="Esc" onclick={close} />
        </div>
    }
}

/// Returns the position at which an element's menu opens.
fn lower_edge(element: &Element) -> (i32, i32) {
    let edges = element.get_bounding_client_rect();
    #[expect(clippy::cast_possible_truncation, reason = "a place in a window is small")]
    let place = (edges.left() as i32, edges.bottom() as i32);
    place
}

fn describe(run: &Run, snapshot: &Snapshot, selection: Selection) -> Option<String> {
    let setup = &run.trace.setup;
    Some(match selection {
        Selection::None => return None,
        Selection::Process(id) => {
            let view = snapshot.processes.get(id.index())?;
            let up = if view.up { "" } else { ", down" };
            let family = run.scenario().info().family;
            let outcome_status =
                labels::outcome_status(setup, id, view.status.outcome_status, family);
            let outcome_status = outcome_status.map_or_default(|status| format!(", {status}"));
            format!("{}: {}{outcome_status}{up}", setup.display_name(id), view.status.state)
        }
        Selection::Message(id) => message(run, id)?,
        Selection::Link(a, b) => {
            let (there, back) = (snapshot.connected(a, b), snapshot.connected(b, a));
            let state = match (there, back) {
                (true, true) => "open both ways",
                (false, false) => "cut both ways",
                _ => "cut one way",
            };
            format!(
                "The link between {} and {}: {state}",
                setup.display_name(a),
                setup.display_name(b)
            )
        }
    })
}

fn message(run: &Run, id: MessageId) -> Option<String> {
    let message = run.trace.messages.get(id.index())?;
    let setup = &run.trace.setup;
    let fate = match message.fate {
        Fate::InFlight => "never arrives in this run".to_owned(),
        Fate::Received(step) => format!("received in step {}", step + 1),
        Fate::Lost(step, why) => {
            let why = match why {
                Loss::Dropped => "dropped",
                Loss::Cut => "the network link was cut",
                Loss::ReceiverDown => "the receiver was down",
            };
            format!("lost in step {}: {why}", step + 1)
        }
    };

    let (from, to) = (setup.display_name(message.from), setup.display_name(message.to));
    let remark = if message.is_uncounted() { ", not counted" } else { "" };
    Some(format!(
        "{} from {from} to {to}: sent in step {}, {fate}{remark}",
        labels::message_with_name(setup, &message.name),
        message.sent_in + 1
    ))
}
