//! Answers the preset questions of Check and of Play with a yes or a no.
//!
//! "Is it safe?" is the full check. "Can it block?" takes several searches, and each depends on the
//! results so far. [`status`] repeats that reasoning from the start, and returns either the first
//! search that has no result yet or the answer.

mod cases;
mod stall;
#[cfg(test)]
mod tests;
mod words;

use alloc::{
    boxed::Box,
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_checker::{CheckStatus, CheckVerdict};
use coordinator_engine::{
    analysis::verdict::{Blocking, Monitor, Ruling, Verdict},
    explore::{Budget, Change, Goal, SearchSettings},
    scenario::{Link, LinkError, Scenario},
    simulate::simulate,
    trace::Trace,
};
use coordinator_protocols::protocol::{PropertyId, ProtocolFamily};

use crate::{
    job::Checked,
    report::{NoteKind, NoteReport, SearchResult},
};
use stall::Stall;

/// The memory limit of a search for blocking, in MiB. Most stop far below it, at [`STATES`].
const MEMORY: u32 = 512;
/// The state limit of a search for blocking. If it is reached, the next smaller case is tried.
const STATES: u32 = 500_000;

/// A question that the checker answers with a yes or a no.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// "Is it safe?"
    Safety,
    /// "Can it block?"
    Blocking,
}

impl Question {
    /// Returns the question in words.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Safety => "Is it safe?",
            Self::Blocking => "Can it block?",
        }
    }
}

/// A preset question and its results so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Preset {
    /// The question.
    pub question: Question,
    /// The run that the question is about.
    pub scenario: Scenario,
    /// The searches of the smaller cases that the user has asked for.
    pub accepted: Vec<Search>,
    /// The result of each finished search, in order.
    pub results: Vec<Checked>,
}

/// A function that parses the link of a run. A page passes one that links no more code than it needs.
pub type LinkParser = fn(&str) -> Result<Link, LinkError>;

/// The progress of a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    /// This search is needed next.
    Searching(Box<Search>),
    /// The searches so far answer the question.
    Answered(Answer),
}

/// A search for the worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Search {
    /// The question that the search helps to answer.
    pub question: Question,
    /// The link code of the case.
    pub link: String,
    /// The faults, the goal and the limits.
    pub settings: SearchSettings,
    /// The size and the faults, as in `3 participants and a partition`.
    pub description: String,
}

/// A smaller case that the user may check after an inconclusive answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer {
    /// The search of the smaller case.
    pub search: Search,
    /// The differences from the run that the question is about.
    pub changes: Vec<Change>,
}

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The verdict, whichever way the question is put. A run that is unsafe, blocks or stalls fails
    /// it.
    pub verdict: CheckVerdict,
    /// Whether a remark warns against relying on a pass.
    pub has_warning: bool,
    /// The answer in a few words.
    pub short: ShortAnswer,
    /// The cause of a problem, or the main bound of a pass.
    pub statement: String,
    /// The size that was searched, such as `2 participants`, if it is less than that of the run.
    pub smaller_case: Option<String>,
    /// The smaller case that may settle an inconclusive answer.
    pub offer: Option<Box<Offer>>,
    /// Sentences that qualify the statement.
    pub remarks: Vec<String>,
    /// A link to the run that shows the problem.
    pub link: Option<String>,
    /// The searches that support the answer.
    pub evidence: Vec<Checked>,
}

impl Answer {
    /// Returns the notes on a deadlock and on the client's copy, one of each. They do not qualify
    /// the answer.
    pub fn script_advice(&self) -> Vec<NoteReport> {
        let notes = || self.evidence.iter().flat_map(|checked| &checked.notes);
        let first = |kind| notes().find(|note| note.kind == kind).cloned();
        [NoteKind::ClientCopy, NoteKind::Deadlock].into_iter().filter_map(first).collect()
    }

    /// Returns what the full check has checked at each size.
    pub fn claims(&self) -> impl Iterator<Item = &String> {
        self.evidence.iter().flat_map(|checked| &checked.report.claims)
    }

    /// Returns whether the answer is a pass without a warning.
    pub fn is_plain_pass(&self) -> bool {
        self.verdict == CheckVerdict::Pass && !self.has_warning
    }

