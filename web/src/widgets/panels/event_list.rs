//! The event list, with one row per step. Only visible rows are rendered, so long runs scroll
//! smoothly.

use std::rc::Rc;

use coordinator_engine::{analysis::narrate, event::Event};
use coordinator_protocols::num::bounded;
use web_sys::{Element, Event as DomEvent, EventTarget};
use yew::prelude::*;

use crate::{
    hooks::{use_element_size::use_element_size, use_listener::use_listener},
    run::{
        diagram::Size,
        model::run::Run,
        store::{Action, Dispatch, Move},
    },
    widgets::controls::icon::{Icon, icon},
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("event_list.css");
/// The height of a row, which must match the style sheet.
const ROW_HEIGHT: i32 = 44;
/// The number of characters that fit in a row at the normal font size.
const ROW_LETTERS: usize = 64;
/// The width of the "injected" tag, in characters.
const TAG_LETTERS: usize = 16;
/// The number of rows rendered beyond the visible area.
const EXTRA_ROWS: i32 = 6;
/// The size of a view that has not been measured yet.
const UNMEASURED: Size = Size { width: 300, height: 20 * ROW_HEIGHT };

/// The properties of an [`EventList`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct EventListProps {
    /// The run.
    pub(crate) run: Rc<Run>,
    /// The cursor.
    pub(crate) cursor: u32,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Renders the event list.
#[component]
pub(crate) fn EventList(props: &EventListProps) -> Html {
    let list = use_node_ref();
    let height = use_element_size(&list, || UNMEASURED).height;

    // Track the scroll position here, because reading it from the DOM after every step would make
    // the browser lay out the page twice.
    let top = use_mut_ref(|| 0);
    let scrolled = use_state_eq(|| 0);
    let moment = (props.run.clone(), props.cursor, height);
    let (goal, jumped_at) = *use_memo(moment, |(_, cursor, height)| {
        let mut top = top.borrow_mut();
        let before = *top;
        *top = kept_in_view(before, *cursor, *height);
        (*top, (*top != before).then_some(*cursor))
    });

    {
        let (list, top, scrolled) = (list.clone(), top.clone(), scrolled.setter());
        let on_scroll = use_callback(list.clone(), move |_: DomEvent, list| {
            if let Some(element) = list.cast::<Element>() {
                *top.borrow_mut() = element.scroll_top();
                scrolled.set(element.scroll_top() / ROW_HEIGHT);
            }
        });
        use_listener(move || list.cast::<Element>().map(EventTarget::from), "scroll", on_scroll);
    }

    {
        let list = list.clone();
        // Setting the scroll position forces a layout, so most steps skip it.
        use_effect_with((props.run.clone(), height, jumped_at), move |_| {
            if let Some(element) = list.cast::<Element>() {
                element.set_scroll_top(goal);
            }
        });
    }

    let onkeydown = use_callback(props.dispatch.clone(), |event: KeyboardEvent, dispatch| {
        let action = match event.key().as_str() {
            "ArrowUp" => Action::Move(Move::StepBack),
            "ArrowDown" => Action::Move(Move::StepOn),
            _ => return,
        };
        event.prevent_default();
        dispatch.dispatch(action);
    });

    let steps: i32 = bounded(props.run.end());
    let first = *top.borrow() / ROW_HEIGHT;
    let rows = height / ROW_HEIGHT + 1;
    let from = (first - EXTRA_ROWS).clamp(0, steps);
    let to = (first + rows + EXTRA_ROWS).clamp(from, steps);

    // Rows that are out of view are not rendered.
    let exists = |step: &u32| (from..to).contains(&bounded(*step));
    let current = props.cursor.checked_sub(1).filter(exists);

    html! {
        <>
            <style>{ STYLE }</style>
            <div
                ref={list}
                class="event-list"
                role="listbox"
                tabindex="0"
                aria-label="Events of the run"
                aria-activedescendant={current.map(|step| format!("event-{step}"))}
                {onkeydown}
            >
                { spacer(from * ROW_HEIGHT) }
                <div class="event-rows">
                    // Rows are keyed by position, so that one that scrolls out of view is reused
                    // for one that scrolls in.
                    for step in from..to {
                        <EventRow
                            key={step - from}
                            run={props.run.clone()}
                            step={bounded::<u32>(step)}
                            when={place(step, props.cursor)}
                            dispatch={props.dispatch.clone()}
                        />
                    }
                </div>
                { spacer((steps - to) * ROW_HEIGHT) }
                if to == steps {
                    <p class="event-end">{ narrate::end(&props.run.trace) }</p>
                }
            </div>
        </>
    }
}

/// A step's position relative to the cursor.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Past,
    Current,
    Future,
}

fn place(step: i32, cursor: u32) -> Place {
    match bounded::<u32>(step) + 1 {
        after if after == cursor => Place::Current,
        after if after < cursor => Place::Past,
        _ => Place::Future,
    }
}

/// Renders a spacer for omitted rows. It is an SVG, so that its height is an attribute rather than
/// a style.
fn spacer(height: i32) -> Html {
    html! { <svg class="spacer" width="1" height={height.to_string()} aria-hidden="true" /> }
}

/// Returns a scroll offset that shows the current row, or `scroll` if the row is already visible.
fn kept_in_view(scroll: i32, cursor: u32, height: i32) -> i32 {
    let top = bounded::<i32>(cursor.saturating_sub(1)) * ROW_HEIGHT;
    if top < scroll || top + 2 * ROW_HEIGHT > scroll + height {
        (top - height / 2).max(0)
    } else {
        scroll
    }
}

#[derive(Clone, PartialEq, Properties)]
struct EventRowProps {
    run: Rc<Run>,
    step: u32,
    when: Place,
    dispatch: Dispatch,
}

#[component]
fn EventRow(props: &EventRowProps) -> Html {
    let EventRowProps { run, step, when, dispatch } = props;
    let onclick = {
        let (dispatch, step) = (dispatch.clone(), *step);
        Callback::from(move |_| dispatch.dispatch(Move::Seek(step + 1)))
    };

    let Some(taken) = run.trace.steps.get(*step as usize) else {
        return html! {};
    };
    let is_injected = taken.intervention.is_some();
    let sends_uncounted = run.trace.events_of(*step).iter().any(|event| {
        matches!(event, Event::Sent { message, .. } if run.trace.messages[message.index()].is_uncounted())
    });
    let remark = if sends_uncounted { " Not counted." } else { "" };
    let sentence = narrate::step(&run.trace, *step) + remark;
    let is_long = sentence.len() + if is_injected { TAG_LETTERS } else { 0 } > ROW_LETTERS;
    let class = match when {
        Place::Past => "past",
        Place::Current => "current",
        Place::Future => "future",
    };

    html! {
        <div
            id={format!("event-{step}")}
            class={classes!("event-row", class, is_injected.then_some("by-hand"))}
            role="option"
            aria-selected={(*when == Place::Current).to_string()}
            aria-posinset={(step + 1).to_string()}
            aria-setsize={run.end().to_string()}
            title={sentence.clone()}
            {onclick}
        >
            <span class="event-step">{ step + 1 }</span>
            <span class={classes!("event-words", is_long.then_some("is-long"))}>
                if is_injected {
                    <span class="tag">{ icon(Icon::Hand) }{ "injected" }</span>
                }
                { sentence }
            </span>
            <span class="event-tick" title="Simulated time, in ticks">{ taken.at.0 }</span>
        </div>
    }
}
