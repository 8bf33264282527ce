//! The fast track, the interview path, and the ordinary order of the pages on them.

use std::iter;

use super::*;
use crate::paths::Path;
use crate::review::Optional;

/// Returns the URL, relative to Learn, of the last link whose text starts with `text`.
fn target(html: &str, text: &str) -> Option<String> {
    let before = &html[..html.rfind(&format!("\">{text}"))?];
    Some(before.rsplit_once("href=\"../")?.1.to_owned())
}

/// Follows the links with this text for as long as they lead to a rendered page.
fn walk(site: &BTreeMap<String, String>, from: &str, text: &str) -> Vec<String> {
    let follow = |url: &String| target(site.get(url)?, text);
    iter::successors(Some(from.to_owned()), follow).take(site.len()).collect()
}

#[test]
fn previous_and_next_follow_each_path_to_its_ends() {
    for path in Path::all() {
        let site = rendered(|page| path.place(page).is_some());
        let urls: Vec<String> = path.stops.iter().map(|stop| path.address(stop.slug)).collect();
        assert_eq!(walk(&site, &urls[0], "Next: "), urls);

        let last = urls.last().expect("a path has stops");
        let back: Vec<&str> =
            urls.iter().rev().map(String::as_str).chain([path.overview.1]).collect();
        assert_eq!(walk(&site, last, "Previous: "), back);
        assert_eq!(target(&site[last], path.sequels[0].0).as_deref(), Some(path.sequels[0].1));

        for (stop, url) in path.stops.iter().zip(&urls) {
            let html = &site[url];
            assert!(html.contains(&format!("<b>{}</b>", stop.position)), "{url}");
            assert!(!html.contains(r#"class="beside""#), "{url} has a second Next");

            let own = target(html, "Leave the path").expect("it has an ordinary URL");
            assert!(!site[&own].contains("path-bar"), "{own}");
            assert!(html.contains(&format!(r#"<link rel="canonical" href="../{own}">"#)), "{url}");
            assert!(html.contains(&format!(r#"data-page="{}""#, own.trim_end_matches(".html"))));
        }
    }
}

#[test]
fn a_page_without_a_path_keeps_its_ordinary_order() {
    let site = rendered(|page| {
        page.kind == Kind::Task
            || ["isolation-levels", "when-does-2pc-block"].contains(&&*page.slug)
    });
    let tasks = Lesson::all().iter();
    let mut course: Vec<String> = tasks.map(|task| format!("tasks/{}.html", task.page)).collect();
    course.insert(5, "reference/isolation-levels.html".into());

    let mut back = walk(&site, "tasks/checkout.html", "<span>Previous");
    back.reverse();
    assert_eq!(back, course);
    course.push("reference/production.html".into());
    assert_eq!(walk(&site, &course[0], "Next: "), course);

    assert!(!site["tasks/saga.html"].contains("fast-track/"));
    let next = target(&site["interview/when-does-2pc-block.html"], "<span>Next");
    assert_eq!(next.as_deref(), Some("interview/what-is-on-disk-before-which-message.html"));
}

#[test]
fn a_learner_who_skips_ahead_needs_none_of_the_skipped_lessons() {
    let site = rendered(|page| page.kind == Kind::Task);
    let lessons = || SITE.0.pages.iter().filter(|(page, _)| html::course::is_lesson(page));
    let number = |page: &Page| html::course::position(page).0;

    let branch = |(page, _): &(Page, Body)| {
        let url = target(site.get(&page.address())?, "Or ")?;
        let (to, _) = lessons().find(|(other, _)| other.address() == url)?;
        Some((number(page), number(to)))
    };
    let branches: Vec<(u32, u32)> = lessons().filter_map(branch).collect();
    assert_eq!(branches, [(4, 11), (5, 6), (6, 10)]);

    for (from, to) in branches {
        for (skipped, _) in lessons().filter(|(page, _)| (from + 1..to).contains(&number(page))) {
            let name = format!("task {}", number(skipped));
            let links = ["task", "reference"].map(|kind| format!("]({kind}:{}", skipped.slug));

            for (page, body) in lessons().filter(|(page, _)| number(page) >= to) {
                let relies = page.front.needs.iter().any(|needed| skipped.is_called(needed))
                    || body.optional.values().any(|it| *it == Optional::Repeats(name.clone()))
                    || page.text.to_lowercase().contains(&name)
                    || links.iter().any(|link| page.text.contains(link));
                assert!(!relies, "{} relies on {}", page.slug, skipped.slug);
            }
        }
    }
}

#[test]
fn the_former_urls_of_the_interview_path_stay_valid() {
    let site = rendered(|page| matches!(page.kind, Kind::Interview | Kind::Reference));
    for slug in [
        "when-does-2pc-block",
        "does-3pc-solve-blocking",
        "which-isolation-level",
        "saga-or-2pc",
        "orchestration-or-choreography",
        "exactly-once-saga-steps",
        "step-timed-out",
        "lost-event",
        "saga-anomalies",
        "design-a-checkout",
        "interview-sheet",
    ] {
        let html = site.get(&format!("30-minutes/{slug}.html")).expect(slug);
        assert!(html.contains(r#"href="../interview/index.html""#), "{slug}");
    }
}

#[test]
fn the_home_page_offers_the_course_and_the_interview_path() {
    let html = html::home(&SITE.0.pages, "");
    let buttons = html.split(r#"<a class="button"#).skip(1);
    let urls: Vec<&str> = buttons.filter_map(|button| button.split('"').nth(2)).collect();
    assert_eq!(urls, ["tasks/two-phase-commit.html", "30-minutes/explain-two-phase-commit.html"]);
    assert!(!html.contains("fast") && !html.contains("start-here"));
}

#[test]
fn a_stop_without_a_page_is_an_error() {
    let (mut pages, _) = page::read_all(&project());
    pages.retain(|page| page.slug != "lost-event");
    let found = listed(&Path::interview().complaints(&pages));
    assert!(found.contains("`interview:lost-event`, which does not exist"), "{found}");
}

#[test]
fn the_first_lesson_opens_with_plain_commits_in_the_page() {
    let site = rendered(|page| page.address() == "tasks/two-phase-commit.html");
    let html = &site["tasks/two-phase-commit.html"];
    let (_, opening) = html.split_once("<figure class=\"order").expect("it opens with an order");
    let (opening, _) = opening.split_once("</figure>").expect("the figure ends");

    assert!(!opening.contains("<a "), "the opening leads out of the lesson");
    let scenes =
        ["COMMIT on Inventory.", "COMMIT on Payment.", "before it runs COMMIT on Shipping."];
    assert!(scenes.map(|says| opening.find(says).expect(says)).is_sorted());
    for word in ["saga", "orchestrator", "compensat", "forced"] {
        assert!(!opening.to_lowercase().contains(word), "{word}");
    }
}
