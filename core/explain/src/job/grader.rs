//! Tests a protocol against a list of requirements, in order, until one is not met.

use alloc::{boxed::Box, collections::VecDeque, vec, vec::Vec};

use coordinator_engine::{
    analysis::verdict::Monitor,
    explore::{
        Directed, Query, QueryError, QueryResult, RandomRuns,
        writes::{Unjudged, WriteSearch},
    },
    program::Reached,
    scenario::Scenario,
    simulate::simulate,
};
use coordinator_protocols::protocol::{ProtocolFamily, Role};

use super::{Grade, Job, JobBuilder, Mark, caveats::second_hand_record};

/// A condition that a protocol must meet in one or more cases, usually one for each number of
/// participants.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Requirement(Vec<Case>);

#[derive(Clone, Debug)]
enum Case {
    Search { job: JobBuilder, must_find: bool },
    Random { job: JobBuilder, runs: u32, must_find: bool },
    Directed { query: Query, must_find: bool },
    Costs { scenario: Scenario, max_messages: Option<u32>, max_forced_writes: Option<u32> },
    Writes(Vec<Query>),
}

impl Requirement {
    /// Requires that some run reaches the goal of `job` if `must_find` is set, and otherwise that
    /// none does.
    pub fn search(mut self, job: impl Into<JobBuilder>, must_find: bool) -> Self {
        let mut job = job.into().goal_only();
        job.keeps_order = true;
        self.0.push(Case::Search { job, must_find });
        self
    }

    /// Like [`Self::search`], but tries only this number of seeded random schedules. A pass is
    /// therefore not a proof.
    pub fn random_runs(mut self, job: impl Into<JobBuilder>, runs: u32, must_find: bool) -> Self {
        self.0.push(Case::Random { job: job.into(), runs, must_find });
        self
    }

    /// Like [`Self::search`], but plays only the query's scenario, with its interventions and the
    /// query's votes. If they never all take effect, the grade of a pass [says so](Grade::why).
    pub fn directed(mut self, query: Query, must_find: bool) -> Self {
        self.0.push(Case::Directed { query, must_find });
        self
    }

    /// Requires that a run commits, violates no property and stays within these costs.
    pub fn costs(
        mut self,
        scenario: Scenario,
        max_messages: Option<u32>,
        max_forced_writes: Option<u32>,
    ) -> Self {
        self.0.push(Case::Costs { scenario, max_messages, max_forced_writes });
        self
    }

    /// Requires that a Lab program needs each of its forced writes for at least one of these
    /// queries.
    pub fn necessary_writes(mut self, queries: Vec<Query>) -> Self {
        self.0.push(Case::Writes(queries));
        self
    }
}

/// A list of requirements that is being tested. The course grades both Lab stages and programming
/// tasks with it.
pub struct Grader {
    /// The unfinished cases, each with the index of its requirement.
    pending: VecDeque<(usize, Work)>,
    grades: Vec<Grade>,
    reached: Reached,
    /// The number of states found by the finished searches.
    states: u64,
}

enum Work {
    Search { job: Box<Job>, must_find: bool },
    Random { runs: Box<RandomRuns>, query: Box<Query>, must_find: bool },
    Directed { runs: Box<Directed>, query: Box<Query>, must_find: bool },
    Costs { scenario: Box<Scenario>, max_messages: Option<u32>, max_forced_writes: Option<u32> },
    Writes(Box<WriteSearch>),
    Graded(Box<Grade>),
}

impl Work {
    fn new(case: Case) -> Result<Self, QueryError> {
        let graded = |grade| Self::Graded(Box::new(grade));
        Ok(match case {
            Case::Search { job, must_find } => match job.start() {
                Ok(job) => Self::Search { job: Box::new(job), must_find },
                Err(error) => graded(Grade::of_undeclared_name(&job.query).ok_or(error)?),
            },
            Case::Random { job, runs, must_find } => match RandomRuns::new(&job.query, runs) {
                Ok(runs) => Self::Random { runs: runs.into(), query: job.query.into(), must_find },
                Err(error) => graded(Grade::of_undeclared_name(&job.query).ok_or(error)?),
            },
            Case::Directed { query, must_find } => match Directed::new(&query) {
                Ok(runs) => Self::Directed { runs: runs.into(), query: query.into(), must_find },
                Err(error) => graded(Grade::of_undeclared_name(&query).ok_or(error)?),
            },
            Case::Costs { scenario, max_messages, max_forced_writes } => {
                Self::Costs { scenario: Box::new(scenario), max_messages, max_forced_writes }
            }
            Case::Writes(queries) => match WriteSearch::new(&queries) {
                Ok(search) => Self::Writes(Box::new(search)),
                Err(Unjudged::Query(error)) => return Err(error),
                Err(error) => graded(Grade::inconclusive(&error)),
            },
        })
    }

