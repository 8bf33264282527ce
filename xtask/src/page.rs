//! Builds the site, either for a host ([`build`]) or quickly for this machine ([`preview`]).
mod editor;
mod html;
pub(crate) mod preview;
mod release;
mod runner;
mod scripts;
mod split;
pub(crate) mod wasm;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::files::root;
use crate::process::hash;
pub(crate) use release::{build, build_generators};

/// Returns the folder that [`build`] writes.
pub(crate) fn folder() -> PathBuf {
    root().join("dist")
}

/// Returns whether that folder holds a site, which may be out of date.
pub(crate) fn is_built() -> bool {
    folder().join("index.html").exists()
}

/// Reads every file below a folder, keyed by its relative URL.
pub(crate) fn read(folder: &Path) -> Result<BTreeMap<String, Vec<u8>>> {
    let mut files = BTreeMap::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(next) = folders.pop() {
        let entries =
            fs::read_dir(&next).with_context(|| format!("cannot read {}", next.display()))?;
        for entry in entries {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let name = path.strip_prefix(folder)?.to_string_lossy().replace('\\', "/");
                files.insert(name, fs::read(&path)?);
            }
        }
    }
    Ok(files)
}

/// Reads a text file of the workspace.
fn source(path: &str) -> Result<String> {
    fs::read_to_string(root().join(path)).with_context(|| format!("cannot read {path}"))
}
