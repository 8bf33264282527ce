//! Runs for the tests of rules that hold at every stop.

use std::rc::Rc;

use coordinator_engine::scenario::{LIBRARY, entry};
use coordinator_explain::batch::{Batch, FaultRates, MachineFaults};
use coordinator_protocols::protocol::Convention;

use super::run::Run;

/// The runs without faults to which random ones are added.
const CALM: [&str; 6] = [
    "2pc-commit",
    "course-9-3",
    "paxos-commit-replicated-happy",
    "saga-completed",
    "saga-events-completed",
    "kv-lost-update",
];

/// Returns the runs of the library, and each family under seeded faults, with their names.
pub(crate) fn runs() -> impl Iterator<Item = (String, Rc<Run>)> {
    let library = LIBRARY.iter().map(|entry| (entry.id.to_owned(), entry.scenario()));
    let random = CALM.into_iter().flat_map(|id| {
        (0..16).map(move |seed| {
            let recover_after = (seed % 2 == 0).then_some(150);
            let rates = FaultRates { lost: 60, crashed: 250, recover_after };
            let calm = entry(id).expect("it is in the library").scenario();
            let batch = Batch::new(&calm, rates, Convention::RStar)
                .and_then(|batch| batch.with_machine_faults(MachineFaults::new(300, true)));
            (format!("{id}, seed {seed}"), batch.expect("the rates are valid").run(seed).scenario)
        })
    });

    library.chain(random).map(|(name, scenario)| (name, Rc::new(Run::of(&scenario))))
}
