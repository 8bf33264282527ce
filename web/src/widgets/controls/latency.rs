//! Fields for the latency distribution and the slow participant.

use coordinator_engine::scenario::{Latency, MOST_TIMES_SLOWER, Slow};
use coordinator_protocols::num::bounded;
use yew::prelude::*;

use super::field::{SelectField, field, number_field};

/// The greatest number of ticks that a message may take.
const MOST_TICKS: u16 = 1_000;

/// The default slowdown factor, small enough to cause no timeouts in a failure-free run.
const USUAL_TIMES: u8 = 2;
const ABOUT_SLOW: &str =
    "Slows down this participant's messages, forced writes, prepares, saga steps and compensations";

/// Renders the latency fields. Given a field's id, `error_at` returns its error, and `edit` returns
/// the callback that receives the new latency or an error.
pub(crate) fn latency_fields(
    latency: Latency,
    error_at: &dyn Fn(&str) -> Option<AttrValue>,
    edit: &dyn Fn(&'static str) -> Callback<Result<Latency, String>>,
) -> Html {
    let ticks =
        |id: &'static str, name: &'static str, value: u16, set: fn(u16, Latency) -> Latency| {
            let onchange = edit(id).reform(move |typed: Result<u32, String>| {
                typed.map(|ticks| set(bounded(ticks), latency))
            });
            let control = number_field(id, value.into(), (1, MOST_TICKS.into()), onchange);
            field((id, name), "", error_at(id), control)
        };

    let (kind, first, numbers) = match latency {
        Latency::Constant(every) => {
            (0, every, ticks("latency-ticks", "latency", every, |new, _| Latency::Constant(new)))
        }
        Latency::Uniform(least, greatest) => {
            let least_field = ticks("latency-least", "least", least, |new, old| {
                Latency::Uniform(new, bounds(old).1)
            });
            let greatest_field = ticks("latency-greatest", "greatest", greatest, |new, old| {
                Latency::Uniform(bounds(old).0, new)
            });
            (1, least, html! { <>{ least_field }{ greatest_field }</> })
        }
        Latency::Exponential(mean) => {
            (2, mean, ticks("latency-mean", "mean", mean, |new, _| Latency::Exponential(new)))
        }
    };

    let choices = ["constant", "uniform", "exponential"].map(AttrValue::from).to_vec();
    let onchange = edit("latency").reform(move |kind: usize| {
        Ok(match kind {
            0 => Latency::Constant(first),
            1 => Latency::Uniform(first, first.saturating_mul(3).min(MOST_TICKS)),
            _ => Latency::Exponential(first),
        })
    });

    html! {
        <>
            { field(("latency", "Message latency"), "", error_at("latency"), html! {
                <SelectField id="latency" {choices} chosen={kind} {onchange} />
            }) }
            { numbers }
        </>
    }
}

/// Renders the fields for the slow participant. See [`latency_fields`] for the callbacks.
pub(crate) fn slow_fields(
    slow: Option<Slow>,
    participants: impl Iterator<Item = AttrValue>,
    error_at: &dyn Fn(&str) -> Option<AttrValue>,
    edit: &dyn Fn(&'static str) -> Callback<Result<Option<Slow>, String>>,
) -> Html {
    let choices: Vec<AttrValue> = core::iter::once("none".into()).chain(participants).collect();
    let times = slow.map_or(USUAL_TIMES, |slow| slow.times);
    let chosen = slow.map_or(0, |slow| slow.participant.into());
    let onchange = edit("slow").reform(move |place: usize| {
        // The first choice is "none".
        Ok(if place == 0 { None } else { Some(Slow { participant: bounded(place), times }) })
    });

    html! {
        <>
            { field(("slow", "Slow participant"), ABOUT_SLOW, error_at("slow"), html! {
                <SelectField id="slow" {choices} {chosen} {onchange} />
            }) }
            if let Some(slow) = slow {
                { field(("slow-times", "Slowdown factor"), ABOUT_SLOW, error_at("slow-times"), {
                    let onchange = edit("slow-times").reform(move |typed: Result<u32, String>| {
                        typed.map(|times| Some(Slow { times: bounded(times), ..slow }))
                    });
                    number_field("slow-times", slow.times.into(), (2, MOST_TIMES_SLOWER.into()), onchange)
                }) }
            }
        </>
    }
}

fn bounds(latency: Latency) -> (u16, u16) {
    match latency {
        Latency::Uniform(least, greatest) => (least, greatest),
        Latency::Constant(ticks) | Latency::Exponential(ticks) => (ticks, ticks),
    }
}
