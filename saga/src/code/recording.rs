//! The recording format, which `docs/recording-format.md` specifies.

mod parse;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
};

use serde::Deserialize;

use super::CodeError;

/// The maximum size of a kit's output, in bytes.
pub const MAX_RECORDING: usize = 64 << 20;
/// The version that today's kits print.
pub(super) const VERSION: u64 = 3;
/// The start of the line that holds a recording.
pub(crate) const PREFIX: &str = "{\"saga-code\":";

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
    /// A flag of version 2, which no longer affects a verdict.
    #[serde(default)]
    reports_untried: bool,
    /// Whether everything that the source does not define was a stand-in.
    #[serde(default)]
    pub(super) pasted: bool,
    /// The functions that the source defines, but that were stand-ins too.
    #[serde(default)]
    pub(super) replaced: Vec<String>,
    /// Whether the roles of pasted code were guesses that nobody confirmed.
    #[serde(default)]
    pub(super) unconfirmed: bool,
    /// The lines that no run reached, up to version 2.
    #[serde(default)]
    unreached: Vec<u32>,
    #[serde(default)]
    pub(super) branches: Vec<Branch>,
    pub(super) declared: Vec<Declared>,
    pub(super) calls: Vec<Call>,
    pub(super) nodes: Vec<Node>,
    #[serde(default)]
    pub(super) values: Evidence<Vec<Value>>,
    /// The list of the function's arguments, as an index into `values`.
    #[serde(default)]
    pub(super) inputs: Evidence<Option<usize>>,
    #[serde(default)]
    pub(super) notes: Vec<String>,
    #[serde(default)]
    pub(super) accepted: Vec<serde_json::Value>,
    #[serde(default)]
    pub(super) problems: Vec<Problem>,
    /// The requirements that the importer's reading of the recording relies on.
    #[serde(skip)]
    pub(super) cautions: BTreeSet<crate::Caution>,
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
    /// Whether the code drops the promise of the call.
    #[serde(default)]
    pub(super) unawaited: bool,
    /// The source text that names the call in the declaration.
    pub(super) key: Option<String>,
    /// The declared results, as code.
    #[serde(default)]
    pub(super) results: Evidence<Vec<String>>,
    #[serde(default)]
    pub(super) refusals: Evidence<Vec<String>>,
    #[serde(default)]
    pub(super) errors: Evidence<Vec<String>>,
    #[serde(default)]
    pub(super) missing: Vec<Missing>,
}

/// An option in which a call needs an entry.
#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Missing {
    Results,
    Refusals,
}

/// A side of a branch that no run has taken.
#[derive(Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct Branch {
    /// The file, unless it is the saga's own.
    pub(super) file: Option<String>,
    pub(super) line: u32,
    /// The source of the line.
    pub(super) text: String,
    /// The number of the line among the equal lines of its file, from 1.
    pub(super) nth: Option<u32>,
    pub(super) side: Side,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Side {
    True,
    False,
    Handler,
    /// The line reads the clock, and the runs have had only one time.
    Clock,
    Random,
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
#[derive(Clone, Deserialize, PartialEq, Eq)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Call {
    pub(super) name: Option<String>,
    pub(super) line: u32,
    pub(super) instance: u32,
    pub(super) arguments: String,
    /// The arguments by name, as an index into the recording's `values`.
    pub(super) values: Evidence<Option<usize>>,
    /// The names of the empty arguments that are passed by keyword.
    pub(super) keywords: Vec<String>,
    #[serde(skip)]
    pub(super) scope: Scope,
    pub(super) recovery: bool,
    pub(super) blind: bool,
    pub(super) attempts: Option<u64>,
    /// Whether the engine can repeat the call although it makes one attempt.
    pub(super) repeats: bool,
    pub(super) failures: Vec<Failure>,
}

#[derive(Clone, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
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
    /// The result that leads to this node, as an index into the recording's `values`.
    pub(super) result: Evidence<Option<usize>>,
    pub(super) abandons: Vec<usize>,
    pub(super) starts: Vec<usize>,
    pub(super) edges: Vec<Edge>,
    pub(super) end: Option<End>,
    /// The line of the return, if its result differs from that of the usual run.
    pub(super) differs: Option<u32>,
    /// A number that the endings with `differs` share if their results are equal.
    pub(super) returned: Evidence<Option<usize>>,
    /// Whether the run that ends here has made a further request whose values suggest that it
    /// replaces another.
    #[serde(skip)]
    pub(super) has_replacement: bool,
}

impl Node {
    pub(super) const fn result(&self) -> Option<usize> {
        self.result.0
    }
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
        /// Whether the exception is one that a step has raised. Kits up to 0.1.6 do not record
        /// this.
        own_error: Option<bool>,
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

/// A text for the user. It may contain an address in memory, so comparisons of recordings ignore
/// it.
#[derive(Default, Deserialize, Eq)]
pub(super) struct Text(pub(super) String);

/// Data about the program's values, which comparisons of recordings ignore. The digests of the
/// arguments cover the part that must be equal.
#[derive(Clone, Default, Deserialize)]
pub(super) struct Evidence<T>(pub(super) T);

/// An argument or a result. Its parts are indices of earlier values.
#[derive(Deserialize)]
#[serde(untagged)]
pub(super) enum Value {
    Missing,
    Opaque(#[expect(dead_code, reason = "a Boolean identifies no request")] bool),
    Text(String),
    List(Vec<usize>),
    Fields(BTreeMap<String, usize>),
}

/// The requests of its steps that a compensation undoes, or that a lookup asks about.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scope {
    /// Those that have the compensation's `instance`. For a lookup, all of them.
    #[default]
    Numbered,
    All,
    /// Those with these steps and numbers.
    Only(Vec<(String, u32)>),
}

impl<T> PartialEq for Evidence<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Evidence<T> {}

impl Value {
    pub(super) fn fields(&self) -> impl Iterator<Item = (&str, usize)> {
        let fields = if let Self::Fields(fields) = self { Some(fields) } else { None };
        fields.into_iter().flatten().map(|(name, value)| (name.as_str(), *value))
    }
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
            values: Evidence(None),
            keywords: Vec::new(),
            scope: Scope::Numbered,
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

    /// Returns an option of a declaration with one entry on each line, unless there are none.
    pub(super) fn option(
        self,
        name: &str,
        [open, close]: [char; 2],
        entries: impl Iterator<Item = String>,
    ) -> Option<String> {
        let (sign, indent) = if self == Self::JavaScript { (": ", "  ") } else { ("=", "    ") };
        let lines: Vec<_> = entries.map(|entry| format!("{indent}{entry},\n")).collect();
        (!lines.is_empty()).then(|| format!("{name}{sign}{open}\n{}{close},", lines.concat()))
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
    pub(super) fn declared(&self, name: &str) -> Option<&Declared> {
        self.declared.iter().find(|it| it.name == name)
    }
}
