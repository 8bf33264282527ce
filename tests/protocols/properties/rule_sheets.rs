//! The rule sheets describe the behaviour of the protocols, and every choice in their menus gives a valid run.

mod choices;
mod meanings;
mod shown;
mod states;
mod verdicts;
mod writes;

use std::collections::{BTreeMap, BTreeSet};

use coordinator_engine::{
    event::Event,
    registry::ProtocolId,
    scenario::{Draft, Entry, Fault, LIBRARY, Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::{
    rule_sheet::{RuleChange, RuleFirings, RuleId, RuleSheet},
    story::Ending,
};
use coordinator_protocols::protocol::{OptionKind, WorkOutcome};
use proptest::{
    collection::vec,
    prelude::*,
    sample::select,
    strategy::{Union, ValueTree},
    test_runner::TestRunner,
};

use crate::{
    cases,
    strategies::{FaultClass, faulted},
};
use meanings::Meanings;

/// Runs that fire the lines which random faults seldom reach.
const DIRECTED: &[&str] = &[
    "protocol: 2pc
     initiator: participant
     at tick 1: cut the network between C and p1
     at tick 20: heal the network
     at tick 21: p1 times out waiting for the decision",
    "protocol: 2pc-cooperative
     participants: 2
     at tick 1: cut the network between C and p2
     at tick 17: p1 times out waiting for the decision",
    "protocol: 2pc
     at tick 1: crash p1
     at tick 2: recover p1",
    "protocol: 2pc
     votes: yes, read
     at tick 1: duplicate the 1st message from C to p1
     at tick 1: duplicate the 1st message from C to p2
     at tick 2: delay the 1st copy of the 1st message from C to p1 by 10 ticks
     at tick 2: delay the 1st copy of the 1st message from C to p2 by 10 ticks",
    "protocol: 3pc
     at tick 1: crash p1
     at tick 2: recover p1",
    "protocol: 3pc
     at tick 1: crash p1
     at tick 20: recover p1",
    "protocol: 3pc
     mistake: m10
     at tick 30: p1 times out waiting for the decision",
    "protocol: paxos-commit
     at tick 1: crash p2
     at tick 2: recover p2
     at tick 200: the lazy writes of p1 reach stable storage
     at tick 201: crash p1
     at tick 202: recover p1",
    "protocol: 3pc-course
     at tick 17: p1 times out waiting for the decision",
    "protocol: 3pc
     participants: 2
     at tick 1: cut the network between C and p2
     at tick 17: p1 times out waiting for the decision",
    "protocol: 3pc
     participants: 2
     at tick 17: crash C
     at tick 18: p2 times out waiting for the decision
     at tick 19: p2 times out waiting for the decision
     once the 1st message from p1 to p2 is in flight: drop the 1st message from p1 to p2
     at tick 30: p1 times out waiting for the decision
     at tick 45: crash p1",
    "protocol: 3pc-quorum
     participants: 2
     at tick 1: cut the network between C and p2
     at tick 17: p1 times out waiting for the decision",
    "protocol: e3pc
     participants: 2
     just after C's 1st log write: crash C
     at tick 40: cut the network between p1 and C, p2
     at tick 200: recover C
     at tick 275: crash p2
     at tick 280: heal the network",
    "protocol: e3pc
     participants: 2
     at tick 17: crash C
     at tick 18: p2 times out waiting for the decision
     at tick 19: p2 times out waiting for the decision
     just after p2's 3rd log write: crash p2
     at tick 200: recover p2",
    "protocol: saga-choreographed
     votes: yes, fail",
    "protocol: xa-scan
     at tick 1: drop the 1st message from C to p1
     at tick 2: crash C
     at tick 3: recover C",
    "protocol: 2pc-replicated
     participants: 2
     at tick 1: drop the 1st message from Ca to p2a
     at tick 45: p1a times out waiting for the decision",
    "protocol: 2pc-replicated
     participants: 1
     at tick 1: drop the 1st message from Ca to p1a
     at tick 2: Ca times out waiting for votes",
    "protocol: 2pc-replicated
     participants: 1
     at tick 1: duplicate the 1st message from Ca to p1a
     at tick 2: delay the 1st copy of the 1st message from Ca to p1a by 30 ticks",
    "protocol: 2pc-replicated
     participants: 1
     at tick 1: delay the 1st message from Ca to p1a by 600 ticks
     at tick 2: crash p1a
     at tick 3: recover p1a",
];

fn with_sheets() -> impl Iterator<Item = ProtocolId> {
    ProtocolId::all()
        .filter(|id| RuleSheet::of(&Draft::new(*id, 3).build().expect("it is valid")).is_some())
}

/// Any valid options of a protocol, including its mistakes, with any votes that let a run end.
fn systems(protocol: ProtocolId) -> impl Strategy<Value = Draft> {
    let info = protocol.info();
    let option = |kind, default: u8| match kind {
        OptionKind::Choice(choices) => {
            prop_oneof![Just(default), 0..u8::try_from(choices.len()).expect("there are few")]
                .boxed()
        }
        OptionKind::Number { least, greatest } => {
            prop_oneof![Just(default), least..=greatest.min(3)].boxed()
        }
    };
    let options: Vec<_> = info.options.iter().map(|it| option(it.kind, it.default)).collect();
    let outcomes: Vec<_> =
        info.outcomes.iter().map(|it| it.outcome).filter(|it| *it != WorkOutcome::Failed).collect();
    let vote = prop_oneof![3 => Just(WorkOutcome::Done), 1 => select(outcomes)];

    (options, vec(vote, 1..=4))
        .prop_map(move |(options, votes)| Draft {
            options: options.into_iter().collect(),
            votes,
            ..Draft::new(protocol, 1)
        })
        .prop_filter("the options agree", |draft| draft.clone().build().is_ok())
}

fn runs(protocol: ProtocolId) -> impl Strategy<Value = Scenario> {
    let classes = FaultClass::ALL.into_iter().chain([FaultClass::AnythingAndLostLogs]);
    Union::new(classes.map(|class| faulted(systems(protocol), class).boxed()))
        .prop_map(|run| ending(&run))
}

/// Removes the reasons for which a saga would retry until the limit on steps.
fn ending(run: &Scenario) -> Scenario {
    let mut draft = run.draft();
    draft.interventions.retain(|it| !matches!(it.fault, Fault::Fail { times: 0, .. }));

    let retriable = draft.info().option("retriable-from").map(|place| draft.options.get(place));
    if let Some(first @ 1..) = retriable {
        draft.votes[usize::from(first) - 1..].fill(WorkOutcome::Done);
    }
    draft.build().expect("it stays valid")
}

fn any_run() -> impl Strategy<Value = Scenario> {
    Union::new(with_sheets().map(|protocol| runs(protocol).boxed()))
}

/// Checks every reaction of a run against the heading and the text of its lines, and returns the lines that fired.
fn check_reactions(trace: &Trace, meanings: &Meanings) -> BTreeSet<RuleId> {
    let address = Link::new(trace.scenario.clone());
    let sheet = RuleSheet::of(&trace.scenario).expect("it has a sheet");
    let firings = RuleFirings::of(trace).expect("it has a sheet");

    if let Err(why) = states::check(trace, &sheet, &firings) {
        panic!("{why}\n{}\n{address}", trace.scenario.to_text());
    }

    let mut cited = BTreeMap::<_, Vec<_>>::new();
    for firing in firings.all() {
        let line = sheet.line(firing.line).expect("the run's sheet has the line");
        if let Some(record) = writes::unmentioned(&line.text.action, &firing.plan) {
            panic!("“{}” does not mention its forced write of {record}\n{address}", line.text.then);
        }
        if let Err(why) = meanings.check(trace, &line.text, firing) {
            panic!("step {}: {why}\n{}\n{address}", firing.step + 1, trace.scenario.to_text());
        }
        cited.entry((firing.step, firing.process)).or_default().extend(&firing.plan);
    }

    for step in 0..trace.len() {
        for event in trace.events_of(step) {
            if let Event::Planned { process, plan } = event {
                let cited = cited.remove(&(step, *process)).unwrap_or_default();
                assert!(
                    cited.into_iter().eq(plan),
                    "step {}: no line has {plan:?}\n{address}",
                    step + 1
                );
            }
        }
    }
    firings.all().iter().map(|firing| firing.line).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: cases(), ..ProptestConfig::default() })]

    #[test]
    fn every_reaction_of_a_process_matches_its_line_in_the_rule_sheet(run in any_run()) {
        check_reactions(&simulate(&run), &Meanings::read());
    }

    #[test]
    fn every_rule_sheet_choice_gives_a_valid_run_whose_sheet_shows_the_chosen_text(
        run in any_run(),
    ) {
        // A few faults show that they are carried over, and keep the many replays short.
        let mut draft = run.draft();
        draft.interventions.truncate(2);
        let run = draft.build().unwrap();

        let sheet = RuleSheet::of(&run).unwrap();
        let usual = sheet.lines().filter(|line| !line.is_rare).count();
        prop_assert!((10..=22).contains(&usual), "{usual} lines");

        for line in sheet.lines().filter(|line| !line.choices.is_empty()) {
            let current = line.choices.iter().filter(|choice| choice.is_current);
            prop_assert!(current.map(|choice| &choice.text).eq([&line.text]), "{line:?}");

            for choice in &line.choices {
                let changed = choice.applied_to(&run).draft.build().expect("the choice is valid");
                let after = RuleSheet::of(&changed).unwrap();
                let now = after.line(line.id).expect("the line stays");
                prop_assert_eq!(&now.text.then, &choice.text.then);
                prop_assert_eq!(now.is_mistake, choice.is_mistake);
                prop_assert_eq!(changed.options == run.options, choice.is_current);
            }
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_rule_sheet_line_fires_in_some_run() {
    let meanings = Meanings::read();
    let library = LIBRARY.iter().map(Entry::scenario);
    let known: Vec<_> =
        library.chain(DIRECTED.iter().map(|text| Scenario::from_text(text).unwrap())).collect();

    let mut idle = Vec::new();
    for protocol in with_sheets() {
        let mut runner = TestRunner::deterministic();
        let strategy = runs(protocol);
        let random = (0..300).map(|_| strategy.new_tree(&mut runner).unwrap().current());

        let mut lines = BTreeMap::new();
        let mut fired = BTreeSet::new();
        for run in known.iter().filter(|run| run.protocol == protocol).cloned().chain(random) {
            let sheet = RuleSheet::of(&run).unwrap();
            lines.extend(sheet.lines().map(|line| (line.id, line.text.when.clone())));
            fired.extend(check_reactions(&simulate(&run), &meanings));
            // Runs with replicas are long, and their sheets all have the same lines.
            if run.has_replicas() && lines.keys().all(|id| fired.contains(id)) {
                break;
            }
        }

        lines.retain(|id, _| !fired.contains(id));
        idle.extend(lines.into_values().map(|when| (protocol.info().id, when)));
    }
    assert!(idle.is_empty(), "add a run to DIRECTED for each of {idle:#?}");
}

/// Returns the runs that the mistakes in a run's menus lead to.
fn mistakes_of(run: &Scenario) -> Vec<Scenario> {
    let sheet = RuleSheet::of(run).expect("it has a sheet");
    let wrong = sheet.lines().flat_map(|line| &line.choices).filter(|choice| choice.is_mistake);
    wrong.map(|choice| choice.applied_to(run).draft.build().expect("it is valid")).collect()
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_rule_menus_offer_every_mistake_and_each_mistake_has_a_run_with_a_violation() {
    for protocol in with_sheets() {
        let info = protocol.info();
        let variants = info
            .variants
            .iter()
            .map(|variant| Draft { options: info.options_of(variant), ..Draft::new(protocol, 3) });
        let library = LIBRARY
            .iter()
            .map(|entry| entry.scenario().draft())
            .filter(|run| run.protocol == protocol);
        let calm = variants.chain(library).map(|run| Draft { interventions: vec![], ..run });
        let systems: BTreeMap<_, _> =
            calm.map(|run| ((run.options, run.votes.len()), run.build().unwrap())).collect();

        let wrong = systems.values().flat_map(mistakes_of);
        let wrong: BTreeMap<_, _> =
            wrong.map(|run| ((run.options, run.votes.len()), run)).collect();
        let mut offered = BTreeSet::new();
        for run in wrong.values() {
            let broken = RuleSheet::violation(run).unwrap_or_else(|| panic!("{}", run.to_text()));
            let trace = simulate(&broken);
            assert_eq!(Ending::of_run(&trace), Ending::Violated, "{}", broken.to_text());
            assert!(trace.refused.is_empty(), "{}", broken.to_text());

            let wrong_line =
                |run| RuleSheet::of(run).unwrap().lines().find(|line| line.is_mistake).unwrap().id;
            assert_eq!(wrong_line(&broken), wrong_line(run), "{}", run.to_text());
            assert!(
                RuleChange::of_mistake(&trace).unwrap().sentence.starts_with("This run breaks")
            );
            offered.extend(info.option("mistake").map(|place| run.options.get(place)));
        }

        offered.remove(&0);
        assert_eq!(offered.len(), info.mistakes.len(), "{}", info.id);
    }
}
