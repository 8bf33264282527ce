//! Finds the settings in a link that a view of Compare cannot follow.

use super::{ISOLATION, isolation_cell, level_cell_id, pairs};
use crate::routes::ignored_setting;

/// A setting that a view does not follow, such as `n=8…`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unfollowed {
    Ignored(String),
    /// A number was replaced by the nearest valid one.
    Clamped(String),
}

impl Unfollowed {
    /// Returns the sentences that tell the user.
    pub(crate) fn notice(&self) -> String {
        match self {
            Self::Ignored(setting) => ignored_setting(setting),
            Self::Clamped(setting) => format!(
                "The setting “{setting}” in this link is out of range, so the nearest valid number is used."
            ),
        }
    }
}

/// Returns the first setting that `check` rejects, or that contradicts an earlier one. `check`
/// receives the whole setting, its key and its value.
pub(super) fn first(
    fragment: &str,
    check: impl Fn(&str, &str, &str) -> Option<Unfollowed>,
) -> Option<Unfollowed> {
    pairs(fragment).filter(|setting| !setting.is_empty()).find_map(|setting| {
        let first = setting.split_once('=').filter(|(key, own)| value(fragment, key) == Some(own));
        match first {
            Some((key, value)) => check(setting, key, value),
            None => Some(Unfollowed::Ignored(setting.into())),
        }
    })
}

/// Returns the first value of a key.
pub(super) fn value<'a>(fragment: &'a str, key: &str) -> Option<&'a str> {
    pairs(fragment).find_map(|pair| pair.strip_prefix(key)?.strip_prefix('='))
}

/// Checks a link to the Failures view, whose table has the ids that `is_cell` accepts.
pub(crate) fn of_failures(fragment: &str, is_cell: impl Fn(&str) -> bool) -> Option<Unfollowed> {
    first(fragment, |setting, key, value| {
        (key != "cell" || !is_cell(value)).then(|| Unfollowed::Ignored(setting.into()))
    })
}

/// Checks a link to the Isolation view.
pub(crate) fn of_isolation(fragment: &str) -> Option<Unfollowed> {
    let shown = isolation_cell(fragment);
    first(fragment, |setting, key, value| {
        let is_followed = match key {
            "shards" => value.parse() == Ok(shown.shards),
            "cell" => value.eq_ignore_ascii_case(&level_cell_id(shown)),
            _ => setting.eq_ignore_ascii_case(ISOLATION),
        };
        (!is_followed).then(|| Unfollowed::Ignored(setting.into()))
    })
}

#[cfg(test)]
mod tests {
    use coordinator_input::repair_link;

    use super::*;
    use crate::routes::compare::{
        cost::{CostSettings, is_cost},
        is_isolation_table, isolation_of_cell, selected_cell,
    };

    const QUERIES: [&str; 10] = [
        "cell=2pc.F1",
        "table=isolation",
        "table=isolation&shards=2",
        "table=isolation&shards=2&cell=kv-snapshot.WRITE-SKEW",
        "table=cost",
        "table=cost&n=8",
        "table=cost&outcome=commit&network=centre",
        "table=cost&regions=70,0.5",
        "table=cost&count=rstar&outcome=abort",
        "table=cost&add=2pc-pa,2pc-pc",
    ];

    /// Returns what a link shows, and the setting that gets a notice.
    fn opened(query: &str) -> (Option<String>, Option<Unfollowed>) {
        let fragment = &repair_link(&format!("#/compare?{query}")).into_owned();
        if is_isolation_table(fragment) {
            (Some(isolation_of_cell(isolation_cell(fragment))), of_isolation(fragment))
        } else if is_cost(fragment) {
            (Some(CostSettings::parse(fragment).to_string()), CostSettings::unfollowed(fragment))
        } else {
            (selected_cell(fragment), of_failures(fragment, |id| id == "2pc.F1"))
        }
    }

    #[test]
    fn a_damaged_link_is_repaired_exactly_or_gets_a_notice() {
        for query in QUERIES {
            let (shown, _) = opened(query);
            for ending in ["", ".", ")", "&", "&utm_source=mail", "?fbclid=1"] {
                let link = format!("{query}{ending}");
                assert_eq!(opened(&link), (shown.clone(), None), "{link}");
            }
            for ending in ["|label", "[1]", " and", "%20and", "?ref=news", "...", "&ref=news"] {
                let (found, notice) = opened(&format!("{query}{ending}"));
                assert!(found == shown || notice.is_some(), "{query}{ending}");
            }
            for length in 0..=query.len() {
                let link = format!("{}%E2%80%A6", &query[..length]);
                assert!(opened(&link).1.is_some(), "{link}");
            }
        }
    }

    #[test]
    fn the_notice_names_only_what_has_no_effect() {
        for (query, ignored) in [
            ("cell=2pc.F1&ref=news", "ref=news"),
            ("table=costs", "table=costs"),
            ("table=isolation&shards=3", "shards=3"),
            ("table=cost&n=8&regions=70,0.25", "regions=70,0.25"),
            ("table=cost&n=8&n=8&n=9", "n=9"),
            ("table=cost&add=2pc-pa,kv", "add=kv"),
        ] {
            assert_eq!(opened(query).1, Some(Unfollowed::Ignored(ignored.into())));
        }
        assert_eq!(opened("cell=2pc.F1&ref=news").0.as_deref(), Some("2pc.F1"));
        assert_eq!(opened("table=cost&n=64").1, Some(Unfollowed::Clamped("n=64".into())));
    }
}
