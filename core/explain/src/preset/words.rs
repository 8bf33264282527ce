//! The sentences of an answer.

use alloc::{
    borrow::ToOwned,
    format,
    string::{String, ToString},
    vec,
    vec::Vec,
};

use coordinator_checker::CheckVerdict;
use coordinator_engine::{
    analysis::{
        narrate::capitalized,
        verdict::{Monitor, Occurrence, Promise, Verdict},
    },
    explore::{Change, fault_matrix::ROWS},
    fault::{BUDGET_KINDS, FaultKind, Nature},
    scenario::{Link, Scenario},
    trace::Trace,
};
use coordinator_protocols::{
    protocol::{PropertyId, ProtocolFamily, WorkOutcome},
    words::{alternatives, counted, list},
};

use super::{Answer, Attempt, LinkParser, Offer, ShortAnswer, Stall, cases, differences, witness};
use crate::{
    job::{self, Checked},
    report::{NoteKind, SearchResult},
};

fn plain(verdict: CheckVerdict, short: ShortAnswer, statement: String) -> Answer {
    Answer {
        verdict,
        has_warning: false,
        short,
        statement,
        smaller_case: None,
        offer: None,
        remarks: vec![],
        link: None,
        evidence: vec![],
    }
}

fn inconclusive(reason: &str) -> Answer {
    plain(CheckVerdict::Inconclusive, ShortAnswer::Inconclusive, reason.into())
}

pub(super) fn stopped() -> Answer {
    inconclusive("The search was stopped early.")
}

/// Returns the answer for a run that violates the safety property with this id, or else blocks.
pub(super) fn shown_by_run(run: &Trace, property: Option<&str>) -> Answer {
    // A workflow's cancellations are timeouts too, so its faults cannot be named by their kinds.
    let causes = run.scenario.program.is_none().then(|| causes(run, true));
    Answer {
        remarks: vec!["The current run shows it, so no search was needed.".into()],
        link: Some(Link::new(run.scenario.clone()).to_string()),
        ..problem(&run.scenario, causes.as_deref(), property.map_or(Harm::Blocks, Harm::Violates))
    }
}

/// Returns the answer of the full check to "Is it safe?". `is_healthy` is whether `run` itself
/// violates no property.
pub(super) fn safety(
    run: &Trace,
    checked: &Checked,
    is_healthy: bool,
    parse: LinkParser,
) -> Answer {
    let sentence = &checked.report.sentence;
    let answer = match (checked.verdict, Promise::of(&run.setup)) {
        (Some(job::Verdict::Fail), _) => failure(&run.scenario, checked, is_healthy, parse),
        (Some(job::Verdict::Pass), Some(promise)) => weak_pass(promise, run, checked),
        (Some(job::Verdict::Pass), None) => {
            let remark = if run.scenario.info().family == ProtocolFamily::Saga {
                "A saga is not isolated: others can read the data of a step that is later undone."
            } else {
                "Safe means that nothing goes wrong. A process may still wait for a repair."
            };
            let pass = plain(CheckVerdict::Pass, ShortAnswer::Yes, sentence.clone());
            Answer { remarks: vec![remark.into()], ..pass }
        }
        _ => inconclusive(checked.why_inconclusive.as_ref().unwrap_or(sentence)),
    };
    let smaller_case = checked.report.smaller_size.clone();
    Answer { smaller_case, evidence: vec![checked.clone()], ..answer }
}

/// Limits an answer to the case that was checked, if `changes` have made that smaller than the run.
pub(super) fn in_case(mut answer: Answer, case: &Scenario, changes: &[Change]) -> Answer {
    if !changes.is_empty() {
        let remark = format!(
            "The check could not settle the full case. This answer is about a smaller one, with {}.",
            differences(changes)
        );
        answer.remarks.insert(0, remark);
        answer.smaller_case.get_or_insert_with(|| size(case));
    }
    answer
}

impl Offer {
    /// The label of the button that accepts an offer.
    pub const ACTION: &str = "Check a smaller case";

    /// Says what the button does.
    pub fn sentence(&self) -> String {
        format!("The check can be repeated with {}.", differences(&self.changes))
    }
}

