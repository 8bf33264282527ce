//! Synchronises the URL with the current run, step and view.

use std::{
    cell::{Cell, RefCell},
    future::Future,
    pin::Pin,
    rc::Rc,
};

use gloo_timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, EventTarget};
use yew::prelude::*;

use super::use_listener::use_listener;
use crate::{
    platform::{chunks, media::reduced_motion, page, storage},
    routes::{self, Screen},
    run::{
        model::run::Run,
        opening::{self, Opening},
        store::{Action, Edit, State},
    },
};

/// The minimum interval between URL updates while scrubbing. Browsers reject more than about 100
/// history updates in ten seconds.
const REST_MS: u32 = 250;
/// The minimum interval during playback, since an update takes about half a frame.
const REST_PLAYING_MS: u32 = 1_000;

/// The session storage key of the run that [`routes::RESUME_ROUTE`] opens.
const LAST_RUN: &str = "coordinator-last-run";

/// Returns the absolute URL of the current state.
pub fn whole_address(state: &State) -> String {
    let here = place().unwrap_or_default();
    format!("{here}{}", state.address())
}

/// Returns the absolute URL of a run's link.
pub(crate) fn of_link(link: &str) -> String {
    format!("{}{link}", place().unwrap_or_default())
}

/// Returns the absolute URL of a sibling page.
pub(crate) fn beside(address: &str) -> String {
    let here = place().unwrap_or_default();
    let folder = here.rfind('/').map_or("", |end| &here[..=end]);
    format!("{folder}{address}")
}

/// Synchronises the URL and the state in both directions. `opened` is the URL that produced the
/// initial state.
#[hook]
pub(crate) fn use_address(state: &UseReducerHandle<State>, opened: &str) {
    let dispatcher = state.dispatcher();
    let writer = use_memo((), |()| Writer::new(opened));

    let listener = writer.clone();
    let open = use_callback((), move |(): (), ()| {
        if let Some(other) = routes::other_page(&page::fragment()) {
            return page::go_on_to(&other);
        }

        listener.seen.replace(page::fragment());
        let received = received();
        if !received.is_empty() {
            // A throttled write holds the old state, and its timer can fire before the next render.
            listener.wanted.take();
            // The URL of a twin names the user's run, which gets its undo history back.
            if listener.written.borrow().as_ref().is_some_and(|written| written.twin.is_some()) {
                dispatcher.dispatch(Action::Edit(Edit::Return));
            }
            for mut action in opening::actions(&received) {
                if let Action::Edit(Edit::Open { play, .. }) = &mut action {
                    *play = routes::is_autoplay(&received) && !reduced_motion();
                }
                dispatcher.dispatch(action);
            }
            dispatcher.dispatch(Action::Edit(Edit::Retrace));
        }
    });

    let on_change = use_callback((), move |(): (), ()| {
        if !routes::link::awaits_programs(&received()) {
            return open.emit(());
        }

        // While the code loads, the URL counts as unhandled, so it is not overwritten. A later URL
        // cancels this one.
        let open = open.clone();
        let fragment = page::fragment();
        spawn_local(async move {
            chunks::load_programs().await;
            if page::fragment() == fragment {
                open.emit(());
            }
        });
    });

    let on_hash_change = on_change.reform(|_: Event| ());
    use_listener(|| web_sys::window().map(EventTarget::from), "hashchange", on_hash_change);

    let listener = writer.clone();
    let on_pop = use_callback((), move |_: Event, ()| listener.skip_undone_edits());
    use_listener(|| web_sys::window().map(EventTarget::from), "popstate", on_pop);

    let shown = (
        state.run.clone(),
        (state.screen, state.settings.clone(), state.is_playing()),
        (state.cursor, state.view, state.twin_place(), state.asked_twin),
        state.problem.is_none(),
    );
    let state = state.clone();
    {
        let writer = writer.clone();
        use_effect_with(shown, move |_| writer.write(&state));
    }

    use_effect_with((), move |()| {
        // The URL may have changed before this chunk loaded and attached its listener.
        if writer.is_outrun() {
            on_change.emit(());
        }
        move || writer.stop()
    });
}

/// The fragment that a visit starts with, and what it opens unless it is blank.
pub type FirstOpening = Pin<Box<dyn Future<Output = (String, Option<Opening>)>>>;

/// Resolves the first URL of a visit like [`opening::open`], after loading the code that its run
/// needs.
pub fn open_first() -> FirstOpening {
    Box::pin(async {
        let (address, received) = (page::fragment(), received());
        if routes::link::awaits_programs(&received) {
            chunks::load_programs().await;
        }

        let opening = (!received.is_empty()).then(|| opening::open(&address, &received));
        (address, opening)
    })
}

