//! The search covers every order of events: it finds each violation and each combination of states that a simulated run
//! or the reference model reaches. It gets only the faults of that run, because a spare fault could hide a gap.
//!
//! `SYSTEMS`, `SYSTEMS_FROM` and `SYSTEMS_SEED` select the sample, as the variables for mutants do.
#![expect(clippy::disallowed_types, reason = "only whether a state is known is asked")]

use std::collections::{BTreeSet, HashSet, VecDeque};

use coordinator_engine::{
    analysis::verdict::{Monitor, Ruling, Verdict},
    event::Event,
    explore::{Budget, Goal, Query, QueryResult, Timing, explore, reference_model::ReferenceModel},
    registry::Visit,
    scenario::{Link, Scenario},
    trace::Trace,
};
use coordinator_protocols::protocol::{Decision, ProcessId, Runnable, Status};

use crate::{bounds, random::Random, runs, setting, systems};

const STATES: u32 = 150_000;
/// The number of states of the reference model that are visited, nearest first.
const REFERENCE_STATES: usize = 3_000;
/// The number of goals on states that each system gets from its runs, and from the reference model.
const GOALS: usize = 6;
/// A bound on the time that the processes take to handle a timeout, which is far below a synchronous timeout.
const HANDLING_TICKS: u32 = 500;

/// A goal that is known to be reachable within the bounds of its query.
struct Known {
    query: Query,
    /// The number of timeouts that are enough to reach it.
    timeouts: Option<u8>,
    /// Whether it may need simultaneous timeouts, which a synchronous search of a built-in protocol does not promise.
    is_simultaneous: bool,
    /// The link of the run, or the name of the model that reaches it.
    source: String,
}

#[derive(Debug, Default)]
struct Tally {
    found: usize,
    inconclusive: usize,
    /// Found only under asynchronous timing.
    simultaneous: usize,
}

#[test]
fn the_search_finds_every_violation_and_state_that_the_simulator_or_the_reference_model_reaches() {
    compare(setting("SYSTEMS", 40));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_search_covers_the_simulator_and_the_reference_model_in_a_larger_sample() {
    compare(200);
}

fn compare(count: u64) {
    let (mut violations, mut goals) = (Tally::default(), Tally::default());
    let (mut missed, mut runs) = (Vec::new(), 0);
    let first = setting("SYSTEMS_FROM", 0);

    for number in first..first + count {
        let mut random = Random(Random(setting("SYSTEMS_SEED", 1)).next() ^ number);
        let generate = if number % 2 == 0 { systems::built_in } else { systems::program };
        let query = bounds::with_faults(generate(&mut random), STATES, &mut random);

        let mut known = simulated(&query, &mut random, &mut runs);
        known.extend(query.scenario.protocol.with(Reference(&query, &mut random)));
        for known in known.into_iter().filter(Known::is_promised) {
            let is_violation = known.query.target().expect("it is valid").is_about_properties();
            let tally = if is_violation { &mut violations } else { &mut goals };
            match known.search() {
                QueryResult::Found(_) => tally.found += 1,
                QueryResult::None if known.is_beyond_its_timing() => tally.simultaneous += 1,
                QueryResult::None => missed.push(format!("system {number}: {}", known.describe())),
                _ => tally.inconclusive += 1,
            }
        }
    }

    println!("{count} systems, {runs} runs; violations: {violations:?}; goals: {goals:?}");
    assert!(missed.is_empty(), "the search misses:\n{}", missed.join("\n"));
    for Tally { found, inconclusive, simultaneous } in [violations, goals] {
        assert!(
            count == 1 || 200 * simultaneous <= found,
            "{simultaneous} need simultaneous timeouts"
        );
        assert!(count == 1 || found as u64 > count / 2, "only {found} searches found a run");
        assert!(20 * inconclusive <= found + inconclusive, "{inconclusive} were inconclusive");
    }
}

impl Known {
    /// Returns whether the search claims to cover the goal's run. The bounds of a search of replicated
    /// groups state that it leaves out schedules in these cases.
    fn is_promised(&self) -> bool {
        let (scenario, budget) = (&self.query.scenario, self.query.budget);
        let is_restricted = self.query.always_takes_turns()
            || self.is_simultaneous
            || budget.recoveries + budget.heals > 0;
        !(scenario.has_replicas() && is_restricted)
    }

    /// Searches with few timeouts first, which is much quicker, but cannot show that a run never ends.
    fn search(&self) -> QueryResult {
        let search = |timeouts| {
            let budget = Budget { timeouts, ..self.query.budget };
            explore(&self.query.clone().with_budget(budget)).expect("it is valid").finish().0
        };
        match search(self.timeouts) {
            found @ QueryResult::Found(_) => found,
            _ => search(None),
        }
    }

    fn is_beyond_its_timing(&self) -> bool {
        let query = self.query.clone().with_timing(Timing::Asynchronous);
        self.is_simultaneous
            && query.scenario.program.is_none()
            && matches!(explore(&query).expect("it is valid").finish().0, QueryResult::Found(_))
    }

    fn describe(&self) -> String {
        format!("`{}` {}, which {} reaches", self.query.goal, self.query, self.source)
    }
}

/// Plays random runs, and returns their violations and some of their states.
fn simulated(query: &Query, random: &mut Random, runs: &mut usize) -> Vec<Known> {
    let (mut violations, mut goals) = (Vec::new(), Vec::new());
    let mut cursors = Random(random.next());
    runs::play(query, random, |trace| {
        *runs += 1;
        for property in Verdict::at(trace, trace.len()).properties {
            if property.ruling == Ruling::Violated {
                violations.push(reached(query, trace, trace.len(), Goal::of_property(property.id)));
            }
        }

        let cursor = cursors.pick(1..=trace.len().min(60)).expect("a run begins");
        goals.push(reached(query, trace, cursor, goal_at(trace, cursor)));
    });

    [distinct(violations), sample(distinct(goals), random)].into_iter().flatten().collect()
}

/// Returns the search whose faults and timing just cover the first steps of a run.
fn reached(query: &Query, trace: &Trace, cursor: u32, goal: Goal) -> Known {
    let mut budget =
        Budget { total_failure: true, partial_cuts: query.budget.partial_cuts, ..Budget::NONE };
    for place in trace.steps[..cursor as usize].iter().filter_map(|step| step.intervention) {
        let kind = trace.scenario.interventions[usize::from(place)].fault.kind();
        budget.count_mut(kind).into_iter().for_each(|count| *count += 1);
    }

    let times_out = |step: &u32| {
        trace.events_of(*step).iter().any(|event| matches!(event, Event::TimedOut { .. }))
    };
    let ticks: Vec<_> =
        (0..cursor).filter(times_out).map(|step| trace.steps[step as usize].at.0).collect();
    let timeouts = ticks.len();
    Known {
        query: query.clone().with_budget(budget).with_goal(goal),
        timeouts: u8::try_from(timeouts).ok().filter(|_| query.timing == Timing::Asynchronous),
        is_simultaneous: ticks.windows(2).any(|pair| pair[1] - pair[0] < HANDLING_TICKS),
        source: Link { cursor: Some(cursor), ..Link::new(trace.scenario.clone()) }.address(),
    }
}

/// Returns the goal that names the state and the decisions of every process at a step.
fn goal_at(trace: &Trace, cursor: u32) -> Goal {
    let (snapshot, monitor) = (trace.snapshot(cursor), Monitor::at(trace, cursor));
    let mut clauses = states(&trace.scenario, |id| snapshot.status(id));
    for decision in [Decision::Commit, Decision::Abort] {
        for id in trace.setup.leaders().union(trace.setup.workers()) {
            let not = if monitor.decided(decision).contains(id) { "" } else { "not " };
            clauses.push(format!("{not}decided({}) by {}", decision.name(), trace.setup.name(id)));
        }
    }
    Goal::of_text(&clauses.join(" and "))
}

/// Returns a clause on the state of each process.
fn states<'a>(
    scenario: &Scenario,
    status: impl Fn(ProcessId) -> Option<&'a Status>,
) -> Vec<String> {
    let setup = scenario.setup();
    let clause = |id| match (setup.name(id), status(id)) {
        (name, None) => format!("down({name})"),
        (name, Some(Status { state, .. })) if scenario.info().states.contains(state) => {
            format!("state({name}) = {}", state.replace(' ', "_"))
        }
        (name, Some(_)) => format!("up({name})"),
    };
    setup.ids().map(clause).collect()
}

