//! Weakened designs are ordinary source, and break a rule only where real code could.

use std::{fs, path::Path};

use coordinator_design::{Design, Doubt, PATTERNS, Ruling, SearchLimits, Weakening, Weakness};

use self::Weakness::{LostJob, MixedStep, Overlap, StaleGuard};

fn design(body: &str) -> Design {
    Design::parse(&format!("design 1 \"T\" {body}")).expect(body)
}

/// Returns whether each rule is broken, or `None` if the search reaches a limit.
fn broken(design: &Design) -> Option<Vec<bool>> {
    let report = design
        .search(SearchLimits { states: 30_000, ..SearchLimits::default() }, &mut |_| {})
        .unwrap_or_else(|_| panic!("{}", design.source()));
    let is_complete = !matches!(report.doubt, Some(Doubt::Limit(_)));
    is_complete
        .then(|| report.rules.iter().map(|ruling| matches!(ruling, Ruling::Broken(_))).collect())
}

/// Parses a weakening, and checks that it has the lines and comments of the original.
fn parsed(original: &Design, weakening: &Weakening) -> Design {
    let source = &weakening.source;
    let weak = weakening.parse(original).expect(source);
    assert_eq!(source.lines().count(), original.source().lines().count(), "{source}");
    for (before, after) in original.source().lines().zip(source.lines()) {
        assert!(
            before.find("//").is_none_or(|start| after.ends_with(&before[start..])),
            "{source}"
        );
    }

    let rules = |design: &Design| design.rules().iter().map(|rule| rule.lines).collect::<Vec<_>>();
    assert_eq!(rules(&weak), rules(original), "{source}");
    for handler in original.handlers() {
        let mut others = weak.handlers().iter();
        assert!(
            others.any(|other| other.name == handler.name && other.line == handler.line),
            "{source}"
        );
    }
    weak
}

/// Returns whether the weakenings of one kind break a design that passes, or `None` if there are none.
fn breaks(weakness: Weakness, body: &str) -> Option<bool> {
    let original = design(body);
    assert!(!broken(&original).expect(body).contains(&true), "{body}");

    let mut all = original.weakenings();
    all.retain(|weakening| weakening.weakness == weakness);
    let results = all.iter().map(|weakening| {
        weakening.parts.iter().for_each(|part| drop(parsed(&original, part)));
        broken(&parsed(&original, weakening)).expect(&weakening.source).contains(&true)
    });
    results.max()
}

