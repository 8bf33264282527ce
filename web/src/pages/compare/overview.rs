//! The first view of Compare: which protocol survives which failure.

mod answer;
mod cases;
mod maps;
mod notice;

use yew::prelude::*;

use super::{examples, views::View};
use crate::{
    hooks::{
        use_address::of_link,
        use_hash_change::use_hash_change,
        use_pasted_link::{follow, use_pasted_link},
        use_theme::use_theme,
    },
    platform::{focus, page},
    routes::{self, Screen, compare, entry_url},
    widgets::controls::{footer::footer, header::header, help::Help, screens::screens},
};
use answer::Answer;
use cases::{FAILURES, PROTOCOLS};
use maps::CrashMaps;
pub(super) use notice::use_link_notice;

/// The styles, bundled with this code to keep them out of the first load.
pub(super) const STYLE: &str = include_str!("overview.css");
const TITLE: &str = "Which protocol survives which failure?";
/// The cell that is explained until the user selects another.
const FIRST_CELL: &str = "3pc.F4";

/// Renders the crash maps, the table of answers and the links to the other comparisons.
#[component]
pub(super) fn Overview() -> Html {
    let (theme, on_theme) = use_theme();
    let answers = use_memo((), |()| Answer::all());
    let selected = use_state_eq(|| compare::selected_cell(&page::fragment()));
    let setter = selected.setter();
    let url = use_hash_change(move |fragment| setter.set(compare::selected_cell(&fragment)));
    use_pasted_link(follow);
    use_page_title(TITLE);

    let cells = answers.clone();
    let notice = use_link_notice(move |fragment| {
        let is_cell = |id: &str| cells.iter().any(|cell| cell.id.eq_ignore_ascii_case(id));
        compare::unfollowed::of_failures(fragment, is_cell)
    });

    let find = |id: &str| answers.iter().find(|it| it.id.eq_ignore_ascii_case(id));
    let shown = selected.as_deref().and_then(find).or_else(|| find(FIRST_CELL));
    use_effect_with((*selected).clone(), |selected| {
        if selected.is_some() {
            show_selection();
        }
    });

    // On a phone, the explanation follows its protocol's row.
    let row = PROTOCOLS
        .iter()
        .position(|it| shown.is_some_and(|cell| cell.protocol.variant == it.variant));

    let select = Callback::from(move |id: String| {
        // The URL holds the selection, so that Back returns to it after a run.
        url.replace(&of_link(&compare::overview_of_cell(&id)));
        if selected.as_ref() == Some(&id) {
            show_selection();
        }
        selected.set(Some(id));
    });

    html! {
        <div class="app">
            <style>{ STYLE }</style>
            { header(screens("Compare"), html! {}, theme, &on_theme) }
            <main class="overview" tabindex="-1">
                <div class="overview-head">
                    <h2>{ TITLE }</h2>
                    <p>
                        { "Every result comes from running the protocol. Select one to see why. " }
                        <a href={routes::learn::page("reference", "comparison")}>{ "When to choose which protocol" }</a>
                    </p>
                    { View::Failures.switch() }
                </div>
                { notice }
                <section aria-labelledby="every-order">
                    <h3 id="every-order">{ "In every order of events" }</h3>
                    <p class="about">
                        { "A model checker searched small systems of up to three participants. " }
                        <b>{ "Safe" }</b>{ " means that they never end with conflicting outcomes. To " }
                        <b>{ "block" }</b>{ " is to wait, holding locks, until the failure is repaired." }
                    </p>
                    { table(&answers, shown, &select) }
                    <div aria-live="polite" style={row.map(order)}>{ shown.map(Answer::explanation) }</div>
                </section>
                <CrashMaps />
                <p class="about">
                    { "A commit protocol needs participants that can prepare, which most external APIs cannot. \
                       A saga needs steps that can be undone or retried." }
                </p>
                { further() }
                { footer() }
            </main>
            <Help />
        </div>
    }
}

#[hook]
pub(super) fn use_page_title(title: &'static str) {
    use_effect_with(title, |title| {
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(&format!("{title} · Coordinator"));
        }
    });
}

/// Scrolls to the explanation, but not so far that its cell leaves the screen.
pub(super) fn show_selection() {
    focus::show_first(".cell-answer");
    focus::show_first(".overview td [aria-pressed=true]");
}

/// Returns the style that places an element at a row of the table on a phone.
pub(super) fn order(row: usize) -> String {
    format!("--row:{row}")
}

fn table(answers: &[Answer], shown: Option<&Answer>, select: &Callback<String>) -> Html {
    let cell = |answer: &Answer| {
        let id = answer.id.clone();
        let pressed = shown.is_some_and(|it| it.id == id).to_string();
        let name = format!("{}: {}", answer.label(), answer.verdict.words);
        html! {
            <td data-of={answer.failure.name}>
                <button type="button" class={answer.verdict.class} aria-pressed={pressed} aria-label={name}
                    onclick={select.reform(move |_| id.clone())}>{ answer.verdict.words }</button>
            </td>
        }
    };

    html! {
        <table aria-labelledby="every-order">
            <thead>
                <tr>
                    <th scope="col">{ "Protocol" }</th>
                    for failure in &FAILURES { <th scope="col">{ failure.name }</th> }
                </tr>
            </thead>
            <tbody>
                for (row, protocol) in PROTOCOLS.iter().enumerate() {
                    <tr style={order(row)}>
                        <th scope="row">{ protocol.name }</th>
                        { for answers.iter().filter(|it| it.protocol.variant == protocol.variant).map(cell) }
                    </tr>
                }
            </tbody>
        </table>
    }
}

/// Renders the links to the side-by-side player, the model checker and the written comparisons.
fn further() -> Html {
    let links = [
        (entry_url(Screen::Table), "The full fault matrix: every variant and its bounds"),
        (entry_url(Screen::Check), "The model checker: ask your own question"),
        (routes::learn::page("tasks", "two-or-three-phases"), "Two phases or three?"),
        (routes::learn::page("reference", "production"), "Where this runs in production"),
    ];
    html! {
        <div class="overview-links">
            <nav aria-labelledby="side-by-side">
                <h3 id="side-by-side">{ "Watch them side by side" }</h3>
                { examples::links() }
            </nav>
            <nav aria-labelledby="go-deeper">
                <h3 id="go-deeper">{ "Go deeper" }</h3>
                <ul>for (href, words) in links { <li><a {href}>{ words }</a></li> }</ul>
            </nav>
        </div>
    }
}
