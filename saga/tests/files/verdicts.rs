//! Definitions with a subtle mistake, and their sound controls. They are checked without answers.

use coordinator_saga::{
    Assumptions, CaveatKind, Checker, MachineReview, Model, Settings, TaskRole, Verdict, fix_all,
    read, review, workflow::FindingKind,
};

fn source(name: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples/verdicts");
    std::fs::read_to_string(format!("{folder}/{name}")).unwrap()
}

fn check(source: &str) -> MachineReview {
    review(source, &Assumptions::default(), Settings::default()).unwrap().machines.remove(0)
}

fn error(source: &str) -> String {
    let model = read(source, &Assumptions::default()).map(|mut it| it.machines.remove(0).model);
    let (Err(error) | Ok(Model::Invalid(error))) = model else { panic!("accepted: {source}") };
    error.message
}

#[test]
fn a_guarded_fallback_passes() {
    for name in ["sound.asl", "sound.seata", "choice.seata"] {
        let report = check(&source(&format!("fallback-{name}.json")));
        assert_eq!(report.verdict, Verdict::Passed, "{name}: {}", report.summary);
        assert!(report.bounds.iter().any(|it| it.contains("only a failure reaches")), "{name}");
    }
}

#[test]
fn an_unguarded_fallback_fails_until_it_is_fixed() {
    let handler =
        r#""Catch": [{"Exceptions": ["java.lang.Throwable"], "Next": "RollBack"}], "Next": "Done""#;
    let chosen = source("fallback-choice.seata.json").replace(handler, r#""Next": "Done""#);
    let sources =
        [source("fallback-no-catch.seata.json"), chosen, source("fallback-no-catch.asl.json")];
    for (index, source) in sources.iter().enumerate() {
        let report = check(source);
        let uncaught = report.defects.iter().find(|it| it.kind == FindingKind::UncaughtError);
        assert!(uncaught.unwrap().failures[1].starts_with("BookTrain"), "{index}");

        let (saved, settings) = (Assumptions::default(), Settings::default());
        let checker = Checker::new(source, &saved, settings).unwrap();
        let fixed = fix_all(source, &saved, settings, checker).unwrap();
        assert_eq!(check(&fixed.source).verdict, Verdict::Passed, "{}", fixed.source);
    }
}

#[test]
fn a_choice_leads_to_a_fallback_only_if_that_does_the_same_work() {
    let sound = source("fallback-choice.seata.json");
    let other = sound
        .replace(r#""trains", "ServiceMethod": "book""#, r#""trains", "ServiceMethod": "ship""#);
    let claims: Vec<String> = check(&other).questions.into_iter().map(|it| it.claim).collect();
    assert_eq!(claims, ["BookTrain replaces BookFlight"]);

    let inverted = sound.replace("[booked] == true", "[booked] == false");
    let unknown = sound.replace(r##""#root == false": "FA""##, r##""#root == false": "UN""##);
    for source in [inverted, unknown] {
        assert_eq!(check(&source).verdict, Verdict::Defects, "{source}");
    }
}

#[test]
fn a_doubtful_value_is_a_caveat_that_can_be_accepted() {
    for (name, kind) in [
        ("swapped-ids.asl.json", CaveatKind::OtherValue),
        ("swapped-ids.seata.json", CaveatKind::OtherValue),
        ("wait-soon.asl.json", CaveatKind::InvalidValue),
        ("parse-after-effect.asl.json", CaveatKind::InvalidValue),
    ] {
        let report = check(&source(name));
        assert_eq!(report.verdict, Verdict::Inconclusive, "{name}");

        let mut saved = Assumptions::default();
        for caveat in report.caveats {
            assert_eq!(caveat.kind, kind, "{name}");
            let mut acceptance = caveat.acceptance.unwrap();
            acceptance.reason = "Intended".into();
            saved.accept(&report.name, acceptance);
        }
        let accepted =
            review(&source(name), &saved, Settings::default()).unwrap().machines.remove(0);
        assert!(
            accepted.verdict == Verdict::Passed && !accepted.accepted_caveats.is_empty(),
            "{name}"
        );
    }
}

#[test]
fn a_definition_that_cannot_run_is_an_error() {
    for (name, expected) in [
        ("no-service-method.seata.json", "cannot run `RefundCard` without `ServiceMethod`"),
        ("lower-case-forward.seata.json", "`Compensate` or `Forward`"),
        ("todo.saga.yaml", "must be a name, but is `TODO`"),
        ("dash.saga.yaml", "must be a name, but is `-`"),
    ] {
        assert!(error(&source(name)).contains(expected), "{name}");
    }
}

#[test]
fn a_placeholder_is_neither_a_compensation_nor_a_handover() {
    let plan = source("todo.saga.yaml");
    for name in ["tbd", "'???'", "N/A", "not implemented", "'TODO: release'", "{ name: TODO }"] {
        assert!(error(&plan.replace("TODO", name)).contains("must be a name"), "{name}");
    }
    assert!(
        error(&plan.replace("TODO", "Release").replace("OpenTicket", "TBD")).contains("`handover`")
    );
    for name in ["DeleteTodo", "TodoRemoval", "取消"] {
        assert_eq!(check(&plan.replace("TODO", name)).verdict, Verdict::Passed, "{name}");
    }
}

#[test]
fn a_task_that_only_a_failed_compensation_reaches_undoes_nothing() {
    let report = check(&source("alert-as-compensation.asl.json"));
    let alert = report.assumptions.iter().find(|it| it.task == "CompensationFailed").unwrap();
    assert_ne!(alert.assumption.role, TaskRole::Compensation);
    assert!(report.defects.iter().any(|it| it.kind == FindingKind::NoCompensation));
}
