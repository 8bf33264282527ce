//! The menu of a line that an option or a mistake changes.

use coordinator_core::rule_sheet::{RuleChoice, RuleLine};
use yew::prelude::*;

use crate::{
    hooks::use_popover_open::use_hold,
    platform::dialog,
    run::store::{Action, Dispatch},
};

#[derive(PartialEq, Properties)]
pub(super) struct RuleMenuProps {
    pub(super) line: RuleLine,
    pub(super) cursor: u32,
    pub(super) dispatch: Dispatch,
}

/// Renders a line's action as a button, and the choices that it opens.
#[component]
pub(super) fn RuleMenu(props: &RuleMenuProps) -> Html {
    let RuleMenuProps { line, cursor, dispatch } = props;
    let id = AttrValue::from(format!("rule-{}", line.id));

    // Playback would move the line, and the menu with it.
    let is_open = use_state_eq(|| false);
    use_hold(*is_open, *cursor, dispatch);
    let ontoggle = move |event: Event| {
        let popover = event.target_unchecked_into::<web_sys::Element>();
        is_open.set(popover.matches(":popover-open") == Ok(true));
    };

    html! {
        <>
            <button type="button" class="rule-button" popovertarget={id.clone()}><span>{ &line.text.then }</span></button>
            <div id={id.clone()} class="popover" popover="auto" {ontoggle}>
                <ul aria-label={line.text.when.clone()}>
                    { for line.choices.iter().map(|choice| entry(props, choice, &id)) }
                </ul>
            </div>
        </>
    }
}

fn entry(props: &RuleMenuProps, choice: &RuleChoice, popover: &AttrValue) -> Html {
    let usual = props.line.choices.first().map(|first| &first.text.when);
    let onclick = {
        let (choice, dispatch) = (choice.clone(), props.dispatch.clone());
        let popover = popover.clone();
        move |_| {
            dialog::close_popover(&popover);
            if !choice.is_current {
                dispatch.dispatch(Action::choose_rule(&choice));
            }
        }
    };

    html! {
        <li>
            <button type="button" aria-current={choice.is_current.then_some("true")} {onclick}>
                <span>
                    if Some(&choice.text.when) != usual {
                        <i>{ &choice.text.when }{ ": " }</i>
                    }
                    { &choice.text.then }
                    if choice.is_mistake {
                        { " " }<small class="is-mistake">{ "Mistake" }</small>
                    }
                </span>
                if let Some(warning) = choice.warning {
                    <span class="rule-warning">{ "Warning: " }{ warning.text }</span>
                }
                if let Some(side_effect) = choice.side_effect {
                    <span class="about">{ side_effect }</span>
                }
            </button>
        </li>
    }
}
