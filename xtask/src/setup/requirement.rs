//! The requirements of each command, and the ways to meet them.
use std::fmt;

use anyhow::{Result, bail};

use crate::files::which;
use crate::python::{self, VirtualEnv};
use crate::toolchain::{self, BARE_METAL, BareMetal, Toolchain, WASM};
use crate::tools::{self, Source, Tool};
use crate::{apt, browser, debian, kits, npm, postgres};

/// A task that needs more than Cargo.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Serving the site locally. It needs Node.js only as a way to download npm packages.
    Serve,
    /// Building the optimised site and the JavaScript package.
    Build,
    /// Building the site and testing it in Chromium.
    Test,
    /// Testing the built site in Firefox and `WebKitGTK`.
    OtherEngines,
    /// Checking the licences of dependencies.
    Licences,
    /// Linting and type-checking JavaScript and the kits.
    Lint,
    /// Running programs in every language that has a kit, and the reference interpreter of Step Functions.
    Programs,
    /// Testing the kits for sagas that are written as code.
    SagaCode,
    /// Running the lessons' SQL examples.
    Sql,
    /// Comparing the isolation levels with `PostgreSQL`.
    Isolation,
    /// Building and testing the Python wheel.
    Wheel,
    /// Running `trunk serve`.
    Trunk,
}

