//! The entry point. Mounts the playground, Compare, the Lab, a tour or Learn's widgets, depending on the
//! page.
use std::rc::Rc;

use coordinator_web::{
    app::{
        App, AppProps,
        later::{Arrival, Later, Source},
    },
    hooks::{use_address, use_theme},
    pages::compare::Compare,
    platform::{
        chunks, media::reduced_motion, outside_press, page, panic_banner, pending_effects, typing,
    },
    routes::{self, Screen},
    run::{
        opening::Opening,
        store::{Acts, Playback, State},
    },
    widgets::controls::tour,
};
use wasm_bindgen_futures::spawn_local;

fn main() {
    panic_banner::show_on_panic();
    pending_effects::flush_on_events();
    outside_press::cancel_beside_popovers();
    typing::apply_before_presses();
    use_theme::apply_stored();
    chunks::register_programs(|| Box::pin(async { parts::programs().await.ok() }));
    tour::register(|| Box::pin(async { parts::builder().await.ok() }));

    match page::mounts().as_deref() {
        // If a chunk fails to load, the static page remains. It is either readable on its own, or a
        // loading message that says what to do.
        Some("compare") => spawn_local(async { drop(parts::compare().await) }),
        #[cfg(feature = "course")]
        Some("lab") => spawn_local(async { drop(parts::lab().await) }),
        #[cfg(feature = "course")]
        Some("learn") => spawn_local(async { drop(parts::learn().await) }),
        #[cfg(feature = "course")]
        Some("tour") => spawn_local(async { drop(parts::tour().await) }),
        _ => playground(),
    }
}

fn playground() {
    if routes::is_blank(&page::raw_fragment()) {
        return first_visit();
    }

    spawn_local(async {
        // The loading message already says what to do if the chunk fails to load.
        let Ok((open, _)) = parts::opening().await else { return };

        let (address, opening) = open().await;
        match opening {
            None => first_visit(),
            Some(Opening::Page(other)) => page::go_on_to(&other),
            Some(Opening::Playground(mut state)) => {
                state.playback = Playback::starting(state.is_playing() && !reduced_motion());
                // Wait for the remaining chunks only if the page would have nothing to show without
                // them.
                let is_there = state.screen == Screen::Play && state.problem.is_none();
                let arrival = if is_there { Arrival::Coming } else { SOURCE.arrival().await };
                mount(*state, address, arrival);
            }
        }
    });
}

fn first_visit() {
    let first = State::first_visit(!reduced_motion());
    page::write_address(&use_address::whole_address(&first));
    mount(first, page::raw_fragment(), Arrival::Coming);
}

fn mount(first: State, opened_by: String, arrival: Arrival) {
    let (first, opened_by) = (Rc::new(first), opened_by.into());
    let props = AppProps { source: SOURCE, arrival, first, opened_by };
    yew::Renderer::<App>::with_props(props).render();
}

const SOURCE: Source = Source(
    || Box::pin(async { parts::later().await.ok() }),
    || Box::pin(async { parts::opening().await.ok().map(|(_, acts)| acts) }),
);

/// Code that a first visit does not need. In a release build, each entry becomes a chunk that is
/// fetched on demand and contains the code reachable only from that entry.
mod parts {
    use super::{Acts, Compare, Later, tour::Builder, use_address};
    use coordinator_web::routes::link::enable_programs;
    #[cfg(feature = "course")]
    use coordinator_web::{
        app::Lab,
        pages::{compare, learn},
    };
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
        /// Parses a URL into the state to open, and creates new runs.
        opening: (fn() -> use_address::FirstOpening, &'static Acts) =
            (use_address::open_first, Acts::ALL);

        /// The code that reads and runs service designs, workflows and the Lab's templates.
        programs: () = enable_programs();

        /// The task builder of the Share dialog.
        builder: Builder = super::tour::builder;

        /// The other views of the playground.
        later: &'static Later = Later::views();

        /// The page that compares runs.
        compare: () = {
            enable_programs();
            drop(yew::Renderer::<Compare>::new().render());
        };

        /// The Lab page.
        #[cfg(feature = "course")]
        lab: () = {
            enable_programs();
            drop(yew::Renderer::<Lab>::new().render());
        };

        /// Learn's interactive widgets.
        #[cfg(feature = "course")]
        learn: () = {
            enable_programs();
            learn::mount();
        };

        /// The player of tours and custom tasks.
        #[cfg(feature = "course")]
        tour: () = {
            enable_programs();
            learn::mount_tour(compare::scene::scene);
        };
    }
}
