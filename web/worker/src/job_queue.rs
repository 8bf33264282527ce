//! Answers short requests immediately and runs searches in time slices.

mod check;
mod planned;
mod programs;
mod work;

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
    batch::{Batch, Statistics},
    report::{CellReport, ShrinkReport, goal_in_words},
};

use crate::{
    crash_map, files,
    messages::{
        AnyReply, AnyRequest, CONVENTION, Figures, Reply, Request, SmallerCase, Ticket,
        request::{self, SearchRequest},
    },
    safeguard,
};
#[cfg(feature = "saga")]
use crate::{
    messages::{Json, request::SagaRequest},
    saga::SagaCheck,
};
use check::Checking;
use planned::{Plan, PlannedWork};
use programs::{Judging, Weighing};
use work::AnyWork;
pub(crate) use work::Work;

/// The number of states to search between clock checks.
const SLICE: u32 = 4_096;
/// The length of a time slice, in milliseconds. Stop requests are handled between slices.
const TURN_MS: f64 = 16.0;
/// The interval between progress replies, in milliseconds.
pub(crate) const PROGRESS_MS: f64 = 250.0;

/// The reply to send now, if any, and the ticket of its request.
pub(crate) type Response = Option<(Ticket, AnyReply)>;

/// A queue that processes requests sequentially.
#[derive(Default)]
pub struct JobQueue {
    jobs: VecDeque<Job>,
    /// The last finished cell of the fault matrix, whose safety proof also covers the other cells
    /// of its row.
    last_cell: Option<CellWork>,
    /// The plan of the last planned search, because the next one usually belongs to it too.
    last_plan: Option<Plan>,
}

/// A search.
struct Job {
    ticket: Ticket,
    work: Box<dyn AnyWork>,
    /// The times of the job's start and of its last progress reply, in milliseconds.
    begun: f64,
    told: f64,
    figures: Figures,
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

    /// Returns all replies to a request, with a clock that stands still.
    pub fn replies<R: Request>(request: R) -> Vec<Reply<R>> {
        let mut queue = Self::default();
        let mut replies = Vec::from_iter(queue.hear(1, request.into(), 0.0));
        while !queue.is_idle() {
            replies.extend(queue.work(|| 0.0));
        }
        replies.into_iter().map(|(_, reply)| reply.decode()).collect()
    }

    /// Accepts a request at time `now`, in milliseconds. Short requests are answered immediately.
    pub fn hear(&mut self, ticket: Ticket, request: AnyRequest, now: f64) -> Response {
        match request {
            AnyRequest::Stop(ticket) => self.stop(ticket),
            AnyRequest::Search(request) => self.hear_search(ticket, request, now),
            AnyRequest::File(request) => Some((ticket, files::answer(request, || now, drop))),
            #[cfg(feature = "saga")]
            AnyRequest::Saga(request) => self.hear_saga(ticket, request, now),
        }
    }

    /// Stops a search, or refuses the request of another worker.
    pub(crate) fn hear_other(&mut self, ticket: Ticket, request: &AnyRequest) -> Response {
        match request {
            AnyRequest::Stop(search) => self.stop(*search),
            _ => Some((ticket, AnyReply::Failed("the request is for another worker".into()))),
        }
    }

    /// Accepts a request to check a saga.
    ///
    /// Only this method may start the check of a saga, and the queue holds its jobs as trait
    /// objects. Otherwise the other workers would have to download the saga importers too.
    #[cfg(feature = "saga")]
    pub(crate) fn hear_saga(&mut self, ticket: Ticket, request: SagaRequest, now: f64) -> Response {
        let SagaRequest::Saga(request::Saga { input, settings }) = request;
        match SagaCheck::new(input, settings) {
            Ok(check) => self.push(ticket, Ok(check), now),
            Err(error) => Some((ticket, Reply::<request::Saga>::Done(Json(*error)).encode())),
        }
    }

    /// Accepts a request of the search worker.
    pub(crate) fn hear_search(
        &mut self,
        ticket: Ticket,
        request: SearchRequest,
        now: f64,
    ) -> Response {
        let reply = match request {
            SearchRequest::Goal(it) => at_once(it, goal),
            SearchRequest::SmallerCase(it) => at_once(it, smaller_case),
            SearchRequest::CrashMap(it) => at_once(it, crash_map::answer),
            SearchRequest::Safeguard(it) => at_once(it, safeguard::answer),
            SearchRequest::Shrink(it) => at_once(it, shrunk),
            SearchRequest::Check(it) => return self.push(ticket, Checking::new(it), now),
            SearchRequest::Resume(it) => return self.push(ticket, Checking::resumed(it), now),
            SearchRequest::Planned(it) => {
                let work = PlannedWork::new(it, &mut self.last_plan);
                return self.push(ticket, work, now);
            }
            SearchRequest::Judge(it) => return self.push(ticket, Judging::new(it), now),
            SearchRequest::Writes(it) => return self.push(ticket, Weighing::new(it), now),
            SearchRequest::Batch(it) => return self.push(ticket, batch(&it), now),
            SearchRequest::Cell(it) => {
                return self.push(ticket, cell(it, self.last_cell.as_ref()), now);
            }
        };
        Some((ticket, reply))
    }

