//! The code editor for the Lab's language, designs, Python, JavaScript and saga definitions. A page
//! has at most one.

mod source;

use core::{cell::RefCell, ops::Range};
use std::rc::Rc;

use coordinator_explain::story::{SourceMark, SourceMarkKind};
use coordinator_lab::Diagnostic;
use gloo_timers::callback::Timeout;
use serde::Serialize;
use wasm_bindgen::closure::Closure;
use web_sys::Element;
use yew::prelude::*;

use crate::platform::code_editor::CodeEditor as Handle;
use source::{Offsets, Source};

thread_local! {
    /// The mounted editor, for the controls that are outside it.
    static MOUNTED: RefCell<Option<Handle>> = const { RefCell::new(None) };
}

/// A language that the editor supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Language {
    Lab,
    Design,
    Python,
    JavaScript,
    /// TypeScript, which includes JavaScript.
    TypeScript,
    /// YAML, which includes JSON.
    Yaml,
}

/// The sources from which the editor works out which code a task supplies. `Task` in
/// `web/editor/supplied.js`.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct TaskSources {
    pub(crate) starter: String,
    pub(crate) answer: String,
}

/// The properties of a [`CodeEditor`]. Lines count from 1.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CodeEditorProps {
    pub(crate) language: Language,
    /// The source. A text that is not the user's last edit replaces the content and clears the undo
    /// history.
    pub(crate) text: Rc<str>,
    #[prop_or_default]
    pub(crate) read_only: bool,
    /// The accessible name.
    pub(crate) label: AttrValue,
    /// The task that the text solves. A new text opens at the part to write, with the supplied code
    /// folded.
    #[prop_or_default]
    pub(crate) task: Option<Rc<TaskSources>>,
    /// The line that the run executed last.
    #[prop_or_default]
    pub(crate) acting: Option<u32>,
    /// The digest of that run.
    #[prop_or_default]
    pub(crate) run: u32,
    /// The annotations that explain the run.
    #[prop_or_default]
    pub(crate) marks: Vec<SourceMark>,
    /// The line of the run's cause, to which the editor scrolls.
    #[prop_or_default]
    pub(crate) cause: Option<u32>,
    /// The line that the learner is asked to edit.
    #[prop_or_default]
    pub(crate) to_edit: Option<u32>,
    /// The lines that a search annotated.
    #[prop_or_default]
    pub(crate) remarks: Vec<u32>,
    /// More annotations: a line, its class in the editor's theme, and the text that the class
    /// displays.
    #[prop_or_default]
    pub(crate) lines: Vec<(u32, &'static str, Option<String>)>,
    /// Whether a new `text` is a step that the user can undo, instead of clearing the undo history.
    #[prop_or_default]
    pub(crate) keeps_history: bool,
    /// The errors and warnings of a Lab source.
    #[prop_or_default]
    pub(crate) problems: Rc<[Diagnostic]>,
    /// The line and message of an error that has no column.
    #[prop_or_default]
    pub(crate) error: Option<(u32, AttrValue)>,
    /// Called with the source after every edit.
    pub(crate) on_change: Callback<String>,
}

