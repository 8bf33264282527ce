//! Messages as arrows and labels.

use yew::prelude::*;

use super::{
    flight_model::{FlightModel, Flights},
    wires::Status,
};
use crate::{
    hooks::target,
    run::{
        diagram::{Point, Size},
        store::Selection,
    },
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct FlightPillProps {
    pub(super) model: FlightModel,
    pub(super) selected: bool,
    pub(super) tab_stop: bool,
}

/// Renders a label. The style sheet moves it from its sender, and on to its receiver when it lands.
#[component]
pub(super) fn FlightPill(FlightPillProps { model, selected, tab_stop }: &FlightPillProps) -> Html {
    let FlightModel { messages, text, .. } = model;
    let class = classes!(
        "flight",
        model.status.class(),
        model.is_light.then_some("is-uncounted"),
        text.is_dot().then_some("is-dot"),
        selected.then_some("is-selected"),
    );

    let Size { width, height } = model.place.size;
    let place =
        |point: Point| format!("translate({}px,{}px)", point.x - width / 2, point.y - height / 2);

    // Labels grow as they leave a card and shrink as they reach one, so those that share a card
    // never overlap.
    let from = place(model.from) + " scale(0)";
    let at = model
        .lands_at
        .map_or_else(|| place(model.place.center()), |end| place(end) + " scale(0.4)");
    let style = format!("width:{width}px;height:{height}px;--from:{from};--at:{at}");

    html! {
        <div {class} {style} role="button" aria-haspopup="menu" aria-label={model.spoken.clone()}
            data-target={target::code(Selection::Message(messages[0]))}
            data-shared={(messages.len() > 1).then(|| target::list(messages))}
            tabindex={if *tab_stop { "0" } else { "-1" }}>
            <span class="pill" data-mark={text.mark.clone()}>{ &text.name }</span>
        </div>
    }
}

/// Renders the arrows. Those of one state are one path, so that a large broadcast is cheap to draw.
pub(super) fn arrows(flights: &Flights, font: i32) -> Html {
    let of = |status| flights.arrows.iter().filter(move |arrow| arrow.status == status);
    let group = |status: Status, is_light: bool| {
        let arrows = || of(status).filter(|arrow| arrow.is_light == is_light);
        let class = classes!(status.class(), is_light.then_some("is-uncounted"));
        let lines: String = arrows().map(|arrow| arrow.route.path()).collect();
        let pointed = arrows().filter(|arrow| arrow.has_head);
        let heads: String = pointed.map(|arrow| arrow.route.head(font * 4 / 5)).collect();
        html! { <g {class}><path class="arrow" d={lines} /><path class="arrow-head" d={heads} /></g> }
    };

    let intended: String = flights.intended.iter().map(|route| route.path()).collect();
    let aims: String = flights.intended.iter().map(|route| route.head(font * 2 / 3)).collect();

    // A new key restarts the animation when the messages change.
    let key = flights.labels.first().map_or_default(|label| label.key.clone());
    html! {
        <g {key} class="arrows">
            <g class="is-intended"><path class="arrow" d={intended} /><path class="arrow-head" d={aims} /></g>
            // Each dashed line hides what is under it, because dashes that overlap would look like
            // the solid wall of a partition.
            <g class="is-lost">
                for d in of(Status::Lost).map(|arrow| arrow.route.path()) {
                    <path class="arrow arrow-ground" d={d.clone()} /><path class="arrow" {d} />
                }
            </g>
            for status in [Status::Delivered, Status::Flying] {
                { group(status, false) }
                if of(status).any(|arrow| arrow.is_light) {
                    { group(status, true) }
                }
            }
        </g>
    }
}
