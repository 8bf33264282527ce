//! The failure table of recorded code, and the points that only the user can check.

use coordinator_saga::{
    Assumptions, Attachment, Checker, Format, MachineReview, Review, Settings, Verdict, markdown,
    table::{CellKind, FailureClass, FindingIndex, Harm},
};
use serde_json::{Value, json};

/// The calls of a function and its continuation after each, as the nodes of a recording.
enum Flow {
    Call(usize, Box<Self>, Box<Self>),
    /// The call is repeated until it succeeds.
    Insist(usize, Box<Self>),
    Return,
    Raise,
}

fn call(index: usize, success: Flow, failure: Flow) -> Flow {
    Flow::Call(index, success.into(), failure.into())
}

fn insist(index: usize, next: Flow) -> Flow {
    Flow::Insist(index, next.into())
}

fn flatten(flow: &Flow, nodes: &mut Vec<Value>) -> usize {
    let own = nodes.len();
    nodes.push(Value::Null);
    let node = |call: usize, success: usize, failure: Value| {
        json!({"starts": [call], "edges": [
            {"on": "result", "call": call, "to": success}, {"on": "failure", "call": call, "to": failure}]})
    };
    nodes[own] = match flow {
        Flow::Call(call, success, failure) => {
            node(*call, flatten(success, nodes), json!(flatten(failure, nodes)))
        }
        Flow::Insist(call, next) => node(*call, flatten(next, nodes), json!("retry")),
        Flow::Return => json!({"end": {"kind": "succeeded"}}),
        Flow::Raise => json!({"end": {"kind": "failed", "label": "", "line": 40}}),
    };
    own
}

