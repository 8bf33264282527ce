//! Finds the variables that the `Input` of a task reads.

use std::collections::{BTreeMap, BTreeSet};

use super::{Chart, State};
use crate::{
    Acceptance, Caveat, CaveatKind,
    arguments::{self, Argument},
    caveat::Reliance,
    error::quoted,
    yaml::{Entry, Node},
};

/// The names of the states that read or set each variable.
type Users<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// Returns the expressions at any depth of an `Input`, which are the strings that start with `$`.
/// A constant such as `[id]` counts too, because it is probably a variable that lacks its prefix.
pub(super) fn expressions(input: &Node) -> Vec<String> {
    let lacks_prefix = |text: &str| {
        let rest = text.trim_start_matches('.');
        rest.strip_prefix('[').is_some_and(|name| name.starts_with(char::is_alphabetic))
            && is_variable(&format!("$.{rest}"))
    };
    let own = input.as_str().filter(|it| it.starts_with('$') || lacks_prefix(it)).map(String::from);
    own.into_iter().chain(input.children().flat_map(expressions)).collect()
}

/// Returns the scalars of an `Input`. One in a list is named after the variable that it reads.
pub(super) fn arguments(input: &Node) -> Vec<Argument> {
    fn add(node: &Node, path: &[String], key: Option<&str>, all: &mut Vec<Argument>) {
        for (index, item) in node.as_sequence().unwrap_or_default().iter().enumerate() {
            add(item, &[path, &[index.to_string()]].concat(), None, all);
        }
        for Entry { key, value, .. } in node.entries() {
            add(value, &[path, std::slice::from_ref(key)].concat(), Some(key), all);
        }

        let Some(text) = node.as_str() else { return };
        let plain = text.replace(['\'', '"', ' '], "");
        let variable = plain.split(['.', '[', ']']).rfind(|it| !it.is_empty());
        let name =
            key.or_else(|| variable.filter(|_| is_variable(text))).unwrap_or_default().into();
        let (path, text, line) = (path.to_vec(), text.into(), node.line);
        all.push(Argument { path, name, text, identity: Some(plain), reply: None, line });
    }

    let mut all = Vec::new();
    add(input, &[], None, &mut all);
    all
}

/// Returns the name of a task with its arguments.
fn call(state: &State) -> (&str, Vec<&Argument>) {
    (&state.name, state.task().into_iter().flat_map(|task| &task.arguments).collect())
}

/// Returns whether an expression only reads one variable or a part of it, as `$.[order].id` does.
fn is_variable(expression: &str) -> bool {
    let parts = expression.strip_prefix("$.[").and_then(|rest| rest.split_once(']'));
    let is_path = |letter: char| letter.is_alphanumeric() || "_.?[]'\"".contains(letter);
    parts.is_some_and(|(_, path)| path.trim_end().chars().all(is_path))
}

/// Returns the names in the expressions `$.[name]` and `$.['name']` of a task's `Input`. The
/// engine's own variables start with an underscore.
fn read_by(state: &State) -> impl Iterator<Item = &str> {
    let input = state.task().and_then(|task| task.input.as_deref()).unwrap_or_default();
    let names = input.split("$.[").skip(1).filter_map(|rest| Some(rest.split_once(']')?.0));
    names.map(|it| it.trim_matches(['\'', '"', ' '])).filter(|it| !it.starts_with('_'))
}

/// Returns the variables of a task's `Output`.
fn set_by(state: &State) -> impl Iterator<Item = &str> {
    state.task().into_iter().flat_map(|task| &task.output).map(|(name, _)| name.as_str())
}

/// Returns the steps whose compensation reads nothing but their own `Output`, which an exception
/// leaves unset (`ServiceTaskHandlerInterceptor`). The engine passes null for a missing variable, so
/// any other variable, or the user's acceptance, may mean that the compensation can do without it.
pub(super) fn blind_steps(chart: &Chart, accepted: &[Acceptance]) -> BTreeSet<usize> {
    let routed = chart.routed();
    let sets = |state: &State, name: &str| set_by(state).any(|own| own == name);
    let is_blind = |step: &usize| {
        let state = &chart.states[*step];
        let Some(undo) = state.task().and_then(|task| task.compensation) else { return false };
        let undo = &chart.states[undo];
        let later =
            chart.reach([*step], |it| it.successors().into_iter().chain(it.handlers()).collect());
        let earlier =
            || routed.iter().filter(|it| !later.contains(it)).map(|it| &chart.states[*it]);

        let is_unset = |name: &str| {
            let field = Some(format!("$.[{name}]"));
            sets(state, name)
                && earlier().all(|it| !sets(it, name))
                && earlier().chain([state]).flat_map(read_by).all(|it| it != name)
                && !accepted.iter().any(|it| it.field == field && it.tasks == [&*undo.name])
        };
        read_by(undo).next().is_some()
            && read_by(undo).all(is_unset)
            && unevaluated(undo).next().is_none()
    };
    routed.iter().copied().filter(is_blind).collect()
}

