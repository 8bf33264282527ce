//! An exercise in which the learner predicts the result of an exhaustive search, then runs it.
//!
//! Any verdict on a yes-or-no question reveals the answer, so a prediction is graded only by the
//! search. Until then, the learner can look for a run by hand and change the prediction. If the
//! page has already revealed the claim, it is stated instead of asked, and the learner only runs
//! the search.

use coordinator_engine::{
    explore::{Query, SearchSettings},
    scenario::Link,
};
use coordinator_explain::report::SearchResult;
use coordinator_learn::{
    blocks::{CHECK, PREDICTIONS, Prove},
    progress::{Answer, Grade},
    run,
};
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use super::{block_view::broken, choices::choices, player::Player, proof_trial::trial};
use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_search::use_search},
    platform::{focus, page, progress},
    routes,
    run::model::{labels, search_state::Stage},
    widgets::{
        rich_text::rich,
        verdict_table::{Counterexamples, claims, explanation, verdict_table},
    },
};

/// The properties of [`ProveIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct ProveItProps {
    pub(super) prove: Prove,
    pub(super) id: AttrValue,
}

const fn is_correct(prove: &Prove, guess: usize) -> bool {
    (guess == 0) == prove.finds
}

/// Asks for a prediction, then searches every schedule.
#[component]
pub(super) fn ProveIt(props: &ProveItProps) -> Html {
    let ProveItProps { prove, id } = props;
    let stated = prove.stated.then_some(usize::from(!prove.finds));
    let graded = use_state_eq(|| {
        let saved = progress::submitted(id)?.parse::<usize>().ok()?;
        (saved < PREDICTIONS.len() && stated.is_none_or(|stated| stated == saved)).then_some(saved)
    });
    let guess = use_state_eq(|| graded.or(stated));
    let (attempt, home) = (use_state_eq(|| 0_u32), use_node_ref());
    let wants_trial = use_state_eq(|| false);
    use_focus_rescued(&home, (*attempt, *wants_trial));

    let (scenario, settings) = match (run::read(&prove.run), prove.settings()) {
        (Ok(scenario), Ok(settings)) => (scenario, settings),
        (Err(error), _) => return broken(&error.to_string()),
        (_, Err(error)) => return broken(&error.to_string()),
    };
    // The claim is about the listed faults, which those of the run may exceed.
    let code = Link::new(scenario.undisturbed()).code();

    let setter = guess.setter();
    let choose = Callback::from(move |index| setter.set(Some(index)));
    let on_proved = {
        let ProveItProps { prove, id } = props.clone();
        let (guess, graded) = (guess.setter(), graded.setter());
        Callback::from(move |checked: usize| {
            let grade = Grade::of(is_correct(&prove, checked));
            progress::submit(&id, Answer { value: checked.to_string(), grade });
            guess.set(Some(checked));
            graded.set(Some(checked));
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
    let on_try = (!*wants_trial && graded.is_none() && !prove.stated)
        .then(|| Callback::from(move |_: MouseEvent| setter.set(true)));

    let query = settings.clone().of(scenario);
    let is_testing = *wants_trial && graded.is_none();
    html! {
        <div ref={home} tabindex="-1">
            { assumptions(&query) }
            if prove.stated {
                <p class="claim">{ rich(&prove.claim) }</p>
            } else {
                <p class="ask" id={format!("{id}-ask")}>{ Prove::question(&query) }</p>
                { choices(id, PREDICTIONS.into_iter().zip(0..), *guess, graded.is_some(), &choose) }
            }
            <div aria-live="polite">
                if let Some(guess) = *graded {
                    { conclusion(props, guess, retry) }
                } else if is_testing {
                    <p class="unmet">
                        { "Look for such a run in the player below, using only the faults listed above. \
                           Then keep or change your prediction, and check it." }
                    </p>
                }
            </div>
            <div>
                <ProofSearch key={*attempt} block={props.clone()} {code} {settings} guess={*guess}
                    is_graded={graded.is_some()} {on_proved} {on_try} />
            </div>
            if is_testing {
                { trial(&query) }
            }
        </div>
    }
}

fn assumptions(query: &Query) -> Html {
    html! {
        <dl class="assumptions">
            for (label, value) in Prove::assumptions(query) {
                <div><dt>{ label }</dt><dd>{ value }</dd></div>
            }
        </dl>
    }
}

fn conclusion(props: &ProveItProps, guess: usize, retry: Callback<MouseEvent>) -> Html {
    let ProveItProps { prove, .. } = props;
    let is_correct = is_correct(prove, guess);
    html! {
        <div class={if is_correct { "solved" } else { "unmet" }}>
            <p class="proof-conclusion">
                if prove.stated {
                    <strong>{ "The search confirms the claim." }</strong>
                } else {
                    <strong>{ if is_correct { "Correct. " } else { "Not quite. " } }</strong>{ rich(&prove.claim) }
                }
            </p>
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
    guess: Option<usize>,
    is_graded: bool,
    /// Called when the search confirms the claim, with the prediction that was chosen when it
    /// started.
    on_proved: Callback<usize>,
    /// Opens the player for a trial by hand. `None` if the player is already open, the prediction
    /// has been graded, or the claim is stated.
    on_try: Option<Callback<MouseEvent>>,
}

/// Runs the search and shows its report.
#[component]
fn ProofSearch(props: &ProofSearchProps) -> Html {
    let ProofSearchProps {
        block: ProveItProps { prove, id },
        code,
        settings,
        guess,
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
    let submitted = use_state_eq(|| None);
    use_effect_with(if proved { *submitted } else { None }, move |checked| {
        if let Some(checked) = checked {
            on_proved.emit(*checked);
        }
    });

    let in_check = routes::check(&page::root(), &code, &prove.explicit_query());
    let (starter, stopper) = (search.clone(), search.clone());
    let begin = Callback::from(move |_: MouseEvent| {
        submitted.set(guess);
        starter.start(code.clone(), settings.clone());
    });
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
                Stage::Done(checked) => done(checked, &id, &chosen),
            } }
            <p class="player-row proof-actions">
                if matches!(stage, Stage::Running(_)) {
                    <button type="button" onclick={stop}>{ "Stop" }</button>
                } else if !proved {
                    <button type="button" class={classes!((!is_graded).then_some("primary"))} disabled={guess.is_none()} onclick={begin}>
                        { if is_graded { "Search again" } else if prove.stated { "Search every schedule" } else { CHECK } }
                    </button>
                }
                if let Some(onclick) = on_try {
                    <button type="button" {onclick}>{ "Try it by hand" }</button>
                }
                if is_graded || prove.stated {
                    <a href={in_check}>{ "Open in Check" }</a>
                } else if guess.is_some() {
                    <span class="may">{ "The checker searches every schedule." }</span>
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
            <p role="status"><strong>{ checked.headline() }</strong></p>
            { claims(&report.claims) }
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
