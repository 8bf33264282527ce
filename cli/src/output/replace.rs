//! Replaces the contents of a user's file, so that a failure leaves it either unchanged or
//! complete.

use std::{
    fs::{self, File, Metadata},
    io::{self, Write},
    path::Path,
};

use tempfile::NamedTempFile;

/// Replaces a file, or the target of a link, if it still contains `before`. It keeps its
/// permissions and its owner.
pub(super) fn replace(path: &Path, before: &[u8], after: &[u8]) -> io::Result<()> {
    let path = fs::canonicalize(path)?;
    let metadata = fs::metadata(&path)?;
    let folder = match path.parent() {
        Some(folder) if metadata.is_file() => folder,
        _ => return Err(io::Error::other("it is not a regular file")),
    };

    // Renaming needs only the right to write the folder, so the file's own protection must be
    // tested.
    if metadata.permissions().readonly() {
        return Err(io::Error::other("it is read-only"));
    }
    File::options().write(true).open(&path)?;

    let mut copy = NamedTempFile::new_in(folder)?;
    copy.write_all(after)?;
    keep_owner(copy.as_file(), &metadata)?;
    copy.as_file().set_permissions(metadata.permissions())?;
    copy.as_file().sync_all()?;

    if fs::read(&path)? != before {
        return Err(io::Error::other("another program has edited it since it was read"));
    }
    copy.persist(&path)?;
    Ok(())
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
        assert!(replace(&path, b"read", b"fixed").is_err());
        assert_eq!(fs::read(&path).unwrap(), b"edited");
        assert_eq!(fs::read_dir(&folder).unwrap().count(), 1);
    }
}
