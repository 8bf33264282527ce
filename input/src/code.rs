//! Distinguishes Python and JavaScript from each other, and from YAML or JSON.

use core::fmt::{self, Display, Formatter};

use crate::keys::after_opening_brace;

/// A language whose code Coordinator can check in the browser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// Python.
    Python,
    /// JavaScript or TypeScript.
    JavaScript,
}

impl Display for Language {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Python => "Python",
            Self::JavaScript => "JavaScript",
        })
    }
}

/// Returns the language of a source, or `None` for a definition. The text decides if it can,
/// because it may have been pasted over a file of another kind.
pub(crate) fn language(name: &str, source: &str) -> Option<Language> {
    // The importers explain what to do with CDK code.
    let is_cdk = statements(source)
        .any(|line| line.contains("aws-stepfunctions") || line.contains("aws_stepfunctions"));
    if after_opening_brace(source).is_some() || is_cdk && !source.contains("Saga(") {
        return None;
    }

    let by_name = || match &*name.rsplit_once('.')?.1.to_ascii_lowercase() {
        "py" => Some(Syntax::Code(Language::Python)),
        "js" | "mjs" | "cjs" | "ts" | "mts" | "cts" => Some(Syntax::Code(Language::JavaScript)),
        _ => None,
    };

    // A line of a docstring or a comment can look like any language, but hardly like the import of
    // a kit.
    let kits =
        ["coordinator_saga", "coordinator-saga.mjs", "from coordinator import", "coordinator.mjs"];
    let imports = source.lines().filter(|line| kits.iter().any(|it| line.contains(it)));
    match imports
        .chain(source.lines())
        .find_map(of_line)
        .or_else(|| of_excerpt(source))
        .or_else(by_name)?
    {
        Syntax::Code(language) => Some(language),
        Syntax::Other => None,
    }
}

/// Returns whether a text starts like neither JSON nor a YAML mapping.
pub fn is_not_data(source: &str) -> bool {
    let source = source.trim_start_matches('\u{FEFF}');
    let is_data = |line: &str| {
        line.starts_with(['{', '-', '%', '"'])
            || line.split(' ').next().is_some_and(|word| word.contains(':'))
    };
    // Only the first line counts, so that a typo further down keeps its own error.
    statements(source).next().is_some_and(|line| !is_data(line))
        && !source.contains("\nsteps:")
        && after_opening_brace(source).is_none()
}

/// Returns whether code names a saga kit outside its comments.
pub(crate) fn uses_saga_kit(source: &str) -> bool {
    statements(source).any(|it| it.contains("coordinator_saga") || it.contains("coordinator-saga"))
}

/// Returns whether JavaScript has types. Only its label depends on this.
pub fn is_typescript(name: &str, source: &str) -> bool {
    let starts =
        ["interface ", "type ", "enum ", "import type ", "private ", "public ", "protected "];
    let has_type = |line: &str| {
        let line = line.trim_start_matches("export ");
        // A colon after the first parameter, or after the name of a variable.
        let mut names =
            ["(", "let ", "const "].into_iter().flat_map(|opener| line.split(opener).skip(1));
        starts.iter().any(|start| line.starts_with(start))
            || line.contains("): ") && line.ends_with('{')
            || names.any(|text| after_name(text).is_some_and(|rest| rest.starts_with(": ")))
    };
    matches!(name.rsplit('.').next(), Some("ts" | "mts" | "cts"))
        || statements(source).any(has_type)
}

/// Returns the trimmed lines that are neither blank nor comments.
pub(crate) fn statements(source: &str) -> impl Iterator<Item = &str> {
    source.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with(['#', '/', '*']))
}

/// Returns the text after a leading identifier.
fn after_name(text: &str) -> Option<&str> {
    let rest = text.trim_start_matches(|it: char| it.is_alphanumeric() || it == '_' || it == '$');
    (rest.len() < text.len()).then_some(rest)
}

