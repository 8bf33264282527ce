//! Tests that every task opens with something to break, and that editing one keeps stored links and progress valid.

use coordinator_learn::{course::Tally, progress::Record};
use serde::Deserialize;

use super::*;

/// The most words of text and captions that may precede the first thing to break.
const MOST_WORDS: usize = 200;

/// A task as release d49b9469 published it.
#[derive(Deserialize)]
struct Linked {
    headings: Vec<String>,
    /// The [`subject`] of each exercise, by its anchor.
    exercises: BTreeMap<String, String>,
}

fn tasks() -> impl Iterator<Item = &'static (Page, Body)> {
    SITE.0.pages.iter().filter(|(page, _)| page.kind == Kind::Task)
}

/// Returns each linked task with its current page.
fn linked() -> impl Iterator<Item = (Linked, &'static Page, &'static Body)> {
    let all: BTreeMap<String, Linked> =
        serde_json::from_str(include_str!("linked_lessons.json")).expect("it is valid");

    all.into_iter().map(|(slug, linked)| {
        let (page, body) = tasks().find(|(page, _)| page.slug == slug).expect(&slug);
        (linked, page, body)
    })
}

/// Returns the kind of an exercise, and its run and question in a form that rewording does not change.
fn subject(block: &Block) -> Option<(&'static str, String)> {
    let (kind, run, question) = match block {
        Block::Predict(predict) => {
            ("predict", &predict.run, predict.answer.as_deref().unwrap_or("choice"))
        }
        Block::Break(task) => ("break", &task.start, &*task.goal),
        Block::Fix(fix) => ("fix", &fix.run, &*fix.goal),
        Block::Prove(prove) => ("prove", &prove.run, &*prove.query),
        Block::Run(_) | Block::Hunt(_) | Block::Write(_) => return None,
    };
    Some((kind, format!("{} | {question}", run.trim())))
}

fn blocks(body: &Body) -> impl Iterator<Item = (&Block, usize)> {
    body.pieces.iter().filter_map(|piece| match piece {
        Piece::Block(block, line) => Some((&**block, *line)),
        Piece::Html(_) => None,
    })
}

/// Counts the words of Markdown text. Of a fence, only the captions and the question count.
fn words(markdown: &str) -> usize {
    let mut shown = String::new();
    let mut is_fence = false;

    for event in pulldown_cmark::TextMergeStream::new(pulldown_cmark::Parser::new(markdown)) {
        match event {
            Event::Start(Tag::CodeBlock(_)) => is_fence = true,
            Event::End(TagEnd::CodeBlock) => is_fence = false,
            Event::Text(text) if is_fence => {
                let fields: toml::Table = toml::from_str(&text).unwrap_or_default();
                for key in ["caption", "beside_caption", "ask"] {
                    shown.extend(fields.get(key).and_then(toml::Value::as_str));
                    shown.push(' ');
                }
            }
            Event::Text(text) | Event::Code(text) => shown += &text,
            _ => shown.push(' '),
        }
    }

    shown.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
}

#[test]
fn the_count_of_words_includes_captions_but_no_code_or_addresses() {
    let text = "## One\n\n[Two](<claim: a and b>), *three*\nfour.\n\n```sql\nSELECT 1;\n```\n\n\
                ```run\nrun = \"2pc-commit\"\ncaption = \"Five six.\"\n```\n";
    assert_eq!(words(text), 6);
}

#[test]
fn every_task_opens_with_something_to_break() {
    for (page, body) in tasks() {
        // A figure counts only if it is a player that waits at a chosen step.
        let first = blocks(body).find(|(block, _)| match block {
            Block::Run(figure) => page.front.players && figure.at.is_some(),
            block => matches!(block, Block::Break(_)),
        });
        let (_, line) = first.expect(&page.path);
        let above: Vec<&str> = page.text.lines().take(line - page.first_line).collect();

        let count = words(&above.join("\n"));
        assert!(count <= MOST_WORDS, "{} has {count} words before line {line}", page.path);

        let heading = above.iter().rev().find_map(|text| text.strip_prefix("## "));
        let is_folded = heading.is_some_and(|text| page.front.folded.contains(&body::slug(text)));
        assert!(!is_folded, "{} folds line {line}", page.path);
    }
}

#[test]
fn the_text_introduces_a_term_before_the_opening_exercise_shows_it() {
    for (slug, term) in [
        ("two-phase-commit", "INQUIRY"),
        ("paxos-commit", "*quorum*"),
        ("paxos-commit", "*promise*"),
    ] {
        let (page, _) = tasks().find(|(page, _)| page.slug == slug).expect(slug);
        let (above, _) = page.text.split_once("```break").expect(slug);
        assert!(above.contains(term), "{slug} does not introduce {term}");
    }
}

#[test]
fn a_linked_id_names_the_same_exercise() {
    // The former goal of `saga#break-1` took a crashed Shipping for one that has not shipped.
    let corrected = |slug: &str, id: &str, subject: &str| match (slug, id) {
        ("saga", "break-1") => subject.replace("not state(s3)", "not ever state(s3)"),
        _ => subject.to_owned(),
    };

    for (linked, page, body) in linked() {
        let mut places = BTreeMap::<&str, usize>::new();
        let mut current = BTreeMap::new();
        for (kind, subject) in blocks(body).filter_map(|(block, _)| subject(block)) {
            let place = places.entry(kind).or_default();
            *place += 1;
            current.insert(format!("{kind}-{place}"), subject);
        }

        for (id, subject) in &linked.exercises {
            let subject = corrected(&page.slug, id, subject);
            assert_eq!(current.get(id), Some(&subject), "{}#{id}", page.slug);
        }
    }
}

#[test]
fn a_linked_heading_keeps_its_anchor() {
    let site = rendered(|page| page.kind == Kind::Task);

    for (linked, page, _) in linked() {
        let html = &site[&page.address()];
        for id in linked.headings {
            assert!(html.contains(&format!(r#" id="{id}""#)), "{}#{id}", page.slug);
        }
    }
}

#[test]
fn a_saved_record_keeps_its_finished_tasks() {
    for (linked, page, body) in linked() {
        let name = format!("tasks/{}", page.slug);
        let solved: Vec<_> = linked.exercises.keys().map(|id| format!("{name}#{id}")).collect();
        let required = html::exercises(body);
        let is_finished = |solved: &[String]| {
            let text = serde_json::json!({ "version": 1, "solved": solved }).to_string();
            let record = Record::parse(&text).expect("the record opens");
            Tally::of_exercises(&record, &name, required.split_whitespace()).is_finished()
        };

        assert!(is_finished(&solved), "{name}");
        assert!(!is_finished(&solved[1..]), "{name}");
    }
}
