//! The sentences, advice and bounds in the report on recorded code.

use coordinator_saga::{
    Assumptions, Attachment, CheckVerdict, Checker, Format, MachineReview, Settings, Verdict,
};
use serde_json::json;

/// `commit` and then `publish`, without a handler.
const DUAL_WRITE: &str = r#"{"saga-code":3,"kit":"python","name":"f","file":"main.py","line":1,
"declared":[{"name":"commit","role":"step"},{"name":"publish","role":"step"}],
"calls":[{"name":"commit","line":2,"failures":[{"name":"E","kind":"error"}]},{"name":"publish","line":3,"failures":[{"name":"E","kind":"error"}]}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1},{"on":"failure","call":0,"to":4}]},
{"starts":[1],"edges":[{"on":"result","call":1,"to":2},{"on":"failure","call":1,"to":3}]},
{"end":{"kind":"succeeded"}},{"end":{"kind":"failed","label":""}},{"end":{"kind":"failed","label":""}}]}"#;

/// `charge` is retried until it succeeds.
const RETRIED: &str = r#"{"saga-code":3,"kit":"python","name":"f","file":"main.py","line":1,
"declared":[{"name":"charge","role":"step"}],"calls":[{"name":"charge","line":2,"failures":[{"name":"E","kind":"error"}]}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1},{"on":"failure","call":0,"to":"retry"}]},{"end":{"kind":"succeeded"}}]}"#;

fn review(recording: &str, old: &str, new: &str) -> MachineReview {
    assert!(recording.contains(old), "{old}");
    let text = recording.replace('\n', "").replace(old, new);
    Checker::of_code(&text, &text, Settings::default()).unwrap().finish().machines.remove(0)
}

