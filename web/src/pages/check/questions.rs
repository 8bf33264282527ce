//! The two one-click questions above the form.

use coordinator_core::{
    explore::{Budget, Goal, SearchSettings},
    job::Options,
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
    title: &'static str,
    /// States the goal and the fault budget.
    description: &'static str,
    goal: Goal,
    budget: Budget,
}

const ONE_CRASH: Budget = Budget { crashes: 1, all_votes: true, ..Budget::NONE };

const SAFETY: Question = Question {
    title: "Is it safe?",
    description: "Looks for a safety violation with up to 1 crash and 1 recovery.",
    goal: Goal::Safety,
    budget: Budget { recoveries: 1, ..ONE_CRASH },
};

/// With a recovery, only the smaller cases of Paxos Commit finish, so the answer would always be inconclusive.
const PAXOS_SAFETY: Question = Question {
    title: "Is it safe?",
    description: "Looks for a safety violation with up to 1 crash and no recovery.",
    goal: Goal::Safety,
    budget: ONE_CRASH,
};

const BLOCKING: Question = Question {
    title: "Can it block?",
    description: "Looks for a process left waiting forever, with up to 1 crash and no recovery.",
    goal: Goal::Blocked,
    budget: ONE_CRASH,
};

/// A saga counts as blocked only after every failure is repaired, so without a recovery the check would pass trivially.
const SAGA_BLOCKING: Question = Question {
    title: "Can it block?",
    description: "Looks for a saga that can never finish, with up to 1 crash and 1 recovery.",
    goal: Goal::Blocked,
    budget: Budget { recoveries: 1, ..ONE_CRASH },
};

/// The largest memory limit of a question, in MiB. One click should not exhaust the memory of a phone.
const MAX_MEMORY: u32 = 512;

/// Renders the questions. A click fills in the form and starts the search, so the URL records the question.
pub(super) fn questions(state: &State, search: &SearchHandle, dispatch: &Dispatch) -> Html {
    let button = |Question { title, description, goal, budget }| {
        let settings = SearchSettings {
            goal,
            budget,
            memory: state.settings.memory.min(MAX_MEMORY),
            ..SearchSettings::default()
        };
        let (run, search, dispatch) = (state.run.clone(), search.clone(), dispatch.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Ask(settings.clone()));
            dispatch.dispatch(Action::SetOptions(Options::default()));
            search.start(Link::new(run.scenario().clone()).code(), settings.clone());
            focus::show_first(".check-outcome");
        });
        html! {
            <button type="button" {onclick}>
                <strong>{ title }</strong>
                <span>{ description }</span>
            </button>
        }
    };
    let scenario = state.run.scenario();
    let is_saga = scenario.info().family == ProtocolFamily::Saga;
    html! {
        <section class="check-questions" aria-label="Quick checks">
            { button(if scenario.info().id == "paxos-commit" { PAXOS_SAFETY } else { SAFETY }) }
            { button(if is_saga { SAGA_BLOCKING } else { BLOCKING }) }
            <p class="about">
                { format!("Both questions check {} (N = {}) with every combination of votes, a reliable network and no premature timeouts. If the search is large, smaller cases are checked first.",
                    state.run.protocol(), scenario.votes.len()) }
            </p>
        </section>
    }
}
