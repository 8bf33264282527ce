//! Refusals that do not last. A step that was refused for lack of stock may succeed when it is
//! performed again, and so may a `prepare` that met a conflict. A process that forgets its refusal
//! can then contradict it.

use super::{OptionInfo, OptionKind, Setup, UserProgram, Work, WorkOutcome};

/// The largest value of [`REFUSALS`].
pub const MAX_REFUSALS: u8 = 8;

/// The option of a program that limits how often its local work is refused.
pub const REFUSALS: OptionInfo = OptionInfo {
    id: "refusals",
    name: "Refusals before success",
    about: "How many times a process that votes NO has its local work refused before the work succeeds. With 0, the \
        work is always refused.",
    kind: OptionKind::Number { least: 0, greatest: MAX_REFUSALS },
    default: 0,
};

/// The number of times that a retriable step is refused, unless [`REFUSALS`] is set.
const RETRIABLE_REFUSALS: u8 = 2;

/// The number of times that the local work of one process can still be refused. The cause of a
/// refusal is outside the process, so a crash does not reset the number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RefusalsLeft {
    count: u8,
    limited: LimitedWork,
}

/// The work whose refusals end. All other work is refused forever.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LimitedWork {
    All,
    /// The retriable steps. Bit `n` stands for step `n`.
    Steps(u64),
}

impl RefusalsLeft {
    /// Returns the number at the beginning of a run.
    pub fn new(setup: &Setup) -> Self {
        let program = setup.program.as_deref();
        let place = program.and_then(|program| program.info().option(REFUSALS.id));
        match place.map_or(0, |place| setup.options.get(place)) {
            0 => Self {
                count: RETRIABLE_REFUSALS,
                limited: LimitedWork::Steps(program.map_or(0, UserProgram::retriable_steps)),
            },
            count => Self { count, limited: LimitedWork::All },
        }
    }

    /// Returns the number of refusals that are left.
    pub const fn count(self) -> u8 {
        self.count
    }

    /// Returns the limit that applies to all work, if there is one.
    pub const fn get(self) -> Option<u8> {
        if matches!(self.limited, LimitedWork::All) { Some(self.count) } else { None }
    }

    /// Returns whether the refusals of some work end.
    pub fn limits(self, work: Work) -> bool {
        match (self.limited, work) {
            (LimitedWork::All, _) => true,
            (LimitedWork::Steps(steps), Work::Step(step)) => {
                steps.unbounded_shr(step.into()) & 1 == 1
            }
            (LimitedWork::Steps(_), Work::Prepare | Work::Compensate(_)) => false,
        }
    }

    /// Returns whether the refusals of any work end.
    pub fn limits_any(self) -> bool {
        self.limited != LimitedWork::Steps(0)
    }

    /// Returns the result of work that ends now, given the result that the votes and faults
    /// prescribe.
    pub fn outcome(self, work: Work, prescribed: WorkOutcome) -> WorkOutcome {
        match (self.count, prescribed) {
            (0, WorkOutcome::Refused) if self.limits(work) => WorkOutcome::Done,
            _ => prescribed,
        }
    }

    /// Counts work that has ended.
    pub fn observe(&mut self, work: Work, outcome: WorkOutcome) {
        if outcome == WorkOutcome::Refused && self.limits(work) {
            self.count = self.count.saturating_sub(1);
        }
    }
}
