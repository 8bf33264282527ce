//! Saves the learner's progress and answers in local storage.

use std::{cell::RefCell, collections::BTreeSet};

use coordinator_learn::{
    course::{FAST_TRACK, Lesson, Tally},
    progress::{Answer, Mark, Record, RecordError},
};
use web_sys::{Document, Element, Event, HtmlAnchorElement};

use crate::{
    platform::{focus, keys, solutions, storage},
    routes,
};
use wasm_bindgen::JsCast as _;

/// The folder in which each task leads to the next by number.
const ALL_TASKS: &str = "tasks";
/// Selects the links that choose a path: those that start one, leave one, or lead to its next page.
/// Continue only follows the path, even to a task that is not on it.
const PATH_CHOICES: &str = ".course-start a:not(.continues), .path-bar a, .next-step .player-row a";
/// The window event that reports a change made in this tab. `storage` only fires in other tabs.
pub(crate) const CHANGED: &str = "progresschange";
/// The attribute that names the original page of embedded content, such as `interview/saga-or-2pc`.
pub(crate) const PAGE: &str = "data-page";

/// The message shown when the record cannot be written.
pub(crate) const DENIED: &str = "Browser storage is full or unavailable, so this progress will be lost when you leave the page.";

thread_local! {
    /// The in-memory record used when storage is unavailable.
    static NOT_KEPT: RefCell<Option<Record>> = const { RefCell::new(None) };
    /// The names of the exercises whose latest answer is not in storage.
    static UNSAVED: RefCell<BTreeSet<String>> = const { RefCell::new(BTreeSet::new()) };
}

/// Loads the record without its [solutions](super::solutions).
pub(crate) fn load() -> Result<Record, RecordError> {
    let saved = storage::read(keys::PROGRESS)
        .map_or_else(|| Ok(Record::default()), |text| Record::parse(&text))?;
    match NOT_KEPT.with_borrow(Clone::clone) {
        // Another tab may have saved more since this one failed to.
        Some(unsaved) => unsaved.with(&saved),
        None => Ok(saved),
    }
}

/// Saves the record immediately, since the page may close at any time. Returns whether it was
/// persisted.
pub(crate) fn keep(record: &Record) -> bool {
    let kept = storage::keep_work(keys::PROGRESS, &record.text());
    NOT_KEPT.set((!kept).then(|| record.clone()));
    if kept {
        UNSAVED.take();
    }
    announce_change();
    kept
}

/// Tells the components of this tab that the stored record has changed.
pub(crate) fn announce_change() {
    if let (Some(window), Ok(event)) = (web_sys::window(), Event::new(CHANGED)) {
        let _ = window.dispatch_event(&event);
    }
}

/// Deletes the record and its undo data.
pub(crate) fn forget() {
    storage::forget(keys::PROGRESS);
    storage::forget(keys::LAST_CHANGE);
    storage::forget(keys::LAST_TASK);
    storage::forget(keys::PATH);
    NOT_KEPT.set(None);
    UNSAVED.take();
    announce_change();
}

/// Returns the last two path segments without the extension, such as `tasks/saga`.
fn page_of(path: &str) -> String {
    let mut parts = routes::learn::stem(path).rsplit('/');
    let (name, folder) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    format!("{folder}/{name}")
}

/// Returns the name of block `id` in the record, if this page has that block.
fn block_name(id: &str) -> Option<String> {
    let window = web_sys::window()?;
    let block = window.document()?.get_element_by_id(id)?;
    let text = block.closest(&format!("[{PAGE}]")).ok().flatten();
    let page = match text.and_then(|text| text.get_attribute(PAGE)) {
        Some(page) => page,
        None => page_of(&window.location().pathname().ok()?),
    };
    Some(format!("{page}#{id}"))
}

/// Saves the answer to an exercise on this page. The record is reloaded first, because another tab
/// may have changed it.
pub(crate) fn submit(id: &str, answer: Answer) {
    let Some(name) = block_name(id) else { return };
    let Ok(mut record) = load() else { return mark_unsaved(&name) };
    if record.submitted(&name) == Some(&answer) && !is_unsaved(&name) {
        return;
    }

    if name.starts_with("tasks/")
        && let Some((task, _)) = name.split_once('#')
    {
        storage::keep(keys::LAST_TASK, task);
    }

    record.submit(&name, answer);
    if !keep(&record) {
        mark_unsaved(&name);
    }
}

