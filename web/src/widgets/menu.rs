//! The action menu of a process, message, link or fault button.

mod backdrop;
mod breakable;
mod entries;
mod message_menu;
mod of_button;
mod of_link;
mod of_message;
mod of_process;
mod placement;
#[cfg(test)]
pub(crate) mod tests;

use std::rc::Rc;

use coordinator_protocols::{num::bounded, protocol::ProcessId};
use web_sys::Element;
use yew::prelude::*;

use crate::{
    hooks::target,
    platform::focus,
    run::{
        model::{at_cursor::AtCursor, run::Run},
        store::{
            Action, Dispatch, FaultButton, MenuRequest, MessageFault, Selection, Transport,
            ViewChange,
        },
    },
    widgets::{
        controls::icon::{Icon, IconButton},
        space_time::OWN_KEYS,
    },
};
use backdrop::Backdrop;
pub(crate) use entries::{Act, Entry, Group, Page, groups, on_page, only};
use message_menu::MessageMenu;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("menu.css");

/// The properties of [`ActionMenu`].
#[derive(Clone, PartialEq, Properties)]
pub struct ActionMenuProps {
    /// The run.
    pub run: Rc<Run>,
    /// The number of steps shown.
    pub cursor: u32,
    /// The menu's target and position.
    pub request: MenuRequest,
    /// The process whose causal past is shown.
    #[prop_or_default]
    pub past_of: Option<ProcessId>,
    /// The action dispatcher.
    pub dispatch: Dispatch,
    /// The ids of the allowed fault kinds and of vote changes. `None` allows everything.
    #[prop_or_default]
    pub may: Option<Vec<String>>,
    /// The fault button whose menu to show instead of the target's.
    #[prop_or_default]
    pub button: Option<FaultButton>,
    /// Whether the page has no panels in which to inspect a process.
    #[prop_or_default]
    pub lacks_panels: bool,
}

/// Renders the action menu for a process, message or link.
#[component]
pub fn ActionMenu(props: &ActionMenuProps) -> Html {
    if use_selected_message(props) {
        return html! {};
    }
    if let Some(fault) = props.button.and_then(FaultButton::message_fault) {
        let at = Rc::new(AtCursor::new(&props.run, props.cursor));
        return html! { <MessageMenu {at} {fault} dispatch={props.dispatch.clone()} /> };
    }

    // The open page names processes, so another run or target starts again at the first page.
    let (target, is_shared) = (props.request.target, props.request.shared.is_some());
    let key = format!("{} {} {is_shared}", props.run.digest, target::code(target));
    html! { <Popup {key} ..props.clone() /> }
}

/// Applies the fault of a button that was pressed while the menu of a message was open. Returns
/// whether it does, in which case there is nothing left to choose.
#[hook]
fn use_selected_message(props: &ActionMenuProps) -> bool {
    let selected = use_mut_ref(|| None::<MenuRequest>);
    let action = if let Some(fault) = props.button.and_then(FaultButton::message_fault) {
        let action =
            selected.borrow().as_ref().and_then(|request| message_action(props, request, fault));
        // The list that opens instead moves the cursor, and the fault may apply at the new one.
        if action.is_none() {
            selected.take();
        }
        action
    } else {
        // A label that stands for several messages selects none of them.
        let is_shared = props.request.shared.is_some();
        selected.replace(if is_shared { None } else { Some(props.request.clone()) });
        None
    };

    let applies = action.is_some();
    let dispatch = props.dispatch.clone();
    use_effect_with(applies, move |_| {
        if let Some(action) = action {
            dispatch.dispatch(ViewChange::CloseMenu);
            dispatch.dispatch(action);
        }
    });
    applies
}

/// Returns the action that the menu of `request` has for a fault, if it is a message's and offers
/// that fault.
fn message_action(
    props: &ActionMenuProps,
    request: &MenuRequest,
    fault: MessageFault,
) -> Option<Action> {
    let Selection::Message(id) = request.target else { return None };
    let message = props.run.trace.messages.get(id.index())?;
    let kind = fault.of(message.named()).kind().info().id;

    let groups = groups(&props.run, props.cursor, request, Page::Root, None);
    match groups.into_iter().flat_map(|group| group.entries).find(|entry| entry.id == kind)?.act? {
        Act::Do(action) => Some(*action),
        Act::Turn(_) => None,
    }
}

