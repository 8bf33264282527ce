//! The messages that the page shows for invalid links.

use coordinator_core::scenario::Link;

/// The code of a valid link to a run with faults.
const CODE: &str = "1-CujaAcBQAUFBgUIoJwBCgIAAQQAC4JEDqrEvvYE";

#[test]
fn an_invalid_link_is_explained() {
    let parse = |code: &str| Link::parse_without_program(&format!("#/play/{code}"));
    assert!(parse(CODE).is_ok());
    for (code, expected) in [
        (CODE.replace("BQAUFB", "BQBUFB").as_str(), "cut or changed on its way"),
        (&CODE[..CODE.len() - 9], "cut or changed on its way"),
        ("1AAAA/../index.php?id=7", "the character `/` at place 6, which no code has"),
        (&CODE.replacen('1', "2", 1), "is of version `2`, and this Coordinator reads version `1`"),
        ("", "nothing stands where its code should be"),
        ("2pc-commit@soon", "`soon` after the `@` is not the number of a step"),
    ] {
        let message = parse(code).expect_err(code).to_string();
        assert!(message.contains(expected), "{code}: {message}");
    }
}
