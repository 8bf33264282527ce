//! Runs the searches of a full check on several threads. The job takes their results in the order of
//! its plan, so the number of threads changes only the time.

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

use coordinator_engine::explore::PlannedSearch;
use coordinator_explain::job::Job;

/// Each thread holds a search in memory, and a few searches take most of the time.
const MAX_THREADS: usize = 4;
/// The stack of the main thread on Linux, on which a single search runs.
const STACK: usize = 8 << 20;
/// The longest time between two reports of progress.
const INTERVAL: Duration = Duration::from_millis(100);

/// Returns the number of threads that this machine can run at once, within the limit.
pub(crate) fn available() -> usize {
    thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS)
}

/// Runs planned searches until the job has taken them all, or has changed its plan. `show` gets
/// the number of states in the searches that the job has not taken yet.
pub(super) fn run(
    job: &mut Job,
    searches: &[PlannedSearch],
    threads: usize,
    mut show: impl FnMut(&Job, u64),
) {
    let (next, is_wanted) = (AtomicUsize::new(0), AtomicBool::new(true));
    let states: Vec<_> = searches.iter().map(|_| AtomicU64::new(0)).collect();
    let (sender, results) = mpsc::channel();

    let work = |sender: mpsc::Sender<_>| {
        loop {
            let place = next.fetch_add(1, Relaxed);
            let finished = searches.get(place)?.run(|progress| {
                states[place].store(progress.states, Relaxed);
                is_wanted.load(Relaxed)
            })?;
            sender.send((place, finished)).ok()?;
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
}
