use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use crate::{
    ActKind, Design, Doubt, Limit, Note, Outlook, Report, Ruling, SearchLimits, Situation, Value,
};

fn design(body: &str) -> Design {
    Design::parse(&format!("design 1 \"Test\" {body}")).expect("the design is valid")
}

fn search(body: &str) -> Report {
    design(body).search(SearchLimits::default(), &mut |_| {}).expect("no run reaches an error")
}

fn scope(body: &str) -> String {
    design(body).scope(search(body).cutoffs)
}

/// Returns the number of faults that break the first rule, or `None` if it holds.
fn faults(body: &str) -> Option<usize> {
    match &search(body).rules[0] {
        Ruling::Broken(it) => {
            Some(it.moves.iter().flatten().filter(|act| act.kind.is_fault()).count())
        }
        Ruling::Holds => None,
        Ruling::Undecided => panic!("the search is inconclusive"),
    }
}

#[test]
fn an_idle_role_loses_its_memory() {
    let buffer = r#"role A { saved stored = false  memory full = false
        once "take" { full = true }  every "flush" when full { stored = true } } eventually "r": A.stored"#;
    assert_eq!(faults(buffer), Some(1));
    assert_eq!(faults(&buffer.replace("memory", "saved")), None);
}

#[test]
fn a_restart_ends_the_holder_of_a_mutex() {
    let mutex = r#"role A { memory locked = false  saved n = 0
        every "work" for thread in {1, 2} when not locked { locked = true  if n == 0 { n += 1 }  locked = false } }
        eventually "r": A.n == 1"#;
    assert_eq!(faults(mutex), None);
    assert_eq!(faults(&mutex.replace("memory", "saved")), Some(1));
}

#[test]
fn memory_is_not_rolled_back() {
    let cache =
        r#"role A { memory n = 0  once "a" { transaction { n = 1  fail } } } always "r": A.n == 0"#;
    assert_eq!(faults(cache), Some(0));
    assert_eq!(faults(&cache.replace("memory", "saved")), None);
}

#[test]
fn a_request_on_its_way_is_not_running() {
    let early = r#"assume no crashes, no timeouts role A { saved sent = false, done = false, early = false
        once "a" { sent = true  call WORK to A }  on WORK { done = true }
        may "b" when sent and not running(WORK) { early = not done } } always "r": not A.early"#;
    assert_eq!(faults(early), Some(0));
    assert_eq!(
        faults(&early.replace("sent = true", "").replace("on WORK {", "on WORK { sent = true")),
        None
    );
}

#[test]
fn only_a_late_call_outlives_its_timeout() {
    let late = r#"role A { saved over = false, late = false
        once "a" { call WORK to A else { over = true } }  on WORK { late = over } } always "r": not A.late"#;
    assert_eq!(faults(late), Some(1));
    assert_eq!(faults(&format!("assume no late calls {late}")), None);
}

