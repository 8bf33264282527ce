//! Reads the `roles` of a stored draft, which are the user's choices about the calls of pasted
//! code, and turns them into a comment.

use coordinator_learn::solution::Language;
use serde::Deserialize;

const INTRODUCTION: [&str; 2] =
    ["Your saved roles and accepted defects.", "They apply once you declare them."];

/// The stored form. Its `lines` only identified the source, so they are not read.
#[derive(Deserialize)]
struct Stored {
    functions: Vec<Function>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Function {
    #[serde(rename = "function")]
    name: Option<String>,
    accepted: Vec<Accepted>,
    /// The roles, with the last one chosen first.
    answers: Vec<(Subject, Role)>,
}

#[derive(Deserialize)]
struct Accepted {
    kind: String,
    tasks: Vec<String>,
    reason: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Subject {
    Call(String),
    Differences(String),
    Ending(Line),
    Refusal(Line),
}

#[derive(Deserialize)]
struct Line {
    text: String,
    /// The numbers of equal lines before and after this one.
    equals: (u32, u32),
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Role {
    Step,
    Optional,
    NoEffect,
    Handover,
    Local,
    Undoes(Vec<String>),
    Intended { other_amount: bool, after_refusal: bool },
    Success,
    Failure,
    Refused,
    MaybeApplied,
}

/// Returns `source` followed by the comment. Roles that cannot be read are quoted as they are, so
/// that they are not lost.
pub(super) fn append(source: &str, language: Option<Language>, roles: &str) -> String {
    let lines: Vec<String> = match serde_json::from_str::<Stored>(roles) {
        Ok(stored) => stored.functions.iter().flat_map(Function::lines).collect(),
        Err(_) => vec![roles.into()],
    };
    if lines.is_empty() {
        return source.into();
    }

    let marker = if language == Some(Language::JavaScript) { "//" } else { "#" };
    let lines = INTRODUCTION.into_iter().chain(lines.iter().map(String::as_str));
    let comment: Vec<String> = lines.map(|line| format!("{marker} {}", escaped(line))).collect();

    // The blank line ends a statement whose last line is continued with a backslash.
    let gap = if source.ends_with('\n') { "\n" } else { "\n\n" };
    format!("{source}{gap}{}\n", comment.join("\n"))
}

/// Escapes the characters that would end a line comment, or that a language rejects in one.
fn escaped(text: &str) -> String {
    let mut line = String::new();
    for character in text.chars() {
        if character.is_control() || matches!(character, '\u{2028}' | '\u{2029}') {
            line.extend(character.escape_default());
        } else {
            line.push(character);
        }
    }
    line
}

impl Function {
    fn lines(&self) -> Vec<String> {
        let mut lines = Vec::from_iter(self.name.as_ref().map(|name| format!("In {name}:")));
        for (subject, role) in self.answers.iter().rev() {
            lines.push(format!("- {} {}", subject.name(), role.predicate()));
        }
        for Accepted { kind, tasks, reason } in &self.accepted {
            lines.push(format!("- Accepted {kind} ({}):", tasks.join(", ")));
            lines.push(format!("  {reason}"));
        }
        lines
    }
}

impl Subject {
    fn name(&self) -> String {
        match self {
            Self::Call(name) | Self::Differences(name) => name.clone(),
            Self::Ending(line) | Self::Refusal(line) => match line.equals {
                (0, 0) => format!("`{}`", line.text),
                (before, _) => format!("`{}` (occurrence {})", line.text, u64::from(before) + 1),
            },
        }
    }
}

impl Role {
    fn predicate(&self) -> String {
        match self {
            Self::Step => "has an effect",
            Self::Optional => "has an optional effect",
            Self::NoEffect => "leaves nothing to undo",
            Self::Handover => "alerts a person",
            Self::Local => "cannot fail, and has no effect",
            Self::Undoes(steps) => return format!("undoes {}", steps.join(", ")),
            Self::Intended { other_amount, after_refusal } => match (other_amount, after_refusal) {
                (false, false) => "must match its step",
                (true, false) => "may have another amount",
                (false, true) => "may follow a refusal",
                (true, true) => "may have another amount or follow a refusal",
            },
            Self::Success => "reports success",
            Self::Failure => "reports a failure",
            Self::Refused => "finds a refusal",
            Self::MaybeApplied => "may follow an effect",
        }
        .into()
    }
}

#[cfg(test)]
mod tests {
    use coordinator_saga::{Assumptions, Settings, TEMPLATES, review};
    use serde_json::{Value, json};

    use super::super::Draft;

