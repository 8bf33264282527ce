//! Seata definitions. Each edit breaks the saga by construction.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::{
    Case, Truth,
    names::{self, Label, Style, Work},
    one_of_each,
    random::Random,
};

const TRIGGER: Label = ("compensation trigger", "iniciar reversión");
const DONE: Label = ("done", "hecho");
const FAILED: Label = ("saga failed", "saga fallida");
const NULL: &str = "#root == null";
const THROWABLE: &str = "$Exception{java.lang.Throwable}";
/// A key that sorts before [`THROWABLE`], so that its entry of `Status` applies first.
const TRANSPORT: &str = "$Exception{com.alibaba.dubbo.rpc.RpcException}";

struct Saga {
    style: Style,
    works: Vec<Work>,
}

pub(crate) fn cases(random: &mut Random, style: Style) -> (Case, Vec<Case>) {
    let saga = Saga { style, works: names::works(random, style) };
    let sound = saga.definition();
    let case = |edit, definition: &Value, truth| Case {
        edit,
        source: format!("{definition:#}"),
        truth,
        facts: (0..saga.works.len()).map(|it| format!("{} has an effect", saga.step(it))).collect(),
    };
    let edits = (0..saga.works.len()).flat_map(|it| saga.edits(&sound, it));
    let mutants = one_of_each(random, edits).into_iter().map(|(edit, (path, value))| {
        let mut mutant = sound.clone();
        let (key, parents) = path.split_last().unwrap();
        let parent = parents.iter().fold(&mut mutant, |node, key| &mut node[key]);
        parent[key] = value;
        parent.as_object_mut().unwrap().retain(|_, it| !it.is_null());
        case(edit, &mutant, Truth::Broken)
    });
    (case("none", &sound, Truth::Sound), mutants.collect())
}

/// The keys that lead to a value, and its replacement. Null removes it.
type Change = (Vec<String>, Value);

impl Saga {
    fn step(&self, index: usize) -> String {
        self.style.state(self.works.get(index).map_or(DONE, |it| it[0]))
    }

    fn undo(&self, index: usize) -> String {
        self.style.state(self.works[index][1])
    }

    fn definition(&self) -> Value {
        let [trigger, done, failed] = [TRIGGER, DONE, FAILED].map(|it| self.style.state(it));
        let mut states = json!({
            &trigger: { "Type": "CompensationTrigger", "Next": failed },
            done: { "Type": "Succeed" },
            &failed: { "Type": "Fail", "ErrorCode": "FAILED" },
        });
        for (index, work) in self.works.iter().enumerate() {
            let [mut step, undo] = work.map(|label| {
                let (service, method) = (self.style.store(*work), self.style.function(label));
                json!({
                    "Type": "ServiceTask", "ServiceName": service, "ServiceMethod": method,
                    "Input": ["$.[businessKey]"],
                })
            });
            step["CompensateState"] = json!(self.undo(index));
            step["Output"] = json!({ format!("result{index}"): "$.#root" });
            step["Status"] =
                json!({ "#root == true": "SU", "#root == false": "FA", THROWABLE: "UN" });
            step["Catch"] = catch("java.lang.Throwable", &trigger);
            step["Next"] = json!(choice(index));
            let (test, next) = (format!("[result{index}] == true"), self.step(index + 1));
            let rules = json!([{ "Expression": test, "Next": next }]);
            states[choice(index)] =
                json!({ "Type": "Choice", "Choices": rules, "Default": trigger });
            states[self.step(index)] = step;
            states[self.undo(index)] = undo;
        }
        json!({ "Name": "Generated", "StartState": self.step(0), "States": states })
    }

