//! Displays the run that a search found, with its faults and events.

use std::rc::Rc;

use coordinator_engine::{
    explore::Scope,
    fault::Nature,
    scenario::{Link, Scenario},
};
use coordinator_explain::report::SearchReport;
use coordinator_protocols::num::bounded;
use coordinator_worker::messages::Checked;
use yew::prelude::*;

use crate::{
    hooks::{use_address, use_search::SearchHandle},
    platform::{clipboard, media::reduced_motion},
    routes::Screen,
    run::{
        model::run::Run,
        opening,
        store::{Action, Dispatch, Edit, Move, ViewChange},
    },
    widgets::{
        conclusion::Conclusion, controls::ordering::ordering, panels::event_list::EventList,
        verdict_table::explanation,
    },
};

/// Renders the run found, with its explanation, faults and events. The verdict `table` precedes the
/// events, which would otherwise push it off a small screen.
pub(super) fn witness(
    search: &SearchHandle,
    checked: &Checked,
    link: &str,
    table: Html,
    dispatch: &Dispatch,
) -> Html {
    let found = &checked.report;
    // An unbounded or full check cannot skip a counterexample.
    let is_unbounded =
        search.state.searched.as_ref().is_some_and(|(_, settings)| settings.budget.unbounded);
    let another = (!found.faults.is_empty() && !is_unbounded && checked.scope == Scope::Single)
        .then(|| {
            let search = search.clone();
            Callback::from(move |_: MouseEvent| search.another())
        });

    let (order, faults): (Vec<&String>, Vec<&String>) =
        found.faults.iter().partition(|fault| found.ordering.contains(fault));
    let listed = |items: &[&String], name: &'static str| {
        html! {
            <ol class="found-faults" aria-label={name}>
                { for items.iter().map(|fault| html! { <li>{ *fault }</li> }) }
            </ol>
        }
    };

    html! {
        <div class="found-run">
            <div class="found-words">
                { cause_and_actions(link, Some(found), another, dispatch) }
                if let Some(why) = explanation(checked) {
                    <p class="about">{ why }</p>
                }
                if faults.is_empty() {
                    <p class="about">{ "This run needs no injected faults." }</p>
                } else {
                    { listed(&faults, "Faults") }
                }
                { ordering(order.len(), listed(&order, "Order of events")) }
                { table }
            </div>
            <FoundEvents link={AttrValue::from(link.to_owned())} dispatch={dispatch.clone()} />
        </div>
    }
}

/// Renders only the outcome and the cause of a run, with buttons to play and share it.
pub(super) fn example(link: &str, dispatch: &Dispatch) -> Html {
    html! { <div class="found-words">{ cause_and_actions(link, None, None, dispatch) }</div> }
}

