//! The Lab's view for Python and JavaScript programs, their tasks and their recordings.

mod broken_rule;
mod check;
mod checklist;
mod comparison;
mod folds;
mod grading;
mod inspector;
mod jobs;
mod material;
mod reference;
mod requests;
mod rules_tab;
mod run_pane;
mod state;
mod task_page;
mod task_result;
mod task_sources;
mod toolbar;

use std::rc::Rc;

use coordinator_engine::simulate::Variables;
use coordinator_learn::solution::{Language, Slot};
use coordinator_worker::input::Destination;
use yew::prelude::*;

use crate::{
    editor::{
        code_editor::{self, CodeEditor, TaskSources},
        dispatching,
        frame::{self, Command, Frame, use_frame},
        intake::Intake,
        on,
        part::{Part, parts},
        python, run_view,
        saved::Browser,
    },
    hooks::{
        use_pasted_link::{follow, use_pasted_link},
        use_worker::use_worker,
    },
    platform::runner::Error,
    routes::{lab::CheckSetup, program::Shared},
};
use jobs::use_jobs;
use run_pane::RunPane;
use state::{Action, State};
use task_sources::Earlier;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str =
    concat!(include_str!("programs/programs.css"), include_str!("programs/task.css"));

/// The program or recording to open.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Content {
    /// A saved program.
    Saved(Slot),
    /// A program from a link, whose code never runs.
    Shared(Shared, CheckSetup),
    /// A program from a link, which replaces the user's program in this language.
    Copy(Language, Shared, CheckSetup),
}

/// The properties of [`Programs`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ProgramsProps {
    /// Read only when the view is mounted.
    pub(crate) content: Content,
    /// Opens an editable copy of a program from a link.
    pub(crate) on_copy: Callback<(Language, Shared, CheckSetup)>,
}

/// The handle of the view's state.
type Store = UseReducerHandle<State>;

/// Renders the view.
#[component]
pub(crate) fn Programs(props: &ProgramsProps) -> Html {
    let state: Store = use_reducer(|| State::new(&Browser, &props.content));
    let (send, player) = use_frame(&state, state.played.as_ref().map(|it| &it.state));
    let worker = use_worker();
    let jobs = use_jobs(&state);
    material::use_material(&state);

    let set_python = dispatching(&state, Action::Python);
    let language = state.slot().map(|slot| slot.language);
    let main_button = ".run-button:enabled, .task-head .primary:enabled";
    python::use_engine(language, state.owner(), &state.python, set_python.clone(), main_button);
    use_pasted_link(follow);

    let on_change =
        use_callback(state.dispatcher(), |text, state| state.dispatch(Action::Type(text)));
    let error = use_memo(
        (state.error.clone(), state.played.as_ref().map(|it| it.state.run.clone()), state.source()),
        |_| state.current_error(),
    );

    let task = use_memo((state.task().is_some(), language), |_| task_sources(&state));
    let earlier = use_memo(state.task().is_some(), |_| Earlier::load(&state));
    let earlier = (*earlier).as_ref();
    let menu = toolbar::menu(&state, task_sources::entries(&state, earlier), &worker, &send);

    let variables = use_memo(player.as_ref().map(|it| it.at.run.clone()), |run| {
        run.as_ref().map(|it| Variables::of(&it.trace))
    });
    let at = player.as_ref().map(|it| &*it.at);
    let variables = at.zip((*variables).as_ref());
    let variables = variables.map(|(at, all)| inspector::variables(&state, at, all));

    let notices = html! {
        <div class="lab-notices">
            { frame::notice(state.document.notice.as_deref(), None, &send) }
            { intake(&state, error.is_some(), &send) }
            { python::download(&state.python, set_python) }
        </div>
    };
    let banner = toolbar::banner(&state, &props.on_copy, &send);
    let editor = editor(&state, (*error).as_ref(), (*task).clone(), on_change);
    let layout = if state.is_task() { "task-parts" } else { "lab-parts" };
    let shared = state.clone();

    html! {
        <Frame view="programs" style={STYLE} title={state.title()} front={state.front.name()} player={player.clone()}
            has_own_playback={state.is_task()} layout={classes!(layout)} link={move |()| shared.share()} send={send.clone()}
            is_stale={state.current_run().is_none()}>
            if state.is_task() {
                { task_page::header(&state, &jobs, menu) }
                { notices }
                <section class="lab-editor" aria-label="Editor" onclick={on(&state, Action::Front(Part::Editor))}>
                    { earlier.map(|earlier| task_sources::welcome(&state, earlier)) }
                    { banner }
                    { editor }
                </section>
                { task_page::pane(&state, &jobs, player.as_ref(), variables.unwrap_or_default()) }
            } else {
                { notices }
                { parts(state.front, &dispatching(&state, Action::Front)) }
                <section class="lab-editor" aria-label="Editor">
                    { toolbar::text_bar(&state, &jobs, menu) }
                    { banner }
                    { editor }
                    { variables }
                    { state.slot().map(|slot| reference::about(slot.language)) }
                </section>
                <section class="lab-check" aria-label="Check">
                    { if state.slot().is_some() { check::check(&state, &jobs) } else { check::refusal(&state) } }
                </section>
                <RunPane state={state.clone()} player={player.clone()} jobs={jobs.clone()} />
            }
        </Frame>
    }
}

