//! Searches the variations of a store's script after a check, and reports what its result rests on.

use alloc::{boxed::Box, format, string::String, vec::Vec};

use coordinator_checker::Progress;
use coordinator_engine::{
    analysis::{narrate::capitalized, script_warning::ScriptWarning, verdict::Anomaly},
    explore::{Check, OneShardSearch, QueryResult, Skipped, SkippedWrites, Witness},
    program::{SetupExt, Workload, workload::ConditionalWrite},
    scenario::Link,
    simulate::simulate,
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Setup},
};

use super::{Caveat, CaveatKind, JobReport, caveats::undecided};
use crate::report::{NoteKind, NoteReport, PropertyReport, PropertyResult, interventions};

const ONLY_AS_WRITTEN: &str = "The check found no violation in the script as written, but did not \
    settle the runs in which a write matches no row.";

impl JobReport {
    /// Returns the caveats and warnings about a script or a program as notes, for a view with one
    /// list. The warnings of a run that was found are left to its explanation.
    pub fn script_notes(&self) -> Vec<NoteReport> {
        let kinds = [
            CaveatKind::SkippedWrite,
            CaveatKind::UndeclaredDecision,
            CaveatKind::SecondHandRecord,
            CaveatKind::KnownMistake,
            CaveatKind::NeverCommits,
        ];
        let caveats = self.caveats.iter().filter(|caveat| kinds.contains(&caveat.kind));
        let caveats = caveats.cloned().map(NoteReport::from);
        if self.check.search.link.is_some() {
            return caveats.collect();
        }

        let warnings = self
            .warnings
            .iter()
            .map(|warning| NoteReport::plain(NoteKind::Warning, warning.sentence.clone()));
        caveats.chain(warnings).collect()
    }
}

const fn open_caveat(sentence: String) -> Caveat {
    undecided(CaveatKind::SkippedWrite, sentence)
}

/// The searches that follow the check of a script.
#[derive(Default)]
pub(super) enum ScriptSearches {
    #[default]
    None,
    AfterPass(Box<SkippedWrites>),
    AfterAnomaly(Box<OneShardSearch>),
}

impl ScriptSearches {
    pub(super) fn after(check: &Check) -> Self {
        let after_pass = SkippedWrites::after(check).map(|all| Self::AfterPass(all.into()));
        let after_anomaly =
            || OneShardSearch::after(check).map(|one| Self::AfterAnomaly(one.into()));
        after_pass.or_else(after_anomaly).unwrap_or_default()
    }

    pub(super) const fn is_finished(&self) -> bool {
        match self {
            Self::None => true,
            Self::AfterPass(searches) => searches.is_finished(),
            Self::AfterAnomaly(search) => search.is_finished(),
        }
    }

    pub(super) fn advance(&mut self, states: u32) -> Option<Progress> {
        match self {
            Self::None => None,
            Self::AfterPass(searches) => searches.advance(states),
            Self::AfterAnomaly(search) => search.advance(states),
        }
    }

    /// Adds the warnings and the results so far to the report of a check, and changes its headline
    /// if they qualify it.
    pub(super) fn add_to(&self, report: &mut JobReport, check: &Check) {
        let scenario = &check.query.scenario;
        if let (QueryResult::Found(run), Some(_)) = (&check.result, scenario.setup().workload()) {
            let trace = simulate(&run.scenario);
            report.warnings.extend(ScriptWarning::of_false_conditions(&trace, trace.len()));
        }

        match self {
            Self::None => {}
            Self::AfterPass(searches) => add_caveats(report, check, searches),
            Self::AfterAnomaly(search) => add_one_shard(report, search),
        }
        if !self.is_finished() {
            let sentence =
                "The check was stopped before it had searched every variation of the script.";
            report.notes.push(NoteReport::plain(NoteKind::Unfinished, sentence.into()));
        }
    }
}

