//! Short searches of a user's protocol, for the pairs of faults and the long series that random runs
//! rarely hit.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{MAX_REFUSALS, ProtocolFamily};

use super::{Budget, CRASH, Effort, NONE, Row, Size, TWO_CRASHES, row};
use crate::{program::Program, scenario::Scenario};

/// The budget of a probe. A series of crashes gets three times as much.
const STATES: u32 = 50_000;
/// The numbers in a source that may limit retries or restarts.
const LIMITS: core::ops::RangeInclusive<u8> = 3..=100;
/// The longest series of crashes.
const MAX_CRASHES: u8 = 20;

/// The probe that shows whether a program means anything with one participant.
pub(in crate::explore::full_check) const LONE_CASE: Row = probe(Size::One, NONE);

/// Returns the probes of a scenario, in order. They include one participant only if nobody has
/// chosen the size.
pub(in crate::explore::full_check) fn probes(scenario: &Scenario, is_any_size: bool) -> Vec<Row> {
    let family = scenario.info().family;
    if !scenario.capabilities().has_source() || family == ProtocolFamily::Transactions {
        return Vec::new();
    }

    let mut rows = vec![
        probe(Size::Small, Budget { duplicates: 1, ..CRASH }),
        probe(Size::Small, Budget { rivals: 1, ..TWO_CRASHES }),
        probe(Size::Small, Budget { work_failures: 8, ..CRASH }),
    ];
    if family == ProtocolFamily::Saga {
        rows.push(Row { refusals: MAX_REFUSALS, ..probe(Size::Small, NONE) });
    }
    if is_any_size {
        rows.extend([LONE_CASE, probe(Size::One, CRASH)]);
    }

    if let Some(series) = longest_series(scenario) {
        let crashes = series.min(MAX_CRASHES);
        let size = if is_any_size { Size::One } else { Size::Small };
        let restarts = row(size, Budget { crashes, recoveries: crashes, ..NONE });
        rows.push(probe(Size::Small, Budget { work_failures: series, ..NONE }));
        rows.push(Row { effort: Effort::Probe(3 * STATES), ..restarts });
    }
    rows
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
