//! The user's recent runs.

use yew::prelude::*;

use super::{LibraryProps, POPOVER};
use crate::{
    hooks::use_recent_runs,
    platform::{chunks, media::reduced_motion},
    run::{
        model::recent_runs::{RecentRun, RecentRuns},
        opening,
    },
};

/// The number of runs that are listed until the user asks for all of them.
const SHOWN: usize = 3;

/// Lists the user's recent runs.
#[component]
pub(super) fn YourRuns(props: &LibraryProps) -> Html {
    let runs = use_state_eq(use_recent_runs::stored);
    // The list before the last removal, so that it can be restored.
    let before = use_state_eq(|| None::<RecentRuns>);
    let shown = use_state_eq(|| SHOWN);

    if runs.0.is_empty() && before.is_none() {
        return html! {};
    }

    let keep = {
        let runs = runs.setter();
        move |kept: RecentRuns| {
            use_recent_runs::keep(&kept);
            runs.set(kept);
        }
    };

    let item = |run: &RecentRun| {
        let open = {
            let (dispatch, code) = (props.dispatch.clone(), run.code.clone());
            Callback::from(move |_: MouseEvent| {
                let dispatch = dispatch.clone();
                let text = code.clone();
                chunks::with_code_for(&code, move || {
                    dispatch.dispatch(opening::action(&text, !reduced_motion()));
                });
            })
        };

        let remove = {
            let (runs, before, keep, code) =
                ((*runs).clone(), before.setter(), keep.clone(), run.code.clone());
            Callback::from(move |_: MouseEvent| {
                let mut left = runs.clone();
                left.remove(&code);
                keep(left);
                before.set(Some(runs.clone()));
            })
        };

        html! {
            <li key={run.code.clone()}>
                <button type="button" popovertarget={POPOVER} popovertargetaction="hide" title={run.title.clone()} onclick={open}>
                    { &run.title }
                </button>
                <button type="button" class="icon-button" aria-label={format!("Remove {}", run.title)}
                    title="Remove" onclick={remove}>
                    { "✕" }
                </button>
            </li>
        }
    };

    let undo = before.as_ref().map(|before_it| {
        let (all, keep, before) = (before_it.clone(), keep.clone(), before.setter());
        let undo = Callback::from(move |_: MouseEvent| {
            keep(all.clone());
            before.set(None);
        });
        html! {
            <p class="about" role="status">
                { "Run removed. " }
                <button type="button" class="plain" onclick={undo}>{ "Undo" }</button>
            </p>
        }
    });

    html! {
        <section class="your-runs">
            <h2>{ "Recent runs" }</h2>
            <ul>{ for runs.0.iter().take(*shown).map(item) }</ul>
            if runs.0.len() > *shown {
                <button type="button" class="plain" onclick={move |_| shown.set(usize::MAX)}>{ "Show older runs" }</button>
            }
            { undo }
        </section>
    }
}
