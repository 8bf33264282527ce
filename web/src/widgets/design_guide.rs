//! The part of the Help dialog that explains the picture of a design's run.

use std::rc::Rc;

use yew::prelude::*;

use crate::{
    run::model::run::Run,
    widgets::{controls::footer::manual_link, space_time::legend},
};

#[derive(PartialEq, Properties)]
pub(crate) struct DesignGuideProps {
    pub(crate) run: Option<Rc<Run>>,
}

/// A component, so that playback does not lay out the legend again.
#[component]
pub(crate) fn DesignGuide(props: &DesignGuideProps) -> Html {
    html! {
        <>
            <h3>{ "Reading the picture" }</h3>
            <p>
                { "Each card is a role of the design, with its values. Blue means busy, grey crashed, and red that a \
                 value breaks a rule. A beat is a group of steps with one caption. The manual describes the " }
                { manual_link("designs", "language of designs") }{ "." }
            </p>
            <h3>{ "The crash map" }</h3>
            <p>
                { "The coloured bar shows the result of replaying this run with a crash after each step. It covers \
                 one order of events. The check in the Lab searches the other orders too." }
            </p>
            if let Some(run) = &props.run {
                { legend(Some(run)) }
            }
        </>
    }
}
