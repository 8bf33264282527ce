//! `cargo xtask package`: builds the crates, the wheel, the npm tarball and an archive of the site, and
//! tests them. Nothing is published.
mod wheel;

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use crate::environment::Environment;
use crate::files::{self, root};
use crate::process::run;
use crate::setup::Purpose;
use crate::{browser, js, page};

/// The tools that all packages together need.
pub(crate) const PURPOSES: [Purpose; 3] = [Purpose::Build, Purpose::Pages, Purpose::Wheel];
const VERSION: &str = env!("CARGO_PKG_VERSION");
/// The CLI and the libraries.
const CRATES: [&str; 12] = [
    "coordinator-checker",
    "coordinator-lab",
    "coordinator-workflow",
    "coordinator-design",
    "coordinator-saga",
    "coordinator-input",
    "coordinator-protocols",
    "coordinator-engine",
    "coordinator-explain",
    "coordinator-core",
    "coordinator-program",
    "coordinator",
];

/// Builds the site and the JavaScript module, then packages and tests everything.
pub(crate) fn build_and_package(environment: &Environment) -> Result<()> {
    page::build(environment)?;
    js::build(environment)?;
    package(environment)
}

/// Packages the crates with the existing `dist` and `js/pkg`. Only tested packages reach `target/packages`.
pub(crate) fn package(environment: &Environment) -> Result<()> {
    ensure!(page::is_built(), "the site is not built: run `cargo xtask build` first");
    ensure!(js::is_built(), "the JavaScript module is not built: run `cargo xtask js` first");
    let target = files::built().join("packages");
    let draft = files::draft_of(&target)?;
    pack_crates(environment, &draft)?;
    let mut npm = environment.command("npm")?;
    npm.current_dir(root().join("js")).args(["pack", "--loglevel=warn", "--pack-destination"]);
    run(npm.arg(&draft))?;
    pack_site(environment, &draft)?;
    wheel::pack(environment, &draft)?;
    test(environment, &draft)?;
    files::publish(&draft, &target)?;
    environment.say(&format!("the tested packages are in {}", target.display()))
}

/// Builds and tests only the wheel, in `target/wheel`.
pub(crate) fn package_wheel(environment: &Environment) -> Result<()> {
    let target = files::built().join("wheel");
    let draft = files::draft_of(&target)?;
    wheel::pack(environment, &draft)?;
    run(node_tests(environment, &draft)?.arg("wheel.test.mjs"))?;
    files::publish(&draft, &target)?;
    environment.say(&format!("the tested wheel is in {}", target.display()))
}

fn pack_crates(environment: &Environment, folder: &Path) -> Result<()> {
    let scratch = files::built().join("package-tests");
    for name in CRATES {
        // The tests compile the packages, so Cargo need not verify them as well.
        let mut cargo = environment.own("cargo")?;
        cargo.args(["package", "--quiet", "--locked", "--allow-dirty", "--no-verify", "-p", name]);
        run(cargo.arg("--target-dir").arg(&scratch))?;
        let file = format!("{name}-{VERSION}.crate");
        fs::copy(scratch.join("package").join(&file), folder.join(&file))
            .with_context(|| format!("cannot copy {file} to {}", folder.display()))?;
    }
    Ok(())
}

/// Archives the site and its licences under one top-level folder.
fn pack_site(environment: &Environment, folder: &Path) -> Result<()> {
    let name = format!("coordinator-site-{VERSION}");
    let site = folder.join(&name);
    files::copy(&page::folder(), &site, &[])?;
    copy_licences(&site)?;
    let archive = format!("{name}.tar.gz");
    run(environment.own("tar")?.current_dir(folder).args(["-czf", &archive, &name]))?;
    files::remove(&site)
}

/// Copies the project's licence texts into a folder.
pub(crate) fn copy_licences(folder: &Path) -> Result<()> {
    for name in ["LICENSE-APACHE", "LICENSE-MIT"] {
        fs::copy(root().join(name), folder.join(name))
            .with_context(|| format!("cannot copy {name} to {}", folder.display()))?;
    }
    Ok(())
}

fn test(environment: &Environment, folder: &Path) -> Result<()> {
    environment.say("testing the packages; this compiles the CLI twice without optimisation, which takes a few minutes")?;
    let mut node = node_tests(environment, folder)?;
    node.env("CARGO_TARGET_DIR", files::built().join("package-tests"));
    run(node.env("CHROME", browser::headless().context("Chromium is not installed")?))
}

fn node_tests(environment: &Environment, folder: &Path) -> Result<Command> {
    let mut node = environment.command("node")?;
    node.current_dir(root().join("tests/packages")).args(["--test", "--test-reporter=spec"]);
    node.env("PACKAGES", folder);
    Ok(node)
}
