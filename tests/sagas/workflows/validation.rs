//! Links can contain any model, so an invalid one must be rejected and a valid one must run.

use coordinator_engine::{
    scenario::Scenario,
    simulate::{simulate, workflow_scenario},
};
use coordinator_workflow::{Bounds, Definition, Kind, Script, Search, StateId, Workflow};

use crate::{
    builder::{Builder, STEP},
    generate::{Random, workflow},
};

fn error(builder: &Builder, start: StateId) -> String {
    Workflow::new(Definition { start, ..builder.0.clone() }).unwrap_err().to_string()
}

#[test]
fn impossible_control_flow_is_rejected() {
    let mut builder = Builder::new();
    let task = builder.task("A", STEP);
    let call = builder.call(task, 0, vec![], Some(StateId(1)));
    assert_eq!(error(&builder, call), "`A` leads to a state that does not exist");
    let next = builder.state("Loop", Kind::Pass { next: Some(call) });
    assert_eq!(error(&builder, call), "`A` leads to a loop that has no exit");
    *builder.kind_mut(next) = Kind::Fail { error: "Always".into() };
    assert!(error(&builder, call).contains("starts no path that succeeds"));
    *builder.kind_mut(next) = Kind::Pass { next: None };
    let both = builder.parallel(&[call, call], vec![], None);
    assert_eq!(error(&builder, both), "`Parallel` has lanes that share a task");
    builder.0.states.pop();
    let nested = builder.parallel(&[both], vec![], None);
    assert!(error(&builder, nested).contains("nests more than 16 levels"));
    builder.0.states.pop();
    builder.task_mut(task).name = "A\u{1b}[2J".into();
    assert!(error(&builder, call).contains("printable characters"));
}

#[test]
fn a_scenario_with_changed_numbers_never_panics() {
    let mut opened = 0;
    for seed in 0..300 {
        let (workflow, mut random) = (workflow(seed), Random::new(seed));
        let run = Script::default().run(&workflow).unwrap();
        let mut text = workflow_scenario(&workflow, &run).unwrap().to_text().into_bytes();
        let digits: Vec<usize> = (0..text.len()).filter(|at| text[*at].is_ascii_digit()).collect();
        for _ in 0..2 {
            text[digits[random.below(digits.len())]] = b"0123456789"[random.below(10)];
        }
        let Ok(scenario) = Scenario::from_text(&String::from_utf8(text).unwrap()) else { continue };
        opened += 1;
        simulate(&scenario);
        let workflow = scenario.program.as_ref().unwrap().workflow().unwrap().clone();
        Search::new(workflow, Bounds { bytes: 1 << 18, ..Bounds::default() }).finish();
    }
    assert!((30..290).contains(&opened), "{opened}");
}

#[test]
fn a_newer_model_is_reported() {
    let workflow = workflow(1);
    let run = Script::default().run(&workflow).unwrap();
    let text = workflow_scenario(&workflow, &run).unwrap().to_text();
    let error = Scenario::from_text(&text.replace("\"workflow\":1", "\"workflow\":5")).unwrap_err();
    assert!(error.to_string().contains("version 5 needs a newer release"), "{error}");
    let error = Scenario::from_text(&text.replace("\"workflow\":1", "\"workflow\":2")).unwrap_err();
    assert!(error.to_string().contains("`reactions` from version 2"), "{error}");
}
