//! An exercise that asks for a prediction, then plays the run.

use coordinator_engine::{simulate::simulate, trace::Trace};
use coordinator_learn::{
    blocks::{CHECK, Predict, listed},
    progress::{Answer, Grade},
    run,
};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    block_view::broken,
    choices::{choices, no_answer, show_verdict},
    player::{END, Extra, Player},
};
use crate::{
    hooks::use_focus_rescued::use_focus_rescued, platform::progress, widgets::rich_text::rich,
};

/// The properties of a [`Prediction`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct PredictionProps {
    pub(super) predict: Predict,
    pub(super) id: AttrValue,
}

/// The state of the form. Its value is a number or the index of a choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Editing,
    Invalid,
    /// The first guess was wrong, and the answer is still hidden.
    Missed(i64),
    Submitted(i64),
    Restored(i64),
}

/// Renders a question about a run that the learner has not seen yet.
#[component]
pub(super) fn Prediction(props: &PredictionProps) -> Html {
    let PredictionProps { predict, id } = props;
    let value = use_state_eq(|| progress::submitted(id).unwrap_or_default());
    let phase = use_state_eq(|| restored(predict, &value));
    let first_miss =
        use_mut_ref(|| if let Phase::Missed(guess) = *phase { Some(guess) } else { None });
    let guess = match *phase {
        Phase::Submitted(guess) | Phase::Restored(guess) => Some(guess),
        Phase::Editing | Phase::Invalid | Phase::Missed(_) => None,
    };

    let (form, result) = (use_node_ref(), use_node_ref());
    use_focus_rescued(if guess.is_some() { &result } else { &form }, guess);

    let scenario = match run::read(&predict.run) {
        Ok(scenario) => scenario,
        Err(error) => return broken(&error.to_string()),
    };

    let onsubmit = {
        let (props, value, phase, scenario) =
            (props.clone(), value.clone(), phase.setter(), scenario.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let Ok(guess) = value.trim().parse::<i64>() else { return phase.set(Phase::Invalid) };
            let grade = Grade::of(feedback(&props.predict, guess, &simulate(&scenario)).0);
            progress::submit(&props.id, Answer { value: guess.to_string(), grade });
            let next = submitted(guess, grade, &mut first_miss.borrow_mut());
            phase.set(next);
            // A final result gets the focus, which reveals it.
            if next == Phase::Missed(guess) {
                show_verdict(&props.id);
            }
        })
    };

    let retry = {
        let (value, phase) = (value.setter(), phase.setter());
        Callback::from(move |_: MouseEvent| {
            value.set(String::new());
            phase.set(Phase::Editing);
        })
    };

    let play = matches!(*phase, Phase::Submitted(_));
    html! {
        <>
            <form ref={form} tabindex="-1" {onsubmit}>{ fields(props, &value, &phase) }</form>
            if let Some((is_correct, text)) = guess.map(|guess| feedback(predict, guess, &simulate(&scenario))) {
                <div class="answered">
                    <p ref={result} role="status" tabindex="-1"><strong>{ rich(&text) }</strong></p>
                    if let Some(reason) = guess.and_then(|guess| reason(predict, guess)) {
                        <p class="unmet">{ reason }</p>
                    }
                    <p>{ rich(&predict.why) }</p>
                    if !is_correct {
                        <button type="button" onclick={retry}>{ "Try again" }</button>
                    }
                    <Player {scenario} {play} at={(!play).then_some(END)}
                        extra={predict.answer.as_deref().map(|it| if it == "messages" { Extra::MessageCounter } else { Extra::Counters })} />
                </div>
            }
        </>
    }
}

/// Returns the phase after a guess. Repeating the first wrong guess, as a double click does, is not a
/// second try.
fn submitted(guess: i64, grade: Grade, first_miss: &mut Option<i64>) -> Phase {
    if grade == Grade::Wrong && *first_miss.get_or_insert(guess) == guess {
        Phase::Missed(guess)
    } else {
        Phase::Submitted(guess)
    }
}

