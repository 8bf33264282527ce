//! The controls that export and import all saved work, and reset the progress, with undo.

use coordinator_input::{Kind, clean};
use coordinator_learn::{
    course::without_programs,
    progress::{Change, Record, RecordError},
    solution::Slot,
};
use coordinator_worker::input::Destination;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, HtmlInputElement};
use yew::prelude::*;

use super::starters;
use crate::{
    editor::{
        files_menu::{self, BACKUP_FILE},
        saved::{
            Browser, Storage as _,
            backup::{Backup, Merged, Refusal},
        },
    },
    hooks::{
        use_focus_rescued::use_focus_rescued, use_hash_change::use_hash_change,
        use_progress::use_progress,
    },
    platform::{
        clipboard, files,
        keys::{self, Content},
        page, progress, solutions,
    },
    routes::learn::PROGRESS,
    run::model::labels::count,
    widgets::elsewhere,
};

/// The maximum size of a file. Browsers store about 5 MB, which JSON makes at most seven times as
/// long, so every export is smaller.
const MAX_MEGABYTES: u16 = 200;

const CAN_UNDO: &str = "You can undo this.";

/// The latest status message.
#[derive(Clone, Debug, Default, PartialEq)]
struct Said {
    words: String,
    is_bad: bool,
    /// A link for a visitor whose browser has no clipboard.
    link: Option<String>,
    /// The button that opens a file of another kind on its own page.
    elsewhere: Option<Html>,
}

impl Said {
    fn well(words: impl Into<String>) -> Self {
        Self { words: words.into(), ..Self::default() }
    }

    fn badly(words: impl Into<String>) -> Self {
        Self { words: words.into(), is_bad: true, ..Self::default() }
    }
}

/// Renders the controls, and reports progress that cannot be read.
#[component]
pub(super) fn SavedProgress() -> Html {
    let said = use_state(Said::default);
    let line = use_node_ref();
    let record = use_progress();
    let setter = said.setter();
    let act = Callback::from(move |now: Said| setter.set(now));

    // The button that was pressed may have disappeared.
    use_focus_rescued(&line, (*said).clone());
    let set_said = said.setter();
    let import_link = move || {
        if let Some(text) = of_address() {
            set_said.set(add("the link", Backup::parse_link(&text)));
        }
    };
    let on_hash_change = import_link.clone();
    use_hash_change(move |_| on_hash_change());
    use_effect_with((), move |()| import_link());

    let buttons = buttons(record.as_ref(), &act);
    html! {
        <section class="progress" aria-label="Your progress">
            if let Err(error) = &record {
                <p role="alert" class="not-kept">{ progress::unreadable(error) }</p>
            }
            <details>
                <summary>{ "Export, import or reset your progress" }</summary>
                if let Ok(record) = &record {
                    <p class="about">{ format!("You have solved {}.", count(record.solved(), "exercise", "exercises")) }</p>
                }
                <p class="about">{ "Your work is saved only in this browser. The file has all of it: your progress, your homework drafts, and the source and earlier versions of every program, design and saga. The link has only your progress and answers." }</p>
                <p class="about">{ "A browser may delete this data by itself: Safari can do so after seven days without a visit. Save a file to keep a copy." }</p>
                { buttons }
            </details>
            <p ref={line} role="status" tabindex="-1" class={classes!("said", said.is_bad.then_some("said-badly"))}>
                { &said.words }
            </p>
            { said.elsewhere.clone().unwrap_or_default() }
            if let Some(link) = &said.link {
                <input type="text" class="link-field" readonly=true value={link.clone()} aria-label="Progress link" />
            }
        </section>
    }
}

