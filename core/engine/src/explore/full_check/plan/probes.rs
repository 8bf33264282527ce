//! Short searches of a user's protocol, for the pairs of faults and the long series that random runs
//! rarely hit.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{MAX_REFUSALS, ProtocolFamily};

use super::{Budget, CRASH, Effort, NONE, Row, Size, TWO_CRASHES, row};
use crate::{program::Program, scenario::Scenario};

/// The budget of a probe.
const STATES: u32 = 20_000;
/// The budget of a probe whose bugs are stalls, which a search finds only near its end.
const FOR_STALLS: u32 = 150_000;
/// The numbers in a source that may limit retries or restarts.
const LIMITS: core::ops::RangeInclusive<u8> = 3..=100;
/// The longest series of crashes.
const MAX_CRASHES: u8 = 20;

/// The probe that shows whether a program means anything with one participant.
pub(in crate::explore::full_check) const LONE_CASE: Row = probe(Size::One, NONE);

/// Returns the probes of a scenario, in order. They include one participant only if nobody has
/// chosen the size.
pub(in crate::explore::full_check) fn probes(scenario: &Scenario, is_any_size: bool) -> Vec<Row> {
    if !is_probed(scenario) {
        return Vec::new();
    }

    let mut rows = vec![
        long_probe(Size::Small, Budget { duplicates: 1, ..CRASH }),
        probe(Size::Small, Budget { rivals: 1, ..TWO_CRASHES }),
        probe(Size::Small, Budget { work_failures: 8, ..CRASH }),
    ];
    if scenario.info().family == ProtocolFamily::Saga {
        rows.push(Row { refusals: MAX_REFUSALS, ..probe(Size::Small, NONE) });
    }
    if is_any_size {
        rows.extend([LONE_CASE, probe(Size::One, CRASH)]);
    }

    if let Some(series) = longest_series(scenario) {
        let crashes = series.min(MAX_CRASHES);
        let size = if is_any_size { Size::One } else { Size::Small };
        rows.push(probe(Size::Small, Budget { work_failures: series, ..NONE }));
        rows.push(long_probe(size, Budget { crashes, recoveries: crashes, ..NONE }));
    }
    rows
}

/// Returns the rows that crash each action of a run, for each size from the given one on.
pub(in crate::explore::full_check) fn crashes(scenario: &Scenario, largest: usize) -> Vec<Row> {
    let larger = (scenario.votes.len() + 1..=largest).map(Size::AtLeast);
    let sizes = [Size::Given].into_iter().chain(larger).filter(|_| is_probed(scenario));
    sizes.map(|size| Row { effort: Effort::EachCrash, ..row(size, CRASH) }).collect()
}

fn is_probed(scenario: &Scenario) -> bool {
    scenario.capabilities().has_source() && scenario.info().family != ProtocolFamily::Transactions
}

/// Returns a number of faults that exceeds every limit in a Lab source, if it may have one.
fn longest_series(scenario: &Scenario) -> Option<u8> {
    let numbers = scenario.program.as_ref().and_then(Program::lab)?.numbers();
    let numbers = numbers.into_iter().filter_map(|number| u8::try_from(number).ok());
    numbers.filter(|number| LIMITS.contains(number)).max().map(|limit| limit + 2)
}

const fn probe(size: Size, faults: Budget) -> Row {
    Row { effort: Effort::Probe(STATES), ..row(size, faults) }
}

const fn long_probe(size: Size, faults: Budget) -> Row {
    Row { effort: Effort::Probe(FOR_STALLS), ..row(size, faults) }
}