/// Prepares the check of pasted code, whose call with index `n` is on line `n + 2`.
fn checker(declared: &[Value], flow: &Flow) -> Checker {
    let calls = declared.iter().zip(2..).map(|(own, line)| {
        json!({"name": own["name"], "line": line, "failures": [{"name": "E", "kind": "error"}]})
    });
    let mut nodes = Vec::new();
    flatten(flow, &mut nodes);
    let fields = json!({"kit": "python", "name": "f", "file": "main.py", "line": 1, "pasted": true,
        "declared": declared, "calls": calls.collect::<Vec<_>>(), "nodes": nodes});
    let text = fields.to_string().replacen('{', r#"{"saga-code":3,"#, 1);
    Checker::of_code(&text, &text, Settings::default()).unwrap()
}

fn reviewed(declared: &[Value], flow: &Flow) -> MachineReview {
    checker(declared, flow).finish().machines.remove(0)
}

fn charge() -> [Value; 3] {
    [
        json!({"name": "charge", "role": "step", "compensation": "refund"}),
        json!({"name": "refund", "role": "compensation"}),
        json!({"name": "alert", "role": "handover"}),
    ]
}

fn without_handlers(names: &[String]) -> Review {
    let declared: Vec<_> = names.iter().map(|name| json!({"name": name, "role": "step"})).collect();
    let flow =
        (0..names.len()).rev().fold(Flow::Return, |next, index| call(index, next, Flow::Raise));
    checker(&declared, &flow).finish()
}

#[test]
fn a_plain_failure_leads_the_harmful_rows() {
    let review = without_handlers(&["commit".into(), "publish".into()]);
    let table = review.machines[0].table.as_ref().unwrap();
    let rows: Vec<_> = table.rows.iter().map(|row| (&*row.title, row.harm)).collect();
    assert_eq!(rows[0], ("publish raises an error", Harm::Harmful));
    assert_eq!(
        rows[3..],
        [("commit raises an error", Harm::Clean), ("Nothing fails", Harm::Clean)]
    );

    let first = &table.rows[0];
    assert_eq!(table.effects(first), ["left behind: commit", "failed: publish"]);
    assert_eq!((first.line, first.caller.line), (3, 40));
    assert_eq!((first.class, first.finding), (FailureClass::Plain, Some(FindingIndex::Defect(0))));
    assert_eq!((table.tried, table.is_cut), (4, false));
}

#[test]
fn nothing_is_said_to_be_left_only_if_no_row_leaves_an_effect() {
    let clean = reviewed(&charge(), &call(0, Flow::Return, insist(1, Flow::Raise)));
    assert_eq!(clean.headline, "Nothing was left behind in the 5 failures that were tried");

    let undo = call(1, Flow::Raise, insist(2, Flow::Raise));
    let alerted = reviewed(&charge(), &call(0, Flow::Return, undo));
    assert_eq!(alerted.verdict, Verdict::Passed);
    assert_eq!(alerted.headline, "No defect was found, but 1 case is left to a person");
}

#[test]
fn a_request_that_is_sent_twice_leads_the_manual_checks() {
    let retry = call(0, Flow::Return, insist(1, Flow::Raise));
    let review = reviewed(&charge(), &call(0, Flow::Return, retry));
    assert_eq!(review.manual_checks[0].fact, "charge can be sent twice");
    assert!(review.headline.ends_with("uncertain"), "{}", review.headline);
    assert_eq!(review.table.unwrap().rows[0].cells[0].kind, CellKind::SentTwice);
}

#[test]
fn an_undo_that_is_repeated_after_its_success_is_not_a_retry() {
    let undo = insist(1, insist(1, Flow::Raise));
    let review = reviewed(&charge(), &call(0, Flow::Return, undo));
    let messages: Vec<_> = review.requirements.iter().map(|own| &own.message).collect();
    assert!(messages.iter().all(|message| !message.contains("is retried, so")), "{messages:?}");
}

#[test]
fn a_link_keeps_the_table_and_the_headline() {
    let checker = checker(&charge(), &call(0, Flow::Return, insist(1, Flow::Raise)));
    let workflow = checker.document().machines[0].workflow().unwrap().clone();
    let (review, settings) = (checker.finish().machines.remove(0), Settings::default());
    let code = Attachment::new(Format::Code, &workflow, &review, &Assumptions::default(), settings);

    let attachment = Attachment::decode(&code.encode()).unwrap();
    let mut opened = attachment.checker(workflow, Vec::new(), settings).finish();
    assert_eq!((opened.format, json!(opened.format)), (Format::Code, json!("saga")));
    let opened = opened.machines.remove(0);
    assert_eq!(opened.headline, review.headline);
    assert_eq!(opened.table.unwrap().rows.len(), review.table.unwrap().rows.len());
}

#[test]
fn markdown_keeps_names_as_text_and_twelve_effects_narrow() {
    for (effects, columns) in [(2, 5), (12, 4)] {
        let names: Vec<_> = (0..effects).map(|index| format!("a|<b>{index}")).collect();
        let text = markdown("", &without_handlers(&names));
        let rows: Vec<_> = text.lines().filter(|line| line.starts_with('|')).collect();
        assert!(rows.len() > 2 * effects, "{text}");
        for row in rows {
            assert_eq!(row.replace("\\|", "").matches('|').count(), columns + 1, "{row}");
            assert!(!row.contains("<b>"), "{row}");
        }
    }
}

#[test]
fn every_cell_agrees_with_the_run_of_its_row() {
    for recording in include_str!("../samples/recordings.jsonl").lines() {
        let checker = Checker::of_code(recording, recording, Settings::default()).unwrap();
        let workflow = checker.document().machines[0].workflow().unwrap().clone();
        let review = checker.finish().machines.remove(0);
        let table = review.table.unwrap();
        assert_eq!(table.count(Harm::Harmful) > 0, !review.defects.is_empty());

        for row in &table.rows {
            let applied = row.run.outcome(&workflow).applied;
            for (cell, column) in row.cells.iter().zip(&table.columns) {
                let is_applied =
                    applied.iter().any(|step| workflow.task(step).name == column.title);
                let says_so = matches!(cell.kind, CellKind::Done | CellKind::LeftBehind);
                assert!(cell.kind == CellKind::SentTwice || says_so == is_applied, "{row:?}");
            }
        }
    }
}

/// Prepares the check of calls without handlers. The one that is named `find` has no effect.
fn with_query(names: &[&str]) -> Checker {
    let role = |name: &&str| json!({"name": name, "role": if *name == "find" { "no-effect" } else { "step" }});
    let flow =
        (0..names.len()).rev().fold(Flow::Return, |next, index| call(index, next, Flow::Raise));
    checker(&names.iter().map(role).collect::<Vec<_>>(), &flow)
}

#[test]
fn unfinished_work_precedes_a_failed_final_read() {
    for names in [&["charge", "issue", "find"][..], &["hold", "charge", "issue", "find"]] {
        let table = with_query(names).finish().machines.remove(0).table.unwrap();
        assert_eq!(table.rows[0].title, "issue raises an error");
    }
}
