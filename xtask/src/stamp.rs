//! Skips a step of a build if its inputs are unchanged.
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

use anyhow::{Context, Result};

use crate::files::{self, root};

/// A hash of everything that a step reads.
pub(crate) struct Inputs(DefaultHasher);

impl Inputs {
    pub(crate) fn new() -> Self {
        Self(DefaultHasher::new())
    }

    pub(crate) fn value(mut self, value: &impl Hash) -> Self {
        value.hash(&mut self.0);
        self
    }

    /// Adds the output of an earlier step by its size and modification time, because hashing it would be slow.
    pub(crate) fn output(self, file: &Path) -> Result<Self> {
        let data = fs::metadata(file).with_context(|| format!("cannot read {}", file.display()))?;
        Ok(self.value(&(data.len(), data.modified()?)))
    }

    /// Adds the names and contents of the files at or below these paths of the workspace. Installed npm packages are
    /// represented by their lock file.
    pub(crate) fn sources(mut self, paths: &[impl AsRef<Path>]) -> Result<Self> {
        for path in paths {
            for file in files::below(&root().join(path), &["node_modules", "__pycache__"])? {
                let content =
                    fs::read(&file).with_context(|| format!("cannot read {}", file.display()))?;
                self = self.value(&(file, content));
            }
        }
        Ok(self)
    }

    pub(crate) fn key(&self) -> u64 {
        self.0.finish()
    }
}

/// Runs `step`, unless `output` exists and the step last succeeded with the same inputs. They are recorded in
/// `NAME.stamp`.
pub(crate) fn update(
    output: &Path,
    name: &Path,
    inputs: &Inputs,
    step: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let (stamp, key) = (name.with_added_extension("stamp"), format!("{:016x}", inputs.key()));
    if output.exists() && fs::read_to_string(&stamp).is_ok_and(|last| last == key) {
        return Ok(());
    }
    // A step that fails or is interrupted may leave half of its output.
    fs::write(&stamp, "")?;
    step()?;
    Ok(fs::write(stamp, key)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn editing_adding_or_renaming_a_source_changes_the_inputs() {
        let folder = files::draft_of(&files::built().join("xtask/tests/inputs")).unwrap();
        let key = || Inputs::new().sources(&[&folder]).unwrap().key();
        let write = |name: &str, text: &str| {
            fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
            fs::write(folder.join(name), text).unwrap();
            key()
        };
        let first = write("tasks/a.md", "one");
        assert_eq!(write("tasks/a.md", "one"), first, "saving the same text");
        assert_eq!(write("node_modules/b.js", ""), first, "installing packages");
        let edited = write("tasks/a.md", "two");
        let added = write("tasks/b.md", "");
        fs::rename(folder.join("tasks/b.md"), folder.join("tasks/c.md")).unwrap();
        let keys = std::collections::BTreeSet::from([first, edited, added, key()]);
        assert_eq!(keys.len(), 4);
    }
}