/// Names some writes, as in `T1's write of a and T2's write of b`.
fn names(setup: &Setup, workload: &Workload, writes: &[ConditionalWrite]) -> String {
    let name = |write: &ConditionalWrite| {
        let client = setup.display_name(ProcessId(bounded(write.transaction)));
        format!("{client}'s {}", workload.write_name(*write))
    };
    writes.iter().map(name).collect::<Vec<_>>().join(" and ")
}

fn if_unmatched(setup: &Setup, workload: &Workload, writes: &[ConditionalWrite]) -> String {
    let verb = if writes.len() == 1 { "matches" } else { "match" };
    format!("if {} {verb} no row", names(setup, workload, writes))
}

fn rests_on(setup: &Setup) -> Option<String> {
    let workload = setup.workload()?;
    let writes = workload.conditional_writes();
    let sentence = format!(
        "This result rests on {}. A write with “if” locks and writes its row even if the condition is false, \
         unlike an SQL UPDATE that matches no row.",
        names(setup, workload, &writes)
    );
    (!writes.is_empty()).then_some(sentence)
}

fn add_caveats(report: &mut JobReport, check: &Check, searches: &SkippedWrites) {
    let (setup, workload) = (&check.query.scenario.setup(), &searches.workload);
    let undecided = |writes: &[ConditionalWrite], reason: &str, remedy: &str| {
        let names = names(setup, workload, writes);
        open_caveat(format!("The search without {names} did not finish: {reason}. {remedy}"))
    };

    for (writes, result) in &searches.results {
        let caveat = match result {
            Skipped::Harmless | Skipped::Unsettled => continue,
            Skipped::Inconclusive(None) => undecided(
                writes,
                "the script would have too many operations",
                "Shorten the transaction.",
            ),
            Skipped::Inconclusive(Some(limit)) => undecided(
                writes,
                &limit.explained(&check.query),
                "Raise the limit, or shorten the script.",
            ),
            Skipped::Confirmed(writes, run) => {
                let condition = if_unmatched(setup, workload, writes);
                mark_violated(report, check, run, &condition);
                Caveat {
                    kind: CaveatKind::SkippedWrite,
                    undecided: false,
                    sentence: format!("{} {condition}.", capitalized(&harm(check, run))),
                    why: Some(run.why.clone()),
                    link: run.link().shareable(),
                }
            }
        };
        if report.caveats.iter().all(|earlier| earlier.sentence != caveat.sentence) {
            report.caveats.push(caveat);
        }
    }

    let stopped = searches.waiting.first();
    report
        .caveats
        .extend(stopped.map(|it| undecided(it, "it was stopped", "Let the check finish.")));
    report.caveats.extend(unsettled(setup, searches).map(open_caveat));
    report.caveats.sort_by_key(|caveat| caveat.undecided);

    if report.caveats.iter().any(|caveat| caveat.kind == CaveatKind::SkippedWrite) {
        withdraw_passes(&mut report.check.properties);
    }
    if let Some(first) = report.caveats.first() {
        let own = core::mem::replace(&mut report.check.search.sentence, first.sentence.clone());
        report.check.search.claims.clear();
        report
            .notes
            .insert(0, NoteReport::plain(NoteKind::AsWritten, format!("As written: {own}")));
    }
}

/// Returns the property that a run violates, if the check asks about properties.
fn violated(check: &Check, run: &Witness) -> Option<&'static str> {
    run.property.filter(|_| check.target.is_about_properties())
}

/// Marks the property that a run with a skipped write violates, unless it is marked already.
fn mark_violated(report: &mut JobReport, check: &Check, run: &Witness, condition: &str) {
    let Some(id) = violated(check, run) else { return };
    let row = report.check.properties.iter_mut().find(|row| row.id == id);
    if let Some(row) = row.filter(|row| row.result != PropertyResult::Violated) {
        row.result = PropertyResult::Violated;
        row.why = Some(format!("This property can be violated {condition}."));
        row.faults = interventions(&run.scenario);
        row.link = run.link().shareable();
    }
}

