//! The search and the simulator must agree about generated recordings of code.

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::workflow_scenario,
};
use coordinator_saga::{Checker, MachineReview, Settings, Verdict};
use coordinator_workflow::{
    Bounds, FindingKind, Injection, Move, Reactions, Run, Script, Search, Workflow,
};
use serde_json::{Value, json};

use crate::{
    agreement::{play, seeds},
    generate::Random,
};

/// The second `a` and `undo_a` are other requests than the first.
const NAMES: [&str; 8] = ["a", "b", "a", "find", "undo_a", "undo_b", "undo_a", "alert"];
const LOOKUP: usize = 3;
const FIRST_RECOVERY: usize = 4;
const TIMER: usize = NAMES.len();
/// The seed of a recording that abandons both a step and its compensation.
const BOTH_ABANDONED: u64 = 432;

/// The calls in progress, and the forward and the recovery call that have failed.
#[derive(Clone, Default)]
struct Path {
    pending: Vec<usize>,
    failed: [Option<usize>; 2],
    succeeded: Vec<usize>,
    is_cancelled: bool,
}

/// Adds a random reaction and its subtree, and returns its index.
fn node(nodes: &mut Vec<Value>, random: &mut Random, mut path: Path, depth: usize) -> usize {
    let index = nodes.len();
    let abandons = Vec::from_iter(path.pending.pop_if(|_| random.one_in(6)));
    let mut starts = Vec::new();
    for _ in 0..if depth == 0 { 0 } else { 1 + usize::from(random.one_in(3)) } {
        let call = if index == 0 { random.below(2) } else { random.below(TIMER + 1) };
        // A step that races its own compensation, other than by a retry, can end in either order in the simulator.
        let is_racing =
            path.pending.contains(&(call + FIRST_RECOVERY)) && path.failed[0] != Some(call);
        let may_start = call >= LOOKUP || !(is_racing || path.succeeded.contains(&call));
        if path.pending.len() < 2 && !path.pending.contains(&call) && may_start {
            starts.push(call);
            path.pending.push(call);
        }
    }
    nodes.push(json!({ "abandons": abandons, "starts": starts }));
    if depth == 0 {
        nodes[index]["end"] = match random.below(12) {
            0 => json!({ "kind": "stuck", "line": 7 }),
            1 => json!({ "kind": "task-failure", "error": "TypeError", "line": 8 }),
            2..7 => json!({ "kind": "succeeded" }),
            label => json!({ "kind": "failed", "label": (label % 2).to_string() }),
        };
        return index;
    }
    let inputs = inputs(random, path);
    let edge = |(mut edge, next): (Value, Path)| {
        let depth = if random.one_in(5) { 0 } else { depth - 1 };
        edge["to"] = node(nodes, random, next, depth).into();
        edge
    };
    let edges: Vec<Value> = inputs.into_iter().map(edge).collect();
    nodes[index]["edges"] = edges.into();
    index
}

/// Returns the edges of a node, each with the path after it.
fn inputs(random: &mut Random, path: Path) -> Vec<(Value, Path)> {
    if random.one_in(10) {
        let side = |value| (json!({ "on": "choice", "line": 11, "value": value }), path.clone());
        return [true, false].map(side).into();
    }
    let mut inputs = Vec::new();
    for &call in &path.pending {
        let mut next = path.clone();
        next.pending.retain(|it| *it != call);
        let succeeded = [&path.succeeded[..], &[call]].concat();
        inputs.push((json!({ "on": "result", "call": call }), Path { succeeded, ..next.clone() }));
        let missing = json!({ "on": "result", "call": call, "index": 1 });
        inputs.extend((call == LOOKUP).then(|| (missing, next.clone())));
        let failed = &mut next.failed[usize::from(call >= FIRST_RECOVERY)];
        if call != TIMER && *failed.get_or_insert(call) == call {
            let failure =
                |index| (json!({ "on": "failure", "call": call, "index": index }), next.clone());
            inputs.extend((0..3).map(failure));
        }
    }
    let signal = json!({ "on": "signal", "name": "stop", "line": 9 });
    inputs.extend((inputs.is_empty() || random.one_in(4)).then(|| (signal, path.clone())));
    if !path.is_cancelled && random.one_in(4) {
        inputs.push((json!({ "on": "cancel" }), Path { is_cancelled: true, ..path }));
    }
    inputs
}

