//! The search box for pages and runs.

use coordinator_engine::text_index::MAX_QUERY;
use coordinator_learn::directory::Entry;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::{
    hooks::use_directory::{use_directory, use_first_result},
    platform::{focus, page},
    routes::learn::QUERY,
};

/// The number of results shown initially.
const FIRST: usize = 8;

/// Example queries.
const EXAMPLES: [&str; 4] =
    ["why does 2PC block", "saga vs 2pc", "crash after commit before send", "in doubt"];

/// Renders the search field and its results.
#[component]
pub(super) fn Search() -> Html {
    let query = use_state_eq(of_address);
    let all = use_state_eq(|| false);
    let is_asked = !query.trim().is_empty();
    let directory = use_directory(is_asked);
    let on_enter = use_first_result(&query, is_asked && directory.is_none(), open_first_result);

    // On its own page, the field is what the user came for.
    use_effect_with((), |()| _ = focus::is_lost() && focus::give_first(".search-page input"));

    let ask = {
        let (query, all) = (query.clone(), all.clone());
        Callback::from(move |words: String| {
            into_address(&words);
            all.set(false);
            query.set(words);
        })
    };
    let oninput =
        ask.reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Enter" {
            on_enter.emit(());
        }
    });

    let example = |words: &'static str| {
        let onclick = ask.reform(move |_: MouseEvent| words.to_owned());
        html! { <button key={words} type="button" class="plain" {onclick}>{ words }</button> }
    };

    html! {
        <section class="search" role="search">
            <input type="search" aria-label="Ask a question" value={(*query).clone()} {oninput} {onkeydown}
                maxlength={MAX_QUERY.to_string()} placeholder="Search by question, symptom or term" />
            if !is_asked {
                <p class="examples">{ "For example: " }{ for EXAMPLES.into_iter().map(example) }</p>
            }
            if is_asked {
                { match &directory {
                    None => html! { <p role="status">{ "Searching…" }</p> },
                    Some(Err(why)) => html! { <p role="alert">{ why }</p> },
                    Some(Ok(directory)) => {
                        let found = directory.find(&query);
                        let shown = if *all { found.entries.len() } else { FIRST };
                        let more = found.entries.len().saturating_sub(shown);
                        let show_all = Callback::from(move |_: MouseEvent| all.set(true));
                        html! {
                            <>
                                <p role="status" class="said">
                                    { found.missing.unwrap_or_else(|| counted(found.entries.len())) }
                                </p>
                                <ul class="pages found">{ for found.entries.iter().take(shown).map(|it| item(it)) }</ul>
                                if more > 0 {
                                    <button type="button" onclick={show_all}>{ format!("Show {more} more") }</button>
                                }
                            </>
                        }
                    }
                } }
            }
        </section>
    }
}

fn open_first_result() {
    if let Some(first) = focus::stops(".found a").into_iter().next()
        && let Ok(link) = first.dyn_into::<HtmlElement>()
    {
        link.click();
    }
}

fn counted(found: usize) -> String {
    match found {
        0 => "No results. Try different words.".into(),
        1 => "1 result.".into(),
        _ => format!("{found} results."),
    }
}

fn item(entry: &Entry) -> Html {
    let href = format!("{}{}", page::root(), entry.address);
    html! {
        <li>
            <a {href}>{ &entry.title }</a><span class="count">{ &entry.kind }</span>
            <p>{ &entry.about }</p>
        </li>
    }
}

/// Returns the query in the URL.
fn of_address() -> String {
    let fragment = page::fragment();
    let text = fragment.strip_prefix(QUERY);
    let decoded = text.and_then(|text| js_sys::decode_uri_component(text).ok());
    decoded.map_or_default(String::from)
}

/// Stores the query in the URL, so that going back restores the results.
fn into_address(query: &str) {
    let Some(window) = web_sys::window() else { return };
    let path = window.location().pathname().unwrap_or_default();
    let address = match query.trim() {
        "" => path,
        query => format!("{path}{QUERY}{}", String::from(js_sys::encode_uri_component(query))),
    };
    if let Ok(history) = window.history() {
        // If the URL cannot be updated, the results are still shown.
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&address));
    }
}
