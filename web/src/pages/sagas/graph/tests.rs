#![cfg(not(playground))]
#![cfg(test)]

use coordinator_saga::{Assumptions, Settings, TEMPLATES, read, review};
use coordinator_workflow::{
    FailureKind, Injection, Interruption, Kind, Lane, Move, Role, Run, Scope, Script, TaskId,
    Workflow,
};

use super::{
    fixtures::{STEP, Sketch, catch, fail, id, order, saga, tangle, trip},
    label::{Style, measure, name, wrap},
    layout::{Figure, Layout, Point, Rect},
    outline::EdgeKind,
};

fn failing(workflow: &Workflow, task: u8, kind: FailureKind) -> Run {
    let failure = (0..).zip(FailureKind::ALL).find(|it| it.1 == kind).map(|it| it.0);
    let failures = vec![Injection { task: TaskId(task), failure, times: Some(1) }];
    Script { failures, ..Script::default() }.run(workflow).unwrap()
}

fn figure<'a>(layout: &'a Layout, name: &str) -> &'a Figure {
    layout.figures.iter().find(|it| it.label.lines[0].1 == name).unwrap()
}

fn notes(layout: &Layout, name: &str) -> String {
    let lines = figure(layout, name).label.lines.iter();
    let notes: Vec<_> =
        lines.filter(|it| matches!(it.0, Style::Note(_))).map(|it| &*it.1).collect();
    notes.join(" ").replace('\u{a0}', " ")
}

/// Lists the edges that a run takes, or all edges without a run. `!` marks an error edge.
fn edges(workflow: &Workflow, run: Option<&Run>) -> String {
    let layout = Layout::new(workflow, run, None);
    let edges = layout.arrows.iter().filter(|it| it.is_taken == run.is_some()).map(|arrow| {
        let sign = if arrow.edge.kind == EdgeKind::Error { '!' } else { '>' };
        format!("{} {sign} {}", name(workflow, arrow.edge.from), name(workflow, arrow.edge.to))
    });
    let mut edges: Vec<_> = edges.collect();
    edges.sort();
    edges.join(", ")
}

fn overlap(one: Rect, other: Rect) -> bool {
    one.x < other.right()
        && other.x < one.right()
        && one.y < other.bottom()
        && other.y < one.bottom()
}

fn between(one: Point, other: Point) -> Rect {
    let (width, height) = (one.0.abs_diff(other.0), one.1.abs_diff(other.1));
    Rect { x: one.0.min(other.0), y: one.1.min(other.1), width, height }
}

/// Asserts that everything is inside the view box, that no node is overlapped, and that unrelated
/// edges share no line.
fn assert_legible(workflow: &Workflow, run: Option<&Run>) {
    let layout = Layout::new(workflow, run, None);
    let is_inside = |it: Rect| it.right() < layout.width && it.bottom() < layout.height;
    for (index, figure) in layout.figures.iter().enumerate() {
        assert!(is_inside(figure.rect) && figure.label.width() < figure.rect.width, "{figure:?}");
        assert!(
            layout.figures[..index].iter().all(|it| !overlap(it.rect, figure.rect)),
            "{figure:?}"
        );
    }
    let lines = layout.arrows.iter().flat_map(|arrow| {
        arrow.points.windows(2).map(|ends| (&arrow.edge, between(ends[0], ends[1])))
    });
    let lines: Vec<_> = lines.collect();
    for (edge, line) in &lines {
        assert!(is_inside(*line) && (line.width == 0 || line.height == 0), "{edge:?}");
        assert!(layout.figures.iter().all(|it| !overlap(it.rect, *line)), "{edge:?}");
        let thick = |it: Rect| Rect { width: it.width.max(1), height: it.height.max(1), ..it };
        for (other, second) in &lines {
            let is_related = edge.from == other.from || edge.to == other.to;
            let is_parallel = (line.width == 0) == (second.width == 0);
            let is_shared = is_parallel && overlap(thick(*line), thick(*second));
            assert!(is_related || !is_shared, "{edge:?} and {other:?}");
        }
    }
}

#[test]
fn a_saga_file_shows_its_steps_without_the_added_states() {
    let workflow = order(Scope::Started);
    let expected = "Charge > Ship, Reserve > Ship, Ship > End, Ship > Undo Ship, Start > Charge, Start > Reserve";
    assert_eq!(edges(&workflow, None), expected);
    let layout = Layout::new(&workflow, None, None);
    let rect = |name| figure(&layout, name).rect;
    assert!(layout.figures.iter().all(|it| !it.label.description.contains("Added")));
    assert_eq!(rect("Reserve").y, rect("Charge").y);
    assert_eq!(rect("Undo Charge").y, rect("Charge").bottom());
    assert_eq!(rect("Undo Ship").y, rect("Ship").y);
    assert!(rect("Ship").y > rect("Undo Reserve").bottom());
}

