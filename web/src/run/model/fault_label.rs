//! Names a fault and its target in a few words, for chips and notices.

use coordinator_engine::{
    analysis::narrate,
    scenario::{Fault, Label, MessageRef},
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use super::labels;

/// The maximum number of processes that a label lists.
const MAX_NAMES: u32 = 3;

/// Returns a label such as `COMMIT to Inventory lost`.
pub(crate) fn fault_label(trace: &Trace, fault: &Fault) -> String {
    let setup = &trace.setup;
    match *fault {
        Fault::Crash(id) => format!("{} crashes", machine(setup, id)),
        Fault::Recover(id) => format!("{} restarts", machine(setup, id)),
        Fault::Cut { from, to, both_ways } => cut(setup, from, to, both_ways),
        Fault::Heal => "Network heals".into(),
        Fault::Drop(named) => format!("{} lost", message(trace, named)),
        Fault::Duplicate(named) => format!("{} duplicated", message(trace, named)),
        Fault::Delay { message: named, .. } => format!("{} delayed", message(trace, named)),
        _ => {
            let phrase = narrate::fault(setup, trace.scenario.info(), fault);
            labels::capitalized(&phrase)
        }
    }
}

/// Returns the process after which the machine of `id` is named. An acceptor is the last choice.
pub(crate) fn namesake(setup: &Setup, id: ProcessId) -> ProcessId {
    setup.on_host_of(id).without(setup.acceptors()).into_iter().next().unwrap_or(id)
}

/// Names a process, or its machine if it shares one.
fn machine(setup: &Setup, id: ProcessId) -> String {
    let name = setup.display_name(id);
    if setup.on_host_of(id).len() > 1 { format!("{name}’s machine") } else { name.into() }
}

fn cut(setup: &Setup, from: ProcessSet, to: ProcessSet, both_ways: bool) -> String {
    let names = |side: ProcessSet| match side.len() {
        ..=MAX_NAMES => setup.display_names(side),
        count => {
            let first = side.into_iter().take(1).collect();
            format!("{} and {} others", setup.display_names(first), count - 1)
        }
    };

    if !both_ways {
        return format!("Link from {} to {} cut", names(from), names(to));
    }
    let (smaller, larger) = if to.len() < from.len() { (to, from) } else { (from, to) };
    format!("{} cut off from {}", names(smaller), names(larger))
}

/// Names a message and its ends. A sole leader is at one end of most messages, and is left out.
fn message(trace: &Trace, named: MessageRef) -> String {
    let setup = &trace.setup;
    let name = if let Some(id) = trace.message(named) {
        let name = labels::capitalized(&setup.message_label(&trace.messages[id.index()].name));
        match trace.labelled(id) {
            MessageRef { copy: 1.., .. } => format!("Copy of {name}"),
            MessageRef { nth: nth @ 2.., label: Some(_), .. } => format!("{name} no. {nth}"),
            _ => name,
        }
    } else {
        // The run never sends this message, so only the fault can name it.
        let name = named.label.as_ref().map_or("message", Label::as_str);
        labels::capitalized(&setup.message_label(name))
    };

    let from = setup.display_name(named.from);
    let to = setup.display_name(named.to);
    match setup.leaders() {
        leaders if leaders == ProcessSet::one(named.from) => format!("{name} to {to}"),
        leaders if leaders == ProcessSet::one(named.to) => format!("{name} from {from}"),
        _ => format!("{name} from {from} to {to}"),
    }
}

/// Describes a common fault or repair in a few words, for a title.
pub(crate) fn fault_clause(setup: &Setup, fault: Fault) -> Option<String> {
    let name = |id| setup.display_name(id);
    Some(match fault {
        Fault::Crash(id) => format!("{} crashes", name(id)),
        Fault::Recover(id) => format!("{} restarts", name(id)),
        Fault::Drop(_) => "a message is lost".into(),
        Fault::Duplicate(_) => "a message arrives twice".into(),
        Fault::Delay { .. } => "a message is delayed".into(),
        Fault::Cut { .. } => "the network splits".into(),
        Fault::Heal => "the network heals".into(),
        Fault::Fire { process, .. } => format!("{} times out", name(process)),
        _ => return None,
    })
}
