//! Evaluates paths, payload templates and expressions, and records every read.

use std::{collections::BTreeSet, rc::Rc};

use super::{
    kinds::Kinds,
    paths::{self, MAX_LENGTH, Reference, Root},
    signatures::Signature,
    typing,
    value::{Key, Known, MAX_DEPTH, Shape, Source, Value},
};
use crate::{
    arguments::Argument,
    step_functions::{canonical, fields::is_computed},
    yaml::Node,
};

/// The calls that take a function as an argument.
const HIGHER_ORDER: [&str; 7] =
    ["$map(", "$filter(", "$single(", "$reduce(", "$sift(", "$each(", "$sort("];
/// The operators and functions with which a JSONata expression may deal with a missing value.
const GUARDS: [&str; 3] = ["$exists", "?", "$merge"];
/// The syntax with which a JSONata expression defines variables of its own.
const BINDINGS: [&str; 5] = [":=", "function(", "function ", "@$", "#$"];

/// The data that a state can read.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Scope {
    pub(super) input: Value,
    pub(super) variables: Value,
    /// Whether every run with this data has passed a catcher.
    pub(super) is_recovering: bool,
}

impl Scope {
    pub(super) fn with_input(&self, input: Value) -> Self {
        Self { input, variables: self.variables.clone(), is_recovering: self.is_recovering }
    }

    pub(super) fn join(&self, other: &Self) -> Self {
        Self {
            input: Value::any_of([self.input.clone(), other.input.clone()]),
            variables: Value::any_of([self.variables.clone(), other.variables.clone()]),
            is_recovering: self.is_recovering && other.is_recovering,
        }
    }
}

/// The moment at which a state reads a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    /// Before it has any effect.
    Start,
    /// When it takes the branch, successor or catcher with this index.
    Exit(usize),
    /// When it ends its branch.
    End,
}

/// The consequence of reading a missing value, with the most certain first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Need {
    /// The state fails.
    Certain,
    /// The state fails, if the earlier tests of its Choice let it get here.
    Conditional,
    /// A wildcard or a larger expression may go on with nothing.
    Operand,
    /// The expression may deal with it.
    Guarded,
}

/// The result of a read on one route.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(in super::super) enum Outcome {
    /// A state of the recovery lacks the value, so its route ends.
    Starved,
    Missing,
    PossiblyMissing,
    /// The text looks like a path, but is a constant.
    Constant,
    /// The source must have a value at this path.
    Owed(Source, Vec<Key>),
    /// The value of the source is known to exist.
    Found(Source),
    /// The definition has set the value.
    Set,
    /// A Map state gets an object as its items.
    ObjectItems,
    /// The value lacks the type that this phrase describes.
    WrongType(String),
    /// No function of this name takes this number of arguments.
    WrongCall(usize),
    /// The expression raises an error for some values.
    MayRaise,
    /// A task passes the value on.
    Passed(Argument),
}

#[derive(Clone)]
pub(super) struct Read {
    /// The field of the state that holds the read, such as `Parameters`.
    pub(super) key: String,
    /// The reference as it is written.
    pub(super) text: String,
    pub(super) line: u32,
    pub(super) reference: Option<Reference>,
    pub(super) stage: Stage,
    pub(super) need: Need,
    pub(super) outcome: Outcome,
    /// The number of keys at the end of the reference that are not known to exist.
    pub(super) unproven: usize,
}

/// The evaluation of one state with one input.
pub(super) struct Evaluator {
    pub(super) is_jsonata: bool,
    /// The value of `$states`, without the input.
    pub(super) states: Value,
    pub(super) stage: Stage,
    pub(super) reads: Vec<Read>,
    /// The names of the variables that any state assigns.
    assigned: Rc<BTreeSet<Key>>,
    key: String,
    line: u32,
}

impl Evaluator {
    pub(super) fn new(is_jsonata: bool, context: Value, assigned: Rc<BTreeSet<Key>>) -> Self {
        let (states, key) = (Value::object([("context", context)]), String::new());
        Self { is_jsonata, states, stage: Stage::Start, reads: Vec::new(), assigned, key, line: 0 }
    }

