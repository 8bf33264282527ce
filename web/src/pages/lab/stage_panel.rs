//! The panel of the open stage: instructions, requirements, results and hints.

use std::rc::Rc;

use coordinator_engine::analysis::verdict::Verdict;
use coordinator_learn::{
    blocks::Hint,
    course::{Lesson, stage_exercise},
    stage::Stage,
};
use coordinator_worker::messages::{Judged, request};
use yew::prelude::*;

use super::{
    Store,
    check::{show, unanswered},
    controls::replace,
    state::{Action, OpenStage, State},
};
use crate::{
    editor::{
        check_form::{grade_progress, on_submit, start_button},
        completion::{Completion, lesson_link, onward},
        dispatching, on,
        task::use_hints,
        verdict::answer,
        versions::summary,
    },
    hooks::use_job::JobHandle,
    hooks::use_progress::use_progress_changes,
    platform::{focus, progress},
    routes,
    run::model::job::JobState,
    widgets::{
        controls::icon::{Icon, IconButton, icon},
        rich_text::rich,
    },
};

/// The properties of a [`StagePanel`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct StagePanelProps {
    pub(super) state: Store,
    pub(super) open: OpenStage,
    /// The request that checks the program against the stage.
    pub(super) request: Option<request::Judge>,
    pub(super) job: JobHandle<request::Judge>,
}

/// Renders the open stage.
#[component]
pub(super) fn StagePanel(props: &StagePanelProps) -> Html {
    let StagePanelProps { state, open, request, job } = props;
    let judged = job.job.answer(request.as_ref());

    let passes = judged.is_some_and(|judged| judged.failure.is_none());
    let dispatcher = state.dispatcher();
    use_effect_with((open.name.clone(), passes), move |(name, passes)| {
        if *passes {
            dispatcher.dispatch(Action::Pass);
            progress::note(&stage_exercise(name));
            // The panel scrolls, and the links onward may be below its visible part.
            focus::show_first(".lab-check .verdict");
        }
    });

    // The result for the previous stage does not apply to this one.
    let previous = job.clone();
    use_effect_with(open.name.clone(), move |_| previous.forget());

    use_progress_changes();
    let failure = judged.and_then(|judged| judged.failure.as_ref());
    let (count, reveal) = use_hints(failure.map(|it| (it.because.clone(), it.crashed.clone())));

    let Some(stage) = &open.stage else {
        return html! { <p role="status">{ "Loading the stage…" }</p> };
    };
    let fitting = stage.hints.iter().filter(|hint| failure.is_some_and(|it| it.fits(hint)));
    let hints: Vec<&str> = fitting.flat_map(Hint::rungs).collect();
    let mut words = unanswered(state, request.as_ref(), job, &[]);
    let running = words.take_if(|_| job.job.is_running());

    html! {
        <>
            <header class="stage-head">
                <h2>{ &stage.title }</h2>
                if let Some(lesson) = Lesson::of_stage(&open.name) {
                    { lesson_link(lesson) }
                }
                <IconButton icon={Icon::Cross} name="Leave this stage" onclick={on(state, Action::LeaveStage)} />
            </header>
            if let Some(text) = state.text_before_stage() {
                { resume(state, text) }
            }
            <details open={job.job.state == JobState::Idle} key={&*open.name}>
                <summary>{ "Instructions" }</summary>
                <div class="purpose">
                    { rich(&stage.purpose) }
                    <a href={routes::learn::page("stages", &open.name)}>{ "Open as a page" }</a>
                </div>
            </details>
            <ol class="stage-checks" aria-label="Requirements">
                { for stage.checks.iter().enumerate().map(|(place, check)| item(place, &check.say, judged)) }
            </ol>
            <form onsubmit={on_submit(request.as_ref(), job)}>
                { start_button(request.as_ref(), job) }
                { grade_progress(running) }
                if count < hints.len() {
                    <button type="button" onclick={reveal}>
                        { if count == 0 { "Show a hint" } else { "Another hint" } }
                    </button>
                }
            </form>
            <div class="verdict" role="status">
                if let Some(why) = progress::why_unsaved(&stage_exercise(&open.name)) {
                    <p role="alert">{ why }</p>
                }
                { match (words, judged) {
                    (Some(words), _) => words,
                    (None, Some(judged)) => result(state, stage, judged),
                    (None, None) => html! {
                        <p class="about">
                            { "Each check tries every order of events and every combination of votes, with " }
                            { sizes(stage) }{ "." }
                        </p>
                    },
                } }
            </div>
            if failure.is_some() {
                <ol class="hints" aria-live="polite">
                    for hint in hints.iter().take(count) {
                        <li>{ rich(hint) }</li>
                    }
                </ol>
            }
            if job.job.state != JobState::Idle {
                { texts(state, stage) }
            }
        </>
    }
}

