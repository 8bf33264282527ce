//! The catalogue of what goes wrong.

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

#[test]
fn the_released_lists_and_their_anchors_open_the_catalogue() {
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
        for part in [">Watch it<", ">Fix it<", &format!(r#"{mistake}.html">Read why<"#)] {
            assert!(card.contains(part), "{mistake}: {part}");
        }
    }

    let (_, entries) = html.split_once("<h3 ").expect("it has entries");
    let (entries, _) = entries.split_once(r#"id="why-these-five""#).expect("notes follow");
    assert_eq!(entries.matches("<li>").count(), entries.matches(r#"class="remedies""#).count());
}
