//! The model check of a program in the Lab's language.

use coordinator_explain::report::CaseReport;
use coordinator_worker::messages::{Request, request};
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
        document::DocumentCommand,
    },
    hooks::use_job::JobHandle,
    run::model::{job::JobState, labels},
    widgets::smaller_cases::largest_case,
};

/// Renders the check form and its result.
pub(super) fn check(state: &Store, requests: &Requests, job: &JobHandle<request::Check>) -> Html {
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
        on_error: dispatching(state, |words| Action::Document(DocumentCommand::Say(words))),
    };
    html! {
        <>
            { form(&fields, on_submit(request, job), start_button(request, job)) }
            { verdict(state, requests, job) }
        </>
    }
}

/// Renders the status of a check that has no result for the current source.
pub(super) fn unanswered<R: Request>(
    state: &State,
    request: Option<&R>,
    job: &JobHandle<R>,
    cases: &[CaseReport],
) -> Option<Html> {
    Some(match &job.job.state {
        _ if state.parsed.program.is_none() => {
            html! { <p class="about">{ "Fix the errors before checking the program." }</p> }
        }
        JobState::Running(_) => {
            let states = labels::grouped(job.job.state.states());
            html! {
                <>
                    <p>{ format!("Searching every order of events: {states} states…") }</p>
                    if let Some(case) = largest_case(cases) {
                        <p class="visually-hidden">{ case }</p>
                    }
                </>
            }
        }
        JobState::Failed(why) => html! { <p class="error">{ labels::sentence(why) }</p> },
        JobState::Done(_) if job.job.answer(request).is_none() => html! {
            <p class="about">{ "The program or settings have changed. Run the check again." }</p>
        },
        JobState::Done(_) | JobState::Idle => return None,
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
