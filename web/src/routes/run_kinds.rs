//! Tests which pages open each kind of run.

use coordinator_engine::scenario::Link;

use super::{LAB_PAGE, compare::Address, embed::Embedding, other_page};

/// A link for each kind of run, after its name.
const RUNS: &str = include_str!("../../../tests/protocols/run_kinds.txt");

/// Each kind, and whether it opens in Play, Check, Compare and an embed.
const TABLE: [(&str, [bool; 4]); 7] = [
    ("built-in", [true, true, true, true]),
    ("store", [true, true, true, true]),
    ("lab", [false, false, false, false]),
    ("recording", [false, false, true, true]),
    ("workflow", [true, true, true, true]),
    ("saga-code", [true, true, true, true]),
    ("design", [true, false, false, true]),
];

#[test]
fn each_kind_of_run_opens_on_its_pages() {
    for (kind, expected) in TABLE {
        let link = RUNS.lines().find_map(|line| line.strip_prefix(kind)).unwrap().trim();
        let code = link.trim_start_matches("#/play/");
        let scenario = Link::parse(link).unwrap().scenario;

        let elsewhere = other_page(link);
        assert!(elsewhere.iter().all(|url| url.starts_with(LAB_PAGE)), "{kind}");

        let plays = elsewhere.is_none();
        let checks = plays && scenario.capabilities().can_search().is_ok();
        let (_, complaints) = Address::parse(&format!("#/compare/{code},{code}"));
        let embeds = Embedding::parse(&format!("#/embed/{code}")).is_ok();
        assert_eq!(
            [plays, checks, complaints.is_empty(), embeds],
            expected,
            "{kind}: {complaints:?}"
        );
    }
}
