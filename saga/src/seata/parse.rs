//! Reads the states of a machine, as `StateMachineParserImpl` and the parsers of the state types
//! do.

use coordinator_workflow::Workflow;

use super::{
    Body, Chart, State, Status, Task, TaskType, Test, expression::Condition, failures, validate,
};
use crate::{
    Error,
    error::{quoted, suggestion},
    native::MAX_RETRIES,
    words::listed,
    yaml::{Entry, Node, Value},
};

const TYPES: [&str; 8] = [
    "ServiceTask",
    "ScriptTask",
    "SubStateMachine",
    "CompensateSubMachine",
    "Choice",
    "CompensationTrigger",
    "Succeed",
    "Fail",
];
/// The maximum number of entries in a task's `Status`, `Retry`, `Catch` or `Output`, and of classes
/// in its rules.
const MAX_ENTRIES: usize = 64;
/// The maximum number of unknown keys that get a note each.
const MAX_NOTES: usize = 10;

const MACHINE_KEYS: &[&str] = &["StartState", "States", "Version", "RecoverStrategy"];
const TASK_KEYS: &[&str] = &[
    "Type",
    "Next",
    "CompensateState",
    "IsForUpdate",
    "IsForCompensation",
    "IsAsync",
    "Retry",
    "Catch",
    "Status",
    "Loop",
    "Input",
    "Output",
    "ServiceName",
    "ServiceMethod",
    "ServiceType",
    "ParameterTypes",
    "ScriptType",
    "ScriptContent",
    "StateMachineName",
];
/// The keys for logging and for the designer's layout.
const COMMON_KEYS: &[&str] = &[
    "Name",
    "Comment",
    "IsPersist",
    "IsRetryPersistModeUpdate",
    "IsCompensatePersistModeUpdate",
    "style",
    "edge",
    "catch",
];

/// The variable in which `SubStateMachineHandler` returns the status of the called machine.
pub(super) const SUB_STATUS: &str = "_sub_statemachine_execution_status_";

struct Parser<'a> {
    entries: &'a [Entry],
    notes: Vec<String>,
    unknown_keys: usize,
}

pub(super) fn chart(root: &Node) -> Result<Chart, Error> {
    let states = root.require("States", "the state machine")?;
    let entries = states.mapping("`States`")?;
    if entries.len() > Workflow::MAX_STATES {
        let limit = Workflow::MAX_STATES;
        return Err(states
            .error(format!("the state machine has more than {limit} states: check a part of it")));
    }

    let mut parser = Parser { entries, notes: Vec::new(), unknown_keys: 0 };
    parser.note_unknown_keys(root, MACHINE_KEYS);
    let start = parser.resolve(root.require("StartState", "the state machine")?, "StartState")?;
    let states: Vec<State> = entries.iter().map(|it| parser.state(it)).collect::<Result<_, _>>()?;

    for state in &states {
        if let Some(other) = state.task().and_then(|task| task.compensation).map(|it| &states[it])
            && other.task().is_none()
        {
            let (own, other) = (quoted(&state.name), quoted(&other.name));
            return Err(Error::new(
                state.line,
                0,
                format!("the `CompensateState` of {own} is {other}, which is not a task"),
            ));
        }
    }

    for other in states.iter().filter_map(|it| it.task()?.compensation).map(|it| &states[it]) {
        if other.next.is_some() || other.handlers().next().is_some() {
            parser.note(format!(
                "A rollback is checked without the `Next` and `Catch` of {}",
                quoted(&other.name)
            ));
        }
    }

    let mut nodes = entries.iter().map(|it| &it.value).chain([root]);
    let is_persistent = nodes.all(|it| flag(it, "IsPersist") != Some(false));
    let recovers_forward = match field(root, "RecoverStrategy") {
        Some(node) if node.as_str() == Some("Forward") => is_persistent,
        Some(node) if node.as_str() != Some("Compensate") => {
            return Err(node.expected("`RecoverStrategy`", "`Compensate` or `Forward`"));
        }
        _ => false,
    };

    let chart = Chart { states, start, is_persistent, recovers_forward, notes: parser.notes };
    validate::machine(root, &chart)?;
    Ok(chart)
}

