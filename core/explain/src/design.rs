//! Checks a service design, and reports the result as plain data for the CLI, the JavaScript API
//! and the web worker. Fields may be added, but not renamed or removed.

mod caveats;
mod verdict;

use alloc::{
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_design::{Design, Doubt, Limit, MarkKind, Report, Ruling, Witness};
use coordinator_engine::{
    scenario::{Invalid, Link, Scenario},
    simulate::{design_scenario, simulate, witness_scenario},
};
use coordinator_lab::Diagnostic;
use serde::{Deserialize, Serialize};

pub use coordinator_design::{SearchLimits, SearchProgress};

/// Parses a design, searches its runs, and replays a counterexample to each broken rule in the simulator. If every
/// rule holds as written, it also looks for [caveats](Caveat), any of which prevents a pass.
///
/// # Errors
/// If the source is invalid, or a run reaches an error, such as `min` of an empty set.
pub fn check(source: &str) -> Result<DesignReport, Vec<Diagnostic>> {
    check_with(source, SearchLimits::default(), &mut |_| {})
}

/// Checks a design like [`check`] within other limits, and reports its progress.
pub fn check_with(
    source: &str,
    limits: SearchLimits,
    on_progress: &mut dyn FnMut(DesignProgress<'_>),
) -> Result<DesignReport, Vec<Diagnostic>> {
    let design = Design::parse(source)?;
    let search = design.search(limits, &mut |size| on_progress(DesignProgress::Search(size)));
    let search = search.map_err(|error| vec![error])?;

    let mut report = DesignReport::of(&design, &search);
    let idle = design.idle_assumptions().into_iter();
    report
        .notes
        .extend(idle.map(|assumption| Remark::new(&assumption.text, Some(assumption.line))));

    if report.result == DesignResult::Holds {
        on_progress(DesignProgress::PassesAsWritten(&report));
        caveats::add(&mut report, &design, &search, limits, on_progress);
    }
    Ok(report)
}

/// The progress of a check.
#[derive(Clone, Copy, Debug)]
pub enum DesignProgress<'a> {
    /// The current search has this size.
    Search(SearchProgress),
    /// Every rule holds. The report lacks its caveats, which the searches that follow look for.
    PassesAsWritten(&'a DesignReport),
}

/// The result of checking a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
#[non_exhaustive]
pub struct DesignReport {
    /// The title of the design.
    pub title: String,
    /// `broken` if a rule is broken as written or in the run of a caveat, and `holds` only if every rule holds and
    /// there is no caveat.
    pub result: DesignResult,
    /// The result as a sentence.
    pub sentence: String,
    /// The number of states that the search found.
    pub states: usize,
    /// The result for each rule of the design as written, in source order.
    pub rules: Vec<RuleReport>,
    /// The faults, assumptions and bounds under which a rule holds.
    pub scope: String,
    /// The reasons why some rules are undecided.
    pub doubts: Vec<Remark>,
    /// The limit that left some rules undecided, if the caller can raise it.
    pub limit: Option<DesignLimit>,
    /// The reasons why the design does not pass although its rules hold as written, worst first.
    #[serde(default)]
    pub caveats: Vec<Caveat>,
    /// The weaknesses of a design, such as a branch that never ran or an assumption without effect.
    pub notes: Vec<Remark>,
    /// The points at which a design that passes is likely to differ from the real system.
    pub reminders: Vec<Remark>,
    /// The run of the first counterexample or, if there is none, a run without faults.
    pub run: DesignLink,
}

/// A way in which the rules rest on something that real code may not do, or on a test that cannot matter. It fails the
/// check if it has a counterexample, and otherwise makes it inconclusive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct Caveat {
    /// The weakness.
    pub kind: CaveatKind,
    /// Whether the search of the weakened design was inconclusive, so that the caveat is neither shown nor ruled out.
    pub undecided: bool,
    /// The limit that made that search inconclusive, if the caller can raise it.
    pub limit: Option<DesignLimit>,
    /// The caveat as one sentence, with code in backticks.
    pub sentence: String,
    /// The values that explain a test that cannot matter, or the meaning of the names that a weakening adds to the story.
    pub explanation: Option<String>,
    /// The change or assumption that removes the caveat, with code in backticks.
    pub advice: String,
    /// The line that it concerns.
    pub line: u32,
    /// A run of the weakened design that breaks a rule. Its lines are those of the design as written.
    pub counterexample: Option<Counterexample>,
}

/// The weakness behind a [`Caveat`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum CaveatKind {
    /// Runs of a repeating job overlap, or more copies of a message than usual.
    Overlap,
    /// A step is not atomic across `saved` and `memory` values.
    MixedStep,
    /// A crash loses a guarded `once` job.
    LostJob,
    /// A guard is a separate query.
    StaleGuard,
    /// A comparison in a rule or a handler always has the same result.
    ConstantComparison,
    /// No value that can be assigned breaks a rule.
    UnbreakableRule,
}

