//! The facts about the data of a state machine that do not depend on a route.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use super::{
    conditions::test_key,
    evaluator::{Evaluator, Scope},
    paths::{self, Reference, Root, result_path},
    value::{Key, MAX_FIELDS, Shape, Source, Value},
};
use crate::{
    step_functions::{
        specification::{is_jsonata, parts},
        syntax::{Body, StateMachine, States},
    },
    yaml::Node,
};

/// The fields that hold other states, a comment, or a path that is written.
const UNREAD: [&str; 5] = ["ResultPath", "Branches", "ItemProcessor", "Iterator", "Comment"];

/// A state machine with the source of its states.
pub(super) struct Program<'a> {
    pub(super) machine: &'a StateMachine,
    pub(super) nodes: &'a [&'a Node],
    root: &'a Node,
    /// The paths of its input that each state mentions.
    mentioned: Vec<Vec<Vec<Key>>>,
    /// The states from which a run can reach one that mentions a name or repeats a test.
    needed_at: BTreeMap<Key, States>,
    /// Whether a Choice tests a caught error, and so may keep some errors from a state.
    pub(super) tests_errors: bool,
    /// The names of the variables that any state assigns.
    pub(super) assigned: Rc<BTreeSet<Key>>,
    /// The fields of the execution's input that the steps read, and that a catcher overwrites.
    pub(super) overwritten: BTreeSet<Vec<Key>>,
}

/// A name under which a state stores a result or a part of one.
pub(super) struct ResultName {
    name: Key,
    /// The paths of the state's input that the value is built from.
    copied: Vec<Vec<Key>>,
}

impl ResultName {
    /// Returns whether a path may be meant to read this result. A copy casts no doubt on its
    /// original, such as `$.customer.email` in `"email.$": "$.customer.email"`.
    pub(super) fn resembles(&self, path: &[Key]) -> bool {
        path.last() == Some(&self.name) && !self.copied.iter().any(|from| from.starts_with(path))
    }
}

/// Adds the keys at any depth of a template, whose paths read the state's input if `reads_input`.
fn add_keys(template: &Node, reads_input: bool, names: &mut Vec<ResultName>) {
    for entry in template.entries() {
        let mut references = Vec::new();
        if reads_input {
            scan(&entry.value, false, &mut references, &mut Vec::new());
        }
        let inputs = references.into_iter().filter(|reference| reference.root == Root::Input);
        let copied = inputs.map(|reference| reference.path).collect();
        names.push(ResultName { name: entry.key.trim_end_matches(".$").into(), copied });
        add_keys(&entry.value, reads_input, names);
    }
    for item in template.as_sequence().unwrap_or_default() {
        add_keys(item, reads_input, names);
    }
}

/// Adds the references and the tests anywhere in a part of a state.
fn scan(node: &Node, is_jsonata: bool, references: &mut Vec<Reference>, tests: &mut Vec<Key>) {
    let expression = paths::expression(node);
    let text = expression.as_deref().or_else(|| node.as_str()).unwrap_or_default();
    references.extend(paths::references(text, is_jsonata).map(|(reference, ..)| reference));
    tests.extend(test_key(node));

    // A payload may have the keys that mean something else in a rule.
    let is_read = |key: &str| node.get("Next").is_none() || !UNREAD.contains(&key);
    let entries = node.entries().iter().filter(|it| is_read(&it.key));
    for part in entries.map(|it| &it.value).chain(node.as_sequence().unwrap_or_default()) {
        scan(part, is_jsonata, references, tests);
    }
}

