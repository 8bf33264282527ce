//! An explanation blames a changed rule or a fault only if it mattered.
//!
//! The oracles use none of the explanation's replays. They edit a scenario's text, or read its trace.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    fault::{Fault, Nature},
    scenario::{Draft, Link, Scenario, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{Cause, Ending, Explanation};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use coordinator_tests::{draft, templates};

use crate::causes::{Dice, fault_of, random_run, without_faults};

fn run(text: &str) -> Trace {
    simulate(&Scenario::from_text(text).expect("the scenario is valid")).with_shop_names()
}

fn violation(trace: &Trace) -> Option<&'static str> {
    Verdict::at(trace, trace.len()).violated().map(|property| property.id)
}

#[test]
fn an_explanation_says_whether_the_correct_rules_also_fail_under_the_same_fault() {
    let dice = &mut Dice(157);
    let (mut blameless, mut blamed) = (0, 0);
    for _ in 0..400 {
        let (protocol, mistake) =
            [("3pc", "m10"), ("3pc", "m13"), ("3pc", "m34"), ("2pc", "m4")][dice.below(4)];
        let sides = ["p1 and C, p2, p3", "p2 and C, p1, p3", "C and p1, p2, p3"][dice.below(3)];
        let right = format!(
            "protocol: {protocol}\nat tick {}: cut the network between {sides}\n",
            20 + dice.below(50)
        );
        let (wrong, right) = (run(&format!("{right}mistake: {mistake}\n")), run(&right));
        if violation(&wrong).is_none() {
            continue;
        }

        let explanation = Explanation::of(&wrong);
        let is_excused = explanation.cause.iter().any(Cause::is_about_right_rules);
        assert_eq!(is_excused, violation(&right) == violation(&wrong), "{explanation}");
        if is_excused {
            blameless += 1;
        } else {
            blamed += 1;
        }
    }
    assert!(blameless >= 10 && blamed >= 10, "{blameless} blameless runs, {blamed} blamed");
}

/// Returns whether faults turned a commit into an abort, without blocking anybody.
fn is_aborted_by_faults(trace: &Trace) -> bool {
    let calm = without_faults(&trace.scenario).build().expect("a library run is valid");
    Ending::of_run(trace) == Ending::Aborted
        && Ending::of_run(&simulate(&calm)) == Ending::Committed
        && trace.blocked.iter().all(|(_, blocked)| blocked.is_empty())
        && !trace.scenario.info().family.info().has_steps
}

#[test]
fn a_message_that_is_lost_after_the_coordinator_has_aborted_is_no_cause_of_the_abort() {
    let mut tested = 0;
    for trace in (0..3_000).map(random_run).filter(is_aborted_by_faults) {
        let coordinator = ProcessId(0);
        let has_aborted =
            |step: u32| Verdict::at(&trace, step).decisions[coordinator.index()].is_some();
        // A loss does explain why its receiver never learns the outcome.
        let decisions = Verdict::at(&trace, trace.len()).decisions;
        let is_late_loss = |step: u32| {
            let place = trace.steps[step as usize].intervention;
            let fault = place.map(|place| trace.scenario.interventions[usize::from(place)].fault);
            matches!(fault, Some(Fault::Drop(lost)) if decisions[lost.to.index()].is_some())
                && has_aborted(step)
        };
        if trace.setup.leaders().len() != 1 || !(0..trace.len()).any(is_late_loss) {
            continue;
        }

        tested += 1;
        let explanation = Explanation::of(&trace);
        let is_told = |cause: &Cause| {
            fault_of(&trace, cause)
                .is_some_and(|(_, fault)| fault.kind().info().nature != Nature::Repair)
                && is_late_loss(cause.step - 1)
                && cause.sentence.contains("lost")
        };
        let link = Link::new(trace.scenario.clone());
        assert!(!explanation.cause.iter().any(is_told), "{link}\n{explanation}");
    }
    assert!(tested >= 10, "only {tested} runs had a late loss");
}

/// Returns a run in which one fault silences a peer of a process, which then times out. As in a
/// counterexample, the scenario may force the timeout, and may repair the fault at once.
fn run_with_a_timeout(calm: &Trace, dice: &mut Dice) -> Option<(Trace, Fault)> {
    let step = u32::try_from(1 + dice.below(calm.steps.len())).expect("it is small");
    let (now, ids) = (calm.snapshot(step), calm.setup.ids().collect::<Vec<_>>());
    let process = ids[dice.below(ids.len())];
    let timer = now.processes[process.index()].timers.first()?.kind;
    let peer = calm.waiting(process, step).awaits.into_iter().find(|peer| *peer != process)?;

    let (from, to) = (ProcessSet::one(peer), ProcessSet::one(process));
    let (fault, repair) = match dice.below(4) {
        0 => (Fault::Crash(peer), Some(Fault::Recover(peer))),
        1 => {
            let flight = now.flights.iter().find(|it| (it.from, it.to) == (peer, process))?;
            (Fault::Drop(calm.messages[flight.id.index()].named()), None)
        }
        kind => (Fault::Cut { from, to, both_ways: kind == 2 }, Some(Fault::Heal)),
    };

    let mut draft = calm.scenario.draft().with(Trigger::Step(step), fault);
    if dice.below(4) > 0 {
        draft = draft.with(Trigger::Step(step + 1), Fault::Fire { process, timer });
        if let Some(repair) = repair {
            draft = draft.with(Trigger::Step(step + 2), repair);
        }
    }
    let trace = simulate(&draft.build().ok()?);
    let times_out =
        |it: &Event| matches!(it, Event::TimedOut { process: who, .. } if *who == process);
    trace.events.iter().any(times_out).then_some((trace, fault))
}

#[test]
fn a_fault_that_caused_a_timeout_is_never_called_needless() {
    let chain = include_str!("../full_check/bugs/needless-partition.lab");
    let programs = [chain, templates::source("2pc"), templates::source("3pc")];
    let programs = programs.map(|source| Draft::of_program(&templates::program(source), 2));
    let built_in = [draft("2pc", 2), draft("3pc", 3), draft("2pc-unilateral", 2)];
    let drafts = programs.into_iter().chain(built_in);
    let calm: Vec<_> = drafts.map(|it| simulate(&it.build().expect("it is valid"))).collect();
    // So the fault of each run below is the only possible cause of its timeouts.
    assert!(!calm.iter().flat_map(|it| &it.events).any(|it| matches!(it, Event::TimedOut { .. })));

    let (dice, mut harmful) = (&mut Dice(61), 0);
    for calm in calm.iter().cycle().take(1_200) {
        let Some((trace, fault)) = run_with_a_timeout(calm, dice) else { continue };
        let explanation = Explanation::of(&trace);
        let told = format!("{}\n{}", explanation.summary(), trace.scenario.to_text());
        assert!(!explanation.summary().contains("did not need"), "{told}");

        if violation(&trace).is_some() {
            let mut blamed = explanation.cause.iter().filter_map(|cause| fault_of(&trace, cause));
            assert!(blamed.any(|(_, other)| other == fault), "{told}");
            harmful += 1;
        }
    }
    assert!(harmful >= 10, "{harmful} runs violate a property");
}
