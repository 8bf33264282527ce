//! Validates a definition, and resolves the names of its states.

use std::collections::BTreeMap;

use coordinator_workflow::Workflow;

use super::{
    fields::{self, check_keys, list, literal, number},
    specification::require_known_language,
    syntax::{Body, Catcher, Choice, Deadline, Map, Origin, State, StateMachine},
};
use crate::{
    Error,
    error::{quoted, suggestion},
    yaml::{Entry, Node},
};

/// The maximum length of a state's name. AWS allows 80 characters, but a placeholder can be longer
/// than its value.
const MAX_NAME: usize = 200;
/// The maximum number of error names in the rules of one state.
const MAX_ERRORS: usize = 100;

const BRANCH_KEYS: &str = "StartAt States Comment QueryLanguage";
const COMMON_KEYS: &str = "Type Comment QueryLanguage";
/// The keys that only move data. They cannot affect the control flow, so any state may have them.
const DATA_KEYS: &str =
    "InputPath OutputPath Output Assign Parameters Arguments Result ResultPath ResultSelector";
const WORK_KEYS: &str = "Next End Retry Catch";
const TASK_KEYS: &str =
    "Resource Credentials TimeoutSeconds TimeoutSecondsPath HeartbeatSeconds HeartbeatSecondsPath";
const MAP_KEYS: &str = "ItemProcessor Iterator Items ItemsPath ItemSelector ItemReader ItemBatcher \
    ResultWriter Label MaxConcurrency MaxConcurrencyPath ToleratedFailureCount \
    ToleratedFailureCountPath ToleratedFailurePercentage ToleratedFailurePercentagePath";
/// Each type of state, and its keys in addition to the common ones.
const TYPES: [(&str, &[&str]); 8] = [
    ("Task", &[WORK_KEYS, TASK_KEYS]),
    ("Parallel", &[WORK_KEYS, "Branches"]),
    ("Map", &[WORK_KEYS, MAP_KEYS]),
    ("Choice", &["Choices Default"]),
    ("Pass", &["Next End"]),
    ("Wait", &["Next End Seconds SecondsPath Timestamp TimestampPath"]),
    ("Succeed", &[]),
    ("Fail", &["Error ErrorPath Cause CausePath"]),
];

/// Parses a definition, and adds the readings that a verdict depends on to `notes`. Also returns
/// the source of each state.
pub(super) fn state_machine<'a>(
    root: &'a Node,
    notes: &mut Vec<String>,
) -> Result<(StateMachine, Vec<&'a Node>), Error> {
    let mut parser = Parser { entries: Vec::new(), ids: BTreeMap::new(), branches: 0, notes };
    check_keys(root, "the definition", &[BRANCH_KEYS, "TimeoutSeconds Version"])?;
    let start = parser.declare(root, "the definition", None)?;

    let mut states = Vec::new();
    // Parsing a state declares the states inside it.
    while states.len() < parser.entries.len() {
        states.push(parser.state(states.len())?);
    }
    let sources = parser.entries.iter().map(|it| &it.entry.value).collect();

    let mut deadline = None;
    if let Some((seconds, entry)) =
        number(root, "TimeoutSeconds")?.zip(root.entry("TimeoutSeconds"))
    {
        deadline = Some(Deadline { line: entry.line, seconds });
    }

    let machine = StateMachine { states, start, deadline };
    let reached = machine.reach([start], |_, it| it.onward().chain(it.handlers()).collect());
    if let Some((_, state)) =
        machine.states.iter().enumerate().find(|(id, _)| !reached.contains(id))
    {
        let name = quoted(&state.name);
        let message = format!("no state leads to {name}: add a transition to it, or remove it");
        return Err(Error::new(state.line, 0, message));
    }
    Ok((machine, sources))
}

/// A state that has an index.
#[derive(Clone, Copy)]
struct Declared<'a> {
    entry: &'a Entry,
    parent: Option<usize>,
    /// The number of its `States` field. A transition cannot leave that field.
    branch: usize,
}

struct Parser<'a, 'b> {
    entries: Vec<Declared<'a>>,
    ids: BTreeMap<&'a str, usize>,
    branches: usize,
    notes: &'b mut Vec<String>,
}