impl<'a> Program<'a> {
    pub(super) fn new(machine: &'a StateMachine, root: &'a Node, nodes: &'a [&'a Node]) -> Self {
        let mut readers: BTreeMap<Key, States> = BTreeMap::new();
        let mut mentioned = vec![Vec::new(); nodes.len()];
        for (id, node) in nodes.iter().enumerate() {
            let entries = node.entries().iter();
            for entry in entries.filter(|it| !UNREAD.contains(&&*it.key)) {
                let (mut references, mut keys) = (Vec::new(), Vec::new());
                scan(&entry.value, is_jsonata(node, root), &mut references, &mut keys);
                for Reference { root, path } in references {
                    keys.extend_from_slice(&path);
                    mentioned[id].extend(
                        (root == Root::Input && entry.key != "ResultSelector").then_some(path),
                    );
                }
                for key in keys {
                    readers.entry(key).or_default().insert(id);
                }
            }
        }
        let is_choice = |id: &usize| matches!(machine.states[*id].body, Body::Choice(_));
        let errors = ["Error", "Cause"].into_iter().filter_map(|name| readers.get(&name.into()));
        let tests_errors = errors.flatten().any(is_choice);
        readers.retain(|key, states| !matches!(key, Key::Test(_)) || states.len() > 1);

        // The data of a branch also flows to the state that contains it.
        let mut sources = vec![Vec::new(); nodes.len()];
        for (id, state) in machine.states.iter().enumerate() {
            state
                .onward()
                .chain(state.handlers())
                .chain(state.parent)
                .for_each(|it| sources[it].push(id));
        }
        let mut reached: BTreeMap<States, States> = BTreeMap::new();
        let needed_at = readers.into_iter().map(|(key, states)| {
            let earlier =
                |states: &States| machine.reach(states.clone(), |id, _| sources[id].clone());
            (key, reached.entry(states).or_insert_with_key(earlier).clone())
        });
        let needed_at = needed_at.collect();

        let assignments = nodes
            .iter()
            .flat_map(|node| parts(node))
            .filter_map(|it| it.get("Assign")?.as_mapping());
        let assigned =
            Rc::new(assignments.flatten().map(|it| it.key.trim_end_matches(".$").into()).collect());
        let overwritten = BTreeSet::new();
        let program = Self {
            machine,
            nodes,
            root,
            mentioned,
            needed_at,
            tests_errors,
            assigned,
            overwritten,
        };

        let catchers = nodes.iter().flat_map(|node| node.items("Catch"));
        let mut overwritten: BTreeSet<_> = catchers.filter_map(result_path).collect();
        overwritten.retain(|path| !path.is_empty() && program.is_read_first(path, false));
        Self { overwritten, ..program }
    }

    pub(super) fn is_jsonata(&self, id: usize) -> bool {
        is_jsonata(self.nodes[id], self.root)
    }

    /// Returns the part of a scope that matters from a state on, and the number of its fields.
    pub(super) fn restrict(&self, id: usize, scope: &Scope) -> (Scope, usize) {
        let is_read = |key: &Key| match key {
            Key::Index(_) | Key::FromEnd(_) | Key::Any => true,
            // `Cause` identifies a caught error.
            Key::Name(name) if &**name == "Cause" => true,
            _ => self.needed_at.get(key).is_some_and(|states| states.contains(&id)),
        };
        let mut room = MAX_FIELDS;
        let [input, variables] =
            [&scope.input, &scope.variables].map(|it| it.restricted(&is_read, 0, &mut room));
        (Scope { input, variables, ..*scope }, MAX_FIELDS - room)
    }

    /// Returns the data of a new execution. It lacks the variables, and the fields that are written
    /// before they are read.
    pub(super) fn initial(&self) -> Scope {
        let normal = self.machine.onward(self.machine.start);
        let unknown = unknown();

        let mut input = unknown.input.clone();
        for (id, node) in self.nodes.iter().enumerate() {
            for (place, writer) in parts(node).enumerate() {
                let is_normal = place == 0 && normal.contains(&id);
                let merged = if is_normal { Vec::new() } else { merged_fields(writer) };
                for path in result_path(writer).into_iter().chain(merged) {
                    let is_read = path.last().is_some_and(|it| self.needed_at.contains_key(it));
                    if is_read && !self.is_read_first(&path, is_normal) {
                        input = input.with(&path, &Value::Unset);
                    }
                }
            }
        }
        unknown.with_input(input)
    }

    /// Returns the states that write each path of the data.
    pub(super) fn written(&self) -> BTreeMap<Vec<Key>, States> {
        let mut all = BTreeMap::<_, States>::new();
        for (id, node) in self.nodes.iter().enumerate() {
            for writer in parts(node) {
                // With a `ResultPath`, the state writes that path, not the template's own fields.
                let template = if writer.get("ResultPath").is_some() {
                    None
                } else {
                    writer.get("Output").or_else(|| writer.get("ResultSelector"))
                };
                let fields = template.and_then(Node::as_mapping).unwrap_or_default().iter();
                let fields = fields.map(|entry| vec![entry.key.trim_end_matches(".$").into()]);
                for path in fields.chain(result_path(writer)).chain(merged_fields(writer)) {
                    all.entry(path).or_default().insert(id);
                }
            }
        }
        all
    }

    /// Returns the last name of each `ResultPath`, and the keys at any depth of each
    /// `ResultSelector` and of the result of each Pass state.
    pub(super) fn result_names(&self) -> Vec<ResultName> {
        let paths = self.nodes.iter().flat_map(|node| parts(node)).filter_map(result_path);
        let stored = paths.filter_map(|mut path| path.pop());
        let mut names: Vec<_> = stored
            .filter(|key| matches!(key, Key::Name(_)))
            .map(|name| ResultName { name, copied: Vec::new() })
            .collect();

        for node in self.nodes {
            let is_pass = node.get("Type").and_then(Node::as_str) == Some("Pass");
            let fields: &[_] =
                if is_pass { &["Parameters", "Result"] } else { &["ResultSelector"] };
            for field in fields {
                if let Some(template) = node.get(field) {
                    add_keys(template, *field == "Parameters", &mut names);
                }
            }
        }
        names
    }

    /// Returns whether a run without errors can read a field before a state has written it. If only
    /// the recovery writes the field, a Choice that tests it does not count, because that is how a
    /// Choice detects an error.
    fn is_read_first(&self, path: &[Key], counts_choices: bool) -> bool {
        let machine = self.machine;
        let writes = |id: usize| result_path(self.nodes[id]).is_some_and(|it| it == path);
        let early = machine.reach([machine.start], |id, state| {
            if writes(id) { state.branches().to_vec() } else { state.onward().collect() }
        });
        let counts =
            |id: &usize| counts_choices || !matches!(machine.states[*id].body, Body::Choice(_));
        early
            .into_iter()
            .filter(counts)
            .flat_map(|it| &self.mentioned[it])
            .any(|it| it.starts_with(path))
    }
}

fn unknown() -> Scope {
    Scope { input: Source::Input.into(), variables: Value::object([]), is_recovering: false }
}

/// Returns the path of each field that the `Output` of a state or a rule adds to an unknown input.
fn merged_fields(writer: &Node) -> Vec<Vec<Key>> {
    let mut evaluator = Evaluator::new(true, Source::Context.into(), Rc::default());
    evaluator.states = Source::Context.into();
    match evaluator.field(writer, "Output", &unknown()) {
        Some(Value::Tree(Shape::Unknown(Source::Input, path, _), fields)) if path.is_empty() => {
            fields.keys().map(|key| vec![key.clone()]).collect()
        }
        _ => Vec::new(),
    }
}
