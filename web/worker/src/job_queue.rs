//! Answers short requests immediately and runs searches in time slices.

mod check;
mod minimise;
mod programs;

use std::{collections::VecDeque, mem::take, ops::Range};

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{
        Budget, Scope, SearchSettings,
        fault_matrix::{CellSearch, FaultClass, ROWS, Row},
        shrink,
    },
    scenario::{Link, Scenario},
};
use coordinator_explain::{
    batch::{Batch, FaultRates, MachineFaults, Statistics},
    report::{CellReport, ShrinkReport, goal_in_words},
};

#[cfg(feature = "saga")]
use crate::saga::SagaCheck;
use crate::{
    crash_map, files,
    messages::{CONVENTION, Figures, Reply, Request, SmallerCase, Ticket, WorkerKind},
    safeguard,
};
use check::Checking;
use programs::{Judging, Weighing};

/// The number of states to search between clock checks.
const SLICE: u32 = 4_096;
/// The length of a time slice, in milliseconds. Stop requests are handled between slices.
const TURN_MS: f64 = 16.0;
/// The interval between progress replies, in milliseconds.
pub(crate) const PROGRESS_MS: f64 = 250.0;

/// The reply to send now, if any, and the ticket of its request.
pub(crate) type Response = Option<(Ticket, Reply)>;

/// A queue that processes requests sequentially.
#[derive(Default)]
pub struct JobQueue {
    jobs: VecDeque<Job>,
    /// The last finished cell of the fault matrix, whose safety proof also covers the other cells
    /// of its row.
    last_cell: Option<CellWork>,
}

/// A search.
struct Job {
    ticket: Ticket,
    work: Box<dyn Work>,
    /// The times of the job's start and of its last progress reply, in milliseconds.
    begun: f64,
    told: f64,
    figures: Figures,
}

/// One kind of job. A `match` on the kinds would link the code of all of them into every worker.
pub(crate) trait Work: 'static {
    /// Searches one slice or simulates one run. Returns a reply if the job has finished or has a
    /// partial result. `age` returns the milliseconds since the job began.
    fn advance(&mut self, figures: &mut Figures, age: &dyn Fn() -> f64) -> Option<Reply>;

    /// Returns the results to send in place of the next progress reply, if any.
    fn news(&mut self) -> Option<Reply> {
        None
    }

    /// Returns the final reply of a job that was stopped.
    fn stopped(&self, _: Figures) -> Reply {
        Reply::Failed("the search was stopped".into())
    }

    /// Leaves what later jobs can reuse in the queue.
    fn finish(self: Box<Self>, _: &mut JobQueue) {}
}

/// The runs left to simulate, and the results not yet reported.
struct BatchWork {
    batch: Batch,
    seeds: Range<u32>,
    statistics: Statistics,
}

struct CellWork {
    row: &'static Row,
    class: FaultClass,
    /// The memory limit per search, in MiB.
    memory: u32,
    search: CellSearch,
}

impl JobQueue {
    /// Returns whether the queue has no work.
    pub fn is_idle(&self) -> bool {
        self.jobs.is_empty()
    }

    /// Accepts a request at time `now`, in milliseconds. Short requests are answered immediately.
    pub fn hear(&mut self, ticket: Ticket, request: Request, now: f64) -> Option<(Ticket, Reply)> {
        match request.worker_kind() {
            WorkerKind::File => files::hear(ticket, request, || now, drop),
            #[cfg(feature = "saga")]
            WorkerKind::Saga => self.hear_saga(ticket, request, now),
            _ => self.hear_search(ticket, request, now),
        }
    }

    /// Accepts a request to check a saga, or to stop.
    ///
    /// Only this method may start the check of a saga, and the queue holds its jobs as trait
    /// objects. Otherwise the other workers would have to download the saga importers too.
    #[cfg(feature = "saga")]
    pub(crate) fn hear_saga(&mut self, ticket: Ticket, request: Request, now: f64) -> Response {
        match request {
            Request::Stop { ticket } => self.stop(ticket),
            Request::Saga { input, settings } => match SagaCheck::new(input, settings) {
                Ok(check) => self.push(ticket, Ok(check), now),
                Err(error) => Some((ticket, error.reply(true))),
            },
            _ => Some((ticket, Reply::Failed("this worker checks only sagas".into()))),
        }
    }

    /// Accepts a request of the [search worker](WorkerKind::Search).
    pub(crate) fn hear_search(&mut self, ticket: Ticket, request: Request, now: f64) -> Response {
        let answer =
            |result: Result<Reply, String>| Some((ticket, result.unwrap_or_else(Reply::Failed)));

        match request {
            Request::Stop { ticket } => self.stop(ticket),
            Request::Goal { link, settings } => answer(goal(&link, settings)),
            Request::SmallerCase { link, settings } => answer(smaller_case(&link, settings)),
            Request::CrashMap { link, process, restart } => {
                answer(crash_map::answer(&link, &process, restart))
            }
            Request::MovedCrashMap { link } => answer(crash_map::answer_moved(&link)),
            Request::Safeguard { link } => answer(safeguard::answer(&link)),
            Request::Shrink { link } => answer(shrunk(&link)),
            Request::Check { link, settings } => {
                self.push(ticket, Checking::new(&link, settings), now)
            }
            Request::Cell { variant, class, memory } => {
                self.push(ticket, cell(&variant, &class, memory, self.last_cell.as_ref()), now)
            }
            Request::Judge { text, checks, mistakes } => {
                self.push(ticket, Judging::new(&text, &checks, mistakes), now)
            }
            Request::Writes { link, settings } => {
                self.push(ticket, Weighing::new(&link, settings), now)
            }
            Request::Batch { link, rates, machine_faults, seeds } => {
                self.push(ticket, batch(&link, rates, machine_faults, seeds.0..seeds.1), now)
            }
            _ => answer(Err("this worker only searches and simulates runs".into())),
        }
    }

