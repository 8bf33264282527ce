//! Assembles the released kits, whose files are stored only once.
//!
//! A release lists its files in `kits.sha256`. Of all listed paths with the same hash, only one exists.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::LazyLock,
};

/// A line of a release's `kits.sha256`.
pub(crate) struct KitFile {
    pub(crate) hash: String,
    /// The path below [`root`], which starts with the release's commit.
    pub(crate) path: PathBuf,
}

/// The kit files of all releases.
pub(crate) static LISTED: LazyLock<Vec<KitFile>> = LazyLock::new(|| {
    let mut files = Vec::new();
    for entry in fs::read_dir(root()).expect("the fixtures exist").flatten() {
        let list = entry.path().join("kits.sha256");
        if !list.exists() {
            continue;
        }

        for line in fs::read_to_string(list).expect("the list is text").lines() {
            let (hash, name) = line.split_once("  ").expect(line);
            let path = Path::new(&entry.file_name()).join(name);
            files.push(KitFile { hash: hash.into(), path });
        }
    }
    files
});

/// Returns the folder that has a directory for each release.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored_data")
}

/// Copies the kit files that a release lists below `folder`, such as `kits/python`, into `target`.
pub(crate) fn assemble(commit: &str, folder: &str, target: &Path) {
    let paths = LISTED.iter().map(|file| (&file.hash, root().join(&file.path)));
    let stored: BTreeMap<_, _> = paths.filter(|(_, path)| path.exists()).collect();

    let folder = Path::new(commit).join(folder);
    for KitFile { hash, path } in &*LISTED {
        let Ok(name) = path.strip_prefix(&folder) else { continue };
        let source = stored.get(hash).unwrap_or_else(|| panic!("{} is not stored", path.display()));

        let copy = target.join(name);
        let parent = copy.parent().expect("the file is in the target");
        fs::create_dir_all(parent).expect("the target is writable");
        fs::copy(source, copy).expect("the target is writable");
    }
}
