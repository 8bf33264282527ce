//! The settings form for a batch of runs.

use coordinator_engine::scenario::{MAX_TICK, Scenario};
use yew::prelude::*;

use crate::{
    pages::compare::state::{Action, State},
    routes::compare::settings::{ALL, RUNS, Settings},
    run::model::{labels, run::Run},
    widgets::controls::{
        field::{SelectField, field, number_field, segments},
        latency::{latency_fields, slow_fields},
    },
};

/// The rates that the lists offer, in thousandths. A link may have any other.
const RATES: [u16; 10] = [0, 1, 5, 10, 20, 50, 100, 250, 500, ALL];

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

/// Renders the choice of faults. `lists_faults` says whether the comparison has its own.
pub(super) fn faults(
    settings: Settings,
    lists_faults: bool,
    dispatch: &UseReducerDispatcher<State>,
) -> Html {
    let list =
        |id: &'static str, name: &'static str, unit: &str, rate: fn(&mut Settings) -> &mut u16| {
            let current = *rate(&mut { settings });
            let mut rates = RATES.to_vec();
            let chosen = rates.binary_search(&current).unwrap_or_else(|place| {
                rates.insert(place, current);
                place
            });
            let choices: Vec<AttrValue> = rates
                .iter()
                .map(|rate| format!("{name}: {} of {unit}", percent(*rate)).into())
                .collect();

            let dispatch = dispatch.clone();
            let onchange = move |place: usize| {
                let mut edited = settings;
                *rate(&mut edited) = rates.get(place).copied().unwrap_or(current);
                dispatch.dispatch(Action::Batch(edited));
            };
            html! {
                <>
                    <label class="visually-hidden" for={id}>{ name }</label>
                    <SelectField {id} {choices} {chosen} {onchange} />
                </>
            }
        };

    let crashing =
        if settings.machine_faults.crashes_per_machine { "machines" } else { "processes" };
    html! {
        <>
            { list("crashed", "Crashes", crashing, |edited| &mut edited.rates.crashed) }
            { list("partitioned", "Partitions", "runs", |edited| &mut edited.machine_faults.partitioned) }
            { list("lost", "Losses", "messages", |edited| &mut edited.rates.lost) }
            if lists_faults {
                { checkbox("Include this comparison’s faults", settings, |edited| &mut edited.has_listed_faults, dispatch) }
            }
        </>
    }
}

fn percent(thousandths: u16) -> String {
    match (thousandths / 10, thousandths % 10) {
        (whole, 0) => format!("{whole}%"),
        (whole, tenths) => format!("{whole}.{tenths}%"),
    }
}

fn checkbox(
    name: &'static str,
    mut settings: Settings,
    flag: fn(&mut Settings) -> &mut bool,
    dispatch: &UseReducerDispatcher<State>,
) -> Html {
    let checked = *flag(&mut settings);
    *flag(&mut settings) = !checked;

    let dispatch = dispatch.clone();
    let onchange = move |_| dispatch.dispatch(Action::Batch(settings));
    html! { <label class="batch-flag"><input type="checkbox" {checked} {onchange} />{ name }</label> }
}

/// Renders the other settings. `run` is the smallest of the compared runs.
pub(super) fn form(
    run: &Run,
    settings: Settings,
    wrong: &UseStateHandle<Option<Wrong>>,
    dispatch: &UseReducerDispatcher<State>,
) -> Html {
    let edit = |id| edit(run.scenario(), wrong, dispatch, id);
    let error_at = |id: &str| wrong.as_ref().filter(|it| it.0 == id).map(|it| it.1.clone());
    let onrestart = edit("recover-after").reform(move |typed: Result<u32, String>| {
        let mut edited = settings;
        edited.rates.recover_after = Some(typed?).filter(|ticks| *ticks > 0);
        Ok(edited)
    });
    let delay = settings.rates.recover_after.unwrap_or(0);

    let setup = &run.trace.setup;
    let names = setup.workers().into_iter().map(|id| setup.display_name(id).to_owned().into());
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
                { field(("recover-after", "Restart delay in ticks (0 = never)"), "", error_at("recover-after"),
                    number_field("recover-after", delay, (0, MAX_TICK), onrestart)) }
                { checkbox("Apply the crash rate to machines, not processes", settings,
                    |edited| &mut edited.machine_faults.crashes_per_machine, dispatch) }
            </div>
        </div>
    }
}
