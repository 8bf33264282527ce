use coordinator_engine::{
    analysis::costs::{MeasuredCosts, SplitCosts},
    event::Event,
    registry::ProtocolId,
    scenario::Draft,
    simulate::simulate,
};
use coordinator_explain::{compare::as_variant, story::Ending};
use coordinator_protocols::protocol::Convention;

use super::*;

const EVERY_VARIANT: [&str; 2] = [
    "add=faster-paxos-commit,saga-choreographed",
    "add=2pc-pa,2pc-pc,faster-paxos-commit,saga-choreographed",
];

/// The default commit protocols, from the cheapest to the most expensive.
const RANKED: [&str; 3] = ["2pc", "paxos-commit", "3pc"];

fn draft(variant: &str, participants: u8) -> Draft {
    let (protocol, variant) = ProtocolId::variant(variant).expect("it is built in");
    Draft { options: protocol.info().options_of(variant), ..Draft::new(protocol, participants) }
}

fn settings(query: &str) -> CostSettings {
    CostSettings::parse(&format!("#/compare?table=cost&{query}"))
}

/// Returns the messages, hops, writes and milliseconds of each row.
fn table(query: &str) -> Vec<String> {
    let text = |Cost { messages, hops, writes, time, .. }| {
        format!("{} {} {} {time}", messages.leading, hops.leading, writes.leading)
    };
    Row::all(settings(query)).iter().map(|row| row.cost.map_or_else(|| "-".into(), text)).collect()
}

/// Checks that each row's link replays to the selected outcome without a timeout, at the cost that
/// the row shows.
fn check_rows(query: &str) {
    let settings = settings(query);
    let Latencies { hop, write } = settings.latencies();
    let ending = if settings.aborts { Ending::Aborted } else { Ending::Committed };

    assert!(semantic_lock_time(settings).0 >= 6 * hop.0, "{query}");
    for Row { contender, link, cost, .. } in Row::all(settings) {
        let which = format!("{} with {query}", contender.variant);
        let link = Link::parse(&link.address()).expect("the link is valid");
        let trace = simulate(&link.scenario);
        assert_eq!(Ending::of_run(&trace), ending, "{which}");
        assert!(
            !trace.events.iter().any(|event| matches!(event, Event::TimedOut { .. })),
            "{which}"
        );

        let Some(Cost { messages, hops, writes, time, awaited_hops, half_done, .. }) = cost else {
            continue;
        };
        assert_eq!(half_done.is_some(), contender.variant.starts_with("saga"), "{which}");
        let counts = MeasuredCosts::of(&trace, trace.len(), link.view.convention).total;
        assert_eq!(
            [counts.messages, counts.delays, counts.forced_writes],
            [messages, hops, writes].map(Split::sum),
            "{which}"
        );

        // A NO vote can wait for a record that Gray and Lamport do not count.
        let whole = counts.delays * hop.0 + (counts.write_delays + 1) * write.0;
        let range = awaited_hops * hop.0..=whole;
        assert!(range.contains(&time.0), "{which}: {time} ms, {counts:?}");
    }
}

