//! Lists the run's injected faults, repairs and ordering choices.

use coordinator_engine::{
    analysis::narrate,
    fault::Nature,
    scenario::{Link, Scenario},
};
use coordinator_explain::report::ShrinkReport;
use coordinator_worker::messages::request;
use yew::prelude::*;

use crate::{
    platform::{focus, worker::WorkerHandle},
    run::{
        model::{labels, run::Run},
        store::{Action, Dispatch, Edit, Move, ViewChange},
    },
    widgets::controls::{
        icon::{Icon, IconButton},
        ordering::ordering,
        term::term,
    },
};

/// Lists the run's interventions, each with a remove button.
pub(crate) fn faults(run: &Run, dispatch: &Dispatch, worker: &WorkerHandle) -> Html {
    let all = &run.scenario().interventions;
    let (order, faults): (Vec<usize>, Vec<usize>) =
        (0..all.len()).partition(|place| all[*place].fault.nature() == Nature::Order);
    let listed = |places: &[usize]| {
        html! { <ol>{ for places.iter().map(|place| fault(run, *place, dispatch)) }</ol> }
    };

    html! {
        <section class="faults">
            <h2 id="faults" tabindex="-1">{ term("fault", "Faults") }{ " in this run" }</h2>
            if let Some(words) = labels::without_effect(&run.trace) {
                <p class="remark">{ words }</p>
            }
            if faults.is_empty() {
                <p class="about">
                    { "No faults yet. Add one with Crash, Drop, Delay or Partition." }
                </p>
            } else {
                { listed(&faults) }
            }
            { ordering(order.len(), listed(&order)) }
            <div class="actions">
                if !all.is_empty() {
                    <button type="button" onclick={shrink(run, dispatch, worker)}
                        title="Removes every fault that is not needed to produce the same outcome">
                        { "Remove needless faults" }
                    </button>
                }
            </div>
        </section>
    }
}

/// Returns a callback that minimises the faults while preserving the outcome.
fn shrink(run: &Run, dispatch: &Dispatch, worker: &WorkerHandle) -> Callback<MouseEvent> {
    let (of, dispatch, worker) = (run.scenario().clone(), dispatch.clone(), worker.clone());
    Callback::from(move |_| {
        let request = request::Shrink { link: Link::new(of.clone()).code() };
        let (of, dispatch) = (of.clone(), dispatch.clone());
        dispatch.dispatch(ViewChange::Say("Minimising the fault list…".into()));
        worker.fetch(request, move |result| dispatch.dispatch(shrunk(&of, result)));
    })
}

fn shrunk(of: &Scenario, result: Result<ShrinkReport, String>) -> Action {
    let why = match result {
        Ok(shrunk) => match crate::routes::link::parse(&shrunk.link) {
            Ok(link) => {
                let (of, to) = (of.clone().into(), link.scenario.into());
                return Action::Edit(Edit::Shrunk { of, to, words: shrunk.sentence.into() });
            }
            Err(error) => error.to_string(),
        },
        Err(why) => why,
    };
    Action::View(ViewChange::Complain(labels::sentence(&why).into()))
}

fn fault(run: &Run, place: usize, dispatch: &Dispatch) -> Html {
    let scenario = run.scenario();
    let setup = &run.trace.setup;
    let words = scenario
        .interventions
        .get(place)
        .map_or_default(|intervention| narrate::intervention(setup, scenario.info(), intervention));
    let refused =
        run.trace.refused.iter().find(|refusal| usize::from(refusal.intervention) == place);

    // The button is removed with its fault, so move the focus to the list.
    let remove = dispatch.on_click(Edit::Remove(place)).reform(|event| {
        focus::give_first("#faults");
        event
    });

    html! {
        <li key={place} class={classes!("fault", refused.is_some().then_some("refused"))}>
            <div>
                <p class="fault-words">{ &words }</p>
                if let Some(refused) = refused {
                    <p class="remark">{ narrate::refused(&run.trace, refused) }</p>
                }
                if let Some(step) = run.step_of(place) {
                    <button type="button" class="plain" onclick={dispatch.on_click(Move::Seek(step + 1))}>
                        { format!("Go to step {}", step + 1) }
                    </button>
                }
            </div>
            <IconButton
                icon={Icon::Cross}
                name={format!("Remove: {words}")}
                onclick={remove}
            />
        </li>
    }
}
