//! Asks for the results and refusals that a declaration lacks, and states those that it has.

use super::{
    accepted::literal,
    recording::{Declared, Kit, Missing, Recording},
};
use crate::{
    Error, Snippet,
    error::{printable, quoted},
    words::listed,
};

/// The number of calls that a gap names. The snippet has all of them.
const MAX_NAMED: usize = 8;

fn lacking(recording: &Recording, option: Missing) -> impl Iterator<Item = &Declared> {
    recording.declared.iter().filter(move |call| call.missing.contains(&option))
}

/// Returns whether the kit has run the function, for which it needs every result.
pub(super) fn has_run(recording: &Recording) -> bool {
    lacking(recording, Missing::Results).next().is_none()
}

/// Returns a gap for each option that lacks some calls.
pub(super) fn gaps(recording: &Recording) -> Vec<Error> {
    let gap = |option| {
        let mut names: Vec<_> = lacking(recording, option).map(|call| quoted(&call.name)).collect();
        if names.len() > MAX_NAMED + 1 {
            let others = names.split_off(MAX_NAMED).len();
            names.push(format!("{others} other calls"));
        }

        let calls = listed(&names, "and");
        let message = match option {
            Missing::Results => format!("nothing was run, because `results` lacks {calls}"),
            Missing::Refusals => {
                format!("results do not show how a call is refused, and `refusals` lacks {calls}")
            }
        };
        (!names.is_empty()).then(|| Error::new(recording.line, 0, message))
    };
    [Missing::Results, Missing::Refusals].into_iter().filter_map(gap).collect()
}

/// Returns the options that close the [`gaps`], with blanks that cannot run.
pub(super) fn snippet(recording: &Recording) -> Option<Snippet> {
    let kit = recording.kit;
    let (nothing, new_id, one_of, no_effect) = match kit {
        Kit::JavaScript => ("undefined", "newId", "oneOf", "noEffect"),
        Kit::Python | Kit::Temporal => ("None", "new_id", "one_of", "no_effect"),
    };
    let failures = "a list of the call's failures that have no effect, which are errors or `returns(value)`, or `[]`";
    let results = format!(
        "what the call returns when it succeeds: `{nothing}`, `{new_id}`, a value, or `{one_of}(a, b)`. Import these \
         helpers from the kit. A call with an effect that returns more than ids also needs `refusals`: \
         {failures}. Declare the function's other calls too, in `handovers` if they alert a person or else in \
         `{no_effect}`, each with its result. Declare `succeeded` if the function's own result can report a failure"
    );
    let refusals = format!(
        "{failures}. Every value in `results` counts as applied, so move any that reports a failure"
    );

    let mut instruction =
        String::from("Add this to the declaration, or its entries to an existing option");
    let mut options = Vec::new();
    for (option, name, blank, meaning) in [
        (Missing::Results, "results", "RESULT", results),
        (Missing::Refusals, "refusals", "REFUSALS", refusals),
    ] {
        let entries = lacking(recording, option).map(|call| format!("{}: {blank}", key(kit, call)));
        if let Some(code) = kit.option(name, ['{', '}'], entries) {
            instruction = format!("{instruction}. Replace each `{blank}` with {meaning}");
            options.push(code);
        }
    }
    (!options.is_empty()).then(|| Snippet { instruction, code: options.join("\n") })
}

/// Returns the source text that names a call in an option.
fn key(kit: Kit, call: &Declared) -> String {
    match (kit, &call.key) {
        (_, Some(key)) => printable(key),
        (Kit::JavaScript, None) => literal(&call.name),
        (Kit::Python | Kit::Temporal, None) => printable(&call.name),
    }
}

/// Returns a sentence for each group of calls with the same declared outcomes.
pub(super) fn assumed(recording: &Recording) -> Vec<String> {
    let mut groups: Vec<(Vec<String>, String)> = Vec::new();
    for call in recording.declared.iter().filter(|call| !call.results.0.is_empty()) {
        let (name, outcomes) = (quoted(&call.name), describe(call));
        match groups.iter_mut().find(|(_, own)| *own == outcomes) {
            Some((names, _)) => names.push(name),
            None => groups.push((vec![name], outcomes)),
        }
    }

    let sentence = |(names, outcomes): (Vec<String>, String)| {
        format!("{} can only {outcomes}", listed(&names, "and"))
    };
    groups.into_iter().map(sentence).collect()
}

fn describe(call: &Declared) -> String {
    let kinds =
        [("return", &call.results), ("refuse with", &call.refusals), ("fail with", &call.errors)];
    let clauses =
        kinds.into_iter().filter(|(_, texts)| !texts.0.is_empty()).map(|(verb, texts)| {
            let texts: Vec<_> = texts.0.iter().map(|text| quoted(text)).collect();
            format!("{verb} {}", listed(&texts, "or"))
        });
    clauses.collect::<Vec<_>>().join(", or ")
}
