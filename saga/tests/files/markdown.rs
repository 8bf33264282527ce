//! The report as Markdown.

use coordinator_saga::{Assumptions, Review, Settings, markdown, suggest_fixes};
use pulldown_cmark::{Event, Options, Parser, Tag};

use crate::confirmed::review;
use crate::template;

/// A saga that is sound only if `Beta` undoes `Alpha`, which nothing in it settles.
pub(crate) const UNCLEAR: &str = "\
StartAt: Alpha
States:
  Alpha:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:one
    TimeoutSeconds: 5
    Catch: [{ ErrorEquals: [States.ALL], ResultPath: null, Next: Beta }]
    End: true
  Beta:
    Type: Task
    Resource: arn:aws:lambda:eu-west-1:123456789012:function:two
    TimeoutSeconds: 5
    Retry: [{ ErrorEquals: [States.ALL] }]
    Next: Failed
  Failed: { Type: Fail }
";

fn reviewed(source: &str) -> Review {
    let (saved, settings) = (Assumptions::default(), Settings::default());
    let mut review = review(source, &saved, settings).unwrap();
    suggest_fixes(source, &saved, settings, &mut review);
    review
}

#[test]
fn the_answer_comes_first_and_each_finding_once() {
    let review = reviewed(template("step-functions"));
    let (text, machine) = (markdown("trip.json", &review), &review.machines[0]);
    assert!(text.starts_with("## This saga can end half done"), "{text}");
    let headings = ["Defects", "Requirements on the services", "Assumptions", "Bounds"];
    assert!(headings.map(|it| text.find(&format!("\n### {it}\n")).unwrap()).is_sorted());
    assert_eq!(text.matches("**Defect ").count(), machine.defects.len());
    assert_eq!(text.matches("**Requirement ").count(), machine.requirements.len());
    for fix in &machine.fixes {
        assert!(text.contains(&format!("```diff\n{}```", fix.diff)), "{text}");
    }
}

#[test]
fn questions_are_listed() {
    let review = reviewed(UNCLEAR);
    let question = &review.machines[0].questions[0].text;
    assert!(markdown("", &review).contains(&format!("### Questions\n\n- {question} (line ")));
}

#[test]
fn a_direction_override_is_written_as_its_code_point() {
    let text = markdown("trip\u{202e}.json", &reviewed(template("step-functions")));
    assert!(text.contains("U+202E") && !text.contains('\u{202e}'), "{text}");
}

#[test]
fn names_stay_text() {
    let names = ["[a](b)", "<img src=x>", "*a* _b_ ~~c~~", "a | b", "# a", "1. a", "a`<b>", "```"];
    for name in names {
        let review = reviewed(
            &UNCLEAR.replace("Alpha", &format!("'{name}'")).replace("States.ALL], R", "Busy], R"),
        );
        let text = markdown(name, &review);
        let mut shown = String::new();
        for event in Parser::new_ext(&text, Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH)
        {
            match event {
                Event::Text(text) => shown.push_str(&text),
                Event::Html(_)
                | Event::InlineHtml(_)
                | Event::Start(
                    Tag::Link { .. } | Tag::Emphasis | Tag::Strikethrough | Tag::List(Some(_)),
                ) => {
                    panic!("{event:?} in {text}")
                }
                _ => {}
            }
        }
        assert!(shown.contains(&format!("({name}, line 1)")), "{text}");
        assert!(shown.contains(&format!("Source{name}")), "{text}");
    }
}
