//! Escapes and unescapes values in URL query strings, and finds repeated settings.

use alloc::{format, string::String, vec::Vec};

use percent_encoding::percent_decode_str;

/// The escapes for characters that are special in a URL.
const ESCAPES: [(char, &str); 5] =
    [('%', "%25"), ('+', "%2B"), ('&', "%26"), ('#', "%23"), ('\n', "%0A")];

/// Escapes a query value. A space becomes `+`.
pub fn escaped(text: &str) -> String {
    let mut out = String::new();
    for char in text.chars() {
        match ESCAPES.iter().find(|(escaped, _)| *escaped == char) {
            Some((_, code)) => out.push_str(code),
            None => out.push(if char == ' ' { '+' } else { char }),
        }
    }
    out
}

/// Unescapes a query value.
pub fn unescaped(value: &str) -> String {
    decoded(&value.replace('+', " "))
}

/// Decodes all percent escapes, because other software escapes more than [`escaped`] does. A `%`
/// that begins no escape is kept.
pub fn decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Returns a warning about the first setting whose last value in a query string differs from an
/// earlier one.
pub fn overridden_setting(query: &str) -> Option<String> {
    let settings = query.split('&').filter_map(|word| word.split_once('='));
    // No query has this many different settings, and the limit keeps the comparison cheap.
    let settings: Vec<_> =
        settings.map(|(name, value)| (name, unescaped(value))).take(256).collect();

    settings.iter().find_map(|(name, value)| {
        let (_, last) = settings.iter().rfind(|(other, _)| other.eq_ignore_ascii_case(name))?;
        (!last.eq_ignore_ascii_case(value)).then(|| {
            format!(
                "This link sets “{name}” twice. The value {value} is ignored, and {last} is used."
            )
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_behind_an_address() {
        let texts =
            ["", "2PC & 3PC: 50% 5 + more", "one#two\nthree", "p1 = “blockiert”?", "10%20%"];
        for text in texts {
            let value = escaped(text);
            assert!(!value.contains([' ', '&', '#', '\n']), "{value}");
            assert_eq!(unescaped(&value), text);
        }
    }

    #[test]
    fn a_setting_with_two_values_gets_a_warning() {
        let warning = overridden_setting("crashes=2&async&losses=1&Crashes=0").unwrap();
        assert!(
            warning.contains("“crashes” twice. The value 2 is ignored, and 0 is used"),
            "{warning}"
        );
        for query in ["", "async&async", "crashes=1&losses=2&crashes=1", "goal=a+b&goal=a%20b"] {
            assert_eq!(overridden_setting(query), None, "{query}");
        }
    }

    #[test]
    fn other_programs_may_escape_more_or_less() {
        assert_eq!(unescaped("who%3F%20p1%2c+p2%"), "who? p1, p2%");
        assert_eq!(unescaped("%E2%80%9Cbl%C3%B6d%E2%80%9D+5%+%é"), "“blöd” 5% %é");
        assert_eq!(decoded("2pc%2Dabort+"), "2pc-abort+");
    }
}
