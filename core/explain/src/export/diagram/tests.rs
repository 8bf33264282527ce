use alloc::{format, vec::Vec};

use coordinator_engine::{
    registry::ProtocolId,
    scenario::{Draft, Fault, LIBRARY, Trigger, entry},
    simulate::simulate,
};

use super::{text::width, *};

fn run(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario()).with_shop_names()
}

fn commit(participants: u8) -> Trace {
    let protocol = ProtocolId::named("2pc").expect("it is in the registry");
    simulate(&Draft::new(protocol, participants).build().expect("it is valid")).with_shop_names()
}

fn all_runs() -> impl Iterator<Item = (String, Trace)> {
    let sizes = [1, 5, 12, 32].into_iter().map(|it| (format!("{it} participants"), commit(it)));
    LIBRARY.iter().map(|it| (it.id.into(), run(it.id))).chain(sizes)
}

/// Returns the extent, vertical middle and text of every label, mark, title and result.
fn boxes(diagram: &Diagram) -> Vec<(Range<i32>, i32, &str)> {
    let (results, x) = &diagram.results;
    let marks =
        diagram.marks.iter().map(|it| (it.extent.clone(), diagram.lanes.y(it.lane), &*it.text));
    let labels = diagram.labels.iter().map(|it| (it.extent.clone(), it.y, &*it.text));
    let beats = diagram.beats.iter().map(|(it, at, _)| (at.start..at.start + width(it), 11, &**it));
    let results = results.iter().enumerate().filter_map(|(lane, it)| {
        let (_, text) = it.as_ref()?;
        Some((*x..x + width(text) + 12, diagram.lanes.y(lane), &**text))
    });
    marks.chain(labels).chain(beats).chain(results).collect()
}

