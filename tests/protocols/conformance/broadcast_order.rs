//! A broadcast sends in a fixed order, so the search cannot assume that participants with the same code are
//! interchangeable.

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    explore::{Goal, Method, Query, QueryLimit, QueryResult, SearchSettings, explore},
    goal::Expression,
    program::Program,
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::{job::JobBuilder, report::SearchResult};
use coordinator_protocols::protocol::WorkOutcome;
use coordinator_tests::every_vote;
use proptest::{prelude::*, sample::select};

/// Only a participant that refuses becomes in doubt, and only if another one accepts.
const VOTES_DIFFER: &str = "
  on prepare yes { send HELLO to participants - me }
  on prepare no { goto EARLY }
  on HELLO in EARLY { goto LATE; send DONE to coordinator }
";

/// Only the slower participant becomes in doubt.
const SPEEDS_DIFFER: &str = "
  on prepare yes in UNKNOWN { goto EARLY; send HELLO to participants - me }
  on HELLO in UNKNOWN { goto LATE }
  on prepare yes in LATE { send DONE to coordinator }
";

/// Returns a program whose coordinator forgets its abort with the last message of a broadcast. That
/// violates FORGET only if an earlier receiver is in the state LATE.
fn program(handlers: &str, presumption: &str) -> Program {
    parsed(&format!(
        "role coordinator {{
           states {{ INITIAL: undecided; ABORT: decided abort, presumes {presumption} }}
           on DONE in INITIAL {{ send GO to participants; goto ABORT }}
           ignore DONE
         }}
         role participant {{
           states {{ UNKNOWN: undecided; EARLY: undecided; LATE: undecided; READY: in doubt }}
           on start in UNKNOWN {{ perform prepare }}
           {handlers}
           on GO in LATE {{ goto READY }}
           ignore GO, HELLO, prepare yes, prepare no, prepare failed
         }}"
    ))
}

fn parsed(roles: &str) -> Program {
    let head = "lab 1\nprotocol \"A broadcast\"\njudge commit
        messages { GO: decision; HELLO, DONE: voting; YES: vote yes; READ: vote read }";
    Program::parse(&format!("{head}\n{roles}")).expect("it has no errors")
}

/// Returns a search without faults. Its goal is a violation of FORGET, unless `settings` has another.
fn query(program: &Program, participants: u8, settings: &str) -> Query {
    let scenario = Draft::of_program(program, participants).build().expect("it is valid");
    let settings = SearchSettings::parse(&format!("crashes=0&goal=violated(FORGET)&{settings}"));
    settings.expect("they are valid").of(scenario)
}

/// Returns the result of a search, and its number of states.
fn search(query: &Query) -> (QueryResult, u64) {
    let (result, progress) = explore(query).expect("it can be searched").finish();
    (result, progress.states)
}

fn violated(query: &Query) -> Option<&'static str> {
    match search(query).0 {
        QueryResult::Found(run) => run.property,
        _ => None,
    }
}

#[test]
fn a_search_of_all_votes_finds_a_violation_that_depends_on_which_participant_casts_which_vote() {
    let query = query(&program(VOTES_DIFFER, "commit"), 2, "votes=all");
    assert_eq!(violated(&query), Some("FORGET"));
}

#[test]
fn the_enumerated_votes_include_the_permutation_that_violates_a_property() {
    let query = query(&program(VOTES_DIFFER, "commit"), 2, "skip=0");
    let mut scenarios = every_vote(&query.scenario).into_iter();
    assert!(scenarios.any(|scenario| violated(&Query { scenario, ..query.clone() }).is_some()));
}

#[test]
fn symmetry_reduction_finds_a_violation_that_needs_participants_of_different_speeds() {
    let query = query(&program(SPEEDS_DIFFER, "commit"), 2, "symmetry");
    assert_eq!(violated(&query), Some("FORGET"));
}

#[test]
fn symmetry_reduction_still_applies_if_the_presumed_outcome_matches_the_decision() {
    let program = program(SPEEDS_DIFFER, "abort");
    let (result, reduced) = search(&query(&program, 2, "symmetry"));
    assert_eq!(result, QueryResult::None);
    assert!(reduced < search(&query(&program, 2, "skip=0")).1);
}

