//! The reports on what a declaration lacks, assumes and accepts.

use coordinator_saga::{
    Assumptions, Attachment, Checker, Code, Format, MachineReview, Review, SarifLog, Settings,
    Verdict, markdown,
};
use serde_json::{Value, json};

/// Returns the fields of a sound saga, in which `charge` is retried until it succeeds.
fn sound() -> Value {
    json!({
        "kit": "python", "name": "pay", "file": "shop/main.py", "line": 1,
        "declared": [{
            "name": "charge", "role": "step", "results": ["'secret'", "None"], "refusals": ["Declined"],
            "errors": ["E"],
        }],
        "calls": [{ "name": "charge", "line": 2, "failures": [{ "name": "E", "kind": "error" }] }],
        "nodes": [
            { "starts": [0], "edges": [
                { "on": "result", "call": 0, "to": 1 },
                { "on": "failure", "call": 0, "to": "retry" },
            ] },
            { "end": { "kind": "succeeded" } },
        ],
    })
}

fn with(fields: &Value) -> Value {
    let mut all = sound();
    all.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    all
}

fn checker(version: u8, fields: &Value) -> Checker {
    let text = fields.to_string().replacen('{', &format!(r#"{{"saga-code":{version},"#), 1);
    Checker::of_code(&text, &text, Settings::default()).unwrap()
}

fn review(fields: &Value) -> MachineReview {
    checker(3, fields).finish().machines.remove(0)
}

fn sarif(review: &Review) -> Value {
    let mut log = SarifLog::default();
    log.add_review("shop/main.py", "", review);
    serde_json::from_str::<Value>(&log.finish()).unwrap()["runs"][0].take()
}

/// Returns the review that the recipient of a link gets, and everything that the link holds.
fn shared(checker: Checker) -> (MachineReview, String) {
    let settings = Settings::default();
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    let sent = checker.finish().machines.remove(0);
    let code = Attachment::new(Format::Code, &workflow, &sent, &Assumptions::default(), settings);
    let link = Attachment::decode(&code.encode()).unwrap();
    let content = json!([link, workflow.definition(), workflow.reactions()]).to_string();

    let mut opened = link.checker(workflow, Vec::new(), settings).finish().machines.remove(0);
    link.qualify(&mut opened, settings);
    (opened, content)
}

#[test]
fn a_pass_states_its_results_and_errors_but_its_link_does_not() {
    let all = checker(3, &sound()).finish();
    let sentence = "`charge` can only return `'secret'` or `None`, or refuse with `Declined`, or fail with `E`";
    assert_eq!(all.machines[0].verdict, Verdict::Passed);
    assert_eq!(all.machines[0].assumed_outcomes, [sentence]);
    assert!(markdown("", &all).contains(sentence));
    assert_eq!(sarif(&all)["properties"]["assumedOutcomes"], json!([sentence]));
    assert!(!shared(checker(3, &sound())).1.contains("secret"));
}

#[test]
fn an_older_recording_cannot_pass_and_neither_can_its_link() {
    for version in [1, 2] {
        let old = checker(version, &with(&json!({ "unreached": [4], "reports_untried": true })));
        assert_eq!(shared(checker(version, &sound())).0.verdict, Verdict::Inconclusive);
        let old = old.finish().machines.remove(0);
        assert_eq!((old.verdict, old.gaps.len()), (Verdict::Inconclusive, 1));
        assert!(old.summary.contains("replace the kit"), "{}", old.summary);
    }
}

#[test]
fn one_snippet_has_every_missing_declaration() {
    let call =
        |number| json!({ "name": format!("a.f{number}"), "role": "step", "missing": ["results"] });
    let mut declared: Vec<_> = (1..=30).map(call).collect();
    declared.push(json!({ "name": "g", "key": "b.g", "role": "step", "missing": ["refusals"] }));

    for (kit, start, end) in [
        (
            "python",
            "results={\n    a.f1: RESULT,\n",
            "a.f30: RESULT,\n},\nrefusals={\n    b.g: REFUSALS,\n},",
        ),
        (
            "javascript",
            "results: {\n  \"a.f1\": RESULT,\n",
            "\n},\nrefusals: {\n  b.g: REFUSALS,\n},",
        ),
    ] {
        let fields = with(&json!({ "kit": kit, "declared": declared, "calls": [], "nodes": [{}] }));
        let all = checker(3, &fields).finish();
        let MachineReview { verdict, gaps, snippets, .. } = &all.machines[0];
        assert_eq!((*verdict, gaps.len(), snippets.len()), (Verdict::Inconclusive, 2, 1));
        assert!(gaps[0].message.ends_with("and 22 other calls"), "{}", gaps[0].message);

        let code = &snippets[0].code;
        assert!(code.starts_with(start) && code.ends_with(end), "{code}");
        assert_eq!(code.matches("RESULT").count(), 30);
        assert!(markdown("", &all).contains(&format!("```\n{code}\n```")));
        assert!(sarif(&all).to_string().contains("f30"));
    }
}

#[test]
fn missing_refusals_prevent_a_pass_and_hide_no_branch() {
    let mut fields = with(&json!({ "branches": [{ "line": 3, "text": "if a:", "side": "true" }] }));
    fields["declared"][0]["missing"] = json!(["refusals"]);
    let review = review(&fields);
    assert_eq!((review.verdict, review.snippets.len()), (Verdict::Inconclusive, 2));
}

#[test]
fn an_acceptance_covers_only_one_side_of_one_place() {
    let branches = json!([
        { "line": 3, "text": "if a:", "side": "true" },
        { "line": 3, "text": "if a:", "side": "false" },
        { "line": 3, "text": "if a:", "side": "clock" },
        { "line": 5, "text": "if a:", "side": "true", "nth": 2 },
        { "line": 7, "text": "if b:", "side": "true" },
        { "line": 3, "text": "if a:", "side": "true", "file": "#2" },
        { "line": 3, "text": "if a:", "side": "true", "file": "rules.py" },
    ]);
    let open = review(&with(&json!({ "kit": "javascript", "branches": branches })));
    let entries = open.snippets[0].code.lines().filter_map(|line| line.split_once("tasks: "));
    let entry = |(_, rest): (&str, &str)| {
        let tasks: Value = serde_json::from_str(rest.split_once(", reason").unwrap().0).unwrap();
        json!({ "kind": "untried-branch", "tasks": tasks, "reason": "Harmless" })
    };
    let entries: Vec<_> = entries.map(entry).collect();
    assert_eq!(entries.len(), 7);

    let accepting =
        |accepted| review(&with(&json!({ "branches": branches, "accepted": accepted })));
    for (index, entry) in entries.iter().enumerate() {
        let mut expected = open.cautions.clone();
        expected.remove(index);
        let review = accepting(json!([entry]));
        assert_eq!((review.verdict, review.cautions), (Verdict::Inconclusive, expected));
    }
    let review = accepting(json!(entries));
    assert_eq!((review.verdict, review.snippets.len()), (Verdict::Passed, 0));
}

#[test]
fn every_branch_is_listed_with_its_file_but_a_link_has_no_source() {
    let branch = |line| json!({ "file": "../rules.py", "line": line, "text": "if '\u{2028}secret':", "nth": line, "side": "true" });
    let fields = with(&json!({ "branches": (1..=500).map(branch).collect::<Vec<_>>() }));
    let all = checker(3, &fields).finish();
    let code = &all.machines[0].snippets[0].code;
    let last = r##"finding("untried-branch", "if '\u2028secret':", "never true", "in ../rules.py", "#500", reason="")"##;
    assert!(code.ends_with(&format!("    {last},\n],")), "{code}");
    assert_eq!(all.machines[0].cautions.len(), 500);
    assert!(markdown("", &all).contains("(../rules.py, line 500)"));
    let location = &sarif(&all)["results"][1]["locations"][0]["physicalLocation"];
    assert_eq!(location["artifactLocation"]["uri"], "rules.py");

    let (opened, content) = shared(checker(3, &fields));
    assert_eq!(opened.verdict, Verdict::Inconclusive);
    assert!(!content.contains("secret") && !content.contains("rules"), "{content}");
}

#[test]
fn another_file_is_found_from_the_folder_of_the_saga() {
    for (saga, file, path) in [
        ("main.py", "a/b.py", "a/b.py"),
        ("main.py", "../b.py", "../b.py"),
        ("../main.py", "../b.py", "../../b.py"),
        ("/shop/a/main.py", "../b.py", "/shop/b.py"),
    ] {
        assert_eq!(Code::beside(saga, file), path);
    }
}
