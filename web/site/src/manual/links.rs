//! Checks the links of the manuals, and rewrites them for the site.

use std::{
    collections::{BTreeMap, BTreeSet},
    mem,
    path::Path,
};

use pulldown_cmark::{Event, LinkType, Tag, TagEnd};

use super::{
    ARCHIVE, DOCS,
    document::{Document, anchor},
    file_name,
};
use crate::{
    body::{Body, escaped},
    complaint::Complaint,
    page::Page,
    references::{TO_LEARN, TO_ROOT},
};

/// The address of a site that is served from a checkout. The published manual omits it.
const LOCAL_SITE: &str = "http://127.0.0.1:8080/";

/// The targets of links.
pub(super) struct Links<'a> {
    root: &'a Path,
    pages: &'a [(Page, Body)],
    /// The anchors of each published document, by its path.
    anchors: BTreeMap<String, Vec<String>>,
    /// The linked files in `docs` that are not Markdown, which are published unchanged.
    pub(super) attachments: BTreeSet<String>,
}

enum Target {
    /// A page or file of the site, by its URL relative to the manual.
    Site(String),
    /// Another site.
    External,
}

impl<'a> Links<'a> {
    pub(super) fn new(root: &'a Path, documents: &[Document], pages: &'a [(Page, Body)]) -> Self {
        let anchors = documents.iter().map(|it| (it.path.clone(), it.anchors.clone())).collect();
        Self { root, pages, anchors, attachments: BTreeSet::new() }
    }

    /// Replaces the links and images of a document by their published form.
    pub(super) fn rewrite(&mut self, document: &mut Document, complaints: &mut Vec<Complaint>) {
        let mut events = with_linked_addresses(mem::take(&mut document.events));
        for (event, line) in &mut events {
            let mut complain = |what| complaints.push(document.complaint(*line, what));
            match event {
                Event::Start(Tag::Image { dest_url, .. }) => {
                    match self.target(dest_url, &document.path) {
                        Ok(Target::Site(url)) => *dest_url = url.into(),
                        Ok(Target::External) => {
                            complain(format!("the image `{dest_url}` must be a file in docs/"));
                        }
                        Err(what) => complain(what),
                    }
                }
                Event::Start(Tag::Link { link_type: LinkType::Email, .. }) => {}
                Event::Start(Tag::Link { dest_url, .. }) => {
                    match self.target(dest_url, &document.path) {
                        Ok(Target::Site(url)) => *dest_url = url.into(),
                        Ok(Target::External) => {
                            let url = escaped(dest_url);
                            let tag = format!(
                                r#"<a class="to-elsewhere" href="{url}" rel="external noreferrer">"#
                            );
                            *event = Event::InlineHtml(tag.into());
                        }
                        Err(what) => complain(what),
                    }
                }
                _ => {}
            }
        }
        document.events = events;
    }

    /// Resolves a link in the document at `from`, or explains why it is broken.
    fn target(&mut self, link: &str, from: &str) -> Result<Target, String> {
        if link.starts_with("https://") || link.starts_with("http://") {
            return Ok(Target::External);
        }

        let (file, anchor) = split(link);
        let path = resolved(from, file).ok_or_else(|| {
            format!(
                "unsupported link `{link}`: use `https://` or a relative path within the repository"
            )
        })?;

        if let Some(anchors) = self.anchors.get(&path) {
            return Ok(Target::Site(file_name(&path) + &fragment(&path, anchor, anchors)?));
        }
        if let Some((page, body)) = self.pages.iter().find(|(page, _)| page.path == path) {
            let fragment = fragment_in_learn(&path, anchor, body)?;
            return Ok(Target::Site(format!("{TO_LEARN}{}{fragment}", page.address())));
        }

        let on_disk = self.root.join(&path);
        let in_docs = path.strip_prefix(DOCS).and_then(|rest| rest.strip_prefix('/'));
        if path == ARCHIVE {
            Ok(Target::Site(format!("{TO_ROOT}{ARCHIVE}")))
        } else if !on_disk.exists() {
            Err(format!("broken link `{link}`: there is no file `{path}`"))
        } else if let Some(attachment) = in_docs
            && on_disk.is_file()
            && !is_markdown(&path)
        {
            self.attachments.insert(attachment.into());
            Ok(Target::Site(attachment.into()))
        } else {
            Err(format!(
                "`{path}` is not published: move the text into the manual, or name the file without a link"
            ))
        }
    }
}

