//! The two one-click questions above the form.

use coordinator_core::{
    explore::{Budget, Goal, SearchSettings},
    protocol::ProtocolFamily,
    scenario::Link,
};
use yew::prelude::*;

use crate::{
    hooks::use_search::SearchHandle,
    platform::focus,
    run::store::{Action, Dispatch, State},
};

struct Question {
    id: &'static str,
    title: &'static str,
    /// States the goal and the fault budget.
    description: &'static str,
    goal: Goal,
    budget: Budget,
}

const ONE_CRASH: Budget = Budget { crashes: 1, all_votes: true, ..Budget::NONE };

const SAFETY: Question = Question {
    id: "is-it-safe",
    title: "Is it safe?",
    description: "Looks for a safety violation with up to 1 crash, 1 recovery and 1 lost message.",
    goal: Goal::Safety,
    budget: Budget { recoveries: 1, losses: 1, ..ONE_CRASH },
};

const BLOCKING: Question = Question {
    id: "can-it-block",
    title: "Can it block?",
    description: "Looks for a process left waiting forever, with up to 1 crash and no recovery.",
    goal: Goal::Blocked,
    budget: ONE_CRASH,
};

/// A saga counts as blocked only after every failure is repaired, so without a recovery the check would pass trivially.
const SAGA_BLOCKING: Question = Question {
    id: "can-it-block",
    title: "Can it block?",
    description: "Looks for a saga that cannot finish after up to 1 crash followed by a recovery.",
    goal: Goal::Blocked,
    budget: Budget { recoveries: 1, ..ONE_CRASH },
};

/// Renders the questions. A click fills in the form and starts the search, so the URL always describes the result.
pub(super) fn questions(state: &State, search: &SearchHandle, dispatch: &Dispatch) -> Html {
    let button = |Question { id, title, description, goal, budget }| {
        let settings = SearchSettings {
            goal,
            budget,
            memory: state.settings.memory,
            ..SearchSettings::default()
        };
        let (run, search, dispatch) = (state.run.clone(), search.clone(), dispatch.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Ask(settings.clone()));
            search.start(Link::new(run.scenario().clone()).code(), settings.clone());
            focus::show_first(".check-outcome");
        });
        html! {
            <button type="button" aria-label={title} aria-describedby={id} {onclick}>
                <strong>{ title }</strong>
                <span {id}>{ description }</span>
            </button>
        }
    };
    let scenario = state.run.scenario();
    let is_saga = scenario.info().family == ProtocolFamily::Saga;
    html! {
        <section class="check-questions" aria-label="Quick checks">
            { button(SAFETY) }
            { button(if is_saga { SAGA_BLOCKING } else { BLOCKING }) }
            <p class="about">
                { format!("Both check {} with N = {}, all vote combinations and no premature timeouts. For other bounds, use the form below.",
                    state.run.protocol(), scenario.votes.len()) }
            </p>
        </section>
    }
}
