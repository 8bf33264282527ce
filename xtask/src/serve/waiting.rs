//! The page that takes the place of one that is not built yet.
use std::collections::BTreeMap;

use super::log::Log;
use super::site::Status;
use crate::page::preview::Part;

/// Returns the page for a URL that needs these parts.
pub(super) fn page(needed: &[Part], parts: &BTreeMap<Part, Status>) -> String {
    let error = needed.iter().find_map(|part| match &parts[part] {
        Status::Failed { error } => Some(error.replace('&', "&amp;").replace('<', "&lt;")),
        _ => None,
    });
    let (title, text) = match error {
        Some(error) => (
            "The build failed",
            format!(
                "<p>Fix the error, then stop <code>cargo xtask serve</code> and start it again. This page \
                 reloads by itself.</p><pre>{error}</pre>"
            ),
        ),
        None => (
            "This page is being built",
            "<p>It opens by itself when it is ready. The first build takes a few minutes, and the last crates take the \
             longest to compile.</p>"
                .to_owned(),
        ),
    };
    let rows: Vec<String> = parts.iter().map(|(part, status)| row(*part, status)).collect();
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>{title} · Coordinator</title><link rel=\"icon\" href=\"data:,\">\
         <style>{}</style><script type=\"module\">{}</script></head>\
         <body><main><h1>{title}</h1>{text}<ul>{}</ul></main></body></html>\n",
        include_str!("waiting.css"),
        include_str!("waiting.js"),
        rows.concat()
    )
}

fn row(part: Part, status: &Status) -> String {
    let title = part.title();
    let (name, bar) = match status {
        Status::Ready if part == Part::Play => (format!(r#"<a href="/">{title}</a>"#), None),
        Status::Building { .. } => (title.to_owned(), Some(units(status))),
        _ => (title.to_owned(), None),
    };
    let bar = bar.map_or_else(String::new, |units| {
        let value = units.map(|(done, all)| format!(r#" value="{done}" max="{all}""#));
        format!(r#"<progress aria-label="{title}"{}></progress>"#, value.unwrap_or_default())
    });
    format!("<li><b>{name}</b><span>{}</span>{bar}</li>", describe(status))
}

/// Returns the progress of the current compilation, if there is one.
fn units(status: &Status) -> Option<(u32, u32)> {
    match status {
        Status::Building { step: Part::COMPILING, log } => Log::read(log).progress(),
        _ => None,
    }
}

/// Describes a status in a few words, such as "Compiling, 45 of 120".
pub(super) fn describe(status: &Status) -> String {
    match (status, units(status)) {
        (Status::Queued, _) => "Waiting".to_owned(),
        (Status::Building { step, .. }, Some((done, all))) => format!("{step}, {done} of {all}"),
        (Status::Building { step, .. }, None) => (*step).to_owned(),
        (Status::Ready, _) => "Ready".to_owned(),
        (Status::Failed { .. }, _) => "Failed".to_owned(),
    }
}
