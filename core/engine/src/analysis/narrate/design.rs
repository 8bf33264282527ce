//! Describes the steps of a service design's run in which no handler acts. The sentences for all
//! other steps are recorded in the run.

use alloc::{format, string::String, vec::Vec};

use crate::{
    event::Event,
    trace::{DesignRun, End, Trace},
};

pub(super) fn sentences(trace: &Trace, step: u32) -> Option<Vec<String>> {
    let run = trace.design_run()?;
    let mut sentences = run.sentences(step).to_vec();
    if sentences.is_empty() {
        sentences.extend(trace.events_of(step).iter().filter_map(|it| sentence(trace, run, it)));
        sentences.dedup();
    }
    if sentences.is_empty() && step < trace.len() {
        sentences.push("A handler cannot continue.".into());
    }
    Some(sentences)
}

fn sentence(trace: &Trace, run: &DesignRun, event: &Event) -> Option<String> {
    let name = |id| trace.setup.display_name(id);
    let reply =
        event.message().filter(|it| run.is_reply[it.index()]).map(|it| &trace.messages[it.index()]);

    Some(match (event, reply) {
        (Event::Began, _) => "The run begins.".into(),
        (Event::Recovered { process }, _) => {
            format!("{} restarts with its saved values.", name(*process))
        }
        (Event::Sent { to, name: event, .. }, _) => {
            format!("The broker sends {event} to {} again.", name(*to))
        }
        (_, Some(reply)) => {
            let fate = match event {
                Event::Lost { .. } => "is lost",
                Event::Delayed { .. } => "is delayed",
                Event::Duplicated { .. } => "is duplicated",
                _ => "arrives",
            };
            format!("The reply from {} to {} {fate}.", name(reply.from), name(reply.to))
        }
        _ => return super::sentence(trace, event),
    })
}

pub(super) fn end(trace: &Trace, run: &DesignRun) -> &'static str {
    match trace.end {
        _ if run.halt().is_some() => "The run stops, because the design's code cannot continue.",
        End::Quiet => "The run ends.",
        End::Patience | End::Endless => "The run stops, because its last steps can repeat forever.",
        End::StepLimit => "The run stops, because it has reached a limit of the simulator.",
    }
}
