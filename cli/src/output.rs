//! Writes the files that commands produce.

mod replace;

use std::{fmt::Display, fs, io, path::Path};

use self::replace::Existing;
use crate::{
    answer::{Answer, Problem, note},
    input::Decoded,
    signals,
};

/// Writes a file, replacing it if it exists.
pub(crate) fn write(path: &Path, text: &str) -> Result<(), Problem> {
    let _deferred = (!replace::is_stream(path)).then(signals::defer);
    replace::write(path, text.as_bytes(), Existing::Replace).map_err(|why| cannot_write(path, &why))
}

/// Replaces a file that was read as `before` with an edited text, and keeps its UTF-8 byte order
/// mark. After an error, the file is unchanged.
pub(crate) fn edit(path: &str, before: &Decoded, text: &str) -> Result<(), Problem> {
    let (text, deferred) = (before.with_mark(text), signals::defer());
    replace::write(Path::new(path), text.as_bytes(), Existing::Edit(&before.bytes))
        .map_err(|why| unchanged(path, why))?;
    drop(deferred);

    if before.is_utf16 {
        note(format_args!("`{path}` was UTF-16, and is now UTF-8"));
    }
    Ok(())
}

/// Returns the error for a file that a command could not edit.
pub(crate) fn unchanged(path: &str, why: impl Display) -> Problem {
    Problem::new(format_args!("cannot write `{path}`, which is unchanged: {why}"))
}

/// Writes a file that must not exist yet.
pub(crate) fn create(path: &Path, text: &str) -> Result<(), Problem> {
    let _deferred = signals::defer();
    write_new(path, text)
}

fn write_new(path: &Path, text: &str) -> Result<(), Problem> {
    replace::write(path, text.as_bytes(), Existing::Refuse).map_err(|why| cannot_write(path, &why))
}

/// Writes files, given as relative paths and texts, below a folder. It writes none of them if one
/// exists or cannot be written.
pub(crate) fn create_all<T: AsRef<str>>(folder: &Path, files: &[(T, T)]) -> Result<(), Problem> {
    files.iter().try_for_each(|(name, _)| ensure_absent(&folder.join(name.as_ref())))?;

    let _deferred = signals::defer();
    for (index, (name, text)) in files.iter().enumerate() {
        if let Err(problem) = create_with_folder(&folder.join(name.as_ref()), text.as_ref()) {
            // The files so far would block the next attempt.
            for (written, _) in &files[..index] {
                let _ = fs::remove_file(folder.join(written.as_ref()));
            }
            return Err(problem);
        }
    }
    Ok(())
}

fn create_with_folder(path: &Path, text: &str) -> Result<(), Problem> {
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(|why| {
            Problem::new(format_args!("cannot create `{}`: {why}", parent.display()))
        })?;
    }
    write_new(path, text)
}

/// Writes `text` to a new file or, without a path, returns it for standard output.
pub(crate) fn create_or_print(path: Option<&Path>, text: &str) -> Result<Answer, Problem> {
    let Some(path) = path else {
        return Ok(Answer::fine(text.into()));
    };
    create(path, text)?;
    Ok(Answer::fine(String::new()))
}

/// Fails if `--output` would overwrite `path`.
pub(crate) fn ensure_absent(path: &Path) -> Result<(), Problem> {
    if path.exists() {
        let path = path.display();
        return Err(Problem::new(format_args!("`{path}` already exists: choose another --output")));
    }
    Ok(())
}

fn cannot_write(path: &Path, why: &io::Error) -> Problem {
    Problem::new(format_args!("cannot write `{}`: {why}", path.display()))
}
