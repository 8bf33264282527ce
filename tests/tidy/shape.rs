//! Limits the length of files and functions, and checks the file names of modules. Generated files are exempt.
//!
//! Only lines of code count, so that a limit is never a reason to remove a comment or a blank line.
use crate::Complaint;
use crate::sources::Source;

const FILE_LINES: usize = 400;
const FUNCTION_LINES: usize = 60;
/// A component is one `html!`, which reads well at greater length.
const COMPONENT_LINES: usize = 90;

pub(crate) fn long_file(source: &Source) -> Vec<Complaint> {
    let length = count_code(source, source.lines_without_tests().map(|(_, line)| line));
    // Users copy a kit as one file, so it cannot be split.
    let is_kit = source.path.contains("/kits/") && source.path.contains("/coordinator.");
    if !source.is_code() || source.is_generated() || is_kit || length <= FILE_LINES {
        return Vec::new();
    }
    let text = format!(
        "{length} lines of code without its tests, more than {FILE_LINES}: move one noun to its own file"
    );
    vec![source.complaint(1, &text)]
}

pub(crate) fn module_file(source: &Source) -> Vec<Complaint> {
    if !source.path.ends_with("/mod.rs") || source.is_generated() {
        return Vec::new();
    }
    vec![
        source.complaint(
            1,
            "a module `foo` lies in `foo.rs` beside its folder `foo`: rename the file",
        ),
    ]
}

/// Relies on the formatter: a function ends at the first `}` as far left as its `fn`.
pub(crate) fn long_functions(source: &Source) -> Vec<Complaint> {
    if !source.is("rs") || source.is_generated() {
        return Vec::new();
    }
    let lines: Vec<&str> = source.text.lines().collect();
    let mut complaints = Vec::new();
    for (start, line) in lines.iter().enumerate().filter(|(_, line)| starts_function(line)) {
        let limit = if is_component(&lines[..start]) { COMPONENT_LINES } else { FUNCTION_LINES };
        let end = start + function_length(&lines[start..]);
        let length = count_code(source, lines[start..end].iter().copied());
        if length > limit {
            let name = line
                .split("fn ")
                .nth(1)
                .and_then(|rest| rest.split(['(', '<']).next())
                .unwrap_or_default();
            let text = format!(
                "`{name}` has {length} lines of code, more than {limit}: give a part of it a name"
            );
            complaints.push(source.complaint(start + 1, &text));
        }
    }
    complaints
}

/// Counts the lines that are neither blank nor only a comment. `source` selects the syntax of comments.
fn count_code<'a>(source: &Source, lines: impl Iterator<Item = &'a str>) -> usize {
    let line_comment = if source.is("py") { "#" } else { "//" };
    let mut in_block_comment = false;
    let mut count = 0;

    for line in lines {
        let mut code = line.trim();
        if in_block_comment || code.starts_with("/*") {
            let after = code.split_once("*/").map(|(_, after)| after.trim());
            in_block_comment = after.is_none();
            code = after.unwrap_or_default();
        }
        count += usize::from(!code.is_empty() && !code.starts_with(line_comment));
    }
    count
}

fn starts_function(line: &str) -> bool {
    let Some((before, _)) = line.split_once("fn ") else {
        return false;
    };
    before.split_whitespace().all(|word| {
        // `pub(in crate::story)` is two words.
        let is_visibility =
            word.starts_with("pub") || (before.contains("pub(in ") && word.ends_with(')'));
        is_visibility || ["const", "async", "unsafe", "extern", "\"C\""].contains(&word)
    })
}

fn is_component(before: &[&str]) -> bool {
    let above = before.iter().rev().map(|line| line.trim());
    let mut attributes = above.take_while(|line| line.starts_with("#[") || line.starts_with("///"));
    attributes
        .any(|line| line.starts_with("#[component") || line.starts_with("#[function_component"))
}

fn function_length(lines: &[&str]) -> usize {
    let indent = indent_of(lines[0]);
    let ends = |line: &str| indent_of(line) == indent && line.trim_start().starts_with('}');
    let has_no_body = |line: &str| indent_of(line) == indent && line.ends_with(';');
    let on_one_line = lines[0].ends_with('}') || has_no_body(lines[0]);
    if on_one_line {
        return 1;
    }
    let end = lines.iter().skip(1).position(|line| ends(line) || has_no_body(line));
    end.map_or(lines.len(), |end| end + 2)
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[test]
fn blank_lines_and_comments_are_not_code() {
    for (path, text, expected) in [
        ("a.rs", "//! A.\n\n/// B.\n#[test]\n  // C.\n*a = 1; // D.\n", 2),
        ("a.mjs", "/**\n * A.\n */\n/** B. */\n/** @type {C} */ (c).d();\n#e = 1;\n", 2),
        ("a.py", "# A.\n\nb = (1  # C.\n    // 2)\n", 2),
    ] {
        let source = Source { path: path.to_owned(), text: text.to_owned() };
        assert_eq!(count_code(&source, text.lines()), expected, "{path}");
    }
}

#[test]
fn the_limits_count_only_code() {
    let complaints = |code_lines: usize| {
        let body = "    // Why.\n    step();\n\n".repeat(code_lines - 2);
        let source = Source { path: "a.rs".to_owned(), text: format!("fn long() {{\n{body}}}\n") };
        [long_functions, long_file].map(|rule| rule(&source).len())
    };
    assert_eq!(complaints(FUNCTION_LINES), [0, 0]);
    assert_eq!(complaints(FUNCTION_LINES + 1), [1, 0]);
    assert_eq!(complaints(FILE_LINES), [1, 0]);
    assert_eq!(complaints(FILE_LINES + 1), [1, 1]);
}

#[test]
fn only_a_marker_in_the_first_line_exempts_a_file() {
    let complaints = |head: &str| {
        let text = format!("{head}\nfn long() {{\n{}}}\n", "    step();\n".repeat(FILE_LINES));
        let source = Source { path: "client/mod.rs".to_owned(), text };
        [long_file, long_functions, module_file].map(|rule| rule(&source).len())
    };
    assert_eq!(complaints("// @generated by a tool"), [0; 3]);
    assert_eq!(complaints("// A client.\n// @generated by a tool"), [1; 3]);
}

#[test]
fn a_function_is_found_whatever_its_visibility() {
    for start in ["", "pub ", "pub(super) const ", "pub(in crate::story) "] {
        assert!(starts_function(&format!("    {start}fn step() {{")), "{start}");
    }
    assert!(!starts_function("    // a fn in a comment"));
}
