//! The Lab's view of a service design: its source, its verdict and a run.

mod check;
mod hints;
mod state;
mod toolbar;
mod verdict;

use coordinator_explain::{
    design::Counterexample,
    story::{SourceMark, SourceMarkKind},
};
use coordinator_learn::solution::MAX_SOURCE;
use coordinator_worker::{input::Destination, messages::request};
use yew::prelude::*;

use crate::{
    editor::{
        code_editor::{self, CodeEditor, Language},
        dispatching, files_menu,
        frame::{self, Command, Frame, Player, use_frame},
        intake::Intake,
        on,
        part::{Part, parts},
        problems,
        run_view::{self, Maps, RunView},
        saved::Browser,
    },
    hooks::{
        use_job::{REST_MS, use_latest_job},
        use_pasted_link::{follow, use_pasted_link},
    },
    platform::media::reduced_motion,
    routes::design::Content,
    widgets::design_guide::DesignGuide,
};
use check::Check;
use state::{Action, State};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("designs/designs.css");
/// The time after which a search shows its progress and Stop.
const LONG_MS: u32 = 500;

/// The handle of the view's state.
type Store = UseReducerHandle<State>;

#[derive(PartialEq, Properties)]
pub(crate) struct DesignsProps {
    pub(crate) content: Content,
}

/// Renders the view. Other content needs a new instance.
#[component]
pub(crate) fn Designs(props: &DesignsProps) -> Html {
    let state: Store = use_reducer(|| State::open(&Browser, &props.content, !reduced_motion()));
    let (send, player) = use_frame(&state, state.run.as_ref());
    use_pasted_link(follow);
    use_check(&state);

    let on_line = use_callback(state.dispatcher(), |line, state| {
        state.dispatch(Action::Front(Part::Editor));
        code_editor::show_line_after_render(line);
    });

    let shared = state.clone();
    let is_stale = state.current_run().is_none();
    let class = classes!("lab-run", is_stale.then_some("is-stale"));
    let guide = html! { <DesignGuide run={state.run.as_ref().map(|it| it.run.clone())} /> };
    html! {
        <Frame view={frame::DESIGN_VIEW} style={STYLE} title={state.title()} layout="lab-parts" front={state.front.name()}
            player={player.clone()} link={move |()| shared.share()} send={send.clone()} {is_stale} guide={Some(guide)}>
            { frame::notice(state.document.notice.as_deref(), None, &send) }
            <div class="design-head">
                { toolbar::view(&state, &send) }
                { intake(&state, &send) }
                { files_menu::trouble(&state.document.saved, &send) }
            </div>
            { parts(state.front, &dispatching(&state, Action::Front)) }
            { editor(&state) }
            <div class="design-results">
                { verdict::view(&state, &on_line) }
                { verdict::brief(&state) }
                { frame::run_pane(class, player.map(|it| run(&state, it, on_line)), "A run of the design appears here.") }
            </div>
        </Frame>
    }
}

/// Renders the notices about input, and opens the files that belong here.
fn intake(state: &Store, send: &Callback<Command>) -> Html {
    let is_invalid = matches!(state.check, Check::Invalid(_)) && !state.document.is_read_only();
    let is_linked = state.document.is_read_only();
    let on_open = dispatching(state, move |(_, text): (String, String)| {
        let why = if is_linked {
            "A design from a link is open. Choose “My design” under Patterns, and then open the file."
        } else if text.len() > MAX_SOURCE {
            "That file is too large to be a design, so it was not opened."
        } else {
            return Action::Replace(text.into());
        };
        Command::say(why.into()).into()
    });
    html! {
        <Intake home={Some(Destination::Design)} invalid={is_invalid.then(|| state.document.text().clone())} {on_open} {send} />
    }
}

/// Searches each valid source in a worker of its own, which Stop or the next edit ends.
#[hook]
fn use_check(state: &Store) {
    let pending = state.check.is_pending().then(|| state.document.revision());
    let rest = if state.is_edited { REST_MS } else { 0 };

    let now = state.clone();
    use_latest_job(pending, rest, move |job| {
        let Some(revision) = pending else { return };
        let request = request::Design { source: now.document.text().to_string() };
        job.start(request, move |reply| now.dispatch(Action::Heard(revision, Box::new(reply))));
    });
    let dispatcher = state.dispatcher();
    use_latest_job(pending, rest + LONG_MS, move |_| {
        if let Some(revision) = pending {
            dispatcher.dispatch(Action::Lasts(revision));
        }
    });
}

