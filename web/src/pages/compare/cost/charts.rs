//! The chart of messages by participants.

use std::rc::Rc;

use yew::prelude::*;

use super::colour;
use crate::{
    hooks::use_element_size::use_element_size,
    routes::compare::cost::{FEWEST, MOST},
    run::{
        diagram::{Rect, Size},
        model::commit_cost::{Growth, Row},
    },
    widgets::panels::cost_chart::lines::{self, Chart, Line, Marker},
};

const GROWTH: &str = "Messages, as databases are added";
const GROWTH_WITHOUT_ACKS: &str = "Messages before the ACKs, as databases are added";
/// The most participants on the chart while few are selected, so that the lines stay apart.
const FEW: u32 = 10;
/// The narrowest chart that has room for the full names.
const WIDE: i32 = 480;

#[derive(PartialEq, Properties)]
pub(super) struct GrowthChartProps {
    pub(super) participants: u8,
    pub(super) rows: Rc<Vec<Row>>,
    pub(super) curves: Rc<Vec<Growth>>,
}

/// Renders the chart at the size of its box, so that its text is never scaled.
#[component]
pub(super) fn GrowthChart(props: &GrowthChartProps) -> Html {
    let area = use_node_ref();
    let size = use_element_size(&area, || Size { width: 600, height: 220 });
    let is_wide = size.width >= WIDE;
    let names = if is_wide { 186 } else { 72 };
    let plot = Size { width: size.width - 40 - names, height: size.height - 34 };

    let number = u32::from(props.participants);
    let range = (FEWEST.into(), if number <= FEW { FEW } else { MOST.into() });
    let is_apart = |edge: &u32| edge.abs_diff(number) * 12 > range.1 - range.0;
    let line = |curve: &Growth| {
        let contender = curve.contender;
        let cost =
            props.rows.iter().find(|row| row.contender == contender).and_then(|row| row.cost);
        let points = curve.points.iter().filter(|(size, _)| *size <= range.1);
        Line {
            label: html! { if is_wide { { contender.name } } else { { contender.short_name } } },
            class: Some(colour(contender)),
            dashes: dashes(curve),
            values: points.map(|(size, messages)| (*size, Some(messages.leading))).collect(),
            dots: cost.map(|cost| (number, cost.messages.leading)).into_iter().collect(),
        }
    };

    let mut costs = props.rows.iter().filter_map(|row| row.cost);
    let omits_acks = costs.any(|cost| cost.messages.closing > 0);
    let title = if omits_acks { GROWTH_WITHOUT_ACKS } else { GROWTH };
    let chart = Chart {
        label: format!("{title}. The table above gives each line’s value at the chosen size."),
        size,
        plot: Rect { x: 40, y: 10, size: plot },
        text: 14,
        range,
        marks: [range.0, range.1].into_iter().filter(is_apart).chain([number]).collect(),
        axis_name: None,
        lines: props.curves.iter().map(line).collect(),
        marker: Some(Marker { number, label: None, value: None }),
    };
    html! {
        <section class="chart" aria-labelledby="cost-growth">
            <style>{ lines::STYLE }</style>
            <h3 id="cost-growth">{ title }</h3>
            <div ref={area} class="cost-plot">{ chart.view() }</div>
        </section>
    }
}

/// Returns the dash pattern that tells a variant from its protocol, whose colour it has.
fn dashes(curve: &Growth) -> &'static str {
    match curve.contender.variant {
        "2pc-pc" => "2 4",
        _ if curve.contender.is_optional() => "8 5",
        _ => "",
    }
}
