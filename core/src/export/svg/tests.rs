use super::*;
use crate::{
    scenario::{LIBRARY, entry},
    simulate::simulate,
};

#[test]
fn a_cursor_is_a_line_that_moves_on_with_it() {
    let trace = simulate(&entry("2pc-commit").expect("it is in the library").scenario());
    assert!(!svg(&trace).contains("class=\"at\""));
    let line = |cursor| {
        let picture = svg_at(&trace, cursor);
        let (_, rest) = picture.split_once("class=\"at\" d=\"M").expect("it has a line");
        rest.split(' ').next().and_then(|x| x.parse::<u32>().ok()).expect("it has a place")
    };
    assert_eq!(line(4) + STEP, line(5));
    let rows = rows(&svg_at(&trace, trace.len()));
    assert!(rows.iter().any(|(from, to)| (*from..*to).contains(&line(trace.len()))));
}

/// From where to where each row shows the run.
fn rows(picture: &str) -> Vec<(u32, u32)> {
    let number = |text: Option<&str>| text.and_then(|it| it.parse().ok()).expect("a number");
    let rows = picture.lines().filter(|line| line.contains("<use"));
    let boxes = rows.filter_map(|line| line.split("viewBox=\"").nth(1));
    boxes
        .map(|text| {
            let mut numbers = text.split(['"', ' ']);
            let (from, width) = (number(numbers.next()), number(numbers.nth(1)));
            (from, from + width)
        })
        .collect()
}

#[test]
fn a_long_run_fits_a_slide() {
    let of = |id| told(&simulate(&entry(id).expect("it is in the library").scenario()));
    assert_eq!(rows(&of("2pc-coordinator-crash")).len(), 2);
    let size = |picture: &str, name: &str| -> u32 {
        let (_, rest) = picture.split_once(name).expect("it has a size");
        rest.split('"').next().and_then(|it| it.parse().ok()).expect("a number")
    };
    for entry in LIBRARY {
        let picture = of(entry.id);
        let (width, height) = (size(&picture, " width=\""), size(&picture, " height=\""));
        assert!(width <= height * 4, "{}: {width} by {height}", entry.id);
    }
}

#[test]
fn on_a_phone_rows_are_narrow_and_have_the_whole_run() {
    for entry in LIBRARY {
        let trace = simulate(&entry.scenario());
        let narrow = rows(&svg_narrow(&trace, None));
        assert!(
            narrow.iter().all(|(from, to)| to - from < rows::PHONE),
            "{}: {narrow:?}",
            entry.id
        );
        assert!(narrow.windows(2).all(|two| two[1].0 == two[0].1), "{}: {narrow:?}", entry.id);
        assert!(narrow.last().is_some_and(|row| row.1 > column(trace.len() + 1)), "{}", entry.id);
    }
}

#[test]
fn labels_leave_the_heads_of_arrows_free() {
    let trace = simulate(&entry("2pc-commit").expect("it is in the library").scenario());
    let drawing = Drawing::new(&trace, Rows::new(&trace, Form::Figure), PITCHES[0], &[], &[]);
    let labels = labels(&drawing.text);
    for message in &trace.messages {
        let (x, y) =
            (column(message.fate.step().expect("it arrives") + 1), drawing.lane(message.to));
        let covers = |(left, line, words): &&(u32, u32, &str)| {
            *left < x && x - HEAD < left + width(words) - GAP && (line - LINE..*line).contains(&y)
        };
        assert_eq!(labels.iter().find(covers), None, "{}", message.name);
    }
}

#[test]
fn a_lost_message_ends_beside_no_other_process() {
    let crash = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
    let picture = svg(&simulate(&crash));
    let ends = picture.lines().filter_map(|line| {
        let (_, way) = line.split_once("class=\"lost\" d=\"M")?;
        way.split_once("m-4")?.0.split(' ').nth(3)?.parse::<u32>().ok()
    });
    let ends: Vec<u32> = ends.collect();
    assert!(!ends.is_empty());
    assert!(ends.iter().all(|y| *y == TOP + SHORT), "{ends:?}");
}