#[test]
fn the_search_finds_a_violation_that_depends_on_the_order_of_the_sends_in_a_loop() {
    let program = parsed(
        "role coordinator {
           states { INITIAL: undecided; COMMIT: decided commit }
           on DONE { goto COMMIT }
           ignore READ
         }
         role participant {
           states { UNKNOWN: undecided; READER: undecided }
           on start { perform prepare }
           on prepare yes { for p in participants { send GO to p; send YES to p } }
           on prepare read { goto READER; send READ to coordinator }
           on GO in READER { send DONE to coordinator }
           ignore GO, YES, prepare no, prepare failed
         }",
    );
    assert_eq!(violated(&query(&program, 2, "votes=all&goal=violated(AC3)")), Some("AC3"));
}

#[test]
fn a_reversed_decision_violates_stability_whichever_decision_came_first() {
    for (first, second) in [("commit", "abort"), ("abort", "commit")] {
        let program = parsed(&format!(
            "role coordinator {{
               states {{
                 FIRST: decided {first}, keeps
                 END: decided {second}, presumes {second}
               }}
               on start {{ send DONE to me }}
               on DONE {{ send GO to participants; goto END }}
             }}
             role participant {{
               states {{ READY: in doubt }}
               ignore GO
             }}"
        ));
        let query = query(&program, 2, "skip=0");
        assert_eq!(search(&query).0, QueryResult::None, "{first} first");

        let trace = simulate(&query.scenario);
        let verdict = Verdict::at(&trace, trace.len());
        let ruling = |id| verdict.property(id).expect("it is judged").ruling;
        assert_eq!([ruling("AC2"), ruling("FORGET")], [Ruling::Violated, Ruling::Holds]);
    }
}

/// Returns a program that splits a broadcast. A read-only participant commits after `trigger`.
fn committing_after(trigger: &str) -> Program {
    parsed(&format!(
        "role coordinator {{
           states {{ INITIAL: undecided; ABORT: decided abort, presumes commit }}
           on start {{ send GO to participants; goto ABORT }}
         }}
         role participant {{
           states {{ UNKNOWN: undecided; COMMITTED: decided commit }}
           on {trigger} {{ perform prepare }}
           on prepare read {{ goto COMMITTED }}
           ignore GO, prepare yes, prepare no, prepare failed
         }}"
    ))
}

#[test]
fn a_search_with_too_many_vote_permutations_is_inconclusive() {
    let program = committing_after("HELLO");
    assert_eq!(search(&query(&program, 2, "votes=all")).0, QueryResult::None);
    assert_eq!(search(&query(&program, 8, "votes=all")).0, QueryResult::Limit(QueryLimit::Votes));
}

#[test]
fn a_search_with_too_many_vote_permutations_still_finds_a_violation() {
    let query = query(&committing_after("GO"), 8, "votes=all&goal=violated(AC1)");
    assert_eq!(violated(&query), Some("AC1"));
}

/// Returns whether one crash reaches a goal. The link of the witness must show the goal.
fn is_reachable(run: &str, goal: &str, method: Method) -> bool {
    let scenario = Scenario::from_text(run).expect("it is valid");
    let query = SearchSettings::parse("crashes=1").expect("it is valid").of(scenario);
    let witness = match search(&Query { method, ..query }.with_goal(Goal::of_text(goal))).0 {
        QueryResult::Found(witness) => witness,
        QueryResult::None => return false,
        other => panic!("{goal}: {other:?}"),
    };

    let scenario = Link::parse(&witness.link().code()).expect("it is valid").scenario;
    let expression = Expression::parse(goal, &scenario).expect("it is valid");
    assert!(expression.first_cursor(&simulate(&scenario)).is_some(), "{run}: {goal}");
    true
}

#[test]
fn a_crash_during_a_broadcast_may_inform_any_of_its_receivers() {
    for method in [Method::Exact, Method::Reduced] {
        for goal in [
            "blocked(p1) and decided(commit) by p2",
            "blocked(p2) and decided(commit) by p1 and decided(commit) by p3",
            "blocked(p1, p2) and decided(commit) by p3",
        ] {
            assert!(is_reachable("protocol: 2pc", goal, method), "{goal}");
        }
        let with_coordinator = "blocked(p1) and decided(commit) by p2 and up(C)";
        assert!(!is_reachable("protocol: 2pc\nparticipants: 2", with_coordinator, method));
    }
}

/// A crash during GO does harm only if it informs a participant that has accepted, and not one that
/// has refused.
const INFORMS_ONE_VOTER: &str = "
  role coordinator {
    states { INITIAL: undecided }
    var heard = {}
    on DONE from p { heard += p; if heard == participants { send GO to participants } }
  }
  role participant {
    states { UNKNOWN, ACCEPTED, REFUSED: undecided; COMMIT: decided commit; ABORT: decided abort }
    timer order awaits coordinator
    on start in UNKNOWN { perform prepare }
    on prepare yes { goto ACCEPTED; send DONE to coordinator }
    on prepare no { goto REFUSED; send DONE to coordinator; arm order }
    on GO in ACCEPTED, REFUSED { disarm order; goto COMMIT }
    on timeout order in REFUSED { goto ABORT }
    ignore GO, prepare read, prepare failed
  }";

