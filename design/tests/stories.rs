//! The stories of broken rules. `COORDINATOR_UPDATE=1 cargo test --test stories` rewrites `stories.txt`.

use std::{env, fs};

use coordinator_design::{Design, PATTERNS, Ruling, SearchLimits};

/// Designs whose stories need sentences that no pattern does.
const OTHERS: [&str; 17] = [
    r#"design 1 "A buffer in memory"
    role Source { once "send" { publish ROW(1) to Sink } }
    role Sink { memory buffer = {} saved rows = {}
      on ROW(id) { buffer += id }
      every "flush" for id in buffer { transaction { rows += id; buffer -= id } } }
    eventually "Stored": Sink.rows == {1}"#,
    r#"design 1 "A restart in the middle of a job"
    role App { memory busy = false saved done = false
      once "work" { busy = true
        done = true } }
    eventually "Done": App.done"#,
    r#"design 1 "A poison event"
    role Source { once "send" { publish ROW(1) to Sink } }
    role Sink { assume in order saved rows = {}
      on ROW(id) { transaction { if rows == {} { fail }; rows += id } } }
    eventually "Stored": Sink.rows == {1}"#,
    r#"design 1 "A late request"
    assume no crashes
    role Client { once "book" {
      call HOLD to Hotel else { publish RELEASE to Hotel } } }
    role Hotel { saved held = false, released = false
      on HOLD { held = true }
      on RELEASE { transaction { held = false; released = true } } }
    always "Released for good": not (Hotel.held and Hotel.released)"#,
    r#"design 1 "A blinking light"
    role Light { saved lit = false every "toggle" { lit = not lit } }
    eventually "Lit": Light.lit
    always "Never dark": Light.lit"#,
    r#"design 1 "A crash before the acknowledgement"
    role Source { once "send" { publish ADD to Sink } }
    role Sink { assume no duplicates saved total = 0
      on ADD { total += 1 } }
    always "Once": Sink.total <= 1"#,
    r#"design 1 "A role that calls itself"
    assume no timeouts
    role App { saved lost = false
      once "work" { call STEP to App else { lost = true } }
      on STEP { return } }
    always "Never lost": not App.lost"#,
    r#"design 1 "Two requests pass one test"
    role Api { saved done = false
      every "pay" when not done { call CHARGE("k1") to Bank else { return }; done = true } }
    role Bank { assume no crashes saved seen = {}, charges = 0
      on CHARGE(key) { if key not in seen { seen += key; charges += 1 } } }
    always "Once": Bank.charges <= 1"#,
    r#"design 1 "Two requests pass one test, and save the key last"
    role Api { saved done = false
      every "pay" when not done { call CHARGE("k1") to Bank else { return }; done = true } }
    role Bank { assume no crashes saved seen = {}, charges = 0
      on CHARGE(key) { if key not in seen {
        charges += 1
        seen += key } } }
    always "Once": Bank.charges <= 1"#,
    r#"design 1 "A failure after the key is saved"
    assume no crashes, no duplicates
    role Source { once "send" { publish HOOK to App } }
    role App { saved seen = false, handled = false
      on HOOK { if seen { return }
        seen = true
        either { handled = true } or { fail } } }
    eventually "Handled": App.handled"#,
    r#"design 1 "A lost update"
    assume no crashes
    role App { saved total = 0
      once "add" for id in {"A", "B"} { let old = total
        total = old + 1 } }
    eventually "Both count": App.total == 2"#,
    r#"design 1 "A stale read that does not matter"
    assume no crashes
    role App { saved n = 0, copy = 0, ready = false, bumped = false, done = false
      once "go" { let old = n; ready = true
        if bumped { copy = old; done = true } }
      once "bump" when ready { n = 1; bumped = true } }
    always "Not done": not App.done"#,
    r#"design 1 "A failed row blocks the rest"
    role App { saved fresh = {1, 2}, failed = {}
      every "relay" for id in fresh when id == min(fresh) and failed == {} {
        call SEND(id) to Sink else { transaction { fresh -= id; failed += id }; return }
        fresh -= id } }
    role Sink { saved got = {} on SEND(id) { got += id } }
    eventually "Sent or failed": {1, 2} - App.failed - Sink.got == {}"#,
    r#"design 1 "Identical events"
    role Shop { assume no crashes once "sell" { publish SOLD to Stats; publish SOLD to Stats } }
    role Stats { saved sales = 0 on SOLD { sales = min(sales + 1, 2) } }
    eventually "Both count": Stats.sales == 2"#,
    r#"design 1 "Several assignments on one line"
    role Api { saved price = 1, cache = 0, done = false
      once "update" { price = 2; cache = 0; done = true } }
    always "Not done": not Api.done"#,
    r#"design 1 "Separate requests"
    assume no crashes, no timeouts
    role Web, Till { once "buy" { call BUY to Shop } }
    role Shop { saved stock = 1 on BUY { if stock > 0 { stock -= 1 } } }
    always "Never oversold": Shop.stock >= 0"#,
    r#"design 1 "Separate requests of one role"
    role Manager { saved hazard = false
      once "commit" { let ok = call COMMIT to Db; if not ok { hazard = true } }
      once "recover" { call COMMIT to Db } }
    role Db { saved prepared = true
      on COMMIT { transaction { if not prepared { return false }; prepared = false; return true } } }
    always "No false alarm": not Manager.hazard"#,
];

