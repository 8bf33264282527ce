//! Fixes every mutant, and simulates the edited definition without the checker.

use coordinator_saga::{Assumptions, Settings, unified_diff};
use serde_json::Value;

use super::{Body, Call, Catcher, Errors, Machine, Resource, Retries, State, edits, generator};
use crate::confirmed::fix_all;
use crate::{Truth, names::Style, one_of_each, random::Random, seeds};

/// Reads an edited definition back into the graph that it was written from.
pub(super) struct Reader<'a> {
    old: &'a Machine,
    pub(super) new: Machine,
    /// The name and the text of each state.
    pub(super) states: Vec<(String, Option<&'a Value>)>,
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

impl<'a> Reader<'a> {
    pub(super) fn read(old: &'a Machine, definition: &'a Value) -> Self {
        let states = (0..old.states.len()).map(|it| (old.name(it), None)).collect();
        let mut reader = Self { old, new: old.clone(), states };
        reader.collect(definition, old.start);
        reader.new.has_deadline &=
            definition["TimeoutSeconds"] == old.definition()["TimeoutSeconds"];
        for (id, (_, json)) in reader.states.iter().enumerate() {
            if let Some(json) = json {
                reader.new.states[id] = reader.updated(reader.new.states[id].clone(), json);
            }
        }
        reader
    }

    fn collect(&mut self, branch: &'a Value, start: usize) {
        let old = self.old;
        for (name, json) in branch["States"].as_object().unwrap() {
            let Some(id) = old.reach(start).into_iter().find(|it| old.name(*it) == *name) else {
                self.new.states.push(self.added(name, json));
                self.states.push((name.clone(), Some(json)));
                continue;
            };
            self.states[id].1 = Some(json);
            if let Body::Parallel(starts) = &old.states[id].body {
                for (branch, start) in items(&json["Branches"]).iter().zip(starts) {
                    // A Fail state only renames the error of the branch's task.
                    let states = branch["States"].as_object().unwrap().values();
                    assert_eq!(
                        states.filter(|it| it["Type"] != "Fail").count(),
                        1,
                        "cannot simulate {branch}"
                    );
                    self.collect(branch, *start);
                }
            }
        }
    }

    /// Returns a new state. A task does the work of the one that sends the same request.
    fn added(&self, name: &str, json: &Value) -> State {
        let old = self.old;
        let is_alike = |id: &usize| {
            ["Resource", "Parameters", "Arguments"].iter().all(|it| old.state(*id)[it] == json[it])
        };
        let body = match json["Resource"].as_str() {
            None if json["Type"] == "Fail" => Body::Fail,
            Some("arn:aws:states:::sns:publish") => Body::Task(Call::Alert),
            _ => return old.states[(0..old.states.len()).find(is_alike).expect(name)].clone(),
        };
        State { body, is_awaited: true, ..old.states[old.start].clone() }
    }

    fn id(&self, name: &Value) -> Option<usize> {
        self.states.iter().position(|(own, json)| name == own && json.is_some())
    }

    fn updated(&self, mut state: State, json: &Value) -> State {
        state.next = self.id(&json["Next"]).or_else(|| self.id(&json["Default"]));
        state.has_timeout = json.get("TimeoutSeconds").is_some();
        state.retries = match json["Retry"][0]["MaxAttempts"].as_u64() {
            None => Retries::None,
            Some(99_999_999) => Retries::Unlimited,
            Some(_) => Retries::Limited,
        };
        let resource = json["Resource"].as_str().unwrap_or_default();
        state.is_awaited = resource.is_empty()
            || !(resource.ends_with(":startExecution")
                || json.to_string().contains("InvocationType"));
        state.catcher = None;
        state.later_catchers = items(&json["Catch"]).iter().map(|it| self.catcher(it)).collect();
        if let Body::Choice(rules) = &mut state.body {
            for (rule, json) in rules.iter_mut().zip(items(&json["Choices"])) {
                rule.1 = self.id(&json["Next"]).unwrap();
            }
        }
        state
    }

    fn catcher(&self, json: &Value) -> Catcher {
        let errors = match json["ErrorEquals"][0].as_str().unwrap() {
            "States.ALL" => Errors::All,
            "States.TaskFailed" => Errors::TaskFailed,
            "States.Timeout" => Errors::Timeout,
            _ => Errors::ServiceException,
        };
        let mark =
            json["ResultPath"].as_str().and_then(|it| it.strip_prefix("$.error")?.parse().ok());
        Catcher {
            errors,
            next: self.id(&json["Next"]).unwrap(),
            keeps_input: json.get("ResultPath").or_else(|| json.get("Output")).is_some(),
            mark: mark.or_else(|| json["Assign"]["stage"].as_u64()?.try_into().ok()),
        }
    }
}

fn retried_counters(machine: &Machine) -> usize {
    let retried = machine.states.iter().filter(|it| it.retries != Retries::None);
    retried.filter(|it| matches!(it.body, Body::Task(call) if machine.resource(call) == Resource::Quantity)).count()
}

/// Returns a mutant for each kind of edit that can break the saga of a seed.
pub(super) fn mutants(seed: u64) -> Vec<(&'static str, Machine)> {
    let mut random = Random(seed);
    let sound = generator::machine(&mut random, Style::of(seed));
    let harmful = edits::all(&sound).into_iter().filter(|(_, it)| it.truth() != Truth::Sound);
    one_of_each(&mut random, harmful)
}

/// Returns the definition after all fixes, and their diff.
pub(super) fn fix(old: &Machine) -> (Value, String) {
    let source = format!("{:#}", old.definition());
    let fixed = fix_all(&source, &Assumptions::default(), Settings::default(), None).unwrap();
    (serde_json::from_str(&fixed.source).unwrap(), unified_diff("saga", &source, &fixed.source))
}

#[test]
fn no_edit_adds_a_half_done_or_endless_run() {
    let [mut mutants, mut edited, mut repaired] = [0; 3];
    for seed in seeds(4, 1) {
        for (edit, old) in self::mutants(seed) {
            let (after, diff) = fix(&old);
            let new = Reader::read(&old, &after).new;
            let context = format!("seed {seed}, {edit}:\n{}\n{diff}", old.definition());
            assert!(!new.is_worse_than(&old), "a run is worse in {context}");
            assert_eq!(retried_counters(&new), retried_counters(&old), "{context}");
            mutants += 1;
            edited += usize::from(!diff.is_empty());
            repaired += usize::from(new.truth() == Truth::Sound);
        }
        println!("up to seed {seed}: {mutants} mutants, {edited} edited, {repaired} repaired");
    }
    assert!(repaired > 0, "no mutant was repaired");
}