/// One of the [`SearchLimits`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum DesignLimit {
    /// The number of states, or the work that they take.
    States,
    /// The memory for states.
    Memory,
}

impl DesignLimit {
    fn reached_by(search: &Report) -> Option<Self> {
        match search.doubt {
            Some(Doubt::Limit(Limit::States(_) | Limit::Work)) => Some(Self::States),
            Some(Doubt::Limit(Limit::Memory(_))) => Some(Self::Memory),
            _ => None,
        }
    }
}

/// The result for a design or one of its rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum DesignResult {
    /// No run within the scope breaks it.
    Holds,
    /// The simulator reproduced a run that breaks it.
    Broken,
    /// The check is inconclusive.
    Undecided,
}

/// The result for one rule of a design.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct RuleReport {
    /// The label of the rule, which need not be unique.
    pub name: String,
    /// The first line of the rule.
    pub line: u32,
    /// Whether the rule holds.
    pub result: DesignResult,
    /// A run that breaks the rule, if it is broken.
    pub counterexample: Option<Counterexample>,
}

/// A run that breaks a rule of a design with the fewest faults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct Counterexample {
    /// A sentence with the rule and the values that make it false.
    pub why: String,
    /// A sentence with the cause and the kind of fix, with code in backticks, if the run shows them.
    #[serde(default)]
    pub diagnosis: Option<String>,
    /// The steps of the run and, for an `eventually` rule, the reason why it stays broken.
    pub story: Vec<DesignStep>,
    /// The lines to highlight in the source.
    pub marks: Vec<DesignMark>,
    /// The run.
    pub run: DesignLink,
}

/// A step in the story of a counterexample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct DesignStep {
    /// A description of the step.
    pub sentence: String,
    /// The line that it concerns.
    pub line: Option<u32>,
    /// Whether it is a crash, a timeout or a duplicate.
    pub fault: bool,
}

/// An annotation of a design's source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct DesignMark {
    /// `crash`, `timeout`, `duplicate`, `race` or `rule`.
    pub kind: String,
    /// The first line.
    pub line: u32,
    /// The last line.
    pub last_line: u32,
    /// The text to show above the first line.
    pub text: String,
}

/// A qualification of a design's result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct Remark {
    /// The text, with code in backticks.
    pub sentence: String,
    /// The line that it concerns.
    pub line: Option<u32>,
    /// Whether it says that a rule demands nothing, and a caveat already gives the reason.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub repeats_caveat: bool,
}

/// A run of a design, as either a link or a scenario file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct DesignLink {
    /// A link to the run, unless it would be too long to open.
    pub link: Option<String>,
    /// The text of a scenario file, if there is no link.
    pub file: Option<String>,
}

