//! One definition for each way in which names alone would mislead the check. The expected results are model-labelled.

use coordinator_saga::{
    Assumptions, MachineReview, Settings, Verdict, read,
    workflow::{FindingKind, FindingKind::*},
};

use crate::confirmed::review;

/// A file, the true answers to its questions, and a kind of defect that it then has.
type Sample = (&'static str, &'static [(&'static str, bool)], Option<FindingKind>);

const SAMPLES: &[Sample] = &[
    ("broken/only-function-called-twice", &[], Some(NoCompensation)),
    ("broken/copied-update", &[], Some(NoCompensation)),
    ("broken/error-note-undoes-put", &[], Some(NoCompensation)),
    ("broken/log-outage", &[], Some(SilentOutage)),
    ("broken/log-writes", &[("LogTransaction has an effect", true)], Some(NoCompensation)),
    ("broken/counter-reset", &[("Pause always ends", false)], Some(EndlessLoop)),
    ("broken/limit-loops", &[("Pause always ends", false)], Some(EndlessLoop)),
    (
        "broken/whole-input",
        &[("RefundCard needs its input", true), ("ReleaseStock needs its input", true)],
        Some(LostInput),
    ),
    ("broken/and-choice", &[], Some(LostInput)),
    ("broken/jsonata-url", &[], Some(LostInput)),
    ("broken/country-code", &[], Some(UncompensatedBranch)),
    (
        "broken/refund-calls-charge",
        &[("RefundCard undoes ChargeCard", false)],
        Some(NoCompensation),
    ),
    ("broken/same-message", &[], Some(SilentOutage)),
    ("sound/creditcheck", &[], None),
    ("sound/http-validate", &[], None),
    ("sound/reimburse", &[("ReimbursePayment undoes ChargeCard", true)], None),
    ("broken/bracket-path", &[], Some(LostInput)),
    ("broken/http-same-request", &[], Some(NoCompensation)),
    ("broken/invoke-result-replaces-input", &[], Some(LostInput)),
    ("broken/jsonata-output-is-error", &[], Some(LostInput)),
    ("broken/other-bucket", &[("CancelHotel undoes BookHotel", false)], Some(NoCompensation)),
    ("broken/poll-account", &[], Some(EndlessLoop)),
    ("broken/poll-without-wait", &[("IsReady always ends", false)], Some(EndlessLoop)),
    ("broken/start-sync-execution", &[], Some(NotAwaited)),
    ("sound/jsonata-merge-router", &[], None),
    (
        "broken/apology-as-handover",
        &[("SendApologyEmail alerts an operator", false)],
        Some(FailedCompensation),
    ),
    ("broken/catcher-drops-input", &[], Some(LostInput)),
    ("broken/compensation-calls-wrong-target", &[], Some(NoCompensation)),
    ("broken/compensation-outage", &[], Some(SilentOutage)),
    ("broken/diagnostics-as-fallback", &[], Some(IgnoredFailure)),
    ("broken/give-up-counts-as-success", &[], Some(UncompensatedBranch)),
    (
        "broken/money-word-pairing",
        &[("VoidShippingLabel undoes ChargeCustomer", false)],
        Some(NoCompensation),
    ),
    ("broken/no-compensation", &[], Some(NoCompensation)),
    ("broken/seata-refusal-ignored", &[], Some(IgnoredFailure)),
    ("broken/seata-transport-error-as-refusal", &[], Some(SkippedCompensation)),
    ("broken/status-write-as-undo", &[], Some(NoCompensation)),
    ("broken/unawaited-call", &[], Some(NotAwaited)),
    ("broken/unbounded-wait", &[], Some(EndlessLoop)),
    (
        "broken/void-covers-capture",
        &[("VoidAuthorization undoes CompletePayment", false)],
        Some(NoCompensation),
    ),
    (
        "broken/write-named-like-query",
        &[("ListPropertyForRent has an effect", true)],
        Some(NoCompensation),
    ),
    ("sound/default-timeout", &[], None),
    ("sound/event-as-step", &[], None),
    ("sound/final-status-write", &[], None),
    ("sound/function-timeout", &[], None),
    ("sound/names-with-failure-clause", &[], None),
    (
        "sound/non-english-names",
        &[
            ("LiberarAsiento undoes ReservarAsiento", true),
            ("ReembolsarTarjeta undoes CobrarTarjeta", true),
            ("AvisarOperador alerts an operator", true),
        ],
        None,
    ),
    ("sound/one-rollback-task", &[], None),
    ("sound/opposite-verbs", &[], None),
    ("sound/refusal-name", &[("BookCabin refuses with CabinUnavailable", true)], None),
    ("sound/rollback-router", &[], None),
];

fn source(name: &str) -> String {
    std::fs::read_to_string(format!("{}/tests/samples/{name}.json", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

fn reviewed(source: &str, saved: &Assumptions) -> MachineReview {
    review(source, saved, Settings::default()).unwrap().machines.remove(0)
}

#[test]
fn each_sample_gets_its_verdict_once_its_questions_are_answered() {
    for &(name, answers, defect) in SAMPLES {
        let (source, mut saved) = (source(name), Assumptions::default());
        let first = reviewed(&source, &saved);
        let claims: Vec<&str> = first.questions.iter().map(|it| &*it.claim).collect();
        assert_eq!(claims, answers.iter().map(|it| it.0).collect::<Vec<_>>(), "{name}");
        assert_eq!(first.verdict == Verdict::Inconclusive, !answers.is_empty(), "{name}");
        for (claim, answer) in answers {
            saved.set_answer(&first.name, claim, Some(*answer));
        }
        let report = reviewed(&source, &saved);
        assert_eq!(report.verdict, defect.map_or(Verdict::Passed, |_| Verdict::Defects), "{name}");
        assert_eq!(report.defects.first().map(|it| it.kind), defect, "{name}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn saving_the_assumptions_answers_no_question() {
    for (name, ..) in SAMPLES {
        let (source, none) = (source(name), Assumptions::default());
        let before = review(&source, &none, Settings::default()).unwrap();
        let text = Assumptions::of(&read(&source, &none).unwrap()).to_yaml_with_questions(&before);
        let (before, after) =
            (&before.machines[0], reviewed(&source, &Assumptions::parse(&text).unwrap()));
        assert_eq!(
            (after.verdict, &after.questions),
            (before.verdict, &before.questions),
            "{name}"
        );
        assert!(
            before.questions.iter().all(|it| text.contains(&format!("# {}", it.text))),
            "{text}"
        );
    }
}