fn check_network(network: &str) {
    for size in [2, 32] {
        for outcome in ["commit", "abort"] {
            for variants in EVERY_VARIANT {
                check_rows(&format!("n={size}&outcome={outcome}&{variants}&{network}"));
            }
        }
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_row_has_its_outcome_on_each_network() {
    for network in ["centre", "region", "regions"] {
        check_network(&format!("network={network}"));
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_row_has_its_outcome_with_extreme_latencies() {
    for latencies in ["0.1,0", "0.1,100", "100,0.1", "0.1,1000", "1000,0", "1000,999"] {
        check_network(&format!("regions={latencies}"));
    }
}

#[test]
fn the_default_counts_as_gray_and_lamport_do() {
    assert_eq!(table(""), ["14 4 6 163", "24 6 11 244", "20 5 7 203", "-", "-", "10 10 11 411"]);
    assert_eq!(table("network=centre")[0], "14 4 6 3.8");
}

#[test]
fn a_presumption_counts_acknowledgements_and_leaves_paxos_commit_out() {
    let query = "add=2pc-pc,faster-paxos-commit";
    assert_eq!(
        table(query),
        ["20 4 11 82", "15 3 7 83", "30 6 16 163", "-", "-", "64 10 33 244", "-", "10 10 11 411"]
    );

    let curves = Growth::all(Growth::key(settings(query)));
    let drawn: Vec<_> = curves.iter().map(|curve| curve.contender.variant).collect();
    assert_eq!(drawn, ["2pc", "2pc-pc", "3pc", REPLICATED, "saga-orchestrated"]);
}

#[test]
fn formulas_fit_the_runs_and_say_whose_they_are() {
    let formulas = |query| -> Vec<String> {
        let settings = settings(query);
        let costs = Row::all(settings).into_iter().filter_map(|row| row.cost);
        let text = |(curve, cost): (&Growth, Cost)| {
            let formula = curve.formula((settings.participants.into(), cost.messages));
            formula.expect("it is linear") + if cost.is_formula_ours { " ours" } else { "" }
        };
        Growth::all(Growth::key(settings)).iter().zip(costs).map(text).collect()
    };
    assert_eq!(formulas("n=7"), ["3N−1", "5N−1 ours", "4N", "2N ours"]);
    assert_eq!(formulas("n=7&count=rstar"), ["4N", "6N ours", "12N+4 ours", "2N ours"]);
    assert_eq!(formulas("n=7&outcome=abort&add=2pc-pa")[..2], ["4N−2 ours", "3N−1 ours"]);
}

#[test]
fn a_formula_that_misses_a_run_is_not_shown() {
    let points = [2, 5, 10, 20, 32].map(|size| (size, Split::whole(size + 1)));
    let curve = Growth { contender: &CONTENDERS[0], points };
    assert_eq!(curve.formula((3, Split::whole(4))).as_deref(), Some("N+1"));
    assert_eq!(curve.formula((3, Split::whole(5))), None);
}

#[test]
fn the_headline_names_only_comparable_rows() {
    for (query, expected) in [
        (
            "",
            "Paxos Commit survives a coordinator crash for 6 more messages and 40 ms more than 2PC",
        ),
        ("count=rstar", "3PC commits with 10 more messages than 2PC, and 81 ms later"),
        ("add=2pc-pa", "presumed abort commits with as many messages as 2PC, and in the same time"),
        (
            "add=2pc-pa,2pc-pc",
            "presumed commit commits with 5 fewer messages than 2PC, and 1 ms later",
        ),
        (
            "add=2pc-pa,2pc-pc&outcome=abort",
            "presumed abort aborts with 4 fewer messages than 2PC, and 1 ms sooner",
        ),
    ] {
        let settings = settings(query);
        let headline = headline(settings, &Row::all(settings));
        assert!(headline.starts_with(&format!("With 5 databases, {expected}. ")), "{headline}");
    }
}

#[test]
fn the_headline_calls_a_saga_slower_only_if_it_is() {
    for (query, expected) in [
        ("n=3", "A saga takes longer than 2PC, but locks a row for 1 ms instead of 164."),
        ("n=2&regions=40,0", "A saga locks a row for 0 ms instead of 160."),
    ] {
        let headline = headline(settings(query), &Row::all(settings(query)));
        assert!(headline.ends_with(expected), "{headline}");
    }
}

#[test]
fn a_lock_time_limits_the_orders_for_one_item() {
    let costs = |query| Row::all(settings(query)).into_iter().filter_map(|row| row.cost);
    let text = |cost: Cost| format!("{} {}", cost.locked, cost.ceiling().unwrap());
    let locks: Vec<_> = costs("n=3").map(text).collect();
    assert_eq!(locks, ["164 6.1", "245 4.1", "204 4.9", "1 1,000"]);

    assert_eq!(semantic_lock_time(settings("")), Time(6 * 400 + 7 * 10));

    // Each of the two later steps takes two hops and two writes.
    assert_eq!(costs("n=3").next_back().unwrap().half_done, Some(Time(2 * 820)));
    assert_eq!(costs("regions=40,0").next_back().unwrap().ceiling(), None);
}

#[test]
fn paxos_commit_never_releases_a_lock_sooner_than_two_phase_commit() {
    let locks = |query: &str| -> Vec<Time> {
        let rows = Row::all(settings(&format!("n=3&add=faster-paxos-commit&{query}")));
        let wanted = |row: &&Row| row.contender.variant == "2pc" || row.contender.is_paxos_commit();
        rows.iter().filter(wanted).map(|row| row.cost.expect("it is comparable").locked).collect()
    };
    assert_eq!(locks("network=centre"), [Time(48), Time(50), Time(48)]);

    for query in
        ["network=centre&count=outcome", "regions=0.1,100", "regions=0.1,100&count=outcome"]
    {
        let locks = locks(query);
        assert!(locks.iter().all(|lock| *lock >= locks[0]), "{query}: {locks:?}");
    }
}

#[test]
fn the_count_of_the_site_stops_at_the_outcome() {
    assert_eq!(table("n=3&count=outcome")[..3], ["9 3 4 82", "15 5 7 163", "13 4 5 122"]);

    let rows = Row::all(settings("n=3&count=outcome"));
    assert_eq!(rows.iter().map(|row| row.machines).collect::<Vec<_>>(), [4, 4, 6, 12, 4, 4]);
}

#[test]
fn the_customer_of_a_parallel_commit_waits_less_and_that_of_a_replicated_one_more() {
    let rows = Row::all(settings("n=3&network=centre&count=outcome"));
    let wait = |variant: &str| {
        let row = rows.iter().find(|row| row.contender.variant == variant).expect(variant);
        row.cost.expect(variant).time
    };
    assert!(wait(PARALLEL_COMMITS) < wait("2pc") && wait("2pc") < wait(REPLICATED));
}

#[test]
fn the_leading_numbers_rank_the_protocols_as_the_cost_page_does() {
    let is_rising = |[first, second, third]: [(u32, u32); 3]| {
        first.0 < second.0 && second.0 < third.0 && first.1 < second.1 && second.1 < third.1
    };

    for n in 3..=32 {
        let rows = Row::all(CostSettings::default().with_participants(n));
        let on_cost_page = RANKED.map(|id| {
            let row = rows.iter().find(|row| row.contender.variant == id);
            let cost = row.and_then(|row| row.cost).expect("it is comparable");
            (cost.messages.leading, cost.writes.leading)
        });
        assert!(is_rising(on_cost_page), "N = {n}: {on_cost_page:?}");

        // A tab has its own initiator, whereas Side by side uses that of its first run.
        let tabs = RANKED.map(|id| draft(id, n));
        let beside = |first| RANKED.map(|id| as_variant(&draft(first, n), id).expect("it exists"));
        for drafts in [tabs, beside("2pc"), beside("paxos-commit")] {
            let traces = drafts.map(|draft| simulate(&draft.build().expect("it is valid")));
            for convention in Convention::ALL {
                let costs = traces.each_ref().map(|trace| SplitCosts::of_run(trace, convention));
                let leading = costs.map(|costs| (costs.messages.leading, costs.writes.leading));
                assert!(is_rising(leading), "N = {n}, {convention:?}: {leading:?}");
            }
        }
    }
}