/// Renders the source with its marks, followed by the program's error and output.
fn editor(
    state: &State,
    error: Option<&Error>,
    task: Option<Rc<TaskSources>>,
    on_change: Callback<String>,
) -> Html {
    let run = if state.follows_run() { state.current_run().map(|it| &*it.state) } else { None };
    let (mut marks, cause) = run.map_or_default(run_view::source_marks);
    marks.retain(|mark| !state.hides_cause() || Some(mark.line) == state.failing_line());

    let failing = state.failing_line_on_screen();
    let lines: Vec<_> = failing.map(|line| (line, "is-cause", None)).into_iter().collect();
    // The editor scrolls for a run that the user has opened, but not for a check.
    let cause = failing.or(cause).filter(|_| state.follows_run());
    let follows_lines = run.is_some_and(run_view::follows_lines) && !state.is_at_failure();
    let acting = if follows_lines { state.acting_line() } else { None };
    let digest = state.played.as_ref().map_or(0, |played| played.state.run.digest);

    html! {
        <>
            if !state.is_loading_task() && let Some(text) = state.source() {
                <CodeEditor key={state.shows_answer.to_string()} language={highlighting(state)} {text}
                    read_only={state.is_read_only()} label="Program" {acting} {marks} {lines} {cause}
                    run={digest} error={underlined(state, error)} {task} {on_change} />
            } else {
                <p class="placeholder">{ without_source(state) }</p>
            }
            { inspector::error(state, error) }
            { inspector::output(&state.output) }
        </>
    }
}

/// Renders the notices about input, and opens the files that belong here.
fn intake(state: &Store, has_error: bool, send: &Callback<Command>) -> Html {
    let slot = state.slot();
    let home = slot.map(|slot| Destination::of_program(slot.language));
    let invalid = if has_error && !state.is_read_only() { state.source() } else { None };
    let on_open = dispatching(state, move |(name, text): (String, String)| {
        toolbar::opened(slot, &name, &text)
    });
    let on_paste_over = dispatching(state, |()| Action::PasteOver);
    html! { <Intake {home} {invalid} {on_open} {on_paste_over} {send} /> }
}

/// Returns the line to underline, and its message. A broken rule takes precedence over an exception
/// in its own run, which may be raised in supplied code.
fn underlined(state: &State, error: Option<&Error>) -> Option<(u32, AttrValue)> {
    let rule = broken_rule::mark(state);
    let error = error.and_then(|error| Some((error.line?, error.message.clone().into())));
    if state.failing_line_on_screen().is_some() { rule.or(error) } else { error.or(rule) }
}

fn task_sources(state: &State) -> Option<Rc<TaskSources>> {
    let (task, language) = state.task().zip(state.language())?;
    let starter = task.starter.get(language).into();
    let answer = task.answer.get(language).into();
    Some(Rc::new(TaskSources { starter, answer }))
}

/// Recordings may be in any language. JavaScript's highlighting suits most of them.
fn highlighting(state: &State) -> code_editor::Language {
    match state.language() {
        Some(Language::Python) => code_editor::Language::Python,
        Some(Language::JavaScript) | None => code_editor::Language::JavaScript,
    }
}

fn without_source(state: &State) -> String {
    match (&state.material, state.slot()) {
        (_, None) => "This recording does not include the program’s source.".into(),
        (Some(Err(why)), _) => why.clone(),
        _ => "Loading…".into(),
    }
}
