//! The controls that export, import and reset the saved progress, with undo.

use coordinator_input::{Kind, clean};
use coordinator_learn::{
    course::without_programs,
    progress::{Change, Record, RecordError},
    solution::Slot,
};
use coordinator_worker::input::Destination;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Event, HtmlInputElement};
use yew::prelude::*;

use crate::{
    hooks::{use_focus_rescued::use_focus_rescued, use_progress::use_progress},
    platform::{clipboard, files, page, progress, solutions},
    routes::learn::PROGRESS,
    run::model::labels::count,
    widgets::elsewhere,
};

/// The name of the exported file.
const FILE: &str = "coordinator-progress.json";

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
    {
        let act = act.clone();
        use_effect_with((), move |()| {
            if let Some(text) = of_address() {
                act.emit(add("the link", Record::parse_link(&text)));
            }
        });
    }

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
                <p class="about">{ "Your progress, answers and programs are saved only in this browser. The file includes your Python and JavaScript programs, whereas the link only records which of them passed." }</p>
                <p class="about">{ "A browser may delete this data by itself: Safari can do so after seven days without a visit. Save a file to keep a copy. The file omits your Lab stages and your own protocols, designs and sagas: save those from the Lab’s Files menu." }</p>
                { buttons }
            </details>
            <p ref={line} role="status" tabindex="-1" class={classes!("said", said.is_bad.then_some("said-badly"))}>
                { &said.words }
            </p>
            { said.elsewhere.clone() }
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
    let text = solutions::load_record().ok().map(|it| it.text()).or_else(progress::stored);
    let saved = text.is_some_and(|text| files::download(FILE, "application/json", &text));
    if saved {
        Said::well(format!("Saved as {FILE}."))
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
        act.emit(match read {
            Ok(text) => add_file(&name, &text, &act),
            Err(why) => Said::badly(format!("Nothing was imported. {why}")),
        });
    };
    files::read(file, Callback::from(done));

    // Clear the input, so that the same file can be selected again.
    input.set_value("");
}

/// Imports a file, unless it belongs on another page.
fn add_file(name: &str, text: &str, act: &Callback<Said>) -> Said {
    let kind = Kind::of(name, text);
    let record = Record::parse(&clean(text, Kind::Progress, |text| Record::parse(text).is_ok()));
    // A record with only answers has the keys of a saga's assumptions.
    let is_progress = kind == Kind::Progress || kind == Kind::Assumptions && record.is_ok();
    match Destination::of(kind) {
        Some(destination) if !is_progress => Said {
            elsewhere: Some(elsewhere::button(destination, name, text, act.reform(Said::badly))),
            ..Said::badly(format!("Nothing was imported, because {name} is {kind}."))
        },
        _ => add(name, record),
    }
}

/// Merges an imported record into the saved one. `from` names its origin.
fn add(from: &str, other: Result<Record, RecordError>) -> Said {
    let names = other.iter().flat_map(|other| other.solutions().keys());
    let skipped = match names.filter(|name| !Slot::exists(name)).count() {
        0 => String::new(),
        unknown => format!(
            " Skipped {} for an unknown task or language.",
            count(unknown, "program", "programs")
        ),
    };

    let added = other.and_then(|other| {
        let before = solutions::load_record()?;
        Ok((before.with_import(other)?, before))
    });
    match added {
        Err(error) => Said::badly(format!("Nothing was imported from {from}: {error}.")),
        Ok((after, before)) if after == before => Said::well(format!(
            "Nothing was imported, because {from} contains no new progress.{skipped}"
        )),
        Ok((after, before)) => {
            let solved =
                count(after.solved() - before.solved(), "solved exercise", "solved exercises");
            let questions = count(
                after.cards().len() - before.cards().len(),
                "interview question",
                "interview questions",
            );
            let words = format!("Imported {solved} and {questions} from {from}.");
            let words = words
                + &imported_marks(&before, &after)
                + &imported_programs(&before, &after)
                + &skipped;
            change(before, after, &words)
        }
    }
}

/// Counts the challenges whose mark an import added or changed. The text is empty if there are
/// none.
fn imported_marks(before: &Record, after: &Record) -> String {
    match after.marks().filter(|(id, mark)| before.mark(id) != Some(*mark)).count() {
        0 => String::new(),
        changed => format!(" Imported {} from Play.", count(changed, "challenge", "challenges")),
    }
}

/// Describes the programs that an import added or changed. The text is empty if there are none.
fn imported_programs(before: &Record, after: &Record) -> String {
    let (before, after) = (before.solutions(), after.solutions());
    let changed: Vec<_> = after.iter().filter(|(name, it)| before.get(*name) != Some(it)).collect();
    if changed.is_empty() {
        return String::new();
    }

    let merged = if changed.iter().any(|(name, _)| before.contains_key(*name)) {
        " Where you already had one, the newer version is in the editor and the other is under Files."
    } else {
        ""
    };
    format!(" Imported {}.{merged}", count(changed.len(), "program", "programs"))
}

fn reset() -> Said {
    match solutions::load_record() {
        Ok(before) if before.is_empty() => Said::well("There is nothing to reset."),
        Ok(before) if !may_delete(before.solutions().len()) => Said::well("Nothing was reset."),
        Ok(before) => {
            let words = if before.solutions().is_empty() {
                "Your progress and answers have been reset."
            } else {
                "Your progress, answers and programs have been reset."
            };
            change(before, Record::default(), words)
        }
        Err(error) => Said::badly(progress::unreadable(&error)),
    }
}

/// Asks before programs are deleted, because storage may have no room for the data that undo needs.
fn may_delete(programs: usize) -> bool {
    programs == 0
        || page::confirm(&format!(
            "Reset your progress and delete {}? To keep a copy, cancel and choose “Save as a file” first.",
            count(programs, "saved program", "saved programs")
        ))
}

fn change(before: Record, after: Record, words: &str) -> Said {
    if let Err(why) = solutions::save_record(&after) {
        return Said::badly(format!("{words} {why}"));
    }

    if !progress::remember_change(Some(&Change::new(before, after).compacted())) {
        return Said::badly(format!("{words} Browser storage is full, so you cannot undo this."));
    }
    Said::well(format!("{words} You can undo this."))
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
