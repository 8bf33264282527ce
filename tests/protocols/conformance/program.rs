//! Compares protocols that are written in the Lab's language with their built-in counterparts.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{
        Budget, Goal, Query, QueryResult, Timing, explore,
        fault_matrix::{FaultClass, ROWS, Row},
    },
    registry::{ProtocolId, scripted::Scripted},
    scenario::{Draft, Link, Scenario},
    simulate::simulate,
};
use coordinator_lab::TEMPLATES;
use coordinator_protocols::{
    protocol::WorkOutcome::{self, Done, Refused},
    two_phase::TwoPhase,
};
use coordinator_tests::templates::{changed, program, source};
use stateright::Checker;

use crate::second_opinion::{Checkable, worlds::Worlds};

/// Returns whether a run was found, and the property that it violates, if any.
fn answer(query: &Query) -> (bool, Option<&'static str>) {
    match explore(query).expect("it can be searched").finish().0 {
        QueryResult::Found(witness) => (true, witness.property),
        QueryResult::None => (false, None),
        other => panic!("{query}: {other:?}"),
    }
}

/// The verdicts are the same under every budget of the fault matrix.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_2pc_and_presumed_abort_templates_get_the_built_in_verdicts_under_every_fault_class() {
    for id in ["2pc", "2pc-pa"] {
        let own = program(source(id));
        let row = ROWS.iter().find(|row| row.variant == id).expect("it has a row");
        let row = Row { participants: 2, ..*row };
        for class in FaultClass::ALL {
            for goal in [Goal::Violated, Goal::Blocked] {
                let queries = class.queries(&row, goal, Limits::default());
                for query in queries.into_iter().filter(|it| it.scenario.votes.len() == 2) {
                    for votes in [[Done, Done], [Done, Refused]] {
                        let with = |mut draft: Draft| {
                            draft.votes = votes.into();
                            let scenario = draft.build().expect("it is valid");
                            answer(&Query { scenario, ..query.clone() })
                        };
                        let found = with(query.scenario.draft());
                        let own_found = with(Draft::of_program(&own, 2));
                        assert_eq!(found, own_found, "{id}, {votes:?}, {query}");
                    }
                }
            }
        }
    }
}

/// What makes participants of the template remember as much as those of the registry.
const MEMORY: [(&str, &str); 9] = [
    (
        "  timer request awaits",
        "  var voted = false\n  var acknowledged = false\n  timer request awaits",
    ),
    ("  on prepare yes in PREPARING {\n", "  on prepare yes in PREPARING {\n    voted = true\n"),
    ("{ abort(); send NO to coordinator }", "{ voted = true; abort(); send NO to coordinator }"),
    ("    goto COMMITTED\n    send ACK to coordinator", "    goto COMMITTED\n    acknowledge()"),
    ("{ abort(); send ACK to coordinator }", "{ abort(); acknowledge() }"),
    (
        "  on VOTE-REQ in UNKNOWN { send NO to coordinator }\n  on VOTE-REQ in ABORTED { repeat NO to coordinator }\n",
        "  on VOTE-REQ in UNKNOWN, ABORTED {
    if voted { repeat NO to coordinator } else { voted = true; send NO to coordinator }
  }\n",
    ),
    (
        "  on COMMIT in COMMITTED { repeat ACK to coordinator }\n",
        "  on COMMIT in COMMITTED { acknowledge() }
  fn acknowledge() {
    if acknowledged { repeat ACK to coordinator } else { acknowledged = true; send ACK to coordinator }
  }\n",
    ),
    (
        "  on ABORT in UNKNOWN { send ACK to coordinator }\n  on ABORT in ABORTED { repeat ACK to coordinator }\n",
        "  on ABORT in UNKNOWN, ABORTED { acknowledge() }\n",
    ),
    ("log has prepare { goto READY;", "log has prepare { voted = true; goto READY;"),
];

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_lab_program_with_the_same_variables_as_built_in_2pc_has_the_same_number_of_states() {
    let own = program(&changed(source("2pc"), &MEMORY));
    let none = Budget::default();
    // With a restart, a program has fewer states: its message to a crashed process ends at a timeout.
    let crash = Budget { crashes: 1, ..none };
    let partition = Budget { cuts: 1, heals: 1, ..none };
    for (votes, budget, timing) in [
        (&[Done][..], crash, Timing::Synchronous),
        (&[Done, Done], none, Timing::Synchronous),
        (&[Done], none, Timing::Asynchronous),
        (&[Refused], none, Timing::Asynchronous),
        (&[Done, Refused], partition, Timing::Synchronous),
    ] {
        let query = |draft: Draft| {
            let scenario = Draft { votes: votes.into(), ..draft }.build().expect("it is valid");
            Query::new(scenario).with_budget(budget).with_timing(timing)
        };
        let known = ProtocolId::named("2pc").expect("it is in the registry");
        // The search gives a Lab source additional schedules, and the reference model does not.
        let of_program = Worlds::<Scripted>::new(&query(Draft::of_program(&own, 2))).unwrap();
        let built_in = Worlds::<TwoPhase>::new(&query(Draft::new(known, 2))).unwrap();
        assert_eq!(states(of_program), states(built_in), "{votes:?}");
    }
}

fn states(model: impl Checkable) -> usize {
    model.checker().threads(1).spawn_bfs().join().unique_state_count()
}

/// A text with some of it replaced.
/// A mistake of the catalogue, made in the text of a template.
struct Mistake {
    name: &'static str,
    template: &'static str,
    changes: &'static [(&'static str, &'static str)],
    votes: &'static [WorkOutcome],
    rivals: u8,
    breaks: &'static str,
}

