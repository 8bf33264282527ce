//! Writes the files that commands produce.

mod replace;

use std::{
    fmt::Display,
    fs::{self, File},
    io::{self, Write},
    path::Path,
};

use crate::{
    answer::{Answer, Problem, note},
    input::Decoded,
};

/// Writes a file, replacing it if it exists.
pub(crate) fn write(path: &Path, text: &str) -> Result<(), Problem> {
    fs::write(path, text).map_err(|why| cannot_write(path, &why))
}

/// Replaces a file that was read as `before` with an edited text, and keeps its UTF-8 byte order
/// mark. After an error, the file is unchanged.
pub(crate) fn edit(path: &str, before: &Decoded, text: &str) -> Result<(), Problem> {
    replace::replace(Path::new(path), &before.bytes, before.with_mark(text).as_bytes())
        .map_err(|why| unchanged(path, why))?;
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
    let written = File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|why| cannot_write(path, &why))
}

/// Writes files, given as relative paths and texts, below a folder. It writes nothing if one of
/// them exists.
pub(crate) fn create_all<T: AsRef<str>>(folder: &Path, files: &[(T, T)]) -> Result<(), Problem> {
    files.iter().try_for_each(|(name, _)| ensure_absent(&folder.join(name.as_ref())))?;
    for (name, text) in files {
        let path = folder.join(name.as_ref());
        let parent = path.parent().unwrap_or(folder);
        fs::create_dir_all(parent).map_err(|why| {
            Problem::new(format_args!("cannot create `{}`: {why}", parent.display()))
        })?;
        create(&path, text.as_ref())?;
    }
    Ok(())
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
