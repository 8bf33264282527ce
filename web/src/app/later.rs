//! Loads the views that the first run does not need, after the first render.
//!
//! Code that only [`Later::views`] reaches goes into a separate chunk. Calling one of these views
//! directly from Play moves it into the first load.

use std::{
    future::{Future, ready},
    pin::Pin,
};

use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::{
    app::unseen::Unseen,
    hooks::use_kept_visit::load_code_for_history,
    pages::{
        check::{self, CheckProps},
        present::{Present, PresentProps},
    },
    platform::chunks::Loader,
    run::store::{Acts, Dispatch, ViewChange},
    widgets::{
        challenges::Challenges,
        conclusion::Conclusion,
        controls::{
            branches::Branches, files_menu::FilesMenu, help::protocol_guide, levels::level_help,
            library::Library, notices::problem_panel, run_next::RunNext, share::run::ShareRun,
        },
        counters::about::AboutCosts,
        crash_map::tool::CrashMapTool,
        design_guide::DesignGuide,
        design_link::DesignLink,
        fault_chips::FaultChips,
        lazy::Lazy,
        menu::ActionMenu,
        panels::inspector::inspector,
        scene::summary,
        space_time::legend,
        twins::{self, Pair},
    },
};

/// The entry points of the chunk.
pub struct Later {
    /// Renders the Check page.
    pub(crate) check: fn(CheckProps) -> Html,
    /// Renders the Present page.
    pub(crate) present: fn(PresentProps) -> Html,
    /// Mounts the background work: updating the URL, saving runs and importing files.
    pub(crate) unseen: fn(CheckProps, AttrValue) -> Html,
    pub(super) widget: fn(Lazy) -> Html,
    /// Loads any further code that the background work needs. The future returns `false` if that
    /// fails.
    prepare: fn() -> Pin<Box<dyn Future<Output = bool>>>,
}

impl Later {
    /// Returns the entry points.
    pub fn views() -> &'static Self {
        static VIEWS: Later = Later {
            check: check::view,
            present: |props| html! { <Present ..props /> },
            unseen: |page, opened_by| html! { <Unseen {page} {opened_by} /> },
            widget,
            prepare: || Box::pin(load_code_for_history()),
        };
        &VIEWS
    }
}

fn widget(widget: Lazy) -> Html {
    match widget {
        Lazy::Panel(state, at, dispatch, worker) => inspector(&state, &at, &dispatch, &worker),
        Lazy::Summary(at) => summary(&at),
        Lazy::Legend => legend(None),
        Lazy::Guide(run) if run.is_design() => html! { <DesignGuide run={Some(run)} /> },
        Lazy::Guide(_) => html! { <>{ protocol_guide() }{ legend(None) }</> },
        Lazy::DesignLink(run) => html! { <DesignLink {run} /> },
        Lazy::LevelHelp(run) => level_help(&run),
        Lazy::FaultChips(run, dispatch) => html! { <FaultChips {run} {dispatch} /> },
        Lazy::RunNext(run, cursor, dispatch) => html! { <RunNext {run} {cursor} {dispatch} /> },
        Lazy::Conclusion(props) => html! { <Conclusion ..props /> },
        Lazy::Twins(props) => html! { <Pair ..props /> },
        Lazy::TwinStyles => html! { <style>{ twins::STYLE }</style> },
        Lazy::Challenges(props) => html! { <Challenges ..props /> },
        Lazy::CrashMap(run, dispatch) => html! { <CrashMapTool {run} {dispatch} /> },
        Lazy::Menu(props) => html! { <ActionMenu ..props /> },
        Lazy::Definitions(at, convention) => html! { <AboutCosts {at} {convention} /> },
        Lazy::Library(props) => html! { <Library ..props /> },
        Lazy::Branches(props) => html! { <Branches ..props /> },
        Lazy::Files(props) => html! { <FilesMenu ..props /> },
        Lazy::Problem(problem, dispatch) => problem_panel(&problem, &dispatch),
        Lazy::Share(props) => html! { <ShareRun ..props /> },
    }
}

/// A future that resolves to the views, or to `None` if loading fails.
pub type Coming = Pin<Box<dyn Future<Output = Option<&'static Later>>>>;

/// The loaders of the views, and of the functions that create new runs.
#[derive(Clone, Copy)]
pub struct Source(pub fn() -> Coming, pub Loader<&'static Acts>);

impl Source {
    /// The loader for an unsplit module, as used in tests.
    pub const HERE: Self =
        Self(|| Box::pin(ready(Some(Later::views()))), || Box::pin(ready(Some(Acts::ALL))));

    /// Waits until the views have loaded or failed to load.
    pub async fn arrival(self) -> Arrival {
        match (self.0)().await {
            Some(views) if (views.prepare)().await => Arrival::Here(views),
            _ => Arrival::Missing,
        }
    }
}

/// A page has only one loader, so all values are equal.
impl PartialEq for Source {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// The loading state of the views.
#[derive(Clone, Copy, Default)]
pub enum Arrival {
    /// The views are loading.
    #[default]
    Coming,
    /// The views have loaded.
    Here(&'static Later),
    /// Loading failed.
    Missing,
}

impl PartialEq for Arrival {
    fn eq(&self, other: &Self) -> bool {
        core::mem::discriminant(self) == core::mem::discriminant(other)
    }
}

/// Loads the views after the first render, unless they are already loaded. The code for a fault
/// comes first, so that it has the connection to itself.
#[hook]
pub(crate) fn use_later(source: Source, before: Arrival, dispatch: Dispatch) -> Arrival {
    let arrival = use_state_eq(|| before);
    let setter = arrival.setter();
    use_effect_with((), move |()| {
        if before == Arrival::Coming {
            spawn_local(async move {
                let Some(acts) = (source.1)().await else { return setter.set(Arrival::Missing) };
                dispatch.dispatch(ViewChange::Enable(acts));
                setter.set(source.arrival().await);
            });
        }
    });
    *arrival
}
