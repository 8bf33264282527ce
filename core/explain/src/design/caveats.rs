//! Finds what a pass rests on, by analysing its rules and searching weakened designs.

use alloc::{format, string::String, vec::Vec};

use coordinator_design::{
    Cutoffs, Design, Doubt, Limit, Margins, Note, Overlaps, Report, Ruling, Vacuity, VacuityKind,
    Weakening, Weakness,
};
use coordinator_lab::Diagnostic;

use super::{
    Caveat, CaveatKind, Counterexample, DesignLimit, DesignProgress, DesignReport, DesignResult,
    Remark, SearchLimits, explained,
};

/// The number of weakened designs that one check searches.
const MAX_SEARCHES: usize = 256;
/// The number of overlapping runs that is always tried.
const MIN_RUNS: usize = 4;
/// The most overlapping runs that are tried.
const MAX_RUNS: usize = 6;
/// A search with more than two overlapping runs gets the limit on states divided by this.
const RUNS_SHARE: usize = 10;
/// The same divisor if nothing suggests that more runs matter.
const BRIEF_SHARE: usize = 100;

/// Adds its caveats to a report whose rules hold as written. The worst comes first, and decides the
/// result.
pub(super) fn add(
    report: &mut DesignReport,
    design: &Design,
    search: &Report,
    limits: SearchLimits,
    on_progress: &mut dyn FnMut(DesignProgress<'_>),
) {
    let vacuities = design.vacuities();
    let notes = search.notes.iter().filter(|note| !note.is_reminder());
    for (remark, note) in report.notes.iter_mut().zip(notes) {
        remark.repeats_caveat = vacuities.iter().any(|vacuity| explains(design, vacuity, note));
    }

    let mut searches = Searches {
        design,
        limits,
        states: limits.states.saturating_mul(2),
        share: 1,
        count: 0,
        margins: search.margins.clone(),
        covered_runs: None,
        combined_states: None,
        notes: search.notes.clone(),
        on_progress,
    };
    let mut caveats: Vec<_> = vacuities.into_iter().map(vacuous).collect();
    caveats.extend(searches.all(search));
    for note in search.notes.iter().filter(|note| !searches.notes.contains(note)) {
        report.notes.retain(|remark| *remark != Remark::new(note, note.line()));
    }
    caveats.sort_by_key(|caveat| (caveat.counterexample.is_none(), caveat.undecided));

    if let Some((first, others)) = caveats.split_first() {
        let others = match others.len() {
            0 => String::new(),
            1 => " There is 1 more problem.".into(),
            count => format!(" There are {count} more problems."),
        };
        report.sentence = format!("{}{others}", first.sentence);
        report.result = if first.counterexample.is_some() {
            DesignResult::Broken
        } else {
            DesignResult::Undecided
        };
        report.reminders.clear();
    } else {
        let Searches { covered_runs: runs, combined_states, .. } = searches;
        report.scope = design.scope(Cutoffs { runs, combined_states, ..search.cutoffs });
        if let Some(runs) = runs.filter(|_| searches.has_dead_branch()) {
            report.sentence = format!(
                "{} That covers at most {runs} overlapping runs, and a branch that never ran may need more.",
                report.sentence
            );
        }
    }
    report.caveats = caveats;
}

/// Returns whether a note says that the rule of a vacuity demands nothing.
fn explains(design: &Design, vacuity: &Vacuity, note: &Note) -> bool {
    let (Note::Constant(name, line) | Note::NeverFalse(name, line)) = note else { return false };
    design.rules().get(vacuity.rule).is_some_and(|rule| rule.name == *name && rule.lines.0 == *line)
}

fn vacuous(vacuity: Vacuity) -> Caveat {
    let kind = match vacuity.kind {
        VacuityKind::ConstantComparison => CaveatKind::ConstantComparison,
        VacuityKind::UnbreakableRule => CaveatKind::UnbreakableRule,
    };
    let Vacuity { line, sentence, reason, advice, .. } = vacuity;
    Caveat {
        kind,
        undecided: false,
        limit: None,
        sentence,
        explanation: reason,
        advice,
        line,
        counterexample: None,
    }
}

/// The searches of weakened designs, which share a budget.
struct Searches<'a> {
    design: &'a Design,
    limits: SearchLimits,
    /// The divisor of the limit on states for the next search.
    share: usize,
    /// The states that remain. A search can take half, so that a large one leaves some for the
    /// others.
    states: usize,
    count: usize,
    /// The margins of all searches so far.
    margins: Margins,
    /// The most overlapping runs for which every search has finished, if one with more has not.
    covered_runs: Option<usize>,
    /// The states of the search of combined weakenings, if it has not finished.
    combined_states: Option<usize>,
    /// The notes of the design as written, without those on branches that a search has run since.
    notes: Vec<Note>,
    on_progress: &'a mut dyn FnMut(DesignProgress<'_>),
}

