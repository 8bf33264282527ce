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
fn design_new_lists_and_prints_patterns_and_suggests_the_nearest_name() {
    let list = command("design new").exits(0).out;
    assert!(PATTERNS.iter().flat_map(|it| it.bugs).all(|bug| list.contains(bug.id)));
    assert_eq!(command("design new Outbox-Dual-Write").exits(0).out, bug());
    command("design check outbox").is_refused_with(&["design new outbox"]);
    command("design new outbx").is_refused_with(&["`outbox`"]);
    command("design new dual-write").is_refused_with(&["`outbox-dual-write`"]);
    command("design new --output mine.design").is_refused_with(&["PATTERN"]);
}

#[test]
fn a_failed_design_check_prints_the_verdict_then_the_steps_then_the_link() {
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
fn a_passing_design_check_states_its_scope_and_links_to_a_run() {
    let source = pattern_source("outbox").unwrap();
    assert!(check(source).exits(0).out.contains(report(source)["scope"].as_str().unwrap()));
    say(&["run", &link(source)]).exits(0);
}

#[test]
fn a_design_whose_code_never_runs_is_inconclusive_and_design_errors_name_their_line() {
    let design = |job| {
        format!("design 1 \"\"\nrole A {{ saved n = 0, s = {{}}\n{job} }}\nalways \"r\": A.n < 9")
    };
    let idle = check(&design("once \"j\" when n > 0 { n = 2 }")).exits(3).out;
    assert!(idle.starts_with("Inconclusive.") && idle.contains("never ran"), "{idle}");
    check(&design("once \"j\" { m = 2 }")).is_refused_with(&["-:3:"]);
    check(&design("once \"j\" { n = min(s); s += 1 }")).is_refused_with(&["-:3:", "empty"]);
}

#[test]
fn line_endings_and_a_byte_order_mark_do_not_change_a_design_report() {
    for ending in ["\r\n", "\r"] {
        assert_eq!(report(&format!("\u{feff}{}", bug().replace('\n', ending))), report(bug()));
    }
}

#[test]
fn control_characters_in_a_design_do_not_reach_the_terminal() {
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
fn other_commands_refuse_a_design_and_name_the_command_that_checks_it() {
    for words in ["run", "explain", "lab check", "lab fmt", "saga check", "saga run"] {
        let args: Vec<_> = words.split(' ').chain(["-"]).collect();
        say_with(&args, &format!("// Mine\n# Draft\n{}", bug()))
            .is_refused_with(&["service design", "`coordinator check FILE`"]);
    }
    let link = link(bug());
    for words in ["batch", "compare 2pc", "compare 2pc 3pc --faults-of", "run --votes yes,no"] {
        command(&format!("{words} {link}")).is_refused_with(&["service design"]);
    }
    let expected = check(bug()).out;
    assert_eq!(say(&["design", "check", &link]).out, expected);
    assert_eq!(check(&say(&["export", &link, "--format=json"]).out).out, expected);
    assert_eq!(say(&["design", "check", &link.replace("/play/", "/lab/")]).out, expected);
    command("design check #/play/2pc-commit").is_refused_with(&["`coordinator check`"]);
}

#[test]
fn the_run_of_a_design_is_reported_with_its_rules_and_without_protocol_terms() {
    let out = say(&["run", &link(bug()), "--links=never"]).exits(1).out;
    assert!(
        out.contains("BROKEN   Every order ships") && out.contains("Orders.placed = {A}"),
        "{out}"
    );
    for word in ["Protocol", "Decisions", "coordinator", "transaction"] {
        assert!(!out.contains(word), "{word}: {out}");
    }
}

#[test]
fn a_counterexample_too_long_for_a_link_is_given_as_a_scenario_file() {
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

const OVERSELL: &str = r#"design 1 "Shop"
role Shop {
  saved stock = 1
  may "buy" { if stock > 0 { stock -= 1 } }
}
always "Never oversold": Shop.stock >= 0
"#;

fn check_with(flags: &[&str], source: &str) -> Heard {
    say_with(&[&["design", "check", "-"], flags].concat(), source)
}

#[test]
fn a_design_whose_job_must_not_overlap_fails_until_it_states_that_assumption() {
    let out = check_with(&["--base-url=https://example.org"], OVERSELL).exits(1).out;
    let headline = "Fail. “Never oversold” breaks if two runs of “buy” overlap.\n";
    assert!(out.starts_with(headline) && out.contains("`assume one worker`"), "{out}");
    assert!(out.contains("Link to the run of problem 1: https://example.org/#/"), "{out}");
    assert_eq!(report(OVERSELL)["check_status"], "fail");
    assert_eq!(report(OVERSELL)["result"], "broken");
    check(&OVERSELL.replace("saved", "assume one worker saved")).exits(0);

    let caveat = &report(OVERSELL)["caveats"][0];
    assert_eq!((&caveat["kind"], &caveat["line"]), (&json!("overlap"), &json!(4)));
    let link = caveat["counterexample"]["run"]["link"].as_str().unwrap();
    say(&["design", "check", link]).exits(1);
}

#[test]
fn a_faulty_design_does_not_pass_and_its_report_names_the_way_out() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/protocols/full_check/trusted");
    for (name, status, words) in [
        ("invoice", 1, "`assume one worker` to Billing"),
        ("lost-once", 1, "`assume no crashes` to Accounts"),
        ("capped-counter", 3, "Raise the cap"),
        ("fence-deleted", 1, "BROKEN     Nothing stays reserved"),
    ] {
        let out = say(&["check", &format!("{folder}/{name}.design")]).exits(status).out;
        assert!(out.contains(words) && !out.contains("Pass"), "{out}");
    }
}

#[test]
fn a_run_that_breaks_a_rule_outweighs_a_test_that_cannot_matter() {
    let source = format!("{OVERSELL}always \"Idle\": Shop.stock == Shop.stock");
    let out = check(&source).exits(1).out;
    assert!(out.contains("overlap. There is 1 more problem.\n"), "{out}");
    assert!(out.contains("No value that the design assigns can break “Idle”."), "{out}");
}

#[test]
fn mixed_step_and_lost_job_caveats_name_their_line_in_the_design() {
    let stale_cache = r#"role Api { saved price = 1 memory cache = 0
        once "update" { price = 2; cache = 0 } may once "peek" { let same = price == cache }
        may once "read" { if cache == 0 { cache = price } } }
        eventually "Fresh": Api.cache == 0 or Api.cache == Api.price"#;
    let early_worker = r#"role Api { saved row = false, missed = false memory queued = false
        once "save" { transaction { row = true; queued = true } }
        once "work" when queued { if not row { missed = true } } }
        always "The worker finds its row": not Api.missed"#;
    let lost_mail = r#"role Orders { saved placed = false may once "place" { placed = true }
        once "after commit" when placed { publish PLACED to Mail } }
        role Mail { saved sent = false on PLACED { sent = true } }
        eventually "Mail follows": Mail.sent == Orders.placed"#;
    for (body, kind, line) in [
        (stale_cache, "mixed-step", 3),
        (early_worker, "mixed-step", 2),
        (lost_mail, "lost-job", 2),
    ] {
        let report = report(&format!("design 1 \"T\" {body}"));
        let [caveat] = &report["caveats"].as_array().unwrap()[..] else { panic!("{report}") };
        assert_eq!((&caveat["kind"], &caveat["line"]), (&json!(kind), &json!(line)));
        let story = caveat["counterexample"]["story"].as_array().unwrap();
        assert_eq!(story.iter().any(|step| step["fault"] == true), kind == "lost-job", "{report}");
    }
}

