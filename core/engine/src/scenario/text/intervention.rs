//! Parses handwritten interventions, allowing for variations in wording and punctuation.

use alloc::{format, string::String, vec::Vec};

use super::SETTINGS;
use crate::{
    nearest::nearest,
    scenario::{
        Fault, Intervention, Trigger,
        phrases::{self, Names},
    },
};

/// The maximum number of words before the second half of a line without a colon. It bounds the
/// number of splits that are tried.
const MAX_WORDS: usize = 100;

/// Reads `trigger: fault`, or both in either order without a colon. A fault alone happens at
/// tick 0.
pub(super) fn read(
    left: &str,
    right: Option<&str>,
    names: Names<'_>,
) -> Result<Intervention, String> {
    let Some(right) = right else { return sentence(left, names) };
    // Only a fault can follow a trigger, so anything else is meant as a setting.
    let is_setting = !begins_like_trigger(left) && read_fault(right, names) == Err(None);
    let trigger = trigger_or_setting(left, names, is_setting)?;
    let fault = read_fault(right, names).map_err(|why| {
        why.unwrap_or_else(|| {
            let near = corrected(right, phrases::FAULTS, &|it| read_fault(it, names).is_ok());
            unknown("fault", right, phrases::FAULTS, near)
        })
    })?;
    Ok(Intervention { trigger, fault })
}

pub(super) fn trigger(text: &str, names: Names<'_>) -> Result<Trigger, String> {
    trigger_or_setting(text, names, false)
}

/// Reads a trigger. If the text is more likely an unknown setting, the error lists the settings.
fn trigger_or_setting(text: &str, names: Names<'_>, is_setting: bool) -> Result<Trigger, String> {
    read_trigger(text, names).map_err(|why| {
        why.unwrap_or_else(|| {
            let options = names.info.options.iter().map(|option| option.id);
            let settings: Vec<&str> = options.chain(SETTINGS).collect();
            let setting = nearest(&text.to_ascii_lowercase(), settings.iter().copied());
            let trigger = corrected(text, phrases::TRIGGERS, &|it| read_trigger(it, names).is_ok());
            if trigger.is_none() && (is_setting || setting.is_some()) {
                return unknown("setting", text, &settings, setting.map(String::from));
            }
            unknown("trigger", text, phrases::TRIGGERS, trigger)
        })
    })
}

fn sentence(text: &str, names: Names<'_>) -> Result<Intervention, String> {
    let mut nearest = None;
    let mut unknown_trigger = None;
    for (space, _) in text.match_indices(char::is_whitespace).take(MAX_WORDS) {
        let (first, second) = text.split_at(space);
        for (trigger, fault) in [(first, second), (second, first)] {
            match (read_trigger(trigger, names), read_fault(fault, names)) {
                (Ok(trigger), Ok(fault)) => return Ok(Intervention { trigger, fault }),
                (Err(None), Ok(_)) if begins_like_trigger(trigger) => {
                    unknown_trigger = Some(trigger.trim());
                }
                (Ok(_), Err(why)) | (Err(why), Ok(_)) => nearest = nearest.or(why),
                (Err(_), Err(_)) => {}
            }
        }
    }

    match read_fault(text, names) {
        Ok(fault) => return Ok(Intervention { trigger: Trigger::Tick(0), fault }),
        // Read as a fault alone, an unknown trigger would be reported as part of a process's name.
        Err(why) => nearest = nearest.or_else(|| trigger(unknown_trigger?, names).err()).or(why),
    }

    Err(nearest.unwrap_or_else(|| {
        format!("cannot read `{text}`; write a setting such as `seed: 2`, or a fault such as `at tick 20: crash C`")
    }))
}

/// Returns whether a text begins like a trigger.
fn begins_like_trigger(text: &str) -> bool {
    let first = text.split_whitespace().next().unwrap_or_default();
    ["after", "at", "before", "just", "once", "when"]
        .iter()
        .any(|it| it.eq_ignore_ascii_case(first))
}

// The text is tried unchanged first, because the name of a message may contain any character.
fn read_trigger(text: &str, names: Names<'_>) -> Result<Trigger, Option<String>> {
    phrases::read_trigger(text, names).or_else(|_| {
        let text = normalised(text);
        phrases::read_trigger(&text, names).or_else(|why| {
            phrases::read_trigger(&format!("just {text}"), names).map_err(|other| why.or(other))
        })
    })
}

fn read_fault(text: &str, names: Names<'_>) -> Result<Fault, Option<String>> {
    phrases::read_fault(text, names).or_else(|_| {
        let text = normalised(text).replacen(phrases::IS_INTERRUPTED, phrases::TIMES_OUT, 1);
        phrases::read_fault(&text, names)
    })
}

/// Returns the text with single spaces and plain apostrophes, and without final punctuation.
fn normalised(text: &str) -> String {
    let words = text.trim_end().trim_end_matches(['.', ',']).split_whitespace();
    let characters = words.flat_map(|word| core::iter::once(' ').chain(word.chars())).skip(1);
    characters.map(|it| if matches!(it, '’' | '‘' | 'ʼ' | '´') { '\'' } else { it }).collect()
}

fn unknown(kind: &str, text: &str, known: &[&str], suggestion: Option<String>) -> String {
    match suggestion {
        Some(suggestion) => format!("unknown {kind} `{text}`. Did you mean `{suggestion}`?"),
        None => format!("unknown {kind} `{text}`; expected one of `{}`", known.join("`, `")),
    }
}

/// Returns a valid phrase that differs from `text` in one misspelt word, if there is one.
fn corrected(text: &str, known: &[&str], is_valid: &dyn Fn(&str) -> bool) -> Option<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.len() > MAX_WORDS {
        return None;
    }

    words.iter().enumerate().find_map(|(index, word)| {
        known.iter().find_map(|phrase| {
            let mut words = words.clone();
            words[index] = nearest(&word.to_ascii_lowercase(), phrase.split(' '))?;
            Some(words.join(" ")).filter(|it| is_valid(it))
        })
    })
}