impl Searches<'_> {
    /// Returns the caveats of all weakenings, given the search of the design as written.
    fn all(&mut self, written: &Report) -> Vec<Caveat> {
        let mut caveats = Vec::new();
        for weakening in self.design.weakenings() {
            let is_explained = |caveat: &Caveat| {
                // A job with a separate query can also overlap or get lost.
                weakening.weakness == Weakness::StaleGuard
                    || weakening.is_compound
                        && matches!(caveat.kind, CaveatKind::Overlap | CaveatKind::MixedStep)
            };
            if !caveats.iter().any(is_explained) {
                caveats.extend(self.caveats(&weakening));
            }
        }
        if !caveats.is_empty() {
            return caveats;
        }

        let of_two = self.margins.clone();
        let ways = self.design.overlaps(MAX_RUNS, written.cutoffs);
        caveats
            .extend(ways.iter().filter_map(|way| self.more_runs(way, &written.margins, &of_two)));
        if caveats.is_empty() {
            caveats.extend(self.joint_overlap(&of_two));
        }
        if caveats.is_empty() {
            caveats.extend(self.combination());
        }
        caveats
    }

    /// Searches with overlaps, separate queries and late calls at once.
    fn combination(&mut self) -> Option<Caveat> {
        let weakening = self.design.combination()?;
        let (design, search) = match self.search_more(&weakening, false, &self.margins.clone()) {
            Ok(found) => found,
            Err(reason) => return Some(undecided(&weakening, &reason, None)),
        };
        let caveat = judge(&weakening, &design, &search)?;
        if has_broken(&search) {
            return Some(self.broken_part(&weakening).unwrap_or(caveat));
        }
        self.combined_states = Some(search.total_states);
        None
    }

    /// Returns the caveat of the first part of a weakening that breaks a rule alone.
    fn broken_part(&mut self, weakening: &Weakening) -> Option<Caveat> {
        weakening.parts.iter().filter_map(|part| self.caveat(part)).find(|part| !part.undecided)
    }

    /// Searches with all jobs overlapping at once.
    fn joint_overlap(&mut self, of_two: &Margins) -> Option<Caveat> {
        let weakening = self.design.joint_overlap()?;
        let (design, search) = match self.search_more(&weakening, false, of_two) {
            Ok(found) => found,
            Err(reason) => return Some(undecided(&weakening, &reason, None)),
        };
        let caveat = judge(&weakening, &design, &search)?;
        if has_broken(&search) {
            return Some(caveat);
        }
        self.covered_runs = Some(2);
        None
    }

    /// Searches with three and four overlapping runs, and then with more, as long as they bring a
    /// comparison closer to its other result.
    fn more_runs(&mut self, way: &Overlaps, written: &Margins, of_two: &Margins) -> Option<Caveat> {
        self.share = 1;
        let one = way.one.as_ref().and_then(|one| self.search(one).ok());
        let mut closer = of_two.closer_than(one.as_ref().map_or(written, |it| &it.1.margins));

        let mut known = of_two.clone();
        for (runs, weakening) in (3..).zip(&way.more) {
            let (design, search) = match self.search_more(weakening, closer.is_some(), &known) {
                Ok(found) => found,
                Err(reason) => return Some(undecided(weakening, &reason, None)),
            };
            let caveat = judge(weakening, &design, &search);
            if has_broken(&search) {
                return self.broken_part(weakening).or(caveat);
            }

            let before = core::mem::replace(&mut closer, search.margins.closer_than(&known));
            if caveat.is_some() {
                // A search that reached a limit cannot show that a comparison has stopped moving.
                self.covered_runs = Some(self.covered_runs.unwrap_or(runs).min(runs - 1));
                return Some(unreached(
                    weakening,
                    closer.or(before)?,
                    DesignLimit::reached_by(&search),
                ));
            }

            if runs >= MIN_RUNS && closer.is_none() {
                break;
            }
            known.add(&search.margins);
        }

        let most = way.more.last()?;
        let sentence = format!(
            "The rules hold if {}, but the check could not decide whether they hold with more.",
            most.condition
        );
        Some(Caveat { sentence, ..unreached(most, closer?, None) })
    }

    /// Searches with more than two runs, briefly unless there is a sign that they matter.
    fn search_more(
        &mut self,
        weakening: &Weakening,
        is_closer: bool,
        known: &Margins,
    ) -> Result<(Design, Report), String> {
        if !is_closer && !self.has_dead_branch() {
            self.share = BRIEF_SHARE;
            let (design, search) = self.search(weakening)?;
            if search.doubt.is_none() || search.margins.closer_than(known).is_none() {
                return Ok((design, search));
            }
        }
        self.share = RUNS_SHARE;
        self.search(weakening)
    }

    fn has_dead_branch(&self) -> bool {
        self.notes.iter().any(|note| matches!(note, Note::DeadBranch(_)))
    }

    /// Returns the caveats of the parts of a weakening if one of them breaks a rule alone, and
    /// otherwise its own.
    fn caveats(&mut self, weakening: &Weakening) -> Vec<Caveat> {
        let Some(whole) = self.caveat(weakening) else { return Vec::new() };
        let parts: Vec<_> = weakening.parts.iter().filter_map(|part| self.caveat(part)).collect();
        if parts.iter().any(|part| !part.undecided) { parts } else { Vec::from([whole]) }
    }

    fn caveat(&mut self, weakening: &Weakening) -> Option<Caveat> {
        match self.search(weakening) {
            Ok((design, search)) => judge(weakening, &design, &search),
            Err(reason) => Some(undecided(weakening, &reason, None)),
        }
    }

    /// Searches a weakened design, or returns the reason why that is not possible.
    fn search(&mut self, weakening: &Weakening) -> Result<(Design, Report), String> {
        self.count += 1;
        if self.count > MAX_SEARCHES {
            return Err(format!(
                "A check searches at most {MAX_SEARCHES} weakened designs. Split the design."
            ));
        }
        let design = weakening.parse(self.design).map_err(|errors| {
            let reasons: String = errors.iter().map(located).collect();
            format!("The weakened design cannot be built{reasons}")
        })?;

        let mut limits = self.limits;
        limits.states = limits.states.div_ceil(self.share).min(self.states / 2).max(1);
        let mut reached = 0;
        let search = design.search(limits, &mut |size| {
            reached = size.states;
            (self.on_progress)(DesignProgress::Search(size));
        });
        let spent = match &search {
            // Large steps can take all the work or memory of a search in a few states.
            Ok(Report { doubt: Some(Doubt::Limit(Limit::Work | Limit::Memory(_))), .. }) => {
                limits.states
            }
            Ok(search) => search.total_states,
            Err(_) => reached,
        };
        self.states = self.states.saturating_sub(spent.min(limits.states));

        let search =
            search.map_err(|error| format!("A run then reaches an error{}", located(&error)))?;
        if search.rules.iter().all(|ruling| *ruling == Ruling::Holds) {
            self.notes
                .retain(|note| !matches!(note, Note::DeadBranch(_)) || search.notes.contains(note));
        }
        self.margins.add(&search.margins);
        Ok((design, search))
    }
}

