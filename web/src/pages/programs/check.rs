//! The model check of a program that belongs to no task.

use std::rc::Rc;

use yew::prelude::*;

use super::{
    Store, dispatching,
    jobs::Jobs,
    state::{Action, CheckResult, Of, State, Work, described_run},
};
use crate::{
    editor::{
        check_form::{Form, form},
        defaults::full_check,
        frame::Command,
        verdict::{ABOUT, Headline},
    },
    platform::runner::Phase,
    routes,
    run::model::labels,
    widgets::{
        check_notes::notes_below_headline,
        controls::footer::manual_link,
        smaller_cases::smaller_cases,
        verdict_table::{Counterexamples, verdict_table},
    },
};

/// Renders the settings and the result.
pub(super) fn check(state: &Store, jobs: &Jobs) -> Html {
    let scenario = described_run(state.played.as_ref());
    let can_search = state.can_run() && state.progress(Work::Check).is_none();
    let fields = Form {
        settings: &state.settings,
        run: &scenario,
        on_change: dispatching(state, Action::Ask),
        on_search: can_search.then(|| {
            let (state, jobs) = (state.clone(), jobs.clone());
            Callback::from(move |_| jobs.check(&state, state.settings.clone()))
        }),
        size: state.size,
        on_resize: dispatching(state, Action::Resize),
        on_error: dispatching(state, |why| Action::Frame(Command::say(why))),
    };

    let is_current = |result: &&Of<Rc<CheckResult>>| {
        state.is_current(&result.source)
            && (result.value.settings == state.settings || result.value.settings == full_check())
            && result.value.size == state.size
    };
    let result = state.checked.as_ref().filter(is_current);
    let onsubmit = on_submit(state, jobs, |jobs, state| jobs.check(state, full_check()));

    html! {
        <>
            { form(&fields, onsubmit, start_button(state, "Check")) }
            <div class="verdict" role="status">
                { match (pending(state), result) {
                    (Some(words), _) => words,
                    (None, Some(result)) => headline(state, result),
                    (None, None) if state.checked.is_some() => html! {
                        <p class="told">{ "The program or settings have changed. Run the check again." }</p>
                    },
                    (None, None) => html! { <p class="about">{ ABOUT }</p> },
                } }
            </div>
            // Outside the live region, which would read out every cell.
            if let Some(Of { source, value }) = result {
                { smaller_cases(&value.cases, false, &runs(state, source)) }
                { notes_below_headline(&value.checked, &runs(state, source)) }
                { verdict_table(&value.checked, &runs(state, source)) }
            }
        </>
    }
}

fn headline(state: &Store, result: &Of<Rc<CheckResult>>) -> Html {
    let checked = result.value.checked.clone();
    let run = state.current_run().map(|played| played.state.run.clone());
    let show = checked.report.link.clone().map(|link| {
        let onclick = runs(state, &result.source).play.reform(move |_: MouseEvent| link.clone());
        html! { <button type="button" class="plain" {onclick}>{ "Show this run" }</button> }
    });
    html! { <Headline {run} {checked} {show} is_same_run=true /> }
}

/// Returns the way to open the runs that a check found in `source`.
pub(super) fn runs(state: &Store, source: &Rc<str>) -> Counterexamples {
    let source = source.clone();
    let play = dispatching(state, move |value| Action::Play(Of { source: source.clone(), value }));
    Counterexamples { url: routes::lab::of_play_link, play }
}

/// Returns a submit handler that stops the running check or calls `start`.
pub(super) fn on_submit(
    state: &Store,
    jobs: &Jobs,
    start: impl Fn(&Jobs, &State) + 'static,
) -> Callback<SubmitEvent> {
    let (state, jobs) = (state.clone(), jobs.clone());
    Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        if state.progress(Work::Check).is_some() { jobs.stop() } else { start(&jobs, &state) }
    })
}

/// Renders the button that starts or stops a check.
pub(super) fn start_button(state: &State, label: &'static str) -> Html {
    let is_running = state.progress(Work::Check).is_some();
    html! {
        <button type="submit" class={(!is_running).then_some("primary")} disabled={!state.can_run()}>
            { if is_running { "Stop" } else { label } }
        </button>
    }
}

/// Renders the status of a check that is running, was stopped, failed or cannot start.
pub(super) fn pending(state: &State) -> Option<Html> {
    let words = match state.progress(Work::Check) {
        Some(progress) => match progress.phase {
            Phase::Starting => "Starting the program…".into(),
            Phase::Searching => {
                let states = labels::grouped(progress.states.unwrap_or(0));
                match progress.check.zip(state.task().map(|task| task.checks.len())) {
                    Some((index, usual)) if index < usual => {
                        format!("Check {} of {usual}: {states} states so far…", index + 1)
                    }
                    Some((index, usual)) => {
                        format!("Harder check {}: {states} states so far…", index + 1 - usual)
                    }
                    None => format!("Searching every order of events: {states} states…"),
                }
            }
            Phase::Verifying => "Checking that the program is deterministic…".into(),
        },
        None if state.unfinished != Some(Work::Check) => return None,
        None if state.error.is_some() => {
            "The check has no result. See the error below the editor.".into()
        }
        None => "The check was stopped, so it has no result.".into(),
    };

    Some(html! { <p>{ words }</p> })
}

/// Explains why a program from a link cannot be checked.
pub(super) fn refusal(state: &State) -> Html {
    html! {
        <p class="about">
            if state.played.is_some() {
                { "A recording holds only the program’s replies in the recorded run, so it cannot be checked under other schedules. " }
            }
            if state.language().is_some() {
                { "To check the program, choose “Edit a copy” above its source." }
            } else {
                { "To check the program, run " }<code>{ "coordinator program check" }</code>{ " on it. See " }
                { manual_link("programs", "Checking a program") }{ "." }
            }
        </p>
    }
}
