//! Reads and finds a moment that is a state, such as `in state WAIT` or `while in doubt`.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    event::{Event, Planned},
    registry,
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{OutcomeStatus, ProcessId, Setup, Status},
    vocabulary::{
        names::states_named,
        sheet::{Line, WorkPart},
    },
};

use super::{
    activity::{Act, Activity, listed},
    event::Verb,
    processes,
    template::{Words, capture, fits, has_any, joined, stripped},
};

/// The moment that describes a log. Its `*` is the record.
pub(super) const WITH_RECORD: &str = "with * in its log";

/// The textbooks' state before the first rule. A coordinator leaves it without ever showing it.
const INITIAL: &str = "INITIAL";

/// A state of one process.
#[derive(Clone, Debug)]
pub(super) struct InState {
    process: ProcessId,
    state: State,
}

#[derive(Clone, Debug)]
enum State {
    InDoubt,
    /// The name as it was typed, which may be the code's or the rule sheet's.
    Named(String),
}

/// The name of a state, and the step in which a process enters it. `None` is the start of the run.
type Entry<'a> = (&'a str, Option<u32>);

/// Returns whether the words begin with a state or a log that has no word such as `while` before it.
pub(super) fn begins(words: Words<'_>) -> bool {
    fits("in state *", words) || (5..=words.len()).any(|end| fits(WITH_RECORD, &words[..end]))
}

/// Reads a state. Its process is `it`, unless it names another.
pub(super) fn read(
    words: Words<'_>,
    setup: &Setup,
    it: Option<ProcessId>,
) -> Option<Result<InState, String>> {
    let words = stripped(&["while|when|once|after *"], words);
    let (who, place) = match capture("* is|was *", words) {
        Some(holes) if has_any(holes[0], "before") => return None,
        Some(holes) => (holes[0], holes[1]),
        None => (&["it"][..], words),
    };
    let state = match capture("in state *", place) {
        Some(holes) => State::Named(joined(holes[0])),
        None if fits("in doubt", place) => State::InDoubt,
        None => return None,
    };

    // The members of a role enter a state at different moments.
    if fits("a|an|one *", who) || it.is_none() && fits("it", who) {
        let name = setup.name(setup.workers().into_iter().next()?);
        return Some(Err(format!("name the process, as in `when {name} is {}`", joined(place))));
    }
    let process = processes::one(who, setup, it.into_iter().collect());
    Some(process.map(|process| InState { process, state }))
}

/// Returns the cursor after the rule that first enters a state, or `None` if the process starts in
/// that state. The textbooks' transitions are atomic, so a state implies the sends that lead to it.
pub(super) fn find(activity: &Activity<'_>, wanted: &InState) -> Result<Option<u32>, String> {
    let (trace, process) = (activity.trace, wanted.process);
    let shown = changes(trace, process).map(|(step, status)| (&*status.state, Some(step)));
    let mut entries: Vec<Entry<'_>> = shown.collect();

    let found = match &wanted.state {
        State::InDoubt => changes(trace, process)
            .find(|(_, status)| status.outcome_status == OutcomeStatus::InDoubt)
            .map(|(step, _)| Some(step)),
        State::Named(name) => {
            entries.extend(entries_of_sheet(trace, process));
            states_named(&entries, name).first().copied()
        }
    };
    let step = found.ok_or_else(|| {
        let choices = listed(entries.iter().map(|(name, _)| format!("`in state {name}`")));
        let name = trace.setup.name(process);
        format!("cannot find that state of {name} in this run; write one of {choices}")
    })?;
    let Some(step) = step else { return Ok(None) };

    let is_effect = |act: &Act<'_>| {
        matches!(act.verb, Verb::Sends | Verb::Logs | Verb::Decides | Verb::BeginsWork)
    };
    let effects = activity.by(process).filter(|act| act.step > step).take_while(is_effect);
    let end = effects.last().map_or(step, |act| act.step);
    Ok((end > 0).then_some(end + 1))
}

/// Returns each new status of a process, with its step.
fn changes(trace: &Trace, id: ProcessId) -> impl Iterator<Item = (u32, &Status)> {
    (0..trace.len()).flat_map(move |step| {
        trace.events_of(step).iter().filter_map(move |event| match event {
            Event::Changed { process, status, .. } if *process == id => Some((step, status)),
            _ => None,
        })
    })
}

/// Returns the states of the rule sheet that a process enters. A line with several next states does
/// not say which one applies, so there only the code's name does.
fn entries_of_sheet(trace: &Trace, id: ProcessId) -> Vec<Entry<'static>> {
    let run = &trace.scenario;
    let Some(sheet) = registry::wording(run.protocol, &run.options, &run.votes) else {
        return Vec::new();
    };
    let citations = trace.citations.iter().filter(|(_, process, _)| *process == id);
    let own = citations.filter_map(|(step, _, cited)| Some((*step, sheet.line(cited.clause)?)));

    let is_own = |line: &Line| own.clone().any(|(_, fired)| fired.clause == line.clause);
    let role = sheet.roles.iter().find(|(_, lines)| lines.iter().any(is_own));
    let first = role.and_then(|(_, lines)| lines.first()?.states().first());
    let starts = first.into_iter().flat_map(|state| [(state.name(), None), (INITIAL, None)]);

    // A line that depends on local work is also cited when that work begins.
    let plans_work = |event: &Event| {
        matches!(event, Event::Planned { process, plan }
            if *process == id && matches!(plan.last(), Some(Planned::Work(_))))
    };
    let later = own.clone().filter_map(|(step, line)| {
        let [next] = &line.next[..] else { return None };
        let is_pending =
            line.work == WorkPart::Result && trace.events_of(step).iter().any(plans_work);
        (!is_pending).then(|| (next.name(), Some(step)))
    });
    starts.chain(later).collect()
}
