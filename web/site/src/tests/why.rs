//! Tests the ungraded questions of the recaps.

use super::*;

const FOLD: &str = r#"<details class="folded question"><summary>"#;

#[test]
fn every_recap_asks_why_two_or_three_times() {
    let site = rendered(|page| page.kind == Kind::Task);
    for (page, _) in SITE.0.pages.iter().filter(|(page, _)| page.kind == Kind::Task) {
        let (_, recap) = site[&page.address()].split_once(r#"<h2 id="recap">"#).expect(&page.slug);
        let questions: Vec<&str> = recap.split(FOLD).skip(1).collect();
        assert!(matches!(questions.len(), 2 | 3), "{} asks {}", page.slug, questions.len());

        for question in questions {
            assert!(question.starts_with("Why "), "{}: {question}", page.slug);
        }
    }
}

#[test]
fn an_interview_question_supplies_its_title_its_summary_and_a_link() {
    let (pages, _) = page::read_all(&project());
    let source = pages.iter().find(|page| page.slug == "why-presumed-abort").expect("it exists");
    let (title, summary) = (&source.front.title, &source.front.summary);
    let link = r#"<a href="../interview/why-presumed-abort.html#answer">Full answer</a>"#;

    let site = rendered(|page| page.kind == Kind::Task && page.slug == "coordinator-failure");
    let fold = format!("{FOLD}{title}</summary><p>{summary}</p><p>{link}</p></details>");
    assert!(site["tasks/coordinator-failure.html"].contains(&fold));
}

#[test]
fn a_wrong_question_is_an_error() {
    for (fields, error) in [
        ("answer = 'A'", "add `ask`, or name an interview question in `interview`"),
        ("ask = 'Why?'", "add `answer`, or name an interview question in `interview`"),
        ("ask = 'Why?'\nanswer = ' '", "`answer` is empty"),
        ("interview = 'a'", "learn/course/interview has no question `a`"),
        ("question = 'Why?'", "unknown field `question`, expected one of `ask`, `answer`"),
        ("ask = 'Why?'\nanswer = '[A](b)'", "unsupported link `b`"),
    ] {
        let found = complaints(&format!("```why\n{fields}\n```\n"));
        assert!(matches!(&found[..], [only] if only.contains(error)), "{fields}: {found:?}");
    }
}
