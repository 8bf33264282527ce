//! The title of a design, its menus, and the task that a pattern sets.

use coordinator_design::{Bug, PATTERNS, Pattern};
use yew::prelude::*;

use super::{
    Store,
    state::{Action, State},
    verdict,
};
use crate::{
    pages::lab::{
        dispatching,
        files_menu::{self, item},
        frame::Command,
        on,
        saved::{Browser, Location, SavedDocument},
        versions::{file_stem, summary_of},
    },
    platform::{dialog, files, page},
    routes::{
        self,
        design::{home, of_pattern},
    },
    widgets::controls::{
        footer::manual_link,
        icon::{Icon, icon},
    },
};

/// The id of the Patterns menu.
const MENU: &str = "patterns";

pub(super) fn view(state: &Store, send: &Callback<Command>) -> Html {
    html! {
        <>
            <div class="text-bar">
                <h2>{ state.title() }</h2>
                <button type="button" popovertarget={MENU}>{ "Patterns" }{ icon(Icon::Down) }</button>
                { files_menu::button() }
            </div>
            <Patterns />
            { files(state, send) }
            if state.linked.is_some() {
                <p>{ "A design from a link. If you edit a copy, your own is kept under Files." }</p>
                <div class="design-task">
                    <button type="button" class="primary" onclick={adopt(state)}>{ "Edit a copy" }</button>
                    <a href={home()}>{ "Back to my design" }</a>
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
    let is_changed = state.text != state.saved.starter;
    html! {
        <>
            if let Some(bug) = bug {
                <p><b>{ bug.symptom }{ ". " }</b>{ "Can you fix it? Edit the design until every rule holds." }</p>
            } else {
                <p>{ if is_changed { "Your version of the fix for" } else { "The fix for" } }{ format!(" “{}”.", pattern.symptom) }</p>
            }
            <div class="design-task">
                if let Some(bug) = bug {
                    <details><summary>{ "Hint" }</summary>{ bug.hint }</details>
                    <a href={of_pattern(pattern.id)}>{ "See the fix" }</a>
                } else {
                    <a href={of_pattern(pattern.bugs[0].id)}>{ "See the bug" }</a>
                }
                <a href={routes::learn::page("reference", "service-patterns")}>{ "All patterns" }</a>
                if is_changed {
                    <button type="button" class="plain" onclick={on(state, Action::Replace(state.saved.starter.clone()))}>
                        { "Start again" }
                    </button>
                }
            </div>
        </>
    }
}

/// Returns the callback that backs up the user's own design, and replaces it with the open one.
fn adopt(state: &State) -> Callback<MouseEvent> {
    let text = state.text.clone();
    Callback::from(move |_| {
        let mut own = SavedDocument::open(&Browser, Location::Design(None));
        own.replace(&text, own.now());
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
    let text = state.text.clone();
    let save = send.reform(move |_| {
        files_menu::download(&format!("{}.design", file_stem(&text, "design")), &text)
    });
    let on_read = dispatching(state, |read: Result<String, String>| match read {
        Ok(text) if text.contains('\0') => {
            Command::Say("That is not a text file. Open a .design file.".into()).into()
        }
        Ok(text) => Action::Replace(text.into()),
        Err(why) => Command::Say(why.into()).into(),
    });
    let onchange = files_menu::on_files(move |all| {
        for file in all {
            files::read(file, on_read.clone());
        }
    });
    files_menu::menu(html! {
        <>
            <ul>
                { item("Save as a file", "For “coordinator design check”, in a terminal or in CI", save) }
                { state.pattern().map(|_| item("Copy to my design", "Your previous design is backed up", adopt(state))) }
            </ul>
            if state.linked.is_none() {
                <label class="file">
                    <span>{ "Open a file" }</span>
                    <input type="file" accept=".design,text/plain" {onchange} />
                </label>
                { files_menu::versions(&state.saved.versions, |it| summary_of(it, "design"), &dispatching(state, Action::Replace)) }
            }
        </>
    })
}

/// Renders the line below the editor. It repeats the result for narrow screens, which hide the verdict.
pub(super) fn footer(state: &State) -> Html {
    let (tone, words) = verdict::summary(state);
    html! {
        <p class="text-bar about">
            <span class={classes!("tag", tone)} aria-hidden="true">{ words }</span>
            { files_menu::status(state.linked.is_none().then_some(&state.saved)) }
            { manual_link("designs", "Language reference") }
            <a class="wide-only" href={routes::lab::choice()}>{ "Write something else" }</a>
        </p>
    }
}
