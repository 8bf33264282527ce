//! Chooses how a catcher keeps the input of its state.

use super::{draft::Draft, facts::mentions};
use crate::{
    step_functions::{
        resource::canonical,
        syntax::{Body, State, States},
    },
    yaml::{
        Node,
        tree::{literal, string},
    },
};

/// The path at which a new catcher stores the error, where that is safe.
pub(super) const ERROR_PATH: &str = "$.error";

/// Returns whether a path field is absent or selects the whole value.
fn is_whole(node: &Node, key: &str) -> bool {
    node.get(key).is_none_or(|path| path.as_str() == Some("$"))
}

fn discards_result(node: &Node) -> bool {
    node.get("ResultPath").is_some_and(Node::is_null)
}

/// Returns whether the output of a state is its input.
fn passes_input(node: &Node) -> bool {
    let has_result = matches!(node.str("Type"), Some("Task" | "Parallel" | "Map"))
        || ["Result", "Parameters"].iter().any(|key| node.get(key).is_some());
    is_whole(node, "OutputPath")
        && (discards_result(node)
            || (!has_result && is_whole(node, "InputPath") && is_whole(node, "ResultPath")))
}

/// Returns whether a text reads a field of the error that a catcher passes on.
fn reads_error(text: &str) -> bool {
    let fields = ["$.Error", "$.Cause", "input.Error", "input.Cause"];
    let mut rests = fields.iter().flat_map(|field| text.split(field).skip(1));
    // A longer name, such as `$.ErrorCount`, is another field.
    rests.any(|rest| !rest.starts_with(char::is_alphanumeric))
}

impl Draft<'_> {
    /// Returns the field with which a catcher of a state passes its input on to `next`, unless that
    /// expects only the error or reads nothing.
    pub(super) fn input_keeper(&self, id: usize, next: &str) -> Option<(&'static str, Node)> {
        let machine = &self.machine;
        let is_jsonata = self.is_jsonata(Some(id));
        let start = self.id(next).or_else(|| self.preludes.get(next).copied());
        let later = start.map_or_default(|start| machine.onward(start));
        let key = if is_jsonata { "Output" } else { "ResultPath" };

        // AWS fails an execution that sets a path in anything but an object.
        let is_object = !self.may_lack_object(id);
        let is_usable = |value: &&Node| {
            if is_jsonata {
                canonical(value).contains("$states.input")
            } else {
                value.is_null() || (is_object && value.as_str() != Some("$"))
            }
        };

        // The states after a catcher may read the error from the place where the others put it.
        let rules = self.nodes.iter().flat_map(|node| node.items("Catch"));
        let mut similar = rules.filter(|rule| {
            rule.str("Next")
                .and_then(|name| self.id(name))
                .is_some_and(|target| later.contains(&target))
        });
        if let Some(value) = similar.find_map(|rule| rule.get(key).filter(is_usable)) {
            return Some((key, value.clone()));
        }

        let is_silent = |id: usize| {
            matches!(machine.states[id].body, Body::Fail(..))
                && !canonical(self.nodes[id]).contains('$')
        };
        if self.id(next).is_some_and(is_silent)
            || later.iter().any(|reader| reads_error(&canonical(self.nodes[*reader])))
        {
            return None;
        }

        // A later task may return the list that it was given.
        let returns_list = |other: usize| {
            is_whole(self.nodes[other], "ResultPath")
                && !machine.states[other].branches().is_empty()
                && other != id
                && machine.onward(other).contains(&id)
        };
        let is_unsafe =
            || !is_object || (0..machine.states.len()).any(returns_list) || self.uses_error_field();
        let value = match is_jsonata {
            true => string("{% $states.input %}"),
            false if is_unsafe() => literal("null"),
            false => string(ERROR_PATH),
        };
        Some((key, value))
    }

    /// Returns some states, and those that get the same input from them.
    fn with_same_input(&self, start: impl IntoIterator<Item = usize>) -> States {
        self.machine.reach(start, |id, state| {
            let node = self.nodes[id];
            let catchers = node.items("Catch").iter().zip(state.handlers());
            let mut next: Vec<usize> = catchers
                .filter(|(rule, _)| discards_result(rule))
                .map(|(_, handler)| handler)
                .collect();
            if passes_input(node) {
                next.extend(state.successors());
            }
            if let Body::Parallel { branches } = &state.body
                && node.get("Parameters").is_none()
                && is_whole(node, "InputPath")
            {
                next.extend(branches);
            }
            next
        })
    }

    /// Returns whether the definition shows that the input of a state may be a list or a scalar.
    fn may_lack_object(&self, id: usize) -> bool {
        let states = || self.machine.states.iter().zip(&self.nodes).enumerate();
        let iterates_input = |state: &State, node: &Node| {
            matches!(&state.body, Body::Map(map) if !map.has_reader)
                && is_whole(node, "ItemsPath")
                && is_whole(node, "InputPath")
        };
        let maps: States = states()
            .filter(|(_, (state, node))| iterates_input(state, node))
            .map(|(map, _)| map)
            .collect();

        let mut start = Vec::new();
        for (other, (state, node)) in states() {
            let has = |key: &str| node.get(key).is_some();
            let is_other_value =
                node.get("Result").is_some_and(|result| result.as_mapping().is_none())
                    || (!state.branches().is_empty() && !has("ResultSelector"));
            if is_other_value && is_whole(node, "ResultPath") && is_whole(node, "OutputPath") {
                start.extend(state.next);
            }
            if matches!(state.body, Body::Map(_)) && !has("ItemSelector") && !has("Parameters") {
                start.extend(state.branches());
            }
            if !maps.is_empty() && !self.with_same_input([other]).is_disjoint(&maps) {
                start.push(other);
            }
        }

        self.with_same_input(start).contains(&id)
    }

    /// Returns whether the definition sets or reads the field `error` for anything but a caught
    /// error.
    fn uses_error_field(&self) -> bool {
        let normal = self.machine.onward(self.machine.start);
        let mut catchers = self.nodes.iter().flat_map(|node| node.items("Catch"));
        let is_caught = catchers.any(|rule| rule.str("ResultPath") == Some(ERROR_PATH));

        self.nodes.iter().enumerate().any(|(id, node)| {
            let outputs = match node.str("Type") {
                Some("Pass") => ["Result", "Parameters"],
                _ => ["ResultSelector", "ItemSelector"],
            };
            let mut outputs = outputs.iter().filter_map(|key| node.get(key));

            let own = node.entries().iter().filter(|entry| {
                !["Catch", "Branches", "ItemProcessor", "Iterator", "Comment"]
                    .contains(&&*entry.key)
            });
            let text = own.map(|entry| canonical(&entry.value)).collect::<Vec<_>>().join(" ");
            let foreign = text.replace("$.error.Error", "").replace("$.error.Cause", "");

            outputs.any(|output| output.get("error").or_else(|| output.get("error.$")).is_some())
                || node.str("ResultPath").is_some_and(|path| mentions(path, ERROR_PATH))
                || foreign.contains("$.error.")
                || (mentions(&foreign, ERROR_PATH) && (normal.contains(&id) || !is_caught))
        })
    }
}
