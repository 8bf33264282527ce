//! Tests that the order of timeouts in a synchronous search hides no run of the simulator.

use coordinator_engine::{
    event::Event,
    explore::{
        Budget, Envelope, Query, ScheduleStep,
        reference_model::{ReferenceModel, Step},
    },
    fault::Fault,
    scenario::{Latency, Link, Scenario, Trigger},
    simulate::simulate,
    world::{Action, World},
};
use coordinator_protocols::{
    protocol::{ProcessId, Protocol, Runnable, WorkOutcome},
    quorum_commit::QuorumCommit,
    three_phase::ThreePhase,
};
use coordinator_tests::draft;
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

/// Each variant that orders its timeouts, with the number of its mistake or 0.
pub(super) const VARIANTS: [(&str, u8); 13] = [
    ("3pc", 0),
    ("3pc", 1),
    ("3pc", 2),
    ("3pc", 3),
    ("3pc", 4),
    ("3pc", 5),
    ("3pc-naive", 0),
    ("3pc-course", 0),
    ("3pc-course-abort", 0),
    ("3pc-recovered-vote", 0),
    ("3pc-no-view", 0),
    ("3pc-quorum", 0),
    ("e3pc", 0),
];

/// A rule for synchronous timers.
#[derive(Clone, Copy)]
enum Rule {
    /// Any timer may fire in an idle system.
    Unordered,
    /// The rule of the search.
    Ordered,
    /// An over-strict rule, which keeps the order after every restart.
    OrderedAfterRestarts,
}

impl Rule {
    /// Returns a model that applies this rule to the states of [`Self::Ordered`]. A model infers
    /// past faults from its budget, so another budget makes it see a loss, or overlook a restart.
    fn model<P: Runnable>(self, scenario: &Scenario) -> ReferenceModel<P> {
        let ample = Budget { crashes: 9, recoveries: 9, total_failure: true, ..Budget::NONE };
        let budget = match self {
            Self::Unordered => Budget { losses: 1, ..ample },
            Self::Ordered => ample,
            Self::OrderedAfterRestarts => Budget { recoveries: 0, ..ample },
        };
        ReferenceModel::new(&Query::new(scenario.clone()).with_budget(budget))
            .expect("the query is valid")
    }
}

/// Generates runs with crashes and restarts, in which a round trip is shorter than a timeout.
fn scenarios() -> impl Strategy<Value = Scenario> {
    let outage = (0..5_u8, 0..30_u32, proptest::option::of(1..400_u32));
    let outages = proptest::collection::vec(outage, 1..=3);
    let parts = (0..VARIANTS.len(), 2..=4_u8, 0..u32::MAX, 1..=10_u16, 0..30_usize, outages);

    parts.prop_map(|(variant, size, seed, fastest, refuser, outages)| {
        let (id, mistake) = VARIANTS[variant];
        let mut draft = draft(id, size);
        if mistake > 0 {
            draft = draft.with_option("mistake", mistake);
        }
        if let Some(vote) = draft.votes.get_mut(refuser) {
            *vote = WorkOutcome::Refused;
        }
        draft.seed = seed;
        draft.environment.latency = Latency::Uniform(fastest, 20 - fastest);

        // Most runs crash the coordinator first, because only that starts an election.
        let mut step = 4 * u32::from(size);
        for (place, (process, gap, restart)) in outages.into_iter().enumerate() {
            let id = ProcessId(if place == 0 && seed % 4 > 0 { 0 } else { process % (size + 1) });
            step += gap;
            draft = draft.with(Trigger::Step(step), Fault::Crash(id));
            if let Some(tick) = restart {
                draft = draft.with(Trigger::Tick(30 + tick), Fault::Recover(id));
            }
        }
        draft.build().expect("the run is valid")
    })
}

