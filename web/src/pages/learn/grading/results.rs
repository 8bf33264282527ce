//! Grades the submissions between renders, and shows the table of results.

use std::rc::Rc;

use coordinator_engine::scenario::Scenario;
use coordinator_learn::{
    homework::Outcome,
    submissions::{Assignment, Graded, Mark, Part, Paste, Row},
    task::Task,
};
use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    platform::{files, page},
    routes,
    run::model::labels,
    widgets::{controls::share::CopyButton, task_builder::use_key_search},
};

/// The longest time for which grading may block the page, in milliseconds.
const SLICE: f64 = 50.0;

#[derive(PartialEq, Properties)]
pub(super) struct ResultsProps {
    /// The assignment. Another one needs another instance of the component.
    pub(super) task: Rc<Assignment>,
    pub(super) paste: Rc<Paste>,
    /// The names of the students, one on each line.
    pub(super) class: String,
}

/// Returns the rows that are graded so far, and grades more between renders.
#[hook]
fn use_rows(task: &Rc<Assignment>, paste: &Rc<Paste>) -> Rc<Vec<Row>> {
    let graded = use_state(|| (paste.clone(), Rc::new(Vec::<Row>::new())));
    // Rows of an earlier paste must never be shown for this one.
    let rows = if graded.0 == *paste { graded.1.clone() } else { Rc::default() };

    let (task, setter, before) = (task.clone(), graded.setter(), rows.clone());
    use_effect_with((paste.clone(), rows.len()), move |(paste, count)| {
        let (paste, is_done) = (paste.clone(), *count == paste.submissions.len());
        let grade_more = move || {
            let (mut rows, start) = ((*before).clone(), js_sys::Date::now());
            for submission in &paste.submissions[rows.len()..] {
                rows.push(task.grade(submission));
                if js_sys::Date::now() - start > SLICE {
                    break;
                }
            }
            setter.set((paste, Rc::new(rows)));
        };
        let timer = (!is_done).then(|| Timeout::new(0, grade_more));
        move || drop(timer)
    });

    rows
}

/// Renders the number of each result, the missing students and the table.
#[component]
pub(super) fn Results(ResultsProps { task, paste, class }: &ResultsProps) -> Html {
    let (graded, total) = (use_rows(task, paste), paste.submissions.len());
    // The checker's solution to each task, as far as its searches have got.
    let keys = use_state(Vec::<Option<Scenario>>::new);
    let is_done = graded.len() == total;
    let rows = if is_done { task.gradebook(&graded, class, &keys) } else { Vec::new() };

    let with_mark = |mark: Mark| rows.iter().filter(move |row| row.mark() == mark);
    let count = |mark: &Mark| {
        let count = with_mark(*mark).count();
        (count > 0).then(|| format!("{}: {count}", mark.label()))
    };
    let status = if is_done {
        Mark::ALL.iter().filter_map(count).collect::<Vec<_>>().join(" · ")
    } else {
        format!("Grading: {} of {total}", graded.len())
    };
    let missing: Vec<&str> = with_mark(Mark::Missing).map(|row| &*row.name).collect();

    let (known, csv) = (keys.clone(), task.csv(&rows));
    let on_end = move |key| known.set([&known[..], &[key]].concat());
    let on_save = move |_| _ = files::download("grades.csv", "text/csv", &csv);
    html! {
        <div class="grading-results">
            <h2>{ "Results" }</h2>
            <p role="status" aria-busy={(!is_done).to_string()}><strong>{ status }</strong></p>
            if !missing.is_empty() {
                <p>{ format!("Nothing was handed in under these names: {}.", missing.join("; ")) }</p>
            }
            if let Some(part) = task.parts.get(keys.len()) {
                <div><KeyFinder key={keys.len()} task={part.task.clone()} {on_end} /></div>
            }
            if is_done {
                <div class="player-row">
                    <button type="button" onclick={on_save}>{ "Save as CSV" }</button>
                    <CopyButton label="Copy the table" text={task.tab_separated(&rows)} about="Paste it into a spreadsheet." />
                </div>
                { table(task, &rows) }
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct KeyFinderProps {
    task: Task,
    /// Called with the solution, if the searches find one.
    on_end: Callback<Option<Scenario>>,
}

/// Repeats the search that has given the task's author a key.
#[component]
fn KeyFinder(KeyFinderProps { task, on_end }: &KeyFinderProps) -> Html {
    let on_end = on_end.clone();
    let outcome = use_key_search(task);
    use_effect_with(outcome, move |outcome| match outcome {
        None => {}
        Some(Outcome::Found(key)) => on_end.emit(Some((**key).clone())),
        Some(Outcome::NotFound | Outcome::NotSearchable(_)) => on_end.emit(None),
    });
    html! { <p class="may">{ "The points are final. Still comparing the runs with the checker’s own keys…" }</p> }
}

fn table(task: &Assignment, rows: &[Row]) -> Html {
    let most: u32 = task.parts.iter().map(|part| u32::from(part.task.points)).sum();
    html! {
        <table tabindex="0">
            <thead><tr>
                for name in ["Line", "Name", "Result"] { <th scope="col">{ name }</th> }
                for part in &task.parts {
                    <th scope="col">{ format!("Scene {} (of {})", part.scene + 1, part.task.points) }</th>
                }
                <th scope="col">{ format!("Total (of {most})") }</th><th scope="col">{ "Details" }</th>
            </tr></thead>
            <tbody>{ for rows.iter().map(|it| row(task, it)) }</tbody>
        </table>
    }
}

fn row(task: &Assignment, row: &Row) -> Html {
    let class = match row.mark() {
        Mark::Passed => "is-safe",
        Mark::Failed | Mark::OtherTask => "is-unsafe",
        _ => "is-blocking",
    };
    html! {
        <tr>
            <td>{ row.line.map(|line| line.to_string()) }</td>
            <td>{ &row.name }</td>
            <td><span class={classes!("to-cell", class)}>{ row.mark().label() }</span></td>
            { for task.parts.iter().zip(&row.results).map(|(part, result)| cell(task, part, result)) }
            <td><b>{ task.total(row).map(|total| total.to_string()) }</b></td>
            <td>{ task.details(row) }</td>
        </tr>
    }
}

/// Renders the result of a task. Its link opens the run under the teacher's tour, never the URL
/// that was pasted.
fn cell(task: &Assignment, part: &Part, result: &Graded) -> Html {
    html! {
        <td class={(!part.task.question.is_empty()).then_some("has-words")}>
            <b>{ part.points(result).map(|points| points.to_string()) }</b>{ " " }
            if let Some(replay) = &result.replay {
                <a href={page::absolute(&routes::learn::answer(&task.code, part.scene, &replay.run))} target="_blank" rel="noopener">
                    { format!("Run with {}", labels::count(replay.faults as usize, "fault", "faults")) }
                </a>
            }
            if !result.written.is_empty() { <q>{ &result.written }</q> }
        </td>
    }
}
