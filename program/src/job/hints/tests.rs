use coordinator_engine::scenario::{Link, entry};

use super::{Grade, Hint, Mark, Pattern, fitting, split};
use crate::{Language, Task};

/// Returns the hints that apply if the check `one-crash` finds a violation of AC5 in the built-in two-phase commit,
/// when its coordinator crashes before it writes its decision.
fn applicable<const N: usize>(conditions: [&str; N]) -> Vec<String> {
    let hint =
        |when: &str| Hint { when: when.into(), crashed: None, nudge: None, point: None, act: None };
    let mut grade = Grade::default();
    (grade.mark, grade.because) = (Mark::Failed, "AC5".into());
    grade.run = Some(Link::new(entry("2pc-coordinator-crash").unwrap().scenario()));
    fitting(&conditions.map(hint), "one-crash", &grade).into_iter().map(|it| it.when).collect()
}

#[test]
fn a_hint_names_the_check_or_the_cause() {
    assert_eq!(applicable(["AC1", "AC1|AC5", "one-crash", "AC"]), ["AC1|AC5", "one-crash"]);
}

#[test]
fn the_first_matching_pattern_replaces_the_other_hints() {
    let (crashes, survives) = ("AC5: coordinator, crashes", "AC5: participant, crashes");
    assert_eq!(applicable(["AC5", crashes, survives, "AC1: coordinator, crashes"]), [crashes]);
    assert_eq!(applicable([crashes, "AC5: participant, waits"]), [crashes]);
    assert_eq!(applicable(["AC5", survives, "AC5: coordinator, explodes"]), ["AC5"]);
}

#[test]
fn a_pattern_describes_one_reaction() {
    for (pattern, expected) in [
        ("participant, on done, writes prepare, sends YES, ends READY, waits", true),
        ("participant, on VOTE-REQ, from coordinator, performs, not busy", true),
        ("participant, on VOTE-REQ, sends YES", false),
        ("participant, sends YES before commit", true),
        ("participant, sends YES before commit|prepare", false),
        ("participant, on timeout, logged prepare", true),
        ("participant, on done, logged prepare", false),
        ("coordinator, broadcasts VOTE-REQ", true),
        ("coordinator, on YES, early, not sends COMMIT", true),
        ("coordinator, on YES, early, sends COMMIT", false),
        ("coordinator, on YES, early unless NO", true),
        ("coordinator, on YES, repeats", false),
        ("coordinator, on YES, stale", true),
        ("participant, stale", false),
        ("participant, redirects", false),
        // The crash prevents the sends, and leaves the end of the reaction unknown.
        ("coordinator, on YES, not early, sends COMMIT", true),
        ("coordinator, sends COMMIT, waits", false),
        ("coordinator, sends COMMIT, not waits", false),
    ] {
        assert_eq!(!applicable([&format!("AC5: {pattern}")]).is_empty(), expected, "{pattern}");
    }
}

/// A misspelt name would silently disable its hint.
#[test]
fn the_hints_of_the_course_use_only_known_names() {
    const CAUSES: &str = "AC1 AC2 AC3 AC4 AC5 ISO FORGET RELEASE RUNS SER DIRTY RYW \
                          S1 S2 S3 S4 S5 S6 S7 S8 blocked cost";
    const WORDS: &str = "in on from logged ends sends before broadcasts writes performs waits busy \
                         crashes early unless repeats stale redirects not start boot timeout done \
                         refused failed";
    for task in Task::all() {
        let answer = task.answer(Language::Python).to_lowercase();
        let is_declared = |name: &str| {
            let name = name.to_lowercase();
            answer.contains(&format!("\"{name}\":")) || answer.contains(&format!("class {name}("))
        };
        for Hint { when, .. } in &task.hints {
            let (causes, pattern) = split(when);
            for cause in causes.split('|') {
                let is_check = task.checks.iter().any(|it| it.name == cause);
                assert!(is_check || CAUSES.split(' ').any(|it| it == cause), "{cause} in {when}");
            }
            let Some(pattern) = pattern else { continue };
            assert!(Pattern::parse(pattern).is_some(), "{when}");
            for name in pattern.split([' ', ',', '|']).filter(|it| !it.is_empty()) {
                assert!(
                    is_declared(name) || WORDS.split(' ').any(|it| it == name),
                    "{name} in {when}"
                );
            }
        }
    }
}

/// A check that misses its goal shows a run without faults or refusals, so a hint cannot report one as a fact.
#[test]
fn a_hint_for_a_missed_goal_only_supposes_a_fault() {
    const EVENTS: [&str; 6] =
        [" crashes", "restarted", " refuses", "votes NO", "is lost", "no reply arrives"];
    for task in Task::all() {
        let is_required = |name| task.checks.iter().any(|it| it.finds && it.name == name);
        for hint in task.hints.iter().filter(|it| split(&it.when).1.is_none()) {
            let nudge = hint.nudge.as_deref().unwrap_or_default();
            let is_fact = !["Suppose ", "If ", "What "].iter().any(|it| nudge.starts_with(it));
            let reports = is_fact && EVENTS.iter().any(|it| nudge.contains(it));
            assert!(!(reports && hint.when.split('|').any(is_required)), "{nudge}");
        }
    }
}

/// A learner takes a fault that a hint mentions for the cause, so the pattern must require it.
#[test]
fn a_hint_mentions_only_the_faults_that_its_pattern_requires() {
    const FAULTS: [(&str, &[&str]); 6] = [
        ("twice", &["repeats"]),
        ("repeated", &["repeats"]),
        ("arrive again", &["repeats"]),
        ("crash", &["crashes", "on boot"]),
        ("be lost", &[]),
        ("been lost", &[]),
    ];
    for hint in Task::all().iter().flat_map(|task| &task.hints) {
        let Some(pattern) = split(&hint.when).1 else { continue };
        let required: Vec<_> = pattern.split(", ").collect();
        let text = [&hint.nudge, &hint.point].into_iter().flatten();

        // A condition says what would happen, not what did.
        for sentence in text.flat_map(|it| it.split(". ")).filter(|it| !it.starts_with("If ")) {
            for (words, conditions) in FAULTS {
                let is_required = conditions.iter().any(|it| required.contains(it));
                assert!(is_required || !sentence.contains(words), "{}: {sentence}", hint.when);
            }
        }
    }
}

#[test]
fn hints_and_rules_suit_every_language() {
    for task in Task::all() {
        let rules = task.specification.split("## API reference").next().unwrap();
        let hints = task.hints.iter().flat_map(|hint| [&hint.nudge, &hint.point, &hint.act]);
        for text in hints.flatten().map(String::as_str).chain([rules]) {
            assert!(!text.contains("`self.") && !text.contains("attribute"), "{text}");
        }
    }
}