#[test]
fn a_repeating_job_overlaps_unless_that_is_ruled_out_or_cannot_matter() {
    const RACE: &str = "{ if stock > 0 { stock -= 1 } }";
    for (assumption, header, body, expected) in [
        ("", r#"may "buy""#, RACE, Some(true)),
        ("", r#"every "buy"when stock>0"#, RACE, Some(true)),
        ("", r#"may "buy" for id in {1}"#, "{ if stock >= id { stock -= id } }", Some(true)),
        ("", r#"may "buy" when stock > 0 or not running("buy")"#, RACE, Some(true)),
        ("", r#"may "buy" when stock > 0"#, "{ stock -= 1; worker = true }", Some(false)),
        ("", r#"may "buy" when stock > 0"#, "{ stock -= 1 }", None),
        ("", r#"may "buy""#, "{ transaction { if stock > 0 { stock -= 1 } } }", None),
        (
            "",
            r#"may "buy" for copy in {1, 2} when stock > 0"#,
            "{ stock -= 1; worker = true }",
            None,
        ),
        ("", r#"may "buy" when stock > 0 and not running("buy")"#, RACE, None),
        ("", r#"may once "buy""#, RACE, None),
        ("assume one worker", r#"may "buy""#, RACE, None),
    ] {
        let source = format!(
            r#"role East, West {{ {assumption} saved stock = 1, worker = false {header}{body} }}
            always "Never oversold": West.stock >= 0"#
        );
        assert_eq!(breaks(Overlap, &source), expected, "{source}");
    }
}

#[test]
fn a_crash_loses_a_guarded_once_job() {
    for (assumption, job, expected) in [
        ("", r#"once "mail" when 1 in placed { sent += 1 }"#, Some(true)),
        ("", r#"once "mail" when 1 in placed or 2 in placed { sent += 1 }"#, Some(true)),
        ("", r#"once "mail" for id in placed { sent += id }"#, Some(true)),
        (
            "memory m = 0",
            "once \"mail\" for id in placed, // both\n copy in {1, 2} { sent += id }",
            Some(true),
        ),
        (
            "",
            r#"once "mail" for id in placed { sent += id } every "retry" { sent = placed }"#,
            Some(false),
        ),
        // The guard stays atomic with the first step.
        (
            "",
            r#"once "a" when n == 0 { n += 1 } once "b" when n == 0 { n += 1 }
            every "retry" when n < 2 { sent = placed }"#,
            Some(false),
        ),
        ("assume no crashes", r#"once "mail" for id in placed { sent += id }"#, None),
        ("", r#"once "mail" for id in {1} { transaction { placed += id; sent += id } }"#, None),
    ] {
        let source = format!(
            r#"role A {{ {assumption} saved placed = {{}}, sent = {{}}, n = 0
            may once "place" {{ placed += 1 }} {job} }} eventually "Mail follows": A.sent == A.placed"#
        );
        assert_eq!(breaks(LostJob, &source), expected, "{source}");
    }
}

#[test]
fn a_guard_is_a_separate_query_while_running_stays_atomic() {
    const SEND: &str = "{ transaction { sent += 1; done = true; due -= 1 } }";
    const RETEST: &str = "{ transaction { if done { return } sent += 1; done = true } }";
    for (jobs, expected) in [
        (format!(r#"every "a" when not done {SEND}"#), Some(true)),
        (format!(r#"every "a" for id in due {SEND}"#), Some(true)),
        (format!(r#"every "a" for w in {{1, 2}} when not done or false {SEND}"#), Some(true)),
        (format!(r#"once "a" when not done {SEND} once "b" for id in due {SEND}"#), Some(true)),
        (
            format!(r#"every "a" when not done and not running("b") {SEND} may "b" {{ }}"#),
            Some(true),
        ),
        (format!(r#"every "a" when not done {RETEST}"#), Some(false)),
        (format!(r#"every "a" when not done and not running("a") {SEND}"#), Some(false)),
        (
            format!(r#"once "a" when not done and not running("b") {SEND} once "b" {RETEST}"#),
            Some(false),
        ),
        (format!(r#"every "a" when not done and not running(E) {SEND} on E {{ }}"#), None),
        (r#"memory busy = false may "a" when not busy { busy = true }"#.into(), None),
    ] {
        let source = format!(
            r#"role A {{ saved sent = 0, done = false, due = {{1}} {jobs} }} always "Once": A.sent <= 1"#
        );
        assert_eq!(breaks(StaleGuard, &source), expected, "{source}");
    }
}

fn mixed(jobs: &str, rule: &str) -> Option<bool> {
    let values = "saved row = 0, other = 0, bad = false memory cache = 0, busy = 0";
    breaks(MixedStep, &format!("role A {{ {values} {jobs} }} {rule}"))
}

const FRESH: &str = r#"eventually "Fresh": A.cache == 0 or A.cache == A.row + 1"#;
const GOOD: &str = r#"always "Good": not A.bad"#;

#[test]
fn a_value_can_change_between_its_read_and_its_use() {
    for fill in [
        "{ cache = row + 1 }",
        "{ if cache == 0 { cache = (row) + other + 1 } }",
        "when cache == 0 { cache = row + 1 }",
        "{ transaction { cache = row + 1 } }",
        "{ transaction \"fill\" { assume no timeouts if cache == 0 { cache = row + 1; return } } }",
        "when row == 0 { cache = 1 }",
        "{ transaction{if cache==0{if busy==0{let found=row;cache=found+1}}} }",
    ] {
        let jobs = format!(r#"once "update" {{ row = 1; cache = 0 }} may "read" {fill}"#);
        assert_eq!(mixed(&jobs, FRESH), Some(true), "{fill}");
    }
}

#[test]
fn a_condition_an_argument_list_and_a_reply_read_one_kind_at_a_time() {
    for test in [
        "{ if row < cache { bad = true } }",
        "{ if false { } else if row < cache { bad = true } else { } }",
        "{ call TEST(row, cache) to A } on TEST(a, b) { if a < b { bad = true } }",
        "{ let is = call TEST to A; bad = is } on TEST { return row < cache }",
        "{ transaction { if row < cache { bad = true } } transaction { busy = row } }",
    ] {
        let jobs = format!(r#"once "update" {{ row = 1; cache = 1 }} once "test" {test}"#);
        // A transaction that writes keeps the rows that it has read from changing.
        assert_eq!(mixed(&jobs, GOOD), Some(!test.contains("transaction")), "{test}");
    }
    let jobs =
        r#"once "update" { row = 1; cache = 1 } once "test" { if cache > row { bad = true } }"#;
    assert_eq!(mixed(jobs, GOOD), Some(false));
}

#[test]
fn a_scan_is_stale_by_the_time_memory_is_tested() {
    for guard in [
        "for id in pending - active",
        "for id in {x in pending where x not in active}",
        "for id in pending when id not in active",
        "when 1 in pending and 1 not in active and not running(\"idle\")",
        "when (pending - active != {} or false)",
    ] {
        let source = format!(
            r#"role A {{ assume no crashes saved pending = {{1}}, bad = false memory active = {{1}}
            once "finish" {{ pending -= 1; active -= 1 }} once "idle" {{ }}
            every "recover" {guard} {{ bad = true }} }} {GOOD}"#
        );
        let original = design(&source);
        let all = original.weakenings();
        let weakening = all.iter().find(|weakening| weakening.weakness == MixedStep).expect(guard);
        assert_eq!(broken(&parsed(&original, weakening)), Some(vec![true]), "{}", weakening.source);
    }
}

#[test]
fn memory_changes_before_the_commit() {
    for save in [
        "row = 1; cache = 1",
        "cache = 1; row = 1",
        "row = 1; if row == 1 { cache = 1; return } cache = 2",
    ] {
        for work in [
            "when cache == 1 { if row == 0 { bad = true } }",
            "{ transaction { if cache == 1 { if row == 0 { bad = true } else { row = 2 } } } }",
            "{ transaction { let seen = row; if seen < cache { bad = true } } }",
        ] {
            let jobs = format!(r#"once "save" {{ transaction {{ {save} }} }} once "work" {work}"#);
            assert_eq!(mixed(&jobs, GOOD), Some(true), "{jobs}");
        }
    }
}

#[test]
fn a_divided_transaction_keeps_the_guarantees_of_a_real_one() {
    for (body, rule) in [
        ("row += 1; cache += 1", "eventually \"R\": A.row == 2"),
        ("cache += 1; row += 1", "eventually \"R\": A.row == 2"),
        ("row += 1; cache = 1; other += 1", "always \"R\": A.row == A.other"),
        ("row += 1; cache += 1; busy += 1", "always \"R\": A.cache == A.busy"),
        ("if row == 0 { row = 1; cache += 1 }", "always \"R\": A.cache <= 1"),
        ("if row > 0 { return } row = 1; cache += 1", "always \"R\": A.cache <= 1"),
        ("if row > 0 { return 1 } row = 1; cache += 1; return 2", "eventually \"R\": A.row == 1"),
        ("if busy == 0 { busy = 1; row += 1 }", "always \"R\": A.row <= 1"),
        ("if busy == 0 { if cache == 0 { busy = 1; row += 1 } }", "eventually \"R\": A.row == 1"),
        ("row = id; cache = id + 1", FRESH),
        ("row = 1; cache = 1; fail", "always \"R\": A.row == 0"),
        ("row = 1; cache = 1; fail", "eventually \"R\": A.cache == 1"),
        ("row = 1; cache = 1", "always \"R\": A.cache >= A.row"),
    ] {
        let source = format!(
            r#"role A, B {{ assume no crashes saved row = 0, other = 0 memory cache = 0, busy = 0
            once "go" for id in {{1, 2}} {{ transaction {{ {body} }} }} }} {rule}"#
        );
        assert_eq!(breaks(MixedStep, &source), Some(false), "{source}");
    }

    let claim =
        r#"once "go" for id in {1, 2} when row == 0 { transaction { cache = id; row += 1 } }"#;
    assert_eq!(mixed(claim, r#"always "R": A.row <= 1"#), Some(false));
    let rival = r#"once "go" { transaction { if row == 0 { cache = 1; row = 1 } } } once "add" { row += 2 }"#;
    assert_eq!(mixed(rival, r#"eventually "R": A.row >= 2"#), Some(false));
}

#[test]
fn memory_that_is_written_before_a_row_is_locked_can_be_overtaken() {
    let jobs = r#"once "go" for id in {1, 2} { transaction { cache = id + 1; row = id } }"#;
    assert_eq!(mixed(jobs, FRESH), Some(true));
}

#[test]
fn a_step_on_memory_alone_stays_a_mutex() {
    let jobs = r#"once "go" for id in {1, 2} { transaction { if busy == 1 { return } busy = 1 } row += 1 }"#;
    assert_eq!(mixed(jobs, r#"always "R": A.cache == 0"#), None);
}

#[test]
fn no_fix_rests_on_a_weakness() {
    for pattern in PATTERNS {
        let original = Design::parse(pattern.fix).unwrap();
        for weakening in original.weakenings() {
            let report =
                parsed(&original, &weakening).search(SearchLimits::default(), &mut |_| {}).unwrap();
            assert!(
                report.rules.iter().all(|ruling| *ruling == Ruling::Holds),
                "{}",
                weakening.source
            );
        }
    }
}

#[test]
fn a_weakening_keeps_the_lines_and_the_bugs_of_a_design() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let folders = ["patterns", "../tests/oracles/designs/seeds"].map(|folder| root.join(folder));
    let entries = folders.iter().flat_map(|folder| fs::read_dir(folder).unwrap());
    let paths = entries.map(|entry| entry.unwrap().path());
    for path in paths.filter(|path| path.extension().is_some_and(|extension| extension == "design"))
    {
        let original = Design::parse(&fs::read_to_string(path).unwrap()).unwrap();
        let before = broken(&original).unwrap_or_default();
        for whole in original.weakenings() {
            for weakening in whole.parts.iter().chain([&whole]) {
                let weak = parsed(&original, weakening);
                let after =
                    before.contains(&true).then(|| broken(&weak)).flatten().unwrap_or_default();
                assert!(
                    before.iter().zip(after).all(|(was, is)| is || !was),
                    "{}",
                    weakening.source
                );
            }
        }
    }
}

#[test]
fn any_value_of_a_pattern_can_move_to_memory() {
    for pattern in PATTERNS {
        for source in pattern.bugs.iter().map(|bug| bug.source).chain([pattern.fix]) {
            for line in source.lines().filter(|line| line.trim_start().starts_with("saved ")) {
                let later = line.replacen(", ", " memory ", 1);
                let earlier = line.replacen("saved", "memory", 1).replacen(", ", " saved ", 1);
                for declaration in [later, earlier] {
                    let original = Design::parse(&source.replacen(line, &declaration, 1)).unwrap();
                    for whole in original.weakenings() {
                        whole
                            .parts
                            .iter()
                            .chain([&whole])
                            .for_each(|part| drop(parsed(&original, part)));
                    }
                }
            }
        }
    }
}

#[test]
fn weakened_source_reads_like_a_design() {
    let original = design(
        r#"role A { saved pending = {1}, row = 0 memory active = {1}, cache = 0
every "scan" for id in pending - active { row = id }
on SAVE(n) { transaction "save" { if row >= n { return false } row = n; cache = n } }
once "fill" when row > 0 { cache = row } }
eventually "R": A.cache == A.row"#,
    );
    let all = original.weakenings();
    let sources: Vec<_> = all
        .iter()
        .filter(|weakening| !weakening.is_compound && weakening.weakness != StaleGuard)
        .map(|weakening| weakening.source.as_str())
        .collect();
    assert_eq!(sources.join("\n\n") + "\n", include_str!("weakenings.txt"));
}

#[test]
fn start_up_code_does_not_overlap_while_its_guard_is_divided() {
    let jobs = r#"every "load" when busy == 0 { row = 0; busy = 1 }
        may once "use" when busy == 1 { row = 1; if row == 0 { bad = true } }"#;
    let values = "assume no crashes saved row = 0, bad = false memory busy = 0";
    assert_eq!(breaks(MixedStep, &format!("role A {{ {values} {jobs} }} {GOOD}")), Some(false));
}
