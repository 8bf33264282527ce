//! A broadcast has a fixed order, which can tell participants apart although their code is the same.

use coordinator_core::{
    explore::{Exploration, Query, QueryLimit, QueryResult, SearchSettings, explore},
    protocol::Program,
    scenario::Draft,
};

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
    let source = format!(
        r#"lab 1
protocol "A late doubt"
judge commit
messages {{
  GO: decision
  HELLO, DONE: voting
}}
role coordinator {{
  states {{
    INITIAL: undecided
    ABORT: decided abort, presumes {presumption}
  }}
  on DONE in INITIAL {{ send GO to participants; goto ABORT }}
  ignore DONE
}}
role participant {{
  states {{
    UNKNOWN: undecided
    EARLY: undecided
    LATE: undecided
    READY: in doubt
  }}
  on start in UNKNOWN {{ perform prepare }}
  {handlers}
  on GO in LATE {{ goto READY }}
  ignore GO, HELLO, prepare yes, prepare no, prepare failed
}}"#
    );
    Program::parse(&source).expect("it has no errors")
}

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
fn every_permutation_of_the_votes_is_searched() {
    let query = query(&program(VOTES_DIFFER, "commit"), 2, "votes=all");
    assert_eq!(violated(&query), Some("FORGET"));
}

#[test]
fn symmetry_reduction_hides_no_violation() {
    let query = query(&program(SPEEDS_DIFFER, "commit"), 2, "symmetry");
    assert_eq!(violated(&query), Some("FORGET"));
}

#[test]
fn a_presumption_that_matches_the_decision_keeps_the_reduction() {
    let program = program(SPEEDS_DIFFER, "abort");
    let (result, reduced) = search(&query(&program, 2, "symmetry"));
    assert_eq!(result, QueryResult::None);
    assert!(reduced < search(&query(&program, 2, "skip=0")).1);
}

#[test]
fn too_many_permutations_make_the_search_inconclusive() {
    let source = r#"lab 1
protocol "A broadcast"
judge commit
messages { GO: decision }
role coordinator {
  states {
    INITIAL: undecided
    ABORT: decided abort, presumes commit
  }
  on start { send GO to participants; goto ABORT }
}
role participant {
  states { UNKNOWN: undecided }
  on prepare read { goto UNKNOWN }
  ignore GO
}"#;
    let program = Program::parse(source).expect("it has no errors");
    assert_eq!(search(&query(&program, 2, "votes=all")).0, QueryResult::None);
    assert_eq!(search(&query(&program, 8, "votes=all")).0, QueryResult::Limit(QueryLimit::Engine));
}