fn distinct(mut known: Vec<Known>) -> Vec<Known> {
    let mut seen = HashSet::new();
    known.retain(|it| seen.insert((it.query.goal.clone(), it.query.budget)));
    known
}

fn sample<T>(mut items: Vec<T>, random: &mut Random) -> Vec<T> {
    while items.len() > GOALS {
        items.swap_remove(random.pick(0..items.len()).expect("there are items"));
    }
    items
}

/// Returns the violations and some of the states that the reference model reaches.
struct Reference<'a>(&'a Query, &'a mut Random);

impl Visit for Reference<'_> {
    type Out = Vec<Known>;

    fn visit<P: Runnable>(self) -> Vec<Known> {
        let Self(query, random) = self;
        let budget = Budget { partial_cuts: false, ..query.budget };
        let with = |goal| query.clone().with_goal(goal).with_budget(budget);
        // The model does not support a limit on refusals.
        let Ok(model) = ReferenceModel::<P>::new(&with(Goal::Safety)) else { return Vec::new() };

        let mut seen = HashSet::from([model.initial()]);
        let mut open = VecDeque::from([model.initial()]);
        let (mut combinations, mut broken) = (BTreeSet::new(), Vec::new());
        while let Some(state) = open.pop_front().filter(|_| seen.len() < REFERENCE_STATES) {
            let status = |id| state.node(id).running.as_ref().map(|_| &state.node(id).status);
            combinations.insert(states(&query.scenario, status).join(" and "));
            let successors = model.successors(&state).into_iter().map(|(_, next)| next);
            open.extend(successors.filter(|next| seen.insert(next.clone())));
            broken.extend(model.reaches_goal(&state).then_some(state));
        }

        let is_violated = |goal: &Goal| {
            let model = ReferenceModel::<P>::new(&with(goal.clone()));
            model.is_ok_and(|model| broken.iter().any(|state| model.reaches_goal(state)))
        };
        let properties = query.scenario.info().family.info().properties.iter();
        let violations = properties.map(|it| Goal::of_property(it.id.code())).filter(is_violated);
        let goals = sample(combinations.into_iter().collect(), random);

        let source =
            format!("the reference model of {}", Link::new(query.scenario.clone()).address());
        // A lost message lets the model fire a timer in the middle of another timeout's handler.
        let is_simultaneous = budget.losses > 0;
        let known = |goal| Known {
            query: with(goal),
            timeouts: None,
            is_simultaneous,
            source: source.clone(),
        };
        violations.chain(goals.iter().map(|text| Goal::of_text(text))).map(known).collect()
    }
}