/// A throttled URL writer. A new run, a new screen or a pause is written immediately.
struct Writer {
    /// The URL last written or read.
    seen: RefCell<String>,
    /// The state at the last write.
    written: RefCell<Option<Written>>,
    /// The state to write when the throttle interval ends.
    wanted: RefCell<Option<UseReducerHandle<State>>>,
    /// The timer of the throttle interval.
    rest: RefCell<Option<Timeout>>,
    /// Whether the history entry last written or visited is that of a run's edits.
    is_in_edits: Cell<bool>,
}

/// The state whose change triggers an immediate URL update.
#[derive(Clone, PartialEq)]
struct Written {
    run: Rc<Run>,
    screen: Screen,
    playing: bool,
    opened: u32,
    /// The index of the twin on the stage. A twin can be the user's own run.
    twin: Option<usize>,
}

impl Writer {
    fn new(opened: &str) -> Self {
        Self {
            seen: RefCell::new(opened.into()),
            written: RefCell::default(),
            wanted: RefCell::default(),
            rest: RefCell::default(),
            is_in_edits: Cell::default(),
        }
    }

    /// Returns whether the browser's URL has changed and the change has not been handled yet.
    fn is_outrun(&self) -> bool {
        *self.seen.borrow() != page::fragment()
    }

    /// Goes further back if Back has left edits that were all undone, and so has changed nothing.
    fn skip_undone_edits(&self) {
        let route = opening::route(&received());
        let is_shown = |written: &Written| {
            let link = routes::link::parse(&route.run);
            written.screen == route.screen
                && link.is_ok_and(|link| link.scenario == *written.run.scenario())
        };

        let has_left_edits = self.is_in_edits.replace(page::is_in_edits());
        if has_left_edits
            && page::is_before_edits()
            && self.written.borrow().as_ref().is_some_and(is_shown)
        {
            page::go_back();
        }
    }

    fn stop(&self) {
        self.wanted.take();
        self.rest.take();
    }

    fn write(self: &Rc<Self>, state: &UseReducerHandle<State>) {
        // Leave an invalid URL in place until its error is dismissed, so that the user can inspect
        // it. Also do not overwrite a URL that the browser has navigated to but that has not been
        // opened yet.
        if state.problem.is_some() || self.is_outrun() {
            self.wanted.take();
            return;
        }

        let State { screen, opened, .. } = **state;
        let playing = state.is_playing();
        let twin = state.twin_place().map(|place| place.index);
        let now = Written { run: state.run.clone(), screen, playing, opened, twin };
        let before = self.written.borrow().clone();
        if before.as_ref() == Some(&now) && self.rest.borrow().is_some() {
            self.wanted.replace(Some(state.clone()));
            return;
        }

        write(state, &now, before.as_ref());
        self.is_in_edits.set(page::is_in_edits());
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

/// Updates the URL. Only a new screen, a newly opened run and the first edit of a run add a history
/// entry, so that Back does not go through every step.
fn write(state: &State, now: &Written, before: Option<&Written>) {
    let address = whole_address(state);
    let shown = received();
    let route = opening::route(&shown);

    let is_opened =
        before.is_some_and(|before| (before.opened, before.twin) != (now.opened, now.twin));
    let is_changed = is_opened || before.is_some_and(|before| before.run != state.run);
    // If the URL already contains the run, the run was opened from it and needs no new history
    // entry.
    let holds = |link: &str| {
        routes::link::parse(link).is_ok_and(|link| link.scenario == *state.kept().run.scenario())
    };
    let twin = state.twin_place().or(state.asked_twin).map(|place| place.index);
    let holds_twin = route.twin().map(|place| place.index) == twin;
    let is_new_run = is_changed && !(holds(&route.run) && holds_twin);

    if shown.is_empty() {
        page::write_address(&address);
    } else if route.screen != state.screen || (is_new_run && is_opened) {
        page::push_address(&address);
    } else if is_new_run {
        page::write_edit(&address);
    } else {
        page::write_address(&address);
    }

    storage::keep_in_tab(LAST_RUN, &routes::Route::parse(&page::decoded_fragment()).run);
}

/// Returns the decoded URL fragment, or an empty string if there is none.
pub(crate) fn received() -> String {
    let text = page::decoded_fragment();
    if routes::is_resume(&text) {
        return storage::read_in_tab(LAST_RUN)
            .unwrap_or_else(|| routes::first_run(Screen::Play, 0));
    }
    if routes::is_blank(&text) { String::new() } else { text }
}

/// Returns the page's URL without its fragment.
fn place() -> Option<String> {
    let href = web_sys::window()?.location().href().ok()?;
    Some(href.split('#').next().unwrap_or_default().into())
}