    fn edits(&self, sound: &Value, index: usize) -> Vec<(&'static str, Change)> {
        let [trigger, done, failed] = [TRIGGER, DONE, FAILED].map(|it| self.style.state(it));
        let (step, undo, choice) = (self.step(index), self.undo(index), choice(index));
        let set = |keys: &[&str], value: Value| {
            (["States"].iter().chain(keys).map(ToString::to_string).collect(), value)
        };
        let other = self.undo((index + 1) % self.works.len());
        let method = sound["States"][&step]["ServiceMethod"].clone();
        let caught = |class, next: &str| set(&[&step, "Catch"], catch(class, next));
        let mut edits = vec![
            ("drop a catcher", set(&[&step, "Catch"], Value::Null)),
            ("narrow a catcher", caught("java.lang.IllegalStateException", &trigger)),
            ("redirect a catcher", caught("java.lang.Throwable", &failed)),
            ("redirect a catcher", caught("java.lang.Throwable", &self.step(index + 1))),
            ("remove a compensation", set(&[&step, "CompensateState"], Value::Null)),
            ("call another compensation", set(&[&step, "CompensateState"], json!(other))),
            ("call the step again", set(&[&undo, "ServiceMethod"], method)),
            ("clear any exception", set(&[&step, "Status", THROWABLE], json!("FA"))),
            ("clear a transport error", set(&[&step, "Status", TRANSPORT], json!("FA"))),
            ("clear a null result", set(&[&step, "Status", NULL], json!("FA"))),
            ("ignore a refusal", set(&[&step, "Next"], json!(self.step(index + 1)))),
            ("do not wait for a step", set(&[&step, "IsAsync"], json!(true))),
            ("do not wait for a compensation", set(&[&undo, "IsAsync"], json!(true))),
            ("drop the retries", (vec!["IsPersist".into()], json!(false))),
        ];
        // The refusal of the first step leaves nothing to undo.
        if index > 0 {
            edits.push(("give up without a rollback", set(&[&choice, "Default"], json!(failed))));
            edits.push(("give up with success", set(&[&choice, "Default"], json!(done))));
        }
        edits
    }
}

fn choice(index: usize) -> String {
    format!("Choice{index}")
}

fn catch(class: &str, next: &str) -> Value {
    json!([{ "Exceptions": [class], "Next": next }])
}

/// Returns the name of the state that the choices after a step select for its result.
fn after<'a>(root: &'a Value, step: &'a Value, result: bool) -> &'a Value {
    let variable = step["Output"].as_object().unwrap().keys().next().unwrap();
    let test = format!("[{variable}] == {result}");
    let path = std::iter::successors(Some(&step["Next"]), |name| {
        let state = &root["States"][name.as_str()?];
        let rule = state["Choices"].as_array()?.iter().find(|it| it["Expression"] == test);
        Some(rule.map_or(&state["Default"], |it| &it["Next"]))
    });
    path.take(root["States"].as_object().unwrap().len()).last().unwrap()
}

/// Returns the rules of the sound saga's construction that a definition breaks.
pub(crate) fn flaws(sound: &str, source: &str) -> BTreeSet<String> {
    let [sound, own] = [sound, source].map(|it| serde_json::from_str::<Value>(it).unwrap());
    let state =
        |root: &Value, name: &Value| root["States"][name.as_str().unwrap_or_default()].clone();
    // An exception leaves a null result, so their order matters. A `Value` does not keep it.
    let before_null = source.split_once(NULL).and_then(|it| it.0.rsplit_once("\"Status\""));
    let is_null_safe = before_null.is_some_and(|it| it.1.contains(THROWABLE));
    let mut flaws = BTreeSet::new();
    for (name, model) in sound["States"].as_object().unwrap() {
        let Some(undo) = model.get("CompensateState") else { continue };
        let (step, trigger) = (&own["States"][name], &model["Catch"][0]["Next"]);
        let call = state(&own, undo);
        let catchers = step["Catch"].as_array().map_or(&[][..], Vec::as_slice);
        let cleared = step["Status"].as_object().unwrap().iter().filter(|it| it.1 == "FA");
        let cleared = cleared.filter(|it| it.0 != NULL || !is_null_safe);
        let rules = [
            (
                "catches everything",
                catchers.iter().any(|it| it["Exceptions"] == model["Catch"][0]["Exceptions"]),
            ),
            ("rolls back after an exception", catchers.iter().all(|it| it["Next"] == *trigger)),
            ("rolls back after a refusal", after(&own, step, false) == trigger),
            ("fails after a rollback", state(&own, trigger) == state(&sound, trigger)),
            ("continues after a success", after(&own, step, true) == after(&sound, model, true)),
            ("has its compensation", step["CompensateState"] == *undo),
            ("is undone", call["ServiceMethod"] == state(&sound, undo)["ServiceMethod"]),
            ("clears only a refusal", cleared.map(|it| it.0).eq(["#root == false"])),
            ("is awaited", step["IsAsync"] != true),
            ("awaits its compensation", call["IsAsync"] != true),
            ("retries its compensation", own["IsPersist"] != false || call["Retry"].is_array()),
        ];
        flaws.extend(rules.iter().filter(|it| !it.1).map(|it| format!("{name} {}", it.0)));
    }
    flaws
}
