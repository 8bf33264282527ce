//! The keywords and operators, shared by the parser, syntax highlighting and completion.

use crate::{
    Assumption, Decision, Judge, Kind, Outcome, Phase, Purpose, Role, Vote,
    syntax::{Operator, StepClause, WorkKind},
};

/// A mapping from words to their meanings.
pub(crate) type Table<T> = &'static [(&'static str, T)];

/// Words from other languages, with their equivalents in this one.
pub(crate) const ELSEWHERE: [(&str, &str); 17] = [
    ("&&", "and"),
    ("||", "or"),
    ("!", "not"),
    ("#", "//"),
    ("then", "{"),
    ("[", "{"),
    ("let", "var"),
    ("var", "let"),
    ("const", "let"),
    ("function", "fn"),
    ("def", "fn"),
    ("while", "for"),
    ("begin", "start"),
    ("restart", "boot"),
    ("recover", "boot"),
    ("write", "force"),
    ("broadcast", "send"),
];

/// The names of the built-in values.
pub(crate) const VALUES: [&str; 8] = [
    "me",
    "all",
    "attempt",
    "coordinator",
    "orchestrator",
    "participants",
    "acceptors",
    "services",
];

/// Keywords that start or join the parts of a statement or expression.
const CONNECTIVES: [&str; 10] =
    ["else", "in", "to", "again", "and", "or", "not", "true", "false", "log"];

/// Returns whether `name` is unavailable for variables, timers and functions. Messages, records and
/// states may use it, because their positions are unambiguous.
pub(crate) fn is_reserved(name: &str) -> bool {
    reserved().any(|word| word == name)
}

/// Returns the reserved words.
pub(crate) fn reserved() -> impl Iterator<Item = &'static str> {
    let functions = BUILTINS.iter().map(|(word, _)| *word);
    STATEMENTS.into_iter().chain(CONNECTIVES).chain(VALUES).chain(functions)
}

/// The keywords that start a statement.
pub(crate) const STATEMENTS: [&str; 11] =
    ["send", "repeat", "force", "append", "perform", "arm", "disarm", "goto", "let", "if", "for"];

/// The keywords that start a top-level section, and those that start a role member.
pub(crate) const SECTIONS: [&str; 3] = ["messages", "records", "role"];
pub(crate) const MEMBERS: [&str; 6] = ["states", "var", "timer", "on", "ignore", "fn"];

/// Optional top-level declarations. Their words are not reserved: a variable may be called `steps`.
pub(crate) const DESIGN_SECTIONS: [&str; 3] = ["assume", "steps", "last resource"];

pub(crate) const ASSUMPTIONS: Table<Assumption> =
    &[("reliable network", Assumption::ReliableNetwork), ("no crashes", Assumption::NoCrashes)];

pub(crate) const STEP_CLAUSES: Table<StepClause> = &[
    ("independent", StepClause::Independent),
    ("read-only", StepClause::ReadOnly),
    ("retriable", StepClause::Retriable),
];

/// Keywords that start a line only outside statement blocks. `var` is excluded because other
/// languages use it to start a statement.
pub(crate) const OUTSIDE: [&str; 8] =
    ["states", "timer", "on", "ignore", "fn", "messages", "records", "role"];

/// The inputs other than messages. Messages cannot use these names.
pub(crate) const EVENTS: [&str; 6] = ["boot", "start", "timeout", "prepare", "step", "compensate"];

pub(crate) const JUDGES: Table<Judge> = &[("commit", Judge::AtomicCommit), ("saga", Judge::Saga)];

pub(crate) const DECISIONS: Table<Decision> =
    &[("commit", Decision::Commit), ("abort", Decision::Abort)];

pub(crate) const PHASES: Table<Phase> = &[
    ("request", Phase::Request),
    ("voting", Phase::Voting),
    ("pre-commit", Phase::PreCommit),
    ("forward", Phase::Forward),
    ("compensation", Phase::Compensation),
    ("decision", Phase::Decision),
    ("acknowledgement", Phase::Acknowledgement),
    ("recovery", Phase::Recovery),
    ("receipt", Phase::Receipt),
];

