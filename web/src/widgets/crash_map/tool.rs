//! Play's crash map, with the button that opens and closes it.

use std::rc::Rc;

use coordinator_core::scenario::Scenario;
use yew::prelude::*;

use super::{CrashMapBar, STYLE};
use crate::{
    hooks::use_safeguard::use_safeguard,
    run::{
        model::{run::Run, system::has_mistake},
        store::{Action, Dispatch},
    },
    widgets::controls::icon::{Icon, icon},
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

    // A request holds for one run only.
    let request = use_state(|| None::<(Scenario, bool)>);
    let requested = request.as_ref().filter(|(scenario, _)| scenario == run.scenario());
    let is_open = requested.map_or_else(|| opens_by_itself(run), |(_, is_open)| *is_open);

    // The map stays open for the runs that it opens, so that the user can go on moving the crash.
    let from_map =
        use_callback((dispatch.clone(), request.setter()), |action, (dispatch, request)| {
            let Action::Open { link, play } = action else { return dispatch.dispatch(action) };
            request.set(Some((link.scenario.clone(), true)));
            dispatch.dispatch(Action::OpenOwn { link, play });
        });

    let shown = run.clone();
    let onclick = move |_| request.set(Some((shown.scenario().clone(), !is_open)));
    html! {
        <>
            <style>{ STYLE }</style>
            <button type="button" class="crash-map-toggle" aria-label="Crash map" aria-expanded={is_open.to_string()} {onclick}>
                if is_open { { icon(Icon::Cross) } } else { { "Crash map" } }
            </button>
            if is_open {
                <div class="crash-map"><CrashMapBar run={run.clone()} dispatch={Dispatch::Pane(from_map)} /></div>
            }
        </>
    }
}

/// Returns whether a run has neither a fault nor a mistake. Beside any other run, a map is easily
/// taken for its result.
fn opens_by_itself(run: &Run) -> bool {
    let has_fault = run.beats.iter().any(|beat| run.fault_of(beat).is_some());
    let is_wrong = || run.goes_wrong() || run.explanation().anomaly.is_some();
    !has_fault && !has_mistake(run.scenario()) && !is_wrong()
}

#[cfg(test)]
mod tests {
    use coordinator_core::scenario::entry;

    use super::*;

    #[test]
    fn only_a_run_without_a_fault_or_a_mistake_opens_the_map() {
        let opens =
            |id| opens_by_itself(&Run::of(&entry(id).expect("it is in the library").scenario()));
        assert!(["2pc-commit", "2pc-abort", "saga-events-completed"].into_iter().all(opens));
        assert!(!["2pc-lost-vote", "m18", "kv-no-locks", "kv-write-skew"].into_iter().any(opens));
    }
}