fn check(seed: u64, depth: usize) -> (Workflow, MachineReview) {
    let (mut nodes, mut random) = (Vec::new(), Random::new(seed));
    node(&mut nodes, &mut random, Path::default(), depth);
    let call = |(line, name): (u32, &str)| {
        let failures = json!([
            { "name": "Error", "kind": "error", "retried": true },
            { "name": "Timeout", "kind": "timeout", "retried": true },
            { "name": "Declined", "kind": (["refusal", "negative"][random.below(2)]) },
        ]);
        json!({
            "name": name, "line": line, "instance": if line % 4 == 3 { 2 } else { 1 },
            "attempts": 1 + random.below(2), "repeats": random.one_in(4), "failures": failures,
        })
    };
    let calls: Vec<Value> = (1..).zip(NAMES).map(call).chain([json!({ "line": 10 })]).collect();
    let recording = json!({
        "kit": (["python", "temporal"][random.below(2)]), "name": "saga", "file": "main.py", "line": 1,
        "declared": [
            { "name": "a", "role": "step", "compensation": "undo_a" },
            { "name": "b", "role": "step", "compensation": "undo_b", "idempotent": true },
            { "name": "find", "role": "no-effect", "looks_up": "a" },
            { "name": "undo_a", "role": "compensation" },
            { "name": "undo_b", "role": "compensation" },
            { "name": "alert", "role": "handover" },
        ],
        "calls": calls, "nodes": nodes,
    });
    let text = recording.to_string().replacen('{', "{\"saga-code\":3,", 1);
    let checker = Checker::of_code(&text, &text, Settings::default()).unwrap();
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    (workflow, checker.finish().machines.remove(0))
}

#[test]
fn the_simulator_reproduces_every_finding_of_code() {
    let mut kinds = std::collections::BTreeSet::new();
    for seed in seeds(60).chain([BOTH_ABANDONED]) {
        let (workflow, review) = check(seed, 3);
        // The generator records no further failure for a fallback.
        let is_partial = !review.gaps.is_empty() || workflow.has_further_failures();
        assert!(!review.stopped_early || is_partial, "seed {seed}");
        for finding in review.defects.iter().chain(&review.requirements) {
            let violated = play(&workflow, &finding.run, seed);
            let property = match finding.kind {
                FindingKind::FailedWorkflowTask
                | FindingKind::WaitsForever
                | FindingKind::MustNotCrash => Some("S5"),
                FindingKind::AppliedTwice => Some("S2"),
                kind => (kind.is_defect() || kind == FindingKind::MustAlert).then_some("S1"),
            };
            let is_right = property.is_none_or(|it| violated.contains(&it));
            assert!(
                is_right,
                "seed {seed}: {}: {:?}: {violated:?}",
                finding.message, finding.failures
            );
            kinds.insert(finding.kind);
        }
    }
    assert!(kinds.len() >= 13 && kinds.contains(&FindingKind::AppliedTwice), "{kinds:?}");
}

#[test]
fn the_simulator_delivers_a_late_request_before_the_lookup_that_finds_it() {
    const LATE: u8 = 4;
    let mut arrivals = 0;
    for seed in seeds(40) {
        let (workflow, _) = check(seed, 3);
        let choice = workflow.reactions().unwrap().choice.unwrap();
        let applied = |moves: &[Move]| {
            Run { moves: moves.into(), loses_late_requests: true }.outcome(&workflow).applied
        };
        for (task, branch) in workflow.task_ids().flat_map(|it| (0..8).map(move |own| (it, own))) {
            let failures = vec![Injection { task, failure: Some(LATE), times: None }];
            let script = Script { failures, choices: vec![(choice, branch); 4], interrupt: None };
            let run = Run { loses_late_requests: true, ..script.run(&workflow).unwrap() };
            let is_arrival = |(place, next): (usize, &Move)| {
                matches!(next, Move::Choose { .. })
                    && applied(&run.moves[..place]) != applied(&run.moves[..=place])
            };
            if run.moves.iter().enumerate().any(is_arrival) {
                let violated = play(&workflow, &run, seed);
                let is_half_done = run.outcome(&workflow).half_done.is_some();
                let agrees = violated.contains(&"S5") || violated.contains(&"S1") == is_half_done;
                assert!(agrees, "seed {seed}: {:?}", run.describe(&workflow));
                arrivals += 1;
            }
        }
    }
    assert!(arrivals > 0);
}

#[test]
fn a_link_has_the_reactions_and_the_same_defects() {
    for seed in seeds(8) {
        let (workflow, review) = check(seed, 3);
        let Some(defect) = review.defects.first() else { continue };
        let scenario = workflow_scenario(&workflow, &defect.run).unwrap();
        assert_eq!(Scenario::from_text(&scenario.to_text()).unwrap(), scenario);
        let opened = Link::parse(&Link::new(scenario).shareable().unwrap()).unwrap().scenario;
        let opened = opened.program.as_ref().unwrap().workflow().unwrap().clone();
        assert_eq!(opened, workflow);
        let again = Checker::of_workflow(opened, Vec::new(), Settings::default()).finish();
        let messages = |review: &MachineReview| {
            review.defects.iter().map(|defect| defect.message.clone()).collect::<Vec<_>>()
        };
        assert_eq!(messages(&again.machines[0]), messages(&review));
    }
}

