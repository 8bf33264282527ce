//! The rule sheets in lessons, on the pages of mistakes, and in hunts.

use std::collections::BTreeSet;

use coordinator_explain::rule_sheet::RuleSheet;

use super::*;
use crate::{body::escaped, rules::sheet};

/// Returns the text of a page without its interactive blocks.
fn text(body: &Body) -> String {
    let texts = body.pieces.iter().filter_map(|piece| match piece {
        Piece::Html(html) => Some(html.as_str()),
        Piece::Block(..) => None,
    });
    texts.collect()
}

fn pages(kind: Kind) -> impl Iterator<Item = &'static (Page, Body)> {
    SITE.0.pages.iter().filter(move |(page, _)| page.kind == kind)
}

fn text_of(kind: Kind, slug: &str) -> String {
    text(&pages(kind).find(|(page, _)| page.slug == slug).expect(slug).1)
}

#[test]
fn a_lesson_folds_the_rare_lines_and_links_to_the_rules_tab() {
    let html = text_of(Kind::Task, "two-phase-commit");
    let parts = [
        "<b>Waiting</b> for one vote from each database",
        "<dt>All vote YES</dt><dd>Log “commit” and its recipients, then send COMMIT <span",
        "<details><summary>2 more</summary><dl><div><dt>INQUIRY</dt><dd>Say nothing",
        "<summary>Assumptions</summary><p>These rules assume that ",
        r#"href="../../#/play/2pc-commit/10?autoplay""#,
    ];
    assert!(parts.map(|part| html.rfind(part).expect(part)).is_sorted());
}

#[test]
fn the_long_sheets_are_folded_below_their_anchor() {
    let site = rendered(|page| page.kind == Kind::Task);
    for slug in ["saga", "paxos-commit", "choreography"] {
        let fold = r#"<details class="folded"><summary><h2 id="the-rules">"#;
        let (_, folded) = site[&format!("tasks/{slug}.html")].split_once(fold).expect(slug);
        let (section, _) = folded.split_once("<h2 ").expect(slug);
        assert!(section.contains("sheet-text"), "{slug}");
    }
}

#[test]
fn the_lessons_on_blocking_draw_both_roles_and_other_protocols_have_no_diagram() {
    for slug in ["two-phase-commit", "three-phase-commit", "unblocking"] {
        let html = text_of(Kind::Task, slug);
        assert_eq!(html.matches(r#"class="commit-diagram""#).count(), 2, "{slug}");
        assert_eq!(html.contains("Prepared to Pre-committed"), slug != "two-phase-commit");
    }

    let errors = complaints("```states\nrun = \"saga-completed\"\ncaption = \"A saga\"\n```\n");
    assert_eq!(errors, ["6: this run has no state diagram: use the built-in `2pc` or `3pc`"]);
}

#[test]
fn a_rule_that_gives_up_a_property_has_its_warning() {
    let run =
        coordinator_learn::run::read("protocol: 2pc\ntermination: nobody").expect("it is valid");
    let html = sheet(&RuleSheet::of(&run).expect("it has a sheet"));
    assert!(html.contains("ask nobody. <b>Warning:</b> A database can wait forever"), "{html}");
}

#[test]
fn a_run_without_a_sheet_is_an_error() {
    let errors = complaints("```rules\nrun = \"kv-lost-update\"\nname = \"a store\"\n```\n");
    assert_eq!(errors, ["6: this run has no rule sheet: use a built-in commit protocol or saga"]);
}

#[test]
fn the_page_of_a_mistake_has_its_wrong_and_right_line_if_there_is_a_sheet_and_no_code() {
    for (page, body) in pages(Kind::Mistake) {
        let run = coordinator_learn::run::read(page.front.run.as_ref().expect("it has a run"));
        let rules = RuleSheet::of(&run.expect("it is valid"));
        let rules = rules.filter(|_| !code_fix::is_in(&page.text));
        let marked = text(body);
        let html = marked.replace("<mark>", "").replace("</mark>", "");
        assert_eq!(marked != html, rules.is_some(), "{} marks the differing words", page.slug);
        let figures = html.matches(r#"class="rule-fix""#).count();
        assert_eq!(figures, usize::from(rules.is_some()), "{}", page.slug);
        assert!(html.matches(r#"class="rule-pair""#).count() <= 3, "{}", page.slug);

        let Some(rules) = rules else { continue };
        let line = rules.lines().find(|line| line.is_mistake).expect(&page.slug);
        let correct = line.correct.as_ref().expect(&page.slug);
        for (label, rule) in [("Wrong", &line.text), ("Right", correct)] {
            let (when, then) = (escaped(&rule.when), escaped(&rule.action));
            let half = format!("<b>{label}</b><dl><div><dt>{when}</dt><dd>{then}");
            assert!(html.contains(&half), "{} lacks {half}", page.slug);
        }
    }
}

#[test]
fn the_sheets_of_a_hunt_differ_in_their_words_but_not_in_their_markup() {
    let hunts = pages(Kind::Challenge).flat_map(|(_, body)| &body.pieces);
    let hunts = hunts.filter_map(|piece| match piece {
        Piece::Block(block, _) if let Block::Hunt(hunt) = &**block => Some(hunt),
        _ => None,
    });
    let tags = |html: &str| -> BTreeSet<String> {
        html.split('<').filter_map(|part| Some(part.split_once('>')?.0.into())).collect()
    };

    for hunt in hunts {
        let sheet_of = |suspect| {
            let run = hunt.of(suspect).expect("it is valid");
            sheet(&RuleSheet::of(&run).expect("it has a sheet"))
        };
        let sheets: BTreeSet<String> = hunt.suspects.iter().map(sheet_of).collect();
        assert_eq!(sheets.len(), hunt.suspects.len(), "{}", hunt.run);

        let markups: BTreeSet<_> = sheets.iter().map(|html| tags(html)).collect();
        assert_eq!(markups.len(), 1, "{markups:?}");
        for word in ["mistake", "wrong", "correct", " open"] {
            assert!(sheets.iter().all(|html| !html.to_lowercase().contains(word)), "{word}");
        }
    }
}
