//! The catalogue's entries in the search index: one for each symptom.

use coordinator_engine::text_index::Part;
use coordinator_learn::directory::Entry;
use pulldown_cmark::{Event, Options, Parser, TagEnd};

use crate::{
    body::slug,
    catalogue,
    manual::search::{Found, first_sentence},
    page::Page,
};

/// Returns an entry for each `###` section of the catalogue.
pub(super) fn entries(catalogue: &Page) -> impl Iterator<Item = Found> {
    catalogue::entries(catalogue).filter_map(|markdown| {
        let text = plain(markdown);
        let (symptom, rest) = text.split_once('\n')?;
        let (explanation, causes) = rest.split_once('\n')?;

        let entry = Entry {
            kind: "Symptom".into(),
            address: format!("learn/{}#{}", catalogue::ADDRESS, slug(symptom)),
            title: symptom.into(),
            about: first_sentence(explanation)?.into(),
        };
        let parts = [(Part::Title, symptom), (Part::Body, explanation), (Part::Body, causes)];
        Some((entry, parts.map(|(part, text)| (part, text.into())).into()))
    })
}

/// Returns the text without its markup and the labels of its buttons, with a line for each
/// paragraph or item.
fn plain(markdown: &str) -> String {
    let mut text = String::new();
    for event in Parser::new_ext(markdown, Options::ENABLE_SMART_PUNCTUATION) {
        match event {
            Event::Text(words) | Event::Code(words) if !catalogue::ACTIONS.contains(&&*words) => {
                text += &words;
            }
            Event::SoftBreak => text.push(' '),
            Event::End(TagEnd::Paragraph | TagEnd::Item) => text.push('\n'),
            _ => {}
        }
    }
    text
}
