//! A link carries the definition, so no name in it may be an address.

use coordinator_saga::{
    Assumptions, read,
    workflow::{Bounds, Search},
};
use serde_json::json;

use crate::seata::{BOOLEAN, machine};

/// Private values, each with a part that must not survive.
const PRIVATE: [(&str, &str); 9] = [
    ("arn:aws:lambda:eu-west-1:123456789012:function:pay", "1234"),
    ("Pay-123456789012", "1234"),
    ("https://acme/pay", "acme"),
    ("10.20.30.40", "20"),
    ("fd00::77", "77"),
    ("pay.acme.internal", "acme"),
    ("acme:8080", "acme"),
    ("ann@acme.example", "acme"),
    ("/srv/acme/pay", "acme"),
];

fn step_functions(state: &str, error: &str) -> String {
    let task = |error: &str, next: &str| {
        let catch = json!([{ "ErrorEquals": [error], "Next": "ReleaseStock" }]);
        json!({ "Type": "Task", "Resource": "f", "Catch": catch, "Next": next })
    };
    let mut last = task(error, "Done");
    last["Retry"] = json!([{ "ErrorEquals": [format!("{error}/2")] }]);
    let states = json!({
        "ReserveStock": task("States.ALL", state),
        state: last,
        "ReleaseStock": { "Type": "Task", "Resource": "f", "End": true },
        "Done": { "Type": "Succeed" },
    });
    json!({ state: { "definition": { "StartAt": "ReserveStock", "States": states } } }).to_string()
}

fn seata(name: &str) -> String {
    let rules = json!([{ "Exceptions": [name], "Next": "Undo" }]);
    machine(&json!({ "Pay": { "ServiceName": name, "Catch": rules } }), BOOLEAN)
        .replace("\"M\"", &json!(name).to_string())
        .replace("\"Failed\"", &json!(name).to_string())
}

fn native(name: &str) -> String {
    json!({ "version": 1, "name": name, "steps": { name: { "service": name } } }).to_string()
}

#[test]
fn a_definition_has_no_addresses_and_keeps_its_behaviour() {
    let formats: [fn(&str) -> String; 3] = [|it| step_functions(it, it), seata, native];
    for source in formats {
        let search = |name: &str| {
            let document = read(&source(name), &Assumptions::default()).unwrap();
            let workflow = document.machines[0].workflow().unwrap().clone();
            let result = Search::new(workflow, Bounds::default()).finish();
            (result.states, result.findings.len())
        };
        for (private, part) in PRIVATE {
            let document = read(&source(private), &Assumptions::default()).unwrap();
            let mut definition = document.machines[0].workflow().unwrap().definition().clone();
            definition.states.iter_mut().for_each(|it| it.line = 0);
            let text = json!(definition).to_string();
            assert!(!text.to_lowercase().contains(part), "{private} in {text}");
            assert_eq!(search(private), search("Plain"), "{private}");
        }
    }
}

#[test]
fn ordinary_names_are_kept() {
    for name in ["Lambda.Unknown", "java.net.ConnectException", "Step 2: pay", "Card::Declined"] {
        let document = read(&native(name), &Assumptions::default()).unwrap();
        assert_eq!(document.machines[0].workflow().unwrap().definition().name, name);
    }
}
