//! The root component, which owns the state and selects the screen.

#[cfg(feature = "course")]
mod lab;
pub mod later;
pub(crate) mod unseen;

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    app::later::{Arrival, Source, use_later},
    hooks::{
        use_auto_dismiss::use_auto_dismiss, use_fault_matrix::use_fault_matrix,
        use_focus_on_navigation::use_focus_on_navigation, use_keys::use_keys,
        use_playback::use_playback, use_search::use_search, use_theme::use_theme,
        use_title::use_title, use_worker::use_worker,
    },
    pages::{
        check::CheckProps, compare::frame::Frame, embed::EmbedPage, play::Play,
        present::PresentProps,
    },
    routes::Screen,
    run::store::{Dispatch, State, ViewChange},
    widgets::lazy::{LOADING, Renderer, placeholder},
};
#[cfg(feature = "course")]
pub use lab::Lab;

/// The properties of the [`App`].
#[derive(Clone, PartialEq, Properties)]
pub struct AppProps {
    /// The loader for the lazily loaded views.
    pub source: Source,
    /// The loading state of those views.
    #[prop_or_default]
    pub arrival: Arrival,
    /// The initial state, derived from the URL.
    pub first: Rc<State>,
    /// The initial URL fragment, including the `#`.
    pub opened_by: AttrValue,
}

/// The root component.
#[component]
pub fn App(props: &AppProps) -> Html {
    let state: UseReducerHandle<State> = use_reducer(|| (*props.first).clone());
    let (theme, on_theme) = use_theme();
    let worker = use_worker();
    // These live at the top level, so that a search keeps running and keeps its result while the
    // user plays a run.
    let check = use_search();
    let table = use_fault_matrix();

    let dispatch = Dispatch::from(state.dispatcher());
    let arrival = use_later(props.source, props.arrival, dispatch.clone());
    use_playback(&state, &dispatch);
    use_focus_on_navigation(&state, arrival);
    use_auto_dismiss(state.notice.as_ref(), &dispatch);
    use_title(&state.run, state.screen);
    use_keys(state.screen, &dispatch);
    use_effect_with((arrival, state.early_presses.clone()), {
        let dispatch = dispatch.clone();
        move |(arrival, _)| {
            if *arrival == Arrival::Missing {
                let words = "Part of the page failed to load. Reload the page.";
                dispatch.dispatch(ViewChange::Complain(words.into()));
            }
        }
    });

    let whole = CheckProps {
        state: state.clone(),
        theme,
        on_theme: on_theme.clone(),
        worker: worker.clone(),
        check,
        table,
    };
    let views = match arrival {
        Arrival::Here(views) => Ok(views),
        Arrival::Coming => Err(LOADING),
        Arrival::Missing => Err("This part of the page failed to load. Reload the page."),
    };
    let renderer = use_memo(arrival, |_| views.map(|views| Callback::from(views.widget)));

    let screen = match (state.screen, views) {
        (Screen::Play, _) => html! { <Play {state} {theme} {on_theme} {worker} /> },
        (Screen::Present, Ok(views)) => (views.present)(PresentProps { state }),
        (Screen::Check | Screen::Table, Ok(views)) => (views.check)(whole.clone()),
        (_, Err(status)) => placeholder(status),
    };

    html! {
        <ContextProvider<Renderer> context={(*renderer).clone()}>
            { screen }
            if let Ok(views) = views {
                { (views.unseen)(whole, props.opened_by.clone()) }
            }
        </ContextProvider<Renderer>>
    }
}

/// The root component of `embed.html`, which shows a run or a comparison.
#[component]
pub fn Embed() -> Html {
    let comparison =
        |address: String| html! { <Frame key={address.clone()} address={address.clone()} /> };
    html! { <EmbedPage {comparison} /> }
}
