//! The manual: the Markdown files that `docs/README.md` lists, published in `manual/`.
//!
//! Unlike a page of Learn, a manual is plain Markdown with relative links, so that it can also be
//! read in the repository.

mod contents;
pub(crate) mod document;
mod links;
pub(crate) mod search;

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context as _, Result};

use crate::{
    body::Body,
    complaint::Complaint,
    html,
    page::{self, Page},
    references::{TO_LEARN, TO_ROOT},
};
pub(crate) use contents::{Group, Item};
use document::Document;
use links::Links;

/// The folder of the published pages, relative to Learn.
const FOLDER: &str = "manual";
/// The folder of the manuals, relative to the project root.
const DOCS: &str = "docs";
/// The table of contents, relative to the project root.
const CONTENTS: &str = "docs/README.md";
/// The archive of the repository, at the root of the site. The build adds it before the generator
/// runs, unless it has no commit to archive.
pub(crate) const ARCHIVE: &str = "coordinator-source.tar.gz";
/// The published names of removed pages, to which users may have links, each with the file that
/// replaces it.
const FORMER_PAGES: [(&str, &str); 4] = [
    ("kit-state.html", "docs/programs.md"),
    ("maelstrom.html", "docs/programs.md"),
    ("saga-paste.html", "docs/saga-code.md"),
    ("upgrading.html", "CHANGELOG.md"),
];

/// The parsed manual, with its links rewritten for the site.
#[derive(Debug, Default)]
pub(crate) struct Manual {
    pub(crate) groups: Vec<Group>,
    /// The table of contents, followed by the files that it lists. Pages of Learn are not among
    /// them.
    pub(crate) documents: Vec<Document>,
    docs: PathBuf,
    /// The schemas, images and other files that the manuals link to, relative to `docs`.
    attachments: BTreeSet<String>,
}

impl Manual {
    /// Reads the manual of the project at `root`, and adds its errors to `complaints`.
    pub(crate) fn read(
        root: &Path,
        pages: &[(Page, Body)],
        complaints: &mut Vec<Complaint>,
    ) -> Self {
        let docs = root.join(DOCS);
        let contents = match Document::read(root, CONTENTS, complaints) {
            Ok(contents) => contents,
            Err(what) => {
                complaints.push(Complaint { path: CONTENTS.into(), line: 1, what });
                return Self::default();
            }
        };

        let groups = contents::groups(&contents, pages, complaints);
        let mut documents = vec![contents];
        let items = groups.iter().flat_map(|group| &group.items);
        for item in items.filter(|item| item.in_learn.is_none()) {
            match Document::read(root, &item.path, complaints) {
                Ok(document) => documents.push(document),
                Err(what) => complaints.push(documents[0].complaint(item.line, what)),
            }
        }

        for file in page::files(&docs) {
            let path = format!("{DOCS}/{}", file.file_name().unwrap_or_default().display());
            if documents.iter().all(|document| document.path != path) {
                let what = format!("the manual's contents omit this file: add it to {CONTENTS}");
                complaints.push(Complaint { path, line: 1, what });
            }
        }

        let mut links = Links::new(root, &documents, pages);
        for document in &mut documents {
            links.rewrite(document, complaints);
        }
        Self { groups, documents, docs, attachments: links.attachments }
    }

    /// Returns the entries of the table of contents, in order.
    pub(crate) fn items(&self) -> impl Iterator<Item = &Item> {
        self.groups.iter().flat_map(|group| &group.items)
    }

    /// Returns the entry for a document. The table of contents has none.
    pub(crate) fn item(&self, document: &Document) -> Option<&Item> {
        self.items().find(|item| item.path == document.path)
    }

    /// Returns the paths of the documents, relative to the project root.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &str> {
        self.documents.iter().map(|document| document.path.as_str())
    }

    /// Writes the pages and their attachments. `learn` is the output folder of Learn.
    pub(crate) fn write(&self, learn: &Path, head_tags: &str) -> Result<()> {
        let write = |name: &str, bytes: &[u8]| {
            let file = learn.join(FOLDER).join(name);
            let folder = file.parent().map_or(Ok(()), fs::create_dir_all);
            let written = folder.and_then(|()| fs::write(&file, bytes));
            written.with_context(|| format!("cannot write {}", file.display()))
        };

        for (name, path) in FORMER_PAGES {
            if let Some(item) = self.items().find(|item| item.path == path) {
                write(name, html::manual::redirect(item, head_tags).as_bytes())?;
            }
        }

        let has_archive = learn.with_file_name(ARCHIVE).exists();
        for document in &self.documents {
            let mut page = html::manual::page(self, document, head_tags);
            if !has_archive {
                page = without_archive(&page);
            }
            write(&file_name(&document.path), page.as_bytes())?;
        }
        for item in self.items().filter(|item| item.in_learn.is_some()) {
            write(&file_name(&item.path), html::manual::redirect(item, head_tags).as_bytes())?;
        }
        for path in &self.attachments {
            let bytes = fs::read(self.docs.join(path));
            write(path, &bytes.with_context(|| format!("cannot read docs/{path}"))?)?;
        }

        Ok(())
    }
}

/// Replaces each link to the source archive with its text and a note.
fn without_archive(page: &str) -> String {
    let link = format!(r#"<a href="{TO_ROOT}{ARCHIVE}">"#);
    let mut pieces = page.split(&link);

    let mut page = pieces.next().unwrap_or_default().to_owned();
    page.extend(
        pieces.map(|rest| rest.replacen("</a>", " (which this copy of the site lacks)", 1)),
    );
    page
}

/// Returns the name under which a Markdown file is published. `path` is relative to the project
/// root.
fn file_name(path: &str) -> String {
    if path == CONTENTS {
        return "index.html".into();
    }
    let stem = Path::new(path).file_stem().unwrap_or_default();
    format!("{}.html", stem.to_string_lossy().to_lowercase())
}

/// Returns the URL of a published Markdown file, relative to Learn.
fn address(path: &str) -> String {
    format!("{FOLDER}/{}", file_name(path))
}

/// Resolves the link `manual:NAME` or `manual:NAME#ANCHOR` in a page of Learn.
pub(crate) fn link(root: &Path, reference: &str) -> Result<String, String> {
    let (name, anchor) = links::split(reference);
    let path = format!("{DOCS}/{name}.md");
    // Only the files directly in `docs` are certain to be published.
    if name.contains('/') || !root.join(&path).is_file() {
        return Err(format!("there is no manual `{path}`"));
    }

    let fragment = links::fragment_in_file(root, &path, anchor)?;
    Ok(format!("{TO_LEARN}{}{fragment}", address(&path)))
}
