//! Repairs the settings of a link.
//!
//! The readers of settings ignore a value that they cannot parse, so a link with a final full stop
//! would open without its last setting. A setting that holds more than a name or a number must be
//! listed in `Syntax::of`.

use alloc::{format, string::String, vec::Vec};

use super::{
    address::without_wraps,
    closing::{trimmed, trimmed_expression},
    is_noise,
    percent::{decoded, fully_decoded},
};

/// The parameters that analytics and advertising services append, besides those that start with
/// `utm_`.
const TRACKING: [&str; 12] = [
    "fbclid", "gclid", "dclid", "gbraid", "wbraid", "msclkid", "yclid", "igshid", "mc_cid",
    "mc_eid", "_hsenc", "_hsmi",
];

/// The syntax of a setting's value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Syntax {
    /// Any text. An addition cannot be told from its content, so it is never changed.
    Text,
    /// A goal or JSON, which has escapes, spaces and brackets of its own.
    Expression,
    /// Base64url without a checksum.
    Attachment,
    /// A name or a number.
    Word,
}

impl Syntax {
    fn of(name: &str) -> Self {
        match name.to_ascii_lowercase().as_str() {
            "title" | "q" => Self::Text,
            "goal" | "progress" => Self::Expression,
            "review" => Self::Attachment,
            _ => Self::Word,
        }
    }
}

/// Returns whether a fragment is a setting without a route, as Learn's searches and progress links
/// are.
pub(super) fn is_setting(fragment: &str) -> bool {
    fragment.starts_with("q=") || fragment.starts_with("progress=")
}

/// Repairs the text after a `?`. Returns an empty string if no setting remains.
pub(super) fn repaired(query: &str) -> String {
    // Some programs encode the signs of a query, but not its `?`.
    let is_encoded = !query.contains('=') && (query.contains("%3D") || query.contains("%3d"));
    let query = if is_encoded { decoded(query) } else { query.into() };

    let settings: Vec<_> = query.split('&').filter_map(Setting::of).collect();
    let last = settings.len().saturating_sub(1);
    let written = settings.iter().enumerate().map(|(index, it)| it.repaired(index == last));
    written.filter(|setting| !setting.is_empty()).collect::<Vec<_>>().join("&")
}

struct Setting<'a> {
    name: String,
    value: Option<&'a str>,
}

impl<'a> Setting<'a> {
    /// Reads the text between two `&`. Returns `None` if it is empty or a tracking parameter.
    fn of(text: &'a str) -> Option<Self> {
        let (name, value) = text.split_once('=').map_or((text, None), |(it, of)| (it, Some(of)));
        let name = word(name);
        let name = name.trim_start_matches("amp;");

        // A tracker may append its parameters with a second `?`.
        let (name, value) = match (name.rsplit_once('?'), value) {
            (Some((flag, other)), Some(_)) if is_tracking(other) => (flag, None),
            (_, Some(value)) if Syntax::of(name) != Syntax::Text => (name, Some(untracked(value))),
            _ => (name, value),
        };
        let is_empty = name.is_empty() && value.is_none();
        let is_addition = is_tracking(name) && !value.is_some_and(hides_more);
        (!is_empty && !is_addition).then(|| Self { name: name.into(), value })
    }

    fn repaired(&self, is_last: bool) -> String {
        let name = &self.name;
        let ended =
            |text: &str, is_extra| if is_last { trimmed(text, is_extra) } else { text }.into();
        let Some(value) = self.value else { return ended(name, |last| last == '_') };

        let value: String = match Syntax::of(name) {
            Syntax::Text => value.into(),
            Syntax::Expression => {
                let value: String = value.chars().filter(|it| !is_noise(*it)).collect();
                if is_last { trimmed_expression(&value).into() } else { value }
            }
            Syntax::Attachment => ended(&word(value), |_| false),
            Syntax::Word => ended(&word(value), |last| last == '_'),
        };
        format!("{name}={value}")
    }
}

/// Repairs a name or a value that has no escapes or spaces of its own.
fn word(text: &str) -> String {
    without_wraps(&fully_decoded(text)).chars().filter(|it| !is_noise(*it)).collect()
}

/// Returns a value without a tracking parameter that follows it after a `?`.
fn untracked(value: &str) -> &str {
    let Some((own, rest)) = value.split_once('?') else { return value };
    let is_tracked = rest.split_once('=').is_some_and(|(name, _)| is_tracking(&word(name)));
    if is_tracked { own } else { value }
}

/// Returns whether the value of a tracking parameter was cut short, or runs on into a setting.
fn hides_more(value: &str) -> bool {
    let value = fully_decoded(value);
    let has_setting = value.split_once(['?', '&']).is_some_and(|(_, rest)| !rest.is_empty());
    has_setting || value.contains('…') || value.contains("...")
}

fn is_tracking(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.starts_with("utm_") || TRACKING.contains(&name.as_str())
}