/// Returns the phase for a saved answer. A wrong one counts as the first try.
fn restored(predict: &Predict, value: &str) -> Phase {
    match (value.parse(), run::read(&predict.run)) {
        (Ok(guess), Ok(run)) if feedback(predict, guess, &simulate(&run)).0 => {
            Phase::Restored(guess)
        }
        (Ok(guess), _) => Phase::Missed(guess),
        (Err(_), _) => Phase::Editing,
    }
}

fn fields(
    props: &PredictionProps,
    value: &UseStateHandle<String>,
    phase: &UseStateHandle<Phase>,
) -> Html {
    let PredictionProps { predict, id } = props;
    let (set_phase, phase) = (phase.setter(), **phase);
    // The form may hold another answer by now, but the result is about the submitted one.
    let reveal = |guess: i64| {
        let value = value.setter();
        move |_: MouseEvent| {
            value.set(guess.to_string());
            set_phase.set(Phase::Submitted(guess));
        }
    };

    let disabled = matches!(phase, Phase::Submitted(_) | Phase::Restored(_));
    let setter = value.setter();
    let set = Callback::from(move |text| setter.set(text));
    let labels = listed(predict.choices.iter().map(|choice| &*choice.say));
    let missing =
        if predict.answer.is_some() { "Enter a whole number" } else { "Choose an answer" };

    html! {
        <>
            <p class="ask" id={format!("{id}-ask")}>{ rich(&predict.ask) }</p>
            if predict.answer.is_some() {
                <input type="text" inputmode="numeric" class="number-input" {disabled} value={(**value).clone()}
                    aria-labelledby={format!("{id}-ask")}
                    oninput={set.reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value())} />
            } else {
                { choices(id, labels, value.parse().ok(), disabled, &set.reform(|index: usize| index.to_string())) }
            }
            if !disabled {
                <button type="submit" class="primary">{ CHECK }</button>
            }
            <div role="status" data-verdict={id}>
                if let Phase::Missed(guess) = phase {
                    <p class="unmet"><strong>{ "Not quite. " }</strong>{ reason(predict, guess) }</p>
                }
            </div>
            if let Phase::Missed(guess) = phase {
                <p class="player-row">
                    { "Try once more, or" }
                    <button type="button" onclick={reveal(guess)}>{ "Show the answer and the run" }</button>
                </p>
            }
            if phase == Phase::Invalid {
                { no_answer(missing) }
            }
        </>
    }
}

/// Returns the reason why a guess fails, or `None` if it is correct.
fn reason(predict: &Predict, guess: i64) -> Option<Html> {
    if predict.answer.is_none() {
        let reason = &predict.choices.get(usize::try_from(guess).ok()?)?.why;
        return (!reason.is_empty()).then(|| rich(reason));
    }

    let trace = simulate(&run::read(&predict.run).ok()?).with_shop_names();
    predict.miscount(guess, &trace).ok()?.map(Html::from)
}

/// Returns whether a guess is correct, and the feedback as HTML.
fn feedback(predict: &Predict, guess: i64, trace: &Trace) -> (bool, String) {
    let correct = predict.right_choices(trace).unwrap_or_default();
    match (predict.number(trace), correct.first()) {
        (Ok(Some(value)), _) if value == guess => (true, format!("Correct: {value}.")),
        (Ok(Some(value)), _) => (false, format!("Not quite. The answer is {value}, not {guess}.")),
        (_, Some(index)) if usize::try_from(guess) == Ok(*index) => (true, "Correct.".into()),
        (_, Some(index)) => {
            (false, format!("Not quite. The answer is: {}", predict.choices[*index].say))
        }
        (_, None) => (false, "This run does not answer the question.".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_another_guess_uses_the_second_try() {
        let mut first_miss = None;
        let phases = [3, 3, 4].map(|guess| submitted(guess, Grade::Wrong, &mut first_miss));
        assert_eq!(phases, [Phase::Missed(3), Phase::Missed(3), Phase::Submitted(4)]);
        assert_eq!(submitted(5, Grade::Done, &mut None), Phase::Submitted(5));
    }
}