/// Returns the caveat that the search of a weakened design shows or leaves open.
fn judge(weakening: &Weakening, design: &Design, search: &Report) -> Option<Caveat> {
    let mut doubt = match &search.doubt {
        Some(Doubt::Idle(_)) | None => None,
        Some(doubt) => Some(explained(doubt, search)),
    };
    for (index, (rule, ruling)) in design.rules().iter().zip(&search.rules).enumerate() {
        let Ruling::Broken(witness) = ruling else { continue };
        match Counterexample::replay(design, index, witness) {
            Ok(counterexample) => return Some(broken(weakening, &rule.name, counterexample)),
            Err(why) => {
                doubt = Some(format!(
                    "The search found a run that may break “{}”, but could not confirm it ({why}). \
                         Use fewer ids or smaller numbers to get a shorter run.",
                    rule.name
                ));
            }
        }
    }
    Some(undecided(weakening, &doubt?, DesignLimit::reached_by(search)))
}

fn has_broken(search: &Report) -> bool {
    search.rules.iter().any(|ruling| matches!(ruling, Ruling::Broken(_)))
}

fn located(error: &Diagnostic) -> String {
    format!(" (line {}). {}", error.span.at.line, error.message)
}

fn broken(weakening: &Weakening, rule: &str, mut counterexample: Counterexample) -> Caveat {
    // The marks are shown in the design as written, which lacks the value that stands for a lost
    // job.
    if weakening.weakness == Weakness::LostJob {
        let on_job = counterexample.marks.iter_mut().filter(|mark| mark.line == weakening.line);
        for mark in on_job.filter(|mark| mark.kind == "crash") {
            mark.text = "A crash lost this job before its first step.".into();
        }
    }

    Caveat {
        kind: kind(weakening),
        undecided: false,
        limit: None,
        sentence: format!("“{rule}” breaks if {}.", weakening.condition),
        explanation: weakening.legend.clone(),
        advice: with_assumption(&weakening.advice, weakening),
        line: weakening.line,
        counterexample: Some(counterexample),
    }
}

