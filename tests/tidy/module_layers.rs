//! The modules of `core/src/story` and `core/src/protocol` depend on each other in the order that
//! `story.rs` and `protocol.rs` state.
use std::collections::BTreeMap;

use crate::Complaint;
use crate::paths::paths;
use crate::sources::{self, Source};

const MAX_LAYERS: usize = 10;
/// In a list of layers, the items that the parent module defines itself.
const PARENT: &str = "self";

/// The layers of one module of the core.
struct Layers<'a> {
    parent: &'a str,
    /// The layer of each submodule, counted from 0, and of each re-export that may be imported.
    ranks: BTreeMap<&'a str, usize>,
}

impl<'a> Layers<'a> {
    /// Reads the list in the parent's file, in which each line names the modules of one layer.
    fn read(parent: &'a str, text: &'a str) -> Self {
        let lines = text.lines().filter_map(|line| line.strip_prefix("// - ")?.split_once(':'));
        let mut ranks = BTreeMap::new();
        for (rank, (modules, _)) in lines.enumerate() {
            assert!(rank < MAX_LAYERS, "`{parent}` has more than {MAX_LAYERS} layers");
            ranks.extend(modules.split('`').skip(1).step_by(2).map(|module| (module, rank)));
        }
        Self { parent, ranks }
    }

    /// Gives each name that the parent re-exports the layer of its module.
    fn with_re_exports(mut self, parent: &'a Source) -> Self {
        for (_, path) in paths(parent) {
            if let [module, name] = path[..]
                && let Some(&rank) = self.ranks.get(module)
            {
                self.ranks.entry(name).or_insert(rank);
            }
        }
        self
    }

    /// Reports the paths that lead to a later layer, or to a name whose layer is unknown.
    fn backward_imports(&self, source: &Source) -> Vec<Complaint> {
        let inside = source.path.strip_prefix(&format!("core/src/{}/", self.parent));
        let Some(inside) = inside.and_then(|path| path.strip_suffix(".rs")) else {
            return Vec::new();
        };
        if inside.contains("/tests") {
            return Vec::new();
        }
        let module: Vec<&str> = inside.split('/').collect();
        let own = module[0];
        let Some(own_rank) = self.ranks.get(own) else {
            let text = format!("add this module to the layers in core/src/{}.rs", self.parent);
            return vec![source.complaint(1, &text)];
        };

        let mut complaints = Vec::new();
        for (line, path) in paths(source) {
            let ascents = path.iter().take_while(|segment| **segment == "super").count();
            let used = match path[..] {
                ["crate", parent, used, ..] if parent == self.parent => used,
                _ if ascents == module.len() && ascents < path.len() => path[ascents],
                _ => continue,
            };
            let rank = self.ranks.get(used).or_else(|| self.ranks.get(PARENT));
            if rank.is_none_or(|rank| rank > own_rank) {
                let text = format!(
                    "`{own}` must not import `{used}`, which is not in its own or an earlier layer"
                );
                complaints.push(source.complaint(line, &text));
            }
        }
        complaints
    }
}

fn file(path: &str) -> Source {
    sources::all().into_iter().find(|source| source.path == path).expect("the file exists")
}

/// The story's modules may not import through a re-export, which would hide its layer.
#[test]
fn the_story_flows_one_way() {
    let story = file("core/src/story.rs");
    let layers = Layers::read("story", &story.text);
    crate::check(|source| layers.backward_imports(source));
}

#[test]
fn the_contract_of_protocols_has_layers() {
    let protocol = file("core/src/protocol.rs");
    let layers = Layers::read("protocol", &protocol.text).with_re_exports(&protocol);
    crate::check(|source| layers.backward_imports(source));
}

#[test]
fn a_backward_import_is_found_in_every_spelling() {
    let layers = Layers::read("story", "// - `words`:\n// - `facts`:\n// - `cause`:\n");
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
        assert_eq!(layers.backward_imports(&source).len(), count, "{text}");
    }
}

#[test]
fn a_re_export_has_the_layer_of_its_module() {
    let text = "// - `work`, `timer`: values\n// - `info`: a `Variant`\n// - `self`, `setup`: the rest\n\
                pub use info::{ProtocolInfo, Variant};\npub use work::Work;\n";
    let parent = Source { path: "core/src/protocol.rs".into(), text: text.into() };
    let layers = Layers::read("protocol", &parent.text).with_re_exports(&parent);
    for (file, text, count) in [
        ("timer", "use super::Work;", 0),
        ("timer", "use super::{Variant, Work};", 1),
        ("timer", "macro_rules! m { () => { $crate::protocol::ProtocolInfo } }", 1),
        ("info", "use super::Machine;", 1),
        ("setup", "use super::{Machine, Variant};", 0),
    ] {
        let source = Source { path: format!("core/src/protocol/{file}.rs"), text: text.into() };
        assert_eq!(layers.backward_imports(&source).len(), count, "{text}");
    }
}
