//! One card per process, showing its state, pending actions and log.

use std::{collections::VecDeque, rc::Rc};

use coordinator_engine::{
    event::{Event, Planned},
    snapshot::{ProcessView, RecordView, Rival},
};
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId};
use yew::prelude::*;

use crate::{
    run::{
        model::{at_cursor::AtCursor, labels, run::Run},
        store::{Dispatch, Selection, ViewChange},
    },
    widgets::controls::{
        icon::{Icon, icon},
        term::term,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("node_cards/card.css");

/// Renders one card per process.
pub(crate) fn node_cards(at: &AtCursor, selection: Selection, dispatch: &Dispatch) -> Html {
    let AtCursor { run, cursor, snapshot, .. } = at;
    let blocked = at.blocked();
    let views = run.trace.setup.ids().zip(&snapshot.processes);

    html! {
        <>
            <ul class="cards">
                for (id, view) in views {
                    <NodeCard
                        key={id.0}
                        run={run.clone()}
                        {id}
                        view={view.clone()}
                        lost={lost(run, *cursor, id, view)}
                        blocked={blocked.contains(id)}
                        selected={selection == Selection::Process(id)}
                        dispatch={dispatch.clone()}
                    />
                }
            </ul>
            <style>{ STYLE }</style>
        </>
    }
}

/// The state that a crashed process lost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Lost {
    records: Vec<RecordView>,
    /// The effects that were pending.
    plan: VecDeque<Planned>,
}

/// Returns the state that a process lost in its latest crash, if it is down.
fn lost(run: &Run, cursor: u32, id: ProcessId, view: &ProcessView) -> Lost {
    if view.up {
        return Lost::default();
    }

    let is_crash =
        |event: &Event| matches!(event, Event::Crashed { process, .. } if *process == id);
    let last_crash = (0..cursor).rfind(|step| run.trace.events_of(*step).iter().any(is_crash));
    let Some(step) = last_crash else {
        return Lost::default();
    };

    let Some(before) = run.trace.snapshot(step).processes.into_iter().nth(id.index()) else {
        return Lost::default();
    };
    let records = before.log.into_iter().filter(|record| !record.stable).collect();
    Lost { records, plan: before.plan }
}

#[derive(Clone, PartialEq, Properties)]
struct NodeCardProps {
    run: Rc<Run>,
    id: ProcessId,
    view: ProcessView,
    lost: Lost,
    blocked: bool,
    selected: bool,
    dispatch: Dispatch,
}

#[component]
fn NodeCard(props: &NodeCardProps) -> Html {
    let NodeCardProps { run, id, view, lost, blocked, selected, dispatch } = props;
    let setup = &run.trace.setup;
    let process = &setup.processes[id.index()];

    let onclick = {
        let (dispatch, id) = (dispatch.clone(), *id);
        let wanted = if *selected { Selection::None } else { Selection::Process(id) };
        Callback::from(move |_| dispatch.dispatch(ViewChange::Select(wanted)))
    };
    let class = classes!(
        "card",
        (!view.up).then_some("down"),
        selected.then_some("selected"),
        blocked.then_some("blocked"),
    );

    let outcome_status = labels::outcome_status(
        setup,
        *id,
        view.status.outcome_status,
        run.scenario().info().family,
    );
    let outcome_status = outcome_status.map(|words| match view.status.outcome_status {
        OutcomeStatus::InDoubt => term("in-doubt", words),
        OutcomeStatus::Undecided | OutcomeStatus::Decided(_) | OutcomeStatus::NotInvolved => {
            html! { words }
        }
    });

    let mut role = setup.role_name(*id).to_owned();
    if setup.display_name(*id) != process.name {
        role = format!("{role} {}", process.name);
    }

    let mut others = setup.on_host_of(*id);
    others.remove(*id);

    html! {
        <li {class}>
            <button type="button" class="card-head" aria-pressed={selected.to_string()} {onclick}>
                <span class="card-name">{ setup.display_name(*id) }</span>
                <span class="card-role">{ role }</span>
                <span class={classes!("state", labels::outcome_status_class(view.status.outcome_status))}>
                    { view.status.state.clone() }
                </span>
            </button>
            <p class="card-line">
                if view.up {
                    <span>{ outcome_status }</span>
                } else {
                    <strong class="is-down">{ term("crash", "down") }</strong>
                    <s>{ outcome_status }</s>
                }
                if view.up && view.status.locks {
                    <span class="tag lock">{ icon(Icon::Lock) }{ term("lock-time", "holds locks") }</span>
                }
                if *blocked {
                    <span class="tag blocked">{ icon(Icon::Warning) }{ term("blocking", "blocked") }</span>
                }
                if !others.is_empty() {
                    <span class="tag">{ format!("shares a machine with {}", labels::names(setup, others)) }</span>
                }
            </p>
            { volatile(run, view, &lost.plan) }
            { log(run, view, &lost.records) }
        </li>
    }
}

/// Renders the volatile state that a crash would lose or has lost.
fn volatile(run: &Run, view: &ProcessView, lost: &VecDeque<Planned>) -> Html {
    let setup = &run.trace.setup;
    let plan = if view.up { &view.plan } else { lost };
    // Hide the facts while a log write is pending, because they may be out of date until it
    // completes.
    let is_writing = plan.iter().any(|planned| matches!(planned, Planned::Write { .. }));

    let plan = labels::plan(setup, plan.iter());
    let works: Vec<String> = view.work.iter().map(|work| labels::work_in(setup, *work)).collect();
    let timers: Vec<String> =
        view.timers.iter().map(|timer| labels::timer(&run.trace, *timer)).collect();
    let timers = timers.join("; ");
    let rival = match view.rival {
        Rival::Absent => None,
        Rival::Waiting => Some("another transaction waits for its locks"),
        Rival::Wrote => Some("another transaction has written its rows"),
    };

    let row = |name: Html, value: String| html! { <><dt>{ name }</dt><dd>{ value }</dd></> };
    html! {
        <dl class={classes!("facts", (!view.up && !run.is_design()).then_some("lost"))}>
            if !is_writing {
                { for view.status.facts.iter().map(|fact| row(fact.name.to_string().into(), labels::fact(setup, &fact.value))) }
            }
            if !plan.is_empty() {
                { row(if view.up { "about to" } else { "was about to" }.into(), plan) }
            }
            if !works.is_empty() {
                { row("working on".into(), works.join(", ")) }
            }
            if !timers.is_empty() {
                { row(term("timeout-handling", "timer"), timers) }
            }
            if let Some(rival) = rival {
                { row(term("rival", "rows"), rival.into()) }
            }
        </dl>
    }
}

fn log(run: &Run, view: &ProcessView, lost: &[RecordView]) -> Html {
    let record = |record: &RecordView, is_lost: bool| {
        let how = match (is_lost, record.forced, record.stable) {
            (true, ..) => "not forced to disk; lost in the crash",
            (_, true, _) => "forced",
            (_, false, true) => "not forced, but now on disk",
            (_, false, false) => "not forced, and not yet on disk",
        };
        let class = match (is_lost, record.stable) {
            (true, _) => "record gone",
            (_, true) => "record stable",
            (_, false) => "record unstable",
        };
        html! {
            <li {class}><b>{ run.trace.setup.record_label(&record.name).into_owned() }</b><span>{ term("forced-write", how) }</span></li>
        }
    };

    html! {
        <div class="log">
            <span class="log-title">{ term("write-ahead-log", "log") }</span>
            if view.log.is_empty() && lost.is_empty() {
                <span class="nothing">{ "empty" }</span>
            } else {
                <ol>
                    { for view.log.iter().map(|view| record(view, false)) }
                    { for lost.iter().map(|view| record(view, true)) }
                </ol>
            }
        </div>
    }
}
