//! Reads files and standard input.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
    fs::File,
    io::{self, ErrorKind, Read},
    path::Path,
};

use coordinator_design::Design;
use coordinator_input::{IgnoredLines, Kind, unix_line_ends};
use coordinator_lab::Program;

use super::{Decoded, link, preview};
use crate::{
    answer::{Problem, warn},
    progress,
};

/// The maximum file size, which is far above that of any valid scenario.
const MAX_BYTES: u64 = 1024 * 1024;

thread_local! {
    /// The contents of the pipes that were read to identify them, since a pipe cannot be read a
    /// second time.
    static KEPT: RefCell<BTreeMap<String, Vec<u8>>> = RefCell::default();
    /// The files whose ignored lines have been named, since a command may read a file several times.
    static WARNED: RefCell<BTreeSet<String>> = RefCell::default();
}

/// Returns the name of a file for error messages.
pub(super) fn name(path: &str) -> String {
    if path == "-" { "standard input".into() } else { format!("`{path}`") }
}

/// Reads as much of a file as any reader takes. The contents of a pipe are kept for later calls of
/// [`bytes`] and [`text`].
pub(super) fn keep(path: &str) -> Result<Vec<u8>, Problem> {
    let bytes = bytes(path, MAX_BYTES.max(coordinator_saga::MAX_BYTES as u64))?;
    if path == "-" || !Path::new(path).is_file() {
        KEPT.with_borrow_mut(|kept| kept.insert(path.into(), bytes.clone()));
    }
    Ok(bytes)
}

/// Reads a file, or standard input if it is called `-`. The result is longer than `limit` if the
/// file is, so that the caller can reject it.
pub(crate) fn bytes(path: &str, limit: u64) -> Result<Vec<u8>, Problem> {
    if let Some(bytes) = KEPT.with_borrow(|kept| kept.get(path).cloned()) {
        return Ok(bytes);
    }

    let mut bytes = Vec::new();
    let mut input = open(path)?.take(limit + 1);
    // The user may be typing, or the command before a pipe may be showing its own progress.
    let may_wait = path == "-" || !Path::new(path).is_file();
    let mut read = || input.read_to_end(&mut bytes);
    let result = if may_wait { progress::hidden(read) } else { read() };
    result.map_err(|why| unreadable(name(path), &why))?;
    Ok(bytes)
}

fn open(path: &str) -> Result<Box<dyn Read>, Problem> {
    if path == "-" {
        return Ok(Box::new(io::stdin().lock()));
    }
    match File::open(path) {
        Ok(file) => Ok(Box::new(file)),
        Err(_) if link::is_link(path) => Err(link::instead_of_file(path)),
        Err(why) if why.kind() == ErrorKind::NotFound => Err(missing(path)),
        Err(why) => Err(unreadable(name(path), &why)),
    }
}

pub(super) fn missing(path: &str) -> Problem {
    Problem::new(format_args!("cannot find the file `{path}`"))
}

/// Like [`bytes`], but decodes the text.
pub(super) fn decoded(path: &str) -> Result<Decoded, Problem> {
    let name = &name(path);
    let bytes = bytes(path, MAX_BYTES)?;
    if bytes.len() as u64 > MAX_BYTES {
        let limit = match Kind::of(path, &preview(bytes)) {
            Kind::Design => Design::MAX_LENGTH as u64,
            Kind::Lab => Program::MAX_LENGTH as u64,
            _ => MAX_BYTES,
        };
        return Err(Problem::new(format_args!("{name} is too large: the limit is {limit} bytes")));
    }

    Decoded::new(bytes)
        .map_err(|error| Problem::new(format_args!("{name}: line {}: {error}", error.line)))
}

/// Like [`decoded`], but returns only the text, with LF as its line end.
pub(super) fn text(path: &str) -> Result<String, Problem> {
    Ok(unix_line_ends(&decoded(path)?.text).into_owned())
}

/// Like [`text`], for a reader that cleans the text and then uses it.
pub(super) fn text_to_clean(path: &str) -> Result<String, Problem> {
    text(path).inspect(|text| warn_of_ignored_lines(path, text))
}

/// Names the lines outside a file's Markdown fence, because one of them may belong to the input.
pub(crate) fn warn_of_ignored_lines(path: &str, text: &str) {
    if let Some(ignored) = IgnoredLines::of(text)
        && WARNED.with_borrow_mut(|warned| warned.insert(path.into()))
    {
        warn(format_args!("{}: {ignored}; move any part of the input inside it", name(path)));
    }
}

fn unreadable(name: impl Display, why: &io::Error) -> Problem {
    if why.kind() == ErrorKind::IsADirectory {
        return Problem::new(format_args!("{name} is a folder, not a file"));
    }
    Problem::new(format_args!("cannot read {name}: {why}"))
}