    const PYTHON: &str = "def pay(order):\n    charge(order)\n";
    const JAVASCRIPT: &str = "async function pay(order) {\n  await charge(order);\n}";

    fn opened(source: &str, roles: &str) -> Draft {
        let stored = json!({"name": "", "source": source, "assumptions": "", "roles": roles});
        Draft::from_text(&stored.to_string())
    }

    fn accepting(reason: &str) -> String {
        let accepted = json!({"kind": "no-compensation", "tasks": ["charge"], "reason": reason});
        json!({"lines": [], "functions": [{"function": "pay", "accepted": [accepted]}]}).to_string()
    }

    #[test]
    fn every_role_and_reason_of_every_function_follows_the_source() {
        let line = |text: &str, before: u32| json!({"text": text, "equals": [before, 0]});
        let answers: [Value; 11] = [
            json!([{"differences": "refund"}, {"intended": {"other_amount": true, "after_refusal": false}}]),
            json!([{"ending": line("return x", 1)}, "success"]),
            json!([{"ending": line("return False", 0)}, "failure"]),
            json!([{"refusal": line("except Late:", 0)}, "maybe-applied"]),
            json!([{"refusal": line("if declined:", 0)}, "refused"]),
            json!([{"call": "total"}, "local"]),
            json!([{"call": "alert"}, "handover"]),
            json!([{"call": "mail"}, "no-effect"]),
            json!([{"call": "refund"}, {"undoes": ["charge", "reward"]}]),
            json!([{"call": "reward"}, "optional"]),
            json!([{"call": "charge"}, "step"]),
        ];
        let accepted = json!({"kind": "lost-input", "tasks": ["a", "b"], "reason": "Es verfällt"});
        let roles = json!({"lines": ["def pay(order):"], "functions": [
            {"function": "pay", "accepted": [], "answers": answers},
            {"function": "tip", "accepted": [accepted], "answers": []},
        ]});

        let comment = "
# Your saved roles and accepted defects.
# They apply once you declare them.
# In pay:
# - charge has an effect
# - reward has an optional effect
# - refund undoes charge, reward
# - mail leaves nothing to undo
# - alert alerts a person
# - total cannot fail, and has no effect
# - `if declined:` finds a refusal
# - `except Late:` may follow an effect
# - `return False` reports a failure
# - `return x` (occurrence 2) reports success
# - refund may have another amount
# In tip:
# - Accepted lost-input (a, b):
#   Es verfällt
";
        assert_eq!(*opened(PYTHON, &roles.to_string()).source, format!("{PYTHON}{comment}"));
    }

    #[test]
    fn the_comment_is_added_once() {
        let draft = opened(PYTHON, &accepting("It expires"));
        assert_eq!(draft.source.matches("It expires").count(), 1);
        assert_eq!(Draft::from_text(&draft.to_text()), draft);
    }

    #[test]
    fn a_reason_stays_inside_the_comment() {
        let reason = "a\nb\rc\u{2028}d\u{2029}e\0 */ \"\"\" aws-stepfunctions coordinator_saga \\";
        let quoted =
            r#"a\nb\rc\u{2028}d\u{2029}e\u{0} */ """ aws-stepfunctions coordinator_saga \"#;
        for (source, marker) in [(PYTHON, "# "), (JAVASCRIPT, "// ")] {
            let draft = opened(source, &accepting(reason));
            let added = draft.source.strip_prefix(source).unwrap().trim();
            let mut lines = added.split(['\n', '\r', '\u{2028}', '\u{2029}']);
            assert!(lines.all(|line| line.starts_with(marker)), "{added}");
            assert!(added.ends_with(quoted), "{added}");
            assert!(draft.is_undeclared());
            assert_eq!(draft.language(), Draft::unnamed(source).language());
        }
    }

    #[test]
    fn unreadable_roles_are_quoted_and_empty_ones_add_nothing() {
        let source = opened(PYTHON, "{\"functions\":\n\"It expires").source;
        assert!(source.ends_with("\n# {\"functions\":\\n\"It expires\n"), "{source}");
        for roles in ["", r#"{"lines":["charge(order)"],"functions":[]}"#] {
            assert_eq!(&*opened(PYTHON, roles).source, PYTHON);
        }
    }

    #[test]
    #[cfg_attr(playground, ignore)]
    fn a_definition_that_was_typed_over_the_code_keeps_its_result() {
        let check = |source: &str| review(source, &Assumptions::default(), Settings::default());
        for template in TEMPLATES {
            let source = opened(template.source, &accepting("It expires")).source;
            assert!(source.contains("It expires"));
            assert_eq!(check(&source), check(template.source), "{}", template.id);
        }
    }
}
