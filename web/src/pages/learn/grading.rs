//! The page on which a teacher grades a class's answer links.

use std::rc::Rc;

use coordinator_learn::submissions::{
    Assignment, COLUMNS, MAX_SUBMISSIONS, Mark, Paste, Row, remark_on_identical, spreadsheet,
};
use gloo_timers::callback::Timeout;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use crate::{platform::page, routes, run::model::labels, widgets::controls::share::CopyButton};

/// The longest time for which grading may block the page, in milliseconds.
const SLICE: f64 = 50.0;

/// Returns the link to the task in this page's URL, or an empty string.
fn linked_task() -> String {
    let link = page::absolute(&routes::learn::task(page::fragment().trim_start_matches('#')));
    // The fragment may also be an anchor, such as the skip link's.
    if Assignment::parse(&link).is_ok() { link } else { String::new() }
}

/// Renders the fields for the task and the answers, and the results.
#[component]
pub(super) fn Grading() -> Html {
    let (link, answers) = (use_state_eq(linked_task), use_state_eq(String::new));
    let task = use_memo((*link).clone(), |link| {
        let task = Assignment::parse(link).map_err(|error| labels::sentence(&error.to_string()))?;
        Ok::<_, String>((task.summary(), Rc::new(task)))
    });
    let paste = use_memo((*answers).clone(), |text| Paste::read(text));

    let (set_link, set_answers) = (link.setter(), answers.setter());
    let on_link = move |event: InputEvent| {
        set_link.set(event.target_unchecked_into::<HtmlInputElement>().value());
    };
    let on_answers = move |event: InputEvent| {
        set_answers.set(event.target_unchecked_into::<HtmlTextAreaElement>().value());
    };

    html! {
        <div class="grading">
            <label for="grading-task">{ "Your task’s link" }</label>
            <input id="grading-task" class="link-field" type="text" spellcheck="false" aria-describedby="grading-task-help"
                value={(*link).clone()} oninput={on_link} />
            <p id="grading-task-help" role="status">{ match &*task {
                Ok((summary, task)) => html! { <><strong>{ task.title() }</strong>{ summary }</> },
                Err(_) if link.trim().is_empty() => html! {
                    <span class="may">
                        { "Paste the link that you sent to the class, or " }<a href="task-builder.html">{ "make a task" }</a>{ " first." }
                    </span>
                },
                Err(why) => html! { <span class="against">{ why }</span> },
            } }</p>
            <label for="grading-answers">{ "Answer links" }</label>
            <textarea id="grading-answers" class="link-field" rows="6" wrap="off" spellcheck="false"
                aria-describedby="grading-answers-help" value={(*answers).clone()} oninput={on_answers} />
            <p id="grading-answers-help" class="may">
                { format!("Paste up to {MAX_SUBMISSIONS} lines from a spreadsheet or an e-mail, each with a name and a link. \
                           They are not saved or sent anywhere.") }
            </p>
            if let Some(line) = paste.stopped_at {
                <p role="alert" class="not-kept">
                    { format!("Only the first {MAX_SUBMISSIONS} answers are graded. Paste the rest separately, starting with line {line}.") }
                </p>
            }
            if !paste.submissions.is_empty() && let Ok((_, task)) = &*task {
                <Results task={task.clone()} paste={paste.clone()} />
            }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct ResultsProps {
    task: Rc<Assignment>,
    paste: Rc<Paste>,
}

/// Returns the rows that are graded so far, and grades more between renders.
#[hook]
fn use_rows(props: &ResultsProps) -> Rc<Vec<Row>> {
    let graded = use_state(|| (props.clone(), Rc::new(Vec::<Row>::new())));
    // Rows of an earlier task or paste must never be shown for this one.
    let rows = if graded.0 == *props { graded.1.clone() } else { Rc::default() };

    let (setter, before) = (graded.setter(), rows.clone());
    use_effect_with((props.clone(), rows.len()), move |(props, count)| {
        let (props, is_done) = (props.clone(), *count == props.paste.submissions.len());
        let grade_more = move || {
            let (mut rows, start) = ((*before).clone(), js_sys::Date::now());
            for submission in &props.paste.submissions[rows.len()..] {
                rows.push(props.task.grade(submission));
                if js_sys::Date::now() - start > SLICE {
                    break;
                }
            }
            if rows.len() == props.paste.submissions.len() {
                remark_on_identical(&mut rows);
            }
            setter.set((props, Rc::new(rows)));
        };
        let timer = (!is_done).then(|| Timeout::new(0, grade_more));
        move || drop(timer)
    });

    rows
}

#[component]
fn Results(props: &ResultsProps) -> Html {
    let (rows, total) = (use_rows(props), props.paste.submissions.len());
    let is_done = rows.len() == total;

    let count = |mark: &Mark| {
        let count = rows.iter().filter(|row| row.mark == *mark).count();
        (count > 0).then(|| format!("{}: {count}", mark.label()))
    };
    let status = if is_done {
        Mark::ALL.iter().filter_map(count).collect::<Vec<_>>().join(" · ")
    } else {
        format!("Grading: {} of {total}", rows.len())
    };

    let task = page::absolute(&routes::learn::task(props.task.code()));
    html! {
        <div class="grading-results">
            <h2>{ "Results" }</h2>
            <p role="status" aria-busy={(!is_done).to_string()}><strong>{ status }</strong></p>
            if is_done {
                <div class="player-row">
                    <CopyButton label="Copy the table" text={spreadsheet(&rows)} about="Paste it into a spreadsheet." />
                </div>
                <table tabindex="0">
                    <thead><tr>for name in COLUMNS { <th scope="col">{ *name }</th> }</tr></thead>
                    <tbody>{ for rows.iter().map(|it| row(it, &task)) }</tbody>
                </table>
            }
        </div>
    }
}

/// Renders a row. Its link opens the run under the teacher's `task`, never the URL that was pasted.
fn row(row: &Row, task: &str) -> Html {
    let class = match row.mark {
        Mark::Passed => "is-safe",
        Mark::Failed | Mark::OtherTask => "is-unsafe",
        _ => "is-blocking",
    };
    html! {
        <tr>
            <td>{ row.line }</td>
            <td>{ &row.name }</td>
            <td><span class={classes!("to-cell", class)}>{ row.mark.label() }</span></td>
            <td>{ row.faults.map(|count| count.to_string()) }</td>
            <td>
                { &row.details }{ " " }
                if let Some(run) = &row.run {
                    <a href={routes::learn::with_answer(task, run)} target="_blank" rel="noopener">{ "Open the run" }</a>
                }
            </td>
        </tr>
    }
}
