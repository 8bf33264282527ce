extern crate std;

use alloc::{format, string::String, vec::Vec};
use std::{env, fs, path::Path, process};

use super::{
    VacuityKind::{self, ConstantComparison, UnbreakableRule},
    assignable,
    possible::{Possible, Scalars},
};
use crate::{Design, Ruling, SearchLimits, Value};

fn parsed(body: &str) -> Design {
    let source = format!("design 1 \"T\"\n{body}");
    Design::parse(&source).unwrap_or_else(|errors| panic!("{source}\n{}", errors[0]))
}

fn shop(statements: &str, condition: &str) -> Design {
    parsed(&format!(
        "role Shop {{ saved n = 0, ids = {{}}, others = {{}}, state = \"new\", other = \"lost\", bad = false
         may \"job\" for id in {{1, 2}} {{ {statements} }}
         on ECHO(x) {{ return x }} }}
         always \"r\": {condition}"
    ))
}

#[track_caller]
fn assert_finds(statements: &str, condition: &str, kind: VacuityKind, parts: &[&str]) {
    let design = shop(statements, condition);
    let found = design.vacuities();
    assert_eq!(found.iter().map(|finding| finding.kind).collect::<Vec<_>>(), [kind], "{found:?}");

    let text = format!("{} {}", found[0].sentence, found[0].advice);
    assert!(parts.iter().all(|part| text.contains(part)), "{text}");
    assert_sound(design.source());
}