#[test]
fn dependencies_that_follow_from_others_are_not_drawn() {
    let workflow = saga(&[("A", vec![]), ("B", vec![0]), ("C", vec![0, 1])], Scope::Started);
    let expected = "A > B, A > Undo A, B > C, B > Undo B, C > End, C > Undo C, Start > A";
    assert_eq!(edges(&workflow, None), expected);
}

#[test]
fn the_successful_path_is_one_column_with_the_compensations_beside_it() {
    let layout = Layout::new(&trip(), None, None);
    let rect = |name| figure(&layout, name).rect;
    for pair in ["Start", "Hotel", "Flight", "Ready?", "Confirm", "End"].map(rect).windows(2) {
        assert!(pair[0].centre() == pair[1].centre() && pair[0].bottom() < pair[1].y);
    }
    assert_eq!(rect("Cancel hotel").y, rect("Hotel").y);
    assert_eq!(rect("Cancel flight").y, rect("Flight").y);
    assert!(layout.width <= 380);
}

#[test]
fn a_successful_run_takes_every_edge_of_a_join() {
    let workflow = order(Scope::Started);
    let run = Script::default().run(&workflow).unwrap();
    let expected = "Charge > Ship, Reserve > Ship, Ship > End, Start > Charge, Start > Reserve";
    assert_eq!(edges(&workflow, Some(&run)), expected);
}

#[test]
fn a_failing_run_shows_the_failure_and_what_remains() {
    let workflow = order(Scope::Completed);
    let run = failing(&workflow, 1, FailureKind::TimedOutAfterEffect);
    assert_eq!(
        edges(&workflow, Some(&run)),
        "Charge ! On failure, Start > Charge, Start > Reserve"
    );
    let layout = Layout::new(&workflow, Some(&run), None);
    assert_eq!(notes(&layout, "Charge"), "✕ times out after its effect ▲ stays applied");
    assert_eq!(notes(&layout, "Reserve"), "– undone");
    let visited = ["Undo Reserve", "Undo Charge", "Ship"].map(|it| figure(&layout, it).is_visited);
    assert_eq!(visited, [true, false, false]);
    assert_eq!(
        figure(&layout, "Reserve").label.description,
        "Reserve, line 4, visited, undone. Next: Ship. Compensation: Undo Reserve"
    );
}

#[test]
fn a_caught_error_takes_only_its_own_error_edge() {
    let workflow = trip();
    assert_eq!(
        edges(&workflow, Some(&failing(&workflow, 1, FailureKind::Refused))),
        "Cancel flight > Cancel hotel, Cancel hotel > Failed, Flight ! Cancel flight, Hotel > Flight, Start > Hotel"
    );
    let layout = Layout::new(&workflow, Some(&failing(&workflow, 2, FailureKind::Refused)), None);
    assert_eq!(notes(&layout, "Confirm"), "✕ is refused ✕ not caught");
}

#[test]
fn an_ignored_failure_leaves_a_step_missing() {
    let mut sketch = Sketch::new();
    sketch.task("Charge", STEP, Some(1), Some(1));
    sketch.task("Ship", STEP, None, None);
    let workflow = sketch.build().unwrap();
    let run = failing(&workflow, 0, FailureKind::Refused);
    assert_eq!(edges(&workflow, Some(&run)), "Charge ! Ship, Ship > End, Start > Charge");
    let layout = Layout::new(&workflow, Some(&run), None);
    assert_eq!(notes(&layout, "Charge"), "✕ is refused ▲ missing");
    assert_eq!(notes(&layout, "Ship"), "✓ applied");
}

#[test]
fn a_cancellation_is_shown_at_the_step_that_it_interrupts() {
    let workflow = order(Scope::Started);
    let interrupt = Some((Interruption::Cancellation, TaskId(2)));
    let run = Script { interrupt, ..Script::default() }.run(&workflow).unwrap();
    assert!(edges(&workflow, Some(&run)).contains("Ship ! On cancellation"));
    assert_eq!(notes(&Layout::new(&workflow, Some(&run), None), "Ship"), "✕ the user cancels");
}

