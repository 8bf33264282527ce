//! The languages that have a kit, and the files of a new program.

mod javascript;

use serde::{Deserialize, Serialize};

/// A language that has a kit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    /// Python 3.9 or newer.
    Python,
    /// JavaScript modules, for Node.js or a browser.
    JavaScript,
    /// Go.
    Go,
    /// Rust.
    Rust,
}

impl Language {
    /// Returns the extension of source files, without the dot.
    pub const fn extension(self) -> &'static str {
        match self {
            Self::Python => "py",
            Self::JavaScript => "mjs",
            Self::Go => "go",
            Self::Rust => "rs",
        }
    }

    /// Returns whether the tasks of the course have starters and answers in this language.
    ///
    /// A WebAssembly build leaves out those in Rust, which it cannot run.
    pub const fn has_tasks(self) -> bool {
        match self {
            Self::Python | Self::JavaScript => true,
            Self::Go => false,
            Self::Rust => !cfg!(target_family = "wasm"),
        }
    }

    /// Returns the source of the kit, which implements the wire protocol.
    pub const fn kit(self) -> &'static str {
        match self {
            Self::Python => include_str!("../kits/python/coordinator.py"),
            Self::JavaScript => include_str!("../kits/javascript/coordinator.mjs"),
            Self::Go => include_str!("../kits/go/coordinator.go"),
            Self::Rust => include_str!("../kits/rust/coordinator.rs"),
        }
    }

    /// Returns the source of two-phase commit.
    pub const fn example(self) -> &'static str {
        match self {
            Self::Python => include_str!("../kits/python/2pc.py"),
            Self::JavaScript => include_str!("../kits/javascript/2pc.mjs"),
            Self::Go => include_str!("../kits/go/2pc.go"),
            Self::Rust => include_str!("../kits/rust/2pc.rs"),
        }
    }

    /// Rewrites the code that a text of the course quotes, which is Python, for JavaScript. For any
    /// other language, the text stays as it is. Backticks or HTML's `code` element enclose the code.
    pub fn respell(self, text: &str) -> String {
        if self == Self::JavaScript { javascript::respell(text) } else { text.into() }
    }

    /// Returns the name and content of each file of a program whose main file is `main`.
    pub fn files(self, main: &str) -> Vec<(String, String)> {
        let named = |stem: &str, text: &str| (format!("{stem}.{}", self.extension()), text.into());
        let mut files = vec![named("main", main), named("coordinator", self.kit())];
        if self == Self::Rust {
            files.push(("Cargo.toml".into(), include_str!("../kits/rust/Cargo.toml.txt").into()));
        }
        files
    }
}
