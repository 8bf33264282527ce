//! Every mistake is told, at its place, with what is near.

use coordinator_lab::{Diagnostic, Program};

use crate::{changed, program, told};

fn errors(source: &str) -> Vec<Diagnostic> {
    Program::parse(source).expect_err("the text has a mistake")
}

/// The text with every fix made that its errors offer.
fn fixed(source: &str) -> String {
    let mut text = source.to_owned();
    for fix in errors(source).into_iter().rev().filter_map(|error| error.fix) {
        text.replace_range(fix.span.start as usize..fix.span.end as usize, &fix.text);
    }
    text
}

/// A part of the template, what stands there instead, and what is said of it.
const MISTAKES: &[(&str, &str, &str)] = &[
    ("send VOTE-REQ to", "send VOTEREQ to", "Unknown message `VOTEREQ`. Did you mean `VOTE-REQ`?"),
    ("goto WAIT", "goto WAITS", "Unknown state `WAITS`. Did you mean `WAIT`?"),
    ("goto WAIT", "gotp WAIT", "Unknown statement `gotp`. Did you mean `goto`?"),
    (
        "yes += p",
        "yes += 1",
        "`+` cannot be applied to a set of processes and a number. A set contains processes, not numbers: \
         add a process, as in `yes += p`.",
    ),
    (
        "yes += p",
        "yes += p\n    yes += q",
        "Unknown value `q`. Expected one of: `p`, `yes`, `no`, `silent`, `me`, `all`, `attempt`, \
         `coordinator`, `participants`.",
    ),
    ("VOTE-REQ: voting", "VOTE-REQ: votng", "Unknown phase `votng`. Did you mean `voting`?"),
    ("if yes + no ==", "if yes + no =", "`=` assigns a value. To compare, write `==`."),
    (
        "if yes == participants {",
        "if yes == participants && true {",
        "Write `and` instead of `&&`.",
    ),
    ("on YES from", "on yes from", "Unknown message `yes`. Did you mean `YES`?"),
    ("on start in", "on begin in", "Unknown message `begin`. Did you mean `start`?"),
    (
        "judge commit\n",
        "",
        "Missing `judge commit` line: add it to choose the properties to check, or use `judge saga` for a saga.",
    ),
    ("judge commit\n", "judge commit\njudge saga\n", "This declaration appears twice: remove one."),
    ("judge commit", "judge commits", "Unknown judge `commits`. Did you mean `commit`?"),
    ("to participants\n", "participants\n", "Expected `to`, found `participants`."),
    ("lab 1", "lab 2", "Unsupported language version: only version 1 is supported."),
    ("arm votes\n", "arm votes goto WAIT\n", "Expected `;` or a new line, found `goto`."),
    ("var yes = {}", "var send = {}", "`send` is a reserved word. Choose another name."),
    ("var no = {}", "var yes = {}", "The variable `yes` is already declared."),
    (
        "END: not involved, presumes abort\n",
        "END\n",
        "State `END` needs an outcome. Add a colon followed by `undecided`, `in doubt`, `decided commit`, \
         `decided abort` or `not involved`.",
    ),
    ("awaits silent", "awaits 3", "Expected a process or a set of processes, found a number."),
    ("awaits coordinator", "awaits acceptors", "This program has no `role acceptor`."),
    ("append end\n", "append end(silent)\n", "`end` takes 0 values, not 1."),
    (
        "    disarm acknowledgements\n    append end\n",
        "    end()\n    append end\n",
        "`end` calls itself, but recursion is not allowed.",
    ),
    (
        "silent = participants - no",
        "silent = participants-no",
        "`participants-no` is read as a single name. To subtract, put spaces around `-`.",
    ),
    (
        "on start in INITIAL {",
        "on start in INITIAL {\n    let x = log has end",
        "Only `on boot` can read the log. Store the value you need in a variable.",
    ),
    ("perform prepare", "perform step", "Expected `prepare`, `step(n)` or `compensate(n)`."),
    ("perform prepare", "perform prepare(1)", "Expected `prepare`, `step(n)` or `compensate(n)`."),
    ("\"Two-phase commit\"", "\" \"", "The protocol needs a name."),
    (
        "on YES from p in WAIT",
        "on YES in WAIT",
        "Unknown value `p`. To name the sender, write `from p` after the message.",
    ),
    (
        "on boot when log has commit",
        "on restart when log has commit",
        "Unknown message `restart`. Did you mean `boot`?",
    ),
    (
        "goto WAIT",
        "state = WAIT",
        "Unknown variable `state`. To change the state, write `goto WAIT`.",
    ),
    (
        "if yes == participants",
        "if yes.size == 3",
        "The language has no `.` operator. To get the size of a set, write `count(yes)`.",
    ),
    (
        "if yes == participants {",
        "if yes == 3 {",
        "`==` cannot be applied to a set of processes and a number. Use `count(…)` to get the size of a set.",
    ),
    (
        "if yes == participants {",
        "if participants in yes {",
        "`in` cannot be applied to a set of processes and a set of processes. Use `==` to compare sets.",
    ),
    (
        "to silent",
        "to silent and me",
        "`and` cannot be applied to a set of processes and a process. Use `+` to combine sets.",
    ),
    (
        "if yes == participants {",
        "if (yes = participants) {",
        "`=` assigns a value. To compare, write `==`.",
    ),
    (
        "  ACK: ack",
        "  HELLO\n  ACK: ack",
        "Missing protocol phase after `HELLO`. Add one after a colon, as in `HELLO: recovery`.",
    ),
    (
        "on boot when log has commit ",
        "on boot when commit ",
        "`commit` is a record. Use `log has commit` to test whether it was written.",
    ),
    (
        "if yes == participants {",
        "if commit {",
        "`commit` is a log record, but only `on boot` can read the log. Store the value you need in a variable.",
    ),
    ("perform prepare", "return", "The language has no `return`. Use `if` to skip statements."),
    ("send YES to", "YES to", "To send a message, write `send YES to …`."),
    ("send YES to coordinator", "send YES", "The recipient is missing: write `send YES to …`."),
    (
        "on YES from p in WAIT",
        "on YES(p) in WAIT",
        "`YES` carries no values. To name its sender, write `YES from p`.",
    ),
    ("on YES from p in WAIT {", "on YES from p in WAIT: {", "Expected `when` or `{`, found `:`."),
];

