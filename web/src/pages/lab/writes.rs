//! The control that tests whether each log write is necessary.

use coordinator_worker::messages::{Weighed, request};
use yew::prelude::*;

use crate::{
    hooks::use_job::JobHandle,
    run::model::{job::JobState, labels},
};

/// Renders the button that tests each log write, and the result.
pub(super) fn writes(request: Option<&request::Writes>, job: &JobHandle<request::Writes>) -> Html {
    let is_running = job.job.is_running();
    let onclick = {
        let (request, job) = (request.cloned(), job.clone());
        Callback::from(move |_: MouseEvent| match &request {
            _ if is_running => job.stop(),
            Some(request) => job.start(request),
            None => {}
        })
    };

    let said = match (&job.job.state, job.job.answer(request)) {
        (JobState::Running(_), _) => {
            let states = labels::grouped(job.job.state.states());
            format!("Testing each log write: {states} states…")
        }
        (JobState::Failed(why), _) => labels::sentence(why),
        (_, Some(weighed)) => words(weighed),
        _ => String::new(),
    };

    html! {
        <div class="lab-writes">
            <button type="button" class="plain" disabled={!is_running && request.is_none()} {onclick}
                title="Removes one log write at a time and repeats the check">
                { if is_running { "Stop" } else { "Is each log write needed?" } }
            </button>
            <span role="status">{ said }</span>
        </div>
    }
}

fn words(Weighed { writes, unknown, covered, remarks }: &Weighed) -> String {
    let answer = match (writes, remarks.len()) {
        (0, _) => return "The program has no log writes.".into(),
        (_, 0) if *unknown == 0 => "Yes, every log write is needed.".into(),
        (_, needless) => {
            format!(
                "{needless} of {writes} log writes could be removed or made lazy. See the notes below the editor."
            )
        }
    };
    let unknown = match unknown {
        0 => String::new(),
        unknown => format!(" The check was inconclusive for {unknown} of the writes."),
    };
    format!("{answer}{unknown} {covered}")
}
