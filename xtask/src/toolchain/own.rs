//! The user's own compiler, with the source of its standard library from conda-forge.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};

use super::local::{Compiler, release_in};
use crate::files::{self, cache, which};
use crate::process::output_of;
use crate::tools::conda_create;

const SOURCE: &str = "lib/rustlib/src";

/// Returns the sysroot of the `rustc` on the PATH.
pub(super) fn sysroot() -> Option<PathBuf> {
    output_of(Command::new("rustc").args(["--print", "sysroot"])).map(PathBuf::from)
}

/// Returns the compiler, if [`download_source`] has succeeded.
pub(super) fn compiler() -> Option<Compiler> {
    let source = source_folder(&release()?).ok()?.join(SOURCE);
    // If a local toolchain is on the PATH already, this link leads to the original one.
    let programs = fs::canonicalize(sysroot()?.join("bin")).ok()?;

    source.is_dir().then(|| Compiler { origin: digest_of(&programs), programs, source })
}

/// Downloads the source of the standard library. Does nothing without micromamba, or on Windows.
pub(super) fn download_source() -> Result<()> {
    if !cfg!(unix) {
        return Ok(());
    }
    let Some(micromamba) = which("micromamba") else { return Ok(()) };
    let release = release().context("cannot tell the version of rustc")?;
    let folder = source_folder(&release)?;
    if folder.is_dir() {
        return Ok(());
    }

    // The package contains only text, so the environment can be moved. Its dependency is the compiler itself.
    let draft = folder.with_added_extension("draft");
    conda_create(&micromamba, &draft, ("rust-src", &release), &["--no-deps"])?;
    files::publish(&draft, &folder)
}

fn release() -> Option<String> {
    let about = output_of(Command::new("rustc").arg("-vV"))?;
    release_in(&about).map(str::to_owned)
}

fn source_folder(release: &str) -> Result<PathBuf> {
    Ok(cache()?.join(format!("rust-src-{release}-conda")))
}

/// Tells apart installations of one release, because rustup may update or remove either of them.
fn digest_of(folder: &Path) -> String {
    let digest = hmac_sha256::Hash::hash(folder.as_os_str().as_encoded_bytes());
    format!("{:08x}", u32::from_be_bytes(std::array::from_fn(|index| digest[index])))
}
