//! The modules of `saga/` depend on each other in one direction.
use crate::paths::paths;
use crate::sources::{self, Source};

/// The modules of each stage. A module may import only those before it, so there is no cycle.
const STAGES: [(&str, &str); 7] = [
    ("text", "words error yaml names flow encoding privacy templates unsupported"),
    (
        "model",
        "data_fact caution caveat_kind table assumptions question premise caveat arguments model readings skips lasting single_write import edit importer",
    ),
    ("import", "native step_functions seata code formats discovery"),
    ("search and conclusion", "report review verdict"),
    ("fix", "fix"),
    ("output", "shared markdown sarif"),
    ("exports", "lib"),
];

fn rank(module: &str) -> Option<usize> {
    STAGES.iter().flat_map(|it| it.1.split(' ')).position(|it| it == module)
}

/// Returns the module from which `lib.rs` exports a name, or else the name.
fn home<'a>(lib: &'a Source, name: &'a str) -> &'a str {
    let exports =
        lib.text.split("pub use ").skip(1).filter_map(|it| it.split(';').next()?.split_once("::"));
    let mut homes =
        exports.filter(|(_, items)| items.split(['{', '}', ',']).any(|it| it.trim() == name));
    homes.next().map_or(name, |it| it.0)
}

#[test]
fn the_saga_pipeline_runs_one_way() {
    let sources = sources::all();
    let lib = sources.iter().find(|it| it.path == "saga/src/lib.rs").unwrap();
    let mut complaints = Vec::new();
    for source in sources.iter().filter(|it| it.is("rs")) {
        let Some(inside) = source.path.strip_prefix("saga/src/") else { continue };
        let own = inside.split(['/', '.']).next().unwrap();
        if rank(own).is_none() {
            complaints.push(source.complaint(1, "add this module to tests/tidy/saga_stages.rs"));
            continue;
        }
        for (line, path) in paths(source).into_iter().filter(|it| it.1[0] == "crate") {
            let used = home(lib, path[1]);
            if rank(used).is_none() || rank(used) > rank(own) {
                let text =
                    format!("`{own}` must not import `{used}`, which does not come before it");
                complaints.push(source.complaint(line, &text));
            }
        }
    }
    crate::show(&complaints);
}
