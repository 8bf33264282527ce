//! The data that leaves a state, given the data that enters it.

mod losses;
mod needs;

use std::collections::BTreeSet;

use super::{
    conditions,
    paths::{self, Reference},
    value::Value,
};
use crate::{
    step_functions::{
        fields::is_computed,
        syntax::{Body, Catcher, StateMachine, Task},
    },
    yaml::Node,
};

/// The data that a state can read.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Scope {
    input: Value,
    variables: Value,
    /// Whether every run with this data has passed a catcher.
    is_recovering: bool,
}

impl Scope {
    pub(super) fn join(&self, other: &Self) -> Self {
        Self {
            input: self.input.join(&other.input),
            variables: self.variables.join(&other.variables),
            is_recovering: self.is_recovering && other.is_recovering,
        }
    }

    fn get(&self, reference: &Reference) -> Value {
        if reference.is_variable { &self.variables } else { &self.input }.get(&reference.path)
    }

    fn with_input(&self, input: Value) -> Self {
        Self { input, variables: self.variables.clone(), is_recovering: self.is_recovering }
    }
}

/// A state machine with the source of its states.
pub(super) struct Program<'a> {
    machine: &'a StateMachine,
    states: Vec<Source<'a>>,
    /// The names of all fields and variables that some state reads.
    read: BTreeSet<String>,
}

struct Source<'a> {
    node: &'a Node,
    is_jsonata: bool,
    mentioned: Vec<Reference>,
}

fn items<'a>(node: &'a Node, key: &str) -> &'a [Node] {
    node.get(key).and_then(Node::as_sequence).unwrap_or_default()
}

fn result_path(node: &Node) -> Option<Vec<String>> {
    let reference = paths::reference(paths::json_path(node.get("ResultPath")?)?, false)?;
    (!reference.is_variable).then_some(reference.path)
}

