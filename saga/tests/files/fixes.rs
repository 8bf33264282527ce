//! Fixes that edit a file, in every format.

pub(crate) mod layouts;

use std::fs;

use coordinator_saga::{
    Assumptions, Fixed, Review, Settings, TEMPLATES, Verdict, suggest_fixes, workflow::FindingKind,
};
use serde_json::json;

use crate::confirmed::{fix_all, review};
use crate::{
    seata::{BOOLEAN, machine},
    template,
};

/// Applies every fix, and checks that the fixes add up to the result, and that a second pass changes nothing.
#[track_caller]
pub(crate) fn fixed(source: &str) -> Fixed {
    let fix = |source| fix_all(source, &Assumptions::default(), Settings::default(), None).unwrap();
    let result = fix(source);
    let replayed =
        result.applied.iter().fold(source.to_owned(), |text, it| it.apply(&text).unwrap());
    assert_eq!(replayed, result.source);
    if !result.applied.is_empty() {
        let again = fix(&replayed);
        assert_eq!((again.applied, &again.review), (Vec::new(), &result.review));
    }
    result
}

fn verdict(result: &Fixed) -> Verdict {
    result.review.machines[0].verdict
}

fn suggested(source: &str) -> Review {
    let (saved, settings) = (Assumptions::default(), Settings::default());
    let mut review = review(source, &saved, settings).unwrap();
    suggest_fixes(source, &saved, settings, &mut review);
    review
}

/// Returns the name and the text of each sample.
fn samples() -> impl Iterator<Item = (String, String)> {
    let folders =
        ["broken", "sound"].map(|it| format!("{}/tests/samples/{it}", env!("CARGO_MANIFEST_DIR")));
    let files = folders.into_iter().flat_map(|it| fs::read_dir(it).unwrap()).map(Result::unwrap);
    let samples =
        files.filter(|file| file.path().extension().is_some_and(|extension| extension == "json"));
    samples
        .map(|it| (it.file_name().into_string().unwrap(), fs::read_to_string(it.path()).unwrap()))
}

#[test]
fn every_sample_ends_in_a_pass_a_question_or_a_step_that_only_the_user_can_take() {
    let templates = TEMPLATES.iter().map(|it| (it.id.to_owned(), it.source.to_owned()));
    for (name, source) in samples().chain(templates) {
        let result = fixed(&source);
        let report = &result.review.machines[0];
        for defect in &report.defects {
            let is_manual =
                matches!(defect.kind, FindingKind::NoCompensation | FindingKind::EndlessLoop);
            // No edit adds the Choice that tests the status of a child execution.
            let lacks_choice = name == "start-sync-execution.json";
            // Keeping the input would not show that it has the fields which only the rollback tests.
            let needs_input = name == "and-choice.json" && defect.fix.contains("reads `$.amount`");
            assert!(
                is_manual || lacks_choice || needs_input,
                "{name}: {}\n{}",
                defect.message,
                result.source
            );
        }
        assert!(report.requirements.iter().all(|it| it.kind != FindingKind::MustAlert), "{name}");
    }
}

#[test]
fn one_fix_lists_every_finding_that_it_removes() {
    let source = template("step-functions");
    let own = suggested(source).machines.remove(0);
    let [catcher, handover] = &own.fixes[..] else { panic!("{:#?}", own.fixes) };
    assert_eq!(
        (&*catcher.title, &catcher.defects[..]),
        ("Roll back when BookHotel fails", &[0][..])
    );
    assert!(catcher.diff.starts_with("@@ ") && catcher.remaining.is_none(), "{}", catcher.diff);
    let kinds: Vec<_> = handover.requirements.iter().map(|it| own.requirements[*it].kind).collect();
    assert_eq!(kinds, [FindingKind::MustAlert; 2]);
    assert!(handover.remaining.as_ref().unwrap().contains("REPLACE_WITH_YOUR_TOPIC_ARN"));
    assert_eq!(suggested(&catcher.apply(source).unwrap()).machines[0].verdict, Verdict::Passed);
    assert_eq!(catcher.apply(&source.replace("30", "31")), None);
}

#[test]
fn each_machine_of_a_file_is_fixed_unless_one_is_chosen() {
    let one = template("parallel");
    let source = format!("{one}---\n{}", one.replace("name: Order", "name: Other"));
    assert!(fixed(&source).review.machines.iter().all(|it| it.verdict == Verdict::Passed));
    let chosen =
        fix_all(&source, &Assumptions::default(), Settings::default(), Some("Other")).unwrap();
    assert!(chosen.source.starts_with(one) && chosen.source != source, "{}", chosen.source);
}

#[test]
fn seata_gets_catchers_choices_and_an_ordered_status() {
    let broken = r##""#root.ok == true": "SU", "#root.ok == false": "FA""##;
    let ok = json!([{ "Expression": "[paid].ok == true", "Next": "Done" }]);
    for (patch, status) in [
        (json!({ "Pay": { "Catch": null } }), BOOLEAN),
        (
            json!({ "Pay": { "Catch": [{ "Exceptions": ["java.lang.Throwable"], "Next": "Failed" }] } }),
            BOOLEAN,
        ),
        (json!({ "Paid": { "Default": "Failed" } }), BOOLEAN),
        (json!({ "Paid": { "Default": null } }), BOOLEAN),
        (json!({ "Pay": { "Next": null } }), BOOLEAN),
        (json!({ "Reserve": { "IsAsync": true } }), BOOLEAN),
        (json!({ "Paid": { "Choices": ok } }), broken),
        (json!({}), r##""#root == true": "SU""##),
    ] {
        let result = fixed(&machine(&patch, status));
        assert!(
            !result.applied.is_empty() && verdict(&result) == Verdict::Passed,
            "{patch} {}",
            result.source
        );
    }
}

#[test]
fn seata_still_does_not_compensate_a_refusal() {
    let entry = |class: &str, status: &str| format!(r#""$Exception{{{class}}}": "{status}""#);
    let (rpc, declined) = ("org.apache.dubbo.rpc.RpcException", entry("shop.Declined", "FA"));
    let source =
        fixed(&machine(&json!({}), &format!("{}, {BOOLEAN}, {declined}", entry(rpc, "FA")))).source;
    let expected = [entry(rpc, "UN"), declined, entry("java.lang.Throwable", "UN"), BOOLEAN.into()];
    assert!(source.contains(&expected.join(", ")), "{source}");
}

#[test]
fn a_drawing_is_not_edited() {
    let source = machine(&json!({ "Pay": { "Catch": null, "style": {} } }), BOOLEAN);
    let result = fixed(&source);
    assert_eq!((verdict(&result), result.source), (Verdict::Defects, source));
}
