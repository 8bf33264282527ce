//! The buttons of the two preset questions.

use coordinator_engine::scenario::Link;
use coordinator_protocols::protocol::ProtocolFamily;
use yew::prelude::*;

use crate::{
    hooks::use_search::SearchHandle,
    platform::{focus, page},
    routes,
    run::{
        model::preset::{Preset, Question},
        store::State,
    },
};

/// Renders the questions. They set their own bounds, and neither read nor change the advanced
/// settings.
pub(super) fn questions(state: &State, search: &SearchHandle) -> Html {
    let button = |question: Question, description: &'static str| {
        let (run, search) = (state.run.clone(), search.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            // Only Check my saga knows a saga's requirements, so a search here could contradict it.
            if question == Question::Safety
                && routes::lab::is_workflow(run.scenario())
                && let Some(url) = routes::lab::of(&Link::new(run.scenario().clone()))
            {
                return page::navigate(&url);
            }

            search.start_preset(Preset {
                question,
                scenario: run.scenario().clone(),
                accepted: vec![],
                results: vec![],
            });
            focus::show_first(".check-outcome");
        });
        html! {
            <button type="button" {onclick}>
                <strong>{ question.title() }</strong>
                <span>{ description }</span>
            </button>
        }
    };

    let blocking = if state.run.scenario().info().family == ProtocolFamily::Saga {
        "Can a failure leave the saga unable to finish, even after it is repaired?"
    } else {
        "Can a crash or a partition leave a process waiting, with its locks held?"
    };
    let safety = if routes::lab::is_workflow(state.run.scenario()) {
        "Can a failure leave the saga half done? The answer opens in Check my saga."
    } else {
        "Can crashes, lost messages, partitions or slow messages cause a wrong outcome?"
    };

    html! {
        <section class="check-questions" aria-label="Quick checks">
            { button(Question::Safety, safety) }
            { button(Question::Blocking, blocking) }
        </section>
    }
}
