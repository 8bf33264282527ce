//! A search for a goal expression agrees with the search for the equivalent named goal, and with the reference model.
#![expect(
    clippy::disallowed_types,
    reason = "states have no order, and nothing here depends on one"
)]

use std::collections::HashMap;

use coordinator_checker::Progress;
use coordinator_engine::{
    explore::{
        Budget, Condition, Goal, Grain, Method, Query, QueryError, QueryResult, explore,
        reference_model::{ReferenceModel, State},
    },
    goal::{Expression, TraceCursor},
    registry::{ProtocolId, Visit},
    scenario::Draft,
    simulate::simulate,
};
use coordinator_protocols::protocol::{Convention, Decision, OutcomeStatus, ProcessSet, Runnable};
use coordinator_tests::explore_with;

const CALM: Budget = Budget::NONE;
const ONE_CRASH: Budget = Budget { crashes: 1, ..CALM };
const CRASH_AND_RECOVERY: Budget = Budget { crashes: 1, recoveries: 1, ..CALM };
const ONE_LOSS: Budget = Budget { losses: 1, ..CALM };

fn query(variant: &str, goal: Goal, budget: Budget) -> Query {
    let (protocol, variant) = ProtocolId::variant(variant).expect("it is in the registry");
    let options = protocol.info().options_of(variant);
    let draft = Draft { options, ..Draft::new(protocol, 2) };
    Query::new(draft.build().expect("it is valid")).with_goal(goal).with_budget(budget)
}

fn expression(text: &str) -> Goal {
    Goal::Expression(text.into())
}

