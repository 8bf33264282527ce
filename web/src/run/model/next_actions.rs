//! The things to try after a run has ended.

use coordinator_design::Assumption;
use coordinator_engine::{
    fault::Nature,
    program::SetupExt,
    scenario::{Draft, Fault, Notes, Scenario},
    simulate::{repairs, simulate},
};
use coordinator_explain::{
    compare::{FaultFate, ModelLimit, Side, Under, as_variant},
    rule_sheet::{RuleId, RuleMarkKind, RuleSheet},
    story::{Ending, Fix},
};
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily, Role, Setup};

use super::{fault_label::namesake, markers::MarkerKind, run::Run};
use crate::routes::{
    self,
    variants::{PAXOS_COMMIT, with_mistake_of},
};

/// The maximum number of repairs to offer.
pub(crate) const MAX_REPAIRS: usize = 2;

/// Returns the restarts and the heal that apply at a cursor, with their labels. Those that unblock
/// a process come first.
pub(crate) fn repairs_at(run: &Run, cursor: u32) -> Vec<(String, Fault)> {
    let setup = &run.trace.setup;
    let last = run.trace.snapshot(cursor);

    let mut possible = Vec::new();
    if !last.cuts.is_empty() {
        possible.push(("Heal the network".into(), Fault::Heal));
    }
    for id in setup.ids() {
        // A machine restarts as a whole, so only the process that names it is offered.
        if !last.processes[id.index()].up && namesake(setup, id) == id {
            possible.push((format!("Restart {}", setup.display_name(id)), Fault::Recover(id)));
        }
    }

    let helpful = repairs(&run.trace, cursor);
    let unblocks = |fault: &Fault| helpful.iter().any(|repair| repair.fault == *fault);
    let (mut all, others): (Vec<_>, Vec<_>) =
        possible.into_iter().partition(|(_, fault)| unblocks(fault));
    all.extend(others);
    all.truncate(MAX_REPAIRS);
    all
}

/// Returns the line at which a blocked run waits, if its menu offers another rule.
pub(crate) fn waiting_rule(run: &Run) -> Option<RuleId> {
    if run.explanation().result != Ending::Blocked {
        return None;
    }

    let marks = run.firings()?.marks(&run.trace, run.end()..run.end());
    let waits = |id| marks.iter().any(|mark| mark.line == id && mark.kind == RuleMarkKind::Waits);
    // A leader can wait too, but its lines come before those of the databases.
    let sheet = RuleSheet::of(run.scenario())?;
    let line = sheet.lines().filter(|line| waits(line.id)).last()?;
    if line.choices.is_empty() { None } else { Some(line.id) }
}

fn faults(run: &Run) -> impl Iterator<Item = Fault> {
    let all = run.scenario().interventions.iter().map(|intervention| intervention.fault);
    all.filter(|fault| !matches!(fault.nature(), Nature::Order | Nature::Repair))
}

/// Returns the process whose crash teaches the most: the leader, or the middle service of a
/// choreography, which has none.
pub(crate) fn crash_target(setup: &Setup) -> Option<ProcessId> {
    if let Some(design) = setup.design() {
        return setup.ids().find(|id| !design.roles()[id.index()].assumes(Assumption::NoCrashes));
    }

    let leaders = setup.leaders().without(setup.with_role(Role::Bus));
    let middle = || setup.workers().into_iter().nth(setup.workers().len() as usize / 2);
    leaders.into_iter().next().or_else(middle)
}

/// Returns the process to crash in a run without faults, and the step at which to crash it: just
/// before the first decision.
pub(crate) fn first_crash(run: &Run) -> Option<(ProcessId, u32)> {
    if faults(run).next().is_some() {
        return None;
    }

    let decision =
        run.markers.iter().find(|marker| matches!(marker.kind, MarkerKind::Decided(..)))?;
    let target = crash_target(&run.trace.setup)?;
    // The last decision of a saga is too late to leave anything half done.
    let is_saga = run.scenario().info().family == ProtocolFamily::Saga;
    let step = if is_saga { run.end() / 2 } else { decision.step };
    Some((target, step))
}

