//! Checks the keys and values of a saga file.

use std::collections::BTreeMap;

use coordinator_workflow::{Scope, Workflow};

use super::{Call, Policy, Saga, Step, Stop};
use crate::{
    Error,
    error::{quoted, suggestion},
    yaml::{Entry, Node},
};

const SAGA_KEYS: &[&str] = &[
    "version",
    "name",
    "description",
    "defaults",
    "services",
    "steps",
    "compensate",
    "handover",
    "deadline",
    "cancellation",
    "$schema",
];
const POLICY_KEYS: &[&str] = &["timeout", "retries", "idempotent"];
pub(crate) const STEP_KEYS: &[&str] = &[
    "service",
    "after",
    "compensation",
    "timeout",
    "retries",
    "idempotent",
    "pivot",
    "effect",
    "description",
];
const COMPENSATION_KEYS: &[&str] = &["name", "timeout", "retries", "idempotent"];
const HANDOVER_KEYS: &[&str] = &["name", "service", "timeout", "retries", "idempotent"];

/// Keys of other workflow languages, and the keys that take their place.
const SYNONYMS: &[(&str, &[&str])] = &[
    ("after", &["needs", "depends", "dependson", "dependencies", "requires", "parallel", "next"]),
    ("compensation", &["undo", "rollback", "compensate", "compensatewith", "compensatedby"]),
    ("retries", &["retry", "attempts", "maxattempts", "maxretries"]),
    ("timeout", &["timeoutseconds"]),
    ("effect", &["readonly", "noeffect", "sideeffect"]),
    ("cancellation", &["cancel", "cancellable", "cancelable"]),
    ("deadline", &["timeout"]),
];

/// The policies that calls inherit.
struct Inherited<'a> {
    defaults: Policy,
    /// The declared services, or `None` if any name is allowed.
    services: Option<BTreeMap<&'a str, Policy>>,
}

pub(super) fn saga(root: &Node) -> Result<Saga<'_>, Error> {
    root.get("version").map(crate::assumptions::check_version).transpose()?;
    check_keys(root, "the saga file", SAGA_KEYS)?;
    if root.get("version").is_none() {
        return Err(root.error("the saga file needs a version: add the line `version: 1`"));
    }
    root.get("name").map(|it| it.name("`name`")).transpose()?;

    let inherited = Inherited::new(root)?;
    let scope = match root.get("compensate") {
        None => Scope::Started,
        Some(node) => {
            scope(node).ok_or_else(|| node.expected("`compensate`", "`started` or `completed`"))?
        }
    };
    let handover = root.get("handover").map(|node| {
        let name = call_name(node, "`handover`", HANDOVER_KEYS)?;
        let (service, policy) = inherited.service(node, "Operator")?;
        Ok::<_, Error>(Call { name, line: node.line, service, policy: policy.with(node)? })
    });

    let saga = Saga {
        steps: steps(root.require("steps", "the saga file")?, &inherited)?,
        handover: handover.transpose()?,
        deadline: root.entry("deadline").map_or(Ok(None), |it| deadline(it, scope))?,
        cancellation: root.entry("cancellation").map_or(Ok(None), |it| cancellation(it, scope))?,
        scope,
    };
    check_names(&saga)?;
    Ok(saga)
}

fn check_keys(node: &Node, subject: &str, keys: &[&str]) -> Result<(), Error> {
    let Some(entry) = node.mapping(subject)?.iter().find(|it| !keys.contains(&&*it.key)) else {
        return Ok(());
    };

    let word = entry.key.to_lowercase().replace(['_', '-'], "");
    let Some((key, _)) =
        SYNONYMS.iter().find(|(key, synonyms)| keys.contains(key) && synonyms.contains(&&*word))
    else {
        return node.check_keys(subject, keys);
    };
    Err(entry
        .error(format!("unknown key {} in {subject}; did you mean `{key}`?", quoted(&entry.key))))
}

