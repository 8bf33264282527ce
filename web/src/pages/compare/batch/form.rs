//! The settings form for a batch of runs.

use coordinator_core::{
    num::bounded,
    scenario::{MAX_TICK, Scenario},
};
use yew::prelude::*;

use crate::{
    pages::compare::state::{Action, State},
    routes::compare::settings::{ALL, RUNS, Settings},
    run::model::labels,
    widgets::controls::{
        field::{field, number_field, segments},
        latency::{latency_fields, slow_fields},
    },
};

/// A control's id and its validation error.
pub(super) type Wrong = (&'static str, AttrValue);

/// Returns a callback that applies edited settings if they are valid for the run.
fn edit(
    run: &Scenario,
    wrong: &UseStateHandle<Option<Wrong>>,
    dispatch: &UseReducerDispatcher<State>,
    id: &'static str,
) -> Callback<Result<Settings, String>> {
    let (run, dispatch, wrong) = (run.clone(), dispatch.clone(), wrong.setter());
    Callback::from(move |edited: Result<Settings, String>| {
        let possible = edited.and_then(|it| match it.apply(&run) {
            Ok(_) => Ok(it),
            Err(why) => Err(why.to_string()),
        });
        match possible {
            Ok(settings) => {
                wrong.set(None);
                dispatch.dispatch(Action::Batch(settings));
            }
            Err(why) => wrong.set(Some((id, labels::sentence(&why).into()))),
        }
    })
}

/// Renders the form. `run` is one of the compared runs.
pub(super) fn form(
    run: &Scenario,
    settings: Settings,
    wrong: &UseStateHandle<Option<Wrong>>,
    dispatch: &UseReducerDispatcher<State>,
) -> Html {
    let edit = |id| edit(run, wrong, dispatch, id);
    let error_at = |id: &str| wrong.as_ref().filter(|it| it.0 == id).map(|it| it.1.clone());
    let number = |id, name, about, value: u32, most: u32, set: fn(&mut Settings, u32)| {
        let onchange = edit(id).reform(move |typed: Result<u32, String>| {
            typed.map(|number| {
                let mut edited = settings;
                set(&mut edited, number);
                edited
            })
        });
        field((id, name), about, error_at(id), number_field(id, value, (0, most), onchange))
    };

    let rates = settings.rates;
    let setup = run.setup();
    let names = setup.workers().into_iter().map(|id| setup.name(id).to_owned().into());
    let runs = RUNS.map(|(runs, name)| (runs, name, ""));
    let onruns = edit("runs").reform(move |runs| Ok(Settings { runs, ..settings }));
    html! {
        <div class="batch-form">
            <div>{ segments(("runs", "Runs per protocol"), &runs, settings.runs, &onruns) }</div>
            <div>
                { latency_fields(settings.latency, &error_at, &|id| {
                    edit(id).reform(move |typed: Result<_, String>| {
                        typed.map(|latency| Settings { latency, ..settings })
                    })
                }) }
                { slow_fields(settings.slow, names, &error_at, &|id| {
                    edit(id).reform(move |typed: Result<_, String>| {
                        typed.map(|slow| Settings { slow, ..settings })
                    })
                }) }
            </div>
            <div>
                { number("crashed", "Crashes per 1,000 processes", "Each process crashes at most once, at a random time",
                    rates.crashed.into(), ALL.into(), |it, rate| it.rates.crashed = bounded(rate)) }
                { number("recover-after", "Restart delay in ticks (0 = never)", "",
                    rates.recover_after.unwrap_or(0), MAX_TICK,
                    |it, ticks| it.rates.recover_after = (ticks > 0).then_some(ticks)) }
            </div>
            <div>
                { number("lost", "Losses per 1,000 messages", "", rates.lost.into(), ALL.into(),
                    |it, rate| it.rates.lost = bounded(rate)) }
            </div>
        </div>
    }
}