fn assert_legible(name: &str, diagram: &Diagram) {
    let boxes = boxes(diagram);
    for (nth, (extent, y, text)) in boxes.iter().enumerate() {
        let is_whole = diagram.rows().any(|row| row.start <= extent.start && extent.end <= row.end);
        assert!(is_whole && y + 9 <= diagram.height(), "{name}: {text} at {extent:?}, {y}");
        let covered = boxes[..nth].iter().find(|(other, line, _)| {
            line.abs_diff(*y) < 17 && other.start < extent.end && extent.start < other.end
        });
        assert_eq!(covered, None, "{name}: {text} at {extent:?}, {y}");
    }
    assert!(diagram.cursors.is_sorted(), "{name}");
    assert!(diagram.arrows.iter().all(|it| it.from.0 < it.to.0), "{name}");
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_figure_fills_its_width_and_labels_every_message_without_overlap() {
    for (name, trace) in all_runs() {
        for width in [320, 590, 900] {
            let (diagram, name) =
                (Diagram::wrapped(&trace, width, 1_400), format!("{name}, {width} px"));
            assert_legible(&name, &diagram);
            assert_eq!(diagram.names_width() + diagram.row_width, width, "{name}");
            let labelled = diagram.labels.iter().filter(|it| !it.messages.is_empty()).count();
            assert_eq!(labelled, Content::new(&trace, diagram.row_width).groups.len(), "{name}");
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_interactive_diagram_has_one_row_without_overlap_and_fits_a_desktop() {
    for (name, trace) in all_runs() {
        for (width, zoom) in [(330, 100), (330, 50), (1_200, 100), (1_200, 200)] {
            let diagram = Diagram::new(&trace, width, 300, zoom);
            assert_legible(&format!("{name}, {width} px, {zoom}%"), &diagram);
            assert_eq!(diagram.rows, 1, "{name}");
            if (width, zoom) == (1_200, 100) {
                assert_eq!(diagram.names_width() + diagram.width(), width, "{name}");
            }
        }
    }
}

#[test]
fn a_broadcast_its_replies_and_retries_are_labelled_once() {
    let labels = |trace: &Trace| -> Vec<String> {
        let labels = Diagram::wrapped(trace, 900, 1_400).labels.into_iter();
        labels.filter(|it| !it.messages.is_empty()).map(|it| it.text + &it.lost).collect()
    };
    assert_eq!(labels(&commit(32)), ["VOTE-REQ", "YES ×32", "COMMIT", "ACK ×32"]);
    assert_eq!(labels(&run("2pc-coordinator-crash")), ["VOTE-REQ", "YES ×3", "INQUIRY ×9 lost"]);
}

fn results(trace: &Trace) -> Vec<String> {
    let results = results::of(trace).into_iter().flatten();
    results.map(|(tone, text)| format!("{tone:?}: {text}")).collect()
}

#[test]
fn the_lanes_of_a_group_are_together_and_its_result_is_that_of_its_latest_leader() {
    let trace = run("2pc-replicated-crash-after");
    let names = Diagram::new(&trace, 1_200, 300, 100).lanes.names;
    let names: Vec<_> = names.iter().map(|(name, short)| short.as_ref().unwrap_or(name)).collect();
    assert_eq!(names[..4], ["Ca", "Cb", "Cc", "p1a"]);

    let words: Vec<_> = results::of(&trace).into_iter().map(|it| Some(it?.1)).collect();
    assert_eq!(words[..3], [Some("down".into()), Some("committed".into()), None]);
}

#[test]
fn each_lane_ends_with_its_result() {
    assert_eq!(results(&commit(1)), ["Committed: committed"; 2]);
    assert_eq!(results(&run("2pc-coordinator-crash"))[..2], ["Neutral: down", "Waiting: blocked"]);
    assert_eq!(
        results(&run("3pc-split-brain"))[1..3],
        ["Wrong: split: committed", "Wrong: split: aborted"]
    );
    assert_eq!(results(&run("x13-charged-twice"))[2], "Wrong: charged twice");
    assert_eq!(
        results(&run("saga-refused"))[1..],
        ["Neutral: stock released", "Neutral: refused", "Neutral: not shipped"]
    );
}

#[test]
fn a_step_is_lost_only_if_a_restart_would_not_resume_the_saga() {
    let crashed = |id| {
        let mut draft = entry(id).expect("it is in the library").scenario().draft();
        draft.interventions.clear();
        let process = ProcessId(0);
        let draft = draft.with(Trigger::BeforeWrite { process, nth: 3 }, Fault::Crash(process));
        results(&simulate(&draft.build().expect("it is valid")).with_shop_names())
    };
    assert_eq!(
        crashed("x16-log-in-memory")[1..],
        ["Committed: stock reserved", "Committed: $30 charged", "Wrong: never shipped"]
    );
    assert_eq!(crashed("saga-completed")[3], "Waiting: not shipped yet");
}

#[test]
fn a_position_leads_back_to_a_cursor_at_that_position() {
    let trace = commit(3);
    let diagram = Diagram::new(&trace, 900, 300, 100);
    for cursor in 0..=trace.len() {
        let found = diagram.cursor_at(diagram.x(cursor));
        assert!(found >= cursor && diagram.x(found) == diagram.x(cursor), "{cursor}");
    }
    assert_eq!([i32::MIN, i32::MAX].map(|x| diagram.cursor_at(x)), [0, trace.len()]);
}

#[test]
fn a_label_is_covered_until_its_event_happens() {
    let diagram = Diagram::new(&commit(3), 900, 300, 100);
    let [first, second, third, ..] = &diagram.marks[..] else { panic!("three prepare") };
    let is_covered = |mark: &Mark, cursor| {
        let (left, top) = (mark.extent.start - 1, diagram.lanes.y(mark.lane) - 10);
        diagram.pending(cursor).contains(&format!("M{left} {top}"))
    };
    assert_eq!(
        [first, second, third].map(|it| is_covered(it, second.step + 1)),
        [false, false, true]
    );
    let [decides, sends] = [1, 2].map(|after| diagram.pending(diagram.marks[3].step + after));
    assert_eq!([decides.is_empty(), sends.is_empty()], [false, true], "the label of COMMIT");
    assert_eq!(diagram.front(ProcessId(2), first.step + 1), second.extent.start);
}

#[test]
fn a_window_has_only_its_part_of_a_long_run() {
    let diagram = Diagram::new(&run("paxos-commit-majority-down"), 900, 300, 1_000);
    let arrows = |window: Range<i32>| diagram.svg(&window).matches("st-arrow").count();
    assert_eq!(arrows(0..diagram.width()), diagram.arrows.len());
    assert!((1..diagram.arrows.len() / 3).contains(&arrows(2_000..3_000)));
}

#[test]
fn any_size_and_zoom_is_accepted() {
    for size in [i32::MIN, 0, i32::MAX] {
        for zoom in [0, u16::MAX] {
            assert_legible("extreme", &Diagram::new(&commit(3), size, size, zoom));
        }
    }
}

#[test]
fn long_names_are_shortened_to_fit() {
    let mut trace = commit(3);
    trace.setup.processes[1].name = "W".repeat(300).into();
    trace.messages.iter_mut().for_each(|it| it.name = "長".repeat(300).into());
    let diagram = Diagram::wrapped(&trace, 320, 1_400);
    assert_legible("long names", &diagram);
    assert_eq!(diagram.names_width() + diagram.row_width, 320);
}
