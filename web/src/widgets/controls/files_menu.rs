//! The content of the header's menu on Play and Check.

use coordinator_engine::scenario::Link;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::{
    branches,
    exports::{ExportsProps, POPOVER, colours},
    footer::footer_links,
    import,
};
use crate::{
    hooks::use_keys::HELP_DIALOG,
    platform::{dialog, worker::WorkerHandle},
    routes::{SEARCH_PAGE, compare::many_runs, comparison, theme::Theme},
    run::store::{Dispatch, Edit},
    widgets::design_link::DesignLink,
};

/// Renders the menu's entries.
#[component]
pub(crate) fn FilesMenu(props: &ExportsProps) -> Html {
    let ExportsProps { run, branched, dispatch, worker, theme, on_theme, has_footer } = props;

    let tools = (dispatch.clone(), worker.clone());
    let onchange = use_callback(tools, |event: Event, (dispatch, worker)| {
        if let Some(input) = event.target_dyn_into::<HtmlInputElement>() {
            open(&input, dispatch, worker);
        }
    });

    let code = match run.entry {
        Some(entry) => entry.id.into(),
        None => Link::new(run.scenario().clone()).code(),
    };
    html! {
        <>
            <ul class="narrow-only">
                if *branched {
                    <li><button type="button" popovertarget={branches::POPOVER}>{ "Branches" }</button></li>
                }
                <li><button type="button" onclick={dispatch.on_click(Edit::Redo)}>{ "Redo" }</button></li>
            </ul>
            <ul>
                if run.capabilities().can_compare().is_err() {
                    <li><DesignLink run={run.clone()} /></li>
                } else {
                    <li><a href={comparison(&code)}>{ "Compare this run with another protocol" }</a></li>
                    <li><a href={many_runs(run.scenario())}>{ "Many runs…" }</a></li>
                }
            </ul>
            <h2>{ "Import a run" }</h2>
            <label class="file">
                <span>{ "JSON file" }</span>
                <input type="file" accept=".json,application/json" {onchange} />
            </label>
            <p class="about">{ "You can also open a run by pasting or dropping a file or link onto the page." }</p>
            { site_entries(*theme, on_theme) }
            if *has_footer {
                <div class="site-footer">{ footer_links() }</div>
            }
        </>
    }
}

/// Renders the entries for Search, Help and the theme.
pub(crate) fn site_entries(theme: Theme, on_theme: &Callback<()>) -> Html {
    html! {
        <ul class="site-entries">
            <li><a href={SEARCH_PAGE}>{ "Search" }</a></li>
            <li><button type="button" onclick={|_| open_help()}>{ "Help" }</button></li>
            { colours(theme, on_theme) }
        </ul>
    }
}

fn open_help() {
    // Closing the menu first gives the focus to its button, to which the dialog returns it.
    dialog::close_popover(POPOVER);
    dialog::open(HELP_DIALOG);
}

/// Opens the file that was picked.
fn open(input: &HtmlInputElement, dispatch: &Dispatch, worker: &WorkerHandle) {
    let Some(file) = input.files().and_then(|files| files.get(0)) else {
        return;
    };

    dialog::close_popover(POPOVER);
    import::open_file(file, dispatch, worker);
    // Clear the input, so that the same file can be selected again.
    input.set_value("");
}
