//! Answers the preset questions of Check and of Play with a yes or a no.
//!
//! A question takes several searches, and each depends on the results so far. [`status`] repeats
//! that reasoning from the start, and returns either the first search that has no result yet or the
//! answer.

mod cases;
mod stall;
#[cfg(test)]
pub(super) mod tests;
mod words;

use coordinator_core::{
    analysis::verdict::{Blocking, Monitor, Promise, Ruling, Verdict},
    checker::{CheckStatus, CheckVerdict},
    explore::{Budget, Goal, SearchSettings, Timing},
    protocol::ProtocolFamily,
    report::{NoteKind, NoteReport, SearchResult},
    scenario::{Link, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_worker::messages::Checked;

use super::search_state::{Preset, Question};
use stall::Stall;

/// The memory limit of each search, in MiB. Play runs one for each question at once, and most stop
/// far below it, at [`STATES`].
const MEMORY: u32 = 512;
/// The state limit of a search that decides the answer. If it is reached, the next smaller case is
/// tried.
const STATES: u32 = 500_000;
/// The state limit of a search that only looks for a simpler counterexample.
const FEW_STATES: u32 = 20_000;

/// The progress of a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    /// This search is needed next.
    Searching(Box<Search>),
    Answered(Answer),
}

/// A search for the worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Search {
    pub(crate) question: Question,
    /// The link code of the case.
    pub(crate) link: String,
    pub(crate) settings: SearchSettings,
    /// The size and the faults, as in `3 participants and a partition`.
    pub(crate) description: String,
}

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    /// The verdict, whichever way the question is put. A run that is unsafe, blocks or stalls fails
    /// it.
    pub(crate) verdict: CheckVerdict,
    /// Whether a remark warns against relying on a pass, for a reason that is not a caveat.
    pub(crate) has_warning: bool,
    pub(crate) short: ShortAnswer,
    /// The cause of a problem, or the main bound of a pass.
    pub(crate) statement: String,
    /// The size that was searched, such as `2 participants`, if it is less than that of the run.
    pub(crate) smaller_case: Option<String>,
    /// Sentences that qualify the statement.
    pub(crate) remarks: Vec<String>,
    /// A link to the run that shows the problem.
    pub(crate) link: Option<String>,
    /// The searches that support the answer.
    pub(crate) evidence: Vec<Checked>,
}

impl Answer {
    /// Returns the notes on a deadlock and on the client's copy, one of each. They do not qualify
    /// the answer.
    pub(crate) fn script_advice(&self) -> Vec<NoteReport> {
        let notes = || self.evidence.iter().flat_map(|checked| &checked.notes);
        let first = |kind| notes().find(|note| note.kind == kind).cloned();
        [NoteKind::ClientCopy, NoteKind::Deadlock].into_iter().filter_map(first).collect()
    }

    /// Returns whether the answer is a pass with neither a caveat nor a warning.
    pub(crate) fn is_plain_pass(&self) -> bool {
        self.verdict == CheckVerdict::Pass && !self.has_warning
    }

    /// Returns the short answer, and says so if it has caveats.
    pub(crate) fn label(&self) -> String {
        let has_caveats = self.verdict == CheckVerdict::PassWithCaveats;
        format!("{}{}", self.short.name(), if has_caveats { ", with caveats" } else { "" })
    }

    /// Returns the label followed by the statement.
    pub(crate) fn headline(&self) -> String {
        let Self { verdict, short, statement, .. } = self;
        match short {
            ShortAnswer::Depends if *verdict == CheckVerdict::PassWithCaveats => {
                verdict.headline(statement)
            }
            ShortAnswer::Depends => statement.clone(),
            ShortAnswer::Inconclusive => format!("{}: {statement}", short.name()),
            ShortAnswer::Yes
            | ShortAnswer::No
            | ShortAnswer::InPart
            | ShortAnswer::Stalls { .. } => format!("{}. {statement}", self.label()),
        }
    }
}

/// An answer in a few words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ShortAnswer {
    Yes,
    No,
    /// An isolation level keeps its promises, but allows anomalies.
    InPart,
    /// A script passes as written, but has a caveat with a counterexample.
    Depends,
    /// A saga finishes only once its failure is repaired.
    Stalls {
        is_half_done: bool,
    },
    Inconclusive,
}

impl ShortAnswer {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Yes => "Yes",
            Self::No => "No",
            Self::InPart => "Only in part",
            Self::Depends => "It depends",
            Self::Stalls { is_half_done: true } => "Can stall half done",
            Self::Stalls { is_half_done: false } => "Can stall",
            Self::Inconclusive => "Inconclusive",
        }
    }
}

