//! Runs the searches of a full check on several threads. The job takes their results in the order of
//! its plan, so the number of threads changes only the time.
//!
//! Each search may use the whole memory limit, or its result would depend on the others. So once they
//! hold a part of that limit together, all but the first are abandoned, and start again later.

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

/// Each thread holds a search in memory, and a few searches take most of the time.
const MAX_THREADS: usize = 4;
/// The searches may hold one part in this many of the memory limit together. The margin is for
/// memory that an abandoned search frees, but that the allocator keeps for its thread.
const SHARED_PART: u64 = 8;
/// The stack of the main thread on Linux, on which a single search runs.
const STACK: usize = 8 << 20;
/// The longest time between two reports of progress.
const INTERVAL: Duration = Duration::from_millis(100);

/// Returns the number of threads that this machine can run at once, within the limit.
pub(crate) fn available() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS)
}

/// Runs planned searches until the job has taken them all, has changed its plan, or needs one that was
/// abandoned. `show` gets the number of states in the searches that the job has not taken yet.
///
/// Returns the most bytes that the searches held together, or `None` if the job has taken none.
pub(super) fn run(
    job: &mut Job,
    searches: &[PlannedSearch],
    threads: usize,
    mut show: impl FnMut(&Job, u64),
) -> Option<u64> {
    let (next, is_wanted) = (AtomicUsize::new(0), AtomicBool::new(true));
    let states: Vec<_> = searches.iter().map(|_| AtomicU64::new(0)).collect();
    let bytes: Vec<_> = searches.iter().map(|_| AtomicU64::new(0)).collect();
    let (first, peak) = (AtomicUsize::new(0), AtomicU64::new(0));
    let shared = job.query().limits().bytes / SHARED_PART;
    let (sender, results) = mpsc::channel();

    let may_continue = |place: usize, progress: Progress| {
        states[place].store(progress.states, Relaxed);
        bytes[place].store(progress.bytes, Relaxed);
        let held = bytes.iter().map(|it| it.load(Relaxed)).sum();
        peak.fetch_max(held, Relaxed);

        if held > shared && place != first.load(Relaxed) {
            next.store(searches.len(), Relaxed);
            return false;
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

    thread::scope(|scope| {
        for _ in 0..threads {
            let sender = sender.clone();
            let thread = thread::Builder::new().stack_size(STACK);
            // If no thread can start, the job runs its searches itself.
            let _ = thread.spawn_scoped::<_, Option<()>>(scope, || work(sender));
        }
        drop(sender);

        let (mut early, mut taken) = (BTreeMap::new(), 0);
        while taken < searches.len() && job.planned_searches().first() == searches.get(taken) {
            if let Some(finished) = early.remove(&taken) {
                job.adopt(finished);
                taken += 1;
                first.store(taken, Relaxed);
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
    (first.into_inner() > 0).then(|| peak.into_inner())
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
            && let Some(held) = run(&mut job, &searches, threads, |_, _| {})
        {
            peak = peak.max(held);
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
    fn the_threads_share_the_memory_limit() {
        let [(alone, _), (helped, peak)] = [0, 4]
            .map(|threads| checked("protocol: 2pc\nparticipants: 12", ("memory", "16"), threads));
        assert_eq!(helped.report(), alone.report());
        assert!((8 << 20..20 << 20).contains(&peak), "{peak} bytes");
    }
}
