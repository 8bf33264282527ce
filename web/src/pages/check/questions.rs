//! The two one-click questions above the form.

use coordinator_core::{
    explore::{Budget, Change, Goal, Grain, SearchSettings},
    protocol::ProtocolFamily,
    scenario::Link,
};
use coordinator_worker::messages::SmallerCase;
use yew::prelude::*;

use crate::{
    hooks::use_search::SearchHandle,
    platform::focus,
    run::{
        model::search_state::Stage,
        store::{Action, Dispatch, State},
    },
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

/// With a recovery, even the smallest case of Paxos Commit exceeds the default memory limit.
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
    description: "Looks for a saga that cannot finish after up to 1 crash followed by a recovery.",
    goal: Goal::Blocked,
    budget: Budget { recoveries: 1, ..ONE_CRASH },
};

/// The number of states after which a question falls back to a smaller case.
const MAX_STATES: u32 = 1_000_000;

/// Returns a callback that starts a search, which falls back to `smaller` rather than run out of memory. The result
/// states the reduction. Searches started from the form are never reduced automatically.
#[hook]
pub(super) fn use_quick_search(
    search: &SearchHandle,
    smaller: Option<SmallerCase>,
) -> Callback<(String, SearchSettings)> {
    let is_quick = use_mut_ref(|| false);
    let is_running = matches!(search.state.stage, Stage::Running(_));
    let is_large =
        matches!(search.state.stage, Stage::Running(Some(it)) if it.states >= MAX_STATES);
    use_effect_with((is_running, smaller.filter(|_| is_large)), {
        let (search, is_quick) = (search.clone(), is_quick.clone());
        move |(is_running, smaller)| {
            *is_quick.borrow_mut() &= *is_running;
            let smaller = smaller.clone().filter(|_| *is_quick.borrow());
            if let Some(mut case) = smaller {
                // Coarser crash points hide bugs between a write and a send, so first try reducing only the size.
                if search.state.changes.is_empty()
                    && case.changes.iter().any(|it| *it != Change::Grain)
                {
                    case.changes.retain(|it| *it != Change::Grain);
                    case.grain = Grain::Effect;
                }

                search.reduce(case);
            }
        }
    });
    let search = search.clone();
    Callback::from(move |(link, settings)| {
        is_quick.replace(true);
        search.start(link, settings);
    })
}

/// Renders the questions. A click fills in the form and starts the search, so the URL records the question.
pub(super) fn questions(
    state: &State,
    search: &Callback<(String, SearchSettings)>,
    dispatch: &Dispatch,
) -> Html {
    let button = |Question { title, description, goal, budget }| {
        let settings = SearchSettings {
            goal,
            budget,
            memory: state.settings.memory,
            ..SearchSettings::default()
        };
        let (run, search, dispatch) = (state.run.clone(), search.clone(), dispatch.clone());
        let onclick = Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Ask(settings.clone()));
            search.emit((Link::new(run.scenario().clone()).code(), settings.clone()));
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
                { format!("Both questions check {} (N = {}) with every combination of votes, a reliable network and no premature timeouts. If a search is too large, the checker uses a smaller case, such as fewer participants.",
                    state.run.protocol(), scenario.votes.len()) }
            </p>
        </section>
    }
}
