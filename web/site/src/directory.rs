//! Builds the search index from the pages, their lists, the library of runs and the manual.

pub(crate) mod phrases;
mod sheets;
mod symptoms;

use coordinator_engine::{
    scenario::{Entry as Run, LIBRARY},
    text_index::Part,
};
use coordinator_learn::directory::{Directory, Entry};

use crate::{
    body::Body,
    catalogue,
    manual::{self, Manual},
    page::{Kind, Page},
    tool_pages::{TOOL_PAGES, ToolPage},
};

/// The order of equally relevant results, with definitions first.
const ORDER: [Kind; 6] =
    [Kind::Concept, Kind::Interview, Kind::Task, Kind::Mistake, Kind::Challenge, Kind::Reference];

/// The page whose subsections each compare some protocols.
const COMPARISONS: &str = "comparison";

/// Builds the index of all pages and runs.
pub(crate) fn of(pages: &[(Page, Body)], manual: &Manual) -> Directory {
    let in_order = ORDER
        .into_iter()
        .flat_map(|kind| pages.iter().filter(move |(page, _)| page.kind == kind))
        .map(|(page, body)| of_page(page, body));
    // The list of mistakes is the catalogue, which is indexed as a page.
    let lists = Kind::ALL.into_iter().filter(|kind| *kind != Kind::Mistake).map(of_list);
    let tools = TOOL_PAGES.iter().map(of_tool);
    let course: Vec<Found<'_>> = in_order
        .chain(LIBRARY.iter().map(of_run))
        .chain(lists)
        .chain(tools)
        .chain([drill()])
        .collect();

    let catalogue = pages.iter().map(|(page, _)| page).filter(|page| catalogue::is(page));
    let sheets = sheets::entries(pages.iter().map(|(page, _)| page));
    // The manual is last, so that the course wins a tie.
    let sections: Vec<_> = catalogue
        .flat_map(symptoms::entries)
        .chain(sheets)
        .chain(pages.iter().filter(|(page, _)| page.slug == COMPARISONS).flat_map(of_comparisons))
        .chain(manual::search::entries(manual))
        .collect();
    // The manual also writes the titles of pages in italics, but those must find the pages.
    let titles: Vec<_> = course.iter().map(|(entry, _)| entry.title.clone()).collect();
    let sections = sections.iter().map(|(entry, parts)| {
        let parts =
            parts.iter().filter(|(part, text)| *part != Part::Name || !titles.contains(text));
        (entry.clone(), parts.map(|(part, text)| (*part, text.as_str())).collect())
    });
    Directory::new(course.into_iter().chain(sections).map(with_phrases))
}

type Found<'a> = (Entry, Vec<(Part, &'a str)>);

fn with_phrases((entry, mut parts): Found<'_>) -> Found<'_> {
    parts.extend(phrases::of(&entry).map(|phrases| (Part::Title, phrases)));
    (entry, parts)
}

fn of_page<'a>(page: &'a Page, body: &'a Body) -> Found<'a> {
    let front = &page.front;
    // A search result links straight to the answer of an interview question.
    let place = if page.kind == Kind::Interview { "#answer" } else { "" };
    let entry = Entry {
        kind: page.kind.noun().into(),
        address: format!("learn/{}{place}", page.address()),
        title: front.title.clone(),
        about: front.summary.clone(),
    };

    let names = std::iter::once(&page.slug).chain(&front.aliases);
    let names = names.map(|name| (Part::Name, name.as_str()));
    // The catalogue's text is indexed under its symptoms.
    let words = if catalogue::is(page) { "" } else { &body.words };
    let rest = [
        (Part::Title, front.title.as_str()),
        (Part::Summary, front.summary.as_str()),
        (Part::Body, words),
    ];
    (entry, names.chain(rest).collect())
}

fn of_comparisons((page, body): &(Page, Body)) -> impl Iterator<Item = manual::search::Found> {
    body.sections.iter().filter(|section| !section.is_main).map(|section| {
        let entry = Entry {
            kind: page.kind.noun().into(),
            address: format!("learn/{}#{}", page.address(), section.id),
            title: section.words.clone(),
            about: "When to choose which, and what each costs.".into(),
        };
        (entry, vec![(Part::Name, section.words.clone()), (Part::Title, section.words.clone())])
    })
}

fn of_run<'a>(run: &'static Run) -> Found<'a> {
    let entry = Entry {
        kind: "Run".into(),
        address: format!("#/play/{}", run.id),
        title: run.title.into(),
        about: run.watch_for.into(),
    };
    (entry, run.parts())
}

fn of_tool<'a>(tool: &ToolPage) -> Found<'a> {
    let entry = Entry {
        kind: "Tool".into(),
        address: format!("learn/{}.html", tool.name),
        title: tool.title.into(),
        about: tool.summary.into(),
    };
    let names = tool.aliases.iter().map(|name| (Part::Name, *name));
    (entry, names.chain([(Part::Title, tool.title), (Part::Summary, tool.summary)]).collect())
}

fn drill<'a>() -> Found<'a> {
    let (title, about) = ("Drill", "Practise the interview questions with flash cards.");
    let entry = Entry {
        kind: "Tool".into(),
        address: format!("learn/{}/index.html#drill", Kind::Interview.folder()),
        title: title.into(),
        about: about.into(),
    };
    (entry, vec![(Part::Name, "drill"), (Part::Title, title), (Part::Summary, about)])
}

fn of_list<'a>(kind: Kind) -> Found<'a> {
    let entry = Entry {
        kind: "List".into(),
        address: format!("learn/{}/index.html", kind.folder()),
        title: kind.heading().into(),
        about: kind.about().into(),
    };
    (entry, vec![(Part::Title, kind.heading()), (Part::Summary, kind.about())])
}
