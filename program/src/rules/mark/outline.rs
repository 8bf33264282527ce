//! Finds the functions of a Python, JavaScript or Rust source by its indentation, and compares
//! their code.
//!
//! A source that is laid out in an unusual way yields fewer functions, which only makes a mark less
//! precise.

use std::collections::BTreeSet;

use crate::Language;

/// The words that can stand before a parenthesis and a brace without naming a method.
const KEYWORDS: [&str; 6] = ["if", "for", "while", "switch", "catch", "function"];

/// A line of code, without its indentation and comment.
pub(super) struct Line<'a> {
    pub(super) number: u32,
    pub(super) indent: usize,
    pub(super) code: &'a str,
    pub(super) language: Language,
}

/// A function or method, including the functions that are nested in it.
pub(super) struct Function<'a> {
    pub(super) name: &'a str,
    /// The name of its class or type, or an empty string.
    pub(super) class: &'a str,
    /// The lines of its signature and its body.
    lines: Vec<Line<'a>>,
}

impl<'a> Function<'a> {
    pub(super) fn language(&self) -> Language {
        self.lines[0].language
    }

    pub(super) fn contains(&self, line: u32) -> bool {
        let ends = self.lines.first().zip(self.lines.last());
        ends.is_some_and(|(first, last)| (first.number..=last.number).contains(&line))
    }

    /// Returns the lines after the signature, or all lines if there are no others.
    pub(super) fn body(&self) -> &[Line<'a>] {
        let mut depth = 0;
        let end = self.lines.iter().position(|line| {
            depth += line.nesting("(", ")");
            depth <= 0
        });
        let body = &self.lines[end.map_or(0, |end| end + 1)..];
        if body.is_empty() { &self.lines } else { body }
    }

    /// Returns the body in a form that does not depend on comments, line breaks, quotes or the
    /// width of an indent.
    pub(super) fn fingerprint(&self, language: Language) -> String {
        let mut text = String::new();
        let mut open_blocks: Vec<usize> = Vec::new();
        let mut depth = 0;

        for line in self.body() {
            if language == Language::Python && depth <= 0 {
                open_blocks.retain(|indent| *indent < line.indent);
                open_blocks.push(line.indent);
                text.extend(open_blocks.iter().map(|_| '\t'));
            }
            depth += line.nesting("([{", ")]}");
            text.extend(line.code.chars().filter(|letter| !" \t;,'\"".contains(*letter)));
        }
        text
    }
}

impl Line<'_> {
    /// Returns whether the line calls a function of this name.
    pub(super) fn calls(&self, name: &str) -> bool {
        self.code.match_indices(name).any(|(at, _)| {
            !self.code[..at].ends_with(is_name_letter)
                && self.code[at + name.len()..].starts_with('(')
        })
    }

    pub(super) fn assigns_state(&self) -> bool {
        self.code.contains(".state = ")
    }

    /// Returns whether the line appears to change a variable of the process.
    pub(super) fn updates(&self) -> bool {
        let place = if self.language == Language::Rust {
            let statement = self.code.rsplit("=> ").next().unwrap_or_default();
            let place = statement.trim_start_matches(['*', '(']).strip_prefix("self");
            place.map(|place| place.trim_start_matches('.'))
        } else {
            let code = self.code.rsplit_once(") this.").map(|(_, statement)| statement);
            let code = code.or_else(|| self.code.trim_start_matches("del ").strip_prefix("self."));
            code.or_else(|| self.code.strip_prefix("this."))
        };

        // A method of the process has a parenthesis after its name, unlike a variable.
        place.is_some_and(|place| !place[leading_name(place).len()..].starts_with('('))
    }

    /// Returns whether the line has a condition or a loop.
    pub(super) fn branches(&self) -> bool {
        // Rust needs a `match` on an argument where the other languages pass its string along.
        let subject = self.code.strip_circumfix("match ", " {");
        if subject.is_some_and(|subject| subject == leading_name(subject) && subject != "message") {
            return false;
        }
        ["if", "for", "while", "match", "switch"].contains(&leading_name(self.code))
    }

    /// Returns whether a line of Rust has code that may be skipped, in itself or in its block.
    pub(super) fn is_condition(&self) -> bool {
        let start = leading_name(self.code);
        ["if", "for", "while"].contains(&start)
            || self.code.starts_with("} else")
            || self.code.contains(" =>")
            // The block of an arm whose pattern takes several lines.
            || self.code == "{"
    }

    /// Returns whether the line has a name of the wire protocol, as a string or a Rust variant.
    pub(super) fn names(&self, name: &str) -> bool {
        literals(self.code).contains(name)
            || (self.language == Language::Rust
                && variants(self.code).any(|(_, variant)| is_variant_of(variant, name)))
    }

    /// Returns the number of brackets that the line opens, minus the number that it closes.
    fn nesting(&self, opening: &str, closing: &str) -> i64 {
        let change = |it| i64::from(opening.contains(it)) - i64::from(closing.contains(it));
        let is_quote = |it| it == '"' || (it == '\'' && self.language != Language::Rust);
        self.code.split(is_quote).step_by(2).flat_map(str::chars).map(change).sum()
    }
}