fn mark_unsaved(name: &str) {
    if UNSAVED.with_borrow_mut(|names| names.insert(name.to_owned())) {
        announce_change();
    }
}

fn is_unsaved(name: &str) -> bool {
    UNSAVED.with_borrow(|names| names.contains(name))
}

/// Returns the reason why the latest answer to an exercise is not in storage, if it is not.
pub(crate) fn why_unsaved(name: &str) -> Option<String> {
    is_unsaved(name).then(|| load().map_or_else(|error| unreadable(&error), |_| DENIED.into()))
}

/// Returns the saved answer to an exercise on this page.
pub(crate) fn submitted(id: &str) -> Option<String> {
    Some(load().ok()?.submitted(&name_of(id))?.value.clone())
}

/// Returns the name under which the record stores an exercise on this page.
pub(crate) fn name_of(id: &str) -> String {
    block_name(id).unwrap_or_default()
}

/// Returns whether a link leads to the task that the learner last worked on.
pub(crate) fn is_last_task(link: &HtmlAnchorElement) -> bool {
    storage::read(keys::LAST_TASK) == Some(page_of(&link.pathname()))
}

/// Makes a task the one that the learner last worked on.
pub(crate) fn set_last_task(lesson: Lesson) {
    storage::keep(keys::LAST_TASK, &format!("tasks/{}", lesson.page));
}

/// Remembers the path that a click chooses. Merely opening a lesson, as from a search, chooses
/// none.
pub(crate) fn remember_path(click: &Event) {
    let target = click.target().and_then(|target| target.dyn_into::<Element>().ok());
    let link = target.and_then(|target| target.closest(PATH_CHOICES).ok().flatten());
    let Some(link) = link.and_then(|link| link.dyn_into::<HtmlAnchorElement>().ok()) else {
        return;
    };

    if let Some(folder @ (FAST_TRACK | ALL_TASKS)) = link.pathname().rsplit('/').nth(1) {
        storage::keep(keys::PATH, folder);
    }
}

/// Returns whether the learner takes the fast track rather than the whole course, which is the
/// default.
pub(crate) fn takes_fast_track() -> bool {
    match storage::read(keys::PATH) {
        Some(folder) => folder == FAST_TRACK,
        None => solutions::load_record().is_ok_and(|record| has_followed_fast_track(&record)),
    }
}

/// Returns whether the started tasks are the beginning of the fast track, and skip a task of the
/// course. Earlier releases led a learner along it without saving a choice, and a progress link has
/// none.
fn has_followed_fast_track(record: &Record) -> bool {
    let is_started = |lesson: &&Lesson| {
        let page = format!("tasks/{}", lesson.page);
        record.solved_on(&page) + record.wrong_on(&page) > 0 || lesson.is_implemented(record)
    };
    let started: Vec<&Lesson> = Lesson::all().iter().filter(is_started).collect();
    let fast_track: Vec<&Lesson> = Lesson::all().iter().filter(|lesson| lesson.is_fast).collect();

    let has_skipped = started.last().is_some_and(|last| usize::from(last.number) > started.len());
    has_skipped && fast_track.starts_with(&started)
}

/// Returns the root-relative URL of a task's lesson on the learner's path.
pub(crate) fn lesson_url(lesson: Lesson) -> String {
    let folder = if lesson.is_fast && takes_fast_track() { FAST_TRACK } else { ALL_TASKS };
    routes::learn::page(folder, lesson.page)
}

/// Returns the task that follows `lesson` on the learner's path.
pub(crate) fn task_after(lesson: Lesson) -> Option<Lesson> {
    if takes_fast_track() { lesson.next() } else { Lesson::numbered(lesson.number + 1) }
}

/// Returns the task that a link leads to.
pub(crate) fn lesson_of(link: &HtmlAnchorElement) -> Option<Lesson> {
    page_of(&link.pathname()).strip_prefix("tasks/").and_then(Lesson::of_page)
}

/// Returns whether a link leads to a task whose code has passed.
pub(crate) fn is_implemented(record: &Record, link: &HtmlAnchorElement) -> bool {
    lesson_of(link).is_some_and(|lesson| lesson.is_implemented(record))
}

