//! Describes conditions on the shop's sagas by the order and its steps, rather than by the names of
//! states.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{Decision, ProcessId, ProtocolFamily, Role, Setup};

use super::{Atom, Expression};

/// The states of a service, and what each says about its step.
const STEP_STATES: [(&str, &str); 6] = [
    ("IDLE", "waiting to start"),
    ("DONE", "in effect"),
    ("COMPENSATED", "compensated"),
    ("REFUSED", "refused"),
    ("FAILED", "refused"),
    ("TOMBSTONE", "cancelled by a tombstone"),
];

/// The states in which an orchestrator or a bus has decided.
const ENDINGS: [(&str, Decision); 2] =
    [("COMPLETED", Decision::Commit), ("ABORTED", Decision::Abort)];

/// Describes `atom`, or its opposite if `holds` is false. Returns `None` if the general wording
/// applies.
pub(super) fn sentence(atom: &Atom, holds: bool, setup: &Setup) -> Option<String> {
    if !is_shop_saga(setup) {
        return None;
    }

    match atom {
        Atom::Decided(decision, None) => {
            let (which, ending) = (if holds { "some" } else { "no" }, ending_word(*decision));
            Some(format!("{which} order is reported as {ending}"))
        }
        Atom::Decided(decision, Some(id)) => ending(*id, *decision, holds, setup),
        Atom::State(id, state) if setup.with_role(Role::Service).contains(*id) => {
            let (_, words) = STEP_STATES.iter().find(|(name, _)| name == state)?;
            Some(format!("{}’s step {} {words}", setup.display_name(*id), is(holds)))
        }
        Atom::State(id, state) => {
            let (_, decision) = ENDINGS.iter().find(|(name, _)| name == state)?;
            ending(*id, *decision, holds, setup)
        }
        _ => None,
    }
}

/// Describes `ever part`, or its opposite, if it asks whether a service's step has taken effect.
/// The general wording would use "step" in two senses.
pub(super) fn history(part: &Expression, holds: bool, setup: &Setup) -> Option<String> {
    let Expression::Atom(Atom::State(id, state)) = part else { return None };
    let is_step = is_shop_saga(setup) && setup.with_role(Role::Service).contains(*id);
    let verb = if holds { "has taken" } else { "never takes" };
    (is_step && state == "DONE")
        .then(|| format!("{}’s step {verb} effect", setup.display_name(*id)))
}

fn is_shop_saga(setup: &Setup) -> bool {
    setup.is_shop() && setup.is_built_in() && !setup.with_role(Role::Service).is_empty()
}

/// Says how a process believes that the order ended. With a mistake, the services may contradict
/// it.
fn ending(id: ProcessId, decision: Decision, holds: bool, setup: &Setup) -> Option<String> {
    let (name, ending) = (setup.display_name(id), ending_word(decision));
    let reports = if holds { "reports" } else { "does not report" };
    match setup.processes.get(id.index())?.role {
        Role::Bus => Some(format!("the order {} recorded as {ending}", is(holds))),
        Role::Orchestrator => Some(format!("{name} {reports} the order as {ending}")),
        _ => None,
    }
}

const fn ending_word(decision: Decision) -> &'static str {
    decision.past_tense(ProtocolFamily::Saga)
}

const fn is(holds: bool) -> &'static str {
    if holds { "is" } else { "is not" }
}
