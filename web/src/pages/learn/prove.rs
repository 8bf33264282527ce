//! An exercise in which the learner predicts the result of an exhaustive search, then runs it.
//!
//! Any verdict on a yes or a no reveals the answer, so a prediction is graded only by the search. Before that, the
//! learner can look for a run by hand and change the prediction.

use coordinator_core::{
    explore::{Query, SearchSettings},
    report::SearchResult,
    scenario::Link,
};
use coordinator_learn::{
    blocks::Prove,
    progress::{Answer, Grade},
    run,
};
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_search::use_search},
    platform::{focus, page, progress},
    routes,
    run::model::{labels, search_state::Stage},
    widgets::{
        rich_text::rich,
        verdict_table::{Counterexamples, explanation, verdict_table},
    },
};

use super::{
    block_view::broken, choices::choices, player::Player, proof_names::with_display_names,
    proof_trial::trial,
};

/// The properties of [`ProveIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ProveItProps {
    pub(super) prove: Prove,
    pub(super) id: AttrValue,
}

/// The predictions to choose from. The first one says that the search finds a run.
const PREDICTIONS: [&str; 2] = ["Yes, in at least one run", "No, not in any run"];

const fn is_correct(prove: &Prove, guess: usize) -> bool {
    (guess == 0) == prove.finds
}

/// Asks for a prediction, then searches every schedule.
#[component]
pub(super) fn ProveIt(props: &ProveItProps) -> Html {
    let ProveItProps { prove, id } = props;
    let guess = use_state_eq(|| {
        progress::submitted(id)?.parse().ok().filter(|it: &usize| *it < PREDICTIONS.len())
    });
    let graded = use_state_eq(|| *guess);
    let (attempt, home) = (use_state_eq(|| 0_u32), use_node_ref());
    let wants_trial = use_state_eq(|| false);
    use_focus_rescued(&home, (*attempt, *wants_trial));
    let (scenario, settings) = match (run::read(&prove.run), prove.settings()) {
        (Ok(scenario), Ok(settings)) => (scenario, settings),
        (Err(error), _) => return broken(&error.to_string()),
        (_, Err(error)) => return broken(&error.to_string()),
    };
    let code = Link::new(scenario.clone()).code();
    let setter = guess.setter();
    let choose = Callback::from(move |index| setter.set(Some(index)));
    let on_proved = {
        let (ProveItProps { prove, id }, guess, graded) = (props.clone(), *guess, graded.setter());
        Callback::from(move |()| {
            let Some(guess) = guess else { return };
            let grade = Grade::of(is_correct(&prove, guess));
            progress::submit(&id, Answer { value: guess.to_string(), grade });
            graded.set(Some(guess));
        })
    };
    let retry = {
        let (guess, graded, attempt) = (guess.setter(), graded.setter(), attempt.clone());
        Callback::from(move |_: MouseEvent| {
            graded.set(None);
            guess.set(None);
            attempt.set(attempt.wrapping_add(1));
        })
    };
    let setter = wants_trial.setter();
    let on_try = (!*wants_trial && graded.is_none())
        .then(|| Callback::from(move |_: MouseEvent| setter.set(true)));
    let query = settings.clone().of(scenario);
    let is_testing = *wants_trial && graded.is_none();
    html! {
        <div ref={home} tabindex="-1">
            { question(id, &query) }
            { choices(id, PREDICTIONS, *guess, graded.is_some(), &choose) }
            <div aria-live="polite">
                if let Some(guess) = *graded {
                    { conclusion(prove, guess, retry) }
                } else if is_testing {
                    <p class="unmet">
                        { "Look for such a run in the player below, using only the faults listed above. \
                           Then keep or change your prediction, and run the search." }
                    </p>
                }
            </div>
            <div>
                <ProofSearch key={*attempt} block={props.clone()} {code} {settings} has_guess={guess.is_some()}
                    is_graded={graded.is_some()} {on_proved} {on_try} />
            </div>
            if is_testing {
                { trial(&query) }
            }
        </div>
    }
}

fn question(id: &str, query: &Query) -> Html {
    html! {
        <>
            <dl class="assumptions">
                for (label, value) in Prove::assumptions(query) {
                    <div key={label}><dt>{ label }</dt><dd>{ value }</dd></div>
                }
            </dl>
            <p class="ask" id={format!("{id}-ask")}>{ Prove::question(query) }</p>
        </>
    }
}

