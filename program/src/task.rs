//! The programming tasks of the course, which are defined by the files in `tasks/`.

mod checklist;
mod course_files;
mod early_timeouts;
mod markers;
mod method;
mod specification;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use coordinator_engine::scenario::Draft;
use coordinator_input::{Kind, SeparatorError, unix_line_ends};
use coordinator_protocols::protocol::ProtocolFamily;
use serde::{Deserialize, Serialize, de::IgnoredAny};

use crate::{Error, Language};
pub use checklist::{Checklist, RuleLine};
pub(crate) use method::{Method, Runs};
pub(crate) use specification::checklist_of;

/// The path and text of the files in `tasks/`.
static FILES: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/tasks.rs"));

static TASKS: LazyLock<Vec<Task>> = LazyLock::new(|| {
    let files = with_extension("toml");
    let parse = |text| {
        let task: Task = toml::from_str(text).expect("a test parses every task");
        let specification =
            specification::markdown(task.number).expect("a test reads every specification");
        Task { specification, ..task }
    };
    let mut tasks: Vec<Task> = files.map(|(_, text)| parse(text)).collect();
    tasks.sort_by_key(|task| task.number);
    tasks
});

/// The file name and text of every starter and model answer.
static SOURCES: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
    let expand = |(name, text)| markers::expand(name, text).expect("a test expands every source");
    ["py", "mjs", "rs"].into_iter().flat_map(with_extension).flat_map(expand).collect()
});

/// Returns the name and text of each file in `tasks/` that has this extension.
fn with_extension(extension: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let files = FILES.iter().copied().filter(|(path, _)| !path.contains('/'));
    files.filter(move |(name, _)| name.rsplit('.').next() == Some(extension))
}

/// A specification, and the checks that a program must pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// The task's number in the course.
    pub number: u8,
    /// The name of the lesson's page.
    pub page: String,
    /// The title of the exercise.
    pub title: String,
    /// The judge that a solution must declare: `commit`, `saga` or `store`. Any judge is accepted
    /// by default.
    pub judge: Option<String>,
    /// The name of the starter, which a marked source in `tasks/` declares.
    pub starter: String,
    /// The name of the model answer, which a marked source in `tasks/` declares.
    pub answer: String,
    /// The task whose solution a learner can start from.
    pub continues: Option<u8>,
    /// The task whose solution the [baseline](TaskCheck::baseline) checks apply to.
    pub baseline: Option<u8>,
    /// The specification, in Markdown. In the course's tasks, it is generated from the
    /// [checklist](Self::checklist): the first paragraph is the goal, and the only heading starts
    /// the API reference.
    #[serde(default)]
    pub specification: String,
    /// The checks, in the order in which they run.
    pub checks: Vec<TaskCheck>,
    /// The hints for failed checks.
    #[serde(default)]
    pub hints: Vec<Hint>,
    /// Plausible mistakes, which tests apply to the model answer.
    #[serde(default)]
    pub wrong: Vec<WrongAnswer>,
}

/// A search, or a count of the costs of a run without faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskCheck {
    /// A short id.
    pub name: String,
    /// The requirement, as shown to the learner.
    pub say: String,
    /// The search settings, in the format of Check's URL. A check without them counts costs. The
    /// check is exhaustive unless they include `random=RUNS`, or `with=` and interventions
    /// separated by semicolons. `silence` alone requires that messages stop, and `rules=TASK` alone
    /// applies the rules of a task of the course to each handler. `large` makes an exhaustive check
    /// start its reductions early.
    pub query: Option<String>,
    /// Whether a run must reach the goal. Otherwise, none may.
    #[serde(default)]
    pub finds: bool,
    /// The numbers of participants to check.
    #[serde(default = "two")]
    pub participants: Vec<u8>,
    /// Whether the check applies to the program that the learner's is compared with: an earlier
    /// solution, or else the built-in two-phase commit.
    #[serde(default)]
    pub baseline: bool,
    /// The transactions of a key-value store.
    pub script: Option<String>,
    /// The maximum number of messages in a run without faults.
    pub max_messages: Option<u32>,
    /// The maximum number of forced writes in a run without faults.
    pub max_forced_writes: Option<u32>,
}

fn two() -> Vec<u8> {
    vec![2]
}

/// Advice for one kind of failure, in increasing detail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hint {
    /// The name of the failed check, or the [cause](crate::CheckOutcome::because) of its failure.
    pub when: String,
    /// The role that must crash first in the counterexample. `None` matches any run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub crashed: Option<String>,
    /// A leading question.
    pub nudge: Option<String>,
    /// A hint about where to look.
    pub point: Option<String>,
    /// The action to take.
    pub act: Option<String>,
}

/// Edits that introduce a mistake into the model answer, and the failure that they cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WrongAnswer {
    /// A description of the mistake.
    pub why: String,
    /// The name of the check that fails.
    pub check: String,
    /// The [cause](crate::CheckOutcome::because) of the failure.
    pub because: String,
    /// Each text to replace in the Python answer, with its replacement.
    pub python: Vec<(String, String)>,
    /// Each text to replace in the JavaScript answer, with its replacement.
    pub javascript: Vec<(String, String)>,
}