#[test]
fn a_model_without_effects_keeps_version_2_and_its_rules() {
    let mut excused = 0;
    for seed in seeds(20) {
        let (workflow, review) = check(seed, 3);
        let mut reactions = workflow.reactions().unwrap().clone();
        reactions.effects = None;
        let stored = Workflow::with_reactions(workflow.definition().clone(), reactions).unwrap();
        for defect in &review.defects {
            let outcome = defect.run.outcome(&workflow);
            if outcome.is_handed_over && outcome.half_done.is_some() {
                assert_eq!(defect.run.outcome(&stored).half_done, None);
                let scenario = workflow_scenario(&stored, &defect.run).unwrap();
                assert!(scenario.program.as_ref().unwrap().text().starts_with(r#"{"workflow":2,"#));
                excused += 1;
            }
        }
    }
    assert!(excused > 0);
}

#[test]
fn a_model_that_is_cut_down_to_one_run_plays_it_but_never_passes() {
    let (workflow, review) = check(1, 4);
    let run = &review.defects[0].run;
    let part = workflow.restricted_to(run);
    let size = |it: &Workflow| it.reactions().unwrap().nodes.len();
    assert!(size(&part) <= run.moves.len() + 1 && size(&part) < size(&workflow));
    assert_eq!(run.outcome(&part), run.outcome(&workflow));
    let again = Checker::of_workflow(part, Vec::new(), Settings::default()).finish();
    assert!(again.machines[0].stopped_early && again.machines[0].verdict != Verdict::Passed);
}

#[test]
fn reactions_that_loop_or_refer_to_nothing_are_rejected() {
    let (workflow, _) = check(0, 2);
    let reactions = serde_json::to_value(workflow.reactions()).unwrap();
    let open = |node: Value| {
        let mut reactions = reactions.clone();
        reactions["nodes"][0] = node;
        Workflow::with_reactions(
            workflow.definition().clone(),
            serde_json::from_value(reactions).unwrap(),
        )
    };
    assert!(open(json!({ "calls": [[0, 1]] })).is_ok());
    for wrong in [
        json!({ "calls": [[200, 1]] }),
        json!({ "edges": [[{ "success": 0 }, { "node": 0 }]] }),
        json!({ "edges": [[{ "success": 0 }, "retry"]] }),
        json!({ "edges": [[{ "branch": 99 }, "skip"]] }),
        json!({ "limits": [[200, 1]] }),
        json!({ "end": { "failed": 999 } }),
        json!({ "end": { "succeeded": [0, [200], []] } }),
    ] {
        assert!(open(wrong.clone()).is_err(), "{wrong}");
    }
}

/// Returns the model of code that calls the request `second` if the step `a` is refused.
fn after_refusal(second: &Value, has_failure: bool) -> Workflow {
    let failures = json!([{ "name": "Declined", "kind": "refusal" }]);
    let edges = |call: usize, [result, failure]: [usize; 2]| {
        vec![
            json!({ "on": "result", "call": call, "to": result }),
            json!({ "on": "failure", "call": call, "index": 0, "to": failure }),
        ]
    };
    let mut calls = json!([{ "name": "a" }, second]);
    for call in calls.as_array_mut().unwrap() {
        (call["line"], call["failures"]) = (json!(1), failures.clone());
    }

    let success = json!({ "end": { "kind": "succeeded" } });
    let mut nodes = vec![
        json!({ "starts": [0], "edges": edges(0, [1, 2]) }),
        success.clone(),
        json!({ "starts": [1], "edges": edges(1, [3, 4])[..=usize::from(has_failure)] }),
        success,
    ];
    nodes.extend(has_failure.then(|| json!({ "end": { "kind": "failed", "label": "Declined" } })));
    let recording = json!({
        "kit": "python", "name": "saga", "file": "main.py", "line": 1, "calls": calls, "nodes": nodes,
        "declared": [{ "name": "a", "role": "step", "fallback": "b" }, { "name": "b", "role": "step" }],
    });
    let text = recording.to_string().replacen('{', "{\"saga-code\":2,", 1);
    let checker = Checker::of_code(&text, &text, Settings::default()).unwrap();
    checker.document().machines[0].workflow().unwrap().clone()
}

#[test]
fn a_recording_needs_the_failure_of_a_fallback_and_of_a_further_request() {
    let (fallback, further) = (json!({ "name": "b" }), json!({ "name": "a", "instance": 2 }));
    let is_complete = |second, has_failure| {
        let workflow = after_refusal(second, has_failure);
        // The model of an old recording is partial in any case.
        let reactions = Reactions { is_partial: false, ..workflow.reactions().unwrap().clone() };
        let workflow = Workflow::with_reactions(workflow.definition().clone(), reactions).unwrap();
        Search::new(workflow, Bounds::default()).finish().is_complete
    };
    assert!(is_complete(&fallback, true) && !is_complete(&fallback, false));
    assert!(is_complete(&further, true) && !is_complete(&further, false));
}
