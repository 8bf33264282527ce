//! Compares the ids and places that a step and its compensation are given.
//!
//! Any argument may be one, unless its name or its text shows a reason, a status, an amount or the
//! like, which often differ on purpose.

use std::collections::BTreeSet;

use crate::{
    Caveat, CaveatKind,
    error::quoted,
    names::{Targets, is_direction_name, is_place_name, may_locate_request, may_name_place},
    words::listed,
};

/// The expressions of Step Functions whose value differs from one state to the next.
const VOLATILE: [&str; 9] = [
    "States.UUID(",
    "States.MathRandom(",
    "$uuid(",
    "$random(",
    "$now(",
    "$millis(",
    "$$.State.",
    "$states.context.State.",
    ".Task.Token",
];

/// A scalar or an unknown value in the payload of a call.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Argument {
    /// The keys and positions that lead to it.
    pub(crate) path: Vec<String>,
    /// Its key, or else the name of the variable that it reads. It is empty if there is neither.
    pub(crate) name: String,
    /// The value as it is written.
    pub(crate) text: String,
    /// A text that is equal for equal values, if the value is known.
    pub(crate) identity: Option<String>,
    /// The index of the state from whose reply the value comes.
    pub(crate) reply: Option<usize>,
    pub(crate) line: u32,
}

impl Argument {
    fn agrees(&self, other: &Self) -> bool {
        match (&self.identity, &other.identity) {
            _ if VOLATILE.iter().any(|part| self.text.contains(part)) => false,
            (Some(own), Some(other)) => own == other,
            _ => self.text == other.text,
        }
    }

    /// Returns the rest of the path to another value, if that is a part of this one.
    fn path_to<'a>(&self, part: &'a Self) -> Option<&'a str> {
        let rest = part.identity.as_ref()?.strip_prefix(self.identity.as_ref()?)?;
        Some(rest).filter(|rest| self.is_read() && rest.starts_with(['.', '[']))
    }

    /// Returns whether this is the whole input of its state, which has every id.
    fn is_whole(&self) -> bool {
        ["$", "$states.input"].contains(&&*self.text) && !is_place_name(&self.name)
    }

    /// Returns whether this may be an id or a place that another call lacks.
    fn is_lacking_in(&self, others: &[&Self]) -> bool {
        let has = |it: &&Self| {
            it.is_whole()
                || it.agrees(self)
                || it.path_to(self).is_some()
                || self.path_to(it).is_some()
                || it.path == self.path
                || (it.name == self.name && !it.name.is_empty())
                || it.text.contains(&self.text)
        };
        may_locate_request(&self.name)
            && !self.is_whole()
            && (self.is_read() || targets(others).lacks(&self.text))
            && !others.iter().any(has)
    }

    /// Returns its name, or else its text.
    fn label(&self) -> &str {
        if self.name.is_empty() { &self.text } else { &self.name }
    }

    /// Returns the path of the innermost list that has this argument, unless that is the whole payload.
    fn list(&self) -> Option<&[String]> {
        let is_position = |key: &String| key.trim_matches(['[', ']']).parse::<usize>().is_ok();
        let place = self.path.iter().rposition(is_position).filter(|place| *place > 0)?;
        Some(&self.path[..place])
    }

    fn is_in_list_of(&self, other: &Self) -> bool {
        self.list().is_some() && self.list() == other.list()
    }

    fn is_directed(&self) -> bool {
        self.path.iter().chain([&self.name]).any(|key| is_direction_name(key))
    }

    /// Returns whether the text is a path, whose words say nothing about its value.
    fn is_read(&self) -> bool {
        self.text.starts_with('$') && !self.text.starts_with("${")
    }
}

fn targets<'a>(arguments: &[&'a Argument]) -> Targets<'a> {
    Targets::new(arguments.iter().map(|it| &*it.text))
}

/// Returns a caveat for each id or place in which a compensation differs from its step. Each call
/// is given as the name of its state, and its arguments on all routes.
pub(crate) fn disagreements(
    (step, given): &(&str, Vec<&Argument>),
    (undo, arguments): &(&str, Vec<&Argument>),
) -> Vec<Caveat> {
    let mut caveats = other_values((step, &parts(given)), (undo, &parts(arguments)));

    let [state, step] = [*undo, *step].map(quoted);
    for own in arguments {
        let is_list = |it: &&&Argument| {
            it.name != own.name && it.path_to(own).is_some_and(|rest| rest.starts_with('['))
        };
        if let Some(list) = given.iter().find(is_list).map(|it| quoted(&it.text)) {
            let value = quoted(&own.text);
            let message = format!("{state} passes only {value}, where {step} passes {list}");
            let caveat = Caveat::new(CaveatKind::OtherValue, own.line, &message);
            caveats.push(caveat.of_read(undo, &own.text));
        }
    }
    caveats
}

