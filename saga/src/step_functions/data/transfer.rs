//! The data that leaves a state, given the data that enters it.

use super::{
    evaluator::{Evaluator, Need, Outcome, Read, Scope, Stage},
    kinds::{ARRAY, Kinds, NUMBER, OBJECT, STRING},
    paths::{self, Root, result_path},
    program::Program,
    value::{Key, Known, Shape, Source, Value},
};
use crate::{
    step_functions::{
        canonical,
        errors::{self, TIMEOUT},
        syntax::{Body, Catcher, Loss, Map, State, Task, Tolerance},
        types::Type,
    },
    yaml::Node,
};

/// The fields of a state that have their own place in the flow of its data, or no data at all.
const PLACED: &str = "InputPath Parameters Arguments Result ResultSelector ResultPath OutputPath \
    Output Assign Items ItemsPath ItemSelector Branches ItemProcessor Iterator Choices Catch Comment";

/// The effect of a state on one input.
#[derive(Default)]
pub(super) struct Step {
    /// The data for each successor and catcher, or `None` for a branch that a Choice cannot take.
    pub(super) exits: Vec<Option<Scope>>,
    /// The output, if the state ends its branch.
    pub(super) output: Option<Value>,
    /// Whether no rule of a Choice may match.
    pub(super) may_miss: bool,
    pub(super) reads: Vec<Read>,
    /// The data that a task gets an error in place of.
    pub(super) loss: Option<Loss>,
}

/// Follows a branch from a state with some data, and returns its output.
pub(super) type RunBranch<'a> = dyn FnMut(usize, Scope) -> Value + 'a;

struct Transfer<'a> {
    program: &'a Program<'a>,
    id: usize,
    state: &'a State,
    node: &'a Node,
    scope: &'a Scope,
    evaluator: Evaluator,
    /// The result before the `ResultSelector`, until the state has stored its result.
    unselected: Option<Value>,
}

/// Returns whether the `ResultPath` of a state or a catcher leads through something other than an
/// object. AWS then raises `States.ResultPathMatchFailure`.
pub(super) fn cannot_store(writer: &Node, scope: &Scope) -> bool {
    let path = result_path(writer).unwrap_or_default();
    let is_blocked = |(depth, key): (usize, &Key)| {
        scope.input.get(&path[..depth], false).alternatives().iter().any(|it| match it {
            Value::Tree(Shape::Array, _) => matches!(key, Key::Name(_)),
            Value::Text(_) => true,
            Value::Literal(text) => &**text != "null",
            _ => false,
        })
    };
    path.iter().enumerate().any(is_blocked)
}

pub(super) fn step(
    program: &Program<'_>,
    id: usize,
    scope: &Scope,
    run: &mut RunBranch<'_>,
) -> Step {
    let (state, node) = (&program.machine.states[id], program.nodes[id]);
    // No catcher sees the failure of a top-level Fail state, whatever its error is.
    if matches!(state.body, Body::Fail(..)) && state.parent.is_none() {
        return Step::default();
    }

    let evaluator =
        Evaluator::new(program.is_jsonata(id), context(program, id), program.assigned.clone());
    let mut transfer = Transfer { program, id, state, node, scope, evaluator, unselected: None };
    let selected = transfer.evaluator.field(node, "InputPath", scope);
    let effective = selected.map_or_else(|| scope.clone(), |it| scope.with_input(it));
    transfer.settings(node, &effective);

    let step = match &state.body {
        Body::Fail(..) => Step::default(),
        Body::Choice(_) => transfer.choose(effective),
        _ => transfer.work(&effective, run),
    };
    Step { reads: transfer.evaluator.reads, ..step }
}

/// Returns the context object of a state. The item of a Map state is not part of it.
fn context(program: &Program<'_>, id: usize) -> Value {
    let machine = program.machine;
    let part =
        |name: &str| Value::from(Shape::Unknown(Source::Context, vec![name.into()], Known::Exists));
    let context =
        Value::object(["Execution", "State", "StateMachine", "Task"].map(|it| (it, part(it))));

    // Each item of a distributed Map is an execution of its own.
    let is_child = machine.scopes(id).skip(1).any(|outer| {
        matches!(&machine.states[outer].body, Body::Map(map) if map.tolerance != Tolerance::Inline)
    });
    if is_child {
        return context;
    }
    context.with(&["Execution".into(), "Input".into()], &Source::Input.into())
}

