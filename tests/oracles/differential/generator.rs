//! Generates valid Step Functions definitions from a seed.
//!
//! Each branch starts with a task, and each loop contains one. A reply therefore moves only one branch, and the order
//! of events does not depend on how an interpreter schedules its branches.
//!
//! No state changes its input, whose `item` names the current Map iterations, such as `[1][2]`. A Choice takes the rule
//! whose number the context object holds under its name. The numbers are inside `State`, because the importer knows
//! which fields the context has at its top level.

use serde_json::{Map, Value, json};

use crate::random::Random;

/// The errors that tasks and Fail states raise. No rule names the last one.
pub(crate) const ERRORS: [&str; 5] =
    ["Declined", "declined", "Busy", "Lambda.ServiceException", "Unlisted"];
pub(crate) const TIMEOUT: &str = "States.Timeout";
/// The first task of every definition.
pub(crate) const STEP: &str = "Reserve";
/// The task that undoes [`STEP`], which makes the definition a saga.
pub(crate) const COMPENSATION: &str = "Release";

/// Returns a definition that runs [`STEP`] and continues with `states` at `next`.
pub(crate) fn saga(next: &str, mut states: Value) -> Value {
    let catcher = json!({ "ErrorEquals": ["Busy"], "ResultPath": null, "Next": COMPENSATION });
    states[STEP] = task(json!({ "Next": next, "Catch": [catcher] }));
    states[COMPENSATION] = task(json!({ "Next": "Released" }));
    states["Released"] = json!({ "Type": "Fail" });
    json!({ "StartAt": STEP, "States": states })
}

/// Returns a Task state with the given additional fields.
pub(crate) fn task(mut fields: Value) -> Value {
    fields["Type"] = json!("Task");
    fields["Resource"] = json!("arn:aws:lambda:us-east-1:123456789012:function:work");
    fields["ResultPath"] = Value::Null;
    fields
}

/// Returns a Map state over two items with the given additional fields.
pub(crate) fn map(mut fields: Value) -> Value {
    let item = "States.Format('{}[{}]', $.item, $$.Map.Item.Value)";
    let selector = if fields.get("Iterator").is_some() { "Parameters" } else { "ItemSelector" };
    fields[selector] = json!({ "item.$": item, "items.$": "$.items" });
    fields["Type"] = json!("Map");
    fields["ItemsPath"] = json!("$.items");
    fields["ResultPath"] = Value::Null;
    fields
}

pub(crate) fn definition(random: &mut Random) -> Value {
    let mut body = Generator { random, names: 0 }.body(0);
    let states = body["States"].take();
    saga(body["StartAt"].as_str().unwrap(), states)
}

struct Generator<'a> {
    random: &'a mut Random,
    names: u32,
}

/// The states of a machine, a branch or an iteration.
struct Body {
    /// The types and names of the states on the successful path.
    path: Vec<(&'static str, String)>,
    states: Map<String, Value>,
}

impl Generator<'_> {
    fn name(&mut self, kind: &str) -> String {
        self.names += 1;
        format!("{kind}{}", self.names)
    }

    fn body(&mut self, depth: usize) -> Value {
        const KINDS: [&str; 9] =
            ["Parallel", "Map", "Task", "Task", "Task", "Task", "Choice", "Pass", "Wait"];
        let mut body = Body { path: Vec::new(), states: Map::new() };
        for place in 0..=self.random.below([6, 3, 2][depth]) {
            let (first, end) = (if depth < 2 { 0 } else { 2 }, if place == 0 { 6 } else { 9 });
            let kind = *self.random.pick(&KINDS[first..end]);
            body.path.push((kind, self.name(kind)));
        }
        for place in 0..body.path.len() {
            let state = self.state(&mut body, place, depth);
            body.states.insert(body.path[place].1.clone(), state);
        }
        json!({ "StartAt": body.path[0].1, "States": body.states })
    }

