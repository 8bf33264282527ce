//! Shows the user's run above the model answer's run and marks their first difference.

use coordinator_engine::fault::Nature;
use coordinator_explain::compare::Parting;
use yew::prelude::*;

use super::{
    Store,
    model_run::ModelRun,
    state::{Action, Drawing, State},
};
use crate::{
    editor::{on, run_view::diagram},
    run::{
        model::labels,
        store::{Action as RunAction, Dispatch, Move, Selection},
    },
    widgets::{
        controls::icon::{Icon, icon},
        parting,
        space_time::{Sheet, SpaceTime, just_now},
    },
};

/// Returns the label of the control that shows the model answer's run. Returns `None` if there is
/// no model, or if the run succeeds without faults and needs no comparison.
pub(super) fn control_name(state: &State) -> Option<String> {
    let run = &state.run.run;
    let has_faults =
        run.scenario().interventions.iter().any(|it| it.fault.nature() != Nature::Order);
    let name = if let Drawing::WithModel(both) = &state.drawing {
        both.name
    } else if let Some(model) = state.model()
        && (has_faults || run.goes_wrong())
    {
        model.name
    } else {
        return None;
    };
    let same = if has_faults { "faults" } else { "votes" };
    Some(format!("Run {name} with the same {same}"))
}

/// Renders the user's run.
pub(super) fn own(state: &Store, both: &ModelRun, dispatch: &Dispatch) -> Html {
    diagram(&state.run, Some((parted(state, "yours", both, 0), over(both, 0))), dispatch)
}

/// Renders the model answer's run, which is read-only.
pub(super) fn model(state: &Store) -> Html {
    let Drawing::WithModel(both) = &state.drawing else { return html! {} };
    let dispatch = {
        let dispatch = state.dispatcher();
        Dispatch::Pane(Callback::from(move |action: RunAction| {
            if let RunAction::Move(Move::Seek(cursor)) = action {
                dispatch.dispatch(Action::SeekModel(cursor));
            }
        }))
    };

    let name = both.name;
    html! {
        <section class="diagram-zone" aria-label={format!("The same run with {name}")}>
            { parted(state, name, both, 1) }
            for (nth, (fault, why)) in both.absent.iter().enumerate() {
                <p class="absent" key={nth}>
                    { icon(Icon::Warning) }
                    <span>{ format!("The fault “{fault}” was skipped when running {name}, because {why}.") }</span>
                </p>
            }
            <SpaceTime run={both.run.clone()} cursor={both.cursors[1]} selection={Selection::None}
                over={over(both, 1)} {dispatch} />
        </section>
    }
}

/// Renders one run's behaviour at the first difference, and its outcome.
fn parted(state: &Store, name: &str, both: &ModelRun, place: usize) -> Html {
    let name = html! { <strong>{ labels::capitalized(name) }{ ": " }</strong> };
    let Some(parted) = &both.parted else {
        return html! { <p class="parting">{ name }{ "Every process behaves the same way in both runs." }</p> };
    };

    let Parting { cursor, sentence } = &parted[place];
    let run = [&state.run.run, &both.run][place];
    let outcome = format!("In the end: {}", run.explanation().outcome);
    let onclick = on(state, Action::ShowParting);
    let is_seen = both.cursors[place] >= *cursor;
    parting::button(html! { <>{ name }{ sentence }</> }, outcome, is_seen, onclick)
}

/// Marks the first difference in a diagram.
fn over(both: &ModelRun, place: usize) -> Callback<Sheet, Html> {
    let cursor = both.cursors[place];
    let parted = both.parted.as_ref().map(|parted| parted[place].cursor);
    Callback::from(move |Sheet { picture, .. }: Sheet| {
        html! {
            <>
                if let Some(parted) = parted {
                    <div class="st-parting" style={format!("transform:translateX({}px)", picture.columns.x(parted))} />
                }
                { just_now(&picture, cursor) }
            </>
        }
    })
}