    /// Evaluates a field of a state, a rule or a catcher, if it has that field.
    pub(super) fn field(&mut self, node: &Node, key: &str, scope: &Scope) -> Option<Value> {
        let node = node.get(key)?;
        self.locate(key, node);
        Some(match key {
            _ if !key.ends_with("Path") => self.template(node, scope),
            _ if node.is_null() => Value::object([]),
            _ => self.path(node, scope, Need::Certain),
        })
    }

    /// Attributes the next reads to a field.
    pub(super) fn locate(&mut self, key: &str, node: &Node) {
        (self.key, self.line) = (key.into(), node.line);
    }

    /// Evaluates a path or an intrinsic function.
    pub(super) fn path(&mut self, node: &Node, scope: &Scope, need: Need) -> Value {
        self.line = node.line;
        self.expression(&canonical(node), scope, need, 0)
    }

    fn template(&mut self, node: &Node, scope: &Scope) -> Value {
        self.line = node.line;
        if self.is_jsonata
            && let Some(text) = paths::expression(node)
        {
            return self.expression(&text, scope, Need::Certain, 0);
        }
        if let Some(text) = node.as_str().filter(|it| self.looks_like_path(it)) {
            self.record(text, None, Need::Operand, Outcome::Constant);
        }
        if is_computed(node) {
            return Source::Expression.into();
        }
        if let Some(items) = node.as_sequence() {
            return Value::array(items.iter().map(|it| self.template(it, scope)).collect());
        }

        let Some(entries) = node.as_mapping() else { return Value::constant(node) };
        let has_paths = !self.is_jsonata && self.key != "Result";
        Value::object(entries.iter().map(|entry| match entry.key.strip_suffix(".$") {
            Some(name) if has_paths => (name, self.path(&entry.value, scope, Need::Certain)),
            _ => (&*entry.key, self.template(&entry.value, scope)),
        }))
    }

    /// Evaluates a path, an intrinsic function or a JSONata expression inside `depth` others.
    pub(super) fn expression(
        &mut self,
        text: &str,
        scope: &Scope,
        need: Need,
        depth: usize,
    ) -> Value {
        let text = if self.is_jsonata { paths::bare(text) } else { text.trim() };
        if text.len() > MAX_LENGTH || depth > MAX_DEPTH {
            return self.classify(text, None, &Value::doubtful(Source::Limit), scope, need);
        }
        if let Some(reference) = paths::reference(text, self.is_jsonata) {
            return self.read(text, &reference, scope, need);
        }
        if let Some(value) = paths::constant(text)
            && !text.contains("${")
        {
            return value;
        }

        let (kinds, doubts) = typing::infer(self, text, scope);
        for (part, outcome) in doubts.into_iter().filter(|_| depth == 0) {
            self.record(&part, None, Need::Certain, outcome);
        }
        self.operation(text, kinds, scope, need, depth)
    }

    /// Evaluates an expression of a known type that is neither a reference nor a constant.
    fn operation(
        &mut self,
        text: &str,
        kinds: Kinds,
        scope: &Scope,
        need: Need,
        depth: usize,
    ) -> Value {
        let is_guarded = has_any(text, &GUARDS) || has_any(text, &BINDINGS);
        let operand = need.max(if is_guarded { Need::Guarded } else { Need::Operand });
        let (head, items) = paths::call(text).unwrap_or_default();
        let mut inner = |text: &str, need: Need| self.expression(text, scope, need, depth + 1);

        match (head, &items[..]) {
            ("$string(" | "$number(", [only]) => {
                inner(only, need);
                Shape::Scalar(kinds).into()
            }
            ("States.StringToJson(" | "$parse(", [only]) => {
                let value = parsed(&inner(only, need));
                self.classify(text, None, &value, scope, need.max(Need::Conditional)).found()
            }
            ("States.JsonMerge(", [one, other, _]) => {
                merged(&inner(one, need), &inner(other, need))
            }
            ("$merge(", [only]) => match inner(only, operand) {
                Value::Tree(Shape::Array, items) if !items.contains_key(&Key::Any) => {
                    items.values().fold(Value::object([]), |all, next| merged(&all, next))
                }
                _ => Source::Indirect.into(),
            },
            ("[", _) => Value::array(items.iter().map(|it| inner(it, operand)).collect()),
            ("{", _) if let Some(members) = members(&items) => {
                Value::object(members.iter().map(|(name, it)| (&**name, inner(it, operand))))
            }
            _ if head.starts_with("States.") => {
                // A string literal with an escape or a placeholder reads nothing.
                let is_plain = |it: &str| paths::constant(it).is_some() && !it.contains("${");
                for item in items.iter().filter(|it| !it.starts_with('\'') || is_plain(it)) {
                    inner(item, need);
                }
                Value::computed(kinds)
            }
            _ if self.is_jsonata => {
                self.operands(text, scope, operand);
                Value::computed(kinds)
            }
            _ => self.classify(text, None, &Value::doubtful(Source::Expression), scope, need),
        }
    }