fn failure(scenario: &Scenario, checked: &Checked, is_healthy: bool, parse: LinkParser) -> Answer {
    let Some(found) = witness(checked, parse) else {
        return plain(CheckVerdict::Fail, ShortAnswer::No, checked.report.sentence.clone());
    };

    let note = |kind| checked.notes.iter().find(|note| note.kind == kind);
    let causes = causes(&found, note(NoteKind::FalseSuspicion).is_some());
    let mut answer = problem(scenario, Some(&causes), harm(&found));

    if is_healthy && !scenario.is_undisturbed() {
        answer.remarks.push("The current run itself violates no property.".into());
    }
    if found.scenario.votes.len() < scenario.votes.len() {
        answer.remarks.push(smaller_example(&size(&found.scenario)));
    }
    answer.remarks.extend(note(NoteKind::Assumption).map(|note| note.sentence.clone()));
    Answer { link: checked.report.link.clone(), ..answer }
}

/// Returns what is wrong with a run that has failed the full check.
fn harm(run: &Trace) -> Harm<'static> {
    let end = run.len();
    match Monitor::at(run, end).broken(&run.setup) {
        Some(property) => Harm::Violates(property),
        None if Verdict::at(run, end).violated().is_none()
            && !Occurrence::allowed(run, end).is_empty() =>
        {
            Harm::Anomaly
        }
        None => Harm::NeverFinishes,
    }
}

fn smaller_example(size: &str) -> String {
    format!("The example has only {size}, which is enough to show the problem.")
}

/// Returns the answer of the searches to "Can it block?". There is no attempt if all were
/// inconclusive.
pub(super) fn blocking(run: &Trace, attempt: Option<&Attempt<'_>>, parse: LinkParser) -> Answer {
    let Some(attempt) = attempt else {
        let advice =
            "Simplify the options, or set your own bounds under Advanced on the Check page.";
        return Answer {
            remarks: vec![advice.into()],
            ..inconclusive("A quick check cannot settle even the smallest case.")
        };
    };

    let passed =
        attempt.searches.iter().filter(|(_, checked)| checked.report.result == SearchResult::None);
    let passed: Vec<&str> = passed.map(|(faults, _)| faults.name).collect();
    let scenario = &run.scenario;
    let size = size_with_limits(scenario, &attempt.case);

    let mut answer = if let Some((_, checked)) = attempt.found() {
        let causes = witness(checked, parse).map(|run| causes(&run, false));
        let mut found = problem(scenario, causes.as_deref(), Harm::Blocks);
        if !passed.is_empty() {
            found.statement =
                format!("{} With {size}, {} cannot.", found.statement, alternatives(&passed));
        }
        Answer { link: checked.report.link.clone(), ..found }
    } else if cases::is_users_saga(scenario) {
        return Answer {
            remarks: vec!["Open its source in Check my saga, or in the Lab, for a verdict.".into()],
            ..inconclusive("This question does not try every error of this saga's steps.")
        };
    } else {
        not_blocked(run, &size, &alternatives(&passed))
    };

    let changes = cases::changes(scenario, &attempt.case);
    // A run that was found needs no bounds.
    if !passed.is_empty() && !changes.is_empty() {
        answer.remarks.push(format!(
            "A quick check cannot settle the full case, so it searched a smaller one, with {}.",
            differences(&changes)
        ));
    }
    let is_smaller =
        attempt.case.votes.len() < scenario.votes.len() || cases::limits_faults(scenario);
    if passed.is_empty() && is_smaller {
        answer.remarks.push(smaller_example(&size));
    }
    if !passed.is_empty() && cases::is_concurrent(scenario) {
        answer.remarks.push("Only the votes of this run were searched.".into());
    }

    answer.smaller_case = (!changes.is_empty()).then_some(size);
    answer.evidence = attempt.searches.iter().map(|(_, checked)| (*checked).clone()).collect();
    answer
}

/// Turns a saga's pass, which assumes a repair, into the answer that it stalls without one.
pub(super) fn with_stall(mut pass: Answer, Stall { scenario, is_half_done }: Stall) -> Answer {
    let state = if is_half_done { "half done" } else { "unfinished" };
    pass.remarks.insert(0, pass.statement);
    Answer {
        verdict: CheckVerdict::Fail,
        short: ShortAnswer::Stalls { is_half_done },
        statement: format!("An order can stay {state} for as long as a failure lasts."),
        link: Some(Link::new(scenario).to_string()),
        ..pass
    }
}