    fn state(&mut self, body: &mut Body, place: usize, depth: usize) -> Value {
        let kind = body.path[place].0;
        let mut state = match kind {
            "Choice" => return self.choice(body, place),
            "Pass" => json!({ "Type": kind }),
            "Wait" => json!({ "Type": kind, "Seconds": 5 }),
            "Task" if self.random.one_in(3) => task(json!({})),
            "Task" => task(json!({ "TimeoutSeconds": 10 })),
            "Map" => {
                let key = *self.random.pick(&["ItemProcessor", "Iterator"]);
                map(json!({ key: self.body(depth + 1), "MaxConcurrency": self.random.below(3) }))
            }
            _ => {
                let branches: Vec<_> =
                    (0..=self.random.below(3)).map(|_| self.body(depth + 1)).collect();
                json!({ "Type": kind, "Branches": branches, "ResultPath": null })
            }
        };
        if !matches!(kind, "Pass" | "Wait") {
            self.add_rules(&mut state, body, place);
        }
        match body.path.get(place + 1) {
            Some((_, next)) => state["Next"] = json!(next),
            None => state["End"] = json!(true),
        }
        state
    }

    fn add_rules(&mut self, state: &mut Value, body: &mut Body, place: usize) {
        let is_task = state["Type"] == "Task";
        let (mut retriers, mut catchers) = (self.rules(is_task), self.rules(is_task));
        for retrier in &mut retriers {
            if !self.random.one_in(4) {
                retrier["MaxAttempts"] = json!(self.random.below(3));
            }
        }
        for catcher in &mut catchers {
            catcher["Next"] = json!(self.target(body, place));
            catcher["ResultPath"] = Value::Null;
        }
        for (key, rules) in [("Retry", retriers), ("Catch", catchers)] {
            if !rules.is_empty() {
                state[key] = json!(rules);
            }
        }
    }

    /// Returns rules with only their `ErrorEquals`. They may overlap.
    fn rules(&mut self, is_task: bool) -> Vec<Value> {
        let mut names = [&ERRORS[..4], &[TIMEOUT]].concat();
        // The interpreters disagree about this wildcard on other states.
        names.extend(is_task.then_some("States.TaskFailed"));
        let mut rules = Vec::new();
        for _ in 0..self.random.below(3) {
            let mut errors = vec![*self.random.pick(&names), *self.random.pick(&names)];
            errors.truncate(1 + self.random.below(2));
            errors.dedup();
            rules.push(json!({ "ErrorEquals": errors }));
        }
        if self.random.one_in(2) {
            rules.push(json!({ "ErrorEquals": ["States.ALL"] }));
        }
        rules
    }

    fn choice(&mut self, body: &mut Body, place: usize) -> Value {
        let variable = format!("$$.State.Rules.{}", body.path[place].1);
        let next = body.path.get(place + 1).map(|it| it.1.clone());
        let mut targets = vec![next.unwrap_or_else(|| self.end(body, "Succeed"))];
        targets.extend((0..=self.random.below(2)).map(|_| self.target(body, place)));
        let turn = self.random.below(targets.len());
        targets.rotate_left(turn);
        let default = if self.random.one_in(4) { None } else { targets.pop() };
        let rule = |(number, next): (usize, &String)| json!({ "Variable": variable, "NumericEquals": number, "Next": next });
        let rules: Vec<Value> = targets.iter().enumerate().map(rule).collect();
        let mut state = json!({ "Type": "Choice", "Choices": rules });
        if let Some(default) = default {
            state["Default"] = json!(default);
        }
        state
    }

    /// Returns a later state, any task, or a new final state.
    fn target(&mut self, body: &mut Body, place: usize) -> String {
        let other = self.random.below(body.path.len());
        match &body.path[other] {
            (kind, name) if (other > place || *kind == "Task") && !self.random.one_in(3) => {
                name.clone()
            }
            _ => {
                let kind = *self.random.pick(&["Succeed", "Fail"]);
                self.end(body, kind)
            }
        }
    }

    fn end(&mut self, body: &mut Body, kind: &str) -> String {
        let (name, mut state) = (self.name(kind), json!({ "Type": kind }));
        if kind == "Fail" && !self.random.one_in(4) {
            state["Error"] = json!(self.random.pick(&ERRORS));
        }
        body.states.insert(name.clone(), state);
        name
    }
}
