//! The goal of an exercise, and its result.

use coordinator_learn::{
    judge::{Judged, Part},
    missed_goal,
};
use yew::prelude::*;

use super::player::Place;

/// Renders the conditions of a goal. They are marked only at the end of the run, where they count.
pub(super) fn goal_card(judged: &Judged) -> Html {
    let condition = |part: &Part| {
        let (class, status) = match (judged.at_end, part.holds) {
            (false, _) => ("open", ""),
            (true, true) => ("holds", "met: "),
            (true, false) => ("fails", "not met: "),
        };
        html! { <li {class}><span class="visually-hidden">{ status }</span>{ &part.words }</li> }
    };

    html! {
        <div class={classes!("goal", "goal-line", judged.is_solved().then_some("goal-reached"))}>
            <p class="goal-title">{ "Goal" }</p>
            <ul aria-label="Goal">{ for judged.parts.iter().map(condition) }</ul>
            for sentence in &judged.against_the_rules {
                <p class="against">{ sentence }</p>
            }
        </div>
    }
}

/// Renders whether a run has reached `goal`, or else how it ended. Returns `None` before its end.
pub(super) fn result(goal: &str, place: &Place, judged: &Judged) -> Option<Html> {
    if !judged.at_end {
        return None;
    }
    if judged.is_solved() {
        return Some(html! { <p class="is-met"><strong>{ "You reached the goal." }</strong></p> });
    }

    let facts = missed_goal::instead(goal, &place.run.trace).unwrap_or_default();
    let mut why = judged.against_the_rules.clone();
    why.extend((!facts.is_empty()).then(|| format!("In your run, {}.", facts.join("; "))));
    Some(html! { <p><strong>{ "Goal not reached. " }</strong>{ why.join(" ") }</p> })
}