impl<'a> Program<'a> {
    pub(super) fn new(machine: &'a StateMachine, root: &Node, nodes: &[&'a Node]) -> Self {
        let source = |node: &&'a Node| {
            let language = node.get("QueryLanguage").or_else(|| root.get("QueryLanguage"));
            let is_jsonata = language.and_then(Node::as_str) == Some("JSONata");
            let mut mentioned = Vec::new();
            paths::mentioned(node, is_jsonata, &mut mentioned);
            Source { node, is_jsonata, mentioned }
        };

        let states: Vec<Source<'_>> = nodes.iter().map(source).collect();
        // `Cause` identifies a caught error, so it is never forgotten.
        let read = states
            .iter()
            .flat_map(|it| &it.mentioned)
            .flat_map(|it| it.path.clone())
            .chain(["Cause".into()])
            .collect();
        Self { machine, states, read }
    }

    /// Returns the data of a new execution. It lacks the variables, and the fields that are written
    /// before they are read.
    pub(super) fn initial(&self) -> Scope {
        let (machine, mut input, mut variables) = (self.machine, Value::PRESENT, Value::PRESENT);
        let normal = machine.onward(machine.start);

        for (id, Source { node, .. }) in self.states.iter().enumerate() {
            let rules = items(node, "Catch").iter().chain(items(node, "Choices"));
            for (place, writer) in [*node].into_iter().chain(rules).enumerate() {
                for entry in writer.get("Assign").and_then(Node::as_mapping).unwrap_or_default() {
                    variables =
                        variables.with(&[entry.key.trim_end_matches(".$").into()], Value::Absent);
                }

                let is_normal = place == 0 && normal.contains(&id);
                let merged = writer.get("Output").filter(|_| !is_normal).and_then(paths::merged);
                let merged = merged.into_iter().flatten().map(|(name, _)| vec![name.to_owned()]);
                for path in result_path(writer).into_iter().chain(merged) {
                    let is_read = path.last().is_some_and(|it| self.read.contains(it));
                    if is_read && !self.is_read_first(&path, is_normal) {
                        input = input.with(&path, Value::Absent);
                    }
                }
            }
        }
        Scope { input, variables, is_recovering: false }
    }

    /// Returns whether a run without errors can read a field before a state has written it. If only
    /// the recovery writes the field, a Choice that tests it does not count, because that is how a
    /// Choice detects an error.
    fn is_read_first(&self, path: &[String], counts_choices: bool) -> bool {
        let machine = self.machine;
        let writes = |id: usize| result_path(self.states[id].node).is_some_and(|it| it == path);
        let early = machine.reach([machine.start], |id, state| {
            if writes(id) { state.branches().to_vec() } else { state.onward().collect() }
        });
        let counts =
            |id: &usize| counts_choices || !matches!(machine.states[*id].body, Body::Choice(_));
        let mut references =
            early.into_iter().filter(counts).flat_map(|it| &self.states[it].mentioned);
        references.any(|it| !it.is_variable && it.path.starts_with(path))
    }

    /// Returns whether a state of the recovery fails at once, because it reads a value that no
    /// longer exists.
    pub(super) fn is_starved(&self, id: usize, scope: &Scope) -> bool {
        if !scope.is_recovering {
            return false;
        }

        let (source, state) = (&self.states[id], &self.machine.states[id]);
        let scope = source.effective(scope);
        let required = self.inputs(id, &scope, paths::required);
        scope.input == Value::Absent
            || required.iter().any(|it| scope.get(it) == Value::Absent)
            || (matches!(state.body, Body::Parallel { .. })
                && state
                    .branches()
                    .iter()
                    .any(|it| self.is_starved(*it, &source.arguments(&scope))))
    }

    /// Returns whether a catcher has stored its error in a field of the execution's input that the
    /// steps read.
    fn is_overwritten(&self, reference: &Reference, scope: &Scope) -> bool {
        let mut catchers = self.states.iter().flat_map(|it| items(it.node, "Catch"));
        !reference.is_variable
            && !reference.path.is_empty()
            && matches!(scope.get(reference), Value::Partial { is_closed: true, .. })
            && catchers.any(|it| result_path(it).is_some_and(|it| it == reference.path))
            && self.is_read_first(&reference.path, false)
    }

    /// Returns the result of a state other than a Choice, or `None` if its input passes through.
    fn result(&self, id: usize, arguments: Scope) -> Option<Value> {
        let (source, state) = (&self.states[id], &self.machine.states[id]);
        match (&state.body, source.node.get("Result")) {
            (Body::Pass { .. }, _) if source.is_jsonata => None,
            (Body::Pass { .. }, Some(result)) => Some(source.template(result, None)),
            (Body::Pass { .. }, None) => Some(arguments.input),
            (Body::Parallel { .. } | Body::Map(_), _)
                if ["ResultSelector", "ResultWriter"]
                    .iter()
                    .all(|it| source.node.get(it).is_none()) =>
            {
                Some(Value::Array)
            }
            _ => Some(self.unknown_reply(id).unwrap_or_else(|| source.selected(state.task()))),
        }
    }

    /// Returns the data for each branch, successor and catcher of a state, or `None` for a branch
    /// that a Choice cannot take. Also returns whether it is possible that no rule matches.
    pub(super) fn exits(&self, id: usize, scope: &Scope) -> (Vec<Option<Scope>>, bool) {
        let (source, state) = (&self.states[id], &self.machine.states[id]);
        let (effective, mut exits, mut may_miss) = (source.effective(scope), Vec::new(), true);
        if let Body::Choice(choice) = &state.body {
            let rules = items(source.node, "Choices");
            for rule in rules {
                let result = conditions::matches(rule, &|it| effective.get(it));
                exits.push(
                    (may_miss && result != Some(false)).then(|| source.finish(rule, scope, None)),
                );
                may_miss &= result != Some(true);
            }
            let default = may_miss.then(|| source.finish(source.node, scope, None));
            exits.extend((choice.targets.len() > rules.len()).then_some(default));
        } else {
            let arguments = source.arguments(&effective);
            let inner = if matches!(state.body, Body::Map(_)) {
                scope.with_input(Value::PRESENT)
            } else {
                arguments.clone()
            };
            exits.extend(state.branches().iter().map(|_| Some(inner.clone())));
            let result = self.result(id, arguments);
            exits.extend(state.next.map(|_| Some(source.finish(source.node, scope, result))));
            let catchers = items(source.node, "Catch").iter().zip(&state.catch);
            exits.extend(catchers.map(|(node, catcher)| Some(source.caught(node, catcher, scope))));
        }

        let restrict = |it: Scope| Scope {
            input: it.input.simplified(&self.read),
            variables: it.variables.simplified(&self.read),
            ..it
        };
        (exits.into_iter().map(|it| it.map(restrict)).collect(), may_miss)
    }
}

