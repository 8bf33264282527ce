//! Assumptions about the roles of tasks, and the file that stores them.

mod accepted;
mod answers;

use std::{
    collections::BTreeMap,
    fmt::{self, Write},
};

pub use accepted::Acceptance;
pub(crate) use accepted::MAX_ACCEPTED;
use serde::{Deserialize, Serialize};

use crate::{
    Error, encoding,
    error::quoted,
    yaml::{self, Entry, Node},
};

/// The part that a task plays in a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TaskRole {
    /// Has an effect that must be undone unless the saga completes.
    Step,
    /// A step that cannot be undone: once it has taken effect, the saga must complete.
    Pivot,
    /// A step without which the saga is still complete.
    Optional,
    /// Undoes steps.
    Compensation,
    /// Has no effect that needs undoing.
    NoEffect,
    /// Hands the saga over to a person.
    Handover,
}

impl TaskRole {
    /// Every role.
    pub const ALL: [Self; 6] = [
        Self::Step,
        Self::Pivot,
        Self::Optional,
        Self::Compensation,
        Self::NoEffect,
        Self::Handover,
    ];

    /// Returns the name in an assumptions file, such as `no-effect`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Step => "step",
            Self::Pivot => "pivot",
            Self::Optional => "optional",
            Self::Compensation => "compensation",
            Self::NoEffect => "no-effect",
            Self::Handover => "handover",
        }
    }

    /// Returns the role with this [id](Self::id).
    fn from_id(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|role| role.id() == id)
    }

    /// Returns whether the task has an effect that belongs to the saga.
    pub const fn is_step(self) -> bool {
        matches!(self, Self::Step | Self::Pivot | Self::Optional)
    }
}

/// The assumed role and properties of one task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assumption {
    /// The task's part in the saga.
    pub role: TaskRole,
    /// The names of the steps that a compensation undoes. Empty for any other role.
    pub undoes: Vec<String>,
    /// Whether a repeated request has no further effect, if that is known.
    pub idempotent: Option<bool>,
    /// The names of the errors that mean that the service has declined the request without an
    /// effect.
    pub refusals: Vec<String>,
    /// Whether the task can report a refusal as an ordinary result, which the choice after it
    /// tests.
    pub result_checked: bool,
}

impl From<TaskRole> for Assumption {
    fn from(role: TaskRole) -> Self {
        Self {
            role,
            undoes: Vec::new(),
            idempotent: None,
            refusals: Vec::new(),
            result_checked: false,
        }
    }
}

/// Describes the assumption for a person, as in `undoes ChargeCard; idempotent`.
impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { role, undoes, idempotent, refusals, result_checked } = self;
        let mut parts = vec![match &undoes[..] {
            [] => role.id().into(),
            steps => format!("undoes {}", steps.join(", ")),
        }];
        parts.extend(idempotent.map(|it| if it { "idempotent" } else { "not idempotent" }.into()));
        parts.extend(
            (!refusals.is_empty()).then(|| format!("refuses with {}", refusals.join(", "))),
        );
        parts.extend(result_checked.then(|| "result is checked".into()));
        f.pad(&parts.join("; "))
    }
}

/// An assumption and its origin.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredRow")]
pub struct AssumptionRow {
    /// The name of the task.
    pub task: String,
    /// The line of the task in the definition.
    pub line: u32,
    /// The assumption in force.
    pub assumption: Assumption,
    /// The evidence for the assumption.
    pub reason: String,
    /// Whether the importer inferred the assumption, rather than taking it from the user.
    pub is_inferred: bool,
    /// Whether the inference depends on an open question.
    #[serde(skip)]
    pub(crate) is_in_doubt: bool,
}

impl AssumptionRow {
    /// Returns whether the assumption is a guess that depends on an open question.
    pub fn is_uncertain(&self) -> bool {
        self.is_inferred && self.is_in_doubt
    }
}

/// An [`AssumptionRow`] as JSON has it. Only its reason says whether it is in doubt.
#[derive(Deserialize)]
struct StoredRow {
    task: String,
    line: u32,
    assumption: Assumption,
    reason: String,
    is_inferred: bool,
}

