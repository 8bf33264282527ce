//! Computes a crash map one replay at a time.

use alloc::{borrow::Cow, vec::Vec};

use coordinator_engine::{fault::Fault, trace::Trace};

use super::{Crash, CrashMap, CrashMapError, MAX_WORK, Moment, anchored_run, moment, process_of};

/// The limit on the number of moments times the length of the run. Runs of up to 500 steps get
/// every moment.
const MAX_PLANNED_STEPS: u32 = 250_000;
/// The number of moments to try first.
const FIRST_MOMENTS: u32 = 8;

/// An unfinished [`CrashMap`], for a caller that has other work to do between replays.
#[derive(Debug)]
pub struct CrashMapper<'a> {
    trace: Cow<'a, Trace>,
    crash: Crash,
    names_harm: bool,
    /// The smallest stride that the length of the run allows.
    finest: u32,
    /// The stride of the map at the end of this round.
    stride: u32,
    /// The step to try next, and the distance between the steps of this round.
    next: u32,
    gap: u32,
    moments: Vec<Moment>,
    work: u64,
}

impl<'a> CrashMapper<'a> {
    /// Starts the map that [`CrashMap::of`] returns.
    ///
    /// # Errors
    /// If there is no such process.
    pub fn new(trace: &'a Trace, process: &str, restart: bool) -> Result<Self, CrashMapError> {
        let crash = Crash::new(process_of(trace, process)?, restart);
        let trace = anchored_run(trace).map_or(Cow::Borrowed(trace), Cow::Owned);

        // The command line and the JavaScript module print this map, and have the whole sentence
        // instead.
        Ok(Self { names_harm: false, ..Self::of_crash(trace, crash) })
    }

    pub(super) fn of_crash(trace: Cow<'a, Trace>, crash: Crash) -> Self {
        let finest = trace.len().saturating_mul(trace.len()).div_ceil(MAX_PLANNED_STEPS).max(1);
        let stride = finest * (trace.len() / finest / FIRST_MOMENTS).max(1).next_power_of_two();

        let moments = Vec::new();
        Self {
            trace,
            crash,
            names_harm: true,
            finest,
            stride,
            next: 1,
            gap: stride,
            moments,
            work: 0,
        }
    }

    /// Replays one more moment and returns its work, of which an optimised build does ten to twenty
    /// million units in a second. Returns `None` if no moment is left.
    ///
    /// # Errors
    /// If the run cannot take another fault.
    pub fn advance(&mut self) -> Result<Option<u64>, CrashMapError> {
        // Each round halves the stride, so a map that reaches the limit is coarse rather than
        // incomplete.
        while self.next > self.trace.len() {
            if self.stride <= self.finest || self.work > MAX_WORK / 2 {
                return Ok(None);
            }
            self.gap = self.stride;
            self.stride /= 2;
            self.next = 1 + self.stride;
        }

        let before = self.work;
        let step = self.next;
        self.next += self.gap;
        self.moments.extend(moment(&self.trace, &self.crash, step, &mut self.work)?);
        Ok(Some(self.work - before))
    }

    /// Replays the remaining moments, and returns the map.
    ///
    /// # Errors
    /// As for [`Self::advance`].
    pub fn finish(mut self) -> Result<CrashMap, CrashMapError> {
        while self.advance()?.is_some() {}

        let mut moments = self.moments;
        moments.sort_unstable_by_key(|moment| moment.step);
        if !self.names_harm {
            for moment in &mut moments {
                moment.harm = None;
            }
        }

        Ok(CrashMap {
            process: self.trace.setup.name(self.crash.process).into(),
            restart: matches!(self.crash.sequel[..], [.., (0, Fault::Recover(_))]),
            stride: self.stride,
            moments,
        })
    }
}
