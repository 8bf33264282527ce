//! The controls that export and import all saved work, and reset the progress, with undo.

use coordinator_input::Kind;
use coordinator_learn::{
    course::without_programs,
    progress::{Record, RecordError},
    solution::Slot,
};
use coordinator_worker::input::Destination;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::{Event, HtmlInputElement};
use yew::prelude::*;

use crate::{
    editor::{
        files_menu::{self, BACKUP_FILE},
        saved::{
            Browser, Storage as _,
            backup::{Backup, Undo},
        },
        transfer::{self, Report},
    },
    hooks::{
        use_focus_rescued::use_focus_rescued, use_hash_change::use_hash_change,
        use_progress::use_progress,
    },
    platform::{clipboard, files, page, progress, solutions},
    routes::learn::PROGRESS,
    run::model::labels::count,
    widgets::elsewhere,
};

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

impl From<Report> for Said {
    fn from(Report { words, is_bad, .. }: Report) -> Self {
        Self { words, is_bad, ..Self::default() }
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
            set_said.set(
                transfer::import(&Browser, "the link", Backup::parse_link(&text))
                    .announced()
                    .into(),
            );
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
            if Undo::load(&Browser).is_some() {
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
    files::read_exactly(file, transfer::MAX_MEGABYTES, Callback::from(done));

    // Clear the input, so that the same file can be selected again.
    input.set_value("");
}

/// Imports a file, unless it belongs on another page.
async fn add_file(name: &str, text: &str, act: &Callback<Said>) -> Said {
    let (kind, backup) = (Kind::of(name, text), transfer::parse(text).await);
    let is_progress = kind == Kind::Progress || backup.is_ok();
    match Destination::of(kind) {
        Some(destination) if !is_progress => Said {
            elsewhere: Some(elsewhere::button(destination, name, text, act.reform(Said::badly))),
            ..Said::badly(format!("Nothing was imported, because {name} is {kind}."))
        },
        _ => transfer::import(&Browser, name, backup).announced().into(),
    }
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
    let values = Browser.values();
    if let Err(why) = solutions::save_record(&after) {
        return Said::badly(why);
    }
    let words = match programs {
        0 => "Your progress and answers have been reset.",
        _ => "Your progress, answers and the programs of tasks have been reset.",
    };
    transfer::offer_undo(&Browser, &values, words).into()
}

/// Asks before programs are deleted, because storage may have no room for the data that undo needs.
fn may_delete(programs: usize) -> bool {
    programs == 0
        || page::confirm(&format!(
            "Reset your progress and delete {}? To keep a copy, cancel and choose “Save as a file” first.",
            count(programs, "saved program", "saved programs")
        ))
}

fn undo() -> Said {
    transfer::undo(&Browser).announced().into()
}

fn start_over() -> Said {
    progress::forget();
    Said::well("Your progress has been deleted.")
}