/// Returns the enum and the variant of each path such as `Message::Yes` in some Rust code.
pub(super) fn variants(code: &str) -> impl Iterator<Item = (&str, &str)> {
    let paths = code.match_indices("::").map(|(at, _)| {
        let owner = code[..at].rsplit(|letter| !is_name_letter(letter)).next();
        (owner.unwrap_or_default(), leading_name(&code[at + 2..]))
    });
    paths.filter(|(_, variant)| variant.starts_with(char::is_uppercase))
}

/// Returns whether a variant such as `VoteReq` or `Phase1a` stands for a name such as VOTE-REQ or `1a`.
pub(super) fn is_variant_of(variant: &str, name: &str) -> bool {
    let (variant, name) = (variant.to_lowercase(), name.to_lowercase().replace(['-', '_'], ""));
    variant == name || (name.starts_with(char::is_numeric) && variant.ends_with(&name))
}

/// Returns the contents of the string literals in some code.
pub(super) fn literals(code: &str) -> BTreeSet<&str> {
    code.split(['"', '\'']).skip(1).step_by(2).collect()
}

/// Returns the functions of a source, in order.
pub(super) fn functions(source: &str, language: Language) -> Vec<Function<'_>> {
    let mut functions: Vec<Function<'_>> = Vec::new();
    let mut class = "";
    // The indentation of the signature of the last function, until that function ends.
    let mut open = None;
    for line in code_lines(source, language) {
        let continues_signature = line.code.starts_with(')')
            || (language == Language::Rust && ["where", "{"].contains(&line.code));
        let is_inside =
            |indent| line.indent > indent || (line.indent == indent && continues_signature);
        if open.is_some_and(is_inside)
            && let Some(function) = functions.last_mut()
        {
            function.lines.push(line);
            continue;
        }

        let code = line.code.trim_start_matches("export ");
        if line.indent == 0 {
            class = class_name(code, language).unwrap_or_default();
        }
        let name = declared_name(code, language, !class.is_empty());
        open = name.map(|_| line.indent);
        functions.extend(name.map(|name| Function { name, class, lines: vec![line] }));
    }
    functions
}

/// Returns the name of the class or type whose methods follow this code.
fn class_name(code: &str, language: Language) -> Option<&str> {
    if language != Language::Rust {
        return code.strip_prefix("class ").map(leading_name);
    }
    let header = code.strip_prefix("impl ")?;
    header.rsplit(" for ").next().map(leading_name)
}

/// Returns the name of the function whose signature starts with this code.
fn declared_name(code: &str, language: Language, is_in_class: bool) -> Option<&str> {
    let name = if language == Language::Python {
        leading_name(code.strip_prefix("def ")?)
    } else if language == Language::Rust {
        let (before, rest) = code.split_once("fn ")?;
        let is_qualifier = |word: &str| word == "const" || word.starts_with("pub");
        before.split_whitespace().all(is_qualifier).then(|| leading_name(rest))?
    } else if let Some(rest) = code.strip_prefix("function ") {
        leading_name(rest)
    } else if let Some(rest) = code.strip_prefix("const ").filter(|rest| rest.contains("=>")) {
        leading_name(rest)
    } else {
        let rest = code.trim_start_matches("static ").trim_start_matches("get ");
        let name = leading_name(rest);
        let is_method = is_in_class && rest[name.len()..].trim_start().starts_with('(');
        is_method.then_some(name).filter(|name| !KEYWORDS.contains(name))?
    };
    (!name.is_empty()).then_some(name)
}

