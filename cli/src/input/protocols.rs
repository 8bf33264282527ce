//! Suggests protocols for an argument that names no run.

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{LIBRARY, Link, LinkError},
};
use coordinator_lab::{TEMPLATES, Template, nearest};
use coordinator_protocols::protocol::Level;

use crate::answer::Problem;

/// The maximum number of protocols and variants that an error suggests.
const MAX_SUGGESTED: usize = 6;
const MAIN: &str = "the main protocols are `2pc`, `2pc-pa`, `2pc-pc`, `xa`, `3pc`, `paxos-commit`, \
    `saga-orchestrated` and `saga-choreographed`, and `coordinator list` shows all";

/// Returns an error that suggests protocols, if the argument looks like a name but is no run's.
pub(super) fn unknown_name(text: &str) -> Option<Problem> {
    let why = Link::parse(text).err()?;
    let is_store = text.get(..3).is_some_and(|start| start.eq_ignore_ascii_case("kv-"));
    if is_store && !text.contains(['@', '?']) {
        return Some(unknown_store(text));
    }

    if let Some(problem) = template_named(text) {
        return Some(problem);
    }

    let similar = matching(text).join(", ");
    let has_nearest_run = match why {
        LinkError::NoName(_) => false,
        LinkError::UnknownName { .. } => true,
        // A name in mixed case looks like the code of a link.
        LinkError::Version { .. } | LinkError::Character { .. } if !similar.is_empty() => false,
        _ => return None,
    };

    Some(match (similar.is_empty(), has_nearest_run) {
        (true, true) => Problem::new(why),
        (true, false) => {
            similar_template(text).unwrap_or_else(|| Problem::new(format_args!("{why}; {MAIN}")))
        }
        (false, true) => Problem::new(format_args!("{why}. Matching protocols: {similar}")),
        (false, false) => Problem::new(format_args!(
            "`{text}` is not the name of a run or a protocol; use one of these protocols: {similar}"
        )),
    })
}

/// Returns the error for the id of a template that is not also a built-in protocol.
fn template_named(text: &str) -> Option<Problem> {
    let template = TEMPLATES.iter().find(|it| it.id.eq_ignore_ascii_case(text))?;
    ProtocolId::variant(template.id).is_none().then(|| only_in_lab(template))
}

/// Returns the error for the first template whose id has every word of the text, in its nearest
/// spelling.
fn similar_template(text: &str) -> Option<Problem> {
    let typed = words(text);
    let has_all = |template: &&Template| {
        let own = words(template.id);
        typed.iter().all(|word| nearest(word, own.iter().map(String::as_str)).is_some())
    };
    TEMPLATES.iter().filter(|_| !typed.is_empty()).find(has_all).map(only_in_lab)
}

fn only_in_lab(Template { id, .. }: &Template) -> Problem {
    Problem::new(format_args!(
        "`{id}` is a template of the Lab, not a built-in protocol; `coordinator lab new {id}` prints its program, which you can save and run"
    ))
}

/// Lists every isolation level, because the nearest spelling of one may be its opposite.
fn unknown_store(text: &str) -> Problem {
    let levels =
        Level::ALL.map(|level| format!("`{}` ({})", level.variant(), level.name().to_lowercase()));
    let runs = LIBRARY.iter().map(|entry| entry.id);
    let run = nearest(text, runs).map(|id| format!(". The run with the nearest name is `{id}`"));
    Problem::new(format_args!(
        "`{text}` is not the name of a run or a protocol; the store's isolation levels are {}{}",
        levels.join(", "),
        run.unwrap_or_default()
    ))
}

/// Lists the variants whose id or names have every word of the text, in its nearest spelling.
pub(super) fn matching(text: &str) -> Vec<String> {
    let mut known = Vec::new();
    for info in ProtocolId::all().filter(|it| !it.takes_program()).map(ProtocolId::info) {
        for (place, variant) in info.variants.iter().enumerate() {
            let words = words(&format!("{} {} {}", variant.id, variant.name, info.name));
            known.push((place, variant, words));
        }
    }
    // The plain form of each protocol comes before all variants.
    known.sort_by_key(|(place, ..)| *place > 0);

    let vocabulary = || known.iter().flat_map(|(.., words)| words).map(String::as_str);
    let typed: Option<Vec<&str>> =
        words(text).iter().map(|word| nearest(word, vocabulary())).collect();
    let Some(typed) = typed.filter(|it| !it.is_empty()) else { return Vec::new() };

    let has_all = |words: &[String]| typed.iter().all(|word| words.iter().any(|it| it == word));
    let found = known.iter().filter(|(.., words)| has_all(words)).take(MAX_SUGGESTED);
    found.map(|(_, variant, _)| format!("`{}` ({})", variant.id, variant.name)).collect()
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty());
    words.map(str::to_lowercase).collect()
}
