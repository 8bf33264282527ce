//! Compiles the WebAssembly modules of the quick build, and generates their bindings.
use std::env::consts::EXE_EXTENSION;
use std::path::Path;
use std::thread;

use anyhow::Result;

use super::Progress;
use crate::environment::Environment;
use crate::files::built;
use crate::page::{runner, wasm};
use crate::process::{in_parallel, run};
use crate::stamp::{self, Inputs};

/// The Cargo profile of the modules and of the component tests.
pub(crate) const PROFILE: &str = "preview";
/// Every compilation selects all of these, so that their dependencies have the same features and are compiled once.
const PACKAGES: [&str; 4] =
    ["coordinator-web", "coordinator-worker", runner::PACKAGE, "coordinator-browser-tests"];
/// The crates in which a search spends its time, and their optimisation levels.
const OPTIMISED: [(&str, u8); 9] = [
    ("coordinator-checker", 2),
    ("coordinator-design", 2),
    ("coordinator-engine", 2),
    ("coordinator-protocols", 2),
    ("coordinator-workflow", 2),
    ("coordinator-explain", 1),
    ("coordinator-lab", 1),
    ("coordinator-program", 1),
    ("serde_json", 1),
];
const BINDGEN: &str = "xtask-bindgen";
const BINDGEN_PROFILE: &str = "bindgen";

/// The features and the optimisation of a compilation. Cargo keeps the output of each.
#[derive(Clone, Copy)]
pub(super) enum Variant {
    /// Unoptimised, and without the Lab, the exercises and the saga importers.
    Play,
    /// Unoptimised.
    Full,
    /// Fast enough for large searches, at the cost of compiling the core again.
    Optimised,
}

/// A binary, and the name of its files in the site.
#[derive(Clone, Copy)]
pub(super) struct Module {
    pub(super) binary: &'static str,
    pub(super) name: &'static str,
}

impl Module {
    pub(super) const fn of(binary: &'static str) -> Self {
        Self { binary, name: binary }
    }

    /// Returns the name of the WebAssembly file.
    pub(super) fn file(self) -> String {
        format!("{}_bg.wasm", self.name)
    }

    /// Makes the binary's loader start this module.
    pub(super) fn write_loader(self, folder: &Path) -> Result<()> {
        match self.binary {
            // In the quick build, one module does the work of all workers.
            "worker" => wasm::WORKERS.iter().try_for_each(|binary| {
                wasm::write_worker_loader(binary, self.name, &folder.join(self.file()), folder)
            }),
            binary => wasm::write_loader(binary, self.name, folder),
        }
    }
}

/// Compiles modules, and beside them the tool that [`bind`] runs.
pub(super) fn compile(
    environment: &Environment,
    variant: Variant,
    modules: &[Module],
    progress: Progress<'_>,
) -> Result<()> {
    let mut cargo = wasm::compile(environment, PROFILE, &PACKAGES)?;
    cargo.args(variant.arguments());
    cargo.args(modules.iter().map(|module| format!("--bin={}", module.binary)));

    // The last crates of the application keep only one core busy, so the tool should take the other one then.
    let mut tool = environment.at_low_priority("cargo")?;
    tool.args(["build", "--locked", "--package", BINDGEN, "--profile", BINDGEN_PROFILE]);
    // The log should have only the application's progress bar.
    tool.env("CARGO_TERM_PROGRESS_WHEN", "never");

    thread::scope(|scope| {
        let tool = scope.spawn(|| run(&mut tool));
        run(&mut cargo)?;
        progress("Compiling the generator of JavaScript bindings");
        tool.join().expect("errors are returned")
    })
}

impl Variant {
    fn arguments(self) -> Vec<String> {
        let optimise = |(package, level)| {
            format!("--config=profile.{PROFILE}.package.{package}.opt-level={level}")
        };
        match self {
            Self::Play => vec!["--no-default-features".to_owned()],
            Self::Full => Vec::new(),
            Self::Optimised => OPTIMISED.map(optimise).into(),
        }
    }
}

/// Writes the script and the WebAssembly file of each module that was just compiled.
pub(super) fn bind(environment: &Environment, modules: &[Module], folder: &Path) -> Result<()> {
    let tool = built().join(BINDGEN_PROFILE).join(BINDGEN).with_extension(EXE_EXTENSION);
    in_parallel(modules.len(), modules, |module| {
        let compiled = wasm::compiled(PROFILE, module.binary);
        let inputs = Inputs::new().output(&tool)?.output(&compiled)?;

        // The stamp is beside the folder, whose files are all served.
        let stamp = folder.with_added_extension(module.name);
        stamp::update(&folder.join(module.file()), &stamp, &inputs, || {
            run(environment.own(&tool)?.arg(&compiled).arg(folder).arg(module.name))
        })
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::process::Command;

    use super::*;
    use crate::files::root;
    use crate::process::output_of;
    use crate::toolchain::WASM;

    /// Returns each crate that building the packages involves, with its features.
    fn crates(packages: &[&str], arguments: &[String]) -> BTreeSet<String> {
        let mut cargo = Command::new("cargo");
        cargo.current_dir(root()).args(["tree", "--locked", "--target", WASM]);
        cargo.args(["--edges=no-dev", "--prefix=none", "--format={p} {f}"]).args(arguments);
        cargo.args(packages.iter().map(|package| format!("--package={package}")));

        let tree = output_of(&mut cargo).unwrap();
        let lines = tree.lines().filter(|line| !line.is_empty());
        lines.map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    }

    fn names_only_in(crates: &BTreeSet<String>, others: &BTreeSet<String>) -> Vec<String> {
        crates.difference(others).map(|line| line.split(' ').next().unwrap().to_owned()).collect()
    }

    #[test]
    fn play_the_whole_site_and_the_component_tests_share_their_dependencies() {
        let full = crates(&PACKAGES, &[]);
        let play = crates(&PACKAGES, &Variant::Play.arguments());
        let tests = crates(&["coordinator-browser-tests"], &[]);

        let with_features = ["coordinator-browser-tests", "coordinator-web", "coordinator-worker"];
        assert_eq!(names_only_in(&play, &full), with_features);
        assert!(!play.iter().any(|line| line.starts_with("coordinator-saga ")));
        assert_eq!(names_only_in(&tests, &full), [""; 0]);
    }
}