impl Source<'_> {
    /// Applies `InputPath` or `OutputPath`.
    fn filter(&self, key: &str, scope: &Scope) -> Value {
        match self.node.get(key) {
            None => scope.input.clone(),
            Some(path) if path.is_null() => Value::object([]),
            Some(path) => {
                let reference = paths::json_path(path).and_then(|it| paths::reference(it, false));
                reference.map_or(Value::PRESENT, |it| scope.get(&it))
            }
        }
    }

    fn effective(&self, scope: &Scope) -> Scope {
        scope.with_input(self.filter("InputPath", scope))
    }

    fn arguments(&self, effective: &Scope) -> Scope {
        match self.node.get("Parameters").or_else(|| self.node.get("Arguments")) {
            Some(template) => effective.with_input(self.template(template, Some(effective))),
            None => effective.clone(),
        }
    }

    /// Returns the result of a task, a Parallel state or a Map state.
    fn selected(&self, task: Option<&Task>) -> Value {
        let selector = self.node.get("ResultSelector");
        match (selector, task.and_then(|it| it.resource.result_fields())) {
            (Some(selector), _) => self.template(selector, None),
            (None, Some(fields)) => Value::object(fields.map(|it| (it.into(), Value::UNKNOWN))),
            (None, None) => Value::PRESENT,
        }
    }

    /// Evaluates a payload template or a JSONata value. Without a scope, each reference has an
    /// unknown value.
    fn template(&self, node: &Node, scope: Option<&Scope>) -> Value {
        // A state that reads a missing value fails, so whatever it has read exists afterwards.
        let read = |text: &str| {
            let value = scope
                .zip(paths::reference(text, self.is_jsonata))
                .map(|(scope, it)| scope.get(&it));
            value.filter(|it| it.exists() == Some(true)).unwrap_or(Value::PRESENT)
        };

        if let Some((scope, fields)) = scope.zip(paths::merged(node)).filter(|_| self.is_jsonata) {
            let value = |text: &str| match conditions::constant(text) {
                Some(constant) => constant,
                None if text.trim() == "$states.errorOutput" => Value::PRESENT,
                None => Value::UNKNOWN,
            };
            return fields.into_iter().fold(scope.input.clone(), |all, (name, text)| {
                all.with(&[name.into()], value(text))
            });
        }

        if let Some(text) = paths::expression(node).filter(|_| self.is_jsonata) {
            return conditions::constant(text).unwrap_or_else(|| read(text));
        }

        match node.as_mapping() {
            _ if is_computed(node) => Value::PRESENT,
            Some(entries) => {
                Value::object(entries.iter().map(|entry| match entry.key.strip_suffix(".$") {
                    Some(key) => {
                        (key.into(), paths::json_path(&entry.value).map_or(Value::PRESENT, read))
                    }
                    None => (entry.key.clone(), self.template(&entry.value, scope)),
                }))
            }
            None => Value::constant(node),
        }
    }

    /// Returns the variables after the `Assign` of a state or a rule. In JSONPath, its paths refer
    /// to the result.
    fn assign(&self, node: &Node, scope: &Scope) -> Value {
        let scope_of_paths = self.is_jsonata.then_some(scope);
        match node.get("Assign").map(|it| self.template(it, scope_of_paths)) {
            None => scope.variables.clone(),
            Some(Value::Partial { fields, is_closed: true, .. }) => fields
                .into_iter()
                .fold(scope.variables.clone(), |all, (name, value)| all.with(&[name], value)),
            Some(_) => Value::PRESENT,
        }
    }

    /// Returns the output of a state, a rule or a catcher before `OutputPath`. Without a result,
    /// the input passes through.
    fn output(&self, node: &Node, scope: &Scope, result: Option<Value>) -> Value {
        match (node.get("Output"), node.get("ResultPath"), result) {
            (Some(output), _, Some(result))
                if paths::expression(output).is_some_and(|it| {
                    ["$states.errorOutput", "$states.result"].contains(&it.trim())
                }) =>
            {
                result
            }
            (Some(output), ..) => self.template(output, Some(scope)),
            (None, _, None) => self.effective(scope).input,
            (None, None, Some(result)) => result,
            (None, Some(path), Some(_)) if path.is_null() => scope.input.clone(),
            (None, Some(_), Some(result)) => {
                result_path(node).map_or(Value::PRESENT, |path| scope.input.with(&path, result))
            }
        }
    }

    fn finish(&self, node: &Node, scope: &Scope, result: Option<Value>) -> Scope {
        let output = scope.with_input(self.output(node, scope, result));
        let input = Some(self.filter("OutputPath", &output)).filter(|it| it.exists() == Some(true));
        Scope {
            input: input.unwrap_or(Value::PRESENT),
            variables: self.assign(node, scope),
            ..output
        }
    }

    fn caught(&self, node: &Node, catcher: &Catcher, scope: &Scope) -> Scope {
        let name = match &catcher.errors[..] {
            [only] if !only.starts_with("States.") => Value::Text(only.clone()),
            _ => Value::PRESENT,
        };
        let error = Value::object([("Error".into(), name), ("Cause".into(), Value::PRESENT)]);
        Scope {
            input: self.output(node, scope, Some(error)),
            variables: self.assign(node, scope),
            is_recovering: true,
        }
    }
}
