//! The catalogue of common mistakes.

use super::*;
use crate::catalogue::{self, ADDRESS, OTHER_ADDRESSES};

#[test]
fn every_mistake_pattern_and_bug_must_be_in_an_entry() {
    let (pages, _) = page::read_all(&project());
    let whole = pages.iter().find(|page| catalogue::is(page)).expect("there is a catalogue");
    assert_eq!(listed(&catalogue::complaints(whole, &pages)), listed(&[]));

    for link in [
        "[Read why](mistake:m27-ignores-read)",
        "[Cache invalidation](lab:design/cache)",
        "[Fix it](lab:design/lease-outlived)",
    ] {
        // The page ends with a section that is not an entry.
        let moved = Page { text: whole.text.replace(link, "") + link, ..whole.clone() };
        let found = catalogue::complaints(&moved, &pages);
        assert!(found.len() == 1 && found[0].what.contains(link), "{}", listed(&found));
    }
}

/// Returns the errors in the five stories after replacing text in the page with this slug.
fn story_errors(slug: &str, from: &str, to: &str) -> String {
    let (runs, root) = (Runs::default(), project());
    let pages: Vec<Page> = SITE.0.pages.iter().map(|(page, _)| page.clone()).collect();
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };

    let mut read = SITE.0.pages.clone();
    let (page, body) = read.iter_mut().find(|(page, _)| page.slug == slug).expect(slug);
    assert!(page.text.contains(from), "{slug} lacks {from}");
    page.text = page.text.replacen(from, to, 1);
    *body = body::read_body(page, &references).0;

    let (whole, _) = read.iter().find(|(page, _)| catalogue::is(page)).expect("it exists");
    listed(&catalogue::story::complaints(whole, &read, &runs))
}

#[test]
fn the_buttons_of_a_common_mistake_must_tell_one_story() {
    let (cards, exercise, why) = ("common-mistakes", "fix-a-lost-event", "m21-no-outbox");
    assert_eq!(story_errors(cards, "", ""), listed(&[]));

    let (run, other) = (r#"run = "m21-no-outbox""#, r#"run = "course-19-3-2-as-taught""#);
    let figure = "```run\nrun = \"saga-events-outbox\"\n```\n\n```fix";
    for (slug, from, to, error) in [
        (cards, "<claim: violated(S5) @ m21-no-outbox>", "lab:saga", "a `claim:` link"),
        (cards, "challenge:fix-a-lost-event", "lab:design/outbox-dual-write", "to a challenge"),
        (cards, "mistake:m21-no-outbox", "concept:outbox", "to a mistake"),
        (cards, "mistake:m21-no-outbox", "mistake:m20-gives-up", "the front matter"),
        (exercise, run, other, "give the `fix` block the run"),
        (exercise, "```fix", figure, "one `fix` block and no other"),
        (why, run, other, "the first figure"),
        (why, "## The fix", "## The cure", "the wrong and the right code"),
        (why, "```code-fix", "```text", "the wrong and the right code"),
        (why, "at tick 150", "at tick 160", "the second figure"),
    ] {
        let found = story_errors(slug, from, to);
        assert!(found.contains(error) && found.ends_with("errors: 1"), "{to}: {found}");
    }
}

#[test]
fn the_former_lists_and_their_anchors_open_the_catalogue() {
    let site = rendered(catalogue::is);
    for address in OTHER_ADDRESSES.into_iter().chain([ADDRESS]) {
        let html = &site[address];
        assert!(html.contains(&format!("<h1>{}</h1>", catalogue::TITLE)), "{address}");
        for id in [
            "why-these-five",
            "related-mistakes",
            "if-you-are-building-a-database",
            "check-your-own-design",
        ] {
            assert!(html.contains(&format!(r#" id="{id}""#)), "{address}#{id}");
        }
    }
}

#[test]
fn the_common_mistakes_come_first_and_every_cause_has_buttons() {
    let html = &rendered(catalogue::is)[ADDRESS];
    let (common, _) =
        html.split_once(r#"<details class="folded symptom">"#).expect("others follow");
    let cards = common.split(r#"<section class="symptom">"#).skip(1);
    let shown: Vec<&str> = cards.filter_map(|card| card.split("</li>").next()).collect();
    let mistakes = [
        "m14-refunded-twice",
        "m21-no-outbox",
        "m18-unknown-not-undone",
        "checkout-no-lock",
        "m4-aborts-alone",
    ];
    assert_eq!(shown.len(), mistakes.len());
    for (card, mistake) in shown.iter().zip(mistakes) {
        let (title, _) = card.split_once("</h3>").expect("a card has a title");
        assert!(title.contains(&format!(r#"<a href="../mistakes/{mistake}.html">"#)), "{title}");
        for part in [">Watch it<", ">Fix it<", &format!(r#"{mistake}.html">Read why<"#)] {
            assert!(card.contains(part), "{mistake}: {part}");
        }
    }

    let (_, entries) = html.split_once("<h3 ").expect("it has entries");
    let (entries, _) = entries.split_once(r#"id="why-these-five""#).expect("notes follow");
    assert_eq!(entries.matches("<li>").count(), entries.matches(r#"class="remedies""#).count());
}
