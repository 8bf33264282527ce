//! Finds the places where a caught error takes the place of data, or has no place to go.

use super::{Program, Scope, Value, items, paths, result_path};
use crate::step_functions::syntax::{Body, Loss};

impl Program<'_> {
    /// Returns the tasks that start with a state, and get an error instead of their data.
    pub(in super::super) fn losses(&self, id: usize, scope: &Scope) -> Vec<(usize, Loss)> {
        let source = &self.states[id];
        let scope = source.effective(scope);
        match &self.machine.states[id].body {
            _ if !scope.is_recovering => Vec::new(),
            Body::Parallel { branches } => {
                let inner = source.arguments(&scope);
                branches.iter().flat_map(|it| self.losses(*it, &inner)).collect()
            }
            Body::Task(task) => {
                let mut read = Vec::new();
                for node in ["Parameters", "Arguments"].iter().filter_map(|it| source.node.get(it))
                {
                    paths::required(node, source.is_jsonata, &mut read);
                }
                let passes_input = task.resource.passes_input || task.resource.is_bare();
                if read.iter().any(|it| self.is_overwritten(it, &scope)) {
                    vec![(id, Loss::Field)]
                } else if passes_input && scope.input.is_error() {
                    vec![(id, Loss::Input)]
                } else {
                    Vec::new()
                }
            }
            _ => Vec::new(),
        }
    }

    /// Returns whether an exit of a state is a catcher whose `ResultPath` leads through something
    /// other than an object. AWS then raises `States.ResultPathMatchFailure` instead of entering
    /// the next state.
    pub(in super::super) fn cannot_store(&self, id: usize, exit: usize, scope: &Scope) -> bool {
        let index = exit.checked_sub(self.machine.states[id].onward().count());
        let catcher = index.and_then(|it| items(self.states[id].node, "Catch").get(it));
        catcher.and_then(result_path).is_some_and(|it| is_blocked(&it, scope))
    }

    /// Returns whether a state's own `ResultPath` leads through something other than an object.
    pub(in super::super) fn cannot_store_result(&self, id: usize, scope: &Scope) -> bool {
        result_path(self.states[id].node).is_some_and(|it| is_blocked(&it, scope))
    }
}

fn is_blocked(path: &[String], scope: &Scope) -> bool {
    (0..path.len()).any(|depth| match scope.input.get(&path[..depth]) {
        Value::Array | Value::Text(_) => true,
        Value::Literal(text) => text != "null",
        Value::Absent | Value::Doubtful(_) | Value::Partial { .. } => false,
    })
}