#[test]
fn a_design_is_inconclusive_if_its_weakened_version_cannot_be_searched() {
    let padded = format!("{OVERSELL}//{}", "x".repeat(16 * 1024 - OVERSELL.len() - 2));
    let empty_set = r#"design 1 "T" role A { saved s = {1}, bad = false
        may "take" { if s != {} { s -= min(s) } } once "test" { if s == {} and 1 in s { bad = true } } }
        always "R": not A.bad"#;
    for (source, reason) in [(padded.as_str(), "16 KiB"), (empty_set, "can be empty")] {
        let out = check(source).exits(3).out;
        assert!(out.starts_with("Inconclusive. The check could not decide"), "{out}");
        assert!(out.contains(reason) && out.contains("`assume one worker`"), "{out}");
    }
}

#[test]
fn a_design_check_that_reaches_the_state_limit_names_the_flag_that_raises_it() {
    let source = pattern_source("lease").unwrap();
    assert!(check_with(&["--states=5"], source).exits(3).out.contains("raise --states"));

    let enough = format!("--states={}", report(source)["states"]);
    let out = check_with(&[&enough], source).exits(3).out;
    assert!(
        out.starts_with("Inconclusive. The check could not") && out.contains("raise --states"),
        "{out}"
    );

    for flag in ["--states=0", "--states=-1", "--memory=0", "--memory=1GB"] {
        check_with(&[flag], source).is_refused_with(&["whole number"]);
    }
}

const MEMORY_KEY: &str = r#"design 1 "T" role Api { assume no crashes saved charges = 0 memory seen = false
    may "pay" { transaction { if not seen { charges += 1; seen = true } } } }
    always "Charged once": Api.charges <= 1"#;

