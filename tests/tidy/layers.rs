//! The layers of the web crate, and the rule that only `routes` knows URL formats.
use crate::Complaint;
use crate::paths::paths;
use crate::sources::{Source, code_of};

/// Each layer, and the paths outside itself that it may use. Every page counts as a layer of its own.
const LAYERS: [(&str, &[&str]); 8] = [
    ("app", &["pages", "editor", "widgets", "hooks", "run", "platform", "routes"]),
    ("pages", &["editor", "widgets", "hooks", "run", "platform", "routes"]),
    ("editor", &["widgets", "hooks", "run", "platform", "routes"]),
    ("widgets", &["hooks", "run", "platform", "routes"]),
    ("hooks", &["run", "platform", "routes"]),
    // `run` must not touch the browser; `Answer` is plain data.
    ("run", &["routes", "platform::worker::Answer"]),
    ("platform", &["routes"]),
    ("routes", &[]),
];
/// Folders that use the web crate from outside.
const CLIENTS: [&str; 3] = ["web/src/bin/", "web/prerender/", "tests/browser/"];
/// Text that indicates that a URL is being built or parsed.
const URL_SYNTAX: [&str; 7] =
    ["#/", ".html#", ".route()", "_ROUTE", "_PAGE}{", "\"learn/", "}learn/"];

/// Reports paths that lead to a higher layer or another page.
pub(crate) fn forbidden_imports(source: &Source) -> Vec<Complaint> {
    if source.is("rs") && CLIENTS.iter().any(|folder| source.path.starts_with(folder)) {
        return paths_outside(source, &[], &LAYERS.map(|(layer, _)| layer));
    }
    let Some(module) = module_of(source) else { return Vec::new() };
    let Some((_, lower)) = LAYERS.iter().find(|(layer, _)| *layer == module[0]) else {
        return vec![source.complaint(1, "this file is in no layer: move it into one")];
    };
    let own = match module[..] {
        ["pages", page, ..] => format!("pages::{page}"),
        _ => module[0].to_owned(),
    };
    let allowed = [&[own.as_str()], *lower].concat();
    paths_outside(source, &module, &allowed)
}

/// Reports URL formats outside `routes`.
pub(crate) fn stray_urls(source: &Source) -> Vec<Complaint> {
    if module_of(source).is_none_or(|module| module[0] == "routes") {
        return Vec::new();
    }
    source
        .lines_without_tests()
        .filter(|(_, line)| URL_SYNTAX.iter().any(|syntax| code_of(line).contains(syntax)))
        .map(|(line, _)| source.complaint(line, "build and parse URLs in web/src/routes"))
        .collect()
}

fn module_of(source: &Source) -> Option<Vec<&str>> {
    let path = source.path.strip_circumfix("web/src/", ".rs")?;
    (path != "lib").then(|| path.split('/').collect())
}

/// Reports paths into the web crate that start with none of `allowed`. `module` is empty for a client.
fn paths_outside(source: &Source, module: &[&str], allowed: &[&str]) -> Vec<Complaint> {
    let report = |(line, path): (usize, Vec<&str>)| {
        let path = resolve(&path, module)?.join("::");
        let is_within = |prefix: &&str| format!("{path}::").starts_with(&format!("{prefix}::"));
        let text = format!("`{path}` is not allowed here: use only {}", allowed.join(", "));
        (!allowed.iter().any(is_within)).then(|| source.complaint(line, &text))
    };
    paths(source).into_iter().filter_map(report).collect()
}

/// Returns a path from the root of the web crate, or `None` if it is local or leads to another crate.
fn resolve<'a>(path: &[&'a str], module: &[&'a str]) -> Option<Vec<&'a str>> {
    match (path, module) {
        (["coordinator_web", rest @ ..], []) | (["crate", rest @ ..], [_, ..]) => {
            Some(rest.to_vec())
        }
        (["self", rest @ ..], _) => resolve(rest, module),
        (["super", rest @ ..], [parent @ .., _]) => {
            resolve(rest, parent).or_else(|| Some([parent, rest].concat()))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(module: &str, text: &str) -> Source {
        Source { path: format!("web/src/{module}.rs"), text: text.to_owned() }
    }

    #[test]
    fn forbidden_imports_are_found_in_every_spelling() {
        for (module, text) in [
            ("pages/lab", "use crate::pages::learn::mount;"),
            ("pages/lab", "use crate::{\n    pages::{lab::{A, B}, learn::C},\n    run,\n};"),
            ("pages/lab", "use super::learn;"),
            ("pages/lab", "use super::*;"),
            ("pages/lab", "use crate::pages::{self as all};"),
            ("pages/lab", "use crate::pages::labels;"),
            ("pages/lab/state", "use super::{editor, super::learn};"),
            ("editor/frame", "use crate::pages::sagas::Sagas;"),
            ("widgets/menu", "use crate::editor::frame;"),
            ("widgets/menu", "html! { <crate::pages::play::Play /> }"),
            ("widgets/menu", "let x = super::super::app::f();"),
            ("widgets/menu", "use crate::views::stage;"),
            ("run/store", "use crate::platform::storage;"),
            ("bin/app", "use coordinator_web::{app, store::State};"),
            ("helpers", ""),
        ] {
            assert_eq!(forbidden_imports(&source(module, text)).len(), 1, "{module}: {text}");
        }
    }

    #[test]
    fn a_page_may_use_itself_and_lower_layers() {
        let text =
            "use super::{editor, hooks::*};\nuse crate::run; // crate::app\npub(crate) fn f() {}";
        assert_eq!(forbidden_imports(&source("pages/lab/state", text)), [""; 0]);
    }

    #[test]
    fn url_formats_are_allowed_only_in_routes() {
        let text = "format!(\"#/check/{code}\")";
        assert_eq!(stray_urls(&source("pages/lab", text)).len(), 1);
        assert_eq!(stray_urls(&source("routes/lab", text)), [""; 0]);
    }
}