/// Returns the `Type` of a state as [`TYPES`] spells it, because Seata ignores its case.
pub(super) fn state_type(state: &Node) -> Option<&'static str> {
    let written = state.str("Type")?;
    TYPES.into_iter().find(|kind| kind.eq_ignore_ascii_case(written))
}

/// Returns a Boolean without quotes. Seata ignores any other value.
fn flag(node: &Node, key: &str) -> Option<bool> {
    let field = node.get(key)?;
    match &field.value {
        Value::Scalar(scalar) if scalar.is_plain => field.as_bool(),
        _ => None,
    }
}

/// Returns a value unless it is null or blank, as the designer writes the fields that are not set.
pub(super) fn field<'a>(node: &'a Node, key: &str) -> Option<&'a Node> {
    let value = node.get(key)?;
    let is_blank = value.as_str().is_some_and(|text| text.trim().is_empty());
    if value.is_null() || is_blank { None } else { Some(value) }
}

fn limited<'a, T>(node: &Node, key: &str, items: &'a [T]) -> Result<&'a [T], Error> {
    if items.len() > MAX_ENTRIES {
        return Err(node.error(format!("`{key}` has more than {MAX_ENTRIES} entries")));
    }
    Ok(items)
}

pub(super) fn items<'a>(node: &'a Node, key: &str) -> Result<&'a [Node], Error> {
    field(node, key).map_or(Ok(&[]), |it| limited(it, key, it.sequence(&quoted(key))?))
}

fn entries<'a>(node: &'a Node, key: &str) -> Result<&'a [Entry], Error> {
    field(node, key).map_or(Ok(&[]), |it| limited(it, key, it.mapping(&quoted(key))?))
}

fn check_classes<'a>(
    task: &Entry,
    rules: impl Iterator<Item = &'a Vec<String>>,
) -> Result<(), Error> {
    if rules.map(Vec::len).sum::<usize>() > MAX_ENTRIES {
        let name = quoted(&task.key);
        return Err(task
            .error(format!("the rules of {name} name more than {MAX_ENTRIES} exception classes")));
    }
    Ok(())
}