#[test]
fn progress_relies_on_neither_may_nor_either() {
    let job =
        |job: &str| faults(&format!(r#"role A {{ saved x = false  {job} }} eventually "r": A.x"#));
    assert_eq!(job(r#"every "a" { x = true }"#), None);
    assert_eq!(job(r#"may "a" { x = true }"#), Some(0));
    assert_eq!(job(r#"every "a" { either { x = true } or { } }"#), Some(0));
    assert_eq!(job(r#"every "a" { x = not x }"#), Some(0));
}

#[test]
fn a_cycle_tries_every_job() {
    let report = search(
        r#"role A { saved x = 0  every "a" { x = 0 }  every "b" { x = 1  x = 0 } } eventually "r": A.x == 2"#,
    );
    let Ruling::Broken(witness) = &report.rules[0] else { panic!("the rule is not broken") };
    let starts = witness.cycle.iter().flatten().filter(|act| matches!(act.kind, ActKind::Start(_)));
    assert_eq!((starts.count(), witness.cycle.len()), (2, 3));
}

#[test]
fn a_limit_or_an_idle_handler_prevents_a_pass() {
    let choices =
        format!(r#"once "a" {{ transaction {{ {} }} }}"#, "either { } or { } ".repeat(20));
    for (code, doubt) in [
        (r#"every "a" { n += 1 }"#, Doubt::Limit(Limit::States(500))),
        (r#"every "a" { publish E to A } on E { }"#, Doubt::Limit(Limit::Waiting("E".into()))),
        (r#"every "a" { s += count(s) }"#, Doubt::Limit(Limit::Size(1))),
        (r#"every "a" { s = {max(s + 1) + max(s + 1)} }"#, Doubt::Limit(Limit::Size(1))),
        (r#"every "a" { s = {max(s + 0) + 1} }"#, Doubt::Limit(Limit::States(500))),
        (&choices, Doubt::Limit(Limit::Step(1))),
        ("on E { n = 1 }", Doubt::Idle(vec![("E in A".into(), 1)])),
    ] {
        let body = format!(
            r#"assume no duplicates role A {{ saved n = 0, s = {{}} {code} }} always "r": A.n + count(A.s) >= 0"#
        );
        let report = design(&body)
            .search(SearchLimits { states: 500, ..SearchLimits::default() }, &mut |_| {})
            .expect("no run reaches an error");
        assert_eq!((report.rules, report.doubt), (vec![Ruling::Undecided], Some(doubt)), "{code}");
    }
}

#[test]
fn errors_that_need_a_run_name_their_remedy() {
    for (code, remedy) in [
        (r#"once "a" { n = min({n} - 0) }"#, "add a default member"),
        (r#"once "a" { let x = call E to A else { }  n = x } on E { return 1 }"#, "on every path"),
        (r#"once "a" { call E to A } on E { call E to A }"#, "Publish one"),
    ] {
        let body = format!(r#"role A {{ saved n = 0 {code} }} always "r": A.n >= 0"#);
        assert!(
            design(&body)
                .search(SearchLimits::default(), &mut |_| {})
                .expect_err(code)
                .to_string()
                .contains(remedy),
            "{code}"
        );
    }
}

#[test]
fn a_pass_names_the_ways_to_pass_by_mistake() {
    let report = search(
        r#"role A { saved next = 0, rows = {}, unused = 0  memory m = 0
        every "add" when next == 0 { transaction { next += 1  rows += next }  publish E to A }
        on E { if next == 0 { fail } } }
        always "fixed": A.unused == 0  eventually "easy": A.next >= 0"#,
    );
    let expected = [
        Note::DeadBranch(3),
        Note::Constant("fixed".into(), 4),
        Note::NeverFalse("easy".into(), 4),
        Note::Repairs(vec!["add".into()]),
        Note::Sequence("next".into(), 2),
        Note::Redelivered("E".into(), 3),
        Note::OneProcess("A".into()),
    ];
    assert_eq!(report.notes, expected);
    let twins = search(r#"role A, B { memory n = 0  once "a" { n += 1 } } always "r": A.n <= 1"#);
    assert_eq!(twins.notes, [Note::NoEventually]);
    let mutex = search(
        r#"role A, B { memory n = 0  may "a" when n == 0 { n += 1 } } always "r": A.n <= 1"#,
    );
    assert_eq!(mutex.notes, [Note::NoEventually, Note::AtomicGuards(vec!["a".into()])]);
}

#[test]
fn the_scope_names_only_the_faults_that_were_tried() {
    let scope = scope(
        r#"assume no crashes role A { assume no late calls  once "a" { call E to B } }
        role B { saved n = 0  on E { n = 1 }  every "b" when not running(E) { n = 0 } } always "r": B.n <= 1"#,
    );
    assert_eq!(
        scope,
        "The check covers every order of steps for the design's ids, with any number of timeouts, assuming \
         `no crashes`, `no late calls` (A) and that “b” can tell whether E in B is running."
    );
}

#[test]
fn the_scope_of_an_eventually_rule_admits_a_livelock() {
    let scope = scope(r#"role A { saved n = 0  once "a" { n = 1 } } eventually "r": A.n == 1"#);
    assert!(scope.contains("a livelock can pass"));
}

#[test]
fn an_outlook_distinguishes_a_risk_from_being_stuck() {
    let design = design(
        r#"role A { saved n = 0  every "a" when n == 0 { either { n = 1 } or { n = 2 } } } eventually "r": A.n == 1"#,
    );
    for (n, outlook) in [(0, Outlook::AtRisk), (1, Outlook::Holds), (2, Outlook::Stuck)] {
        let situation =
            Situation::new(vec![vec![Value::Number(n)]], Vec::new(), Vec::new(), Vec::new());
        assert_eq!(design.outlook(&situation, &crate::Budget::new(1000)), Ok(vec![outlook]));
    }
}

#[test]
fn numbers_can_be_negative() {
    assert_eq!(
        faults(r#"role A { saved n = -1  once "a" { n = n - -1 -1 } } always "r": A.n + 1 == 0"#),
        None
    );
}

#[test]
fn the_scope_names_the_runs_that_a_pass_leaves_out() {
    let callee =
        "role B { assume no crashes  saved n = 0  on E { n = 1 } } eventually \"r\": B.n == 1";
    for (caller, clause) in [
        (r#"assume no timeouts  once "a" { call E to B }"#, "first step or call of a `once` job"),
        (r#"every "a" { call E to B }"#, "2 identical calls be late"),
        (
            r#"assume no late calls  memory m = 0  every "a" { call E to B }"#,
            "A never crashes while",
        ),
    ] {
        let body = format!("role A {{ {caller} }} {callee}");
        assert_eq!(faults(&body), None);
        assert!(scope(&body).contains(clause), "{clause}");
    }
}

#[test]
fn the_scope_names_a_bound_only_if_it_cut_off_a_run() {
    let [late, copies, merge] = ["calls be late", "copies of an event", "events merge"];
    let rows: [(&str, &[&str]); 6] = [
        (r#"role A { once "a" { call E to B else { call E to B } } }"#, &[]),
        (
            r#"role A { once "a" { call E to B else { call E to B else { call E to B } } } }"#,
            &[late],
        ),
        (r#"role A { memory m = 0  every "a" { call E to B } }"#, &[late]),
        (r#"assume no duplicates role A { once "a" { publish E to B } }"#, &[]),
        (r#"assume no crashes role A { once "a" { publish E to B } }"#, &[copies]),
        (r#"assume one worker role A { every "a" { publish E to B } }"#, &[merge]),
    ];
    for (sender, expected) in rows {
        let scope = scope(&format!(
            r#"{sender} role B {{ saved n = 0  on E {{ n = 1  n = 2 }} }} eventually "r": B.n >= 0"#
        ));
        let named = [late, copies, merge].into_iter().filter(|bound| scope.contains(bound));
        assert_eq!(named.collect::<Vec<_>>(), expected, "{sender}");
    }
}

#[test]
fn two_identical_calls_can_be_late() {
    for caller in [
        r#"every "a" when not closed { call E to B }"#,
        r#"once "a" when not closed { call E to B else { call E to B else { } } }"#,
        r#"memory m = 0  every "a" when not closed { assume no timeouts  call E to B }"#,
    ] {
        let body = |most: u32| {
            format!(
                r#"role A {{ saved closed = false  {caller}
                    once "close" when not running("a") {{ closed = true  publish CLOSE to B }} }}
                role B {{ saved is_closed = false, late = 0
                    on CLOSE {{ is_closed = true }}  on E {{ if is_closed {{ late += 1 }} }} }}
                always "r": B.late <= {most}"#
            )
        };
        assert_eq!([0, 1].map(|most| faults(&body(most))), [Some(1), Some(2)], "{caller}");
    }
}

#[test]
fn late_copies_of_a_call_that_only_reads_reach_no_bound() {
    let body = r#"role A { every "a" { call E to B } } role B { saved n = 0  on E { return n } } always "r": B.n == 0"#;
    assert!(!search(body).cutoffs.late_calls);
    assert!(search(&body.replace("return n", "n = 0")).cutoffs.late_calls);
}

#[test]
fn a_pass_names_a_twin_that_gets_no_message() {
    let report = search(
        r#"role A, B { saved n = 0  on E { n = 1 } } role C { once "a" { call E to A } } always "r": A.n + B.n <= 1"#,
    );
    assert_eq!(report.notes, [Note::Unaddressed("E in B".into(), 1), Note::NoEventually]);
}

#[test]
fn withheld_faults_are_noted_beside_a_broken_rule() {
    let report = search(
        r#"assume no duplicates role A { saved n = 0  once "a" for i in {1, 2, 3} { publish E to A }  on E { n = 1 } }
        always "broken": A.n == 0  always "holds": A.n <= 1"#,
    );
    assert_eq!(report.notes, [Note::Crowded]);
}

#[test]
fn the_scope_says_that_progress_can_rely_on_merged_events() {
    let pair = r#"assume one worker role A { saved n = 0  on E { n = min(n + 1, 2) }
        every "a" { n = 0  publish E to A  publish E to A } } eventually "r": A.n < 2"#;
    assert_eq!(faults(pair), None);
    assert!(scope(pair).contains("events merge"));
}

#[test]
fn large_locals_count_towards_the_cost_of_a_step() {
    let (word, choices) = ("x".repeat(15_000), "either { } or { } ".repeat(11));
    let report = search(&format!(
        r#"assume no crashes role A {{ saved n = 0  once "a" {{ let w = "{word}" {choices} n = 1 }} }} always "r": A.n < 2"#
    ));
    assert_eq!(report.doubt, Some(Doubt::Limit(Limit::Step(1))));
}

#[test]
fn a_value_that_nothing_reads_is_left_out() {
    let relay = r#"role A { saved attempts = 0, total = 0, sent = false
        every "send" when not sent { attempts += 1  total += attempts  sent = true } }
        eventually "r": A.sent"#;
    assert_eq!(faults(relay), None);

    // The witness has the values that the search left out.
    let Ruling::Broken(witness) = &search(&relay.replace("sent = true", "")).rules[0] else {
        panic!("the rule is not broken")
    };
    let mut cycle = witness.cycle.iter().flatten();
    let counts = |values: &[Value]| values[0] == Value::Number(1);
    assert!(cycle.any(|act| matches!(&act.kind, ActKind::Commit { values, .. } if counts(values))));
}

#[test]
fn a_value_is_read_if_it_reaches_a_test_a_message_or_an_error() {
    for (code, unread) in [
        ("n += 1  m = min(n, 3)", &[(0, 0), (0, 1), (0, 2)][..]),
        ("m = n  if m > 0 { }", &[(0, 2)]),
        ("publish E(n) to A", &[(0, 1), (0, 2)]),
        ("let old = n", &[(0, 1), (0, 2)]),
        ("m = min(s)", &[(0, 0), (0, 1)]),
    ] {
        let body = format!(
            r#"role A {{ saved n = 0, m = 0, s = {{}}, x = 0  once "a" {{ {code} }}  on E(k) {{ }} }} always "r": A.x == 0"#
        );
        assert_eq!(design(&body).unread(), unread, "{code}");
    }
}

#[test]
fn only_the_limit_on_states_bounds_a_number() {
    let bank = r#"role A { saved n = 100  may "take" for tab in {1, 2} { if n >= 5 { n -= 5 } } } always "r": A.n >= 0"#;
    assert_eq!(faults(bank), Some(0));
    assert_eq!(faults(&bank.replace("{1, 2}", "{1}")), None);
}

#[test]
fn a_number_that_grows_past_its_bound_is_found_by_a_small_search() {
    let report = search(r#"role A { saved n = 0  every "a" { n += 1 } } always "r": A.n < 300"#);
    assert!(matches!(report.rules[0], Ruling::Broken(_)));
    assert!(report.total_states < 21_000, "{}", report.total_states);
}

#[test]
fn an_error_beyond_the_cap_does_not_hide_a_broken_rule() {
    let report = search(
        r#"role A { saved n = 0, s = {}  every "a" { n += 1  if n > 20 { n = min(s) } } }
        always "broken": A.n < 2  always "open": A.n >= 0"#,
    );
    assert!(matches!(report.rules[..], [Ruling::Broken(_), Ruling::Undecided]));
}

#[test]
fn a_counter_without_a_limit_does_not_hide_a_bug_that_needs_a_fault() {
    let clock = r#"role A { saved n = 0, a = false, b = false  may "tick" { n += 1 }  once "a" { a = true  b = true } }
        eventually "r": A.b or A.n < 0"#;
    assert_eq!(faults(clock), Some(1));
}

#[test]
fn a_limit_gets_only_advice_that_applies() {
    for (body, advice) in [
        (r#"role A { saved n = 0  every "a" { n += 1 } }"#, Some("A.n takes over 16 values")),
        (
            r#"role A { saved n = 0  once "a" for id in {1, 2} { n += id  n += id } }"#,
            Some("fewer ids (line 1), or rule out a fault with `assume no crashes`."),
        ),
        (
            r#"assume no late calls role A { saved n = 0  may "a" { call E to A }  on E { n = 1  n = 2  n = 3 } }"#,
            Some(
                "smaller, replace `may` with `may once` (line 1), or rule out a fault with `assume no timeouts`.",
            ),
        ),
        (
            r#"assume no crashes role A { saved n = 0  once "a" for id in {1} { n = 1  n = 2  n = 3  n = 4 } }"#,
            None,
        ),
    ] {
        let states = if body.contains("n += 1") { 100 } else { 3 };
        let design = design(&format!("{body} always \"r\": A.n >= 0"));
        let report = design
            .search(SearchLimits { states, ..SearchLimits::default() }, &mut |_| {})
            .expect("no run reaches an error");
        assert_eq!(report.doubt, Some(Doubt::Limit(Limit::States(states))), "{body}");
        match (&report.advice, advice) {
            (Some(found), Some(part)) => assert!(found.contains(part), "{found}"),
            (found, expected) => assert_eq!(found.as_deref(), expected),
        }
    }
}

#[test]
fn a_search_reports_its_progress_and_stops_at_its_limit_on_memory() {
    let clock = design(r#"role A { saved n = 0  every "a" { n += 1 } } always "r": A.n >= 0"#);
    let limits = SearchLimits { bytes: 8 << 20, ..Default::default() };
    let mut sizes = Vec::new();
    let report = clock.search(limits, &mut |size| sizes.push(size.states));

    let doubt = report.expect("no run reaches an error").doubt;
    assert_eq!(doubt, Some(Doubt::Limit(Limit::Memory(8 << 20))));
    assert!(sizes.len() > 1 && sizes.is_sorted(), "{sizes:?}");
}
