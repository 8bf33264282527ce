//! The split of a cost into the part that reaches the outcome and the part that closes the transaction afterwards.

use coordinator_engine::{
    analysis::costs::{MeasuredCosts, SplitCosts},
    registry::ProtocolId,
    scenario::{Draft, Entry, LIBRARY, Scenario, entry},
    simulate::simulate,
};
use coordinator_protocols::protocol::{Convention, Described, ProtocolFamily, WorkOutcome};

fn draft(variant: &str, participants: u8) -> Draft {
    let (protocol, variant) = ProtocolId::variant(variant).expect("it is built in");
    Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, participants) }
}

/// Returns every library run, and a commit and an abort of every variant.
fn scenarios() -> Vec<Scenario> {
    let mut all: Vec<_> = LIBRARY.iter().map(Entry::scenario).collect();
    for variant in ProtocolId::all().flat_map(|protocol| protocol.info().variants) {
        let mut draft = draft(variant.id, 3);
        all.push(draft.clone().build().expect("every variant takes three participants"));

        draft.votes[1] = WorkOutcome::Refused;
        all.extend(draft.build().ok());
    }
    all
}

#[test]
fn the_costs_before_and_after_the_outcome_add_up_to_the_measured_costs_at_every_step() {
    for (index, scenario) in scenarios().iter().enumerate() {
        let trace = simulate(scenario);
        let is_commit = scenario.info().family == ProtocolFamily::AtomicCommit;
        let is_split = is_commit && scenario.info().id != "paxos-commit";

        for cursor in 0..=trace.len() {
            let without_acks = MeasuredCosts::of(&trace, cursor, Convention::Bernstein).total;
            for convention in Convention::ALL {
                let which = (index, scenario.info().id, cursor, convention);
                let costs = MeasuredCosts::of(&trace, cursor, convention);
                let SplitCosts { messages, hops, writes } = SplitCosts::at(&trace, cursor, &costs);

                assert_eq!(messages.sum(), costs.total.messages, "{which:?}");
                assert_eq!(hops.sum(), costs.total.delays, "{which:?}");
                assert_eq!(writes.sum(), costs.total.forced_writes, "{which:?}");
                if is_split && convention != Convention::GrayLamport {
                    assert_eq!(messages.leading, without_acks.messages, "{which:?}");
                } else {
                    assert_eq!((messages.closing, writes.closing), (0, 0), "{which:?}");
                }
            }
        }
    }
}

#[test]
fn the_costs_after_the_outcome_include_only_messages_and_writes_that_the_convention_counts() {
    let parts = |id, convention| {
        let trace = simulate(&entry(id).expect("it is in the library").scenario());
        let SplitCosts { messages, writes, .. } = SplitCosts::of_run(&trace, convention);
        [messages, writes].map(|split| (split.leading, split.closing))
    };

    assert_eq!(parts("2pc-commit", Convention::RStar), [(9, 3), (4, 3)]);
    assert_eq!(parts("2pc-commit", Convention::Bernstein), [(9, 0), (4, 3)]);
    assert_eq!(parts("2pc-commit", Convention::GrayLamport), [(9, 0), (4, 0)]);
    // The acknowledgements of PRE-COMMIT are not final.
    assert_eq!(parts("course-9-3", Convention::RStar), [(15, 3), (7, 3)]);
}

#[test]
fn the_formulas_for_the_costs_up_to_the_outcome_match_the_measured_costs() {
    let mut closing_parts = 0;
    for variant in ProtocolId::all().flat_map(|protocol| protocol.info().variants) {
        for convention in Convention::ALL {
            let mut draft = draft(variant.id, 3);
            let protocol = draft.protocol;
            (protocol.info().describe)(
                &mut draft.options,
                Described { convention, colocated: false },
            );
            let leading = protocol.leading_costs(draft.options, 3, convention);
            let Ok(scenario) = draft.build() else { continue };
            let measured = SplitCosts::of_run(&simulate(&scenario), convention);

            for (leading, split) in [
                (leading.messages, measured.messages),
                (leading.delays, measured.hops),
                (leading.forced_writes, measured.writes),
            ] {
                let Some(leading) = leading else { continue };
                let which = (variant.id, convention, leading.expression);
                assert_eq!(leading.value, split.leading, "{which:?}");
                closing_parts += u32::from(split.closing > 0);
            }
        }
    }
    assert!(closing_parts > 10, "only {closing_parts} formulas have a closing part");
}
