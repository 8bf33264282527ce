//! Reads the recorded fixtures.

use std::{
    borrow::Cow,
    fs, io,
    path::{Path, PathBuf},
};

use serde::de::DeserializeOwned;

use crate::kit_files::{LISTED, assemble, root};

pub(crate) const V0_1_2: Release = Release(Cow::Borrowed("e5ffda5"));
pub(crate) const V0_1_3: Release = Release(Cow::Borrowed("fe747e2b"));
pub(crate) const V0_1_4: Release = Release(Cow::Borrowed("51396db6"));
pub(crate) const V0_1_5: Release = Release(Cow::Borrowed("00fc7335"));
pub(crate) const V0_1_6: Release = Release(Cow::Borrowed("d49b9469"));
pub(crate) const V0_1_7: Release = Release(Cow::Borrowed("c4e6ebd8"));
pub(crate) const V0_1_8: Release = Release(Cow::Borrowed("cd698573"));
pub(crate) const V0_1_9: Release = Release(Cow::Borrowed("6c311567"));
pub(crate) const V0_1_10: Release = Release(Cow::Borrowed("61d0cad4"));
pub(crate) const V0_1_11: Release = Release(Cow::Borrowed("1d24d1ab"));
pub(crate) const V0_1_12: Release = Release(Cow::Borrowed("ce964bb0"));
pub(crate) const V0_1_13: Release = Release(Cow::Borrowed("2e9d9141"));

/// The fixture directory of one release, which is named after its commit.
pub(crate) struct Release(pub(crate) Cow<'static, str>);

/// Returns the releases that have a fixture.
pub(crate) fn releases_with(name: &str) -> Vec<Release> {
    let entries = fs::read_dir(root()).expect("the fixtures exist").flatten();
    let all = entries.map(|entry| Release(entry.file_name().to_string_lossy().into_owned().into()));
    let is_commit = |release: &Release| release.0.chars().all(|digit| digit.is_ascii_hexdigit());
    let found: Vec<_> = all.filter(is_commit).filter(|release| release.has(name)).collect();
    assert!(!found.is_empty(), "no release has {name}");
    found
}

impl Release {
    fn has(&self, name: &str) -> bool {
        let path = Path::new(&*self.0).join(name);
        self.path(name).exists() || LISTED.iter().any(|file| file.path.starts_with(&path))
    }

    /// Returns the path of a fixture. A kit is whole only in a [scratch copy](Self::scratch_copy).
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        root().join(&*self.0).join(name)
    }

    pub(crate) fn text(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).expect(name)
    }

    /// Copies a fixture folder to a new temporary folder, in which commands may write.
    pub(crate) fn scratch_copy(&self, folder: &str, test: &str) -> PathBuf {
        let name = format!("compatibility-{}-{test}", self.0);
        let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&copy);

        if self.path(folder).exists() {
            copy_folder(&self.path(folder), &copy).expect("the fixtures can be copied");
        }
        assemble(&self.0, folder, &copy);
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
