//! Tests that proofs and stages cover the votes, sizes and faults that they claim to.

use coordinator_engine::{explore::SearchSettings, scenario::Link};
use coordinator_learn::{
    blocks::{Check, Write},
    stage::Failure,
};

use super::*;

fn proof(query: &str, claim: &str) -> String {
    format!(
        "```prove\nrun = \"2pc-commit\"\nquery = \"{query}\"\nfinds = false\nclaim = \"{claim}\"\n```\n"
    )
}

#[test]
fn a_proof_searches_every_vote_unless_it_says_otherwise() {
    let all = complaints(&proof("crashes=0&goal=abort", "It never aborts."));
    assert!(all[0].contains("the search found a run"), "{all:?}");
    let own = "crashes=0&goal=abort&votes=own";
    assert_eq!(complaints(&proof(own, "With three YES votes it never aborts.")), [""; 0]);
    let silent = complaints(&proof(own, "It never aborts."));
    assert!(silent[0].contains("name the votes"), "{silent:?}");
}

#[test]
fn the_page_gets_the_settings_that_were_verified() {
    for (query, all_votes) in [("", true), ("crashes=2", true), ("votes=own", false)] {
        let text = format!("+++\ntitle = \"A\"\nsummary = \"B\"\n+++\n{}", proof(query, "?"));
        let Block::Prove(prove) = first_block(&text) else { panic!("the block is a proof") };
        let on_page = SearchSettings::of_query(&prove.query);
        assert_eq!(on_page.budget.all_votes, all_votes, "{query}");
        assert_eq!(prove.settings(), Ok(on_page));
    }
}

#[test]
fn an_inconclusive_search_proves_nothing() {
    let found = complaints(&proof("crashes=0&losses=1&timeouts=0&goal=violated", "?"));
    assert!(found[0].contains("Inconclusive") && found[0].contains("timeout"), "{found:?}");
}

fn first_block(text: &str) -> Block {
    let page = page::parse(Kind::Stage, "a", "", text).expect("the front matter is valid");
    let references =
        References { pages: &[], runs: &Runs::default(), root: &project(), searches: false };
    let (body, _) = body::read_body(&page, &references);
    let block = body.pieces.into_iter().find_map(|piece| match piece {
        Piece::Block(block, _) => Some(*block),
        Piece::Html(_) => None,
    });
    block.expect("the page has a block")
}

fn stage(name: &str) -> Write {
    let text = fs::read_to_string(project().join(format!("learn/course/stages/{name}.md")));
    let Block::Write(write) = first_block(&text.expect("the stage exists")) else {
        panic!("{name} asks for a protocol")
    };
    write
}

/// Returns how the answer of a stage fails after an edit.
fn failure(name: &str, old: &str, new: &str) -> Failure {
    let write = stage(name);
    let answer = programs::read(&project(), &write.answer).expect("the answer exists");
    assert!(answer.text().contains(old), "{name} has no `{old}`");
    let edited = programs::parse(&answer.text().replace(old, new)).expect("the edit compiles");
    let failure = programs::failure(&edited, &write.checks).expect("the search is conclusive");
    failure.expect("the edited answer fails")
}

#[test]
fn a_stage_is_not_passed_by_doing_nothing() {
    for name in ["collect-votes", "survive-a-participant"] {
        assert_eq!(failure(name, "    send VOTE-REQ to participants\n", "").because, "commit");
    }
}

#[test]
fn a_hard_coded_number_of_votes_fails_at_the_other_size() {
    for (count, size, because) in [(2, 3, "AC3"), (3, 2, "commit")] {
        let condition = format!("count(yes) == {count}");
        let failure = failure("collect-votes", "yes == participants", &condition);
        assert_eq!(failure.because, because);
        assert!(failure.why.starts_with(&format!("With {size} participants")), "{}", failure.why);
        assert!(stage("collect-votes").hints.iter().any(|hint| failure.fits(hint)));
        let run = Link::parse(&failure.run.expect("a run shows it")).expect("the link opens");
        assert_eq!(run.scenario.votes.len(), size);
    }
}

#[test]
fn an_inconclusive_stage_gives_its_reason() {
    let program = programs::read(&project(), "coordinator-remembers").expect("the answer exists");
    let query = "crashes=0&losses=1&timeouts=0&goal=violated".into();
    let check = Check { say: String::new(), query, finds: false, lean: false };
    let why = programs::failure(&program, &[check]).expect_err("termination cannot be judged");
    assert!(why.contains("2 participants") && why.contains("timeout"), "{why}");
    assert!(!why.contains("variable"), "{why}");
}