/// Those of two-phase commit.
const MISTAKES: [Mistake; 7] = [
    Mistake {
        name: "YES is sent before the prepare record is on disk (M1)",
        template: "2pc",
        changes: &[(
            "    force prepare\n    send YES to coordinator\n",
            "    send YES to coordinator\n    force prepare\n",
        )],
        votes: &[Done, Done],
        rivals: 0,
        breaks: "AC1",
    },
    Mistake {
        name: "COMMIT is sent before the decision is on disk (M2)",
        template: "2pc",
        changes: &[(
            "      force commit\n      send COMMIT to silent\n",
            "      send COMMIT to silent\n      force commit\n",
        )],
        votes: &[Done, Done],
        rivals: 0,
        breaks: "AC1",
    },
    Mistake {
        name: "A commit is forgotten before all ACKs arrive (M3)",
        template: "2pc",
        changes: &[(
            "      goto COMMIT\n      arm acknowledgements\n    } else",
            "      end()\n    } else",
        )],
        votes: &[Done, Done],
        rivals: 0,
        breaks: "AC1",
    },
    Mistake {
        name: "A participant in doubt aborts alone (M4)",
        template: "2pc",
        changes: &[(
            "on timeout decision in READY { inquire() }",
            "on timeout decision in READY { abort() }",
        )],
        votes: &[Done, Done],
        rivals: 0,
        breaks: "AC1",
    },
    Mistake {
        name: "The coordinator commits on a majority vote (M5)",
        template: "2pc",
        changes: &[("if yes == participants {", "if count(yes) * 2 > count(participants) {")],
        votes: &[Done, Done, Refused],
        rivals: 0,
        breaks: "AC3",
    },
    Mistake {
        name: "Presumed commit without a collecting record (M6)",
        template: "2pc-pc",
        changes: &[("    force collecting\n", "")],
        votes: &[Done, Done],
        rivals: 0,
        breaks: "AC1",
    },
    Mistake {
        name: "Locks are not reacquired after a restart (M7)",
        template: "2pc",
        changes: &[
            (
                "    READY: in doubt, locks\n",
                "    READY: in doubt, locks\n    RESTARTED: in doubt\n",
            ),
            ("{ goto READY; inquire() }", "{ goto RESTARTED; inquire() }"),
            ("PREPARING, READY {", "PREPARING, READY, RESTARTED {"),
            ("in READY", "in READY, RESTARTED"),
        ],
        votes: &[Done, Done],
        rivals: 1,
        breaks: "ISO",
    },
];

#[test]
#[cfg_attr(playground, ignore)]
fn a_search_finds_each_mistake_that_is_made_in_a_program() {
    for Mistake { name, template, changes, votes, rivals, breaks } in MISTAKES {
        let right = source(template);
        let wrong = changed(right, changes);
        let found = |text: &str| {
            let draft = Draft { votes: votes.into(), ..Draft::of_program(&program(text), 1) };
            let scenario = draft.build().expect("it is valid");
            let budget = Budget { crashes: 1, recoveries: 1, rivals, ..Budget::default() };
            answer(&Query::new(scenario).with_budget(budget))
        };
        assert_eq!(found(&wrong), (true, Some(breaks)), "{name}");
        assert_eq!(found(right), (false, None), "without {name}");
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_search_reports_a_runtime_error_of_a_program_with_its_line_and_column() {
    let counts = source("2pc")
        .replace("  var yes = {}\n", "  var left = 1\n  var yes = {}\n")
        .replace("    yes += p\n", "    left -= 1\n    yes += p\n");
    let line = counts.lines().position(|line| line.trim() == "left -= 1").expect("it is there") + 1;
    let scenario = Draft::of_program(&program(&counts), 2).build().expect("it is valid");
    let (result, _) = explore(&Query::new(scenario)).expect("it can be searched").finish();
    let QueryResult::Found(witness) = result else { panic!("{result:?}") };
    assert_eq!(witness.property, Some("RUNS"));
    assert!(witness.why.starts_with("C fails in step "), "{}", witness.why);
    assert!(witness.why.contains(&format!("at line {line}, column 5.")), "{}", witness.why);
    let trace = simulate(&witness.scenario);
    assert!(trace.steps.iter().any(|step| step.line == u32::try_from(line).ok()));
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_program_round_trips_through_links_text_and_json() {
    for template in TEMPLATES {
        let scenario =
            Draft::of_program(&program(template.source), 3).build().expect("it is valid");
        let digest = simulate(&scenario).digest();
        for (kind, read) in [
            (
                "link",
                Link::parse(&Link::new(scenario.clone()).address()).expect("it fits").scenario,
            ),
            ("text", Scenario::from_text(&scenario.to_text()).expect("it is a run")),
            ("JSON", Scenario::from_json(&scenario.to_json()).expect("it is a run")),
        ] {
            assert_eq!(read, scenario, "{}, {kind}", template.id);
            assert_eq!(simulate(&read).digest(), digest, "{}, {kind}", template.id);
        }
    }
    let error = Scenario::from_text("protocol: lab\n").expect_err("it has no program");
    assert_eq!(error.to_string(), "the `program` field is required when the protocol is `lab`");
    let error = Scenario::from_text("protocol: lab\nprogram:\n    lab 1\n    protocol\n");
    let error = error.expect_err("it ends too early").to_string();
    assert!(error.starts_with("`program`, ") && error.contains("judge commit"), "{error}");
}
