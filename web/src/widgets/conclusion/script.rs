//! The remarks that qualify the outcome of a store's script.

use yew::prelude::*;

use super::{ConclusionProps, Offer, actions};
use crate::{platform::media::reduced_motion, run::opening};

/// Renders the warnings about the script, and the replay on one database if the anomaly does not
/// occur in it.
pub(super) fn remarks(ConclusionProps { run, dispatch, offer, .. }: &ConclusionProps) -> Html {
    let explanation = run.explanation();
    let replay = explanation.one_shard.as_ref().map(|replay| {
        let dispatch = dispatch.clone();
        let link = replay.link.clone();
        let onclick = move |event: MouseEvent| {
            actions::leave(&event);
            dispatch.dispatch(opening::action(&link, !reduced_motion()));
        };
        html! {
            <p class="conclusion-remark" role="note">
                { &replay.sentence }
                if *offer == Offer::Everything {
                    { " " }<button type="button" class="plain" {onclick}>{ "Open on one database" }</button>
                }
            </p>
        }
    });

    html! {
        <>
            { replay }
            for warning in &explanation.warnings {
                <p class="conclusion-remark" role="note">{ &warning.sentence }</p>
            }
        </>
    }
}
