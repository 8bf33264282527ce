//! Does the work of `wasm-bindgen --target=web --no-typescript --remove-name-section` for the quick build.
//!
//! `wasm-bindgen-cli` also contains a test runner with an HTTP server and a TLS client, which take most of its compile
//! time.
use anyhow::{Result, bail};
use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<()> {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    let [module, folder, name] = &arguments[..] else {
        bail!("usage: xtask-bindgen MODULE FOLDER NAME")
    };

    Bindgen::new()
        .web(true)?
        .input_path(module)
        .out_name(&name.to_string_lossy())
        .typescript(false)
        .remove_name_section(true)
        .omit_default_module_path(false)
        .generate(folder)
}
