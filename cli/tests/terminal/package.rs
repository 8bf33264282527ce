//! A quick check that each packaged crate is self-contained. `cargo xtask package` installs and runs them.

use std::{fs, path::Path, process::Command};

#[test]
fn packages_contain_their_licences_and_every_file_that_they_include() {
    let names = [
        "checker",
        "lab",
        "workflow",
        "design",
        "saga",
        "input",
        "core",
        "core/protocols",
        "core/engine",
        "core/explain",
        "program",
        "cli",
    ];
    for name in names {
        let folder = Path::new("..").join(name);
        let mut cargo = Command::new(env!("CARGO"));
        cargo.current_dir(&folder).args(["package", "--list", "--allow-dirty", "--offline"]);
        let output = cargo.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let list = String::from_utf8(output.stdout).unwrap();
        for file in ["README.md", "LICENSE-MIT", "LICENSE-APACHE"] {
            assert!(list.lines().any(|it| it == file), "the package of {name} lacks {file}");
        }
        let files: Vec<_> = list.lines().flat_map(|it| folder.join(it).canonicalize()).collect();
        for source in files.iter().filter(|file| file.extension().is_some_and(|it| it == "rs")) {
            for path in included(&fs::read_to_string(source).unwrap()) {
                let file = source.with_file_name(path).canonicalize().unwrap();
                assert!(files.contains(&file), "{path} in {} is not packaged", source.display());
            }
        }
    }
}

/// Returns the paths of the files that a Rust source reads at compile time.
fn included(source: &str) -> impl Iterator<Item = &str> {
    let starts = ["include_str!(\"", "include_bytes!(\"", "include!(\"", "#[path = \""];
    let rests = starts.into_iter().flat_map(|start| source.split(start).skip(1));
    rests.filter_map(|rest| rest.split('"').next())
}