impl Parser<'_> {
    fn note(&mut self, note: String) {
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    fn note_unknown_keys(&mut self, node: &Node, keys: &[&str]) {
        let is_unknown =
            |it: &&Entry| !keys.contains(&&*it.key) && !COMMON_KEYS.contains(&&*it.key);
        for entry in node.entries().iter().filter(is_unknown) {
            self.unknown_keys += 1;
            let (key, line) = (quoted(&entry.key), entry.line);
            let hint = suggestion(&entry.key, keys.iter().copied());
            self.note(if self.unknown_keys > MAX_NOTES {
                "Further unknown keys are ignored too".into()
            } else {
                format!("The key {key} on line {line} is ignored, as Seata ignores it{hint}")
            });
        }
    }

    /// Notes the keys of a task that seem to affect its control flow, but do not in the check.
    fn note_unused_keys(&mut self, entry: &Entry, kind: TaskType) {
        let (node, name) = (&entry.value, quoted(&entry.key));
        let unused: &[&str] = match kind {
            TaskType::Service => &[],
            TaskType::Async => &["Status"],
            TaskType::Script => &["CompensateState", "Retry", "Status", "Loop"],
            TaskType::SubMachine => &["Retry"],
        };
        let is_set = |value: &Node| {
            value.as_sequence().is_none_or(|items| !items.is_empty())
                && value.as_mapping().is_none_or(|entries| !entries.is_empty())
        };

        for key in unused.iter().filter(|key| field(node, key).is_some_and(is_set)) {
            self.note(format!(
                "The `{key}` of {name} is ignored, as Seata ignores it for such a task"
            ));
        }

        for key in ["IsAsync", "IsForUpdate", "IsPersist"] {
            if field(node, key).is_some() && flag(node, key).is_none() {
                self.note(format!(
                    "The `{key}` of {name} is ignored, because it is not a Boolean without quotes"
                ));
            }
        }

        if field(node, "Loop").and_then(|it| field(it, "CompletionCondition")).is_some() {
            self.note(format!(
                "The `CompletionCondition` of {name} is not evaluated, so every item runs"
            ));
        }
    }

    fn resolve(&self, node: &Node, key: &str) -> Result<usize, Error> {
        let name = node.name(&quoted(key))?;
        let names = || self.entries.iter().map(|it| &*it.key);
        names().position(|it| it == name).ok_or_else(|| {
            let hint = suggestion(name, names());
            node.error(format!("`{key}` names {}, which is not a state{hint}", quoted(name)))
        })
    }

    fn reference(&self, node: &Node, key: &str) -> Result<Option<usize>, Error> {
        field(node, key).map(|it| self.resolve(it, key)).transpose()
    }

    fn state(&mut self, entry: &Entry) -> Result<State, Error> {
        let (node, subject) = (&entry.value, format!("the state {}", quoted(&entry.key)));
        let kind = node.require("Type", &subject)?;
        let is_async = flag(node, "IsAsync") == Some(true);
        let (body, keys): (_, &[&str]) = match state_type(node).unwrap_or(kind.name("`Type`")?) {
            "ServiceTask" if is_async => (self.task(entry, TaskType::Async)?, TASK_KEYS),
            "ServiceTask" | "CompensateSubMachine" => {
                (self.task(entry, TaskType::Service)?, TASK_KEYS)
            }
            "ScriptTask" => (self.task(entry, TaskType::Script)?, TASK_KEYS),
            "SubStateMachine" => (self.task(entry, TaskType::SubMachine)?, TASK_KEYS),
            "Choice" => (self.choice(node, &subject)?, &["Type", "Choices", "Default"]),
            "CompensationTrigger" => (Body::Trigger, &["Type", "Next"]),
            "Succeed" => (Body::Succeed, &["Type"]),
            "Fail" => (Body::Fail, &["Type", "ErrorCode", "Message"]),
            other => {
                let types = listed(&TYPES.map(quoted), "and");
                return Err(kind.error(format!(
                    "the state type {} is not supported; the types are {types}",
                    quoted(other)
                )));
            }
        };

        self.note_unknown_keys(node, keys);
        let next = self.reference(node, "Next")?.filter(|_| keys.contains(&"Next"));
        Ok(State { name: entry.key.clone(), line: entry.line, next, body })
    }

    fn choice(&self, node: &Node, subject: &str) -> Result<Body, Error> {
        if let Some(next) = field(node, "Next") {
            return Err(next.error(format!(
                "{subject} has a `Next`, which overrides its `Choices`: use `Default`"
            )));
        }

        node.require("Choices", subject)?.sequence("`Choices`")?;
        let branch = |it: &Node| {
            let expression = it.require("Expression", "a choice")?.text("`Expression`")?;
            Ok((expression.into(), self.resolve(it.require("Next", "a choice")?, "Next")?))
        };
        let branches = items(node, "Choices")?.iter().map(branch).collect::<Result<_, Error>>()?;
        Ok(Body::Choice { branches, default: self.reference(node, "Default")? })
    }

    fn task(&mut self, entry: &Entry, kind: TaskType) -> Result<Body, Error> {
        let node = &entry.value;
        let text = |key| field(node, key).and_then(Node::as_str);
        self.note_unused_keys(entry, kind);

        let output = entries(node, "Output")?.iter();
        let mut task = Task {
            kind,
            service: text("ServiceName")
                .or_else(|| text("StateMachineName"))
                .unwrap_or(&entry.key)
                .into(),
            method: text("ServiceMethod").unwrap_or_default().into(),
            input: entry.value.get("Input").map(crate::step_functions::canonical),
            expressions: entry.value.get("Input").map_or_default(super::inputs::expressions),
            arguments: entry.value.get("Input").map_or_default(super::inputs::arguments),
            output: output
                .map(|it| (it.key.clone(), it.value.as_str().unwrap_or_default().into()))
                .collect(),
            ..Task::default()
        };

        for rule in items(node, "Catch")? {
            rule.require("Exceptions", "a rule of `Catch`")?;
            let next = self.resolve(rule.require("Next", "a rule of `Catch`")?, "Next")?;
            task.catch.push((self.classes(rule)?, next));
        }
        check_classes(entry, task.catch.iter().map(|(classes, _)| classes))?;

        // The engine keeps no record of a script, so it has no status and is never compensated.
        if kind == TaskType::Script {
            return Ok(Body::Task(task));
        }

        task.compensation = self.reference(node, "CompensateState")?;
        task.is_for_update = flag(node, "IsForUpdate") == Some(true);
        // `LoopTaskUtils` runs a task once if it has no collection.
        task.is_loop = field(node, "Loop").is_some_and(|it| field(it, "Collection").is_some());
        if task.is_loop {
            self.note(format!(
                "The `Loop` of {} is checked with 2 items, one after the other",
                quoted(&entry.key)
            ));
        }

        if kind != TaskType::Async {
            task.status = self.status(node, kind)?;
        }

        // Only `SpringBeanServiceInvoker` retries.
        if kind == TaskType::SubMachine {
            self.note(format!(
                "{} is checked as one step: check the state machine that it calls too",
                quoted(&entry.key)
            ));
        } else {
            task.retry = items(node, "Retry")?
                .iter()
                .map(|it| self.retrier(it))
                .collect::<Result<_, _>>()?;
        }
        check_classes(entry, task.retry.iter().map(|(classes, _)| classes))?;
        Ok(Body::Task(task))
    }

    fn retrier(&mut self, rule: &Node) -> Result<(Vec<String>, u8), Error> {
        let limit = rule.require("MaxAttempts", "a rule of `Retry`")?;
        let limit =
            limit.as_u64().ok_or_else(|| limit.expected("`MaxAttempts`", "a whole number"))?;
        // A larger limit is clamped like any other above the maximum.
        let retries = u8::try_from(limit).unwrap_or(u8::MAX);
        if retries > MAX_RETRIES {
            self.note(format!("More than {MAX_RETRIES} retries are checked as {MAX_RETRIES}"));
        }
        Ok((self.classes(rule)?, retries.min(MAX_RETRIES)))
    }

    fn classes(&mut self, rule: &Node) -> Result<Vec<String>, Error> {
        let class = |it: &Node| Ok(self.class(it.name("an exception class")?, it.line));
        items(rule, "Exceptions")?.iter().map(class).collect()
    }

    fn class(&mut self, name: &str, line: u32) -> String {
        if !name.contains('.') {
            self.note(format!(
                "{} on line {line} has no package, so it matches no class of the JDK",
                quoted(name)
            ));
        } else if !failures::is_known(name) {
            self.note(
                "Your own exception classes are assumed to extend `RuntimeException`, \
                and not one another"
                    .into(),
            );
        }
        name.into()
    }

    fn status(&mut self, node: &Node, kind: TaskType) -> Result<Vec<(Test, Status)>, Error> {
        let mut map = Vec::new();
        for entry in entries(node, "Status")? {
            let status = match entry.value.as_str() {
                Some("SU") => Status::Succeeded,
                Some("FA") => Status::Failed,
                Some("UN") => Status::Unknown,
                _ => return Err(entry.value.expected("a status", "`SU`, `FA` or `UN`")),
            };
            let class = entry.key.strip_circumfix("$Exception{", '}');
            let test = match class.or_else(|| entry.key.strip_prefix("$Exception.")) {
                // `ExceptionMatchExpression` throws after every call if it cannot load the class.
                Some(class) if !class.contains('.') => {
                    return Err(entry.error(format!(
                        "Seata cannot load the class {}: write its package too, as in `{}`",
                        quoted(class),
                        failures::THROWABLE
                    )));
                }
                Some(class) => Test::Exception(self.class(class, entry.line)),
                None => Test::Result(Condition::parse(&entry.key)),
            };
            map.push((test, status));
        }

        let tests_result = map.iter().any(|(test, _)| matches!(test, Test::Result(_)));
        if tests_result {
            self.note(
                "A `Status` with an entry for a failed result is assumed to cover every result"
                    .into(),
            );
        }

        let can_succeed = map.iter().any(|it| matches!(it, (Test::Result(_), Status::Succeeded)));
        if kind == TaskType::SubMachine && !tests_result {
            // The called machine's own status applies. The test for null keeps an exception from
            // reaching the index.
            for (name, status) in
                [("SU", Status::Succeeded), ("FA", Status::Failed), ("UN", Status::Unknown)]
            {
                let condition =
                    Condition::parse(&format!("#root != null && [{SUB_STATUS}] == '{name}'"));
                map.push((Test::Result(condition), status));
            }
        } else if let Some(status) = node.get("Status")
            && !map.is_empty()
            && !can_succeed
        {
            return Err(status.error(
                "`Status` maps no result to `SU`, so the task can never succeed: \
                 add a last entry such as `\"true\": \"SU\"`",
            ));
        }
        Ok(map)
    }
}
