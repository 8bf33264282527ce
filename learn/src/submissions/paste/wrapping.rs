//! Joins the lines over which a mail program has wrapped a link.
//!
//! The rest of a link looks like a name, so a line is joined only if the link's checksums confirm it.

use coordinator_engine::scenario::Scenario;

use super::{Target, ends_link, link_start, target};
use crate::{
    hand_in::HandIn,
    run,
    tour::{Address, Tour},
};

/// The maximum number of lines that continue one link.
const MAX_LINES: usize = 600;

/// A line of the pasted text, with those that continue its links.
pub(super) struct Line {
    /// The one-based number of the first line.
    pub(super) number: usize,
    pub(super) text: String,
    /// Whether the line looks like a row of a table, in which an empty cell has a meaning.
    pub(super) is_row: bool,
}

/// Returns the lines without their marks of quoted mail, and with each wrapped link in one piece.
pub(super) fn unwrapped<'a>(lines: impl Iterator<Item = &'a str>) -> impl Iterator<Item = Line> {
    let given: Vec<_> = lines.map(|line| line.trim_start_matches(['>', ' '])).collect();
    let lines: Vec<_> = given.iter().map(|line| line.trim()).collect();
    let mut next = 0;
    std::iter::from_fn(move || {
        let mut text = (*lines.get(next)?).to_owned();
        let is_row = given[next].contains('\t') || text.starts_with([',', ';', '|', '"']);
        next += 1;
        let number = next;

        // The last line of one link may have the start of another.
        while let count @ 1.. = continuation(&text, &lines[next..]) {
            text.extend(lines[next..next + count].iter().copied());
            next += count;
        }
        Some(Line { number, text, is_row })
    })
}

/// Returns how many of the `following` lines continue the link at the end of `text`.
fn continuation(text: &str, following: &[&str]) -> usize {
    let last_word = text.rsplit(ends_link).next().unwrap_or_default();
    let Some(start) = link_start(last_word) else { return 0 };
    let mut link = last_word[start..].to_owned();

    // A whole link may still continue: a task with its answer, or a run's name with a longer one.
    let (mut best, mut count) = (content(&link), 0);
    for (line, joined) in following.iter().take(MAX_LINES).zip(1..) {
        let piece = line.split(ends_link).next().unwrap_or_default();
        if piece.is_empty() || link_start(piece) == Some(0) {
            break;
        }

        link.push_str(piece);
        let longer = content(&link);
        if longer.is_some() && longer != best {
            (best, count) = (longer, joined);
        }
        if piece.len() < line.len() {
            break;
        }
    }
    count
}

/// The data in a link.
#[derive(PartialEq)]
enum Content {
    HandIn(HandIn),
    Tour(Tour, Option<Scenario>),
    Run(Scenario),
}

/// Returns the content of a link, or `None` if the link is incomplete.
fn content(link: &str) -> Option<Content> {
    Some(match target(link) {
        Target::HandIn(code) => Content::HandIn(HandIn::parse(&code)?),
        Target::Tour(fragment) => {
            let Address { tour, answer, .. } = Address::parse(&fragment);
            Content::Tour(Tour::parse(tour).ok()?, answer.map(run::read).transpose().ok()?)
        }
        Target::Run(code) => Content::Run(run::read(&code).ok()?),
        Target::Other | Target::Nothing => return None,
    })
}