fn editor(state: &Store) -> Html {
    let run = if state.has_same_lines() { state.current_run() } else { None };
    let read_only = state.document.is_read_only();
    let (lines, cause) = match state.counterexample() {
        Some(shown) if !state.has_other_run() => {
            // Playback scrolls the editor, which returns to the cause afterwards.
            let cause = if state.is_midway() { None } else { shown.marks.first() };
            (marked_lines(shown), cause.map(|mark| mark.line))
        }
        _ => {
            let (marks, cause) = run.map_or_default(run_view::source_marks);
            (marks.into_iter().flat_map(marked_line).collect(), cause)
        }
    };
    let cause = if state.is_edited { None } else { cause };

    let acting = run.filter(|it| it.cursor < it.run.end() && run_view::follows_lines(it));
    let acting = acting.and_then(|it| it.run.trace.steps[it.cursor.checked_sub(1)? as usize].line);

    let (problems, error) = match &state.check {
        Check::Invalid(errors) => (errors.clone(), None),
        Check::Halted(line, message) => {
            ([].into(), Some((*line, AttrValue::from(message.clone()))))
        }
        _ => ([].into(), None),
    };

    let remarks = state.report().into_iter().flat_map(|it| it.doubts.iter().chain(&it.notes));
    let caveats = state.report().into_iter().flat_map(|report| &report.caveats);
    let remarks: Vec<_> =
        remarks.filter_map(|remark| remark.line).chain(caveats.map(|caveat| caveat.line)).collect();

    html! {
        <section class="lab-editor" aria-label="Editor">
            <CodeEditor language={Language::Design} label="Design" text={state.document.text().clone()} {read_only} keeps_history=true
                problems={problems.clone()} {error} {lines}
                {cause} {acting} run={state.current_run().map_or(0, |run| run.run.digest)}
                {remarks} on_change={dispatching(state, Action::Type)} />
            if !problems.is_empty() {
                <div class="problems">
                    <ol>{ for problems.iter().enumerate().map(|it| problems::item(state.document.text(), read_only, it)) }</ol>
                </div>
            }
            { toolbar::footer(state) }
        </section>
    }
}

/// Returns the editor's annotations for the cause. Marks that start at one line share its banner.
fn marked_lines(found: &Counterexample) -> Vec<(u32, &'static str, Option<String>)> {
    let mut lines = Vec::new();
    for mark in &found.marks {
        let here = found.marks.iter().filter(|it| it.line == mark.line && it.kind != "rule");
        let words = here.map(|it| &*it.text).collect::<Vec<_>>().join(" ");
        lines.extend((mark.line..=mark.last_line).map(|line| (line, "is-cause", None)));
        lines.extend((!words.is_empty()).then_some((mark.line, "banner", Some(words))));
    }
    lines
}

/// Returns the annotations for a mark of a changed run. A design crashes before the marked line,
/// not after it.
fn marked_line(mark: SourceMark) -> impl Iterator<Item = (u32, &'static str, Option<String>)> {
    let banner =
        (mark.kind == SourceMarkKind::Crash).then_some((mark.line, "banner", Some(mark.text)));
    banner.into_iter().chain([(mark.line, "is-cause", None)])
}

fn run(state: &Store, player: Player, on_line: Callback<u32>) -> Html {
    let is_other = state.has_other_run();
    let is_weakened = state.weakened().is_some();
    let on_line = state.has_same_lines().then_some(on_line);
    html! {
        <RunView {player} maps={Maps::Worker} {on_line} is_explained={!is_other}>
            <p class="design-run">
                if state.current_run().is_none() {
                    { "A run of an earlier version" }
                } else if is_other {
                    <b>{ if is_weakened { "A changed run of the weakened design. " } else { "A changed run. " } }</b>
                    <button type="button" class="plain" onclick={on(state, Action::Select(state.subject))}>
                        { "Back to the verdict’s run" }
                    </button>
                } else if is_weakened {
                    <span class="tag doubt">{ "A run of the weakened design" }</span>{ " Your text is unchanged." }
                } else if state.subject.is_some() {
                    { "The run that breaks the rule" }
                } else if state.report().is_some() {
                    { "A run without faults" }
                }
            </p>
        </RunView>
    }
}
