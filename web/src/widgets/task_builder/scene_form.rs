//! The fields of the scene that is being edited.

use std::rc::Rc;

use coordinator_engine::{
    fault::{FAULTS, Nature},
    scenario::{Link, MAX_NOTE},
};
use coordinator_learn::{
    homework::suggestions,
    judge::{VOTE, expression, offer},
    run,
    task::USUAL_POINTS,
    tour::{MAX_TEXT, MAX_TITLE},
};
use yew::prelude::*;

use super::{
    conditions,
    form::{Form, value},
    scene_draft::SceneDraft,
};
use crate::{
    platform::page,
    run::model::{labels, notes, run::Run},
};

pub(super) type SceneForm = Form<SceneDraft>;

/// Renders the fields. `start` is the scene's run, and `offered` is the URL fragment of the run or
/// comparison behind the Share dialog.
pub(super) fn fields(form: &SceneForm, start: Option<&Rc<Run>>, offered: Option<&str>) -> Html {
    let SceneDraft { heading, text, .. } = &form.draft;
    let can_have_goal = start.is_some_and(|run| run.capabilities().can_have_goal().is_ok());
    html! {
        <>
            <label for="scene-heading">{ "Heading of the scene" }</label>
            <input id="scene-heading" type="text" maxlength={MAX_TITLE.to_string()} value={heading.clone()}
                oninput={form.typed(|draft| &mut draft.heading)} />
            <label for="task-text">{ "Instructions or opening words" }</label>
            <textarea id="task-text" rows="2" maxlength={MAX_TEXT.to_string()} value={text.clone()} oninput={form.typed(|draft| &mut draft.text)} />
            { offered.map_or_else(|| run_field(form, start), |offered| replace_run(form, offered)) }
            if can_have_goal || form.draft.has_goal() {
                { goal_field(form) }
                { start.map(|start| parts(form, start)) }
            }
            if form.draft.has_goal() {
                { allowed_actions(form) }
                { run_choices(form) }
                { grading_fields(form) }
            } else if let Some(run) = start {
                { note_fields(form, run) }
            }
        </>
    }
}

fn run_field(form: &SceneForm, start: Option<&Rc<Run>>) -> Html {
    let oninput = form.on(|draft, event: InputEvent| draft.set_run(value(&event).trim().into()));
    let title = match start {
        Some(run) => labels::sentence(&format!("{} ({})", run.title(), run.protocol())),
        None if form.draft.is_comparison() => "A comparison.".into(),
        None => "Unknown run.".into(),
    };
    html! {
        <>
            <label for="task-run">{ "Starting run" }</label>
            <input id="task-run" type="text" value={form.draft.run.clone()} {oninput} aria-describedby="task-run-help" />
            <p id="task-run-help" class="about">
                <strong>{ title }</strong>{ " To use another run, paste a link from Play or Compare, or enter a built-in run’s name, such as 2pc-commit." }
            </p>
        </>
    }
}

/// Renders the button that gives the scene the run behind the Share dialog, if it has another.
fn replace_run(form: &SceneForm, offered: &str) -> Html {
    let offered = SceneDraft::of(offered).run;
    let is_other = offered != form.draft.run;
    let onclick = form.on(move |draft, _: MouseEvent| draft.set_run(offered.clone()));
    html! { if is_other { <div class="drafts"><button type="button" {onclick}>{ "Use this page’s run in this scene" }</button></div> } }
}

fn goal_field(form: &SceneForm) -> Html {
    html! {
        <>
            <label for="task-goal">{ "Goal" }</label>
            <input id="task-goal" type="text" value={form.draft.goal.clone()} oninput={form.typed(|draft| &mut draft.goal)}
                aria-describedby="task-goal-help" spellcheck="false" />
            <p id="task-goal-help" class="about">
                { "A scene without a goal is watched. A goal must hold at the end of the student’s run: type one, such as " }
                <code>{ "violated and faults <= 1" }</code>{ ", or choose conditions with these buttons." }
            </p>
        </>
    }
}

fn grading_fields(form: &SceneForm) -> Html {
    html! {
        <>
            <label for="task-points">{ "Points" }</label>
            <input id="task-points" type="text" inputmode="numeric" maxlength="4" placeholder={USUAL_POINTS.to_string()}
                value={form.draft.points.clone()} oninput={form.typed(|draft| &mut draft.points)} />
            <label for="task-question">{ "Question to answer in words" }</label>
            <textarea id="task-question" rows="2" maxlength={MAX_TEXT.to_string()} aria-describedby="task-question-help"
                value={form.draft.question.clone()} oninput={form.typed(|draft| &mut draft.question)} />
            <p id="task-question-help" class="about">
                { "Without a server, a goal’s solution cannot be kept secret, so the written answer is what shows understanding." }
            </p>
        </>
    }
}

