//! The lessons' rule sheets in the search index.

use coordinator_engine::text_index::Part;
use coordinator_learn::directory::Entry;

use crate::{body::slug, manual::search::Found, page::Page, rules::Rules};

/// The words that people use for a sheet.
const TERMS: [&str; 4] = ["rules", "algorithm", "pseudocode", "pseudo code"];

/// Returns an entry for each `##` section that has a `rules` block.
pub(super) fn entries<'a>(pages: impl Iterator<Item = &'a Page>) -> Vec<Found> {
    let mut entries: Vec<Found> = Vec::new();
    for page in pages {
        entries.extend(page.text.split("\n## ").filter_map(|section| entry(page, section)));
    }

    // A query that names no protocol leads to the one that the course teaches first.
    if let Some((_, parts)) = entries.first_mut() {
        parts.extend(TERMS.map(|term| (Part::Name, term.into())));
    }
    entries
}

fn entry(page: &Page, section: &str) -> Option<Found> {
    let (heading, text) = section.split_once('\n')?;
    let (_, block) = text.split_once("```rules\n")?;
    let Rules { name, aliases, .. } = toml::from_str(block.split("```").next()?).ok()?;

    let entry = Entry {
        kind: "Rules".into(),
        address: format!("learn/{}#{}", page.address(), slug(heading)),
        title: format!("The rules of {name}"),
        about: "The whole algorithm in plain words, with one line for each event.".into(),
    };
    let mut parts = vec![(Part::Title, entry.title.clone())];
    for name in aliases.iter().chain([&name]) {
        parts.extend(TERMS.map(|term| (Part::Name, format!("{name} {term}"))));
    }
    Some((entry, parts))
}
