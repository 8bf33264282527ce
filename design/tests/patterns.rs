//! The verdicts of the patterns, and the claims of the manual.

use coordinator_design::{
    Design, Note, PATTERNS, Report, Ruling, SearchLimits, Weakness, find_pattern, pattern_source,
};

/// The only rule that each bug breaks, and whether it does so without any fault.
const BUGS: [(&str, &str, bool); 20] = [
    ("outbox-dual-write", "Every order ships", false),
    ("outbox-marks-first", "Every order ships", false),
    ("inbox-check-then-insert", "No deposit counts twice", false),
    ("inbox-marks-first", "Every deposit counts", false),
    ("idempotency-key-not-passed-on", "Charged at most once", false),
    ("idempotency-key-claim-never-freed", "Paid and charged", false),
    ("reservation-trusts-payment", "The seat is sold once", true),
    ("reservation-refund-on-timeout", "Payments match the seats sold", false),
    ("semantic-lock-missing", "Never both refunded and sent", true),
    ("semantic-lock-released-on-timeout", "Never both refunded and sent", false),
    ("webhooks-last-arrival-wins", "App agrees with Billing", true),
    ("webhooks-fetch-then-save", "App agrees with Billing", true),
    ("lease-outlived", "At most one invoice is issued", true),
    ("lease-never-expires", "The invoice is issued", false),
    ("cache-stale-fill", "The cache has the current price", true),
    ("cache-lost-eviction", "The cache has the current price", false),
    ("optimistic-locking-tests-first", "No deposit is lost", true),
    ("optimistic-locking-ignores-conflict", "No deposit is lost", true),
    ("xa-recovery-skips-undecided", "No branch stays prepared", false),
    ("xa-recovery-compares-branches", "A wrong outcome is reported", true),
];

