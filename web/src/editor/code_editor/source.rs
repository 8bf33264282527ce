//! Describes a source to the editor's script: its tokens, problems and completions.

use std::rc::Rc;

use coordinator_lab::{Class, Diagnostic, Severity, classes, completions};
use coordinator_protocols::num::bounded;
use serde::Serialize;
use yew::AttrValue;

use super::{CodeEditorProps, Language, TaskSources};

/// The maximum number of completions.
const MAX_COMPLETIONS: usize = 6;
/// The length of the shortest prefix that is completed.
const MIN_PREFIX: usize = 2;

/// The properties that describe the text.
#[derive(PartialEq)]
pub(super) struct Source {
    text: Rc<str>,
    language: Language,
    read_only: bool,
    keeps_history: bool,
    label: AttrValue,
    task: Option<Rc<TaskSources>>,
    problems: Rc<[Diagnostic]>,
    error: Option<(u32, AttrValue)>,
}

/// `Source` in `web/editor/editor.js`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SourceJson<'a> {
    text: &'a str,
    language: Language,
    read_only: bool,
    keeps_history: bool,
    label: &'a str,
    task: Option<&'a TaskSources>,
    tokens: Vec<(u32, u32, &'static str)>,
    problems: Vec<Problem<'a>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Problem<'a> {
    Range { from: u32, to: u32, severity: &'static str, message: &'a str },
    Line { line: u32, severity: &'static str, message: &'a str },
}

impl Source {
    pub(super) fn new(props: &CodeEditorProps) -> Self {
        Self {
            text: props.text.clone(),
            language: props.language,
            read_only: props.read_only,
            keeps_history: props.keeps_history,
            label: props.label.clone(),
            task: props.task.clone(),
            problems: props.problems.clone(),
            error: props.error.clone(),
        }
    }

    pub(super) fn to_json(&self) -> String {
        let Self { text, language, read_only, keeps_history, label, task, problems, error } = self;
        let offsets = Offsets::new(text);
        let at = |byte: u32| offsets.at(byte as usize);

        let tokens = match language {
            Language::Lab => classes(text),
            Language::Design => coordinator_design::classes(text),
            _ => Vec::new(),
        };
        let tokens = tokens
            .into_iter()
            .filter_map(|(span, class)| Some((at(span.start), at(span.end), css_class(class)?)));

        let ranges = problems.iter().map(|problem| Problem::Range {
            from: at(problem.span.start),
            to: at(problem.span.end),
            severity: match problem.severity {
                Severity::Error => "error",
                Severity::Warning => "warning",
            },
            message: &problem.message,
        });
        let line = error.iter().map(|(line, message)| Problem::Line {
            line: *line,
            severity: "error",
            message,
        });

        json(&SourceJson {
            text,
            language: *language,
            read_only: *read_only,
            keeps_history: *keeps_history,
            label,
            task: task.as_deref(),
            tokens: tokens.collect(),
            problems: ranges.chain(line).collect(),
        })
    }
}

pub(super) fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("the value has no map, so it is valid JSON")
}

const fn css_class(class: Class) -> Option<&'static str> {
    match class {
        Class::Keyword => Some("is-keyword"),
        Class::Message => Some("is-message"),
        Class::State => Some("is-state"),
        Class::Literal => Some("is-literal"),
        Class::Comment => Some("is-comment"),
        Class::Name | Class::Symbol => None,
    }
}

/// Returns the UTF-16 offset and the completions of the word before the caret, or `None` inside a
/// word or comment.
pub(super) fn complete(before: &str, after: &str) -> Option<(usize, Vec<String>)> {
    let is_letter = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_');
    let (earlier, word) = before.split_at(before.trim_end_matches(is_letter).len());
    let line = before.rsplit('\n').next().unwrap_or_default();
    if word.len() < MIN_PREFIX || after.starts_with(is_letter) || line.contains("//") {
        return None;
    }

    let mut words = completions(&[before, after].concat(), word);
    words.truncate(MAX_COMPLETIONS);
    (!words.is_empty()).then(|| (earlier.encode_utf16().count(), words))
}

/// Converts byte offsets to the UTF-16 offsets that JavaScript uses.
pub(super) struct Offsets(Vec<u32>);

impl Offsets {
    pub(super) fn new(text: &str) -> Self {
        let mut offsets = Vec::with_capacity(text.len() + 1);
        let mut units = 0;
        for character in text.chars() {
            offsets.resize(offsets.len() + character.len_utf8(), bounded(units));
            units += character.len_utf16();
        }

        offsets.push(bounded(units));
        Self(offsets)
    }

    /// Returns the offset of the character that contains `byte`, or the end of the text.
    pub(super) fn at(&self, byte: usize) -> u32 {
        self.0[byte.min(self.0.len() - 1)]
    }
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use coordinator_lab::TEMPLATES;

    use super::*;

    #[test]
    fn offsets_count_utf_16_units() {
        let offsets = Offsets::new("aü€𝄞b");
        let bytes = [0, 1, 2, 3, 6, 10, 11, 99];
        assert_eq!(bytes.map(|byte| offsets.at(byte)), [0, 1, 1, 2, 3, 5, 6, 6]);
    }

    #[test]
    fn only_the_end_of_an_unfinished_word_is_completed() {
        let text = format!("// 𝄞\n{}", TEMPLATES[0].source.replacen("goto WAIT\n", "goto WA\n", 1));
        let complete_after = |part: &str| {
            let (before, after) = text.split_at(text.find(part).unwrap() + part.len());
            complete(before, after)
        };
        let start = text[..text.find("WA\n").unwrap()].encode_utf16().count();
        assert_eq!(complete_after("goto WA"), Some((start, vec!["WAIT".into()])));
        for part in ["send VO", "goto ", "goto W", "// Two-phase co"] {
            assert_eq!(complete_after(part), None, "{part}");
        }
    }
}
