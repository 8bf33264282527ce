//! Writes a file, so that a failure leaves it either as it was or complete.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Seek, SeekFrom, Write},
    path::{Path, PathBuf},
};

use tempfile::NamedTempFile;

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

/// Returns whether a path names a device, a pipe or an open descriptor, whose reader may take long.
pub(super) fn is_stream(path: &Path) -> bool {
    fs::metadata(path).is_ok_and(|it| !it.is_file())
        || DESCRIPTORS.iter().any(|it| path.starts_with(it))
}

/// Writes a file, or the target of a link. A regular file is written beside its place and renamed.
/// If such a copy cannot stand for the file, [`Existing::Replace`] writes in place, and
/// [`Existing::Edit`] fails, because a user's source must survive a crash. A stream is written
/// directly.
pub(super) fn write(path: &Path, bytes: &[u8], existing: Existing<'_>) -> io::Result<()> {
    match existing {
        Existing::Refuse if path.symlink_metadata().is_ok() => {
            return Err(io::Error::other("it already exists"));
        }
        Existing::Replace if is_stream(path) => {
            return File::options().append(true).open(path)?.write_all(bytes);
        }
        Existing::Edit(_) if is_stream(path) => {
            return Err(io::Error::other("it is not a regular file"));
        }
        _ => {}
    }

    let old = open(path)?;
    let path = target(path);
    let mut copy = match (empty_copy(&path, old.as_ref()), old, existing) {
        (Err(_), Some(old), Existing::Replace) => return overwrite(old, bytes),
        (copy, ..) => copy?,
    };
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

/// Opens a file for writing, if it exists. Renaming needs only the right to write the folder, so
/// this also tests the file's own protection.
fn open(path: &Path) -> io::Result<Option<File>> {
    match fs::metadata(path) {
        Err(why) if why.kind() == ErrorKind::NotFound => Ok(None),
        Ok(it) if it.permissions().readonly() => Err(io::Error::other("it is read-only")),
        _ => File::options().write(true).open(path).map(Some),
    }
}

/// Creates an empty file beside a path, which can stand for the file that is there.
fn empty_copy(path: &Path, old: Option<&File>) -> io::Result<NamedTempFile> {
    let folder = path.parent().unwrap_or(path);
    // Unlike the default for temporary files, this gives a new file the usual permissions.
    let copy = tempfile::Builder::new().make_in(folder, |it| File::create_new(it));
    let Some(old) = old else { return copy };

    let copy = copy.map_err(|why| {
        io::Error::other(format!("a temporary copy cannot be created in its folder: {why}"))
    })?;
    #[cfg(unix)]
    keep_links_and_owner(copy.as_file(), &old.metadata()?)?;
    #[cfg(any(target_os = "linux", target_os = "macos"))]
    keep_attributes(copy.as_file(), old).map_err(|why| {
        io::Error::other(format!(
            "its extended attributes cannot be kept, so work on a copy: {why}"
        ))
    })?;
    copy.as_file().set_permissions(old.metadata()?.permissions())?;
    Ok(copy)
}

/// Writes a file in place. It grows first, so that a full disk leaves the old contents.
fn overwrite(mut file: File, bytes: &[u8]) -> io::Result<()> {
    let length = file.seek(SeekFrom::End(0))?;
    // A length that does not fit exceeds that of the new contents.
    let growth = usize::try_from(length).ok().and_then(|it| bytes.get(it..)).unwrap_or_default();
    file.write_all(growth).inspect_err(|_| _ = file.set_len(length))?;

    file.rewind()?;
    file.write_all(bytes)?;
    file.set_len(bytes.len() as u64)?;
    file.sync_all()
}

/// Follows symbolic links to a file that need not exist.
fn target(path: &Path) -> PathBuf {
    let follow = |link: &PathBuf| Some(link.parent()?.join(fs::read_link(link).ok()?));
    std::iter::successors(Some(path.into()), follow).take(MAX_LINKS + 1).last().unwrap_or_default()
}

#[cfg(unix)]
fn keep_links_and_owner(copy: &File, original: &fs::Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, fchown};

    if original.nlink() > 1 {
        return Err(io::Error::other(
            "it has another hard link, which would keep the old text, so work on a copy",
        ));
    }

    let own = copy.metadata()?;
    let obstacle = match (own.uid() == original.uid(), own.gid() == original.gid()) {
        (true, true) => return Ok(()),
        (true, false) => "its group cannot be kept, so give it one of your groups with `chgrp`",
        (false, _) => "its owner cannot be kept, so run the command as that user",
    };
    fchown(copy, Some(original.uid()), Some(original.gid())).map_err(|_| io::Error::other(obstacle))
}

/// Copies the extended attributes, which on Linux include the access control list.
#[cfg(any(target_os = "linux", target_os = "macos"))]
fn keep_attributes(copy: &File, original: &File) -> io::Result<()> {
    use rustix::fs::{XattrFlags, fgetxattr, flistxattr, fsetxattr};

    /// The maximum size of a value, and of the list of names, on Linux.
    const MAX_BYTES: usize = 64 * 1024;

    let read = |file: &File, name: &[u8]| -> io::Result<Vec<u8>> {
        let mut value = vec![0; MAX_BYTES];
        let length = fgetxattr(file, name, &mut value[..])?;
        value.truncate(length);
        Ok(value)
    };

    let mut names = vec![0; MAX_BYTES];
    // A file system without attributes refuses to list them.
    let length = flistxattr(original, &mut names[..]).unwrap_or(0);
    for name in names[..length].split(|byte| *byte == 0).filter(|name| !name.is_empty()) {
        // The system sets some attributes itself, and lets no user set them.
        let value = read(original, name)?;
        if !read(copy, name).is_ok_and(|own| own == value) {
            fsetxattr(copy, name, &value, XattrFlags::empty())?;
        }
    }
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
