//! The presentation screen: a large network view with captions.

use yew::prelude::*;

use crate::{
    run::{
        model::{at_cursor::AtCursor, headline, run::Run},
        store::{Dispatch, Rules, State},
    },
    widgets::{
        conclusion::outcome,
        presentation::{Presentation, Progress},
        scene::{caption, summary},
        stage::Stage,
    },
};

/// The properties of [`Present`].
#[derive(Clone, PartialEq, Properties)]
pub struct PresentProps {
    /// The application state.
    pub state: UseReducerHandle<State>,
}

/// Renders the presentation screen.
#[component]
pub fn Present(props: &PresentProps) -> Html {
    let state = &props.state;
    let run = &state.run;
    let cursor = state.cursor;
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));

    let is_over = cursor == run.end();
    let anomaly = is_over.then(|| anomaly(run)).flatten();

    html! {
        <Presentation title={run.heading()} progress={Progress::of(state)} dispatch={Dispatch::from(state.dispatcher())}>
            <p class="present-setting">{ headline::setting(run) }</p>
            <div class="present-stage">
                <div>
                    <Stage at={at.clone()} playing={state.is_playing()} speed_percent={state.speed_percent()}
                        selection={state.selection} whole=true rules={Rules::read_only()} dispatch={Dispatch::Pane(Callback::noop())} />
                </div>
            </div>
            <div class="present-caption" role="status">
                { summary(&at) }
                { anomaly.clone().unwrap_or_else(|| caption(&at, state.playback)) }
                if is_over {
                    { outcome(run) }
                }
            </div>
        </Presentation>
    }
}

/// Renders the name of a store's anomaly, if the run has one. It replaces the last caption, which
/// would repeat the outcome.
fn anomaly(run: &Run) -> Option<Html> {
    let explanation = run.explanation();
    let allowed = explanation.allowed.as_deref().unwrap_or_default();
    let words = format!("{}. {allowed}", explanation.anomaly.as_ref()?);
    let authors_note = run.note_at(run.end());

    Some(html! {
        <div class="narration">
            <p class="now-words">{ words.trim_end() }</p>
            if !authors_note.is_empty() {
                <p class="caption">{ authors_note }</p>
            }
        </div>
    })
}
