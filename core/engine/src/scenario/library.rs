//! The library of named runs, each with a description of what to watch for.
//!
//! The runs are in `library.txt`, which is parsed at compile time, so a layout error fails the
//! build. A line that begins with `#` is a group heading. Each run is a paragraph with its name and
//! aliases, its title, what to watch for, an optional `symptoms: ` line with search terms for
//! [`find`], and the scenario in the format of [`Scenario::to_text`]. In place of its protocol,
//! a scenario may begin with `template: ` and the id of a Lab template that runs in Play.
//!
//! The first run has its own file, so that a page that only uses [`FIRST`] does not link the
//! others.

mod search;

use alloc::{format, vec::Vec};

use coordinator_lab::{PLAYED_TEMPLATES, Template};

use coordinator_protocols::{protocol::WORKFLOW, two_phase::TwoPhase};

use super::{Draft, Scenario, link_format::DEFAULT_PARTICIPANTS, program};
use crate::{
    program::{BY_PROGRAM, SetupExt},
    registry::ProtocolId,
};
pub use search::find;

/// A named run.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    /// The stable id used in links and on the command line.
    pub id: &'static str,
    /// Space-separated aliases from the lists of schedules and mistakes. May be empty.
    pub alias: &'static str,
    /// The heading of the run's group.
    pub group: &'static str,
    /// A short title.
    pub title: &'static str,
    /// One or two sentences on what to watch for.
    pub watch_for: &'static str,
    /// Search terms from bug reports and questions. Empty if the title and description already
    /// contain them.
    pub symptoms: &'static str,
    /// The scenario in the format of [`Scenario::to_text`], without the final newline.
    text: &'static str,
}

const TEXT: &str = include_str!("library.txt");

/// The first run, which opens by default.
pub static FIRST: Entry = FIRST_ENTRY;

const FIRST_ENTRY: Entry = {
    let (heading, after) = paragraph(include_str!("library/first.txt"));
    let (run, after) = paragraph(after);
    match (heading, run) {
        (Paragraph::Heading(group), Paragraph::Run(entry)) if after.is_empty() => {
            Entry { group, ..entry }
        }
        _ => panic!("the file of the first run is to have a heading and a run"),
    }
};

/// Returns the scenario of [`FIRST`] without linking the text parser.
#[expect(clippy::missing_panics_doc, reason = "it is valid")]
pub fn first_run() -> Scenario {
    let draft = Draft::new(ProtocolId::of::<TwoPhase>(), DEFAULT_PARTICIPANTS);
    draft.build().expect("a run without faults is valid")
}

/// Every named run, in the order of the menu.
pub const LIBRARY: &[Entry] = &ENTRIES;

static ENTRIES: [Entry; COUNT] = entries();

/// The number of entries. It is computed once, because a pass over the text adds a second to each
/// compilation.
const COUNT: usize = 1 + count();

/// A parsed paragraph of the library.
enum Paragraph {
    Heading(&'static str),
    Run(Entry),
}

const fn count() -> usize {
    let mut count = 0;
    let mut rest = TEXT;
    while !rest.is_empty() {
        let (paragraph, after) = paragraph(rest);
        if let Paragraph::Run(_) = paragraph {
            count += 1;
        }
        rest = after;
    }
    count
}

#[cfg_attr(
    target_pointer_width = "64",
    expect(clippy::large_stack_arrays, reason = "only the compiler runs it")
)]
const fn entries() -> [Entry; COUNT] {
    let mut entries = [FIRST_ENTRY; COUNT];
    let mut count = 1;
    let mut group = "";
    let mut rest = TEXT;
    while !rest.is_empty() {
        let (paragraph, after) = paragraph(rest);
        match paragraph {
            Paragraph::Heading(heading) => group = heading,
            Paragraph::Run(entry) => {
                assert!(!group.is_empty(), "a run of the library stands before the first heading");
                entries[count] = Entry { group, ..entry };
                count += 1;
            }
        }
        rest = after;
    }
    entries
}

/// Splits off the first paragraph, reading each byte only once; see [`COUNT`].
const fn paragraph(text: &'static str) -> (Paragraph, &'static str) {
    let (first, rest) = cut(text, b'\n');
    let (id, alias) = cut(first, b' ');
    assert!(!id.is_empty(), "the library has an empty line too many");
    if id.len() == 1 && id.as_bytes()[0] == b'#' {
        let (end, after) = cut(rest, b'\n');
        assert!(end.is_empty(), "a heading in the library is a line of its own");
        return (Paragraph::Heading(alias), after);
    }

    let (title, rest) = cut(rest, b'\n');
    let (watch_for, rest) = cut(rest, b'\n');
    let (symptoms, run) = match rest.as_bytes() {
        [b's', b'y', b'm', b'p', b't', b'o', b'm', b's', b':', b' ', ..] => {
            cut(rest.split_at("symptoms: ".len()).1, b'\n')
        }
        _ => ("", rest),
    };

    let mut after = run;
    let text = loop {
        let (line, rest) = cut(after, b'\n');
        if line.is_empty() {
            let text = run.split_at(run.len() - after.len()).0;
            after = rest;
            break text.trim_ascii_end();
        }
        after = rest;
    };

    let is_whole = !title.is_empty() && !watch_for.is_empty() && !text.is_empty();
    assert!(is_whole, "a run of the library lacks its title, its words or its choices");
    (Paragraph::Run(Entry { id, alias, group: "", title, watch_for, symptoms, text }), after)
}