#[test]
fn a_mistake_is_told_in_a_sentence() {
    for (old, new, message) in MISTAKES {
        let errors = errors(&changed(&[(old, new)]));
        assert_eq!(&errors[0].message, message);
    }
}

#[test]
fn every_mistake_is_told_at_once() {
    let source = changed(&[
        ("goto WAIT", "goto WAITS"),
        ("yes += p", "yes += "),
        ("arm decision", "arm desicion"),
        ("force prepare", "force prepared"),
    ]);
    assert_eq!(
        told(&errors(&source)),
        [
            "37:10: Unknown state `WAITS`. Did you mean `WAIT`?",
            "43:11: Expected a value, found the end of the line.",
            "118:11: Unknown record `prepared`. Did you mean `prepare`?",
            "121:9: Unknown timer `desicion`. Did you mean `decision`?",
        ]
    );
}

/// Who writes the first record has seen no `records` yet.
#[test]
fn the_first_of_a_kind_is_declared_by_an_example() {
    let source = "lab 1
protocol \"First\"
judge commit
messages { YES: vote yes }
role participant {
  states { IDLE: undecided }
  on start { force prepared; arm wait; tell() }
}
";
    assert_eq!(
        told(&errors(source)),
        [
            "7:20: Unknown record `prepared`. Declare it before the roles: `records { prepared: prepare }`.",
            "7:34: Unknown timer `wait`. Declare it in the role: `timer wait awaits …`.",
            "7:40: Unknown function `tell`. Declare it in the role: `fn tell() { … }`.",
        ]
    );
}

