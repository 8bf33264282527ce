//! The messages that the page shows for invalid links and scenarios.

use coordinator_engine::scenario::{Link, Scenario};

/// The code of a valid link to a run with faults.
const CODE: &str = "1-CujaAcBQAUFBgUIoJwBCgIAAQQAC4JEDqrEvvYE";

#[test]
fn an_invalid_link_is_explained() {
    let parse = |code: &str| Link::parse_without_program(&format!("#/play/{code}"));
    assert!(parse(CODE).is_ok());
    for (code, expected) in [
        (CODE.replace("BQAUFB", "BQBUFB").as_str(), "incomplete or was changed"),
        (&CODE[..CODE.len() - 9], "incomplete or was changed"),
        ("1AAAA/../index.php?id=7", "invalid character `/` at position 6"),
        (&CODE.replacen('1', "2", 1), "format version `2`, but only version `1` is supported"),
        ("", "contains no run"),
        ("1AAAA\u{200b}AAAA", "invalid character U+200B at position 6"),
        ("2pc\u{2011}commit", "called `2pc<U+2011>commit`"),
        ("Кириллица", "called `Кириллица`"),
        ("1-Cuja…", "cut short after 6 characters"),
        ("2pc-com...", "cut short after 7 characters"),
        ("2pc-commit@soon", "`soon` after the `@` is not a step number"),
    ] {
        let message = parse(code).expect_err(code).to_string();
        assert!(message.contains(expected), "{code}: {message}");
    }
}

#[test]
fn a_misspelt_scenario_line_gets_a_suggestion() {
    for (line, expected) in [
        ("at tik 20: crash C", "unknown trigger `at tik 20`. Did you mean `at tick 20`?"),
        ("at tick 20: crahs C", "unknown fault `crahs C`. Did you mean `crash C`?"),
        ("partcipants: 2", "unknown setting `partcipants`. Did you mean `participants`?"),
        ("mistakes: m1", "unknown setting `mistakes`. Did you mean `mistake`?"),
        ("acceptors: 1", "unknown setting `acceptors`; expected one of `presumption`, "),
        ("whenever: crash C", "unknown trigger `whenever`; expected one of `after step "),
        ("at tick 20: crahs nobody", "unknown fault `crahs nobody`; expected one of"),
    ] {
        let error = Scenario::from_text(&format!("protocol: 2pc\n{line}")).expect_err(line);
        assert!(error.to_string().contains(expected), "{line}: {error}");
    }
}
