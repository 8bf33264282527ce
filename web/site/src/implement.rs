//! The "Implement it" section of a task page, and the task's definition for the Lab. Both come from
//! `program/tasks`.

use coordinator_learn::{
    course::Lesson,
    program_task::{ProgramTask, Sources, TaskCheck},
    solution::{Language, Slot},
};
use coordinator_program::{Checklist, Language as Kit, Task};
use pulldown_cmark::{Options, Parser, html::push_html};
use serde::Serialize;

use crate::{
    body::{Body, Piece, Section, escaped, read_body},
    complaint::Complaint,
    page::{Kind, Page},
    references::{References, TO_LEARN, TO_ROOT},
};

const ID: &str = "implement-it";
const HEADING: &str = "Implement it";
/// The ID of the section that follows.
const RECAP: &str = "recap";
/// The ID of the instructions for Rust.
const RUST: &str = "implement-it-in-rust";

/// The parts of a task's specification, as HTML.
pub(crate) struct Specification {
    /// The first paragraph, which states what the program must achieve.
    pub(crate) goal: String,
    pub(crate) rules: String,
    /// The API reference, which follows the only heading. It is empty if there is no heading.
    pub(crate) api: String,
}

impl Specification {
    pub(crate) fn read(
        task: &Task,
        page: &Page,
        references: &References<'_>,
    ) -> (Self, Vec<Complaint>) {
        let markdown = Page { text: task.specification.clone(), ..page.clone() };
        let (body, errors) = read_body(&markdown, references);
        let html = body.pieces.iter().filter_map(|piece| match piece {
            Piece::Html(html) => Some(html.as_str()),
            Piece::Block(..) => None,
        });
        let html: String = html.collect();

        let (text, heading) = html.split_once("<h2").unwrap_or((&html, ""));
        let api = heading.split_once("</h2>").map_or("", |(_, api)| api);
        let (goal, rules) = text.split_at(text.find("</p>").map_or(0, |at| at + "</p>".len()));
        (Self { goal: goal.into(), rules: rules.into(), api: api.into() }, errors)
    }
}

/// Returns the example programs that the Lab opens outside a task.
pub(crate) fn examples() -> Sources {
    sources(Kit::example)
}

fn sources(source: impl Fn(Kit) -> &'static str) -> Sources {
    Sources { python: source(Kit::Python).into(), javascript: source(Kit::JavaScript).into() }
}

/// Inserts the section before the page's recap and returns the task, if the page has one.
pub(crate) fn insert(
    page: &Page,
    body: &mut Body,
    references: &References<'_>,
    complaints: &mut Vec<Complaint>,
) -> Option<ProgramTask> {
    let task = Task::all().iter().find(|task| page.kind == Kind::Task && task.page == page.slug)?;

    let (specification, errors) = Specification::read(task, page, references);
    let file = format!("program/tasks/specifications/{:02}.toml", task.number);
    let in_file = |error: Complaint| format!("the specification in {file}: {}", error.what);
    complaints.extend(errors.into_iter().map(|error| page.complaint(1, in_file(error))));
    if page.front.number != Some(task.number.into()) {
        complaints
            .push(page.complaint(1, format!("the page's task has the `number` {}", task.number)));
    }

    let rust_answer = task.answer(Kit::Rust);
    let task = definition(task, &specification);

    let recap = format!(r#"<h2 id="{RECAP}">"#);
    let html = body.pieces.iter_mut().find_map(|piece| match piece {
        Piece::Html(html) => Some((html.find(&recap)?, html)),
        Piece::Block(..) => None,
    });
    let Some((offset, html)) = html else {
        complaints.push(page.complaint(1, "a task must end with `## Recap`"));
        return None;
    };

    html.insert_str(offset, &section(&task, &specification, rust_answer, references.pages));
    let index = body.sections.iter().take_while(|section| section.id != RECAP).count();
    body.sections.insert(index, Section { id: ID.into(), is_main: true, words: HEADING.into() });
    Some(task)
}

fn definition(task: &Task, specification: &Specification) -> ProgramTask {
    let checks = task.checks.iter().map(|check| TaskCheck {
        name: check.name.clone(),
        say: check.labelled(),
        baseline: check.baseline,
    });

    ProgramTask {
        number: task.number,
        page: task.page.clone(),
        title: task.title.clone(),
        api: specification.api.clone(),
        has_crashes: task.has_crashes(),
        continues: task.continues,
        baseline: task.baseline,
        checks: checks.collect(),
        starter: sources(|kit| task.starter(kit)),
        answer: sources(|kit| task.answer(kit)),
    }
}

/// The file from which the Lab reads a task. The checklist is not a field of [`ProgramTask`], because
/// `coordinator-learn` does not know its type.
#[derive(Serialize)]
struct TaskFile<'a> {
    #[serde(flatten)]
    task: &'a ProgramTask,
    /// Its goal and context are HTML.
    checklist: Option<Checklist>,
}