/// Returns the result and the number of states of a single search, as every interface runs it.
fn checked(scenario: Scenario, settings: &str) -> (SearchResult, u64) {
    let settings = SearchSettings::parse(settings).expect("they are valid");
    let job = JobBuilder::from(settings.of(scenario)).goal_only().start();
    let report = job.expect("it can be searched").finish().check.search;
    (report.result, report.states)
}

#[test]
fn a_violation_is_found_whichever_participant_casts_which_vote() {
    use WorkOutcome::{Done, Refused};
    let draft = Draft::of_program(&parsed(INFORMS_ONE_VOTER), 2);
    for votes in [[Done, Refused], [Refused, Done]] {
        let scenario = Draft { votes: votes.into(), ..draft.clone() }.build().unwrap();
        let (result, _) = checked(scenario, "crashes=1&goal=violated(AC1)");
        assert_eq!(result, SearchResult::Found, "{votes:?}");
    }
}

#[test]
fn two_crashes_get_other_orders_even_among_interchangeable_participants() {
    let recall = Program::parse(include_str!("../full_check/bugs/recall.lab")).unwrap();
    let scenario = Draft::of_program(&recall, 2).build().unwrap();
    let settings = "crashes=2&recoveries=1&total-failure&goal=violated(AC1)";
    assert_eq!(checked(scenario, settings).0, SearchResult::Found);
}

#[test]
fn one_crash_among_interchangeable_participants_is_searched_only_once() {
    let scenario = Scenario::from_text("protocol: 2pc\nparticipants: 2").unwrap();
    let settings = "crashes=1&goal=undecided";
    let in_order = search(&SearchSettings::parse(settings).unwrap().of(scenario.clone()));
    assert_eq!(checked(scenario, settings), (SearchResult::None, in_order.1));
}

/// Returns a condition on the participant `#`.
fn condition() -> impl Strategy<Value = String> {
    let atoms = [
        "blocked(#)",
        "in_doubt(#)",
        "down(#)",
        "knows(#)",
        "locks(#)",
        "decided(commit) by #",
        "decided(abort) by #",
    ];
    (select(&["", "", "", "not "]), select(atoms.to_vec())).prop_map(|(not, it)| [not, it].concat())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn swapping_interchangeable_participants_never_changes_whether_a_goal_is_reachable(
        protocol in select(&["2pc", "2pc-pa", "2pc-pc", "2pc-cooperative"]),
        first in prop_oneof![Just("blocked(#)".to_owned()), condition()],
        second in prop_oneof![Just("decided(commit) by #".to_owned()), condition()],
        coordinator in select(&["", " and down(C)", " and decided(commit) by C"]),
    ) {
        let run = format!("protocol: {protocol}\nparticipants: 2");
        let reaches = |one, other| {
            let (first, second) = (first.replace('#', one), second.replace('#', other));
            is_reachable(&run, &format!("{first} and {second}{coordinator}"), Method::Automatic)
        };
        prop_assert_eq!(reaches("p1", "p2"), reaches("p2", "p1"));
    }

    #[test]
    fn swapping_the_votes_of_two_participants_never_changes_whether_a_guarantee_can_fail(
        protocol in select(&["", "2pc", "2pc-cooperative", "2pc-unilateral"]),
        goal in select(&["blocked", "undecided", "safety", "violated", "violated(AC1)"]),
        faults in select(&["crashes=1", "crashes=1&recoveries=1", "crashes=2"]),
        is_refused in any::<bool>(),
    ) {
        let draft = match protocol {
            "" => Draft::of_program(&parsed(INFORMS_ONE_VOTER), 2),
            id => Scenario::from_text(&format!("protocol: {id}")).unwrap().draft(),
        };
        let other = if is_refused { WorkOutcome::Refused } else { WorkOutcome::ReadOnly };
        let results = [[WorkOutcome::Done, other], [other, WorkOutcome::Done]].map(|votes| {
            let scenario = Draft { votes: votes.into(), ..draft.clone() }.build().ok()?;
            Some(checked(scenario, &format!("{faults}&goal={goal}")).0)
        });
        prop_assert_eq!(results[0], results[1]);
    }
}