fn is_name_letter(letter: char) -> bool {
    letter.is_alphanumeric() || "_$#".contains(letter)
}

fn leading_name(code: &str) -> &str {
    code.split(|letter| !is_name_letter(letter)).next().unwrap_or_default()
}

/// Returns the lines that are not blank, a comment or a docstring.
fn code_lines(source: &str, language: Language) -> Vec<Line<'_>> {
    let (comment, blocks): (_, &[_]) = match language {
        Language::Python => ("#", &[("\"\"\"", "\"\"\""), ("'''", "'''")]),
        _ => ("//", &[("/*", "*/")]),
    };

    // In Rust, an apostrophe usually starts a lifetime.
    let quotes = if language == Language::Rust { "\"" } else { "\"'`" };

    let mut lines = Vec::new();
    let mut block_end = None;
    for (number, text) in (1..).zip(source.lines()) {
        let code = text.trim_start();
        let block = match block_end {
            Some(end) => Some((code, end)),
            None => blocks.iter().find_map(|(start, end)| Some((code.strip_prefix(start)?, *end))),
        };
        let code = if let Some((rest, end)) = block {
            let after = rest.split_once(end).map(|(_, after)| after);
            block_end = after.is_none().then_some(end);
            after.unwrap_or_default()
        } else {
            code
        };

        let code = without_comment(code, comment, quotes).trim();
        if !code.is_empty() {
            let indent = text.len() - text.trim_start().len();
            lines.push(Line { number, indent, code, language });
        }
    }
    lines
}

fn without_comment<'a>(code: &'a str, comment: &str, quotes: &str) -> &'a str {
    let mut quote = None;
    for (at, letter) in code.char_indices() {
        match quote {
            Some(open) if open == letter => quote = None,
            None if quotes.contains(letter) => quote = Some(letter),
            None if code[at..].starts_with(comment) => return &code[..at],
            _ => {}
        }
    }
    code
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fingerprint(source: &str, language: Language) -> String {
        functions(source, language)[0].fingerprint(language)
    }

    #[test]
    fn a_line_belongs_to_the_function_around_it() {
        let python = "class A(Process):\n  def on_boot(\n    self,\n  ):\n    if (a):\n      b()\nserve(A)\n";
        let javascript =
            "class A {\n  onBoot(log) {\n    if(a) {\n      b();\n    }\n  }\n}\nserve([A]);\n";
        let rust = "impl Process for A {\n  pub fn on_boot(\n    a: &'static str,\n  ) { // '\n    b();\n  }\n}\n";
        for (source, language, name, body) in [
            (rust, Language::Rust, "on_boot", 5),
            (python, Language::Python, "on_boot", 5),
            (javascript, Language::JavaScript, "onBoot", 3),
        ] {
            let [function] = &functions(source, language)[..] else { panic!("{source}") };
            assert_eq!((function.class, function.name), ("A", name));
            assert_eq!(function.body()[0].number, body);
            assert_eq!([1, 5, 7].map(|line| function.contains(line)), [false, true, false]);
        }
    }

    #[test]
    fn renaming_and_reformatting_keep_the_fingerprint() {
        let plain =
            fingerprint("def a(x):\n    if x:\n        f(x, \"#\")\n    g()\n", Language::Python);
        let reformatted = "def b(x: int):\n  \"\"\"Does\n  it.\"\"\"\n  if x:  # why\n    f(\n      x,\n      '#',\n    )\n  g()\n";
        assert_eq!(fingerprint(reformatted, Language::Python), plain);
        let indented = "def a(x):\n    if x:\n        f(x, \"#\")\n        g()\n";
        assert_ne!(fingerprint(indented, Language::Python), plain);
    }
}
