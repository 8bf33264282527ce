//! Reads files and standard input.

use std::{
    fmt::Display,
    fs::File,
    io::{self, ErrorKind, Read},
    sync::OnceLock,
};

use super::link;
use crate::answer::Problem;

/// The maximum file size, which is far above that of any valid scenario.
const MAX_BYTES: u64 = 1024 * 1024;

/// The path and the contents of the input that was read to choose a command. A pipe cannot be read a second time.
static KEPT: OnceLock<(String, Vec<u8>)> = OnceLock::new();

/// Returns the name of a file for error messages.
pub(super) fn name(path: &str) -> String {
    if path == "-" { "standard input".into() } else { format!("`{path}`") }
}

/// Reads as much of a file as any reader takes. The first file is kept for later calls of [`bytes`] and [`text`].
pub(super) fn keep(path: &str) -> Result<Vec<u8>, Problem> {
    let bytes = bytes(path, MAX_BYTES.max(coordinator_saga::MAX_BYTES as u64))?;
    KEPT.get_or_init(|| (path.into(), bytes.clone()));
    Ok(bytes)
}

/// Reads a file, or standard input if it is called `-`. The result is longer than `limit` if the file is, so that the
/// caller can reject it.
pub(crate) fn bytes(path: &str, limit: u64) -> Result<Vec<u8>, Problem> {
    if let Some((_, bytes)) = KEPT.get().filter(|(kept, _)| kept == path) {
        return Ok(bytes.clone());
    }
    let mut bytes = Vec::new();
    let read = open(path)?.take(limit + 1).read_to_end(&mut bytes);
    read.map_err(|why| unreadable(name(path), &why))?;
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
pub(super) fn text(path: &str) -> Result<String, Problem> {
    let name = &name(path);
    let bytes = bytes(path, MAX_BYTES)?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(Problem::new(format_args!(
            "{name} is too large: the limit is {MAX_BYTES} bytes"
        )));
    }
    // Windows PowerShell writes UTF-16 with a byte order mark when output is redirected.
    match bytes.split_first_chunk() {
        Some(([0xff, 0xfe], rest)) => return utf16(name, rest, u16::from_le_bytes),
        Some(([0xfe, 0xff], rest)) => return utf16(name, rest, u16::from_be_bytes),
        _ => {}
    }
    let text = String::from_utf8(bytes).map_err(|error| {
        let place = error.utf8_error().valid_up_to() + 1;
        Problem::new(format_args!(
            "{name} is not UTF-8 text: byte {place} is invalid; save it again as UTF-8"
        ))
    })?;
    // A file without any line feed may end its lines with carriage returns alone.
    let text = if text.contains('\n') { text } else { text.replace('\r', "\n") };
    // Some editors start a UTF-8 file with a byte order mark.
    Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text))
}

fn utf16(name: &impl Display, bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, Problem> {
    let (pairs, odd) = bytes.as_chunks();
    let units: Vec<u16> = pairs.iter().copied().map(unit).collect();
    String::from_utf16(&units).ok().filter(|_| odd.is_empty()).ok_or_else(|| {
        Problem::new(format_args!("{name} is not valid UTF-16 text: save it again as UTF-8"))
    })
}

fn unreadable(name: impl Display, why: &io::Error) -> Problem {
    if why.kind() == ErrorKind::IsADirectory {
        return Problem::new(format_args!("{name} is a folder, not a file"));
    }
    Problem::new(format_args!("cannot read {name}: {why}"))
}
