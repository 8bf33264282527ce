//! Finds the database server that runs the lessons' SQL examples.
use std::fs;
use std::path::{Path, PathBuf};

use crate::files::which;

/// The environment variable that selects an installation.
pub(crate) const VARIABLE: &str = "POSTGRES_BIN";

/// Returns the folder that contains `initdb`, `pg_ctl` and `psql`.
pub(crate) fn programs() -> Option<PathBuf> {
    if let Some(folder) = std::env::var_os(VARIABLE) {
        return fs::canonicalize(folder).ok().filter(|it| is_complete(it));
    }
    on_path().filter(|it| is_complete(it)).or_else(newest_debian_version)
}

fn on_path() -> Option<PathBuf> {
    Some(which("initdb")?.canonicalize().ok()?.parent()?.to_owned())
}

/// Debian installs each major version in its own folder, outside the PATH.
fn newest_debian_version() -> Option<PathBuf> {
    let versions = fs::read_dir("/usr/lib/postgresql").ok()?.flatten().filter_map(|entry| {
        Some((entry.file_name().to_str()?.parse::<u32>().ok()?, entry.path().join("bin")))
    });
    Some(versions.filter(|(_, folder)| is_complete(folder)).max()?.1)
}

fn is_complete(folder: &Path) -> bool {
    ["initdb", "pg_ctl", "psql"].iter().all(|program| folder.join(program).is_file())
}
