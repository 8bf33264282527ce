//! URLs of Learn. They are relative to the site's root unless stated otherwise.

use coordinator_engine::scenario::{Link, Scenario};
use coordinator_input::repair_link;
use coordinator_learn::tour::Address;

/// The search index.
pub(crate) const DIRECTORY: &str = "learn/directory.txt";
/// The catalogue “Common mistakes”.
pub(crate) const CATALOGUE: &str = "learn/reference/common-mistakes.html";
/// The first question of the interview path.
pub(crate) const INTERVIEW_PATH: &str = "learn/30-minutes/explain-two-phase-commit.html";
/// The tour of a first visit.
pub(crate) const FIRST_TOUR: &str = "learn/task.html#first";
/// The prefix of a fragment that holds a percent-encoded search query.
pub(crate) const QUERY: &str = "#q=";
/// The prefix of a fragment that holds a percent-encoded progress record.
pub(crate) const PROGRESS: &str = "#progress=";

/// Returns the URL of the page built from `learn/course/<section>/<name>.md`, or from
/// `docs/<name>.md` in the section `manual`.
pub(crate) fn page(section: &str, name: &str) -> String {
    format!("learn/{section}/{name}.html")
}

/// Returns the URL of a section of the list of challenges.
pub(crate) fn challenges(anchor: &str) -> String {
    format!("{}#{anchor}", page("challenges", "index"))
}

/// Returns a page's path without its extension.
pub(crate) fn stem(path: &str) -> &str {
    path.trim_end_matches(".html")
}

/// Returns the URL of a stage's definition.
pub(crate) fn stage_data(name: &str) -> String {
    format!("learn/stages/{name}.json")
}

/// Returns the URL of a tour or a custom task.
pub(crate) fn task(code: &str) -> String {
    format!("learn/task.html#{code}")
}

/// Returns the text after the `#` of a custom task's URL, or `None` for any other text.
pub(super) fn task_in(url: &str) -> Option<&str> {
    if url.contains(char::is_whitespace) {
        return None;
    }
    let (page, code) = url.split_once('#')?;
    let path = page.split('?').next().unwrap_or_default();
    stem(path).ends_with("learn/task").then_some(code)
}

/// Returns the URL of the page that grades the answers to a custom task.
pub(crate) fn grading(code: &str) -> String {
    format!("learn/grade.html#{code}")
}

/// Returns the URL that opens a copy of a tour in the task builder.
pub(crate) fn builder(code: &str) -> String {
    format!("learn/task-builder.html#{code}")
}

/// Returns the URL of an answer to a scene of a tour.
pub(crate) fn answer(tour: &str, scene: usize, run: &Scenario) -> String {
    let code = Link::new(run.clone()).code();
    task(&Address { tour, scene, answer: Some(&code) }.to_string())
}

/// Returns the code in the file of a tour, which holds its link.
pub(crate) fn tour_in(file: &str) -> String {
    let link = repair_link(file);
    Address::parse(link.rsplit('#').next().unwrap_or_default()).tour.into()
}
