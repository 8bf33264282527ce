//! An exercise in which the learner picks the design that survives a run's faults.

use coordinator_core::simulate::simulate;
use coordinator_learn::{
    blocks::Fix,
    judge::{self, JudgeError},
    progress::{Answer, Grade},
    run,
};
use yew::prelude::*;

use super::{
    block_view::broken,
    choices::choices,
    goal_card::goal_card,
    player::{END, Player},
};
use crate::{platform::progress, widgets::rich_text::rich};

/// The properties of [`FixIt`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct FixItProps {
    pub(super) fix: Fix,
    pub(super) id: AttrValue,
}

/// Renders a `fix` exercise.
#[component]
pub(super) fn FixIt(props: &FixItProps) -> Html {
    let FixItProps { fix, id } = props;
    let chosen = use_state_eq(|| {
        progress::submitted(id)?.parse().ok().filter(|index: &usize| *index < fix.choices.len())
    });
    let before = use_memo(fix.clone(), |fix| {
        broken_run(fix).unwrap_or_else(|error| broken(&error.to_string()))
    });
    // A restored answer does not start playing.
    let play = use_state_eq(|| false);
    let choose = {
        let (FixItProps { fix, id }, chosen, play) =
            (props.clone(), chosen.setter(), play.setter());
        Callback::from(move |index: usize| {
            let grade = Grade::of(fix.judge(&fix.choices[index]).is_ok_and(|it| it.is_solved()));
            progress::submit(&id, Answer { value: index.to_string(), grade });
            play.set(true);
            chosen.set(Some(index));
        })
    };
    html! {
        <>
            { (*before).clone() }
            <p class="ask" id={format!("{id}-ask")}>{ rich(&fix.ask) }</p>
            { choices(id, fix.choices.iter().map(|choice| &*choice.say), *chosen, false, &choose) }
            if let Some(place) = *chosen {
                { under(fix, place, *play) }
            }
        </>
    }
}

/// Renders the end of the run that needs the fix, and the goal that it misses.
fn broken_run(fix: &Fix) -> Result<Html, JudgeError> {
    let scenario = run::read(&fix.run)?;
    let trace = simulate(&scenario).with_shop_names();
    let judged = judge::goal(&fix.goal, &trace, trace.len())?;
    Ok(html! {
        <div class="broken-run">
            <p>{ "This run misses the goal. Your choice is replayed with the same faults." }</p>
            { goal_card(&judged) }
            <Player {scenario} at={Some(END)} conclusion={None} />
        </div>
    })
}

/// Renders the run that results from a choice.
fn under(fix: &Fix, place: usize, play: bool) -> Html {
    let choice = &fix.choices[place];
    let result = fix.under(choice).and_then(|edited| {
        let trace = simulate(&edited.scenario).with_shop_names();
        Ok((edited, judge::goal(&fix.goal, &trace, trace.len())?))
    });
    let (edited, judged) = match result {
        Ok(result) => result,
        Err(error) => return broken(&error.to_string()),
    };
    let solved = judged.is_solved();
    html! {
        <div key={place} class="answered">
            { goal_card(&judged) }
            <p><strong>{ if solved { "Correct. " } else { "Not quite. " } }</strong>{ rich(&choice.why) }</p>
            for line in &edited.left_out {
                <p key={line.clone()} class="may">{ format!("This fault does not apply to the chosen protocol and was skipped: {line}.") }</p>
            }
            <Player scenario={edited.scenario} {play} at={(!play).then_some(END)} />
            if let Some(after) = fix.after.as_ref().filter(|_| solved) {
                <p class="solved">{ rich(after) }</p>
            }
        </div>
    }
}
