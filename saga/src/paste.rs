//! Declares a pasted function: proposes a role for each of its calls, and writes the program that
//! records it.
//!
//! A kit first runs the function against stand-ins, and describes it in a [`Survey`]. The user
//! corrects or confirms its [rows](Survey::rows). The [program](Survey::program) can pass only when
//! every row is confirmed.

mod doubts;
mod program;
mod proposal;
mod rows;

use serde::{Deserialize, Serialize};

use crate::{Acceptance, Error, names::Name};

/// The maximum number of calls, of endings and of refusals in a survey.
const MAX_ITEMS: usize = 250;

/// The functions of a pasted file, and the calls and endings of the chosen one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Survey {
    functions: Vec<Function>,
    function: Option<String>,
    /// The rewritten source, which only JavaScript and TypeScript have.
    prepared: Option<String>,
    calls: Vec<Call>,
    endings: Vec<Ending>,
    refusals: Vec<Refusal>,
}

/// A function that can be checked.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Function {
    /// The name, which includes the class of a method.
    pub name: String,
    /// The line of the definition.
    pub line: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
struct Call {
    name: String,
    line: u32,
    /// Whether a successful run without faults makes the call.
    forward: bool,
    /// The calls whose results it receives.
    takes: Vec<String>,
    /// Whether it looks like computation that cannot fail.
    local: bool,
    /// Whether the code awaits other calls, but not this one.
    unawaited: bool,
    /// The constant part of the path that an HTTP client requests.
    route: String,
    /// The whole path, with `*` for each unknown part, if all uses of the call request the same
    /// one.
    path: Option<String>,
    context: Option<Context>,
}

/// A fact about all uses of a call which suggests that it leaves nothing to undo.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Context {
    /// It sends a `SELECT` without `INTO` or a function call.
    Select,
    /// It is in a `finally` block.
    Finally,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
struct Ending {
    line: u32,
    /// Whether the result looks like a report of failure.
    failed: bool,
}

/// A test or a handler that may mean that a call was refused.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
struct Refusal {
    line: u32,
    call: String,
    likely: bool,
}

/// The user's decisions about a pasted file, which are saved with it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Roles {
    /// The function to check, if the file has several.
    pub function: Option<String>,
    /// The defects that do not fail the check.
    pub accepted: Vec<Acceptance>,
    answers: Vec<(Subject, Answer)>,
}

/// The topic of a row. It has no line number, so that its answer survives edits elsewhere.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Subject {
    Call(String),
    /// The intended differences between a compensation and its step.
    Differences(String),
    Ending(Place),
    Refusal(Place),
}

/// A line of the source, by its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Place {
    text: String,
    /// The numbers of equal lines before and after it. If either changes, this may be another line.
    equals: (usize, usize),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Answer {
    Step,
    Optional,
    NoEffect,
    Handover,
    Local,
    Undoes(Vec<String>),
    Intended { other_amount: bool, after_refusal: bool },
    Success,
    Failure,
    Refused,
    MaybeApplied,
}

/// A call or a line whose meaning the user chooses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name of the call, or the text of the line.
    pub label: String,
    /// The line in the source.
    pub line: u32,
    /// The possible meanings.
    pub options: Vec<String>,
    /// The index of the chosen or proposed option.
    pub selected: usize,
    /// Whether the user has chosen or confirmed it.
    pub is_confirmed: bool,
    /// Whether it is a proposal with weak evidence.
    pub is_doubtful: bool,
    /// Whether the proposal rarely needs a correction.
    pub is_minor: bool,
    /// The path that the call requests, such as `/orders/*/cancel`.
    pub path: Option<String>,
    /// Either `a SELECT` or `clean-up`, if the call is taken to leave nothing to undo because it
    /// looks like that.
    pub harmless_as: Option<&'static str>,
    subject: Subject,
    answers: Vec<Answer>,
}

impl Survey {
    /// Parses the JSON that a kit's `survey` returns. Each of its fields may be left out.
    ///
    /// | Field | Content |
    /// | --- | --- |
    /// | `functions` | The `name` and `line` of each function in the file |
    /// | `function` | The name of the surveyed function, or `null` if none is chosen |
    /// | `prepared` | The rewritten source of JavaScript or TypeScript. Python has none |
    /// | `calls` | The `name` and `line` of each call, the calls whose results it `takes`, whether a success without faults makes it (`forward`), whether it seems only to compute (`local`), whether async code does not await it (`unawaited`), the `route` and the displayed `path` of an HTTP request, and its `context`, which is `select` or `finally` |
    /// | `endings` | Each `line` that returns, and whether its result seems to say that the saga `failed` |
    /// | `refusals` | Each `line` that may detect the refusal of a `call`, and whether that is `likely` |
    ///
    /// # Errors
    /// If it is not a survey, or the function is too large.
    pub fn parse(json: &str) -> Result<Self, Error> {
        let invalid = |why| format!("the list of calls is not valid ({why}): reload the page");
        let survey: Self =
            serde_json::from_str(json).map_err(|it| Error::new(0, 0, invalid(it)))?;
        if survey.calls.len().max(survey.endings.len()).max(survey.refusals.len()) > MAX_ITEMS {
            let message = format!(
                "the function has more than {MAX_ITEMS} calls or branches: paste a part of it"
            );
            return Err(Error::new(0, 0, message));
        }
        Ok(survey)
    }

    /// Returns the functions of the file.
    pub fn functions(&self) -> &[Function] {
        &self.functions
    }

    /// Returns the name of the surveyed function, or `None` if the user has yet to choose one.
    pub fn function(&self) -> Option<&str> {
        self.function.as_deref()
    }
}

impl Roles {
    /// Chooses an option of a row. An index that is out of range changes nothing.
    pub fn choose(&mut self, row: &Row, option: usize) {
        let Some(answer) = row.answers.get(option) else { return };
        // A step has one compensation.
        let competes =
            |other: &Answer| other.undone().iter().any(|it| answer.undone().contains(it));
        self.answers.retain(|(subject, other)| *subject != row.subject && !competes(other));
        self.answers.insert(0, (row.subject.clone(), answer.clone()));
        self.answers.truncate(4 * MAX_ITEMS);
    }

    /// Confirms the selected option of each row.
    pub fn confirm(&mut self, rows: &[Row]) {
        for row in rows {
            self.choose(row, row.selected);
        }
    }

    fn answer(&self, subject: &Subject) -> Option<&Answer> {
        self.answers.iter().find(|it| it.0 == *subject).map(|it| &it.1)
    }
}

impl Answer {
    const fn is_step(&self) -> bool {
        matches!(self, Self::Step | Self::Optional)
    }

    fn undone(&self) -> &[String] {
        if let Self::Undoes(steps) = self { steps } else { &[] }
    }
}

impl Call {
    /// Returns the object and the method, such as `self.payments` and `charge`. A function has no
    /// object.
    fn parts(&self) -> (&str, &str) {
        self.name.rsplit_once('.').unwrap_or(("", &self.name))
    }

    fn commits(&self) -> bool {
        Name::new(self.parts().1).has("commit")
    }

    fn shares_object(&self, other: &Self) -> bool {
        let object = self.parts().0;
        !matches!(object, "" | "self" | "this") && object == other.parts().0
    }
}
