//! The link from a design's run to its source.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use yew::prelude::*;

use crate::{routes, run::model::run::Run};

#[derive(PartialEq, Properties)]
pub(crate) struct DesignLinkProps {
    pub(crate) run: Rc<Run>,
    #[prop_or_default]
    pub(crate) target: Option<&'static str>,
}

/// A component, so that playback does not encode the source again.
#[component]
pub(crate) fn DesignLink(DesignLinkProps { run, target }: &DesignLinkProps) -> Html {
    let link = Link { cursor: Some(run.conclusion()), ..Link::new(run.scenario().clone()) };
    html! { <a href={routes::design::of_run(&link)} target={*target}>{ "Edit in the Lab" }</a> }
}