fn buttons(record: Result<&Record, &RecordError>, act: &Callback<Said>) -> Html {
    let on = |does: fn() -> Said| act.reform(move |_: MouseEvent| does());
    let copy_link = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| copy(&act))
    };
    let open = {
        let act = act.clone();
        Callback::from(move |event: Event| {
            let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                import(&input, &act);
            }
        })
    };

    let readable = record.is_ok();
    html! {
        <div class="player-row">
            <button type="button" onclick={on(save)}>{ "Save as a file" }</button>
            <button type="button" disabled={!readable} onclick={copy_link}>{ "Copy as a link" }</button>
            <label class="file">
                <span>{ "Import a file" }</span>
                <input type="file" accept=".json,application/json" disabled={!readable} onchange={open} />
            </label>
            if readable {
                <button type="button" onclick={on(reset)}>{ "Reset" }</button>
            } else {
                <button type="button" onclick={on(start_over)}>{ "Delete saved progress and start over" }</button>
            }
            if progress::last_change().is_some() {
                <button type="button" onclick={on(undo)}>{ "Undo" }</button>
            }
        </div>
    }
}

fn save() -> Said {
    if files::download(BACKUP_FILE, "application/json", &files_menu::export()) {
        Said::well(format!("Saved as {BACKUP_FILE}."))
    } else {
        Said::badly("The browser could not save the file. Check that downloads are allowed.")
    }
}

fn copy(act: &Callback<Said>) {
    let Some(link) = link() else {
        return act.emit(Said::badly(
            "The link could not be created. Save your progress as a file instead.",
        ));
    };

    let act = act.clone();
    let shown = link.clone();
    let done = move |copied| {
        act.emit(if copied {
            Said::well(
                "Link copied. Open it in another browser to import your progress and answers.",
            )
        } else {
            let words = "The browser blocked clipboard access. Copy the link from the field below.";
            Said { link: Some(shown.clone()), ..Said::badly(words) }
        });
    };
    clipboard::copy(&link, Callback::from(done));
}

/// Returns a link to this page that contains the progress record.
fn link() -> Option<String> {
    let location = web_sys::window()?.location();
    let (origin, path) = (location.origin().ok()?, location.pathname().ok()?);
    let record = without_programs(&solutions::load_record().ok()?);
    let text = String::from(js_sys::encode_uri_component(&record.text()));
    Some(format!("{origin}{path}{PROGRESS}{text}"))
}

/// Takes the progress record from the URL, removing it so that a reload does not import it again.
fn of_address() -> Option<String> {
    let window = web_sys::window()?;
    let fragment = page::fragment();
    let text = fragment.strip_prefix(PROGRESS)?;
    let path = window.location().pathname().ok()?;

    // If this fails, the record stays in the URL. Importing it again changes nothing.
    let _ = window.history().ok()?.replace_state_with_url(&JsValue::NULL, "", Some(&path));
    let decoded = js_sys::decode_uri_component(text).map(String::from);
    Some(decoded.unwrap_or_else(|_| text.to_owned()))
}

fn import(input: &HtmlInputElement, act: &Callback<Said>) {
    let Some(file) = input.files().and_then(|files| files.get(0)) else { return };
    let (name, act) = (file.name(), act.clone());
    let done = move |read: Result<String, String>| {
        let (name, act) = (name.clone(), act.clone());
        spawn_local(async move {
            act.emit(match read {
                Ok(text) => add_file(&name, &text, &act).await,
                Err(why) => Said::badly(format!("Nothing was imported. {why}")),
            });
        });
    };
    files::read_exactly(file, MAX_MEGABYTES, Callback::from(done));

    // Clear the input, so that the same file can be selected again.
    input.set_value("");
}

/// Imports a file, unless it belongs on another page.
async fn add_file(name: &str, text: &str, act: &Callback<Said>) -> Said {
    let kind = Kind::of(name, text);
    let mut backup = Backup::parse(text)
        .or_else(|_| Backup::parse(&clean(text, Kind::Progress, |it| Backup::parse(it).is_ok())));
    if let Ok(backup) = &mut backup {
        backup.starters = starters::download(backup.locations()).await;
    }

    let is_progress = kind == Kind::Progress || backup.is_ok();
    match Destination::of(kind) {
        Some(destination) if !is_progress => Said {
            elsewhere: Some(elsewhere::button(destination, name, text, act.reform(Said::badly))),
            ..Said::badly(format!("Nothing was imported, because {name} is {kind}."))
        },
        _ => add(name, backup),
    }
}

