//! Writes the files that commands produce.

use std::{
    fs::{self, File},
    io::{self, Write},
    path::Path,
};

use crate::answer::{Answer, Problem};

/// Writes a file, replacing it if it exists.
pub(crate) fn write(path: &Path, text: &str) -> Result<(), Problem> {
    fs::write(path, text).map_err(|why| cannot_write(path, &why))
}

/// Writes a file that must not exist yet.
pub(crate) fn create(path: &Path, text: &str) -> Result<(), Problem> {
    let written = File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|why| cannot_write(path, &why))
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
