//! Background work: updates the URL, saves recent runs, and opens dropped or pasted runs.

use yew::prelude::*;

use crate::{
    hooks::{
        use_address::use_address,
        use_kept_visit::{use_kept_history, use_kept_matrix},
        use_recent_runs::use_recent_runs,
        use_remembered_details::use_remembered_details,
        use_twins::use_asked_twin,
    },
    pages::check::CheckProps,
    routes::Screen,
    run::{
        model::search_state::Stage,
        store::{Acts, Dispatch, ViewChange},
    },
    widgets::controls::import::DropTarget,
};

/// CSS that marks Play's link to Check, and its tab, while a search is running.
const RUNNING: &str = r#"a[data-screen="Check"]::after { content: " (running)"; font-weight: 400; }
    #tab-safety::after { content: " …" / ""; }"#;

/// The properties of [`Unseen`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct UnseenProps {
    /// Check's properties, reused so that the first load needs only one properties type.
    pub(crate) page: CheckProps,
    /// The initial URL fragment, including the `#`.
    pub(crate) opened_by: AttrValue,
}

/// Renders nothing, except during a drag over the page or a background search.
#[component]
pub(crate) fn Unseen(props: &UnseenProps) -> Html {
    let CheckProps { state, check, table, worker, .. } = &props.page;
    let dispatch = Dispatch::from(state.dispatcher());
    {
        // This effect must run before `use_address` reads the URL, which may name another run by
        // now.
        let dispatch = dispatch.clone();
        use_effect_with((), move |()| dispatch.dispatch(ViewChange::Enable(Acts::ALL)));
    }

    use_address(state, &props.opened_by);
    use_remembered_details(crate::platform::keys::PLAY_DETAILS, state.view.panel, &dispatch);
    let is_taken_up = use_kept_history(state);
    let line = (state.opened, state.history.current());
    use_recent_runs(&state.run, is_taken_up.then_some(line));
    use_kept_matrix(table);
    use_asked_twin(state);

    let searches = matches!(check.state.stage, Stage::Running(_)) || table.table.running;
    html! {
        <>
            if searches && state.screen.section() != Screen::Check {
                <style>{ RUNNING }</style>
            }
            <DropTarget {dispatch} worker={worker.clone()} />
        </>
    }
}