/// Marks each property that holds for the script as written as not checked.
fn withdraw_passes(properties: &mut [PropertyReport]) {
    for row in properties.iter_mut().filter(|row| row.result == PropertyResult::Holds) {
        row.result = PropertyResult::NotChecked;
        row.why = Some(ONLY_AS_WRITTEN.into());
    }
}

/// States what a run shows, as a clause.
fn harm(check: &Check, run: &Witness) -> String {
    let Some(id) = violated(check, run) else { return "a run reaches the goal".into() };
    match Anomaly::named(id) {
        Some(anomaly) => format!("{} ({id}) can occur", anomaly.phrase()),
        None => format!(
            "the {} property can be violated",
            run.scenario.info().family.property_label(id)
        ),
    }
}

/// Describes all the writes about which the searches have settled nothing, and the remedy.
fn unsettled(setup: &Setup, searches: &SkippedWrites) -> Option<String> {
    let open = searches.results.iter().filter(|(_, result)| matches!(result, Skipped::Unsettled));
    let cases: Vec<_> =
        open.map(|(writes, _)| if_unmatched(setup, &searches.workload, writes)).collect();

    if searches.has_too_many_writes() {
        return Some(format!(
            "The script has too many writes with “if” to search the runs in which several match no row. \
             Keep at most {} whose conditions can be false.",
            SkippedWrites::MAX_COMBINED
        ));
    }
    let sentence = format!(
        "The check could not decide whether its result holds {}. \
         Read the key “for update” before such a write, or remove the “if” if the row is always written.",
        cases.join(", or ")
    );
    (!cases.is_empty()).then_some(sentence)
}

fn add_one_shard(report: &mut JobReport, search: &OneShardSearch) {
    let scenario = &search.query.scenario;
    let (sentence, why, link) = match &search.result {
        QueryResult::Unfinished => return,
        QueryResult::Found(run) => {
            let sentence = "The same search also finds a run on one database.".into();
            (sentence, Some(run.why.clone()), run.link())
        }
        QueryResult::Limit(limit) => {
            let reason = limit.explained(&search.query);
            let sentence = format!("The same search on one database is inconclusive: {reason}.");
            (sentence, None, Link::new(scenario.clone()))
        }
        QueryResult::None => {
            let headline = &mut report.check.search.sentence;
            *headline = format!("{}, but it needs several shards.", headline.trim_end_matches('.'));

            let mut sentence = String::from("On one database, the same search finds no such run.");
            if let Some(proviso) = rests_on(&scenario.setup()) {
                sentence.extend([" ", &proviso]);
            }
            (sentence, None, Link::new(scenario.clone()))
        }
    };
    report.notes.push(NoteReport {
        kind: NoteKind::OneShard,
        sentence,
        why,
        link: link.shareable(),
    });
}

#[cfg(test)]
mod tests {
    use coordinator_engine::{registry::ProtocolId, scenario::Draft};

    use crate::{
        job::Job,
        report::{NoteKind, PropertyResult, SearchResult},
    };

    #[test]
    fn a_pass_is_not_final_before_its_caveats_are_known() {
        let store = Draft::new(ProtocolId::named("kv").expect("it is in the registry"), 1);
        let draft = store.with_script("n = 0; T1: r(n) w(n = 1 if n = 1)").expect("it is valid");
        let mut job = Job::check(draft.build().expect("it is valid")).start().expect("it starts");
        while job.report().check.search.result == SearchResult::Stopped {
            assert!(!job.advance(10));
        }

        let early = job.report();
        assert!(early.caveats.iter().any(|caveat| caveat.undecided));
        assert!(early.check.search.sentence.ends_with("it was stopped. Let the check finish."));
        assert!(early.notes.iter().any(|note| note.kind == NoteKind::Unfinished));
        assert!(early.check.properties.iter().all(|row| row.result != PropertyResult::Holds));

        let last = job.finish();
        assert_eq!(last.caveats, []);
        assert!(last.check.properties.iter().any(|row| row.result == PropertyResult::Holds));
    }
}