#[test]
fn a_job_that_writes_memory_and_saved_state_in_one_transaction_gets_an_overlap_caveat() {
    let out = check(MEMORY_KEY).exits(1).out;
    assert!(out.contains("`assume one worker`"), "{out}");
    assert!(out.contains("two runs of “pay” overlap and the transaction at line 2"), "{out}");
    for (old, new) in [("memory", "saved"), ("no crashes", "no crashes, one worker")] {
        check_with(&["--strict"], &MEMORY_KEY.replace(old, new)).exits(0);
    }

    let broken_alone =
        MEMORY_KEY.replace("may \"pay\"", "may \"pay\" for user in {1, 2} when user > 0");
    assert_eq!(report(&broken_alone)["caveats"].as_array().unwrap().len(), 1);
}

#[test]
fn a_design_caveat_explains_the_values_and_jobs_that_the_checker_added() {
    let source = MEMORY_KEY.replace("may \"pay\"", "may once \"pay\" for user in {1, 2}");
    let out = check(&source).out;
    assert!(out.contains("\n“Charged once” is broken: Api.charges is 2.\n"), "{out}");
    assert!(out.contains("The added value `open_transactions` counts"), "{out}");

    let lost = r#"design 1 "T" role A { saved placed = false, sent = false
        may once "place" { placed = true } once "mail" when placed { sent = true } }
        eventually "Mail follows": A.sent == A.placed"#;
    assert!(check(lost).out.contains("The added job “mail (handover)” stands for"));
}

#[test]
fn the_guard_suggested_for_overlapping_jobs_removes_the_caveat_when_copied_literally() {
    for (guard, advice, guarded) in [
        ("", "`when not running(\"buy\")` to it", "when"),
        ("when stock > 0", "`and not running(\"buy\")` to its `when`", "when stock > 0 and"),
        (
            "when stock > 0 or stock < 0",
            "parentheses and then",
            "when (stock > 0 or stock < 0) and",
        ),
    ] {
        let source = |guard: &str| OVERSELL.replace("\"buy\"", &format!("\"buy\" {guard}"));
        assert!(check(&source(guard)).out.contains(advice), "{advice}");
        check_with(&["--strict"], &source(&format!("{guarded} not running(\"buy\")"))).exits(0);
    }

    let cron = r#"design 1 "T" assume no crashes, no timeouts
        role A { saved done = false every "bill" when not done { call CHARGE to Bank; done = true } }
        role Bank { saved n = 0 on CHARGE { n += 1 } } always "Once": Bank.n <= 1"#;
    let out = check(cron).exits(1).out;
    assert!(out.contains("sending a key") && !out.contains("`transaction`"), "{out}");
}

#[test]
fn a_constant_comparison_or_an_unbreakable_rule_is_reported_once_as_a_caveat() {
    for (rule, kind, claim) in [
        ("always \"R\": not (A.n == 7 and A.done)", "constant-comparison", "can never be true"),
        ("always \"R\": A.n <= 1", "unbreakable-rule", "can break “R”"),
        ("eventually \"R\": A.n <= 1", "unbreakable-rule", "can break “R”"),
    ] {
        let source = format!(
            r#"design 1 "T" role A {{ saved n = 0, done = false once "go" {{ done = true }} }} {rule}"#
        );
        assert_eq!(report(&source)["caveats"][0]["kind"], kind);
        let out = check(&source).exits(3).out;
        assert_eq!(out.matches(claim).count(), 1, "{out}");
        assert!(out.contains("because `A.n` is always 0.\n"), "{out}");
        assert!(!out.contains("cannot be broken") && !out.contains("was never false"), "{out}");
    }
}

#[test]
fn a_failed_design_check_prints_its_diagnosis_and_the_assumptions_without_effect() {
    let source = OVERSELL
        .replace("saved", "assume in order saved")
        .replace("may \"buy\"", "may once \"buy\" for user in {1, 2}");
    let out = check(&source).exits(1).out;
    assert!(out.contains("`in order` has no effect"), "{out}");

    let report = report(&source);
    let diagnosis = report["rules"][0]["counterexample"]["diagnosis"].as_str().unwrap();
    assert!(out.contains(diagnosis), "{out}");
}

#[test]
fn a_design_with_an_unbounded_counter_reaches_the_memory_limit() {
    let source =
        r#"design 1 "T" role A { saved n = 0 every "tick" { n += 1 } } always "R": A.n >= 0"#;
    assert!(check_with(&["--memory", "1"], source).exits(3).out.contains("raise --memory"));
}

#[test]
fn a_retry_loop_that_only_counts_its_attempts_breaks_an_eventually_rule() {
    let source = r#"design 1 "T" role A { saved sent = false, attempts = 0
        every "send" when not sent { attempts += 1 } } eventually "Sent": A.sent"#;
    let report = report(source);
    assert_eq!(report["result"], "broken");
    let out = say(&["run", report["run"]["link"].as_str().unwrap()]).exits(1).out;
    assert!(out.contains("BROKEN   Sent"), "{out}");
}