impl Task {
    /// Returns the tasks of the course, in order.
    pub fn all() -> &'static [Self] {
        &TASKS
    }

    /// Returns a task of the course.
    ///
    /// # Errors
    /// If no task has this number.
    pub fn numbered(number: u8) -> Result<&'static Self, Error> {
        Self::all().iter().find(|task| task.number == number).ok_or_else(|| {
            Error(format!("There is no task {number}; the tasks are 1 to {}.", Self::all().len()))
        })
    }

    /// Parses a task file.
    ///
    /// A file without a `specification` gets that of the course's task which its check `rules=N`
    /// names. An unedited copy of a course's file from 0.1.10 or later gives the current version
    /// of that task.
    ///
    /// # Errors
    /// If the text is not a task, the task checks nothing, or it has neither a `specification` nor
    /// a check of rules.
    pub fn parse(text: &str) -> Result<Self, Error> {
        #[derive(Deserialize)]
        struct Stated {
            specification: Option<IgnoredAny>,
        }

        let text = &*unix_line_ends(text);
        // TOML writes its strings and comments as Python does.
        let syntax = Kind::Code(coordinator_input::Language::Python);
        if let Some(error) = SeparatorError::of(text, syntax) {
            return Err(Error(format!("Line {} of the task: {error}", error.line)));
        }

        let located = |error: toml::de::Error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            Error(format!("Line {} of the task: {}", before.split('\n').count(), error.message()))
        };
        let mut task: Self = toml::from_str(text).map_err(located)?;
        if course_files::is_unedited(text) {
            return Self::numbered(task.number).cloned();
        }

        if toml::from_str::<Stated>(text).map_err(located)?.specification.is_none() {
            // An invalid check of rules would otherwise be reported as a missing one.
            task.checks.iter().try_for_each(|check| check.method().map(drop))?;
            let why = "A task needs a `specification`, or a check with the query `rules=N`, which \
                       takes that of the course's task N.";
            let (number, _) = task.rules_check().ok_or_else(|| Error(why.into()))?;
            task.specification.clone_from(&Self::numbered(number)?.specification);
        }

        if task.checks.iter().all(|it| it.baseline) {
            return Err(Error("A task needs at least one check without `baseline`.".into()));
        }
        if let Some(TaskCheck { name, .. }) =
            task.checks.iter().find(|it| it.participants.is_empty())
        {
            return Err(Error(format!(
                "The check `{name}` needs at least one number in `participants`."
            )));
        }
        if task.judge.is_some() && task.judge().is_none() {
            return Err(Error("The task's `judge` must be `commit`, `saga` or `store`.".into()));
        }

        Ok(task)
    }

    /// Returns the goal, context and lines of the specification, if a task of the course has the
    /// same specification.
    pub fn checklist(&self) -> Option<Checklist> {
        let original = Self::all().iter().find(|it| it.specification == self.specification)?;
        checklist_of(original.number).cloned()
    }

    /// Returns this task of the course with its slower checks added, which have much wider bounds.
    ///
    /// # Errors
    /// If the task is not one of the course.
    pub fn thorough(&self) -> Result<Self, Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct More {
            checks: Vec<TaskCheck>,
        }

        let path = format!("thorough/{:02}.toml", self.number);
        if Self::all().contains(self)
            && let Some((_, text)) = FILES.iter().find(|(name, _)| *name == path)
            && let Ok(More { checks }) = toml::from_str(text)
        {
            Ok(Self { checks: [self.checks.clone(), checks].concat(), ..self.clone() })
        } else {
            Err(Error("Only the tasks of the course have thorough checks.".into()))
        }
    }

    /// Returns an error if a program has another judge than this task requires.
    pub(crate) fn accepts(&self, draft: &Draft) -> Result<(), Error> {
        match self.judge() {
            Some((judge, family)) if draft.info().family != family => {
                Err(Error(format!("This task needs a program that declares `judge` as `{judge}`.")))
            }
            _ => Ok(()),
        }
    }

    /// Returns the name and the protocol family of the required judge.
    pub(crate) fn judge(&self) -> Option<(&str, ProtocolFamily)> {
        let name = self.judge.as_deref()?;
        let family = match name {
            "commit" => ProtocolFamily::AtomicCommit,
            "saga" => ProtocolFamily::Saga,
            "store" => ProtocolFamily::Transactions,
            _ => return None,
        };
        Some((name, family))
    }

    /// Returns the source of the starter. It is empty unless the language
    /// [has tasks](Language::has_tasks).
    pub fn starter(&self, language: Language) -> &'static str {
        file(&self.starter, language)
    }

    /// Returns the source of the model answer. It is empty unless the language
    /// [has tasks](Language::has_tasks).
    pub fn answer(&self, language: Language) -> &'static str {
        file(&self.answer, language)
    }
}

fn file(stem: &str, language: Language) -> &'static str {
    let file = format!("{stem}.{}", language.extension());
    SOURCES.iter().find(|(name, _)| *name == file).map_or("", |(_, text)| text)
}