/// Returns a caveat for each possible id or place that only a compensation gets, and one for all
/// that only its step gets. `is_result` tells whether a value comes from the step's reply.
pub(crate) fn lone_arguments(
    (step, given): &(&str, Vec<&Argument>),
    (undo, arguments): &(&str, Vec<&Argument>),
    is_result: impl Fn(&Argument) -> bool,
) -> Vec<Caveat> {
    let [state, step] = [*undo, *step].map(quoted);
    let caveat = |line: u32, field: &str, message: String| {
        Caveat::new(CaveatKind::LoneValue, line, &message).of_read(undo, field)
    };

    let added = arguments.iter().filter(|it| !is_result(it) && it.is_lacking_in(given));
    let added = added.map(|it| {
        let message = format!("{state} passes {}, and {step} does not", quoted(&it.text));
        caveat(it.line, &it.text, message)
    });

    // The step's reply may say where the request is kept.
    let has_result = arguments.iter().any(|it| is_result(it));
    let omitted = given.iter().filter(|it| !has_result && it.is_lacking_in(arguments));
    let omitted: BTreeSet<&str> = omitted.map(|it| it.label()).collect();
    let omitted: Vec<&str> = omitted.into_iter().collect();
    let omission = arguments.first().filter(|_| !omitted.is_empty()).map(|first| {
        let names = listed(&omitted.iter().map(|it| quoted(it)).collect::<Vec<_>>(), "and");
        let message = format!("{step} passes {names}, and {state} does not");
        caveat(first.line, &omitted.join(", "), message)
    });
    added.chain(omission).collect()
}

fn parts<'a>(arguments: &[&'a Argument]) -> Vec<&'a Argument> {
    arguments.iter().copied().filter(|it| !it.is_whole()).collect()
}

/// Returns a caveat for each argument that both calls have, but with different values.
fn other_values(
    (step, given): (&str, &[&Argument]),
    (undo, arguments): (&str, &[&Argument]),
) -> Vec<Caveat> {
    let (sent, kept) = (targets(given), targets(arguments));
    // The calls may order the arguments that have no name freely.
    let is_candidate = |it: &&Argument| {
        if it.name.is_empty() { kept.lacks(&it.text) } else { may_name_place(&it.name) }
    };
    let candidates: Vec<&Argument> = given.iter().copied().filter(is_candidate).collect();

    let caveat = |own: &&Argument| {
        let select = |test: &dyn Fn(&Argument) -> bool| -> Vec<&Argument> {
            candidates.iter().copied().filter(|it| test(it)).collect()
        };
        let mut peers = select(&|it| it.path == own.path);
        if peers.is_empty() {
            // Two actions may nest the same field differently, as `Item` and `Key` do in DynamoDB.
            peers = select(&|it| it.name == own.name);
        }

        let first = *peers.first()?;
        if first.is_directed() {
            peers.extend(select(&Argument::is_directed));
        }
        let may_be_place = if own.name.is_empty() {
            if first.name.is_empty() {
                sent.lacks(&own.text)
            } else {
                targets(&peers).lacks(&own.text)
            }
        } else {
            is_place_name(&first.name)
                || may_name_place(&own.name)
                    && (own.is_read() || own.text == first.text || targets(&peers).lacks(&own.text))
        };
        if !may_be_place || peers.iter().any(|it| it.agrees(own)) {
            return None;
        }

        let [state, value, step] = [undo, &own.text, step].map(quoted);
        let name = if first.name.is_empty() { "an argument".into() } else { quoted(&first.name) };
        let other =
            if first.text == own.text { "another value".into() } else { quoted(&first.text) };
        let message = format!("{state} passes {value} as {name}, where {step} passes {other}");
        Some(Caveat::new(CaveatKind::OtherValue, own.line, &message).of_read(undo, &own.text))
    };
    let omissions = candidates.iter().filter_map(|item| {
        let kept = arguments.iter().find(|it| it.is_in_list_of(item))?;
        if arguments.iter().any(|it| it.path == item.path || it.agrees(item)) {
            return None;
        }
        let [state, value, step] = [undo, &item.text, step].map(quoted);
        let message = format!("{state} passes a list without {value}, which {step} passes in it");
        Some(Caveat::new(CaveatKind::OtherValue, kept.line, &message).of_read(undo, &item.text))
    });
    arguments.iter().filter_map(caveat).chain(omissions).collect()
}
