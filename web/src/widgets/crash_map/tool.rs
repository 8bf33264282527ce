//! Play's crash map, with the button that opens and closes it.

use std::rc::Rc;

use coordinator_engine::scenario::Scenario;
use yew::prelude::*;

use super::{CrashMapBar, STYLE};
use crate::{
    hooks::use_safeguard::use_safeguard,
    run::{
        model::run::Run,
        store::{Action, Dispatch, Edit},
    },
};

#[derive(PartialEq, Properties)]
pub(crate) struct CrashMapToolProps {
    pub(crate) run: Rc<Run>,
    pub(crate) dispatch: Dispatch,
}

/// Renders the button, and the map if it is open.
#[component]
pub(crate) fn CrashMapTool(CrashMapToolProps { run, dispatch }: &CrashMapToolProps) -> Html {
    // The conclusion does not exist until the run ends. Asking now lets it appear complete.
    use_safeguard(run, true);

    // The map closes with its run, because beside another it is easily taken for that run's result.
    let opened_for = use_state(|| None::<Scenario>);
    let is_open = opened_for.as_ref() == Some(run.scenario());

    // The map stays open for the runs that it opens, so that the user can go on moving the crash.
    let from_map =
        use_callback((dispatch.clone(), opened_for.setter()), |action, (dispatch, opened_for)| {
            let Action::Edit(Edit::Open { link, play }) = action else {
                return dispatch.dispatch(action);
            };
            opened_for.set(Some(link.scenario.clone()));
            dispatch.dispatch(Edit::OpenOwn { link, play });
        });

    let shown = run.clone();
    let onclick = move |_| opened_for.set((!is_open).then(|| shown.scenario().clone()));
    html! {
        <>
            <style>{ STYLE }</style>
            <button type="button" class="crash-map-toggle" aria-expanded={is_open.to_string()} {onclick}>
                { "Crash map" }
            </button>
            if is_open {
                <div class="crash-map"><CrashMapBar run={run.clone()} dispatch={Dispatch::Pane(from_map)} /></div>
            }
        </>
    }
}
