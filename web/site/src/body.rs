//! Parses a page's Markdown, resolving its blocks, links and computed numbers.

mod text;

use std::{collections::BTreeMap, ops::Range};

use coordinator_learn::blocks::{Block, Prove};
use pulldown_cmark::{
    CodeBlockKind, CowStr, Event, HeadingLevel, Options, Parser, Tag, TagEnd, html,
};
use serde::de::DeserializeOwned;

use crate::{
    claims,
    complaint::Complaint,
    page::Page,
    prediction, quotations,
    references::{References, playing_if_watched},
    review::Optional,
    static_block,
};
pub(crate) use text::{escaped, slug};

/// A fragment of a page.
#[derive(Clone, Debug)]
pub(crate) enum Piece {
    /// Text.
    Html(String),
    /// A block, and the line of the file on which it begins.
    Block(Box<Block>, usize),
}

impl Piece {
    /// Returns whether a `##` section starts in this piece.
    pub(crate) fn has_heading(&self) -> bool {
        matches!(self, Self::Html(html) if html.contains("<h2 "))
    }
}

/// The parsed body of a page.
#[derive(Clone, Debug, Default)]
pub(crate) struct Body {
    pub(crate) pieces: Vec<Piece>,
    /// The plain text, for the search index.
    pub(crate) words: String,
    /// The headings.
    pub(crate) sections: Vec<Section>,
    /// The exercises that progress leaves out, by the lines of their blocks.
    pub(crate) optional: BTreeMap<usize, Optional>,
}

/// A heading and its anchor id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Section {
    pub(crate) id: String,
    /// Whether this is a top-level section.
    pub(crate) is_main: bool,
    pub(crate) words: String,
}

/// A parser for one kind of block.
type Read = fn(&str) -> Result<Block, toml::de::Error>;
const BLOCKS: [(&str, Read); 7] = [
    ("run", |text| read(text, Block::Run)),
    ("predict", |text| read(text, Block::Predict)),
    ("break", |text| read(text, Block::Break)),
    ("fix", |text| read(text, Block::Fix)),
    ("prove", |text| read(text, proof)),
    ("hunt", |text| read(text, Block::Hunt)),
    ("write", |text| read(text, Block::Write)),
];

/// Returns whether a fence with this name is a block that has an id.
pub(crate) fn is_block(fence: &str) -> bool {
    BLOCKS.iter().any(|(name, _)| *name == fence)
}

fn read<T: DeserializeOwned>(text: &str, make: fn(T) -> Block) -> Result<Block, toml::de::Error> {
    toml::from_str(text).map(make)
}

/// Spells out the votes of a proof, so that the live page and its link to Check run the search that
/// was verified.
fn proof(prove: Prove) -> Block {
    Block::Prove(Prove { query: prove.explicit_query(), ..prove })
}

struct Reader<'a> {
    page: &'a Page,
    references: &'a References<'a>,
    complaints: Vec<Complaint>,
    body: Body,
    /// The Markdown events not yet flushed to a piece.
    events: Vec<Event<'a>>,
    /// Whether each currently open link has a URL.
    links: Vec<bool>,
}

/// Reads the text of a page.
pub(crate) fn read_body(page: &Page, references: &References<'_>) -> (Body, Vec<Complaint>) {
    let mut reader = Reader {
        page,
        references,
        complaints: quotations::unsourced(page),
        body: Body::default(),
        events: Vec::new(),
        links: Vec::new(),
    };

    let options = Options::ENABLE_TABLES | Options::ENABLE_SMART_PUNCTUATION;
    let mut events = Parser::new_ext(&page.text, options).into_offset_iter();
    while let Some((event, range)) = events.next() {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                let mut text = String::new();
                for (event, _) in events.by_ref() {
                    match event {
                        Event::Text(part) => text += &part,
                        _ => break,
                    }
                }
                reader.code(&language, &text, &range);
            }
            event => reader.event(event, &range),
        }
    }
    reader.flush();

    (reader.body, reader.complaints)
}

impl<'a> Reader<'a> {
    fn line(&self, range: &Range<usize>) -> usize {
        self.page.first_line + self.page.text[..range.start].matches('\n').count()
    }

