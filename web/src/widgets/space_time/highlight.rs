//! The selection and the current step, drawn above the diagram.

use coordinator_core::protocol::ProcessId;
use yew::prelude::*;

use super::chunk::{head, mark};
use crate::run::{
    diagram::{
        arrows::{Arrow, Ending},
        space_time::Picture,
    },
    store::Selection,
};

/// Highlights a process's lane, both lanes of a link, or a message's arrow.
pub(super) fn highlight(picture: &Picture, selection: Selection) -> Html {
    match selection {
        Selection::None => html! {},
        Selection::Process(id) => lane(picture, id),
        Selection::Link(a, b) => html! { <>{ lane(picture, a) }{ lane(picture, b) }</> },
        Selection::Message(id) => {
            let Some(arrow) = picture.arrows.get(id.index()) else {
                return html! {};
            };
            html! {
                <svg class="st-chunk st-picked" width="1" height="1" aria-hidden="true">
                    { strong_arrow(arrow) }
                </svg>
            }
        }
    }
}

/// Renders a highlighted arrow with its label.
pub(crate) fn strong_arrow(arrow: &Arrow) -> Html {
    let (from, to) = (arrow.from, arrow.to);
    html! {
        <g class="st-strong">
            <path class="st-picked-arrow"
                d={format!("M{} {}L{} {}", from.x, from.y, to.x, to.y)} />
            if arrow.ending == Ending::Arrow {
                <path class="st-picked-arrow" d={head(from, to)} />
            }
            if let Some(spot) = arrow.label {
                <text x={spot.x.to_string()} y={(spot.y + 3).to_string()}>{ &*arrow.name }</text>
            }
        </g>
    }
}

/// Renders the last step's marks on top, so that the shading of future steps does not cover them.
pub(crate) fn just_now(picture: &Picture, cursor: u32) -> Html {
    html! {
        <svg class="st-chunk" width="1" height="1" aria-hidden="true">
            { for picture.marks_at(cursor).iter().map(mark) }
        </svg>
    }
}

fn lane(picture: &Picture, id: ProcessId) -> Html {
    let top = picture.lanes.y(id) - picture.lanes.pitch / 2;
    let style = format!("top:{top}px;height:{}px", picture.lanes.pitch);
    html! { <div class="st-picked-lane" {style}></div> }
}