/// Returns the [`TaskFile`] of a task as JSON.
pub(crate) fn json(task: &ProgramTask) -> serde_json::Result<String> {
    let checklist = Task::numbered(task.number).ok().and_then(Task::checklist);
    let checklist = checklist.map(|it| Checklist {
        goal: rendered(&it.goal),
        context: rendered(&it.context),
        ..it
    });
    serde_json::to_string(&TaskFile { task, checklist })
}

fn rendered(markdown: &str) -> String {
    let mut html = String::new();
    push_html(&mut html, Parser::new_ext(markdown, Options::ENABLE_SMART_PUNCTUATION));
    html
}

fn section(
    task: &ProgramTask,
    specification: &Specification,
    rust_answer: &str,
    pages: &[Page],
) -> String {
    let (number, Specification { goal, rules, api }) = (task.number, specification);
    let title = escaped(&task.title);
    let link = |number: u8| {
        let is_it = |it: &&Page| it.kind == Kind::Task && it.front.number == Some(number.into());
        let url = pages.iter().find(is_it).map_or_default(Page::address);
        format!(r#"<a href="{TO_LEARN}{url}#{ID}">task {number}</a>"#)
    };

    let check = |check: &TaskCheck| {
        let note = if check.baseline
            && let Some(number) = task.baseline
        {
            format!(r#" <span class="may">Uses your code from {}.</span>"#, link(number))
        } else {
            String::new()
        };
        let (name, say) = (escaped(&check.name), with_code(&check.say));
        format!("<li><code>{name}</code> {say}{note}</li>")
    };
    let checks: String = task.checks.iter().map(check).collect();

    let continues = task.continues.map(link).map_or_else(String::new, |it| {
        format!(" You can begin with the starter code or with your own solution to {it}.")
    });
    let (buttons, stages) = (buttons(number), stages(number, pages));
    let commands = for_each_language(|language| commands(task, language));
    let baseline = task.baseline.map(link).map_or_else(String::new, |it| {
        format!(
            "<p>The command after the second <code>--</code> runs your solution to {it}. Omit that part to use the \
             built-in two-phase commit.</p>"
        )
    });

    let rust = rust_instructions(task);
    let answers = for_each_language(|it| answer(it.id(), it.name(), task.answer.get(it)))
        + &answer("rust", "Rust", rust_answer);

    format!(
        r#"<h2 id="{ID}">{HEADING}</h2>
<section class="block implement" aria-labelledby="{ID}" data-task="{number}"><h3>{title}</h3>
{goal}<div data-live="implemented"></div><p class="player-row">{buttons}</p>
<p class="may">Python and JavaScript run and are saved in this browser, and passing in either completes the task.{continues}</p>{stages}
{rust}<div data-live="mark"></div>
<details><summary>Specification and checks</summary>{rules}<h4>Checks</h4><ol class="implement-checks">{checks}</ol></details>
<details><summary>API reference</summary><p class="may">The examples are in Python. The editor and <code>program new</code> show them in your language.</p>{api}</details>
<details><summary>Work in a terminal instead</summary>
<p><a href="{TO_LEARN}manual/install.html">Install the command line</a> from the source archive on this site. Then run:</p>
{commands}{baseline}<p>The manual has <a href="{TO_LEARN}manual/tutorial-solve-a-task.html">a tutorial</a>, and a guide to <a href="{TO_LEARN}manual/programs.html">programs in other languages</a>.</p></details>
{answers}</section>
"#
    )
}

/// Renders a folded model answer. `id` selects its highlighting.
fn answer(id: &str, name: &str, source: &str) -> String {
    let source = escaped(source);
    format!(
        r#"<details><summary>Show the model answer in {name}</summary><pre><code class="language-{id}">{source}</code></pre></details>"#
    )
}

/// Renders the commands for Rust, which does not run in a browser.
fn rust_instructions(task: &ProgramTask) -> String {
    let number = task.number;
    format!(
        r#"<p class="may" id="{RUST}">Rust runs in a terminal. <a href="{TO_LEARN}manual/install.html">Install the command line</a> and run these commands. The crate's <code>README.md</code> has the specification and the Rust API.</p>
<pre><code class="language-sh">coordinator program new --task {number} --language rust --output task{number}
cd task{number}
cargo test</code></pre>"#
    )
}

/// Renders a link for each language. All but Rust's open the task in the Lab.
fn buttons(number: u8) -> String {
    let programs = for_each_language(|language| {
        let (slot, name) = (Slot { task: Some(number), language }.name(), language.name());
        format!(
            r#"<a class="button" href="{TO_ROOT}lab.html#/program/{slot}">Write it in {name}</a>"#
        )
    });

    let stage = Lesson::numbered(number).and_then(|lesson| lesson.stages.first());
    let stage = stage.map(|stage| {
        format!(
            r#"<a class="button is-secondary" href="{TO_ROOT}lab.html#/stage/{stage}">Write it in the Lab language</a>"#
        )
    });
    let rust = format!(r##"<a class="button" href="#{RUST}">Write it in Rust</a>"##);
    programs + &rust + &stage.unwrap_or_default()
}

/// Renders the note on a task's stages, if it has any.
fn stages(number: u8, pages: &[Page]) -> String {
    let Some(lesson) = Lesson::numbered(number).filter(|it| !it.stages.is_empty()) else {
        return String::new();
    };

    let links = |names: &[&str]| {
        let named = pages.iter().filter(|it| it.kind == Kind::Stage && names.contains(&&*it.slug));
        let link = |it: &Page| {
            format!(r#"<a href="{TO_LEARN}{}">{}</a>"#, it.address(), escaped(&it.front.title))
        };
        named.map(link).collect::<Vec<_>>().join(", then ")
    };
    let extras = match lesson.extra_stages {
        [] => String::new(),
        names => format!(" Optional extras: {}.", links(names)),
    };
    format!(
        r#"<p class="may">The Lab language is a short notation for protocols. It has its own instructions: {}.{extras}</p>"#,
        links(lesson.stages)
    )
}

fn for_each_language(html: impl Fn(Language) -> String) -> String {
    Language::ALL.map(html).concat()
}

/// Renders the commands that create and check a solution.
fn commands(task: &ProgramTask, language: Language) -> String {
    let (number, id, name) = (task.number, language.id(), language.name());
    let interpreter = match language {
        Language::Python => "python3",
        Language::JavaScript => "node",
    };
    let run = |number: u8| format!(" -- {interpreter} task{number}/{}", language.file_name());
    let programs: String = [number].into_iter().chain(task.baseline).map(run).collect();
    format!(
        r#"<pre><code class="language-sh"># {name}
coordinator program new --task {number} --language {id} --output task{number}
coordinator program check --task {number}{programs}</code></pre>"#
    )
}

/// Escapes text, and renders the parts in backticks as code.
fn with_code(text: &str) -> String {
    let part = |(index, part)| match index % 2 {
        0 => escaped(part),
        _ => format!("<code>{}</code>", escaped(part)),
    };
    text.split('`').enumerate().map(part).collect()
}
