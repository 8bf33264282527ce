//! Builds the site, either for a host ([`build`]) or quickly for this machine ([`preview`]).
mod archive;
mod editor;
mod html;
mod imports;
pub(crate) mod preview;
mod pyodide;
mod release;
mod runner;
mod scripts;
mod split;
pub(crate) mod trunk;
pub(crate) mod wasm;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

use crate::files::{self, root};
use crate::process::hash;
pub(crate) use release::build;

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
    let read = |path: PathBuf| {
        let name = path.strip_prefix(folder)?.to_string_lossy().replace('\\', "/");
        Ok((name, fs::read(&path)?))
    };
    files::below(folder, &[])?.into_iter().map(read).collect()
}

/// Reads a text file of the workspace.
fn source(path: &str) -> Result<String> {
    fs::read_to_string(root().join(path)).with_context(|| format!("cannot read {path}"))
}