/// Splits a text at the first `separator`. The second part is empty if there is none.
const fn cut(text: &'static str, separator: u8) -> (&'static str, &'static str) {
    let bytes = text.as_bytes();
    let mut place = 0;
    while place < bytes.len() {
        if bytes[place] == separator {
            let (before, rest) = text.split_at(place);
            return (before, rest.split_at(1).1);
        }
        place += 1;
    }
    (text, "")
}

/// Returns the library entry for a scenario, if there is one.
pub fn entry_of(scenario: &Scenario) -> Option<&'static Entry> {
    let text = scenario.to_text();
    if let Some(program) = scenario.program.as_ref().filter(|it| it.commit_point().is_some()) {
        // Reading the entries instead would link the Lab's parser.
        let own = text.replacen(&program::put_in(program.text()), "", 1);
        let is_same = |(template, rest): (&Template, &str)| {
            template.source.trim_end() == program.text().trim_end()
                && own.trim_ascii_end().strip_prefix("protocol: lab\n") == Some(rest)
        };
        return LIBRARY.iter().find(|entry| entry.template().is_some_and(is_same));
    }

    LIBRARY.iter().find(|entry| entry.text == text.trim_ascii_end())
}

/// Returns the first entry with an order of statements that differs from a scenario only in its
/// store, in that order and in timing. Failing that, it may also differ in which reads are
/// `FOR UPDATE`. The title and description of such an entry must hold at every level and in every
/// order.
pub fn origin_of(scenario: &Scenario) -> Option<&'static Entry> {
    if !scenario.notes.title.is_empty() {
        return None;
    }

    let essence = |run: &Scenario, locks_reads: bool| {
        let workload = run.setup().workload()?.with_order(&[]).ok()?;
        let faults: Vec<_> = run.interventions.iter().map(|entry| entry.fault).collect();
        Some((workload.with_reads_for_update(|_, _, _| locks_reads), run.votes.clone(), faults))
    };
    let matching = |locks_reads| {
        let wanted = essence(scenario, locks_reads)?;
        // Parsing only the entries with an order is much faster.
        let mut ordered = LIBRARY.iter().filter(|entry| entry.text.contains("order:"));
        let essence = |entry: &Entry| essence(&entry.built_in_scenario()?, locks_reads);
        ordered.find(|entry| essence(entry).as_ref() == Some(&wanted))
    };

    matching(false).or_else(|| matching(true))
}

/// Returns the entry with this name or alias, ignoring case.
pub fn entry(id: &str) -> Option<&'static Entry> {
    LIBRARY.iter().find(|entry| entry.names().any(|name| name.eq_ignore_ascii_case(id)))
}

impl Entry {
    /// Parses the entry's scenario.
    ///
    /// # Panics
    /// Never: a test reads every entry.
    pub fn scenario(&self) -> Scenario {
        let scenario = match self.template() {
            Some((template, rest)) => {
                let text = format!("protocol: lab\n{rest}\n{}", program::put_in(template.source));
                Scenario::read(&text, Some(&program::TEMPLATES), None)
            }
            None => Scenario::read(self.text, Some(&program::WORKFLOWS), None),
        };
        // `expect` would link the `Debug` code of every error into the page.
        let Ok(scenario) = scenario else { panic!("the library holds only valid runs") };
        scenario
    }

    /// Like [`Self::scenario`], but returns `None` for a run of a template or a workflow, so that a
    /// page need not link their languages.
    pub fn built_in_scenario(&self) -> Option<Scenario> {
        Scenario::read(self.text, None, None).ok()
    }

    /// Returns the id of the protocol, if the entry has a program.
    pub(super) fn program_protocol(&self) -> &'static str {
        if self.template().is_some() { BY_PROGRAM } else { WORKFLOW }
    }

    /// Returns the template that the entry runs, and the rest of its scenario.
    fn template(&self) -> Option<(&'static Template, &'static str)> {
        let (id, rest) = cut(self.text.strip_prefix("template: ")?, b'\n');
        let (template, _) = PLAYED_TEMPLATES.iter().find(|(template, _)| template.id == id)?;
        Some((template, rest))
    }

    /// Returns the entry's name and aliases.
    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        core::iter::once(self.id).chain(self.alias.split_ascii_whitespace())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_stand_as_they_are_written() {
        for entry in LIBRARY {
            if entry.template().is_some() {
                assert_eq!(entry_of(&entry.scenario()).map(|it| it.id), Some(entry.id));
                continue;
            }
            let read = Scenario::from_text(entry.text).map(|scenario| scenario.to_text());
            let expected = Ok(alloc::format!("{}\n", entry.text));
            assert_eq!(read, expected, "{}", entry.id);
        }
    }

    #[test]
    fn the_first_run_is_that_of_its_text() {
        assert_eq!(first_run(), FIRST.scenario());
        assert_eq!(LIBRARY[0].id, FIRST.id);
    }

    #[test]
    fn names_are_unique() {
        for (place, entry) in LIBRARY.iter().enumerate() {
            let others = LIBRARY[..place].iter().flat_map(Entry::names);
            let taken = others.into_iter().find(|name| entry.names().any(|own| own == *name));
            assert_eq!(taken, None, "{}", entry.id);
        }
    }
}
