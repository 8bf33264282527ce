//! Declarations that a supported version of Safari ignores. The tested engine is newer, so no browser test finds them.
use crate::Complaint;
use crate::sources::Source;

/// Complains of a `text-decoration` with several values, and of a `user-select` without its prefix.
pub(crate) fn dropped_by_safari(source: &Source) -> Vec<Complaint> {
    if !source.is("css") {
        return Vec::new();
    }

    let mut complaints = Vec::new();
    for rule in source.text.split('}') {
        for declaration in rule.split(['{', ';']).map(str::trim) {
            let advice = match declaration.split_once(": ") {
                Some(("text-decoration", value)) if value.contains(' ') => {
                    "use `text-decoration-style` and `text-decoration-thickness`"
                }
                Some(("user-select", _)) if !rule.contains("-webkit-user-select") => {
                    "add `-webkit-user-select`"
                }
                _ => continue,
            };
            complaints.push(format!("{}: Safari drops `{declaration}`: {advice}", source.path));
        }
    }
    complaints
}

#[test]
fn only_longhands_and_prefixed_selections_pass() {
    let count = |text: &str| {
        dropped_by_safari(&Source { path: "web/x.css".to_owned(), text: text.to_owned() }).len()
    };
    assert_eq!(count("a { text-decoration: underline dotted; user-select: none; }"), 2);
    assert_eq!(count("a { text-decoration: underline; text-decoration-style: dotted; }"), 0);
    assert_eq!(count("a {\n  user-select: none;\n  -webkit-user-select: none;\n}"), 0);
}