/// The edits that the last hint of each bug asks for: the last occurrence of a text, and its replacement. `$1` is the
/// hint's first piece of code, and so on.
const EDITS: [&[(&str, &str)]; 20] = [
    &[
        ("may once", "$1\nmay once"),
        ("placed += id\n    publish PLACED(id) to Shipping\n  }", "$2 }\n$3"),
    ],
    &[("outbox -= id\n    publish PLACED(id) to Shipping", "$1")],
    &[(
        "if id in inbox { return }\n    transaction {\n      inbox += id\n      credits += 1\n    }",
        "$1",
    )],
    &[(
        "transaction {\n      if id in inbox { return }\n      inbox += id\n    }\n    credits += 1",
        "$1",
    )],
    &[("call CHARGE", "$1"), ("on CHARGE { charges = min(charges + 1, 2) }", "$2\n$3")],
    &[(r#"if key in begun { return "in progress" }"#, "")],
    &[("sold += buyer", "$1")],
    &[("let sold = call CONFIRM(buyer) to Seats else {\n      sold = false\n    }", "$2")],
    &[
        (r#"sagas += "cancel""#, r#"sagas += "cancel"; $1"#),
        (r#"sagas += "ship""#, r#"sagas += "ship"; $2"#),
    ],
    &[("let sent = call DISPATCH to Warehouse else {\n      sent = false\n    }", "$2")],
    &[("status = value", "$2"), ("on CHANGED", "$1\non CHANGED")],
    &[
        ("let latest = call FETCH to Billing\n    status = latest", "$2"),
        ("on FETCH { return status }", ""),
        ("on CHANGED", "$1\non CHANGED"),
    ],
    &[("invoices += 1", "$1\ninvoices += 1")],
    &[("on FINISH", "$1\non FINISH")],
    &[("cached = 0", "$3"), ("cached = found", "$2"), (r#"every "fill""#, "$1\nevery \"fill\"")],
    &[("call EVICT(latest) to Cache else { }", "$2")],
    &[("if version != seen { return }", ""), ("balance = old + 1", "$1\nbalance = old + 1")],
    &[("if version == seen", "$1\nif version == seen")],
    &[("{ return }", "{ $2 }")],
    &[("orders != stock", "$1")],
];

/// Returns the broken rules and the report of a search, which must be small and conclusive.
fn check(source: &str) -> (Vec<String>, Report) {
    let design = Design::parse(source).expect(source);
    let report = design.search(SearchLimits::default(), &mut |_| {}).expect(source);
    assert!(report.states < 50_000 && report.doubt.is_none(), "{source}\n{report:?}");
    let rules = design.rules().iter().zip(&report.rules);
    let broken = rules.filter(|it| *it.1 != Ruling::Holds).map(|it| it.0.name.clone()).collect();
    (broken, report)
}

fn passes(source: &str) -> bool {
    check(source).0.is_empty()
}

fn with_stale_guards(source: &str) -> Vec<String> {
    let all = Design::parse(source).expect(source).weakenings().into_iter();
    all.filter(|it| it.weakness == Weakness::StaleGuard).map(|it| it.source).collect()
}

fn source(id: &str) -> &'static str {
    pattern_source(id).expect(id)
}

#[test]
fn every_fix_passes_without_a_weakness() {
    for pattern in PATTERNS {
        let (broken, Report { notes, .. }) = check(pattern.fix);
        assert_eq!(broken, [""; 0], "{}", pattern.id);

        // A repeated test matters only once its guard is stale.
        for note in notes.iter().filter(|note| !note.is_reminder()) {
            let is_cleared = |source: &String| !check(source).1.notes.contains(note);
            assert!(matches!(note, Note::DeadBranch(_)), "{}: {note:?}", pattern.id);
            assert!(
                with_stale_guards(pattern.fix).iter().any(is_cleared),
                "{}: {note:?}",
                pattern.id
            );
        }
    }
}

#[test]
fn every_bug_breaks_its_rule() {
    assert!(PATTERNS.iter().flat_map(|it| it.bugs).map(|it| it.id).eq(BUGS.map(|it| it.0)));
    for (id, rule, is_race) in BUGS {
        assert_eq!(check(source(id)).0, [rule], "{id}");
        let calm = source(id).replacen('\n', " assume no crashes, no timeouts, no duplicates\n", 1);
        assert_eq!(passes(&calm), !is_race, "{id}");
    }
}

#[test]
fn a_bug_has_the_rules_of_its_fix_and_both_fit_the_editor() {
    let rules = |source: &'static str| source.rsplit_once("\n}\n").expect(source).1;
    for pattern in PATTERNS {
        for bug in pattern.bugs {
            assert_eq!(rules(bug.source), rules(pattern.fix));
            let mut lines = bug.source.lines().chain(pattern.fix.lines());
            assert_eq!(lines.find(|line| line.len() > 60), None);
        }
    }
}

#[test]
fn a_bug_is_titled_by_its_symptom() {
    for bug in PATTERNS.iter().flat_map(|pattern| pattern.bugs) {
        assert_eq!(Design::parse(bug.source).expect(bug.id).title(), bug.symptom);
    }
}

#[test]
fn following_the_last_hint_fixes_each_bug() {
    for (bug, edits) in PATTERNS.iter().flat_map(|pattern| pattern.bugs).zip(EDITS) {
        let mut text = bug.source.to_owned();
        for (old, new) in edits {
            let (before, after) = text.rsplit_once(old).expect(old);
            text = format!("{before}{new}{after}");
        }

        let pieces = bug.hints.last().expect(bug.id).split('`').skip(1).step_by(2);
        for (index, code) in pieces.enumerate() {
            text = text.replace(&format!("${}", index + 1), code);
        }
        assert!(passes(&text), "{text}");
    }
}

#[test]
fn the_hints_name_a_transaction_before_they_give_the_code() {
    let bug = find_pattern("idempotency-key-not-passed-on").and_then(|found| found.1).unwrap();
    assert_eq!(bug.hints[0], bug.hint);
    assert!(bug.hints[1].contains("`transaction`"));
}

#[test]
fn fetching_in_one_handler_at_a_time_fixes_webhooks() {
    let bug = source("webhooks-fetch-then-save");
    assert!(passes(&bug.replace("role App {", "role App { assume one worker")));
}

#[test]
fn the_examples_of_the_manual_have_their_verdicts() {
    let blocks = include_str!("../../docs/designs.md").split("```design\n").skip(1);
    let blocks: Vec<_> = blocks.filter_map(|it| it.split("```").next()).collect();
    let [bug, expiry, call, caveat] = blocks[..] else { panic!("test each example: {blocks:?}") };

    let [remove, publish] = ["    outbox -= id\n", "    publish PLACED(id) to Shipping\n"];
    let fixed = bug.replace(&[remove, publish].concat(), &[publish, remove].concat());
    assert!(!passes(bug));
    assert_eq!(fixed, source("outbox"));
    assert!(source("idempotency-key").contains(call));
    assert!(passes(caveat));

    let lock = format!(
        r#"design 1 "Lock" role Shop {{
             saved locked = false, sales = 0
             every "checkout" for worker in {{1, 2}} when not locked {{
               locked = true; if sales == 0 {{ sales += 1 }}; locked = false
             }}
             {expiry}
           }}
           eventually "One sale": Shop.sales == 1"#
    );
    assert!(passes(&lock));
    assert!(!passes(&lock.replace(r#"and not running("checkout")"#, "")));
}

#[test]
fn the_remedies_of_the_manual_expose_a_mistaken_pass() {
    for (jobs, mistake, remedy) in [
        (r#"every "retry" { n = 2 }"#, "every", "may"),
        (r#"once "add" for w in {1, 2} { n += 1 }"#, "n += 1", "let old = n; n = old + 1"),
        (
            r#"once "send" { publish SET to A } on SET { call PUT to A else { fail } } on PUT { n = 2 }"#,
            "fail",
            "return",
        ),
        (r#"once "fill" { n = 2 }"#, "saved", "memory"),
        (r#"every "add" { if n < 2 { n += 1 } }"#, "{ if", "for w in {1, 2} { if"),
        (
            r#"every "add" for w in {1, 2} when n < 2 { n += 1 }"#,
            "when n < 2 {",
            "{ if n >= 2 { return }",
        ),
        (
            r#"once "send" { publish SET to A } on SET { n = 2 }"#,
            "publish SET to A",
            "call SET to A else { }",
        ),
    ] {
        let source =
            format!(r#"design 1 "" role A {{ saved n = 0 {jobs} }} eventually "Two": A.n == 2"#);
        assert!(passes(&source), "{jobs}");
        assert!(!passes(&source.replace(mistake, remedy)), "{remedy}");
    }
}
