//! The search, the simulator and the general model checker must agree about generated workflows.

use coordinator_engine::{
    analysis::{
        verdict::{Ruling, Verdict},
        workflow_progress::visited,
    },
    explore::{Budget, Goal, Query, QueryLimit, QueryResult, explore},
    scenario::{Link, Scenario},
    simulate::{simulate, workflow_scenario},
};
use coordinator_workflow::{
    Event, FindingKind, Injection, Interruption, Run, Script, StateId, Workflow,
};

use crate::{
    builder::{defects, findings},
    generate::{Random, workflow},
};

/// Returns the seeds to try. `WORKFLOWS=n` tries more.
pub(crate) fn seeds(usual: u64) -> std::ops::Range<u64> {
    0..std::env::var("WORKFLOWS").map_or(usual, |count| count.parse().unwrap())
}

/// Plays a run message by message, checks that it makes the same calls, and returns the violated properties.
pub(crate) fn play(workflow: &Workflow, run: &Run, seed: u64) -> Vec<&'static str> {
    let trace = simulate(&workflow_scenario(workflow, run).unwrap());
    let context = format!("seed {seed}: {:?}", run.describe(workflow));
    assert_eq!(trace.refused, [], "{context}");
    let called = run.outcome(workflow).events.into_iter().filter_map(|event| match event {
        Event::Called(task) => Some(workflow.caller(task)),
        _ => None,
    });
    assert_eq!(visited(&trace, trace.len()), called.collect::<Vec<_>>(), "{context}");
    let properties = Verdict::at(&trace, trace.len()).properties;
    properties.iter().filter(|it| it.ruling == Ruling::Violated).map(|it| it.id).collect()
}

#[test]
fn the_simulator_reproduces_every_finding() {
    let (mut kinds, mut passed) = (std::collections::BTreeSet::new(), 0);
    for seed in seeds(150) {
        let workflow = workflow(seed);
        let found = findings(&workflow);
        let is_correct = found.iter().all(|it| !it.kind.is_defect());
        passed += u32::from(is_correct);
        for finding in found {
            let violated = play(&workflow, &finding.run, seed);
            let is_right = match finding.kind {
                FindingKind::NotIdempotent => violated.contains(&"S2"),
                FindingKind::NoTimeout => violated.contains(&"S5"),
                FindingKind::MustAlert => violated.contains(&"S1"),
                kind if kind.is_defect() => violated.contains(&"S1"),
                _ => violated.is_empty() || !is_correct,
            };
            assert!(is_right, "seed {seed}: {}: {violated:?}", finding.message);
            kinds.insert(finding.kind);
        }
    }
    assert!(passed >= 10 && kinds.len() >= 13, "{passed} passed; {kinds:?}");
}

#[test]
fn scripted_runs_get_the_same_verdict_in_the_simulator() {
    for seed in seeds(400) {
        let (workflow, mut random) = (workflow(seed), Random::new(!seed));
        let tasks: Vec<_> = workflow.task_ids().collect();
        let mut injection = |_| Injection {
            task: tasks[random.below(tasks.len())],
            failure: Some([0, 1, 2, 3, 4][random.below(5)]),
            times: Some([1, 2][random.below(2)]),
        };
        let script = Script { failures: (0..4).map(&mut injection).collect(), ..Script::default() };
        // Late requests are lost, because the simulator also judges the states between their arrivals.
        let run = Run { loses_late_requests: true, ..script.run(&workflow).unwrap() };
        let (outcome, violated) = (run.outcome(&workflow), play(&workflow, &run, seed));
        let expected =
            [outcome.half_done.is_some(), !outcome.repeated.is_empty(), outcome.ending.is_none()];
        assert_eq!(["S1", "S2", "S5"].map(|id| violated.contains(&id)), expected, "seed {seed}");
    }
}

#[test]
fn no_run_within_the_bounds_goes_wrong_in_a_workflow_without_defects() {
    for seed in seeds(300) {
        let (workflow, mut random) = (workflow(seed), Random::new(!seed));
        if !defects(&workflow).is_empty() {
            continue;
        }
        let (forward, recovery): (Vec<_>, Vec<_>) =
            workflow.task_ids().partition(|it| workflow.is_forward(*it));
        for _ in 0..200 {
            let (step, during) =
                (forward[random.below(forward.len())], forward[random.below(forward.len())]);
            let undo = recovery.get(random.below(recovery.len() + 1));
            let failures = [step; 3].into_iter().chain(undo.copied()).map(|task| Injection {
                task,
                failure: [0, 1, 2, 3, 4, 5].get(random.below(7)).copied(),
                times: Some(1),
            });
            let failures = failures.collect();
            let states = (0..).map(StateId).take(workflow.definition().states.len());
            let choices = states.map(|state| (state, random.one_in(2).into())).collect();
            let interrupt = Interruption::ALL.get(random.below(4)).map(|it| (*it, during));
            let mut run = Script { failures, choices, interrupt }.run(&workflow).unwrap();
            run.loses_late_requests = random.one_in(2);
            let outcome = run.outcome(&workflow);
            let is_right = outcome.half_done.is_none()
                && outcome.repeated.is_empty()
                && outcome.ending.is_some();
            assert!(is_right, "seed {seed}: {:?}", run.describe(&workflow));
        }
    }
}

#[test]
fn the_general_checker_finds_no_violation_in_a_workflow_without_defects() {
    let (mut safe, mut violated) = (0, 0);
    for seed in seeds(60) {
        let workflow = workflow(seed);
        let run = Script::default().run(&workflow).unwrap();
        let mut query = Query::new(workflow_scenario(&workflow, &run).unwrap());
        // A second timeout could exhaust a compensation's retries, which the search of the workflow does not allow.
        query.settings.budget = Budget { losses: 1, timeouts: Some(1), ..Budget::default() };
        query.settings.goal = Goal::Safety;
        query.settings.states = Some(20_000);
        match explore(&query).unwrap().finish().0 {
            QueryResult::Found(witness) => {
                assert!(!defects(&workflow).is_empty(), "seed {seed}: {}", witness.why);
                violated += 1;
            }
            QueryResult::None => {
                assert!(!workflow.has_choices(), "seed {seed}: only one branch was searched");
                safe += 1;
            }
            result => assert!(
                matches!(result, QueryResult::Limit(QueryLimit::Choices | QueryLimit::States)),
                "seed {seed}: {result:?}"
            ),
        }
    }
    assert!(safe >= 5 && violated >= 5, "{safe} safe, {violated} violated");
}

#[test]
fn runs_survive_links_and_files() {
    for seed in seeds(20) {
        let workflow = workflow(seed);
        for finding in findings(&workflow).iter().take(6) {
            let scenario = workflow_scenario(&workflow, &finding.run).unwrap();
            let address = Link::new(scenario.clone()).address();
            assert_eq!(Link::parse(&address).unwrap().scenario, scenario);
            assert_eq!(Link::parse_without_program(&address).unwrap().scenario, scenario);
            assert_eq!(Scenario::from_text(&scenario.to_text()).unwrap(), scenario);
            assert_eq!(Scenario::from_json(&scenario.to_json()).unwrap(), scenario);
        }
    }
}
