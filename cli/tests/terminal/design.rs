//! `coordinator design`, and the other commands when they are given a design.

use std::fmt::Write;

use coordinator_design::{PATTERNS, pattern_source};
use serde_json::{Value, json};

use crate::heard::{Heard, command, say, say_with};

fn bug() -> &'static str {
    pattern_source("outbox-dual-write").expect("it is a pattern")
}

fn check(source: &str) -> Heard {
    say_with(&["design", "check", "-"], source)
}

fn report(source: &str) -> Value {
    say_with(&["design", "check", "-", "--json"], source).json()
}

fn link(source: &str) -> String {
    report(source)["run"]["link"].as_str().expect("it has a link").into()
}

#[test]
fn new_lists_prints_and_suggests_patterns() {
    let list = command("design new").exits(0).out;
    assert!(PATTERNS.iter().flat_map(|it| it.bugs).all(|bug| list.contains(bug.id)));
    assert_eq!(command("design new Outbox-Dual-Write").exits(0).out, bug());
    command("design check outbox").is_refused_with(&["design new outbox"]);
    command("design new outbx").is_refused_with(&["`outbox`"]);
    command("design new dual-write").is_refused_with(&["`outbox-dual-write`"]);
    command("design new --output mine.design").is_refused_with(&["PATTERN"]);
}

#[test]
fn a_failure_gives_the_answer_then_the_story_then_the_link() {
    let out =
        say_with(&["design", "check", "-", "--base-url=https://example.org"], bug()).exits(1).out;
    assert!(out.starts_with("Fail. 1 of 2 rules is broken.\n"), "{out}");
    assert!(out.contains("  2. Fault: "), "{out}");
    assert!(out.ends_with(&format!(": https://example.org/{}\n", link(bug()))), "{out}");
    let report = report(bug());
    let holds = json!({"name": "Only placed orders ship", "line": 19, "result": "holds", "counterexample": null});
    assert_eq!(report["rules"][0], holds);
    let found = &report["rules"][1]["counterexample"];
    assert_eq!((&found["run"], &found["marks"][0]["kind"]), (&report["run"], &json!("crash")));
}

#[test]
fn a_pass_has_its_scope_and_a_run() {
    let source = pattern_source("outbox").unwrap();
    assert!(check(source).exits(0).out.contains(report(source)["scope"].as_str().unwrap()));
    say(&["run", &link(source)]).exits(0);
}

#[test]
fn idle_code_is_inconclusive_and_errors_name_their_line() {
    let design = |job| {
        format!("design 1 \"\"\nrole A {{ saved n = 0, s = {{}}\n{job} }}\nalways \"r\": A.n < 9")
    };
    let idle = check(&design("once \"j\" when n > 0 { n = 2 }")).exits(3).out;
    assert!(idle.starts_with("Inconclusive.") && idle.contains("never ran"), "{idle}");
    check(&design("once \"j\" { m = 2 }")).is_refused_with(&["-:3:"]);
    check(&design("once \"j\" { n = min(s); s += 1 }")).is_refused_with(&["-:3:", "empty"]);
}

#[test]
fn line_endings_and_a_byte_order_mark_change_nothing() {
    for ending in ["\r\n", "\r"] {
        assert_eq!(report(&format!("\u{feff}{}", bug().replace('\n', ending))), report(bug()));
    }
}

#[test]
fn control_characters_do_not_reach_the_terminal() {
    let source = ["\"Every", "\"A", "\"place", "\"Commit"]
        .iter()
        .fold(bug().to_owned(), |source, it| source.replace(it, &format!("{it}\u{1b}\u{9b}")));
    assert_eq!(report(&source)["rules"][1]["name"], "Every\u{1b}\u{9b} order ships");
    let link = link(&source);
    let exports = ["svg", "mermaid", "plantuml", "shiviz", "csv", "rust-test", "json"]
        .map(|it| format!("export --format {it}"));
    let others =
        ["design check", "run", "run --json", "explain", "crash-map --process Orders", "shrink"];
    for words in exports.iter().map(String::as_str).chain(others) {
        let Heard { out, err, .. } = command(&format!("{words} {link}"));
        assert!(!out.is_empty() && !out.contains(['\u{1b}', '\u{9b}']), "{words}: {out:?} {err}");
    }
}

#[test]
fn other_commands_point_to_design_check() {
    for words in ["run", "check", "explain", "lab check", "lab fmt", "saga check", "saga run"] {
        let args: Vec<_> = words.split(' ').chain(["-"]).collect();
        say_with(&args, &format!("// Mine\n# Draft\n{}", bug())).is_refused_with(&["design check"]);
    }
    let link = link(bug());
    for words in
        ["check", "batch", "compare 2pc", "compare 2pc 3pc --faults-of", "run --votes yes,no"]
    {
        command(&format!("{words} {link}")).is_refused_with(&["service design"]);
    }
    let expected = check(bug()).out;
    assert_eq!(say(&["design", "check", &link]).out, expected);
    assert_eq!(check(&say(&["export", &link, "--format=json"]).out).out, expected);
    assert_eq!(say(&["design", "check", &link.replace("/play/", "/lab/")]).out, expected);
    command("design check #/play/2pc-commit").is_refused_with(&["`coordinator check`"]);
}

#[test]
fn a_run_is_described_as_a_design() {
    let out = say(&["run", &link(bug())]).exits(1).out;
    assert!(
        out.contains("BROKEN   Every order ships") && out.contains("Orders.placed = {A}"),
        "{out}"
    );
    for word in ["Protocol", "Decisions", "coordinator", "transaction"] {
        assert!(!out.contains(word), "{word}: {out}");
    }
}

#[test]
fn a_run_that_is_too_long_for_a_link_is_a_file() {
    let mut seed = 1_u32;
    let mut word = || -> String {
        let letter = |_| {
            seed = seed.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            char::from(b'a' + u8::try_from((seed >> 16) % 26).unwrap())
        };
        (0..5000).map(letter).collect()
    };
    // Each word repeats too far apart for the compression to notice.
    let mut source = String::from("design 1 \"Long\"\nrole A { saved n = 0\n");
    for turn in 0..3 {
        let steps = "n = n; ".repeat(4);
        writeln!(
            source,
            "every \"{}\" when n in {{{turn}, {}, {}}} {{ {steps} n += 1 }}",
            word(),
            turn + 3,
            turn + 6
        )
        .unwrap();
    }
    source.push_str("}\nalways \"r\": A.n < 9");
    assert!(check(&source).exits(1).out.contains("too long"));
    let run = &report(&source)["run"];
    assert_eq!(run["link"], Value::Null);
    say_with(&["run", "-"], run["file"].as_str().unwrap()).exits(1);
}
