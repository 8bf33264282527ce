//! The presentation screen: Play's widgets, large enough for a room.

use yew::prelude::*;

use crate::{
    run::{
        model::{at_cursor::AtCursor, headline},
        store::{Dispatch, State},
    },
    widgets::{
        conclusion::{Conclusion, Offer},
        controls::{live_line::live_line, scrubber::Scrubber, transport::buttons},
        counters::StageCounters,
        menu::ActionMenu,
        presentation::{Presentation, Progress},
        scene::{Place, scene},
        twins::{self, Pair},
    },
};

/// The properties of [`Present`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PresentProps {
    /// The application state.
    pub(crate) state: UseReducerHandle<State>,
}

/// Renders the presentation screen.
#[component]
pub(crate) fn Present(props: &PresentProps) -> Html {
    let state = &props.state;
    let dispatch = Dispatch::from(state.dispatcher());
    let (run, cursor) = (&state.run, state.cursor);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));
    // A presenter has usually seen the end already, so only the cursor tells what the audience knows.
    let is_over = cursor == run.end();

    // Only an author's own title is sure not to give the outcome away.
    let mut title = headline::setting(run);
    if (is_over && state.twin().is_none()) || !run.scenario().notes.title.is_empty() {
        title = format!("{title} · {}", run.heading());
    }

    html! {
        <Presentation {title} progress={Progress::of(state)} dispatch={dispatch.clone()}>
            <div class="present-run">
                { scene(state, &at, &dispatch, Place::Page) }
                if let Some((_, pair)) = state.twin() {
                    <style>{ twins::STYLE }</style>
                    <Pair twins={pair.clone()} run={run.clone()} dispatch={dispatch.clone()} />
                } else if is_over {
                    <Conclusion run={run.clone()} folded=true offer={Offer::Everything} dispatch={dispatch.clone()} />
                }
            </div>
            <div class="present-foot">
                <div class="transport-row" role="group" aria-label="Transport">
                    { buttons(state.is_playing(), (cursor == 0, is_over), &dispatch) }
                    <Scrubber run={run.clone()} {cursor} range={(0, run.end())} hides_future=true convention={state.view.convention} dispatch={dispatch.clone()} />
                </div>
                if run.capabilities().has_costs() {
                    <StageCounters at={at.clone()} convention={state.view.convention} acts={state.acts} />
                }
            </div>
            { live_line(&at, state.playback, state.notice.as_ref().map(|notice| &*notice.words)) }
            if let Some(request) = state.menu.clone() {
                <ActionMenu run={run.clone()} {cursor} {request} lacks_panels=true dispatch={dispatch.clone()} />
            }
        </Presentation>
    }
}
