//! A wasm32 toolchain for when rustup cannot download one: an installed compiler, and a standard library that is built
//! from its source.
//!
//! It lives in the cache, as a sysroot that links to the compiler's, and wrappers of `cargo` and `rustc`. The user's rustup
//! installation and the system folders are not modified.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail, ensure};
use tinyjson::JsonValue;

use super::WASM;
use crate::files::{self, cache};
use crate::process::{output_of, run_logged};

/// The layout version. Increment it whenever the files of a toolchain change, to invalidate older folders.
const LAYOUT: u32 = 1;

/// An installed compiler, and the source of its standard library.
pub(super) struct Compiler {
    /// A word that differs between installations.
    pub(super) origin: String,
    /// The folder of `rustc` and `cargo`.
    pub(super) programs: PathBuf,
    /// The folder that has `rust/library`.
    pub(super) source: PathBuf,
}

impl Compiler {
    /// Returns the folder of the wrappers, if the library has been built.
    pub(super) fn wrappers(&self) -> Option<PathBuf> {
        Some(self.folder().ok()?.join("bin")).filter(|folder| folder.is_dir())
    }

    /// Builds the library, and writes the toolchain.
    pub(super) fn set_up(&self) -> Result<()> {
        let folder = self.folder()?;
        let draft = files::draft_of(&folder)?;
        let sysroot = draft.join("sysroot");
        self.link_sysroot(&sysroot)?;

        let library = self.build_library(&sysroot)?;
        copy_library(&library, &sysroot.join("lib/rustlib").join(WASM).join("lib"))?;

        write_wrappers(&draft.join("bin"), &folder, &self.programs)?;
        files::publish(&draft, &folder)
    }

    /// Returns the folder of the toolchain. Its name has the version, since a library works with only one compiler.
    fn folder(&self) -> Result<PathBuf> {
        let about = self.about()?;
        let release = release_in(&about).context("rustc names no release")?;
        Ok(cache()?.join(format!("{}-rust-{release}-layout-{LAYOUT}", self.origin)))
    }

    fn about(&self) -> Result<String> {
        let about = output_of(self.command("rustc").arg("-vV"));
        about.with_context(|| format!("the rustc in {} does not run", self.programs.display()))
    }

    /// Returns a command that ignores the toolchain with which xtask was started.
    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.programs.join(program));
        command.env_remove("RUSTUP_TOOLCHAIN").env_remove("LD_LIBRARY_PATH");
        command
    }

    /// Creates a sysroot that has everything but the wasm32 library.
    fn link_sysroot(&self, sysroot: &Path) -> Result<()> {
        let about = self.about()?;
        let host = host_in(&about).context("rustc names no host")?;
        let original = self.programs.with_file_name("lib/rustlib").join(host);
        let linked = sysroot.join("lib/rustlib").join(host);

        fs::create_dir_all(&linked)?;
        link(&self.source, &linked.with_file_name("src"))?;
        link(&original.join("lib"), &linked.join("lib"))?;
        link(&self.programs, &sysroot.join("bin"))?;
        link(&original.join("bin"), &linked.join("bin"))
    }

    /// Compiles the wasm32 standard library through an empty package, and returns its rlibs.
    fn build_library(&self, sysroot: &Path) -> Result<Vec<PathBuf>> {
        let package = cache()?.join("build/library");
        files::remove(&package)?;
        fs::create_dir_all(package.join("src"))?;
        fs::write(
            package.join("Cargo.toml"),
            "[package]\nname = \"empty\"\nedition = \"2024\"\n[workspace]\n",
        )?;
        fs::write(package.join("src/lib.rs"), "#![no_std]\n")?;

        // Cargo looks for the library's source in the sysroot that `rustc` reports.
        let rustc = package.join("rustc");
        script(&rustc, &with_sysroot(&self.programs.join("rustc"), sysroot))?;

        let mut cargo = self.command("cargo");
        cargo
            .current_dir(&package)
            .args(["build", "--release", "--target", WASM])
            // `test` is for wasm-pack's tests.
            .arg("-Zbuild-std=std,panic_abort,panic_unwind,proc_macro,test")
            .env("RUSTC", rustc)
            .env("RUSTC_BOOTSTRAP", "1")
            // Without bitcode in it, the page could not be optimised across crates.
            .env("RUSTFLAGS", "-Cembed-bitcode=yes")
            .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "1")
            .env("CARGO_TARGET_DIR", package.join("target"));
        run_logged(&mut cargo, "library")?;

        // The layout of the target folder depends on Cargo's version. This second run only lists the files.
        let messages = output_of(cargo.arg("--message-format=json").stdout(Stdio::piped()));
        let mut files: Vec<_> =
            messages.unwrap_or_default().lines().filter_map(files_in).flatten().collect();
        files.retain(|file| is_of_library(file));
        ensure!(!files.is_empty(), "Cargo lists no files of the standard library");
        Ok(files)
    }
}

