//! A message as an arrow and a label.

use coordinator_core::trace::Fate;
use yew::prelude::*;

use super::flight_model::FlightModel;
use crate::{
    hooks::target,
    run::{
        diagram::{Point, Size, route::Route},
        store::Selection,
    },
};

/// The least size of a label's touch target.
const TOUCH: i32 = 28;

#[derive(Clone, PartialEq, Properties)]
pub(super) struct FlightPillProps {
    pub(super) model: FlightModel,
    pub(super) font: i32,
}

/// Renders a message's label. The style sheet moves it from its sender, and on to its receiver when
/// it lands.
#[component]
pub(super) fn FlightPill(FlightPillProps { model, font }: &FlightPillProps) -> Html {
    let class = classes!(
        "flight",
        fate_class(model.fate),
        model.dot.then_some("is-dot"),
        model.selected.then_some("is-selected"),
    );

    let Size { width, height } = model.size(*font);
    let (width, height) = (width.max(TOUCH), height.max(TOUCH));
    let place =
        |point: Point| format!("translate({}px,{}px)", point.x - width / 2, point.y - height / 2);

    // Labels grow as they leave a card and shrink as they reach one, so those that share a card
    // never overlap.
    let from = place(model.route.from) + " scale(0)";
    let at = model.lands_at.map_or_else(|| place(model.at), |end| place(end) + " scale(0.4)");
    let style = format!("width:{width}px;height:{height}px;--from:{from};--at:{at}");

    html! {
        <div {class} {style} role="button" aria-haspopup="menu" aria-label={model.label.clone()}
            data-target={target::code(Selection::Message(model.id))} data-shared={(model.meanings > 1).then_some("")}
            tabindex={if model.tab_stop { "0" } else { "-1" }}>
            <span class="pill" data-mark={(!model.dot).then(|| model.mark.clone())}>
                if !model.dot { { &model.name } }
            </span>
        </div>
    }
}

/// Renders the arrows of all messages, as one path for each fate so that a large broadcast is cheap
/// to draw.
pub(super) fn arrows(flights: &[FlightModel], font: i32) -> Html {
    let group = |name: &'static str| {
        let routes = || {
            flights
                .iter()
                .filter(|flight| fate_class(flight.fate) == name)
                .map(|flight| flight.route)
        };
        let lines: String = routes().map(Route::path).collect();
        let heads: String = routes()
            .filter(|_| name == "is-delivered")
            .map(|route| route.head(font * 4 / 5))
            .collect();
        html! { <g class={name}><path class="arrow" d={lines} /><path class="arrow-head" d={heads} /></g> }
    };

    // A new key restarts the animation when the messages change.
    let key = flights.first().map(|flight| flight.key.clone()).unwrap_or_default();
    html! { <g {key} class="arrows">{ for ["is-lost", "is-flying", "is-delivered"].map(group) }</g> }
}

const fn fate_class(fate: Fate) -> &'static str {
    match fate {
        Fate::InFlight => "is-flying",
        Fate::Received(_) => "is-delivered",
        Fate::Lost(..) => "is-lost",
    }
}