fn with(recording: &str, fields: &str) -> MachineReview {
    review(recording, r#""declared""#, &format!(r#"{fields},"declared""#))
}

#[test]
fn a_dual_write_shows_the_commit_succeeding_and_the_publication_failing() {
    let review = review(DUAL_WRITE, "", "");
    let defect = &review.defects[0];
    assert_eq!(
        defect.message,
        "If publish fails, commit stays applied, because the code never undoes it"
    );
    assert!(defect.fix.contains("outbox"), "{}", defect.fix);
}

#[test]
fn the_advice_fits_the_code() {
    let receipt =
        review(DUAL_WRITE, r#""publish","role":"step""#, r#""publish","role":"no-effect""#);
    assert!(receipt.defects[0].fix.contains("catch its error and go on"));
    assert!(review(DUAL_WRITE, "", "").defects[0].fix.ends_with("list it in `no_effect`"));
}

#[test]
fn a_failure_of_the_run_without_faults_is_not_a_defect() {
    let review = review(DUAL_WRITE, r#""succeeded""#, r#""failed","label":"","line":4"#);
    assert_eq!((review.verdict, review.gaps[0].line), (Verdict::Inconclusive, 4));
}

#[test]
fn a_pass_needs_confirmed_roles_and_an_effect() {
    assert_eq!(with(RETRIED, r#""pasted":true"#).verdict, Verdict::Passed);
    assert_eq!(with(RETRIED, r#""unconfirmed":true"#).verdict, Verdict::Inconclusive);
    let idle = with(&RETRIED.replace("step", "no-effect"), r#""pasted":true"#);
    assert!(idle.gaps[0].message.starts_with("no call has an effect"));
}

#[test]
fn unconfirmed_roles_make_a_recording_inconclusive_whatever_it_shows() {
    let stored =
        include_str!("../../../tests/stored_data/4eb60bd6/recordings/python/unconfirmed.py.json");
    let confirmed = review(stored, r#""unconfirmed":true"#, r#""unconfirmed":false"#);
    assert_eq!((confirmed.verdict, confirmed.defects.len()), (Verdict::Defects, 3));

    let problems: Vec<_> = (1..=30).map(|line| json!({"line": line, "message": "odd"})).collect();
    for problems in [json!([]), json!(problems)] {
        let unconfirmed = review(stored, r#""problems":[]"#, &format!(r#""problems":{problems}"#));
        assert_eq!(unconfirmed.defects.len(), 3);
        assert!(unconfirmed.summary.contains("declare the calls"));
        for is_strict in [false, true] {
            assert_eq!(unconfirmed.check_verdict(is_strict), CheckVerdict::Inconclusive);
        }
    }
}

#[test]
fn a_link_is_inconclusive_only_if_its_roles_are_unconfirmed() {
    for (flag, verdict) in [(true, Verdict::Inconclusive), (false, Verdict::Defects)] {
        let fields = format!(r#""unconfirmed":{flag},"declared""#);
        let text = DUAL_WRITE.replace('\n', "").replace(r#""declared""#, &fields);
        let (saved, settings) = (Assumptions::default(), Settings::default());
        let checker = Checker::of_code(&text, &text, settings).unwrap();
        let workflow = checker.document().machines[0].workflow().unwrap().clone();
        let sent = checker.finish().machines.remove(0);

        let code = Attachment::new(Format::Code, &workflow, &sent, &saved, settings).encode();
        let link = Attachment::decode(&code).unwrap();
        let mut opened = link.checker(workflow, Vec::new(), settings).finish().machines.remove(0);
        link.qualify(&mut opened, settings);
        assert_eq!((sent.verdict, opened.verdict), (verdict, verdict));
        assert_eq!((opened.summary, opened.defects.len()), (sent.summary, sent.defects.len()));
    }
}

#[test]
fn a_caution_about_unconfirmed_roles_does_not_fail_a_strict_check() {
    let lost_reply = RETRIED
        .replace(r#""retry""#, "2")
        .replace("}}]}", r#"}},{"end":{"kind":"failed","label":"","own_error":true}}]}"#);
    let verdict = |fields| with(&lost_reply, fields).check_verdict(true);
    assert_eq!(verdict(r#""unconfirmed":false"#), CheckVerdict::Fail);
    assert_eq!(verdict(r#""unconfirmed":true"#), CheckVerdict::Inconclusive);
}

#[test]
fn a_pass_states_what_was_not_tried() {
    let report = review(RETRIED, r#""step""#, r#""step","timeout_removed":true"#);
    assert!(report.summary.contains("`charge` never times out"), "{}", report.summary);
    let bounds = with(RETRIED, r#""notes":["A rule."]"#).bounds;
    assert!(bounds.contains(&"A rule".into()), "{bounds:?}");
}

#[test]
fn a_method_is_not_hidden_like_a_host() {
    for (name, shown) in [("Payment.do", "Payment.do"), ("shop.example.com", "hidden-1")] {
        let message = review(DUAL_WRITE, "commit", name).defects.remove(0).message;
        assert!(message.starts_with(&format!("If publish fails, {shown} stays")), "{message}");
    }
}

#[test]
fn a_link_has_the_acceptance_of_an_outage() {
    let recording = r#"{"saga-code":3,"kit":"python","name":"pay","file":"main.py","line":1,"accepted":[ENTRY],
"declared":[{"name":"charge","role":"step","compensation":"refund"},{"name":"refund","role":"compensation"}],
"calls":[{"name":"charge","line":2,"failures":[{"name":"E","kind":"error"}]},
{"name":"refund","line":4,"attempts":3,"failures":[{"name":"E","kind":"error","retried":true}]}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1},{"on":"failure","call":0,"to":2}]},{"end":{"kind":"succeeded"}},
{"starts":[1],"edges":[{"on":"result","call":1,"to":3},{"on":"failure","call":1,"to":4}]},
{"end":{"kind":"failed","label":"clean"}},{"end":{"kind":"failed","label":"stuck"}}]}"#;
    let accepted = r#"{"kind":"must-alert","tasks":["refund","charge"],"reason":"Watched"}"#;

    for (entry, verdict) in [("", Verdict::Inconclusive), (accepted, Verdict::Passed)] {
        let text = recording.replace('\n', "").replace("ENTRY", entry);
        let (saved, settings) = (Assumptions::default(), Settings::default());
        let checker = Checker::of_code(&text, &text, settings).unwrap();
        let workflow = checker.document().machines[0].workflow().unwrap().clone();
        let sent = checker.finish().machines.remove(0);

        let link = Attachment::new(Format::Code, &workflow, &sent, &saved, settings);
        let mut opened = link.checker(workflow, Vec::new(), settings).finish().machines.remove(0);
        link.qualify(&mut opened, settings);
        assert_eq!((sent.verdict, opened.verdict), (verdict, verdict), "{}", sent.summary);
    }
}

#[test]
fn a_compensation_that_no_run_calls_is_named() {
    let declared = r#""commit","role":"step","compensation":"revert"},{"name":"revert","role":"compensation"}"#;
    let defect = review(DUAL_WRITE, r#""commit","role":"step"}"#, declared).defects.remove(0);
    assert!(defect.message.ends_with("the code never undoes it"), "{}", defect.message);
    assert_eq!(defect.fix, "Call revert when publish fails");
}

#[test]
fn a_compensation_is_not_listed_as_harmless() {
    // No run calls `draft`, so `publish` undoes nothing.
    let recording = DUAL_WRITE
        .replace(r#""commit","role":"step""#, r#""commit","role":"no-effect""#)
        .replace(r#""publish","role":"step""#, r#""publish","role":"compensation""#);
    let step = r#""declared":[{"name":"draft","role":"step","compensation":"publish"},"#;
    assert_eq!(review(&recording, r#""declared":["#, step).table.unwrap().harmless, ["commit"]);
}

#[test]
fn a_function_that_has_not_run_has_no_table() {
    let missing = r#""commit","role":"step","missing":["results"]"#;
    assert_eq!(review(DUAL_WRITE, r#""commit","role":"step""#, missing).table, None);
}

#[test]
fn a_report_shows_the_value_of_a_result_but_a_link_does_not() {
    let text = r#"{"saga-code":3,"kit":"python","name":"f","file":"main.py","line":1,
"declared":[{"name":"charge","role":"step","results":["'paid'","'held'"]}],"calls":[{"name":"charge","line":2}],
"nodes":[{"starts":[0],"edges":[{"on":"result","call":0,"to":1},{"on":"result","call":0,"index":1,"to":2}]},
{"end":{"kind":"succeeded"}},{"end":{"kind":"failed","label":""}}]}"#
        .replace('\n', "");
    let settings = Settings::default();
    let checker = Checker::of_code(&text, &text, settings).unwrap();
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    let review = checker.finish().machines.remove(0);
    let (defect, clause) = (&review.defects[0], "charge returns its result 2 ('held')");
    assert!(defect.message.contains(clause), "{}", defect.message);
    assert_eq!(defect.failures, [clause]);

    let saved = Assumptions::default();
    let attachment = Attachment::new(Format::Code, &workflow, &review, &saved, settings);
    let linked = json!([workflow.definition(), workflow.reactions(), attachment]).to_string();
    assert!(!linked.contains("held"), "{linked}");
}