/// Recognises a class, a method or a route handler at any indentation, unless the text starts as
/// YAML or JSON does.
fn of_excerpt(source: &str) -> Option<Syntax> {
    let first = statements(source).next()?;
    if first.starts_with(['-', '%', '[', '<']) || first.split([' ', '(']).next()?.ends_with(':') {
        return None;
    }

    statements(source).find_map(|line| {
        let modifiers = ["public ", "private ", "protected ", "static ", "override ", "async "];
        let head = modifiers.iter().fold(line, |rest, it| rest.trim_start_matches(it));
        let is_method = after_name(head).is_some_and(|it| it.starts_with(['(', '<']))
            && (head != line || line.ends_with(") {") || line.contains("): "));
        let is_handler = ["=> {", "function (", "function(", "async function "]
            .iter()
            .any(|it| line.contains(it));
        of_line(line)
            .or_else(|| (is_method || is_handler).then_some(Syntax::Code(Language::JavaScript)))
    })
}

enum Syntax {
    Code(Language),
    Other,
}

/// Recognises a statement at the top level. Code inside a YAML template is indented, so it never
/// matches.
fn of_line(line: &str) -> Option<Syntax> {
    let (word, rest) = line.strip_prefix("async ").unwrap_or(line).split_once(' ')?;
    let statement = rest.split('#').next().unwrap_or_default().trim_end();
    Some(Syntax::Code(match word {
        "def" => Language::Python,
        "from" if statement.contains(" import ") => Language::Python,
        "import" if !statement.contains(['{', '*', '"', '\'', ';']) => Language::Python,
        // An import of Java has a path, but no quoted module.
        "import"
            if statement.ends_with(';')
                && statement.contains('.')
                && !statement.contains(['"', '\'', '=']) =>
        {
            return Some(Syntax::Other);
        }
        "import" | "function" | "export" | "const" | "let" => Language::JavaScript,
        // Go, Java and saga files.
        "package" | "version:" => return Some(Syntax::Other),
        _ => return None,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_are_told_from_object_literals() {
        for typed in ["function a(b: B) {", "let a: A;", "async a(): Promise<void> {"] {
            assert!(is_typescript("", typed), "{typed}");
        }
        assert!(!is_typescript("a.js", "const a = b({ type: c ? d(e) : f });"));
    }

    #[test]
    fn other_languages_and_prose_are_not_data() {
        for text in [
            "// A: b\npublic class A {\n}",
            "package main\n",
            "using System;\n",
            "First we charge: then ship.",
        ] {
            assert!(is_not_data(text), "{text}");
        }
        for text in ["", "# A saga\nversion: 1\n", "version 1\nsteps:\n", "{ \"States\": "] {
            assert!(!is_not_data(text), "{text}");
        }
    }

    #[test]
    fn the_text_decides_before_the_name() {
        let (python, javascript) = (Some(Language::Python), Some(Language::JavaScript));
        for (name, source, expected) in [
            ("saga.yaml", "import time  # it's virtual\n", python),
            ("a.mjs", "# Mine\nasync def checkout():\n    pass\n", python),
            ("saga.yaml", "import { Saga } from './coordinator-saga.mjs';\n", javascript),
            (
                "a.py",
                "\"\"\"A\nfunction that pays.\"\"\"\nfrom coordinator_saga import Saga\n",
                python,
            ),
            ("", "\"\"\"A\nfunction that votes.\"\"\"\nfrom coordinator import serve\n", python),
            (
                "",
                "/*\nimport this first\n*/\nimport { serve } from './coordinator.mjs';\n",
                javascript,
            ),
            ("a.JS", "checkout();\n", javascript),
            ("a.py", "", python),
            ("", "    @atomic\n    def pay(self):\n        pass\n", python),
            ("", "class Shop:\n    async def pay(self):\n        pass\n", python),
            ("a.py", "  private async pay(\n    order: Order,\n  ) {}\n", javascript),
            ("", "pay(order) {\n  charge(order);\n}\n", javascript),
            ("", "app.post('/pay/:id', async (req, res) => {\n});\n", javascript),
            ("", "public void pay(Order order) {\n  charge(order);\n}\n", None),
            ("a.yaml", "Resources:\n  Code: |\n    def handler():\n", None),
            ("stack.py", "from aws_cdk import aws_stepfunctions\n", None),
            ("", "import java.util.*;\nclass A {\n  public A(B b) {}\n}\n", None),
            ("", "package main\nimport \"fmt\"\n", None),
        ] {
            assert_eq!(language(name, source), expected, "{source}");
        }
    }
}
