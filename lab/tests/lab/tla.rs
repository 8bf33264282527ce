//! Tests which programs can be exported to TLA+. `tests/oracles/tla` checks the exported modules.

use coordinator_lab::TEMPLATES;

use crate::{changed, program, template};

fn refusal(text: &str) -> String {
    program(text).tla().expect_err("it cannot be written in TLA+").to_string()
}

#[test]
fn every_commit_protocol_among_the_templates_has_a_module() {
    for template in TEMPLATES {
        let is_saga = template.source.contains("\njudge saga\n");
        assert_eq!(program(template.source).tla().is_err(), is_saga, "{}", template.id);
    }
}

#[test]
fn a_handler_is_a_branch_with_its_line() {
    let module = program(template("2pc")).tla().expect("it is a commit protocol");
    let handler = r#"
    ELSE IF input = "ACK" /\ s.state \in {"COMMIT", "ABORT"} THEN \* line 67
        LET s1 == [s EXCEPT !.silent = s.silent \ {from}]
        IN  IF s1.silent = {}
            THEN Coordinator_end(self, s1)
            ELSE s1
"#;
    assert!(module.contains(handler), "{module}");
}

/// Else each of these would be twice as long as the one before.
#[test]
fn a_variable_that_reads_others_names_them() {
    let variable = |letter: u8| {
        format!("  var v{} = v{1} + v{1}\n", char::from(letter), char::from(letter - 1))
    };
    let variables: Vec<String> = (b'b'..=b'z').map(variable).collect();
    let first = "  var yes = {}\n";
    let text = changed(&[(first, &format!("{first}  var va = {{}}\n{}", variables.concat()))]);
    let module = program(&text).tla().expect("it is a commit protocol");
    assert!(module.contains("\n            vz_ == vy_ \\cup vy_\n"), "{module}");
}

#[test]
fn what_tla_cannot_say_is_refused_with_its_place() {
    let start = "  on start in INITIAL {\n";
    let with = |statements: &str| changed(&[(start, &format!("{start}{statements}"))]);
    for (text, expected) in [
        (
            template("tcc").to_owned(),
            "22:1: The TLA+ export does not support sagas. It supports only coordinators, participants and acceptors.",
        ),
        (
            with("let é = 1\n"),
            "37:5: `é` contains characters that TLA+ does not allow: use the letters A to Z.",
        ),
        (
            with("let n = 1\nif yes == {} { n = 2 }\n"),
            "38:1: `n` is reassigned inside a block, which TLA+ does not allow: declare it with `var`.",
        ),
        (with("perform step(1)\n"), "37:1: The TLA+ export does not support saga steps."),
    ] {
        assert_eq!(refusal(&text), expected);
    }
}