impl<'a> Parser<'a, '_> {
    /// Gives indices to the states of a branch, and returns its first state.
    fn declare(
        &mut self,
        node: &'a Node,
        subject: &str,
        parent: Option<usize>,
    ) -> Result<usize, Error> {
        require_known_language(node)?;
        self.branches += 1;
        for entry in literal(node.require("States", subject)?, "`States`")?.mapping("`States`")? {
            if let Some(first) = self.ids.insert(&entry.key, self.entries.len()) {
                let (name, line) = (quoted(&entry.key), self.entries[first].entry.line);
                return Err(entry.error(format!(
                    "the state on line {line} is also named {name}: names must be unique in the whole state machine"
                )));
            }
            if entry.key.chars().count() > MAX_NAME {
                return Err(entry.error(format!(
                    "the name of a state has more than {MAX_NAME} characters: shorten it"
                )));
            }
            if self.entries.len() >= Workflow::MAX_STATES {
                let limit = Workflow::MAX_STATES;
                return Err(entry.error(format!(
                    "the definition has more than {limit} states: check a part of it"
                )));
            }
            require_known_language(&entry.value)?;
            self.entries.push(Declared { entry, parent, branch: self.branches });
        }
        self.target(node.require("StartAt", subject)?, "`StartAt`", self.branches)
    }

    fn branch(
        &mut self,
        node: &'a Node,
        subject: &str,
        keys: &str,
        parent: usize,
    ) -> Result<usize, Error> {
        check_keys(literal(node, subject)?, subject, &[BRANCH_KEYS, keys])?;
        self.declare(node, subject, Some(parent))
    }

    fn target(&self, node: &Node, subject: &str, branch: usize) -> Result<usize, Error> {
        let known = match node.as_str() {
            Some(name) if node.tag.is_none() => self.ids.get(name),
            _ => None,
        };
        if let Some(id) = known.filter(|id| self.entries[**id].branch == branch) {
            return Ok(*id);
        }

        let name = literal(node, subject)?.name(subject)?;
        let problem = if known.is_some() {
            "is in another branch: a transition cannot enter or leave a Parallel or Map state"
                .into()
        } else {
            let siblings = self.entries.iter().filter(|it| it.branch == branch);
            format!("is not a state here{}", suggestion(name, siblings.map(|it| &*it.entry.key)))
        };
        Err(node.error(format!("{subject} names {}, which {problem}", quoted(name))))
    }

    fn state(&mut self, id: usize) -> Result<State, Error> {
        let Declared { entry, parent, branch } = self.entries[id];
        let subject = format!("the state {}", quoted(&entry.key));
        let node = literal(&entry.value, &subject)?;
        let kind = literal(node.require("Type", &subject)?, "`Type`")?;
        let Some((kind, keys)) = TYPES.into_iter().find(|(name, _)| kind.as_str() == Some(*name))
        else {
            let types = TYPES.map(|(name, _)| name).join("`, `");
            return Err(kind.expected("`Type`", &format!("one of `{types}`")));
        };

        let subject = format!("the {kind} state {}", quoted(&entry.key));
        check_keys(node, &subject, &[keys, &[COMMON_KEYS, DATA_KEYS]].concat())?;
        for key in ["Retry", "Catch", "Choices", "Branches"] {
            if list(node, key)?.len() >= Workflow::MAX_RULES {
                return Err(
                    entry.error(format!("{subject} has too many items in `{key}`: split it"))
                );
            }
        }

        let next = node.get("Next").map(|it| self.target(it, "`Next`", branch)).transpose()?;
        let end = node.get("End").map(|it| literal(it, "`End`")?.boolean("`End`")).transpose()?;
        if !["Choice", "Succeed", "Fail"].contains(&kind) && next.is_some() == (end == Some(true)) {
            return Err(
                entry.error(format!("{subject} needs exactly one of `Next` and `End: true`"))
            );
        }

        let body = match kind {
            "Task" => Body::Task(fields::task(node, &entry.key)?),
            "Parallel" => self.parallel(node, &subject, id)?,
            "Map" => self.map(node, &subject, id)?,
            "Choice" => self.choice(entry, branch)?,
            "Wait" => Body::Pass { seconds: number(node, "Seconds")?.unwrap_or(f64::INFINITY) },
            "Fail" => Body::Fail(fields::error_name(node)?, fields::error_output(node)),
            _ => Body::Pass { seconds: 0.0 },
        };

        let (retry, catch) = (fields::retriers(node, self.notes)?, self.catchers(node, branch)?);
        let lists = retry.iter().map(|it| &it.errors).chain(catch.iter().map(|it| &it.errors));
        if lists.map(Vec::len).sum::<usize>() > MAX_ERRORS {
            return Err(entry
                .error(format!("{subject} names more than {MAX_ERRORS} errors: use a wildcard")));
        }

        let (name, line, origin) = (entry.key.clone(), entry.line, Origin::Source);
        Ok(State {
            losses: Vec::new(),
            missing: Vec::new(),
            name,
            line,
            parent,
            body,
            next,
            retry,
            catch,
            origin,
            writes: fields::writes(node),
        })
    }

    fn catchers(&self, state: &Node, branch: usize) -> Result<Vec<Catcher>, Error> {
        let (rules, subject) = (list(state, "Catch")?, "a catcher");
        let catcher = |(index, rule): (usize, &Node)| {
            let keys = "ErrorEquals Next ResultPath Output Assign Comment";
            check_keys(literal(rule, subject)?, subject, &[keys])?;
            Ok(Catcher {
                errors: fields::error_names(rule, subject, index + 1 == rules.len())?,
                next: self.target(rule.require("Next", subject)?, "`Next`", branch)?,
                replaces_input: rule.get("Output").is_none()
                    && rule.get("ResultPath").is_none_or(|it| it.as_str() == Some("$")),
            })
        };
        rules.iter().enumerate().map(catcher).collect()
    }

    fn parallel(&mut self, node: &'a Node, subject: &str, id: usize) -> Result<Body, Error> {
        let branches = list(node, "Branches")?;
        if branches.is_empty() {
            return Err(node.error(format!("{subject} needs at least one branch in `Branches`")));
        }
        let branches = branches.iter().map(|it| self.branch(it, "a branch", "", id));
        Ok(Body::Parallel { branches: branches.collect::<Result<_, _>>()? })
    }

    fn map(&mut self, node: &'a Node, subject: &str, id: usize) -> Result<Body, Error> {
        let ((Some(processor), None) | (None, Some(processor))) =
            (node.get("ItemProcessor"), node.get("Iterator"))
        else {
            return Err(node
                .error(format!("{subject} needs exactly one of `ItemProcessor` and `Iterator`")));
        };

        if let Some(config) = processor.get("ProcessorConfig") {
            let name = "`ProcessorConfig`";
            check_keys(literal(config, name)?, name, &["Mode ExecutionType Comment"])?;
        }

        let execution = processor.get("ProcessorConfig").and_then(|it| it.get("ExecutionType"));
        Ok(Body::Map(Map {
            start: self.branch(processor, "an item processor", "ProcessorConfig", id)?,
            is_sequential: number(node, "MaxConcurrency")? == Some(1.0),
            tolerance: fields::tolerance(node, processor)?,
            may_be_express: execution.is_some_and(|it| it.as_str() != Some("STANDARD")),
            has_reader: node.get("ItemReader").is_some(),
            has_writer: node.get("ResultWriter").is_some(),
        }))
    }

    fn choice(&mut self, entry: &Entry, branch: usize) -> Result<Body, Error> {
        let (rules, name) = (list(&entry.value, "Choices")?, quoted(&entry.key));
        if rules.is_empty() {
            return Err(entry
                .error(format!("the Choice state {name} needs at least one rule in `Choices`")));
        }

        let (mut targets, mut inputs) = (Vec::new(), Vec::new());
        for rule in rules {
            let next = literal(rule, "a choice rule")?.require("Next", "a choice rule")?;
            targets.push(self.target(next, "`Next`", branch)?);
            let mut own = Vec::new();
            fields::inputs(rule, &mut own);
            inputs.push(own);
        }

        let default = entry.value.get("Default").map(|it| self.target(it, "`Default`", branch));
        let mut is_partial = default.is_none();
        targets.extend(default.transpose()?);
        if is_partial
            && rules.iter().any(|one| rules.iter().any(|it| fields::are_complementary(one, it)))
        {
            self.notes.push(format!(
                "{name} has no `Default`, but tests a condition and its opposite, so one rule is assumed to match"
            ));
            is_partial = false;
        }

        let compares_order = rules.iter().any(fields::compares_order);
        Ok(Body::Choice(Choice { targets, is_partial, inputs, compares_order }))
    }
}
