mod class;

use coordinator_engine::{
    program::Program,
    scenario::{Draft, Link, Scenario},
};
use coordinator_lab::TEMPLATES;

use super::*;
use crate::{judge, run};

const PAGE: &str = "https://example.org/learn/task.html#";
const SOLUTION: &str = "2pc-coordinator-crash";

fn task() -> Task {
    let (run, goal) = ("2pc-commit".into(), "blocked(p1) and faults <= 1".into());
    Task { run, goal, may: vec!["crash".into()], ..Task::default() }
}

fn answer(task: &Task, run: &str) -> String {
    format!("{PAGE}{}~{}", code(task), Link::new(run::read(run).unwrap()).code())
}

fn code(task: &Task) -> String {
    Tour::of_task("", String::new(), task.clone()).code().unwrap()
}

fn assignment(task: &Task) -> Assignment {
    Assignment::parse(&format!("{PAGE}{}", code(task))).unwrap()
}

fn details(row: &Row) -> String {
    assignment(&task()).details(row)
}

fn grade(task: &Task, text: &str) -> Vec<Row> {
    let assignment = assignment(task);
    Paste::read(text).submissions.iter().map(|it| assignment.grade(it)).collect()
}

#[test]
fn names_are_read_from_spreadsheets_and_mail() {
    let link = answer(&task(), SOLUTION);
    let wrapped = link.replace('#', "%23").replace('/', "%2F").replace('~', "%7E");
    for (line, name) in [
        (format!("Student A\t{link}"), "Student A"),
        (format!("{link}\tStudent A\t#12"), "Student A #12"),
        (format!("\"A, Student\",\"{link}\""), "A, Student"),
        (format!("Student A <a@example.org>: <{link}>."), "Student A <a@example.org>"),
        (format!("学生 - {link}."), "学生"),
        (format!("A:{link}<{link}> https://example.org/a"), "A"),
        (format!("A;https://filter.example/?url={wrapped}&data=1"), "A"),
        (format!("A https://example.org/#/play/{SOLUTION}@9"), "A"),
        (link.clone(), ""),
    ] {
        let rows = grade(&task(), &line);
        let rows: Vec<_> = rows
            .iter()
            .map(|it| (&*it.name, it.mark(), it.results[0].replay.as_ref().map(|it| it.faults)))
            .collect();
        assert_eq!(rows, [(name, Mark::Passed, Some(1))], "{line}");
    }
}

#[test]
fn a_name_above_a_link_belongs_to_it_only_in_mail() {
    let [good, bad] = [SOLUTION, "2pc-commit"].map(|run| answer(&task(), run));
    let (passed, unread) = (Mark::Passed, Mark::Unreadable);
    for (text, expected) in [
        (format!("Ann:\n{good}\n> Bo\n> <{bad}>"), &[("Ann", passed), ("Bo", Mark::Failed)][..]),
        (format!("Ann\t\n\t{good}"), &[("Ann", unread), ("", passed)]),
        (format!("Ann,\n,{good}"), &[("Ann", unread), ("", passed)]),
        (format!("Name\tLink\n{good}"), &[("Name Link", unread), ("", passed)]),
        (
            format!("Answers\n{good}\nAnn\n{bad}\nBo"),
            &[
                ("Answers", unread),
                ("", passed),
                ("Ann", unread),
                ("", Mark::Failed),
                ("Bo", unread),
            ],
        ),
        (format!("{bad}\nAnn\n{good}"), &[("", Mark::Failed), ("Ann", unread), ("", passed)]),
    ] {
        let rows = grade(&task(), &text);
        let rows: Vec<_> = rows.iter().map(|it| (&*it.name, it.mark())).collect();
        assert_eq!(rows, expected, "{text}");
    }
}

#[test]
fn several_links_on_a_line_have_their_own_names() {
    let [good, bad] = [SOLUTION, "2pc-commit"].map(|run| answer(&task(), run));
    for (line, names, second) in [
        (format!("A <{good}>, B <{bad}>"), ["A", "B"], Mark::Failed),
        (format!("A <{good}>, B <{good}>"), ["A", "B"], Mark::Passed),
        (format!("A {good}<{good}> https://example.org/a; B {bad}."), ["A", "B"], Mark::Failed),
        (format!("{good} A, {bad} B"), ["A", "B"], Mark::Failed),
        (format!("A\t{good}\t{bad}"), ["A", "A"], Mark::Failed),
        (format!("{good}\t{bad}\tA"), ["A", "A"], Mark::Failed),
    ] {
        let rows = grade(&task(), &line);
        let rows: Vec<_> = rows.iter().map(|it| (&*it.name, it.mark())).collect();
        assert_eq!(rows, [(names[0], Mark::Passed), (names[1], second)], "{line}");
    }
}

