//! Lists the files in a folder.

use std::{
    fs,
    path::{Path, PathBuf},
};

use walkdir::{DirEntry, WalkDir};

use crate::answer::Problem;

/// The maximum number of inputs in one check.
const MAX_INPUTS: usize = 1_000;
/// The maximum number of files and folders below one argument.
const MAX_ENTRIES: usize = 1_000_000;

/// A file or a folder that cannot be listed.
pub(crate) struct Unreadable {
    pub(crate) path: PathBuf,
    pub(crate) why: String,
}

/// Returns the files below a folder, in the order of their names. Hidden folders, `node_modules`,
/// links to folders and special files are left out.
pub(crate) fn files(folder: &Path) -> Result<Vec<Result<PathBuf, Unreadable>>, Problem> {
    let walk = WalkDir::new(folder).min_depth(1).sort_by_file_name().into_iter();
    let mut files = Vec::new();
    for (index, entry) in walk.filter_entry(|entry| !is_ignored(entry)).enumerate() {
        if index == MAX_ENTRIES {
            return Err(Problem::new(format_args!(
                "`{}` has more than {MAX_ENTRIES} files: name the folders that hold the files to check",
                folder.display()
            )));
        }

        match entry {
            // Reading a pipe would wait for its writer. A broken link stays, so that the check
            // reports it.
            Ok(entry) if fs::metadata(entry.path()).is_ok_and(|it| !it.is_file()) => {}
            Ok(entry) => {
                let path = entry.path();
                files.push(Ok(path.strip_prefix(".").unwrap_or(path).into()));
            }
            Err(error) => {
                let why = error.io_error().map_or_else(|| error.to_string(), ToString::to_string);
                files.push(Err(Unreadable { path: error.path().unwrap_or(folder).into(), why }));
            }
        }
    }
    Ok(files)
}

fn is_ignored(entry: &DirEntry) -> bool {
    let is_hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
    if entry.file_type().is_dir() {
        is_hidden || entry.file_name() == "node_modules"
    } else {
        // Editors lock a file with a hidden link that leads nowhere.
        is_hidden && entry.path_is_symlink()
    }
}

/// Returns whether a path has one of these extensions, in any case.
pub(crate) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|own| extensions.iter().any(|it| own.eq_ignore_ascii_case(it)))
}

/// Returns a path that is the same for every spelling. A link differs from its target, as it has
/// its own assumptions.
pub(crate) fn identity(path: &Path) -> PathBuf {
    let resolved = || {
        Some(fs::canonicalize(Path::new(".").join(path.parent()?)).ok()?.join(path.file_name()?))
    };
    resolved().filter(|_| path != "-").unwrap_or_else(|| path.into())
}

/// Fails if one check cannot take this many inputs.
pub(crate) fn require_few(count: usize) -> Result<(), Problem> {
    if count > MAX_INPUTS {
        return Err(Problem::new(format_args!(
            "there are more than {MAX_INPUTS} files to check: check them in parts"
        )));
    }
    Ok(())
}
