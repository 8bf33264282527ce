//! Lists the files of the tasks and the saga kits, which the crate embeds.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
};

fn main() -> io::Result<()> {
    // A browser cannot run Rust programs, so it need not download their sources.
    let is_wasm = env::var("CARGO_CFG_TARGET_FAMILY").is_ok_and(|it| it.contains("wasm"));
    let extensions: &[_] =
        if is_wasm { &["toml", "py", "mjs"] } else { &["toml", "py", "mjs", "rs"] };
    list("tasks", extensions, |path| !path.starts_with("rules/"))?;

    list("kits/python", &["py", "pyi", "typed"], |path| path.starts_with("coordinator_saga"))?;
    list("kits/javascript", &["mjs", "mts"], |path| path.starts_with("coordinator-saga"))
}

/// Writes an array with the path and text of each selected file in `folder`, to a file that is named after the folder.
fn list(folder: &str, extensions: &[&str], is_selected: fn(&str) -> bool) -> io::Result<()> {
    println!("cargo::rerun-if-changed={folder}");
    let mut entries = Vec::new();
    for file in files(Path::new(folder))? {
        let path = file.strip_prefix(folder).map_err(io::Error::other)?;
        let path = path.to_string_lossy().replace('\\', "/");
        let is_source = file.extension().is_some_and(|it| extensions.iter().any(|own| it == *own));
        if is_source && is_selected(&path) {
            entries.push(format!("({path:?}, {:?})", fs::read_to_string(&file)?));
        }
    }
    entries.sort();
    let output = PathBuf::from(env::var_os("OUT_DIR").ok_or(io::ErrorKind::NotFound)?);
    let name = folder.trim_start_matches("kits/");
    fs::write(output.join(format!("{name}.rs")), format!("[{}]", entries.join(",\n")))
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