/// Renders a menu next to the click that opened it.
#[component]
fn Popup(props: &ActionMenuProps) -> Html {
    let root = use_node_ref();
    let page = use_state_eq(|| Page::Root);
    use_focus_kept(&root, *page, props.request.target);

    let (title, groups) = contents(props, *page);
    let is_of_message = matches!(props.request.target, Selection::Message(_));
    let is_row = is_of_message && has_main_entry(&groups);

    let onkeydown = {
        let (root, page, dispatch) = (root.clone(), page.clone(), props.dispatch.clone());
        Callback::from(move |event: KeyboardEvent| {
            let Some(menu) = root.cast::<Element>() else {
                return;
            };
            match (menu_key(&event).as_str(), *page) {
                ("Escape", Page::Root) => dispatch.dispatch(ViewChange::CloseMenu),
                ("Escape" | "ArrowLeft", Page::More | Page::Sends(_) | Page::Partition(_)) => {
                    page.set(Page::Root);
                }
                ("ArrowRight", _) if is_row => _ = walk(&menu, "ArrowDown"),
                ("ArrowLeft", _) if is_row => _ = walk(&menu, "ArrowUp"),
                // The browser turns these keys into a click.
                ("Enter" | " ", _) => return event.stop_propagation(),
                (key, _) if !walk(&menu, key) => return,
                _ => {}
            }
            event.prevent_default();
            event.stop_propagation();
        })
    };

    let choose = {
        let (page, dispatch) = (page.clone(), props.dispatch.clone());
        Callback::from(move |act: Act| perform(act, &page, &dispatch))
    };

    let prevent_default = Callback::from(|event: MouseEvent| event.prevent_default());

    html! {
        <section class={classes!("menu-layer", is_of_message.then_some("is-of-message"))} aria-label="Available actions" oncontextmenu={prevent_default}>
            <style>{ STYLE }</style>
            <Backdrop dispatch={props.dispatch.clone()} />
            <div class="menu-sheet">
                { close_button(&props.dispatch) }
                <div ref={root} class={classes!("menu", is_row.then_some("is-row"))} role="menu" aria-label={title.clone()}
                    style={place(&props.request, &groups, is_row)} {onkeydown}>
                    <div class="menu-title" aria-hidden="true">{ title }</div>
                    if *page != Page::Root {
                        { line(&Entry::turn("back", "‹ Back", Page::Root), &choose) }
                    }
                    { lines(&groups, &choose) }
                </div>
            </div>
        </section>
    }
}

/// Returns whether one of the main entries is enabled.
fn has_main_entry(groups: &[Group]) -> bool {
    let mut entries = groups.iter().flat_map(|group| &group.entries);
    entries.any(|entry| entry.is_main && entry.act.is_some())
}

/// Performs the action of the chosen entry.
fn perform(act: Act, page: &UseStateHandle<Page>, dispatch: &Dispatch) {
    match act {
        Act::Turn(to) => page.set(to),
        Act::Do(action) => {
            // A user who asks to see something needs the time to look at it.
            if matches!(*action, Action::View(ViewChange::Select(_) | ViewChange::ShowPast(_))) {
                dispatch.dispatch(Transport::Pause);
            }
            dispatch.dispatch(ViewChange::CloseMenu);
            dispatch.dispatch(*action);
        }
    }
}

/// Returns the menu's title and the entries on `page`.
fn contents(props: &ActionMenuProps, page: Page) -> (String, Vec<Group>) {
    let ActionMenuProps { run, cursor, request, .. } = props;
    if let Some(messages) = &request.shared {
        return (
            "Which message?".into(),
            of_message::which(&AtCursor::new(run, *cursor), messages, request),
        );
    }

    let mut groups = match (props.button, page) {
        (Some(button), Page::Root) => of_button::groups(run, *cursor, button),
        _ => groups(run, *cursor, request, page, props.past_of),
    };
    if let Some(may) = &props.may {
        groups = only(groups, may);
    }
    if props.lacks_panels {
        groups.retain(|group| group.title != "Inspect");
    }

    let title = match props.button {
        Some(button) => button.title().into(),
        None => target::name(&run.trace, request.target),
    };
    (title, on_page(groups, page))
}

/// Renders a close button for phones, which have no Escape key.
fn close_button(dispatch: &Dispatch) -> Html {
    let dispatch = dispatch.clone();
    let onclick = Callback::from(move |_: MouseEvent| dispatch.dispatch(ViewChange::CloseMenu));
    html! { <IconButton icon={Icon::Cross} name="Close this menu" class="menu-close" {onclick} /> }
}

fn lines(groups: &[Group], choose: &Callback<Act>) -> Html {
    html! {
        for group in groups {
            <div key={group.title.to_string()} role="group" aria-label={group.title.to_string()} class="menu-group">
                <div class="menu-heading" aria-hidden="true">{ &*group.title }</div>
                for (nth, entry) in group.entries.iter().enumerate() {
                    <div key={nth} role="none">{ line(entry, choose) }</div>
                }
            </div>
        }
    }
}