impl DesignReport {
    /// Reports a search of `design`. A rule is undecided if the simulator does not reproduce its witness.
    pub fn of(design: &Design, search: &Report) -> Self {
        let doubts = search.doubt.iter();
        let doubts = doubts.map(|doubt| Remark::new(&explained(doubt, search), doubt.line()));
        let (mut doubts, mut rules): (Vec<_>, Vec<_>) = (doubts.collect(), Vec::new());

        for (index, (rule, ruling)) in design.rules().iter().zip(&search.rules).enumerate() {
            let (name, line) = (rule.name.clone(), rule.lines.0);
            let (result, counterexample) = match ruling {
                Ruling::Holds => (DesignResult::Holds, None),
                Ruling::Broken(witness) => match Counterexample::replay(design, index, witness) {
                    Ok(counterexample) => (DesignResult::Broken, Some(counterexample)),
                    Err(why) => {
                        let sentence = format!(
                            "The search found a run that may break “{name}”, but could not confirm it ({why}). \
                             Use fewer ids or smaller numbers to get a shorter run."
                        );
                        doubts.push(Remark::new(&sentence, Some(line)));
                        (DesignResult::Undecided, None)
                    }
                },
                Ruling::Undecided => (DesignResult::Undecided, None),
            };
            rules.push(RuleReport { name, line, result, counterexample });
        }

        let notes = |are_reminders| {
            let notes = search.notes.iter().filter(|it| it.is_reminder() == are_reminders);
            notes.map(|it| Remark::new(it, it.line())).collect()
        };
        let (result, sentence) = conclusion(&rules);
        let run = rules.iter().find_map(|it| Some(it.counterexample.as_ref()?.run.clone()));

        Self {
            title: design.title().into(),
            result,
            sentence,
            states: search.states,
            rules,
            scope: design.scope(search.cutoffs),
            doubts,
            limit: DesignLimit::reached_by(search),
            caveats: Vec::new(),
            notes: notes(false),
            reminders: notes(true),
            run: run.unwrap_or_else(|| DesignLink::new(design_scenario(design))),
        }
    }
}

/// Returns the doubt of a search, followed by any advice.
fn explained(doubt: &Doubt, search: &Report) -> String {
    search.advice.as_ref().map_or_else(|| doubt.to_string(), |advice| format!("{doubt} {advice}"))
}

fn conclusion(rules: &[RuleReport]) -> (DesignResult, String) {
    let count = |result| rules.iter().filter(|it| it.result == result).count();
    let (result, singular, plural) = if count(DesignResult::Broken) > 0 {
        (DesignResult::Broken, "is broken", "are broken")
    } else if count(DesignResult::Undecided) > 0 {
        (DesignResult::Undecided, "is undecided", "are undecided")
    } else {
        (DesignResult::Holds, "holds", "hold")
    };

    let sentence = match (count(result), rules.len()) {
        (1, 1) => format!("The rule {singular}."),
        (1, all) => format!("1 of {all} rules {singular}."),
        (2, 2) => format!("Both rules {plural}."),
        (some, all) if some == all => format!("All {all} rules {plural}."),
        (some, all) => format!("{some} of {all} rules {plural}."),
    };
    (result, sentence)
}

impl Counterexample {
    fn replay(design: &Design, rule: usize, witness: &Witness) -> Result<Self, Invalid> {
        let run = DesignLink::new(witness_scenario(design, rule, witness)?);
        let story = witness.tell(design, rule);

        let steps = story.steps.into_iter();
        let steps =
            steps.map(|it| DesignStep { sentence: it.text, line: it.line, fault: it.is_fault });

        let marks = story.marks.into_iter().map(|it| {
            let kind = match it.kind {
                MarkKind::Crash => "crash",
                MarkKind::Timeout => "timeout",
                MarkKind::Duplicate => "duplicate",
                MarkKind::Race => "race",
                MarkKind::Rule => "rule",
            };
            DesignMark { kind: kind.into(), line: it.lines.0, last_line: it.lines.1, text: it.text }
        });

        Ok(Self {
            why: story.headline,
            diagnosis: story.diagnosis,
            story: steps.collect(),
            marks: marks.collect(),
            run,
        })
    }
}

impl Remark {
    fn new(sentence: &impl ToString, line: Option<u32>) -> Self {
        Self { sentence: sentence.to_string(), line, repeats_caveat: false }
    }
}

impl DesignLink {
    fn new(scenario: Scenario) -> Self {
        let run = Link { check: Some(simulate(&scenario).digest()), ..Link::new(scenario) };
        let link = run.shareable();
        Self { file: link.is_none().then(|| run.scenario.to_json()), link }
    }

    /// Reads the link or the file. Returns `None` if it is invalid.
    pub fn scenario(&self) -> Option<Scenario> {
        match &self.link {
            Some(link) => Link::parse(link).ok().map(|it| it.scenario),
            None => Scenario::from_json(self.file.as_ref()?).ok(),
        }
    }
}