/// Renders the code editor.
#[component]
pub(crate) fn CodeEditor(props: &CodeEditorProps) -> Html {
    let parent = use_node_ref();
    let has_failed = use_editor(&parent, &props.on_change);
    use_effect_with(Source::new(props), |source| {
        with_editor(|editor| editor.set_source(&source.to_json()));
    });

    let lines = [(props.acting, "acts"), (props.to_edit, "to-edit")];
    let lines = lines.into_iter().filter_map(|(line, class)| Some((line?, class)));
    let lines = lines.chain(props.remarks.iter().map(|&it| (it, "has-remark")));
    let marks = props.marks.iter().map(|mark| match mark.kind {
        SourceMarkKind::Crash => (mark.line, "crashed", Some(mark.text.clone())),
        SourceMarkKind::NeverRan => (mark.line, "never-ran", Some(mark.text.clone())),
        SourceMarkKind::Cause => (mark.line, "is-cause", None),
    });
    let lines = lines.map(|(line, class)| (line, class, None)).chain(marks);
    let lines: Vec<_> = lines.chain(props.lines.iter().cloned()).collect();

    use_effect_with((props.run, props.cause), |(_, cause)| {
        if let Some(line) = *cause {
            with_editor(|editor| editor.centre(line));
        }
    });
    use_effect_with(lines, |lines| {
        with_editor(|editor| editor.set_lines(&source::json(lines)));
    });

    // A new run does not scroll, so that an edit stays visible after it is checked.
    let last_run = use_mut_ref(|| props.run);
    use_effect_with((props.run, props.acting), move |&(run, acting)| {
        if last_run.replace(run) == run
            && let Some(line) = acting
        {
            with_editor(|editor| editor.follow(line));
        }
    });

    html! {
        <div class="editor" ref={parent}>
            if has_failed {
                <p class="told" role="alert">{ "Could not load the editor. Check your connection and reload the page." }</p>
            }
        </div>
    }
}

/// Mounts the editor in `parent`. Returns `true` if that failed.
#[hook]
fn use_editor(parent: &NodeRef, on_change: &Callback<String>) -> bool {
    let has_failed = use_state_eq(|| false);
    let latest = use_mut_ref(Callback::noop);
    latest.borrow_mut().clone_from(on_change);
    let set_failed = has_failed.setter();

    use_effect_with(parent.clone(), move |parent| {
        let on_change = Closure::new(move |text: String| {
            let callback = latest.borrow().clone();
            callback.emit(text);
        });
        let complete = Closure::new(|before: String, after: String| {
            source::json(&source::complete(&before, &after))
        });

        let parent = parent.cast::<Element>();
        let editor = parent.and_then(|parent| Handle::new(&parent, &on_change, &complete).ok());
        set_failed.set(editor.is_none());
        MOUNTED.set(editor.clone());

        move || {
            if let Some(editor) = editor {
                editor.destroy();
                // The next editor may already be mounted.
                MOUNTED.with_borrow_mut(|mounted| mounted.take_if(|it| **it == *editor));
            }
            drop((on_change, complete));
        }
    });

    *has_failed
}

fn with_editor<T>(action: impl FnOnce(&Handle) -> T) -> Option<T> {
    MOUNTED.with_borrow(Clone::clone).as_ref().map(action)
}

/// Replaces a byte range of `text`, the editor's content, as one step that the user can undo.
pub(crate) fn replace(text: &str, range: Range<usize>, with: &str) {
    let offsets = Offsets::new(text);
    with_editor(|editor| editor.replace(offsets.at(range.start), offsets.at(range.end), with));
}

/// Replaces the selection, as one step that the user can undo.
pub(crate) fn replace_selection(with: &str) {
    with_editor(|editor| editor.replace_selection(with));
}

/// Returns whether a paste would replace the whole text.
pub(crate) fn is_all_selected() -> bool {
    with_editor(Handle::is_all_selected) == Some(true)
}

/// Focuses the editor, selects a byte range of its content `text`, and scrolls to it.
pub(crate) fn select(text: &str, range: Range<usize>) {
    let offsets = Offsets::new(text);
    with_editor(|editor| editor.select(offsets.at(range.start), offsets.at(range.end)));
}

/// Focuses the editor, selects a line and scrolls to it.
pub(crate) fn show_line(line: u32) {
    with_editor(|editor| editor.select_line(line));
}

/// Calls [`show_line`] after the pending render, because a hidden editor cannot take the focus.
pub(crate) fn show_line_after_render(line: u32) {
    Timeout::new(0, move || show_line(line)).forget();
}

/// Centres a line and puts the caret at its end, without taking the focus. Returns `false` if the
/// editor is hidden.
pub(crate) fn reveal(line: u32) -> bool {
    with_editor(|editor| editor.reveal(line)) == Some(true)
}
