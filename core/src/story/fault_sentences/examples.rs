//! Suggests sentences that work in a run.

use alloc::{format, string::String, vec::Vec};

use super::{activity::Activity, event::Verb, grammar, placement::place, saga};
use crate::{
    protocol::{ProcessId, ProcessSet, Role},
    scenario::{Scenario, phrases::Names},
    simulate::simulate_to_end,
};

/// Appends examples with the processes, messages and records of a run to an error.
pub(super) fn append(why: &str, base: &Scenario) -> String {
    let trace = simulate_to_end(base).0;
    let (activity, setup) = (Activity::of(&trace), &trace.setup);
    let first =
        |set: ProcessSet| set.into_iter().chain(setup.workers()).next().unwrap_or(ProcessId(0));
    let chief = first(setup.leaders().without(setup.with_role(Role::Bus)));
    let (leader, worker) = (setup.name(chief), setup.name(first(setup.workers())));

    let mut phrases = Vec::from([
        format!("crash {worker} after it votes"),
        format!("crash {leader} after step 2 completes"),
        format!("crash {leader} after the first compensation"),
    ]);
    if let Some(write) = activity.by(chief).find(|act| act.verb == Verb::Logs) {
        phrases.push(format!("crash {leader} before it logs {}", setup.record_label(write.name)));
    }
    if let Some(send) = activity.by(chief).find(|act| act.verb == Verb::Sends)
        && let Some(peer) = send.peer
    {
        let message = format!("{} to {}", send.name, setup.name(peer));
        phrases.push(format!("crash {leader} after it sends {message}"));
        phrases.push(format!("drop {message}"));
    }
    phrases.retain(|phrase| {
        let requests = grammar::read(phrase, Names { setup, info: base.info() });
        requests.is_ok_and(|all| all.iter().all(|it| place(&activity, it, 0).is_ok()))
    });
    phrases.push(format!("crash {worker} after step 5, then restart it"));

    let mut advice = String::new();
    if setup.is_built_in_saga() {
        phrases.push(format!("step {} fails", setup.participants));
        advice = format!(" {}.", saga::how_to_fail(setup));
    } else if !setup.with_role(Role::Participant).is_empty() && base.info().script.is_none() {
        phrases.push(format!("{worker} votes no"));
    }

    let stop = if why.ends_with('?') { "" } else { "." };
    format!("{why}{stop} These phrases work: `{}`.{advice}", phrases.join("`, `"))
        .trim_end_matches('.')
        .into()
}
