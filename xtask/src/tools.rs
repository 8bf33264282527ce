//! The external programs that build and test the site, and their pinned versions.
pub(crate) mod firefox;
mod install;
mod node;

use std::fs;

use anyhow::{Context, Result};

use crate::files::root;
pub(crate) use install::conda_create;

/// An external program and the ways to obtain it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Tool {
    /// The package name, in `source` and in conda-forge.
    pub(crate) package: &'static str,
    /// The programs that are used. The first one is run to check the version.
    programs: &'static [&'static str],
    pub(crate) source: Source,
    /// The version to install from `source`.
    version: Version,
    /// The oldest usable version, or `None` if only `version` works.
    pub(crate) minimum: Option<&'static str>,
    /// The version to download from conda-forge.
    prebuilt: Option<&'static str>,
}

/// The fallback for a tool that is neither installed nor available prebuilt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    Cargo {
        features: &'static str,
    },
    Npm,
    /// The official archive of Node.js.
    NodeArchive,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Version {
    Pinned(&'static str),
    /// The version of this crate in `Cargo.lock`.
    OfCrate(&'static str),
}

pub(crate) const WASM_BINDGEN: Tool = Tool {
    package: "wasm-bindgen-cli",
    programs: &["wasm-bindgen", "wasm-bindgen-test-runner"],
    source: Source::Cargo { features: "" },
    version: Version::OfCrate("wasm-bindgen"),
    minimum: None,
    prebuilt: None,
};
pub(crate) const WASM_SPLIT: Tool = Tool {
    package: "wasm_split_cli_support",
    programs: &["wasm-split-cli"],
    source: Source::Cargo { features: "build-binary" },
    version: Version::Pinned("0.2.4"),
    minimum: None,
    prebuilt: None,
};
/// Only one version is accepted, because the size budget depends on the optimiser's output. This is the latest that
/// conda-forge has. Version 134 of npm takes twice as long, and makes the search worker smaller by only 0.01%.
pub(crate) const WASM_OPT: Tool = Tool {
    package: "binaryen",
    programs: &["wasm-opt"],
    source: Source::Npm,
    version: Version::Pinned("121.0.0"),
    minimum: None,
    prebuilt: Some("121"),
};
pub(crate) const WASM_PACK: Tool = Tool {
    package: "wasm-pack",
    programs: &["wasm-pack"],
    source: Source::Cargo { features: "" },
    version: Version::Pinned("0.15.2"),
    minimum: Some("0.14"),
    prebuilt: Some("0.14.0"),
};
pub(crate) const CARGO_DENY: Tool = Tool {
    package: "cargo-deny",
    programs: &["cargo-deny"],
    source: Source::Cargo { features: "" },
    version: Version::Pinned("0.22.3"),
    minimum: Some("0.19"),
    prebuilt: Some("0.19.0"),
};
pub(crate) const TRUNK: Tool = Tool {
    package: "trunk",
    programs: &["trunk"],
    source: Source::Cargo { features: "" },
    version: Version::Pinned("0.22.1"),
    minimum: Some("0.21.14"),
    prebuilt: Some("0.21.14"),
};
pub(crate) const NODE: Tool = Tool {
    package: "nodejs",
    programs: &["node", "npm"],
    source: Source::NodeArchive,
    version: Version::Pinned(node::VERSION),
    minimum: Some("26"),
    prebuilt: Some("26.10.0"),
};

/// Every tool, in the order of their folders on the PATH.
pub(crate) const ALL: [Tool; 7] =
    [WASM_BINDGEN, WASM_SPLIT, WASM_OPT, WASM_PACK, CARGO_DENY, TRUNK, NODE];

impl Tool {
    fn version(&self) -> Result<String> {
        match self.version {
            Version::Pinned(version) => Ok(version.to_owned()),
            Version::OfCrate(name) => {
                let lock = fs::read_to_string(root().join("Cargo.lock"))
                    .context("cannot read Cargo.lock")?;
                let version = locked_version(&lock, name).map(str::to_owned);
                version.with_context(|| format!("{name} is not in Cargo.lock"))
            }
        }
    }

    /// Returns whether the output of `--version` names a usable version.
    pub(crate) fn accepts(&self, printed: &str) -> bool {
        let found = version_in(printed);
        match self.minimum {
            Some(minimum) => found >= version_in(minimum),
            None => self.version().is_ok_and(|exact| found == version_in(&exact)),
        }
    }
}

/// Returns the components of the first version number in `text`, without trailing zeros.
fn version_in(text: &str) -> Option<Vec<u32>> {
    let mut numbers: Vec<u32> = text.split([' ', '\n', '\r', '+', '-']).find_map(|word| {
        word.trim_start_matches('v').split('.').map(|number| number.parse().ok()).collect()
    })?;

    // Binaryen 121 is 121.0.0 in npm.
    while numbers.pop_if(|last| *last == 0).is_some() {}
    Some(numbers)
}

/// Returns the version of `package` in a lock file.
fn locked_version<'a>(lock: &'a str, package: &str) -> Option<&'a str> {
    let mut lines = lock.lines().skip_while(|line| *line != format!("name = \"{package}\""));
    lines.nth(1)?.strip_circumfix("version = \"", '"')
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOCK: &str = "\
[[package]]
name = \"wasm-bindgen-backend\"
version = \"0.3.0\"

[[package]]
name = \"wasm-bindgen\"
version = \"0.2.126\"
source = \"registry\"
";

    #[test]
    fn the_program_has_the_version_of_the_crate() {
        assert_eq!(locked_version(LOCK, "wasm-bindgen"), Some("0.2.126"));
        assert_eq!(locked_version(LOCK, "wasm"), None);
        assert_eq!(locked_version("name = \"wasm-bindgen\"", "wasm-bindgen"), None);
    }

    #[test]
    fn the_manifest_pins_what_the_lock_file_has() {
        let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
        let lock = fs::read_to_string(root().join("Cargo.lock")).unwrap();
        let version = locked_version(&lock, "wasm-bindgen").unwrap();
        assert!(
            manifest.contains(&format!("wasm-bindgen = \"={version}\"")),
            "wasm-bindgen is not pinned to {version}"
        );
    }

    #[test]
    fn installed_versions_are_compared_numerically() {
        assert!(TRUNK.accepts("trunk 0.21.14") && TRUNK.accepts("trunk 0.22.0"));
        assert!(!TRUNK.accepts("trunk 0.21.9") && !TRUNK.accepts("trunk"));
        assert!(WASM_OPT.accepts("wasm-opt version 121 (version_121)"));
        assert!(!WASM_OPT.accepts("wasm-opt version 132 (version_132)"));
        assert!(!WASM_OPT.accepts("wasm-opt version 108"));
        assert!(NODE.accepts("v26.0.0") && NODE.accepts("26.3.1+dfsg-1"));
        assert!(!NODE.accepts("v25.9.0") && !NODE.accepts("18.20.4+dfsg-1~deb12u2"));
        assert!(!WASM_BINDGEN.accepts("wasm-bindgen 0.2.999"), "it must match the crate");
    }

    #[test]
    fn every_pinned_version_is_accepted() {
        for tool in ALL {
            assert!(tool.accepts(&tool.version().unwrap()), "{}", tool.package);
            assert!(tool.prebuilt.is_none_or(|version| tool.accepts(version)), "{}", tool.package);
        }
    }
}
