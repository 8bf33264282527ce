//! One challenge in the list: its mark, its title and its buttons.

use std::rc::Rc;

use coordinator_learn::progress::Mark;
use yew::prelude::*;

use super::{
    Disclosure, ListModel,
    details::{Detail, Details},
};
use crate::platform::focus;

/// Renders a challenge. If `is_alone`, it stands for the whole list.
pub(super) fn row(model: &Rc<ListModel>, index: usize, is_alone: bool) -> Html {
    let challenge = model.challenges[index];
    let mark = model.mark(index);
    let is_current = index == model.current();

    // A settled challenge has no hint in its row, so choosing it shows what can still be done.
    let on_choice = if mark.is_some() { Detail::Checker } else { Detail::Nothing };
    let choose =
        on(model, move |model, _| model.choose(challenge, Disclosure::of(index, on_choice)));
    let toggle_list = on(model, move |model, _| {
        model
            .disclosure
            .set(Disclosure { is_expanded: is_alone, ..Disclosure::of(index, Detail::Nothing) });
    });
    let on_mistake = on(model, move |model, mistaken| {
        keep_focus();
        model.choose(mistaken, Disclosure::of(index, Detail::Nothing));
    });
    let on_mark = on(model, move |model, mark| {
        model.marks.set(challenge, mark);
        model.disclosure.set(Disclosure::of(index, Detail::Checker));
    });
    let on_hint = on(model, move |model, _| {
        keep_focus();
        toggle_hint(model, index);
    });

    let is_wanted = is_current || mark.is_none();
    let warning = model.attempts[index].warning(challenge, *model.has_chosen).filter(|_| is_wanted);
    let (class, sign, words) = look(mark);
    let is_earlier = warning.is_some() && mark == Some(Mark::Solved);
    let words = if is_earlier { "Solved by you in an earlier run" } else { words };
    html! {
        <li key={challenge.id} class={classes!("challenge", class)} aria-current={is_current.then_some("true")}>
            <div class="challenge-row">
                <button type="button" class="challenge-title" onclick={choose}>
                    <span class="challenge-mark" aria-hidden="true">{ sign }</span>
                    <span>{ challenge.title }<small>{ words }</small></span>
                </button>
                if is_current {
                    { next_step(model, index, is_alone) }
                }
                if is_current && model.is_crowded() {
                    <button type="button" class="plain challenges-all" title="List all challenges"
                        aria-expanded={(!is_alone).to_string()} onclick={toggle_list}>
                        { "All" }
                    </button>
                }
            </div>
            if let Some(warning) = warning {
                <p class="challenge-warning" role="alert">{ warning }</p>
            }
            if is_current {
                <Details {challenge} {mark} detail={model.detail()} {on_hint} {on_mark} {on_mistake}
                    run={model.page.state.run.clone()} dispatch={model.page.dispatch.clone()} />
            }
        </li>
    }
}

/// Returns the class, the sign and the words of a mark.
const fn look(mark: Option<Mark>) -> (Option<&'static str>, &'static str, &'static str) {
    match mark {
        Some(Mark::Solved) => (Some("is-solved"), "✓", "Solved by you"),
        Some(Mark::Shown) => (Some("is-settled"), "✓", "Solved by the checker"),
        Some(Mark::RuledOut) => (Some("is-settled"), "✕", "No run within the bounds"),
        None => (None, "", ""),
    }
}

/// Renders the hint's button for an open challenge, and otherwise the way to the next one.
fn next_step(model: &Rc<ListModel>, index: usize, is_alone: bool) -> Html {
    if model.mark(index).is_none() {
        let is_open = model.disclosure.detail == Detail::Hint;
        let onclick = on(model, move |model, _| toggle_hint(model, index));
        return html! {
            <button type="button" class="plain" aria-expanded={is_open.to_string()} {onclick}>{ "Hint" }</button>
        };
    }

    match model.unsettled_from(index) {
        Some(next) => {
            let onclick = on(model, move |model, _| {
                keep_focus();
                model.choose(model.challenges[next], Disclosure::of(next, Detail::Nothing));
            });
            html! { <button type="button" class="plain" aria-label="Next challenge" {onclick}>{ "Next" }</button> }
        }
        None if is_alone => html! { <a href={model.harder_url()}>{ "Harder ones" }</a> },
        None => html! {},
    }
}

/// Shows or hides a hint. A hint leaves the user's own attempt on screen.
fn toggle_hint(model: &ListModel, index: usize) {
    let challenge = model.challenges[index];
    let state = &model.page.state;
    let was_open = model.disclosure.detail == Detail::Hint;
    let disclosure = Disclosure::of(index, if was_open { Detail::Nothing } else { Detail::Hint });

    if was_open || challenge.is_attempted(state.lineage.before(&state.run), &state.run) {
        model.disclosure.set(disclosure);
    } else {
        model.choose(challenge, disclosure);
    }
}

/// Moves the focus to the list, from a button that is about to disappear.
fn keep_focus() {
    focus::give_first(".challenges");
}

fn on<T>(model: &Rc<ListModel>, act: impl Fn(&ListModel, T) + 'static) -> Callback<T> {
    let model = model.clone();
    Callback::from(move |input| act(&model, input))
}
