//! Copies a submission into an empty folder, and puts our kit in place of its own.

use std::{
    ffi::OsStr,
    fs, io,
    path::{Path, PathBuf},
};

use coordinator_program::{Language, Task};
use walkdir::{DirEntry, WalkDir};

use crate::program::rust;

const LANGUAGES: [Language; 4] =
    [Language::Python, Language::JavaScript, Language::Rust, Language::Go];
/// The maximum size of a submission's files together.
const MAX_MEGABYTES: u64 = 16;

/// Returns whether a name is hidden, or that of a folder that a tool has made.
pub(super) fn is_clutter(name: &OsStr) -> bool {
    let made = ["target", "node_modules", "venv", "__pycache__", "__MACOSX"];
    name.as_encoded_bytes().starts_with(b".") || made.iter().any(|it| name == *it)
}

/// Copies a folder or a single source file, and returns its language.
pub(super) fn with_our_kit(path: &Path, to: &Path, task: &Task) -> Result<Language, String> {
    // Symbolic links are left out, because they can lead to another student's work.
    let entries = WalkDir::new(path).follow_root_links(false).sort_by_file_name().into_iter();
    let entries = entries.filter_entry(|it| it.depth() == 0 || !is_clutter(it.file_name()));
    let mut files: Vec<DirEntry> = entries.collect::<Result<_, _>>().map_err(unreadable)?;
    files.retain(|file| file.file_type().is_file());

    let size: u64 = files.iter().filter_map(|it| it.metadata().ok()).map(|it| it.len()).sum();
    if size > MAX_MEGABYTES << 20 {
        return Err(format!("The submission is larger than {MAX_MEGABYTES} MiB."));
    }

    let (main, language) = main_of(&files)?;
    let main_name = Path::new("main").with_extension(language.extension());
    let mut copies: Vec<(PathBuf, Vec<u8>)> = Vec::new();
    for file in &files {
        let inside = file.path().strip_prefix(main.parent().unwrap_or(path)).ok();
        let name = if file.path() == main { Some(&*main_name) } else { inside };
        // In Python, a package of the kit's name would be imported in place of the kit.
        if let Some(name) = name.filter(|name| !name.starts_with("coordinator")) {
            copies.push((name.into(), fs::read(file.path()).map_err(unreadable)?));
        }
    }

    let mut kit = language.files("");
    if language == Language::Rust {
        kit.extend(rust::crate_files(task));
    }
    let kit = kit.into_iter().map(|(name, text)| (PathBuf::from(name), text.into_bytes()));
    copies.extend(kit.filter(|(name, _)| *name != main_name));

    // Writing gives each file a new time, without which Cargo could run the previous submission.
    let write = |(name, bytes): (PathBuf, Vec<u8>)| -> io::Result<()> {
        let file = to.join(name);
        fs::create_dir_all(file.parent().unwrap_or(to))?;
        fs::write(file, bytes)
    };
    copies
        .into_iter()
        .try_for_each(write)
        .map_err(|why| format!("Cannot copy the submission: {why}."))?;
    Ok(language)
}

/// Returns the one main file: the submission itself, or a file named `main` in its folder.
fn main_of(files: &[DirEntry]) -> Result<(&Path, Language), String> {
    let named = files
        .iter()
        .filter(|it| it.depth() == 0 || it.path().file_stem().is_some_and(|it| it == "main"));
    let mains: Vec<_> = named.filter_map(|it| Some((it.path(), language_of(it.path())?))).collect();
    match mains[..] {
        [only] => Ok(only),
        [] => {
            Err("Expected a .py, .mjs or .rs file, or a folder with main.py, main.mjs or main.rs. \
                   Unpack an archive first."
                .into())
        }
        [(first, _), (second, _), ..] => Err(format!(
            "Both `{}` and `{}` could be the program. Remove one.",
            first.display(),
            second.display()
        )),
    }
}

fn language_of(path: &Path) -> Option<Language> {
    LANGUAGES.into_iter().find(|it| path.extension().is_some_and(|own| own == it.extension()))
}

fn unreadable(why: impl std::fmt::Display) -> String {
    format!("Cannot read the submission: {why}.")
}
