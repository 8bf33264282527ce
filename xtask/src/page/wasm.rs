//! Compiles the site's WebAssembly modules and generates their JavaScript bindings.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::built;
use crate::process::{hash, run_if_changed};
use crate::toolchain::WASM;

/// The binaries of the workers. `AnyRequest::worker_kind` says which one answers a request.
pub(super) const WORKERS: [&str; 3] = ["worker", "file_worker", "saga_worker"];

/// Returns the command that compiles some packages for the browser. `--bin` selects among their binaries.
pub(super) fn compile(
    environment: &Environment,
    profile: &str,
    packages: &[&str],
) -> Result<Command> {
    let mut command = environment.command("cargo")?;
    command.args(["build", "--locked", "--target", WASM, "--profile", profile]);
    command.args(packages.iter().map(|package| format!("--package={package}")));
    Ok(command)
}

/// Returns the path of a compiled binary.
pub(super) fn compiled(profile: &str, name: &str) -> PathBuf {
    built().join(WASM).join(profile).join(format!("{name}.wasm"))
}

/// Returns the command that turns `NAME.wasm` into `NAME.js` and `NAME_bg.wasm` in a folder.
pub(super) fn bindgen(environment: &Environment, module: &Path, folder: &Path) -> Result<Command> {
    let mut command = environment.command("wasm-bindgen")?;
    command.args(["--target=web", "--no-typescript", "--out-dir"]).arg(folder).arg(module);
    Ok(command)
}

/// Writes `BINARY_loader.js`, which starts `MODULE.js`. The content security policy forbids inline scripts.
pub(super) fn write_loader(binary: &str, module: &str, folder: &Path) -> Result<()> {
    let script = format!("import init from './{module}.js';\nawait init();\n");
    Ok(fs::write(folder.join(format!("{binary}_loader.js")), script)?)
}

/// Writes `BINARY_loader.js`, which asks the page for the finished `module` and starts it with the bindings in `NAME.js`.
/// `web/src/platform/worker/download.rs` answers, and needs the size to show its progress.
pub(super) fn write_worker_loader(
    binary: &str,
    name: &str,
    module: &Path,
    folder: &Path,
) -> Result<()> {
    // With the hash in the URL, these bindings never get a cached module of another build.
    let content = fs::read(module)?;
    let (version, bytes) = (hash(&content), content.len());
    let script = format!(
        "import init from './{name}.js';\n\
         postMessage({{ module: '{name}_bg.wasm?{version}', bytes: {bytes} }});\n\
         const {{ data }} = await new Promise((resolve) => addEventListener('message', resolve, {{ once: true }}));\n\
         await init({{ module_or_path: data }});\n"
    );
    Ok(fs::write(folder.join(format!("{binary}_loader.js")), script)?)
}

/// Optimises a module with `wasm-opt` and copies the result into a folder. The result is cached beside the module.
pub(crate) fn optimise(
    environment: &Environment,
    module: &Path,
    flags: &[&str],
    folder: &Path,
) -> Result<()> {
    let optimised = module.with_added_extension("optimised");
    let mut command = environment.command("wasm-opt")?;
    command.args(flags).arg(module).arg("--output").arg(&optimised);
    run_if_changed(&mut command, module, &optimised)?;
    fs::copy(optimised, folder.join(module.file_name().expect("a module is a file")))?;
    Ok(())
}

/// Returns a folder for intermediate files, which later builds reuse.
pub(crate) fn work_folder(name: &str) -> Result<PathBuf> {
    let folder = built().join(name);
    fs::create_dir_all(&folder)?;
    Ok(folder)
}
