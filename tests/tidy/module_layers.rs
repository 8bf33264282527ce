//! The modules of the core depend on each other in the order that their parent states. The compiler
//! keeps only the crates apart.
use std::collections::BTreeMap;

use crate::Complaint;
use crate::paths::paths;
use crate::sources::{self, Source};

const MAX_LAYERS: usize = 10;
/// In a list of layers, the items that the parent module defines itself.
const PARENT: &str = "self";

/// The modules of `core/protocols` that are not protocols.
const SHARED: [&str; 5] = ["protocol", "vocabulary", "display_names", "num", "words"];

/// The layers of one crate or module of the core.
struct Layers<'a> {
    /// The folder of the submodules.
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
        let inside = source.path.strip_prefix(&format!("{}/", self.parent));
        let Some(inside) = inside.and_then(|path| path.strip_suffix(".rs")) else {
            return Vec::new();
        };
        if inside == "lib" || inside.contains("/tests") {
            return Vec::new();
        }
        let module: Vec<&str> = inside.split('/').collect();
        let own = module[0];
        let Some(own_rank) = self.ranks.get(own) else {
            let text = format!("add this module to the layers of {}", self.parent);
            return vec![source.complaint(1, &text)];
        };

        let mut complaints = Vec::new();
        for (line, path) in paths(source) {
            let ascents = path.iter().take_while(|segment| **segment == "super").count();
            let used = match path[..] {
                ["crate", used, ..] if self.parent.ends_with("/src") => used,
                ["crate", parent, used, ..] if self.parent.rsplit('/').next() == Some(parent) => {
                    used
                }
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

/// Reports the paths by which one built-in protocol reaches another.
fn between_protocols(source: &Source) -> Vec<Complaint> {
    let inside = source.path.strip_prefix("core/protocols/src/");
    let Some(own) = inside.and_then(|path| path.split(['/', '.']).next()) else {
        return Vec::new();
    };
    let depth = source.path.matches('/').count() - 2;
    let is_other = |path: &[&str]| {
        let ascents = path.iter().take_while(|segment| **segment == "super").count();
        let used = if path[0] == "crate" {
            path.get(1)
        } else {
            path.get(ascents).filter(|_| ascents == depth)
        };
        used.is_some_and(|used| *used != own && !SHARED.contains(used))
    };

    let advice = "a protocol is read beside its paper, so nothing in this crate may import it";
    let found = paths(source).into_iter().filter(|(_, path)| is_other(path));
    found.map(|(line, _)| source.complaint(line, advice)).collect()
}

#[test]
fn protocols_do_not_know_each_other() {
    crate::check(between_protocols);
}

#[test]
fn an_import_of_another_protocol_is_found() {
    for (file, text, count) in [
        ("three_phase", "use crate::{protocol::Role, two_phase::Message};", 1),
        ("three_phase/sheet", "use super::super::two_phase::Message;", 1),
        ("three_phase/sheet", "use super::Message;", 0),
        ("vocabulary", "use crate::kv::Message;", 1),
    ] {
        let source = Source { path: format!("core/protocols/src/{file}.rs"), text: text.into() };
        assert_eq!(between_protocols(&source).len(), count, "{text}");
    }
}

#[test]
fn the_engine_and_the_explanations_have_layers() {
    for folder in ["core/engine/src", "core/explain/src"] {
        let root = file(&format!("{folder}/lib.rs"));
        let layers = Layers::read(folder, &root.text);
        crate::check(|source| layers.backward_imports(source));
    }
}

/// The story's modules may not import through a re-export, which would hide its layer.
#[test]
fn the_story_flows_one_way() {
    let story = file("core/explain/src/story.rs");
    let layers = Layers::read("core/explain/src/story", &story.text);
    crate::check(|source| layers.backward_imports(source));
}

#[test]
fn the_contract_of_protocols_has_layers() {
    let protocol = file("core/protocols/src/protocol.rs");
    let layers =
        Layers::read("core/protocols/src/protocol", &protocol.text).with_re_exports(&protocol);
    crate::check(|source| layers.backward_imports(source));
}

#[test]
fn a_backward_import_is_found_in_every_spelling() {
    let layers =
        Layers::read("core/explain/src/story", "// - `words`:\n// - `facts`:\n// - `cause`:\n");
    for (file, text, count) in [
        ("facts", "use super::{cause::Link, words};", 1),
        ("facts", "use super::Cause;", 1),
        ("facts/saga", "use crate::{story::{cause, words::list}, trace};", 1),
        ("facts/saga", "fn f() { super::super::cause::of(); }", 1),
        ("facts/saga", "use super::order;", 0),
        ("cause", "use super::facts::saga;", 0),
        ("other", "", 1),
    ] {
        let source =
            Source { path: format!("core/explain/src/story/{file}.rs"), text: text.into() };
        assert_eq!(layers.backward_imports(&source).len(), count, "{text}");
    }
}

#[test]
fn a_re_export_has_the_layer_of_its_module() {
    let text = "// - `work`, `timer`: values\n// - `info`: a `Variant`\n// - `self`, `setup`: the rest\n\
                pub use info::{ProtocolInfo, Variant};\npub use work::Work;\n";
    let parent = Source { path: "core/protocols/src/protocol.rs".into(), text: text.into() };
    let layers = Layers::read("core/protocols/src/protocol", &parent.text).with_re_exports(&parent);
    for (file, text, count) in [
        ("timer", "use super::Work;", 0),
        ("timer", "use super::{Variant, Work};", 1),
        ("timer", "macro_rules! m { () => { $crate::protocol::ProtocolInfo } }", 1),
        ("info", "use super::Machine;", 1),
        ("setup", "use super::{Machine, Variant};", 0),
    ] {
        let source =
            Source { path: format!("core/protocols/src/protocol/{file}.rs"), text: text.into() };
        assert_eq!(layers.backward_imports(&source).len(), count, "{text}");
    }
}