fn conclusion(prove: &Prove, guess: usize, retry: Callback<MouseEvent>) -> Html {
    let is_correct = is_correct(prove, guess);
    html! {
        <div class={if is_correct { "solved" } else { "unmet" }}>
            <p class="proof-conclusion"><strong>{ if is_correct { "Correct. " } else { "Not quite. " } }</strong>{ rich(&prove.claim) }</p>
            if !is_correct {
                <p>{ if prove.finds {
                    "One run is enough to refute your prediction, and the search finds one."
                } else {
                    "Your prediction needs one such run. The search tries every schedule with these faults, and finds none."
                } }</p>
            }
            if let Some(after) = &prove.after {
                <p>{ rich(after) }</p>
            }
            if !is_correct {
                <button type="button" onclick={retry}>{ "Try again" }</button>
            }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct ProofSearchProps {
    block: ProveItProps,
    code: String,
    settings: SearchSettings,
    has_guess: bool,
    is_graded: bool,
    /// Called when the search confirms the claim.
    on_proved: Callback<()>,
    /// Opens the player for a trial by hand, unless it is already open or too late.
    on_try: Option<Callback<MouseEvent>>,
}

/// Runs the search and shows its report.
#[component]
fn ProofSearch(props: &ProofSearchProps) -> Html {
    let ProofSearchProps {
        block: ProveItProps { prove, id },
        code,
        settings,
        has_guess,
        is_graded,
        on_proved,
        on_try,
    } = props.clone();
    let search = use_search();
    let (chosen, answer) = (use_state(ChosenRun::default), use_node_ref());
    let stage = &search.state.stage;
    use_focus_rescued(&answer, core::mem::discriminant(stage));
    let expected = if prove.finds { SearchResult::Found } else { SearchResult::None };
    let proved = matches!(stage, Stage::Done(checked) if checked.report.result == expected);
    use_effect_with(proved, move |proved| {
        if *proved {
            on_proved.emit(());
        }
    });
    let in_check = routes::check(&page::root(), &code, &prove.explicit_query());
    let (starter, stopper) = (search.clone(), search.clone());
    let begin = Callback::from(move |_: MouseEvent| starter.start(code.clone(), settings.clone()));
    let stop = Callback::from(move |_: MouseEvent| stopper.stop());
    html! {
        <div>
            // Focusing the whole report would scroll the conclusion out of view.
            <div ref={answer} class="focus-anchor" tabindex="-1"></div>
            { match stage {
                Stage::Idle => html! {},
                Stage::Running(so_far) => html! {
                    <p role="status">{ format!("Searching: {} states so far.", labels::grouped(so_far.unwrap_or_default().states.into())) }</p>
                },
                Stage::Failed(why) => html! { <p role="alert">{ labels::sentence(why) }</p> },
                Stage::Done(checked) => done(&with_display_names(checked, &prove.run), &id, &chosen),
            } }
            <p class="player-row proof-actions">
                if matches!(stage, Stage::Running(_)) {
                    <button type="button" onclick={stop}>{ "Stop" }</button>
                } else if !proved {
                    <button type="button" class={classes!((!is_graded).then_some("primary"))} disabled={!has_guess} onclick={begin}>
                        { if is_graded { "Search again" } else { "Search every schedule" } }
                    </button>
                }
                if let Some(onclick) = on_try {
                    <button type="button" {onclick}>{ "Try it by hand" }</button>
                }
                if has_guess {
                    <a href={in_check}>{ "Open in Check" }</a>
                } else {
                    <span class="may">{ "Make a prediction first." }</span>
                }
            </p>
        </div>
    }
}

/// The counterexample that the reader chose in the table.
#[derive(Default)]
struct ChosenRun {
    link: Option<String>,
    /// The player's key, so that choosing the same run again restarts it.
    clicks: u32,
}

fn done(checked: &Checked, id: &str, chosen: &UseStateHandle<ChosenRun>) -> Html {
    let report = &checked.report;
    let link = chosen.link.as_ref().or(report.link.as_ref());
    let run = link.and_then(|link| Some(Link::parse_without_program(link).ok()?.scenario));
    let player = format!("[data-proof=\"{id}\"]");
    let (setter, clicks) = (chosen.setter(), chosen.clicks.wrapping_add(1));
    let runs = Counterexamples {
        url: |link| format!("{}{link}", page::root()),
        play: Callback::from(move |link| {
            focus::show_first(&player);
            setter.set(ChosenRun { link: Some(link), clicks });
        }),
    };
    html! {
        <div class="answered">
            <p role="status"><strong>{ &report.sentence }</strong></p>
            if let Some(why) = explanation(checked) {
                <p>{ why }</p>
            }
            { verdict_table(checked, &runs) }
            <p class="covered about">{ &report.covered }</p>
            if let Some(scenario) = run {
                <div data-proof={id.to_owned()}><Player key={chosen.clicks} {scenario} play=true /></div>
            }
        </div>
    }
}
