//! The navigation of a page that is read on a path.

use super::heading;
use crate::{
    body::escaped,
    page::Page,
    paths::{Exit, Place},
    references::TO_LEARN,
};

/// Renders the name of the path, the position on it, and a link to the page without the path.
pub(super) fn position(page: &Page, Place { path, index }: Place<'_>) -> String {
    let (name, (_, overview)) = (path.name, path.overview);
    let (position, stops) = (&path.stops[index].position, path.stops.len());
    format!(
        r#"<nav class="path-bar" aria-label="Your path"><a href="{TO_LEARN}{overview}">{name}</a> <b>{position}</b> <progress aria-hidden="true" max="{stops}" value="{}"></progress> <a href="{TO_LEARN}{}">Leave the path</a></nav>"#,
        index + 1,
        page.address(),
    )
}

/// Links to the next and the previous stop, or off the path at its ends.
pub(super) fn links(Place { path, index }: Place<'_>, pages: &[Page]) -> String {
    let stop = |index: usize| {
        let stop = path.stops.get(index)?;
        let page = pages.iter().find(|page| stop.is(page))?;
        Some((heading(page), path.address(stop.slug)))
    };
    let exit = |(text, url): Exit| (text.to_owned(), url.to_owned());
    let link = |class: &str, label: &str, (text, url): (String, String)| {
        format!(r#"<a class="{class}" href="{TO_LEARN}{url}">{label}{}</a>"#, escaped(&text))
    };

    let onward = if let Some(next) = stop(index + 1) {
        link("button", "Next: ", next)
    } else {
        let [first, second] = path.sequels.map(exit);
        let (first, second) = (link("button", "", first), link("to-page", "", second));
        format!(r#"<strong class="path-end">{} ends here.</strong>{first}{second}"#, path.name)
    };
    let previous = index.checked_sub(1).and_then(stop).unwrap_or_else(|| exit(path.overview));
    onward + &link("path-previous", "Previous: ", previous)
}
