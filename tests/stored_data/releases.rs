//! Finds the directory of each release, and reads its files.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde::de::DeserializeOwned;
use walkdir::WalkDir;

/// The data of one release, in a directory that is named after its commit.
pub(crate) struct Release {
    pub(crate) commit: String,
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored_data")
}

pub(crate) fn releases() -> Vec<Release> {
    let names = fs::read_dir(root()).unwrap().map(|entry| entry.unwrap().file_name());
    let names = names.map(|name| name.into_string().unwrap());
    let commits = names.filter(|name| name.chars().all(|digit| digit.is_ascii_hexdigit()));
    commits.map(|commit| Release { commit }).collect()
}

/// Returns the releases that have a file or folder of this name. There must be one.
pub(crate) fn releases_with(name: &str) -> Vec<Release> {
    let found: Vec<_> = releases().into_iter().filter(|it| it.path(name).exists()).collect();
    assert!(!found.is_empty(), "no release has {name}");
    found
}

impl Release {
    pub(crate) fn of(commit: &str) -> Self {
        Self { commit: commit.into() }
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        root().join(&self.commit).join(name)
    }

    pub(crate) fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    /// Returns the name of every file, with `/` between folders.
    pub(crate) fn files(&self) -> Vec<String> {
        let folder = self.path("");
        let entries = WalkDir::new(&folder).sort_by_file_name().into_iter().map(Result::unwrap);
        let paths = entries.filter(|it| it.file_type().is_file()).map(walkdir::DirEntry::into_path);
        paths
            .map(|it| it.strip_prefix(&folder).unwrap().to_str().unwrap().replace('\\', "/"))
            .collect()
    }

    /// Parses a file that has one JSON value on each line.
    pub(crate) fn rows<T: DeserializeOwned>(&self, name: &str) -> Vec<T> {
        let rows: Vec<T> = self.text(name).lines().map(parse).collect();
        assert!(!rows.is_empty(), "{name} is empty");
        rows
    }
}

pub(crate) fn parse<T: DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json).expect(json)
}
