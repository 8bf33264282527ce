//! Rewrites the parts of real JSON files that are not YAML, without moving anything to another
//! line.
//!
//! These are tabs, surrogate pairs, the `//` and `/* */` comments that Seata's parser accepts, and
//! `${…}` placeholders outside strings.

use std::fmt::Write;

/// The maximum length of a placeholder, in bytes. It keeps the search for a closing brace linear.
const MAX_PLACEHOLDER: usize = 200;

/// Returns the text as YAML if it starts like JSON.
pub(super) fn to_yaml(source: &str) -> Option<String> {
    convert(source, |placeholder| format!("'{}'", placeholder.replace('\'', "''")))
}

/// Like [`to_yaml`], but overwrites each placeholder with letters, so that every value stays in its
/// column.
pub(super) fn mask(source: &str) -> Option<String> {
    convert(source, |placeholder| placeholder.replace(|it| it != '\n', "x"))
}

fn convert(source: &str, replace_placeholder: fn(&str) -> String) -> Option<String> {
    let start = source.trim_start();
    if !start.starts_with(['{', '[']) && !start.starts_with("//") && !start.starts_with("/*") {
        return None;
    }

    let (mut result, mut rest) = (String::with_capacity(source.len()), source);
    // Whether a value can start here, as opposed to the middle of an unquoted YAML scalar.
    let (mut is_between, mut follows_colon) = (true, false);
    while let Some(first) = rest.chars().next() {
        let is_separate = is_between && !follows_colon || result.ends_with([' ', '\n']);
        let line = || rest.find('\n').unwrap_or(rest.len());
        let length = match first {
            '"' if is_between => string(rest, &mut result),
            '\'' if is_between => {
                copy(rest, rest[1..].find('\'').map_or(1, |it| it + 2), &mut result)
            }
            '#' if is_separate => blank(rest, line(), &mut result),
            '/' if is_separate && rest.starts_with("//") => blank(rest, line(), &mut result),
            '/' if is_separate && rest.starts_with("/*") => match rest[2..].find("*/") {
                Some(end) => blank(rest, end + 4, &mut result),
                None => copy(rest, rest.len(), &mut result),
            },
            '$' if is_between && let Some(length) = placeholder(rest) => {
                result.push_str(&replace_placeholder(&rest[..length]));
                length
            }
            '\t' => blank(rest, 1, &mut result),
            _ => {
                is_between = "{}[],:".contains(first) || (is_between && first.is_whitespace());
                copy(rest, first.len_utf8(), &mut result)
            }
        };
        follows_colon = first == ':';
        rest = &rest[length..];
    }
    Some(result)
}

fn copy(text: &str, length: usize, result: &mut String) -> usize {
    result.push_str(&text[..length]);
    length
}

fn blank(text: &str, length: usize, result: &mut String) -> usize {
    result.extend(text[..length].chars().map(|it| if it == '\n' { it } else { ' ' }));
    length
}

fn placeholder(text: &str) -> Option<usize> {
    let mut inside = text.strip_prefix("${")?.bytes().take(MAX_PLACEHOLDER);
    inside.position(|byte| byte == b'}').map(|end| end + 3)
}

/// Copies the string at the start of the text, and returns its length.
fn string(text: &str, result: &mut String) -> usize {
    let (mut end, mut padding) = (copy(text, 1, result), 0);
    while let Some(first) = text[end..].chars().next() {
        let rest = &text[end..];
        end += match (first, code_unit(rest)) {
            (_, Some(high @ 0xD800..=0xDFFF)) => {
                let units = std::iter::once(high).chain(code_unit(&rest[6..]));
                if let Some(Ok(character)) = char::decode_utf16(units).next() {
                    _ = write!(result, "\\U{:08X}", u32::from(character));
                    padding += 2;
                    12
                } else {
                    copy("\\uFFFD", 6, result)
                }
            }
            ('\\', _) => copy(rest, rest.chars().take(2).map(char::len_utf8).sum(), result),
            _ => copy(rest, first.len_utf8(), result),
        };
        if first == '"' {
            break;
        }
    }

    result.extend(std::iter::repeat_n(' ', padding));
    end
}

fn code_unit(text: &str) -> Option<u16> {
    u16::from_str_radix(text.strip_prefix("\\u")?.get(..4)?, 16).ok()
}
