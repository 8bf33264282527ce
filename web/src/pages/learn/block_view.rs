//! Selects the component for a block, and shows whether its exercise is done.

use std::rc::Rc;

use coordinator_learn::{blocks::Block, progress::Grade};
use yew::prelude::*;

use super::{
    break_it::BreakIt, compare::CompareRows, figure::LiveFigure, fix::FixIt, hunt::HuntDown,
    predict::Prediction, prove::ProveIt, use_progress::use_progress,
};
use crate::platform::progress;

/// The properties of a [`BlockView`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct BlockViewProps {
    /// What it asks.
    pub(crate) block: Rc<Block>,
    /// Its name on the page.
    pub(crate) id: AttrValue,
    /// The heading of an exercise.
    pub(crate) title: Option<AttrValue>,
    /// Whether this is the first figure of a task.
    pub(crate) is_opening: bool,
    /// What stood in its place: HTML that this project's build has made.
    pub(crate) as_it_came: AttrValue,
}

/// A block.
#[component]
pub(crate) fn BlockView(props: &BlockViewProps) -> Html {
    let BlockViewProps { block, id, title, is_opening, as_it_came } = props.clone();
    let grade = use_progress().unwrap_or_default().grade(&progress::name_of(&id));
    let inside = match &*block {
        Block::Run(figure) => {
            html! { <LiveFigure figure={figure.clone()} {is_opening} {as_it_came} /> }
        }
        Block::Predict(predict) => html! { <Prediction predict={predict.clone()} {id} /> },
        Block::Break(task) => html! { <BreakIt task={task.clone()} {id} /> },
        Block::Fix(fix) => html! { <FixIt fix={fix.clone()} {id} /> },
        Block::Prove(prove) => html! { <ProveIt prove={prove.clone()} {id} /> },
        Block::Hunt(hunt) => html! { <HuntDown hunt={hunt.clone()} {id} /> },
        Block::Compare(compare) => html! { <CompareRows compare={compare.clone()} /> },
        // It is written elsewhere: the page says how it is judged.
        Block::Write(_) => Html::from_html_unchecked(format!("<div>{as_it_came}</div>").into()),
    };
    html! {
        <>
            if let Some(title) = title {
                <p class="exercise-title">
                    { title }
                    if grade == Grade::Done {
                        <span class="is-done">{ "✓ Done" }</span>
                    } else if grade == Grade::Wrong {
                        <span class="is-wrong">{ "✗ To retry" }</span>
                    }
                </p>
            }
            { inside }
        </>
    }
}

/// Something that cannot be shown, which the build should have refused.
pub(super) fn broken(why: &str) -> Html {
    html! { <p role="alert">{ format!("This part of the page failed to load: {why}") }</p> }
}
