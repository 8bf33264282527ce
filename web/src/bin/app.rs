//! The entry point. Mounts the playground, Compare, the Lab or Learn's widgets, depending on the page.
use std::rc::Rc;

use coordinator_web::{
    app::{
        App, AppProps,
        later::{Arrival, Later, Source},
    },
    hooks::{use_address, use_theme},
    pages::compare::Compare,
    platform::{media::reduced_motion, page, panic_banner, pending_effects},
    routes::Screen,
    run::{
        opening::{Opening, open},
        store::State,
    },
};
use wasm_bindgen_futures::spawn_local;

fn main() {
    panic_banner::show_on_panic();
    pending_effects::flush_on_events();
    use_theme::apply_stored();
    match page::mounts().as_deref() {
        // If a chunk fails to load, the static page remains. It is either readable on its own, or a loading message
        // that says what to do.
        Some("compare") => spawn_local(async { drop(parts::compare().await) }),
        #[cfg(feature = "course")]
        Some("lab") => spawn_local(async { drop(parts::lab().await) }),
        #[cfg(feature = "course")]
        Some("learn") => spawn_local(async { drop(parts::learn().await) }),
        _ => playground(),
    }
}

fn playground() {
    let received = use_address::received();
    if received.is_empty() {
        let first = State::first_visit(!reduced_motion());
        page::write_address(&use_address::whole_address(&first));
        return mount(first, page::fragment(), Arrival::Coming);
    }
    let address = page::fragment();
    spawn_local(async move {
        match parts::opening().await.map(|open| open(&address, &received)) {
            Ok(Opening::Page(other)) => page::go_on_to(&other),
            Ok(Opening::Playground(mut state)) => {
                state.playing &= !reduced_motion();
                // Wait for the remaining chunks only if the page would have nothing to show without them.
                let is_there = state.screen == Screen::Play && state.problem.is_none();
                let arrival = if is_there { Arrival::Coming } else { SOURCE.arrival().await };
                mount(*state, address, arrival);
            }
            // The loading message already says what to do if the chunk fails to load.
            Err(_) => {}
        }
    });
}

fn mount(first: State, opened_by: String, arrival: Arrival) {
    let (first, opened_by) = (Rc::new(first), opened_by.into());
    let props = AppProps { source: SOURCE, arrival, first, opened_by };
    yew::Renderer::<App>::with_props(props).render();
}

const SOURCE: Source = Source(|| Box::pin(async { parts::later().await.ok() }));

/// Code that a first visit does not need. In a release build, each entry becomes a chunk that is fetched on demand and
/// contains the code reachable only from that entry.
mod parts {
    use super::{Compare, Later, Opening, open};
    #[cfg(feature = "course")]
    use coordinator_web::pages::{lab::Lab, learn};
    use wasm_split_helpers::SplitLoaderError;

    macro_rules! parts {
        ($($(#[$about:meta])* $name:ident: $out:ty = $does:expr;)*) => {$(
            $(#[$about])*
            #[cfg(in_parts)]
            #[wasm_split_helpers::wasm_split($name, fallible)]
            pub(super) fn $name() -> Result<$out, SplitLoaderError> {
                Ok($does)
            }

            $(#[$about])*
            #[cfg(not(in_parts))]
            pub(super) async fn $name() -> Result<$out, SplitLoaderError> {
                Ok($does)
            }
        )*};
    }

    parts! {
        /// Parses a URL into the state to open.
        opening: fn(&str, &str) -> Opening = open;

        /// The other views of the playground.
        later: &'static Later = Later::views();

        /// The page that compares runs.
        compare: () = drop(yew::Renderer::<Compare>::new().render());

        /// The Lab page.
        #[cfg(feature = "course")]
        lab: () = drop(yew::Renderer::<Lab>::new().render());

        /// Learn's interactive widgets.
        #[cfg(feature = "course")]
        learn: () = learn::mount();
    }
}
