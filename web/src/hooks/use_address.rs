//! Synchronises the URL with the current run, step and view.

use std::{cell::RefCell, rc::Rc};

use coordinator_core::scenario::Link;
use gloo_timers::callback::Timeout;
use wasm_bindgen::JsValue;
use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::{
    platform::{page, storage},
    routes::{self, Screen},
    run::{model::run::Run, opening, store::State},
};

/// How long the address rests after a step was written, so that a scrubbed run does not flood the browser's history:
/// browsers refuse more than a hundred entries in ten seconds or so.
const REST_MS: u32 = 250;
/// The same while the run plays: to write it takes the browser half a frame.
const REST_PLAYING_MS: u32 = 1_000;

/// The session storage key of the run that [`routes::RESUME_ROUTE`] opens.
const LAST_RUN: &str = "coordinator-last-run";

/// The whole address of the page as it is.
pub fn whole_address(state: &State) -> String {
    let here = place().unwrap_or_default();
    format!("{here}{}", state.address())
}

/// The whole address of the run of a link.
pub fn of_link(link: &str) -> String {
    format!("{}{link}", place().unwrap_or_default())
}

/// The whole address of a page that lies beside this one.
pub fn beside(address: &str) -> String {
    let here = place().unwrap_or_default();
    let folder = here.rfind('/').map_or("", |end| &here[..=end]);
    format!("{folder}{address}")
}

/// Keeps the address and the state the same, both ways. `opened` is the one that the state was made from.
#[hook]
pub fn use_address(state: &UseReducerHandle<State>, opened: &str) {
    let dispatcher = state.dispatcher();
    let writer = use_memo((), |()| Writer::new(opened));
    let hearer = writer.clone();
    let hear = use_callback((), move |(): (), ()| {
        if let Some(other) = routes::other_page(&page::fragment()) {
            return page::go_on_to(&other);
        }
        hearer.seen.replace(page::fragment());
        let received = received();
        if !received.is_empty() {
            for action in opening::actions(&received) {
                dispatcher.dispatch(action);
            }
        }
    });
    let heard = hear.reform(|_: Event| ());
    use_listener(|| web_sys::window().map(EventTarget::from), "hashchange", heard);

    let shown = (
        state.run.clone(),
        (state.screen, state.settings.clone(), state.playing),
        (state.cursor, state.view),
        state.problem.is_none(),
    );
    let state = state.clone();
    {
        let writer = writer.clone();
        use_effect_with(shown, move |_| writer.write(&state));
    }
    use_effect_with((), move |()| {
        // It may have changed before this came and listened.
        if writer.is_outrun() {
            hear.emit(());
        }
        move || writer.stop()
    });
}

/// Writes the address: at once where a run, a screen or a pause is reached, and else now and then.
struct Writer {
    /// The address that was last written or read.
    seen: RefCell<String>,
    written: RefCell<Option<Written>>,
    wanted: RefCell<Option<UseReducerHandle<State>>>,
    rest: RefCell<Option<Timeout>>,
}

/// What makes an address that is to be written at once.
#[derive(Clone, PartialEq)]
struct Written {
    run: Rc<Run>,
    screen: Screen,
    playing: bool,
    opened: u32,
}

impl Writer {
    fn new(opened: &str) -> Self {
        Self {
            seen: RefCell::new(opened.into()),
            written: RefCell::default(),
            wanted: RefCell::default(),
            rest: RefCell::default(),
        }
    }

    /// Whether the browser is at another address, of which we have yet to hear.
    fn is_outrun(&self) -> bool {
        *self.seen.borrow() != page::fragment()
    }

    fn stop(&self) {
        self.wanted.take();
        self.rest.take();
    }

    fn write(self: &Rc<Self>, state: &UseReducerHandle<State>) {
        // A broken address stays until its explanation is closed, so that it can be looked at; and what
        // the browser goes back to must not be written over before it is opened.
        if state.problem.is_some() || self.is_outrun() {
            self.wanted.take();
            return;
        }
        let State { screen, playing, opened, .. } = **state;
        let now = Written { run: state.run.clone(), screen, playing, opened };
        let before = self.written.borrow().clone();
        if before.as_ref() == Some(&now) && self.rest.borrow().is_some() {
            self.wanted.replace(Some(state.clone()));
            return;
        }
        write(state, before.is_some_and(|before| before.opened != now.opened));
        self.seen.replace(page::fragment());
        self.wanted.take();
        self.written.replace(Some(now));
        let writer = self.clone();
        let rest = if playing { REST_PLAYING_MS } else { REST_MS };
        self.rest.replace(Some(Timeout::new(rest, move || {
            writer.rest.take();
            if let Some(wanted) = writer.wanted.take() {
                writer.write(&wanted);
            }
        })));
    }
}

/// Writes the address. Another screen and a run that was opened are places to come back from:
/// the browser's way back leads to them, not through every step of a run.
fn write(state: &State, opened: bool) {
    let address = whole_address(state);
    let shown = received();
    let route = opening::route(&shown);
    // An address that holds the run already is what it was opened by.
    let holds = |link: &str| {
        Link::parse_without_program(link).is_ok_and(|link| link.scenario == *state.run.scenario())
    };
    let new_place = route.screen != state.screen || (opened && !holds(&route.run));
    if new_place && !shown.is_empty() {
        let history = web_sys::window().and_then(|window| window.history().ok());
        // As where it is written over.
        let _ = history.map(|it| it.push_state_with_url(&JsValue::NULL, "", Some(&address)));
    } else {
        page::write_address(&address);
    }
    storage::keep_in_tab(LAST_RUN, &routes::Route::parse(&page::decoded_fragment()).run);
}

/// What stands behind the `#`, decoded; empty if there is nothing.
pub fn received() -> String {
    let text = page::decoded_fragment();
    if text == routes::RESUME_ROUTE {
        return storage::read_in_tab(LAST_RUN)
            .unwrap_or_else(|| routes::first_run(Screen::Play, 0));
    }
    if routes::is_blank(&text) { String::new() } else { text }
}

/// The page's own address, without the fragment.
fn place() -> Option<String> {
    let href = web_sys::window()?.location().href().ok()?;
    Some(href.split('#').next().unwrap_or_default().into())
}