/// Returns the files that one of Cargo's JSON messages announces.
fn files_in(message: &str) -> Option<Vec<PathBuf>> {
    let JsonValue::Object(fields) = message.parse().ok()? else { return None };
    let names = fields.get("filenames")?.get::<Vec<_>>()?;
    names.iter().map(|name| name.get::<String>().map(PathBuf::from)).collect()
}

/// Rejects the empty package's own rlib, and those that build scripts use on the host.
fn is_of_library(file: &Path) -> bool {
    let is_ours = file.file_name().unwrap_or_default().to_string_lossy().starts_with("libempty");
    let is_for_wasm = file.iter().any(|folder| folder == WASM);
    file.extension().is_some_and(|kind| kind == "rlib") && is_for_wasm && !is_ours
}

fn copy_library(files: &[PathBuf], to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for file in files {
        fs::copy(file, to.join(file.file_name().context("a file without a name")?))?;
    }
    Ok(())
}

/// Writes wrappers of the programs in `originals` to a folder that will become `toolchain/bin`.
fn write_wrappers(folder: &Path, toolchain: &Path, originals: &Path) -> Result<()> {
    let sysroot = toolchain.join("sysroot");
    fs::create_dir(folder)?;
    for name in ["rustc", "rustdoc"] {
        script(&folder.join(name), &with_sysroot(&originals.join(name), &sysroot))?;
    }

    let wrappers = toolchain.join("bin");
    let [wrappers, originals, sysroot] = [&wrappers, originals, &sysroot].map(Path::display);
    let variables = format!(
        "unset RUSTUP_TOOLCHAIN\n\
         export PATH='{wrappers}':\"$PATH\" RUSTC='{wrappers}/rustc' RUSTDOC='{wrappers}/rustdoc'"
    );
    script(&folder.join("cargo"), &format!("{variables}\nexec '{originals}/cargo' \"$@\""))?;

    // Clippy's driver takes the sysroot from a variable.
    let clippy = format!("export SYSROOT='{sysroot}'\nexec '{originals}/cargo-clippy' \"$@\"");
    script(&folder.join("cargo-clippy"), &format!("{variables}\n{clippy}"))
}

/// Returns the line of a script that runs a compiler with another sysroot.
fn with_sysroot(program: &Path, sysroot: &Path) -> String {
    format!("exec '{}' --sysroot '{}' \"$@\"", program.display(), sysroot.display())
}

/// Returns the release in the output of `rustc -vV`.
pub(super) fn release_in(about: &str) -> Option<&str> {
    about.lines().find_map(|line| line.strip_prefix("release: "))
}

fn host_in(about: &str) -> Option<&str> {
    about.lines().find_map(|line| line.strip_prefix("host: "))
}

#[cfg(unix)]
fn link(original: &Path, link: &Path) -> Result<()> {
    if !original.exists() {
        bail!("{} is missing", original.display());
    }
    std::os::unix::fs::symlink(original, link)
        .with_context(|| format!("cannot create {}", link.display()))
}

#[cfg(unix)]
fn script(file: &Path, body: &str) -> Result<()> {
    use std::os::unix::fs::PermissionsExt;
    fs::write(file, format!("#!/bin/sh\n{body}\n"))?;
    Ok(fs::set_permissions(file, fs::Permissions::from_mode(0o755))?)
}

#[cfg(not(unix))]
fn link(_: &Path, _: &Path) -> Result<()> {
    bail!("a local toolchain needs a Unix system")
}

#[cfg(not(unix))]
fn script(_: &Path, _: &str) -> Result<()> {
    bail!("a local toolchain needs a Unix system")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_compiler_names_its_host_and_its_release() {
        let about = "rustc 1.96.0\nbinary: rustc\nhost: aarch64-unknown-linux-gnu\nrelease: 1.96.0";
        assert_eq!(host_in(about), Some("aarch64-unknown-linux-gnu"));
        assert_eq!(release_in(about), Some("1.96.0"));
        assert_eq!([host_in("rustc 1.96.0"), release_in("rustc 1.96.0")], [None, None]);
    }

    #[cfg(unix)]
    #[test]
    fn programs_name_the_place_where_the_kit_will_lie() {
        let draft = files::draft_of(&files::built().join("xtask/tests/kit")).unwrap();
        let kit = Path::new("/some where/kit");
        write_wrappers(&draft.join("bin"), kit, Path::new("/my rust")).unwrap();
        let program = |name: &str| fs::read_to_string(draft.join("bin").join(name)).unwrap();
        assert_eq!(
            program("rustc"),
            "#!/bin/sh\nexec '/my rust/rustc' --sysroot '/some where/kit/sysroot' \"$@\"\n"
        );
        assert!(program("cargo").contains("unset RUSTUP_TOOLCHAIN"));
        assert!(program("cargo-clippy").contains("SYSROOT='/some where/kit/sysroot'"));
    }
}
