//! Widgets that are left out of the first load, mostly because they refer to every protocol or
//! library run.
//!
//! The playground provides the function that renders them as a context, once its code is loaded.
//!
//! The linker puts everything that the main module can reach into the first load. Its code must
//! therefore not refer to `ProtocolId::all`, `LIBRARY`, `Link::parse`, `simulate`,
//! `RuleFirings::of`, `Beat::all`, `Verdict::at` or `Run::of`, and renders the views of later
//! chunks only through `lazy`.
//!
//! Likewise, Play and embeds parse links with `routes::link`, which leaves programs in their own
//! chunk. No page calls the worker's code for JSON files, searches, or exports other than SQL.

use std::rc::Rc;

use coordinator_protocols::protocol::Convention;
use yew::prelude::*;

use super::{
    challenges::ChallengesProps,
    conclusion::ConclusionProps,
    controls::{
        branches::BranchesProps, exports::ExportsProps, library::LibraryProps,
        share::run::DialogProps,
    },
    menu::ActionMenuProps,
    twins::PairProps,
};
use crate::{
    platform::worker::WorkerHandle,
    run::{
        model::{at_cursor::AtCursor, run::Run},
        store::{Dispatch, Problem, State},
    },
};

/// A lazily loaded widget and its arguments.
#[derive(Clone, PartialEq)]
pub(crate) enum Lazy {
    Panel(Rc<State>, Rc<AtCursor>, Dispatch, WorkerHandle),
    Summary(Rc<AtCursor>),
    Legend,
    Guide(Rc<Run>),
    DesignLink(Rc<Run>),
    LevelHelp(Rc<Run>),
    FaultChips(Rc<Run>, Dispatch),
    RunNext(Rc<Run>, u32, Dispatch),
    Conclusion(ConclusionProps),
    Twins(PairProps),
    TwinStyles,
    Challenges(ChallengesProps),
    CrashMap(Rc<Run>, Dispatch),
    Menu(ActionMenuProps),
    Definitions(Rc<AtCursor>, Convention),
    Library(LibraryProps),
    Branches(BranchesProps),
    Files(ExportsProps),
    Problem(Problem, Dispatch),
    Share(DialogProps),
}

/// The context that renders lazy widgets, or the status to show in their place.
pub(crate) type Renderer = Result<Callback<Lazy, Html>, &'static str>;

pub(crate) const LOADING: &str = "Loading…";

/// Renders a widget as soon as its code is loaded.
pub(crate) fn lazy(widget: Lazy) -> Html {
    html! { <Slot {widget} /> }
}

/// Renders a status line in place of a view that is not loaded.
pub(crate) fn placeholder(status: &'static str) -> Html {
    html! { <p class="nothing" role="status">{ status }</p> }
}

#[derive(PartialEq, Properties)]
struct SlotProps {
    widget: Lazy,
}

#[component]
fn Slot(props: &SlotProps) -> Html {
    let renderer = use_context::<Renderer>().unwrap_or(Err(LOADING));
    match (renderer, &props.widget) {
        (Ok(render), widget) => render.emit(widget.clone()),
        (
            Err(status),
            Lazy::Panel(..)
            | Lazy::Definitions(..)
            | Lazy::Files(_)
            | Lazy::Problem(..)
            | Lazy::Library(_)
            | Lazy::Guide(_)
            | Lazy::Conclusion(_),
        ) => placeholder(status),
        (Err(status), Lazy::Menu(_) | Lazy::Share(_)) => {
            html! { <p class="page-note" role="status">{ status }</p> }
        }
        (Err(_), Lazy::Challenges(_)) => html! { <div class="challenges" /> },
        _ => html! {},
    }
}
