use super::*;
use crate::solution::MAX_SOURCE;

fn record(solved: &[&str], cards: &[(&str, usize, u32)]) -> Record {
    Record {
        solved: solved.iter().map(|&name| name.to_owned()).collect(),
        cards: cards
            .iter()
            .map(|&(question, place, seen)| (question.to_owned(), Card { place, seen }))
            .collect(),
        ..Record::default()
    }
}

#[test]
fn a_record_comes_back() {
    let record = record(&["tasks/saga#break-2"], &[("pivot", 4, 20_000)]);
    assert_eq!(Record::parse(&record.text()).unwrap(), record);
    let text = r#"{"version":1,"solved":["tasks/saga#break-2"]}"#;
    let old = Record::parse(text).unwrap();
    assert!(old.has_solved("tasks/saga#break-2") && !old.has_solved("tasks/saga#break-1"));
    assert_eq!((old.solved(), old.solved_on("tasks/saga"), old.solved_on("saga")), (1, 1, 0));
}

#[test]
fn a_broken_record_is_refused_with_its_reason() {
    let many: Vec<String> = (0..=MOST).map(|nth| nth.to_string()).collect();
    let many = format!(r#"{{"version":1,"solved":{many:?}}}"#);
    let long = format!(r#"{{"version":1,"solved":[{:?}]}}"#, "x".repeat(LONGEST + 1));
    let huge = " ".repeat(MAX_FILE + 1);
    for (text, why) in [
        ("", "the data is not a progress record (EOF"),
        ("{}", "the data is not a progress record (missing field `version`"),
        ("[1]", "the data is not a progress record ("),
        (r#"{"version":1,"solved":[1]}"#, "the data is not a progress record (invalid type"),
        (
            r#"{"version":2,"stars":3}"#,
            "the record has version 2, but this page only supports version 1",
        ),
        (
            r#"{"version":1,"solved":[],"cards":{"a":{"box":5,"seen":1}}}"#,
            "a question is at drill level 6, but the highest is 5",
        ),
        (&many, "the record is too large"),
        (&long, "the record is too large"),
        (&huge, "the record is too large"),
    ] {
        let error = Record::parse(text).expect_err(text).to_string();
        assert!(error.starts_with(why), "{error}");
    }
}

fn answered(value: &str, grade: Grade) -> Record {
    let mut record = Record::default();
    record.submit("a#1", Answer { value: value.into(), grade });
    record
}

#[test]
fn a_wrong_answer_is_saved_but_does_not_solve() {
    let mut record = Record::parse(&answered("7", Grade::Wrong).text()).unwrap();
    assert_eq!((record.solved(), record.wrong_on("a"), record.is_empty()), (0, 1, false));
    record.solve("a#1");
    assert_eq!((record.grade("a#1"), record.wrong_on("a")), (Grade::Done, 0));
}

#[test]
fn answers_survive_import_and_undo() {
    let (wrong, right) = (answered("7", Grade::Wrong), answered("12", Grade::Done));
    assert_eq!(wrong.with(&right).unwrap(), right);
    assert_eq!(right.with(&wrong).unwrap(), right);
    assert_eq!(Change::new(wrong.clone(), right.clone()).undone(&right).unwrap(), wrong);
    let (reset, later) = (Change::new(wrong, Record::default()), answered("8", Grade::Wrong));
    assert_eq!(reset.undone(&later).unwrap(), later);
}

#[test]
fn oversized_answers_count_but_are_not_saved() {
    let mut full = answered(&"x".repeat(MAX_ANSWER + 1), Grade::Done);
    assert_eq!(full, record(&["a#1"], &[]));
    // JSON needs six bytes for each of these characters.
    let answer = Answer { value: "\0".repeat(MAX_ANSWER), grade: Grade::Done };
    for nth in 0..45 {
        full.submit(&nth.to_string(), answer.clone());
    }
    assert_eq!(Record::parse(&full.text()).unwrap().solved(), 46);
}

#[test]
fn a_full_record_takes_no_more() {
    let mut full = Record::default();
    for nth in 0..MOST {
        assert!(full.solve(&nth.to_string()));
        assert!(full.answer(&nth.to_string(), true, 1));
    }
    assert!(!full.solve("one more") && !full.answer("one more", true, 1));
    assert!(full.answer("7", false, 2));
    assert_eq!(Record::parse(&full.text()).unwrap(), full);
    let other = record(&["one more"], &[]);
    assert!(matches!(full.with(&other), Err(RecordError::TooLarge)));
}

#[test]
fn two_records_together_have_all_and_the_later_answers() {
    let one = record(&["a", "b"], &[("p", 3, 10), ("q", 0, 12)]);
    let other = record(&["b", "c"], &[("p", 0, 11), ("q", 2, 5), ("r", 1, 1)]);
    let both = record(&["a", "b", "c"], &[("p", 0, 11), ("q", 0, 12), ("r", 1, 1)]);
    assert_eq!(one.with(&other).unwrap(), both);
    assert_eq!(other.with(&one).unwrap(), both);
}

#[test]
fn what_is_undone_leaves_what_was_done_since() {
    let before = record(&["a"], &[("p", 3, 10)]);
    let reset = Change::new(before.clone(), Record::default());
    assert_eq!(reset.undone(&Record::default()).unwrap(), before);
    let since = record(&["b"], &[("q", 0, 11)]);
    assert_eq!(reset.undone(&since).unwrap(), record(&["a", "b"], &[("p", 3, 10), ("q", 0, 11)]));

    let import = Change::new(before.clone(), record(&["a", "x"], &[("p", 3, 10), ("y", 0, 1)]));
    let since = record(&["a", "b", "x"], &[("p", 4, 12), ("y", 0, 1)]);
    assert_eq!(import.undone(&since).unwrap(), record(&["a", "b"], &[("p", 4, 12)]));
}

fn with_solution(source: &str, edited: u64) -> Record {
    let solution = Solution { source: source.into(), passed: true, edited, backups: vec![] };
    Record::default().with_solutions([("task/2/python".to_owned(), solution)].into())
}

#[test]
fn a_record_without_solutions_keeps_its_released_format() {
    let text = r#"{"version":1,"solved":["a#1"],"cards":{"p":{"box":2,"seen":9}},"answers":{"a#1":{"value":"7","grade":"done"}}}"#;
    assert_eq!(Record::parse(text).unwrap().text(), text);
}

#[test]
fn solutions_are_exported_without_their_backups() {
    let merged = with_solution("old", 1).with(&with_solution("new", 2)).unwrap();
    assert_eq!(merged.solutions()["task/2/python"].backups[0].source, "old");
    let text = r#"{"version":1,"solved":[],"solutions":{"task/2/python":{"source":"new","passed":true,"edited":2}}}"#;
    assert_eq!(merged.text(), text);
    assert_eq!(Record::parse(text).unwrap(), with_solution("new", 2));
    assert!(!merged.is_empty());
}

#[test]
fn undo_restores_solutions_and_keeps_later_edits() {
    let (old, new) = (with_solution("old", 1), with_solution("new", 2));
    let imported = old.with(&new).unwrap();
    assert_eq!(Change::new(old.clone(), imported.clone()).undone(&imported).unwrap(), old);
    let reset = Change::new(old.clone(), Record::default());
    assert_eq!(reset.undone(&Record::default()).unwrap(), old);
    assert_eq!(reset.undone(&new).unwrap(), imported);
}

#[test]
fn the_largest_solutions_of_every_task_can_be_imported() {
    let largest = Solution { source: "x".repeat(MAX_SOURCE), ..Solution::default() };
    let many = |count: usize| {
        let solutions = (0..count).map(|nth| (nth.to_string(), largest.clone()));
        Record::default().with_solutions(solutions.collect()).text()
    };
    assert_eq!(Record::parse(&many(32)).unwrap().solutions().len(), 32);
    for text in [many(MAX_SOLUTIONS + 1), with_solution(&"x".repeat(MAX_SOURCE + 1), 1).text()] {
        assert!(matches!(Record::parse(&text), Err(RecordError::TooLarge)));
    }
}

#[test]
fn a_miss_outranks_a_correct_answer_of_the_same_day() {
    let (knew, missed) = (record(&[], &[("p", 1, 10)]), record(&[], &[("p", 0, 10)]));
    assert_eq!(
        [knew.with(&missed).unwrap(), missed.with(&knew).unwrap()],
        [missed.clone(), missed]
    );
}

#[test]
fn a_passed_program_is_no_exercise() {
    assert_eq!(record(&["programs/saga#passed", "tasks/saga#fix-1"], &[]).solved(), 1);
}

fn with_mark(mark: Mark) -> Record {
    let mut record = Record::default();
    assert!(record.settle("2pc/block", mark));
    record
}

#[test]
fn marks_are_an_optional_part_and_are_not_exercises() {
    let marked = with_mark(Mark::RuledOut);
    let text = r#"{"version":1,"solved":[],"challenges":{"2pc/block":"ruled-out"}}"#;

    assert_eq!(marked.text(), text);
    assert_eq!(Record::parse(text).unwrap(), marked);
    assert!(!marked.is_empty());
    assert_eq!(Record::default().text(), r#"{"version":1,"solved":[]}"#);

    let too_long = text.replace("block", &"x".repeat(LONGEST));
    assert!(matches!(Record::parse(&too_long), Err(RecordError::TooLarge)));
}

#[test]
fn an_own_solution_outranks_the_checker_until_its_import_is_undone() {
    let shown = with_mark(Mark::Shown);
    let mut solved = with_mark(Mark::Solved);

    assert!(!solved.settle("2pc/block", Mark::Shown));
    assert_eq!(solved.with(&shown).unwrap(), solved);
    assert_eq!(shown.with(&solved).unwrap(), solved);
    assert_eq!(Change::new(shown.clone(), solved.clone()).undone(&solved).unwrap(), shown);
}
