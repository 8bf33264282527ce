//! Renders the cost chart, its legend and its data table.

use std::rc::Rc;

use coordinator_engine::{analysis::formulas::are_derived, scenario::Draft};
use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, WorkOutcome},
};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use super::lines::{Chart, Line, Marker};
use crate::{
    routes::variants::offered_for,
    run::{
        diagram::chart::{PLOT, SIZE},
        model::{
            cost_curves::{Curve, MOST, Question, SIMULATED, line_names, simulated_with},
            run::Run,
        },
    },
    widgets::controls::term::{of_variant, term},
};

/// The dash patterns, so that lines differ by more than colour.
const DASHES: [&str; 8] =
    ["", "14 6", "4 6", "20 6 4 6", "28 8", "10 4 2 4 2 4", "2 10", "16 4 6 4"];
/// The pause between simulations, which lets the page render a frame.
const PAUSE_MS: u32 = 16;

#[derive(Clone, PartialEq, Properties)]
pub(super) struct PlotProps {
    pub(super) question: Question,
    pub(super) run: Rc<Run>,
}

/// The simulated costs by curve and participant count, filled in incrementally.
type Points = Vec<Option<u32>>;

/// Renders the chart for the given settings.
#[component]
pub(super) fn Plot(props: &PlotProps) -> Html {
    let PlotProps { question, run } = props;
    let curves = use_memo(*question, |question| question.curves());
    let points = use_simulated(*question, &curves, &SIMULATED);
    let number = bounded(run.scenario().votes.len());
    let others = use_simulated(*question, &curves, &[number]);

    let is_own = run.scenario().info().family == question.family;
    let here = is_own.then(|| Here {
        number,
        value: is_like_the_lines(run).then(|| question.measured(&run.trace)),
        others,
    });

    let family = question.family.info();
    let mut title = format!("{} by {}", question.quantity.name(), family.size);
    if family.has_conventions {
        title = format!("{title}, {}", question.convention.citation());
    }

    html! {
        <>
            <figure class="chart">
                <figcaption>{ &title }</figcaption>
                { chart((&title, question.family.info().size), &curves, &points, here.as_ref()) }
            </figure>
            { legend(&curves, question.convention, run, here.as_ref()) }
            <details>
                <summary>{ "Show as a table" }</summary>
                { table(&title, &curves, &points, here.as_ref()) }
            </details>
        </>
    }
}

/// The open run's position on the chart.
struct Here {
    /// The number of participants.
    number: u8,
    /// The run's cost, if it is failure-free and commits like the plotted runs.
    value: Option<u32>,
    /// Each curve's failure-free cost with the same number of participants.
    others: Points,
}

/// Returns whether a run is failure-free and commits.
fn is_like_the_lines(run: &Run) -> bool {
    let scenario = run.scenario();
    scenario.is_undisturbed() && scenario.votes.iter().all(|vote| *vote == WorkOutcome::Done)
}

/// Simulates the runs, one per frame.
#[hook]
fn use_simulated(question: Question, curves: &Rc<Vec<Curve>>, numbers: &[u8]) -> Points {
    let all = use_state(|| (numbers.to_vec(), Points::new()));
    // Discard points that were computed for other participant counts.
    let points = if all.0 == numbers { all.1.clone() } else { Points::new() };

    let curves = curves.clone();
    use_effect_with((numbers.to_vec(), points.clone()), move |(numbers, points)| {
        let next = curves.get(points.len() / numbers.len()).cloned();
        let number = numbers[points.len() % numbers.len()];
        let numbers = numbers.clone();
        let mut more = points.clone();
        let timer = next.map(|curve| {
            Timeout::new(PAUSE_MS, move || {
                more.push(question.simulated(&curve, number));
                all.set((numbers, more));
            })
        });
        move || drop(timer)
    });
    points
}

fn simulated(points: &Points, curve: usize) -> &[Option<u32>] {
    let first = (curve * SIMULATED.len()).min(points.len());
    &points[first..(first + SIMULATED.len()).min(points.len())]
}

fn letter(line: usize) -> char {
    u8::try_from(line).ok().and_then(|line| b'A'.checked_add(line)).map_or('?', char::from)
}