#[test]
fn a_parallel_state_catches_the_errors_of_its_lanes() {
    let mut sketch = Sketch::new();
    let lanes = [1, 2].map(|start| Lane { start: id(start), after: vec![] }).into();
    sketch
        .state("Both", Kind::Parallel { lanes, retry: vec![], catch: catch(Some(3)), next: None });
    sketch.task("A", STEP, None, None);
    sketch.task("B", STEP, None, None);
    sketch.state("Failed", fail());
    let workflow = sketch.build().unwrap();
    let run = failing(&workflow, 0, FailureKind::Refused);
    assert_eq!(edges(&workflow, Some(&run)), "Both ! Failed, Both > A, Both > B, Start > Both");
    assert_eq!(
        notes(&Layout::new(&workflow, Some(&run), None), "B"),
        "– abandoned ▲ stays applied"
    );
}

#[test]
fn the_lanes_of_a_rollback_share_a_row_and_join() {
    let mut sketch = Sketch::new();
    let both = |starts: [usize; 2], handler, next: Option<usize>| {
        let lanes = starts.map(|start| Lane { start: id(start), after: vec![] }).into();
        Kind::Parallel { lanes, retry: vec![], catch: catch(handler), next: next.map(id) }
    };
    sketch.state("Book", both([1, 2], Some(3), None));
    sketch.task("A", STEP, None, None);
    sketch.task("B", STEP, None, None);
    sketch.state("Cancel", both([4, 5], None, Some(6)));
    sketch.task("Undo A", Role::Compensation(vec![TaskId(0)]), None, Some(4));
    sketch.task("Undo B", Role::Compensation(vec![TaskId(1)]), None, Some(5));
    sketch.state("Failed", fail());
    let workflow = sketch.build().unwrap();
    // The lane that ends first has repeated its task.
    let moves = [(0, Some(0)), (2, Some(1)), (2, None), (3, None)];
    let moves = moves.map(|(task, failure)| Move::Finish { task: TaskId(task), failure }).into();
    let run = Run { moves, loses_late_requests: false };
    let taken = edges(&workflow, Some(&run));
    assert!(taken.ends_with("Undo A ! Undo A, Undo A > Failed, Undo B > Failed"), "{taken}");
    let layout = Layout::new(&workflow, Some(&run), None);
    let [first, second] = ["Undo A", "Undo B"].map(|it| figure(&layout, it).rect);
    assert!(first.y == second.y && first.x < second.x);
    assert!(layout.width <= 400);
    assert_legible(&workflow, Some(&run));
}

#[test]
fn arbitrary_control_flow_is_legible() {
    let workflows: Vec<_> = (0..400).filter_map(tangle).collect();
    assert!(workflows.len() > 100, "{}", workflows.len());
    for workflow in workflows.iter().chain([&trip(), &order(Scope::Started)]) {
        assert_legible(workflow, None);
        assert_legible(workflow, Some(&failing(workflow, 0, FailureKind::FailedAfterEffect)));
    }
}

#[test]
fn every_template_is_legible_with_each_of_its_findings() {
    for template in TEMPLATES {
        let document = read(template.source, &Assumptions::default()).unwrap();
        let workflow = document.machines[0].workflow().unwrap();
        let checked = review(template.source, &Assumptions::default(), Settings::default());
        let report = &checked.unwrap().machines[0];
        let runs = report.defects.iter().chain(&report.requirements).map(|it| Some(&it.run));
        for run in runs.chain([None]) {
            assert_legible(workflow, run);
        }
    }
}

#[test]
fn the_largest_sagas_are_legible() {
    let names: Vec<_> = (0..125).map(|it| format!("{}{it}", "W".repeat(200))).collect();
    for lanes in [1, 3, 125] {
        let steps = (0_u8..).zip(&names);
        let steps = steps.map(|(index, name)| (&**name, Vec::from_iter(index.checked_sub(lanes))));
        let workflow = saga(&steps.collect::<Vec<_>>(), Scope::Started);
        let run = failing(&workflow, 100, FailureKind::Late);
        assert_legible(&workflow, Some(&run));
        assert!(lanes > 3 || Layout::new(&workflow, Some(&run), None).width <= 400);
    }
}

#[test]
fn names_wrap_between_their_parts_and_are_cut_off() {
    assert_eq!(wrap("ReserveInventoryItems", Style::Name, 110), ["Reserve", "InventoryItems"]);
    for name in ["注".repeat(256), "a\n\u{202e}<b>".repeat(40), "e\u{301}".repeat(128)] {
        let lines = wrap(&name, Style::Name, 96);
        assert!(lines.len() == 3 && lines[2].ends_with('…'));
        assert!(lines.iter().all(|it| measure(it, Style::Name) <= 96 && !it.contains('\n')));
    }
}
