//! The fault buttons above the network view, and the faults of the run.

use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

use super::{
    controls::icon::{Icon, icon},
    lazy::{Lazy, lazy},
};
use crate::{
    hooks::use_popover_open::use_held_while_open,
    platform::{dialog, focus},
    run::{
        diagram::round,
        model::{
            at_cursor::AtCursor,
            run::Run,
            vote::{Vote, Words},
        },
        store::{Dispatch, FaultButton, MenuRequest, Rules, Selection, ViewChange},
    },
};

/// The id of the list of further fault buttons.
const LIST: &str = "fault-list";
/// The selector of the button that opens a list of fault buttons.
const OPENER: &str = ".fault-buttons > [popovertarget]";

/// Renders the fault buttons, and a chip for each fault and changed rule of the run.
pub(crate) fn dashboard(at: &Rc<AtCursor>, dispatch: &Dispatch) -> Html {
    html! {
        <>
            <Dashboard run={at.run.clone()} dispatch={dispatch.clone()} />
            <Hold cursor={at.cursor} dispatch={dispatch.clone()} />
        </>
    }
}

#[derive(PartialEq, Properties)]
struct DashboardProps {
    run: Rc<Run>,
    dispatch: Dispatch,
}

/// A component, so that playback does not render it again.
///
/// The list has every button, and the style sheet hides either its entry or the button in the row,
/// because the prerendered page does not know the size of the window.
#[component]
fn Dashboard(DashboardProps { run, dispatch }: &DashboardProps) -> Html {
    let rules = Rules::default();
    let has_faults = !run.scenario().interventions.is_empty() || Vote::all(run).any(Vote::is_no);
    let is_common =
        |button: &FaultButton| !matches!(button, FaultButton::Delay | FaultButton::Duplicate);

    let entry = |button: FaultButton| {
        let dispatch = dispatch.clone();
        let onclick = move |_| {
            dialog::close_popover(LIST);
            // The menu returns the focus to the element that has it now.
            focus::give_first(OPENER);
            if let Some(opener) = focus::active() {
                open_menu(button, &opener, &dispatch);
            }
        };
        html! {
            <li class={is_common(&button).then_some("narrow-only")}>
                <button type="button" aria-haspopup="menu" title={button.title()} {onclick}>{ name(run, button) }</button>
            </li>
        }
    };

    html! {
        <section class="dashboard" aria-label="Faults">
            <h2>{ "Break it" }</h2>
            <div class="fault-buttons" role="group" aria-label="Inject a fault">
                { for offered_buttons(run, &rules).filter(is_common).map(|button| fault_button(run, button, false, dispatch)) }
                <button type="button" popovertarget={LIST}>
                    <span class="wide-only">{ "More" }</span><span class="narrow-only">{ "Break it" }</span>{ icon(Icon::Down) }
                </button>
                <ul id={LIST} class="popover" popover="auto">{ for offered_buttons(run, &rules).map(entry) }</ul>
            </div>
            { lazy(Lazy::FaultChips(run.clone(), dispatch.clone())) }
            if !has_faults {
                <p class="fault-hint">
                    { "Switch a box off, " }<span class="with-mouse">{ "drag across the wires, " }</span>{ "or tap a message." }
                </p>
            }
        </section>
    }
}

#[derive(PartialEq, Properties)]
struct HoldProps {
    cursor: u32,
    dispatch: Dispatch,
}

/// Holds the run while the list of fault buttons is open.
#[component]
fn Hold(HoldProps { cursor, dispatch }: &HoldProps) -> Html {
    use_held_while_open(LIST, *cursor, dispatch);
    html! {}
}

/// Focuses the first fault button that is visible.
pub(crate) fn focus_fault_buttons() {
    // A hidden button does not take the focus, which then stays on the opener of the list.
    focus::give_first(OPENER);
    focus::give_first(".fault-buttons > button");
}

/// Returns the buttons that apply to a run and that the rules allow.
pub(crate) fn offered_buttons(run: &Run, rules: &Rules) -> impl Iterator<Item = FaultButton> {
    let has_votes = rules.allows_votes() && Vote::all(run).next().is_some();
    FaultButton::ALL
        .into_iter()
        .filter(move |button| button.kind().map_or(has_votes, |kind| rules.allows(kind)))
}

/// Renders a button that opens its menu below itself.
pub(crate) fn fault_button(
    run: &Run,
    button: FaultButton,
    disabled: bool,
    dispatch: &Dispatch,
) -> Html {
    let dispatch = dispatch.clone();
    let onclick =
        move |event: MouseEvent| open_menu(button, &event.target_unchecked_into(), &dispatch);

    html! {
        <button key={button.name()} type="button" aria-haspopup="menu" title={button.title()} {disabled} {onclick}>{ name(run, button) }</button>
    }
}

fn name(run: &Run, button: FaultButton) -> &'static str {
    if button == FaultButton::Vote { Words::of(run).button } else { button.name() }
}

fn open_menu(button: FaultButton, below: &Element, dispatch: &Dispatch) {
    let bounds = below.get_bounding_client_rect();
    let request = MenuRequest::new(Selection::None, round(bounds.left()), round(bounds.bottom()));
    dispatch.dispatch(ViewChange::OpenFaultMenu(button, request));
}
