//! The two native builds, which the generators, the CLI and the tests share.
use std::env::{self, consts::EXE_EXTENSION};
use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::built;
use crate::process::run;

/// The packages of [`Build::Quick`]. The CLI is not compiled, but gives the dependencies the features that tests add.
const QUICK_PACKAGES: [&str; 7] = [
    "--package=coordinator",
    "--package=coordinator-engine",
    "--package=coordinator-explain",
    "--package=coordinator-protocols",
    "--package=coordinator-site",
    "--package=coordinator-tests",
    "--package=coordinator-web",
];
/// The CLI's stateright engine, which user builds omit.
const FEATURES: &str = "--features=coordinator/stateright";
/// The flag with which a slow test leaves the first level.
const PLAYGROUND: &str = "--cfg=playground";

/// A profile and a fixed selection of packages. Another selection would give the dependencies other features, and
/// compile the core again.
#[derive(Clone, Copy)]
pub(crate) enum Build {
    /// The playground and the generator of Learn, unoptimised.
    Quick,
    /// Every package, with optimised searches.
    Optimised,
}

impl Build {
    /// Returns a Cargo command that selects this build.
    pub(crate) fn cargo(self, environment: &Environment, subcommand: &str) -> Result<Command> {
        let mut cargo = environment.own("cargo")?;
        cargo.args([subcommand, "--locked", FEATURES]);
        match self {
            Self::Quick => {
                add_rustc_flag(&mut cargo, PLAYGROUND, |name| env::var(name).ok());
                cargo.arg("--profile=quick").args(QUICK_PACKAGES)
            }
            Self::Optimised => cargo.arg("--workspace"),
        };
        Ok(cargo)
    }

    /// Compiles the named binaries.
    pub(crate) fn compile(self, environment: &Environment, names: &[&str]) -> Result<()> {
        let flags = names.iter().map(|name| format!("--bin={name}"));
        run(self.cargo(environment, "build")?.args(flags))
    }

    /// Returns the path of a compiled binary.
    pub(crate) fn program(self, name: &str) -> PathBuf {
        let folder = match self {
            Self::Quick => "quick",
            Self::Optimised => "debug",
        };
        built().join(folder).join(name).with_extension(EXE_EXTENSION)
    }
}

/// Adds a flag to those that the user gives rustc. Cargo reads only the first source of flags that is set.
fn add_rustc_flag(cargo: &mut Command, flag: &str, variable: impl Fn(&str) -> Option<String>) {
    for (name, separator) in [("CARGO_ENCODED_RUSTFLAGS", '\x1f'), ("RUSTFLAGS", ' ')] {
        if let Some(flags) = variable(name) {
            let all = format!("{flags}{separator}{flag}");
            cargo.env(name, all.trim_start_matches(separator));
            return;
        }
    }
    cargo.arg(format!("--config=target.'cfg(all())'.rustflags=['{flag}']"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::root;
    use crate::process::output_of;

    #[test]
    fn the_quick_tests_share_their_dependencies_with_the_generator_of_learn() {
        let crates = |edges: &str| {
            let mut cargo = Command::new("cargo");
            cargo.current_dir(root()).args(["tree", "--locked", FEATURES]).args(QUICK_PACKAGES);
            cargo.args([edges, "--no-dedupe", "--prefix=none", "--format={p} {f}"]);
            output_of(&mut cargo).unwrap()
        };

        let of_tests = crates("--edges=normal,build,dev");
        let of_builds = crates("--edges=normal,build");
        // A blank line separates the trees of the packages.
        let generator = of_builds.split("\n\n").find(|it| it.starts_with("coordinator-site "));
        for line in generator.unwrap().lines() {
            assert!(of_tests.lines().any(|it| it == line), "the tests add a feature to {line}");
        }
    }

    #[test]
    fn a_flag_for_rustc_joins_the_source_of_flags_that_cargo_reads() {
        let added = |set: &[(&str, &str)]| {
            let variable = |name: &str| set.iter().find(|it| it.0 == name).map(|it| it.1.into());
            let mut cargo = Command::new("cargo");
            add_rustc_flag(&mut cargo, "-O", variable);

            let values = cargo.get_envs().filter_map(|(_, value)| value).chain(cargo.get_args());
            values.map(|it| it.display().to_string()).collect::<Vec<_>>()
        };

        assert_eq!(added(&[]), ["--config=target.'cfg(all())'.rustflags=['-O']"]);
        assert_eq!(added(&[("RUSTFLAGS", "-g")]), ["-g -O"]);
        assert_eq!(added(&[("RUSTFLAGS", "")]), ["-O"]);
        assert_eq!(added(&[("RUSTFLAGS", "-v"), ("CARGO_ENCODED_RUSTFLAGS", "-g")]), ["-g\x1f-O"]);
    }
}
