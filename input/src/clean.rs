//! The cleaning step that precedes every reader.

use alloc::borrow::Cow;

use crate::{
    Kind,
    fence::without_fence,
    spaces::{Syntax, replace_outside_strings},
};

/// Removes a single Markdown fence with the prose around it, and the non-breaking and zero-width
/// spaces outside strings and comments.
///
/// Every line keeps its number. `is_valid` tells whether the reader accepts a text as it is; such a
/// text is returned unchanged. It is called only if there is something to clean. For source code it
/// may always return `false`, because only characters that the language rejects are changed.
pub fn clean(text: &str, kind: Kind, is_valid: impl FnOnce(&str) -> bool) -> Cow<'_, str> {
    let cleaned = replace_outside_strings(&without_fence(text), Syntax::of(kind));
    if cleaned == text || is_valid(text) { Cow::Borrowed(text) } else { Cow::Owned(cleaned) }
}

#[cfg(test)]
mod tests {
    use alloc::string::String;

    use super::*;
    use crate::Language;

    const PYTHON: Kind = Kind::Code(Language::Python);
    const JAVASCRIPT: Kind = Kind::Code(Language::JavaScript);

    /// Cleans a text in which `·` stands for a non-breaking space, and `¦` for a zero-width one.
    fn cleaned(kind: Kind, text: &str) -> String {
        let text = text.replace('·', "\u{a0}").replace('¦', "\u{200b}");
        clean(&text, kind, |_| false).replace('\u{a0}', "·").replace('\u{200b}', "¦")
    }

    #[test]
    fn a_fence_and_its_prose_become_empty_lines() {
        for (text, expected) in [
            ("```json\n{}\n```", "\n{}\n"),
            ("\r\n  ~~~~ yaml\r\na: 1\r\n  ~~~~~ \r\n\r\n", "\r\n\r\na: 1\r\n\r\n\r\n"),
            ("\u{feff}```\ra: 1\r```¦", "\ra: 1\r"),
            ("Try `this`:\r\n\r\n```\na: 1\n```\nGood luck!", "\r\n\r\n\na: 1\n\n"),
            ("````\n```\na\n```\n````\n", "\n```\na\n```\n\n"),
        ] {
            assert_eq!(cleaned(Kind::Unknown, text), expected);
        }
    }

    #[test]
    fn a_first_line_directly_after_the_backticks_is_kept() {
        let lines =
            ["design 1 \"A\"", "lab 1", "mistake: m1", "steps:", "{", "{\"a\": 1,", "x = $1"];
        for line in lines.into_iter().chain(["import os", "// Note", "# Note", "T1: r(x)"]) {
            for (marks, end) in [("```", "\n"), ("~~~ ", "\r\n")] {
                let text = alloc::format!("Try:{end}{marks}{line}{end}a{end}{marks}");
                assert_eq!(cleaned(Kind::Unknown, &text), [end, line, end, "a", end].concat());
            }
        }
        assert_eq!(cleaned(Kind::Unknown, "```json {\n}\n```"), "{\n}\n");
        assert_eq!(cleaned(Kind::Unknown, "```yaml a: 1\n```"), "a: 1\n");
        assert_eq!(cleaned(Kind::Unknown, "```lab lab 1\n```"), "lab 1\n");
        assert_eq!(cleaned(Kind::Unknown, "```crash C later\n```"), "crash C later\n");
    }

    #[test]
    fn plain_words_after_a_label_are_a_title() {
        for opening in [
            "text Crash the coordinator",
            "text crash C later",
            "YAML  The order saga (second try)",
            "json·Bob's state machine, with retries",
            "design\tOrders and their payments",
            "lab 2PC without a timeout",
            "lab 3-phase commit",
            "py from the first lesson",
        ] {
            assert_eq!(cleaned(Kind::Unknown, &["```", opening, "\na\n```"].concat()), "\na\n");
        }
    }

    #[test]
    fn a_setting_or_code_after_a_label_is_kept() {
        for (label, line) in [
            ("text", "at tick 5: crash C"),
            ("design", "design 1 \"Orders and payments\""),
            ("json", "{ \"coordinator\": 1,"),
            ("python", "from coordinator import Process, serve"),
            ("python", "import os, sys"),
            ("js", "await charge(order, card);"),
        ] {
            let text = alloc::format!("```{label} {line}\na\n```");
            assert_eq!(cleaned(Kind::Unknown, &text), [line, "\na\n"].concat());
        }
    }

