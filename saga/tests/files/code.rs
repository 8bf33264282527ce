//! The importer for recordings of code, against recordings that are written out here.

use coordinator_saga::{
    Assumptions, Checker, MachineReview, SarifLog, Settings, Verdict, read, workflow::FindingKind,
};

/// `charge` is refunded after its error or timeout, and a person is alerted if the refund fails.
const SOUND: &str = r#"{"saga-code":3,"kit":"python","name":"pay","file":"main.py","line":1,
"declared":[{"name":"charge","role":"step","compensation":"refund"},{"name":"refund","role":"compensation","line":9},
{"name":"alert","role":"handover"}],
"calls":[{"name":"charge","line":2,"arguments":"secret","failures":[{"name":"Timeout","kind":"timeout"}]},
{"name":"refund","line":4,"failures":[{"name":"Error","kind":"error"}]},{"name":"alert","line":6}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1},{"on":"failure","call":0,"to":2}]},
{"end":{"kind":"succeeded"}},
{"starts":[1],"edges":[{"on":"result","call":1,"to":3},{"on":"failure","call":1,"to":4}]},
{"end":{"kind":"failed","label":"secret","detail":"secret"}},
{"starts":[2],"edges":[{"on":"result","call":2,"to":5}]},
{"end":{"kind":"failed","label":"other"}}]}"#;

fn edited(old: &str, new: &str) -> String {
    assert!(SOUND.contains(old), "{old}");
    format!("noise\r\nmore noise{}\r\n", SOUND.replacen(old, new, 1).replace('\n', ""))
}

fn review(first: &str, second: &str) -> MachineReview {
    Checker::of_code(first, second, Settings::default()).unwrap().finish().machines.remove(0)
}

fn after(old: &str, new: &str) -> MachineReview {
    review(&edited(old, new), &edited(old, new))
}

#[test]
fn a_plain_function_passes_unless_it_crashes() {
    let plain = after("", "");
    assert_eq!(plain.verdict, Verdict::Passed);
    assert!(plain.headline.ends_with("unless its process crashes"), "{}", plain.headline);
    let crash = &plain.requirements[plain.services[0].requirements[0]];
    assert_eq!((crash.kind, crash.line), (FindingKind::MustNotCrash, 2));
    assert_eq!(crash.failures, ["the process crashes"]);
    assert!(!after("python", "temporal").headline.contains("crash"));
}