/// Adds the caveats and warnings of a store's script to an answer that shows no run. A run has
/// warnings of its own.
pub(super) fn with_script_notes(mut answer: Answer) -> Answer {
    let notes = answer.evidence.iter().flat_map(|checked| &checked.notes);
    let notes = notes.filter(|note| match note.kind {
        NoteKind::Caveat | NoteKind::Warning => answer.link.is_none(),
        NoteKind::AsWritten => true,
        kind => kind == NoteKind::OneShard,
    });
    let notes: Vec<_> = notes.collect();

    // A caveat with a run reverses a pass, and any other leaves it open.
    if let Some(caveat) = answer.evidence.iter().find_map(|it| it.deciding_caveat.as_ref())
        && answer.link.is_none()
    {
        if answer.verdict == CheckVerdict::Pass {
            (answer.verdict, answer.short) = match caveat.link {
                Some(_) => (CheckVerdict::Fail, ShortAnswer::Yes),
                None => (CheckVerdict::Inconclusive, ShortAnswer::Inconclusive),
            };
        }
        answer.statement.clone_from(&caveat.sentence);
        answer.link.clone_from(&caveat.link);
    }

    for note in notes {
        if note.sentence != answer.statement && !answer.remarks.contains(&note.sentence) {
            answer.remarks.push(note.sentence.clone());
        }
        answer.has_warning = true;
    }
    answer
}

/// The problem that a run shows.
#[derive(Clone, Copy)]
enum Harm<'a> {
    /// An anomaly that the store's isolation level allows.
    Anomaly,
    /// It violates the safety property with this id.
    Violates(&'a str),
    NeverFinishes,
    Blocks,
}

/// States that the causes, which may be unknown, do this harm.
fn problem(scenario: &Scenario, causes: Option<&[String]>, harm: Harm<'_>) -> Answer {
    let (short, verb, outcome) = match harm {
        Harm::Violates(id) if id == PropertyId::Agreement.code() => {
            (ShortAnswer::No, "split", "split")
        }
        Harm::Violates(_) | Harm::Anomaly => (ShortAnswer::No, "break", "go wrong"),
        Harm::NeverFinishes => (ShortAnswer::Unfinished, "stall", "stall"),
        Harm::Blocks => (ShortAnswer::Yes, "block", "block"),
    };
    let subject = subject(scenario);
    let sentence = match causes {
        None => format!("{subject} can {outcome}"),
        Some([]) => format!("{subject} can {outcome} even without a fault"),
        Some(causes) => format!("{} can {verb} {subject}", list(causes)),
    };
    plain(CheckVerdict::Fail, short, format!("{}.", capitalized(&sentence)))
}

fn not_blocked(run: &Trace, size: &str, faults: &str) -> Answer {
    let subject = subject(&run.scenario);
    let (statement, remark) = if run.scenario.info().family == ProtocolFamily::Saga {
        (
            format!(
                "With {size}, {subject} can always finish after {faults}, once the failure is repaired."
            ),
            "Meanwhile, others can see the steps that are done, and any semantic lock stays in place.",
        )
    } else {
        (
            format!("With {size}, {subject} is not blocked by {faults}."),
            "This assumes that at least one process stays up, and that no timer fires early.",
        )
    };

    let defect = known_defect(run);
    let has_warning = defect.is_some();
    let remarks = defect.into_iter().chain([remark.to_owned()]).collect();
    Answer { has_warning, remarks, ..plain(CheckVerdict::Pass, ShortAnswer::No, statement) }
}

/// Returns the answer for an isolation level that keeps its promises, but allows anomalies.
fn weak_pass(promise: Promise, run: &Trace, checked: &Checked) -> Answer {
    let own = Occurrence::allowed(run, run.len()).first().map(|it| it.anomaly.phrase());
    let found = checked.notes.iter().find(|note| note.kind == NoteKind::AllowedAnomaly);
    let (remark, link) = match (own, found) {
        (Some(anomaly), _) => (
            format!("The current run has {anomaly}."),
            Some(Link::new(run.scenario.clone()).to_string()),
        ),
        (None, Some(note)) => (note.sentence.clone(), note.link.clone()),
        (None, None) => ("A brief search found none of them in these transactions.".into(), None),
    };

    let statement = format!("{} allows {}.", promise.name(), promise.allowed_in_words());
    Answer {
        has_warning: true,
        remarks: vec![remark, checked.report.sentence.clone()],
        link,
        ..plain(CheckVerdict::Pass, ShortAnswer::InPart, statement)
    }
}

