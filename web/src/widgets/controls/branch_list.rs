//! Shows the session's branches as a tree with thumbnails.

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use yew::prelude::*;

use super::branches::{BranchesProps, POPOVER};
use crate::run::{
    diagram::{Size, thumbnail::thumbnail},
    model::{branches::BranchName, history::Branch},
    store::Edit,
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("branch_list.css");
/// The size of a thumbnail, in CSS pixels.
const PICTURE: Size = Size { width: 112, height: 56 };
/// The maximum number of votes and faults listed per run.
const MOST_CHOICES: usize = 6;

/// Renders the tree of branches.
pub(crate) fn branch_list(props: &BranchesProps) -> Html {
    let BranchesProps { history, run, dispatch } = props;
    let item = |branch: &Branch| {
        let current = branch.id == history.current();
        let scenario = if current { run.scenario() } else { &branch.scenario };
        let onclick = {
            let (dispatch, id) = (dispatch.clone(), branch.id);
            Callback::from(move |_: MouseEvent| dispatch.dispatch(Edit::Switch(id)))
        };

        html! {
            <li key={branch.id} class={format!("depth-{}", history.depth(branch).min(5))}>
                <button type="button" popovertarget={POPOVER} popovertargetaction="hide"
                    aria-current={current.then_some("true")} {onclick}>
                    <BranchItem scenario={scenario.clone()} left_at={branch.left.map(|(_, cursor)| cursor)} />
                </button>
            </li>
        }
    };

    html! {
        <>
            <style>{ STYLE }</style>
            <h2>{ "Runs in this session" }</h2>
            <ul class="branches">{ for history.branches().iter().map(item) }</ul>
        </>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct BranchItemProps {
    scenario: Scenario,
    /// The step at which the branch forked.
    left_at: Option<u32>,
}

/// Renders a branch's title, interventions and thumbnail.
#[component]
fn BranchItem(props: &BranchItemProps) -> Html {
    let BranchItemProps { scenario, left_at } = props;
    let strokes = use_memo(scenario.clone(), |scenario| thumbnail(&simulate(scenario), PICTURE));
    let BranchName { title, choices } = BranchName::of(scenario);
    let Size { width, height } = PICTURE;
    html! {
        <>
            <svg class="thumbnail" width={width.to_string()} height={height.to_string()} aria-hidden="true">
                { for strokes.iter().map(|(kind, d)| html! { <path class={*kind} d={d.clone()} /> }) }
            </svg>
            <span>
                <strong>{ title }</strong>
                { for choices.iter().take(MOST_CHOICES).map(|choice| html! { <span class="choice">{ choice }</span> }) }
                if let Some(more @ 1..) = choices.len().checked_sub(MOST_CHOICES) {
                    <span>{ format!("and {more} more") }</span>
                }
                if let Some(cursor) = left_at {
                    <small>{ format!("Branches off at step {cursor}") }</small>
                }
            </span>
        </>
    }
}