    fn push(&mut self, ticket: Ticket, work: Result<impl Work, String>, now: f64) -> Response {
        let work = match work {
            Ok(work) => Box::new(work),
            Err(why) => return Some((ticket, Reply::Failed(why))),
        };
        let figures = Figures::default();
        self.jobs.push_back(Job { ticket, work, begun: now, told: now, figures });
        None
    }

    /// Works for one time slice. `now` returns the time in milliseconds.
    pub fn work(&mut self, now: impl Fn() -> f64) -> Option<(Ticket, Reply)> {
        let job = self.jobs.front_mut()?;
        let until = now() + TURN_MS;

        loop {
            let done = job.work.advance(&mut job.figures, &|| now() - job.begun);
            if done.is_none() && now() < until {
                continue;
            }

            let time = now();
            let reply = match done {
                Some(reply) => reply,
                None if time - job.told < PROGRESS_MS => return None,
                None => job.work.news().unwrap_or(Reply::Progress(job.figures)),
            };

            job.told = time;
            let ticket = job.ticket;
            if reply.is_last()
                && let Some(job) = self.jobs.pop_front()
            {
                job.work.finish(self);
            }
            return Some((ticket, reply));
        }
    }

    fn stop(&mut self, ticket: Ticket) -> Response {
        let place = self.jobs.iter().position(|job| job.ticket == ticket)?;
        let job = self.jobs.remove(place)?;
        Some((ticket, job.work.stopped(job.figures)))
    }
}

impl Work for CellWork {
    fn advance(&mut self, figures: &mut Figures, age: &dyn Fn() -> f64) -> Option<Reply> {
        let before = self.search.cell().states;
        match self.search.advance(SLICE) {
            Err(unanswerable) => return Some(Reply::Failed(unanswerable.to_string())),
            Ok(Some(progress)) => {
                *figures = Figures::new(&progress, before, age());
                if !self.search.cell().done {
                    return None;
                }
            }
            Ok(None) => {}
        }
        Some(Reply::Cell(CellReport::new(self.row, self.class, self.search.cell())))
    }

    fn finish(self: Box<Self>, queue: &mut JobQueue) {
        queue.last_cell = Some(*self);
    }
}

impl Work for BatchWork {
    fn advance(&mut self, _: &mut Figures, _: &dyn Fn() -> f64) -> Option<Reply> {
        if let Some(seed) = self.seeds.next() {
            self.statistics.merge(self.batch.statistics(seed..seed + 1));
        }
        let ended = self.seeds.is_empty();
        ended.then(|| Reply::Tallied { statistics: take(&mut self.statistics), ended })
    }

    fn news(&mut self) -> Option<Reply> {
        Some(Reply::Tallied { statistics: take(&mut self.statistics), ended: false })
    }

    fn stopped(&self, _: Figures) -> Reply {
        Reply::Tallied { statistics: self.statistics.clone(), ended: true }
    }
}

/// Returns the scenario in a link, or the error message for the page.
pub(crate) fn parse_scenario(link: &str) -> Result<Scenario, String> {
    Link::parse(link).map(|link| link.scenario).map_err(|error| error.to_string())
}

fn limits(memory: u32) -> Limits {
    Limits { bytes: u64::from(memory) << 20, ..Limits::default() }
}

fn batch(
    link: &str,
    rates: FaultRates,
    machine_faults: MachineFaults,
    seeds: Range<u32>,
) -> Result<BatchWork, String> {
    let batch = Batch::new(&parse_scenario(link)?, rates, CONVENTION)
        .and_then(|batch| batch.with_machine_faults(machine_faults));
    let batch = batch.map_err(|error| error.to_string())?;
    Ok(BatchWork { batch, seeds, statistics: Statistics::default() })
}

fn goal(link: &str, settings: SearchSettings) -> Result<Reply, String> {
    let query = settings.of(parse_scenario(link)?);
    goal_in_words(&query).map(Reply::Goal).map_err(|error| error.to_string())
}

fn smaller_case(link: &str, settings: SearchSettings) -> Result<Reply, String> {
    // The full check tries every vote, and its proof needs crashes between any two effects.
    let settings = match settings.scope {
        Scope::Full => {
            let budget = Budget { all_votes: true, ..Budget::NONE };
            SearchSettings { budget, ..settings }
        }
        Scope::Single => settings,
    };
    let case = settings.of(parse_scenario(link)?).smaller_case();
    Ok(Reply::SmallerCase(case.map(|case| SmallerCase {
        link: Link::new(case.scenario).code(),
        grain: case.grain,
        changes: case.changes,
    })))
}

fn cell(
    variant: &str,
    class: &str,
    memory: u32,
    last: Option<&CellWork>,
) -> Result<CellWork, String> {
    let row = ROWS.iter().find(|row| row.variant == variant);
    let found = FaultClass::ALL.into_iter().find(|known| known.id() == class);
    let (Some(row), Some(class)) = (row, found) else {
        return Err(format!("the fault matrix has no cell for {variant} under {class}"));
    };

    let search = match last.filter(|it| it.row.variant == variant && it.memory == memory) {
        Some(last) => last.search.in_same_row(class),
        None => CellSearch::new(row, class, limits(memory)),
    };
    let search = search.map_err(|error| error.to_string())?;
    Ok(CellWork { row, class, memory, search })
}

fn shrunk(link: &str) -> Result<Reply, String> {
    let scenario = parse_scenario(link)?;
    Ok(Reply::Shrunk(ShrinkReport::new(&scenario, &shrink(&scenario))))
}

#[cfg(test)]
mod tests;
