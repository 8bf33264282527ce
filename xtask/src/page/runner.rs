//! Writes `runner/`, which runs Python and JavaScript programs in the tab.
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine};
use tinyjson::JsonValue;

use super::scripts::{esbuild, licences};
use super::{pyodide, source};
use crate::environment::Environment;
use crate::files::root;
use crate::process::run;

/// The crate of the search. It is compiled together with the worker, so that they share the core.
pub(super) const PACKAGE: &str = "coordinator-runner";
/// The name of its binary, and the file that wasm-bindgen makes of it.
pub(super) const MODULE: &str = "runner";
pub(super) const WASM: &str = "runner_bg.wasm";
/// The folder in the site. The caller puts [`WASM`] into it.
pub(super) const FOLDER: &str = "runner";
/// The folder of the scripts and their npm packages.
pub(super) const SOURCES: &str = "web/runner";

/// The packages and scopes in `typescript.js`. Only Sucrase's command line needs its other dependencies.
const PARSER_PACKAGES: [&str; 5] =
    ["acorn", "sucrase", "@jridgewell/", "lines-and-columns", "ts-interface-checker"];

/// Writes everything but the WebAssembly of the search. `bindings` is wasm-bindgen's output folder.
pub(super) fn write(environment: &Environment, bindings: &Path, site: &Path) -> Result<()> {
    let folder = site.join(FOLDER);
    run(esbuild(environment, &folder)?.args(["--format=esm", "web/runner/client.js"]))?;
    // The worker evaluates this bundle as a function, where `import.meta` is a syntax error.
    let mut command = esbuild(environment, &folder)?;
    command.args(["--format=iife", "--loader:.py=text", "--define:import.meta.url=undefined"]);
    command.arg(format!("--alias:{PACKAGE}={}", bindings.join("runner.js").display()));
    run(command.arg("sandbox=web/runner/sandbox/worker.js"))?;
    let frame = frame(&source("web/runner/runner.html")?, &source("web/runner/frame.js")?)?;
    fs::write(folder.join("runner.html"), frame)?;
    write_saga_kits(environment, &folder)?;
    write_parser(environment, &folder)?;
    pyodide::write(environment, &folder)
}

/// Writes the module that removes the types from TypeScript.
fn write_parser(environment: &Environment, folder: &Path) -> Result<()> {
    let mut command = esbuild(environment, folder)?;
    command.args(["--format=esm", "web/runner/typescript.js"]);
    run(command.arg("--banner:js=/*! Includes Acorn and Sucrase: see LICENSES.txt */"))?;
    let is_bundled = |name: &str| PARSER_PACKAGES.iter().any(|it| name.starts_with(it));
    Ok(fs::write(folder.join("LICENSES.txt"), licences(SOURCES, is_bundled)?)?)
}

/// Writes the kits that record sagas, without the parts that need Node.js, Temporal or the CLI.
fn write_saga_kits(environment: &Environment, folder: &Path) -> Result<()> {
    let mut command = esbuild(environment, folder)?;
    command.args(["--format=esm", "--keep-names", "--external:*/node.mjs"]);
    run(command.arg("saga-kit=program/kits/javascript/coordinator-saga.mjs"))?;
    // Sorted, so that equal sources give an equal site.
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(root().join("program/kits/python/coordinator_saga"))? {
        let path = entry?.path();
        let name = path.file_stem().unwrap_or_default().to_string_lossy();
        let is_needed = !name.starts_with("temporal") && name != "check";
        if is_needed && path.extension().is_some_and(|it| it == "py") {
            let text = JsonValue::from(fs::read_to_string(&path)?).stringify()?;
            files.insert(name.to_string(), format!(r#""coordinator_saga/{name}.py":{text}"#));
        }
    }
    let members: Vec<String> = files.into_values().collect();
    Ok(fs::write(folder.join("saga-kit.json"), format!("{{{}}}", members.join(",")))?)
}

/// Returns the frame with its script as a `data:` URL, the only kind that its policy allows.
fn frame(template: &str, script: &str) -> Result<String> {
    let placeholder = r#"src="frame.js""#;
    ensure!(template.contains(placeholder), "runner.html must contain `{placeholder}`");
    let attribute =
        format!(r#"src="data:text/javascript;base64,{}""#, BASE64_STANDARD.encode(script));
    Ok(template.replace(placeholder, &attribute))
}
