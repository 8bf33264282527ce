//! Writes the program that records a pasted function.

use serde_json::json;

use super::{Answer, Roles, Row, Survey};

/// The words in which the two languages' options differ.
struct Syntax {
    nothing: &'static str,
    truth: [&'static str; 2],
    no_effect: &'static str,
    failure_lines: &'static str,
    refusal_lines: &'static str,
    indent: &'static str,
    assignment: &'static str,
}

const PYTHON: Syntax = Syntax {
    nothing: "None",
    truth: ["False", "True"],
    no_effect: "no_effect",
    failure_lines: "failure_lines",
    refusal_lines: "refusal_lines",
    indent: "    ",
    assignment: "=",
};

const JAVASCRIPT: Syntax = Syntax {
    nothing: "null",
    truth: ["false", "true"],
    no_effect: "noEffect",
    failure_lines: "failureLines",
    refusal_lines: "refusalLines",
    indent: "  ",
    assignment: ": ",
};

impl Survey {
    /// Returns a file that records the function with these roles, both in the page and for the CLI.
    ///
    /// The pasted text starts on its first line, so the two have the same line numbers.
    pub fn program(&self, source: &str, saved: &Roles) -> String {
        let rows = self.rows(source, saved);
        let text = self.prepared.as_deref().unwrap_or(source).trim_start_matches('\u{feff}');
        let text =
            text.trim_end().replace("\r\n", "\n").replace('\\', r"\\").replace('\0', r"\x00");

        if self.prepared.is_some() {
            let text = text.replace('`', r"\`").replace("${", r"\${");
            let options = self.options(&JAVASCRIPT, &rows, saved);
            return format!(
                "const SOURCE = `{text}\n`;

// Everything that SOURCE does not define is a stand-in, so nothing real is called. Its branches have been
// rewritten so that each is tried both ways: after a change, paste the function into the page again.
//   coordinator saga new javascript --output mine    (then save this file as mine/main.mjs)
//   coordinator saga check --exec -- node mine/main.mjs
import {{ Pasted }} from './coordinator-saga/pasted.mjs';

const saga = new Pasted(SOURCE, {{\n{options}}});

await saga.record();\n"
            );
        }

        let text = text.replace(r#"""""#, r#"\"\"\""#);
        let options = self.options(&PYTHON, &rows, saved);
        format!(
            "SOURCE = \"\"\"{text}\n\"\"\"

# Everything that SOURCE does not define is a stand-in, so nothing real is called.
#   coordinator saga new python --output mine    (then save this file as mine/main.py)
#   coordinator saga check --exec -- python3 mine/main.py
from coordinator_saga.pasted import Pasted

saga = Pasted(\n    SOURCE,\n{options})\n

def test_saga():\n    saga.check()\n

if __name__ == \"__main__\":\n    saga.record()\n"
        )
    }

    /// Returns a line for each option that is not empty. A string in JSON is valid in both
    /// languages.
    fn options(&self, syntax: &Syntax, rows: &[Row], saved: &Roles) -> String {
        let answers = || rows.iter().filter_map(|it| Some((it, it.answers.get(it.selected)?)));
        let with = |answer: Answer| answers().filter(move |it| *it.1 == answer).map(|it| it.0);
        let name = |row: &Row| json!(row.label).to_string();
        let names = |answer| enclose('[', with(answer).map(name), ']');
        let lines = |answer| enclose('[', with(answer).map(|it| it.line.to_string()), ']');

        let steps = answers().filter(|it| it.1.is_step()).map(|(step, _)| {
            let undo = answers().find(|it| it.1.undone().contains(&step.label));
            format!(
                "{}: {}",
                name(step),
                undo.map_or_else(|| syntax.nothing.into(), |it| name(it.0))
            )
        });

        let intended = answers().filter_map(|(row, answer)| {
            let Answer::Intended { other_amount, after_refusal } = *answer else { return None };
            let words = [(other_amount, "other-amount"), (after_refusal, "after-refusal")];
            let words = words.into_iter().filter(|it| it.0).map(|it| json!(it.1).to_string());
            Some(format!("{}: {}", name(row), enclose('[', words, ']')?))
        });

        let is_confirmed = rows.iter().all(|it| it.is_confirmed);
        let options = [
            ("function", self.function().map(|it| json!(it).to_string())),
            ("steps", enclose('{', steps, '}').or_else(|| Some("{}".into()))),
            ("optional", names(Answer::Optional)),
            (syntax.no_effect, names(Answer::NoEffect)),
            ("handovers", names(Answer::Handover)),
            ("local", names(Answer::Local)),
            (syntax.failure_lines, lines(Answer::Failure)),
            (syntax.refusal_lines, lines(Answer::Refused)),
            ("intended", enclose('{', intended, '}')),
            ("accepted", enclose('[', saved.accepted.iter().map(|it| json!(it).to_string()), ']')),
            ("confirmed", Some(syntax.truth[usize::from(is_confirmed)].into())),
        ];

        let Syntax { indent, assignment, .. } = syntax;
        let line =
            |(key, value): (_, Option<_>)| Some(format!("{indent}{key}{assignment}{},\n", value?));
        options.into_iter().filter_map(line).collect()
    }
}

/// Returns a list or a mapping, unless it is empty.
fn enclose(open: char, items: impl Iterator<Item = String>, close: char) -> Option<String> {
    let items: Vec<String> = items.collect();
    (!items.is_empty()).then(|| format!("{open}{}{close}", items.join(", ")))
}
