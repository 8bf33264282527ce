//! Selects the wasm toolchain: the user's own if possible, or else Debian's with a locally built library.
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;

use crate::debian;
use crate::files::which;
use crate::process::{output_of, run_logged};

/// The compilation target of the site.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";
/// A target without a standard library, used to verify `no_std` support.
pub(crate) const BARE_METAL: &str = "thumbv7em-none-eabi";

/// A compiler for the browser.
pub(crate) enum Toolchain {
    /// The one on the user's PATH.
    Own,
    /// Debian's toolchain, with `cargo` and `rustc` in this folder.
    Debian(PathBuf),
}

impl Toolchain {
    /// Returns the wasm toolchain, if one is installed.
    pub(crate) fn find() -> Option<Self> {
        if own_has(WASM) { Some(Self::Own) } else { debian::find().map(Self::Debian) }
    }
}

/// How to compile for [`BARE_METAL`].
pub(crate) enum BareMetal {
    /// With the user's own toolchain, which has its library.
    Own,
    /// With Debian's toolchain in this folder, which has the library's source.
    Debian(PathBuf),
}

impl BareMetal {
    pub(crate) fn find() -> Option<Self> {
        if own_has(BARE_METAL) { Some(Self::Own) } else { debian::find().map(Self::Debian) }
    }
}

fn own_has(target: &str) -> bool {
    let sysroot = output_of(Command::new("rustc").args(["--print", "sysroot"]));
    sysroot.is_some_and(|sysroot| {
        Path::new(&sysroot).join("lib/rustlib").join(target).join("lib").is_dir()
    })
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

/// Adds `target` to the user's toolchain. Does nothing without rustup.
pub(crate) fn add_target(target: &str) -> Result<()> {
    rustup_add("target", target)
}

fn rustup_add(kind: &str, name: &str) -> Result<()> {
    let Some(rustup) = which("rustup") else { return Ok(()) };
    println!("set-up: rustup {kind} add {name}");
    run_logged(Command::new(rustup).args([kind, "add", name]), "rustup")
}
