//! Finds the paths in Rust source, including those in `use` groups and macro calls.
use crate::sources::{Source, code_of};

/// Returns every path of two or more segments outside tests, with its line. Groups are expanded.
pub(crate) fn paths(source: &Source) -> Vec<(usize, Vec<&str>)> {
    let mut found = Vec::new();
    let mut groups: Vec<Vec<&str>> = Vec::new();
    let mut path = Vec::new();
    for (line, text) in source.lines_without_tests() {
        let mut continues = false;
        for token in tokens(code_of(text)).chain(["\n"]) {
            let is_segment = token == "*" || token.starts_with(is_word);
            match token {
                "::" => {}
                "{" if continues => groups.push(std::mem::take(&mut path)),
                _ if is_segment && (continues || path.is_empty()) => path.push(token),
                _ => {
                    let whole = [groups.concat(), path.clone()].concat();
                    if !path.is_empty() && whole.len() > 1 {
                        found.push((line, whole));
                    }
                    path.clear();
                    path.extend(is_segment.then_some(token));
                    if token == "}" {
                        groups.pop();
                    }
                }
            }
            continues = token == "::";
        }
    }
    found
}

/// Splits code into words, `::` and single characters. A renaming, ` as name`, is one token.
fn tokens(mut code: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let first = code.chars().next()?;
        let rest = match code.strip_prefix(" as ") {
            Some(name) if !name.trim_start_matches(is_word).starts_with("::") => {
                name.trim_start_matches(is_word)
            }
            _ if is_word(first) => code.trim_start_matches(is_word),
            _ => code.strip_prefix("::").unwrap_or_else(|| &code[first.len_utf8()..]),
        };
        let token = &code[..code.len() - rest.len()];
        code = rest;
        Some(token)
    })
}

fn is_word(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}
