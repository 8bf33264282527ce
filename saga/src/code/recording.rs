//! The recording format, which `docs/recording-format.md` specifies.

use std::fmt::Display;

use serde::Deserialize;

use super::CodeError;
use crate::{Error, error::printable};

/// The maximum size of a kit's output, in bytes.
pub const MAX_RECORDING: usize = 64 << 20;
/// The start of the line that holds a recording.
pub(crate) const PREFIX: &str = "{\"saga-code\":";
const MAX_NODES: usize = 200_000;
const MAX_DECLARED: usize = 1_000;
const MAX_NOTES: usize = 100;
const VERSION: u64 = 2;

/// The runs of a function, as a tree.
#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
#[expect(clippy::struct_excessive_bools, reason = "these are independent fields of the format")]
pub(super) struct Recording {
    #[serde(rename = "saga-code")]
    pub(super) version: u64,
    pub(super) kit: Kit,
    pub(super) name: String,
    pub(super) file: String,
    pub(super) line: u32,
    /// Whether the user has declared a test of success.
    #[serde(default)]
    pub(super) judged: bool,
    /// Whether the user has declared that no failure can reach the code.
    #[serde(default)]
    pub(super) infallible: bool,
    /// Whether everything that the source does not define was a stand-in.
    #[serde(default)]
    pub(super) pasted: bool,
    /// Whether the roles are only proposed.
    #[serde(default)]
    pub(super) unconfirmed: bool,
    /// The lines of the function that no run reached.
    #[serde(default)]
    pub(super) unreached: Vec<u32>,
    pub(super) declared: Vec<Declared>,
    pub(super) calls: Vec<Call>,
    pub(super) nodes: Vec<Node>,
    #[serde(default)]
    pub(super) notes: Vec<String>,
    #[serde(default)]
    pub(super) accepted: Vec<crate::Acceptance>,
    #[serde(default)]
    pub(super) problems: Vec<Problem>,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub(super) enum Kit {
    Python,
    JavaScript,
    Temporal,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct Declared {
    pub(super) name: String,
    pub(super) role: Role,
    pub(super) compensation: Option<String>,
    pub(super) fallback: Option<String>,
    #[serde(default)]
    pub(super) optional: bool,
    pub(super) idempotent: Option<bool>,
    pub(super) service: Option<String>,
    #[serde(default)]
    pub(super) line: u32,
    /// The step whose effect this call reports: result 0 if it is in effect, and result 1 if not.
    pub(super) looks_up: Option<String>,
    #[serde(default)]
    pub(super) intended: Vec<Intent>,
    /// Whether the declared errors replace the timeout that the call has by default.
    #[serde(default)]
    pub(super) timeout_removed: bool,
}

/// Behavior that looks like a mistake, but that the user has declared as intended.
#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Intent {
    /// A compensation has another amount than its step.
    OtherAmount,
    /// A compensation is harmless after a refusal of its step.
    AfterRefusal,
    /// A step's service refuses every copy of a request that it has refused once.
    RemembersRefusal,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Role {
    Step,
    Compensation,
    NoEffect,
    Handover,
}

/// A call, or a timer if it has no name.
#[derive(Deserialize, PartialEq, Eq)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Call {
    pub(super) name: Option<String>,
    pub(super) line: u32,
    pub(super) instance: u32,
    pub(super) arguments: String,
    pub(super) recovery: bool,
    pub(super) blind: bool,
    pub(super) attempts: Option<u64>,
    /// Whether the engine can repeat the call although it makes one attempt.
    pub(super) repeats: bool,
    pub(super) failures: Vec<Failure>,
}

#[derive(Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(deny_unknown_fields)]
pub(super) struct Failure {
    pub(super) name: String,
    pub(super) kind: FailureKind,
    #[serde(default)]
    pub(super) retried: bool,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "kebab-case")]
pub(super) enum FailureKind {
    Error,
    Timeout,
    Refusal,
    Negative,
}

