//! Draws costs against the number of participants, for Play's panel and for Compare.

use yew::prelude::*;

use crate::run::diagram::{
    Point, Rect, Size,
    chart::{Axes, spread_above},
};

/// The styles, bundled with this code to keep them out of the first load.
pub(crate) const STYLE: &str = include_str!("plot.css");

/// A line chart.
pub(crate) struct Chart {
    /// The text alternative.
    pub(crate) label: String,
    pub(crate) size: Size,
    /// The area of the lines, without the margins for labels.
    pub(crate) plot: Rect,
    /// The font size.
    pub(crate) text: i32,
    /// The numbers of participants at the left and right edges.
    pub(crate) range: (u32, u32),
    /// The numbers of participants that the axis labels.
    pub(crate) marks: Vec<u32>,
    /// The name of that axis, if there is room for it.
    pub(crate) axis_name: Option<&'static str>,
    pub(crate) lines: Vec<Line>,
    pub(crate) marker: Option<Marker>,
}

/// One line, with its simulated points.
pub(crate) struct Line {
    pub(crate) label: Html,
    pub(crate) class: Option<&'static str>,
    /// The dash pattern.
    pub(crate) dashes: &'static str,
    /// The values by number of participants, with gaps for missing ones.
    pub(crate) values: Vec<(u32, Option<u32>)>,
    pub(crate) dots: Vec<(u32, u32)>,
}

/// The selected number of participants.
pub(crate) struct Marker {
    pub(crate) number: u32,
    pub(crate) label: Option<String>,
    /// The cost of the open run.
    pub(crate) value: Option<u32>,
}

impl Line {
    fn known(&self) -> impl Iterator<Item = (u32, u32)> {
        self.values.iter().filter_map(|(number, value)| Some((*number, (*value)?)))
    }

    /// Returns the point beside which the label stands.
    fn end(&self) -> Option<(u32, u32)> {
        self.known().last().or_else(|| self.dots.last().copied())
    }
}

impl Chart {
    /// Renders the chart as an image.
    pub(crate) fn view(&self) -> Html {
        let axes = self.axes();
        let ends: Vec<(&Line, Point)> =
            self.lines.iter().filter_map(|line| Some((line, self.at(axes, line.end()?)))).collect();
        let heights: Vec<i32> = ends.iter().map(|(_, end)| end.y + self.baseline()).collect();
        let heights = spread_above(&heights, self.plot.bottom(), self.text * 6 / 5);

        html! {
            <svg role="img" aria-label={self.label.clone()} font-size={self.text.to_string()}
                viewBox={format!("0 0 {} {}", self.size.width, self.size.height)}>
                { self.frame(axes) }
                { self.marker.as_ref().map(|marker| self.rule(axes, marker)) }
                for ((line, end), y) in ends.into_iter().zip(heights) {
                    { self.line(axes, line, Point { x: end.x + 10, y }) }
                }
                { self.marker.as_ref().and_then(|marker| self.diamond(axes, marker)) }
            </svg>
        }
    }

    fn axes(&self) -> Axes {
        let points = self.lines.iter().flat_map(|line| line.known().chain(line.dots.clone()));
        let marked = self.marker.as_ref().and_then(|marker| marker.value);
        let values = points.map(|(_, value)| value).chain(marked);
        Axes::holding([(self.range.1 - self.range.0, values.max().unwrap_or(0))])
    }

    fn at(&self, axes: Axes, (number, value): (u32, u32)) -> Point {
        axes.within(self.plot, (number.saturating_sub(self.range.0), value))
    }

    /// Returns the distance from the middle of a text to its baseline.
    const fn baseline(&self) -> i32 {
        self.text * 2 / 5
    }

    fn line(&self, axes: Axes, line: &Line, label: Point) -> Html {
        let shifted = |&(number, value): &(u32, _)| (number.saturating_sub(self.range.0), value);
        let path = axes.path_within(self.plot, line.values.iter().map(shifted));
        html! {
            <g class={classes!("chart-line", line.class)}>
                <path d={path} stroke-dasharray={line.dashes} />
                <text x={label.x.to_string()} y={label.y.to_string()}>{ line.label.clone() }</text>
                for dot in line.dots.iter().map(|dot| self.at(axes, *dot)) {
                    <circle cx={dot.x.to_string()} cy={dot.y.to_string()} r="5" />
                }
            </g>
        }
    }

    /// Renders the vertical line at the selected number of participants.
    fn rule(&self, axes: Axes, marker: &Marker) -> Html {
        let x = self.at(axes, (marker.number, 0)).x;
        // In the right half, put the label left of the line, so that it does not overlap the names
        // of the curves.
        let is_left = x < self.plot.center().x;
        let (beside, anchor) = if is_left { (x + 8, "start") } else { (x - 8, "end") };

        html! {
            <g class="chart-here">
                <path d={format!("M{x} {}V{}", self.plot.y, self.plot.bottom())} />
                if let Some(label) = &marker.label {
                    <text x={beside.to_string()} y={(self.plot.y + 14).to_string()} text-anchor={anchor}>{ label }</text>
                }
            </g>
        }
    }

    fn diamond(&self, axes: Axes, marker: &Marker) -> Option<Html> {
        let Point { x, y } = self.at(axes, (marker.number, marker.value?));
        Some(
            html! { <path class="chart-here" d={format!("M{x} {}l11 11l-11 11l-11 -11z", y - 11)} /> },
        )
    }

    /// Renders the axes and their labels.
    fn frame(&self, axes: Axes) -> Html {
        let plot = self.plot;
        let height = |value| self.at(axes, (0, value)).y;
        let below = |lines: i32| (plot.bottom() + lines * self.text * 7 / 5).to_string();
        html! {
            <g class="chart-frame">
                for value in axes.ticks() {
                    <path d={format!("M{} {}h{}", plot.x, height(value), plot.size.width)} />
                    <text x={(plot.x - 10).to_string()} y={(height(value) + self.baseline()).to_string()}
                        text-anchor="end">{ value }</text>
                }
                for number in &self.marks {
                    <text x={self.at(axes, (*number, 0)).x.to_string()} y={below(1)} text-anchor="middle">{ *number }</text>
                }
                if let Some(name) = self.axis_name {
                    <text x={plot.right().to_string()} y={below(2)} text-anchor="end">{ name }</text>
                }
            </g>
        }
    }
}