#[test]
fn every_line_with_text_has_a_row_whatever_its_ending() {
    let link = answer(&task(), SOLUTION);
    let only_task = link.split_once('~').unwrap().0;
    let cut = &link[..link.len() - 3];
    let lines = ["Name\tLink", "", &link, cut, only_task, "B https://example.org", " \t"];
    for ending in ["\n", "\r\n", "\r", "\u{2028}"] {
        let rows = grade(&task(), &lines.join(ending));
        let marks: Vec<_> =
            rows.iter().map(|it| (it.line.unwrap(), it.mark() == Mark::Unreadable)).collect();
        assert_eq!(marks, [(1, true), (3, false), (4, true), (5, true), (6, true)]);
    }
    for end in 1..link.len() {
        assert_eq!(grade(&task(), &link[..end])[0].mark(), Mark::Unreadable, "{end}");
    }
}

#[test]
fn reading_stops_at_the_limit_and_says_where() {
    let read = |count| Paste::read(&"name\n\n".repeat(count));
    assert_eq!(read(MAX_SUBMISSIONS).stopped_at, None);
    let over = read(MAX_SUBMISSIONS + 1);
    assert_eq!(over.submissions.len(), MAX_SUBMISSIONS);
    assert_eq!(over.stopped_at, Some(2 * MAX_SUBMISSIONS + 1));
}

#[test]
fn only_an_answer_to_the_teachers_task_passes() {
    let result = |link: String| grade(&task(), &link).remove(0);
    for other in [
        Task { goal: "down".into(), ..task() },
        Task { may: Vec::new(), ..task() },
        Task { run: "2pc-abort".into(), ..task() },
    ] {
        assert_eq!(result(answer(&other, SOLUTION)).mark(), Mark::OtherTask, "{other:?}");
    }
    let reworded =
        Task { question: "Hi".into(), goal: "blocked(p1) and faults<=1".into(), ..task() };
    assert_eq!(result(answer(&reworded, SOLUTION)).mark(), Mark::Passed);
    for (run, reason) in [
        ("2pc-commit", "Inventory committed"),
        ("3pc-commit", "change the protocol"),
        ("protocol: 2pc\nparticipants: 2\njust before C's 1st log write: crash C", "participants"),
        ("protocol: 2pc\nat tick 1: drop the 1st message from C to p1", "drop a message"),
    ] {
        let row = result(answer(&task(), run));
        assert!(row.mark() == Mark::Failed && details(&row).contains(reason), "{row:?}");
    }
}

#[test]
fn removing_the_starting_fault_does_not_pass() {
    let task = Task { run: SOLUTION.into(), goal: "not blocked".into(), ..task() };
    assert_eq!(grade(&task, &answer(&task, "2pc-commit"))[0].mark(), Mark::NeedsReview);
}

#[test]
fn preventing_the_starting_fault_does_not_pass() {
    let drop = "once the 1st message from C to p1 is in flight: drop the 1st message from C to p1";
    // The second crash does not happen in the starting run either.
    for (write, mark) in [("2nd", Mark::NeedsReview), ("9th", Mark::Passed)] {
        let start =
            format!("protocol: 2pc\nparticipants: 3\njust after p1's {write} log write: crash p1");
        let run = Link::new(run::read(&start).unwrap()).code();
        let goal = "up(p1) and decided(abort) by p2".into();
        let task = Task { run, goal, may: vec!["drop".into()], ..task() };
        let row = grade(&task, &answer(&task, &format!("{start}\n{drop}"))).remove(0);
        assert_eq!(row.mark(), mark, "{row:?}");
    }
}

#[test]
fn an_answer_with_another_workflow_does_not_pass() {
    let task = Task { run: "workflow-parallel".into(), goal: "down(s3)".into(), ..task() };
    let mut honest = run::read(&task.run).unwrap().draft();
    let crash = run::read("protocol: saga-orchestrated\nparticipants: 3\nat tick 5: crash s3");
    honest.interventions.extend(crash.unwrap().interventions.clone());
    let honest = honest.build().unwrap();
    let swapped = Scenario::from_json(&honest.to_json().replace("ShipOrder", "SendOrder")).unwrap();
    let [honest, swapped] = [honest, swapped].map(|it| Link::new(it).code());
    assert_eq!(grade(&task, &answer(&task, &honest))[0].mark(), Mark::Passed);
    let row = grade(&task, &answer(&task, &swapped)).remove(0);
    assert!(row.mark() == Mark::Failed && details(&row).contains("change the protocol"), "{row:?}");
}

#[test]
fn a_starting_fault_of_a_forbidden_kind_cannot_be_repeated() {
    let start = run::read(SOLUTION).unwrap();
    let mut draft = start.draft();
    draft.interventions.extend(start.interventions.clone());
    let broken = |run| judge::against_the_rules(Some(&["drop".into()]), &start, run).len();
    assert_eq!((broken(&start), broken(&draft.build().unwrap())), (0, 1));
}

#[test]
fn an_answer_link_is_not_accepted_as_the_task() {
    let error = |text: &str| Assignment::parse(text).unwrap_err();
    assert!(matches!(error(&answer(&task(), SOLUTION)), AssignmentError::Answer));
    assert!(matches!(error("https://example.org/#/play/2pc-commit"), AssignmentError::NotATask));
    assert!(matches!(error(&format!("{PAGE}1abc")), AssignmentError::Link(_)));
}

