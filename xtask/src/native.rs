//! The two native builds, which the generators, the CLI and the tests share.
use std::env::consts::EXE_EXTENSION;
use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::built;
use crate::process::run;

/// The packages of [`Build::Quick`]. The CLI is not compiled, but gives the dependencies the features that tests add.
const QUICK_PACKAGES: [&str; 5] = [
    "--package=coordinator",
    "--package=coordinator-core",
    "--package=coordinator-site",
    "--package=coordinator-tests",
    "--package=coordinator-web",
];
/// The CLI's stateright engine, which user builds omit.
const FEATURES: &str = "--features=coordinator/stateright";
/// Sets `cfg(playground)`, with which a slow test leaves the first level. Cargo adds it to a target's other flags.
const PLAYGROUND: &str = "--config=target.'cfg(all())'.rustflags=['--cfg=playground']";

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
            Self::Quick => cargo.args(["--profile=quick", PLAYGROUND]).args(QUICK_PACKAGES),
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
            cargo.args([edges, "--prefix=none", "--format={p} {f}"]);
            output_of(&mut cargo).unwrap().replace(" (*)", "")
        };

        let of_tests = crates("--edges=normal,build,dev");
        for line in crates("--edges=normal,build").lines() {
            assert!(of_tests.lines().any(|it| it == line), "the tests add a feature to {line}");
        }
    }
}
