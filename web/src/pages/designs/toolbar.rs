//! The title of a design, its menus, and the task that a pattern sets.

use std::rc::Rc;

use coordinator_design::{Bug, PATTERNS, Pattern};
use coordinator_explain::design::DesignResult;
use yew::prelude::*;

use super::{
    Store,
    hints::Hint,
    state::{Action, State, TOO_LARGE},
    verdict,
};
use crate::{
    editor::{
        dispatching,
        files_menu::{self, item},
        frame::Command,
        intake, on,
        saved::{Browser, Location, SavedDocument},
        versions::{file_stem, summary_of},
    },
    platform::{dialog, page},
    routes::{
        self,
        design::{home, of_pattern},
    },
    widgets::controls::{
        footer::manual_link,
        icon::{Icon, icon},
        notices::quoting,
    },
};

/// The id of the Patterns menu.
const MENU: &str = "patterns";

pub(super) fn view(state: &Store, send: &Callback<Command>) -> Html {
    let has_own = state.document.saved.has_text();
    html! {
        <>
            <div class="text-bar">
                <h2>{ state.title() }</h2>
                <button type="button" popovertarget={MENU}>{ "Patterns" }{ icon(Icon::Down) }</button>
                { files_menu::button() }
            </div>
            <Patterns />
            { files(state, send) }
            if state.document.is_read_only() {
                <p>{ "A design from a link." }{ has_own.then_some(" If you edit a copy, your own is kept under Files.") }</p>
                <div class="design-task">
                    <button type="button" class="primary" onclick={adopt(state)}>{ "Edit a copy" }</button>
                    if has_own { <a href={home()}>{ "Back to my design" }</a> }
                </div>
            } else if let Some((pattern, bug)) = state.pattern() {
                { task(state, pattern, bug) }
            } else {
                <p>{ "A design of your own. Edit it, and it is checked again." }</p>
            }
        </>
    }
}

fn task(state: &Store, pattern: &Pattern, bug: Option<&Bug>) -> Html {
    let is_changed = state.is_changed();
    html! {
        <>
            if let Some(bug) = bug {
                <p>
                    if state.title() != bug.symptom { <b>{ bug.symptom }{ ". " }</b> }
                    { "Can you fix it? Edit the design until every rule holds." }
                </p>
            } else {
                <p>{ if is_changed { "Your version of the fix for" } else { "The fix for" } }{ format!(" “{}”.", pattern.symptom) }</p>
            }
            <div class="design-task">
                if bug.is_some() {
                    <button type="button" class="plain" onclick={on(state, Action::NextHint)}>{ hint_offer(state) }</button>
                    if state.hints.shown.is_some() {
                        <button type="button" class="plain" onclick={on(state, Action::HideHint)}>{ "Hide hint" }</button>
                    }
                    <a href={of_pattern(pattern.id)}>{ "See the fix" }</a>
                } else {
                    <a href={of_pattern(pattern.bugs[0].id)}>{ "See the bug" }</a>
                }
                <a href={routes::learn::CATALOGUE}>{ "Common mistakes" }</a>
                if is_changed {
                    <button type="button" class="plain" onclick={on(state, Action::Replace(state.document.saved.starter.clone()))}>
                        { "Start again" }
                    </button>
                }
            </div>
            if let Some(bug) = bug {
                <div class="design-hint" aria-live="polite">{ hint(state, pattern, bug) }</div>
            }
        </>
    }
}

/// Returns the label of the button that shows the next hint.
fn hint_offer(state: &State) -> &'static str {
    match (state.next_hint(), &state.hints.shown) {
        (Some(Hint::Diagnosis(_)), _) if state.is_changed() => "Hint for your version",
        (_, None) => "Hint",
        (Some(Hint::Rung(0)), Some(Hint::Rung(_))) => "First hint",
        _ => "Next hint",
    }
}

fn hint(state: &State, pattern: &Pattern, bug: &Bug) -> Option<Html> {
    Some(match state.hints.shown.as_ref()? {
        Hint::Diagnosis(words) => html! { <p><b>{ "In this run: " }</b>{ quoting(words) }</p> },
        Hint::Rung(rung) => html! {
            <p>
                <b>{ format!("Hint {} of {}: ", rung + 1, bug.hints.len() + 1) }</b>
                if let Some(words) = bug.hints.get(*rung) {
                    { quoting(words) }
                } else {
                    { "Compare your design with " }<a href={of_pattern(pattern.id)}>{ "the usual fix" }</a>
                    { ". Your version is kept." }
                }
            </p>
        },
    })
}

