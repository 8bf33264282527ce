//! Bundles JavaScript, and collects the licences of the npm packages that it includes.
use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::environment::Environment;
use crate::files::root;
use crate::npm::lock;

/// Returns the command that bundles entry points into a folder. Minifying also selects Workbox's production mode.
pub(super) fn esbuild(environment: &Environment, folder: &Path) -> Result<Command> {
    // The native binary, which needs no Node.js.
    let (os, cpu) = lock::platform();
    let program = if cfg!(windows) { "esbuild.exe" } else { "bin/esbuild" };
    let program = format!("web/editor/node_modules/@esbuild/{os}-{cpu}/{program}");
    let mut command = environment.own(root().join(program))?;
    command.args(["--bundle", "--minify", "--charset=utf8", "--log-level=warning"]);
    // wasm-bindgen repeats the chunk loader's key for each split point.
    command.arg("--log-override:duplicate-object-key=silent");
    command.arg(format!("--outdir={}", folder.display()));
    Ok(command)
}

/// Returns the name, version and licence text of each bundled package that a folder locks.
pub(super) fn licences(folder: &str, is_bundled: fn(&str) -> bool) -> Result<String> {
    let folder = root().join(folder);
    let mut text = String::new();
    for package in lock::packages(&folder)?.iter().filter(|it| is_bundled(&it.name)) {
        let file = folder.join(&package.path).join("LICENSE");
        let licence =
            fs::read_to_string(&file).with_context(|| format!("cannot read {}", file.display()))?;
        writeln!(text, "== {} {} ==\n\n{}\n", package.name, package.version, licence.trim())?;
    }
    Ok(text)
}
