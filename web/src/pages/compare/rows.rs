//! The four measures below the picture of a pane, up to its cursor.
//!
//! The lock time is that of the row that was locked longest. Recorded programs show only messages
//! and forced writes, as do stores other than a locking one with a single transaction.

use coordinator_engine::{
    analysis::costs::{ClosingWords, Split, SplitCosts},
    trace::Trace,
};
use coordinator_explain::compare::{LockTimes, Period};
use coordinator_protocols::{num::bounded, protocol::ProcessId};
use coordinator_worker::messages::CONVENTION;
use yew::prelude::*;

use crate::{
    run::model::{at_cursor::AtCursor, initiator, labels},
    widgets::counters::{
        closing_part,
        definition::{Defined, Measure, definition},
        tally::retries,
    },
};

/// Renders the rows, with the lock time of the database at index `nth`.
pub(super) fn rows(at: &AtCursor, nth: usize) -> Html {
    let trace = &at.run.trace;
    let SplitCosts { messages, writes, .. } =
        SplitCosts::at(trace, at.cursor, &at.costs(CONVENTION));
    let retries = retries(trace, at.cursor);
    let words = ClosingWords::of(trace);

    html! {
        <dl class="pane-rows">
            <div>
                <dt>
                    { definition(Measure::Messages, "Messages") }
                    if let Some(name) = initiator::database(&at.run) { <small>{ format!(" ({name} starts)") }</small> }
                </dt>
                <dd>
                    { count(&words, Measure::Messages, messages) }
                    if retries > 0 {
                        { " " }<small>{ "and " }{ labels::count(bounded(retries), "retry", "retries") }</small>
                    }
                </dd>
            </div>
            <div>
                <dt>{ definition(Measure::Writes, "Forced writes") }</dt>
                <dd>{ count(&words, Measure::Writes, writes) }</dd>
            </div>
            if let Some(LockTimes { database, locked, half_done, timeout }) = LockTimes::of_row(trace, at.cursor, nth) {
                <div>
                    <dt><Defined label="Longest lock">{ about_lock(trace, database, timeout) }</Defined></dt>
                    <dd>{ duration(locked, "locked") }</dd>
                </div>
                <div title="The time for which others can see one part of the order without the rest">
                    <dt>{ "Half-done order" }</dt>
                    <dd>{ duration(half_done, "visible") }</dd>
                </div>
            }
        </dl>
    }
}

fn about_lock(trace: &Trace, database: ProcessId, timeout: Option<(ProcessId, u32)>) -> Html {
    html! {
        <>
            <p>
                { "The time for which other buyers wait for the row that this run locks longest, behind a database lock or a semantic lock." }
                { format!(" That row is in {}.", trace.setup.display_name(database)) }
            </p>
            if let Some((process, ticks)) = timeout {
                <p>
                    { format!("Part of it is a timeout: {} waited {} before it acted. ", trace.setup.display_name(process), labels::count(bounded(ticks), "tick", "ticks")) }
                    { "The protocols’ timeouts differ in length, and a real system would tune them." }
                </p>
            }
        </>
    }
}

/// Renders the leading part of a count, followed by the closing part and the sum if there is one.
fn count(words: &ClosingWords, measure: Measure, parts: Split) -> Html {
    html! {
        <>
            { parts.leading }
            if let Some(closing) = closing_part(words, measure, parts) {
                { " " }<small>{ format!("+ {closing} = {}", parts.sum()) }</small>
            }
        </>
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