/// Turns each address of the site that is written as code into a relative link.
fn with_linked_addresses(events: Vec<(Event<'static>, usize)>) -> Vec<(Event<'static>, usize)> {
    let mut linked = Vec::new();
    let mut is_in_link = false;
    for (event, line) in events {
        match &event {
            Event::Start(Tag::Link { .. }) => is_in_link = true,
            Event::End(TagEnd::Link) => is_in_link = false,
            _ => {}
        }

        if let Event::Code(code) = &event
            && let Some(address) = site_address(code).filter(|_| !is_in_link)
        {
            let start = format!(r#"<a href="{TO_ROOT}{}">"#, escaped(address));
            let code = Event::Code(address.to_owned().into());
            let link = [Event::InlineHtml(start.into()), code, Event::InlineHtml("</a>".into())];
            linked.extend(link.map(|event| (event, line)));
        } else {
            linked.push((event, line));
        }
    }
    linked
}

/// Returns the address of a screen relative to the site's root, or `None` for other code, and for a
/// part of an address such as `#/play/` or `#/compare/…`.
fn site_address(code: &str) -> Option<&str> {
    let address = code.strip_prefix(LOCAL_SITE).unwrap_or(code);
    let (page, route) = address.split_once("#/")?;
    let is_whole = route.ends_with(|last: char| last.is_ascii_alphanumeric())
        && route.chars().all(|char| char.is_ascii_alphanumeric() || "/-_,.?&=@".contains(char));
    (is_whole && matches!(page, "" | "lab.html" | "compare.html")).then_some(address)
}

/// Splits a link into its file and its anchor, either of which may be empty.
pub(super) fn split(link: &str) -> (&str, &str) {
    link.split_once('#').unwrap_or((link, ""))
}

pub(super) fn is_markdown(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|extension| extension == "md")
}

/// Returns the path that a link in the document at `from` refers to. Both paths are relative to the
/// project root. Returns `None` if the link is not relative, or leaves the repository.
pub(super) fn resolved(from: &str, link: &str) -> Option<String> {
    if link.is_empty() {
        return Some(from.into());
    }
    if link.starts_with('/') || link.contains(':') {
        return None;
    }

    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in link.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop()?,
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// Returns `#anchor`, or an empty string for an empty anchor. Fails if the file at `path` does not
/// have it.
fn fragment(path: &str, anchor: &str, anchors: &[String]) -> Result<String, String> {
    if anchor.is_empty() {
        Ok(String::new())
    } else if anchors.iter().any(|it| it == anchor) {
        Ok(format!("#{anchor}"))
    } else {
        Err(format!("`{path}` has no heading with the anchor `#{anchor}`"))
    }
}

/// Works like [`fragment`], but reads the anchors from the file.
pub(super) fn fragment_in_file(root: &Path, path: &str, anchor: &str) -> Result<String, String> {
    if anchor.is_empty() {
        return Ok(String::new());
    }
    let document = Document::read(root, path, &mut Vec::new())?;
    fragment(path, anchor, &document.anchors)
}

/// Translates GitHub's anchor of a heading to Learn's, which treats punctuation and repeats
/// differently.
fn fragment_in_learn(path: &str, wanted: &str, body: &Body) -> Result<String, String> {
    let mut anchors = Vec::new();
    for section in &body.sections {
        let own = anchor(&section.words, &anchors);
        if own == wanted {
            return Ok(format!("#{}", section.id));
        }
        anchors.push(own);
    }
    fragment(path, wanted, &anchors)
}