impl Transfer<'_> {
    /// Evaluates the fields that only configure a state, such as its timeout.
    fn settings(&mut self, node: &Node, effective: &Scope) {
        let is_state = std::ptr::eq(node, self.node);
        for entry in node.entries() {
            let key = &*entry.key;
            if is_state && PLACED.split_whitespace().any(|it| it == key) {
                continue;
            }

            let is_template =
                ["Credentials", "Parameters", "Arguments", "BatchInput"].contains(&key);
            if is_template || key.ends_with("Path") || paths::expression(&entry.value).is_some() {
                let value = self.evaluator.field(node, key, effective).unwrap_or(Value::Absent);
                let expected = Type::of("", key.trim_end_matches("Path"));
                self.evaluator.expect(&canonical(&entry.value), &value, expected);
            } else {
                self.settings(&entry.value, effective);
            }
        }
    }

    fn choose(&mut self, effective: Scope) -> Step {
        let (mut open, mut need, mut exits) = (Some(effective), Need::Certain, Vec::new());
        for rule in self.node.items("Choices") {
            self.evaluator.stage = Stage::Start;
            let split = open.map(|it| self.evaluator.rule(rule, &it, &mut need));
            let [fails, holds] = split.unwrap_or_default();

            self.evaluator.stage = Stage::Exit(exits.len());
            exits.push(holds.map(|it| self.finish(rule, &it, &it.input)));
            open = fails;
        }

        let may_miss = open.is_some();
        if self.node.get("Default").is_some() {
            self.evaluator.stage = Stage::Exit(exits.len());
            exits.push(open.map(|it| self.finish(self.node, &it, &it.input)));
        }
        Step { exits, may_miss, ..Step::default() }
    }

    fn work(&mut self, effective: &Scope, run: &mut RunBranch<'_>) -> Step {
        let (state, node) = (self.state, self.node);
        let mut result = match &state.body {
            Body::Map(map) => self.map(map, effective, run),
            Body::Task(task) => {
                let payload = self.payload(effective);
                if let Some(template) = node.get("Parameters").or_else(|| node.get("Arguments")) {
                    self.evaluator.pass(&payload, template, &[]);
                }
                reply(self.id, task)
            }
            Body::Parallel { branches } => {
                let inner = effective.with_input(self.payload(effective));
                Value::array(branches.iter().map(|it| run(*it, inner.clone())).collect())
            }
            _ => {
                let payload = self.payload(effective);
                self.evaluator.field(node, "Result", effective).unwrap_or(payload)
            }
        };
        let loss = state.task().and_then(|task| self.loss(task, effective));

        // A state without an effect fails in the same way at any moment.
        let first = state.branches().len();
        if !matches!(state.body, Body::Pass { .. }) {
            self.evaluator.stage = state.next.map_or(Stage::End, |_| Stage::Exit(first));
        }
        let raw = effective.with_input(result.clone());
        if let Some(selected) = self.evaluator.field(node, "ResultSelector", &raw) {
            (self.unselected, result) = (Some(raw.input), selected);
        }
        let before = self.evaluator.states.clone();
        self.evaluator.states = before.with(&["result".into()], &result);
        let after = self.finish(node, self.scope, &result);

        let output = state.next.is_none().then(|| after.input.clone());
        let mut exits = Vec::from_iter(state.next.map(|_| Some(after)));
        for (rule, catcher) in node.items("Catch").iter().zip(&state.catch) {
            let error = self.error(catcher);
            self.evaluator.stage = Stage::Exit(first + exits.len());
            self.evaluator.states = before.with(&["errorOutput".into()], &error);
            exits.push(Some(Scope { is_recovering: true, ..self.leave(rule, self.scope, &error) }));
        }
        Step { exits, output, loss, ..Step::default() }
    }

    fn first_of(&mut self, keys: [&str; 2], scope: &Scope) -> Option<Value> {
        keys.into_iter().find_map(|key| self.evaluator.field(self.node, key, scope))
    }

    fn payload(&mut self, effective: &Scope) -> Value {
        self.first_of(["Parameters", "Arguments"], effective)
            .unwrap_or_else(|| effective.input.clone())
    }

    /// Follows one item through a Map state, and returns the state's result.
    fn map(&mut self, map: &Map, effective: &Scope, run: &mut RunBranch<'_>) -> Value {
        let items = if map.has_reader {
            Source::Reply(self.id).into()
        } else {
            let items = self.first_of(["ItemsPath", "Items"], effective);
            self.iterable(&items.unwrap_or_else(|| effective.input.clone()), effective)
        };

        let scalars = [("Index", NUMBER), ("Key", STRING), ("Source", STRING)]
            .map(|(name, own)| (name, Shape::Scalar(Kinds::new(own)).into()));
        let item = items.get(&[Key::Any], false).found();
        let current = Value::object(scalars.into_iter().chain([("Value", item.clone())]));
        let outside = self.evaluator.states.clone();
        self.evaluator.states = outside.with(&["context", "Map", "Item"].map(Key::from), &current);
        let mut input = self.first_of(["ItemSelector", "Parameters"], effective).unwrap_or(item);
        self.evaluator.states = outside;

        if let Some(batcher) = self.node.get("ItemBatcher") {
            let shared = self.evaluator.field(batcher, "BatchInput", effective);
            let shared = ("BatchInput", shared.unwrap_or(Value::Absent));
            input = Value::object([("Items", Value::list(input)), shared]);
        }

        // A distributed Map cannot read outer variables ("Variable scope" in AWS's guide).
        let mut inner = effective.with_input(input);
        if map.tolerance != Tolerance::Inline {
            inner.variables = Value::object([]);
        }

        let output = run(map.start, inner);
        if map.has_writer { Source::Reply(self.id).into() } else { Value::list(output) }
    }

    /// Records whether the items of a Map state are an array. A selector that reads the item's key
    /// expects an object.
    fn iterable(&mut self, items: &Value, effective: &Scope) -> Value {
        let selector = self.node.get("ItemSelector").or_else(|| self.node.get("Parameters"));
        let reads_key = selector.is_some_and(|it| canonical(it).contains("Map.Item.Key"));
        let is_scalar = Kinds::of(items).own & (ARRAY | OBJECT) == 0;
        if let Some(node) = self.node.get("Items").or_else(|| self.node.get("ItemsPath")) {
            let is_typed = matches!(items, Value::Tree(Shape::Unknown(..), _));
            let is_checked = is_scalar && (is_typed || self.evaluator.is_jsonata);
            self.evaluator.expect(&canonical(node), items, is_checked.then_some(Type::List));
        }
        if self.evaluator.is_jsonata || reads_key {
            return items.clone();
        }

        let is_object = |value: &Value| {
            matches!(value, Value::Tree(Shape::Object | Shape::Unknown(_, _, Known::IsObject), _))
        };
        // Without an `ItemsPath`, an object is all of the state's data, and not a collection.
        let is_selected = self.node.get("ItemsPath").is_some_and(|path| path.as_str() != Some("$"));
        let iterables = Value::any_of(items.alternatives().iter().map(|value| match value {
            _ if is_object(value) && !is_selected => Value::Absent,
            Value::Tree(Shape::Array | Shape::Object | Shape::Unknown(..), _) => value.found(),
            _ => Value::Absent,
        }));

        let text = format!("{}[*]", self.node.str("ItemsPath").unwrap_or("$"));
        self.evaluator.locate("ItemsPath", self.node.get("ItemsPath").unwrap_or(self.node));
        if iterables.alternatives().iter().any(is_object) {
            self.evaluator.record(&text, None, Need::Operand, Outcome::ObjectItems);
        }
        self.evaluator.classify(&text, None, &iterables, effective, Need::Certain)
    }

    /// Returns the data after a state, a rule or a catcher has stored its result, before any
    /// `OutputPath`.
    fn leave(&mut self, writer: &Node, scope: &Scope, result: &Value) -> Scope {
        // In JSONPath, `$` is the result here, before any `ResultSelector`.
        let raw = self.unselected.take().unwrap_or_else(|| result.clone());
        let data = if self.evaluator.is_jsonata { scope.input.clone() } else { raw };
        let variables = match self.evaluator.field(writer, "Assign", &scope.with_input(data)) {
            None => scope.variables.clone(),
            Some(Value::Tree(Shape::Object, assigned)) => scope.variables.with_fields(&assigned),
            Some(_) => Source::Expression.into(),
        };

        let input = match (self.evaluator.field(writer, "Output", scope), writer.get("ResultPath"))
        {
            (Some(output), _) => output,
            (None, None) => result.clone(),
            (None, Some(path)) if path.is_null() => scope.input.clone(),
            (None, Some(_)) if cannot_store(writer, scope) => Source::Failure.into(),
            (None, Some(_)) => result_path(writer)
                .map_or_else(|| Source::Expression.into(), |path| scope.input.with(&path, result)),
        };
        Scope { input, variables, ..*scope }
    }

    /// Returns the data after a state or one of its rules.
    fn finish(&mut self, writer: &Node, scope: &Scope, result: &Value) -> Scope {
        let mut after = self.leave(writer, scope, result);
        let is_unknown = self.state.task().is_some_and(|it| it.resource.has_unknown_reply());
        if is_unknown && after.input == Source::Reply(self.id).into() {
            after.input = Source::Replacement(self.id).into();
        }

        let output = scope.with_input(after.input);
        after.input =
            self.evaluator.field(self.node, "OutputPath", &output).unwrap_or(output.input);
        after
    }

    fn error(&self, catcher: &Catcher) -> Value {
        let name = match &catcher.errors[..] {
            [only] if !only.starts_with("States.") => Value::Text(only.as_str().into()),
            _ => Shape::Scalar(Kinds::new(STRING)).into(),
        };

        // Only the error of the user's own code has JSON as its cause.
        let machine = self.program.machine;
        let mut tasks =
            machine.tasks().filter(|(id, _)| machine.scopes(*id).any(|it| it == self.id));
        let for_timeout =
            self.state.catch.iter().find(|it| errors::matched(&it.errors).contains(TIMEOUT));
        let cause = if !catcher.errors.iter().any(|it| it.starts_with("States.")) {
            Shape::Scalar(Kinds::new(STRING)).into()
        } else if !self.program.tests_errors
            && for_timeout.is_some_and(|it| std::ptr::eq(it, catcher))
            && tasks.any(|(_, task)| task.timeout.is_some())
        {
            Shape::Prose.into()
        } else {
            Value::any_of([Shape::Scalar(Kinds::new(STRING)).into(), Shape::Prose.into()])
        };
        Value::object([("Error", name), ("Cause", cause)])
    }

    /// Returns the data that a task gets an error in place of, given the reads of its payload.
    fn loss(&self, task: &Task, effective: &Scope) -> Option<Loss> {
        let is_overwritten = |paths::Reference { root, path }: &paths::Reference| {
            *root == Root::Input
                && self.program.overwritten.contains(path)
                && effective.input.get(path, false).is_error()
        };
        let reads = self.evaluator.reads.iter().filter(|it| it.need != Need::Guarded);
        let passes_input = task.resource.passes_input || task.resource.is_bare();

        if !effective.is_recovering {
            None
        } else if reads.filter_map(|it| it.reference.as_ref()).any(is_overwritten) {
            Some(Loss::Field)
        } else {
            (passes_input && effective.input.is_error()).then_some(Loss::Input)
        }
    }
}

fn reply(id: usize, task: &Task) -> Value {
    let Some(names) = task.resource.result_fields() else { return Source::Reply(id).into() };
    let field = |name: &'static str| {
        let known = if name == "Payload" { Known::Exists } else { Known::Nothing };
        (name, Shape::Unknown(Source::Reply(id), vec![name.into()], known).into())
    };
    Value::object(names.map(field))
}