impl From<StoredRow> for AssumptionRow {
    fn from(StoredRow { task, line, assumption, reason, is_inferred }: StoredRow) -> Self {
        let is_in_doubt = encoding::is_uncertain(&reason);
        Self { task, line, assumption, reason, is_inferred, is_in_doubt }
    }
}

type ByMachine<T> = BTreeMap<String, BTreeMap<String, T>>;

/// The assumptions that a user has saved, by state machine and task, and the answers to questions.
/// They replace what would be inferred.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assumptions {
    pub(crate) accepted: BTreeMap<String, Vec<Acceptance>>,
    pub(crate) roles: ByMachine<Assumption>,
    pub(crate) answers: ByMachine<bool>,
    /// The text of each template that deploys the definition as an Express workflow, and its name
    /// there.
    #[serde(skip)]
    pub(crate) express_in: Vec<(String, String)>,
    /// Whether to import only the first reading, which is enough to learn the roles. This is never
    /// saved.
    pub(crate) skips_alternatives: bool,
}

impl Assumptions {
    /// The text to append to a definition's file name to get the name of its assumptions file.
    pub const SUFFIX: &str = ".assumptions.yaml";

    /// Assumes that the state machine named `machine` in the text `template` deploys the definition
    /// as an Express workflow. A check then applies the time limits of that type and of the
    /// template's functions. This is never saved.
    pub fn deploy_as_express(&mut self, template: &str, machine: &str) {
        // A second deployment makes the functions' timeouts unknown, so a third changes nothing.
        if self.express_in.len() < 2 {
            self.express_in.push((template.into(), machine.into()));
        }
    }

    /// Returns whether there are no assumptions.
    pub fn is_empty(&self) -> bool {
        self.roles.values().all(BTreeMap::is_empty)
            && self.answers.is_empty()
            && self.accepted.is_empty()
    }

    /// Returns the assumption about a task.
    pub fn get(&self, machine: &str, task: &str) -> Option<&Assumption> {
        self.roles.get(machine)?.get(task)
    }

    /// Adds or replaces the assumption about a task.
    pub fn set(&mut self, machine: &str, task: &str, assumption: Assumption) {
        self.roles.entry(machine.into()).or_default().insert(task.into(), assumption);
    }

    /// Parses an assumptions file.
    ///
    /// # Errors
    /// If the text is not a valid assumptions file. The position refers to that text.
    pub fn parse(source: &str) -> Result<Self, Error> {
        let (root, subject) = (yaml::parse_one(source)?, "an assumptions file");
        root.check_keys(subject, &["version", "machines", "answers", "accepted"])?;
        check_version(root.require("version", subject)?)?;

        let mut all = Self::default();
        if let Some(accepted) = root.get("accepted") {
            all.parse_accepted(accepted)?;
        }

        if let Some(answers) = root.get("answers") {
            all.parse_answers(answers)?;
        }

        let machines = root.get("machines").map_or(Ok(&[][..]), |it| entries(it, "`machines`"))?;
        for machine in machines {
            for task in entries(&machine.value, &quoted(&machine.key))? {
                all.set(&machine.key, &task.key, assumption(task)?);
            }
        }
        Ok(all)
    }

    /// Formats the assumptions as a file that [`Self::parse`] reads.
    pub fn to_yaml(&self) -> String {
        self.roles_to_yaml() + &self.answers_to_yaml(&[]) + &self.accepted_to_yaml()
    }

