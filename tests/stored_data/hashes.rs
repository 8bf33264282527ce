//! Compares the stored kit files with the hashes that the releases list.

use std::{collections::BTreeMap, fs, path::Path};

use walkdir::WalkDir;

use crate::{
    fixtures::releases_with,
    kit_files::{LISTED, root},
};

fn sha256(path: &Path) -> String {
    let bytes = fs::read(path).expect("the file is readable");
    hmac_sha256::Hash::hash(&bytes).map(|byte| format!("{byte:02x}")).concat()
}

#[test]
fn every_kit_file_is_stored_once_with_its_released_bytes() {
    let listed: BTreeMap<_, _> =
        LISTED.iter().map(|file| (root().join(&file.path), &file.hash)).collect();
    let folders = releases_with("kits").into_iter().map(|release| release.path("kits"));
    let entries = folders.flat_map(WalkDir::new).flatten();
    // The Finder of macOS leaves this file in the folders that it shows.
    let entries = entries.filter(|entry| entry.file_name() != ".DS_Store");

    let mut stored = BTreeMap::new();
    let mut failures = Vec::new();
    for entry in entries.filter(|entry| entry.file_type().is_file()) {
        let (hash, shown) = (sha256(entry.path()), entry.path().display());
        match listed.get(entry.path()) {
            None => failures.push(format!("{shown} is not in its release's kits.sha256")),
            Some(&released) if *released != hash => failures.push(format!("{shown} has changed")),
            Some(_) => {}
        }
        if let Some(other) = stored.insert(hash, shown.to_string()) {
            failures.push(format!("{shown} and {other} are the same: keep only the older one"));
        }
    }

    let lost = LISTED.iter().filter(|file| !stored.contains_key(&file.hash));
    failures.extend(lost.map(|file| format!("no file has the bytes of {}", file.path.display())));
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
