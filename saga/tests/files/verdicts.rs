//! Definitions with a subtle mistake, and their sound controls. They are checked without answers.

use coordinator_saga::{
    Assumptions, CaveatKind, Checker, MachineReview, Model, Settings, TaskRole, Verdict, fix_all,
    read, review, workflow::FindingKind,
};
use serde_json::Value;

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
fn a_rollback_after_a_fallback_must_undo_it() {
    let mut saga: Value = serde_json::from_str(&source("fallback-sound.asl.json")).unwrap();
    let states = &mut saga["States"];
    for (name, copy, function) in
        [("BookHotel", "ChargeCard", "charge-card"), ("CancelHotel", "RefundCard", "refund-card")]
    {
        states[copy] = states[name].clone();
        states[copy]["Parameters"]["FunctionName"] = function.into();
    }
    states["ChargeCard"]["Catch"][0]["Next"] = "RefundCard".into();
    for (name, next) in [
        ("BookFlight", "ChargeCard"),
        ("BookTrain", "ChargeCard"),
        ("ChargeCard", "Done"),
        ("RefundCard", "CancelFlight"),
    ] {
        states[name]["Next"] = next.into();
    }
    let report = check(&saga.to_string());
    assert_eq!(report.verdict, Verdict::Defects, "{}", report.summary);
    assert!(report.defects[0].message.starts_with("BookTrain stays applied"));

    saga["States"]["RefundCard"]["Next"] = "CancelTrain".into();
    saga["States"]["CancelTrain"]["Next"] = "CancelFlight".into();
    assert_eq!(check(&saga.to_string()).verdict, Verdict::Passed);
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

/// Returns a Seata saga with this `Input` of a step and of its compensation.
fn passing(step: &str, undo: &str) -> String {
    source("swapped-ids.seata.json")
        .replace(r#""$.[orderId]", "$.[customerId]""#, step)
        .replace(r#""$.[customerId]", "$.[orderId]""#, undo)
}

#[test]
fn a_constant_without_a_name_is_compared_if_it_may_be_a_place() {
    for (step, undo, differs) in [
        (r#""north""#, r#""south""#, true),
        (r#""north""#, r#""$.[orderId]""#, true),
        (r#""$.[warehouse]""#, r#""south""#, true),
        (r#""north""#, r#""north""#, false),
        (r#""north", "south""#, r#""south", "north""#, false),
        (r#""PENDING""#, r#""CANCELLED""#, false),
        (r#""$.[accountId]""#, r#""The payment failed""#, false),
        (r#""north""#, r#""north wing""#, true),
        (r#"{"lager": "nord"}"#, r#"{"lager": "sued"}"#, true),
        (r#""north", "$.[amount]""#, r#""$.[amount]", "south""#, true),
        (r#""/north/hold""#, r#""/south/release""#, true),
        (r#""/north/hold""#, r#""/north/release""#, false),
        ("1", "2", true),
        ("1, true", "-1, false", false),
    ] {
        let [step, undo] = [step, undo].map(|rest| format!(r#""$.[orderId]", {rest}"#));
        let caveats = check(&passing(&step, &undo)).caveats;
        assert_eq!(caveats.iter().any(|it| it.kind == CaveatKind::OtherValue), differs, "{undo}");
    }
}

#[test]
fn a_variable_that_a_later_task_sets_again_is_doubtful() {
    for (variable, is_doubtful) in [("orderId", true), ("paymentId", false)] {
        let output = format!(r#""charge", "Output": {{"{variable}": "$.#root"}}"#);
        let source =
            passing(r#""$.[orderId]""#, r#""$.[orderId]""#).replace(r#""charge""#, &output);
        let caveats = check(&source).caveats;
        assert_eq!(caveats.iter().any(|it| it.kind == CaveatKind::OtherValue), is_doubtful);
    }
}

#[test]
fn an_acceptance_covers_no_other_doubt_about_its_read() {
    let source = passing(r#""$.[orderId]""#, r#""$.[userId]""#);
    let report = check(&source);
    let input = report.caveats.into_iter().find(|it| it.kind == CaveatKind::RollbackInput);
    let mut acceptance = input.unwrap().acceptance.unwrap();
    acceptance.reason = "Every caller passes it".into();
    let mut saved = Assumptions::default();
    saved.accept(&report.name, acceptance);

    let report = review(&source, &saved, Settings::default()).unwrap().machines.remove(0);
    let open: Vec<_> = report.caveats.iter().map(|it| it.kind).collect();
    assert_eq!((report.verdict, open), (Verdict::Inconclusive, vec![CaveatKind::OtherValue]));
}

#[test]
fn the_type_of_a_seata_state_may_have_any_case() {
    let lower = |name: &str| {
        let kinds = ["ServiceTask", "CompensationTrigger", "Choice", "Succeed", "Fail"];
        kinds.into_iter().fold(source(name), |text, kind| {
            let field = format!(r#""Type": "{kind}""#);
            text.replace(&field, &field.replace(kind, &kind.to_lowercase()))
        })
    };
    assert_eq!(check(&lower("fallback-choice.seata.json")).verdict, Verdict::Passed);
    assert!(error(&lower("no-service-method.seata.json")).contains("without `ServiceMethod`"));

    // The fix reuses the trigger.
    let broken = lower("fallback-no-catch.seata.json");
    let (saved, settings) = (Assumptions::default(), Settings::default());
    let checker = Checker::new(&broken, &saved, settings).unwrap();
    let fixed = fix_all(&broken, &saved, settings, checker).unwrap().source;
    assert!(fixed != broken && !fixed.contains("CompensationTrigger"), "{fixed}");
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
