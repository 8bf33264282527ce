//! Finds a misspelt name that is only compared, and so raises no error.

use coordinator_lab::nearest;
use serde_json::Value;

use super::{
    Code, Mark,
    outline::{Function, Line, literals},
};
use crate::{Session, rules::Finding};

/// The words of inputs that a program does not declare.
const GIVEN: [&str; 10] = [
    "prepare",
    "step",
    "compensate",
    "yes",
    "no",
    "done",
    "refused",
    "failed",
    "prepared",
    "aborted",
];
const MAX_EDITS: usize = 2;

/// A string in a condition that resembles a name.
pub(in crate::rules) struct NearMiss<'a> {
    pub(in crate::rules) written: &'a str,
    pub(in crate::rules) name: String,
    /// The subject of the condition, if the string is declared as something else.
    subject: Subject,
}

impl<'a> Code<'a> {
    /// Marks the first condition in the role's code with a string that is undeclared, or declared as
    /// something else, and resembles a name that the process has met. A slip about any other name
    /// cannot have caused this finding.
    pub(super) fn near_miss(&self, session: &Session, finding: &Finding) -> Option<Mark<'a>> {
        let greeting = session.declarations();
        let role = finding.role();
        let roles = || greeting["roles"].as_object().into_iter().flat_map(|roles| roles.values());
        let tables = roles().chain(["messages", "records", "timers"].map(|key| &greeting[key]));
        let declared: Vec<&str> =
            tables.filter_map(Value::as_object).flat_map(|it| it.keys()).map(|it| &**it).collect();

        let mut met = Vec::new();
        for step in &finding.history {
            collect_strings(&step.input, &mut met);
            met.push(&step.before.process.state);
        }
        // A string that the program itself produces is its own word, and no slip.
        let lines = self.functions.iter().flat_map(Function::body);
        let produced: Vec<&str> = lines
            .flat_map(|line| {
                literals(line.code).into_iter().filter(|it| !is_compared(line.code, it))
            })
            .collect();
        let is_known = |word: &str| {
            // Only Paxos Commit has votes of these names.
            let is_vote = ["prepared", "aborted"].contains(&word);
            let is_given =
                GIVEN.contains(&word) && (!is_vote || greeting["roles"].get("acceptor").is_some());
            is_given || declared.contains(&word) || met.contains(&word) || produced.contains(&word)
        };
        let names = || met.iter().copied().filter(|it| declared.contains(it) || GIVEN.contains(it));

        let is_other_role = |class: &str| {
            !class.eq_ignore_ascii_case(role)
                && greeting["roles"].get(class.to_lowercase()).is_some()
        };
        let has = |table: &Value, word: &str| table.get(word).is_some();
        let is_state = |word: &str| roles().any(|states| has(states, word));
        let is_type =
            |word: &str| has(&greeting["messages"], word) || has(&greeting["records"], word);

        let mut functions = self.own.iter().map(|at| &self.functions[*at]);
        functions.find_map(|function| {
            // The code outside a role's class may serve other roles too.
            let is_shared = !function.class.eq_ignore_ascii_case(role);
            let fits = |subject: Subject, word: &str| match subject {
                Subject::State if is_shared => is_state(word),
                Subject::State => has(&greeting["roles"][role], word),
                Subject::Type => is_type(word) || !is_state(word),
                Subject::Other => true,
            };
            let slip = |line: &Line<'a>| {
                compared(line).find_map(|written| {
                    let subject = Subject::of(line.code, written);
                    let names = names().filter(|name| fits(subject, name));
                    if declared.contains(&written) && !fits(subject, written) {
                        Some(NearMiss { written, name: nearest(written, names)?.into(), subject })
                    } else {
                        NearMiss::undeclared(written, names).filter(|_| !is_known(written))
                    }
                })
            };

            let body = if is_other_role(function.class) { &[] } else { function.body() };
            let (line, near_miss) = body.iter().find_map(|line| Some((line, slip(line)?)))?;
            let near_miss = Some(near_miss);
            Some(Mark { near_miss, ..Mark::at(Some(function.name), Some(line.number)) })
        })
    }
}

impl<'a> NearMiss<'a> {
    fn undeclared<'b>(written: &'a str, names: impl Iterator<Item = &'b str>) -> Option<Self> {
        let is_close = |name: &&str| strsim::levenshtein(written, name) <= MAX_EDITS;
        let name = nearest(written, names.filter(is_close))?.into();
        Some(Self { written, name, subject: Subject::Other })
    }

    /// Says what is wrong with the string, in words that follow "which is".
    pub(in crate::rules) const fn problem(&self) -> &'static str {
        match self.subject {
            Subject::State => "not a state of this role",
            Subject::Type => "a state, and not a message or a record",
            Subject::Other => "not declared",
        }
    }
}

/// The thing that a condition compares with a string.
#[derive(Clone, Copy)]
enum Subject {
    /// The state of the process.
    State,
    /// The type of a message or a record.
    Type,
    Other,
}

impl Subject {
    /// Finds the subject before a string and the rest of its list, by the names that the starters use.
    fn of(code: &str, word: &str) -> Self {
        let is_sign = |it: char| it.is_whitespace() || "=!([{,".contains(it);
        let is_literal = |token: &str| token.starts_with(['"', '\'']) && !token.ends_with(']');
        let tokens: Vec<&str> = code.split(is_sign).filter(|it| !it.is_empty()).collect();
        let is_word = |token: &&str| token.split(['"', '\'']).nth(1) == Some(word);
        let before = &tokens[..tokens.iter().position(is_word).unwrap_or(0)];

        match before.iter().copied().rfind(|it| !is_literal(it) && !["in", "not"].contains(it)) {
            Some("self.state" | "this.state") => Self::State,
            Some("kind" | "type" | "body.type" | "\"type\"]" | "'type']") => Self::Type,
            _ => Self::Other,
        }
    }
}

/// Returns the strings that a line compares with something.
fn compared<'a>(line: &Line<'a>) -> impl Iterator<Item = &'a str> {
    let code = line.code;
    literals(code).into_iter().filter(move |word| is_compared(code, word))
}

/// Returns whether a string is an operand of a comparison, or in a list that is searched.
fn is_compared(code: &str, word: &str) -> bool {
    const QUOTES: [char; 2] = ['"', '\''];
    let searches_list = code.contains(" in ") || code.contains(".includes(");
    code.match_indices(word).any(|(at, _)| {
        let before = code[..at].strip_suffix(QUOTES).map(str::trim_end);
        let after = code[at + word.len()..].strip_prefix(QUOTES).map(str::trim_start);
        let (Some(before), Some(after)) = (before, after) else { return false };

        let is_operand = ["==", "!=", "case", "|"].iter().any(|sign| before.ends_with(sign))
            || ["==", "!="].iter().any(|sign| after.starts_with(sign));
        let opens_list =
            before.strip_suffix(['(', '[', '{']).is_some_and(|it| !ends_with_operand(it));
        is_operand || (searches_list && (opens_list || before.ends_with(',')))
    })
}

/// Returns whether a bracket after this code starts a subscript or a call rather than a list.
fn ends_with_operand(code: &str) -> bool {
    code.ends_with(|letter: char| letter.is_alphanumeric() || "_])".contains(letter))
}

fn collect_strings<'a>(value: &'a Value, strings: &mut Vec<&'a str>) {
    match value {
        Value::String(text) => strings.push(text),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, strings)),
        Value::Object(fields) => fields.values().for_each(|item| collect_strings(item, strings)),
        _ => {}
    }
}