/// In how many steps the goal was found, if it was, and what was searched.
fn asked(query: &Query) -> (Option<u32>, Progress) {
    let (result, progress) = explore_with(query, Method::Exact).expect("it can be asked").finish();
    match result {
        QueryResult::Found(witness) => (Some(witness.steps), progress),
        QueryResult::None => (None, progress),
        other => panic!("{other:?}"),
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_named_goal_gives_the_same_search_result_as_its_equivalent_expression() {
    let ready = "state(p1) = READY or state(p2) = READY";
    for variant in ["2pc", "2pc-unilateral", "3pc"] {
        for budget in [CALM, ONE_CRASH, CRASH_AND_RECOVERY, ONE_LOSS] {
            for (named, text, grains) in [
                // What lasts need not be looked for between two effects, so that there are fewer states.
                (Goal::Decided(Decision::Commit), "decided(commit)", &[Grain::Step][..]),
                (Goal::Decided(Decision::Abort), "decided(abort)", &[Grain::Step]),
                (Goal::Blocked, "blocked", &[Grain::Step]),
                (
                    Goal::Reached(Condition::State("READY".into())),
                    ready,
                    &[Grain::Step, Grain::Effect],
                ),
            ] {
                // Where nothing is left to repair, the goal with a name also means a coordinator that waits forever.
                if text == "blocked" && ![CALM, ONE_CRASH].contains(&budget) {
                    continue;
                }
                for grain in grains {
                    let named = query(variant, named.clone(), budget).with_grain(*grain);
                    let other = named.clone().with_goal(expression(text));
                    let ((steps, one), (their_moves, two)) = (asked(&named), asked(&other));
                    let name = format!("{variant} {text} {named}");
                    assert_eq!((steps, one.states), (their_moves, two.states), "{name}");
                }
            }
            let violated = query(variant, Goal::Violated, budget).with_grain(Grain::Step);
            let other = violated.clone().with_goal(expression("violated"));
            assert_eq!(asked(&violated).0, asked(&other).0, "{variant} {violated}");
        }
    }
}

/// Goes through all states of the reference model, and works out who is blocked in each by the definition: in doubt,
/// and no steps of the protocol alone lead out of it.
struct Blocking<'a>(&'a [Query]);

impl Visit for Blocking<'_> {
    /// Whether each goal is reachable. The queries differ only in their goals.
    type Out = Vec<bool>;

    fn visit<P: Runnable>(self) -> Self::Out {
        let model = |query| ReferenceModel::<P>::new(query).expect("it can be asked");
        let models: Vec<_> = self.0.iter().map(model).collect();
        let model = &models[0];
        let mut states: Vec<State<P>> = vec![model.initial()];
        let mut numbers: HashMap<State<P>, usize> = HashMap::from([(model.initial(), 0)]);
        let mut by_itself: Vec<Vec<usize>> = vec![];
        while by_itself.len() < states.len() {
            let state = states[by_itself.len()].clone();
            let mut following = vec![];
            for (step, next) in model.successors(&state) {
                let number = *numbers.entry(next).or_insert_with_key(|next| {
                    states.push(next.clone());
                    states.len() - 1
                });
                if step.fault().is_none() {
                    following.push(number);
                }
            }
            by_itself.push(following);
        }
        let in_doubt = |state: &State<P>| -> ProcessSet {
            let doubts = |id: &_| {
                let node = state.node(*id);
                node.running.is_some() && node.status.outcome_status == OutcomeStatus::InDoubt
            };
            model.setup().ids().filter(doubts).collect()
        };
        let everyone: ProcessSet = model.setup().ids().collect();
        let mut blocked: Vec<ProcessSet> = states.iter().map(in_doubt).collect();
        loop {
            let before = blocked.clone();
            for (number, following) in by_itself.iter().enumerate() {
                for next in following {
                    let freed = everyone.without(blocked[*next]);
                    blocked[number] = blocked[number].without(freed);
                }
            }
            if blocked == before {
                break;
            }
        }
        let reaches = |model: &ReferenceModel<P>| {
            let mut all = states.iter().zip(&blocked);
            all.any(|(state, blocked)| model.reaches_goal_with(state, *blocked))
        };
        models.iter().map(reaches).collect()
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn goals_about_blocked_processes_agree_with_the_reference_model() {
    let (mut found, mut all) = (0, 0);
    for variant in ["2pc", "2pc-cooperative"] {
        for budget in [CALM, ONE_CRASH, CRASH_AND_RECOVERY] {
            let goals = [
                "blocked(p1)",
                "blocked(p1) and up(C)",
                "blocked(p1, p2)",
                "blocked and not blocked(p2)",
                "blocked(p1) and state(p2) = COMMITTED",
                "down(C) and in_doubt(p1) and not blocked",
                "blocked and decided(commit) by C",
            ];
            let queries = goals.map(|text| query(variant, expression(text), budget));
            // The reference model broadcasts in one order. The other order swaps the participants.
            let swapped =
                goals.map(|text| text.replace("p1", "#").replace("p2", "p1").replace('#', "p2"));
            let swapped = swapped.map(|text| query(variant, expression(&text), budget));
            let protocol = queries[0].scenario.protocol;
            let answers = protocol.with(Blocking(&[&queries[..], &swapped].concat()));
            for (place, query) in queries.iter().enumerate() {
                let is_reachable = answers[place] || answers[queries.len() + place];
                let (steps, _) = asked(query);
                assert_eq!(steps.is_some(), is_reachable, "{variant} {} {query}", query.goal);
                found += u32::from(steps.is_some());
                all += 1;
            }
        }
    }
    assert!(found >= 6 && all >= found + 6, "{found} of {all} found");
}

#[test]
fn a_witness_opens_at_a_step_where_the_goal_expression_holds() {
    for (text, budget) in [
        ("in_doubt(p1) and knows(C)", CALM),
        ("locks and down(C)", ONE_CRASH),
        ("decided(commit) by C and down(C) and state(p1) = READY", ONE_CRASH),
        ("blocked(p1) and down(C)", ONE_CRASH),
        ("blocked(p1) and blocked(p2)", ONE_CRASH),
    ] {
        let query = query("2pc", expression(text), budget);
        let (result, _) = explore(&query).expect(text).finish();
        let QueryResult::Found(witness) = result else { panic!("{text}: {result:?}") };
        let trace = simulate(&witness.scenario);
        assert!(trace.refused.is_empty(), "{text}: {:?}", trace.refused);
        let cursor = witness.cursor.unwrap_or(trace.len());
        let expression = Expression::parse(text, &query.scenario).expect(text);
        assert!(expression.holds(&TraceCursor::new(&trace, cursor, Convention::RStar)), "{text}");
        assert_eq!(witness.why, format!("At this step, {}.", expression.sentence(&trace.setup)));
    }
}

#[test]
fn a_goal_that_a_search_cannot_evaluate_is_rejected_with_an_explanation() {
    for (text, why) in [
        (
            "blockd(p1)",
            "goal `blockd(p1)`: column 1: unknown condition `blockd`. Did you mean `blocked`? (a goal is",
        ),
        ("up(p9)", "goal `up(p9)`: column 4: unknown process `p9`; this run has C, p1 and p2"),
        ("up and messages > 3", "goal: `messages` is a total for a whole run"),
        ("4 < delays(p1)", "goal: `delays` is a total for a whole run"),
        (
            "faults = 1",
            "goal: `faults` cannot be used in a search goal: set the fault budget instead",
        ),
        ("N = 2", "goal: a comparison of two constants"),
        (
            "ever blocked(p1)",
            "goal: a search already tests every state of every run: remove `ever`",
        ),
        ("down or not at end", "goal: a search tests every state, not just the final ones"),
        ("not holds(AC1)", "goal: `holds(AC1)` applies to a whole run"),
        ("violated(AC1) and up", "goal: `violated(AC1)` cannot be combined with other conditions"),
    ] {
        let error = explore(&query("2pc", expression(text), CALM)).err();
        let said = error.expect(text).to_string();
        assert!(said.starts_with(why), "{text}: {said}");
    }
    let saga = query("saga-orchestrated", expression("blocked and down"), CALM);
    assert_eq!(explore(&saga).err(), Some(QueryError::NoneBlocked));
    let timeouts = Budget { timeouts: Some(2), ..CALM };
    let limited = query("2pc", expression("up and blocked"), timeouts);
    assert_eq!(explore(&limited).err(), Some(QueryError::BlockedWithTimeouts));
    let alike = |text| query("2pc", expression(text), CALM).with_symmetry(true);
    assert_eq!(explore(&alike("blocked")).err(), Some(QueryError::SymmetryWithBlocked));
    assert_eq!(explore(&alike("up(p1)")).err(), Some(QueryError::SymmetryWithNames));
    assert_eq!(explore(&alike("up and in_doubt")).err(), None);
}

#[test]
fn symmetry_reduction_does_not_change_the_result_for_a_goal_expression() {
    for text in ["in_doubt and knows", "decided(commit) and decided(abort)", "locks and down"] {
        let base = query("2pc", expression(text), CRASH_AND_RECOVERY).with_grain(Grain::Step);
        let alike = base.clone().with_symmetry(true);
        assert_eq!(asked(&base).0, asked(&alike).0, "{text}");
    }
}