    /// Returns the short answer followed by the statement.
    pub fn headline(&self) -> String {
        format!("{}. {}", self.short.name(), self.statement)
    }
}

/// An answer in a few words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShortAnswer {
    /// The protocol is safe, or it can block.
    Yes,
    /// The protocol is not safe, or it cannot block.
    No,
    /// An isolation level keeps its promises, but allows anomalies.
    InPart,
    /// A run is safe, but does not end although its failures are repaired.
    Unfinished,
    /// A saga finishes only once its failure is repaired.
    Stalls {
        /// Whether only some of its steps are in effect meanwhile.
        is_half_done: bool,
    },
    /// The searches have settled nothing.
    Inconclusive,
}

impl ShortAnswer {
    /// Returns the words.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Yes => "Yes",
            Self::No => "No",
            Self::InPart => "Only in part",
            Self::Unfinished => "May never finish",
            Self::Stalls { is_half_done: true } => "Can stall half done",
            Self::Stalls { is_half_done: false } => "Can stall",
            Self::Inconclusive => "Inconclusive",
        }
    }
}

/// The faults of one search.
#[derive(Clone, Copy)]
struct Faults {
    name: &'static str,
    budget: Budget,
}

const fn faults(name: &'static str, budget: Budget) -> Faults {
    Faults { name, budget }
}

/// Single faults and their repairs. A saga counts as blocked only if it cannot finish after the
/// repair.
const REPAIRED: [Faults; 3] = [
    faults("one crash", Budget { crashes: 1, recoveries: 1, ..Budget::NONE }),
    faults("one partition", Budget { cuts: 1, heals: 1, ..Budget::NONE }),
    faults("one lost message", Budget { losses: 1, ..Budget::NONE }),
];

/// Failures that are never repaired, the mildest first.
const PERMANENT: [Faults; 3] = [
    faults("one crash", Budget { crashes: 1, ..Budget::NONE }),
    faults("one partition", Budget { cuts: 1, ..Budget::NONE }),
    faults("two crashes", Budget { crashes: 2, ..Budget::NONE }),
];

/// Returns the next search of a question, or its answer.
pub fn status(preset: &Preset, parse: LinkParser) -> Status {
    let Preset { question, scenario, accepted, results } = preset;
    if results.iter().any(is_stopped) {
        return Status::Answered(words::stopped());
    }

    let mut results = results.iter();
    status_of(*question, &simulate(scenario).with_shop_names(), accepted, parse, &mut |_| {
        results.next()
    })
}

/// Returns whether a search was stopped before it had finished.
pub fn is_stopped(checked: &Checked) -> bool {
    checked.report.result == SearchResult::Stopped
        || checked.notes.iter().any(|note| note.kind == NoteKind::Unfinished)
}

/// Like [`status`], but calls `result_of` for each search in turn. No result may be that of a
/// stopped search. `accepted` has the searches of the [offers](Offer) that the user has accepted.
pub fn status_of<'a>(
    question: Question,
    run: &'a Trace,
    accepted: &'a [Search],
    parse: LinkParser,
    result_of: &mut dyn FnMut(&Search) -> Option<&'a Checked>,
) -> Status {
    let mut inquiry = Inquiry { run, accepted, parse, result_of };
    let answer = match question {
        Question::Safety => inquiry.safety(),
        Question::Blocking => inquiry.blocking(),
    };
    answer
        .map_or_else(Status::Searching, |answer| Status::Answered(words::with_script_notes(answer)))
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
    /// The run that the question is about.
    run: &'a Trace,
    accepted: &'a [Search],
    parse: LinkParser,
    result_of: &'f mut dyn FnMut(&Search) -> Option<&'a Checked>,
}