/// The cases that a question may search.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sizes {
    LargestFirst,
    Smallest,
}

/// The faults of one search.
#[derive(Clone, Copy)]
struct Faults {
    name: &'static str,
    budget: Budget,
    timing: Timing,
}

const fn faults(name: &'static str, budget: Budget) -> Faults {
    Faults { name, budget, timing: Timing::Synchronous }
}

const ANY_NUMBER: Faults = faults(
    "any number of crashes, lost messages, partitions and slow messages",
    Budget { unbounded: true, ..Budget::NONE },
);

/// Single faults and their repairs. A saga counts as blocked only if it cannot finish after the
/// repair.
const REPAIRED: [Faults; 3] = [
    faults("one crash", Budget { crashes: 1, recoveries: 1, ..Budget::NONE }),
    faults("one partition", Budget { cuts: 1, heals: 1, ..Budget::NONE }),
    faults("one lost message", Budget { losses: 1, ..Budget::NONE }),
];

const SLOW: Faults = Faults {
    timing: Timing::Asynchronous,
    ..faults("one early timeout", Budget { timeouts: Some(1), ..Budget::NONE })
};

/// Failures that are never repaired, the mildest first.
const PERMANENT: [Faults; 3] = [
    faults("one crash", Budget { crashes: 1, ..Budget::NONE }),
    faults("one partition", Budget { cuts: 1, ..Budget::NONE }),
    faults("two crashes", Budget { crashes: 2, ..Budget::NONE }),
];

/// Returns the next search of a question, or its answer.
pub(crate) fn status(preset: &Preset) -> Status {
    let Preset { question, scenario, results } = preset;
    if results.iter().any(is_stopped) {
        return Status::Answered(words::stopped());
    }

    let mut results = results.iter();
    status_of(*question, &simulate(scenario), Sizes::LargestFirst, &mut |_| results.next())
}

/// Returns whether a search was stopped before it had finished.
pub(super) fn is_stopped(checked: &Checked) -> bool {
    checked.report.result == SearchResult::Stopped
        || checked.notes.iter().any(|note| note.kind == NoteKind::Unfinished)
}

/// Like [`status`], but calls `result_of` for each search in turn. No result may be that of a
/// stopped search.
pub(super) fn status_of<'a>(
    question: Question,
    run: &'a Trace,
    sizes: Sizes,
    result_of: &mut dyn FnMut(&Search) -> Option<&'a Checked>,
) -> Status {
    let mut inquiry = Inquiry { question, run, sizes, result_of };
    let answer = match question {
        Question::Safety => inquiry.safety(),
        Question::Blocking => inquiry.blocking(),
    };
    answer
        .map(words::with_script_notes)
        .map(words::with_caveats)
        .map_or_else(Status::Searching, Status::Answered)
}

/// A value, or the search that is needed to compute it.
type Pending<T> = Result<T, Box<Search>>;

/// The conclusive searches of one case. They end at the first that finds a run.
struct Attempt<'a> {
    case: Scenario,
    searches: Vec<(Faults, &'a Checked)>,
}

impl Attempt<'_> {
    /// Returns the search that found a run.
    fn found(&self) -> Option<(Faults, &Checked)> {
        self.searches
            .last()
            .copied()
            .filter(|(_, checked)| checked.report.result == SearchResult::Found)
    }
}

/// The searches that answer one question.
struct Inquiry<'a, 'f> {
    question: Question,
    /// The run that the question is about.
    run: &'a Trace,
    sizes: Sizes,
    result_of: &'f mut dyn FnMut(&Search) -> Option<&'a Checked>,
}

