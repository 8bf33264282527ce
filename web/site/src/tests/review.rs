//! Tests that repeated exercises and extra searches are folded, and do not count as progress.

use coordinator_learn::{blocks::Prove, course::Tally, progress::Record};

use super::*;
use crate::review::Optional;

fn lesson(slug: &str) -> &'static (Page, Body) {
    SITE.0.pages.iter().find(|(page, _)| page.kind == Kind::Task && page.slug == slug).expect(slug)
}

/// Returns the required exercises of a course whose lessons have these texts.
fn required(texts: &[String]) -> Vec<String> {
    let (runs, root) = (Runs::default(), project());
    let references = References { pages: &[], runs: &runs, root: &root, searches: false };
    let read = |(text, number): (&String, u32)| {
        let text = format!("+++\ntitle = \"A\"\nsummary = \"B\"\nnumber = {number}\n+++\n{text}");
        let page = page::parse(Kind::Task, "a", "tasks/a.md", &text).expect("it is valid");
        let (body, _) = body::read_body(&page, &references);
        (page, body)
    };

    let mut pages: Vec<_> = texts.iter().zip(1..).map(read).collect();
    crate::review::mark(&mut pages);
    pages.iter().map(|(_, body)| html::exercises(body)).collect()
}

fn proof(run: &str, query: &str) -> String {
    format!("```prove\nrun = {run:?}\nquery = {query:?}\nfinds = true\nclaim = \"A\"\n```\n")
}

#[test]
fn a_repeat_is_found_in_any_spelling_unless_it_opens_its_lesson() {
    let original = proof("2pc-commit", "crashes=1&goal=blocked");
    let second = [
        original.clone(),
        proof("participants: 3\nprotocol: 2pc\n", "goal=blocked&crashes=1"),
        proof("participants: 2\nprotocol: 2pc\n", "crashes=1&goal=blocked"),
        proof("2pc-commit", "crashes=2&goal=blocked"),
    ];
    assert_eq!(required(&[original, second.concat()]), ["prove-1", "prove-1 prove-3 prove-4"]);
}

#[test]
fn an_extra_search_is_not_required_and_makes_no_later_search_a_review() {
    let required_proof = proof("2pc-commit", "crashes=1&goal=blocked");
    let extra = required_proof.replace("finds", "optional = true\nfinds");
    let opening = proof("2pc-commit", "crashes=2&goal=blocked");
    assert_eq!(required(&[extra, opening + &required_proof]), ["", "prove-1 prove-2"]);
}

/// The labels suggest the answer yes if they show a change or a mistake, and no otherwise.
#[test]
fn the_labels_of_an_extra_search_do_not_predict_its_answer() {
    let mut counts = BTreeMap::<(bool, bool), usize>::new();
    for (_, body) in &SITE.0.pages {
        for piece in &body.pieces {
            let Piece::Block(block, line) = piece else { continue };
            let (Block::Prove(prove), Some(Optional::Extra)) = (&**block, body.optional.get(line))
            else {
                continue;
            };

            let scenario = coordinator_learn::run::read(&prove.run).expect("the run is valid");
            let query = prove.settings().expect("the query is valid").of(scenario);
            let is_changed = Prove::assumptions(&query)
                .iter()
                .any(|(label, value)| *label == "Change" || value.contains("mistake"));
            *counts.entry((is_changed, prove.finds)).or_default() += 1;
        }
    }

    // With all four combinations, reversing the suggestion does not work either.
    assert_eq!(counts.len(), 4, "{counts:?}");
    assert!(counts[&(true, false)] + counts[&(false, true)] >= 11, "{counts:?}");
}

#[test]
fn the_comparison_of_2pc_and_3pc_requires_only_its_opening_and_its_new_exercises() {
    let exercises = html::exercises(&lesson("two-or-three-phases").1);
    let mut required: Vec<&str> = exercises.split(' ').collect();
    required.sort_unstable();
    assert_eq!(required, ["break-1", "break-2", "fix-1", "fix-2", "prove-4"]);
}

#[test]
fn a_review_keeps_its_anchor_in_a_fold_and_takes_no_number() {
    let (page, body) = lesson("two-or-three-phases");
    let (root, runs) = (project(), Runs::default());
    let (pages, _) = page::read_all(&root);
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    let html = html::page(page, body, None, &references, &mut Figures::default(), "");

    let fold = r#"task 1</span></summary><section class="block predict" id="predict-1""#;
    assert!(html.contains(fold));
    assert_eq!(html.matches(r#"<details class="review"><summary>Review "#).count(), 7);
    let extra = r#"Extra search <span class="may">Optional: does not count towards this task</span></summary><section class="block prove" id="prove-5""#;
    assert!(html.contains(extra));
    assert_eq!(html.matches("<details").count(), html.matches("</details>").count());
    assert_eq!(html.matches(" data-exercise=").count(), 5);
    assert!(html.contains("Exercise 5: ") && !html.contains("Exercise 6: "));
}

#[test]
fn a_solved_review_does_not_stand_in_for_a_required_exercise() {
    let page = "tasks/two-or-three-phases";
    let mut record = Record::default();
    for id in ["break-1", "predict-1", "predict-2", "predict-3", "predict-4"] {
        record.solve(&format!("{page}#{id}"));
    }

    let required = html::exercises(&lesson("two-or-three-phases").1);
    let tally = Tally::of_exercises(&record, page, required.split_whitespace());
    assert_eq!(tally, Tally { done: 1, wrong: 0, total: 5 });
}
