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
}

impl<'a> Code<'a> {
    /// Marks the first condition in the role's code with an undeclared string that resembles a name
    /// that the process has met. A slip about any other name cannot have caused this finding.
    pub(super) fn near_miss(&self, session: &Session, finding: &Finding) -> Option<Mark<'a>> {
        let greeting = session.declarations();
        let role = finding.role();
        let states = greeting["roles"].as_object().into_iter().flat_map(|roles| roles.values());
        let tables = states.chain(["messages", "records", "timers"].map(|key| &greeting[key]));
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
        let mut functions = self.own.iter().map(|at| &self.functions[*at]);
        functions.find_map(|function| {
            let body = if is_other_role(function.class) { &[] } else { function.body() };
            let (line, near_miss) = body.iter().find_map(|line| {
                let mut unknown = compared(line).filter(|word| !is_known(word));
                Some((line, unknown.find_map(|written| NearMiss::of(written, names()))?))
            })?;
            let near_miss = Some(near_miss);
            Some(Mark { near_miss, ..Mark::at(Some(function.name), Some(line.number)) })
        })
    }
}

impl<'a> NearMiss<'a> {
    fn of<'b>(written: &'a str, names: impl Iterator<Item = &'b str>) -> Option<Self> {
        let is_close = |name: &&str| strsim::levenshtein(written, name) <= MAX_EDITS;
        Some(Self { written, name: nearest(written, names.filter(is_close))?.into() })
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
