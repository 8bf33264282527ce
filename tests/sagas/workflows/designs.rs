//! Compares the simulator's runs of service designs with their search. `DESIGN_MUTANTS` sets the number of mutants.

mod claims;
mod runs;
mod safeguards;
mod stories;

use std::{env, fs, path::Path, process::Command, sync::LazyLock};

use coordinator_design::{Act, ActKind, Design, Report, Ruling, SearchLimits};
use coordinator_engine::{
    scenario::{Draft, Fault, Link, Scenario, Trigger},
    simulate::{design_scenario, simulate, witness_scenario},
    trace::{End, RuleStatus, Trace},
};
use coordinator_explain::story::MovedCrash;
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

/// The patterns, the seeds and their mutants, each with its name and the result of its search.
static SEARCHED: LazyLock<Vec<(String, Design, Report)>> = LazyLock::new(|| {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mutants = Path::new(env!("CARGO_TARGET_TMPDIR")).join("simulated-designs");
    let count = env::var("DESIGN_MUTANTS").unwrap_or_else(|_| "80".into());
    _ = fs::remove_dir_all(&mutants);
    let mut mutate = Command::new("python3");
    mutate.arg("-B").arg(tests.join("oracles/designs/mutate.py")).arg(count).arg(&mutants);
    assert!(mutate.status().unwrap().success());
    let mut all = Vec::new();
    for (folder, states) in [
        (tests.join("../design/patterns"), 200_000),
        (tests.join("oracles/designs/seeds"), 20_000),
        (mutants, 2_000),
    ] {
        all.extend(fs::read_dir(folder).unwrap().filter_map(|file| {
            let path = file.unwrap().path();
            if path.extension()? != "design" {
                return None;
            }

            let design = Design::parse(&fs::read_to_string(&path).unwrap()).ok()?;
            let report = design
                .search(SearchLimits { states, ..SearchLimits::default() }, &mut |_| {})
                .ok()?;
            Some((path.display().to_string(), design, report))
        }));
    }
    all.sort_by(|one, other| one.0.cmp(&other.0));
    all
});

fn acts(trace: &Trace) -> Vec<Act> {
    (0..trace.len()).flat_map(|step| trace.design_run().unwrap().acts(step)).cloned().collect()
}

/// Returns acts without their run ids and frames, which depend on who recorded them.
fn essence(acts: Vec<Act>) -> Vec<String> {
    let kind = |kind| match kind {
        ActKind::Call { request, .. } => format!("{request:?}"),
        ActKind::Crash(frame) => format!("crash {:?}", frame.message()),
        ActKind::Restart(frames) => format!("restart {}", frames.len()),
        ActKind::Fail { .. } => "fail".into(),
        other => format!("{other:?}"),
    };
    acts.into_iter().map(|it| format!("{} {} {}", it.role, it.line, kind(it.kind))).collect()
}

fn assert_round_trips(scenario: &Scenario) {
    assert_eq!(&Link::parse(&Link::new(scenario.clone()).to_string()).unwrap().scenario, scenario);
    assert_eq!(&Scenario::from_json(&scenario.to_json()).unwrap(), scenario);
    assert_eq!(&Scenario::from_text(&scenario.to_text()).unwrap(), scenario);
}

#[test]
fn every_finding_replays_act_for_act() {
    let (mut findings, mut lone_deaths, mut cycles) = (0, 0, 0);
    for (name, design, report) in &*SEARCHED {
        for (rule, ruling) in report.rules.iter().enumerate() {
            let Ruling::Broken(witness) = ruling else { continue };
            let scenario = witness_scenario(design, rule, witness)
                .unwrap_or_else(|why| panic!("{name}, rule {rule}: {why}"));
            let expected = [witness.moves.concat(), witness.cycle.concat()].concat();
            let trace = simulate(&scenario);
            if let Some(moved) = MovedCrash::of(&trace) {
                let unmoved = simulate(&moved.scenario(moved.step()).unwrap());
                assert_eq!(unmoved.events, trace.events, "{name}");
            }
            assert_eq!(essence(acts(&trace)), essence(expected), "{name}");
            assert_round_trips(&scenario);
            findings += 1;
            cycles += usize::from(!witness.cycle.is_empty());
            lone_deaths += usize::from(
                scenario.interventions.iter().any(|it| matches!(it.fault, Fault::Fail { .. })),
            );
        }
    }
    println!(
        "{findings} findings, {cycles} with a cycle, {lone_deaths} with the death of one handler"
    );
    assert!(findings > 50 && cycles > 0);
}

/// Adds a random fault, and its repair, to a run.
fn disturbed(trace: &Trace, below: &mut impl FnMut(usize) -> usize) -> Option<Scenario> {
    let cursor = u32::try_from(below(trace.steps.len().min(60)) + 1).unwrap();
    let process = ProcessId(below(trace.setup.processes.len()).try_into().unwrap());
    let ticks = [5, 20, 60, 200][below(4)];
    let (now, later) = (Trigger::Step(cursor), Trigger::Tick(trace.at(cursor).0 + ticks));
    let flights = trace.snapshot(cursor).flights;
    let message = flights.get(below(flights.len().max(1))).map(|it| trace.labelled(it.id));
    let (draft, from) = (trace.scenario.draft(), ProcessSet::one(process));
    let cut =
        Fault::Cut { from, to: trace.setup.workers().without(from), both_ways: below(2) == 0 };
    let draft: Draft = match (below(8), message) {
        (0, Some(message)) => draft.with(now, Fault::Drop(message)),
        (1, Some(message)) => draft.with(now, Fault::Duplicate(message)),
        (2 | 3, Some(message)) => draft.with(now, Fault::Delay { message, ticks }),
        (4, Some(message)) => draft.with(now, Fault::Deliver(message)),
        (5, _) => draft.with(now, cut).with(later, Fault::Heal),
        (6, _) => draft.with(now, Fault::Fail { process, times: 1 }),
        _ => draft.with(now, Fault::Crash(process)).with(later, Fault::Recover(process)),
    };
    draft.build().ok()
}

#[test]
fn faults_within_the_assumptions_break_no_rule_that_the_search_passes() {
    let (mut runs, mut settled, mut cut_off, mut wrong) = (0, 0, 0, Vec::new());
    for (name, design, report) in SEARCHED.iter().filter(|it| it.2.rules.contains(&Ruling::Holds)) {
        let mut state = 1_u64;
        let mut below = |bound: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            usize::try_from(state >> 33).unwrap() % bound
        };
        let calm = simulate(&design_scenario(design));
        for _ in 0..6 {
            let mut trace = calm.clone();
            for _ in 0..5 {
                let Some(next) = disturbed(&trace, &mut below).map(|it| simulate(&it)) else {
                    continue;
                };
                let run = next.design_run().unwrap();
                if run.contradiction().is_some() || !next.refused.is_empty() {
                    continue;
                }
                let passed =
                    (0..report.rules.len()).filter(|it| report.rules[*it] == Ruling::Holds);
                let statuses: Vec<_> = passed.map(|rule| run.status(rule, next.len())).collect();
                if statuses.contains(&RuleStatus::Broken) {
                    wrong.push(format!(
                        "{name}: {:?}",
                        coordinator_explain::report::interventions(&next.scenario)
                    ));
                    break;
                }
                runs += 1;
                settled += usize::from(!statuses.contains(&RuleStatus::Pending));
                cut_off += usize::from(next.end == End::StepLimit);
                trace = next;
            }
        }
    }
    println!("{runs} runs, {settled} without a pending rule, {cut_off} cut off");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(settled * 10 > runs * 8 && cut_off * 50 < runs);
}