fn line(entry: &Entry, choose: &Callback<Act>) -> Html {
    let onclick = {
        let (choose, act) = (choose.clone(), entry.act.clone());
        Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            if let Some(act) = &act {
                choose.emit(act.clone());
            }
        })
    };
    let role = match (entry.ticked, &entry.act) {
        (None, _) => "menuitem",
        (Some(_), Some(Act::Turn(_))) => "menuitemcheckbox",
        (Some(_), _) => "menuitemradio",
    };

    html! {
        <button type="button" class="menu-entry" {role} data-act={entry.id} tabindex="-1"
            aria-checked={entry.ticked.map(|ticked| ticked.to_string())}
            aria-disabled={entry.act.is_none().then_some("true")} {onclick}>
            if let Some(ticked) = entry.ticked {
                <span class="menu-tick" aria-hidden="true">{ if ticked { "✓" } else { "" } }</span>
            }
            <span class="menu-words">
                <span>{ &entry.label }</span>
                if let Some(note) = &entry.note {
                    <small>{ note }</small>
                }
            </span>
        </button>
    }
}

/// Positions the menu next to the click and within the window. On small screens, CSS turns it into
/// a bottom sheet.
fn place(request: &MenuRequest, groups: &[Group], is_row: bool) -> String {
    let height = |entry: &Entry| if entry.note.is_some() { 46 } else { 32 };
    let lines: i32 = groups.iter().flat_map(|group| &group.entries).map(height).sum();
    let titles = bounded::<i32>(groups.len()) * 30 + 48;
    let height = if is_row { 130 } else { lines + titles };

    format!("--menu-x:{}px;--menu-y:{}px;--menu-height:{height}px", request.x, request.y)
}

/// Moves the focus into the menu, and restores it when the menu closes.
#[hook]
fn use_focus_kept(root: &NodeRef, page: Page, hit: Selection) {
    let menu = root.clone();
    use_effect_with(hit, move |hit| {
        let hit = *hit;
        let before = focus::active();
        // A page may show several runs with the same process names, so search only within this
        // menu's run.
        let home = menu.cast::<Element>().and_then(|menu| home_of(&menu));
        move || {
            let restored = before
                .filter(|element| element.is_connected())
                .filter(|element| element.tag_name() != "BODY");
            let restored = restored.or_else(|| find_target(&home?, hit));
            if let Some(element) = restored {
                focus::give(&element);
            }
        }
    });

    let root = root.clone();
    // Ticking a box leaves the focus where it is.
    let page_kind = core::mem::discriminant(&page);
    use_effect_with((page_kind, hit), move |_| {
        if let Some(menu) = root.cast::<Element>() {
            walk(&menu, "Home");
        }
    });
}

/// Returns the menu's owner: the enclosing pane or element that handles its own keys, or else the
/// page.
fn home_of(menu: &Element) -> Option<Element> {
    let own = menu.closest(&format!("[{OWN_KEYS}], .pane, .shown-run")).ok().flatten();
    own.or_else(|| menu.owner_document()?.document_element())
}

fn find_target(home: &Element, hit: Selection) -> Option<Element> {
    let query = format!("[{}=\"{}\"]", target::ATTRIBUTE, target::code(hit));
    home.query_selector(&query).ok()?
}

/// Returns the key of an event. Tab counts as an arrow key, so that the focus stays in the menu.
fn menu_key(event: &KeyboardEvent) -> String {
    match event.key().as_str() {
        "Tab" if event.shift_key() => "ArrowUp".into(),
        "Tab" => "ArrowDown".into(),
        key => key.into(),
    }
}

/// Moves the focus within the menu. Returns whether the key was handled.
pub(crate) fn walk(menu: &Element, key: &str) -> bool {
    let Ok(found) = menu.query_selector_all(".menu-entry, .rule-choice") else {
        return false;
    };
    let lines = focus::elements(&found);
    let Some(last) = lines.len().checked_sub(1) else {
        return false;
    };

    let active = focus::active();
    let here = lines.iter().position(|line| Some(line) == active.as_ref());
    let next = match (key, here) {
        ("Home", _) | ("ArrowDown", None) => 0,
        ("End", _) | ("ArrowUp", None) => last,
        ("ArrowUp", Some(here)) => here.checked_sub(1).unwrap_or(last),
        ("ArrowDown", Some(here)) => (here + 1) % lines.len(),
        (letter, _) => match with_letter(&lines, letter, here) {
            Some(place) => place,
            None => return false,
        },
    };

    focus::give(&lines[next]);
    true
}

/// Returns the index of the next entry that starts with `letter`.
fn with_letter(lines: &[Element], letter: &str, here: Option<usize>) -> Option<usize> {
    let mut letters = letter.chars();
    let (Some(wanted), None) = (letters.next(), letters.next()) else {
        return None;
    };

    let first = here.map_or(0, |here| here + 1);
    (0..lines.len()).map(|nth| (first + nth) % lines.len()).find(|place| {
        let words = lines[*place].text_content().unwrap_or_default();
        let begins = words.trim_start_matches('✓').chars().next();
        begins.is_some_and(|begins| begins.eq_ignore_ascii_case(&wanted))
    })
}