/// Offers to restore the source that the stage's starter code replaced.
fn resume(state: &Store, text: &str) -> Html {
    let onclick = dispatching(state, |_| Action::Resume(js_sys::Date::now()));
    html! {
        <p class="welcome">
            { format!("Your previous program ({}) returns when you leave the stage. ", summary(text)) }
            <button type="button" class="plain" {onclick}>{ "Use it for this stage" }</button>
        </p>
    }
}

/// Returns the sizes that a stage checks, in words.
fn sizes(stage: &Stage) -> &'static str {
    match stage.checks.iter().filter(|check| check.sizes().len() > 1).count() {
        0 => "two participants",
        both if both == stage.checks.len() => "two and three participants",
        _ => "two and three participants, except where noted",
    }
}

/// Renders a requirement and its status.
fn item(place: usize, say: &str, judged: Option<&Judged>) -> Html {
    let failing = judged.map(|judged| judged.failure.as_ref().map(|failure| failure.check));
    let (class, shape, word) = match failing {
        None => ("open", Icon::Open, ""),
        Some(Some(failing)) if failing == place => ("fails", Icon::Cross, "Failed: "),
        Some(Some(failing)) if failing < place => ("open", Icon::Open, "Not checked yet: "),
        Some(_) => ("holds", Icon::Check, "Passed: "),
    };

    html! {
        <li key={place} {class}>
            { icon(shape) }<span class="visually-hidden">{ word }</span>{ rich(say) }
        </li>
    }
}

/// Renders the result of the last check.
fn result(state: &Store, stage: &Stage, judged: &Judged) -> Html {
    let Some(failure) = &judged.failure else { return passed(state, stage) };
    let mistake = judged.mistake.and_then(|place| stage.mistakes.get(place));
    html! {
        <>
            { answer("found", Icon::Warning, "A check failed.", show(state, failure.run.as_ref())) }
            <p>{ &failure.why }</p>
            if let Some(mistake) = mistake {
                <p><strong>{ "Why: " }</strong>{ rich(&mistake.why) }</p>
            }
        </>
    }
}

/// Renders the message for a solved stage.
fn passed(state: &Store, stage: &Stage) -> Html {
    let violated = still_violated(state);
    let solved = format!("Solved: all checks pass with {}.", sizes(stage));
    html! {
        <>
            { answer(if violated.is_some() { "limit" } else { "none" }, Icon::Check, &solved, None) }
            if let Some(words) = violated {
                <p class="told">{ words }</p>
            }
            { course_links(state) }
            if let Some(after) = &stage.after {
                <p>{ rich(after) }</p>
            }
            if let Some(next) = stage.next.as_ref().filter(|next| next.goes_on) {
                <p><button type="button" onclick={on(state, Action::GoOn)}>
                    { format!("Continue with this code in {}", next.title) }
                </button></p>
            }
        </>
    }
}

/// Leads from a solved stage back to the course, unless its task has another part.
fn course_links(state: &State) -> Option<Html> {
    let name = &*state.stage.as_ref()?.name;
    let lesson = Lesson::of_stage(name)?;
    if lesson.stages.last() == Some(&name) {
        return Some(html! { <Completion {lesson} /> });
    }
    lesson.extra_stages.contains(&name).then(|| onward(lesson))
}

/// Describes violations in the displayed run that the solved stage does not check for.
fn still_violated(state: &State) -> Option<String> {
    if !state.is_followed() {
        return None;
    }

    let trace = &state.run.run.trace;
    let verdict = Verdict::at(trace, trace.len());
    let property = verdict.violated()?;
    Some(format!(
        "Your run still violates “{}” ({}): {} This stage does not detect the violation because it checks \
         different properties, different faults or a different number of participants.",
        property.name, property.id, property.why
    ))
}

/// Renders the controls that load the stage's programs. They take two clicks, to prevent accidental
/// spoilers.
fn texts(state: &Store, stage: &Rc<Stage>) -> Html {
    let write = |source: fn(&Stage) -> &str| {
        let stage = stage.clone();
        replace(state).reform(move |_| source(&stage).into())
    };
    html! {
        <details>
            <summary>{ "Start over, or see an answer" }</summary>
            <p class="about">{ "Both buttons overwrite your solution, but you can restore it from the Files menu." }</p>
            <div class="actions">
                <button type="button" onclick={write(|stage| &stage.start)}>{ "Start over" }</button>
                <button type="button" onclick={write(|stage| &stage.answer)}>{ "Show an answer" }</button>
            </div>
        </details>
    }
}
