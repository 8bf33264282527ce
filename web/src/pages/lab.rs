//! The Lab, where users write, run and model-check their own protocols.
#![allow(clippy::similar_names, reason = "`stage` and `state` are both the usual terms")]

mod beside;
mod check;
pub(crate) mod choice;
mod controls;
mod guidance;
mod hooks;
pub(crate) mod model_run;
mod parsed;
mod problems;
pub(crate) mod requests;
mod stage_panel;
pub(crate) mod state;
pub(crate) mod state_diagram;
mod verdict;
mod writes;

use std::rc::Rc;

use coordinator_lab::TEMPLATES;
use coordinator_worker::input::Destination;
use coordinator_worker::messages::request;
use yew::prelude::*;

use crate::{
    editor::{
        code_editor::{self, CodeEditor, Language},
        dispatching, files_menu,
        frame::{self, Frame, Player, use_frame},
        intake::Intake,
        on,
        part::parts,
        run_view::{self, Maps, RunView},
        saved::Browser,
    },
    hooks::use_job::use_job,
    platform::page,
    routes::{
        self,
        lab::{CheckSetup, Opened},
    },
    widgets::parting,
};
use check::check;
use controls::{from_link, text_bar};
use hooks::{
    use_address, use_filtered_problems, use_found, use_line_to_edit, use_replay, use_stage,
};
use problems::problems;
use requests::Requests;
use stage_panel::StagePanel;
use state::{Action, Drawing, Part, State};
use writes::writes;

/// The handle of the view's state.
type Store = UseReducerHandle<State>;

/// Renders the view for programs in the Lab's language.
#[component]
pub(crate) fn LabLanguage() -> Html {
    let state: Store = use_reducer(|| {
        let opened = Action::Open(routes::lab::parse(&page::fragment()));
        Rc::unwrap_or_clone(Rc::new(State::load(&Browser)).reduce(opened))
    });
    let (send, player) = use_frame(&state, Some(&state.run));
    let checking = use_job::<request::Check>();
    let judging = use_job::<request::Judge>();
    let weighing = use_job::<request::Writes>();

    use_address(&state);
    use_stage(&state);
    use_replay(&state);

    let document = &state.document;
    let diagnostics = use_filtered_problems(&state);
    let to_edit = use_line_to_edit(&state);

    use_found(&state, checking.job.state.output().and_then(|it| it.report.link.clone()));
    use_found(&state, judging.job.state.output().and_then(|it| it.failure.as_ref()?.run.clone()));

    let requests = use_memo(
        (
            state.parsed.program.clone(),
            state.run.run.clone(),
            state.settings.clone(),
            state.origin.clone(),
            state.stage.clone(),
            checking.job.asked.clone(),
        ),
        |_| Requests::new(&state, checking.job.asked.as_ref()),
    );
    let remarks = requests.remarks(&checking.job, &judging.job, &weighing.job);

    let on_change = use_callback(state.dispatcher(), |text, state| {
        state.dispatch(Action::Type(text, js_sys::Date::now()));
    });
    let (marks, cause) =
        if state.is_followed() { run_view::source_marks(&state.run) } else { Default::default() };
    let acting = if run_view::follows_lines(&state.run) { state.acting_line() } else { None };
    let shared = state.clone();
    let link = move |()| shared.share();

    html! {
        <Frame style={parting::STYLE} title={state.run.run.name().to_owned()} layout="lab-parts"
            front={state.front.name()} player={player.clone()} {link} send={send.clone()} is_stale={!state.is_followed()}>
            { frame::notice(state.document.notice.as_deref(), None, &send) }
            { parts(state.front, &dispatching(&state, Action::Front)) }
            <section class="lab-editor" aria-label="Editor">
                { text_bar(&state, &send) }
                { intake(&state, &send) }
                { files_menu::trouble(&document.saved, &send) }
                if document.is_read_only() {
                    { from_link(&state) }
                } else if state.stage.is_none() && **document.text() == *TEMPLATES[0].source {
                    { welcome() }
                }
                <CodeEditor language={Language::Lab} label="Protocol" read_only={document.is_read_only()}
                    text={document.text().clone()} problems={diagnostics.clone()} {to_edit} {on_change}
                    keeps_history={state.is_replaced} {acting} {marks} {cause} run={state.run.run.digest}
                    remarks={remarks.iter().map(|remark| remark.line).collect::<Vec<_>>()} />
                { problems(&state, &diagnostics, &remarks) }
                { about() }
            </section>
            <section class="lab-check" aria-label="Check">
                if !document.is_read_only() && let Some(open) = state.stage.clone() {
                    <StagePanel state={state.clone()} {open} request={requests.stage.clone()} job={judging} />
                } else {
                    { check(&state, &requests, &checking) }
                }
                { writes(requests.writes.as_ref(), &weighing) }
            </section>
            { frame::run_pane("lab-run".into(), player.as_ref().map(|it| run(&state, it)), "") }
        </Frame>
    }
}