/// Links to the next exercise, once a bug's design passes without a caveat.
pub(super) fn next_step(state: &State) -> Option<Html> {
    state.report().filter(|report| report.result == DesignResult::Holds)?;
    let (pattern, Some(bug)) = state.pattern()? else { return None };
    if !state.passes() {
        return Some(html! {
            <p class="design-task">
                <b>{ "The exercise is not finished while a caveat remains." }</b>
                <a href={of_pattern(pattern.id)}>{ "Compare with the usual fix" }</a>
            </p>
        });
    }

    let next = PATTERNS.iter().flat_map(|it| it.bugs).skip_while(|it| it.id != bug.id).nth(1);
    Some(html! {
        <p class="design-task">
            <a href={of_pattern(pattern.id)}>{ "Compare with the usual fix" }</a>
            if let Some(next) = next {
                <a href={of_pattern(next.id)}>{ "Next bug: " }{ next.symptom }</a>
            } else {
                <a href={home()}>{ "Write your own design" }</a>
            }
        </p>
    })
}

/// Returns the callback that backs up the user's own design, and replaces it with the open one.
fn adopt(state: &Store) -> Callback<MouseEvent> {
    let (text, state) = (state.document.text().clone(), state.dispatcher());
    Callback::from(move |_| {
        let mut own = SavedDocument::open(&Browser, Location::Design(None));
        if own.is_too_large() {
            return state.dispatch(Command::say(TOO_LARGE.into()).into());
        }
        own.replace(&text, own.now());
        if own.has_refused {
            let words = "Browser storage has no room to keep your design, so it was not replaced. \
                         Under Files, choose “Export all my work”, then delete earlier versions.";
            return state.dispatch(Command::say(words.into()).into());
        }
        page::navigate(&home());
    })
}

#[component]
fn Patterns() -> Html {
    let link = |href: String, name: &str| html! { <li><a {href} onclick={|_| dialog::close_popover(MENU)}>{ name }</a></li> };
    html! {
        <nav id={MENU} class="popover" popover="auto" aria-label="Patterns">
            <ul>{ link(home(), "My design") }</ul>
            for pattern in PATTERNS {
                <div>
                    <h2>{ pattern.name }</h2>
                    <ul>
                        { for pattern.bugs.iter().map(|it| link(of_pattern(it.id), it.symptom)) }
                        { link(of_pattern(pattern.id), "The fix") }
                    </ul>
                </div>
            }
        </nav>
    }
}

fn files(state: &Store, send: &Callback<Command>) -> Html {
    let text = state.document.text().clone();
    let save = send.reform(move |_| {
        files_menu::download(&format!("{}.design", file_stem(&text, "design")), &text)
    });
    let onchange = files_menu::on_files(|all| all.into_iter().for_each(intake::open_file));
    files_menu::menu(
        send,
        html! {
            <>
                <ul>
                    { item("Save as a file", "For “coordinator design check”, in a terminal or in CI", save) }
                    { state.pattern().map(|_| item("Copy to my design", "Your previous design is backed up", adopt(state))) }
                </ul>
                if !state.document.is_read_only() {
                    <label class="file">
                        <span>{ "Open a file" }</span>
                        <input type="file" accept=".design,text/plain" {onchange} />
                    </label>
                    <files_menu::EarlierVersions location={state.document.saved.location.clone()} all={state.document.saved.versions.clone()}
                        name={|text: Rc<str>| summary_of(&text, "design")} on_open={dispatching(state, Action::Replace)} {send} />
                }
            </>
        },
    )
}

/// Renders the line below the editor. It repeats the result for narrow screens, which hide the
/// verdict.
pub(super) fn footer(state: &State) -> Html {
    let (tone, words) = verdict::summary(state);
    html! {
        <p class="text-bar about">
            <span class={classes!("tag", tone)} aria-hidden="true">{ words.replace('`', "") }</span>
            { files_menu::status(state.document.editable()) }
            { manual_link("designs", "Language reference") }
            <a class="wide-only" href={routes::lab::choice()}>{ "Write something else" }</a>
        </p>
    }
}