impl<'a> Inquiry<'a, '_> {
    fn safety(&mut self) -> Pending<Answer> {
        let run = self.run;
        if let Some(property) = Monitor::at(run, run.len()).broken(&run.setup) {
            return Ok(words::shown_by_run(run, Some(property)));
        }

        // Without the run's faults, the result stays valid while the user edits them. The check
        // needs them only if the run does not finish.
        let is_healthy = Verdict::at(run, run.len()).violated().is_none();
        let mut case = if is_healthy { run.scenario.undisturbed() } else { run.scenario.clone() };
        let mut changes = Vec::new();
        loop {
            let checked = self.result(full_check(&case))?;
            let answer = words::in_case(
                words::safety(run, checked, is_healthy, self.parse),
                &case,
                &changes,
            );
            let is_too_large = checked.report.result == SearchResult::Limit;
            let Some(smaller) = is_too_large.then(|| cases::smaller(&case)).flatten() else {
                return Ok(answer);
            };

            case = smaller.scenario;
            for change in smaller.changes {
                merge_change(&mut changes, change);
            }
            let search = full_check(&case);
            if !self.accepted.contains(&search) {
                return Ok(Answer { offer: Some(Offer { search, changes }.into()), ..answer });
            }
        }
    }

    fn blocking(&mut self) -> Pending<Answer> {
        let run = self.run;
        let verdict = Verdict::at(run, run.len());
        let is_saga = run.scenario.info().family == ProtocolFamily::Saga;
        let is_blocked = if is_saga {
            let mut violated =
                verdict.properties.iter().filter(|property| property.ruling == Ruling::Violated);
            violated.any(|property| property.key == PropertyId::SagaTermination)
        } else {
            matches!(verdict.blocking, Blocking::Blocked { bound: None, .. })
        };

        if is_blocked {
            return Ok(words::shown_by_run(run, None));
        }

        let attempt = self.attempt(if is_saga { &REPAIRED } else { &PERMANENT })?;
        let answer = words::blocking(run, attempt.as_ref(), self.parse);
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
        'cases: for case in cases::all(&self.run.scenario) {
            let mut searches = Vec::new();
            for &faults in all {
                let checked = self.search(&case, faults)?;
                if !checked.is_conclusive() || is_blocked_by_option(checked, self.parse) {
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

    /// Returns the result of searching a case for a run that blocks under these faults.
    fn search(&mut self, case: &Scenario, faults: Faults) -> Pending<&'a Checked> {
        let settings = SearchSettings {
            budget: Budget { all_votes: !cases::is_concurrent(case), ..faults.budget },
            goal: Goal::Blocked,
            memory: MEMORY,
            states: Some(STATES),
            ..SearchSettings::default()
        };

        self.result(Search {
            question: Question::Blocking,
            link: Link::new(case.clone()).code(),
            settings,
            description: format!("{} and {}", words::size(case), faults.name),
        })
    }

    fn result(&mut self, search: Search) -> Pending<&'a Checked> {
        (self.result_of)(&search).ok_or_else(|| search.into())
    }
}

fn full_check(case: &Scenario) -> Search {
    Search {
        question: Question::Safety,
        link: Link::new(case.clone()).code(),
        settings: SearchSettings::full(),
        description: format!("{} and each usual kind of fault", words::size(case)),
    }
}

/// Simulates the run that a search found.
fn witness(checked: &Checked, parse: LinkParser) -> Option<Trace> {
    let link = parse(checked.report.link.as_ref()?).ok()?;
    Some(simulate(&link.scenario))
}

/// Returns whether a run blocks at the limit on elections or ballots, which a real implementation
/// does not have.
fn is_blocked_by_option(checked: &Checked, parse: LinkParser) -> bool {
    witness(checked, parse).is_some_and(|run| {
        let blocking = Verdict::at(&run, run.len()).blocking;
        matches!(blocking, Blocking::Blocked { bound: Some(_), .. })
    })
}

/// Describes `changes` as a sentence fragment.
pub fn differences(changes: &[Change]) -> String {
    changes.iter().map(Change::to_string).collect::<Vec<_>>().join(", ")
}

/// Adds a change, or merges it with an earlier change to the same setting, so that each is shown
/// relative to the original query.
pub fn merge_change(changes: &mut Vec<Change>, change: Change) {
    let mut known = changes.iter().enumerate();
    match known.find_map(|(at, earlier)| Some((at, change.after(earlier)?))) {
        Some((at, merged)) => changes[at] = merged,
        None => changes.push(change),
    }
}