/// Returns the progress on the required exercises of the page that a link leads to.
pub(crate) fn tally(record: &Record, link: &HtmlAnchorElement) -> Tally {
    let ids = link.get_attribute("data-exercises").unwrap_or_default();
    Tally::of_exercises(record, &page_of(&link.pathname()), ids.split_whitespace())
}

/// Marks an exercise on another page as solved. [`why_unsaved`] reports a failure.
pub(crate) fn note(name: &str) {
    if !load().is_ok_and(|mut record| !record.solve(name) || keep(&record)) {
        mark_unsaved(name);
    }
}

/// Saves the mark of one of Play's challenges. The error is a message for the user.
pub(crate) fn settle(challenge: &str, mark: Mark) -> Result<(), String> {
    let mut record = load().map_err(|error| unreadable(&error))?;
    if record.settle(challenge, mark) && !keep(&record) {
        return Err(DENIED.into());
    }
    Ok(())
}

/// Saves whether a task has passed in a terminal. The error is a message for the user.
pub(crate) fn mark_task(lesson: Lesson, has_passed: bool) -> Result<(), String> {
    let mut record = load().map_err(|error| unreadable(&error))?;
    lesson.set_marked(&mut record, has_passed);
    set_last_task(lesson);
    if keep(&record) { Ok(()) } else { Err(DENIED.into()) }
}

/// Returns whether a block is solved.
pub(crate) fn is_solved(id: &str) -> bool {
    let (Some(name), Ok(record)) = (block_name(id), load()) else { return false };
    record.has_solved(&name)
}

/// Returns the message for an invalid record.
pub(crate) fn unreadable(error: &RecordError) -> String {
    format!(
        "Your saved progress cannot be read: {error}. New answers will not be saved. \
         To export the data and start over, go to the Learn home page."
    )
}

/// Annotates links with the progress on their target page.
pub(crate) fn mark_links(document: &Document) {
    const MARK: &str = "solved-count";
    let is_mark = |element: &Element| element.class_name() == MARK;
    let record = solutions::load_record().unwrap_or_default();
    let Ok(links) = document.query_selector_all("a[data-exercises]") else { return };

    for element in focus::elements(&links) {
        let Some(link) = element.dyn_ref::<HtmlAnchorElement>() else { continue };
        let tally = tally(&record, link);
        let has_code = is_implemented(&record, link);
        let is_solved = tally.is_started() && tally.done == tally.total;
        let label = match (has_code, is_solved) {
            (true, true) => "✓ Exercises and code".to_owned(),
            (true, false) => "✓ Code passed".to_owned(),
            (false, true) => format!("✓ {tally}"),
            (false, false) => tally.to_string(),
        };

        // The name is valid, so this cannot fail.
        let _ = element.toggle_attribute_with_force("data-done", has_code || is_solved);
        let mark = element.next_element_sibling().filter(is_mark);
        match (has_code || tally.is_started(), mark) {
            (false, mark) => mark.iter().for_each(Element::remove),
            (_, Some(mark)) => mark.set_text_content(Some(&label)),
            (_, None) => {
                if let Ok(mark) = document.create_element("span") {
                    mark.set_class_name(MARK);
                    mark.set_text_content(Some(&label));
                    // The link has a parent, so inserting after it cannot fail.
                    let _ = element.after_with_node_1(&mark);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_named_by_its_folder_and_file() {
        assert_eq!(page_of("/x/learn/tasks/saga.html"), "tasks/saga");
    }

    #[test]
    fn only_a_learner_who_has_skipped_along_the_fast_track_is_kept_on_it() {
        for (started, expected) in [
            (&[][..], false),
            (&[1, 2], false),
            (&[1, 2, 4], true),
            (&[1, 2, 4, 10, 11], true),
            (&[1, 2, 3, 4], false),
            (&[1, 14], false),
        ] {
            let mut record = Record::default();
            for lesson in started.iter().copied().filter_map(Lesson::numbered) {
                record.solve(&format!("tasks/{}#break-1", lesson.page));
            }
            assert_eq!(has_followed_fast_track(&record), expected, "{started:?}");
        }
    }
}