/// Merges a backup into the saved work, or changes nothing. `from` names its origin.
fn add(from: &str, backup: Result<Backup, Refusal>) -> Said {
    let refused = |why: &str| Said::badly(format!("Nothing was imported from {from}: {why}."));
    let Ok(before) = solutions::load_record() else {
        return refused("the progress that is saved in this browser cannot be read");
    };
    let merged = match backup.and_then(|it| it.merge(&Browser.values(), Browser.now())) {
        Ok(merged) => merged,
        Err(error) => return refused(&error.to_string()),
    };

    let skipped = skipped(&merged) + &left_out(&merged);
    if merged.entries.is_empty() {
        return Said::well(if skipped.is_empty() {
            format!("Nothing was imported, because {from} has nothing new.")
        } else {
            format!("Nothing was imported from {from}.{skipped}")
        });
    }
    if !Browser.write_all(&merged.entries) {
        return refused(
            "browser storage is full or unavailable. To make room, delete earlier versions under Files in the Lab",
        );
    }
    progress::announce_change();

    let after = solutions::load_record().unwrap_or_else(|_| before.clone());
    let words = format!(
        "{}{}{}{skipped}",
        imported_progress(from, &before, &after),
        imported_marks(&before, &after),
        imported_work(&merged),
    );
    let Some(undo) = undo_of(&merged) else {
        // Undo would seem to revert this import, and revert an earlier change instead.
        progress::remember_change(None);
        return Said::well(words);
    };
    offer_undo(before, after, &words, undo)
}

/// Says what undo reverts of an import. Returns `None` if the import has left the progress alone.
fn undo_of(merged: &Merged) -> Option<&'static str> {
    let has_progress = merged.entries.iter().any(|(key, _)| key == keys::PROGRESS.name());
    has_progress.then_some(if merged.entries.len() == 1 {
        CAN_UNDO
    } else {
        "Undo reverts only your progress and your Python and JavaScript programs."
    })
}

/// Counts the exercises and questions that an import has added.
fn imported_progress(from: &str, before: &Record, after: &Record) -> String {
    let added = [
        (after.solved() - before.solved(), "solved exercise", "solved exercises"),
        (after.cards().len() - before.cards().len(), "interview question", "interview questions"),
    ];
    let added = added.into_iter().filter(|(number, ..)| *number > 0);
    let added: Vec<String> = added.map(|(number, one, many)| count(number, one, many)).collect();
    if added.is_empty() {
        format!("Merged {from} with your work.")
    } else {
        format!("Imported {} from {from}.", added.join(" and "))
    }
}

/// Names what an import has left out. The text is empty if there is nothing.
fn skipped(merged: &Merged) -> String {
    let Some(first) = merged.skipped.first() else { return String::new() };
    let all = count(merged.skipped.len(), "item", "items");
    format!(
        " Skipped {all}, such as {first}: the data is unknown or unreadable, in the file or in this browser."
    )
}

/// Counts the recent runs for which their list had no place. The text is empty if there are none.
fn left_out(merged: &Merged) -> String {
    if merged.left_out == 0 {
        return String::new();
    }
    let all = count(merged.left_out, "recent run", "recent runs");
    format!(" Left out {all}: this browser has its own, or its list is full.")
}

/// Counts the challenges whose mark an import added or changed. The text is empty if there are
/// none.
fn imported_marks(before: &Record, after: &Record) -> String {
    match after.marks().filter(|(id, mark)| before.mark(id) != Some(*mark)).count() {
        0 => String::new(),
        changed => format!(" Imported {} from Play.", count(changed, "challenge", "challenges")),
    }
}