fn undecided(weakening: &Weakening, reason: &str, limit: Option<DesignLimit>) -> Caveat {
    Caveat {
        kind: kind(weakening),
        undecided: true,
        limit,
        sentence: format!(
            "The check could not decide whether the rules hold if {}.",
            weakening.condition
        ),
        explanation: None,
        advice: with_assumption(reason, weakening),
        line: weakening.line,
        counterexample: None,
    }
}

/// Returns the caveat of a comparison that still more runs may change.
fn unreached(
    weakening: &Weakening,
    (comparison, line): (String, u32),
    limit: Option<DesignLimit>,
) -> Caveat {
    let reason = format!(
        "More runs bring `{comparison}` at line {line} closer to its other result. If it is a limit, lower it to 2 \
         or 3, in the rules too. If it is meant never to matter, remove it."
    );
    undecided(weakening, &reason, limit)
}

fn with_assumption(advice: &str, weakening: &Weakening) -> String {
    weakening
        .assumption
        .as_ref()
        .map_or_else(|| advice.into(), |assumption| format!("{advice} {assumption}"))
}

fn kind(weakening: &Weakening) -> CaveatKind {
    match weakening.weakness {
        Weakness::Overlap => CaveatKind::Overlap,
        Weakness::LostJob => CaveatKind::LostJob,
        Weakness::StaleGuard => CaveatKind::StaleGuard,
        Weakness::MixedStep => CaveatKind::MixedStep,
    }
}