#[derive(Default, Deserialize, PartialEq, Eq)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Node {
    pub(super) abandons: Vec<usize>,
    pub(super) starts: Vec<usize>,
    pub(super) edges: Vec<Edge>,
    pub(super) end: Option<End>,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(tag = "on", rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum Edge {
    Result {
        call: usize,
        #[serde(default)]
        index: usize,
        to: To,
    },
    Failure {
        call: usize,
        #[serde(default)]
        index: usize,
        to: To,
    },
    Signal {
        name: String,
        #[serde(default)]
        line: u32,
        to: To,
    },
    Cancel {
        to: To,
    },
    Choice {
        line: u32,
        value: super::tree::Chosen,
        to: To,
    },
}

/// The target of an edge.
#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum To {
    Retry,
    Skip,
    #[serde(untagged)]
    Node(usize),
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum End {
    Succeeded {},
    Failed {
        label: String,
        #[serde(default)]
        line: u32,
        #[serde(default)]
        detail: Text,
    },
    Stuck {
        #[serde(default)]
        line: u32,
    },
    TaskFailure {
        error: String,
        #[serde(default)]
        line: u32,
    },
    Unsupported {
        #[serde(default)]
        line: u32,
        message: Text,
    },
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct Problem {
    #[serde(default)]
    pub(super) line: u32,
    pub(super) message: Text,
}

/// A text for the user. It may contain an address in memory, so two recordings are equal whatever their texts.
#[derive(Default, Deserialize, Eq)]
pub(super) struct Text(pub(super) String);

/// The fields that every version has.
#[derive(Deserialize)]
struct Header {
    #[serde(rename = "saga-code")]
    version: u64,
    error: Option<Fatal>,
}

#[derive(Deserialize)]
struct Fatal {
    file: Option<String>,
    #[serde(default)]
    line: u32,
    message: String,
}

impl PartialEq for Text {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Default for Call {
    fn default() -> Self {
        Self {
            name: None,
            line: 0,
            instance: 1,
            arguments: String::new(),
            recovery: false,
            blind: false,
            attempts: Some(1),
            repeats: false,
            failures: Vec::new(),
        }
    }
}

impl Kit {
    pub(super) const fn id(self) -> &'static str {
        match self {
            Self::Python => "python",
            Self::JavaScript => "javascript",
            Self::Temporal => "temporal",
        }
    }

    pub(super) fn named(id: &str) -> Option<Self> {
        [Self::Python, Self::JavaScript, Self::Temporal].into_iter().find(|it| it.id() == id)
    }
}

impl Edge {
    pub(super) const fn to(&self) -> To {
        let (Self::Result { to, .. }
        | Self::Failure { to, .. }
        | Self::Signal { to, .. }
        | Self::Choice { to, .. }
        | Self::Cancel { to }) = self;
        *to
    }
}

/// Returns the error for a recording that does not follow the format.
pub(super) fn malformed(why: impl Display) -> CodeError {
    CodeError::new(format!("the recording is not valid ({why}): use the kit of this release"))
}

impl Recording {
    /// Finds and parses the recording in the output of a kit.
    pub(super) fn parse(output: &str) -> Result<Self, CodeError> {
        if output.len() > MAX_RECORDING {
            let limit = MAX_RECORDING >> 20;
            let advice = "check a part of the saga, or allow fewer failures";
            return Err(CodeError::new(format!("the recording exceeds {limit} MiB: {advice}")));
        }
        // The program may have printed text without a line break before it.
        let mut lines = output.lines().filter_map(|line| Some(&line[line.find(PREFIX)?..]));
        let json = lines.next().ok_or_else(|| {
            CodeError::new(
                "the program printed no recording: declare a `Saga`, and call its `record()`",
            )
        })?;
        if lines.next().is_some() {
            let advice =
                "call `record()` for one saga, and check each other one in a run of its own";
            return Err(CodeError::new(format!(
                "the program printed several recordings: {advice}"
            )));
        }
        let Header { version, error } = serde_json::from_str(json).map_err(malformed)?;
        if !(1..=VERSION).contains(&version) {
            return Err(CodeError::new(format!(
                "the recording has version {version}, but this release reads versions up to {VERSION}: upgrade Coordinator"
            )));
        }
        if let Some(Fatal { file, line, message }) = error {
            let file = file.filter(|it| !it.is_empty()).map(|it| printable(&it));
            return Err(CodeError { file, error: Error::new(line, 0, message) });
        }
        let recording: Self = serde_json::from_str(json).map_err(malformed)?;
        recording.validate().map_err(malformed)?;
        Ok(recording)
    }

    pub(super) fn declared(&self, name: &str) -> Option<&Declared> {
        self.declared.iter().find(|it| it.name == name)
    }

    /// Checks the limits and the names. The tree checks the indices.
    fn validate(&self) -> Result<(), String> {
        for (count, limit, things) in [
            (self.nodes.len(), MAX_NODES, "nodes"),
            (self.calls.len(), MAX_NODES, "calls"),
            (self.declared.len(), MAX_DECLARED, "declared calls"),
            (self.unreached.len(), MAX_NODES, "unreached lines"),
            (self.notes.len(), MAX_NOTES, "notes"),
        ] {
            if count > limit {
                return Err(format!("it has {count} {things}, but the limit is {limit}"));
            }
        }
        let has_role = |name: &Option<String>, role| {
            name.as_ref().is_none_or(|it| self.declared(it).is_some_and(|it| it.role == role))
        };
        for (index, own) in self.declared.iter().enumerate() {
            let is_linked = own.compensation.is_some() || own.fallback.is_some();
            if self.declared[..index].iter().any(|it| it.name == own.name)
                || !has_role(&own.compensation, Role::Compensation)
                || !has_role(&own.fallback, Role::Step)
                || !has_role(&own.looks_up, Role::Step)
                || (own.looks_up.is_some() && own.role != Role::NoEffect)
                || (is_linked && own.role != Role::Step)
            {
                return Err(format!("the declaration of `{}` contradicts another", own.name));
            }
        }
        for call in &self.calls {
            match &call.name {
                Some(name) if self.declared(name).is_none() => {
                    return Err(format!("`{name}` is not declared"));
                }
                _ if call.attempts == Some(0)
                    || call.failures.len() > super::tasks::MAX_FAILURES =>
                {
                    return Err("a call has no attempt, or too many failures".into());
                }
                _ => {}
            }
        }
        Ok(())
    }
}
