//! Reads the recorded fixtures.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde::de::DeserializeOwned;

/// The releases whose output was recorded.
pub(crate) const RELEASES: [Release; 1] = [Release("e5ffda5")];

/// The fixture directory of one release.
pub(crate) struct Release(pub(crate) &'static str);

impl Release {
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/compatibility").join(self.0).join(name)
    }

    pub(crate) fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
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