/// Renders the notes of a scene that is watched.
fn note_fields(form: &SceneForm, run: &Run) -> Html {
    let field = |(index, cursor): (usize, Option<u32>)| {
        let place =
            cursor.map_or_else(|| "that is never shown".into(), |step| format!("at step {step}"));
        let onchange = form.on(move |draft, event: Event| draft.set_note(index, &value(&event)));
        let id = format!("scene-note-{index}");
        html! {
            <>
                <label for={id.clone()}>{ format!("Note {place}") }</label>
                <textarea {id} rows="2" maxlength={MAX_NOTE.to_string()} value={run.scenario().notes.list[index].text.clone()} {onchange} />
            </>
        }
    };

    let on_asks = form.on(|draft, _: Event| draft.asks = !draft.asks);
    let href = page::root() + &Link::new(run.scenario().clone()).address();
    html! {
        <>
            { for notes::in_order(run).into_iter().map(field) }
            <p class="about">
                { "The scene pauses at each note of its run. To add one, " }<a {href}>{ "open the run in Play" }</a>
                { ", use Notes under More settings, and then use that run in this scene." }
            </p>
            if !run.scenario().interventions.is_empty() {
                <label class="kind">
                    <input type="checkbox" checked={form.draft.asks} onchange={on_asks} />
                    { "At the note before a fault, the viewer causes that fault" }
                </label>
            }
        </>
    }
}

/// Returns a button that removes the run's faults, if it has any.
pub(super) fn remove_faults(form: &SceneForm) -> Option<Html> {
    let has_faults = !run::read(&form.draft.task().run).ok()?.interventions.is_empty();
    let onclick = form.on(|draft, _: MouseEvent| draft.omits_faults = true);
    has_faults.then(|| {
        html! { <button type="button" class="primary" {onclick}>{ "Remove the faults from the starting run" }</button> }
    })
}

/// Renders the choices about the parts of the starting run that students do not get.
fn run_choices(form: &SceneForm) -> Html {
    let on_notes = form.on(|draft, _: Event| draft.includes_notes = !draft.includes_notes);
    let on_faults = form.on(|draft, _: MouseEvent| draft.omits_faults = false);
    html! {
        <>
            if form.draft.has_notes() {
                <label class="kind">
                    <input type="checkbox" checked={form.draft.includes_notes} onchange={on_notes} />
                    { "Include my title and notes for this run in the students’ link" }
                </label>
            }
            if form.draft.omits_faults {
                <p class="about">
                    { "Students start without this run’s faults. " }
                    <button type="button" class="plain" onclick={on_faults}>{ "Restore the faults" }</button>
                </p>
            }
        </>
    }
}

fn allowed_actions(form: &SceneForm) -> Html {
    let kinds =
        FAULTS.iter().filter(|info| info.nature != Nature::Order).map(|info| info.id).chain([VOTE]);
    let kind = |id: &'static str| {
        let checked = form.draft.may.iter().any(|allowed| allowed == id);
        let onchange = form.on(move |draft, _: Event| {
            draft.may.retain(|allowed| allowed != id);
            if !checked {
                draft.may.push(id.into());
            }
        });
        let label = labels::capitalized(offer(id).unwrap_or(id));
        html! { <label key={id} class="kind"><input type="checkbox" {checked} {onchange} />{ label }</label> }
    };

    let SceneDraft { may, allows_delays, .. } = &form.draft;
    // A list of actions says itself whether it has the delays.
    let is_limited = may.is_empty() && form.draft.task().counts_faults();
    let on_delays = form.on(|draft, _: Event| draft.allows_delays = !draft.allows_delays);
    let count = match may.len() {
        0 if is_limited && !allows_delays => "all but delays and fired timers".into(),
        0 => "all".into(),
        count => format!("{count} selected"),
    };

    html! {
        <>
            <details>
                <summary>{ "Allowed actions: " }{ count }</summary>
                <fieldset>
                    <legend>{ "Select none to allow all" }</legend>
                    <div class="kinds">{ for kinds.map(kind) }</div>
                </fieldset>
            </details>
            if is_limited {
                <label class="kind">
                    <input type="checkbox" checked={*allows_delays} onchange={on_delays} />
                    { "Allow delays and fired timers, which do not count as faults" }
                </label>
            }
        </>
    }
}

/// Renders the buttons that add a condition to the goal, or remove it.
fn parts(form: &SceneForm, start: &Run) -> Html {
    let part = |text: String| {
        let words = expression(&text, start.scenario()).ok()?.sentence(&start.trace.setup);
        let is_chosen = conditions::contains(&form.draft.goal, &text);

        let condition = text.clone();
        let onclick = form.on(move |draft, _: MouseEvent| {
            draft.goal = conditions::toggled(&draft.goal, &condition);
        });
        Some(html! {
            <button type="button" class="part" title={text} aria-pressed={is_chosen.to_string()} {onclick}>{ words }</button>
        })
    };

    let buttons: Html = suggestions(start.scenario()).into_iter().filter_map(part).collect();
    html! { <div class="goal-parts" role="group" aria-label="Conditions">{ buttons }</div> }
}
