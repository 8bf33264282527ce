//! The modules of `core/src/story` depend on each other in the order that `story.rs` states.
use crate::Complaint;
use crate::paths::paths;
use crate::sources::{self, Source};

const MAX_LAYERS: usize = 10;

fn layers(root: &str) -> Vec<&str> {
    root.lines().filter_map(|line| line.strip_prefix("// - `")?.split('`').next()).collect()
}

/// Reports the paths that lead to a later layer, or to a re-export that hides its layer.
fn backward_imports(source: &Source, layers: &[&str]) -> Vec<Complaint> {
    let inside =
        source.path.strip_prefix("core/src/story/").and_then(|path| path.strip_suffix(".rs"));
    let Some(inside) = inside.filter(|path| !path.contains("/tests")) else { return Vec::new() };
    let module: Vec<&str> = inside.split('/').collect();
    let Some(rank) = layers.iter().position(|layer| *layer == module[0]) else {
        return vec![source.complaint(1, "add this module to the layers in core/src/story.rs")];
    };

    let complaint = |(line, path): (usize, Vec<&str>)| {
        let ascents = path.iter().take_while(|segment| **segment == "super").count();
        let used = match path[..] {
            ["crate", "story", used, ..] => used,
            _ if ascents == module.len() => path.get(ascents)?,
            _ => return None,
        };
        let text =
            format!("`{}` must not import `{used}`, which is not an earlier layer", module[0]);
        (!layers[..=rank].contains(&used)).then(|| source.complaint(line, &text))
    };
    paths(source).into_iter().filter_map(complaint).collect()
}

#[test]
fn the_story_flows_one_way() {
    let sources = sources::all();
    let layers =
        layers(&sources.iter().find(|source| source.path == "core/src/story.rs").unwrap().text);
    assert!(layers.len() <= MAX_LAYERS, "{layers:?}");
    crate::check(|source| backward_imports(source, &layers));
}

#[test]
fn a_backward_import_is_found_in_every_spelling() {
    for (file, text, count) in [
        ("facts", "use super::{cause::Link, words};", 1),
        ("facts", "use super::Cause;", 1),
        ("facts/saga", "use crate::{story::{cause, words::list}, trace};", 1),
        ("facts/saga", "fn f() { super::super::cause::of(); }", 1),
        ("facts/saga", "use super::order;", 0),
        ("cause", "use super::facts::saga;", 0),
        ("other", "", 1),
    ] {
        let source = Source { path: format!("core/src/story/{file}.rs"), text: text.into() };
        assert_eq!(backward_imports(&source, &["words", "facts", "cause"]).len(), count, "{text}");
    }
}