#[test]
fn no_cell_becomes_a_formula_or_another_cell() {
    for (name, cell) in [
        ("=1+1", "'=1+1"),
        (" @A1", " '@A1"),
        ("\"=1\"", "'\"=1\""),
        ("a,-1;+1", "a,'-1;'+1"),
        ("a\tb\nc", "a b c"),
        ("Jo-Ann", "Jo-Ann"),
    ] {
        let row =
            Row { name: name.into(), remarks: String::new(), ..grade(&task(), "a").remove(0) };
        let headings = "Line\tName\tResult\tScene 1 points\tScene 1 faults\tTotal\tDetails";
        let expected = format!("{headings}\n1\t{cell}\tUnreadable\t\t\t\t");
        assert_eq!(assignment(&task()).tab_separated(&[row]), expected);
    }
}

#[test]
fn an_intact_link_to_a_program_is_not_called_damaged() {
    let program = Program::parse(TEMPLATES[0].source).unwrap();
    let link = Link::new(Draft::of_program(&program, 2).build().unwrap());
    let rows = grade(&task(), &format!("A https://example.org/#/play/{}", link.code()));
    assert!(details(&rows[0]).ends_with("It opens in the Lab."), "{}", details(&rows[0]));
}

#[test]
fn an_answer_may_have_more_patience_but_not_less() {
    for (patience, mark) in [(800, Mark::Passed), (100, Mark::Failed)] {
        let mut draft = run::read(SOLUTION).unwrap().draft();
        draft.environment.patience_ticks = patience;
        let link = answer(&task(), &Link::new(draft.build().unwrap()).code());
        assert_eq!(grade(&task(), &link)[0].mark(), mark);
    }
}

/// Breaks a text into lines of `width` characters, as a mail program does.
fn wrapped(text: &str, width: usize, margin: &str, ending: &str) -> String {
    let lines = text.lines().flat_map(|line| line.as_bytes().chunks(width));
    lines.map(|line| [margin, str::from_utf8(line).unwrap(), ending].concat()).collect()
}

#[test]
fn a_link_that_mail_has_wrapped_is_read() {
    let [good, bad] = [SOLUTION, "2pc-commit"].map(|run| answer(&task(), run));
    let play = format!("https://example.org/#/play/{SOLUTION}");
    let mail = format!("Ann {good}\nBo <{bad}>\nCy:\n{good}\nDi {play}\nThanks");
    let expected = [
        ("Ann", Mark::Passed),
        ("Bo", Mark::Failed),
        ("Cy", Mark::Passed),
        ("Di", Mark::Passed),
        ("Thanks", Mark::Unreadable),
    ];

    for width in 20..=80 {
        let (margin, ending) = [("", "\n"), ("> ", "\r\n"), (">> ", " \r\n")][width % 3];
        let rows = grade(&task(), &wrapped(&mail, width, margin, ending));
        let rows: Vec<_> = rows.iter().map(|it| (&*it.name, it.mark())).collect();
        assert_eq!(rows, expected, "{width}");
    }
}

#[test]
fn a_wrapped_link_to_the_task_is_read_even_from_a_field_for_one_line() {
    let code = code(&task());
    for (margin, ending) in [("", "\n"), ("> ", "\r\n"), ("> ", " ")] {
        let link = wrapped(&format!("{PAGE}{code}"), 30, margin, ending);
        assert_eq!(Assignment::parse(&link).unwrap().code, code);
    }
}

#[test]
fn a_link_that_is_cut_off_does_not_swallow_the_next_student() {
    let link = answer(&task(), SOLUTION);
    let rows = grade(&task(), &format!("Ann {}\nBo\nCy {link}", &link[..76]));
    let rows: Vec<_> =
        rows.iter().map(|it| (it.line.unwrap(), &*it.name, it.mark() == Mark::Passed)).collect();
    assert_eq!(rows, [(1, "Ann", false), (2, "Bo", false), (3, "Cy", true)]);
}

#[test]
fn library_runs_and_identical_answers_get_a_remark_and_the_same_result() {
    let own = "protocol: 2pc\nparticipants: 3\njust after C's 3rd message: crash C";
    let other = "protocol: 2pc\nparticipants: 3\njust after C's 2nd message: crash C";
    let mut retitled = run::read(own).unwrap().draft();
    retitled.notes.title = "Mine".into();
    let retitled = Link::new(retitled.build().unwrap()).code();

    let links = [SOLUTION, own, other, &retitled].map(|run| answer(&task(), run));
    let rows = assignment(&task()).gradebook(&grade(&task(), &links.join("\n")), "", &[]);

    assert!(rows.iter().all(|row| row.mark() == Mark::Passed), "{rows:?}");
    assert!(details(&rows[0]).starts_with("This is the library’s run “The coordinator crashes"));
    let identical = "One of 2 identical answers, the first on line 2.";
    assert_eq!([1, 2, 3].map(|row| details(&rows[row])), [identical, "", identical]);
}
