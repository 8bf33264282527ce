//! Searches a folder for inputs.

use std::{
    fs,
    path::{Path, PathBuf},
};

use coordinator_input::Kind;
use walkdir::{DirEntry, WalkDir};

use super::classify::{Class, Doubt, Wanted, classify};
use super::{file, preview};
use crate::answer::{Problem, warn};

/// The maximum number of inputs in one check.
const MAX_INPUTS: usize = 1_000;
/// The maximum number of files and folders below one argument.
const MAX_ENTRIES: usize = 1_000_000;

/// A file or a folder that cannot be listed.
pub(crate) struct Unreadable {
    pub(crate) path: PathBuf,
    pub(crate) why: String,
}

/// A file that is skipped although it may be an input.
pub(crate) struct LookAlike {
    pub(crate) path: PathBuf,
    pub(crate) doubt: Doubt,
}

/// The files of a folder that concern a check, in the order of their names.
#[derive(Default)]
pub(crate) struct Listing {
    pub(crate) inputs: Vec<Result<(PathBuf, Kind), Unreadable>>,
    pub(crate) look_alikes: Vec<LookAlike>,
}

/// The way in which one command searches its folders.
pub(crate) struct Search {
    wanted: Wanted,
    /// The [`identity`] of each file and folder that `--exclude` names.
    excluded: Vec<PathBuf>,
}

impl Search {
    /// Prepares a search. An excluded path may be missing, as the output of a build often is.
    pub(crate) fn new(wanted: Wanted, excluded: &[PathBuf]) -> Self {
        for path in excluded.iter().filter(|path| path.symlink_metadata().is_err()) {
            warn(format_args!(
                "`{}` does not exist, so it excludes nothing: give --exclude a path from the current folder, \
                 not a pattern",
                path.display()
            ));
        }
        Self { wanted, excluded: excluded.iter().map(|path| identity(path)).collect() }
    }

    /// Classifies the files below a folder.
    pub(crate) fn list(&self, folder: &Path) -> Result<Listing, Problem> {
        let mut listing = Listing::default();
        for file in self.files(folder)? {
            match file.map(|path| (classify(&path, self.wanted), path)) {
                Ok((Class::Input(kind), path)) => listing.inputs.push(Ok((path, kind))),
                Ok((Class::LookAlike(doubt), path)) => {
                    listing.look_alikes.push(LookAlike { path, doubt });
                }
                Ok((Class::Unrelated, _)) => {}
                Err(unreadable) => listing.inputs.push(Err(unreadable)),
            }
            require_few(listing.inputs.len())?;
        }
        Ok(listing)
    }

    /// Returns whether a path is a file that may be an input, or a folder with such a file.
    pub(crate) fn finds_anything(&self, path: &Path) -> Result<bool, Problem> {
        if !path.is_dir() {
            // A file that is named is read, whatever its extension.
            let bytes = path.is_file().then(|| file::keep(&path.to_string_lossy()).ok()).flatten();
            return Ok(bytes.is_some_and(|it| super::kind_of("", &preview(it)) != Kind::Unknown));
        }
        let Listing { inputs, look_alikes } = self.list(path)?;
        Ok(!inputs.is_empty() || !look_alikes.is_empty())
    }

    /// Returns the files below a folder, in the order of their names. Excluded paths, hidden
    /// folders, `node_modules`, links to folders and special files are left out.
    fn files(&self, folder: &Path) -> Result<Vec<Result<PathBuf, Unreadable>>, Problem> {
        // Without `max_open`, a deep tree could exceed the system's limit on open files.
        let walk = WalkDir::new(folder).max_open(10).min_depth(1).sort_by_file_name().into_iter();
        let walk = walk.filter_entry(|entry| !is_ignored(entry) && !self.excludes(entry));

        let mut files = Vec::new();
        for (index, entry) in walk.enumerate() {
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
                    let why =
                        error.io_error().map_or_else(|| error.to_string(), ToString::to_string);
                    files
                        .push(Err(Unreadable { path: error.path().unwrap_or(folder).into(), why }));
                }
            }
        }
        Ok(files)
    }

    fn excludes(&self, entry: &DirEntry) -> bool {
        // The names are compared first, because resolving every path would be slow.
        let mut namesakes = self.excluded.iter().filter(|it| it.ends_with(entry.file_name()));
        namesakes.any(|path| *path == identity(entry.path()))
    }
}

fn is_ignored(entry: &DirEntry) -> bool {
    let is_hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
    if entry.file_type().is_dir() {
        is_hidden || entry.file_name() == "node_modules"
    } else {
        // Editors lock a file with a hidden link that leads nowhere. On other file systems and in
        // archives, macOS keeps the attributes of `NAME` in `._NAME`.
        is_hidden && entry.path_is_symlink()
            || entry.file_name().as_encoded_bytes().starts_with(b"._")
    }
}

/// Returns whether a path has one of these extensions, in any case.
pub(crate) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|own| extensions.iter().any(|it| own.eq_ignore_ascii_case(it)))
}

/// Returns a path that is the same for every spelling. A link differs from its target, as it has
/// its own assumptions.
pub(crate) fn identity(path: &Path) -> PathBuf {
    if path != "-"
        && let Some(parent) = path.parent()
        && let Ok(folder) = fs::canonicalize(Path::new(".").join(parent))
        && let Some(name) = path.file_name()
    {
        return folder.join(name);
    }
    path.into()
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
