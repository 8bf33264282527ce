//! The items that the set-up installs, and the ways to install them.
use std::fmt;
use std::sync::{Mutex, PoisonError};

use anyhow::{Result, bail};

use crate::files::which;
use crate::python::{self, VirtualEnv};
use crate::toolchain::{self, Component, Toolchain};
use crate::tools::{self, Source, Tool};
use crate::{apt, browser, kits, npm, postgres};

/// One item that a task needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Requirement {
    /// The Rust standard library for a target.
    Target(&'static str),
    Component(&'static Component),
    Tool(&'static Tool),
    /// The locked npm packages of a folder.
    Packages(&'static str),
    /// Python, under any of its names.
    Python,
    /// Python under the name `python3`, which the tests run.
    PythonAlias,
    /// Python's `venv` and `ensurepip` modules, which Debian packages separately.
    Venv,
    /// The pinned packages of a virtual environment.
    PythonPackages(&'static VirtualEnv),
    Go,
    Chrome,
    /// An installed driver, or a browser whose driver wasm-pack can download.
    Chromedriver,
    OtherEngines,
    Postgres,
}

pub(super) const NODE: Requirement = Requirement::Tool(&tools::NODE);
/// Debian's packages of Node.js.
pub(super) const NODE_PACKAGES: [&str; 2] = ["nodejs", "npm"];

impl Requirement {
    /// Returns whether the item is present. A positive answer is remembered, because most checks run a program.
    pub(super) fn is_met(&self) -> bool {
        static MET: Mutex<Vec<Requirement>> = Mutex::new(Vec::new());
        let met = || MET.lock().unwrap_or_else(PoisonError::into_inner);
        if met().contains(self) {
            return true;
        }

        let is_present = self.is_present();
        if is_present {
            met().push(*self);
        }
        is_present
    }

    fn is_present(&self) -> bool {
        match self {
            Self::Target(target) => Toolchain::find(target).is_some(),
            Self::Component(component) => component.is_installed(),
            Self::Tool(tool) => tool.is_installed().unwrap_or(false),
            Self::Packages(folder) => npm::is_installed(folder),
            Self::Python => python::interpreter().is_some(),
            Self::PythonAlias => python::has_alias(),
            Self::Venv => python::has_venv(),
            Self::PythonPackages(packages) => packages.is_installed().unwrap_or(false),
            Self::Go => kits::has_go(),
            Self::Chrome => browser::chrome().is_some_and(|file| file.is_file()),
            Self::Chromedriver => browser::has_driver(),
            Self::OtherEngines => browser::missing_engine_packages().is_empty(),
            Self::Postgres => postgres::programs().is_some(),
        }
    }

    /// Returns the requirement without which this one cannot be installed or used.
    pub(super) fn prerequisite(&self) -> Option<Self> {
        match self {
            Self::Packages(_) | Self::Tool(Tool { source: Source::Npm, .. }) => Some(NODE),
            Self::PythonAlias | Self::Venv => Some(Self::Python),
            Self::PythonPackages(_) => Some(Self::Venv),
            Self::Chromedriver => Some(Self::Chrome),
            _ => None,
        }
    }

    /// Downloads the item without root access, if it would otherwise need a system package.
    pub(super) fn download(&self) -> Result<()> {
        match *self {
            Self::Target(target) => toolchain::add_target(target),
            Self::Component(component) => component.add(),
            NODE => tools::NODE.install(),
            _ => Ok(()),
        }
    }

    /// Returns the Debian packages to install, grouped as for [`apt::install`]. The first group is essential.
    pub(super) fn system_packages(&self) -> Vec<Vec<&'static str>> {
        let chromium = vec!["chromium", "chromium-driver"];
        match *self {
            NODE if apt_may_provide_node() => vec![NODE_PACKAGES.to_vec()],
            // No package can correct a variable that names the wrong file.
            Self::Chrome | Self::Chromedriver if browser::wrong_variable().is_some() => Vec::new(),
            // Ubuntu's Chromium packages are only stubs for a snap, so the advice is to install Chrome.
            Self::Chrome | Self::Chromedriver if is_ubuntu() => Vec::new(),
            // Not every release has the headless shell, which only makes the tests faster. The sandbox is for systems
            // without user namespaces.
            Self::Chrome => vec![chromium, vec![browser::HEADLESS], vec!["chromium-sandbox"]],
            Self::Chromedriver => vec![chromium],
            Self::OtherEngines => vec![browser::missing_engine_packages()],
            Self::Postgres => vec![vec!["postgresql"]],
            Self::Python | Self::Venv => vec![vec!["python3", "python3-venv"]],
            Self::Go => vec![vec!["golang-go"]],
            _ => Vec::new(),
        }
    }

    /// Returns whether [`install`](Self::install) applies to this item and has what it needs.
    pub(super) fn is_installable(&self) -> bool {
        match *self {
            Self::Target(_) => toolchain::has_library_source(),
            Self::Tool(_) | Self::Packages(_) | Self::PythonAlias | Self::PythonPackages(_) => {
                // `download` has already tried every source of Node.js.
                *self != NODE && self.prerequisite().is_none_or(|it| it.is_met())
            }
            _ => false,
        }
    }

    pub(super) fn is_compiled(&self) -> bool {
        matches!(self, Self::Tool(tool) if tool.is_compiled())
    }

    /// Installs the item into the cache or the checkout.
    pub(super) fn install(&self) -> Result<()> {
        match self {
            Self::Target(_) => toolchain::build_library(),
            Self::Tool(tool) => tool.install(),
            Self::Packages(folder) => npm::install(folder),
            Self::PythonAlias => python::install_alias(),
            Self::PythonPackages(packages) => packages.install(),
            _ => bail!("{self} must be installed from system packages"),
        }
    }
}

/// `base-files` is always installed, so apt knows its version even without package lists.
fn is_ubuntu() -> bool {
    apt::candidate("base-files").is_some_and(|version| version.contains("ubuntu"))
}

/// Debian 12 packages Node.js 18, and an old installation on the PATH would hide a new package.
fn apt_may_provide_node() -> bool {
    (which("node").is_none() || which("npm").is_none())
        && apt::candidate("nodejs").is_none_or(|version| tools::NODE.accepts(&version))
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Target(target) => write!(f, "Rust for {target}"),
            Self::Component(component) => f.write_str(component.name),
            NODE => f.write_str("Node.js"),
            Self::Tool(tool) => f.write_str(tool.package),
            Self::Packages(folder) => write!(f, "the npm packages of {folder}"),
            Self::Python => f.write_str("Python 3.9 or newer"),
            Self::PythonAlias => f.write_str("the python3 command"),
            Self::Venv => f.write_str("Python's venv module"),
            Self::PythonPackages(packages) => f.write_str(packages.description),
            Self::Go => f.write_str("Go 1.19 or newer"),
            Self::Chrome => f.write_str("Chrome or Chromium"),
            Self::Chromedriver => f.write_str("chromedriver"),
            Self::OtherEngines => f.write_str("Firefox, WebKitGTK or Xvfb"),
            Self::Postgres => f.write_str("PostgreSQL"),
        }
    }
}
