//! Hand-ins for an assignment of several goals.

use super::*;
use crate::{
    hand_in::{Answer, MAX_WRITTEN},
    tour::Scene,
};

const CRASH_P1: &str = "protocol: 2pc\nparticipants: 3\nat tick 5: crash p1";
const BOTH: [(&str, &str); 2] = [(SOLUTION, "It cannot know."), (CRASH_P1, "")];

fn tour() -> Tour {
    let contents = [
        Content::Task(Task { points: 3, question: "Why?".into(), ..task() }),
        Content::Run { run: "2pc-abort".into(), asks: false },
        Content::Task(Task { points: 2, goal: "down(p1)".into(), ..task() }),
    ];
    let scene = |content| Scene { title: String::new(), text: String::new(), content };
    Tour { title: "Week 3".into(), scenes: contents.map(scene).into() }
}

fn hand_in(tour: &Tour, name: &str, answers: &[(&str, &str)]) -> String {
    let answer = |(text, written): &(&str, &str)| Answer {
        run: run::read(text).map_or_default(|run| Link::new(run).code()),
        written: (*written).into(),
    };
    let answers = answers.iter().map(answer).collect();
    let hand_in = HandIn { checksum: tour.checksum(), name: name.into(), answers };
    format!("https://example.org/learn/grade.html#hand-in/{}", hand_in.code())
}

/// Returns the cells of the table, without its headings.
fn table(text: &str, class: &str, keys: &[Option<Scenario>]) -> Vec<Vec<String>> {
    let assignment = Assignment::of(&tour().code().unwrap()).unwrap();
    let submissions = Paste::read(text).submissions;
    let graded: Vec<_> = submissions.iter().map(|it| assignment.grade(it)).collect();
    let table = assignment.tab_separated(&assignment.gradebook(&graded, class, keys));
    table.lines().skip(1).map(|line| line.split('\t').map(String::from).collect()).collect()
}

/// Returns the name, the result, the points of each task and the total.
fn points(row: &[String]) -> [&str; 5] {
    [1, 2, 3, 6, 8].map(|column| &*row[column])
}

#[test]
fn each_student_has_points_for_each_scene_and_a_total() {
    let mut edited = tour();
    edited.scenes[0].content = Content::Task(Task { goal: "down(C)".into(), ..task() });
    let lines = [
        hand_in(&tour(), "Ann Lee", &BOTH),
        hand_in(&tour(), "Bo", &[("", "No idea."), (CRASH_P1, "")]),
        hand_in(&tour(), "Cy", &[(CRASH_P1, ""), (SOLUTION, "")]),
        hand_in(&edited, "Di", &BOTH),
        hand_in(&tour(), "Ed", &BOTH[..1]),
    ];
    let rows = table(&lines.join("\n"), "\u{feff}LEE,  ann\r\nBo\r\n\r\nCy\nDi\n\"Fay\"", &[]);
    let expected = [
        ["Ann Lee", "Passed", "3", "2", "5"],
        ["Bo", "Partly passed", "0", "2", "2"],
        ["Cy", "Failed", "0", "0", "0"],
        ["Di", "Different task", "", "", ""],
        ["Ed", "Different task", "", "", ""],
        ["Fay", "Missing", "", "", ""],
    ];
    assert_eq!(rows.iter().map(|row| points(row)).collect::<Vec<_>>(), expected);
    assert_eq!([&rows[0][5], &rows[1][5]], ["It cannot know.", "No idea."]);
    let is_unlisted = |row: &Vec<String>| row[9].contains("not on the list");
    assert_eq!(rows.iter().position(is_unlisted), Some(4));
}

#[test]
fn two_hand_ins_of_a_student_count_only_where_they_agree() {
    let first = hand_in(&tour(), "Ann", &BOTH);
    let rows = table(&format!("{first}\n{first}"), "", &[]);
    assert_eq!((rows.len(), points(&rows[0])), (1, ["Ann", "Passed", "3", "2", "5"]));
    assert!(
        rows[0][9].starts_with("Handed in again on line 2.") && !rows[0][9].contains("identical")
    );

    let later = hand_in(&tour(), " ann ", &[("", "Changed."), (CRASH_P1, "")]);
    let rows = table(&format!("{first}\n{later}"), "", &[]);
    assert_eq!((rows.len(), points(&rows[0])), (1, ["Ann", "Needs review", "", "2", ""]));
    assert_eq!(rows[0][5], "It cannot know. [Line 2:] Changed.");
}

