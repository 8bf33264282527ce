//! Changes the states of a definition.

use std::collections::{BTreeMap, BTreeSet};

use super::endings::has_result;
use crate::{
    Assumption, TaskRole,
    edit::Case,
    readings::Doubt,
    step_functions::{
        errors::{self, ALL},
        parse,
        resource::{Resource, canonical},
        specification::targets,
        syntax::StateMachine,
    },
    yaml::{
        Node,
        tree::{list, literal, map, string},
    },
};

const CONDITION_FAILED: &str = "ConditionalCheckFailedException";
const RETRIES: &str =
    "The edit adds retries, so make sure that each task that gets them is idempotent";
/// The keys that usually end a state.
const LAST_KEYS: [&str; 3] = ["Catch", "Next", "End"];

/// A definition that is being changed. Indices and queries refer to the definition before the
/// change.
pub(super) struct Draft<'a> {
    pub(super) root: Node,
    pub(super) machine: StateMachine,
    /// The source of each state.
    pub(super) nodes: Vec<&'a Node>,
    /// The steps that the changes leave to the user.
    pub(super) remaining: Vec<String>,
    /// The new states that pass their input on towards a result, each with the old state that gets
    /// it.
    pub(super) preludes: BTreeMap<String, usize>,
    case: &'a Case<'a>,
}

/// Returns the mapping of states that has a name, in a definition or in any of its branches.
pub(super) fn states_with<'a>(branch: &'a mut Node, name: &str) -> Option<&'a mut Node> {
    let states = branch.get_mut("States")?;
    if states.get(name).is_some() {
        return Some(states);
    }

    let mut inner = states.entries_mut()?.iter_mut().flat_map(|entry| branches(&mut entry.value));
    inner.find_map(|nested| states_with(nested, name))
}

fn branches(state: &mut Node) -> impl Iterator<Item = &mut Node> {
    state.entries_mut().into_iter().flatten().flat_map(|entry| match &*entry.key {
        "Branches" => entry.value.items_mut().map_or_default(Vec::as_mut_slice),
        "ItemProcessor" | "Iterator" => std::slice::from_mut(&mut entry.value),
        _ => &mut [],
    })
}

/// Removes the states that nothing leads to, which AWS rejects. Returns `None` if one of them does
/// any work, or has a result or an error, on which a caller may rely.
fn prune(branch: &mut Node) -> Option<()> {
    let mut reached = BTreeSet::new();
    let mut pending = vec![branch.str("StartAt")?];
    while let Some(name) = pending.pop() {
        let state = branch.get("States")?.get(name)?;
        if reached.insert(name.to_owned()) {
            pending.extend(targets(state));
        }
    }

    let states = branch.get_mut("States")?.entries_mut()?;
    let is_idle =
        |state: &Node| matches!(state.str("Type"), Some("Succeed" | "Pass")) && !has_result(state);
    states.retain(|entry| reached.contains(&entry.key) || !is_idle(&entry.value));
    if states.len() > reached.len() {
        return None;
    }

    states.iter_mut().flat_map(|entry| branches(&mut entry.value)).try_for_each(prune)
}

pub(super) fn error_names(rule: &Node) -> Vec<String> {
    rule.items("ErrorEquals").iter().filter_map(Node::as_str).map(String::from).collect()
}

fn has_wildcard(rules: &[Node]) -> bool {
    rules.iter().any(|rule| error_names(rule) == [ALL])
}

/// Returns a retrier for every error.
pub(super) fn retrier() -> Node {
    map([("ErrorEquals", list([string(ALL)])), ("MaxAttempts", literal("3"))])
}

/// Returns whether a catcher passes on the error and nothing else.
pub(super) fn drops_input(rule: &Node) -> bool {
    let is_error = |output: &Node| canonical(output).replace(' ', "") == "{%$states.errorOutput%}";
    rule.get("Output").is_none_or(is_error)
        && rule.get("ResultPath").is_none_or(|path| path.as_str() == Some("$"))
}

/// Adds the field that keeps the input to a catcher, unless that builds an output of its own.
fn add_keeper(rule: &mut Node, keeper: Option<(&str, Node)>) {
    if let Some((key, value)) = keeper
        && drops_input(rule)
    {
        rule.set_before(key, value, &["Next"]);
    }
}

