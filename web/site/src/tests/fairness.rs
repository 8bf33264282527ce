//! Tests that no exercise gives its answer away.

use coordinator_learn::blocks::listed;

use super::*;
use crate::fairness::choices;

fn prediction(correct: &str) -> String {
    format!(
        "```predict\nrun = \"2pc-commit\"\nask = \"?\"\nwhy = \"\"\n\
         [[choices]]\nsay = \"{correct}\"\nif = \"messages = 4N\"\n[[choices]]\nsay = \"They block\"\nif = \"blocked\"\n```\n"
    )
}

#[test]
fn the_correct_choice_is_not_much_longer_than_the_others() {
    assert_eq!(complaints(&prediction("They all commit")), [""; 0]);
    let found = complaints(&prediction("They commit, because all voted YES")).concat();
    assert!(found.contains("24 characters longer than any wrong one"), "{found}");
}

#[test]
fn a_run_is_not_shown_before_it_is_predicted() {
    let figure = "```run\nrun = \"protocol: 2pc\\nparticipants: 3\"\n```\n";
    let question = prediction("They commit");
    assert_eq!(complaints(&format!("{question}{figure}")), [""; 0]);
    let found = complaints(&format!("{figure}{question}")).concat();
    assert!(found.contains("a figure above shows the run to predict"), "{found}");
}

#[test]
fn a_predicted_run_is_not_shown_openly_in_the_same_section() {
    let figure = "```run\nrun = \"2pc-commit\"\n```\n";
    let question = prediction("They commit");
    assert_eq!(complaints(&format!("{question}## Later\n{figure}")), [""; 0]);
    let found = complaints(&format!("{question}Here it is.\n{figure}")).concat();
    assert!(found.contains("shows the answer to a prediction above"), "{found}");
}

#[test]
fn only_the_figure_directly_below_a_prediction_is_folded() {
    let figure = "```run\nrun = \"2pc-abort\"\n```\n";
    let question = prediction("They commit");
    let text =
        format!("+++\ntitle = \"A\"\nsummary = \"B\"\n+++\n{figure}{question}{figure}{figure}");
    let page = page::parse(Kind::Reference, "a", "reference/a.md", &text).expect("it is valid");
    let (pages, runs, root) = ([page.clone()], Runs::default(), project());
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };

    let (body, _) = body::read_body(&page, &references);
    let html = html::page(&page, &body, None, &references, &mut Figures::default(), "");
    assert_eq!(html.matches(r#"<details class="spoiler">"#).count(), 1);
    assert!(html.contains(r#"</summary><section class="block run" id="run-2""#));
}

/// A saved answer is the index of a choice, so each choice keeps its place and its condition or change.
#[test]
fn a_saved_answer_opens_as_the_choice_that_was_made() {
    let mut current = BTreeMap::new();
    for (page, body) in &SITE.0.pages {
        let mut places = BTreeMap::<&str, usize>::new();
        for piece in &body.pieces {
            let Piece::Block(block, _) = piece else { continue };
            let (kind, meanings): (_, Vec<&str>) = match &**block {
                Block::Predict(predict) => {
                    ("predict", predict.choices.iter().map(|choice| &*choice.holds).collect())
                }
                Block::Fix(fix) => ("fix", fix.choices.iter().map(|choice| &*choice.set).collect()),
                _ => continue,
            };
            let place = places.entry(kind).or_default();
            *place += 1;
            current
                .insert(format!("{}/{}#{kind}-{place}", page.kind.folder(), page.slug), meanings);
        }
    }

    let saved: BTreeMap<String, Vec<String>> =
        serde_json::from_str(include_str!("saved_choices.json")).expect("it is valid");
    for (id, meanings) in saved {
        let kept = current.get(&id).and_then(|current| current.get(..meanings.len()));
        assert_eq!(kept.unwrap_or_default(), meanings, "{id}");
    }
}

#[test]
fn neither_position_nor_length_finds_half_of_the_answers() {
    let (pages, _) = page::read_all(&project());
    let (runs, root) = (Runs::default(), project());
    let references = References { pages: &pages, runs: &runs, root: &root, searches: false };
    let lessons = pages.iter().filter(|page| page.kind == Kind::Task);
    let pieces: Vec<_> =
        lessons.flat_map(|page| body::read_body(page, &references).0.pieces).collect();

    let mut questions = Vec::new();
    for piece in &pieces {
        let Piece::Block(block, _) = piece else { continue };
        let all = choices(block, &runs);
        if all.iter().filter(|(_, is_correct)| *is_correct).count() == 1 {
            let order = listed(all.iter().map(|(label, _)| *label));
            questions.push(order.into_iter().map(|(_, index)| all[index]).collect::<Vec<_>>());
        }
    }

    for strategy in ["first", "second", "last", "longest", "shortest"] {
        let wins = questions.iter().filter(|all| {
            let picked = match strategy {
                "first" => all.first(),
                "second" => all.get(1),
                "last" => all.last(),
                "longest" => all.iter().max_by_key(|(label, _)| label.len()),
                _ => all.iter().min_by_key(|(label, _)| label.len()),
            };
            picked.is_some_and(|(_, is_correct)| *is_correct)
        });
        let (wins, count) = (wins.count(), questions.len());
        assert!(
            2 * wins < count,
            "the {strategy} choice is correct in {wins} of {count} questions"
        );
    }
}