/// Returns the label of the action that plays a run's faults under the rules with this name.
fn same_faults_in(run: &Run, name: &str) -> String {
    let noun = match faults(run).collect::<Vec<_>>()[..] {
        [] => "run",
        [Fault::Crash(_)] => "crash",
        [Fault::Cut { .. }] => "partition",
        [_] => "fault",
        _ => "faults",
    };
    format!("Same {noun} in {name}")
}

/// Returns the label of the action that plays a run with its fix.
pub(crate) fn label_of_fix(run: &Run, fix: &Fix) -> String {
    fix.variant().map_or_else(|| "Watch it with the fix".into(), |name| same_faults_in(run, name))
}

/// Returns another protocol's run in which every fault of this one happens, and its label. A
/// different outcome is preferred. This is the comparison for a run that has neither a fix nor a
/// safeguard.
pub(crate) fn in_another_protocol(run: &Run) -> Option<(String, Scenario)> {
    let scenario = run.scenario();
    if faults(run).next().is_none() || scenario.program.is_some() {
        return None;
    }

    let variants: &[&str] = match scenario.info().family {
        ProtocolFamily::AtomicCommit => &[PAXOS_COMMIT, "2pc", "3pc"],
        ProtocolFamily::Saga => &["saga-orchestrated", "saga-choreographed"],
        ProtocolFamily::Transactions | ProtocolFamily::Design => &[],
    };

    let own = Ending::of_run(&run.trace);
    let carried = variants.iter().filter_map(|variant| carried_to(scenario, variant));
    let (_, other) = carried.min_by_key(|(ending, _)| *ending == own)?;
    Some((same_faults_in(run, other.info().name), other))
}

/// Returns a scenario in a variant of another protocol, and its ending, if all of its faults happen
/// there.
fn carried_to(scenario: &Scenario, variant: &str) -> Option<(Ending, Scenario)> {
    let choices =
        as_variant(scenario, variant).filter(|other| other.protocol != scenario.protocol)?;
    with_same_faults(scenario, &with_mistake_of(scenario, choices))
}

fn with_same_faults(scenario: &Scenario, choices: &Draft) -> Option<(Ending, Scenario)> {
    let under = Under::new(scenario, choices).ok()?;
    let trace = simulate(&under.scenario);

    let fates = Side { trace: &trace, faults: &under.faults }.fates();
    let is_kept = under.faults.iter().zip(fates).all(|(fault, fate)| {
        fault.nature == Nature::Order || matches!(fate, FaultFate::Happens(_))
    });
    is_kept.then(|| (Ending::of_run(&trace), under.scenario))
}

/// Returns a run that waits only for want of a leader, but with a leader in every majority, and the
/// label of the action that plays it. Its crashes may then take the majority too.
pub(crate) fn with_replicated_leaders(run: &Run) -> Option<(String, Scenario)> {
    if run.explanation().model_limit() != Some(ModelLimit::Leaders) {
        return None;
    }

    let scenario = run.scenario();
    let machines = scenario.info().option("machines")?;
    let mut choices = scenario.draft();
    choices.options.set(machines, as_variant(scenario, PAXOS_COMMIT)?.options.get(machines));
    if choices.options == scenario.options {
        return None;
    }

    if let Some((_, same)) = with_same_faults(scenario, &choices) {
        return Some(("Put a leader in every majority".into(), same));
    }

    // A partition between the standby and its new machine has no counterpart.
    let standard = as_variant(scenario, PAXOS_COMMIT)?;
    let fresh = Draft { interventions: vec![], notes: Notes::default(), ..standard };
    Some(("Start again with a leader in every majority".into(), fresh.build().ok()?))
}

