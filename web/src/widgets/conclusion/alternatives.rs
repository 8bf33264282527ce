//! The results of a store's run at the other isolation levels.

use coordinator_explain::story::{Alternative, Alternatives, Ending};
use coordinator_protocols::protocol::Level;
use yew::prelude::*;

use super::{ConclusionProps, Look, Offer, actions};
use crate::{platform::page, run::model::run::Run};

/// Renders a link to each replay, and the meaning of the levels.
pub(super) fn section(props: &ConclusionProps, all: &Alternatives) -> Html {
    let own = Level::of(&props.run.trace.setup);
    let mut levels: Vec<Level> =
        all.rows.iter().filter_map(Alternative::level).chain(own).collect();
    levels.sort_unstable();

    let has_locking_reads = all.rows.iter().any(|row| row.level().is_none());
    let shards = props.run.trace.setup.participants;

    let list = |heading: &str, rows: &[Alternative]| {
        html! {
            <>
                <b>{ heading.to_owned() }</b>
                <ul class="conclusion-levels">
                    for alternative in rows { <li>{ row(props, alternative) }</li> }
                </ul>
            </>
        }
    };

    html! {
        <div class="conclusion-fix">
            for (heading, rows) in all.groups() { { list(heading, rows) } }
            <details class="conclusion-meanings">
                <summary>{ "What do these mean?" }</summary>
                for level in levels { <p><b>{ level.name_with(shards) }{ ". " }</b>{ level.about() }</p> }
                if has_locking_reads {
                    <p><b>{ "FOR UPDATE. " }</b>{ LOCKING_READ }</p>
                }
                <p>{ "Each row replays this order of statements. Another order may end differently." }</p>
            </details>
        </div>
    }
}

const LOCKING_READ: &str = "A read locks its row, as a write would. The level stays the same.";

fn row(
    ConclusionProps { run, dispatch, offer, .. }: &ConclusionProps,
    alternative: &Alternative,
) -> Html {
    let is_here = *offer == Offer::Everything;
    let (dispatch, scenario) = (dispatch.clone(), alternative.scenario().clone());
    let onclick = move |event: MouseEvent| {
        if is_here && !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            actions::leave(&event);
            dispatch.dispatch(actions::open(scenario.clone()));
        }
    };

    let href = page::root() + &alternative.link;
    let title = alternative.level().map_or(LOCKING_READ, Level::about);
    html! {
        <a {href} {title} {onclick} target={(!is_here).then_some("_blank")}>
            <span>{ &alternative.name }</span>{ " " }
            <span class={classes!("tag", colour(run, alternative))}>{ &alternative.summary }</span>
        </a>
    }
}

/// Returns the class of a result. An abort that the original run's fault causes does not spoil a
/// fix.
fn colour(run: &Run, row: &Alternative) -> &'static str {
    let is_fine = row.is_fix || (row.result == Ending::Mixed && !row.needs_retry());
    let result = if is_fine { Ending::Committed } else { row.result };
    // In a run with an anomaly, only a fix is green.
    let is_luck = run.explanation().anomaly.is_some() && !row.is_fix && result == Ending::Committed;
    Look::of(run, if is_luck { Ending::Unknown } else { result }).class
}