pub(crate) const VOTES: Table<Vote> = &[("yes", Vote::Yes), ("no", Vote::No), ("read", Vote::Read)];

pub(crate) const PURPOSES: Table<Purpose> = &[
    ("begin", Purpose::Begin),
    ("prepare", Purpose::Prepare),
    ("pre-commit", Purpose::PreCommit),
    ("decision", Purpose::Decision),
    ("end", Purpose::End),
    ("accept", Purpose::Accept),
    ("promise", Purpose::Promise),
    ("progress", Purpose::Progress),
    ("receipt", Purpose::Receipt),
    ("applies", Purpose::Applies),
    ("compensates", Purpose::Compensates),
    ("refuses", Purpose::Refuses),
    ("settles", Purpose::Settles),
    ("reserves", Purpose::Reserves),
    ("releases", Purpose::Releases),
];

pub(crate) const ROLES: Table<Role> = &[
    ("coordinator", Role::Coordinator),
    ("participant", Role::Participant),
    ("acceptor", Role::Acceptor),
    ("orchestrator", Role::Orchestrator),
    ("service", Role::Service),
];

/// The clauses of a state declaration.
pub(crate) const STATE_CLAUSES: [&str; 10] = [
    "undecided",
    "in doubt",
    "decided commit",
    "decided abort",
    "not involved",
    "parked",
    "locks",
    "keeps",
    "presumes abort",
    "presumes commit",
];

pub(crate) const KINDS: Table<Kind> = &[
    ("truth", Kind::Truth),
    ("number", Kind::Number),
    ("word", Kind::Word),
    ("process", Kind::Process),
    ("processes", Kind::Processes),
];

pub(crate) const WORKS: Table<WorkKind> = &[
    ("prepare", WorkKind::Prepare),
    ("step", WorkKind::Step),
    ("compensate", WorkKind::Compensate),
];

/// The possible results of `prepare`, and of a saga step.
pub(crate) const VOTE_OUTCOMES: Table<Outcome> = &[
    ("yes", Outcome::Done),
    ("no", Outcome::Refused),
    ("read", Outcome::ReadOnly),
    ("failed", Outcome::Failed),
];
pub(crate) const STEP_OUTCOMES: Table<Outcome> =
    &[("done", Outcome::Done), ("refused", Outcome::Refused), ("failed", Outcome::Failed)];

/// The operators, in rows of increasing precedence.
pub(crate) const OPERATORS: [Table<Operator>; 5] = [
    &[("or", Operator::Or)],
    &[("and", Operator::And)],
    &[
        ("==", Operator::Equal),
        ("!=", Operator::Unequal),
        ("<", Operator::Less),
        ("<=", Operator::AtMost),
        (">", Operator::Greater),
        (">=", Operator::AtLeast),
        ("in", Operator::In),
    ],
    &[("+", Operator::Add), ("-", Operator::Subtract)],
    &[("*", Operator::Multiply), ("&", Operator::Common)],
];

/// A built-in function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Builtin {
    /// `count(set)`: the number of members.
    Count,
    /// `first(set)`: the lowest process.
    First,
    /// `last(set)`: the highest process.
    Last,
    /// `nth(set, n)`: the process at zero-based index `n`.
    Nth,
    /// `before(process, set)`: the members lower than `process`.
    Before,
    /// `after(process, set)`: the members higher than `process`.
    After,
}

pub(crate) const BUILTINS: Table<Builtin> = &[
    ("count", Builtin::Count),
    ("first", Builtin::First),
    ("last", Builtin::Last),
    ("nth", Builtin::Nth),
    ("before", Builtin::Before),
    ("after", Builtin::After),
];

/// Looks up `word` in `table`.
pub(crate) fn meaning<T: Copy>(table: Table<T>, word: &str) -> Option<T> {
    table.iter().find(|(known, _)| *known == word).map(|(_, meaning)| *meaning)
}

/// Returns the word that `table` maps to `meaning`.
pub(crate) fn word<T: PartialEq>(table: Table<T>, meaning: &T) -> &'static str {
    table.iter().find(|(_, known)| known == meaning).map_or("", |(word, _)| word)
}