fn stories(source: &str) -> Vec<String> {
    let design = Design::parse(source).expect("it is valid");
    let mut lines = vec![format!("# {}", design.title())];
    for (rule, ruling) in design
        .search(SearchLimits::default(), &mut |_| {})
        .expect("it runs")
        .rules
        .iter()
        .enumerate()
    {
        let Ruling::Broken(witness) = ruling else { continue };
        let story = witness.tell(&design, rule);
        lines.push(story.headline.clone());
        for (number, step) in (1..).zip(&story.steps) {
            let flag = if step.is_fault { "Fault: " } else { "" };
            let line = step.line.map_or_default(|it| format!(" (line {it})"));
            lines.push(format!("{number:>3}. {flag}{}{line}", step.text));
        }
        lines.extend(
            story.marks.iter().map(|it| format!("  {:?} at {}: {}", it.kind, it.lines.0, it.text)),
        );
        lines.extend(
            story.unsent.iter().map(|it| format!("  Unsent: {}", design.label(&it.message))),
        );
        lines.extend(story.diagnosis.iter().map(|text| format!("  Diagnosis: {text}")));

        let acts = witness.moves.concat();
        assert!(
            design.captions(&acts, &|_| false).into_iter().flat_map(|it| it.acts).eq(0..acts.len())
        );
        assert!(design.narrate(&acts).iter().all(|it| it.ends_with('.')));
        let faults = acts.iter().filter(|it| it.kind.is_fault()).count();
        assert_eq!(story.steps.iter().filter(|it| it.is_fault).count(), faults, "{story:?}");
    }
    lines
}

#[test]
fn stories_match_their_golden_text() {
    let sources = PATTERNS.iter().flat_map(|it| it.bugs).map(|it| it.source).chain(OTHERS);
    let text = sources.map(|it| stories(it).join("\n")).collect::<Vec<_>>().join("\n\n") + "\n";
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stories.txt");
    if ["COORDINATOR_UPDATE", "UPDATE_STORIES"].iter().any(|name| env::var_os(name).is_some()) {
        fs::write(path, &text).expect("it is writable");
    }
    let golden = fs::read_to_string(path).expect("it exists");
    for (told, expected) in text.lines().zip(golden.lines()) {
        assert_eq!(told, expected, "if this is intended, set COORDINATOR_UPDATE=1");
    }
    assert_eq!(text.lines().count(), golden.lines().count());
}

#[test]
fn a_story_omits_what_is_untrue_or_irrelevant() {
    let bump = r#"once "bump" when a == 1 { n = 1 } on GET { return n } } always "R": A.b == 0"#;
    let last = "transaction { b = n; n = 0 }";
    let racing = |read: &str| {
        format!(
            "role A {{ saved n = 0, a = 0, b = 0 once \"go\" {{\n{read}\na = 1\n{last} }}\n{bump}"
        )
    };
    let cases = [
        (racing("let unused = n"), "But"),
        (racing("let first = n\nlet unused = first"), "But"),
        (racing("call GET to A"), "But"),
        (PATTERNS[0].bugs[0].source.split_once('\n').expect("it has a title").1.into(), "“may” job"),
        (
            r#"role A { saved n = 0 once "go" { publish X to A; n = 1; publish X to A; n = 2 } on X { return } }
            eventually "E": A.n != 1"#.into(),
            "never sent",
        ),
        (
            "role A { saved n = 0, m = 0 every \"go\" { let old = n; n = 1\npublish X to B\nif old == 0 { m = 1 } } }
            role B { on X { return } } eventually \"E\": A.m == 1".into(),
            "Line 2 never ran",
        ),
    ];
    let told = cases.map(|(body, words)| (stories(&format!("design 1 \"T\" {body}")), words));
    let wrong: Vec<_> =
        told.iter().filter(|(it, words)| it.len() < 2 || it.concat().contains(words)).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}
