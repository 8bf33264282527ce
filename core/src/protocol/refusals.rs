//! Refusals that do not last. A step that was refused for lack of stock may succeed when it is
//! performed again, and so may a `prepare` that met a conflict. A process that forgets its refusal
//! can then contradict it.

use super::{OptionInfo, OptionKind, Setup, WorkOutcome};

/// The largest value of [`REFUSALS`].
pub(crate) const MAX_REFUSALS: u8 = 8;

/// The option of a program that limits how often its local work is refused.
pub(crate) const REFUSALS: OptionInfo = OptionInfo {
    id: "refusals",
    name: "Refusals before success",
    about: "How many times a process that votes NO has its local work refused before the work succeeds. With 0, the \
        work is always refused.",
    kind: OptionKind::Number { least: 0, greatest: MAX_REFUSALS },
    default: 0,
};

/// The number of times that the local work of one process can still be refused, or `None` if there
/// is no limit. The cause of a refusal is outside the process, so a crash does not reset the
/// number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct RefusalsLeft(Option<u8>);

impl RefusalsLeft {
    /// Returns the number at the beginning of a run.
    pub(crate) fn new(setup: &Setup) -> Self {
        let place = setup.program.as_ref().and_then(|program| program.info().option(REFUSALS.id));
        Self(place.map(|place| setup.options.get(place)).filter(|limit| *limit > 0))
    }

    /// Returns the limit, if there is one.
    pub(crate) const fn get(self) -> Option<u8> {
        self.0
    }

    /// Returns the result of work that ends now, given the result that the votes and faults
    /// prescribe.
    pub(crate) const fn outcome(self, prescribed: WorkOutcome) -> WorkOutcome {
        match (self.0, prescribed) {
            (Some(0), WorkOutcome::Refused) => WorkOutcome::Done,
            _ => prescribed,
        }
    }

    /// Counts work that has ended.
    pub(crate) const fn observe(&mut self, outcome: WorkOutcome) {
        if let (Some(left), WorkOutcome::Refused) = (&mut self.0, outcome) {
            *left = left.saturating_sub(1);
        }
    }
}