#[test]
fn a_statement_may_go_on_in_the_next_line() {
    program(&changed(&[
        ("send VOTE-REQ to participants", "send VOTE-REQ\n        to participants"),
        ("  YES: vote yes", "  YES\n    : vote yes"),
    ]));
    // The header of a handler, too: its brace ends it at the column in which it begins.
    let wrapped = ("  on YES from p in WAIT {", "  on YES from p\n      in WAIT {");
    let unended =
        ("  on timeout votes in WAIT { decide() }", "  on timeout votes in WAIT { decide()");
    let errors = errors(&changed(&[wrapped, unended]));
    assert_eq!(
        told(&errors),
        ["51:38: Missing `}`: the block that starts on line 51 is never closed."]
    );
}

/// So it is while one types a handler above others.
#[test]
fn a_block_that_nothing_ends_is_one_mistake() {
    for (old, new, message) in [
        (
            "  on NO from p in WAIT {",
            "  on NO from p in WAIT {\n  on NO from p in WAIT {",
            "46:25: Missing `}`: the block that starts on line 46 is never closed.",
        ),
        (
            "    if yes + no == participants { decide() }\n  }",
            "    if yes + no == participants { decide()\n  }",
            "44:43: Missing `}`: the block that starts on line 44 is never closed.",
        ),
        (
            "  end: end\n}",
            "  end: end",
            "19:11: Missing `}`: the block that starts on line 16 is never closed.",
        ),
    ] {
        let source = changed(&[(old, new)]);
        assert_eq!(told(&errors(&source)), [message]);
        program(&fixed(&source));
    }
    let source = changed(&[]);
    let open = source.trim_end().trim_end_matches('}');
    let errors = errors(open);
    assert_eq!(errors.len(), 1);
    assert!(errors[0].message.starts_with("Missing `}`"), "{}", errors[0].message);
}

/// A mistake that ends something too early is one mistake, not one a line.
#[test]
fn braces_too_few_and_too_many_are_told_once() {
    let few = changed(&[("on YES from p in WAIT {", "on YES from p in WAIT")]);
    assert_eq!(told(&errors(&few)), ["42:24: Expected `{`, found the end of the line."]);
    let many =
        changed(&[("    yes += p\n", "    yes += p\n    }\n"), ("goto COMMIT\n", "goto COMIT\n")]);
    assert_eq!(
        told(&errors(&many)),
        [
            "45:5: `if` belongs in a handler. Check for an extra `}` above.",
            "47:3: `on` belongs in a role. Check for an extra `}` above.",
            "59:12: Unknown state `COMIT`. Did you mean `COMMIT`?",
        ]
    );
}

#[test]
fn fixes_mend_a_text() {
    let source = changed(&[
        ("on YES from p in WAIT", "on YES in WAIT"),
        ("goto COMMIT\n", "state = COMMIT\n"),
        ("on boot when log has commit", "on restart when log has commit"),
        ("goto WAIT", "goto WAITS"),
        ("force prepare", "force prepared"),
        ("lab 1\n", "\n"),
        ("silent = participants - no", "silent = participants-no"),
    ]);
    let without_header = errors(&source);
    assert_eq!(
        without_header[0].message,
        "A program must begin with the language version: `lab 1`."
    );
    program(&fixed(&source));
}

#[test]
fn a_text_has_bounds() {
    let long = " ".repeat(1 << 20);
    assert_eq!(
        told(&errors(&long)),
        ["0:0: The source is 1048576 bytes long, but the limit is 65536."]
    );
    let deep = changed(&[("yes += p", &format!("yes += {}p", "(".repeat(10_000)))]);
    assert_eq!(errors(&deep)[0].message, "Nesting is limited to 16 levels.");
    let wide = changed(&[("yes += p", &format!("yes += p{}", " + p".repeat(10_000)))]);
    assert_eq!(errors(&wide)[0].message, "An expression can have at most 64 operators.");
    let many = changed(&[("goto WAIT", &"goto WIAT; ".repeat(1_000))]);
    assert_eq!(errors(&many).len(), Program::MAX_DIAGNOSTICS);
    let names: Vec<String> = (0..100).map(|place| format!("  M{place}: recovery\n")).collect();
    let declared = changed(&[("  ACK: ack", &format!("{}  ACK: ack", names.concat()))]);
    assert_eq!(errors(&declared)[0].message, "Too many messages: at most 64 can be declared.");
}
