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
