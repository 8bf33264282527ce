//! The meaning of the saga file's keys.

use coordinator_saga::{
    Assumptions, TEMPLATES, Verdict, read,
    workflow::{Event, FindingKind::*, Script},
};

use crate::{checked, kinds, template};

fn saga(rest: &str) -> String {
    format!("version: 1\ndefaults: {{ timeout: 1s, retries: 1 }}\n{rest}")
}

#[test]
fn only_the_first_template_passes() {
    let verdicts: Vec<Verdict> = TEMPLATES.iter().map(|it| checked(it.source).verdict).collect();
    assert_eq!(verdicts[0], Verdict::Passed);
    assert!(verdicts[1..].iter().all(|it| *it == Verdict::Defects), "{verdicts:?}");
    assert_eq!(kinds(template("parallel")), [SkippedCompensation]);
    assert_eq!(kinds(template("cancellation")), [Cancellation]);
    assert_eq!(kinds(template("pivot")), [FailureAfterPivot]);
}

#[test]
fn a_step_without_after_waits_for_every_step_above_it() {
    let source =
        saga("steps: {A: {after: B}, B: {after: []}, C: {after: []}, D: {}, E: {after: [D]}}");
    let document = read(&source, &Assumptions::default()).unwrap();
    let workflow = document.machines[0].workflow().unwrap();
    let lanes = workflow.state(workflow.definition().start).kind.lanes().iter();
    let lanes: Vec<_> = lanes.map(|it| (&*workflow.state(it.start).name, &it.after[..])).collect();
    assert_eq!(lanes, [("B", &[][..]), ("A", &[0]), ("C", &[]), ("D", &[1, 2]), ("E", &[3])]);
    let outcome = Script::default().run(workflow).unwrap().outcome(workflow);
    assert_eq!(outcome.events.iter().filter(|it| matches!(it, Event::Called(_))).count(), 5);
    assert!(outcome.is_completed);
}

#[test]
fn each_key_decides_its_finding() {
    let undone = "A: {compensation: UndoA}";
    let pivot = "P: {pivot: true, retries: forever}";
    for (rest, expected) in [
        (format!("steps: {{{undone}}}"), &[][..]),
        ("steps: {A: {}}".into(), &[NoCompensation]),
        (format!("steps: {{{undone}, B: {{effect: false}}}}"), &[]),
        ("steps: {A: {compensation: {name: UndoA, retries: 0}}}".into(), &[FailedCompensation]),
        ("handover: Alert\nsteps: {A: {compensation: {name: UndoA, retries: 0}}}".into(), &[]),
        ("steps: {A: {compensation: UndoA, idempotent: false}}".into(), &[NotIdempotent]),
        ("steps: {A: {compensation: UndoA, idempotent: false, retries: 0}}".into(), &[]),
        ("steps: {A: {compensation: {name: UndoA, timeout: 1s}, timeout: none}}".into(), &[NoTimeout]),
        ("deadline: 1h\nsteps: {A: {compensation: {name: UndoA, timeout: 1s}, timeout: none}}".into(), &[]),
        ("deadline: 1h\nsteps: {A: {compensation: UndoA, timeout: none}}".into(), &[NoTimeout]),
        (format!("compensate: completed\nsteps: {{{undone}}}"), &[SkippedCompensation]),
        (format!("deadline: {{after: 1h, compensate: none}}\nsteps: {{{undone}}}"), &[Deadline]),
        (format!("deadline: {{after: none, compensate: none}}\nsteps: {{{undone}}}"), &[]),
        (format!("cancellation: {{compensate: none}}\nsteps: {{{undone}}}"), &[Cancellation]),
        (format!("cancellation: true\nsteps: {{{undone}, {pivot}}}"), &[]),
        (format!("steps: {{{undone}, P: {{pivot: true}}}}"), &[UnknownPivot]),
        (format!("handover: Alert\nsteps: {{{undone}, P: {{pivot: true}}, B: {{}}}}"), &[]),
        (format!("steps: {{{pivot}, B: {{}}}}"), &[FailureAfterPivot]),
        (format!("steps: {{{pivot}, B: {{retries: forever}}}}"), &[]),
        (format!("steps: {{{pivot}, A: {{after: [], compensation: UndoA}}}}"), &[UnknownPivot, FailureAfterPivot]),
        (
            "services: {S: {retries: 0}}\nsteps: {A: {service: S, retries: 1, compensation: UndoA}}".into(),
            &[FailedCompensation],
        ),
    ] {
        assert_eq!(kinds(&saga(&rest)), expected, "{rest}");
    }
}

#[test]
fn a_refusal_is_retried_only_after_the_pivot() {
    // If it were retried, no run could reach the step without a compensation.
    let before = saga("steps: {A: {retries: forever}, P: {pivot: true, retries: forever}}");
    assert_eq!(checked(&before).defects[0].failures, ["P is refused (Refused)"]);
}

#[test]
fn declaring_idempotence_removes_the_requirement() {
    let needs =
        |source: &str| checked(source).requirements.iter().any(|it| it.kind == MustBeIdempotent);
    assert!(needs(template("order")));
    assert!(!needs(&template("order").replace("retries: 2", "retries: 2, idempotent: true")));
}

#[test]
fn bounds_are_stated() {
    let bounds =
        checked(&saga("deadline: 5m\nsteps: {A: {pivot: true, retries: 500}}")).bounds.join("\n");
    for text in [
        "at most 1 forward task",
        "checked as 10",
        "Durations are not compared",
        "Once A has been called",
    ] {
        assert!(bounds.contains(text), "{bounds}");
    }
}

#[test]
fn a_file_without_effects_gets_no_verdict() {
    assert_eq!(checked(&saga("steps: {A: {effect: false}}")).verdict, Verdict::NotASaga);
}

#[test]
fn the_manual_shows_the_first_template() {
    assert!(include_str!("../../../docs/saga-file.md").contains(TEMPLATES[0].source));
}
