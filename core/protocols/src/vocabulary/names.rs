//! Matches a name that a user has typed in a goal or in a fault sentence.

use alloc::{string::String, vec::Vec};

/// Returns the letters and digits of a name in lower case, so that `precommit` is `PRE-COMMIT`.
pub fn key(name: &str) -> String {
    name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Returns the values of the states with a name, or else with another form of it. The protocols call
/// the same state `COMMIT` in one role and `COMMITTED` in another.
pub fn states_named<T: Copy>(states: &[(&str, T)], name: &str) -> Vec<T> {
    let wanted = key(name);
    let is_participle =
        |word: &str, verb: &str| matches!(word.strip_prefix(verb), Some("ed" | "ted"));
    let is_form = |own: &str| is_participle(own, &wanted) || is_participle(&wanted, own);
    let has_exact = states.iter().any(|(own, _)| key(own) == wanted);

    let fits = |own: &str| if has_exact { own == wanted } else { is_form(own) };
    states.iter().filter(|(own, _)| fits(&key(own))).map(|(_, value)| *value).collect()
}
