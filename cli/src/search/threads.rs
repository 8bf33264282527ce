//! Runs the searches of a full check on several threads. The job takes their results in the order of
//! its plan, so the number of threads changes only the time.
//!
//! Each search may use the whole memory limit, or its result would depend on the others. An allocator
//! also keeps the memory that a thread has freed for that thread. So once the threads hold a part of the
//! limit together, they abandon their searches, and the main thread runs the first of those alone.

use std::{
    collections::BTreeMap,
    num::NonZero,
    sync::{
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed},
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::Duration,
};

use coordinator_checker::Progress;
use coordinator_engine::explore::PlannedSearch;
use coordinator_explain::job::Job;

use crate::progress::SLICE;

/// Each thread holds a search in memory, and a few searches take most of the time.
const MAX_THREADS: usize = 4;
/// The threads may hold one part in this many of the memory limit together. With the default
/// limits, few searches need more.
const SHARED_PART: u64 = 6;
/// The stack of the main thread on Linux, on which a single search runs.
const STACK: usize = 8 << 20;
/// The longest time between two reports of progress.
const INTERVAL: Duration = Duration::from_millis(100);

/// Returns the number of threads that this machine can run at once, within the limit.
pub(crate) fn available() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS)
}

/// Runs planned searches until the job has taken them all, has changed its plan, or has run one that was
/// abandoned. `show` gets the number of states in the searches that the job has not taken yet.
///
/// Returns the most bytes that the threads held together.
pub(super) fn run(
    job: &mut Job,
    searches: &[PlannedSearch],
    threads: usize,
    mut show: impl FnMut(&Job, u64),
) -> u64 {
    let (next, is_wanted) = (AtomicUsize::new(0), AtomicBool::new(true));
    let states: Vec<_> = searches.iter().map(|_| AtomicU64::new(0)).collect();
    let bytes: Vec<_> = searches.iter().map(|_| AtomicU64::new(0)).collect();
    let peak = AtomicU64::new(0);
    let shared = job.query().limits().bytes / SHARED_PART;
    let (sender, results) = mpsc::channel();

    let may_continue = |place: usize, progress: Progress| {
        states[place].store(progress.states, Relaxed);
        bytes[place].store(progress.bytes, Relaxed);
        let held = bytes.iter().map(|it| it.load(Relaxed)).sum();
        peak.fetch_max(held, Relaxed);

        if held > shared {
            is_wanted.store(false, Relaxed);
        }
        is_wanted.load(Relaxed)
    };
    let work = |sender: mpsc::Sender<_>| {
        loop {
            let place = next.fetch_add(1, Relaxed);
            let finished = searches.get(place)?.run(|progress| may_continue(place, progress));
            bytes[place].store(0, Relaxed);
            sender.send((place, finished?)).ok()?;
        }
    };

    let mut taken = 0;
    thread::scope(|scope| {
        for _ in 0..threads {
            let sender = sender.clone();
            let thread = thread::Builder::new().stack_size(STACK);
            // If no thread can start, the main thread runs the searches.
            let _ = thread.spawn_scoped::<_, Option<()>>(scope, || work(sender));
        }
        drop(sender);

        let mut early = BTreeMap::new();
        while is_next(job, searches.get(taken)) {
            if let Some(finished) = early.remove(&taken) {
                job.adopt(finished);
                taken += 1;
                continue;
            }
            match results.recv_timeout(INTERVAL) {
                Ok((place, finished)) => _ = early.insert(place, finished),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            show(job, states[taken..].iter().map(|it| it.load(Relaxed)).sum());
        }
        is_wanted.store(false, Relaxed);
    });

    while is_next(job, searches.get(taken)) && !job.advance(SLICE) {
        show(job, 0);
    }
    peak.into_inner()
}

fn is_next(job: &Job, search: Option<&PlannedSearch>) -> bool {
    search.is_some() && job.planned_searches().first() == search
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Scenario;

    use super::*;

    /// Checks a scenario, and returns the job and the peak of its threads.
    fn checked(text: &str, limit: (&str, &str), threads: usize) -> (Job, u64) {
        let builder = Job::check(Scenario::from_text(text).unwrap());
        let mut job = builder.set(limit.0, limit.1).unwrap().start().unwrap();
        let mut peak = 0;
        while let searches = job.planned_searches()
            && !searches.is_empty()
        {
            peak = peak.max(run(&mut job, &searches, threads, |_, _| {}));
        }
        job.finish();
        (job, peak)
    }

    #[test]
    fn the_result_does_not_depend_on_the_number_of_threads() {
        for (text, limit) in [
            ("protocol: 2pc\nparticipants: 1", ("memory", "2048")),
            ("protocol: 3pc\nparticipants: 2", ("memory", "2048")),
            ("protocol: 2pc\nparticipants: 2", ("states", "2000")),
        ] {
            let [none, several] = [0, 4].map(|threads| checked(text, limit, threads).0.report());
            assert_eq!(several, none, "{text}");
        }
    }

    #[test]
    fn a_search_that_needs_the_whole_memory_limit_leaves_the_threads() {
        let [(alone, _), (helped, peak)] = [0, 2]
            .map(|threads| checked("protocol: 2pc\nparticipants: 12", ("memory", "16"), threads));
        assert_eq!(helped.report(), alone.report());
        assert!(helped.report().check.search.bytes > 12 << 20);
        assert!((1..12 << 20).contains(&peak), "{peak} bytes");
    }
}
