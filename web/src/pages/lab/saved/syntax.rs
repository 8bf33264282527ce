//! Distinguishes a saga that is written as code from a definition in YAML or JSON.

use coordinator_learn::solution::Language;

/// Returns the language of a source, or `None` for a definition. The text decides if it can, because it may have been
/// pasted over a file of another kind.
pub(super) fn language(name: &str, source: &str) -> Option<Language> {
    // The importers explain what to do with CDK code.
    let is_cdk = ["aws-stepfunctions", "aws_stepfunctions"].iter().any(|it| source.contains(it));
    if source.trim_start().starts_with('{') || is_cdk && !source.contains("Saga(") {
        return None;
    }
    let by_name = || match &*name.rsplit_once('.')?.1.to_ascii_lowercase() {
        "py" => Some(Syntax::Code(Language::Python)),
        "js" | "mjs" => Some(Syntax::Code(Language::JavaScript)),
        _ => None,
    };
    // A line of a docstring or a comment can look like any language, but hardly like the import of a kit.
    let kits = ["coordinator_saga", "coordinator-saga.mjs"];
    let imports = source.lines().filter(|line| kits.iter().any(|it| line.contains(it)));
    match imports.chain(source.lines()).find_map(of_line).or_else(by_name)? {
        Syntax::Code(language) => Some(language),
        Syntax::Other => None,
    }
}

enum Syntax {
    Code(Language),
    Other,
}

/// Recognises a statement at the top level. Code inside a YAML template is indented, so it never matches.
fn of_line(line: &str) -> Option<Syntax> {
    let (word, rest) = line.strip_prefix("async ").unwrap_or(line).split_once(' ')?;
    let statement = rest.split('#').next().unwrap_or_default().trim_end();
    Some(Syntax::Code(match word {
        "def" => Language::Python,
        "from" if statement.contains(" import ") => Language::Python,
        "import" if !statement.contains(['{', '*', '"', '\'', ';']) => Language::Python,
        "import" | "function" | "export" | "const" | "let" => Language::JavaScript,
        // Go, Java and saga files.
        "package" | "version:" => return Some(Syntax::Other),
        _ => return None,
    }))
}

#[cfg(test)]
mod tests {
    use coordinator_saga::TEMPLATES;

    use super::*;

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
            ("a.JS", "checkout();\n", javascript),
            ("a.py", "", python),
            ("a.yaml", "Resources:\n  Code: |\n    def handler():\n", None),
            ("stack.py", "from aws_cdk import aws_stepfunctions\n", None),
            ("", "package main\nimport \"fmt\"\n", None),
        ] {
            assert_eq!(language(name, source), expected, "{source}");
        }
        assert!(TEMPLATES.iter().all(|it| language("main.py", it.source).is_none()));
    }
}
