//! The verdict on each kind of read, in variations of one saga that books a seat.

use std::fs;

use coordinator_saga::{
    Assumptions, CaveatKind, MachineReview, Settings, Verdict, workflow::FindingKind,
};

use crate::confirmed::review;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples/reads");

/// A verdict, and a text that its report must contain.
#[derive(Clone, Copy, Debug)]
enum Expected {
    Defect(FindingKind, &'static str),
    Caveat(CaveatKind, &'static str),
    /// A plain pass, with a text of its assumption.
    Pass(&'static str),
    Question(&'static str),
    Invalid(&'static str),
}

const fn lost(text: &'static str) -> Expected {
    Expected::Defect(FindingKind::LostInput, text)
}

const fn possibly_missing(text: &'static str) -> Expected {
    Expected::Caveat(CaveatKind::PossiblyMissing, text)
}

const fn invalid(text: &'static str) -> Expected {
    Expected::Invalid(text)
}

const SOUND: Expected = Expected::Pass("`$.ticketId`");

/// A sound definition whose Choice the check does not decide, as the manual says.
const FALSE_ALARM: Expected =
    Expected::Defect(FindingKind::SkippedCompensation, "Check that `HowFar");

const SAMPLES: &[(&str, Expected)] = &[
    ("after-reply", possibly_missing("`$.charge.Payload.id`")),
    ("assign", lost("the `Assign` of `ReserveSeat` finds nothing at `$.seat`")),
    ("batch-delete", Expected::Defect(FindingKind::NotAwaited, "`deleteObjects`")),
    ("branch-output-path", lost("`$.payload`")),
    ("branch-result", lost("`$.first[0].seat`")),
    ("catcher-in-parallel", Expected::Defect(FindingKind::SkippedCompensation, "")),
    ("cause-path", lost("`$.error.cause`")),
    ("comment-hides-read", lost("")),
    ("compensation-output", possibly_missing("`$states.result.body`")),
    ("constant-variable", Expected::Caveat(CaveatKind::ConstantPath, "`$tid`")),
    ("context", possibly_missing("`$$.Execution.Arn`")),
    ("discarded-result", possibly_missing("`ChargeCard` reads `$.stock.holdId`")),
    ("dropped-error", Expected::Caveat(CaveatKind::RollbackInput, "`$.error.Cause`")),
    ("dropped-result", Expected::Pass("`$.first.Payload.ref`")),
    ("error-on-success", possibly_missing("`ChargeCard` reads `$.error.Cause`")),
    ("event-detail", Expected::Caveat(CaveatKind::RollbackInput, "`$.charge.Payload.id`")),
    ("fix-hides-it", Expected::Defect(FindingKind::SkippedCompensation, "")),
    ("fix-needs-result", Expected::Defect(FindingKind::UncaughtError, "")),
    (
        "function-replaces-input",
        Expected::Caveat(CaveatKind::OtherValue, "from the reply of `RefundCard`"),
    ),
    ("item-selector", lost("`$.second`")),
    ("jsonata-catcher", lost("`$states.errorOutput.cause`")),
    ("jsonata-equality", possibly_missing("`$states.input.paymentStatus`")),
    ("jsonata-merge", Expected::Caveat(CaveatKind::RollbackInput, "`$states.input.charge.id`")),
    ("jsonata-object", lost("`$states.input.price`")),
    ("jsonata-sum", possibly_missing("`$states.input.price`")),
    ("jsonata-wait", lost("`$states.input.pause`")),
    ("lookup-constant", Expected::Caveat(CaveatKind::ConstantPath, "`GetCharge`")),
    ("many-inputs", Expected::Question("RefundCard needs its input")),
    ("map-context", lost("`$$.Map.Item.Value`")),
    ("map-item", lost("`$.ticketId`")),
    ("map-over-object", Expected::Caveat(CaveatKind::Unevaluated, "`$.first[*]` from an object")),
    ("max-concurrency-path", lost("`$.first.width`")),
    (
        "misspelt-input",
        Expected::Caveat(CaveatKind::RollbackInput, "`RefundCard` reads `$.ticketID`"),
    ),
    ("mixed-languages", invalid("`ResultPath` does not exist in JSONata")),
    ("no-dollar", Expected::Caveat(CaveatKind::ConstantPath, "the text `$.ticketId`")),
    ("no-query-language", invalid("`Arguments` needs `QueryLanguage: JSONata`")),
    ("one-route", possibly_missing("`ChargeCard` reads `$.rate`")),
    ("other-items", Expected::Caveat(CaveatKind::RollbackInput, "`$.extras`")),
    ("parse-cause", lost("`States.StringToJson($.error.Cause)`")),
    ("quoted-name", lost("`$states.input.ticket-id`")),
    ("result-selector", lost("the `ResultSelector` of `ReserveSeat` finds nothing at `$.seat`")),
    ("seata-dotted", Expected::Caveat(CaveatKind::Unevaluated, "`ReturnBike` reads `$.rentalId`")),
    ("seata-misspelt", Expected::Caveat(CaveatKind::RollbackInput, "`$.[ticketID]`")),
    ("seata-one-route", possibly_missing("`$.[account]`")),
    ("seata-own-output", lost("a task that throws sets no `Output`")),
    ("seata-sound", Expected::Pass("`ticketId` in the start parameters")),
    ("second-rule", lost("`$.first.size`")),
    ("sound", SOUND),
    ("sound-chain", Expected::Pass("`$.orderId`")),
    ("sound-comment", SOUND),
    ("sound-counter", FALSE_ALARM),
    ("sound-format", SOUND),
    ("sound-is-present", SOUND),
    ("sound-jsonata", SOUND),
    ("sound-last-item", Expected::Pass("`$.legs[*].city`")),
    ("sound-map", SOUND),
    ("sound-map-over-object", Expected::Caveat(CaveatKind::Unevaluated, "from an object")),
    ("sound-parentheses", Expected::Pass("`$.orderId`")),
    ("sound-same-test-twice", SOUND),
    ("sound-selector", Expected::Pass("`$.Payload.seat` in the reply of ReserveSeat")),
    ("sound-six-defaults", FALSE_ALARM),
    ("static-result", lost("`$.ticketId`")),
    ("timeout-first", possibly_missing("`States.StringToJson($.error.Cause)`")),
    ("unassigned-variable", lost("`$seats`")),
    ("unknown-operator", invalid("`BoolEquals` is not a comparison operator")),
    ("variable-beside-function", possibly_missing("`$seats`")),
    ("variable-like-function", lost("It now reads the step's result")),
    ("wildcard", possibly_missing("`$.first.items[*].id`")),
    ("wrong-level", possibly_missing("`ChargeCard` reads `$.holdId`")),
];

pub(crate) fn sample(name: &str) -> String {
    fs::read_to_string(format!("{FOLDER}/{name}.json")).unwrap()
}

fn is_met(expected: Expected, review: &MachineReview) -> bool {
    let has_passed = review.verdict == Verdict::Passed;
    match expected {
        Expected::Defect(kind, text) => {
            review.defects.iter().any(|it| it.kind == kind && it.fix.contains(text))
        }
        Expected::Caveat(kind, text) => {
            let is_listed =
                review.caveats.iter().any(|it| it.kind == kind && it.message.contains(text));
            review.verdict == Verdict::Inconclusive && review.has_caveats() && is_listed
        }
        Expected::Invalid(text) => {
            review.verdict == Verdict::Invalid && review.summary.contains(text)
        }
        Expected::Question(claim) => review.questions.iter().any(|it| it.claim == claim),
        Expected::Pass(text) => {
            let assumption = review.assumed_fields.as_deref().unwrap_or_default();
            has_passed && assumption.contains(text)
        }
    }
}

#[test]
fn each_kind_of_read_gets_its_verdict_and_is_named() {
    let paths = fs::read_dir(FOLDER).unwrap().map(|entry| entry.unwrap().path());
    let files = paths.filter(|path| path.extension().is_some_and(|extension| extension == "json"));
    assert_eq!(files.count(), SAMPLES.len());

    let wrong = SAMPLES.iter().filter_map(|&(name, expected)| {
        let checked = review(&sample(name), &Assumptions::default(), Settings::default());
        let own = checked.unwrap().machines.remove(0);
        let defects: Vec<_> =
            own.defects.iter().map(|it| (it.kind, &it.message, &it.fix)).collect();
        let found = (&own.summary, defects, &own.caveats, &own.assumed_fields);
        (!is_met(expected, &own))
            .then(|| format!("{name}: expected {expected:?}, but got {found:?}"))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn only_a_callback_is_known_to_have_a_task_token() {
    let plain = sample("context").replace("Execution.Arn", "Task.Token");
    let mut callback: serde_json::Value = serde_json::from_str(&plain).unwrap();
    callback["States"]["RefundCard"]["Resource"] =
        "arn:aws:states:::lambda:invoke.waitForTaskToken".into();

    let doubts = [plain, callback.to_string()].map(|source| {
        let checked = review(&source, &Assumptions::default(), Settings::default()).unwrap();
        checked.machines[0].caveats.iter().any(|caveat| caveat.message.contains("`$$.Task.Token`"))
    });
    assert_eq!(doubts, [true, false]);
}

fn caveat_kinds(source: &str) -> Vec<CaveatKind> {
    let checked = review(source, &Assumptions::default(), Settings::default()).unwrap();
    checked.machines[0].caveats.iter().map(|caveat| caveat.kind).collect()
}

#[test]
fn a_read_before_any_effect_shows_that_the_input_has_a_field_that_is_also_written() {
    let source = sample("wrong-level").replace("holdId", "orderId");
    assert_eq!(caveat_kinds(&source), []);
}

#[test]
fn a_key_at_any_depth_of_a_result_selector_is_not_assumed_to_be_in_the_input() {
    let field = r#"{"holdId.$": "$.Payload.holdId"}"#;
    for selector in [format!(r#"{{"hold": {field}}}"#), format!(r#"{{"holds": [{field}]}}"#)] {
        let source = sample("wrong-level").replace(field, &selector);
        assert_eq!(caveat_kinds(&source), [CaveatKind::PossiblyMissing], "{selector}");
    }
}

#[test]
fn a_key_that_a_pass_state_writes_is_not_assumed_to_be_in_the_input_unless_it_is_a_copy() {
    for (result, is_doubted) in [
        (r#""Parameters": {"holdId.$": "$.stock.Payload.holdId"}"#, true),
        (r#""Parameters": {"ids": {"holdId.$": "$.stock.Payload.id"}}"#, true),
        (r#""Result": {"holdId": 1}"#, true),
        (r#""Parameters": {"holdId.$": "$.holdId"}"#, false),
        (r#""Parameters": {"customer": {"email.$": "$.customer.email"}}"#, false),
    ] {
        let pass = format!(
            r#""Keep": {{"Type": "Pass", {result}, "ResultPath": "$.hold", "Next": "ChargeCard"}},"#
        );
        let source = sample("wrong-level")
            .replace(r#""ResultSelector": {"holdId.$": "$.Payload.holdId"},"#, "")
            .replace(r#""Next": "ChargeCard"},"#, &format!(r#""Next": "Keep"}}, {pass}"#));
        let expected: &[_] = if is_doubted { &[CaveatKind::PossiblyMissing] } else { &[] };
        assert_eq!(caveat_kinds(&source), expected, "{result}");
    }
}

#[test]
fn a_seata_compensation_is_understood_only_if_it_reads_variables_and_their_parts() {
    for (input, is_understood) in [
        (r#""$.[rider]""#, true),
        (r#""$.['rider'].cards[0]""#, true),
        (r#"{"id": "$.[rider]", "note": "costs $.50"}"#, true),
        (r#"{"id": ["$.rentalId"]}"#, false),
        (r#""$.#root""#, false),
        (r#""$.[rider] + [rentalId]""#, false),
        (r#""$Sequence.RENTAL""#, false),
    ] {
        let source = sample("seata-dotted").replace(r#""$.rentalId""#, input);
        let expected: &[_] = if is_understood { &[] } else { &[CaveatKind::Unevaluated] };
        // Most of these also differ from the argument of the step.
        let mut kinds = caveat_kinds(&source);
        kinds.retain(|it| *it != CaveatKind::OtherValue);
        assert_eq!(kinds, expected, "{input}");
    }
}