pub(super) fn set_next(state: &mut Node, next: &str) {
    state.remove("End");
    state.set("Next", string(next));
}

impl<'a> Draft<'a> {
    pub(super) fn new(root: &'a Node, case: &'a Case<'a>) -> Option<Self> {
        let (machine, nodes) = parse::state_machine(root, &mut Vec::new()).ok()?;
        Some(Self {
            root: root.clone(),
            machine,
            nodes,
            remaining: Vec::new(),
            preludes: BTreeMap::new(),
            case,
        })
    }

    /// Returns the changed definition, unless it is invalid or leads a further refusal to its
    /// step's compensation.
    pub(super) fn finish(mut self) -> Option<Node> {
        prune(&mut self.root)?;
        let undone = Draft::new(&self.root, self.case)?.undone_refusals();
        undone.is_subset(&self.undone_refusals()).then_some(self.root)
    }

    /// Returns each step with each error that is its refusal in some reading, and after which it
    /// can be compensated.
    fn undone_refusals(&self) -> BTreeSet<(String, String)> {
        let mut all = BTreeSet::new();
        for step in self.steps() {
            let state = &self.machine.states[step];
            let named = state.catch.iter().flat_map(|catcher| &catcher.errors);
            let is_doubtful = |error: &&String| {
                self.case.doubts.contains(&Doubt::refuses(state.place(), error).claim)
            };
            for error in self.refusals(step).into_iter().chain(named.filter(is_doubtful).cloned()) {
                let handlers =
                    self.machine.scopes(step).filter_map(|scope| self.handler(scope, &error));
                if handlers.take(1).any(|handler| self.may_undo(handler).contains(&step)) {
                    all.insert((self.name(step), error));
                }
            }
        }
        all
    }

    pub(super) fn id(&self, name: &str) -> Option<usize> {
        self.machine.states.iter().position(|state| state.name == name)
    }

    pub(super) fn name(&self, id: usize) -> String {
        self.machine.states[id].name.clone()
    }

    pub(super) fn assumption(&self, id: usize) -> Option<&Assumption> {
        self.case
            .rows
            .iter()
            .find(|row| row.task == self.machine.states[id].name)
            .map(|row| &row.assumption)
    }

    pub(super) fn role(&self, id: usize) -> Option<TaskRole> {
        self.assumption(id).map(|assumption| assumption.role)
    }

    pub(super) fn is_step(&self, id: usize) -> bool {
        self.role(id).is_some_and(TaskRole::is_step)
    }

    pub(super) fn steps(&self) -> impl Iterator<Item = usize> {
        (0..self.machine.states.len()).filter(|id| self.is_step(*id))
    }

    /// Returns the errors that mean that a step has had no effect.
    pub(super) fn refusals(&self, step: usize) -> BTreeSet<String> {
        let resource = self.machine.states[step].task().map(|task| &task.resource);
        let assumed =
            self.assumption(step).into_iter().flat_map(|assumption| assumption.refusals.clone());
        let mut all: BTreeSet<String> =
            assumed.chain(resource.and_then(Resource::refusal)).collect();

        // DynamoDB's errors arrive with a prefix, which definitions often leave out.
        let is_bare = all.iter().eq([CONDITION_FAILED])
            && resource.is_some_and(|resource| resource.service == "dynamodb");
        all.extend(is_bare.then(|| format!("DynamoDB.{CONDITION_FAILED}")));
        all
    }

    pub(super) fn is_jsonata(&self, id: Option<usize>) -> bool {
        let own = id.and_then(|id| self.nodes[id].str("QueryLanguage"));
        own.or_else(|| self.root.str("QueryLanguage")) == Some("JSONata")
    }

    /// Returns the index of the first catcher of a state that matches an error.
    pub(super) fn catcher(&self, id: usize, error: &str) -> Option<usize> {
        self.machine.states[id]
            .catch
            .iter()
            .position(|catcher| errors::matched(&catcher.errors).contains(error))
    }

    pub(super) fn handler(&self, id: usize, error: &str) -> Option<usize> {
        self.catcher(id, error).map(|index| self.machine.states[id].catch[index].next)
    }

