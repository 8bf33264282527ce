//! Caveats and advice that must not mislead.

use coordinator_design::{Design, Ruling, SearchLimits, Weakness};

fn parsed(source: &str) -> Design {
    Design::parse(source).unwrap_or_else(|errors| panic!("{source}\n{}", errors[0]))
}

fn passes(source: &str) -> bool {
    let report = parsed(source).search(SearchLimits::default(), &mut |_| {}).expect("it runs");
    report.rules.iter().all(|ruling| matches!(ruling, Ruling::Holds))
}

fn findings(source: &str) -> Vec<String> {
    parsed(source).vacuities().into_iter().map(|found| found.sentence).collect()
}

fn shop(handlers: &str, condition: &str) -> String {
    format!(
        r#"design 1 "T" role A {{ saved n = 0, m = 0, state = "new", other = "lost", bad = false
        {handlers} }} always "r": {condition}"#
    )
}

#[test]
fn only_the_idle_bound_of_a_range_that_can_break_is_spared() {
    assert_eq!(findings(include_str!("advice/range-rule.design")), [""; 0]);

    for (condition, count) in [
        ("0 <= A.n and not A.bad and A.n < 2", 0),
        ("A.m >= -2 and A.m <= 0", 0),
        ("not (A.n < 0 or A.n > 1)", 0),
        ("A.bad or (A.n >= 0 and A.n <= 1)", 0),
        ("A.n >= 0 and not A.bad", 1),
        ("A.n >= 0 and A.m <= -1", 1),
        ("A.n >= 0 and 0 > A.m", 1),
        ("A.n >= 0 and A.n >= 1", 1),
        ("A.n >= 0 and A.n != 1", 1),
        ("A.n < 0 and A.n >= 1", 1),
        ("(A.n >= 0 or A.n <= 1) and not A.bad", 1),
        ("A.n >= 0 and A.n <= 5 and not A.bad", 2),
    ] {
        let found =
            findings(&shop(r#"may "a" { n = min(n + 1, 5); m -= 1; bad = true }"#, condition));
        assert_eq!(found.len(), count, "{condition}: {found:?}");
    }
}

#[test]
fn a_handler_that_tests_for_an_impossible_value_has_a_caveat() {
    let found = parsed(include_str!("advice/word-in-handler.design")).vacuities();
    let [finding] = &found[..] else { panic!("{found:?}") };
    assert_eq!((finding.rule, finding.line), (0, 5));
    assert!(finding.sentence.starts_with(r#"In “ship”, `order == "canceled"` can never be true"#));
    assert!(finding.advice.contains(r#"stands for `"cancelled"`"#));

    for (handlers, count) in [
        (r#"once "a" when state == "lost" { bad = true }"#, 1),
        (r#"once "a" { let old = state; if old != "lost" { return }; bad = true }"#, 1),
        (
            r#"once "a" { publish E(state) to A } on E(x) { bad = x in {"lost"} or n > 1; n += 1 }"#,
            1,
        ),
        (r#"once "a" { if state == "lost" { n = 1 } } once "b" when n == 1 { bad = true }"#, 1),
        (r#"may "a" { n = min(n + 1, 1); if n > 1 { bad = true } }"#, 1),
        (r#"may "a" { n = min(n + 1, 1); if n <= 1 { m = 1 } else { bad = true } }"#, 1),
        (r#"may "a" { n += 1; if n < 0 or n > 1 { bad = true } }"#, 0),
        (r#"may "a" { n += 1; if n < 0 { bad = true }; if n > 1 { bad = true } }"#, 0),
        (r#"may "a" { if n > 1 { return }; if m == 0 { bad = true } }"#, 0),
        (r#"may "a" { if state == "lost" { bad = true }; state = other }"#, 0),
    ] {
        let found = findings(&shop(handlers, "not A.bad"));
        assert_eq!(found.len(), count, "{handlers}: {found:?}");
    }
}

#[test]
fn shared_code_has_a_caveat_only_if_its_test_matters_in_no_role() {
    for (condition, count) in [(r#"me == "B""#, 0), ("leader == me", 0), (r#"leader == "A""#, 1)] {
        let source = format!(
            r#"design 1 "T" role A, B {{ saved leader = "B", other = "A", bad = false
            once "a" {{ if {condition} {{ bad = true }} }} }} always "r": not A.bad"#
        );
        assert_eq!(findings(&source).len(), count, "{condition}");
    }
}

#[test]
fn the_start_up_code_of_the_manual_does_not_overlap() {
    let idiom = r#"every "load" when not loaded and not running("load")"#;
    let plain = include_str!("advice/start-up.design");
    let weakenings = parsed(plain).weakenings();
    assert!(
        weakenings.iter().any(|weak| weak.weakness == Weakness::Overlap && !passes(&weak.source))
    );

    let source = plain.replace(r#"every "load" when not loaded"#, idiom);
    assert!(passes(&source));
    assert!(parsed(&source).weakenings().iter().all(|weak| passes(&weak.source)));
}

#[test]
fn only_a_tally_is_told_to_take_a_cap() {
    let advice = |source: &str| {
        let report = parsed(source)
            .search(SearchLimits { states: 5000, ..SearchLimits::default() }, &mut |_| {})
            .expect("it runs");
        report.advice.expect("it reaches a limit")
    };
    for (statements, is_tally) in [
        ("n += 1", true),
        ("n += 1; bad = n == m", false),
        ("either { n += 1 } or { n -= 1 }", false),
    ] {
        let source = shop(&format!(r#"may "a" {{ {statements} }}"#), "A.n < 99999 and not A.bad");
        assert_eq!(advice(&source).contains("`min`"), is_tally, "{statements}");
    }

    let lease = include_str!("advice/fencing-token.design");
    let stop = "if token >= 3 { return }";
    let excuse = "or Outbox.token >= 3";
    let text = advice(lease);
    assert!(text.contains(stop) && text.contains(excuse) && !text.contains("`min`"), "{text}");

    let claim = r#"status = "claimed""#;
    assert!(passes(&(lease.replace(claim, &format!("{stop} {claim}")) + excuse)));
}

#[test]
fn a_stale_read_in_another_role_gets_no_remedy() {
    let design = parsed(include_str!("advice/late-request.design"));
    let report = design.search(SearchLimits::default(), &mut |_| {}).expect("it runs");
    let Ruling::Broken(witness) = &report.rules[0] else { panic!("the rule holds") };

    let diagnosis = witness.tell(&design, 0).diagnosis.expect("the cause is known");
    assert!(diagnosis.ends_with("although it had changed in between."), "{diagnosis}");
}

#[test]
fn a_false_guard_gets_no_advice_and_names_the_crash_that_reset_it() {
    let never_set = r#"design 1 "T" role A { saved done = false memory ready = false
        may once "prepare" { ready = true } every "work" when ready { done = true } } eventually "r": A.done"#;
    for (source, ending) in [
        (
            include_str!("advice/lost-pending.design"),
            "A crash reset pending, which no later step restored.",
        ),
        (never_set, "its guard at line 2 stays false."),
    ] {
        let design = parsed(source);
        let report = design.search(SearchLimits::default(), &mut |_| {}).expect("it runs");
        let Ruling::Broken(witness) = &report.rules[0] else { panic!("the rule holds") };
        let diagnosis = witness.tell(&design, 0).diagnosis.expect("the cause is known");
        assert!(diagnosis.ends_with(ending), "{diagnosis}");
    }
}

#[test]
fn a_rule_that_is_true_by_logic_alone_is_found() {
    let handlers = r#"saved s = {}, t = {}
        may "a" for id in {1, 2} { n += 1; m -= 1; m += 3; bad = true; s += id; t += id }
        may "b" { either { state = "a" } or { state = "b" } }"#;
    for (condition, is_vacuous) in [
        (r#"A.state != "a" or A.state != "b""#, true),
        (r#"not (A.state == "a" and A.state == "b")"#, true),
        ("A.bad or not A.bad", true),
        ("A.n <= 70 or A.n > 50", true),
        ("A.n <= A.m or A.m < A.n", true),
        ("A.s == A.s", true),
        ("A.s - A.t == {} or A.s != A.t", true),
        ("count(A.s) < 2 or 1 in A.s", true),
        (r#"A.state != "a" and A.state != "b""#, false),
        ("A.n <= 50 or A.n > 51", false),
        ("A.n < A.m or A.m < A.n", false),
        ("not (500 < A.n and A.n < A.m and A.m < 503)", false),
        ("not (500 < A.n and A.n < A.m)", false),
        ("A.n + A.n != 1000", false),
        ("A.s - A.t == {}", false),
        ("A.n not in A.s or A.n < 2", false),
    ] {
        let expected = is_vacuous.then_some("No value that the design assigns can break “r”.");
        assert_eq!(findings(&shop(handlers, condition)), expected.as_slice(), "{condition}");
    }
}

#[test]
fn a_branch_that_repeats_forever_is_the_cause_only_if_another_would_help() {
    let diagnosis = |source: &str| {
        let design = parsed(source);
        let report = design.search(SearchLimits::default(), &mut |_| {}).expect("it runs");
        let Ruling::Broken(witness) = &report.rules[1] else { panic!("{report:?}") };
        witness.tell(&design, 1).diagnosis.expect("a diagnosis")
    };
    let source = include_str!("advice/back-check-error.design");
    let found = diagnosis(source);
    assert!(found.contains("branch 1 of the `either` at line 15 forever"), "{found}");

    let advised = source
        .replace("on CHECK", r#"saved down = false  may "outage" { down = true }  on CHECK"#)
        .replace(
            r#"either { return "error" } or"#,
            r#"if down { down = false; return "error" } else"#,
        );
    assert!(passes(&advised));

    let hopeless = diagnosis(&source.replace("return barrier", r#"return "unknown""#));
    assert!(hopeless.starts_with("App crashed"), "{hopeless}");
}
