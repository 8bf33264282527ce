//! The searchable list of library runs.

mod featured;
mod recent;

use coordinator_engine::scenario::{Entry, LIBRARY, View, entry};
use coordinator_learn::directory::{self, Answer};
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::{
    hooks::use_directory::{use_directory, use_first_result},
    platform::{chunks, dialog, focus, media::reduced_motion},
    routes,
    run::{
        opening,
        store::{Action, Dispatch, Edit},
    },
};
use featured::featured;
use recent::YourRuns;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("library.css");
/// The id of the library's popover.
pub(super) const POPOVER: &str = "picker";

/// The description of the course exercise groups.
const COURSE_NOTE: &str = "These runs come from a distributed systems course. They include both the course’s version and the published version of each protocol.";
/// The heading of the search results.
const RESULTS_HEADING: &str = "Best matches first";
/// The selector of the search field.
const SEARCH_FIELD: &str = "#picker input";

/// The properties of the [`Library`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LibraryProps {
    /// The name of the run that is open, if it has one.
    pub(crate) here: Option<&'static str>,
    /// The view settings, whose panel carries over to the next run.
    pub(crate) view: View,
    /// The action dispatcher.
    pub(crate) dispatch: Dispatch,
}

/// Lists the featured runs, all library runs, or those that match the query.
#[component]
pub(crate) fn Library(props: &LibraryProps) -> Html {
    let query = use_state_eq(String::new);
    let is_browsing = use_state_eq(|| false);
    use_effect_with((), |()| {
        focus::give_first(SEARCH_FIELD);
    });

    let oninput = {
        let query = query.setter();
        Callback::from(move |event: InputEvent| {
            query.set(event.target_unchecked_into::<HtmlInputElement>().value());
        })
    };

    let is_group = LIBRARY.iter().any(|entry| entry.group == *query);
    let is_asked = !query.trim().is_empty() && !is_group;
    let directory = use_directory(is_asked);
    let answer = match &directory {
        Some(Ok(directory)) if is_asked => Some(directory.find(&query)),
        _ => None,
    };

    let is_start = query.trim().is_empty() && !*is_browsing;
    let found = if is_asked { best(&query, answer.as_ref()) } else { by_group(&query) };
    let is_loading = is_asked && directory.is_none() && found.is_empty();
    let on_enter = use_first_result(&query, is_loading, open_first_result);
    let status = match (&answer, &directory) {
        _ if !is_asked => None,
        (_, None) => Some("Searching…".into()),
        (_, Some(Err(why))) => Some(why.to_string()),
        (answer, _) => answer.as_ref().and_then(|answer| answer.missing.clone()),
    };

    let browse = {
        let (query, is_browsing) = (query.setter(), is_browsing.setter());
        move |_| {
            query.set(String::new());
            is_browsing.set(is_start || is_asked);
        }
    };

    html! {
        <div onkeydown={move |event| handle_key(&event, &on_enter)}>
            <style>{ STYLE }</style>
            <div class="library-head">
                <input type="search" aria-label="Find a run"
                    placeholder="Protocol, symptom or question"
                    value={(*query).clone()} {oninput} />
                <button type="button" onclick={browse}>
                    { if is_start || is_asked { format!("All {} runs", LIBRARY.len()) } else { "Featured".into() } }
                </button>
                if !is_asked && !is_start {
                    { chips(&query) }
                }
            </div>
            if let Some(status) = status {
                <p class="about" role="status">{ status }</p>
            }
            { page_links(answer.as_ref()) }
            if is_start {
                { featured(props) }
                <YourRuns ..props.clone() />
                <p class="about library-foot">
                    <a href={routes::saga::home()}>{ "Check your own saga" }</a>
                    { " from Step Functions, Seata or a short list of steps." }
                </p>
            } else {
                { for found.iter().map(|group| section(group, props)) }
            }
            if found.is_empty() && answer.is_some() {
                <p class="about" role="status">{ "No runs match. Try other words, such as “coordinator crash”." }</p>
            }
        </div>
    }
}

fn handle_key(event: &KeyboardEvent, on_enter: &Callback<()>) {
    let is_typing = event.target().is_some_and(|target| target.has_type::<HtmlInputElement>());
    if event.key() == "Enter" && is_typing {
        // Otherwise Enter would also press the button that gets the focus next, and reopen the
        // library.
        event.prevent_default();
        on_enter.emit(());
    } else if event.key() == "Escape" {
        // Otherwise the browser would only clear the search field.
        event.prevent_default();
        dialog::close_popover(POPOVER);
    } else if move_focus(&event.key()) {
        event.prevent_default();
    }
}

/// Renders a button for each group, which makes its heading the query.
fn chips(query: &UseStateHandle<String>) -> Html {
    let chip = |(group, _): Group| {
        let chosen = **query == group;
        let setter = query.setter();
        let wanted = if chosen { "" } else { group };
        let onclick = Callback::from(move |_| setter.set(wanted.to_owned()));
        html! { <button key={group} type="button" aria-pressed={chosen.to_string()} {onclick}>{ group }</button> }
    };
    html! { <div class="library-groups">{ for by_group("").into_iter().map(chip) }</div> }
}