/// Renders the notices about input. A text that is dropped or handed over opens read-only, as that
/// of a link does.
fn intake(state: &Store, send: &Callback<frame::Command>) -> Html {
    let document = &state.document;
    let is_invalid = state.parsed.program.is_none() && !document.is_read_only();
    let on_open =
        dispatching(state, |(_, text)| Action::Open(Opened::Text(text, CheckSetup::default())));
    html! {
        <Intake home={Some(Destination::Lab)} invalid={is_invalid.then(|| document.text().clone())} {on_open} {send} />
    }
}

/// Renders the run, with the drawings that only the Lab's language has.
fn run(state: &Store, player: &Player) -> Html {
    let other = match &state.drawing {
        Drawing::Messages => None,
        Drawing::States => Some(html! {
            <section class="diagram-zone" aria-label="State diagrams">
                { state_diagram::view(&player.at, on_line(state).as_ref()) }
            </section>
        }),
        Drawing::WithModel(both) => Some(
            html! { <>{ beside::own(state, both, &player.dispatch) }{ beside::model(state) }</> },
        ),
    };

    let has_model = matches!(state.drawing, Drawing::WithModel(_));
    let mut more = vec![(
        "States".into(),
        state.drawing == Drawing::States,
        on(state, Action::Draw(Drawing::States)),
    )];
    more.extend(
        beside::control_name(state).map(|name| (name, has_model, on(state, Action::DrawModel))),
    );

    html! {
        <>
            if state.parsed.program.is_none() {
                <p class="told">{ earlier(state) }</p>
            }
            <RunView player={player.clone()} maps={Maps::Worker} on_line={on_line(state)} {more} {other}
                on_return={on(state, Action::Draw(Drawing::Messages))} />
        </>
    }
}

/// Renders the introduction for users who have not written anything yet.
fn welcome() -> Html {
    html! {
        <p class="welcome">
            { "This is two-phase commit in the Lab language. Edit it, or " }
            <a href={routes::lab::choice()}>{ "choose something else to write" }</a>{ "." }
        </p>
    }
}

/// Links to the documentation of the language.
fn about() -> Html {
    html! {
        <p class="about"
            title="Programs are sandboxed: they have no unbounded loops and no access to the clock, network or files.">
            <a href={routes::learn::page("reference", "first-protocol")}>{ "Tutorial" }</a>{ " · " }
            <a href={routes::learn::page("reference", "lab")}>{ "Language reference" }</a>{ " · " }
            <a href={routes::lab::choice()}>{ "Write something else" }</a>
        </p>
    }
}

/// Returns a callback that jumps to a source line, if the run matches the current source.
fn on_line(state: &Store) -> Option<Callback<u32>> {
    let dispatch = state.dispatcher();
    state.is_followed().then(|| {
        Callback::from(move |line: u32| {
            dispatch.dispatch(Action::Front(Part::Editor));
            code_editor::show_line_after_render(line);
        })
    })
}

/// Describes the program that runs while the source has errors.
fn earlier(state: &State) -> String {
    let program = state.run.run.scenario().program.as_ref();
    let name = program.map_or("", |program| program.name());
    format!("The source has errors. This run uses the last valid version of “{name}”.")
}
