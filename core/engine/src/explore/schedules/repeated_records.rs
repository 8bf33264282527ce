//! Keeps the logs of a search finite, although a program may write the same record on every retry.
//!
//! Only the latest copy of a record is stored if no restart can read the others. That holds for a
//! Lab source, which can read only the last record and the latest of each type; for a program that
//! gets compacted logs; and once no recovery is left.
//!
//! A program that gets full logs can count the copies, so up to [`MAX_RECORD_COPIES`] are stored. A
//! restart from a log with that many is compared with restarts from longer logs. If they differ,
//! the search is inconclusive. If they agree, a pass states the cap among its bounds, but there is
//! no proof for any number of faults.

use alloc::vec::Vec;
use core::iter::repeat_n;

use coordinator_protocols::protocol::{
    Context, Hooks, Outbox, ProcessSet, RecordInfo, Setup, recover,
};

use super::{FIRST, Row, Schedules, node};
use crate::{
    fault::Budget,
    program::{
        Program, SetupExt,
        wire::{LogMode, MAX_RECORD_COPIES, PROBED_COPIES, Repeat},
    },
    world::{OLDEST_COPIES, StableLog},
};

/// The copies of a record that a search stores.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RepeatRule {
    /// Every copy, because the protocol is not a program or an older log may be restored.
    All,
    /// The latest copy, because nothing can read the others.
    Latest,
    /// The latest copy, because the program does not receive the others when it restarts.
    Compacted,
    /// At most [`MAX_RECORD_COPIES`].
    Capped,
}

impl RepeatRule {
    pub(super) fn new(setup: &Setup, budget: &Budget) -> Self {
        let Some(program) = setup.program() else { return Self::All };
        if budget.log_restores > 0 {
            return Self::All;
        }
        let may_restart = budget.halts() && budget.with_counts().recoveries > 0;
        if !may_restart {
            return Self::Latest;
        }
        match program.external().map(|external| external.declarations.log) {
            None => Self::Latest,
            Some(LogMode::Compacted | LogMode::IgnoresRepeats) => Self::Compacted,
            Some(LogMode::Full) => Self::Capped,
        }
    }

    /// Removes the copies that are not stored.
    pub(super) fn apply<R: RecordInfo + PartialEq>(self, setup: &Setup, log: &mut StableLog<R>) {
        match self {
            Self::All => {}
            Self::Capped => log.cap_repeats(MAX_RECORD_COPIES),
            Self::Latest | Self::Compacted => {
                let removed = log.remove_repeats();
                if self == Self::Compacted
                    && let Some(record) = removed
                    && let Some(external) = setup.program().and_then(Program::external)
                {
                    external.observe_omitted(&record.name());
                }
            }
        }
    }
}

/// The log of a crashed process that may lack copies of a record.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::explore) struct CappedLog {
    /// The type of the record.
    record: u8,
    /// Whether more copies would change the restart.
    is_counted: bool,
}

impl CappedLog {
    /// Compares the restart from a log with those from longer logs. Returns `None` if no record has
    /// reached the cap.
    pub(super) fn probe<P: Hooks>(cx: Context<'_, P>, log: &[P::Record]) -> Option<Self> {
        let external = cx.setup.program()?.external()?;
        let restart = |log: &[P::Record]| {
            let mut effects = Outbox::default();
            (recover(cx, log, &mut effects), effects)
        };

        let mut capped = None;
        for (first, record) in log.iter().enumerate() {
            let copies: Vec<usize> = (0..log.len()).filter(|it| log[*it] == *record).collect();
            if copies[0] != first || copies.len() < MAX_RECORD_COPIES {
                continue;
            }

            // Any missing copies were between these two positions.
            let (earliest, latest) = (copies[OLDEST_COPIES - 1] + 1, copies[OLDEST_COPIES]);
            let probes = PROBED_COPIES.map(|count| (latest, count - MAX_RECORD_COPIES));
            let stored = restart(log);
            let is_counted = [(earliest, 1)].into_iter().chain(probes).any(|(place, missing)| {
                let mut longer = log.to_vec();
                longer.splice(place..place, repeat_n(record.clone(), missing));
                restart(&longer) != stored
            });

            let record = external.record_type(&record.name())?;
            external.observe(Repeat::Capped, record);
            capped = Some(Self { record, is_counted });
            if is_counted {
                break;
            }
        }

        capped
    }

    /// Records that a search has restarted a process from this log.
    pub(super) fn observe_restart(self, setup: &Setup) {
        if let Some(external) = setup.program().and_then(Program::external) {
            external.observe(
                if self.is_counted { Repeat::Counted } else { Repeat::Probed },
                self.record,
            );
        }
    }
}

impl Schedules {
    /// Removes the repeated records of some processes if no recovery is left. Tables already merge
    /// such states.
    pub(super) fn forget_repeats(&mut self, state: &mut Row, processes: ProcessSet) {
        if self.forgets_repeats && self.rest(state).left.recoveries == 0 {
            for id in processes {
                state[FIRST + id.index()] = self.transitions.without_repeats(node(state, id));
            }
        }
    }
}
