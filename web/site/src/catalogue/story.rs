//! Checks that the three buttons of a common mistake tell one story.
//!
//! The story is the run behind *Watch it*. *Fix it* asks how to repair that run. *Read why* shows
//! the run, its wrong and right code, and the run under the exercise's correct choice.

use coordinator_engine::scenario::Scenario;
use coordinator_learn::{blocks::Block, run};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use super::{ACTIONS, COMMON, entries};
use crate::{
    body::{Body, Piece},
    claims, code_fix,
    complaint::Complaint,
    page::{Kind, Page},
    runs::Runs,
};

/// Reports each card whose first cause does not tell one story.
pub(crate) fn complaints(catalogue: &Page, pages: &[(Page, Body)], runs: &Runs) -> Vec<Complaint> {
    let mut complaints = Vec::new();
    for card in entries(catalogue).take(COMMON) {
        if let Err(what) = check(card, catalogue, pages, runs) {
            let above = catalogue.text.split(card).next().unwrap_or_default();
            let line = catalogue.first_line + above.matches('\n').count();
            complaints.push(catalogue.complaint(line, what));
        }
    }
    complaints
}

fn check(card: &str, catalogue: &Page, pages: &[(Page, Body)], runs: &Runs) -> Result<(), String> {
    let [watch, fix, read] = ACTIONS.map(|action| button(card, action).unwrap_or_default());

    let claim = watch.strip_prefix("claim:").ok_or("make the first *Watch it* a `claim:` link")?;
    let story = claims::condition(claim, catalogue, runs)?;
    let story = run::read(&story).map_err(|error| error.to_string())?;

    // The page of a mistake, and a lesson, would show the answer beside the question.
    let (page, body) = linked(&fix, Kind::Challenge, pages)
        .ok_or("link the first *Fix it* to a challenge, as in `challenge:fix-a-double-charge`")?;
    let fixed = fixed_run(&story, body).map_err(|what| format!("in `{}`, {what}", page.path))?;

    let (page, body) = linked(&read, Kind::Mistake, pages)
        .ok_or("link the first *Read why* to a mistake, as in `mistake:m21-no-outbox`")?;
    check_explanation(&story, &fixed, page, body)
        .map_err(|what| format!("in `{}`, {what}", page.path))
}

/// Returns the destination of a button of the card's first cause.
fn button(card: &str, action: &str) -> Option<String> {
    let events = Parser::new(card).take_while(|event| *event != Event::End(TagEnd::Item));
    events.collect::<Vec<_>>().windows(2).find_map(|pair| match pair {
        [Event::Start(Tag::Link { dest_url, .. }), Event::Text(text)] if **text == *action => {
            Some(dest_url.to_string())
        }
        _ => None,
    })
}

fn linked<'a>(link: &str, kind: Kind, pages: &'a [(Page, Body)]) -> Option<&'a (Page, Body)> {
    let name = link.strip_prefix(kind.scheme())?.strip_prefix(':')?;
    pages.iter().find(|(page, _)| page.kind == kind && page.is_called(name))
}

fn blocks(body: &Body) -> impl Iterator<Item = &Block> {
    body.pieces.iter().filter_map(|piece| match piece {
        Piece::Block(block, _) => Some(&**block),
        Piece::Html(_) => None,
    })
}

fn is_run(reference: Option<&String>, scenario: &Scenario) -> bool {
    reference.is_some_and(|reference| run::read(reference).is_ok_and(|run| run == *scenario))
}

/// Returns the story's run under the correct choice of a challenge's exercise.
fn fixed_run(story: &Scenario, challenge: &Body) -> Result<Scenario, &'static str> {
    let [Block::Fix(fix)] = blocks(challenge).collect::<Vec<_>>()[..] else {
        return Err("keep one `fix` block and no other, since another could give the answer away");
    };
    if !is_run(Some(&fix.run), story) {
        return Err("give the `fix` block the run of this card's *Watch it*");
    }

    let correct = fix.choices.iter().find(|choice| choice.because.is_none());
    let edited = correct.and_then(|choice| fix.under(choice).ok());
    edited.map(|edited| edited.scenario).ok_or("add a correct choice")
}

/// Checks that the page of a mistake shows the story, its code, and then the `fixed` run.
fn check_explanation(
    story: &Scenario,
    fixed: &Scenario,
    page: &Page,
    body: &Body,
) -> Result<(), &'static str> {
    let mut figures = blocks(body).filter_map(|block| match block {
        Block::Run(figure) => Some(&figure.run),
        _ => None,
    });

    if !is_run(page.front.run.as_ref(), story) || !is_run(figures.next(), story) {
        return Err("give the front matter and the first figure the run of this card's *Watch it*");
    }
    let has_heading = body.sections.iter().any(|section| section.id == "the-fix");
    if !has_heading || !code_fix::is_in(&page.text) {
        return Err("show the wrong and the right code in a `code-fix` block, under `## The fix`");
    }
    if !is_run(figures.next(), fixed) {
        return Err("give the second figure the run under the correct choice of *Fix it*");
    }
    Ok(())
}
