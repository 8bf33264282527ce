//! The menu of Drop, Duplicate and Delay. It highlights the messages in the network view, where a
//! click applies the fault, and lists them for the keyboard.

use std::rc::Rc;

use coordinator_engine::event::MessageId;
use gloo_events::EventListener;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, Event};
use yew::prelude::*;

use super::{
    Act, Page, STYLE, breakable::Breakable, home_of, lines, menu_key, placement::use_placement,
    use_focus_kept, walk,
};
use crate::{
    hooks::{target, use_gestures::at_element},
    platform::outside_press,
    run::{
        model::at_cursor::AtCursor,
        store::{Dispatch, MessageFault, Selection, Transport, ViewChange},
    },
    widgets::controls::icon::{Icon, IconButton},
};

#[derive(Clone, PartialEq, Properties)]
pub(super) struct MessageMenuProps {
    pub(super) at: Rc<AtCursor>,
    pub(super) fault: MessageFault,
    pub(super) dispatch: Dispatch,
}

/// Renders the menu. If the view shows no message, it moves to the nearest frame that does, until
/// it is cancelled.
#[component]
pub(super) fn MessageMenu(props: &MessageMenuProps) -> Html {
    let MessageMenuProps { at, fault, dispatch } = props;
    let on_seek = use_callback(dispatch.clone(), |cursor, dispatch| {
        dispatch.dispatch(Transport::Hold(cursor));
    });
    let root = use_node_ref();
    let breakable = Breakable::new(at);
    let origin = *use_state(|| at.cursor);

    let shows_none = breakable.shown.is_empty();
    let nearest = breakable.next().or_else(|| breakable.previous());
    let seek = on_seek.clone();
    use_effect_with((), move |()| {
        if shows_none && let Some(frame) = nearest {
            seek.emit(frame);
        }
    });

    use_focus_kept(&root, Page::Root, Selection::None);
    use_focus_in_list(&root, (at.cursor, *fault));
    let placement = use_placement(&root, at.cursor);

    let cancel = {
        let props = props.clone();
        let has_moved = at.cursor != origin;
        Callback::from(move |()| {
            if has_moved {
                props.dispatch.dispatch(Transport::Hold(origin));
            }
            props.dispatch.dispatch(ViewChange::CloseMenu);
        })
    };
    let choose = {
        let props = props.clone();
        Callback::from(move |act| {
            if let Act::Do(action) = act {
                props.dispatch.dispatch(ViewChange::CloseMenu);
                props.dispatch.dispatch(*action);
            }
        })
    };
    use_page_events(&root, props, &choose, &cancel);

    let onkeydown = {
        let root = root.clone();
        move |event: KeyboardEvent| {
            let key = menu_key(&event);
            if key == "Enter" || key == " " {
                // The browser turns these keys into a click.
                event.stop_propagation();
            } else if root.cast::<Element>().is_some_and(|menu| walk(&menu, &key)) {
                event.prevent_default();
                event.stop_propagation();
            }
        }
    };

    let arrow = |icon, name: &'static str, frame: Option<u32>| {
        let seek = on_seek.clone();
        let onclick = move |_| {
            if let Some(frame) = frame {
                seek.emit(frame);
            }
        };
        html! { <IconButton {icon} {name} disabled={frame.is_none()} {onclick} /> }
    };

    html! {
        <section ref={root} class={classes!("message-menu", placement.class)} style={placement.style}
            aria-label="Available actions" {onkeydown}>
            <style>{ STYLE }{ highlight(&breakable.shown) }</style>
            <div class="message-menu-head">
                <p>
                    <b>{ fault.title() }</b>
                    if !breakable.shown.is_empty() { <small>{ "Choose one in the picture." }</small> }
                </p>
                { arrow(Icon::Back, "Show earlier messages", breakable.previous()) }
                { arrow(Icon::On, "Show later messages", breakable.next()) }
                <IconButton icon={Icon::Cross} name="Close this menu" hint="Esc" onclick={cancel.reform(|_| ())} />
            </div>
            <div class="message-menu-list" role="menu" aria-label={fault.title()} tabindex="0">
                { lines(&breakable.groups(*fault), &choose) }
            </div>
        </section>
    }
}

/// Returns the rule that highlights messages. It applies only to the menu's own run, because a
/// lesson has several.
fn highlight(messages: &[MessageId]) -> String {
    let selector = |id: &MessageId| {
        let code = target::code(Selection::Message(*id));
        format!("[{}={code}],[{}~={code}]", target::ATTRIBUTE, target::SHARED)
    };
    let all: Vec<_> = messages.iter().map(selector).collect();
    format!(
        ":is(.app:has(> .play), .player, .pane, .shown-run):has(.message-menu) .stage :is({}) {{ --offered: 1; }}",
        all.join(",")
    )
}

/// Moves the focus to the first entry whenever the list is replaced.
#[hook]
fn use_focus_in_list(root: &NodeRef, list: (u32, MessageFault)) {
    let root = root.clone();
    use_effect_with(list, move |_| {
        if let Some(menu) = root.cast::<Element>() {
            walk(&menu, "Home");
        }
    });
}

/// Handles Escape and the presses outside the menu, before the rest of the page sees them.
#[hook]
fn use_page_events(
    root: &NodeRef,
    props: &MessageMenuProps,
    choose: &Callback<Act>,
    cancel: &Callback<()>,
) {
    let (root, props, choose, cancel) =
        (root.clone(), props.clone(), choose.clone(), cancel.clone());

    let on_key = move |event: &Event| {
        if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape") {
            event.stop_propagation();
            cancel.emit(());
        }
    };

    let on_press = Rc::new(move |event: &Event| {
        let hit = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let Some((hit, menu)) = hit.zip(root.cast::<Element>()) else { return };
        let is_in = |selector| matches!(hit.closest(selector), Ok(Some(_)));
        let is_own = home_of(&menu).is_some_and(|home| home.contains(Some(&hit)));
        let is_click = event.type_() == "click";

        if is_own && is_in(".stage") {
            if is_click {
                choose_in_view(event, &props, &choose);
            }
        } else if !is_in(".message-menu") {
            // Another fault button replaces this menu with its own.
            if !is_in(".fault-buttons, .player-faults [aria-haspopup]") {
                outside_press::cancel(event);
            }
            if is_click {
                props.dispatch.dispatch(ViewChange::CloseMenu);
            }
        }
    });

    use_effect(move || {
        let listeners = web_sys::window().map(|window| {
            let options = outside_press::FIRST;
            let presses = outside_press::EVENTS.map(|name| {
                let on_press = on_press.clone();
                EventListener::new_with_options(&window, name, options, move |press| {
                    on_press(press);
                })
            });
            (presses, EventListener::new_with_options(&window, "keydown", options, on_key))
        });
        move || drop(listeners)
    });
}

/// Applies the fault to the message that a click in the network view hit. A click that misses does
/// nothing, so that the user can try again.
fn choose_in_view(event: &Event, props: &MessageMenuProps, choose: &Callback<Act>) {
    event.stop_propagation();
    let Some((hit @ Selection::Message(id), label)) = target::of(event) else { return };

    let breakable = Breakable::new(&props.at);
    if label.has_attribute(target::SHARED) {
        props.dispatch.dispatch(ViewChange::OpenMenu(at_element(hit, &label)));
    } else if breakable.shown.contains(&id) {
        choose.emit(Act::Do(breakable.action(id, props.fault).into()));
    }
}