    fn roles_to_yaml(&self) -> String {
        let roles = TaskRole::ALL.map(TaskRole::id).join(", ");
        let mut text = format!(
            "# What `coordinator saga check` assumes about each task. Unlisted tasks are inferred.\n\
             # Roles: {roles}.\nversion: 1\nmachines:\n"
        );

        for (machine, tasks) in &self.roles {
            _ = writeln!(text, "{}", key("  ", machine));
            for (task, Assumption { role, undoes, idempotent, refusals, result_checked }) in tasks {
                _ = write!(text, "{} {{ role: {}", key("    ", task), role.id());
                if *role == TaskRole::Compensation {
                    _ = write!(text, ", undoes: {}", list(undoes));
                }
                if let Some(idempotent) = idempotent {
                    _ = write!(text, ", idempotent: {idempotent}");
                }
                if !refusals.is_empty() {
                    _ = write!(text, ", refusals: {}", list(refusals));
                }
                if *result_checked {
                    text.push_str(", result-checked: true");
                }
                text.push_str(" }\n");
            }
        }
        text
    }
}

fn entries<'a>(node: &'a Node, subject: &str) -> Result<&'a [Entry], Error> {
    if node.is_null() { Ok(&[]) } else { node.mapping(subject) }
}

fn assumption(task: &Entry) -> Result<Assumption, Error> {
    let (node, subject) = (&task.value, quoted(&task.key));
    let role = if node.as_mapping().is_some() {
        node.check_keys(&subject, &["role", "undoes", "idempotent", "refusals", "result-checked"])?;
        node.require("role", &subject)?
    } else {
        node
    };

    let roles = format!("one of `{}`", TaskRole::ALL.map(TaskRole::id).join("`, `"));
    let known = role.as_str().and_then(TaskRole::from_id);
    let role = known.ok_or_else(|| role.expected(&format!("the role of {subject}"), &roles))?;

    let steps = node.get("undoes").map_or_default(Node::one_or_many).iter();
    let undoes = steps.map(|it| it.name("`undoes`").map(String::from));
    let undoes: Vec<String> = undoes.collect::<Result<_, _>>()?;
    if undoes.is_empty() == (role == TaskRole::Compensation) {
        return Err(task.error(if undoes.is_empty() {
            format!("{subject} is a compensation, so it needs `undoes` with the names of its steps")
        } else {
            format!("{subject} has `undoes`, so its role must be `compensation`")
        }));
    }

    let idempotent = node.get("idempotent").map(|it| it.boolean("`idempotent`")).transpose()?;
    let errors = node.get("refusals").map_or_default(Node::one_or_many).iter();
    let refusals = errors.map(|it| it.name("`refusals`").map(String::from));
    let refusals = refusals.collect::<Result<_, _>>()?;
    let result_checked =
        node.get("result-checked").map_or(Ok(false), |it| it.boolean("`result-checked`"))?;

    Ok(Assumption { role, undoes, idempotent, refusals, result_checked })
}

/// Formats a name as a YAML key with its colon. A key above YAML's limit for implicit keys needs
/// the explicit form.
fn key(indent: &str, name: &str) -> String {
    const MAX_IMPLICIT_KEY: usize = 1_024;
    let name = scalar(name);
    if name.len() < MAX_IMPLICIT_KEY {
        format!("{indent}{name}:")
    } else {
        format!("{indent}? {name}\n{indent}:")
    }
}

/// Formats names as a YAML list on one line.
pub(crate) fn list(names: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let names: Vec<String> = names.into_iter().map(|it| scalar(it.as_ref())).collect();
    format!("[{}]", names.join(", "))
}

/// Formats a name as YAML, in quotes unless it is a simple word.
pub(crate) fn scalar(name: &str) -> String {
    let is_word = name.starts_with(char::is_alphabetic)
        && name.chars().all(|it| it.is_alphanumeric() || "_-.".contains(it))
        && !["null", "true", "false"].contains(&&*name.to_lowercase());
    if is_word { name.into() } else { serde_json::Value::from(name).to_string() }
}

/// Checks the `version` of a saga file or an assumptions file.
pub(crate) fn check_version(version: &Node) -> Result<(), Error> {
    match version.as_u64() {
        Some(1) => Ok(()),
        Some(newer @ 2..) => Err(version.error(format!(
            "the file has version {newer}, but this release reads version 1: upgrade Coordinator"
        ))),
        _ => Err(version.expected("`version`", "`1`")),
    }
}