/// Describes the work besides the progress that an import added or changed.
fn imported_work(merged: &Merged) -> String {
    let mut words = Vec::new();
    if merged.documents > 0 {
        words.push(format!(" Imported {}.", count(merged.documents, "document", "documents")));
    }
    if merged.conflicts > 0 {
        words.push(
            " Where you had a different text, one is in the editor and the other is under Files."
                .into(),
        );
    }
    words.extend(merged.others.iter().map(|content| {
        match content {
            Content::Place => " Imported your place in the course.",
            Content::Draft => " Imported a homework draft.",
            Content::Drafts => {
                " Imported homework, which is under “Switch to another draft” in the task builder."
            }
            Content::Attempts => " Imported your answers to homework.",
            Content::OtherAttempts => {
                " Some imported answers are under “Switch to another answer” on the pages of their tasks."
            }
            Content::Runs => " Imported recent runs.",
            Content::Progress | Content::Document | Content::Preference => "",
        }
        .into()
    }));
    words.concat()
}

/// Resets the progress and the programs of tasks. The user's own protocols are no part of the course.
fn reset() -> Said {
    let before = match solutions::load_record() {
        Ok(before) => before,
        Err(error) => return Said::badly(progress::unreadable(&error)),
    };
    let mut own = before.solutions().clone();
    own.retain(|name, _| Slot::parse(name).is_none_or(|slot| slot.task.is_none()));
    let programs = before.solutions().len() - own.len();
    let after = Record::default().with_solutions(own);

    if after == before {
        return Said::well("There is nothing to reset.");
    }
    if !may_delete(programs) {
        return Said::well("Nothing was reset.");
    }
    if let Err(why) = solutions::save_record(&after) {
        return Said::badly(why);
    }
    let words = match programs {
        0 => "Your progress and answers have been reset.",
        _ => "Your progress, answers and the programs of tasks have been reset.",
    };
    offer_undo(before, after, words, CAN_UNDO)
}

/// Asks before programs are deleted, because storage may have no room for the data that undo needs.
fn may_delete(programs: usize) -> bool {
    programs == 0
        || page::confirm(&format!(
            "Reset your progress and delete {}? To keep a copy, cancel and choose “Save as a file” first.",
            count(programs, "saved program", "saved programs")
        ))
}

/// Saves a change for undo, and reports it. `undo` says what undo does.
fn offer_undo(before: Record, after: Record, words: &str, undo: &str) -> Said {
    if !progress::remember_change(Some(&Change::new(before, after).compacted())) {
        return Said::badly(format!("{words} Browser storage is full, so you cannot undo this."));
    }
    Said::well(format!("{words} {undo}"))
}

fn undo() -> Said {
    let Some(change) = progress::last_change() else {
        return Said::well("There is nothing to undo.");
    };
    let (earlier, now) =
        match solutions::load_record().and_then(|now| Ok((change.undone(&now)?, now))) {
            Ok(records) => records,
            Err(error) => return Said::badly(format!("Nothing was changed: {error}.")),
        };

    // Storage may not have room for both the change and the programs that it restores.
    progress::remember_change(None);
    let Err(why) = solutions::save_record(&earlier) else {
        return Said::well(
            "Your earlier progress has been restored. Anything you solved since then still counts.",
        );
    };

    // If the partly restored record leaves no room to save the change, roll the restore back.
    let is_kept = progress::remember_change(Some(&change)) || {
        let _ = solutions::save_record(&now);
        progress::remember_change(Some(&change))
    };
    Said::badly(if is_kept { format!("{why} You can try Undo again.") } else { why })
}

fn start_over() -> Said {
    progress::forget();
    Said::well("Your progress has been deleted.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_import_without_progress_counts_no_exercises_and_offers_no_undo() {
        let report = |solved: &str, work: &str| {
            let file = format!(r#"{{"version":1,"solved":[{solved}],"work":{{{work}}}}}"#);
            let merged = Backup::parse(&file).unwrap().merge(&[].into(), 0.0).unwrap();
            let after = Record::parse(&format!(r#"{{"version":1,"solved":[{solved}]}}"#)).unwrap();
            (imported_progress("a.json", &Record::default(), &after), undo_of(&merged))
        };
        assert_eq!(
            report("", r#""coordinator-design":"mine""#),
            ("Merged a.json with your work.".into(), None)
        );
        assert_eq!(
            report(r#""tasks/saga#break-1""#, ""),
            ("Imported 1 solved exercise from a.json.".into(), Some(CAN_UNDO))
        );
    }
}