/// Describes a defect that a pass must not hide.
fn known_defect(run: &Trace) -> Option<String> {
    let scenario = &run.scenario;
    if let Some(property) = Verdict::at(run, run.len()).violated() {
        let name = property.name;
        return Some(format!("However, the current run violates the property “{name}”."));
    }
    if scenario.protocol.makes_mistake(scenario.options) {
        return Some(
            "However, a known implementation mistake is enabled, and this question does not expose it.".into(),
        );
    }

    let variant = scenario.info().variant_of(&scenario.options).id;
    let row = ROWS.iter().find(|row| row.variant == variant)?;
    let is_unsafe = row.published.iter().any(|cell| !cell.safe);
    is_unsafe.then(|| "However, it is not safe, as the other question shows.".into())
}

/// Names the faults of a run, such as `two crashes`. A search also schedules timeouts that are due,
/// so they count as slow messages only if the run `may_be_slow`.
fn causes(run: &Trace, may_be_slow: bool) -> Vec<String> {
    let places = run.steps.iter().filter_map(|step| step.intervention);
    let kinds: Vec<FaultKind> =
        places.map(|place| run.scenario.interventions[usize::from(place)].fault.kind()).collect();

    let mut causes = Vec::new();
    for info in BUDGET_KINDS.iter().filter(|info| info.kind.info().nature == Nature::Fault) {
        causes.push(match kinds.iter().filter(|kind| **kind == info.kind).count() {
            0 => continue,
            1 if info.one.starts_with(['a', 'e', 'i', 'o', 'u']) => format!("an {}", info.one),
            1 => format!("a {}", info.one),
            2 => format!("two {}", info.many),
            count => format!("{count} {}", info.many),
        });
    }

    let has_delay = kinds.iter().any(|kind| matches!(kind, FaultKind::Fire | FaultKind::Delay));
    let is_saga = run.scenario.info().family == ProtocolFamily::Saga;
    let has_step = |outcome| is_saga && run.scenario.votes.contains(&outcome);
    let others = [
        // Some variants are safe as long as a crashed process stays down.
        (kinds.contains(&FaultKind::Recover), "a restart"),
        (has_step(WorkOutcome::Refused), "a refused step"),
        (has_step(WorkOutcome::Failed), "a step that always fails"),
        (may_be_slow && has_delay, "slow messages"),
    ];
    for (applies, cause) in others {
        if applies {
            causes.push(cause.into());
        }
    }
    causes
}

/// Returns the size of a case, such as `3 participants`.
pub(super) fn size(case: &Scenario) -> String {
    counted(case.votes.len(), case.info().family.info().participant)
}

/// Like [`size`], with the options that the case lowers from those of `scenario`.
fn size_with_limits(scenario: &Scenario, case: &Scenario) -> String {
    let mut size = size(case);
    if cases::limits_faults(scenario) {
        size.push_str(", F = 1");
    }
    if cases::limits_ballots(scenario) {
        size.push_str(" and one ballot per leader");
    }
    if scenario.has_replicas() {
        size.push_str(" and one election per group");
    }
    size
}

/// Names a protocol. A variant does not get the plain name, because its answer may be the opposite.
fn subject(scenario: &Scenario) -> String {
    let info = scenario.info();
    match info.family {
        ProtocolFamily::Saga => "this saga".into(),
        ProtocolFamily::Design => "this design".into(),
        ProtocolFamily::Transactions => "this store".into(),
        ProtocolFamily::AtomicCommit => {
            let variant = info.variant_of(&scenario.options);
            let name = short_name(variant.name);
            let first = info.variants.iter().find(|other| short_name(other.name) == name);
            let is_plain = first.is_some_and(|other| other.name == variant.name)
                && cases::has_usual_options(scenario);
            if is_plain { name.into() } else { format!("this variant of {name}") }
        }
    }
}

/// Returns the name of a variant without its qualifier, such as `3PC` for `3PC, simple timeouts`.
fn short_name(name: &str) -> &str {
    &name[..name.find(',').or_else(|| name.find(" with ")).unwrap_or(name.len())]
}
