//! Finds the moment that a fault implies if its sentence states none.

use alloc::{format, string::String};

use coordinator_engine::{event::Event, scenario::Fault, trace::Trace};

use super::{
    activity::Activity, claims::Claim, duration::has_event, event::Verb, grammar::Request,
};

/// Returns the step that a fault follows, or `None` if the fault implies no moment.
pub(super) fn step(
    activity: &Activity<'_>,
    request: &Request,
    fault: Fault,
) -> Result<Option<u32>, String> {
    let trace = activity.trace;
    match fault {
        Fault::Recover(_) | Fault::Heal => {
            unrepaired(activity, fault).map(Some).map_err(|why| with_crash(why, trace, request))
        }
        Fault::LoseLog(process) | Fault::SetBackLog { process, .. } => {
            let crash = activity.by(process).filter(|act| act.verb == Verb::Crashes).last();
            crash.map(|act| Some(act.step)).ok_or_else(|| {
                let name = trace.setup.name(process);
                format!(
                    "only the log of a process that is down can be damaged; add a crash of {name}"
                )
            })
        }
        _ => {
            let message = fault.message().and_then(|message| trace.message(*message));
            Ok(message.map(|id| trace.messages[id.index()].sent_in))
        }
    }
}

/// Adds the crash that a restart with a record implies to the error of that restart.
fn with_crash(why: String, trace: &Trace, request: &Request) -> String {
    let Some(Claim::Logged(id, record)) = request.claims.first() else { return why };
    format!("{why}, as in `{} crashes with {} in its log`", trace.setup.name(*id), record.text)
}

/// Returns the step of the crash that a restart repairs, or of the last partition that a heal does.
pub(super) fn unrepaired(activity: &Activity<'_>, fault: Fault) -> Result<u32, String> {
    let trace = activity.trace;
    if fault == Fault::Heal {
        return (0..trace.len())
            .rev()
            .take_while(|step| !trace.events_of(*step).contains(&Event::Healed))
            .find(|step| has_event(trace, *step, |event| matches!(event, Event::Cut { .. })))
            .ok_or_else(|| "this run has no partition to heal; add one".into());
    }
    let Fault::Recover(process) = fault else {
        return Err(
            "only a restart or a heal can happen some ticks later; name an event, or a tick counted from the start"
                .into(),
        );
    };

    let last = activity
        .by(process)
        .filter(|act| matches!(act.verb, Verb::Crashes | Verb::Restarts))
        .last();
    last.filter(|act| act.verb == Verb::Crashes).map(|act| act.step).ok_or_else(|| {
        let name = activity.trace.setup.name(process);
        format!("{name} is not down in this run, so it cannot restart; add a crash of {name}")
    })
}
