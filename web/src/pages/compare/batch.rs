//! Simulates each protocol many times with the same seeds and random faults.

mod answer;
mod form;
pub(crate) mod histogram;
mod hooks;
mod results;
mod search;
pub(crate) mod state;

use std::rc::Rc;

use coordinator_explain::compare::Under;
use yew::prelude::*;

use super::state::{Action, State};
use crate::{
    platform::focus,
    routes::compare::settings::{RUNS, Settings},
    run::model::{labels::grouped, run::Run},
};
use answer::{answer, sentence};
use form::{faults, form};
use hooks::use_batch;
use results::results;
use state::Counts;

/// The properties of [`ManyRuns`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ManyRunsProps {
    /// The runs that are compared.
    pub(super) like: Vec<Rc<Under>>,
    /// The run with the fewest participants, which all runs therefore have.
    pub(super) smallest: Rc<Run>,
    /// For each run, the reason why its batch is not comparable, if there is one.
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
    let ManyRunsProps { like, smallest, caveats, settings, asked, dispatch } = props.clone();
    let batch = use_batch();
    // The results outlast changes to the comparison, so they keep their own caveats.
    let counted_caveats = use_state_eq(Vec::new);
    let wrong = use_state_eq(|| None);
    let section = use_revealed(asked);

    let counts = &*batch.counts;
    let is_current = counts.settings == Some(settings)
        && counts.protocols.iter().map(|it| &it.like).eq(like.iter().map(|it| &it.scenario));
    let note = (!is_current && counts.settings.is_some())
        .then_some("The comparison has changed. Simulate the runs again to update these results.");

    let restore = (asked && counts.settings.is_none()).then(|| {
        let (batch, like, caveats) = (batch.clone(), like.clone(), caveats.clone());
        let counted_caveats = counted_caveats.setter();
        move || {
            counted_caveats.set(caveats);
            batch.restore(settings, &like);
        }
    });
    let start = {
        let (batch, like) = (batch.clone(), like.clone());
        let counted_caveats = counted_caveats.setter();
        move || {
            counted_caveats.set(caveats.clone());
            batch.start(settings, &like);
        }
    };
    // The smallest batch is quick, so it does not wait for the button.
    let at_once = (asked && !is_current && settings.runs == RUNS[0].0).then(|| start.clone());
    use_effect_with((asked, settings), move |_| {
        if let Some(start) = at_once {
            start();
        } else if let Some(restore) = restore {
            restore();
        }
    });

    let runs = grouped(settings.runs.into());
    let (words, onclick) = if counts.running {
        let batch = batch.clone();
        ("Stop".into(), Callback::from(move |_: MouseEvent| batch.stop()))
    } else {
        let dispatch = dispatch.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Batch(settings));
            start();
        });
        (format!("Simulate {runs} runs of each"), onclick)
    };

    let lists_faults = like.iter().any(|run| !run.scenario.interventions.is_empty());
    html! {
        <section ref={section} class={classes!("batch", asked.then_some("is-asked"))} aria-label="Many runs">
            <style>{ include_str!("batch.css") }</style>
            <header>
                <h2 id="many-runs" tabindex="-1">{ format!("How do {runs} unlucky runs end?") }</h2>
                <p class="about">{ about(settings) }</p>
            </header>
            <div class="batch-faults">{ faults(settings, lists_faults, &dispatch) }</div>
            <p class="visually-hidden" role="status">{ said(counts, &counted_caveats) }</p>
            if counts.settings.is_some() {
                { answer(counts, &counted_caveats) }
            }
            if let Some(note) = note {
                <p>{ note }</p>
            }
            <div class="batch-run">
                <button type="button" class={classes!((!is_current).then_some("primary"))} {onclick}>{ words }</button>
                { progress(counts) }
            </div>
            <div>
                if counts.done() > 0 {
                    { results(counts, &counted_caveats) }
                }
                <details>
                    <summary>{ "More settings" }</summary>
                    { form(&smallest, settings, &wrong, &dispatch) }
                </details>
            </div>
            for failed in counts.protocols.iter().filter_map(|it| it.failed.as_ref()) {
                <p class="error" role="alert">{ failed }</p>
            }
        </section>
    }
}

/// Returns the reference for a section that scrolls to the top once a batch is requested. If the
/// page opens with that request, the heading also gets the focus.
#[hook]
fn use_revealed(asked: bool) -> NodeRef {
    use_effect_with((), move |()| {
        if asked {
            focus::give_first("#many-runs");
        }
    });

    let section = use_node_ref();
    use_effect_with((asked, section.clone()), |(asked, section)| {
        if *asked && let Some(section) = section.cast::<web_sys::Element>() {
            section.scroll_into_view();
        }
    });
    section
}

/// Says what the random faults do.
fn about(settings: Settings) -> String {
    let crash = settings
        .rates
        .recover_after
        .map_or_else(|| "stays down".into(), |ticks| format!("restarts after {ticks} ticks"));
    format!(
        "Faults strike at random, and a slow message can time out. A crashed machine {crash}, and a partition cuts one machine \
         off for good. The shares are not real failure rates."
    )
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
fn said(counts: &Counts, caveats: &[Option<String>]) -> String {
    match counts.settings {
        Some(_) if !counts.running => {
            format!(
                "{} runs completed. {}",
                grouped(counts.done().into()),
                sentence(counts, caveats)
            )
        }
        _ => String::new(),
    }
}

#[cfg(test)]
mod walk_tests;