#[test]
fn a_picture_for_others_tells_how_the_run_ends_and_has_its_notes() {
    let crash = entry("2pc-coordinator-crash").expect("it is in the library").scenario();
    let mut draft = crash.draft();
    let trigger = crate::scenario::Trigger::Step(23);
    draft.notes.list.push(crate::scenario::Note { trigger, text: "Nobody may decide.".into() });
    let picture = told(&simulate(&draft.build().expect("it is valid")));
    for words in ["blocked</text>", "in doubt</text>", ">Step 23: Nobody may decide.</text>"] {
        assert!(picture.contains(words), "{words}");
    }
}

#[test]
fn a_name_cannot_leave_its_text() {
    let entry = entry("2pc-commit").expect("it is in the library");
    let mut trace = simulate(&entry.scenario());
    for process in &mut trace.setup.processes {
        process.name = "</text><script>&".into();
    }
    for message in &mut trace.messages {
        message.name = "a<b>&c".into();
    }
    let picture = svg(&trace);
    let names = picture.matches(">&lt;/text&gt;&lt;script&gt;&amp;</text>").count();
    assert_eq!(names, trace.setup.processes.len() * rows(&picture).len());
    let messages = picture.matches(">a&lt;b&gt;&amp;c</text>").count();
    assert_eq!(messages, trace.messages.len());
    assert!(!picture.contains("script>") && !picture.contains("a<b"));
}

/// Every label of a picture, with its left end and its base line.
fn labels(picture: &str) -> Vec<(u32, u32, &str)> {
    let texts = picture.lines().filter_map(|it| it.strip_prefix("<text class=\"label"));
    texts
        .map(|text| {
            let (_, text) = text.split_once(" x=\"").expect("it has a place");
            let (x, rest) = text.split_once("\" y=\"").expect("it has a place");
            let (y, rest) = rest.split_once("\" textLength").expect("it has a width");
            let (_, words) = rest.split_once('>').expect("it has words");
            let words = words.trim_end_matches("</text>");
            (x.parse().expect("a number"), y.parse().expect("a number"), words)
        })
        .collect()
}

#[test]
fn labels_can_be_read_and_stand_in_the_picture() {
    for (entry, form) in LIBRARY
        .iter()
        .flat_map(|it| [Form::Figure, Form::Narrow, Form::Told].map(|form| (it, form)))
    {
        let trace = simulate(&entry.scenario());
        let picture = draw(&trace, None, form);
        let count = |text: &str| picture.matches(text).count();
        assert_eq!(count("label sent"), trace.messages.len(), "{}", entry.id);
        assert_eq!(count(">log: "), count("width=\"8\""), "{}", entry.id);
        assert_eq!(count("continued from above") + 1, count("<use"), "{}", entry.id);
        let width_of = |words: &str| width(words) - GAP;
        let labels = labels(&picture);
        assert!(!labels.is_empty(), "{}", entry.id);
        let rows = rows(&picture);
        for (nth, (x, y, words)) in labels.iter().enumerate() {
            let end = x + width_of(words);
            let is_whole = rows.iter().any(|(from, to)| from <= x && end <= *to);
            assert!(is_whole, "{}: {words} from {x} to {end}, in {rows:?}", entry.id);
            let hidden = labels[..nth].iter().find(|(other, line, hidden)| {
                line.abs_diff(*y) < LINE && *other < end && *x < other + width_of(hidden)
            });
            assert_eq!(hidden, None, "{}: {words} at {x},{y}", entry.id);
        }
    }
}

#[test]
fn a_checkout_has_service_names_plain_records_and_a_legend() {
    let of = |id| told(&simulate(&entry(id).expect("it is in the library").scenario()));
    let picture = of("checkout-last-item");
    for text in [">Payment<", ">log: payment declined<", ">forced log write<"] {
        assert!(picture.contains(text), "{text}");
    }
    assert!(!picture.contains(">lost message<"));
    let without_keys = of("x13-charged-twice");
    assert!(without_keys.contains(">charged twice<"));
    assert!(picture.contains("+ key") && !without_keys.contains("+ key"));
}