    /// Reads the references of a JSONata expression whose result is not computed.
    fn operands(&mut self, text: &str, scope: &Scope, need: Need) {
        let binds = has_any(text, &BINDINGS);
        let references: Vec<_> = paths::references(text, true).collect();
        let is_test = |(_, _, rest): &&(Reference, &str, &str)| rest.trim_start().starts_with('?');
        let tested: Vec<&Reference> = (references.iter())
            .filter(|it| {
                is_test(it) || text[..text.len() - it.1.len() - it.2.len()].ends_with("$exists(")
            })
            .map(|it| &it.0)
            .collect();

        for (reference, written, rest) in &references {
            let before = text[..text.len() - written.len() - rest.len()].trim_end();
            let is_function = expects_function(before) && Signature::of(written).is_some();
            let is_own = reference.root == Root::Variables
                && !self.assigned.contains(&reference.path[0])
                && (binds || is_function);
            let covers =
                |it: &&Reference| it.root == reference.root && reference.path.starts_with(&it.path);
            if !is_own && !tested.iter().any(covers) {
                self.read(written, reference, scope, need);
            }
        }

        if paths::has_open_string(text) {
            self.record(text, None, need, Outcome::Owed(Source::Expression, Vec::new()));
        }
        let selects = |(_, _, rest): &(Reference, &str, &str)| rest.starts_with(['.', '[']);
        if references.iter().any(selects) || has_any(text, &["$lookup("]) {
            self.record(text, None, need, Outcome::Owed(Source::Indirect, Vec::new()));
        }
    }

    /// Returns the value of a reference without reading it, as a test for its presence does.
    pub(super) fn look_up(&self, reference: &Reference, scope: &Scope) -> Value {
        let root = match reference.root {
            Root::Input => &scope.input,
            Root::Variables => &scope.variables,
            Root::States => &self.states,
        };
        root.get(&reference.path, self.is_jsonata)
    }

    pub(super) fn read(
        &mut self,
        text: &str,
        reference: &Reference,
        scope: &Scope,
        need: Need,
    ) -> Value {
        let value = self.look_up(reference, scope);
        if reference.path.contains(&Key::Any) {
            let need = need.max(Need::Operand);
            return Value::list(self.classify(text, Some(reference), &value, scope, need).found());
        }
        self.classify(text, Some(reference), &value, scope, need)
    }

    /// Records the read of a value, and returns what is known about the value afterwards.
    pub(super) fn classify(
        &mut self,
        text: &str,
        reference: Option<&Reference>,
        value: &Value,
        scope: &Scope,
        need: Need,
    ) -> Value {
        let unproven = reference.map_or(0, |Reference { root, path }| {
            let starts = (1..=path.len())
                .rev()
                .map(|end| Reference { root: *root, path: path[..end].to_vec() });
            starts.take_while(|start| self.look_up(start, scope).exists() != Some(true)).count()
        });

        for alternative in value.alternatives() {
            let outcome = match alternative {
                Value::Absent | Value::Unset => self.absence(value, scope, need),
                Value::Tree(Shape::Unknown(source, path, Known::Nothing), _) => {
                    Outcome::Owed(*source, path.clone())
                }
                Value::Tree(Shape::Unknown(source, ..), _) => Outcome::Found(*source),
                _ => Outcome::Set,
            };
            self.record(text, reference.map(|own| (own, unproven)), need, outcome);
        }
        if need <= Need::Conditional { value.found() } else { value.clone() }
    }

