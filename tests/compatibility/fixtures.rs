//! Reads the recorded fixtures.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use serde::de::DeserializeOwned;

/// The releases whose output was recorded.
pub(crate) const RELEASES: [Release; 2] = [E5FFDA5, FE747E2B];
pub(crate) const E5FFDA5: Release = Release("e5ffda5");
pub(crate) const FE747E2B: Release = Release("fe747e2b");

/// The fixture directory of one release.
pub(crate) struct Release(pub(crate) &'static str);

impl Release {
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/compatibility").join(self.0).join(name)
    }

    pub(crate) fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    /// Copies a fixture folder to a new temporary folder, in which commands may write.
    pub(crate) fn scratch_copy(&self, folder: &str, test: &str) -> PathBuf {
        let name = format!("compatibility-{}-{test}", self.0);
        let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&copy);
        copy_folder(&self.path(folder), &copy).expect("the fixtures can be copied");
        copy
    }

    /// Parses a file that has one JSON value on each line.
    pub(crate) fn rows<T: DeserializeOwned>(&self, name: &str) -> Vec<T> {
        let rows: Vec<T> = self.text(name).lines().map(parse).collect();
        assert!(!rows.is_empty(), "{name} is empty");
        rows
    }
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

pub(crate) fn parse<T: DeserializeOwned>(json: &str) -> T {
    serde_json::from_str(json).expect(json)
}