    /// Returns the grade once it is known.
    fn advance(&mut self, states: u32) -> Option<Grade> {
        let graded = |query: &Query, result: QueryResult, must_find: bool| {
            (result != QueryResult::Unfinished).then(|| Grade::of_result(query, &result, must_find))
        };
        match self {
            Self::Search { job, must_find } => job
                .advance(states)
                .then(|| Grade::of_result(job.query(), &job.check.result, *must_find)),
            Self::Random { runs, query, must_find } => {
                graded(query, runs.advance(states), *must_find)
            }
            Self::Directed { runs, query, must_find } => {
                let result = Some(runs.advance()).filter(|it| *it != QueryResult::Unfinished)?;
                let mut grade = Grade::of_directed(query, &result, *must_find);
                if !runs.has_occurred && grade.why.is_none() {
                    grade.why = Some(
                        "The faults of this scenario do not all occur in this program.".into(),
                    );
                }
                Some(grade)
            }
            Self::Costs { scenario, max_messages, max_forced_writes } => {
                Some(Grade::of_costs(scenario, *max_messages, *max_forced_writes))
            }
            Self::Writes(search) => match search.advance(states) {
                Ok(is_finished) => is_finished.then(|| Grade::of_writes(search)),
                Err(error) => Some(Grade::inconclusive(&error)),
            },
            Self::Graded(grade) => Some((**grade).clone()),
        }
    }

    /// Returns the role of a saga's leader that has recorded the effect of a step. Work that is not
    /// a search is judged by the run of its scenario.
    fn second_hand_recorder(&self) -> Option<Role> {
        match self {
            Self::Search { job, .. } => job.check.blind_spots.second_hand_recorder,
            Self::Random { query, .. } | Self::Directed { query, .. } => {
                if query.scenario.info().family != ProtocolFamily::Saga {
                    return None;
                }
                let trace = simulate(&query.scenario);
                Monitor::at(&trace, trace.len()).blind_spots().second_hand_recorder
            }
            Self::Costs { .. } | Self::Writes(_) | Self::Graded(_) => None,
        }
    }

    fn states(&self) -> u64 {
        match self {
            Self::Search { job, .. } => job.progress().states,
            Self::Writes(search) => search.states(),
            Self::Random { runs, .. } => runs.steps,
            Self::Directed { .. } | Self::Costs { .. } | Self::Graded(_) => 0,
        }
    }
}

impl Grader {
    /// Starts grading. A requirement without cases is skipped.
    ///
    /// # Errors
    /// If a search does not apply to the protocol. A goal that names an undeclared state or process
    /// is not an error: it fails its requirement.
    pub fn new(requirements: Vec<Requirement>) -> Result<Self, QueryError> {
        let grades = vec![Grade::default(); requirements.len()];
        let mut pending = VecDeque::new();
        for (index, Requirement(cases)) in requirements.into_iter().enumerate() {
            for case in cases {
                pending.push_back((index, Work::new(case)?));
            }
        }
        Ok(Self { pending, grades, reached: Reached::new(), states: 0 })
    }

    /// Searches about `states` more states, and returns whether grading has finished.
    pub fn advance(&mut self, states: u32) -> bool {
        let Some((index, mut work)) = self.pending.pop_front() else { return true };
        let Some(grade) = work.advance(states) else {
            self.pending.push_front((index, work));
            return false;
        };

        // The rules cannot judge such a saga, so its pass would mean nothing.
        let recorder = work.second_hand_recorder().filter(|_| grade.mark == Mark::Passed);
        let grade = match recorder {
            Some(role) => Grade::inconclusive(&second_hand_record(role).sentence),
            None => grade,
        };

        self.states += work.states();
        match work {
            _ if grade.mark != Mark::Passed => self.pending.clear(),
            Work::Search { job, .. } => self.reached.extend(job.reached()),
            _ => {}
        }

        // A requirement has passed only when its last case has.
        if self.current() != Some(index) {
            self.grades[index] = grade;
        }
        self.pending.is_empty()
    }

    /// Returns the index of the requirement that is being tested, or `None` once grading has
    /// finished.
    pub fn current(&self) -> Option<usize> {
        self.pending.front().map(|(index, _)| *index)
    }

    /// Returns the grade of each requirement, which describes the last case that was tested.
    pub fn grades(&self) -> &[Grade] {
        &self.grades
    }

    /// Returns the requirement that ended grading because it failed or was inconclusive, with its
    /// index.
    pub fn unmet(&self) -> Option<(usize, &Grade)> {
        let mut grades = self.grades.iter().enumerate();
        grades.find(|(_, grade)| matches!(grade.mark, Mark::Failed | Mark::Inconclusive))
    }

    /// Returns the number of states found so far.
    pub fn states(&self) -> u64 {
        self.states + self.pending.front().map_or(0, |(_, work)| work.states())
    }

    /// Returns the number of states found by the searches that have finished.
    pub const fn finished_states(&self) -> u64 {
        self.states
    }

    /// Returns the code of a Lab program that ran in the searches that have passed.
    pub const fn reached(&self) -> &Reached {
        &self.reached
    }
}