fn section((group, entries): &Group, props: &LibraryProps) -> Html {
    html! {
        <section key={*group}>
            <h2>{ *group }</h2>
            if group.to_ascii_lowercase().contains("course") {
                <p class="about">{ COURSE_NOTE }</p>
            }
            <ul>{ for entries.iter().map(|entry| item(entry, entry.watch_for, props)) }</ul>
        </section>
    }
}

fn item(entry: &'static Entry, about: &'static str, props: &LibraryProps) -> Html {
    let current = props.here == Some(entry.id);
    let dispatch = props.dispatch.clone();
    let view = View { panel: props.view.panel, ..View::default() };
    let onclick = Callback::from(move |_: MouseEvent| {
        let dispatch = dispatch.clone();
        chunks::with_code_for(entry.id, move || {
            let mut action = opening::action(entry.id, !reduced_motion());
            if let Action::Edit(Edit::Open { link, .. }) = &mut action {
                link.view = view;
            }
            dispatch.dispatch(action);
        });
    });

    html! {
        <li key={entry.id}>
            <button
                type="button"
                popovertarget={POPOVER}
                popovertargetaction="hide"
                aria-current={current.then_some("true")}
                title={entry.id}
                {onclick}
            >
                <strong>{ entry.title }</strong>
                <span>{ about }</span>
            </button>
        </li>
    }
}

/// Runs under the heading of their group.
type Group = (&'static str, Vec<&'static Entry>);

/// Returns the matching runs, best first. Until results are available, matches by name only.
fn best(query: &str, answer: Option<&Answer<'_>>) -> Vec<Group> {
    let runs: Vec<&Entry> = match answer {
        Some(answer) => answer.entries.iter().filter_map(|found| run(found)).collect(),
        None => entry(query.trim()).into_iter().collect(),
    };
    if runs.is_empty() { vec![] } else { vec![(RESULTS_HEADING, runs)] }
}

/// Returns the library run for a search result, if it is one.
fn run(found: &directory::Entry) -> Option<&'static Entry> {
    entry(routes::played_run(&found.address)?)
}

/// Renders links to the best-matching pages.
fn page_links(answer: Option<&Answer<'_>>) -> Html {
    const MOST: usize = 3;
    let entries = answer.map_or_default(|answer| &*answer.entries);
    let pages = entries.iter().filter(|found| run(found).is_none()).take(MOST);
    let links: Vec<Html> = pages
        .map(|page| html! { <li><a href={page.address.clone()}>{ &page.title }</a></li> })
        .collect();
    if links.is_empty() {
        return html! {};
    }

    html! {
        <nav class="library-texts" aria-label="In Learn">
            <h2>{ "In Learn" }</h2>
            <ul>{ links }</ul>
        </nav>
    }
}

/// Returns the runs of one group or of all groups, with their headings.
fn by_group(wanted: &str) -> Vec<Group> {
    let mut groups: Vec<Group> = vec![];
    for entry in LIBRARY.iter().filter(|entry| wanted.trim().is_empty() || entry.group == wanted) {
        match groups.last_mut() {
            Some((last, entries)) if *last == entry.group => entries.push(entry),
            _ => groups.push((entry.group, vec![entry])),
        }
    }
    groups
}

/// Opens the first matching run, or else the first matching page.
fn open_first_result() {
    let found = ["#picker li button", "#picker li a"].into_iter().flat_map(focus::stops).next();
    if let Some(button) = found.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        button.click();
    }
}

/// Moves the focus between the field and the runs. Returns whether the key was handled.
fn move_focus(key: &str) -> bool {
    let is_forward = match key {
        "ArrowDown" => true,
        "ArrowUp" => false,
        _ => return false,
    };

    let stops = focus::stops("#picker input, #picker li button");
    let active = focus::active();
    let here = stops.iter().position(|stop| Some(stop) == active.as_ref()).unwrap_or(0);
    let next = if is_forward { here + 1 } else { here.saturating_sub(1) };
    if let Some(stop) = stops.get(next) {
        focus::give(stop);
    }
    true
}

#[cfg(test)]
mod tests {
    use coordinator_engine::text_index::Part;
    use coordinator_learn::directory::Directory;

    use super::*;

    fn ids(groups: &[Group]) -> Vec<&'static str> {
        groups.iter().flat_map(|(_, entries)| entries).map(|it| it.id).collect()
    }

    #[test]
    fn without_words_every_run_is_listed_once_under_its_group() {
        assert_eq!(ids(&by_group("  ")).len(), LIBRARY.len());
        let group = LIBRARY[0].group;
        assert!(matches!(&by_group(group)[..], [(heading, _)] if *heading == group));
    }

    #[test]
    fn runs_are_taken_out_of_an_answer_and_one_is_there_by_its_name_before() {
        let found =
            |address: &str| directory::Entry { address: address.into(), ..Default::default() };
        let parts = || vec![(Part::Title, "block")];
        let directory = Directory::new([
            (found("learn/concepts/blocking.html"), parts()),
            (found("#/play/2pc-coordinator-crash"), parts()),
        ]);
        let answer = directory.find("blocked");
        assert_eq!(answer.entries.len(), 2);
        assert_eq!(ids(&best("blocked", Some(&answer))), ["2pc-coordinator-crash"]);
        assert_eq!(ids(&best("X1", None)), [entry("x1").map_or("", |entry| entry.id)]);
        assert_eq!(ids(&best("blocked", None)), [""; 0]);
    }
}