impl<'a> Inquiry<'a, '_> {
    fn safety(&mut self) -> Pending<Answer> {
        let run = self.run;
        if let Some(property) = Monitor::at(run, run.len()).broken(&run.setup) {
            return Ok(words::shown_by_run(run, Some(property)));
        }

        let exposing = |faults| exposing_mistakes(faults, &run.scenario);
        if !cases::is_concurrent(&run.scenario)
            && !cases::is_users_saga(&run.scenario)
            && let Some(proof) = self.attempt(&[exposing(ANY_NUMBER)])?
        {
            return Ok(words::answer(self.question, run, Some(&self.simplified(proof)?)));
        }

        let [crash, partition, loss] = REPAIRED;
        // With readers that take no locks, a partition has too many states even for one shard.
        let attempt = match Promise::of(&run.setup) {
            Some(_) => self.attempt(&[crash, loss, SLOW].map(exposing))?,
            None => self.attempt(&[crash, partition, loss, SLOW].map(exposing))?,
        };
        Ok(words::answer(self.question, run, attempt.as_ref()))
    }

    /// Replaces the counterexample of a failed proof, which may mix faults and slow messages, with
    /// one that has one fault.
    fn simplified(&mut self, proof: Attempt<'a>) -> Pending<Attempt<'a>> {
        let witness = proof.found().and_then(|(_, checked)| witness(checked));
        if witness.is_none_or(|run| words::causes(&run, Timing::Asynchronous).is_empty()) {
            return Ok(proof);
        }

        let case = cases::all(&self.run.scenario, self.question).pop();
        let Some(case) = case else { return Ok(proof) };
        for faults in REPAIRED {
            let checked = self.search(&case, faults, FEW_STATES)?;
            if checked.report.result == SearchResult::Found {
                return Ok(Attempt { case, searches: vec![(faults, checked)] });
            }
        }

        Ok(proof)
    }

    fn blocking(&mut self) -> Pending<Answer> {
        let run = self.run;
        let verdict = Verdict::at(run, run.len());
        let is_saga = run.scenario.info().family == ProtocolFamily::Saga;
        let is_blocked = if is_saga {
            let mut violated =
                verdict.properties.iter().filter(|property| property.ruling == Ruling::Violated);
            violated.any(|property| property.id == "S5")
        } else {
            matches!(verdict.blocking, Blocking::Blocked { bound: None, .. })
        };

        if is_blocked {
            return Ok(words::shown_by_run(run, None));
        }

        let attempt = self.attempt(if is_saga { &REPAIRED } else { &PERMANENT })?;
        let answer = words::answer(self.question, run, attempt.as_ref());
        if is_saga
            && answer.verdict.status() == CheckStatus::Fine
            && let Some(stall) = attempt.and_then(|attempt| Stall::find(run, &attempt.case))
        {
            return Ok(words::with_stall(answer, stall));
        }
        Ok(answer)
    }

    /// Searches the largest case in which every search is conclusive. Returns `None` if there is no
    /// such case.
    fn attempt(&mut self, all: &[Faults]) -> Pending<Option<Attempt<'a>>> {
        let cases = cases::all(&self.run.scenario, self.question);
        let skipped = if self.sizes == Sizes::Smallest { cases.len() - 1 } else { 0 };

        'cases: for case in cases.into_iter().skip(skipped) {
            let mut searches = Vec::new();
            for &faults in all {
                let checked = self.search(&case, faults, STATES)?;
                if !checked.is_conclusive() || is_blocked_by_option(checked) {
                    continue 'cases;
                }
                searches.push((faults, checked));
                if checked.report.result == SearchResult::Found {
                    break;
                }
            }
            return Ok(Some(Attempt { case, searches }));
        }
        Ok(None)
    }

    /// Returns the result of searching a case with these faults, up to a limit of `states`.
    fn search(&mut self, case: &Scenario, faults: Faults, states: u32) -> Pending<&'a Checked> {
        let settings = SearchSettings {
            budget: Budget { all_votes: !cases::is_concurrent(case), ..faults.budget },
            timing: faults.timing,
            goal: match self.question {
                Question::Safety => Goal::Safety,
                Question::Blocking => Goal::Blocked,
            },
            memory: MEMORY,
            states: Some(states),
            ..SearchSettings::default()
        };

        let search = Search {
            question: self.question,
            link: Link::new(case.clone()).code(),
            settings,
            description: format!("{} and {}", words::size(case), faults.name),
        };
        (self.result_of)(&search).ok_or_else(|| search.into())
    }
}

/// Adds the faults that an enabled mistake may need: some show only if local work fails or a rival
/// wants the same rows.
fn exposing_mistakes(mut faults: Faults, scenario: &Scenario) -> Faults {
    if scenario.protocol.makes_mistake(scenario.options) {
        match scenario.info().family {
            ProtocolFamily::Saga => faults.budget.work_failures = 1,
            ProtocolFamily::AtomicCommit => faults.budget.rivals = 1,
            ProtocolFamily::Transactions => {}
        }
    }
    faults
}

/// Simulates the run that a search found.
fn witness(checked: &Checked) -> Option<Trace> {
    let link = crate::routes::link::parse(checked.report.link.as_ref()?).ok()?;
    Some(simulate(&link.scenario))
}

/// Returns whether a run blocks at the limit on elections or ballots, which a real implementation
/// does not have.
fn is_blocked_by_option(checked: &Checked) -> bool {
    checked.report.goal == Goal::Blocked
        && witness(checked).is_some_and(|run| {
            let blocking = Verdict::at(&run, run.len()).blocking;
            matches!(blocking, Blocking::Blocked { bound: Some(_), .. })
        })
}
