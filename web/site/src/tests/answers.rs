//! The pages that answer in one click: comparisons, mistakes, questions and concepts.

use super::*;

fn of_kind(kind: Kind) -> impl Iterator<Item = &'static (Page, Body)> {
    SITE.0.pages.iter().filter(move |(page, _)| page.kind == kind)
}

#[test]
fn five_comparisons_fold_their_table_and_runs_below_a_recommendation() {
    let html = &rendered(|page| page.slug == "comparison")["reference/comparison.html"];
    let folds: Vec<&str> = html.split(r#"<details class="folded comparison">"#).skip(1).collect();
    assert_eq!(folds.len(), 5);

    for fold in folds {
        let (fold, _) = fold.split_once("</details>").expect("a fold ends");
        let (summary, body) = fold.split_once("</summary>").expect("a fold has a label");
        assert!(summary.contains("?</h3>") && summary.ends_with(".</span>"), "{summary}");
        assert!((6..=7).contains(&body.matches(r#"<tr><th scope="row">"#).count()), "{summary}");
        assert!(body.contains("compare.html#/compare/"), "{summary}");
        assert!(body.contains(r#"class="number""#), "{summary}");
    }

    let outside = html.split("</details>").filter_map(|part| part.split("<details").next());
    assert!(!outside.collect::<String>().contains("<table"), "every table is folded");
    for id in ["when-to-choose-which", "compare-the-details", "compare-1", "is-it-safe"] {
        assert!(html.contains(&format!(r#" id="{id}""#)), "{id}");
    }
}

#[test]
fn a_mistake_opens_with_its_cause_and_fix_and_keeps_its_former_anchors() {
    for (address, html) in rendered(|page| page.kind == Kind::Mistake) {
        let ids = ["root-cause", "the-schedule", "the-fix", "the-symptom", "what-people-report"];
        let places = ids.map(|id| html.find(&format!(r#" id="{id}""#)).expect(&address));
        assert!(places.is_sorted(), "{address}");
    }
}

#[test]
fn the_figures_of_answers_and_mistakes_are_players_and_follow_the_text() {
    let (root, runs) = (project(), Runs::default());
    let references = References { pages: &[], runs: &runs, root: &root, searches: false };
    for (kind, slug, before) in [
        (Kind::Interview, "lost-event", r#"class="follow-up""#),
        (Kind::Mistake, "m21-no-outbox", r#"class="code-fix""#),
    ] {
        let (page, body) = of_kind(kind).find(|(page, _)| page.slug == slug).expect(slug);
        let html = html::page(page, body, None, &references, &mut Figures::default(), "");
        let (text, _) = html.split_once(r#"class="block run""#).expect("it has a figure");
        assert!(text.contains(before), "{slug}");
        assert_eq!(html.matches(" data-player").count(), html.matches("block run").count());
    }
}

#[test]
fn code_has_its_differing_lines_marked_and_must_be_short() {
    let block = |right: &str| {
        format!(
            "tables = ''\nwrong = {{ code = \"a\\nb\\n\", result = '<' }}\nright = {{ code = {right:?}, result = '' }}"
        )
    };
    let html =
        |right: &str| toml::from_str::<code_fix::CodeFix>(&block(right)).expect("valid").html();

    let marked = html("a\n  c\n").expect("it is short");
    for part in [
        "<span style=\"--indent:0ch\">a\n</span><del style=\"--indent:0ch\">b\n</del>",
        "<span style=\"--indent:0ch\">a\n</span><ins style=\"--indent:2ch\">  c\n</ins>",
        "<p>&lt;</p>",
    ] {
        assert!(marked.contains(part), "{marked}");
    }
    assert!(html(&"a\n".repeat(16)).is_err_and(|why| why.contains("at most 15 lines")));
    assert!(html(&"a".repeat(77)).is_err_and(|why| why.contains("at most 76 columns")));
}

#[test]
fn supporting_code_and_tables_are_folded_but_the_versions_and_the_caption_are_not() {
    let block = "tables = 'holds'\nalso = 'finish'\n\
        wrong = { code = 'oversell', result = '' }\nright = { code = 'reserve', result = '' }";
    let html = toml::from_str::<code_fix::CodeFix>(block).expect("valid").html().expect("short");

    let start = r#"<details class="folded"><summary>Complete code</summary>"#;
    let (above, rest) = html.split_once(start).expect("a closed fold");
    let (folded, below) = rest.split_once("</details>").expect("the fold ends");
    assert!(above.contains("oversell") && above.contains("reserve"), "{above}");
    assert!(folded.contains("finish") && folded.contains("holds"), "{folded}");
    assert!(below.starts_with("<figcaption>") && below.contains("psycopg"), "{below}");
}

#[test]
fn a_listed_question_folds_its_short_answer_and_links_to_the_tasks_that_build_it() {
    let html = html::list(Kind::Interview, &SITE.0.pages, "");
    let fold = |slug: &str| {
        let (_, rest) = html.split_once(&format!(r#"<summary data-name="{slug}""#)).expect(slug);
        rest.split_once("</details>").expect("a fold ends").0
    };

    for (page, _) in of_kind(Kind::Interview) {
        let fold = fold(&page.slug);
        assert!(fold.contains(&body::escaped(&page.front.summary)), "{fold}");
        assert!(fold.contains(&format!(r#"href="{}.html#answer""#, page.slug)), "{fold}");
    }
    assert!(fold("lost-event").contains(r#"Build it: <a href="../tasks/choreography.html""#));
    assert!(!fold("how-would-you-test").contains("Build it"));
}

#[test]
fn each_term_of_the_syllabus_is_linked_without_a_fold_to_a_page_that_uses_it() {
    let html = html::list(Kind::Concept, &SITE.0.pages, "");
    let (unfolded, _) = html.split_once("<details>").expect("the other terms are folded");
    let letters = |text: &str| text.to_lowercase().replace(|it: char| !it.is_alphanumeric(), "");

    assert_eq!(html::glossary::syllabus().count(), 66);
    for (term, slug) in html::glossary::syllabus() {
        assert!(unfolded.contains(&format!(r#"<a href="{slug}.html">{term}</a>"#)), "{term}");
        let (page, body) = of_kind(Kind::Concept).find(|(page, _)| page.slug == slug).expect(slug);
        let text = letters(&[&*page.front.title, &page.front.summary, &body.words].concat());
        assert!(text.contains(letters(term).trim_end_matches('s')), "{slug} lacks “{term}”");
    }
}