/// Returns the action that causes an event, and the same step of the model.
fn cause<P: Runnable>(world: &World<P>, event: &Event) -> Option<(Action, Step<P>)> {
    Some(match *event {
        Event::Sent { from: process, .. }
        | Event::Wrote { process, .. }
        | Event::WorkBegan { process, .. } => {
            (Action::Advance(process), ScheduleStep::Advance(process))
        }
        Event::Received { message, .. } | Event::Lost { message, .. } => {
            let flight = world.network().flight(message).expect("the message is in flight").clone();
            let envelope = Envelope { from: flight.from, to: flight.to, message: flight.message };
            (Action::Deliver(message), ScheduleStep::Deliver(envelope))
        }
        Event::WorkEnded { process, work, outcome } => {
            (Action::Finish(process, work, outcome), ScheduleStep::Finish(process, work))
        }
        Event::TimedOut { process, timer } => {
            (Action::Fire(process, timer.kind), ScheduleStep::Fire(process, timer.kind))
        }
        Event::Crashed { process, .. } => {
            (Action::Fault(Fault::Crash(process)), ScheduleStep::Fault(Fault::Crash(process)))
        }
        Event::Recovered { process } => {
            (Action::Fault(Fault::Recover(process)), ScheduleStep::Fault(Fault::Recover(process)))
        }
        _ => return None,
    })
}

#[derive(Debug, Default)]
struct Tally {
    /// The timeouts at which the rule held back some timer.
    narrowed: usize,
    /// The timeouts that the simulator fired and only [`Rule::Unordered`] allows.
    forbidden: Vec<String>,
}

impl Tally {
    fn of(rule: Rule, runs: usize) -> Self {
        let (mut tally, mut runner) = (Self::default(), TestRunner::deterministic());
        for _ in 0..runs {
            let scenario = scenarios().new_tree(&mut runner).expect("it has no filter").current();
            if scenario.info().id == ThreePhase::INFO.id {
                tally.replay::<ThreePhase>(rule, &scenario);
            } else {
                tally.replay::<QuorumCommit>(rule, &scenario);
            }
        }
        tally
    }

    fn replay<P: Runnable>(&mut self, rule: Rule, scenario: &Scenario) {
        let [model, unordered, tested] =
            [Rule::Ordered, Rule::Unordered, rule].map(|rule| rule.model::<P>(scenario));
        let trace = simulate(scenario);
        let mut state = model.initial();
        let mut world = World::<P>::new(&trace.setup);
        world.apply(&trace.setup, &Action::Begin, &mut ()).expect("the world is new");

        for index in 1..trace.len() {
            let mut causes = trace.events_of(index).iter().filter_map(|it| cause(&world, it));
            let (action, step) = causes.next().expect("every step has a cause");
            if matches!(step, ScheduleStep::Fire(..)) {
                let (before, after) = (unordered.steps(&state), tested.steps(&state));
                self.narrowed += usize::from(after.len() < before.len());
                if before.contains(&step) && !after.contains(&step) {
                    let link = Link::new(scenario.clone()).address();
                    self.forbidden.push(format!("step {} of {link}", index + 1));
                }
            }

            world.apply(&trace.setup, &action, &mut ()).expect("the run can be replayed");
            state = model.next(&state, &step).expect("the model has the step");

            // The model merges a message with its retry, but the simulator delivers both.
            let flights = world.network().flights().iter().cloned();
            state.flights = flights
                .map(|it| Envelope { from: it.from, to: it.to, message: it.message })
                .collect();
        }
    }
}

fn assert_hides_nothing(runs: usize) {
    let Tally { narrowed, forbidden } = Tally::of(Rule::Ordered, runs);
    assert_eq!(forbidden, [""; 0]);
    assert!(narrowed > runs / 10, "the rule applied at only {narrowed} timeouts");
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_timeout_order_of_the_search_allows_every_timeout_that_the_simulator_fires() {
    assert_hides_nothing(500);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_timeout_order_of_the_search_allows_every_timeout_in_ten_thousand_simulated_runs() {
    assert_hides_nothing(10_000);
}

#[test]
#[cfg_attr(playground, ignore)]
fn an_over_strict_timeout_order_forbids_timeouts_that_the_simulator_fires() {
    assert_ne!(Tally::of(Rule::OrderedAfterRestarts, 500).forbidden, [""; 0]);
}
