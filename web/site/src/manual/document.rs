//! Parses one Markdown file of the manual, and gives its headings the anchors that GitHub gives
//! them.

use std::{fs, path::Path};

use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Options, Parser, Tag, TagEnd};

use crate::{body::escaped, complaint::Complaint, html::manual::RESERVED_IDS};

/// A Markdown file.
#[derive(Debug, Default)]
pub(crate) struct Document {
    /// The path, relative to the project root.
    pub(crate) path: String,
    /// The Markdown, with the line on which each event starts.
    pub(crate) events: Vec<(Event<'static>, usize)>,
    /// The title and the introduction, followed by one section for each other heading.
    pub(crate) sections: Vec<Section>,
    /// The anchors of the headings, and those written as `<a id="…"></a>`.
    pub(super) anchors: Vec<String>,
}

/// A heading, and the text up to the next heading of any level.
#[derive(Debug)]
pub(crate) struct Section {
    pub(crate) id: String,
    pub(crate) level: HeadingLevel,
    pub(crate) heading: String,
    /// The paragraph that directly follows the heading as plain text, or an empty string.
    pub(super) lead: String,
    /// The plain words, for search.
    pub(super) words: String,
    /// The phrases in italics, which is how the manual writes the label of a control.
    pub(super) emphasised: Vec<String>,
}

impl Document {
    /// Reads the file at `path` in the project at `root`. Returns an error only if the file cannot
    /// be read.
    pub(super) fn read(
        root: &Path,
        path: &str,
        complaints: &mut Vec<Complaint>,
    ) -> Result<Self, String> {
        let text = fs::read_to_string(root.join(path))
            .map_err(|error| format!("cannot read `{path}`: {error}"))?;

        let mut document = Self { path: path.into(), ..Self::default() };
        document.parse(&text, complaints);
        document.find_sections(complaints);
        if document.sections.first().is_none_or(|section| section.level != HeadingLevel::H1) {
            complaints.push(document.complaint(1, "missing title: start the file with `# Title`"));
        }

        Ok(document)
    }

    /// Returns the text of the first heading.
    pub(crate) fn title(&self) -> &str {
        self.sections.first().map_or("", |section| &section.heading)
    }

    pub(super) fn complaint(&self, line: usize, what: impl Into<String>) -> Complaint {
        Complaint { path: self.path.clone(), line, what: what.into() }
    }

    fn parse(&mut self, text: &str, complaints: &mut Vec<Complaint>) {
        let line_ends: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
        let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
        let mut events = Parser::new_ext(text, options).into_offset_iter();

        while let Some((event, range)) = events.next() {
            let line = 1 + line_ends.partition_point(|end| *end < range.start);
            let event = match event {
                Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                    if matches!(event, Event::Start(_)) {
                        events.find(|(event, _)| matches!(event, Event::End(TagEnd::HtmlBlock)));
                    }
                    let Some(html) = self.permitted_html(text[range].trim()) else {
                        let what = "HTML is not allowed, except comments and `<a id=\"…\"></a>`: \
                                    write Markdown, or put the text in backticks";
                        complaints.push(self.complaint(line, what));
                        continue;
                    };
                    Event::InlineHtml(html.into())
                }
                // Drops the attributes of a fence such as `rust,no_run`.
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                    let language = info.split([',', ' ']).next().unwrap_or_default().to_owned();
                    Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language.into())))
                }
                event => event.into_static(),
            };

            self.events.push((event, line));
        }
    }

    /// Returns what is published for a comment or an explicit anchor, which keeps the links to a
    /// renamed heading working. Returns `None` for any other HTML.
    fn permitted_html(&mut self, html: &str) -> Option<String> {
        if html == "</a>" || (html.starts_with("<!--") && html.ends_with("-->")) {
            return Some(String::new());
        }

        let id = html.strip_circumfix("<a id=\"", "\">")?;
        (anchor(id, &[]) == id).then(|| {
            self.anchors.push(id.into());
            format!(r#"<span id="{}"></span>"#, escaped(id))
        })
    }

    fn find_sections(&mut self, complaints: &mut Vec<Complaint>) {
        let mut ids = Vec::new();
        for index in 0..self.events.len() {
            let (before, rest) = self.events.split_at_mut(index + 1);
            let (event, line) = &mut before[index];
            match (event, self.sections.last_mut()) {
                (Event::Start(Tag::Heading { level, id: own, .. }), _) => {
                    let (level, line) = (*level, *line);
                    let heading = plain_text(rest, TagEnd::Heading(level));
                    let id = anchor(&heading, &ids);
                    *own = Some(id.clone().into());

                    if RESERVED_IDS.contains(&id.as_str()) {
                        let what = format!(
                            "the page's layout uses the anchor `#{id}`: reword the heading"
                        );
                        complaints.push(self.complaint(line, what));
                    }

                    ids.push(id.clone());
                    let (lead, words, emphasised) = Default::default();
                    self.sections.push(Section { id, level, heading, lead, words, emphasised });
                }
                (Event::End(TagEnd::Heading(_)), Some(section)) => {
                    if let Some((Event::Start(Tag::Paragraph), _)) = rest.first() {
                        section.lead = plain_text(rest, TagEnd::Paragraph);
                    }
                }
                (Event::Start(Tag::Emphasis), Some(section)) => {
                    section.emphasised.push(plain_text(rest, TagEnd::Emphasis));
                }
                (Event::Text(text) | Event::Code(text), Some(section)) => {
                    section.words.extend([text, " "]);
                }
                _ => {}
            }
        }

        self.anchors.extend(ids);
    }
}

/// Returns the text of `events` up to the first `end`.
pub(crate) fn plain_text(events: &[(Event<'_>, usize)], end: TagEnd) -> String {
    let events = events.iter().map(|(event, _)| event);
    let text = events.take_while(|event| **event != Event::End(end)).map(|event| match event {
        Event::Text(text) | Event::Code(text) => text,
        Event::SoftBreak | Event::HardBreak => " ",
        _ => "",
    });
    text.collect()
}

/// Returns GitHub's anchor for a heading. A repeated anchor gets the suffix `-1`, `-2` and so on.
pub(super) fn anchor(heading: &str, earlier: &[String]) -> String {
    let is_kept = |char: &char| char.is_alphanumeric() || matches!(char, ' ' | '-' | '_');
    let plain: String = heading.to_lowercase().chars().filter(is_kept).collect();
    let plain = plain.replace(' ', "-");

    let (mut anchor, mut repeats) = (plain.clone(), 0);
    while earlier.contains(&anchor) {
        repeats += 1;
        anchor = format!("{plain}-{repeats}");
    }
    anchor
}