    fn complain(&mut self, range: &Range<usize>, what: impl Into<String>) {
        let line = self.line(range);
        self.complaints.push(self.page.complaint(line, what));
    }

    /// Converts the pending events to a piece.
    fn flush(&mut self) {
        if self.events.is_empty() {
            return;
        }

        let mut text = String::new();
        let mut events = std::mem::take(&mut self.events);
        self.name_headings(&mut events);
        html::push_html(&mut text, events.into_iter());
        // An empty header cell, such as the corner of a table, labels nothing, so make it a data
        // cell.
        self.body.pieces.push(Piece::Html(text.replace("<th></th>", "<td></td>")));
    }

    /// Gives each heading an anchor id derived from its text.
    fn name_headings(&mut self, events: &mut [Event<'a>]) {
        let mut here = None;
        for place in 0..events.len() {
            match &events[place] {
                Event::Start(Tag::Heading { level, .. }) => {
                    here = Some((place, *level == HeadingLevel::H2, String::new()));
                }
                Event::Text(text) | Event::Code(text) => {
                    if let Some((_, _, words)) = &mut here {
                        *words += text;
                    }
                }
                Event::End(TagEnd::Heading(_)) => {
                    let Some((start, is_main, words)) = here.take() else { continue };
                    let mut id = slug(&words);
                    let same = |it: &&Section| slug(&it.words) == id;
                    let before = self.body.sections.iter().filter(same).count();
                    if before > 0 {
                        id = format!("{id}-{}", before + 1);
                    }

                    if let Event::Start(Tag::Heading { id: own, .. }) = &mut events[start] {
                        *own = Some(id.clone().into());
                    }
                    self.body.sections.push(Section { id, is_main, words });
                }
                _ => {}
            }
        }
    }

    fn code(&mut self, language: &CowStr<'a>, text: &str, range: &Range<usize>) {
        if static_block::NAMES.contains(&&**language) {
            let (html, complaints) =
                static_block::html(language, text, self.page, self.line(range), self.references);
            self.events.push(Event::Html(html.into()));
            return self.complaints.extend(complaints);
        }

        let block = BLOCKS.iter().find(|(name, _)| *name == &**language);
        match block.map(|(_, read)| read(text)) {
            Some(Ok(mut block)) => {
                self.flush();

                let line = self.line(range);
                match &mut block {
                    Block::Predict(predict) => {
                        let errors = prediction::explain(predict, self.page, line, self.references);
                        self.complaints.extend(errors);
                    }
                    Block::Prove(Prove { optional: true, .. }) => {
                        self.body.optional.insert(line, Optional::Extra);
                    }
                    _ => {}
                }

                self.body.pieces.push(Piece::Block(Box::new(block), line));
            }
            Some(Err(error)) => {
                self.complaints.push(toml_complaint(&error, text, self.page, self.line(range)));
            }
            None => {
                let known = ["", "text", "sh", "toml", "json", "lab", "sql", "python"];
                let word = language.split(' ').next().unwrap_or_default();
                if !known.contains(&word) {
                    let what = format!(
                        "unknown block type `{language}`; use `text` for plain code, or one of: {}, {}",
                        BLOCKS.map(|(name, _)| name).join(", "),
                        static_block::NAMES.join(", ")
                    );
                    self.complain(range, what);
                }

                let kind = CodeBlockKind::Fenced(language.clone());
                self.events.push(Event::Start(Tag::CodeBlock(kind)));
                self.events.push(Event::Text(text.to_owned().into()));
                self.events.push(Event::End(TagEnd::CodeBlock));
            }
        }
    }

    fn event(&mut self, event: Event<'a>, range: &Range<usize>) {
        match event {
            Event::Html(_) | Event::InlineHtml(_) => {
                self.complain(range, "HTML is not allowed: write Markdown");
            }
            Event::Start(Tag::Image { .. }) => {
                self.complain(
                    range,
                    "images are not supported: use a `run` block to draw a figure",
                );
            }
            Event::Start(Tag::Heading { level: HeadingLevel::H1, .. }) => {
                self.complain(
                    range,
                    "headings begin with `##`; put the page title in the front matter",
                );
            }
            Event::Code(text) if text.starts_with("= ") => self.number(&text[2..], range),
            Event::Start(Tag::Link { dest_url, title, .. }) => self.link(&dest_url, &title, range),
            Event::End(TagEnd::Link) => {
                let has_address = self.links.pop().unwrap_or(true);
                let end = if has_address { "</a>" } else { "</span>" };
                self.events.push(Event::InlineHtml(end.into()));
            }
            Event::Text(text) => {
                self.body.words += &text;
                self.body.words.push(' ');
                self.events.push(Event::Text(text));
            }
            event => self.events.push(event),
        }
    }

    /// Inserts a computed number that links to its run.
    fn number(&mut self, text: &str, range: &Range<usize>) {
        let found = claims::number(text, self.page.front.run.as_deref(), self.references.runs)
            .and_then(|(value, run)| Ok((value, self.references.play(&run)?)));
        match found {
            Ok((value, address)) => {
                let title = escaped(&format!("{} at the end of this run", text.trim()));
                let link = format!(
                    r#"<a class="number" href="{}" title="{title}">{value}</a>"#,
                    escaped(&address)
                );
                self.events.push(Event::InlineHtml(link.into()));
            }
            Err(what) => self.complain(range, what),
        }
    }

    fn link(&mut self, to: &str, title: &str, range: &Range<usize>) {
        let target = match self.references.resolve(to, self.page) {
            Ok(target) => target,
            Err(what) => {
                self.complain(range, what);
                self.links.push(false);
                self.events.push(Event::InlineHtml("<span>".into()));
                return;
            }
        };

        let words = self.page.text[range.clone()].trim_start_matches(['[', '*', '_']);
        let (address, class) = (escaped(&playing_if_watched(target.address, words)), target.class);
        let title = if title.is_empty() {
            String::new()
        } else {
            format!(r#" title="{}""#, escaped(title))
        };

        self.links.push(!address.is_empty());
        let begin = match (address.is_empty(), class) {
            (true, _) => {
                let name = escaped(to.split_once(':').map_or(to, |(_, rest)| rest));
                format!(r#"<span class="{class}" title="{name}">"#)
            }
            (false, "to-elsewhere") => {
                format!(r#"<a class="{class}" href="{address}" rel="external noreferrer"{title}>"#)
            }
            (false, _) => format!(r#"<a class="{class}" href="{address}"{title}>"#),
        };
        self.events.push(Event::InlineHtml(begin.into()));
    }
}

/// Replaces the HTML of each `###` section. `render` also gets the section's index.
pub(crate) fn map_subsections(html: &str, render: impl Fn(usize, &str) -> String) -> String {
    let mut sections = html.split("<h3 ");
    let mut mapped = sections.next().unwrap_or_default().to_owned();
    for (index, section) in sections.enumerate() {
        let (section, after) = section.split_at(section.find("<h2 ").unwrap_or(section.len()));
        mapped += &render(index, &format!("<h3 {section}"));
        mapped += after;
    }
    mapped
}

/// Locates an error in the `text` of a block whose fence is on `line`.
pub(crate) fn toml_complaint(
    error: &toml::de::Error,
    text: &str,
    page: &Page,
    line: usize,
) -> Complaint {
    let before = error.span().map_or("", |span| &text[..span.start]);
    page.complaint(line + 1 + before.matches('\n').count(), error.message())
}

/// Renders inline Markdown, such as a caption.
pub(crate) fn inline(
    text: &str,
    page: &Page,
    line: usize,
    references: &References<'_>,
) -> (String, Vec<Complaint>) {
    let alone = Page { text: text.into(), first_line: line, ..page.clone() };
    let (body, complaints) = read_body(&alone, references);

    let html: String = body
        .pieces
        .into_iter()
        .map(|piece| match piece {
            Piece::Html(html) => html,
            Piece::Block(..) => String::new(),
        })
        .collect();

    let html = html.trim();
    let html = html
        .strip_prefix("<p>")
        .and_then(|it| it.strip_suffix("</p>"))
        .filter(|it| !it.contains("<p>"))
        .unwrap_or(html);
    (html.to_owned(), complaints)
}
