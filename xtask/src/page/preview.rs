//! The quick build for this machine. It has every page, but is not split, minified, prerendered or cached offline.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use anyhow::{Context, Result};

use super::html::{self, POLICY, Pages};
use super::{editor, runner, source, wasm};
use crate::environment::Environment;
use crate::files::{self, built};
use crate::process::{in_parallel, run};

const PROFILE: &str = "preview";
const PACKAGES: [&str; 3] = ["coordinator-web", "coordinator-worker", runner::PACKAGE];
/// The modules that start themselves. The runner's is started by its worker.
const MODULES: [&str; 3] = ["app", "embed", "worker"];

/// Builds the site and returns its folder.
pub(crate) fn build(environment: &Environment) -> Result<PathBuf> {
    let folder = built().join("preview-site");
    let draft = files::draft_of(&folder)?;
    environment.say("[1/3] compiling; the first time takes a few minutes")?;
    thread::scope(|scope| {
        let generator = scope.spawn(|| run(&mut generator(environment, "build")?));
        run(&mut wasm::compile(environment, PROFILE, &PACKAGES)?)?;
        generator.join().expect("errors are returned")
    })?;
    environment.say("[2/3] generating JavaScript bindings")?;
    let cores = thread::available_parallelism()?.get();
    in_parallel(cores, &[&MODULES[..], &[runner::MODULE]].concat(), |name| {
        run(&mut wasm::bindgen(environment, &wasm::compiled(PROFILE, name), &draft)?)
    })?;
    environment.say("[3/3] writing the pages")?;
    write_pages(environment, &source("index.html")?, POLICY, &draft)?;
    files::publish(&draft, &folder)?;
    Ok(folder)
}

/// Trunk's post-build hook: adds the pages to the modules that Trunk has built.
pub(crate) fn finish_trunk_build() -> Result<()> {
    let folder = std::env::var_os("TRUNK_STAGING_DIR").map(PathBuf::from);
    let folder = folder.context("TRUNK_STAGING_DIR is not set: only Trunk runs this command")?;
    // Trunk's copy has the inline script that reloads the page, which the policy would forbid.
    let template = fs::read_to_string(folder.join("index.html"))?;
    write_pages(&Environment::plain(), &template, "", &folder)
}

fn write_pages(
    environment: &Environment,
    template: &str,
    policy: &str,
    folder: &Path,
) -> Result<()> {
    for name in MODULES {
        wasm::write_loader(name, folder)?;
    }
    editor::write(environment, folder)?;
    runner::write(environment, folder, folder)?;
    fs::rename(folder.join(runner::WASM), folder.join(runner::FOLDER).join(runner::WASM))?;
    fs::write(folder.join("style.css"), html::styles()?)?;
    // Otherwise a browser that has cached a release build at this URL would show that one forever.
    fs::write(folder.join("sw.js"), source("web/offline/retired.js")?)?;
    let (stylesheet, start) =
        (html::link("stylesheet", "style.css"), html::script("app_loader.js"));
    let pages = Pages {
        template,
        policy,
        stylesheet: &stylesheet,
        editor: &html::script(editor::SCRIPT),
        start: &|_| Ok(start.clone()),
        index_head: &format!("{stylesheet}{start}"),
        index_body: "",
    };
    pages.write(folder, generator(environment, "run")?)
}

/// Returns the Cargo command that builds or runs the generator of Learn.
fn generator(environment: &Environment, subcommand: &str) -> Result<Command> {
    let mut command = environment.own("cargo")?;
    command.args([subcommand, "--locked", "--quiet"]);
    command.args(["--package=coordinator-site", "--profile=generator"]);
    Ok(command)
}
