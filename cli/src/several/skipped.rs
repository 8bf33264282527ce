//! The skipped files that may be inputs, and so make the check of a folder inconclusive.

use std::{collections::BTreeSet, fs, path::PathBuf};

use serde::{Serialize, Serializer};

use crate::{
    input::{classify::Doubt, folder::LookAlike},
    verdict::CheckVerdict,
};

/// The maximum number of files that a text lists. JSON and SARIF have all.
const MAX_LISTED: usize = 20;
const ADVICE: &str = "Name a file to check it, or leave it out with --exclude PATH";

/// The look-alikes that a check has not read. It serializes as fields of the report.
#[derive(Default, Serialize)]
pub(crate) struct SkippedFiles {
    #[serde(rename = "skipped_files", skip_serializing_if = "Vec::is_empty")]
    files: Vec<SkippedFile>,
}

#[derive(Serialize)]
struct SkippedFile {
    file: String,
    #[serde(serialize_with = "serialize_doubt")]
    reason: Doubt,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn serialize_doubt<S: Serializer>(doubt: &Doubt, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(doubt)
}

impl SkippedFiles {
    /// Lists each look-alike once, unless it is among the `covered` files, which the check reads or
    /// reports in another way.
    pub(crate) fn new(look_alikes: Vec<LookAlike>, covered: impl Iterator<Item = PathBuf>) -> Self {
        if look_alikes.is_empty() {
            return Self::default();
        }

        // A file that is checked through a link has been read.
        let target = |path: PathBuf| fs::canonicalize(&path).unwrap_or(path);
        let mut seen: BTreeSet<_> = covered.map(target).collect();

        let skipped = look_alikes.into_iter().filter(|it| seen.insert(target(it.path.clone())));
        let files =
            skipped.map(|it| SkippedFile { file: it.path.display().to_string(), reason: it.doubt });
        Self { files: files.collect() }
    }

    /// Returns the best verdict that the check can have.
    pub(crate) const fn verdict(&self) -> CheckVerdict {
        if self.files.is_empty() { CheckVerdict::Pass } else { CheckVerdict::Inconclusive }
    }

    /// Returns the path of each file, and a sentence about it.
    pub(crate) fn sentences(&self) -> impl Iterator<Item = (&str, String)> {
        self.files.iter().map(|SkippedFile { file, reason }| {
            (file.as_str(), format!("Skipped `{file}`, which {reason}. {ADVICE}."))
        })
    }

    /// Returns the messages that accompany an error, after which there is no report.
    pub(crate) fn messages(&self) -> impl Iterator<Item = String> {
        let listed = self.files.iter().take(MAX_LISTED);
        let listed = listed.map(|SkippedFile { file, reason }| {
            format!("skipped `{file}`, which {reason}: name it to check it")
        });
        listed.chain(self.unlisted().map(|count| format!("skipped {count} more")))
    }

    /// Returns the paragraph that lists the files, which is empty if there are none.
    pub(crate) fn text(&self) -> String {
        let files = match self.files.len() {
            0 => return String::new(),
            1 => "1 file".into(),
            count => format!("{count} files"),
        };

        let mut lines = vec![format!("The result does not cover {files} that may hold an input:")];
        for SkippedFile { file, reason } in self.files.iter().take(MAX_LISTED) {
            lines.push(format!("  {}: {reason}", file.replace(char::is_control, "?")));
        }
        lines
            .extend(self.unlisted().map(|count| format!("  and {count} more, which --json lists")));
        lines.push(format!("{ADVICE}.\n"));
        lines.join("\n")
    }

    fn unlisted(&self) -> Option<usize> {
        self.files.len().checked_sub(MAX_LISTED).filter(|count| *count > 0)
    }
}