/// Returns the variables that a compensation may lack, and those that the caller must supply. The
/// `blind` steps get a defect instead.
pub(super) fn reliance(chart: &Chart, blind: &BTreeSet<usize>) -> Reliance {
    let (mut readers, mut setters) = (Users::new(), Users::new());
    for state in chart.routed().into_iter().map(|index| &chart.states[index]) {
        for name in read_by(state) {
            readers.entry(name).or_default().insert(&state.name);
        }
        for name in set_by(state) {
            setters.entry(name).or_default().insert(&state.name);
        }
    }
    let has = |users: &Users<'_>, name: &str, state: &State| {
        users.get(name).is_some_and(|it| it.contains(&*state.name))
    };

    // A variable that a task reads before any sets it is a start parameter, which a run has tried.
    let mut lacking = BTreeMap::new();
    let reach = |name: &str| {
        chart.reach([chart.start], |state| {
            if has(&readers, name, state) {
                Vec::new()
            } else if has(&setters, name, state) {
                // A task that fails does not set the variable.
                state.handlers().collect()
            } else {
                state.successors().into_iter().chain(state.handlers()).collect()
            }
        })
    };

    let mut all = Reliance::default();
    for (index, step) in chart.states.iter().enumerate().filter(|it| !blind.contains(&it.0)) {
        let Some(undo) = step.task().and_then(|task| task.compensation) else { continue };
        let undo = &chart.states[undo];
        all.caveats.extend(unevaluated(undo));
        all.caveats.extend(disagreements(chart, index, undo));
        for name in read_by(undo).filter(|name| !has(&readers, name, step)) {
            if !setters.contains_key(name) && !readers.contains_key(name) {
                all.caveats.insert(caveat(
                    CaveatKind::RollbackInput,
                    undo,
                    name,
                    "which no step reads or sets",
                ));
            } else if setters.contains_key(name)
                && lacking.entry(name).or_insert_with(|| reach(name)).contains(&index)
            {
                let clause = format!("which may not be set when {} times out", quoted(&step.name));
                all.caveats.insert(caveat(CaveatKind::PossiblyMissing, undo, name, &clause));
            }
        }
    }

    for name in readers.into_keys().filter(|name| !setters.contains_key(name)) {
        all.fields.entry("the start parameters".into()).or_default().insert(name.into());
    }
    all
}

/// Returns a caveat for each value that a compensation may not share with the step at `index`.
fn disagreements(chart: &Chart, index: usize, undo: &State) -> Vec<Caveat> {
    let step = &chart.states[index];
    // The step's own result may identify its effect as well as its arguments do.
    let is_result = |it: &Argument| set_by(step).any(|name| it.text.contains(&format!("[{name}]")));
    let (forward, mut backward) = (call(step), call(undo));
    let lone = arguments::lone_arguments(&forward, &backward, is_result);
    backward.1.retain(|it| !is_result(it));
    let mut caveats = arguments::disagreements(&forward, &backward);
    caveats.extend(lone);

    let later =
        chart.reach([index], |it| it.successors().into_iter().chain(it.handlers()).collect());
    let is_shared = |name: &&str| read_by(step).chain(set_by(step)).any(|own| own == *name);
    for name in read_by(undo).filter(is_shared) {
        let mut others = later.iter().filter(|it| **it != index).map(|it| &chart.states[*it]);
        if let Some(setter) = others.find(|it| set_by(it).any(|own| own == name)) {
            let clause =
                format!("which {} sets after {}", quoted(&setter.name), quoted(&step.name));
            let fix = format!("Give the `Output` of {} another name", quoted(&setter.name));
            caveats.push(Caveat { fix, ..caveat(CaveatKind::OtherValue, undo, name, &clause) });
        }
    }
    caveats
}

/// Returns a caveat for each expression of a compensation that may read any variable.
fn unevaluated(undo: &State) -> impl Iterator<Item = Caveat> {
    let expressions = undo.task().into_iter().flat_map(|task| &task.expressions);
    expressions.filter(|text| !is_variable(text)).map(|text| {
        let message = format!(
            "{} reads {}, which the check cannot compute",
            quoted(&undo.name),
            quoted(text)
        );
        let fix = "Read each variable as `$.[name]`, or confirm that the value exists even if the \
                   step times out";
        let caveat = Caveat::new(CaveatKind::Unevaluated, undo.line, &message);
        Caveat { fix: fix.into(), ..caveat.of_read(&undo.name, text) }
    })
}

fn caveat(kind: CaveatKind, reader: &State, name: &str, clause: &str) -> Caveat {
    let field = format!("$.[{name}]");
    let message = format!("{} reads {}, {clause}", quoted(&reader.name), quoted(&field));
    let fix = "Pass it an id that exists before the step, and that the step reads too".into();
    Caveat { fix, ..Caveat::new(kind, reader.line, &message).of_read(&reader.name, &field) }
}
