//! A line of a rule sheet mentions every write that its handler forces. The check reads the sheet's own text, so a wrong
//! entry in `meanings/` cannot hide an omission.

use coordinator_engine::event::Planned;

use super::meanings::record_kind;

/// The words before “log” that make it a noun, or a write that is not forced.
const NOT_FORCING: [&str; 7] = ["lazily", "never", "a", "the", "its", "empty", "order"];

/// The sheets' words for each kind of record that they do not always call by its name.
const SYNONYMS: [(&str, &[&str]); 11] = [
    ("prepared", &["prepare"]),
    ("commit", &["decision"]),
    ("abort", &["decision"]),
    ("pre-commit", &["side"]),
    ("pre-abort", &["side"]),
    ("last-elected", &["election"]),
    ("accepted", &["votes"]),
    ("promised", &["promise"]),
    ("compensate", &["undo"]),
    ("T", &["key"]),
    ("C", &["key"]),
];

/// Returns the first forced record of a plan that an action does not mention. Each write needs a
/// mention of its own, in the order of the plan.
pub(super) fn unmentioned<'a>(action: &str, plan: &'a [Planned]) -> Option<&'a str> {
    let action = action.to_lowercase();
    let mut mentions = action.split([',', '.', ';', ':']).filter_map(logged_words);

    let mut forced = plan.iter().filter_map(|planned| match planned {
        Planned::Write { name, forced: true } => Some(record_kind(name)),
        _ => None,
    });
    forced.find(|record| !mentions.any(|words| refer_to(&words, record)))
}

/// Returns the words after the verb “log”, if a phrase asks for a forced write.
fn logged_words(phrase: &str) -> Option<Vec<&str>> {
    let words: Vec<_> = phrase.split([' ', '“', '”']).filter(|word| !word.is_empty()).collect();
    let verb = words.iter().rposition(|word| matches!(*word, "log" | "logs"))?;

    let forces = words[..verb].last().is_none_or(|before| !NOT_FORCING.contains(before));
    forces.then(|| words[verb + 1..].to_vec())
}

fn refer_to(words: &[&str], record: &str) -> bool {
    let is_synonym =
        |word| SYNONYMS.iter().any(|(kind, all)| *kind == record && all.contains(word));
    let is_pronoun = matches!(words, ["it" | "that", ..] | ["and", _, "it", ..]);
    // A replica's copy of the log may end in any record.
    let is_copy = words.iter().any(|word| matches!(*word, "copy" | "copies"));
    is_pronoun || is_copy || words.contains(&record) || words.iter().any(is_synonym)
}

#[test]
fn a_rule_mentions_a_forced_write_only_if_its_text_says_to_force_that_record() {
    let plan = [Planned::Write { name: "compensate 2".into(), forced: true }];
    assert_eq!(unmentioned("Log the next undo, then request it", &plan), None);

    for action in [
        "Undo the earlier steps, last first",
        "Lazily log the next undo",
        "Find in its log the next undo",
        "Log nothing, and request the undo",
        "Request the next undo. If none is left, log “compensated”",
    ] {
        assert_eq!(unmentioned(action, &plan), Some("compensate"), "{action}");
    }
}
