//! The advice of the design, saga and Lab checks follows from their evidence.

use crate::heard::{say, say_with};

const TWO_DECIDERS: &str = r#"design 1 "An offer is accepted as it expires"
role Desk {
  saved offer = "open"
  may once "accept" { if offer == "open" { offer = "taken" } }
  every "expire" { if offer == "open" { offer = "expired" } }
  every "notify" for id in {1, 2} when offer != "open" { call SETTLE(id, offer) to Seats }
}
role Seats {
  saved sold = {}, freed = {}
  on SETTLE(id, how) {
    transaction { if id not in sold + freed { if how == "taken" { sold += id } else { freed += id } } }
  }
}
always "Seats agree": Seats.sold == {} or Seats.freed == {}
"#;

const UNCLEAR_ROLLBACK: &str = "StartAt: BookRoom
States:
  BookRoom: { Type: Task, Resource: '${Rooms}', Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: Failed }], Next: ChargeGuest }
  ChargeGuest: { Type: Task, Resource: '${Cards}', Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: Tidy }], Next: IssueKey }
  IssueKey: { Type: Task, Resource: '${X}', Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: Sweep }], End: true }
  Tidy: { Type: Task, Resource: '${Y}', Next: Failed }
  Sweep: { Type: Task, Resource: '${Z}', Next: Failed }
  Failed: { Type: Fail }
";

#[test]
fn design_check_names_the_line_with_a_stale_read_and_passes_once_its_advice_is_applied() {
    let mut source = TWO_DECIDERS.to_owned();
    for (line, value) in [(5, "expired"), (4, "taken")] {
        let text = say_with(&["design", "check", "-"], &source).exits(1).out;
        let blame = format!("Line {line} read offer, and acted on it after it had changed. Make");
        assert!(text.contains(&blame), "{text}");

        let racy = format!(r#"if offer == "open" {{ offer = "{value}" }}"#);
        source = source.replace(&racy, &format!("transaction {{ {racy} }}"));
    }
    say_with(&["design", "check", "-"], &source).exits(0);
}

#[test]
fn a_saga_check_question_mentions_only_harm_that_depends_on_its_answer() {
    let saved = tempfile::NamedTempFile::new().unwrap();
    let answers = "{ version: 1, answers: { StateMachine: { this is a saga: yes } } }";
    std::fs::write(&saved, answers).unwrap();
    let words = ["saga", "check", "-", "--assumptions", saved.path().to_str().unwrap()];
    let text = say_with(&words, UNCLEAR_ROLLBACK).exits(1).out;
    let questions: Vec<_> =
        text.split("\n\n").filter(|part| part.contains(": question ")).collect();
    assert_eq!(questions.len(), 5, "{text}");
    assert!(!text.contains("If so"), "undoing a step never leaves it applied: {text}");

    for question in questions {
        let failed =
            if question.contains("Does Tidy") { "when ChargeGuest" } else { "when IssueKey" };
        assert!(!question.contains("If not") || question.contains(failed), "{question}");
    }
    for step in ["BookRoom", "ChargeGuest", "IssueKey"] {
        assert!(text.contains(&format!("If not: {step} stays applied")), "{text}");
    }
}

/// Returns 2PC with other code in place of the coordinator's commit record, and that code's line.
fn two_phase_with(code: &str) -> (String, usize) {
    let source = say(&["lab", "new", "2pc"]).out;
    let source = source.replacen("var no = {}", "var no = {}\nvar size = count(participants)", 1);
    let before = source.lines().take_while(|line| !line.contains("force commit")).count();
    (source.replacen("force commit", code, 1), before + 1)
}

fn advice(line: usize, size: u8) -> String {
    format!("line {line}, which the size alone decides (to try it, use `--participants {size}`)")
}

#[test]
fn a_lab_pass_suggests_the_participant_count_at_which_an_untested_branch_fails() {
    let (source, line) = two_phase_with("if count(participants) > 1 { force commit }");
    let check = |flags: &str| {
        let command = format!("lab check - --crashes 1 --recoveries 1 {flags}");
        say_with(&command.split(' ').collect::<Vec<_>>(), &source)
    };

    for flags in ["--participants 2", "--participants 2 --json"] {
        let text = check(flags).exits(0).out;
        assert!(text.contains(&advice(line, 1)), "{text}");
    }
    assert!(!check("--participants 1").exits(1).out.contains("size alone"));
}

#[test]
fn a_lab_pass_mentions_a_condition_only_if_another_participant_count_reverses_it() {
    for (test, size) in [
        ("if count(participants) < 6", Some(6)),
        ("if no == {} and not (first(participants) == last(participants))", Some(1)),
        ("if size > 2", Some(2)),
        ("let n = count(participants); if n > 1", Some(1)),
        ("size = 2; if size > 1", None),
        ("if count(participants) > 0", None),
        ("if count(yes) == count(participants)", None),
    ] {
        let (source, line) = two_phase_with(&format!("{test} {{ force commit }}"));
        let text = say_with(&["lab", "check", "-", "--crashes", "0"], &source).exits(0).out;
        assert_eq!(text.matches("size alone").count(), size.iter().count(), "{test}: {text}");
        assert!(size.is_none_or(|size| text.contains(&advice(line, size))), "{test}: {text}");
    }
}

#[test]
fn a_lab_pass_mentions_a_guard_on_the_participant_count_unless_both_branches_ran() {
    for (guard, is_named) in
        [("participants - me == {}", true), ("me == last(participants)", false)]
    {
        let handler = "on timeout request in INITIAL";
        let guarded = format!("{handler} when {guard} {{ abort() }}\n{handler}");
        let source = say(&["lab", "new", "2pc"]).out.replace(handler, &guarded);
        let text = say_with(&["lab", "check", "-", "--crashes", "0"], &source).exits(0).out;
        assert_eq!(text.contains("use `--participants 1`"), is_named, "{text}");
    }
}
