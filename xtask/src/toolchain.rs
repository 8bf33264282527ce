//! Selects the wasm toolchain: the user's own if it has the target, or else one with a locally built library.
mod local;
mod own;

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result};

use crate::files::which;
use crate::process::{output_of, run_logged};

/// The compilation target of the site.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";
/// A target without a standard library, used to verify `no_std` support.
pub(crate) const BARE_METAL: &str = "x86_64-unknown-none";
/// Windows and macOS, on which no test runs, so their code is only type-checked.
pub(crate) const OTHER_SYSTEMS: [&str; 2] = ["x86_64-pc-windows-msvc", "aarch64-apple-darwin"];

/// A way to compile for a target.
pub(crate) enum Toolchain {
    /// The one on the user's PATH, which has the target's library.
    Own,
    /// One whose `cargo` and `rustc` are in this folder. It has the library for [`WASM`], and the source for other targets.
    Local(PathBuf),
}

impl Toolchain {
    /// Returns the toolchain for a target, if one is installed.
    pub(crate) fn find(target: &str) -> Option<Self> {
        let library = own::sysroot().map(|it| it.join("lib/rustlib").join(target).join("lib"));
        if library.is_some_and(|folder| folder.is_dir()) {
            return Some(Self::Own);
        }
        own::compiler()?.wrappers().map(Self::Local)
    }
}

/// Returns whether [`build_library`] has what it needs.
pub(crate) fn has_library_source() -> bool {
    own::compiler().is_some()
}

/// Installs a [local](Toolchain::Local) toolchain.
pub(crate) fn build_library() -> Result<()> {
    own::compiler().context("the source of the standard library is not installed")?.set_up()
}

/// An optional part of a Rust toolchain.
#[derive(PartialEq, Eq)]
pub(crate) struct Component {
    /// Its name in rustup.
    pub(crate) name: &'static str,
    subcommand: &'static str,
}

pub(crate) const RUSTFMT: Component = Component { name: "rustfmt", subcommand: "fmt" };
pub(crate) const CLIPPY: Component = Component { name: "clippy", subcommand: "clippy" };

impl Component {
    pub(crate) fn is_installed(&self) -> bool {
        output_of(Command::new("cargo").args([self.subcommand, "--version"])).is_some()
    }

    /// Adds the component to the user's toolchain. Does nothing without rustup.
    pub(crate) fn add(&self) -> Result<()> {
        rustup_add("component", self.name)
    }
}

/// Adds `target` to the user's toolchain with rustup. Failing that, downloads the source for [`build_library`].
pub(crate) fn add_target(target: &str) -> Result<()> {
    let added = rustup_add("target", target);
    if Toolchain::find(target).is_some() {
        return Ok(());
    }

    if let Err(error) = own::download_source() {
        eprintln!("set-up: {error:#}");
    }
    // The advice is to run rustup, so its error is the one to report.
    if own::compiler().is_some() { Ok(()) } else { added }
}

fn rustup_add(kind: &str, name: &str) -> Result<()> {
    let Some(rustup) = which("rustup") else { return Ok(()) };
    println!("set-up: rustup {kind} add {name}");
    run_logged(Command::new(rustup).args([kind, "add", name]), "rustup")
}
