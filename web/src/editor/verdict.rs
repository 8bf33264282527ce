//! The headline of a check's result, and how it relates to the run on screen.

use std::rc::Rc;

use coordinator_engine::{analysis::verdict::Verdict, explore::Scope};
use coordinator_explain::report::PropertyResult;
use coordinator_worker::messages::{self, Checked};
use yew::prelude::*;

use crate::{
    run::model::run::Run,
    widgets::{
        controls::icon::{Icon, icon},
        verdict_table::{PASSED, UNSETTLED, claims, explanation, headline_style},
    },
};

/// The description of a check, shown until there is a result.
pub(crate) const ABOUT: &str = "The check tries every order of events and every vote, with crashes, restarts, \
    lost and duplicated messages, partitions and early timeouts. A run that violates a property opens in the player.";

#[derive(PartialEq, Properties)]
pub(crate) struct HeadlineProps {
    /// The run on screen, if it belongs to the checked program.
    pub(crate) run: Option<Rc<Run>>,
    /// The button that shows the run that was found.
    pub(crate) show: Option<Html>,
    pub(crate) checked: Checked,
    /// Whether the run on screen is the one that was sent with the check.
    pub(crate) is_same_run: bool,
}

/// The headline. It is never green while the run on screen violates a property.
#[component]
pub(crate) fn Headline(props: &HeadlineProps) -> Html {
    let HeadlineProps { run, show, checked, is_same_run } = props;
    let of_run =
        use_memo(run.clone(), |run| run.as_ref().map(|it| Verdict::at(&it.trace, it.end())));
    let style = headline_style(checked);
    let is_pass = style == PASSED || checked.verdict == Some(messages::Verdict::Pass);
    let violated = match &*of_run {
        Some(verdict) if is_pass => verdict.violated(),
        _ => None,
    };
    let (class, shape) = if violated.is_some() { UNSETTLED } else { style };

    html! {
        <>
            { answer(class, shape, &checked.headline(), show.clone()) }
            { claims(&checked.report.claims) }
            if let Some(property) = violated {
                <p class="told">
                    { format!("The current run violates “{}” ({}). {}", property.name, property.id,
                        why_unreported(checked, property.id, *is_same_run)) }
                </p>
            }
            if let Some(why) = explanation(checked) {
                <p>{ why }</p>
            }
            if checked.scope == Scope::Single {
                <p class="about">
                    { "This was a single search, with only the faults that you chose. For the full check, press Check." }
                </p>
            }
        </>
    }
}

/// Renders the first line of a result, with an optional action.
pub(crate) fn answer(class: &'static str, shape: Icon, words: &str, action: Option<Html>) -> Html {
    html! { <p class={classes!("answer", class)}>{ icon(shape) }<strong>{ words }</strong>{ action }</p> }
}

/// Explains why a check did not report a property that the run on screen violates.
fn why_unreported(checked: &Checked, id: &str, is_same_run: bool) -> &'static str {
    let holds =
        checked.properties.iter().any(|it| it.id == id && it.result == PropertyResult::Holds);
    match (holds, is_same_run) {
        (false, _) => "This search does not cover that property.",
        (true, false) => "The run has changed since this check. Check again to include it.",
        (true, true) => "The run is outside the bounds or the assumptions of this check.",
    }
}
