//! Debian's compiler, which is packaged with the source of its standard library.
use std::path::Path;

use super::local::Compiler;

pub(crate) const PACKAGES: [&str; 5] =
    ["rustc-web", "cargo-web", "rust-web-src", "rust-web-clippy", "lld-22"];
const PROGRAMS: &str = "/usr/bin";
const RUSTLIB: &str = "/usr/lib/rustlib";

/// Returns the compiler, if [`PACKAGES`] are installed.
pub(super) fn compiler() -> Option<Compiler> {
    let programs = Path::new(PROGRAMS);
    let rustlib = Path::new(RUSTLIB);

    let has_programs = ["rustc", "cargo", "cargo-clippy", "lld-22"]
        .iter()
        .all(|name| programs.join(name).exists());
    let is_installed = has_programs && rustlib.join("src/rust").exists();

    is_installed.then(|| Compiler {
        origin: "debian".to_owned(),
        programs: programs.into(),
        rustlib: rustlib.into(),
        source: rustlib.join("src"),
        linker: Some(programs.join("lld-22")),
    })
}