fn check_names(saga: &Saga<'_>) -> Result<(), Error> {
    let mut lines = BTreeMap::new();
    for (index, call) in saga.calls().enumerate() {
        let message = if let Some(other) = lines.insert(call.name, call.line) {
            format!(
                "the name {} is also used on line {other}: each step and compensation needs its own, and a \
                 compensation is not listed under `steps`",
                quoted(call.name)
            )
        } else if index == Workflow::MAX_TASKS {
            format!("the saga has more than {index} steps and compensations: check a part of it")
        } else {
            continue;
        };
        return Err(Error::new(call.line, 0, message));
    }

    let mut pivots = saga.steps.iter().filter(|it| it.is_pivot).map(|it| &it.call);
    let (Some(first), Some(second)) = (pivots.next(), pivots.next()) else { return Ok(()) };
    let message = format!(
        "{} is already the pivot: mark only the first step that cannot be undone",
        quoted(first.name)
    );
    Err(Error::new(second.line, 0, message))
}

fn steps<'a>(node: &'a Node, inherited: &Inherited<'a>) -> Result<Vec<Step<'a>>, Error> {
    if node.as_sequence().is_some() {
        let example =
            "write each step as `ChargeCard:`, without a dash, and indent its keys below it";
        return Err(node.error(format!("`steps` must be a mapping, but is a list: {example}")));
    }
    if node.is_null() || node.mapping("`steps`")?.is_empty() {
        let example = "`ChargeCard: { compensation: RefundCard }`";
        return Err(
            node.error(format!("`steps` is empty: indent a step below it, such as {example}"))
        );
    }

    node.mapping("`steps`")?.iter().map(|entry| step(entry, inherited)).collect()
}

fn step<'a>(entry: &'a Entry, inherited: &Inherited<'a>) -> Result<Step<'a>, Error> {
    let (node, subject) = (&entry.value, format!("the step {}", quoted(&entry.key)));
    if STEP_KEYS.contains(&&*entry.key) && node.as_mapping().is_none() {
        let key = &entry.key;
        return Err(
            entry.error(format!("`{key}` is a key of a step: indent it below the step's name"))
        );
    }
    if !node.is_null() {
        check_keys(node, &subject, STEP_KEYS).map_err(|error| {
            let hint = "steps are not grouped: list each under `steps`, and give those that start together the same \
                        `after`, such as `after: []`";
            if entry.key.eq_ignore_ascii_case("parallel") { entry.error(hint) } else { error }
        })?;
    }

    let (service, shared) = inherited.service(node, &entry.key)?;
    let call = Call { name: &entry.key, line: entry.line, service, policy: shared.with(node)? };
    let compensation = node.get("compensation").map(|node| {
        let name = call_name(node, "`compensation`", COMPENSATION_KEYS)?;
        let policy = Policy { has_timeout: call.policy.has_timeout, ..shared }.with(node)?;
        Ok::<_, Error>(Call { name, line: node.line, service, policy })
    });

    let flag = |key: &str| node.get(key).map(|it| it.boolean(&quoted(key))).transpose();
    let step = Step {
        compensation: compensation.transpose()?,
        after: node.get("after"),
        is_pivot: flag("pivot")?.unwrap_or(false),
        has_effect: flag("effect")?.unwrap_or(true),
        call,
    };

    let problem = match (step.is_pivot, step.has_effect, step.compensation.is_some()) {
        (true, false, _) => "is the pivot, so it must have an effect: remove `pivot` or `effect`",
        (true, _, true) => "is the pivot, so it cannot be undone: remove `pivot` or `compensation`",
        (_, false, true) => "has no effect to undo: remove `effect` or `compensation`",
        _ => return Ok(step),
    };
    Err(entry.error(format!("{subject} {problem}")))
}

/// Returns the name of a call that is written as a name or as a mapping.
fn call_name<'a>(node: &'a Node, subject: &str, keys: &[&str]) -> Result<&'a str, Error> {
    let name = if node.as_mapping().is_some() {
        check_keys(node, subject, keys)?;
        node.require("name", subject)?.name("`name`")?
    } else {
        node.name(subject)?
    };

    // Read as a name, `compensation: none` would declare a compensation that does not exist.
    if crate::names::is_placeholder(name) {
        let name = quoted(name);
        return Err(node.error(format!(
            "{subject} must be a name, but is {name}: if there is none, remove the key"
        )));
    }
    Ok(name)
}

