//! Repairs links that chat or mail programs have changed.
//!
//! A repair removes only additions, and leaves everything else for the strict readers to accept or
//! reject. Each step passes over the text a bounded number of times.
//!
//! A repair undoes up to three layers of encoding, including a mail filter's redirection. The title
//! of a comparison may be any text, so punctuation after it becomes part of it.

mod address;
mod closing;
mod percent;
mod query;
mod wrapping;

use alloc::{borrow::Cow, format};

use address::Address;

/// Removes the additions that chat and mail programs make to a link, a bare code or the name of a
/// library run.
///
/// These are closing punctuation, brackets and quotes, Markdown, HTML entities, percent-encoding,
/// line wraps, invisible characters and tracking parameters. A link without them is returned
/// unchanged. So is an ellipsis, because the text before it could name another run.
///
/// ```
/// use coordinator_input::repair_link;
///
/// let mail = "> [This run](https://example.org/#/check/2pc-\n> commit?crashes=2&amp;utm_source=mail).";
/// assert_eq!(repair_link(mail), "https://example.org/#/check/2pc-commit?crashes=2");
/// ```
pub fn repair_link(text: &str) -> Cow<'_, str> {
    let joined = wrapping::joined(text);
    let Address { page, path, query } = Address::of(wrapping::unwrapped(&joined));
    let page = page.replace(is_noise, "");

    let repaired = if query::is_setting(&path) {
        format!("{page}{}", query::repaired(&format!("{path}{query}")))
    } else {
        let query = query::repaired(query.strip_prefix('?').unwrap_or(&query));
        let mark = if query.is_empty() { "" } else { "?" };
        format!("{page}{}{mark}{query}", address::repaired_path(&path, query.is_empty()))
    };
    if repaired.is_empty() || repaired == text { Cow::Borrowed(text) } else { Cow::Owned(repaired) }
}

/// Returns whether a text holds one link with a `#/` route, and nothing else that [`repair_link`]
/// would leave.
pub fn is_link(text: &str) -> bool {
    let link = repair_link(text);
    let Some((page, route)) = link.split_once("#/") else { return false };

    // A reference in JSON or YAML has a `#/` too.
    let is_url = page.is_empty() || page.contains("://") || page.contains(".html");
    let is_one = !page.contains(['{', '"', '\'']) && !route.contains("#/");
    is_url && is_one && !link.contains(char::is_whitespace)
}

/// Returns whether a character has no width, and no meaning in any part of a link.
const fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}')
}

/// Returns whether a character is an addition anywhere but in a title: an invisible one, a joiner,
/// a mark of writing direction, or the escape of Markdown.
const fn is_noise(character: char) -> bool {
    is_invisible(character)
        || matches!(
            character,
            '\\' | '\u{200c}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        )
}

#[cfg(test)]
mod tests;
