//! A read-only run for embedding in another page. It is a separate module with no worker, storage
//! or menus.

pub(crate) mod state;

use coordinator_engine::scenario::query::decoded;
use js_sys::{Object, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    hooks::{
        use_element_size::use_element_size, use_hash_change::use_hash_change,
        use_keys::use_run_keys, use_playback::use_playback, use_theme,
    },
    platform::{chunks, page},
    routes::{
        self,
        embed::{Embedding, HEIGHT_MESSAGE, Show},
    },
    run::{
        diagram::Size,
        model::{at_cursor::AtCursor, headline::name_with_mistakes, labels},
        store::{Action, Dispatch},
    },
    widgets::{
        conclusion::{Conclusion, Offer},
        controls::{live_line::live_line, transport::transport},
        counters::Counters,
        design_link::DesignLink,
        elsewhere::lab_link,
        lazy::{LOADING, placeholder},
        scene::{Place, caption, scene},
        space_time::SpaceTime,
    },
};
use state::ReadOnly;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("embed/embed.css");

#[derive(PartialEq, Properties)]
pub(crate) struct EmbedPageProps {
    /// Renders the comparison in a URL fragment.
    pub(crate) comparison: Callback<String, Html>,
}

/// Renders the embed page.
#[component]
pub(crate) fn EmbedPage(props: &EmbedPageProps) -> Html {
    // A new fragment replaces the whole page; no state carries over.
    let address = use_address();
    let root = use_node_ref();
    let size = use_element_size(&root, || Size { width: 0, height: 0 });
    use_effect_with(size.height, |height| post_height(*height));

    let body = match address {
        Some(address) if routes::compare::matches(&address) => props.comparison.emit(address),
        Some(address) => run_in_frame(&address),
        None => placeholder(LOADING),
    };
    html! {
        <main ref={root} class="embed">
            <style>{ STYLE }</style>
            { body }
        </main>
    }
}

/// Returns the URL's fragment, or `None` while the code for its program is loading.
#[hook]
fn use_address() -> Option<String> {
    let address = use_state_eq(page::fragment);
    let setter = address.setter();
    use_hash_change(move |fragment| setter.set(fragment));

    let awaits_programs =
        *use_memo((*address).clone(), |address| routes::link::awaits_programs(&decoded(address)));
    let has_tried = use_state_eq(|| false);
    let setter = has_tried.setter();
    use_effect_with(awaits_programs, move |awaits_programs| {
        setter.set(false);
        if *awaits_programs {
            spawn_local(async move {
                chunks::load_programs().await;
                setter.set(true);
            });
        }
    });

    (!awaits_programs || *has_tried).then(|| (*address).clone())
}

/// Renders the run in a URL, or an error.
fn run_in_frame(address: &str) -> Html {
    match Embedding::parse(&decoded(address)) {
        Ok(embedding) => html! { <RunInFrame key={address.to_owned()} {embedding} /> },
        Err(why) => html! {
            <section class="embed-problem" role="alert">
                <h1>{ "This run cannot be shown" }</h1>
                <p>{ labels::sentence(&why) }</p>
                <p>{ lab_link(routes::lab::url_of_source(&decoded(address)), Some("_blank")) }</p>
                <p><a href="./" target="_blank" rel="noopener">{ "Open Coordinator" }</a></p>
            </section>
        },
    }
}

#[derive(Clone, PartialEq, Properties)]
struct RunInFrameProps {
    embedding: Embedding,
}

/// Renders an embedded run.
#[component]
fn RunInFrame(props: &RunInFrameProps) -> Html {
    let Embedding { show, theme, .. } = props.embedding;
    let shown = use_reducer(|| ReadOnly::of(&props.embedding));
    let dispatcher = shown.dispatcher();
    let act = use_callback((), move |action: Action, ()| dispatcher.dispatch(action));
    let dispatch = Dispatch::Pane(act);
    let state = &*shown.state;
    let run = &state.run;
    let cursor = state.cursor;

    use_playback(state, &dispatch);
    use_effect_with(theme, |theme| use_theme::apply(*theme));
    use_run_keys(true, &dispatch);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));

    // An author's title may not mention a mistake, and an embed has no chip for it.
    let has_mistake =
        run.has_rule_sheet() && run.scenario().protocol.makes_mistake(run.scenario().options);
    let has_title = !run.scenario().notes.title.is_empty();
    let is_named = run.entry.is_some() || run.is_design() || (has_title && !has_mistake);
    let protocol = if routes::lab::is_recording(run.scenario()) {
        Some(format!("{} (recorded): ", run.name()))
    } else {
        (!is_named).then(|| format!("{}: ", name_with_mistakes(run)))
    };

    html! {
        <>
            <header class="embed-head">
                <h1>{ protocol }{ run.heading() }</h1>
                if run.is_design() {
                    <DesignLink run={run.clone()} target="_blank" />
                } else {
                    <a href={format!("./{}", state.address())} target="_blank" rel="noopener">
                        { "Open in Coordinator" }
                    </a>
                }
            </header>
            if show != Show::Diagram {
                { scene(state, &at, &dispatch, Place::Page) }
            }
            if show != Show::Stage {
                <section class="diagram-zone" aria-label="Sequence diagram">
                    <SpaceTime run={run.clone()} {cursor} selection={state.selection} dispatch={dispatch.clone()} />
                </section>
            }
            if show == Show::Diagram {
                { caption(&at, state.playback) }
            }
            { transport(state, shown.track, &dispatch) }
            if state.shows_outcome() && shown.track.1 >= run.conclusion() {
                <Conclusion run={run.clone()} folded=true offer={Offer::Fix} dispatch={dispatch.clone()} />
            }
            // Last, so that a frame of a fixed height still has room for the conclusion.
            if run.capabilities().has_costs() {
                <Counters at={at.clone()} convention={state.view.convention} />
            }
            { live_line(&at, state.playback, None) }
        </>
    }
}

/// Posts the frame's height to the parent page, if there is one.
fn post_height(height: i32) {
    let message = Object::new();
    for (name, value) in [("type", HEIGHT_MESSAGE.into()), ("height", JsValue::from(height))] {
        // Setting a property of a plain object cannot fail.
        let _ = Reflect::set(&message, &name.into(), &value);
    }

    let parent = web_sys::window().and_then(|window| window.parent().ok().flatten());
    // The height is not secret, so any origin may receive it. A parent that does not listen keeps
    // its own height.
    let _ = parent.map(|parent| parent.post_message(&message, "*"));
}
