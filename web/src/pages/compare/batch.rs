//! Simulates each protocol many times with the same seeds and random faults.

mod form;
pub mod histogram;
mod hooks;
mod results;
mod search;
pub mod state;

use std::rc::Rc;

use coordinator_core::compare::Under;
use yew::prelude::*;

use super::state::{Action, State};
use crate::{platform::focus, routes::compare::settings::Settings, run::model::labels::grouped};
use form::form;
use hooks::use_batch;
use results::results;
use state::Counts;

/// The properties of [`ManyRuns`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ManyRunsProps {
    /// The runs that are compared.
    pub(super) like: Vec<Rc<Under>>,
    /// For each run, the statement that it lacks one of the faults, if it does.
    pub(super) caveats: Vec<Option<String>>,
    /// The batch settings.
    pub(super) settings: Settings,
    /// Whether the URL requests a batch.
    pub(super) asked: bool,
    pub(super) dispatch: UseReducerDispatcher<State>,
}

/// Renders the batch form and its results.
#[component]
pub(super) fn ManyRuns(props: &ManyRunsProps) -> Html {
    let ManyRunsProps { like, caveats, settings, asked, dispatch } = props.clone();
    let batch = use_batch();
    // The results outlast changes to the comparison, so they keep their own caveats.
    let counted_caveats = use_state_eq(Vec::new);
    let wrong = use_state_eq(|| None);
    use_effect_with((), move |()| {
        if asked {
            focus::give_first("#many-runs");
        }
    });

    let counts = &*batch.counts;
    let is_current = counts.settings == Some(settings)
        && counts.protocols.iter().map(|it| &it.like).eq(like.iter().map(|it| &it.scenario));
    let note = (!is_current && counts.settings.is_some())
        .then_some("The comparison has changed. Simulate the runs again to update these results.");

    let (words, onclick) = if counts.running {
        let batch = batch.clone();
        ("Stop".into(), Callback::from(move |_: MouseEvent| batch.stop()))
    } else {
        let (batch, like, dispatch) = (batch.clone(), like.clone(), dispatch.clone());
        let counted_caveats = counted_caveats.setter();
        let start = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Batch(settings));
            counted_caveats.set(caveats.clone());
            batch.start(settings, &like);
        });
        (format!("Simulate {} runs of each", grouped(settings.runs.into())), start)
    };

    html! {
        <section class="batch" aria-labelledby="many-runs">
            <h2 id="many-runs" tabindex="-1">{ "Many runs" }</h2>
            <p class="about">
                { "Each run has its own random latencies and faults, in addition to the faults shown above. All protocols use the same set of random seeds." }
            </p>
            { form(&like[0].scenario, settings, &wrong, &dispatch) }
            <div class="batch-run">
                <button type="button" class="primary" {onclick}>{ words }</button>
                { progress(counts) }
            </div>
            <p class="visually-hidden" role="status">{ said(counts) }</p>
            if let Some(note) = note {
                <p class="about">{ note }</p>
            }
            if counts.done() > 0 {
                { results(counts, &counted_caveats) }
            }
            for failed in counts.protocols.iter().filter_map(|it| it.failed.as_ref()) {
                <p class="error" role="alert">{ failed }</p>
            }
        </section>
    }
}

fn progress(counts: &Counts) -> Html {
    if counts.settings.is_none() {
        return html! {};
    }
    let (done, all) = (counts.done(), counts.all());
    html! {
        <>
            if counts.running {
                <progress aria-label="Runs completed" value={done.to_string()} max={all.to_string()} />
            }
            <span class="about">
                { format!("{} of {} runs, {} per second", grouped(done.into()), grouped(all.into()), grouped(counts.per_second())) }
            </span>
        </>
    }
}

/// Returns the screen reader announcement for a finished batch.
fn said(counts: &Counts) -> String {
    match counts.settings {
        Some(_) if !counts.running => {
            format!("{} runs completed.", grouped(counts.done().into()))
        }
        _ => String::new(),
    }
}