/// Returns the URL of the lesson about a run's protocol and kind of fault.
pub(crate) fn lesson(run: &Run) -> Option<String> {
    let has = |is: fn(Fault) -> bool| faults(run).any(is);
    let crash = has(|fault| matches!(fault, Fault::Crash(_)));
    let name = match run.scenario().info().id {
        "2pc" if crash => "coordinator-failure",
        "2pc" => "two-phase-commit",
        "3pc" | "3pc-quorum" if has(|fault| matches!(fault, Fault::Cut { .. })) => "partition",
        "3pc" if crash => "unblocking",
        "3pc" | "3pc-quorum" => "three-phase-commit",
        "paxos-commit" => "paxos-commit",
        "saga-orchestrated" if has(|fault| matches!(fault, Fault::Duplicate(_))) => "idempotency",
        "saga-orchestrated" => "saga",
        "saga-choreographed" => "choreography",
        "kv" => "transactional-store",
        "kv-read-committed" => return Some(routes::learn::page("reference", "isolation-levels")),
        "2pc-replicated" => return Some(routes::learn::page("reference", "production")),
        _ => return None,
    };
    Some(routes::learn::page("tasks", name))
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{LIBRARY, entry};

    use super::*;

    fn run(id: &str) -> Run {
        Run::of(&entry(id).expect("it is in the library").scenario())
    }

    #[test]
    fn a_partition_that_the_new_placement_lacks_is_not_dropped_in_silence() {
        let text = "protocol: paxos-commit\nat tick 42: cut the network between L, a1, L2 and p1, p2, p3, a2, a3";
        let (label, _) =
            with_replicated_leaders(&Run::of(&Scenario::from_text(text).unwrap())).unwrap();
        assert!(label.starts_with("Start again"));
    }

    #[test]
    fn a_want_of_leaders_offers_a_leader_in_every_majority() {
        let text = "protocol: paxos-commit\nfaults: 2\nat tick 45: crash L\nat tick 46: crash L2";
        let limited = Run::of(&Scenario::from_text(text).unwrap());

        let replicated = Run::of(&with_replicated_leaders(&limited).unwrap().1);
        assert_eq!(Ending::of_run(&replicated.trace), Ending::Committed);
        let restarts =
            repairs_at(&replicated, replicated.end()).into_iter().map(|(label, _)| label);
        assert_eq!(restarts.collect::<Vec<_>>(), ["Restart Checkout", "Restart Standby"]);
        assert!(with_replicated_leaders(&run("paxos-commit-majority-down")).is_none());
    }

    #[test]
    fn a_choreography_is_broken_at_a_service() {
        let target = |id| {
            let setup = run(id).trace.setup;
            crash_target(&setup).map(|it| setup.name(it).to_owned())
        };
        assert_eq!(target("saga-events-completed").as_deref(), Some("s2"));
        assert_eq!(target("2pc-commit").as_deref(), Some("C"));
    }

    #[test]
    fn a_blocked_run_offers_its_repair_and_another_protocol() {
        let run = run("2pc-coordinator-crash");
        assert_eq!(
            repairs_at(&run, run.end()),
            [("Restart Checkout".into(), Fault::Recover(ProcessId(0)))]
        );
        let (label, other) = in_another_protocol(&run).expect("a crash applies to every protocol");
        assert!(label.starts_with("Same crash in "), "{label}");
        assert_ne!(Ending::of_run(&simulate(&other)), Ending::Blocked);
        assert_eq!(first_crash(&run), None);
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_saga_is_offered_in_its_other_style() {
        let sagas = LIBRARY.iter().map(|it| Run::of(&it.scenario()));
        let offered: Vec<_> =
            sagas.filter_map(|it| in_another_protocol(&it)).map(|(_, it)| it.info().id).collect();
        assert!(offered.contains(&"saga-orchestrated") && offered.contains(&"saga-choreographed"));
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn every_library_run_has_a_lesson_that_exists() {
        for entry in LIBRARY {
            let run = Run::of(&entry.scenario());
            if run.scenario().program.is_none() {
                let url = lesson(&run).unwrap_or_else(|| panic!("{}", run.scenario().info().id));
                let file = url.replace("learn/", "/../learn/course/").replace(".html", ".md");
                assert!(
                    std::fs::exists(env!("CARGO_MANIFEST_DIR").to_owned() + &file).unwrap(),
                    "{url}"
                );
            }
        }
    }
}
