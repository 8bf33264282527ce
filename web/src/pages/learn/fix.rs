//! An exercise in which the learner picks the design that survives a run's faults.

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use coordinator_learn::{
    blocks::{CHECK, Fix, listed},
    judge::{self, JudgeError, Judged},
    progress::{Answer, Grade},
    run,
};
use yew::prelude::*;

use super::{
    block_view::broken,
    choices::{choices, no_answer, show_verdict},
    goal_card::goal_card,
    player::{END, Player},
};
use crate::{
    hooks::use_focus_rescued::use_focus_rescued,
    platform::{focus, progress},
    widgets::rich_text::rich,
};

/// The properties of [`FixIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct FixItProps {
    pub(super) fix: Fix,
    pub(super) id: AttrValue,
}

/// The run in the exercise's player: the one to fix, or its replay under the checked choice.
struct Shown {
    scenario: Scenario,
    judged: Judged,
    /// The faults that do not apply under the choice.
    left_out: Vec<String>,
}

impl Shown {
    fn new(fix: &Fix, checked: Option<usize>) -> Result<Self, JudgeError> {
        let (scenario, left_out) = match checked {
            Some(index) => {
                let edited = fix.under(&fix.choices[index])?;
                (edited.scenario, edited.left_out)
            }
            None => (run::read(&fix.run)?, Vec::new()),
        };
        let trace = simulate(&scenario).with_shop_names();
        Ok(Self { judged: judge::goal(&fix.goal, &trace, trace.len())?, scenario, left_out })
    }
}

/// Renders a `fix` exercise.
#[component]
pub(super) fn FixIt(props: &FixItProps) -> Html {
    let FixItProps { fix, id } = props;
    let checked = use_state_eq(|| {
        progress::submitted(id)?.parse().ok().filter(|index: &usize| *index < fix.choices.len())
    });
    let chosen = use_state_eq(|| *checked);
    // Each submission restarts the player. A restored answer is not one, so it does not start
    // playing.
    let submissions = use_state_eq(|| 0_u32);
    let is_unanswered = use_state_eq(|| false);
    let form = use_node_ref();
    use_focus_rescued(&form, checked.is_some());
    let shown = use_memo((fix.clone(), *checked), |(fix, checked)| Shown::new(fix, *checked));
    let Shown { scenario, judged, left_out } = match &*shown {
        Ok(shown) => shown,
        Err(error) => return broken(&error.to_string()),
    };

    let onsubmit = {
        let FixItProps { fix, id } = props.clone();
        let (chosen, checked) = (*chosen, checked.setter());
        let (submissions, is_unanswered) = (submissions.clone(), is_unanswered.setter());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            is_unanswered.set(chosen.is_none());
            let Some(index) = chosen else { return };

            let is_solved = fix.judge(&fix.choices[index]).is_ok_and(|judged| judged.is_solved());
            progress::submit(&id, Answer { value: index.to_string(), grade: Grade::of(is_solved) });
            checked.set(chosen);
            submissions.set(submissions.wrapping_add(1));
            show_verdict(&id);
        })
    };
    let setter = chosen.setter();
    let choose = Callback::from(move |index| setter.set(Some(index)));
    let setter = checked.setter();
    let show_original = move |_: MouseEvent| setter.set(None);

    let labels = listed(fix.choices.iter().map(|choice| &*choice.say));
    let choice = checked.map(|index| &fix.choices[index]);
    let is_solved = judged.is_solved();
    let play = choice.is_some() && *submissions > 0;
    html! {
        <>
            { goal_card(judged) }
            <p class="shown-run">
                if let Some(choice) = choice {
                    { "Replay with your change: " }<b>{ rich(&choice.say) }</b>
                } else {
                    { "This run misses the goal. Your choice is replayed here with the same faults." }
                }
            </p>
            <div data-replay={id}>
                <Player key={if choice.is_some() { submissions.wrapping_add(1) } else { 0 }} scenario={scenario.clone()}
                    {play} at={(!play).then_some(END)} explains={is_solved} conclusion={None} />
            </div>
            <form ref={form} tabindex="-1" {onsubmit}>
                <p class="ask" id={format!("{id}-ask")}>{ rich(&fix.ask) }</p>
                { choices(id, labels, *chosen, false, &choose) }
                <p class="player-row">
                    <button type="submit" class="primary">{ CHECK }</button>
                    if choice.is_some() {
                        <button type="button" onclick={show_original}>{ "Show the original run" }</button>
                    }
                </p>
                if *is_unanswered && chosen.is_none() {
                    { no_answer("Choose an answer") }
                }
            </form>
            <div role="status" data-verdict={id}>
                // The verdict must not seem to be about a choice that has not been checked.
                if *checked == *chosen && let Some(choice) = choice {
                    { verdict(fix, &choice.why, is_solved, left_out, watch(id, &submissions)) }
                }
            </div>
        </>
    }
}

/// Renders a button that restarts the replay and scrolls to it, since a small window cannot show it
/// beside the verdict.
fn watch(id: &str, submissions: &UseStateHandle<u32>) -> Html {
    let player = format!("[data-replay=\"{id}\"]");
    let submissions = submissions.clone();
    let onclick = move |_: MouseEvent| {
        submissions.set(submissions.wrapping_add(1));
        focus::show_first(&player);
    };
    html! { <button type="button" {onclick}>{ "Watch the replay" }</button> }
}

/// Renders whether the checked choice works, and why.
fn verdict(fix: &Fix, why: &str, is_solved: bool, left_out: &[String], watch: Html) -> Html {
    html! {
        <div class={if is_solved { "solved" } else { "unmet" }}>
            <p><strong>{ if is_solved { "Correct. " } else { "Not quite. " } }</strong>{ rich(why) }</p>
            for line in left_out {
                <p class="may">{ format!("This fault does not apply to the chosen protocol and was skipped: {line}.") }</p>
            }
            if is_solved && let Some(after) = &fix.after {
                <p>{ rich(after) }</p>
            }
            { watch }
        </div>
    }
}