    fn push(&mut self, ticket: Ticket, work: Result<impl Work, String>, now: f64) -> Response {
        let work = match work {
            Ok(work) => Box::new(work),
            Err(why) => return Some((ticket, AnyReply::Failed(why))),
        };
        let figures = Figures::default();
        self.jobs.push_back(Job { ticket, work, begun: now, told: now, figures });
        None
    }

    /// Works for one time slice. `now` returns the time in milliseconds.
    pub fn work(&mut self, now: impl Fn() -> f64) -> Response {
        let job = self.jobs.front_mut()?;
        let until = now() + TURN_MS;

        loop {
            let done = job.work.advance(&mut job.figures, &|| whole_ms(now() - job.begun));
            if done.is_none() && now() < until {
                continue;
            }

            let time = now();
            let reply = match done {
                Some(reply) => reply,
                None if time - job.told < PROGRESS_MS => return None,
                None => job.work.news().unwrap_or(AnyReply::Progress(job.figures)),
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

    /// Stops a search, and returns its result so far.
    pub(crate) fn stop(&mut self, ticket: Ticket) -> Response {
        let place = self.jobs.iter().position(|job| job.ticket == ticket)?;
        let job = self.jobs.remove(place)?;
        Some((ticket, job.work.stopped(job.figures)))
    }
}

impl Work for CellWork {
    type Request = request::Cell;

    fn advance(
        &mut self,
        figures: &mut Figures,
        age: &dyn Fn() -> u64,
    ) -> Option<Reply<request::Cell>> {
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
        Some(Reply::Done(CellReport::new(self.row, self.class, self.search.cell())))
    }

    fn finish(self: Box<Self>, queue: &mut JobQueue) {
        queue.last_cell = Some(*self);
    }
}

impl Work for BatchWork {
    type Request = request::Batch;

    fn advance(&mut self, _: &mut Figures, _: &dyn Fn() -> u64) -> Option<Reply<request::Batch>> {
        if let Some(seed) = self.seeds.next() {
            self.statistics.merge(self.batch.statistics(seed..seed + 1));
        }
        self.seeds.is_empty().then(|| Reply::Done(take(&mut self.statistics)))
    }

    fn news(&mut self) -> Option<Reply<request::Batch>> {
        Some(Reply::Partial(take(&mut self.statistics)))
    }

    fn stopped(&self, _: Figures) -> Reply<request::Batch> {
        Reply::Done(self.statistics.clone())
    }
}

/// Returns the reply to a request that needs no slices.
pub(crate) fn at_once<R: Request>(
    request: R,
    answer: impl FnOnce(R) -> Result<R::Output, String>,
) -> AnyReply {
    Reply::<R>::from(answer(request)).encode()
}

/// Returns the scenario in a link, addressed to the page, or the error message for the page.
pub(crate) fn parse_scenario(link: &str) -> Result<Scenario, String> {
    Link::parse(link).map(|link| link.scenario.for_page()).map_err(|error| error.to_string())
}

/// Rounds a duration in milliseconds down.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast saturates")]
pub const fn whole_ms(duration: f64) -> u64 {
    duration as u64
}

fn limits(memory: u32) -> Limits {
    Limits { bytes: u64::from(memory) << 20, ..Limits::default() }
}

fn batch(request: &request::Batch) -> Result<BatchWork, String> {
    let request::Batch { ref link, rates, machine_faults, seeds: (first, end) } = *request;
    let batch = Batch::new(&parse_scenario(link)?, rates, CONVENTION)
        .and_then(|batch| batch.with_machine_faults(machine_faults));
    let batch = batch.map_err(|error| error.to_string())?;
    Ok(BatchWork { batch, seeds: first..end, statistics: Statistics::default() })
}

fn goal(request::Goal { link, settings }: request::Goal) -> Result<String, String> {
    goal_in_words(&settings.of(parse_scenario(&link)?)).map_err(|error| error.to_string())
}

fn smaller_case(request: request::SmallerCase) -> Result<Option<SmallerCase>, String> {
    let request::SmallerCase { link, settings } = request;
    // The full check tries every vote, and its proof needs crashes between any two effects.
    let settings = match settings.scope {
        Scope::Full => {
            let budget = Budget { all_votes: true, ..Budget::NONE };
            SearchSettings { budget, ..settings }
        }
        Scope::Single => settings,
    };
    let case = settings.of(parse_scenario(&link)?).smaller_case();
    Ok(case.map(|case| SmallerCase {
        link: Link::new(case.scenario).code(),
        grain: case.grain,
        changes: case.changes,
    }))
}

fn cell(request: request::Cell, last: Option<&CellWork>) -> Result<CellWork, String> {
    let request::Cell { variant, class, memory } = request;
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

fn shrunk(request::Shrink { link }: request::Shrink) -> Result<ShrinkReport, String> {
    let scenario = parse_scenario(&link)?;
    Ok(ShrinkReport::new(&scenario, &shrink(&scenario)))
}

#[cfg(test)]
mod tests;
