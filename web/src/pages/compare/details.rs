//! The folded section *All measures*: the final results, and each run's faults.

use coordinator_engine::fault::Nature;
use coordinator_explain::compare::FaultFate;
use web_sys::Element;
use yew::prelude::*;

use super::{
    name_of,
    state::{Action, Pane, State},
    table::table,
};
use crate::{
    platform::focus,
    run::{
        model::labels,
        store::{Action as RunAction, Move},
    },
    widgets::controls::{
        icon::{Icon, icon},
        ordering::ordering,
    },
};

/// The maximum number of faults listed per run.
const MOST_FAULTS: usize = 12;

#[derive(PartialEq, Properties)]
pub(super) struct AllMeasuresProps {
    pub(super) state: UseReducerHandle<State>,
}

/// Renders the section. It is empty while it is folded, so that it does not slow playback down.
#[component]
pub(super) fn AllMeasures(AllMeasuresProps { state }: &AllMeasuresProps) -> Html {
    let section = use_node_ref();
    let is_open = use_state_eq(|| false);
    let ontoggle = {
        let section = section.clone();
        let is_open = is_open.setter();
        move |_| is_open.set(section.cast::<Element>().is_some_and(|it| it.has_attribute("open")))
    };
    use_effect_with((section.clone(), *is_open), |(section, is_open)| {
        if *is_open && let Some(section) = section.cast::<Element>() {
            section.scroll_into_view();
        }
    });

    let details = |(place, pane): (usize, &Pane)| {
        html! { <Details key={place} {place} pane={pane.clone()} dispatch={state.dispatcher()} /> }
    };

    html! {
        <details ref={section} class="all-measures" {ontoggle}>
            <summary id="all-measures">{ "All measures" }</summary>
            if *is_open {
                { table(state) }
                <div class="run-details">{ for state.panes.iter().enumerate().map(details) }</div>
            }
        </details>
    }
}

#[derive(PartialEq, Properties)]
struct DetailsProps {
    /// The index of the run.
    place: usize,
    pane: Pane,
    dispatch: UseReducerDispatcher<State>,
}

impl DetailsProps {
    /// Returns a click handler that moves to a cursor of this run, and scrolls back to the panes.
    fn seek(&self, cursor: u32) -> Callback<MouseEvent> {
        let place = self.place;
        let dispatch = self.dispatch.clone();
        Callback::from(move |_| {
            dispatch.dispatch(Action::In(place, RunAction::Move(Move::Seek(cursor))));
            focus::show_first(".panes");
        })
    }
}

/// Renders the details of one run.
#[component]
fn Details(props: &DetailsProps) -> Html {
    let state = &props.pane.state;
    let name = name_of(&props.pane);

    html! {
        <div role="group" aria-label={format!("Details of {name}")}>
            <header><h3>{ name }</h3><a href={state.address()}>{ "Open in Play" }</a></header>
            { faults(props) }
        </div>
    }
}

/// The nature of a fault, its fate in a run, and its description.
type Entry<'a> = (Nature, &'a FaultFate, &'a str);

/// Lists each fault with a link to its step, or the reason that it does not occur in this run.
fn faults(props: &DetailsProps) -> Html {
    let pane = &props.pane;
    let trace = &pane.state.run.trace;
    let fault = |(_, fate, words): Entry<'_>| match fate {
        FaultFate::Absent(why) => html! {
            <span><strong>{ "Skipped: " }</strong>{ format!("the fault “{words}” does not occur in this run, because {why}.") }</span>
        },
        FaultFate::Happens(step) => {
            let cursor = step + 1;
            html! {
                <span>
                    { labels::capitalized(words) }{ ". " }
                    <button type="button" class="plain" onclick={props.seek(cursor)}>
                        { format!("Show step {cursor} (tick {})", trace.at(cursor).0) }
                    </button>
                </span>
            }
        }
    };

    let entries = pane.under.faults.iter().zip(&*pane.fates);
    let (order, faults): (Vec<_>, Vec<_>) = entries
        .map(|(fault, fate)| (fault.nature, fate, fault.words.as_str()))
        .partition(|(nature, ..)| *nature == Nature::Order);
    let glyph = |entry: &Entry<'_>| match entry {
        (_, FaultFate::Absent(_), _) => Icon::Warning,
        (Nature::Order, ..) => Icon::On,
        _ => Icon::Bolt,
    };

    let listed = |these: &[Entry<'_>]| {
        html! {
            <ul>
                for (nth, it) in these.iter().take(MOST_FAULTS).enumerate() {
                    <li key={nth} class={classes!(matches!(it.1, FaultFate::Absent(_)).then_some("is-absent"))}>
                        { icon(glyph(it)) }
                        { fault(*it) }
                    </li>
                }
                if let Some(more @ 1..) = these.len().checked_sub(MOST_FAULTS) {
                    <li>{ format!("and {more} more") }</li>
                }
            </ul>
        }
    };

    html! {
        if !pane.fates.is_empty() {
            <div class="faults">
                if !faults.is_empty() {
                    { listed(&faults) }
                }
                { ordering(order.len(), listed(&order)) }
            </div>
        }
    }
}
