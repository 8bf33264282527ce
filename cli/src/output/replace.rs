//! Writes a file, so that a failure leaves it either as it was or complete.

use std::{
    fs::{self, File, Metadata},
    io::{self, ErrorKind, Write},
    path::{Path, PathBuf},
};

/// The names of open descriptors. A shell may have opened the file behind one for appending.
const DESCRIPTORS: [&str; 4] = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];
/// The number of symbolic links that Linux follows.
const MAX_LINKS: usize = 40;

/// The treatment of a file that exists already.
#[derive(Clone, Copy)]
pub(super) enum Existing<'a> {
    Refuse,
    Replace,
    /// It is replaced if it is a regular file that still has these contents.
    Edit(&'a [u8]),
}

/// Writes a file, or the target of a link. A regular file is written beside its place and renamed,
/// and keeps its permissions and its owner. A device or a pipe is written directly.
pub(super) fn write(path: &Path, bytes: &[u8], existing: Existing<'_>) -> io::Result<()> {
    let old = match fs::metadata(path) {
        Err(why) if why.kind() == ErrorKind::NotFound => None,
        metadata => Some(metadata?),
    };
    let is_stream = old.as_ref().is_some_and(|it| !it.is_file())
        || DESCRIPTORS.iter().any(|it| path.starts_with(it));
    match existing {
        Existing::Refuse if path.symlink_metadata().is_ok() => {
            return Err(io::Error::other("it already exists"));
        }
        Existing::Replace if is_stream => {
            return File::options().append(true).open(path)?.write_all(bytes);
        }
        Existing::Edit(_) if is_stream => return Err(io::Error::other("it is not a regular file")),
        _ => {}
    }

    let path = target(path);
    let folder = path.parent().unwrap_or(&path);
    // Unlike the default for temporary files, this gives a new file the usual permissions.
    let mut copy = tempfile::Builder::new().make_in(folder, |it| File::create_new(it))?;
    if let Some(old) = &old {
        // Renaming needs only the right to write the folder, so the file's own protection must be
        // tested.
        if old.permissions().readonly() {
            return Err(io::Error::other("it is read-only"));
        }
        File::options().write(true).open(&path)?;
        keep_owner(copy.as_file(), old)?;
        copy.as_file().set_permissions(old.permissions())?;
    }
    copy.as_file_mut().write_all(bytes)?;
    copy.as_file().sync_all()?;

    match existing {
        Existing::Refuse => copy.persist_noclobber(&path)?,
        Existing::Edit(before) if fs::read(&path)? != before => {
            return Err(io::Error::other("another program has edited it since it was read"));
        }
        Existing::Edit(_) | Existing::Replace => copy.persist(&path)?,
    };
    Ok(())
}

/// Follows symbolic links to a file that need not exist.
fn target(path: &Path) -> PathBuf {
    let follow = |link: &PathBuf| Some(link.parent()?.join(fs::read_link(link).ok()?));
    std::iter::successors(Some(path.into()), follow).take(MAX_LINKS + 1).last().unwrap_or_default()
}

#[cfg(unix)]
fn keep_owner(copy: &File, original: &Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, fchown};

    let (own, owner) = (copy.metadata()?, (original.uid(), original.gid()));
    if (own.uid(), own.gid()) == owner {
        return Ok(());
    }
    fchown(copy, Some(owner.0), Some(owner.1))
        .map_err(|_| io::Error::other("its owner cannot be kept, so run the command as that user"))
}

#[cfg(not(unix))]
#[expect(clippy::unnecessary_wraps, reason = "it has the signature of the Unix version")]
fn keep_owner(_: &File, _: &Metadata) -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_was_edited_in_the_meantime_is_kept() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("order.yaml");
        fs::write(&path, "edited").unwrap();
        assert!(write(&path, b"fixed", Existing::Edit(b"read")).is_err());
        assert_eq!(fs::read(&path).unwrap(), b"edited");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    }
}