/// Renders the cause of a run and its buttons. `another` searches for a different run.
fn cause_and_actions(
    link: &str,
    report: Option<&SearchReport>,
    another: Option<Callback<MouseEvent>>,
    dispatch: &Dispatch,
) -> Html {
    html! {
        <>
            <FoundCause link={AttrValue::from(link.to_owned())} report={report.cloned()} dispatch={dispatch.clone()} />
            <div class="actions">
                <button type="button" class="primary" onclick={open_in_play(link, dispatch)}>
                    { "Open in Play" }
                </button>
                if let Some(onclick) = another {
                    <button type="button" {onclick} title="Find a run whose last fault occurs at a different point">
                        { "Find another" }
                    </button>
                }
                <button type="button" onclick={copy_link(link, dispatch)}>{ "Copy link" }</button>
            </div>
        </>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct FoundEventsProps {
    link: AttrValue,
    dispatch: Dispatch,
}

#[derive(Clone, PartialEq, Properties)]
struct FoundCauseProps {
    link: AttrValue,
    /// The search that found the run, whose goal may name the violation to explain.
    report: Option<SearchReport>,
    dispatch: Dispatch,
}

/// Explains how a run ends. Each statement opens the run at its step.
#[component]
fn FoundCause(props: &FoundCauseProps) -> Html {
    let found = use_memo((props.link.clone(), props.report.clone()), |(link, report)| {
        let run = Run::of(&crate::routes::link::parse(link).ok()?.scenario);
        if let Some(report) = report {
            run.explain(&report.asked_properties(run.scenario()));
        }
        Some(Rc::new(run))
    });
    let Some(run) = (*found).clone() else { return html! {} };

    let scenario = run.scenario().clone();
    let dispatch = props.dispatch.clone();
    let open = Callback::from(move |action| {
        if let Action::Move(Move::Seek(cursor)) = action {
            open_at(&scenario, cursor, &dispatch);
        }
    });
    html! { <Conclusion {run} dispatch={Dispatch::Pane(open)} /> }
}

/// Lists a run's events. A click or Enter opens the run at that event.
#[component]
fn FoundEvents(props: &FoundEventsProps) -> Html {
    let found = use_memo(props.link.clone(), |link| {
        let link = crate::routes::link::parse(link).ok()?;
        Some((Rc::new(Run::of(&link.scenario)), link.cursor))
    });

    let cursor = use_state_eq(|| None::<u32>);
    {
        // Reset the cursor, because the same step number is a different event in another run.
        let cursor = cursor.setter();
        use_effect_with(props.link.clone(), move |_| cursor.set(None));
    }

    let Some((run, shown)) = &*found else {
        return html! {};
    };
    let at = cursor.unwrap_or_else(|| shown.unwrap_or_else(|| after_last_fault(run)));

    let open = {
        let (scenario, dispatch) = (run.scenario().clone(), props.dispatch.clone());
        Callback::from(move |cursor| open_at(&scenario, cursor, &dispatch))
    };
    let act = {
        let (open, cursor, end) = (open.clone(), cursor.setter(), run.end());
        Callback::from(move |action| match action {
            Action::Move(Move::Seek(cursor)) => open.emit(cursor),
            Action::Move(Move::StepBack) => cursor.set(Some(at.saturating_sub(1).max(1))),
            Action::Move(Move::StepOn) => cursor.set(Some((at + 1).min(end))),
            _ => {}
        })
    };

    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Enter" {
            event.prevent_default();
            open.emit(at);
        }
    });

    html! {
        <section class="found-events" {onkeydown}>
            <h3>{ "Events in this run" }</h3>
            <p class="about">{ "Select an event to open the run at that point." }</p>
            <EventList run={run.clone()} cursor={at} dispatch={Dispatch::Pane(act)} />
        </section>
    }
}

/// Returns the cursor after the last fault, or the end of a failure-free run.
fn after_last_fault(run: &Run) -> u32 {
    let is_fault = |place: u16| {
        let kind = run.scenario().interventions[usize::from(place)].fault.kind();
        kind.info().nature != Nature::Order
    };
    let last = run.trace.steps.iter().rposition(|step| step.intervention.is_some_and(is_fault));
    last.map_or_else(|| run.end(), |step| bounded::<u32>(step) + 1)
}

fn open_at(scenario: &Scenario, cursor: u32, dispatch: &Dispatch) {
    let link = Link { cursor: Some(cursor), ..Link::new(scenario.clone()) };
    dispatch.dispatch(ViewChange::Go(Screen::Play));
    dispatch.dispatch(Edit::Open { link: Box::new(link), play: false });
}

/// Returns a callback that copies a run's link and shows a notice.
fn copy_link(link: &str, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let address = use_address::of_link(link);
    let dispatch = dispatch.clone();
    Callback::from(move |_| {
        let dispatch = dispatch.clone();
        let on_copied = Callback::from(move |copied| {
            let words = if copied {
                "Copied a link to this run."
            } else {
                "The browser blocked clipboard access. Open the run in Play and copy the URL from the address bar."
            };
            dispatch.dispatch(ViewChange::Say(words.into()));
        });
        clipboard::copy(&address, on_copied);
    })
}

/// Opens a run that was found, and plays it.
pub(crate) fn open_in_play(link: &str, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let link = link.to_owned();
    play(dispatch).reform(move |_| link.clone())
}

/// Returns a callback that opens a link in Play and starts the run.
pub(super) fn play(dispatch: &Dispatch) -> Callback<String> {
    let dispatch = dispatch.clone();
    Callback::from(move |link: String| {
        dispatch.dispatch(ViewChange::Go(Screen::Play));
        dispatch.dispatch(opening::action(&link, !reduced_motion()));
    })
}
