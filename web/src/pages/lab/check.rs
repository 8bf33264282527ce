//! The model check of a program in the Lab's language.

use coordinator_worker::messages::Request;
use yew::prelude::*;

use super::{
    Store,
    requests::Requests,
    state::{Action, Part, State},
    verdict::verdict,
};
use crate::{
    editor::{
        check_form::{Form, form, on_submit, start_button},
        dispatching,
    },
    hooks::use_job::JobHandle,
    run::model::{job::Progress, labels},
    widgets::smaller_cases::largest_case,
};

/// Renders the check form and its result.
pub(super) fn check(state: &Store, requests: &Requests, job: &JobHandle) -> Html {
    let request = requests.check.as_ref();
    let search = requests.search.clone().filter(|_| !job.job.is_running());
    let fields = Form {
        settings: &state.settings,
        run: state.run.run.scenario(),
        on_change: dispatching(state, Action::Ask),
        on_search: search.map(|request| {
            let job = job.clone();
            Callback::from(move |_| job.start(&request))
        }),
        size: state.setup().size,
        on_resize: dispatching(state, Action::Resize),
        on_error: dispatching(state, Action::Say),
    };
    html! {
        <>
            { form(&fields, on_submit(request, job), start_button(request, job)) }
            { verdict(state, requests, job) }
        </>
    }
}

/// Renders the status of a check that has no result for the current source.
pub(super) fn unanswered(
    state: &State,
    request: Option<&Request>,
    job: &JobHandle,
) -> Option<Html> {
    Some(match &job.job.progress {
        _ if state.document.program.is_none() => {
            html! { <p class="about">{ "Fix the errors before checking the program." }</p> }
        }
        Progress::Running(figures) => {
            let states = labels::grouped(figures.states.into());
            html! {
                <>
                    <p>{ format!("Searching every order of events: {states} states…") }</p>
                    if let Some(case) = largest_case(&job.job.cases) {
                        <p class="visually-hidden">{ case }</p>
                    }
                </>
            }
        }
        Progress::Failed(why) => html! { <p class="error">{ labels::sentence(why) }</p> },
        Progress::Done(_) if job.job.answer(request).is_none() => html! {
            <p class="about">{ "The program or settings have changed. Run the check again." }</p>
        },
        Progress::Done(_) | Progress::Idle => return None,
    })
}

/// Renders a button that shows the run found again.
pub(super) fn show(state: &Store, link: Option<&String>) -> Option<Html> {
    link.cloned().map(|link| {
        let dispatch = state.dispatcher();
        let onclick = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::ShowFound(link.clone()));
            dispatch.dispatch(Action::Front(Part::Run));
        });
        html! { <button type="button" class="plain" {onclick}>{ "Show this run" }</button> }
    })
}