#[test]
fn a_name_that_two_students_share_is_not_graded() {
    let rows = table(&hand_in(&tour(), "Ann", &BOTH), "Ann\nann", &[]);
    assert_eq!(points(&rows[0]), ["Ann", "Needs review", "", "", ""]);

    let two = format!("s101 Ann {0}\ns202 Ann {0}", hand_in(&tour(), "Ann", &BOTH));
    let rows = table(&two, "", &[]);
    assert_eq!(points(&rows[0]), ["Ann", "Needs review", "", "", ""]);
    assert!(rows[0][9].contains("s101") && rows[0][9].contains("s202"));
    assert_eq!(table(&two, "Ann", &[])[0][2], "Passed");
}

#[test]
fn a_link_is_read_whatever_its_last_bits_are() {
    for number in 0..300 {
        let tour = Tour { title: number.to_string(), ..tour() };
        assert!(Assignment::parse(&format!("{PAGE}{}", tour.code().unwrap())).is_ok(), "{number}");
    }
}

#[test]
fn the_key_copied_words_and_a_forwarded_link_get_remarks() {
    let [ann, bo] = ["Ann", "Bo"].map(|name| hand_in(&tour(), name, &BOTH));
    let rows = table(&format!("ann: {ann}\nCy {bo}"), "", &[None, run::read(CRASH_P1).ok()]);
    assert_eq!(points(&rows[1]), ["Bo", "Passed", "3", "2", "5"]);
    assert!(rows[0][9].starts_with("Scene 1:"));
    assert!(rows[1][9].starts_with("The text beside the link is “Cy”."));

    let (first, last) = rows[1][9].split_once("Scene 3:").unwrap();
    assert!(first.contains("One of 2 identical written answers") && !first.contains("key"));
    assert!(last.contains("the checker’s own answer key") && !last.contains("written"));
}

#[test]
fn a_wrapped_hand_in_is_read_and_a_damaged_or_overlong_one_is_not() {
    let link = hand_in(&tour(), "Ann", &BOTH);
    for width in 20..=80 {
        let rows = table(&wrapped(&link, width, "> ", "\r\n"), "", &[]);
        assert_eq!((rows.len(), &*rows[0][2]), (1, "Passed"), "{width}");
    }

    let long = hand_in(&tour(), "Ann", &[(SOLUTION, &"é".repeat(MAX_WRITTEN + 1)), BOTH[1]]);
    let one_scene = format!("{PAGE}{}~{SOLUTION}", tour().code().unwrap());
    for text in [&link[..link.len() - 2], &long, &one_scene] {
        assert_eq!(points(&table(text, "", &[])[0]), ["", "Unreadable", "", "", ""]);
    }
}

#[test]
fn the_csv_quotes_its_cells_and_has_no_formula() {
    let assignment = Assignment::of(&tour().code().unwrap()).unwrap();
    let link = hand_in(&tour(), "=1+1", &[("", "Say \"no\",\nthen"), ("", "")]);
    let csv = assignment.csv(&[assignment.grade(&Paste::read(&link).submissions[0])]);
    let row = csv.split("\r\n").nth(1).unwrap();
    assert!(csv.starts_with("\u{feff}\"Line\",\"Name\","));
    assert!(row.starts_with(r#""1","'=1+1","Failed","0","","Say ""no"", then","0","#), "{row}");
}

/// The codes were encoded by another program, from the description of the formats.
#[test]
fn a_stored_tour_and_its_hand_in_keep_their_content_and_their_grade() {
    let code = "2FVxlTGMMYWZ0ZExk4DQqSNZNTMovKmFkdGJMYhRX1k_Ozy1ILErVh8voGBckMzozJjNxg\
                YSA0rmZJeIp-eV5Gs6aCol5KQppiaU5JcUKNrYKhkwsKUX5BazJRYnFGcws4RmV9gAz";
    let hand_in = "14ce0-pux9sliVpao_MOrGUWNCpJ1k_Pzi1Iy8xJL8ot0k4sSizM4nFKTE0uLU_UAz";

    let may = vec!["drop".into(), "crash".into()];
    let goal = "down(C) and faults <= 1".into();
    let contents = [
        ("A", "a", Content::Run { run: "2pc-abort".into(), asks: true }),
        ("B", "b", Content::Comparison("#/compare/2pc-abort,3pc".into())),
        ("C", "c", Content::Task(Task { goal, may, points: 3, question: "Why?".into(), ..task() })),
    ];
    let scenes = contents.map(|(title, text, content)| Scene {
        title: title.into(),
        text: text.into(),
        content,
    });
    assert_eq!(Tour::parse(code).unwrap(), Tour { title: "T".into(), scenes: scenes.into() });

    let assignment = Assignment::of(code).unwrap();
    let paste = Paste::read(&format!("https://example.org/learn/grade.html#hand-in/{hand_in}"));
    let row = assignment.grade(&paste.submissions[0]);
    assert_eq!(
        (&*row.name, assignment.total(&row), &*row.results[0].written),
        ("Zoë", Some(3), "Because.")
    );
}
