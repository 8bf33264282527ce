//! The verdict of the Lab's check, with its counterexamples.

use coordinator_worker::messages::request;
use yew::prelude::*;

use super::{
    Store,
    check::{show, unanswered},
    requests::Requests,
    state::{Action, Part},
};
use crate::{
    editor::verdict::{ABOUT, Headline},
    hooks::use_job::JobHandle,
    platform::media::reduced_motion,
    routes::lab,
    run::store::{Action as RunAction, Move, Transport},
    widgets::{
        check_notes::notes_below_headline,
        smaller_cases::smaller_cases,
        verdict_table::{Counterexamples, verdict_table},
    },
};

/// Renders the result of the last check, or why there is none.
pub(super) fn verdict(state: &Store, requests: &Requests, job: &JobHandle<request::Check>) -> Html {
    let request = requests.checked.as_ref();
    let checked = job.job.answer(request);
    let is_same_run = [&requests.check, &requests.search].contains(&&requests.checked);
    let runs = Counterexamples { url: lab::of_play_link, play: play(state) };

    html! {
        <>
            <div class="verdict" role="status">
                if let Some(words) = unanswered(state, request, job, job.job.cases()) {
                    { words }
                } else if let Some(checked) = checked {
                    <Headline run={Some(state.run.run.clone())} checked={checked.clone()} {is_same_run}
                        show={show(state, checked.report.link.as_ref())} />
                } else {
                    <p class="about">{ ABOUT }</p>
                }
            </div>
            // Outside the live region, which would read out every cell.
            if request.is_some() {
                { smaller_cases(job.job.cases(), job.job.is_running(), &runs) }
            }
            if let Some(checked) = checked {
                { notes_below_headline(checked, &runs) }
                { verdict_table(checked, &runs) }
            }
        </>
    }
}

/// Plays a counterexample from its start. With reduced motion it stays at the violation.
fn play(state: &Store) -> Callback<String> {
    let dispatch = state.dispatcher();
    Callback::from(move |link| {
        dispatch.dispatch(Action::ShowFound(link));
        dispatch.dispatch(Action::Front(Part::Run));
        if !reduced_motion() {
            dispatch.dispatch(Action::Run(RunAction::Move(Move::Seek(0))));
            dispatch.dispatch(Action::Run(RunAction::Transport(Transport::Play)));
        }
    })
}