#[test]
fn a_word_of_another_value_is_named_with_its_near_miss() {
    let found = shop(
        r#"state = "cancelled"  other = "canceled"  bad = true"#,
        "not (Shop.bad and\n (Shop.state == // spelt as in the API\n \"canceled\"))",
    )
    .vacuities();

    let [finding] = &found[..] else { panic!("{found:?}") };
    assert_eq!((finding.kind, finding.line), (ConstantComparison, 6));
    assert!(finding.sentence.contains(r#"`Shop.state == "canceled"` can never be true"#));
    assert!(finding.sentence.ends_with(r#"`Shop.state` can only be `"cancelled"` or `"new"`."#));
    assert!(finding.advice.contains(r#"`"canceled"` stands for `"cancelled"`"#));
}

#[test]
fn comparisons_with_one_result_are_named() {
    let rows: &[(&str, &str, &[&str])] = &[
        (r#"ids += "1""#, "1 not in Shop.ids", &["never be false", "number `1` and the word"]),
        ("ids += id", "3 not in Shop.ids", &["can only hold 1 or 2"]),
        ("n = id + id", "Shop.n != 1", &["can only be 0, 2, 3 or 4"]),
        ("n = min(n + 1, 1)", "Shop.n != 2", &["Raise the cap"]),
        ("n = min(n + 1, 1)  bad = true", "Shop.n <= 1 and not Shop.bad", &["`Shop.n <= 1`"]),
        ("ids += id", "{x in Shop.ids where x > 2} == {}", &["`x > 2` can never be true"]),
        ("ids += id", "Shop.ids != {1, 3}", &["never be false"]),
        (r#"ids += id  others += "1""#, "Shop.ids == Shop.others", &["both sets are empty"]),
        ("let x = call ECHO(me) to Shop  state = x", r#"Shop.state != "lost""#, &[r#""Shop""#]),
    ];
    for (statements, condition, parts) in rows {
        assert_finds(statements, condition, ConstantComparison, parts);
    }
}

#[test]
fn rules_that_no_value_breaks_are_named() {
    let rows: &[(&str, &str, &[&str])] = &[
        ("n = min(n + 1, 1)", "Shop.n <= 1", &["can only be 0 or 1", "`min` at line 3"]),
        ("n = min(n + 1, 500)", "500 >= Shop.n", &["0 to 500", "Raise the cap"]),
        ("n = max(n - 1, 0)", "Shop.n >= 0", &["Lower the floor"]),
        ("n += 1", "Shop.n >= 0", &["0 or more"]),
        ("ids += id", "count(Shop.ids) <= 2", &["different ids"]),
        ("n += 1", "not Shop.bad", &["`Shop.bad` is always `false`"]),
        (r#"state = "old""#, r#"Shop.state in {"new", "old"}"#, &[]),
        (r#"ids += id  others += "2""#, "Shop.ids & Shop.others == {}", &["number `2`"]),
    ];
    for (statements, condition, parts) in rows {
        assert_finds(statements, condition, UnbreakableRule, parts);
    }
}

#[test]
fn a_rule_that_tests_the_logic_is_not_named() {
    for (statements, condition) in [
        ("if n > 0 { n -= 1 }", "Shop.n >= 0"),
        ("if n < 1 { n += 1 }", "Shop.n <= 1"),
        ("n = min(n + 1, 2)", "Shop.n <= 1"),
        ("if false { bad = true }", "not Shop.bad"),
        ("ids += {x in {1, 2} where x < 2}", "2 not in Shop.ids"),
        ("ids += {id} - 2", "2 not in Shop.ids"),
        ("n += 1  ids += n", "count(Shop.ids) < 900 and 900 not in Shop.ids"),
        ("n = n + n + 1", "Shop.n != 999999"),
        ("let x = 1  either { x = 2 } or { }  n = x", "Shop.n != 1 and Shop.n != 2"),
        ("let x = call ECHO(1) to Shop else { x = 5 }  n = x", "Shop.n != 1 and Shop.n != 5"),
    ] {
        let design = shop(statements, condition);
        assert_eq!(design.vacuities(), [], "{statements}");
        assert_sound(design.source());
    }
}

#[test]
fn an_analysis_that_takes_too_much_work_finds_nothing() {
    let words: Vec<_> = (0..900).map(|number| format!("\"{number}\"")).collect();
    let statements = format!("n += 1  ids = {{{}}} {}", words.join(","), "others=ids ".repeat(800));
    assert_eq!(shop(&statements, "not Shop.bad").vacuities(), []);
}

fn idle(roles: &str) -> Vec<String> {
    let design = parsed(&format!("{roles} role Z {{ saved n = 0 }} always \"r\": Z.n == 0"));
    let found = design.idle_assumptions();
    found.iter().map(|idle| format!("{}: {}", idle.line, idle.text)).collect()
}

#[test]
fn an_idle_assumption_is_named_with_its_place() {
    let publisher = r#"role A { assume no crashes,
        in order  once "a" { publish E to B } } role B { on E { } }"#;
    let expected = "3: `in order` has no effect, because A receives no events. \
                    It applies to the receiver of an event, so move it to B.";
    assert_eq!(idle(publisher), [expected]);

    for (roles, part) in [
        (
            r#"role A { once "a" { call C to B } } role B { assume no late calls on C { } }"#,
            "to A.",
        ),
        (
            r#"role A { once "a" { call C to B } } role B { assume one worker on C { } }"#,
            "still overlap",
        ),
        (
            r#"role A { on C { } once "a" { if true { assume no timeouts } call C to A } }"#,
            "its block",
        ),
        (r#"role A { assume one worker once "a" for id in {1} { } }"#, "Remove it."),
        (r#"role A { assume no crashes } role B { once "b" { } }"#, "A has no handlers"),
        (r#"assume no duplicates role A { once "a" { } }"#, "no role receives events"),
        (r#"role A, B { assume no timeouts once "a" { } }"#, "A and B"),
    ] {
        let found = idle(roles);
        assert!(matches!(&found[..], [text] if text.contains(part)), "{roles}: {found:?}");
    }
}

#[test]
fn an_assumption_with_an_effect_on_any_role_is_not_named() {
    for roles in [
        r#"assume in order, no crashes role A { once "a" { publish E to B } } role B { on E { } }"#,
        r#"assume no timeouts role A { once "a" { call C to B } } role B { on C { } }"#,
        r#"role A, B { assume in order, one worker on E { } once "a" { publish E to B } }"#,
        r#"role A { on C { } once "a" { assume no timeouts if true { } else { call C to A } } }"#,
        r#"role A { assume one worker every "a" { } }"#,
        r#"role A { assume one worker once "a" for id in {1, 2} { } }"#,
        r#"role A { assume one worker once "a" { } once "b" { } }"#,
    ] {
        assert_eq!(idle(roles), [""; 0], "{roles}");
    }
}

/// Returns a condition that is true if `name` is one of `scalars`.
fn among(name: &str, scalars: &Scalars) -> String {
    let intervals = scalars.numbers.intervals().iter().map(|&(low, high)| {
        // A source cannot contain a number of over six digits.
        let bound = |sign: &str, bound: i64| match bound {
            -999_999..=999_999 => format!("{name} {sign} {bound}"),
            _ => "true".into(),
        };
        format!("{} and {}", bound(">=", low), bound("<=", high))
    });
    let words = scalars.words.iter().map(|word| format!("{name} in {{\"{word}\"}}"));
    intervals.chain(words).chain(["false".into()]).collect::<Vec<_>>().join(" or ")
}

/// Returns a condition that is true if `name` has a possible value.
fn within(name: &str, possible: &Possible) -> String {
    let Some(sets) = &possible.sets else {
        return match possible.constant() {
            Some(value) => format!("{name} == {value}"),
            None if possible.can_be_true => format!("{name} == {name}"),
            None => among(name, &possible.scalars),
        };
    };
    let certain = Value::set(sets.certain.iter().cloned().collect());
    let test = among("member_", &sets.members);
    format!("{{member_ in {name} where {test}}} == {name} and {certain} - {name} == {{}}")
}

/// Adds the result of the analysis to a design as rules, which the search must not break. Returns whether it ran.
fn assert_sound(source: &str) -> bool {
    let Ok(design) = Design::parse(source) else { return false };
    let values = assignable(&design).expect("a small design").values;
    let mut lines = Vec::from([String::from(source)]);
    for (role, values) in design.roles.iter().zip(&values) {
        for (variable, possible) in role.variables.iter().zip(values) {
            let name = format!("{}.{}", role.name, variable.name);
            lines.push(format!("always \"{name}\": {}", within(&name, possible)));
        }
    }

    // A set of both numbers and words cannot be tested with `>=`.
    let probed = lines.join("\n");
    let Ok(Ok(report)) = Design::parse(&probed).map(|probed| {
        probed.search(SearchLimits { states: 1000, ..SearchLimits::default() }, &mut |_| {})
    }) else {
        return false;
    };
    let unbreakable = design.vacuities().into_iter().filter(|found| found.kind == UnbreakableRule);
    for rule in unbreakable.map(|found| found.rule).chain(design.rules.len()..report.rules.len()) {
        assert!(!matches!(report.rules[rule], Ruling::Broken(_)), "rule {rule} of\n{probed}");
    }
    true
}

fn sources(folder: &Path) -> Vec<String> {
    let paths = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("a file").path());
    let designs =
        paths.filter(|path| path.extension().is_some_and(|extension| extension == "design"));
    designs.map(|path| fs::read_to_string(path).expect("a design")).collect()
}

#[test]
fn the_patterns_have_no_findings() {
    for source in sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("patterns")) {
        let design = Design::parse(&source).expect("a pattern");
        assert_eq!(design.vacuities(), [], "{source}");
        assert_eq!(design.idle_assumptions(), [], "{source}");
        assert!(assert_sound(&source), "{source}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn no_run_of_a_mutant_leaves_the_possible_values() {
    let oracle = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/oracles/designs");
    let folder = env::temp_dir().join(format!("design-flow-{}", process::id()));
    let count = env::var("DESIGN_MUTANTS").unwrap_or_else(|_| "90".into());
    let mut python = process::Command::new("python3");
    let status = python.arg(oracle.join("mutate.py")).arg(count).arg(&folder).status();
    assert!(status.expect("Python is installed").success());

    let designs = [sources(&oracle.join("seeds")), sources(&folder)].concat();
    fs::remove_dir_all(folder).expect("a removable folder");
    let searched = designs.iter().filter(|source| assert_sound(source)).count();
    assert!(searched * 10 > designs.len() * 8, "only {searched} designs were searched");
}