impl<'a> Inherited<'a> {
    fn new(root: &'a Node) -> Result<Self, Error> {
        let section = |base: Policy, node: &Node, subject: &str| {
            if !node.is_null() {
                check_keys(node, subject, POLICY_KEYS)?;
            }
            base.with(node)
        };
        let base = Policy { retries: Some(0), ..Policy::default() };
        let defaults =
            root.get("defaults").map_or(Ok(base), |it| section(base, it, "`defaults`"))?;

        let services = root.get("services").map(|node| {
            if let Some(names) = node.as_sequence() {
                return names.iter().map(|it| Ok((it.name("a service")?, defaults))).collect();
            }
            let service = |it: &'a Entry| {
                let subject = format!("the service {}", quoted(&it.key));
                Ok::<_, Error>((&*it.key, section(defaults, &it.value, &subject)?))
            };
            node.mapping("`services`")?.iter().map(service).collect()
        });
        Ok(Self { defaults, services: services.transpose()? })
    }

    /// Returns the service of a call, and its policy.
    fn service(&self, call: &'a Node, fallback: &'a str) -> Result<(&'a str, Policy), Error> {
        let Some(node) = call.get("service") else { return Ok((fallback, self.defaults)) };
        let name = node.name("`service`")?;
        let Some(services) = &self.services else { return Ok((name, self.defaults)) };
        services.get(name).map(|policy| (name, *policy)).ok_or_else(|| {
            let hint = suggestion(name, services.keys().copied());
            node.error(format!("{} is not listed under `services`{hint}", quoted(name)))
        })
    }
}

impl Policy {
    /// Overrides the settings that a node has.
    fn with(mut self, node: &Node) -> Result<Self, Error> {
        if let Some(retries) = node.get("retries") {
            self.retries = retries.as_u64();
            if self.retries.is_none() && retries.as_str() != Some("forever") {
                return Err(retries.expected("`retries`", "a whole number or `forever`"));
            }
        }
        if let Some(timeout) = node.get("timeout") {
            self.has_timeout = is_limited(timeout, "`timeout`")?;
        }
        if let Some(idempotent) = node.get("idempotent") {
            self.idempotent = Some(idempotent.boolean("`idempotent`")?);
        }
        Ok(self)
    }
}

/// Returns whether a node is a duration, as opposed to `none`.
fn is_limited(node: &Node, subject: &str) -> Result<bool, Error> {
    let text = node.as_str().unwrap_or_default();
    let unit = text.trim_start_matches(|it: char| it.is_ascii_digit() || it == '.');
    let is_positive = text[..text.len() - unit.len()].parse::<f64>().is_ok_and(|it| it > 0.0);
    let is_duration =
        is_positive && ["", "ms", "s", "m", "min", "h", "d"].contains(&unit.trim_start());

    if is_duration || text == "none" {
        return Ok(is_duration);
    }
    Err(node.expected(
        subject,
        "a positive duration such as `500ms`, `30s`, `5m`, `2h` or `1d`, or `none`",
    ))
}

fn scope(node: &Node) -> Option<Scope> {
    match node.as_str()? {
        "started" => Some(Scope::Started),
        "completed" => Some(Scope::Completed),
        _ => None,
    }
}

fn stop(entry: &Entry, inherited: Scope) -> Result<Stop, Error> {
    let scope = match entry.value.get("compensate") {
        None => Some(inherited),
        Some(node) if node.as_str() == Some("none") => None,
        Some(node) => {
            let choices = "`started`, `completed` or `none`";
            Some(scope(node).ok_or_else(|| node.expected("`compensate`", choices))?)
        }
    };
    Ok(Stop { line: entry.line, scope })
}

fn deadline(entry: &Entry, inherited: Scope) -> Result<Option<Stop>, Error> {
    let mut duration = &entry.value;
    if duration.as_mapping().is_some() {
        duration.check_keys("`deadline`", &["after", "compensate"])?;
        duration = duration.require("after", "`deadline`")?;
    }
    let stop = stop(entry, inherited)?;
    Ok(is_limited(duration, "`deadline`")?.then_some(stop))
}

fn cancellation(entry: &Entry, inherited: Scope) -> Result<Option<Stop>, Error> {
    if entry.value.as_mapping().is_some() {
        entry.value.check_keys("`cancellation`", &["compensate"])?;
    } else if !entry.value.boolean("`cancellation`")? {
        return Ok(None);
    }
    stop(entry, inherited).map(Some)
}
