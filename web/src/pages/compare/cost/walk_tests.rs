//! A seeded random walk over the controls of the cost view.

use yew::Callback;

use super::{counting::counting, locks::locks, table::table, wait::waits};
use crate::{
    routes::compare::cost::{CostSettings, Count, FEWEST, Latencies, Network, OPTIONAL, Time},
    run::model::commit_cost::{Row, headline},
    widgets::menu::tests::random_actions::{Random, logged, walks},
};

/// Durations at the limits of the fields, and on both sides of the point at which they are rounded.
const TENTHS: [u32; 8] = [0, 1, 7, 999, 1_000, 1_001, 9_989, 10_000];

fn edited(settings: CostSettings, random: &mut Random) -> CostSettings {
    let Latencies { hop, write } = settings.latencies();
    let time = Time(random.one(TENTHS));
    match random.below(9) {
        0 => settings.with_participants(random.one([FEWEST, 3, 9])),
        1 => settings.with_network(random.one(Network::ALL)),
        2 => settings.with_abort(!settings.aborts),
        3 => settings.with_count(random.one(Count::ALL)),
        4 => {
            let variant = random.one(OPTIONAL);
            settings.with_variant(variant, !settings.has(variant))
        }
        5 | 6 => settings.with_latencies(Latencies::new(time.max(Time::SHORTEST_HOP), write)),
        _ => settings.with_latencies(Latencies::new(hop, time)),
    }
}

#[test]
fn any_sequence_of_controls_leaves_a_page_that_renders_and_reopens() {
    walks(|random| {
        let mut settings = CostSettings::default();
        for _ in 0..10 {
            settings = edited(settings, random);
            let url = logged(settings.to_string());
            assert_eq!(CostSettings::parse(&url), settings);
            assert_eq!(CostSettings::unfollowed(&url), None);

            let rows = Row::all(settings);
            drop((headline(settings, &rows), table(settings, &rows, &[])));
            drop((waits(settings, &rows), locks(settings, &rows)));
            drop(counting(settings, &Callback::noop()));
        }
    });
}
