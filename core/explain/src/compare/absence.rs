//! Says why a compared run lacks a fault, in a clause such as `2PC has no acceptors`.

use alloc::{format, string::String};

use coordinator_engine::{
    fault::{ActionError, Fault, Label},
    scenario::{NoPlace, Scenario},
    simulate::coordinator,
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, Role, Setup};

/// Explains why a fault from a run with the processes of `origin` has no meaning in `run`.
pub(super) fn no_place(origin: &Setup, run: &Scenario, why: &NoPlace) -> String {
    match why {
        NoPlace::Process(id) => no_process(origin, *id, run),
        NoPlace::Timer => format!("{} uses different timers", name(run)),
        NoPlace::Senseless(why) => why.clone(),
    }
}

/// Says that `run` has no counterpart for a process of `origin`.
fn no_process(origin: &Setup, id: ProcessId, run: &Scenario) -> String {
    let setup = run.setup();
    let leaders = setup.with_role(Role::Coordinator).union(setup.with_role(Role::Orchestrator));

    let missing = match origin.processes[id.index()].role {
        Role::Acceptor if setup.acceptors().is_empty() => "acceptors".into(),
        Role::Coordinator | Role::Orchestrator if leaders.is_empty() => origin.role_name(id).into(),
        Role::Coordinator | Role::Orchestrator if leaders.len() == 1 => {
            format!("second {}", origin.role_name(id))
        }
        _ => format!("process {}", origin.display_name(id)),
    };
    format!("{} has no {missing}", name(run))
}

/// Explains why a fault of `origin` does not happen in `run`, although it has a meaning there.
pub(super) fn refused(origin: &Setup, fault: &Fault, run: &Scenario, why: ActionError) -> String {
    match (fault.message(), why) {
        (Some(message), ActionError::Untriggered | ActionError::NotSent(_)) => {
            let label = message.label.as_ref().map_or("message", Label::as_str);
            let label = origin.message_label(label);
            let (from, to) = (origin.display_name(message.from), origin.display_name(message.to));
            format!("{} never sends that {label} from {from} to {to}", name(run))
        }
        (None, ActionError::Untriggered) => {
            format!("{} never reaches the moment of the fault", name(run))
        }
        _ => why.words(&run.setup()),
    }
}

/// Explains why a crash or a partition in `run` affects other processes than in `other`, if the
/// two runs place their coordinators and workers on machines differently.
pub(super) fn other_machines(
    (run, own): (&Trace, Fault),
    (other, theirs): (&Trace, Fault),
) -> Option<String> {
    let leaders = coordinator(&run.setup).zip(coordinator(&other.setup));
    let workers = run.setup.workers().into_iter().zip(other.setup.workers());
    let mut pairs = leaders.into_iter().chain(workers);

    let (sharing, id) = pairs.find_map(|(here, there)| match (own, theirs) {
        (Fault::Crash(own), Fault::Crash(theirs)) => (other.setup.share_host(theirs, there)
            && !run.setup.share_host(own, here))
        .then_some((other, there)),
        (Fault::Cut { from, to, .. }, Fault::Cut { from: near, to: far, .. }) => {
            let has_moved = (near.contains(there) && to.contains(here))
                || (far.contains(there) && from.contains(here));
            let mates = |trace: &Trace, id| trace.setup.on_host_of(id).len();
            (has_moved && mates(run, here) > mates(other, there)).then_some((run, here))
        }
        _ => None,
    })?;

    let names = sharing.setup.display_names(sharing.setup.on_host_of(id));
    Some(format!("{names} share a machine in {}", name(&sharing.scenario)))
}

/// Returns the name of a run's variant as the subject of a clause, such as `Saga (orchestrated)`.
pub(super) fn name(run: &Scenario) -> String {
    let name = run.info().variant_of(&run.options).name;
    match name.split_once(", ") {
        Some((protocol, rest)) if !rest.ends_with(')') => format!("{protocol} ({rest})"),
        _ => name.into(),
    }
}
