//! `cargo xtask js`: the engine as a module that any page can import, with its TypeScript declarations.
use std::fs;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::{self, root};
use crate::package::copy_licences;
use crate::page::wasm;
use crate::process::{run, run_if_changed};
use crate::toolchain::WASM;

/// The module's name, which is also the prefix of the other generated files.
const MODULE: &str = "coordinator";

/// Builds the module, its declarations and its WebAssembly into `js/pkg`.
pub(crate) fn build(environment: &Environment) -> Result<()> {
    let target = root().join("js/pkg");
    let draft = files::draft_of(&target)?;
    // Small, as the page is; and as a module alone, since for a Rust library every dependency is compiled twice.
    run(environment.command("cargo")?.args([
        "rustc",
        "--package=coordinator-js",
        "--lib",
        "--crate-type=cdylib",
        "--profile=page",
        "--locked",
        "--target",
        WASM,
    ]))?;
    let compiled = files::built().join(WASM).join("page/coordinator_js.wasm");
    let work = wasm::work_folder("js-module")?;
    let module = work.join(format!("{MODULE}_bg.wasm"));
    let mut bindgen = environment.command("wasm-bindgen")?;
    bindgen.args(["--target=web", "--out-name", MODULE, "--out-dir"]).arg(&work);
    run_if_changed(bindgen.arg(&compiled), &compiled, &module)?;
    wasm::optimise(environment, &module, &["-Oz"], &draft)?;
    for name in [".js", ".d.ts", "_bg.wasm.d.ts"].map(|suffix| format!("{MODULE}{suffix}")) {
        fs::copy(work.join(&name), draft.join(name))?;
    }
    copy_licences(&draft)?;
    files::publish(&draft, &target)?;
    environment.say(&format!("the engine for JavaScript is in {}", target.display()))
}

/// Returns whether the module has been built.
pub(crate) fn is_built() -> bool {
    root().join("js/pkg").join(format!("{MODULE}.js")).exists()
}