/// Renders one line for all variants of equal cost. `across` names the axis, and ends with its
/// variable.
fn chart(
    (title, across): (&str, &'static str),
    curves: &[Curve],
    points: &Points,
    here: Option<&Here>,
) -> Html {
    let line = |(index, name): (usize, &'static str)| {
        let own = || curves.iter().enumerate().filter(move |(_, curve)| curve.line == index);
        let measured = own().flat_map(|(nth, _)| SIMULATED.iter().zip(simulated(points, nth)));
        let values =
            own().take(1).flat_map(|(_, curve)| (1..).zip(curve.published.iter().copied()));
        Line {
            label: html! { <><tspan>{ letter(index) }</tspan>{ " " }{ name }</> },
            class: None,
            dashes: DASHES[index % DASHES.len()],
            values: values.collect(),
            dots: measured
                .filter_map(|(number, value)| Some((u32::from(*number), (*value)?)))
                .collect(),
        }
    };

    let variable = across.rsplit(' ').next().unwrap_or_default();
    let marker = here.map(|here| Marker {
        number: here.number.into(),
        label: Some(format!("{variable} = {}", here.number)),
        value: here.value,
    });

    let chart = Chart {
        label: format!("{title}. The table below contains the same data."),
        size: SIZE,
        plot: PLOT,
        text: 20,
        range: (0, MOST.into()),
        marks: SIMULATED
            .into_iter()
            .map(u32::from)
            .filter(|mark| ![2, 3, 5].contains(mark))
            .collect(),
        axis_name: Some(across),
        lines: line_names(curves).into_iter().enumerate().map(line).collect(),
        marker,
    };
    chart.view()
}

/// Renders the legend, highlighting the run's variant.
fn legend(curves: &[Curve], convention: Convention, run: &Run, here: Option<&Here>) -> Html {
    let scenario = run.scenario();
    let own = offered_for(scenario.info().variant_of(&scenario.options).id);
    let is_ours = |curve: &Curve| are_derived(&Draft::new(curve.protocol, 2), convention);
    html! {
        <ul class="chart-key">
            for curve in curves {
                <li key={curve.variant.id} class={classes!((curve.variant.id == own).then_some("own"))}>
                    <svg class="chart-line" viewBox="0 0 80 16" aria-hidden="true">
                        <path d="M0 8H80" stroke-dasharray={DASHES[curve.line % DASHES.len()]} />
                    </svg>
                    <b>{ letter(curve.line) }</b>
                    <span>{ term(of_variant(curve.variant.id), curve.variant.name) }</span>
                    if let Some(expression) = curve.expression {
                        <span class="expression">{ expression }{ is_ours(curve).then_some(" (ours)") }</span>
                    } else {
                        <span class="nothing">{ "measured only (no formula)" }</span>
                    }
                </li>
            }
            <li class="about">
                { "Lines show the formulas, and points show simulated failure-free runs. We derived those marked “ours”. " }
                { match here {
                    Some(Here { value: Some(_), .. }) => "The diamond marks this run.",
                    Some(_) => "The formulas do not apply to this run, so the chart marks only its participant count, not its cost.",
                    None => "The chart does not show this run, because it uses a different kind of protocol.",
                } }
            </li>
        </ul>
    }
}

fn table(title: &str, curves: &[Curve], points: &Points, here: Option<&Here>) -> Html {
    let own = here.map(|here| here.number);
    let numbers = simulated_with(own);
    let class = |number: &u8| (Some(*number) == own).then_some("own");

    let cell = |curve: &Curve, nth: usize, number: u8| {
        let published = curve.published.get(usize::from(number) - 1).copied().flatten();
        let place = SIMULATED.iter().position(|size| *size == number);
        let simulated = match here {
            Some(here) if here.number == number => here.others.get(nth).copied().flatten(),
            _ => place.and_then(|place| *simulated(points, nth).get(place)?),
        };

        match (simulated, published) {
            (Some(one), Some(other)) if one != other => format!("{one}, not {other}"),
            (Some(value), _) | (None, Some(value)) => value.to_string(),
            (None, None) => "–".into(),
        }
    };

    html! {
        <div class="wide" tabindex="0" role="group" aria-label="Chart data">
            <table class="numbers">
                <caption>{ title.to_owned() }</caption>
                <thead>
                    <tr>
                        <th scope="col">{ "N" }</th>
                        for number in &numbers {
                            <th key={*number} scope="col" class={class(number)}>{ *number }</th>
                        }
                    </tr>
                </thead>
                <tbody>
                    for (nth, curve) in curves.iter().enumerate() {
                        <tr key={curve.variant.id}>
                            <th scope="row">{ curve.variant.name }</th>
                            for number in &numbers {
                                <td key={*number} class={class(number)}>{ cell(curve, nth, *number) }</td>
                            }
                        </tr>
                    }
                </tbody>
            </table>
        </div>
    }
}
