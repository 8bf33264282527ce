//! The menu of a line that an option or a mistake changes.

use coordinator_explain::rule_sheet::{RuleChoice, RuleId, RuleLine};
use yew::prelude::*;

use super::lines::next_states;
use crate::{
    hooks::use_popover_open::use_hold,
    platform::{dialog, focus},
    run::store::{Action, Dispatch},
    widgets::{conclusion::leave, menu::walk, window::is_wide},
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
    let onkeydown = use_callback(line.id, |event: KeyboardEvent, line| on_key(&event, *line));

    html! {
        <>
            <button type="button" class="rule-button" popovertarget={id.clone()} onkeydown={onkeydown.clone()}><span class="rule-action">{ &line.text.action }</span>{ next_states(line) }</button>
            <div id={id.clone()} class="popover" popover="auto" {ontoggle} {onkeydown}>
                <ul aria-label={line.text.when.clone()}>
                    { for line.choices.iter().map(|choice| entry(props, choice, &id)) }
                </ul>
            </div>
        </>
    }
}

/// Returns the selector of the button that opens a line's menu.
pub(super) fn opener(line: RuleId) -> String {
    format!("[popovertarget=rule-{line}]")
}

/// Opens a line's menu on Down or Up, and moves the focus within it.
fn on_key(event: &KeyboardEvent, line: RuleId) {
    if event.ctrl_key() || event.meta_key() || event.alt_key() {
        return;
    }

    let key = event.key();
    let open_menu = || focus::first(&format!("#rule-{line}:popover-open"));
    if matches!(&*key, "ArrowDown" | "ArrowUp") && open_menu().is_none() {
        focus::click_first(&opener(line));
    }
    if open_menu().is_some_and(|menu| walk(&menu, &key)) {
        event.prevent_default();
    }
}

fn entry(props: &RuleMenuProps, choice: &RuleChoice, popover: &AttrValue) -> Html {
    let onclick = {
        let (choice, dispatch) = (choice.clone(), props.dispatch.clone());
        let popover = popover.clone();
        move |event: MouseEvent| {
            dialog::close_popover(&popover);
            if choice.is_current {
                return;
            }

            if is_wide() {
                dispatch.dispatch(Action::choose_rule(&choice));
            } else {
                // A phone has no room for both the picture and the report.
                leave(&event);
                dispatch.dispatch(Action::choose_rule_with_notice(&choice));
            }
        }
    };

    html! {
        <li>
            <button type="button" class="rule-choice" aria-current={choice.is_current.then_some("true")} {onclick}>
                <span>
                    { &choice.label }
                    if choice.is_mistake && choice.is_current {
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
