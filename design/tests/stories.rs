//! The stories of broken rules. `UPDATE_STORIES=1 cargo test -p coordinator-design --test stories` rewrites `stories.txt`.

use std::{env, fs};

use coordinator_design::{Design, PATTERNS, Ruling};

/// Designs whose stories need sentences that no pattern does.
const OTHERS: [&str; 7] = [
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
];

fn stories(source: &str) -> Vec<String> {
    let design = Design::parse(source).expect("it is valid");
    let mut lines = vec![format!("# {}", design.title())];
    for (rule, ruling) in design.search().expect("it runs").rules.iter().enumerate() {
        let Ruling::Broken(witness) = ruling else { continue };
        let story = witness.tell(&design, rule);
        lines.push(story.headline.clone());
        for (number, step) in (1..).zip(&story.steps) {
            let flag = if step.is_fault { "Fault: " } else { "" };
            let line = step.line.map(|it| format!(" (line {it})")).unwrap_or_default();
            lines.push(format!("{number:>3}. {flag}{}{line}", step.text));
        }
        lines.extend(
            story.marks.iter().map(|it| format!("  {:?} at {}: {}", it.kind, it.lines.0, it.text)),
        );
        lines.extend(
            story.unsent.iter().map(|it| format!("  Unsent: {}", design.label(&it.message))),
        );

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
    if env::var_os("UPDATE_STORIES").is_some() {
        fs::write(path, &text).expect("it is writable");
    }
    let golden = fs::read_to_string(path).expect("it exists");
    for (told, expected) in text.lines().zip(golden.lines()) {
        assert_eq!(told, expected, "if this is intended, set UPDATE_STORIES=1");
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
