//! Lists the files of the saga kits, and rebuilds the crate when a task changes, which `include_dir!` cannot request.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=tasks");
    list_kit("python", "coordinator_saga", &["py", "pyi", "typed"])?;
    list_kit("javascript", "coordinator-saga", &["mjs", "mts"])
}

/// Writes an array with the path and text of each source in `kits/{language}` whose path starts with `prefix`.
///
/// `include_dir!` would also embed the bytecode that Python caches beside its sources.
fn list_kit(language: &str, prefix: &str, extensions: &[&str]) -> io::Result<()> {
    let folder = format!("kits/{language}");
    println!("cargo::rerun-if-changed={folder}");
    let mut entries = Vec::new();
    for file in files(Path::new(&folder))? {
        let path = file.strip_prefix(&folder).map_err(io::Error::other)?;
        let path = path.to_string_lossy().replace('\\', "/");
        let is_source = file.extension().is_some_and(|it| extensions.iter().any(|own| it == *own));
        if is_source && path.starts_with(prefix) {
            entries.push(format!("({path:?}, {:?})", fs::read_to_string(&file)?));
        }
    }
    entries.sort();
    let output = PathBuf::from(env::var_os("OUT_DIR").ok_or(io::ErrorKind::NotFound)?);
    fs::write(output.join(format!("{language}.rs")), format!("[{}]", entries.join(",\n")))
}

/// Returns the files in a folder and its subfolders.
fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        found.extend(if path.is_dir() { files(&path)? } else { vec![path] });
    }
    Ok(found)
}