#[test]
fn each_defect_has_its_kind_and_the_line_of_its_cause() {
    let failed = r#"{"kind":"failed","label":"secret","detail":"secret"}"#;
    for (old, new, kind, line) in [
        (r#""line":4,"#, r#""line":4,"blind":true,"#, FindingKind::LostInput, 2),
        (r#""line":4,"#, r#""line":4,"instance":2,"#, FindingKind::NoCompensation, 2),
        (r#""role":"handover""#, r#""role":"no-effect""#, FindingKind::FailedCompensation, 4),
        (failed, r#"{"kind":"succeeded"}"#, FindingKind::IgnoredFailure, 2),
        (failed, r#"{"kind":"stuck","line":7}"#, FindingKind::WaitsForever, 7),
        (
            failed,
            r#"{"kind":"task-failure","error":"KeyError","line":8}"#,
            FindingKind::FailedWorkflowTask,
            8,
        ),
    ] {
        let defects = after(old, new).defects;
        let found: Vec<_> = defects.iter().map(|it| (it.kind, it.line)).collect();
        assert_eq!(found, [(kind, line)]);
    }
}

#[test]
fn a_gap_prevents_a_pass_and_names_its_line() {
    let unsupported = r#"{"kind":"unsupported","line":7,"message":"no threads"}"#;
    let unused = r#""declared":[{"name":"ship","role":"step","line":12},"#;
    for (review, line, text) in [
        (after(r#"{"kind":"failed","label":"other"}"#, unsupported), 7, "no threads"),
        (after(r#""declared":["#, unused), 12, "`ship` is declared, but no run calls it"),
        (after(r#""line":1,"#, r#""line":1,"problems":[{"line":3,"message":"odd"}],"#), 3, "odd"),
        (review(&edited("", ""), &edited("secret", "random")), 2, "other arguments to `charge`"),
    ] {
        assert_eq!((review.verdict, review.gaps[0].line), (Verdict::Inconclusive, line));
        assert!(review.summary.contains(text), "{}", review.summary);
    }
    let failing = after(r#"{"kind":"succeeded"}"#, r#"{"kind":"failed","label":"x","line":5}"#);
    assert!(failing.gaps[0].message.starts_with("the run without faults does not succeed"));
}

/// A signal makes the workflow return after `charge`, without calling `ship`.
const EARLY: &str = r#"{"saga-code":3,"kit":"temporal","name":"pay","file":"main.py","line":1,"judged":false,
"declared":[{"name":"charge","role":"step"},{"name":"ship","role":"step"}],"calls":[{"name":"charge"},{"name":"ship","line":5}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1}]},
{"edges":[{"on":"signal","name":"approve","line":3,"to":2},{"on":"signal","name":"reject","to":4}]},
{"starts":[1],"edges":[{"on":"result","call":1,"to":3}]},{"end":{"kind":"succeeded"}},{"end":{"kind":"succeeded"}}]}"#;

#[test]
fn an_early_return_and_a_routine_handover_prevent_a_pass() {
    let check = |old, new| {
        let text = EARLY.replace('\n', "").replace(old, new);
        review(&text, &text)
    };
    assert!(check("", "").gaps[0].message.contains("returns without calling `ship`"));
    let judged = check("false", r#"true,"infallible":true"#);
    assert_eq!(judged.verdict, Verdict::Passed);
    assert!(judged.requirements[0].message.ends_with("one must arrive, or charge stays applied"));
    let handover = check(r#""ship","role":"step""#, r#""ship","role":"handover""#);
    assert_eq!((handover.verdict, handover.gaps[0].line), (Verdict::Inconclusive, 5));
}

#[test]
fn a_plain_function_whose_calls_cannot_fail_does_not_pass() {
    let text = EARLY.replace('\n', "").replace("false", "true").replace("temporal", "python");
    let review = review(&text, &text);
    assert_eq!(review.verdict, Verdict::Inconclusive);
    assert!(review.gaps[0].message.starts_with("no call can fail"));
}

#[test]
fn a_cancellation_ends_the_wait_for_a_signal() {
    let text = r#"{"saga-code":3,"kit":"temporal","name":"pay","file":"main.py","line":1,
"declared":[{"name":"charge","role":"step","compensation":"refund"},{"name":"refund","role":"compensation"}],
"calls":[{"name":"charge"},{"name":"refund"}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1}]},
{"edges":[{"on":"signal","name":"approve","to":2},{"on":"cancel","to":3}]},{"end":{"kind":"succeeded"}},
{"starts":[1],"edges":[{"on":"result","call":1,"to":4}]},{"end":{"kind":"failed","label":""}}]}"#;
    let text = text.replace('\n', "");
    assert_eq!(review(&text, &text).verdict, Verdict::Passed);
}

#[test]
fn a_run_that_was_not_recorded_prevents_a_pass() {
    let failing = r#""line":6,"failures":[{"name":"Error","kind":"error"}]"#;
    let text = edited(r#""line":6"#, failing);
    assert_eq!(review(&text, &text).verdict, Verdict::Passed);
    let mut settings = Settings::default();
    settings.bounds.compensations = 2;
    let review = Checker::of_code(&text, &text, settings).unwrap().finish();
    assert_eq!(review.machines[0].verdict, Verdict::Inconclusive);
}

#[test]
fn the_model_has_no_digest_or_path_and_remembers_a_gap() {
    let (first, second) = (edited("", ""), edited("secret", "random"));
    let checker = Checker::of_code(&first, &second, Settings::default()).unwrap();
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    let model = serde_json::to_string(&(workflow.definition(), workflow.reactions())).unwrap();
    assert!(!model.contains("secret") && !model.contains("main.py"), "{model}");
    let shared = Checker::of_workflow(workflow, Vec::new(), Settings::default()).finish();
    assert_eq!(shared.machines[0].verdict, Verdict::Inconclusive);
    let mut log = SarifLog::default();
    log.add_review("main.py", "", &checker.finish());
    assert!(log.finish().contains(r#""ruleId": "unchecked-code""#));
}

#[test]
fn a_wrong_recording_is_an_error() {
    let fatal = r#"{"saga-code":3,"error":{"line":3,"message":"wrong declaration"}}"#;
    for (text, expected) in [
        (String::new(), "printed no recording"),
        (edited("", "").repeat(2), "several recordings"),
        (fatal.into(), "wrong declaration"),
        (fatal.replace("wrong declaration", " "), "without a message"),
        (edited(r#""saga-code":3"#, r#""saga-code":4"#), "upgrade Coordinator"),
        (edited(r#""line":6"#, r#""line":6,"pivot":true"#), "unknown field `pivot`"),
        (edited(r#""to":5"#, r#""to":0"#), "later node"),
        (edited(r#""to":3"#, r#""to":5"#), "later node"),
        (edited(r#""starts":[2]"#, r#""starts":[9]"#), "does not exist"),
        (edited(r#""call":2"#, r#""call":0"#), "not in progress"),
        (
            edited(r#""call":0,"to":2"#, r#""call":0,"index":1,"to":2"#),
            "failure that does not exist",
        ),
        (edited(r#""compensation":"refund""#, r#""compensation":"alert""#), "contradicts"),
        (edited(r#""name":"pay""#, r#""name":"\u001b""#), "printable"),
    ] {
        let error = Checker::of_code(&text, &text, Settings::default()).err().unwrap();
        assert!(error.to_string().contains(expected), "{error}");
    }
    assert!(read(SOUND, &Assumptions::default()).unwrap_err().message.contains("--exec"));
}

#[test]
fn no_digit_in_a_recording_can_cause_a_panic() {
    let text = SOUND.replace('\n', "");
    let mut opened = 0;
    for (place, _) in text.match_indices(|it: char| it.is_ascii_digit()) {
        for number in ["0", "1", "2", "3", "4", "5", "255", "4294967295", "18446744073709551615"] {
            let text = [&text[..place], number, &text[place + 1..]].concat();
            let checker = Checker::of_code(&text, &text, Settings::default());
            opened += checker.map_or(0, |it| it.finish().machines.len());
        }
    }
    assert!(opened > 50, "{opened}");
}

#[test]
fn a_recording_can_accept_a_defect() {
    let text = edited(r#""line":4,"#, r#""line":4,"blind":true,"#).replace(
        r#""declared""#,
        r#""accepted":[{"kind":"lost-input","tasks":["charge","charge"],"reason":"Rare"}],"declared""#,
    );
    let review = review(&text, &text);
    assert_eq!((review.accepted.len(), review.verdict), (1, Verdict::Passed));
    let text = text.replace("Rare", " ");
    assert!(Checker::of_code(&text, &text, Settings::default()).is_err());
}
