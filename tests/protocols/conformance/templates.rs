//! The Lab's templates have the guarantees and the weaknesses that the literature gives them.
#![cfg(not(playground))]

use coordinator_engine::{
    explore::{Budget, Exploration, Goal, Queries, Query, QueryResult},
    program::Program,
    scenario::Draft,
};
use coordinator_lab::TEMPLATES;
use coordinator_tests::every_vote;

/// The property that is violated, or `blocked`, or nothing: under every combination of votes.
pub(crate) fn found(
    id: &str,
    participants: u8,
    budget: Budget,
    goal: &Goal,
) -> Option<&'static str> {
    let template = TEMPLATES.iter().find(|template| template.id == id).expect("it is a template");
    let program = Program::parse(template.source).expect("a template has no errors");
    let scenario = Draft::of_program(&program, participants).build().expect("it is valid");
    let query = |scenario| Query::new(scenario).with_budget(budget).with_goal(goal.clone());
    let queries: Vec<Query> = every_vote(&scenario).into_iter().map(query).collect();
    match Queries::new(&queries).expect("it can be searched").finish().0 {
        QueryResult::None => None,
        QueryResult::Found(run) => Some(run.property.unwrap_or("blocked")),
        other => panic!("{id}: {other:?}"),
    }
}

pub(crate) const CRASH: Budget = Budget { crashes: 1, ..Budget::NONE };
pub(crate) const LOSS: Budget = Budget { losses: 1, ..Budget::NONE };
const RESTART: Budget = Budget { recoveries: 1, ..CRASH };

/// Every template without a planted bug passes with a crash and a restart, a lost message, or a duplicate.
#[test]
fn every_template_without_a_planted_bug_survives_a_restart_a_loss_or_a_duplicate() {
    let duplicate = Budget { duplicates: 1, ..Budget::NONE };
    for template in TEMPLATES.iter().filter(|it| !it.id.ends_with("-bug")) {
        for budget in [RESTART, LOSS, duplicate] {
            let violated = found(template.id, 2, budget, &Goal::Violated);
            assert_eq!(violated, None, "{}, {budget}", template.id);
        }
    }
}

/// Once who crashed is back, everybody decides; so they do after a loss.
#[test]
fn participants_of_the_2pc_3pc_and_easycommit_templates_decide_after_a_restart_or_a_lost_message() {
    for id in ["2pc", "2pc-pa", "2pc-pc", "2pc-linear", "2pc-decentralised", "3pc", "easycommit"] {
        for budget in [RESTART, LOSS] {
            assert_eq!(found(id, 2, budget, &Goal::Undecided), None, "{id}, {budget}");
        }
    }
}

/// One crash blocks two-phase commit, however its messages travel. Three-phase commit and `EasyCommit` go on, since they
/// take silence for a crash; so a partition parts them.
#[test]
fn the_2pc_templates_block_after_a_crash_and_3pc_and_easycommit_are_unsafe_in_a_partition() {
    let partition = Budget { cuts: 1, ..Budget::NONE };
    for (id, goes_on) in [
        ("2pc", false),
        ("2pc-pa", false),
        ("2pc-pc", false),
        ("2pc-linear", false),
        ("2pc-decentralised", false),
        ("3pc", true),
        ("easycommit", true),
    ] {
        assert_eq!(found(id, 2, CRASH, &Goal::Blocked).is_none(), goes_on, "{id}");
        assert_eq!(found(id, 2, partition, &Goal::Violated).is_some(), goes_on, "{id}");
    }
}

/// A participant answers the coordinator that it expects next, and not only one that takes it by surprise.
#[test]
fn the_three_phase_commit_template_survives_two_crashes() {
    let crashes = Budget { crashes: 2, ..Budget::NONE };
    assert_eq!(found("3pc", 2, crashes, &Goal::Violated), None);
}

/// Whatever is refused, if who crashed comes back.
#[test]
fn the_saga_templates_do_not_block_after_a_crash_and_a_restart() {
    for id in ["saga-orchestrated", "tcc"] {
        assert_eq!(found(id, 2, RESTART, &Goal::Blocked), None, "{id}");
    }
}

#[test]
fn the_last_resource_template_is_correct_with_one_participant_and_after_a_failed_prepare() {
    let failure = Budget { work_failures: 1, ..Budget::NONE };
    for (size, budget) in [(1, RESTART), (1, LOSS), (1, failure), (2, failure), (3, Budget::NONE)] {
        assert_eq!(found("last-resource", size, budget, &Goal::Violated), None, "{size}, {budget}");
    }
}

#[test]
fn a_lost_reply_exposes_the_planted_bug_of_a_last_resource() {
    for size in [1, 2] {
        assert_eq!(found("last-resource-bug", size, Budget::NONE, &Goal::Violated), None);
        assert_eq!(found("last-resource-bug", size, LOSS, &Goal::Violated), Some("AC1"));
    }
}
