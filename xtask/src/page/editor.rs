//! Bundles the Lab's code editor.
use std::fs;
use std::path::Path;

use anyhow::Result;

use super::scripts::{esbuild, licences};
use crate::environment::Environment;
use crate::process::run;

/// The entry point, relative to the folder that [`write()`] is given.
pub(super) const SCRIPT: &str = "editor/editor.js";
const NOTICE: &str = "/*! Includes CodeMirror, under the MIT licence: see LICENSES.txt */";

/// Writes `editor/` into the folder of the application's script. Each language pack is a separate file.
pub(super) fn write(environment: &Environment, folder: &Path) -> Result<()> {
    let folder = folder.join("editor");
    let mut command = esbuild(environment, &folder)?;
    command.args(["--format=esm", "--splitting", "web/editor/editor.js"]);
    run(command.arg(format!("--banner:js={NOTICE}")))?;
    let text = licences("web/editor", |name| !name.contains("esbuild"))?;
    Ok(fs::write(folder.join("LICENSES.txt"), text)?)
}
