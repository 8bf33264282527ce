//! The selection and the edge of the future, drawn above the diagram.

use coordinator_protocols::protocol::ProcessId;
use yew::prelude::*;

use super::drawing;
use crate::run::{diagram::space_time::Picture, store::Selection};

/// Highlights a process's lane, both lanes of a link, or a message's arrow.
pub(super) fn highlight(picture: &Picture, selection: Selection) -> Html {
    let diagram = &picture.diagram;
    let lane = |id: ProcessId| {
        let lane = diagram.lane(id);
        let style = format!("top:{}px;height:{}px", lane.start, lane.len());
        html! { <div class="st-picked-lane" {style}></div> }
    };
    match selection {
        Selection::None => html! {},
        Selection::Process(id) => lane(id),
        Selection::Link(a, b) => html! { <>{ lane(a) }{ lane(b) }</> },
        Selection::Message(id) => drawing(
            "st-over st-picked",
            &diagram.messages(&(0..diagram.width()), |message| message == id),
        ),
    }
}

/// Shades the labels of future events that start to the left of the cursor, so that only past
/// events stand out.
pub(crate) fn just_now(picture: &Picture, cursor: u32) -> Html {
    html! {
        <svg class="st st-over" aria-hidden="true">
            <path class="st-veil" d={picture.diagram.pending(cursor)} />
        </svg>
    }
}
