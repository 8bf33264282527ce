//! The run in the Lab: its story or another drawing, its conclusion and its crash map.

use coordinator_explain::story::SourceMark;
use yew::prelude::*;

use super::frame::{Player, tabs};
use crate::{
    hooks::use_crash_map::MapSource,
    platform::{keys, storage},
    run::store::{Dispatch, State, ViewChange},
    widgets::{
        causal_past::{self, PastOf},
        conclusion::{Conclusion, Offer},
        counters::Counters,
        crash_map::CrashMapBar,
        scene::{Place, caption, overlays, scene},
        space_time::{Sheet, SpaceTime},
    },
};

const DIAGRAM: &str = "diagram";

/// The way to compute a run's crash maps.
#[derive(Clone, Default, PartialEq)]
pub(crate) enum Maps {
    /// The run cannot be replayed with other faults, or the page has no room for a map.
    #[default]
    None,
    Worker,
    Runner(MapSource),
}

#[derive(PartialEq, Properties)]
pub(crate) struct RunViewProps {
    pub(crate) player: Player,
    #[prop_or_default]
    pub(crate) maps: Maps,
    /// Shows a line in the editor, if the run is of the source there.
    #[prop_or_default]
    pub(crate) on_line: Option<Callback<u32>>,
    /// Additional tabs: the name of each, whether it is selected, and its action.
    #[prop_or_default]
    pub(crate) more: Vec<(String, bool, Callback<MouseEvent>)>,
    /// The drawing for the selected additional tab.
    #[prop_or_default]
    pub(crate) other: Option<Html>,
    /// Called when the user returns to the story or the sequence diagram.
    #[prop_or_default]
    pub(crate) on_return: Callback<()>,
    /// Whether the page already states the outcome, so that the run needs no conclusion.
    #[prop_or_default]
    pub(crate) is_explained: bool,
    /// A note that replaces the counters, such as the rule that the run breaks.
    #[prop_or_default]
    pub(crate) note: Option<Html>,
    /// Content at the end of the row of tabs.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// Renders a run.
#[component]
pub(crate) fn RunView(props: &RunViewProps) -> Html {
    let Player { state, at, dispatch } = &props.player;
    let is_chosen =
        use_state_eq(|| storage::read(keys::LAB_DETAILS).is_some_and(|it| it == DIAGRAM));
    let is_diagram = *is_chosen || state.past_of.is_some();

    let tab = |name, diagram: bool| {
        let (setter, on_return, dispatch) =
            (is_chosen.setter(), props.on_return.clone(), dispatch.clone());
        let onclick = Callback::from(move |_| {
            storage::keep(keys::LAB_DETAILS, if diagram { DIAGRAM } else { "story" });
            setter.set(diagram);
            on_return.emit(());
            if !diagram {
                dispatch.dispatch(ViewChange::ShowPast(None));
            }
        });
        (name, props.other.is_none() && is_diagram == diagram, onclick)
    };

    let mut all = vec![tab("Story", false), tab("Messages", true)];
    all.extend(
        props
            .more
            .iter()
            .map(|(name, is_selected, onclick)| (&**name, *is_selected, onclick.clone())),
    );

    let source = if let Maps::Runner(source) = &props.maps { Some(source.clone()) } else { None };
    let is_wrong = state.run.goes_wrong();
    html! {
        <>
            <div class="run-head">
                { tabs("Diagram", &all) }
                if let Some(note) = props.note.clone() {
                    { note }
                } else if state.run.capabilities().has_costs() {
                    <Counters at={at.clone()} convention={state.view.convention} />
                }
                { props.children.clone() }
            </div>
            <div class="run-body">
                if state.shows_outcome() && props.other.is_none() && !props.is_explained {
                    <Conclusion run={state.run.clone()} folded={!is_wrong || state.run.is_design()} on_line={props.on_line.clone()}
                        offer={if is_wrong { Offer::Replay } else { Offer::Nothing }} dispatch={dispatch.clone()} />
                }
                <div class="run-drawing">
                    if let Some(other) = props.other.clone() {
                        { other }
                    } else if is_diagram {
                        { diagram(state, None, dispatch) }
                    } else {
                        { scene(state, at, dispatch, Place::Page) }
                    }
                    if props.other.is_some() || is_diagram {
                        { caption(at, state.playback) }
                        { overlays(state, dispatch) }
                    }
                </div>
            </div>
            if props.maps != Maps::None {
                <div class="crash-map"><CrashMapBar run={state.run.clone()} {source} dispatch={dispatch.clone()} /></div>
            }
        </>
    }
}

/// Returns the annotations for the editor and the line to open, once a run has gone wrong.
pub(crate) fn source_marks(state: &State) -> (Vec<SourceMark>, Option<u32>) {
    if !(state.shows_outcome() && state.run.goes_wrong()) {
        return (Vec::new(), None);
    }
    let explanation = state.run.explanation();
    (explanation.marks.clone(), explanation.focus().and_then(|cause| cause.line))
}

/// Returns whether to highlight the line that ran last. At the end of a run that went wrong, that
/// line is rarely the cause, and would draw the eye away from it.
pub(crate) fn follows_lines(state: &State) -> bool {
    !(state.shows_outcome() && state.run.goes_wrong() && state.cursor >= state.run.conclusion())
}

/// Renders a sequence diagram with its header and overlay.
pub(crate) fn diagram(
    state: &State,
    extra: Option<(Html, Callback<Sheet, Html>)>,
    dispatch: &Dispatch,
) -> Html {
    let past = PastOf::shown(state);
    let (head, over) = extra.unzip();
    html! {
        <section class="diagram-zone" aria-label="Sequence diagram">
            { head }
            if let Some(past) = &past {
                { causal_past::words(past, dispatch) }
            }
            <SpaceTime run={state.run.clone()} cursor={state.cursor} selection={state.selection}
                over={past.as_ref().map(causal_past::over).or(over)} dispatch={dispatch.clone()} />
        </section>
    }
}
