//! Converts plain text for use in HTML.

/// Converts text to an id of lower-case letters, digits and hyphens.
pub(crate) fn slug(words: &str) -> String {
    let letter = |letter: char| if letter.is_alphanumeric() { letter } else { ' ' };
    let plain: String = words.to_lowercase().replace(['’', '\''], "").chars().map(letter).collect();
    plain.split_whitespace().collect::<Vec<_>>().join("-")
}

/// Escapes text for HTML content and attributes.
pub(crate) fn escaped(text: &str) -> String {
    let mut html = String::with_capacity(text.len());
    for char in text.chars() {
        match char {
            '&' => html += "&amp;",
            '<' => html += "&lt;",
            '>' => html += "&gt;",
            '"' => html += "&quot;",
            '\'' => html += "&#39;",
            char => html.push(char),
        }
    }
    html
}
