//! Finds the values that a state needs in order to start, and to produce its output.

use super::{Program, Reference, Scope, Value, conditions, items, paths};
use crate::{
    step_functions::{
        errors::{QUERY_FAILED, RUNTIME},
        syntax::{Body, Missing, ReplyField},
    },
    yaml::Node,
};

/// Adds some of the references in a template, given whether it uses JSONata.
type Collector = fn(&Node, bool, &mut Vec<Reference>);

/// Adds the references that Choice rules certainly compare. Evaluation stops at a rule whose result
/// is `decisive`.
fn compared(rules: &[Node], decisive: bool, scope: &Scope, all: &mut Vec<Reference>) {
    // A field that the execution's input is only assumed to lack decides nothing.
    let lookup = |it: &Reference| match scope.get(it) {
        Value::Absent if !it.is_variable && !scope.input.lacks(&it.path, false) => Value::UNKNOWN,
        value => value,
    };

    for rule in rules {
        for key in ["And", "Or", "Not"] {
            if let Some(inner) = rule.get(key) {
                compared(inner.one_or_many(), key == "Or", scope, all);
            }
        }
        all.extend(path_in(rule, "Variable").filter(|_| rule.get("IsPresent").is_none()));
        if conditions::matches(rule, &lookup) != Some(!decisive) {
            break;
        }
    }
}

/// Returns the JSONPath reference in a field.
fn path_in(node: &Node, key: &str) -> Option<Reference> {
    paths::reference(paths::json_path(node.get(key)?)?, false)
}

/// Describes the failure to read a reference, if a scope lacks it or may have lost it to an unknown
/// reply.
fn unreadable(need: &Reference, scope: &Scope, is_jsonata: bool) -> Option<Missing> {
    let unless = match scope.get(need) {
        Value::Doubtful(field) => Some(field),
        Value::Absent if need.is_variable => None,
        _ if !need.is_variable && scope.input.lacks(&need.path, is_jsonata) => None,
        _ => return None,
    };
    Some(Missing { error: if is_jsonata { QUERY_FAILED } else { RUNTIME }, unless })
}

impl Program<'_> {
    /// Returns the references that a state evaluates first, relative to its `InputPath`.
    pub(super) fn inputs(
        &self,
        id: usize,
        effective: &Scope,
        collect: Collector,
    ) -> Vec<Reference> {
        let (source, state) = (&self.states[id], &self.machine.states[id]);
        let mut required = Vec::new();
        for key in ["Parameters", "Arguments", "Items"] {
            // The `Parameters` of a Map state are evaluated for each item, of which there may be
            // none.
            if let Some(node) = source
                .node
                .get(key)
                .filter(|_| key == "Items" || !matches!(state.body, Body::Map(_)))
            {
                collect(node, source.is_jsonata, &mut required);
            }
        }

        compared(items(source.node, "Choices"), true, effective, &mut required);
        let keys = [
            "ItemsPath",
            "SecondsPath",
            "TimestampPath",
            "TimeoutSecondsPath",
            "HeartbeatSecondsPath",
        ];
        required.extend(keys.into_iter().filter_map(|key| path_in(source.node, key)));
        required
    }

    /// Returns the references without which a state raises an error, relative to its whole input.
    pub(in super::super) fn needs(&self, id: usize, scope: &Scope) -> Vec<Reference> {
        let source = &self.states[id];
        let has = |key: &str| source.node.get(key).is_some();
        let mut needs = self.inputs(id, &source.effective(scope), paths::indispensable);
        let templates: &[&str] = match self.machine.states[id].body {
            Body::Pass { .. } if !has("Result") && !has("Parameters") => &["Output", "Assign"],
            Body::Task(_) if !has("InputPath") => &["Credentials"],
            _ => &[],
        };
        for node in templates.iter().filter_map(|key| source.node.get(key)) {
            paths::indispensable(node, source.is_jsonata, &mut needs);
        }
        // A Choice without a default may raise another error before it has an output.
        if self.forwards_input(id) && (!has("Choices") || has("Default")) {
            needs.extend(path_in(source.node, "OutputPath"));
        }

        if source.node.get("InputPath").is_none_or(Node::is_null) {
            return needs;
        }
        let base = path_in(source.node, "InputPath");
        let resolve = |need: Reference| {
            if need.is_variable {
                return Some(need);
            }
            let mut whole = base.clone()?;
            whole.path.extend(need.path);
            Some(whole)
        };
        base.clone().into_iter().chain(needs.into_iter().filter_map(resolve)).collect()
    }

    /// Describes the failure of a state, if a scope lacks one of its needs or may have lost it to
    /// an unknown reply.
    pub(in super::super) fn missing(
        &self,
        id: usize,
        need: &Reference,
        scope: &Scope,
    ) -> Option<Missing> {
        let source = &self.states[id];
        let emptied = source
            .node
            .get("InputPath")
            .is_some_and(Node::is_null)
            .then(|| source.effective(scope));
        unreadable(need, emptied.as_ref().unwrap_or(scope), source.is_jsonata)
    }

    /// Returns whether the `OutputPath` of a state selects from its input, because it has no
    /// result.
    fn forwards_input(&self, id: usize) -> bool {
        matches!(self.machine.states[id].body, Body::Pass { .. } | Body::Choice(_))
            && ["Result", "Parameters", "ResultPath"]
                .iter()
                .all(|key| self.states[id].node.get(key).is_none())
    }

    /// Returns the `OutputPath` of a state with a result, and the failure, if that path selects
    /// nothing.
    pub(in super::super) fn missing_output(
        &self,
        id: usize,
        scope: &Scope,
    ) -> Option<(Reference, Missing)> {
        let source = &self.states[id];
        let path = path_in(source.node, "OutputPath")
            .filter(|it| !it.is_variable && !self.forwards_input(id))?;
        let result = self.result(id, source.arguments(&source.effective(scope)));
        let output = scope.with_input(source.output(source.node, scope, result));
        unreadable(&path, &output, false).map(|missing| (path, missing))
    }

    /// Returns whether a need of a state is [missing](Self::missing), or has not been written yet.
    pub(in super::super) fn is_unmet(&self, id: usize, need: &Reference, scope: &Scope) -> bool {
        scope.get(need) == Value::Absent || self.missing(id, need, scope).is_some()
    }

    /// Formats a reference to the input in the query language of a state.
    pub(in super::super) fn spell(&self, id: usize, need: &Reference) -> String {
        let root = if self.states[id].is_jsonata { "$states.input" } else { "$" };
        format!("{root}.{}", need.path.join("."))
    }

    /// Returns the result of a task, if it is an unknown reply of an AWS API and takes the place of
    /// the input.
    pub(super) fn unknown_reply(&self, task: usize) -> Option<Value> {
        let (machine, node) = (self.machine, self.states[task].node);
        let replaces_input = node.get("ResultSelector").is_none()
            && node.get("ResultPath").is_none_or(|path| path.as_str() == Some("$"));
        if !replaces_input || !machine.states[task].task()?.resource.has_unknown_reply() {
            return None;
        }

        let read = self.states.iter().flat_map(|it| &it.mentioned).filter(|it| !it.is_variable);
        let doubtful = |name: String| (name.clone(), Value::Doubtful(ReplyField { task, name }));
        let fields = read.filter_map(|it| it.path.first().cloned()).map(doubtful).collect();
        Some(Value::Partial { fields, is_closed: false, exists: true })
    }
}