    pub(super) fn state_mut(&mut self, id: usize) -> Option<&mut Node> {
        self.named_mut(&self.name(id))
    }

    pub(super) fn named_mut(&mut self, name: &str) -> Option<&mut Node> {
        states_with(&mut self.root, name)?.get_mut(name)
    }

    /// Adds a state to the branch of another, and returns its name, which is `stem` with a number
    /// if that is taken.
    pub(super) fn add(&mut self, sibling: usize, stem: &str, state: Node) -> Option<String> {
        let names =
            (1..).map(|number| if number == 1 { stem.into() } else { format!("{stem}{number}") });
        let name = names.into_iter().find(|name| states_with(&mut self.root, name).is_none())?;
        states_with(&mut self.root, &self.machine.states[sibling].name)?.set(&name, state);
        Some(name)
    }

    /// Adds a retrier for every error, unless the state has one or is not idempotent.
    pub(super) fn retry(&mut self, id: usize) -> Option<()> {
        if super::hazards::is_unrepeatable(self.nodes[id], self.assumption(id)) {
            return Some(());
        }

        let rules = self.state_mut(id)?.get_or_set("Retry", list([]), &LAST_KEYS)?.items_mut()?;
        if !has_wildcard(rules) {
            rules.push(retrier());
            self.remaining.push(RETRIES.into());
        }
        Some(())
    }

    pub(super) fn set(&mut self, id: usize, key: &str, value: Node) -> Option<()> {
        self.state_mut(id)?.set_before(key, value, &[&["Retry"], &LAST_KEYS[..]].concat());
        Some(())
    }

    /// Redirects the catcher that matches an error, or else adds one for every error.
    pub(super) fn redirect(&mut self, id: usize, error: &str, next: &str) -> Option<()> {
        let keeper = self.input_keeper(id, next);
        let rules = self.state_mut(id)?.get_or_set("Catch", list([]), &LAST_KEYS)?.items_mut()?;

        let matches = |rule: &&mut Node| errors::matched(&error_names(rule)).contains(error);
        let Some(rule) = rules.iter_mut().find(matches) else {
            // No wildcard matches an error such as `States.DataLimitExceeded`.
            let name = if errors::matched(&[ALL.into()]).contains(error) { ALL } else { error };
            return self.single_out(id, &[name.into()], next);
        };

        rule.set("Next", string(next));
        add_keeper(rule, keeper);
        Some(())
    }

    /// Makes the catcher with an index pass its input on.
    pub(super) fn keep_input(&mut self, id: usize, index: usize, next: &str) -> Option<()> {
        let keeper = self.input_keeper(id, next);
        add_keeper(self.state_mut(id)?.get_mut("Catch")?.items_mut()?.get_mut(index)?, keeper);
        Some(())
    }

    /// Redirects the rules and the default of a Choice that lead to `old`. Without `old`, it sets
    /// the default.
    pub(super) fn redirect_branch(
        &mut self,
        id: usize,
        old: Option<usize>,
        next: &str,
    ) -> Option<()> {
        let old = old.map(|target| self.name(target));
        let state = self.state_mut(id)?;
        if state.str("Default") == old.as_deref() {
            state.set("Default", string(next));
        }

        let rules = state.get_mut("Choices")?.items_mut()?.iter_mut();
        rules
            .filter(|rule| rule.str("Next") == old.as_deref())
            .for_each(|rule| rule.set("Next", string(next)));
        Some(())
    }

    /// Adds a catcher for some errors, before any other that matches them.
    pub(super) fn single_out(&mut self, id: usize, names: &[String], next: &str) -> Option<()> {
        let errors = ("ErrorEquals", list(names.iter().map(|name| string(name))));
        let rule = map([errors]
            .into_iter()
            .chain(self.input_keeper(id, next))
            .chain([("Next", string(next))]));

        let rules = self.state_mut(id)?.get_or_set("Catch", list([]), &LAST_KEYS)?.items_mut()?;
        let comes_later = |rule: &Node| {
            let own = error_names(rule);
            let is_matched = names.iter().any(|name| errors::matched(&own).contains(name));
            own == [ALL] || (is_matched && names != [ALL])
        };
        rules.insert(rules.iter().position(comes_later).unwrap_or(rules.len()), rule);
        Some(())
    }
}