    #[test]
    fn the_closing_backticks_may_end_the_last_line() {
        for (text, expected) in [
            ("```design 1\nrole A {\n}```", "design 1\nrole A {\n}"),
            ("Try:\r\n```yaml\r\na: 1 ```·\r\n\r\nThanks!", "\r\n\r\na: 1 \r\n\r\n"),
            ("```protocol: 2pc```\n", "protocol: 2pc\n"),
            ("```https://a.org/#/play/2pc```", "https://a.org/#/play/2pc"),
            ("```js run()```", "run()"),
            ("```js\na = `b````", "\na = `b`"),
            // A line of its own closes the fence, whatever the lines before it end with.
            ("```\na: 1 # ```\nb: 2\n```", "\na: 1 # ```\nb: 2\n"),
        ] {
            assert_eq!(cleaned(Kind::Unknown, text), expected);
        }
    }

    #[test]
    fn a_label_and_its_attributes_are_removed() {
        let labels = r#"design | c++ | c# | js {1,3} | JSON showLineNumbers | rust,ignore | {.lab} | { .lab }
            | python:main.py | lab title="A b" | yaml title="a: b" | lab saga | lab hl_lines="2" | plain text
            | {code-block} yaml | 12:40:src/run.txt | asl.json"#;
        for label in labels.split('|').map(str::trim) {
            assert_eq!(cleaned(Kind::Unknown, &["```", label, "\na\n```"].concat()), "\na\n");
        }
    }

    #[test]
    fn a_fence_stays_unless_the_rest_is_prose() {
        for text in [
            "```",
            "``````",
            "```\na: 1\n",
            "``\na: 1\n``",
            "```\na: 1\n~~~",
            "````\na: 1```",
            "```\na: 1```\nb: 2",
            "```\na: 1``` b: 2",
            "```\na: 1\n```\nOr:\n```\nb: 2\n```",
            "```\ndesign 1\n```\nAdd this rule:\nalways \"A\": false",
            "\"\"\"Usage:\n```\nsteps: {}\n```\nThat is all.\"\"\"",
            "/*\n```\nsteps: {}\n```\n*/",
            "Comment: |\n  ```\n  steps: {}\n  ```\n",
        ] {
            assert_eq!(cleaned(Kind::Unknown, text), text);
        }
    }

    #[test]
    fn strings_and_comments_keep_their_spaces() {
        for (kind, text, expected) in [
            (Kind::Scenario, "{·¦\"a·¦\":·\"\\\"·\"·}", "{ \"a·¦\": \"\\\"·\" }"),
            (
                Kind::SagaDefinition,
                "¦a:·Pay·now·\n· b:·'it''s·¦'·#·",
                "a: Pay·now \n  b: 'it''s·¦' #·",
            ),
            (Kind::SagaDefinition, "a: it's·\n·b: 1", "a: it's \n b: 1"),
            (
                Kind::Design,
                "design·1·\"A·B\"·// it's·\n¦role·A",
                "design 1 \"A·B\" // it's·\nrole A",
            ),
            (
                PYTHON,
                "def·a():\n··'''·\n·'·'''·# '''\n··b¦('·')",
                "def a():\n  '''·\n·'·''' # '''\n  b('·')",
            ),
            (JAVASCRIPT, "·a¦(`¦\n¦`,¦/¦'/)¦ /* ` */¦ / ¦2", "·a(`¦\n¦`,/¦'/) /* ` */ / 2"),
        ] {
            assert_eq!(cleaned(kind, text), expected);
        }
    }

    #[test]
    fn a_valid_text_is_not_changed() {
        let text = "name: Order\u{a0}\n";
        assert_eq!(clean(text, Kind::SagaDefinition, |_| true), text);
        assert_eq!(clean(text, Kind::SagaDefinition, |_| false), "name: Order \n");
    }

    #[test]
    fn the_reader_is_not_asked_if_there_is_nothing_to_clean() {
        let text = "\u{feff}name: Order\r\n";
        assert_eq!(clean(text, Kind::SagaDefinition, |_| unreachable!()), text);
    }
}
