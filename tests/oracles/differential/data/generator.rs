//! Generates definitions whose states filter, write, read and test a few shared fields.
//!
//! A definition has a successful path and a recovery, and no loop.

use serde_json::{Value, json};

use crate::{
    generator::{STEP, saga, task},
    random::Random,
};

/// The paths that states read.
const READ: [&str; 9] =
    ["$.id", "$.id", "$.order.id", "$.a", "$.b", "$.a.v", "$.b.v", "$.a.Error", "$.Error"];
const WORDS: [&str; 2] = ["Declined", "Busy"];

/// Returns the input of an execution. As the importer assumes, it lacks the fields that states write.
pub(super) fn input() -> Value {
    json!({ "id": "Busy", "order": { "id": "Declined" } })
}

/// Returns the result of a task, or the name of its error.
pub(super) fn reply(random: &mut Random, task: &str) -> Value {
    if task != STEP && random.one_in(3) { json!(random.pick(&WORDS)) } else { object(random) }
}

pub(super) fn definition(random: &mut Random) -> Value {
    let mut chain = |prefix: &str, end: &str| -> Vec<String> {
        let names = (0..2 + random.below(4)).map(|it| format!("{prefix}{it}"));
        names.chain([end.into()]).collect()
    };
    let (forward, recovery) = (chain("Main", "Done"), chain("Other", "Stop"));
    let mut states = json!({ "Done": { "Type": "Succeed" }, "Stop": { "Type": "Fail" } });
    for (place, pair) in forward.windows(2).enumerate() {
        let jumps = [&forward[place + 1..], &recovery].concat();
        states[&pair[0]] = state(random, pair, &jumps, &recovery);
    }
    for (place, pair) in recovery.windows(2).enumerate() {
        states[&pair[0]] = state(random, pair, &recovery[place + 1..], &recovery[place + 1..]);
    }
    // This task makes the whole recovery reachable.
    let catch = [catcher(random, "States.ALL", &recovery[..1])];
    states["First"] = task(json!({ "Next": forward[0], "Catch": catch }));
    // The importer refuses a definition whose data lets no run succeed. No run takes this branch.
    let rules = [json!({ "Variable": "$.skip", "IsPresent": true, "Next": "Done" })];
    states["Start"] = json!({ "Type": "Choice", "Choices": rules, "Default": "First" });
    saga("Start", states)
}

/// Returns the first state of a pair, which leads to the second. A Choice can jump, and an error goes to a handler.
fn state(random: &mut Random, pair: &[String], jumps: &[String], handlers: &[String]) -> Value {
    let kind =
        *random.pick(&["Task", "Task", "Task", "Pass", "Pass", "Choice", "Choice", "Parallel"]);
    let mut state = match kind {
        "Choice" => choice(random, &pair[1], jumps),
        "Task" => task(json!({})),
        "Pass" if random.one_in(2) => json!({ "Type": kind, "Result": object(random) }),
        "Pass" => json!({ "Type": kind }),
        _ => {
            let name = format!("In{}", pair[0]);
            let inner = task(json!({ "Parameters": template(random), "End": true }));
            json!({ "Type": kind, "Branches": [{ "StartAt": name, "States": { &name: inner } }] })
        }
    };
    for key in ["InputPath", "OutputPath"] {
        if random.one_in(10) {
            state[key] = json!(random.pick(&[None, Some("$"), Some("$.a"), Some("$.order")]));
        }
    }
    if kind == "Choice" {
        return state;
    }
    state["Next"] = json!(pair[1]);
    set_result_path(random, &mut state);
    if random.one_in(2) && state.get("Result").is_none() {
        state["Parameters"] = template(random);
    }
    if kind != "Pass" {
        if random.one_in(4) {
            state["ResultSelector"] = object(random);
        }
        let errors = &["Declined", "States.ALL"][random.below(2)..];
        state["Catch"] = errors.iter().map(|it| catcher(random, it, handlers)).collect();
    }
    state
}

fn catcher(random: &mut Random, error: &str, handlers: &[String]) -> Value {
    let mut catcher = json!({ "ErrorEquals": [error], "Next": random.pick(handlers) });
    set_result_path(random, &mut catcher);
    catcher
}

fn set_result_path(random: &mut Random, node: &mut Value) {
    node["ResultPath"] = json!(random.pick(&[None, Some("$.a"), Some("$.b"), Some("$.b.v")]));
    if random.one_in(5) {
        node.as_object_mut().unwrap().remove("ResultPath");
    }
}

fn object(random: &mut Random) -> Value {
    let value = random.pick(&[json!(WORDS[0]), json!(WORDS[1]), json!(true), json!(1)]).clone();
    let objects = [json!({ "v": value }), json!({ "id": value, "a": { "v": value } })];
    random.pick(&objects).clone()
}

fn template(random: &mut Random) -> Value {
    let mut template = object(random);
    template[*random.pick(&["b.$", "Error.$"])] = json!(random.pick(&READ));
    template
}

fn choice(random: &mut Random, next: &str, jumps: &[String]) -> Value {
    let mut rules = vec![condition(random, 0)];
    rules[0]["Next"] = json!(next);
    if random.one_in(5) {
        return json!({ "Type": "Choice", "Choices": rules });
    }
    if random.one_in(2) {
        rules.insert(0, condition(random, 0));
        rules[0]["Next"] = json!(random.pick(jumps));
    }
    json!({ "Type": "Choice", "Choices": rules, "Default": random.pick(jumps) })
}

fn condition(random: &mut Random, depth: usize) -> Value {
    let variable = *random.pick(&READ);
    match random.below(if depth < 2 { 10 } else { 7 }) {
        // The reference never matches `"IsPresent": false`.
        0..3 => json!({ "Variable": variable, "IsPresent": true }),
        3 | 4 => json!({ "Variable": variable, "StringEquals": random.pick(&WORDS) }),
        5 => json!({ "Variable": variable, "BooleanEquals": random.one_in(2) }),
        6 => json!({ "Variable": variable, "NumericEquals": random.below(2) }),
        7 => json!({ "Not": condition(random, depth + 1) }),
        _ => {
            let key = *random.pick(&["And", "Or"]);
            json!({ key: [condition(random, depth + 1), condition(random, depth + 1)] })
        }
    }
}
