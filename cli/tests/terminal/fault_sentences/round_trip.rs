//! Sentences that the product prints about a run can be parsed as faults, and reproduce that run.

use coordinator_engine::{
    analysis::narrate,
    event::Event,
    scenario::{Draft, Fault, LIBRARY, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::{
    batch::{Batch, FaultRates},
    fault_sentences::with_faults,
    story::Explanation,
};
use coordinator_protocols::protocol::{Convention, ProcessId};

use super::run;

/// Returns the library's runs, and runs with random faults.
fn runs() -> Vec<Trace> {
    let mut runs: Vec<_> = LIBRARY.iter().map(|entry| simulate(&entry.scenario())).collect();
    let rates = FaultRates { lost: 50, crashed: 300, recover_after: None };
    for name in ["2pc", "3pc", "paxos-commit", "kv-lost-update", "saga-orchestrated"] {
        let batch = Batch::new(&run(name), rates, Convention::RStar).expect("the rates are valid");
        runs.extend((1..=6).map(|seed| batch.run(seed)));
    }

    // An explanation counts the many receivers that a broadcast did not reach.
    for name in ["2pc", "3pc"] {
        let lines = ["participants: 5", "just after C's 6th message: crash C"];
        runs.push(simulate(&run(name).with_lines(&lines).expect("they are valid")));
    }
    runs
}

/// Returns the scenario without the intervention that took effect last, and that intervention's step.
fn before_last_fault(trace: &Trace) -> Option<(Scenario, Fault, u32)> {
    let mut steps = (0..trace.len()).zip(&trace.steps).rev();
    let (step, index) = steps.find_map(|(step, it)| Some((step, it.intervention?)))?;
    let mut draft = trace.scenario.draft();
    let last = draft.interventions.remove(index.into());
    Some((draft.build().expect("it was valid with one more"), last.fault, step))
}

/// Returns what a process sends, receives and logs until it crashes for the last time.
fn acts_until_crash(trace: &Trace, id: ProcessId) -> Vec<&Event> {
    let own: Vec<_> = trace.events.iter().filter(|it| it.process() == Some(id)).collect();
    let crash = own.iter().rposition(|it| matches!(it, Event::Crashed { .. })).expect("it crashes");
    let is_act = |it: &&Event| matches!(it, Event::Sent { .. } | Event::Wrote { .. });
    own.into_iter().take(crash).filter(is_act).collect()
}

#[test]
fn the_printed_interventions_of_a_run_parse_back_to_the_same_scenario() {
    for trace in runs() {
        let (scenario, setup) = (&trace.scenario, &trace.setup);
        let bare = Draft { interventions: Vec::new(), ..scenario.draft() }.build().unwrap();
        let phrase = |it| narrate::intervention(setup, scenario.info(), it);
        let lines: Vec<_> = scenario.interventions.iter().map(phrase).collect();
        assert_eq!(with_faults(&bare, &lines).as_ref(), Ok(scenario));
    }
}

#[test]
fn the_printed_sentence_of_a_step_works_as_a_trigger_just_after_that_step() {
    let (mut tried, mut wrong) = (0, Vec::new());
    for name in ["2pc", "3pc", "paxos-commit", "kv-lost-update", "saga-orchestrated"] {
        let plain = simulate(&run(name));
        for trace in [plain.clone(), plain.with_shop_names()] {
            let mut seen = Vec::new();
            for step in 0..trace.len() {
                let event = &trace.events_of(step)[0];
                let (Event::Sent { .. } | Event::Received { .. } | Event::Wrote { .. }) = event
                else {
                    continue;
                };
                let sentence = narrate::sentence(&trace, event).unwrap();
                if seen.contains(&sentence) {
                    continue;
                }

                let victim = trace.setup.name(event.process().unwrap());
                let line = format!("crash {victim} after {sentence}");
                let found = with_faults(&trace.scenario, &[&line]);
                let cursor = found.map(|it| trace.cursor_of(&it.interventions[0].trigger));
                if cursor != Ok(Some(step + 1)) {
                    wrong.push(format!("{name}, step {step}: {line} {cursor:?}"));
                }
                seen.push(sentence);
                tried += 1;
            }
        }
    }
    assert!(wrong.is_empty() && tried > 200, "{tried}\n{}", wrong.join("\n"));
}

/// An explanation gives no time, so it fixes a crash only relative to the acts of its process.
#[test]
fn a_fault_sentence_printed_by_explain_parses_back_to_a_fault_at_the_same_point() {
    let (mut tried, mut wrong) = (0, Vec::new());
    for trace in runs().into_iter().flat_map(|it| [it.clone(), it.with_shop_names()]) {
        let Some((base, fault, step)) = before_last_fault(&trace) else { continue };
        let causes = Explanation::of(&trace).cause;
        let Some(cause) = causes.iter().find(|it| it.step == step + 1) else { continue };
        let line = cause.sentence.split_inclusive(". ").next().unwrap();

        let is_same = |found: &Trace| match fault {
            Fault::Crash(id) => acts_until_crash(found, id) == acts_until_crash(&trace, id),
            Fault::FailWrite(_) | Fault::UncertainWrite(_) => found.events == trace.events,
            _ => {
                let message = |it: &Trace, fault: Fault| it.message(*fault.message()?);
                let last = found.scenario.interventions.last().unwrap().fault;
                (last.kind(), message(found, last)) == (fault.kind(), message(&trace, fault))
            }
        };
        let is_placed = match fault {
            Fault::Crash(_) | Fault::FailWrite(_) | Fault::UncertainWrite(_) => {
                line.contains(" crashed after ") || line.contains(" crashed before ")
            }
            Fault::Drop(it) | Fault::Duplicate(it) => {
                line.starts_with("The network")
                    && trace.labelled(trace.message(it).unwrap()).nth == 1
            }
            _ => false,
        };
        if is_placed {
            let found = with_faults(&base, &[line]).map(|it| is_same(&simulate(&it)));
            if found != Ok(true) {
                wrong.push(format!("{line} {found:?}\n{}", trace.scenario.to_text()));
            }
            tried += 1;
        }
    }
    assert!(wrong.is_empty() && tried > 40, "{tried}\n{}", wrong.join("\n"));
}
