//! Which log writes of the text are needed.

use coordinator_worker::messages::{Reply, Request, Weighed};
use yew::prelude::*;

use crate::{
    hooks::use_job::JobHandle,
    run::model::{job::Progress, labels},
};

/// The button that leaves out each log write in turn, and what came of it.
pub(super) fn writes(request: Option<&Request>, job: &JobHandle) -> Html {
    let is_running = job.job.is_running();
    let onclick = {
        let (request, job) = (request.cloned(), job.clone());
        Callback::from(move |_: MouseEvent| match &request {
            _ if is_running => job.stop(),
            Some(request) => job.start(request),
            None => {}
        })
    };
    let said = match (&job.job.progress, job.job.answer(request)) {
        (Progress::Running(figures), _) => {
            let states = labels::grouped(figures.states.into());
            format!("Leaving out one after the other: {states} states…")
        }
        (Progress::Failed(why), _) => labels::sentence(why),
        (_, Some(Reply::Weighed(weighed))) => words(weighed),
        _ => String::new(),
    };
    html! {
        <div class="lab-writes">
            <button type="button" class="plain" disabled={!is_running && request.is_none()} {onclick}
                title="Leaves out each log write in turn, and searches every schedule again">
                { if is_running { "Stop" } else { "Is each log write needed?" } }
            </button>
            <span role="status">{ said }</span>
        </div>
    }
}

fn words(Weighed { writes, unknown, covered, remarks }: &Weighed) -> String {
    let answer = match (writes, remarks.len()) {
        (0, _) => return "The text writes no log.".into(),
        (_, 0) if *unknown == 0 => "Yes, each.".into(),
        (_, needless) => {
            format!("{needless} of {writes} could cost less: see the marks in the text.")
        }
    };
    let unknown = match unknown {
        0 => String::new(),
        unknown => format!(" {unknown} are not judged yet."),
    };
    format!("{answer}{unknown} {covered}")
}