/// One item that the set-up can install.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Requirement {
    /// The Rust standard library for a target.
    Target(&'static str),
    Tool(&'static Tool),
    /// The locked npm packages of a folder.
    Packages(&'static str),
    Python,
    /// The pinned packages of a virtual environment.
    PythonPackages(&'static VirtualEnv),
    Go,
    Chromium,
    /// Optional: the `engines` step is skipped without it.
    OtherEngines,
    /// Optional: the `sql` and `isolation` steps are skipped without it.
    Postgres,
}

const NODE: Requirement = Requirement::Tool(&tools::NODE);

/// Returns the requirements of `purposes`, without duplicates.
pub(super) fn of(purposes: &[Purpose]) -> Vec<Requirement> {
    let mut all = Vec::new();
    for requirement in purposes.iter().flat_map(|purpose| purpose.requirements()) {
        if !all.contains(&requirement) {
            all.push(requirement);
        }
    }
    all
}

impl Purpose {
    fn requirements(self) -> Vec<Requirement> {
        use Requirement::{
            Chromium, Go, OtherEngines, Packages, Postgres, Python, PythonPackages, Target, Tool,
        };
        let extend = |base: Self, more: &[Requirement]| [&base.requirements(), more].concat();
        match self {
            Self::Serve => {
                let packages = npm::SERVED;
                let needs_npm = !packages.into_iter().all(npm::is_installed) && !npm::has_client();
                [Target(WASM)]
                    .into_iter()
                    .chain(needs_npm.then_some(NODE))
                    .chain(packages.map(Packages))
                    .collect()
            }
            Self::Build => extend(
                Self::Serve,
                &[
                    NODE,
                    Tool(&tools::WASM_BINDGEN),
                    Tool(&tools::WASM_SPLIT),
                    Tool(&tools::WASM_OPT),
                    Packages("web/offline"),
                ],
            ),
            Self::Test => extend(
                Self::Build,
                &[Target(BARE_METAL), Tool(&tools::WASM_PACK), Chromium, Packages("tests/e2e")],
            ),
            Self::OtherEngines => vec![NODE, OtherEngines, Packages("tests/e2e")],
            Self::Licences => vec![Tool(&tools::CARGO_DENY)],
            // The type check reads the declarations of the site's dependencies.
            Self::Lint => {
                let more = [PythonPackages(&python::TESTS), Packages("web/offline")];
                [extend(Self::Programs, &more), npm::SERVED.map(Packages).into()].concat()
            }
            Self::SagaCode => {
                vec![NODE, Packages("web/runner"), Python, PythonPackages(&python::TESTS)]
            }
            Self::Wheel => vec![NODE, Python, PythonPackages(&python::WHEEL)],
            Self::Sql => vec![NODE, Postgres],
            Self::Isolation => extend(Self::Sql, &[Packages("tests/sql")]),
            Self::Trunk => extend(Self::Serve, &[Tool(&tools::TRUNK)]),
            // The schema validator is one of the lint packages.
            Self::Programs => {
                vec![NODE, Packages("tests/lint"), Packages("tests/differential"), Python, Go]
            }
        }
    }
}

impl Requirement {
    pub(super) fn is_met(&self) -> Result<bool> {
        Ok(match self {
            Self::Target(WASM) => Toolchain::find().is_some(),
            Self::Target(_) => BareMetal::find().is_some(),
            Self::Tool(tool) => tool.is_installed()?,
            Self::Packages(folder) => npm::is_installed(folder),
            Self::Python => python::is_installed(),
            Self::PythonPackages(packages) => packages.is_installed()?,
            Self::Go => kits::has_go(),
            Self::Chromium => browser::chrome().is_some() && browser::chromedriver().is_some(),
            Self::OtherEngines => browser::missing_engine_packages().is_empty(),
            Self::Postgres => postgres::programs().is_some(),
        })
    }

    /// Downloads a prebuilt copy, if there is one that needs no root access.
    pub(super) fn download(&self) -> Result<()> {
        match self {
            Self::Target(target) => toolchain::add_target(target),
            Self::Tool(tool) => tool.download(),
            Self::Packages(_)
            | Self::Python
            | Self::PythonPackages(_)
            | Self::Go
            | Self::Chromium
            | Self::OtherEngines
            | Self::Postgres => Ok(()),
        }
    }

    /// Returns the Debian packages to install, grouped as for [`apt::install`].
    pub(super) fn system_packages(&self) -> Vec<Vec<&'static str>> {
        match *self {
            Self::Target(_) if !debian::has_packages() => vec![debian::PACKAGES.to_vec()],
            NODE if apt_can_provide_node() => vec![vec!["nodejs", "npm"]],
            // Not every release has the headless shell, which only makes the tests faster.
            Self::Chromium => vec![vec!["chromium", "chromium-driver"], vec![browser::HEADLESS]],
            Self::OtherEngines => vec![browser::missing_engine_packages()],
            Self::Postgres => vec![vec!["postgresql"]],
            Self::Python => vec![vec!["python3", "python3-venv"]],
            Self::Go => vec![vec!["golang-go"]],
            Self::Target(_) | Self::Tool(_) | Self::Packages(_) | Self::PythonPackages(_) => {
                Vec::new()
            }
        }
    }

    /// Returns instructions for the user if this unmet requirement blocks the set-up.
    pub(super) fn manual_step(&self) -> Option<String> {
        match *self {
            Self::Target(target) if !debian::has_packages() => {
                Some(format!("run `rustup target add {target}`"))
            }
            NODE => Some(format!(
                "install Node.js {} or newer, with npm (https://nodejs.org/en/download), or \
                 install micromamba so that the set-up can download it; then run the command again. \
                 `cargo xtask serve` also works without Node.js if NPM_CONFIG_REGISTRY is the URL \
                 of an npm registry",
                tools::NODE.minimum?
            )),
            Self::Chromium => Some(
                "install Chrome or Chromium and its chromedriver, or set CHROME and CHROMEDRIVER"
                    .to_owned(),
            ),
            Self::Python => Some("install Python 3.9 or newer as `python3`, with venv".to_owned()),
            Self::Go => Some("install Go 1.19 or newer (https://go.dev/doc/install)".to_owned()),
            Self::Target(_)
            | Self::Tool(_)
            | Self::Packages(_)
            | Self::PythonPackages(_)
            | Self::OtherEngines
            | Self::Postgres => None,
        }
    }

    /// Returns whether system packages are known to be unable to meet this unmet requirement.
    pub(super) fn is_unavailable(&self) -> bool {
        *self == NODE && !apt_can_provide_node()
    }

    pub(super) fn is_optional(&self) -> bool {
        matches!(self, Self::OtherEngines | Self::Postgres)
    }

    pub(super) fn is_compiled(&self) -> bool {
        matches!(self, Self::Tool(Tool { source: Source::Cargo { .. }, .. }))
    }

    /// Installs into the cache or the checkout. The system packages must be present.
    pub(super) fn install(&self) -> Result<()> {
        match self {
            Self::Target(_) => debian::set_up(),
            Self::Tool(tool) => tool.install(),
            Self::Packages(folder) => npm::install(folder),
            Self::PythonPackages(packages) => packages.install(),
            Self::Python | Self::Go | Self::Chromium | Self::OtherEngines | Self::Postgres => {
                bail!("{self} must be installed from system packages")
            }
        }
    }
}

/// Debian 12 packages Node.js 18, and an old installation on the PATH would hide a new package.
fn apt_can_provide_node() -> bool {
    (which("node").is_none() || which("npm").is_none())
        && apt::candidate("nodejs").is_none_or(|version| tools::NODE.accepts(&version))
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Target(target) => write!(f, "Rust for {target}"),
            Self::Tool(tool) => f.write_str(tool.package),
            Self::Packages(folder) => write!(f, "the npm packages of {folder}"),
            Self::Python => f.write_str("Python"),
            Self::PythonPackages(packages) => f.write_str(packages.description),
            Self::Go => f.write_str("Go"),
            Self::Chromium => f.write_str("Chromium and chromedriver"),
            Self::OtherEngines => f.write_str("the Firefox and WebKit tests (optional)"),
            Self::Postgres => f.write_str("the SQL tests (optional)"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(purposes: &[Purpose]) -> Vec<String> {
        of(purposes).iter().map(Requirement::to_string).collect()
    }

    #[test]
    fn serving_needs_only_the_target_and_npm_packages() {
        let mut tools = names(&[Purpose::Serve]);
        tools.retain(|name| !name.starts_with("the npm packages"));
        tools.retain(|name| npm::has_client() || name != "nodejs");
        assert_eq!(tools, ["Rust for wasm32-unknown-unknown"]);
    }

    #[test]
    fn testing_includes_building_but_not_trunk() {
        let test = names(&[Purpose::Test]);
        assert_eq!(names(&[Purpose::Serve, Purpose::Build, Purpose::Test]), test);
        assert!(!test.contains(&"trunk".to_owned()));
    }

    #[test]
    fn lock_files_do_not_name_a_registry() {
        for requirement in of(&[Purpose::Test, Purpose::Lint, Purpose::Isolation]) {
            if let Requirement::Packages(folder) = requirement {
                let lock = crate::files::root().join(folder).join("package-lock.json");
                assert!(
                    !std::fs::read_to_string(lock).unwrap().contains("\"resolved\""),
                    "run `npm install --omit-lockfile-registry-resolved` in {folder}"
                );
            }
        }
    }
}