    /// Classifies the read of a value that is absent in at least some runs.
    fn absence(&self, value: &Value, scope: &Scope, need: Need) -> Outcome {
        let is_certain =
            *value == Value::Absent || (scope.is_recovering && value.exists() == Some(false));
        let is_payload = ["Parameters", "Arguments", "Items"].contains(&&*self.key);
        // Only the error of JSONPath bypasses every catcher, but no task works without its payload.
        let is_fatal = (need == Need::Certain && !self.is_jsonata)
            || (is_payload && matches!(need, Need::Certain | Need::Operand));

        if !is_certain {
            Outcome::PossiblyMissing
        } else if is_fatal && scope.is_recovering && self.stage == Stage::Start {
            Outcome::Starved
        } else if need <= Need::Conditional {
            Outcome::Missing
        } else {
            Outcome::PossiblyMissing
        }
    }

    fn looks_like_path(&self, text: &str) -> bool {
        let is_call = text.starts_with("States.") && text.ends_with(')');
        let is_path = ["$.", "$$.", "$[", "$states.", "{%"].iter().any(|it| text.starts_with(it));
        let variable =
            paths::reference(text, self.is_jsonata).filter(|it| it.root == Root::Variables);
        text == "$"
            || is_path
            || is_call
            || variable.is_some_and(|it| self.assigned.contains(&it.path[0]))
    }

    /// Records a read. A reference comes with its [`Read::unproven`].
    pub(super) fn record(
        &mut self,
        text: &str,
        reference: Option<(&Reference, usize)>,
        need: Need,
        outcome: Outcome,
    ) {
        let (key, line, stage) = (self.key.clone(), self.line, self.stage);
        let unproven = reference.map_or(0, |(_, count)| count);
        let (text, reference) = (text.into(), reference.map(|(own, _)| own.clone()));
        self.reads.push(Read { key, text, line, reference, stage, need, outcome, unproven });
    }
}

/// Returns whether an expression has one of some parts outside its strings.
fn has_any(text: &str, parts: &[&str]) -> bool {
    paths::code(text).any(|(at, _)| parts.iter().any(|it| text[at..].starts_with(it)))
}

/// Returns the names and the expressions of an object's members, if every name is a constant.
fn members<'a>(items: &[&'a str]) -> Option<Vec<(Rc<str>, &'a str)>> {
    let member = |item: &&'a str| {
        let (colon, _) = paths::code(item).find(|(_, letter)| *letter == ':')?;
        let Value::Text(name) = paths::constant(&item[..colon])? else { return None };
        Some((name, &item[colon + 1..]))
    };
    items.iter().map(member).collect()
}

/// Returns the result of parsing a string as JSON.
fn parsed(text: &Value) -> Value {
    Value::any_of(text.alternatives().iter().map(|it| match it {
        Value::Tree(Shape::Prose, _) => Value::Absent,
        Value::Tree(Shape::Unknown(..), _) => it.found(),
        _ => Source::Expression.into(),
    }))
}

/// Returns the fields of one object, with those of another in their place.
fn merged(one: &Value, other: &Value) -> Value {
    match other {
        _ if other.exists() == Some(false) => one.clone(),
        _ if *one == Value::object([]) => other.clone(),
        Value::Tree(Shape::Object, fields) => one.with_fields(fields),
        _ => Source::Indirect.into(),
    }
}

/// Returns whether the start of an expression must go on with a function. Anywhere else, a name such
/// as `$error` is more likely a variable that nothing assigns.
fn expects_function(before: &str) -> bool {
    let mut open = Vec::new();
    for (at, letter) in paths::code(before) {
        match letter {
            '(' | '[' | '{' => open.push(at),
            ')' | ']' | '}' => _ = open.pop(),
            _ => {}
        }
    }

    let call = open.last().map_or("", |at| &before[..=*at]);
    let head = HIGHER_ORDER.iter().find_map(|name| call.strip_suffix(name));
    // In a chain, the data comes from the left, so the function is the first argument.
    let is_first = |head: &str| head.trim_end().ends_with("~>") && call == before;
    before.ends_with("~>") || head.is_some_and(|head| before.ends_with(',') || is_first(head))
}
