//! The four measures below the picture of a pane, up to its cursor.

use coordinator_core::{
    event::Event,
    num::bounded,
    protocol::{Decision, Note, OutcomeStatus, ProcessId},
    trace::Trace,
};
use coordinator_worker::messages::CONVENTION;
use yew::prelude::*;

use crate::{
    run::model::{
        at_cursor::AtCursor,
        cost_split::{SplitCosts, closing_messages, closing_writes},
        labels,
        lock_time::{LockTimes, Period, left_locked},
    },
    widgets::counters::{
        definition::{Measure, definition},
        paxos_commit,
        tally::retries,
    },
};

/// Renders the rows, with the lock time of the database at index `nth`, unless the run leaves
/// another one locked.
pub(super) fn rows(at: &AtCursor, nth: usize) -> Html {
    let trace = &at.run.trace;
    let SplitCosts { messages, writes } = SplitCosts::at(trace, at.cursor, &at.costs(CONVENTION));
    let retries = addend(retries(trace, at.cursor), |count| {
        labels::count(bounded(count), "retry", "retries")
    });

    let events = trace.events_until(at.cursor);
    let nth = left_locked(trace).unwrap_or(nth);
    let omits_writes = paxos_commit::applies_to(&at.run) && events.iter().any(is_commit);

    html! {
        <dl class="pane-rows">
            <div>
                <dt>{ definition(Measure::Messages, "Messages") }</dt>
                <dd>{ messages.leading }{ addend(messages.closing, closing_messages) }{ retries }</dd>
            </div>
            <div>
                <dt>{ definition(Measure::Writes, "Forced writes") }</dt>
                <dd>
                    { writes.leading }{ addend(writes.closing, closing_writes) }
                    if omits_writes {
                        { " " }<small title="The model leaves out the databases’ records of the outcome">{ "+ more afterwards" }</small>
                    }
                </dd>
            </div>
            if let Some(LockTimes { database, locked, half_done }) = LockTimes::of_row(trace, at.cursor, nth) {
                <div title="The time for which other buyers of the item wait, behind a database lock or a semantic lock">
                    <dt>{ lock_name(trace, database) }</dt>
                    <dd>{ duration(locked, "locked") }</dd>
                </div>
                <div title="The time for which others can see one part of the order without the rest">
                    <dt>{ "Half-done order" }</dt>
                    <dd>{ duration(half_done, "visible") }</dd>
                </div>
            } else {
                <div><dt>{ "Locks" }</dt><dd><small>{ "See All measures" }</small></dd></div>
            }
        </dl>
    }
}

fn lock_name(trace: &Trace, database: ProcessId) -> String {
    let mut own = trace.events.iter().filter(|event| event.process() == Some(database));
    if own.any(|event| matches!(event, Event::Noted { note: Note::Marked { .. }, .. })) {
        "Semantic lock".into()
    } else {
        format!("{}’s row", trace.setup.display_name(database))
    }
}

fn is_commit(event: &Event) -> bool {
    let committed = OutcomeStatus::Decided(Decision::Commit);
    matches!(event, Event::Changed { status, .. } if status.outcome_status == committed)
}

/// Renders a further part of a count, unless it is 0.
fn addend(count: u32, words: fn(u32) -> String) -> Html {
    html! {
        if count > 0 {
            { " " }<small>{ format!("+ {}", words(count)) }</small>
        }
    }
}

/// Says for how long something has been in a `state`, such as `locked`.
fn duration(period: Period, state: &str) -> String {
    match period {
        Period::Never => format!("Not {state}"),
        Period::Open(_) => format!("Still {state}"),
        Period::Ticks(ticks) => {
            format!(
                "{} for {}",
                labels::capitalized(state),
                labels::count(bounded(ticks), "tick", "ticks")
            )
        }
    }
}
