use coordinator_engine::{
    event::Event,
    scenario::{LIBRARY, Note, Trigger, entry},
    simulate::simulate,
};

use super::*;
use crate::story::Beat;

fn run(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario())
}

fn number_after(picture: &str, prefix: &str) -> i32 {
    let (_, rest) = picture.split_once(prefix).expect("it has the prefix");
    rest.split([' ', '"']).next().and_then(|it| it.parse().ok()).expect("a number")
}

#[test]
fn the_marker_line_moves_with_the_cursor() {
    let trace = run("2pc-commit");
    assert!(!svg(&trace, None, PAGE_WIDTH).contains("class=\"st-at\""));
    let line =
        |cursor| number_after(&svg(&trace, Some(cursor), PAGE_WIDTH), "class=\"st-at\" d=\"M");
    assert!(line(0) < line(10) && line(10) < line(trace.len()));
    assert_eq!(line(u32::MAX), line(trace.len()));
}

#[test]
fn a_picture_has_its_title_outcome_notes_and_both_names() {
    let mut draft = run("2pc-coordinator-crash").scenario.draft();
    draft.notes.title = "Stuck".into();
    draft.notes.list.push(Note { trigger: Trigger::Step(23), text: "Nobody may decide.".into() });
    let picture = told(&simulate(&draft.build().expect("it is valid")));
    for text in ["Stuck", "Inventory", "p1", "blocked", "step 23", "Step 23: Nobody may decide."] {
        assert!(picture.contains(&format!(">{text}</text>")), "{text}");
    }
}

#[test]
fn a_tall_figure_saves_rows_by_drawing_marks_as_symbols() {
    let trace = run("paxos-commit-majority-down");
    let height = number_after(&svg(&trace, None, PAGE_WIDTH), " height=\"");
    assert!(height <= 1_100, "{height}");
    assert!(
        !svg(&trace, None, PAGE_WIDTH).contains(">prepare<") && told(&trace).contains(">prepare<")
    );
}

#[test]
fn the_legend_has_only_the_symbols_in_use() {
    let has = |id, word| svg(&run(id), None, PAGE_WIDTH).contains(&format!(">{word}</text>"));
    assert!(has("2pc-commit", "forced log write") && !has("2pc-commit", "lost"));
    assert!(has("2pc-coordinator-crash", "lost"));
}

#[test]
fn user_text_cannot_add_markup() {
    const HOSTILE: &str = "<x>&\u{1}";
    let mut draft = run("2pc-partition").scenario.draft();
    draft.notes.title = "<x>&".into();
    draft.notes.list.push(Note { trigger: Trigger::Step(3), text: "<x>&".into() });
    let mut trace = simulate(&draft.build().expect("it is valid"));
    trace.setup.processes.iter_mut().for_each(|it| it.name = HOSTILE.into());
    trace.messages.iter_mut().for_each(|it| it.name = HOSTILE.into());
    for event in &mut trace.events {
        if let Event::Wrote { name, .. } | Event::Sent { name, .. } = event {
            *name = HOSTILE.into();
        }
    }
    let live = Diagram::new(&trace, 4_000, 300, 100);
    let live = live.names() + &live.svg(&(0..live.width()));
    for picture in [svg(&trace, None, PAGE_WIDTH), told(&trace), animated(&trace), live] {
        assert!(picture.contains(">&lt;x&gt;&amp; </text>"));
        assert!(!picture.contains("<x>") && !picture.contains('\u{1}'));
        let entities = ["&lt;", "&gt;", "&amp;"].map(|it| picture.matches(it).count());
        assert_eq!(picture.matches('&').count(), entities.iter().sum::<usize>());
    }
}

#[test]
fn every_colour_of_the_style_sheet_is_defined() {
    for rest in Diagram::STYLE.split("var(--").skip(1) {
        let name = rest.split([')', ',']).next().expect("it has a name");
        assert!(
            ["tone", "tint"].contains(&name) || COLOURS.iter().any(|it| it.0 == name),
            "{name}"
        );
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_animation_captions_each_beat_and_reveals_each_row_in_order() {
    for entry in LIBRARY {
        let trace = run(entry.id);
        let picture = animated(&trace);
        assert_eq!(picture.matches("class=\"step\"").count(), Beat::all(&trace).len());
        let rows: Vec<_> = picture.lines().filter(|it| it.starts_with("@keyframes row")).collect();
        assert_eq!(rows.len(), picture.matches(" viewBox=").count() - 1, "{}", entry.id);
        let moments = |row: &&str| -> Vec<f64> {
            let frames = row.split('}').skip(1).filter_map(|it| it.split_once("%{"));
            frames.map(|(it, _)| it.parse().expect("a number")).collect()
        };
        let rows: Vec<_> = rows.iter().map(moments).collect();
        assert!(rows.iter().all(|it| !it.is_empty() && it.is_sorted()), "{}: {rows:?}", entry.id);
        assert!(rows.is_sorted() && rows.concat().iter().all(|it| *it < 98.0), "{}", entry.id);
    }
}
