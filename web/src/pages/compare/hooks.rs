//! Connects the comparison to the URL, browser history and playback timer.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use super::{
    state::{Action, State},
    views::View,
};
use crate::{
    hooks::{
        use_address::of_link,
        use_hash_change::{UrlWriter, use_hash_change},
        use_pasted_link::{follow, use_pasted_link},
    },
    platform::{media::reduced_motion, page},
    routes::{
        compare::{self, Address},
        lab,
    },
    run::store::{Action as RunAction, Dispatch, Transport},
};

/// The delay between URL updates, so that scrubbing does not flood the browser's history.
pub(super) const REST_MS: u32 = 250;

/// Builds the initial state from the URL.
pub(super) fn first_state() -> State {
    let fragment = page::fragment();
    let mut state = State::of(&fragment);
    if autoplays(&fragment) {
        state.play(&RunAction::Transport(Transport::Play));
    }
    state
}

fn autoplays(fragment: &str) -> bool {
    !reduced_motion() && compare::autoplays(fragment)
}

/// Returns the absolute URL of the comparison.
pub(super) fn whole_address(state: &State) -> String {
    of_link(&state.address().to_string())
}

/// Updates the URL and title, and opens URLs entered in the address bar.
#[hook]
pub(super) fn use_address(state: &UseReducerHandle<State>) {
    let dispatcher = state.dispatcher();
    let url = use_hash_change(move |fragment| {
        if compare::is_overview(&fragment) || redirect(&fragment) {
            return;
        }
        let play = autoplays(&fragment);
        dispatcher.dispatch(Action::Open(fragment));
        if play {
            dispatcher.dispatch(Action::All(RunAction::Transport(Transport::Play)));
        }
    });

    use_effect_with((), |()| {
        redirect(&page::fragment());
    });
    use_pasted_link(follow);
    use_way_back(state, url.clone());
    use_edit_entry(state, url.clone());

    // The user may leave through any link, or while playback holds back the URL.
    let shown = state.clone();
    use_effect_with((state.lineup.clone(), state.batch), move |_| {
        View::SideBySide.remember(Address { presented: false, ..shown.address() }.to_string());
    });

    // Leave a URL that could not be parsed in the address bar until its notice is gone.
    let settled = !state.is_playing() && state.notice.is_none();
    let address = settled.then(|| whole_address(state));
    use_effect_with(address, move |address| {
        let timer = address.clone().map(|address| {
            Timeout::new(REST_MS, move || {
                // Rewriting the URL could cancel a redirect that is still loading.
                if lab::url_from_compare(&page::fragment()).is_none() {
                    url.replace(&address);
                }
            })
        });
        move || drop(timer)
    });

    let title = match state.lineup.title() {
        "" => format!("Compare {}", state.names()),
        title => title.into(),
    };
    use_effect_with(title, |title| {
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(&format!("{title} · Coordinator"));
        }
    });
}

/// Redirects if the fragment is a link to the Lab or to Play, and returns whether it is.
fn redirect(fragment: &str) -> bool {
    lab::url_from_compare(fragment).inspect(|url| page::go_on_to(url)).is_some()
}

/// Adds a history entry for a presentation, so that Back leaves it.
#[hook]
fn use_way_back(state: &UseReducerHandle<State>, url: UrlWriter) {
    let shown = state.clone();
    // The first state came from a URL, so it already has a history entry.
    let is_first = use_mut_ref(|| true);
    use_effect_with(state.is_presented(), move |is_presented| {
        let is_first = is_first.replace(false);
        if *is_presented && !is_first && !Address::parse(&page::fragment()).0.presented {
            url.push(&whole_address(&shown));
        }
    });
}

/// Writes an edit to the URL at once, even during playback, so that Back always undoes it.
#[hook]
fn use_edit_entry(state: &UseReducerHandle<State>, url: UrlWriter) {
    let shown = state.clone();
    let is_first = use_mut_ref(|| true);
    use_effect_with(state.lineup.clone(), move |lineup| {
        // A lineup that the URL already contains was opened from it.
        if !is_first.replace(false) && Address::parse(&page::fragment()).0.lineup != **lineup {
            url.edit(&whole_address(&shown));
        }
    });
}

/// Advances to the next frame on a timer.
#[hook]
pub(super) fn use_playback(state: &State, in_all: &Dispatch) {
    let in_all = in_all.clone();
    let next = state.is_playing().then(|| (state.row, state.next_ms(), state.rows_to_next_frame()));
    use_effect_with(next, move |next| {
        let timer = next.map(|(_, wait, rows)| {
            Timeout::new(wait, move || in_all.dispatch(RunAction::Transport(Transport::Tick(rows))))
        });
        move || drop(timer)
    });
}
